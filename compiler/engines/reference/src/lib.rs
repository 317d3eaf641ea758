//! The definition of evml: evaluates event classes by their equations.
//!
//! A class of type `T` assigns a finite bag of values of type `T` to every event. This crate
//! computes those bags as the language defines them, from the typed tree and a recorded
//! [`EventOrdering`]: by recursion over the earlier events of a location, with memoization and
//! without state variables. It is deliberately slow and simple, and shares no code with the
//! compiler after the typed tree, so that a bug there becomes visible as a disagreement.
//!
//! Reading order: [`ordering`] defines what the equations range over; `class` contains the
//! equations, and `halting` defines when a class has halted; `eval` and `operate` evaluate the
//! expressions in them to the values of `meaning`, with the primitives of `library`; [`process`]
//! and [`schema`] let simulators run it like any other engine, [`watch`] evaluates single classes,
//! [`observing`] does both at once, and [`probing`] also notes the calls that a proof asks about.
//!
//! Five decisions make the equations a definition of *runs*:
//!
//! - **Faults.** An event at which a partial operation has no value has no effect: its message is
//!   dropped, and it is no predecessor of any later event. The equations range over the events
//!   that did not fault. A fault names the innermost expression under evaluation that is not
//!   written in the library.
//! - **When a fault happens.** Every class that the main class is made of is evaluated at every
//!   event until it halts, inputs before the classes that use them, as if each were a process that
//!   is stepped: a transition of a state faults at the event it handles, even if nothing looks at
//!   that state there. Where several parts of one event have no value, the first in that order is
//!   reported, and negative delays after everything else; the language leaves that choice open, and
//!   other engines may report another of them.
//! - **Expressions.** Arguments are evaluated before the functions applied to them; `&`, `or`, `if`
//!   and `case` evaluate only what they need; definitions without arguments are evaluated once.
//!   Recursive functions that are applied within each other more than 10,000 times are a fault.
//!   Tail calls are not within each other, and more than 100,000 in a row are a fault.
//! - **Signatures.** A message has a flag that says whether it is authentic, which only `m'sign`
//!   and `m'bsign` can set. Messages from outside the system are not authentic.
//! - **Propositions.** No run evaluates them: the definition of a proposition denotes the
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
    /// A parameter has no value, or one that is not of its type.
    #[error("the value of parameter `{param}` is not of type `{expected}`")]
    IllTyped {
        /// The parameter's name.
        param: String,
        /// Its type, as evml text.
        expected: String,
    },
    /// The header of a message, which is computed from parameters, has no value.
    #[error("the header of the message `{message}` cannot be computed: {fault}")]
    Header {
        /// The message's name.
        message: String,
        /// Why.
        fault: Fault,
    },
}

/// A value of the main class: a message to be sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Instruction {
    /// How long to wait before sending, in milliseconds.
    pub delay_ms: u64,
    /// Where it goes.
    pub to: Loc,
    /// The index of the declared message.
    pub message: MessageId,
    /// The message itself.
    pub content: Msg,
}

/// A specification with values for its parameters. Clones share it.
///
/// As with [`Fixed`] data, any two are equal: there is only one within a run.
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
    /// The expressions that outlive the traversal of their tree, by address.
    shared: Mutex<BTreeMap<usize, Arc<Expr>>>,
    /// The number of class expressions so far; they are numbered.
    classes: AtomicU32,
    /// Expressions that are no part of the specification, but are evaluated with it.
    adopted: Mutex<Vec<Arc<Expr>>>,
    /// The locations of the deployment, if they are known. There are no others.
    locations: OnceLock<Vec<Loc>>,
    /// Propositions with `false` as their conclusions, by the addresses of the original ones.
    hypotheses: Mutex<BTreeMap<usize, Arc<Expr>>>,
    /// The parameters on which each checked proposition depends, by the proposition's address.
    depended: Mutex<BTreeMap<usize, Arc<[ParamId]>>>,
    /// The probes with their notes, if there are any.
    log: OnceLock<probing::Log>,
}

impl Reference {
    /// Creates the evaluator of a specification without errors, with a value for each parameter, in
    /// order. `sources` contains the specification's texts; faults name a text by the last part of
    /// its path.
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

    /// The specification in a deployment with these locations. Without them, claims about all
    /// locations are checked only for those that occur.
    #[must_use]
    pub fn at(self, locations: impl IntoIterator<Item = Loc>) -> Self {
        self.program.locations.get_or_init(|| locations.into_iter().collect());
        self
    }

    /// A copy without probes that has evaluated nothing yet. The work of an evaluation depends on
    /// the definitions that were evaluated before, so a thread that counts work needs a copy.
    #[must_use]
    pub fn unshared(&self) -> Self {
        let Program { hir, sources, params, headers, locations, .. } = &*self.program;
        let copy = Self::of(hir, sources, params.clone());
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

    /// The specification with the headers of messages, which may depend on parameters.
    fn with_headers(self) -> Result<Self, Unusable> {
        let messages = self.program.hir.messages.iter();
        let headers = messages.map(|message| self.compute_header(message));
        let headers = headers.collect::<Result<_, _>>()?;
        self.program.headers.get_or_init(|| headers);
        Ok(self)
    }

    /// The specification without the headers of messages.
    fn with_values(
        hir: &Hir,
        sources: &SourceMap,
        params: &[Option<Value>],
    ) -> Result<Self, Unusable> {
        let reference = Self::of(hir, sources, OnceLock::new());
        let meanings = reference.parameters(params)?;
        reference.program.params.get_or_init(|| meanings);
        Ok(reference)
    }

    fn of(hir: &Hir, sources: &SourceMap, params: OnceLock<Vec<Option<Meaning>>>) -> Self {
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

    fn parameters(&self, values: &[Option<Value>]) -> Result<Vec<Option<Meaning>>, Unusable> {
        let hir = &self.program.hir;
        let enter = |(index, param): (usize, &hir::Param)| {
            let value = match values.get(index) {
                Some(None) => return Ok(None),
                Some(Some(value)) => Some(value),
                None => None,
            };
            let meaning = value.and_then(|value| boundary::enter(self, value, param.ty));
            meaning.map(Some).ok_or_else(|| Unusable::IllTyped {
                param: param.name.to_string(),
                expected: hir.types.show(param.ty),
            })
        };
        hir.params.iter().enumerate().map(enter).collect()
    }

    fn compute_header(&self, message: &hir::Message) -> Result<Header, Unusable> {
        let expr = match &message.header {
            hir::Header::Literal(tokens) => {
                return Ok(Header::new(tokens.iter().map(|token| &**token)));
            }
            hir::Header::Computed(expr) => expr,
        };
        let meaning = stack::ample(|| self.eval(expr, &Env::default()));
        let header = meaning
            .and_then(|meaning| meaning.as_header().ok_or_else(|| self.ill_typed(expr.span)));
        header.map_err(|fault| Unusable::Header { message: message.name.to_string(), fault })
    }

    /// Evaluates classes over an ordering, and stores results from event to event.
    pub fn over<'o>(&self, ordering: &'o EventOrdering) -> Evaluation<'o> {
        let pasts = BTreeMap::new();
        let outcomes = BTreeMap::new();
        Evaluation { reference: self.clone(), ordering, pasts, outcomes }
    }

    /// The values of the main class at an event of an ordering, in order. For many events of one
    /// ordering, use [`Reference::over`].
    ///
    /// # Errors
    /// The fault of the event, which then has no effect.
    ///
    /// # Panics
    /// If the event is not one of the ordering.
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

    /// A parameter.
    fn param(&self, id: hir::ParamId) -> Option<Meaning> {
        self.program.params.get()?.get(id.0 as usize).cloned().flatten()
    }

    /// The declaration of a message: the first with its header and the type of its body.
    fn declared(&self, msg: &Msg) -> Option<MessageId> {
        let ids = (0..).map(MessageId);
        let mut alike = ids.zip(self.headers()).filter(|(_, header)| **header == msg.header);
        let fits =
            |id: MessageId| boundary::enter(self, &msg.body, self.program.hir[id].ty).is_some();
        alike.find(|(id, _)| fits(*id)).map(|(id, _)| id)
    }

    /// The main class.
    fn main(&self) -> Result<Arc<Class>, Fault> {
        let hir = &self.program.hir;
        let main = hir.main.as_ref().expect("a specification without one is not usable");
        let evaluate = || self.eval_class(main, &Env::default());
        self.program.main.get_or_init(evaluate).clone()
    }

    fn fault(&self, kind: FaultKind, span: Span) -> Fault {
        Fault::new(kind, self.site(span))
    }

    /// Whether a place is in the library.
    pub fn is_library(&self, span: Span) -> bool {
        self.program.sources.is_library(span)
    }

    /// A place as messages cite it. For a place in the library, they cite the call in the
    /// specification.
    pub fn site(&self, span: Span) -> Site {
        let cited = self.program.sources.cited(self.own_place(span));
        cited.map_or(Site::UNKNOWN, |(file, at)| Site::of(file, at.line, at.column))
    }

    /// A place, or if it is in the library, the place where the specification calls it.
    fn own_place(&self, span: Span) -> Span {
        match self.program.sources.is_library(span) {
            true => stack::entered().unwrap_or(span),
            false => span,
        }
    }
}

/// The classes of a specification over one ordering.
#[derive(Debug)]
pub struct Evaluation<'o> {
    reference: Reference,
    ordering: &'o EventOrdering,
    /// The events evaluated so far that did not fault, by location.
    pasts: BTreeMap<Loc, Past>,
    /// The result of every event evaluated so far.
    outcomes: BTreeMap<EventId, Result<Vec<Instruction>, Fault>>,
}

impl Evaluation<'_> {
    /// The values of the main class at an event, in order.
    ///
    /// # Errors
    /// The fault of the event, which then has no effect.
    ///
    /// # Panics
    /// If the event is not one of the ordering.
    pub fn main_at(&mut self, event: EventId) -> Result<Vec<Instruction>, Fault> {
        let mut pending: Vec<&Event> = Vec::new();
        let mut next = Some(event);
        // The earlier events have to be evaluated first, oldest first, because those that fault do
        // not count.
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
