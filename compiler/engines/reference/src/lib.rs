//! The reference interpreter, which defines evml: it evaluates event classes by their equations.
//!
//! A class of type `T` assigns a finite bag of values of type `T` to every event. This crate
//! computes those bags as the language defines them, from the typed tree and a recorded
//! [`EventOrdering`]: by recursion over the earlier events of a location, with memoization and
//! without state variables. It shares no code with the compiler after the typed tree, so that a bug
//! there becomes visible as a disagreement.
//!
//! The evaluator of classes follows the equations directly and favours simplicity over speed. The
//! [`judge`], which checks claims on a finished run, is larger and is optimised: it derives bounds
//! for quantified variables and indexes events by value, so that it need not try every combination.
//!
//! Reading order: [`ordering`] defines what the equations range over. `class` contains the
//! equations, and `halting` defines when a class has halted. `eval` and `operate` evaluate the
//! expressions in the equations to the values of `meaning`, with the primitives of `library`.
//! [`process`] and [`schema`] let simulators run this interpreter like any other engine, [`watch`]
//! evaluates single classes, [`observing`] does both at once, and [`probing`] also records the
//! calls that a proof asks about.
//!
//! Five decisions make the equations a definition of *runs*:
//!
//! - **Run-time errors** (`Fault`). An event at which a partial operation has no value has no
//!   effect: its message is dropped, and it is not a predecessor of any later event. The equations
//!   range over the events that did not fail. The error names the innermost expression under
//!   evaluation that is not written in the library.
//! - **When an error happens.** Every class that the main class is made of is evaluated at every
//!   event until it halts, inputs before the classes that use them, as if each were a process that
//!   is stepped. So a state's transition fails at the event it handles, even if nothing reads that
//!   state there. If several parts of one event fail, the first in that order is reported, and
//!   negative delays come last. The language leaves that choice open, and other engines may report
//!   another of these errors.
//! - **Expressions.** Arguments are evaluated before the functions applied to them; `&`, `or`, `if`
//!   and `case` evaluate only what they need; definitions without arguments are evaluated once.
//!   More than 10,000 nested calls of recursive functions are a run-time error. Tail calls do not
//!   nest, but more than 100,000 in a row are also an error.
//! - **Signatures.** A message has a flag that says whether it is authentic, which only `m'sign`
//!   and `m'bsign` can set. Messages from outside the system are not authentic.
//! - **Propositions.** No run evaluates propositions: the definition of a proposition denotes the
//!   proposition itself. [`judge`] decides them, and the properties of a specification, over a
//!   finished [`run`].

mod boundary;
mod class;
mod comparable;
pub mod constructor;
pub mod datum;
mod domain;
mod equality;
mod eval;
pub mod extent;
mod generators;
mod halting;
pub mod handlers;
mod heard;
pub mod judge;
mod library;
pub mod linearizability;
mod meaning;
pub mod observing;
mod offers;
mod operate;
pub mod ordering;
pub mod partial;
mod past;
mod pattern;
mod placement;
pub mod probing;
pub mod process;
pub mod records;
mod recursion;
pub mod run;
pub mod schema;
pub mod spelling;
mod stack;
mod traffic;
pub mod upgrade;
pub mod watch;

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::atomic::AtomicU32;
use std::sync::{Arc, Mutex, OnceLock};

use evc_base::{SourceMap, Span};
use evc_hir::{self as hir, Expr, Hir, MessageId, ParamId};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, FaultKind, Fixed, Header, Loc, Site, Value};

pub use judge::{Claim, NoClaim, NodeValues, Vacuity, Verdict};
use meaning::Class;
use meaning::{Env, Meaning, Part};
pub use ordering::{Event, EventId, EventOrdering, NotCausal, Receipt};
use past::Past;
pub use placement::{ForeignStates, StateInstance};
pub use process::{Carrier, ReferenceProcess};
pub use run::{Output, Run};
pub use schema::Messages;
pub use traffic::Addressed;
pub use watch::{Seen, StateValues, Watch};

/// Why a specification cannot be evaluated.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unusable {
    /// It declares no main class.
    #[error("there is no `main` to run")]
    NoMain,
    /// A parameter has no value, or its value has the wrong type.
    #[error("the value of parameter `{param}` is not of type `{expected}`")]
    IllTyped {
        /// The parameter's name.
        param: String,
        /// Its type, as evml text.
        expected: String,
    },
    /// A message header that is computed from parameters fails to evaluate.
    #[error("the header of the message `{message}` cannot be computed: {fault}")]
    Header {
        /// The message's name.
        message: String,
        /// The run-time error.
        fault: Fault,
    },
}

/// A value of the main class: a message to be sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Instruction {
    /// How long to wait before sending, in milliseconds.
    pub delay_ms: u64,
    /// The destination.
    pub to: Loc,
    /// The index of the declared message.
    pub message: MessageId,
    /// The message itself.
    pub content: Msg,
}

/// A specification with values for its parameters. Clones share it.
///
/// As with [`Fixed`] data, any two `Reference`s compare equal, because a run has only one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Reference {
    program: Fixed<Program>,
}

#[derive(Debug)]
struct Program {
    hir: Hir,
    sources: SourceMap,
    /// The values of the parameters that have one.
    params: OnceLock<Vec<Option<Meaning>>>,
    /// The header of each message.
    headers: OnceLock<Vec<Header>>,
    /// The value of each top-level definition, computed on first use.
    globals: Vec<OnceLock<Result<Meaning, Fault>>>,
    main: OnceLock<Result<Arc<Class>, Fault>>,
    /// The classes that offer actions.
    offering: OnceLock<Result<Arc<[Part]>, Fault>>,
    /// Copies of the expressions that closures and classes keep, by the address of the original.
    shared: Mutex<BTreeMap<usize, Arc<Expr>>>,
    /// The number of classes created so far, which is the ID of the next class.
    classes: AtomicU32,
    /// Extra expressions that are not part of the specification, but are evaluated with it.
    adopted: Mutex<Vec<Arc<Expr>>>,
    /// All locations of the deployment, if they are known.
    locations: OnceLock<Vec<Loc>>,
    /// For vacuity checks: each proposition with its conclusion replaced by `false`, by the address
    /// of the original.
    hypotheses: Mutex<BTreeMap<usize, Arc<Expr>>>,
    /// The parameters on which each checked proposition depends, by the proposition's address.
    depended: Mutex<BTreeMap<usize, Arc<[ParamId]>>>,
    /// The probes and the notes that they have recorded, if probing is on.
    log: OnceLock<probing::Log>,
}

impl Reference {
    /// Creates the evaluator of an error-free specification, with one value for each parameter, in
    /// order. `sources` contains the source files; run-time errors name a file by the last
    /// component of its path.
    ///
    /// # Errors
    /// If there is no main class, a parameter has no value of its type, or a header has no value.
    pub fn new(hir: &Hir, sources: &SourceMap, params: &[Value]) -> Result<Self, Unusable> {
        if hir.main.is_none() {
            return Err(Unusable::NoMain);
        }
        let given: Vec<_> = params.iter().cloned().map(Some).collect();
        Self::with_values(hir, sources, &given)?.with_headers()
    }

    /// Sets the locations of the deployment. If they are not set, claims about all locations are
    /// checked only for the locations that occur in the run.
    #[must_use]
    pub fn at(self, locations: impl IntoIterator<Item = Loc>) -> Self {
        self.program.locations.get_or_init(|| locations.into_iter().collect());
        self
    }

    /// Returns a copy with empty caches and no probes. The cost of an evaluation depends on which
    /// definitions are already cached, so a thread that counts work needs its own copy.
    #[must_use]
    pub fn unshared(&self) -> Self {
        let Program { hir, sources, params, headers, locations, .. } = &*self.program;
        let copy = Self::with_empty_caches(hir, sources, params.clone());
        if let Some(headers) = headers.get() {
            copy.program.headers.get_or_init(|| headers.clone());
        }
        match locations.get() {
            Some(locations) => copy.at(locations.iter().copied()),
            None => copy,
        }
    }

    /// The specification.
    pub fn hir(&self) -> &Hir {
        &self.program.hir
    }

    /// Computes and stores the message headers, which may depend on parameters.
    fn with_headers(self) -> Result<Self, Unusable> {
        let messages = self.program.hir.messages.iter();
        let headers = messages.map(|message| self.compute_header(message));
        let headers = headers.collect::<Result<_, _>>()?;
        self.program.headers.get_or_init(|| headers);
        Ok(self)
    }

    /// Creates an evaluator with the parameter values `params`, but does not compute the message
    /// headers.
    fn with_values(
        hir: &Hir,
        sources: &SourceMap,
        params: &[Option<Value>],
    ) -> Result<Self, Unusable> {
        let reference = Self::with_empty_caches(hir, sources, OnceLock::new());
        let meanings = reference.import_parameters(params)?;
        reference.program.params.get_or_init(|| meanings);
        Ok(reference)
    }

    fn with_empty_caches(
        hir: &Hir,
        sources: &SourceMap,
        params: OnceLock<Vec<Option<Meaning>>>,
    ) -> Self {
        let program = Program {
            sources: sources.clone(),
            params,
            headers: OnceLock::new(),
            globals: hir.defs.iter().map(|_| OnceLock::new()).collect(),
            main: OnceLock::new(),
            offering: OnceLock::new(),
            shared: Mutex::default(),
            adopted: Mutex::default(),
            locations: OnceLock::new(),
            classes: AtomicU32::new(0),
            hypotheses: Mutex::default(),
            depended: Mutex::default(),
            log: OnceLock::new(),
            hir: hir.clone(),
        };
        Self { program: Fixed::new(program) }
    }

    /// Converts the parameter `values` to the evaluator's representation and checks their types. A
    /// `None` leaves its parameter without a value.
    fn import_parameters(
        &self,
        values: &[Option<Value>],
    ) -> Result<Vec<Option<Meaning>>, Unusable> {
        let hir = &self.program.hir;
        let enter = |(index, param): (usize, &hir::Param)| {
            let value = match values.get(index) {
                Some(None) => return Ok(None),
                Some(Some(value)) => Some(value),
                None => None,
            };
            let meaning = value.and_then(|value| boundary::import_value(self, value, param.ty));
            meaning.map(Some).ok_or_else(|| Unusable::IllTyped {
                param: param.name.to_string(),
                expected: hir.types.show(param.ty),
            })
        };
        hir.params.iter().enumerate().map(enter).collect()
    }

    /// Evaluates the header of `message`, which is a literal or an expression over parameters.
    fn compute_header(&self, message: &hir::Message) -> Result<Header, Unusable> {
        let expr = match &message.header {
            hir::Header::Literal(tokens) => {
                return Ok(Header::new(tokens.iter().map(|token| &**token)));
            }
            hir::Header::Computed(expr) => expr,
        };
        let meaning = stack::with_large_stack(|| self.eval(expr, &Env::default()));
        let header = meaning
            .and_then(|meaning| meaning.as_header().ok_or_else(|| self.ill_typed(expr.span)));
        header.map_err(|fault| Unusable::Header { message: message.name.to_string(), fault })
    }

    /// Returns an evaluator for the events of `ordering`, which keeps its results from one event to
    /// the next.
    pub fn over<'o>(&self, ordering: &'o EventOrdering) -> Evaluation<'o> {
        let pasts = BTreeMap::new();
        let outcomes = BTreeMap::new();
        Evaluation { reference: self.clone(), ordering, pasts, outcomes }
    }

    /// Returns the values of the main class at `event`, in order. For many events of one ordering,
    /// use [`Reference::over`].
    ///
    /// # Errors
    /// If the event fails at run time. It then has no effect.
    ///
    /// # Panics
    /// If `event` is not in `ordering`.
    pub fn main_at(
        &self,
        ordering: &EventOrdering,
        event: EventId,
    ) -> Result<Vec<Instruction>, Fault> {
        self.over(ordering).main_at(event)
    }

    /// The schema of the specification's messages.
    pub fn schema(&self) -> Messages {
        Messages::new(self.clone())
    }

    /// The headers of the messages, in the order of their declarations.
    pub fn headers(&self) -> &[Header] {
        self.program.headers.get().map(Vec::as_slice).unwrap_or_default()
    }

    /// The header of a message.
    pub fn header(&self, id: MessageId) -> &Header {
        self.headers().get(id.0 as usize).expect("an id comes from its own tree")
    }

    /// Returns the value of parameter `id`, if it has one.
    fn param_value(&self, id: hir::ParamId) -> Option<Meaning> {
        self.program.params.get()?.get(id.0 as usize).cloned().flatten()
    }

    /// Returns the first message declaration that matches both the header of `msg` and the type of
    /// its body.
    fn find_declaration(&self, msg: &Msg) -> Option<MessageId> {
        let ids = (0..).map(MessageId);
        let mut alike = ids.zip(self.headers()).filter(|(_, header)| **header == msg.header);
        let fits = |id: MessageId| {
            boundary::import_value(self, &msg.body, self.program.hir[id].ty).is_some()
        };
        alike.find(|(id, _)| fits(*id)).map(|(id, _)| id)
    }

    /// Returns the main class, which is evaluated on first use.
    fn main(&self) -> Result<Arc<Class>, Fault> {
        let hir = &self.program.hir;
        let main = hir.main.as_ref().expect("a specification without one is not usable");
        let evaluate = || self.eval_class(main, &Env::default());
        self.program.main.get_or_init(evaluate).clone()
    }

    fn fault_at(&self, kind: FaultKind, span: Span) -> Fault {
        Fault::new(kind, self.site(span))
    }

    /// Returns whether `span` is in the standard library.
    pub fn is_library(&self, span: Span) -> bool {
        self.program.sources.is_library(span)
    }

    /// Returns the file, line and column that error messages cite for `span`. For a span in the
    /// library, they cite the call in the specification.
    pub fn site(&self, span: Span) -> Site {
        let cited = self.program.sources.cited(self.span_in_specification(span));
        cited.map_or(Site::UNKNOWN, |(file, at)| Site::of(file, at.line, at.column))
    }

    /// Returns `span`, or, if it is in the library, the span of the specification's call into the
    /// library.
    fn span_in_specification(&self, span: Span) -> Span {
        if self.program.sources.is_library(span) {
            stack::current_user_span().unwrap_or(span)
        } else {
            span
        }
    }
}

/// An evaluation of the classes of a specification over one event ordering.
#[derive(Debug)]
pub struct Evaluation<'o> {
    reference: Reference,
    ordering: &'o EventOrdering,
    /// The events evaluated so far that did not fail, by location.
    pasts: BTreeMap<Loc, Past>,
    /// The result of every event evaluated so far.
    outcomes: BTreeMap<EventId, Result<Vec<Instruction>, Fault>>,
}

impl Evaluation<'_> {
    /// Returns the values of the main class at `event`, in order.
    ///
    /// # Errors
    /// If the event fails at run time. It then has no effect.
    ///
    /// # Panics
    /// If `event` is not in the ordering.
    pub fn main_at(&mut self, event: EventId) -> Result<Vec<Instruction>, Fault> {
        let mut pending: Vec<&Event> = Vec::new();
        let mut next = Some(event);
        // Evaluate the earlier events first, oldest first, because events that fail are left out of
        // the history.
        while let Some(id) = next.filter(|id| !self.outcomes.contains_key(id)) {
            let event = self.ordering.event(id);
            pending.push(event);
            next = event.pred;
        }
        for event in pending.into_iter().rev() {
            let past = self.pasts.entry(event.loc).or_insert_with(|| Past::new(event.loc));
            let outcome = past.receive(&self.reference, event.message());
            self.outcomes.insert(event.id, outcome);
        }
        self.outcomes.get(&event).expect("every event up to this one was evaluated").clone()
    }
}
