//! The options that say how a command prints.

use clap::ValueEnum;
use evc_base::{Diagnostic, SourceMap};
use evc_driver::render::{Format, render};

use crate::json;

/// When to use colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Color {
    /// On a terminal, unless NO_COLOR is set.
    Auto,
    /// Always.
    Always,
    /// Never.
    Never,
}

/// The format of diagnostics.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum MessageFormat {
    /// With the source text around them.
    Human,
    /// One line each.
    Short,
    /// One JSON object per line.
    Json,
}

impl MessageFormat {
    /// Formats the diagnostics `found` in this format.
    pub fn render(self, sources: &SourceMap, found: &[Diagnostic], is_coloured: bool) -> String {
        match self {
            Self::Human => render(sources, found, Format::Human, is_coloured),
            Self::Short => render(sources, found, Format::Short, is_coloured),
            Self::Json => json::diagnostics_to_lines(sources, found),
        }
    }
}

const HEADING: &str = "Options of all commands";

/// The options that every command has.
#[derive(Debug, clap::Args)]
pub struct Options {
    /// When to use colour
    #[arg(long, global = true, value_enum, default_value = "auto", value_name = "WHEN")]
    #[arg(help_heading = HEADING)]
    pub color: Color,
    /// The format of diagnostics
    #[arg(long, global = true, value_enum, default_value = "human", value_name = "FORM")]
    #[arg(help_heading = HEADING)]
    pub message_format: MessageFormat,
}
