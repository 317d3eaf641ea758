//! The library's `linearizable` as a deterministic automaton over the steps of a run.
//!
//! An output with a delay leaves at an unknown later time. A run is certainly linearizable if it is
//! so with each delayed answer placed at its send. It is certainly not if it fails even with these
//! answers placed at the end of the run. Otherwise the verdict is unknown.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_hir::Expr;
use evc_hir::semantics::linearizable_arguments;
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
    /// The history with each answer placed at the time it was sent; `None` if that is not
    /// linearizable.
    prompt: Option<History<Datum>>,
    /// The history without the delayed answers, if there are any.
    late: Option<History<Datum>>,
    /// The delayed answers, each as its call and its result.
    delayed: BTreeSet<(Datum, Datum)>,
}

/// An automaton whose states are the call histories of runs. The initial state has the index 0.
pub struct Linearizable {
    reference: Reference,
    /// The class of the requests, and the class of the answers.
    pub observed: [Observed; 2],
    perform: Arc<Expr>,
    states: Vec<Calls>,
    numbers: BTreeMap<Calls, u32>,
    /// Whether any step so far has had an answer.
    pub has_answers: bool,
    /// The reason why some run that the automaton has not rejected may still not be linearizable.
    pub doubt: Option<Refused>,
}

impl Linearizable {
    /// Returns whether `claim` says only that runs are linearizable.
    pub fn is_linearizability_claim(reference: &Reference, claim: Claim) -> bool {
        let expr = reference.proposition(claim);
        expr.and_then(|expr| linearizable_arguments(reference.hir(), expr)).is_some()
    }

    /// Builds the automaton for `claim`, which must be a linearizability claim.
    ///
    /// # Errors
    /// If the arguments of the claim have variables, or the initial state of the object cannot be
    /// evaluated.
    pub fn new(reference: &Reference, claim: Claim) -> Result<Self, Refused> {
        let expr = reference.proposition(claim);
        let args = expr.and_then(|expr| linearizable_arguments(reference.hir(), expr));
        let args = args.expect("the claim is one of linearizability");
        if let Some(open) = args.iter().find(|arg| !arg.free_variables().is_empty()) {
            return Err(Refused::at(reference, open.span, ARGUMENTS));
        }
        let [requests, answers, first, perform] = args.map(Expr::clone);
        let first = reference.adopt(first);
        let history = History::new(reference.evaluate(&first, []).map_err(Refused::new)?);
        let calls = Calls { prompt: Some(history), late: None, delayed: BTreeSet::new() };
        Ok(Self {
            reference: reference.clone(),
            observed: [requests, answers].map(|class| Observed::whole(reference, class)),
            perform: reference.adopt(perform),
            states: vec![calls.clone()],
            numbers: [(calls, 0)].into(),
            has_answers: false,
            doubt: None,
        })
    }

    /// Returns the successor of `state` after the step `seen`, or `None` if the run is then not
    /// linearizable.
    ///
    /// # Errors
    /// If the step cannot be evaluated, or too many calls are open at the same time.
    pub fn successor(&mut self, state: u32, seen: &Seen) -> Result<Option<u32>, Refused> {
        let mut calls = self.states[state as usize].clone();
        for event in seen.events(&self.reference, &self.observed)? {
            self.add_event(&mut calls, &event)?;
        }
        if calls.prompt.is_none() {
            let mut whole = calls.late.clone();
            for (call, result) in &calls.delayed {
                self.add_answer(&mut whole, call, result)?;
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

    /// Adds the requests and the answers of `event` to `calls`.
    fn add_event(&mut self, calls: &mut Calls, event: &Event<Datum>) -> Result<(), Refused> {
        let pair = |value: &Datum| value.pair().expect("the type checker accepts only pairs");
        let is_delayed = event.kind == EventKind::Delayed;
        for (call, operation) in event.values[0].iter().map(pair) {
            if is_delayed {
                // The request may leave after any later answer.
                self.doubt = Some(Refused::new(DELAYED));
            }
            for history in [&mut calls.prompt, &mut calls.late] {
                history.take_if(|it| it.add_request(call.clone(), operation.clone()).is_err());
            }
        }
        for (call, result) in event.values[1].iter().map(pair) {
            self.has_answers = true;
            if is_delayed && calls.delayed.is_empty() {
                calls.late.clone_from(&calls.prompt);
            }
            self.add_answer(&mut calls.prompt, &call, &result)?;
            if is_delayed {
                calls.delayed.insert((call, result));
            } else {
                self.add_answer(&mut calls.late, &call, &result)?;
            }
        }
        Ok(())
    }

    /// Adds `result` as the answer to `call`. Sets `history` to `None` if it is then not
    /// linearizable.
    fn add_answer(
        &self,
        history: &mut Option<History<Datum>>,
        call: &Datum,
        result: &Datum,
    ) -> Result<(), Refused> {
        let mut object = |_: &Datum, operation: &Datum, state: &Datum| {
            self.reference.perform(&self.perform, operation, state).map(Some)
        };
        match history.as_mut().map(|history| history.add_answer(call, result, &mut object)) {
            None | Some(Ok(())) => {}
            Some(Err(Stop::Conflict(_))) => *history = None,
            Some(Err(Stop::Object(reason))) => return Err(Refused::new(reason)),
            Some(Err(Stop::TooMany)) => {
                return Err(Refused::new(
                    "the search cannot track so many concurrent calls: use fewer requests",
                ));
            }
        }
        Ok(())
    }
}
