//! The assumptions that a verdict lists. Assumptions that all proofs share, such as the absence of
//! Byzantine nodes, appear only in the manual.

use std::fmt;

use evc_hir::Expr;

/// A statement that a proof relies on.
#[derive(Clone, Debug)]
pub enum Assumption {
    /// The constraint of a parameter holds.
    Constraint {
        /// The name of the parameter.
        name: String,
        /// The constraint.
        proposition: Expr,
    },
    /// The proposition of an `assume` holds in each state.
    Declared {
        /// The name of the assumption.
        name: String,
        /// The proposition.
        proposition: Expr,
    },
    /// Each message arrives, and no node fails. Each ranking assumes this.
    FairDelivery,
    /// No step has a run-time error. A ranking assumes this if an operation may fail.
    NoFaults,
    /// The parameter with this name decides equality.
    Decider(String),
    /// The message with this name, which an included file declares as an input, comes only from
    /// processes.
    Internal(String),
    /// No internal message goes to an external location.
    InternalToNodes,
    /// No parameter lists a location twice.
    DistinctLocations,
    /// No parameter lists a value other than a location twice.
    DistinctValues,
    /// The system has exactly one node, counting also nodes that would run no process. Only
    /// refinements assume this.
    OneProcess,
    /// The compiled automaton behaves as the classes define.
    CompiledAsDefined,
}

impl Assumption {
    /// The name under which a verdict lists the assumption, if only some verdicts rely on it. The
    /// names in a specification have no spaces, so they differ from the others.
    pub fn name(&self) -> Option<&str> {
        match self {
            Self::Declared { name, .. } => Some(name),
            Self::FairDelivery => Some("fair delivery"),
            Self::NoFaults => Some("no faults"),
            _ => None,
        }
    }
}

impl fmt::Display for Assumption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Constraint { name, .. } => write!(f, "the constraint on the parameter `{name}`"),
            Self::FairDelivery => f.write_str(
                "`fair delivery` (each message arrives, no node crashes or stops, and no function \
                 defined in the configuration has a run-time error)",
            ),
            Self::NoFaults => {
                f.write_str("`no faults` (no step has a run-time error, such as an overflow)")
            }
            Self::Declared { name, .. } => write!(f, "`{name}`"),
            Self::Decider(name) => write!(f, "that the parameter `{name}` decides equality"),
            Self::Internal(name) => {
                write!(f, "that the message `{name}` never comes from outside the system")
            }
            Self::InternalToNodes => f.write_str("that internal messages go only to nodes"),
            Self::DistinctLocations => {
                f.write_str("that no location is listed twice in a parameter")
            }
            Self::DistinctValues => f.write_str("that no value is listed twice in a parameter"),
            Self::OneProcess => f.write_str("that there is only one node (for `refines`)"),
            Self::CompiledAsDefined => f.write_str("that the specification is compiled correctly"),
        }
    }
}
