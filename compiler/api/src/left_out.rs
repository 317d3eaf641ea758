//! The list of what a command has left unchecked. All commands word the list in the same way, and
//! it determines their answer unless they have found a violation.
//!
//! To report something new, [add](LeftOut::add) an [`Omission`] to the list of the report. The
//! text, the JSON and the exit status then follow.

use evc_base::join_with_and;
use evc_chart::Palette;
use serde::Serialize;

use crate::answer::Answer;
use crate::style::Style;

/// The list of everything that a command has not checked.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct LeftOut(Vec<Omission>);

/// A group of items of one kind, such as claims or log lines, that were left unchecked for the same
/// reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Omission {
    kind: OmissionKind,
    extent: Extent,
    /// The clause after `because`. It must read correctly for one item and for several.
    reason: String,
    is_accepted: bool,
}

/// Identifies the items that were left out, by name or by description.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Extent {
    Named(Vec<String>),
    /// A description of items that have no names, such as `3 lines`.
    Described(String),
}

/// The kind of item that an omission refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum OmissionKind {
    /// A file that could not be used.
    File,
    /// A subdirectory with configurations.
    Folder,
    /// A specification.
    Specification,
    /// A configuration.
    Configuration,
    /// A scenario of a configuration.
    Scenario,
    /// A property, guarantee, refinement or proposition.
    Claim,
    /// A lemma of a proof.
    Lemma,
    /// Runs, or their later steps.
    Run,
    /// Run-time errors of steps.
    Fault,
    /// One part of a search that is split across several machines.
    Part,
    /// Lines of a log or a history.
    Line,
    /// Calls of a history.
    Call,
    /// A kind of message.
    Message,
    /// A state variable of a process.
    State,
}

impl OmissionKind {
    /// Returns the noun that names this kind in text and in JSON.
    pub fn noun(self) -> &'static str {
        match self {
            Self::File => "file",
            Self::Folder => "folder",
            Self::Specification => "specification",
            Self::Configuration => "configuration",
            Self::Scenario => "scenario",
            Self::Claim => "claim",
            Self::Lemma => "lemma",
            Self::Run => "run",
            Self::Fault => "fault",
            Self::Part => "part",
            Self::Line => "line",
            Self::Call => "call",
            Self::Message => "message",
            Self::State => "state",
        }
    }
}

impl Omission {
    /// Creates an omission for the items with the given `names`. `reason` is the clause after
    /// `because`.
    pub fn named(
        kind: OmissionKind,
        names: impl IntoIterator<Item = impl Into<String>>,
        reason: impl Into<String>,
    ) -> Self {
        let extent = Extent::Named(names.into_iter().map(Into::into).collect());
        Self { kind, extent, reason: reason.into(), is_accepted: false }
    }

    /// Creates an omission for unnamed items, with a `description` such as `3 lines`.
    pub fn described(
        kind: OmissionKind,
        description: impl Into<String>,
        reason: impl Into<String>,
    ) -> Self {
        let extent = Extent::Described(description.into());
        Self { kind, extent, reason: reason.into(), is_accepted: false }
    }

    /// Creates the omission for the run-time errors that `--allow-faults` accepts.
    pub(crate) fn allowed_faults() -> Self {
        let description = "the check for run-time errors";
        Self::described(OmissionKind::Fault, description, "`--allow-faults` is given")
    }

    /// Marks the omission as intentional, so that the command can still succeed.
    #[must_use]
    pub fn accepted(self) -> Self {
        self.accepted_if(true)
    }

    /// Marks the omission as intentional, like [`Self::accepted`], if `is_accepted` is true.
    #[must_use]
    pub fn accepted_if(self, is_accepted: bool) -> Self {
        Self { is_accepted, ..self }
    }

    /// Returns the kind of the omitted items.
    pub fn kind(&self) -> OmissionKind {
        self.kind
    }

    /// Returns the names of the omitted items, or an empty slice if they only have a description.
    pub fn names(&self) -> &[String] {
        match &self.extent {
            Extent::Named(names) => names,
            Extent::Described(_) => &[],
        }
    }

    /// Returns the clause after `because`.
    pub fn reason(&self) -> &str {
        &self.reason
    }

    /// Returns the best answer that a command with this omission can have.
    pub fn answer(&self) -> Answer {
        if self.is_accepted { Answer::Yes } else { Answer::Unknown }
    }

    /// Describes the omitted items, as in ``the claims `a` and `b` ``.
    fn description(&self) -> String {
        match &self.extent {
            Extent::Described(description) => description.clone(),
            Extent::Named(names) => {
                let plural = if names.len() == 1 { "" } else { "s" };
                let quoted: Vec<String> = names.iter().map(|name| format!("`{name}`")).collect();
                format!("the {}{plural} {}", self.kind.noun(), join_with_and(&quoted))
            }
        }
    }
}

impl Serialize for Omission {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Members<'a> {
            kind: &'a str,
            names: &'a [String],
            description: String,
            reason: &'a str,
            status: u8,
        }
        let members = Members {
            kind: self.kind.noun(),
            names: self.names(),
            description: self.description(),
            reason: &self.reason,
            status: self.answer().exit_status(),
        };
        members.serialize(serializer)
    }
}

impl LeftOut {
    /// Adds `omission`, unless its list of names is empty or it is a duplicate. Named omissions
    /// with the same kind, reason and answer are merged into one item.
    pub fn add(&mut self, omission: Omission) {
        let Extent::Named(names) = &omission.extent else {
            if !self.0.contains(&omission) {
                self.0.push(omission);
            }
            return;
        };
        for known in &mut self.0 {
            if known.kind == omission.kind
                && known.reason == omission.reason
                && known.is_accepted == omission.is_accepted
                && let Extent::Named(known_names) = &mut known.extent
            {
                for name in names {
                    if !known_names.contains(name) {
                        known_names.push(name.clone());
                    }
                }
                return;
            }
        }
        if !names.is_empty() {
            self.0.push(omission);
        }
    }

    /// Adds all omissions of another list.
    pub fn add_all(&mut self, other: &Self) {
        for omission in other.omissions() {
            self.add(omission.clone());
        }
    }

    /// Returns the items of the list.
    pub fn omissions(&self) -> &[Omission] {
        &self.0
    }

    /// Whether nothing was left out.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the answer of a command that has found no violation: [`Answer::Yes`] if each
    /// omission is [accepted](Omission::accepted), and otherwise [`Answer::Unknown`].
    pub fn answer(&self) -> Answer {
        self.0.iter().map(Omission::answer).fold(Answer::Yes, Answer::max)
    }

    /// Renders each omission as a line `left out: …, because …`.
    pub fn text(&self, style: &Style) -> String {
        let mut text = String::new();
        for omission in &self.0 {
            let line =
                format!("left out: {}, because {}\n", omission.description(), omission.reason);
            text += &Palette::led(style.palette.unsure, &line);
        }
        text
    }

    /// Inserts the [lines](Self::text) of this list above the last line of `report`, which contains
    /// the verdict.
    pub fn above_last_line(&self, report: &str, style: &Style) -> String {
        let start = report.trim_end_matches('\n').rfind('\n').map_or(0, |end| end + 1);
        let (earlier, last) = report.split_at(start);
        format!("{earlier}{}{last}", self.text(style))
    }
}
