//! Detects signs of calls in the parts of a log that are not parsed.

use std::collections::BTreeMap;
use std::mem::take;
use std::sync::LazyLock;

use regex::Regex;

use super::Mistake;
use super::entry::{Kind, NEMESIS, all_function_names};
use super::mention::{Form, Line, Mention, find_mentions, mask_map_keywords};
use crate::edn::quoted;

/// Matches the remains of a call: a type, or a number and a word, followed by the function of an
/// object. Unless both are keywords, a value has to follow, since prose may contain
/// `retry 2 fail write`.
static TRACE: LazyLock<Regex> = LazyLock::new(|| {
    let function = format!("(?i-u:{})", Vec::from_iter(all_function_names()).join("|"));
    let gap = r#"[ \t,;|"[^\x00-\x7f]]"#;
    let number = format!("(?:^|{gap})[0-9]+{gap}+");
    let keyword = format!(r"(?::(?i-u:invoke|ok|fail|info){gap}*|{number}:(?-u:\w\w+){gap}+)");
    let word = format!("{number}(?i-u:invoke|ok|fail){gap}+");
    let value = r#"(?:[-0-9\[({":]|nil|null|true|false)"#;
    let sure = format!("{keyword}:{function}(?:$|{gap})");
    let call = format!("{sure}|(?:{keyword}|{word}):?{function}{gap}+{value}");
    Regex::new(&call).expect("the pattern is valid")
});

/// Fails if the unparsed `text` at `line` seems to contain a call.
pub fn check_unread(text: &str, line: usize) -> Result<(), Mistake> {
    check_no_call_in_lines(&[Line { number: line, text }])
}

/// Fails if one of the adjacent `lines` seems to contain a call. A map may span several lines.
fn check_no_call_in_lines(lines: &[Line<'_>]) -> Result<(), Mistake> {
    if !lines.iter().any(|line| !line.text.is_empty() && TRACE.is_match(line.text)) {
        return Ok(());
    }
    let found = lines.iter().zip(mask_map_keywords(lines)).find(|(_, text)| TRACE.is_match(text));
    found.map_or(Ok(()), |(line, _)| Err(lost_entry_error(*line)))
}

/// Tracks the state of each client, to decide whether a mention in a skipped line merely quotes an
/// entry or is a lost entry.
///
/// A log may quote an entry before or after the line that has it. So a mention that would begin or
/// end a call is an error only if no entry does so before the next such mention, or before the end.
#[derive(Default)]
pub struct Clients<'t> {
    all: BTreeMap<&'t str, Client<'t>>,
    /// The lines that were skipped since the latest entry.
    skipped: Vec<Line<'t>>,
    /// The number of the line of the latest entry.
    latest: Option<usize>,
    /// For each function, the latest line that mentions a completion without a process.
    anonymous: BTreeMap<String, Line<'t>>,
}

#[derive(Default)]
struct Client<'t> {
    open: Option<Invocation<'t>>,
    /// Whether the client's latest entry is an `:info`, after which Jepsen gives it no more calls.
    has_crashed: bool,
    /// The first skipped line since the client's latest entry that would end its open call, or else
    /// begin a call.
    suspect: Option<Line<'t>>,
}

/// The parts of an invocation's line that the line of its completion repeats.
pub struct Invocation<'t> {
    pub line: usize,
    /// The text before the process.
    pub prefix: &'t str,
    pub function: &'t str,
}

impl<'t> Clients<'t> {
    /// Records that `process` has invoked `call`, after checking the lines that were skipped before
    /// it.
    pub fn record_invocation(
        &mut self,
        process: &'t str,
        call: Invocation<'t>,
    ) -> Result<(), Mistake> {
        self.check_skipped_lines()?;
        self.latest = Some(call.line);
        self.all
            .insert(bare_process_name(process), Client { open: Some(call), ..Client::default() });
        Ok(())
    }

    /// Records that the open call of `process` has completed with `kind`, after checking the lines
    /// that were skipped before it.
    pub fn record_completion(
        &mut self,
        process: &'t str,
        kind: Kind,
        line: usize,
    ) -> Result<(), Mistake> {
        self.check_skipped_lines()?;
        self.latest = Some(line);
        if let Some(client) =
            self.all.get_mut(bare_process_name(process)).filter(|it| it.open.is_some())
        {
            *client = Client { has_crashed: kind == Kind::Info, ..Client::default() };
        }
        Ok(())
    }

    /// Records a line that has no entry, to be checked later for mentions of calls.
    pub fn record_skipped_line(&mut self, line: Line<'t>) -> Result<(), Mistake> {
        // A number right after an entry may be the rest of its value.
        let is_number = line.text.trim().trim_start_matches('.').parse::<u64>().is_ok();
        if is_number && self.latest == Some(line.number - 1) {
            return Err(lost_entry_error(line));
        }
        self.skipped.push(line);
        Ok(())
    }

    /// Finishes the log. Fails if a skipped line mentions an invocation or a completion for which
    /// no entry has followed.
    pub fn finish(mut self) -> Result<(), Mistake> {
        self.check_skipped_lines()?;
        let suspect = |client: &Client<'t>| {
            let anonymous = client.open.as_ref().and_then(|call| {
                self.anonymous.get(call.function).filter(|line| line.number > call.line)
            });
            client.suspect.or(anonymous.copied())
        };
        let suspects = self.all.values().filter(|client| !client.has_crashed).filter_map(suspect);
        suspects.min_by_key(|line| line.number).map_or(Ok(()), |line| Err(lost_entry_error(line)))
    }

    /// Checks the lines that were skipped since the latest entry for calls, and records their
    /// mentions.
    fn check_skipped_lines(&mut self) -> Result<(), Mistake> {
        if self.skipped.is_empty() {
            return Ok(());
        }
        check_no_call_in_lines(&self.skipped)?;
        find_mentions(&take(&mut self.skipped))
            .into_iter()
            .try_for_each(|mention| self.record_mention(&mention))
    }

    /// Records a mention as a possibly lost entry of its client. Fails if an entry is certainly
    /// lost.
    fn record_mention(
        &mut self,
        &Mention { line, form, is_in_analysis }: &Mention<'t>,
    ) -> Result<(), Mistake> {
        let open = |process: &str| self.all.get(process).and_then(|client| client.open.as_ref());
        let (process, is_invocation) = match form {
            // Even the analysis may have a result that the log has lost.
            Form::Completion(process) if open(process).is_some() => (process, false),
            _ if is_in_analysis => return Ok(()),
            Form::Completion(process) => (process, false),
            Form::Invocation(process) if process != NEMESIS => (process, true),
            Form::CutType(process)
                if process.parse::<i64>().is_ok() || self.all.contains_key(process) =>
            {
                return Err(lost_entry_error(line));
            }
            Form::LastWord { process, prefix }
                if open(process).is_some_and(|call| call.accepts_completion_prefix(prefix)) =>
            {
                (process, false)
            }
            Form::Anonymous { function } => {
                self.anonymous.insert(function.to_ascii_lowercase(), line);
                return Ok(());
            }
            Form::Invocation(_) | Form::CutType(_) | Form::LastWord { .. } => return Ok(()),
        };
        let client = self.all.entry(process).or_default();
        if is_invocation == client.open.is_none() {
            client.suspect.get_or_insert(line);
            return Ok(());
        }
        // This mention returns the client to its earlier state, so no later entry can account for
        // the first mention.
        client.suspect.map_or(Ok(()), |first| Err(lost_entry_error(first)))
    }
}

impl Invocation<'_> {
    /// Returns whether `prefix` may precede the process on the line of this call's completion: it
    /// has no letters, or the same letters as the invocation's prefix.
    fn accepts_completion_prefix(&self, prefix: &str) -> bool {
        let letters = |text: &str| String::from_iter(text.chars().filter(|c| c.is_alphabetic()));
        let found = letters(prefix);
        found.is_empty() || found == letters(self.prefix)
    }
}

/// Returns the error for a skipped `line` that looks like a call.
fn lost_entry_error(line: Line<'_>) -> Mistake {
    let found = quoted(line.text.trim());
    Mistake::new(
        line.number,
        format!("{found} looks like a call, but is not in Jepsen's log format"),
    )
    .with_help("write each call on a line of its own, as in `0 :ok :read 1`, or remove this text")
}

/// Returns `process` without the colon of a keyword or the quotes of a string.
pub fn bare_process_name(process: &str) -> &str {
    process.trim_matches([':', '"'])
}
