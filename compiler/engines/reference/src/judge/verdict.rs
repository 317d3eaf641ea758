//! The verdicts on claims.

use std::fmt;

use evc_base::join_with_and;
use evc_hir::Hir;
use evc_runtime::text::Written;
use evc_runtime::{Fault, Loc, Value};

use crate::partial::Gap;
use crate::spelling;

/// The verdict on a claim for a finished run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It is true of the run. If it quantifies over an infinite type, only values that occur in the
    /// run were tried.
    Held(Vec<Sample>),
    /// It is false.
    Violated(Violation),
    /// The claim applies to no event of the run.
    Vacuous(Vacuity),
    /// The claim could not be evaluated.
    NotEvaluated(Obstacle),
}

/// How many values of a type were tried.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Sample {
    /// The type, as evml text.
    pub ty: String,
    /// How many values of the type occur in the run.
    pub values: usize,
}

/// The violation of a claim.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Violation {
    /// The observed values, in the order of the claim.
    pub sightings: Vec<Sighting>,
    /// The other variables of the violation: arguments of classes, and variables of `forall`.
    pub variables: Vec<(String, Shown)>,
    /// For a refinement: the action that is not enabled, and the specification that declares it.
    /// `variables` then holds the state of that specification.
    pub disabled: Option<(String, String)>,
    /// The part of the claim that is false. It is left out if it is the whole conclusion and shows
    /// no further values.
    pub part: Option<FalsePart>,
}

/// The part of a claim that makes it false.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FalsePart {
    /// The part, as evml text on one line.
    pub text: String,
    /// The name of the definition that contains it, unless the claim itself does.
    pub definition: Option<String>,
    /// Its operands and variables, as evml text, with their values.
    pub values: Vec<(String, Shown)>,
}

/// A value of a class at an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sighting {
    /// The event.
    pub event: Place,
    /// The claim's name for the value: a pattern, or the class if there is none.
    pub name: String,
    /// The value.
    pub value: Shown,
}

/// An event of the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Place {
    /// Its number among the events.
    pub event: u64,
    /// Its number among the steps.
    pub step: u64,
    /// Where it happened.
    pub loc: Loc,
    /// For an output, the zero-based index of the send in that event. `loc` is then the
    /// destination.
    pub send: Option<usize>,
}

/// A value as a report shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shown {
    /// An ordinary run-time value.
    Value(Value),
    /// An event.
    Event(Place),
    /// A function, or something else that has no text.
    Opaque,
}

/// Why a claim applies to no event of the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Vacuity {
    /// The claim's hypotheses hold at no event, or at no pair of events. The samples name the types
    /// for which only the values that occur in the run were tried.
    Nothing(Vec<Sample>),
    /// A hypothesis of the property is false of the run.
    Supposition(Supposition, Violation),
}

/// A hypothesis of a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Supposition {
    /// An assumption, by its name.
    Assumption(String),
    /// The constraint of a parameter, by its name.
    Constraint(String),
    /// The hypothesis that the class parameter with this name is single-valued.
    SingleValued(String),
}

/// Why it is unknown whether a claim is true of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// Evaluating the claim causes a run-time error.
    Fault(Fault),
    /// The refined specification, or the states that the claim reads, are not available for this
    /// reason.
    Refined(String),
    /// It takes more work than is allowed.
    TooMuchWork,
    /// The claim quantifies over this type, given as evml text. No value of the type occurs in the
    /// run, or its definition is open.
    Type(String),
    /// It depends on the equality of functions.
    Functions,
    /// It observes values that the excerpt of the run does not contain.
    Unknown,
    /// It depends on the order of two outputs, one of which has a delay.
    Delayed,
    /// It depends on a part of the order that the log of the run leaves open.
    Open(Gap),
    /// The result depends on later events, and the run has not ended. Contains the number of
    /// messages in flight, as far as the trace records them.
    Unfinished(u64),
    /// The result depends on values that do not occur in the run. Contains the types for which only
    /// the occurring values were tried.
    Sample(Vec<Sample>),
}

impl Verdict {
    /// Returns whether the claim was not evaluated, for a reason other than that the run has not
    /// ended.
    pub fn is_refusal(&self) -> bool {
        matches!(self, Self::NotEvaluated(obstacle) if !matches!(obstacle, Obstacle::Unfinished(_)))
    }
}

impl Violation {
    /// Returns whether all events that its variables stand for happen before `step`.
    pub fn arises_before(&self, step: u64) -> bool {
        let is_late = |value: &Shown| matches!(value, Shown::Event(at) if at.step >= step);
        !self.variables.iter().any(|(_, value)| is_late(value))
    }
}

impl Vacuity {
    /// The violation of the hypothesis.
    pub fn violation(&self) -> Option<&Violation> {
        match self {
            Self::Nothing(_) => None,
            Self::Supposition(_, violation) => Some(violation),
        }
    }
}

/// A function that formats a value, given its name in the violation.
type Writer<'a> = &'a dyn Fn(&str, &Shown) -> String;

fn format_untyped(_name: &str, value: &Shown) -> String {
    value.to_string()
}

/// The name under which a violation of `linearizable` lists the results that a call could have had.
pub const POSSIBLE_RESULTS: &str = "possible results";

/// Returns the clause that a report prints for the value `results` of [`POSSIBLE_RESULTS`].
pub fn describe_possible_results(results: &str) -> String {
    format!("linearizability allows only the results {results}")
}

/// Formats `name = value`. A name that includes its node is quoted, as in `` `sum at a` = 1 ``,
/// because the line would otherwise seem to say `a = 1`.
fn format_binding(name: &str, value: &Shown, write: Writer<'_>) -> String {
    let value = write(name, value);
    if name == POSSIBLE_RESULTS {
        return describe_possible_results(&value);
    }
    if name.contains(" at ") { format!("`{name}` = {value}") } else { format!("{name} = {value}") }
}

impl Verdict {
    /// Formats the verdict, with values in the syntax of the specification.
    pub fn to_typed_text(&self, hir: &Hir) -> String {
        self.format_with(&|name, value| value.to_typed_text(name, hir))
    }

    /// Formats the verdict, using `write` for values. The details of a violation follow on separate
    /// lines.
    fn format_with(&self, write: Writer<'_>) -> String {
        match self {
            Self::Held(samples) if samples.is_empty() => "held".to_owned(),
            Self::Held(samples) => format!("held for {}", describe_samples(samples)),
            Self::Violated(violation) => format!("violated{}", violation.format_with(write)),
            Self::Vacuous(vacuity) => {
                let violation = vacuity.violation().map(|violation| violation.format_with(write));
                format!("vacuous: {vacuity}{}", violation.unwrap_or_default())
            }
            Self::NotEvaluated(obstacle) => format!("not evaluated: {obstacle}"),
        }
    }
}

impl Violation {
    /// Formats the violation as indented lines, each preceded by a newline, using `write` for
    /// values.
    fn format_with(&self, write: Writer<'_>) -> String {
        let mut text = String::new();
        for Sighting { event, name, value } in &self.sightings {
            text += &if self.disabled.is_some() {
                let argument = write(name, value);
                format!("\n  {event} maps to the action `{name}` with the argument {argument}")
            } else {
                format!("\n  {event}: {}", format_binding(name, value, write))
            };
        }
        if let Some((action, specification)) = &self.disabled {
            text += &format!(
                "\n  at that point, the action `{action}` is not enabled in the specification \
                 `{specification}`"
            );
        }
        for (at, (name, value)) in self.variables.iter().enumerate() {
            let start = if at == 0 { "\n  where" } else { "," };
            text += &format!("{start} {}", format_binding(name, value, write));
        }
        if let Some(part) = &self.part {
            text += &format!("\n  {}", part.format_with(write));
        }
        text
    }
}

impl FalsePart {
    /// Formats the false part as a sentence without a full stop, with values in the syntax of the
    /// specification.
    pub fn to_typed_text(&self, hir: &Hir) -> String {
        self.format_with(&|name, value| value.to_typed_text(name, hir))
    }

    /// Formats the false part as a sentence without a full stop, using `write` for values.
    fn format_with(&self, write: Writer<'_>) -> String {
        let place = self.definition.as_ref().map(|name| format!("in the definition of `{name}`, "));
        let sentence = format!("{}`{}` is false", place.unwrap_or_default(), self.text);
        let values = self.values.iter();
        let values: Vec<_> =
            values.map(|(term, value)| format!("`{term}` is {}", write(term, value))).collect();
        if values.is_empty() { sentence } else { format!("{sentence}: {}", join_with_and(&values)) }
    }
}

impl Shown {
    /// Formats the value called `name` in the syntax of the specification, such as `some 4` rather
    /// than `inl 4`.
    pub fn to_typed_text(&self, name: &str, hir: &Hir) -> String {
        match self {
            Self::Value(value) => spelling::format_named_value(hir, name, value),
            Self::Event(_) | Self::Opaque => self.to_string(),
        }
    }
}

/// Formats the verdict. The details of a violation follow on separate lines.
impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.format_with(&format_untyped))
    }
}

/// Writes a line for each observed value, one for the variables, and one for the false part. Each
/// line is preceded by a newline.
impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.format_with(&format_untyped))
    }
}

/// Writes a sentence without a full stop.
impl fmt::Display for FalsePart {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.format_with(&format_untyped))
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { event, loc, send, .. } = self;
        let loc = loc.name().replace(char::is_control, "\u{fffd}");
        match send {
            None => write!(f, "event {event} at {loc}"),
            Some(_) => write!(f, "the message that event {event} sends to {loc}"),
        }
    }
}

impl fmt::Display for Shown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Value(value) => write!(f, "{}", Written::untyped(value)),
            Self::Event(place) => write!(f, "{place}"),
            Self::Opaque => f.write_str("a function"),
        }
    }
}

impl fmt::Display for Sample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.values {
            1 => write!(f, "the one value of type `{}`", self.ty),
            values => write!(f, "the {values} values of type `{}`", self.ty),
        }
    }
}

impl fmt::Display for Vacuity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nothing(samples) if samples.is_empty() => {
                f.write_str("it applies to no event of this run")
            }
            Self::Nothing(samples) => {
                write!(f, "it applies to no event, for {}", describe_samples(samples))
            }
            Self::Supposition(supposition, _) => write!(f, "{supposition}"),
        }
    }
}

impl fmt::Display for Supposition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Assumption(name) => write!(f, "the assumption `{name}` is violated"),
            Self::Constraint(name) => {
                write!(f, "the constraint of the parameter `{name}` is violated")
            }
            Self::SingleValued(name) => write!(
                f,
                "the claim assumes that the class `{name}` has at most one value per event, but it \
                 has more at some event"
            ),
        }
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Fault(fault) => write!(f, "{fault}"),
            Self::TooMuchWork => {
                f.write_str("checking it on a run of this length takes more work than evc allows")
            }
            Self::Type(ty) => write!(
                f,
                "it quantifies over the type `{ty}`, and evc cannot try all values of that type"
            ),
            Self::Refined(reason) => f.write_str(reason),
            Self::Functions => f.write_str("it compares functions, which evc cannot do"),
            Self::Unknown => f.write_str("it observes values that were not recorded"),
            Self::Delayed => f.write_str(
                "it depends on the order of outputs, which evc does not know if one is sent with a \
                 delay",
            ),
            Self::Open(gap) => write!(f, "it depends on {gap}, which the log does not determine"),
            Self::Unfinished(pending) => {
                f.write_str("it is about the end of a run, and this run has not ended: ")?;
                match pending {
                    0 => f.write_str("further events can happen"),
                    1 => f.write_str("1 message is in flight"),
                    _ => write!(f, "{pending} messages are in flight"),
                }
            }
            Self::Sample(samples) => {
                write!(
                    f,
                    "for quantified variables, evc tried only {}, but the verdict depends on other \
                     values",
                    describe_samples(samples)
                )
            }
        }
    }
}

/// Describes `samples` in words, such as "the 3 values of type `Int` that occur in the run".
fn describe_samples(samples: &[Sample]) -> String {
    let occur = if matches!(samples, [Sample { values: 1, .. }]) { "occurs" } else { "occur" };
    let samples: Vec<_> = samples.iter().map(ToString::to_string).collect();
    format!("{} that {occur} in the run", join_with_and(&samples))
}
