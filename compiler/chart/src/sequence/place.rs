//! Computes the layout of a picture, in pixels.
//!
//! Every arrow has its own height. It reaches that height within the *gutter*, a strip beside the
//! lifeline at which it starts. Labels are above the horizontal part of their arrow, between the
//! gutters of the lifelines on either side. So no line crosses a label, however many messages are
//! in flight, and the distance between two lifelines depends on the labels between them.

use super::{Arrow, Change, Chart, End, Lane, Row};
use evc_deployment::columns::columns;
use evc_deployment::contrast::shortened;

/// The width of the strip beside a lifeline in which arrows turn.
pub(super) const GUTTER: i64 = 34;
/// The height of a row.
pub(super) const ROW: i64 = 28;
/// The height of a band of lane names.
pub(super) const NAME_BOX: i64 = 26;
/// The height of the area above the first lane names.
const TOP: i64 = 62;
/// The space between lane names and rows, and below the last names.
const SPACE: i64 = 24;
/// The margin of the picture.
pub(super) const MARGIN: i64 = 16;
/// The minimum width of the column of event numbers.
const NUMBERS: i64 = 44;
/// The maximum width, in columns, of the label with which a violated claim marks an event.
pub(super) const MARK_COLUMNS_MAX: usize = 24;
/// The width of an event's mark that fits into the column of event numbers without widening it.
const MARK_COLUMNS_FREE: usize = 6;
/// The minimum distance between two lifelines.
const GAP_MIN: i64 = 130;
/// How far the background of external locations extends beyond their names.
pub(super) const GROUND_EDGE: i64 = 10;
/// The number of rows after which the lane names are repeated.
const REPEAT_ROWS: usize = 40;
/// The minimum number of rows between the last two bands of lane names.
const LAST_ROWS_MIN: usize = 10;
/// The maximum width of a banner in columns.
pub(super) const BANNER_COLUMNS_MAX: usize = 100;
/// The height of a label's letters above and below the base line.
#[cfg(test)]
const LETTERS: (i64, i64) = (11, 3);
/// The distance of a label's base line above its arrow.
const LIFT: i64 = 5;
/// The distance of a text's base line below the middle of its row, for texts beside a lifeline.
const BESIDE: i64 = 4;

/// The width of a text in pixels, in the 12 pixel fixed-width font of labels.
pub(super) fn text_width(text: &str) -> i64 {
    (to_pixels(columns(text)) * 29 + 3) / 4
}

/// The width of the box with a lane's name.
pub(super) fn name_width(name: &str) -> i64 {
    to_pixels(columns(name)) * 8 + 24
}

/// Converts `count` to the integer type of pixel coordinates. It saturates at `i32::MAX`, which is
/// never reached in practice.
pub(super) fn to_pixels(count: usize) -> i64 {
    i64::from(i32::try_from(count).unwrap_or(i32::MAX))
}

/// The position of a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Label {
    /// Its left end.
    pub(super) x: i64,
    /// Its base line.
    pub(super) y: i64,
    /// Its maximum width.
    pub(super) width: i64,
}

impl Label {
    /// Whether two texts overlap.
    #[cfg(test)]
    pub(super) fn overlaps(&self, other: &Self) -> bool {
        let (above, below) = LETTERS;
        self.x < other.x + other.width
            && other.x < self.x + self.width
            && self.y - above < other.y + below
            && other.y - above < self.y + below
    }

    /// The vertical extent.
    #[cfg(test)]
    pub(super) fn extent(&self) -> (i64, i64) {
        (self.y - LETTERS.0, self.y + LETTERS.1)
    }
}

/// The texts of one row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Texts {
    /// The label of the arrow.
    pub(super) label: Option<Label>,
    /// The error message of the event or node.
    pub(super) alarm: Option<Label>,
}

/// The layout of a picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Placement {
    /// The width of the picture.
    pub(super) width: i64,
    /// Its height.
    pub(super) height: i64,
    /// The right edge of the column of event numbers.
    pub(super) numbers: i64,
    /// The horizontal positions of the lifelines.
    pub(super) lanes: Vec<i64>,
    /// The vertical positions of the rows.
    pub(super) rows: Vec<i64>,
    /// The texts of the rows.
    pub(super) texts: Vec<Texts>,
    /// The vertical centres of the bands of lane names; there is at least one.
    pub(super) bands: Vec<i64>,
}

/// The position of an arrow's label.
#[derive(Clone, Copy)]
pub(super) enum Side {
    /// To the left of this lane, in the middle of the gap.
    Left(usize),
    /// To the right of this lane, in the middle of the gap.
    Right(usize),
    /// Directly to the left of this lane: the arrow has no start.
    CloseLeft(usize),
    /// Directly to the right of this lane: the arrow has no end or returns to its lane, or this is
    /// an action, which has no arrow.
    CloseRight(usize),
}

impl Side {
    /// Chooses where the label of `arrow` goes. Returns `None` if the arrow touches no lane.
    pub(super) fn for_arrow(arrow: &Arrow) -> Option<Self> {
        match (arrow.from, arrow.to) {
            (None, Some(to)) if arrow.is_action() => Some(Self::CloseRight(to)),
            (None, Some(to)) => Some(Self::CloseLeft(to)),
            (Some(from), None) => Some(Self::CloseRight(from.lane)),
            (Some(from), Some(to)) if from.lane < to => Some(Self::Left(to)),
            (Some(from), Some(to)) if from.lane > to => Some(Self::Right(to)),
            (Some(from), Some(_)) => Some(Self::CloseRight(from.lane)),
            (None, None) => None,
        }
    }

    /// Returns the index of the gap that contains this position, which is the number of lanes to
    /// its left.
    fn gap_index(self) -> usize {
        match self {
            Self::Left(lane) | Self::CloseLeft(lane) => lane,
            Self::Right(lane) | Self::CloseRight(lane) => lane + 1,
        }
    }

    /// Returns the position on the other side of the same lane. An event's error message goes
    /// there, opposite the incoming arrow.
    fn opposite(self) -> Self {
        match self {
            Self::Left(lane) | Self::CloseLeft(lane) => Self::CloseRight(lane),
            Self::Right(lane) | Self::CloseRight(lane) => Self::CloseLeft(lane),
        }
    }
}

/// Returns the status text of `row` with its position: `crashed`, `recovered` or a run-time error.
pub(super) fn status_text(row: &Row) -> Option<(Side, String)> {
    match row {
        Row::Change(Change::Crash(lane)) => Some((Side::CloseRight(*lane), "crashed".to_owned())),
        Row::Change(Change::Recovery(lane)) => {
            Some((Side::CloseRight(*lane), "recovered".to_owned()))
        }
        Row::Arrow(arrow) => match &arrow.end {
            End::Event { fault: Some(fault), .. } => {
                Some((Side::for_arrow(arrow)?.opposite(), shortened(fault, 48)))
            }
            _ => None,
        },
        Row::Boots(_) | Row::Change(_) | Row::Fold(_) => None,
    }
}

/// Returns the text of `row` if the row spans all lanes, as a partition or a fold does.
pub(super) fn banner_text(chart: &Chart, row: &Row) -> Option<String> {
    match row {
        Row::Change(change) if change.lane().is_none() => Some(change.words(chart)),
        Row::Fold(fold) => Some(fold.advice()),
        Row::Boots(_) | Row::Arrow(_) | Row::Change(_) => None,
    }
}

/// Computes the layout of a chart.
pub(super) fn compute_placement(chart: &Chart) -> Placement {
    let gaps = compute_gaps(chart);
    let mut edges = gaps.iter();
    let marked = chart.violated.iter().flat_map(|violated| &violated.events);
    let marks = marked.filter_map(|(event, _)| chart.mark(*event));
    let widest = marks.map(|mark| columns(&mark).min(MARK_COLUMNS_MAX)).max().unwrap_or(0);
    let numbers = MARGIN + NUMBERS + 7 * to_pixels(widest.saturating_sub(MARK_COLUMNS_FREE));
    let mut x = numbers + edges.next().map_or(0, |gap| gap.width);
    let mut lanes = Vec::with_capacity(chart.lanes.len());
    for gap in edges {
        lanes.push(x);
        x += gap.width;
    }
    let (rows, bands) = row_and_band_positions(chart.rows.len());
    let height = rows.last().max(bands.last()).map_or(0, |last| last + SPACE);
    let violated = chart.violated.as_ref().map_or(0, |claim| columns(&claim.title) + 1);
    let about = to_pixels(columns(&chart.circumstances) + violated) * 8;
    let title = to_pixels(columns(&chart.spec)) * 11 + about;
    let banners = chart.rows.iter().filter_map(|row| banner_text(chart, row));
    let banners = banners.map(|words| text_width(&shortened(&words, BANNER_COLUMNS_MAX))).max();
    let texts =
        chart.rows.iter().zip(&rows).map(|(row, y)| place_row_texts(row, *y, &lanes, &gaps));
    Placement {
        width: (x + MARGIN)
            .max(title + 4 * MARGIN)
            .max(banners.map_or(0, |banner| banner + numbers + 3 * MARGIN)),
        height,
        numbers,
        texts: texts.collect(),
        lanes,
        rows,
        bands,
    }
}

/// The space between two lifelines, or beside the first or last one.
#[derive(Clone, Copy)]
struct Gap {
    width: i64,
    /// The part at its right that must remain free, for the background of external locations.
    inset: i64,
}

/// Computes the gaps before the first lane, between neighbouring lanes and after the last lane.
/// Each gap is wide enough for its labels.
fn compute_gaps(chart: &Chart) -> Vec<Gap> {
    let mut gaps: Vec<Gap> =
        (0..=chart.lanes.len()).map(|number| minimum_gap(chart, number)).collect();
    let mut widen = |side: Side, text: &str| {
        let sides = match side {
            Side::Left(_) | Side::Right(_) => 2 * GUTTER + 4,
            Side::CloseLeft(_) => 2 * GUTTER + 12,
            Side::CloseRight(_) => 2 * GUTTER + 22,
        };
        if let Some(gap) = gaps.get_mut(side.gap_index()) {
            gap.width = gap.width.max(text_width(text) + sides + gap.inset);
        }
    };
    for row in &chart.rows {
        if let Row::Arrow(arrow) = row
            && let Some(side) = Side::for_arrow(arrow)
        {
            widen(side, &arrow.label.line());
        }
        if let Some((side, text)) = status_text(row) {
            widen(side, &text);
        }
    }
    gaps
}

/// Returns the gap that has `number` lanes to its left, at its minimum width.
fn minimum_gap(chart: &Chart, number: usize) -> Gap {
    let half = |lane: Option<&Lane>| lane.map_or(0, |lane| name_width(&lane.name) / 2);
    let before = number.checked_sub(1).and_then(|lane| chart.lanes.get(lane));
    let after = chart.lanes.get(number);
    let names = half(before) + half(after) + MARGIN;
    match before.zip(after) {
        Some((before, last)) if before.external != last.external => {
            let inset = (half(after) + GROUND_EDGE + 4 - GUTTER).max(0);
            Gap { width: names.max(GAP_MIN) + GROUND_EDGE + inset, inset }
        }
        Some(_) => Gap { width: names.max(GAP_MIN), inset: 0 },
        None => Gap { width: names.max(GUTTER), inset: 0 },
    }
}

/// Returns the vertical positions of `count` rows, and those of the bands of lane names.
fn row_and_band_positions(count: usize) -> (Vec<i64>, Vec<i64>) {
    let mut bands = vec![TOP];
    let mut rows = Vec::with_capacity(count);
    let mut y = TOP + NAME_BOX / 2 + SPACE;
    for row in 0..count {
        if row > 0 && row % REPEAT_ROWS == 0 && count - row >= LAST_ROWS_MIN {
            bands.push(y + 2);
            y += NAME_BOX / 2 + SPACE;
        }
        rows.push(y);
        y += ROW;
    }
    if count == 0 {
        y += ROW;
    }
    bands.push(y + 2);
    (rows, bands)
}

/// Positions the arrow label and the status text of `row`, whose vertical position is `y`.
fn place_row_texts(row: &Row, y: i64, lanes: &[i64], gaps: &[Gap]) -> Texts {
    let label = match row {
        Row::Arrow(arrow) => {
            let is_beside = arrow.returns() || arrow.is_action();
            let y = if is_beside { y + BESIDE } else { y - LIFT };
            let place = |side| place_text(side, &arrow.label.line(), y, lanes, gaps);
            Side::for_arrow(arrow).and_then(place)
        }
        Row::Boots(_) | Row::Change(_) | Row::Fold(_) => None,
    };
    let alarm =
        status_text(row).and_then(|(side, text)| place_text(side, &text, y + BESIDE, lanes, gaps));
    Texts { label, alarm }
}

/// Positions `text` on the baseline `y`, in the gap that `side` selects.
fn place_text(side: Side, text: &str, y: i64, lanes: &[i64], gaps: &[Gap]) -> Option<Label> {
    let width = text_width(text);
    let gap = gaps.get(side.gap_index())?;
    let room = gap.width - gap.inset;
    let x = match side {
        Side::Left(lane) => lanes.get(lane)? - gap.width + (room - width) / 2,
        Side::Right(lane) => lanes.get(lane)? + (room - width) / 2,
        Side::CloseLeft(lane) => lanes.get(lane)? - gap.inset - GUTTER - width,
        Side::CloseRight(lane) => lanes.get(lane)? + GUTTER + 8,
    };
    Some(Label { x, y, width })
}
