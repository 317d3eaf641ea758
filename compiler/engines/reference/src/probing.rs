//! Evaluation with probes, which note the calls, folds, messages and signatures of an event.
//!
//! A proof changes its ghost state at calls and messages, and states contracts for functions. The
//! notes let it check its lemmas on a run. Probes change no result.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_base::{SourceMap, Span};
use evc_hir::{DefId, Expr, Hir, MessageId};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Loc, Value};

use crate::boundary::enter_any;
use crate::meaning::{Meaning, Message, Operator};
use crate::observing::{Fuel, ObservedClass};
use crate::past::{Here, Past};
use crate::{Reference, Unusable, stack};

/// The parts of a specification whose evaluation is noted.
#[derive(Clone, Debug, Default)]
pub struct Probes {
    /// The definitions of functions.
    pub functions: BTreeSet<DefId>,
    /// The applications of `list_accum` to all its arguments.
    pub folds: BTreeSet<Span>,
    /// Whether a message counts as sent as soon as a bag or list with it ends a tuple.
    /// Otherwise only the values of the main class do.
    pub sends_early: bool,
}

/// A moment in the evaluation of an event. A value is `None` if it contains a function or a class.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    /// A class applies its function at a place. The next such note ends that application.
    Handler(Span),
    /// A function has got all its arguments.
    Call(DefId, Vec<Option<Value>>),
    /// The innermost call returns a result.
    Return(Option<Value>),
    /// A fold has a state after some elements.
    Fold {
        /// The place of the fold.
        place: Span,
        /// Its state.
        state: Option<Value>,
        /// The list of the elements so far.
        done: Option<Value>,
    },
    /// A message is sent to a location, with a body.
    Send(MessageId, Loc, Value),
    /// The process has made a signed value.
    Sign(Value),
}

/// The probes of a specification, with the notes of the current event.
#[derive(Debug)]
pub(crate) struct Log {
    probes: Probes,
    /// `None` while nothing is noted.
    pages: Mutex<Option<Pages>>,
}

#[derive(Debug, Default)]
struct Pages {
    notes: Vec<Note>,
    /// The instructions that were noted. A handler may pass one through several tuples.
    sent: Vec<(Loc, Arc<Message>)>,
}

impl Log {
    fn pages(&self) -> MutexGuard<'_, Option<Pages>> {
        self.pages.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The events of one location.
#[derive(Clone, Debug)]
pub struct Probing {
    reference: Reference,
    past: Past,
}

/// The result of an event.
#[derive(Clone, Debug)]
pub struct Noted {
    /// The notes, in order.
    pub notes: Vec<Note>,
    /// The states of each machine after the event.
    pub states: Vec<Vec<Value>>,
    /// The values of each observed class.
    pub values: Vec<Vec<Value>>,
}

impl Reference {
    /// Like [`Reference::new`], with probes.
    ///
    /// # Errors
    /// If a parameter has no value of its type, or a header has no value.
    pub fn probed(
        hir: &Hir,
        sources: &SourceMap,
        params: &[Value],
        probes: Probes,
    ) -> Result<Self, Unusable> {
        let reference = Self::of(hir, sources, std::sync::OnceLock::new());
        reference.program.log.get_or_init(|| Log { probes, pages: Mutex::new(None) });
        let given: Vec<_> = params.iter().cloned().map(Some).collect();
        let meanings = reference.parameters(&given)?;
        reference.program.params.get_or_init(|| meanings);
        reference.with_headers()
    }

    /// The result of a definition for some arguments; `None` if it contains a function or a class.
    ///
    /// # Errors
    /// The fault of the call.
    pub fn result(
        &self,
        function: DefId,
        args: &[Value],
        fuel: &mut Fuel,
    ) -> Result<Option<Value>, Fault> {
        let span = self.program.hir[function].span;
        let call = || self.apply_all(self.global(function)?, args.iter().map(enter_any), span);
        Ok(self.leave_any(&stack::ample(|| fuel.burn(0, call))?))
    }

    /// The class of any expression without variables, as [`Reference::observed_class`] gives it.
    ///
    /// # Errors
    /// The fault of the expression.
    pub fn adopted_class(&self, expr: &Expr) -> Result<ObservedClass, Fault> {
        let expr = Arc::new(expr.clone());
        self.program.adopted.lock().unwrap_or_else(PoisonError::into_inner).push(expr.clone());
        self.observed_class(&expr, false)
    }

    /// Adds a note, if an event is being noted.
    pub(crate) fn note(&self, note: impl FnOnce() -> Option<Note>) {
        if let Some(log) = self.program.log.get()
            && let Some(pages) = &mut *log.pages()
        {
            pages.notes.extend(note());
        }
    }

    /// The value of a definition, with its probe if it has one.
    pub(crate) fn with_probe(&self, id: DefId, function: Meaning) -> Meaning {
        match self.program.log.get().is_some_and(|log| log.probes.functions.contains(&id)) {
            true => Meaning::Operator(Operator::Probed(id, function.into()), [].into()),
            false => function,
        }
    }

    /// A function with a probe, applied to arguments; a partial application if there are too few.
    pub(crate) fn probed_call(
        &self,
        id: DefId,
        function: &Arc<Meaning>,
        args: Vec<Meaning>,
        span: Span,
    ) -> Result<Meaning, Fault> {
        if args.len() < self.program.hir[id].body.under_lambdas().1 {
            return Ok(Meaning::Operator(Operator::Probed(id, function.clone()), args.into()));
        }
        self.note(|| Some(Note::Call(id, args.iter().map(|arg| self.leave_any(arg)).collect())));
        let result = self.apply_all((**function).clone(), args, span)?;
        self.note(|| Some(Note::Return(self.leave_any(&result))));
        Ok(result)
    }

    /// Notes the state of a fold after some elements, if the fold has a probe.
    pub(crate) fn note_fold(&self, place: Span, state: &Meaning, done: &[Meaning]) {
        if self.program.log.get().is_some_and(|log| log.probes.folds.contains(&place)) {
            self.note(|| {
                let done = self.leave_any(&Meaning::list(done.to_vec()));
                Some(Note::Fold { place, state: self.leave_any(state), done })
            });
        }
    }

    /// Notes the messages at the end of a tuple, if they count as sent there.
    pub(crate) fn note_tuple(&self, tuple: &Meaning) {
        if self.program.log.get().is_some_and(|log| log.probes.sends_early)
            && let Meaning::Tuple(parts) = tuple
        {
            match parts.last() {
                Some(Meaning::Bag(all)) => self.note_sends(all),
                Some(Meaning::List(all)) => self.note_sends(all.elements()),
                _ => {}
            }
        }
    }

    /// Notes those of some values that are instructions, and have not been noted.
    pub(crate) fn note_sends(&self, values: &[Meaning]) {
        let Some(log) = self.program.log.get() else { return };
        let mut pages = log.pages();
        let Some(Pages { notes, sent }) = &mut *pages else { return };
        for value in values {
            if let Meaning::Tuple(parts) = value
                && let [_, Meaning::Atom(Value::Loc(to)), Meaning::Msg(message)] = &parts[..]
                && !sent.iter().any(|(own, known)| own == to && Arc::ptr_eq(known, message))
                && let Some(id) = self.declared(&message.content)
            {
                sent.push((*to, message.clone()));
                notes.push(Note::Send(id, *to, message.content.body.clone()));
            }
        }
    }
}

impl Probing {
    /// A location before its first event. The reference has to have probes.
    pub fn at(reference: &Reference, loc: Loc) -> Self {
        Self { reference: reference.clone(), past: Past::new(loc) }
    }

    /// The first state of each machine, which is a `State` or a `Memory`.
    ///
    /// # Errors
    /// The fault of one of them.
    pub fn first_states(&self, machines: &[ObservedClass]) -> Result<Vec<Vec<Value>>, Fault> {
        let Self { reference, past } = &mut self.clone();
        stack::ample_at(past.loc, || {
            let mut here = Here { reference, past };
            machines.iter().map(|machine| here.states(machine, None)).collect()
        })
    }

    /// Adds an event. It steps the machines and then the main class with notes, and the observed
    /// classes without.
    ///
    /// # Errors
    /// A fault of one of these classes. The event then has no effect.
    ///
    /// # Panics
    /// If the reference has no probes.
    pub fn receive(
        &mut self,
        msg: Msg,
        machines: &[ObservedClass],
        observed: &[ObservedClass],
        fuel: &mut Fuel,
    ) -> Result<Noted, Fault> {
        let Self { reference, past } = self;
        let log = reference.program.log.get().expect("the reference has probes");
        let evaluate = |here: &mut Here<'_>, e| {
            fuel.burn(here.past.size(), || {
                let states = machines.iter().map(|machine| here.states(machine, Some(e)));
                let states = states.collect::<Result<_, _>>()?;
                let main = reference.main()?;
                let instructions = here.class(&main, &here.past.order(), e)?;
                reference.note(|| Some(Note::Handler(main.span)));
                reference.note_sends(&instructions);
                let notes = log.pages().take().expect("the event is being noted").notes;
                here.main_halted(e + 1)?;
                let values = observed.iter().map(|class| here.values(class, e));
                let values = values.map(|values| Ok(values?.expect("it is not read before")));
                Ok(Noted { notes, states, values: values.collect::<Result<_, Fault>>()? })
            })
        };
        *log.pages() = Some(Pages::default());
        let noted = past.event(reference, msg, evaluate);
        *log.pages() = None;
        noted
    }
}
