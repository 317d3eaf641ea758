//! Parses the commands of an interactive run, one per line.

use evc_api::sim::Lie;
use evc_runtime::sim::Recovery;
use smol_str::SmolStr;

#[cfg(test)]
mod tests;

/// A command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Command {
    List,
    Deliver(u64),
    /// The node takes the action with this position in the list of actions that it offers.
    Act(String, usize),
    Drop(u64),
    Duplicate(u64),
    Crash(String),
    Recover(String, Recovery),
    Lie(Lie),
    Run(u64),
    Undo(u64),
    /// The states of a node, or of all nodes.
    States(Option<String>),
    Save(String),
    Help,
    Quit,
}

/// All commands: name, short name, arguments, description.
const COMMANDS: &[(&str, &str, &str, &str)] = &[
    ("list", "l", "", "the messages in flight and the actions, with their numbers"),
    ("deliver", "d", "MESSAGE", "deliver a message now"),
    ("act", "a", "NODE [ACTION]", "let a node take an action that it offers, or the first one"),
    ("drop", "", "MESSAGE", "lose a message"),
    ("dup", "", "MESSAGE", "duplicate a message"),
    ("crash", "", "NODE", "crash a node"),
    ("recover", "", "NODE [fresh|kept]", "let a node recover with its initial or its old state"),
    (
        "lie",
        "",
        "LIAR NODE HEADER: BODY",
        "let a Byzantine node send a message; `signed n1 5` is a signed value",
    ),
    ("run", "r", "[STEPS]", "take one or more steps chosen by the schedule"),
    ("undo", "u", "[TIMES]", "undo the last command that changed the run"),
    ("states", "s", "[NODE]", "the state variables of one node or of all"),
    ("save", "", "FILE", "write the trace up to here to a file"),
    ("help", "h", "", "this list"),
    ("quit", "q", "", "quit, as does the end of input"),
];

/// The help text.
pub fn help_text() -> String {
    let mut text = String::new();
    for (name, short, follows, does) in COMMANDS {
        let short = if short.is_empty() { String::new() } else { format!(", {short}") };
        let left = format!("{name}{short} {follows}");
        text.push_str(&format!("  {left:<27} {does}\n"));
    }
    text
}

/// Parses a line; `None` if it is empty.
///
/// # Errors
/// A message for the user, if the line is invalid.
pub fn parse(line: &str) -> Result<Option<Command>, String> {
    let line = line.trim();
    let (word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    let rest = rest.trim();
    if word.is_empty() {
        return Ok(None);
    }
    let found = COMMANDS.iter().find(|(name, short, ..)| word == *name || word == *short);
    let Some((name, _, follows, _)) = found else {
        return Err(unknown_command_message(word));
    };
    let expected = format!("expected `{}`", format!("{name} {follows}").trim_end());
    let words: Vec<&str> = rest.split_whitespace().collect();
    let count = |text: &str| text.parse::<u64>().ok();
    Ok(Some(match (*name, &words[..]) {
        ("list", []) => Command::List,
        ("help", []) => Command::Help,
        ("quit", []) => Command::Quit,
        ("crash", [node]) => Command::Crash((*node).to_owned()),
        ("recover", [node] | [node, "fresh"]) => {
            Command::Recover((*node).to_owned(), Recovery::Fresh)
        }
        ("recover", [node, "kept"]) => Command::Recover((*node).to_owned(), Recovery::Kept),
        ("act", [node]) => Command::Act((*node).to_owned(), 0),
        ("act", [node, place]) => {
            let place = place.parse().map_err(|_| expected)?;
            Command::Act((*node).to_owned(), place)
        }
        ("lie", _) => Command::Lie(parse_lie(rest).ok_or(expected)?),
        ("run", []) => Command::Run(1),
        ("undo", []) => Command::Undo(1),
        ("states", []) => Command::States(None),
        ("states", [node]) => Command::States(Some((*node).to_owned())),
        // File names may contain blanks.
        ("save", [_, ..]) => Command::Save(rest.to_owned()),
        (name, [number]) => match (name, count(number)) {
            ("deliver", Some(message)) => Command::Deliver(message),
            ("drop", Some(message)) => Command::Drop(message),
            ("dup", Some(message)) => Command::Duplicate(message),
            ("run", Some(steps)) => Command::Run(steps),
            ("undo", Some(times)) => Command::Undo(times),
            _ => return Err(expected),
        },
        _ => return Err(expected),
    }))
}

/// Parses the arguments of the command `lie`, which have the form
/// `[--sign] LIAR NODE HEADER: BODY`.
fn parse_lie(arguments: &str) -> Option<Lie> {
    let (head, body) = arguments.split_once(':')?;
    let words: Vec<&str> = head.split_whitespace().collect();
    let after_option = words.strip_prefix(&["--sign"]);
    let [by, to, header @ ..] = after_option.unwrap_or(&words) else { return None };
    // The colon of a `:=` in the body does not end the header.
    let is_complete = !header.is_empty() && !body.trim().is_empty() && !body.starts_with('=');
    is_complete.then(|| Lie {
        by: (*by).to_owned(),
        to: (*to).to_owned(),
        header: header.join(" "),
        body: body.trim().to_owned(),
        is_signed: after_option.is_some(),
    })
}

fn unknown_command_message(word: &str) -> String {
    let names: Vec<SmolStr> = COMMANDS.iter().map(|(name, ..)| SmolStr::new(name)).collect();
    match evc_sema::closest_name(word, names.iter()) {
        Some(similar) => format!("there is no command `{word}`: did you mean `{similar}`?"),
        None => format!("there is no command `{word}`: `help` lists them"),
    }
}
