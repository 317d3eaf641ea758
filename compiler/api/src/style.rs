//! The appearance of reports.

use evc_chart::Palette;
use evc_chart::sequence::{self, Chart};

/// The width of a chart in a report for a pipe or a file, which a wide terminal can still show.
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
    /// Without colours and without a known width, as for a file.
    pub const PLAIN: Self = Self { palette: Palette::PLAIN, columns: None };

    /// A chart as text. It becomes a list if its lanes do not fit.
    pub(crate) fn draw(&self, chart: &Chart) -> String {
        sequence::painted(chart, Some(self.columns.unwrap_or(USUAL_CHART_COLUMNS)), &self.palette)
    }
}
