//! The appearance of reports.

use evc_chart::Palette;

/// The colours and the width of the text of a report.
#[derive(Clone, Copy, Debug)]
pub struct Style {
    /// The colours.
    pub palette: Palette,
    /// The width into which charts have to fit, if there is a limit.
    pub columns: Option<usize>,
}

impl Style {
    /// Without colours and without a limit, as for a file.
    pub const PLAIN: Self = Self { palette: Palette::PLAIN, columns: None };
}
