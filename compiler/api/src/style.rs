//! The appearance of reports.

use evc_chart::Palette;
use evc_chart::sequence::{self, Chart};

/// The chart width for output to a pipe or a file. A wide terminal can still show it.
const USUAL_CHART_COLUMNS: usize = 120;

/// The colours and the width of the text of a report.
#[derive(Clone, Copy, Debug)]
pub struct Style {
    /// The colours.
    pub palette: Palette,
    /// The width into which charts have to fit; 120 columns if it is not known.
    pub columns: Option<usize>,
}

impl Style {
    /// The style without colours and without a known width, as used for a file.
    pub const PLAIN: Self = Self { palette: Palette::PLAIN, columns: None };

    /// Renders `chart` as text. The chart becomes a list if its lanes do not fit the width.
    pub(crate) fn render_chart(&self, chart: &Chart) -> String {
        sequence::render_coloured_text(
            chart,
            Some(self.columns.unwrap_or(USUAL_CHART_COLUMNS)),
            &self.palette,
        )
    }
}
