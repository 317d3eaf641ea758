//! The list of what a command has left out. All commands word it alike, and unless they have found
//! a violation, it decides their answer.
//!
//! To report something new, [add](LeftOut::add) an [`Omission`] to the list of the report. The
//! text, the JSON and the exit status then follow.

use evc_base::joined;
use evc_chart::Palette;
use serde::Serialize;

use crate::answer::Answer;
use crate::style::Style;

/// The things that a command has not checked.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct LeftOut(Vec<Omission>);

/// Things of one kind that were left out for one reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Omission {
    kind: OmissionKind,
    extent: Extent,
    /// The clause after `because`. It has to fit one thing as well as several.
    reason: String,
    is_accepted: bool,
}

/// Says which things of a kind were left out.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Extent {
    Named(Vec<String>),
    /// The things have no names, and words such as `3 lines` describe them.
    Described(String),
}

/// The kind of the things that were left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum OmissionKind {
    /// A file that could not be used.
    File,
    /// A subfolder with configurations.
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
    /// A part of a search on several machines.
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
    /// Returns the noun that stands for this kind in text and in JSON.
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
    /// Leaves out the things with these names. The `reason` is the clause after `because`.
    pub fn named(
        kind: OmissionKind,
        names: impl IntoIterator<Item = impl Into<String>>,
        reason: impl Into<String>,
    ) -> Self {
        let extent = Extent::Named(names.into_iter().map(Into::into).collect());
        Self { kind, extent, reason: reason.into(), is_accepted: false }
    }

    /// Leaves out things without names, which words such as `3 lines` describe.
    pub fn described(
        kind: OmissionKind,
        description: impl Into<String>,
        reason: impl Into<String>,
    ) -> Self {
        let extent = Extent::Described(description.into());
        Self { kind, extent, reason: reason.into(), is_accepted: false }
    }

    /// Lets the command succeed in spite of this omission, which is made on purpose.
    #[must_use]
    pub fn accepted(self) -> Self {
        self.accepted_if(true)
    }

    /// Like [`Self::accepted`], if a condition holds.
    #[must_use]
    pub fn accepted_if(self, is_accepted: bool) -> Self {
        Self { is_accepted, ..self }
    }

    /// Returns the kind of the things.
    pub fn kind(&self) -> OmissionKind {
        self.kind
    }

    /// Returns the names of the things, if they have names.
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

    /// Describes the things, as in ``the claims `a` and `b` ``.
    fn description(&self) -> String {
        match &self.extent {
            Extent::Described(description) => description.clone(),
            Extent::Named(names) => {
                let plural = if names.len() == 1 { "" } else { "s" };
                let quoted: Vec<String> = names.iter().map(|name| format!("`{name}`")).collect();
                format!("the {}{plural} {}", self.kind.noun(), joined(&quoted))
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
    /// Adds an omission, unless it names nothing or the list has it. Names with the same kind,
    /// reason and answer share one item.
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

    /// Returns a line for each omission.
    pub fn text(&self, style: &Style) -> String {
        let mut text = String::new();
        for omission in &self.0 {
            let line =
                format!("left out: {}, because {}\n", omission.description(), omission.reason);
            text += &Palette::led(style.palette.unsure, &line);
        }
        text
    }

    /// Inserts the [lines](Self::text) above the last line of a report, which has the verdict.
    pub fn above_last_line(&self, report: &str, style: &Style) -> String {
        let start = report.trim_end_matches('\n').rfind('\n').map_or(0, |end| end + 1);
        let (earlier, last) = report.split_at(start);
        format!("{earlier}{}{last}", self.text(style))
    }
}
