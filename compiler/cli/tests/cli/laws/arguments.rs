//! The options of a command line, for laws that call the library with its settings.

use std::ffi::OsString;

use clap::{Args, Command};

/// The options among the words after `evc`, which begin with the name of the command.
pub fn parse<A: Args>(words: impl IntoIterator<Item: Into<OsString> + Clone>) -> A {
    let matches = A::augment_args(Command::new("evc")).try_get_matches_from(words);
    matches.and_then(|it| A::from_arg_matches(&it)).unwrap_or_else(|error| panic!("{error}"))
}
