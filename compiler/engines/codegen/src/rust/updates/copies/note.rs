//! Builds the diagnostic that reports a copied collection.

use evc_base::{Diagnostic, Span, codes};
use smol_str::SmolStr;

/// A source location at which an event copies a whole list or bag of the state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CopyNote {
    /// The location of the copy in the user's source file.
    pub span: Span,
    /// The part of the state that contains the collection, such as `Log.entries`.
    pub part: String,
    pub cause: Cause,
}

/// The reason why the generated code needs a copy.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    /// The code needs the old and the new version at once.
    TwoVersions,
    /// The named function has no variant that changes its argument in place.
    Argument(SmolStr),
    /// The named function could change its argument in place, but not at this call.
    UnusedResult(SmolStr),
    /// The named function has tail calls, so it becomes a loop over a copy.
    Loop(SmolStr),
    /// The collection is inside a list element, or inside a tuple that is not a variable or a
    /// field.
    Nested,
    /// A function value captures a copy of what it reads.
    Captured,
    /// A sub-process receives its own copy of an argument.
    Spawned,
    /// The code is in a sub-process. Only the root machine has an undo log and procedures.
    InSubProcess,
}

impl CopyNote {
    /// Converts the note to a diagnostic that explains the copy and how to avoid it.
    pub fn to_diagnostic(&self) -> Diagnostic {
        let message =
            format!("each event that gets here copies a whole list or bag of `{}`", self.part);
        Diagnostic::answer(codes::COPIED_COLLECTION, self.span, message)
            .here(self.cause.reason())
            .help(self.cause.remedy())
    }
}

impl Cause {
    /// Returns the label of the diagnostic, which explains why the copy is needed.
    fn reason(&self) -> String {
        match self {
            Self::TwoVersions => "this needs a second version beside the stored one".to_owned(),
            Self::Argument(function) => format!("`{function}` gets a copy of its argument"),
            Self::UnusedResult(function) => {
                format!("the results of `{function}` are not always stored and sent")
            }
            Self::Loop(function) => format!("`{function}` is a loop of tail calls, over a copy"),
            Self::Nested => "this takes the collection out of another value".to_owned(),
            Self::Captured => "this function value keeps a copy of what it reads".to_owned(),
            Self::Spawned => "the new sub-process gets a copy".to_owned(),
            Self::InSubProcess => {
                "a sub-process has no undo log, so it keeps its old state".to_owned()
            }
        }
    }

    /// Returns the help text of the diagnostic, which explains how to avoid the copy.
    fn remedy(&self) -> &'static str {
        match self {
            Self::TwoVersions => {
                "compute what you need of the old collection first, and build a new version only \
                 in the branch that stores it where the old one was"
            }
            Self::Argument(_) => {
                "write the change in the handler; or make the state a record, and let the function \
                 take that record and return its next version, alone or with instructions"
            }
            Self::UnusedResult(_) => {
                "call the function only where you store its record and send its instructions; \
                 if `@` places the process, read its state only inside that `@`"
            }
            Self::Loop(_) => "write the loop as a fold, or keep the collection in a `Map`",
            Self::Nested => {
                "keep the collection in a field of a record or in an entry of a map, and read it \
                 there with `map-get` or `case`"
            }
            Self::Captured => "compute what the function needs of the collection outside it",
            Self::Spawned => "pass only the elements that the sub-process needs",
            Self::InSubProcess => {
                "keep a collection that grows in the state of a process, or make it a `Map` or a \
                 `Set`, whose copies are cheap"
            }
        }
    }
}
