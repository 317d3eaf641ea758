//! `evc doc`

use std::io::{self, Write};

use evc_driver::doc::{self, UnknownName};

use crate::failure::{Failure, Outcome, input_error};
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

/// Prints the requested manual page or library functions. If the names match neither, prints the
/// manual sections that contain them.
pub fn run(arguments: &Arguments) -> Outcome {
    let names = &arguments.names[..];
    if let [name] = names
        && let Some(page) = manual::page_text(name)
    {
        return print(&page);
    }
    if let [first, words @ ..] = names
        && first == manual::CONTENTS
    {
        return print(&manual::search(words).ok_or_else(|| no_section_error(words))?);
    }
    let files = match doc::filter_by_names(doc::document_library(), names) {
        Ok(files) => files,
        Err(unknown) => {
            return print(&manual::search(names).ok_or_else(|| not_found_error(names, &unknown))?);
        }
    };
    if arguments.markdown {
        return print(&doc::format_as_markdown(&files));
    }
    print(&doc::format_as_text(&files))?;
    let mut entries = files.iter().flat_map(|file| &file.entries);
    let names_function = entries.any(|entry| names.iter().any(|name| *name == entry.name));
    if !names_function || manual::is_in_glossary(&names.join(" ")) {
        let command = [&["evc doc manual".to_owned()], names].concat().join(" ");
        // If standard error is closed, only this hint is missing.
        let _ = writeln!(io::stderr(), "\nThis is the library. For the manual, run `{command}`.");
    }
    Ok(())
}

fn no_section_error(words: &[String]) -> Failure {
    input_error(format!("no section of the manual has `{}`", words.join(" ")))
        .help("try fewer words")
}

/// Returns the error for `names` that no section of the manual has together, and of which the
/// library lacks `unknown`.
fn not_found_error(names: &[String], unknown: &UnknownName) -> Failure {
    let written = &unknown.written;
    // The manual has this word, so only its combination with the others is missing.
    if manual::search(std::slice::from_ref(written)).is_some() {
        return no_section_error(names);
    }
    let help = match (&unknown.similar, manual::hint_for_unknown_name(written)) {
        _ if written.starts_with("EV0") => format!("`evc explain {written}` explains a diagnostic"),
        (None, Some(hint)) => hint,
        _ => unknown.help(),
    };
    input_error(format!(
        "nothing in the library or the manual matches `{}`",
        written.escape_debug()
    ))
    .help(help)
}
