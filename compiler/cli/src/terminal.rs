//! The terminal: its command line, its width, and whether to use colours.
//!
//! Standard output and standard error are checked separately, because they may have different
//! destinations. The rules are those of <https://no-color.org>: `--color` has priority, then
//! `NO_COLOR` unless it is empty, and a terminal of the type `dumb` has no colours.

use std::ffi::OsString;
use std::io::{IsTerminal, Stderr, Stdout};

use anstream::{AutoStream, ColorChoice};
use clap::ValueEnum;
use evc_api::{Palette, Style};
use evc_options::output::Color;

#[cfg(test)]
mod tests;

/// Sets the colour mode of the whole program, including help and usage errors.
pub fn set_colour_mode(color: Color) {
    let choice = match color {
        Color::Auto => ColorChoice::Auto,
        Color::Always => ColorChoice::Always,
        Color::Never => ColorChoice::Never,
    };
    choice.write_global();
}

/// Returns the value of `--color` to pass to another program, or `None` if the mode is automatic.
pub fn forced_colour_option() -> Option<&'static str> {
    match ColorChoice::global() {
        ColorChoice::Auto => None,
        ColorChoice::Always | ColorChoice::AlwaysAnsi => Some("always"),
        ColorChoice::Never => Some("never"),
    }
}

/// Finds the value of `--color` in `arguments`, which have not been parsed yet and may be invalid.
pub fn find_colour_option(arguments: impl IntoIterator<Item = OsString>) -> Option<Color> {
    let mut arguments = arguments.into_iter().take_while(|argument| argument != "--");
    let mut asked = None;
    while let Some(argument) = arguments.next() {
        let value = match argument.to_str() {
            Some("--color") => arguments.next(),
            Some(argument) => argument.strip_prefix("--color=").map(OsString::from),
            None => None,
        };
        let value = value.as_deref().and_then(|value| value.to_str());
        asked = value.and_then(|value| Color::from_str(value, false).ok()).or(asked);
    }
    asked
}

/// Returns the command-line arguments after `evc`.
pub fn arguments() -> Vec<String> {
    std::env::args_os().skip(1).map(|argument| argument.to_string_lossy().into_owned()).collect()
}

/// Whether standard output is coloured.
pub fn is_stdout_coloured() -> bool {
    AutoStream::<Stdout>::choice(&std::io::stdout()) != ColorChoice::Never
}

/// Whether standard error is coloured.
pub fn is_stderr_coloured() -> bool {
    AutoStream::<Stderr>::choice(&std::io::stderr()) != ColorChoice::Never
}

/// Whether standard error is a terminal on which a line can be overwritten.
pub fn can_rewrite_lines() -> bool {
    std::io::stderr().is_terminal() && std::env::var_os("TERM").is_none_or(|term| term != "dumb")
}

/// The value of the variable `COLUMNS`, or else the width of the terminal that standard output is
/// connected to; `None` if there is neither.
pub fn width() -> Option<usize> {
    let out = std::io::stdout();
    let told = std::env::var("COLUMNS").ok().and_then(|columns| columns.parse().ok());
    if !out.is_terminal() {
        return told.filter(|columns| *columns > 0);
    }
    let measured = || terminal_size::terminal_size_of(&out).map(|(width, _)| usize::from(width.0));
    // If the width is unknown, the traditional 80 columns are assumed.
    Some(told.or_else(measured).filter(|columns| *columns > 0).unwrap_or(80))
}

/// The text styles for standard output.
pub fn output_palette() -> Palette {
    Palette::new(is_stdout_coloured())
}

/// Returns the colours and the width for reports on standard output.
pub fn report_style() -> Style {
    Style { palette: output_palette(), columns: width() }
}

/// The text styles for standard error.
pub fn errors_palette() -> Palette {
    Palette::new(is_stderr_coloured())
}
