//! The library's `linearizable` as a deterministic automaton over the steps of a run.
//!
//! An output with a delay leaves at an unknown later time. A run is linearizable if it is so with
//! each delayed answer at its send, and it is not if it is not even with these answers at its end.
//! In between, the verdict is unknown.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_hir::Expr;
use evc_hir::semantics::linearizability;
use evc_reference::datum::Datum;
use evc_reference::linearizability::{History, Stop};
use evc_reference::{Claim, Reference};

use crate::normal::ARGUMENTS;
use crate::refused::Refused;
use crate::residual::DELAYED;
use crate::step::{Event, EventKind, Observed, Seen};

/// The calls of a run.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Calls {
    /// The history with each answer at its send; `None` if that is not linearizable.
    prompt: Option<History<Datum>>,
    /// The history without the delayed answers, if there are any.
    late: Option<History<Datum>>,
    /// The delayed answers: their calls and results.
    delayed: BTreeSet<(Datum, Datum)>,
}

/// The histories of calls that runs have, as states. The first state has the number 0.
pub struct Linearizable {
    reference: Reference,
    /// The requests and the answers.
    pub observed: [Observed; 2],
    perform: Arc<Expr>,
    states: Vec<Calls>,
    numbers: BTreeMap<Calls, u32>,
    /// Whether a step had an answer.
    pub has_answers: bool,
    /// Why some run that the automaton has not refused may not be linearizable.
    pub doubt: Option<Refused>,
}

impl Linearizable {
    /// Whether a claim says that runs are linearizable, and nothing else.
    pub fn is(reference: &Reference, claim: Claim) -> bool {
        let expr = reference.proposition(claim);
        expr.and_then(|expr| linearizability(reference.hir(), expr)).is_some()
    }

    /// The automaton of such a claim.
    ///
    /// # Errors
    /// If its arguments have variables, or the first state has no value.
    pub fn new(reference: &Reference, claim: Claim) -> Result<Self, Refused> {
        let expr = reference.proposition(claim);
        let args = expr.and_then(|expr| linearizability(reference.hir(), expr));
        let args = args.expect("the claim is one of linearizability");
        if let Some(open) = args.iter().find(|arg| !arg.free_variables().is_empty()) {
            return Err(Refused::at(reference, open.span, ARGUMENTS));
        }
        let [requests, answers, first, perform] = args.map(|arg| reference.adopt(arg.clone()));
        let history = History::new(reference.evaluate(&first, []).map_err(Refused::new)?);
        let calls = Calls { prompt: Some(history), late: None, delayed: BTreeSet::new() };
        Ok(Self {
            reference: reference.clone(),
            observed: [requests, answers].map(Observed::whole),
            perform,
            states: vec![calls.clone()],
            numbers: [(calls, 0)].into(),
            has_answers: false,
            doubt: None,
        })
    }

    /// The state after a step; `None` if the run is not linearizable then.
    ///
    /// # Errors
    /// If that is not known.
    pub fn after(&mut self, state: u32, seen: &Seen) -> Result<Option<u32>, Refused> {
        let mut calls = self.states[state as usize].clone();
        for event in seen.events(&self.reference, &self.observed)? {
            self.add(&mut calls, &event)?;
        }
        if calls.prompt.is_none() {
            let mut whole = calls.late.clone();
            for (call, result) in &calls.delayed {
                self.answer(&mut whole, call, result)?;
            }
            if whole.is_none() {
                return Ok(None);
            }
            self.doubt = Some(Refused::new(DELAYED));
        }
        let number = self.numbers.entry(calls).or_insert_with_key(|calls| {
            self.states.push(calls.clone());
            self.states.len() as u32 - 1
        });
        Ok(Some(*number))
    }

    /// Adds the requests and the answers of an event.
    fn add(&mut self, calls: &mut Calls, event: &Event<Datum>) -> Result<(), Refused> {
        let pair = |value: &Datum| value.pair().expect("the type checker accepts only pairs");
        let is_delayed = event.kind == EventKind::Delayed;
        for (call, operation) in event.values[0].iter().map(pair) {
            if is_delayed {
                // The request may leave after any later answer.
                self.doubt = Some(Refused::new(DELAYED));
            }
            for history in [&mut calls.prompt, &mut calls.late] {
                history.take_if(|it| it.request(call.clone(), operation.clone()).is_err());
            }
        }
        for (call, result) in event.values[1].iter().map(pair) {
            self.has_answers = true;
            if is_delayed && calls.delayed.is_empty() {
                calls.late.clone_from(&calls.prompt);
            }
            self.answer(&mut calls.prompt, &call, &result)?;
            if is_delayed {
                calls.delayed.insert((call, result));
            } else {
                self.answer(&mut calls.late, &call, &result)?;
            }
        }
        Ok(())
    }

    /// Adds an answer to a history, which becomes `None` if it is not linearizable then.
    fn answer(
        &self,
        history: &mut Option<History<Datum>>,
        call: &Datum,
        result: &Datum,
    ) -> Result<(), Refused> {
        let mut object = |_: &Datum, operation: &Datum, state: &Datum| {
            self.reference.perform(&self.perform, operation, state).map(Some)
        };
        match history.as_mut().map(|history| history.answer(call, result, &mut object)) {
            None | Some(Ok(())) => {}
            Some(Err(Stop::Conflict(_))) => *history = None,
            Some(Err(Stop::Object(reason))) => return Err(Refused::new(reason)),
            Some(Err(Stop::TooMany)) => {
                return Err(Refused::new(
                    "too many calls are open at the same time: check it with fewer requests",
                ));
            }
        }
        Ok(())
    }
}
