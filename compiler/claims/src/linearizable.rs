//! The library's `linearizable` as a deterministic automaton over the steps of a run.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_hir::Expr;
use evc_hir::semantics::linearizability;
use evc_reference::datum::Datum;
use evc_reference::linearizability::{History, Stop};
use evc_reference::{Claim, Reference};

use crate::normal::ARGUMENTS;
use crate::refused::Refused;
use crate::step::{Observed, Seen};

/// The histories of calls that runs have, as states. The first state has the number 0.
pub struct Linearizable {
    reference: Reference,
    /// The requests and the answers.
    pub observed: [Observed; 2],
    perform: Arc<Expr>,
    histories: Vec<History<Datum>>,
    numbers: BTreeMap<History<Datum>, u32>,
    /// Whether a step had an answer.
    pub has_answers: bool,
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
        Ok(Self {
            reference: reference.clone(),
            observed: [requests, answers].map(Observed::whole),
            perform,
            histories: vec![history.clone()],
            numbers: [(history, 0)].into(),
            has_answers: false,
        })
    }

    /// The state after a step; `None` if the run is not linearizable then.
    ///
    /// # Errors
    /// If that is not known.
    pub fn after(&mut self, state: u32, seen: &Seen) -> Result<Option<u32>, Refused> {
        let mut history = self.histories[state as usize].clone();
        let mut object = |_: &Datum, operation: &Datum, state: &Datum| {
            self.reference.perform(&self.perform, operation, state).map(Some)
        };
        let pair = |value: &Datum| value.pair().expect("the type checker accepts only pairs");
        for event in seen.events(&self.reference, &self.observed)? {
            for (call, operation) in event.values[0].iter().map(pair) {
                if history.request(call, operation).is_err() {
                    return Ok(None);
                }
            }
            for (call, result) in event.values[1].iter().map(pair) {
                self.has_answers = true;
                match history.answer(&call, &result, &mut object) {
                    Ok(()) => {}
                    Err(Stop::Conflict(_)) => return Ok(None),
                    Err(Stop::Object(reason)) => return Err(Refused::new(reason)),
                    Err(Stop::TooMany) => {
                        return Err(Refused::new("too many calls are open at the same time"));
                    }
                }
            }
        }
        let number = self.numbers.entry(history).or_insert_with_key(|history| {
            self.histories.push(history.clone());
            self.histories.len() as u32 - 1
        });
        Ok(Some(*number))
    }
}
