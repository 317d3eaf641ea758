//! The results of a comparison.

use std::fmt::{self, Display};

use evc_base::Span;
use evc_solver::Refusal;

/// The result of translation validation: the comparison of a system with the classes of its
/// specification.
#[derive(Clone, Debug)]
pub enum Sameness {
    /// The system and the classes behave identically for all parameters, in every history without a
    /// run-time error.
    Equal,
    /// The system and the classes differ for some parameters, state and message. That state may be
    /// unreachable.
    Differs(Mismatch),
    /// The solver has found neither a proof nor a real difference.
    Undecided(Mismatch),
    /// The system or the classes use a construct that the comparison does not support.
    NotChecked(Refusal),
}

/// A verification condition of a comparison that is not proved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mismatch {
    /// The case of the induction that the condition belongs to.
    pub occasion: Occasion,
    /// The aspect that the condition compares.
    pub aspect: Aspect,
    /// The source location of the class or function that the condition is about.
    pub span: Span,
}

/// A case of the induction that compares the classes with the system.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Occasion {
    /// Before the first event.
    Start,
    /// At the boot message.
    Boot,
    /// At the message or action of this name.
    Message(String),
    /// Between two events.
    Between,
    /// At a call of the recursive function of this name.
    Call(String),
}

/// The aspects in which the classes and the system are compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Aspect {
    /// Whether a location has a process.
    Placement,
    /// The memory of a class in the definition with this name. The memory of a `>>=` is its
    /// sub-processes.
    State(String),
    /// The messages that are sent: their order, delays, destinations, signatures and bodies.
    Messages,
    /// Whether the process halts.
    Halting,
    /// The actions that are enabled, with their order and delays.
    Actions,
    /// The result of a function.
    Result,
}

impl Display for Mismatch {
    /// Writes the mismatch as a noun phrase, such as "the messages sent on `vote`".
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.aspect {
            Aspect::Placement => write!(f, "the locations that run a process"),
            Aspect::State(name) => write!(f, "the state of `{name}`"),
            Aspect::Messages => write!(f, "the messages sent"),
            Aspect::Halting => write!(f, "the decision to halt"),
            Aspect::Actions => write!(f, "the enabled actions"),
            Aspect::Result => write!(f, "the result"),
        }?;
        match &self.occasion {
            Occasion::Start => write!(f, " at the start"),
            Occasion::Boot => write!(f, " on the boot message"),
            Occasion::Message(name) => write!(f, " on `{name}`"),
            Occasion::Between => write!(f, " between events"),
            Occasion::Call(name) => write!(f, " of `{name}`"),
        }
    }
}
