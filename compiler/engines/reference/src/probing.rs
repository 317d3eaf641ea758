//! Evaluation with probes, which record the calls, folds, messages and signatures of an event.
//!
//! A proof changes its ghost state at calls and messages, and states contracts for functions. The
//! recorded notes let it check its lemmas on a run. Probes do not change any result.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_base::{SourceMap, Span};
use evc_hir::{DefId, Expr, Hir, MessageId};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Loc, Value};

use crate::boundary::import_untyped;
use crate::meaning::{Meaning, Message, Operator};
use crate::observing::{Fuel, ObservedClass};
use crate::past::{Here, Past};
use crate::{Reference, Unusable, stack};

/// The parts of a specification whose evaluation is recorded.
#[derive(Clone, Debug, Default)]
pub struct Probes {
    /// The definitions of functions.
    pub functions: BTreeSet<DefId>,
    /// The applications of `list_accum` to all its arguments.
    pub folds: BTreeSet<Span>,
    /// Whether a message counts as sent as soon as it is in a bag or list that is the last
    /// component of a tuple. Otherwise only the values of the main class count as sent.
    pub sends_early: bool,
}

/// A recorded step in the evaluation of an event. A value is `None` if it contains a function or a
/// class.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    /// A class starts to apply the function at this span. The next `Handler` note ends that
    /// application.
    Handler(Span),
    /// A function is called with all its arguments.
    Call(DefId, Vec<Option<Value>>),
    /// The innermost call returns a result.
    Return(Option<Value>),
    /// A fold has processed some elements.
    Fold {
        /// The span of the fold.
        place: Span,
        /// Its state.
        state: Option<Value>,
        /// The list of the elements processed so far.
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
    /// The notes of the current event, or `None` while no event is being recorded.
    pages: Mutex<Option<Pages>>,
}

#[derive(Debug, Default)]
struct Pages {
    notes: Vec<Note>,
    /// The instructions that have been recorded. A handler may pass the same instruction through
    /// several tuples.
    sent: Vec<(Loc, Arc<Message>)>,
}

impl Log {
    fn lock_pages(&self) -> MutexGuard<'_, Option<Pages>> {
        self.pages.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A process at one location whose events are evaluated with probes.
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
    /// Creates an evaluator like [`Reference::new`], which also records what `probes` selects.
    ///
    /// # Errors
    /// If a parameter has no value of its type, or a header has no value.
    pub fn probed(
        hir: &Hir,
        sources: &SourceMap,
        params: &[Value],
        probes: Probes,
    ) -> Result<Self, Unusable> {
        let reference = Self::with_empty_caches(hir, sources, std::sync::OnceLock::new());
        reference.program.log.get_or_init(|| Log { probes, pages: Mutex::new(None) });
        let given: Vec<_> = params.iter().cloned().map(Some).collect();
        let meanings = reference.import_parameters(&given)?;
        reference.program.params.get_or_init(|| meanings);
        reference.with_headers()
    }

    /// Calls the definition `function` with `args`. Returns `None` if the result contains a
    /// function or a class.
    ///
    /// # Errors
    /// If the call fails at run time.
    pub fn result(
        &self,
        function: DefId,
        args: &[Value],
        fuel: &mut Fuel,
    ) -> Result<Option<Value>, Fault> {
        let span = self.program.hir[function].span;
        let call =
            || self.apply_all(self.global_value(function)?, args.iter().map(import_untyped), span);
        Ok(self.export_untyped(&stack::with_large_stack(|| fuel.run_metered(0, call))?))
    }

    /// Evaluates the closed class expression `expr`, like [`Reference::observed_class`], but keeps
    /// a copy of it, so that it need not be part of the specification.
    ///
    /// # Errors
    /// If evaluating `expr` fails.
    pub fn adopted_class(&self, expr: &Expr) -> Result<ObservedClass, Fault> {
        self.observed_class(&self.adopt(expr.clone()), false)
    }

    /// Records the result of `note`, if an event is being recorded.
    pub(crate) fn record_note(&self, note: impl FnOnce() -> Option<Note>) {
        if let Some(log) = self.program.log.get()
            && let Some(pages) = &mut *log.lock_pages()
        {
            pages.notes.extend(note());
        }
    }

    /// Wraps `function`, the value of definition `id`, in a probe if that definition is probed.
    pub(crate) fn with_probe(&self, id: DefId, function: Meaning) -> Meaning {
        if self.program.log.get().is_some_and(|log| log.probes.functions.contains(&id)) {
            Meaning::Operator(Operator::Probed(id, function.into()), [].into())
        } else {
            function
        }
    }

    /// Applies a probed `function` to `args`, and records the call and its result. Returns a
    /// partial application if there are too few arguments.
    pub(crate) fn apply_probed(
        &self,
        id: DefId,
        function: &Arc<Meaning>,
        args: Vec<Meaning>,
        span: Span,
    ) -> Result<Meaning, Fault> {
        if args.len() < self.program.hir[id].body.strip_lambdas().1 {
            return Ok(Meaning::Operator(Operator::Probed(id, function.clone()), args.into()));
        }
        self.record_note(|| {
            Some(Note::Call(id, args.iter().map(|arg| self.export_untyped(arg)).collect()))
        });
        let result = self.apply_all((**function).clone(), args, span)?;
        self.record_note(|| Some(Note::Return(self.export_untyped(&result))));
        Ok(result)
    }

    /// Records the `state` of the fold at `place` after the elements `done`, if that fold is
    /// probed.
    pub(crate) fn note_fold(&self, place: Span, state: &Meaning, done: &[Meaning]) {
        if self.program.log.get().is_some_and(|log| log.probes.folds.contains(&place)) {
            self.record_note(|| {
                let done = self.export_untyped(&Meaning::list(done.to_vec()));
                Some(Note::Fold { place, state: self.export_untyped(state), done })
            });
        }
    }

    /// Records as sent the messages in the last component of `tuple`, if `sends_early` is set.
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

    /// Records as sent each instruction among `values` that has not been recorded yet.
    pub(crate) fn note_sends(&self, values: &[Meaning]) {
        let Some(log) = self.program.log.get() else { return };
        let mut pages = log.lock_pages();
        let Some(Pages { notes, sent }) = &mut *pages else { return };
        for value in values {
            if let Meaning::Tuple(parts) = value
                && let [_, Meaning::Atom(Value::Loc(to)), Meaning::Msg(message)] = &parts[..]
                && !sent.iter().any(|(own, known)| own == to && Arc::ptr_eq(known, message))
                && let Some(id) = self.find_declaration(&message.content)
            {
                sent.push((*to, message.clone()));
                notes.push(Note::Send(id, *to, message.content.body.clone()));
            }
        }
    }
}

impl Probing {
    /// Creates the process at `loc`, before its first event. `reference` must have probes.
    pub fn new(reference: &Reference, loc: Loc) -> Self {
        Self { reference: reference.clone(), past: Past::new(loc) }
    }

    /// Returns the initial states of each of `machines`, which are `State` or `Memory` classes.
    ///
    /// # Errors
    /// If one of the initial states fails to evaluate.
    pub fn initial_states(&self, machines: &[ObservedClass]) -> Result<Vec<Vec<Value>>, Fault> {
        let Self { reference, past } = &mut self.clone();
        stack::with_large_stack_at(past.loc, || {
            let mut here = Here { reference, past };
            machines.iter().map(|machine| here.machine_states(machine, None)).collect()
        })
    }

    /// Handles `msg` as the next event. Evaluates the `machines` and then the main class while
    /// recording notes, and then the `observed` classes without recording.
    ///
    /// # Errors
    /// If one of these classes fails. The event then has no effect.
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
            fuel.run_metered(here.past.memo_size(), || {
                let states = machines.iter().map(|machine| here.machine_states(machine, Some(e)));
                let states = states.collect::<Result<_, _>>()?;
                let main = reference.main()?;
                let instructions = here.class_values(&main, &here.past.full_order(), e)?;
                reference.record_note(|| Some(Note::Handler(main.span)));
                reference.note_sends(&instructions);
                let notes = log.lock_pages().take().expect("the event is being noted").notes;
                here.has_main_halted(e + 1)?;
                let values = observed.iter().map(|class| here.observed_values(class, e));
                let values = values.map(|values| Ok(values?.expect("it is not read before")));
                Ok(Noted { notes, states, values: values.collect::<Result<_, Fault>>()? })
            })
        };
        *log.lock_pages() = Some(Pages::default());
        let noted = past.try_add_event(reference, msg, evaluate);
        *log.lock_pages() = None;
        noted
    }
}
