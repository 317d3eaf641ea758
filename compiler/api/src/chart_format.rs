//! The file formats of sequence charts.

use std::ffi::OsStr;
use std::path::Path;

use evc_chart::sequence::{self, Chart};

use crate::error::{Error, Result};

/// The default limit for the events of an SVG picture.
const DRAWN_EVENTS_MAX: u64 = 300;

/// The greatest width of a chart in a text file.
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
    /// The format of a file, by the extension of its name.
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

    /// The default limit for the events of a chart in this format, if there is one.
    pub(crate) fn events_max(self) -> Option<u64> {
        (self == Self::Svg).then_some(DRAWN_EVENTS_MAX)
    }

    /// Renders a chart in this format.
    pub fn draw(self, chart: &Chart) -> String {
        match self {
            Self::Html => sequence::html(chart),
            Self::Svg => sequence::svg(chart),
            Self::Text => sequence::text(chart, Some(WRITTEN_COLUMNS_MAX)),
        }
    }
}
