//! `evc doc`

use std::io::{self, Write};

use evc_driver::doc::{self, UnknownName};

use crate::failure::{Failure, Outcome, input};
use crate::manual;
use crate::output::print;

/// Show a page of the manual, search the manual, or list functions of the library
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  evc doc manual             the list of pages
  evc doc tutorial           a page
  evc doc verify#liveness    a section of a page
  evc doc map-put            a function of the library; `map-` lists all with that part
  evc doc lost messages      the sections with these words, unless all are names of the library
  evc doc manual map         the sections with this word in any case")]
pub struct Arguments {
    /// A page, words to search for, or names of the library or parts of them [default: the whole
    /// library]
    #[arg(value_name = "NAME")]
    names: Vec<String>,
    /// Write the functions of the library as Markdown, like the pages
    #[arg(long)]
    markdown: bool,
}

/// Prints the requested page, the requested functions, or else the sections with these words.
pub fn run(arguments: &Arguments) -> Outcome {
    let names = &arguments.names[..];
    if let [name] = names
        && let Some(page) = manual::show(name)
    {
        return print(&page);
    }
    if let [first, words @ ..] = names
        && first == manual::CONTENTS
    {
        let missing = || input(format!("no section of the manual has `{}`", words.join(" ")));
        return print(&manual::search(words).ok_or_else(|| missing().help("try fewer words"))?);
    }
    let files = match doc::only(doc::library(), names) {
        Ok(files) => files,
        Err(unknown) => return print(&manual::search(names).ok_or_else(|| not_found(&unknown))?),
    };
    if arguments.markdown {
        return print(&doc::markdown(&files));
    }
    print(&doc::text(&files))?;
    let mut entries = files.iter().flat_map(|file| &file.entries);
    if !entries.any(|entry| names.iter().any(|name| *name == entry.name)) {
        let command = [&["evc doc manual".to_owned()], names].concat().join(" ");
        // If standard error is closed, only this hint is missing.
        let _ = writeln!(io::stderr(), "\nThis is the library. For the manual, run `{command}`.");
    }
    Ok(())
}

/// The error for a word that neither the library nor the manual has.
fn not_found(unknown: &UnknownName) -> Failure {
    let written = &unknown.written;
    let help = match (&unknown.similar, manual::hint(written)) {
        _ if written.starts_with("EV0") => format!("`evc explain {written}` explains a diagnostic"),
        (None, Some(hint)) => hint,
        _ => unknown.help(),
    };
    input(format!("nothing in the library or the manual matches `{}`", written.escape_debug()))
        .help(help)
}
