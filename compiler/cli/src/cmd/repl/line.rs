//! Parses entries: commands begin with a colon, everything else is evml.

use std::ops::Range;

use evc_syntax::ast::Item;
use smol_str::SmolStr;

#[cfg(test)]
mod tests;

/// A command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    /// Selects a class.
    Class,
    /// Sends an event to the class.
    Event,
    /// Sends a signed message.
    Signed,
    Events,
    Undo,
    Reset,
    Location,
    Type,
    Help,
    Quit,
}

/// All commands: name, short name, arguments, description.
const COMMANDS: &[(Command, &str, &str, &str, &str)] = &[
    (
        Command::Class,
        "class",
        "c",
        "[CLASS] [at LOCATION]",
        "choose the class to observe [default: the main class]",
    ),
    (
        Command::Event,
        "event",
        "e",
        "MESSAGE [VALUE]",
        "send the class a message; prints its bag and states",
    ),
    (Command::Signed, "signed", "", "MESSAGE [VALUE]", "the same with a signed message"),
    (Command::Events, "events", "", "", "list the events so far"),
    (Command::Undo, "undo", "u", "[TIMES]", "undo the last event, or several"),
    (Command::Reset, "reset", "", "", "undo all events"),
    (Command::Location, "location", "", "NAME…", "declare locations"),
    (
        Command::Type,
        "type",
        "t",
        "EXPRESSION",
        "print the type of an expression without evaluating it",
    ),
    (Command::Help, "help", "h", "", "this list"),
    (Command::Quit, "quit", "q", "", "quit, as does the end of input"),
];

/// The help text.
pub fn help_text() -> String {
    let mut text = "  EXPRESSION                       print its value and its type\n  \
                    DECLARATION                      add it to the scope of later entries\n"
        .to_owned();
    for (_, name, short, follows, does) in COMMANDS {
        let short = if short.is_empty() { String::new() } else { format!(", :{short}") };
        let left = format!(":{name}{short} {follows}");
        text.push_str(&format!("  {left:<32} {does}\n"));
    }
    text.push_str("an entry may take several lines: it ends when it is complete, or at `;;`\n");
    text
}

/// The names of all commands, with their colons.
pub fn command_names() -> impl Iterator<Item = String> {
    COMMANDS.iter().map(|(_, name, ..)| format!(":{name}"))
}

/// Parses the command at the start of `text`, and returns it with the byte range of its arguments.
/// Returns `None` if the entry is evml.
///
/// # Errors
/// A message for the user, if there is no such command.
pub fn parse_command(text: &str) -> Result<Option<(Command, Range<usize>)>, String> {
    let Some((word, rest)) = split_command(text) else { return Ok(None) };
    let found = COMMANDS
        .iter()
        .find(|(_, name, short, ..)| word == *name || !word.is_empty() && word == *short);
    match found {
        Some((command, ..)) => Ok(Some((*command, rest))),
        None => Err(unknown_command_message(word)),
    }
}

/// If `text` is a word such as `help` or `exit`, returns the command that the user probably meant,
/// such as `:help` or `:quit`.
pub fn command_without_colon(text: &str) -> Option<&'static str> {
    match text.trim() {
        "help" | "?" => Some(":help"),
        "quit" | "exit" => Some(":quit"),
        _ => None,
    }
}

/// Returns the error message that shows the syntax of `command`.
pub fn usage_message(command: Command) -> String {
    let found = COMMANDS.iter().find(|(known, ..)| *known == command);
    let line = found.map(|(_, name, _, follows, _)| format!(":{name} {follows}"));
    format!("expected `{}`", line.unwrap_or_default().trim_end())
}

/// Returns whether the entry `text` needs more lines, given the `declarations` in scope.
pub fn is_unfinished(declarations: &[Item], text: &str) -> bool {
    let evml = match split_command(text) {
        Some((_, rest)) => text.get(rest).unwrap_or_default(),
        None => text,
    };
    evc_syntax::is_unfinished(declarations, evml)
}

/// If `text` begins with a colon, returns the command name without the colon, and the byte range of
/// the rest.
fn split_command(text: &str) -> Option<(&str, Range<usize>)> {
    let start = text.len() - text.trim_start().len();
    let inside = text.get(start..)?.strip_prefix(':')?;
    let word = inside.split(char::is_whitespace).next().unwrap_or_default();
    Some((word, start + 1 + word.len()..text.len()))
}

/// Splits the range `rest` of `text`, of the form `CLASS at LOCATION`, into the byte range of the
/// class and the location. Both parts are optional.
pub fn split_class_and_location(text: &str, rest: Range<usize>) -> (Range<usize>, Option<&str>) {
    let inside = text.get(rest.clone()).unwrap_or_default().trim_end();
    let Some(last) = inside.rfind(char::is_whitespace) else { return (rest, None) };
    let (before, name) = inside.split_at(last);
    let is_name = |name: &str| name.starts_with(char::is_alphabetic) && !name.contains(['(', ')']);
    match before.trim_end().strip_suffix("at") {
        Some(class) if class.ends_with(char::is_whitespace) && is_name(name.trim()) => {
            (rest.start..rest.start + class.len(), Some(name.trim()))
        }
        _ => (rest, None),
    }
}

fn unknown_command_message(word: &str) -> String {
    let names: Vec<SmolStr> = COMMANDS.iter().map(|(_, name, ..)| SmolStr::new(name)).collect();
    match evc_sema::closest_name(word, names.iter()) {
        Some(similar) => format!("there is no command `:{word}`: did you mean `:{similar}`?"),
        None => format!("there is no command `:{word}`: `:help` lists them"),
    }
}
