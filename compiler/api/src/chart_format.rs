//! The file formats of sequence charts.

use std::ffi::OsStr;
use std::path::Path;

use evc_chart::sequence::{self, Chart};

use crate::error::{Error, Result};

/// The default maximum number of events in an SVG picture.
const DRAWN_EVENTS_MAX: u64 = 300;

/// The maximum width of a chart in a text file.
const WRITTEN_COLUMNS_MAX: usize = 300;

/// The format of a chart file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChartFormat {
    /// An interactive HTML page.
    Html,
    /// An SVG picture.
    Svg,
    /// Text.
    Text,
}

impl ChartFormat {
    /// Returns the format that the extension of `path` selects: `.html`, `.svg` or `.txt`.
    ///
    /// # Errors
    /// For any other extension.
    pub fn of(path: &Path) -> Result<Self> {
        let ending = path.extension().map(|ending| ending.to_ascii_lowercase());
        match ending.as_deref().and_then(OsStr::to_str) {
            Some("html") => Ok(Self::Html),
            Some("svg") => Ok(Self::Svg),
            Some("txt") => Ok(Self::Text),
            _ => {
                let path = path.display();
                let message = format!("a chart's file ends in .html, .svg or .txt, not `{path}`");
                Err(Error::environment(message))
            }
        }
    }

    /// Returns the default maximum number of events in a chart of this format, or `None` if there
    /// is no limit.
    pub(crate) fn events_max(self) -> Option<u64> {
        (self == Self::Svg).then_some(DRAWN_EVENTS_MAX)
    }

    /// Renders a chart in this format.
    pub fn draw(self, chart: &Chart) -> String {
        match self {
            Self::Html => sequence::render_html(chart),
            Self::Svg => sequence::render_svg(chart),
            Self::Text => sequence::render_text(chart, Some(WRITTEN_COLUMNS_MAX)),
        }
    }
}
