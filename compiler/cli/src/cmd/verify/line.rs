//! Command lines of `evc verify` in tests.

use std::ffi::OsString;

use clap::Parser;

use super::Arguments;
use crate::output::{self, Output};

/// A parsed command line.
pub struct Line {
    pub output: Output,
    pub arguments: Arguments,
}

#[derive(Parser)]
#[command(no_binary_name = true)]
struct Words {
    #[command(flatten)]
    output: output::Options,
    #[command(flatten)]
    arguments: Arguments,
}

impl Line {
    /// Parses the words after `evc verify`.
    pub fn of(words: impl IntoIterator<Item: Into<OsString> + Clone>) -> Self {
        let words = Words::try_parse_from(words).unwrap_or_else(|error| panic!("{error}"));
        Self { output: Output::new(&words.output), arguments: words.arguments }
    }
}
