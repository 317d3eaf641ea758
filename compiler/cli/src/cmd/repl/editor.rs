//! Line editing on terminals, with a persistent history and completion of names.

use std::path::{Path, PathBuf};

use evc_syntax::ast::Item;
use rustyline::completion::Completer;
use rustyline::error::ReadlineError;
use rustyline::highlight::Highlighter;
use rustyline::hint::Hinter;
use rustyline::history::DefaultHistory;
use rustyline::validate::{ValidationContext, ValidationResult, Validator};
use rustyline::{ColorMode, CompletionType, Config, Context, Editor, Helper};

use super::dialogue::{Dialogue, Next};
use super::line;
use crate::failure::{Outcome, environment_error};
use crate::output::print;

#[cfg(test)]
mod tests;

/// The keywords that begin or join expressions.
const WORDS: &[&str] = &[
    "Memory", "Null", "Once", "OnLoc", "Output", "Prior", "Skip", "State", "case", "class", "else",
    "if", "import", "in", "input", "internal", "let", "letrec", "of", "output", "then", "until",
];

/// Reads entries with a line editor and evaluates them, until the user quits.
pub fn run_interactive(dialogue: &mut Dialogue<'_>, color: bool) -> Outcome {
    let color_mode = if color { ColorMode::Enabled } else { ColorMode::Disabled };
    let config = Config::builder()
        .completion_type(CompletionType::List)
        .color_mode(color_mode)
        .auto_add_history(true)
        .build();
    let mut editor =
        Editor::<Words, DefaultHistory>::with_config(config).map_err(environment_error)?;
    let history = history_path();
    if let Some(history) = &history {
        // The file does not exist in the first session.
        let _ = editor.load_history(history);
    }
    print("`:help` lists the commands\n")?;
    let prompt = ("> ", if color { "\x1b[1m> \x1b[0m" } else { "> " });
    loop {
        editor.set_helper(Some(Words::from_dialogue(dialogue)));
        let next = match editor.readline(&prompt) {
            Ok(text) => super::evaluate_and_report(dialogue, &text, 1)?,
            Err(ReadlineError::Interrupted) => continue,
            Err(ReadlineError::Eof) => break,
            Err(error) => return Err(environment_error(error)),
        };
        if let Some(history) = &history {
            // A history that cannot be saved is not worth an error.
            let _ = editor.append_history(history);
        }
        if next == Some(Next::Quit) {
            break;
        }
    }
    Ok(())
}

/// Returns the path of the history file, and creates its directory. Returns `None` if that is not
/// possible.
fn history_path() -> Option<PathBuf> {
    let variable = |name| std::env::var_os(name).filter(|value| !value.is_empty());
    let state = variable("XDG_STATE_HOME").map(PathBuf::from).filter(|path| path.is_absolute());
    let state = state.or_else(|| Some(Path::new(&variable("HOME")?).join(".local/state")))?;
    let folder = state.join("evc");
    std::fs::create_dir_all(&folder).ok()?;
    Some(folder.join("history"))
}

/// The names in scope while a line is edited.
pub struct Words {
    declarations: Vec<Item>,
    names: Vec<String>,
    messages: Vec<String>,
    locations: Vec<String>,
}

impl Words {
    fn from_dialogue(dialogue: &Dialogue<'_>) -> Self {
        let toplevel = dialogue.toplevel();
        let names = toplevel.names().iter().map(ToString::to_string);
        Self {
            declarations: toplevel.items(),
            names: names.chain(WORDS.iter().map(|word| (*word).to_owned())).collect(),
            messages: toplevel.messages().map(ToString::to_string).collect(),
            locations: toplevel.locations().iter().map(ToString::to_string).collect(),
        }
    }

    /// Returns the byte offset at which the last word of `text` starts, and the possible
    /// completions of that word.
    fn complete_last_word(&self, text: &str) -> (usize, Vec<String>) {
        let is_part = |c: char| c.is_alphanumeric() || "_-'".contains(c);
        let start = text.trim_end_matches(is_part).len();
        let (before, word) = text.split_at(start);
        let words: Vec<&str> = before.split_whitespace().collect();
        if before.trim_start() == ":" {
            let commands = line::command_names()
                .filter(|name| name.get(1..).is_some_and(|n| n.starts_with(word)));
            return (start - 1, commands.collect());
        }
        let candidates = match (line::parse_command(text), &words[..]) {
            (Ok(Some((line::Command::Event | line::Command::Signed, _))), [_]) => &self.messages,
            (Ok(Some((line::Command::Class, _))), [.., "at"]) => &self.locations,
            _ => &self.names,
        };
        let is_meant = |name: &&String| !word.is_empty() && name.starts_with(word);
        let all_of_few = word.is_empty() && !std::ptr::eq(candidates, &self.names);
        let found = candidates.iter().filter(|name| all_of_few || is_meant(name));
        let mut found: Vec<String> = found.cloned().collect();
        found.sort();
        found.dedup();
        (start, found)
    }
}

impl Completer for Words {
    type Candidate = String;

    fn complete(
        &self,
        line: &str,
        pos: usize,
        _: &Context<'_>,
    ) -> rustyline::Result<(usize, Vec<String>)> {
        Ok(self.complete_last_word(line.get(..pos).unwrap_or(line)))
    }
}

impl Validator for Words {
    fn validate(&self, context: &mut ValidationContext<'_>) -> rustyline::Result<ValidationResult> {
        Ok(if line::is_unfinished(&self.declarations, context.input()) {
            ValidationResult::Incomplete
        } else {
            ValidationResult::Valid(None)
        })
    }
}

impl Hinter for Words {
    type Hint = String;
}

impl Highlighter for Words {}

impl Helper for Words {}
