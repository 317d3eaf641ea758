//! Rule 13: translation validation. Each action and procedure is evaluated symbolically beside the
//! code from which it was made. A read of an overwritten place gives another term, and so does
//! another order of sends.

use std::collections::{BTreeMap, BTreeSet};

use super::evaluation::{Evaluator, State};
use super::require;
use super::terms::{Op, Terms};
use crate::expr::{Expr, ExprKind};
use crate::place::Root;
use crate::summaries::Summaries;
use crate::system::{Action, Procedure, System, VarId};
use crate::ty::Ty;

/// The comparison of two pieces of code.
pub(super) struct Comparison<'a> {
    pub system: &'a System,
    pub summaries: &'a Summaries,
}

impl Comparison<'_> {
    pub fn actions(
        &self,
        variables: &BTreeSet<VarId>,
        original: &Action,
        action: &Action,
    ) -> Result<(), String> {
        let root = &self.system[self.system.root];
        let mutable = variables.iter().map(|var| (Root::After(*var), root[*var].ty.clone()));
        let mutable: Vec<_> = mutable.collect();
        let mut terms = Terms::default();
        let [expected, found] = [original, action].map(|action| {
            let mut evaluator = self.evaluator(&mut terms, &mutable);
            evaluator.block(&action.body);
            evaluator.state
        });
        compare(&terms, &expected, &found)
    }

    pub fn procedure(&self, procedure: &Procedure) -> Result<(), String> {
        let body = &self.system[procedure.function].body;
        let root = procedure.target.as_ref().map(|target| Root::Local(target.param));
        let ty = body.ty.state_of_step().unwrap_or(&body.ty);
        let mutable = Vec::from_iter(root.map(|root| (root, ty.clone())));
        let mut terms = Terms::default();
        let mut evaluator = self.evaluator(&mut terms, &mutable);
        let result = evaluator.expr(body);
        let read = |param, ty: &Ty| Expr::new(ExprKind::Local(param), ty.clone(), body.span);
        let place = procedure.target.as_ref().map(|target| read(target.param, ty));
        evaluator.deliver(place.as_ref(), result, &body.ty);
        let expected = evaluator.state;
        let mut evaluator = self.evaluator(&mut terms, &mutable);
        if let Some(resident) = procedure.target.as_ref().and_then(|it| it.resident.as_ref()) {
            let argument = evaluator.expr(&read(resident.param, &resident.place.ty));
            evaluator.create(&resident.place, argument);
        }
        evaluator.block(&procedure.body);
        compare(evaluator.terms, &expected, &evaluator.state)
    }

    fn evaluator<'e>(&'e self, terms: &'e mut Terms, mutable: &'e [(Root, Ty)]) -> Evaluator<'e> {
        let first = |(root, ty): &(Root, Ty)| {
            let read = match *root {
                Root::Local(id) => ExprKind::Local(id),
                Root::Param(id) => ExprKind::Param(id),
                Root::When(var) | Root::After(var) => ExprKind::When(var),
            };
            terms.unknown(Op::Leaf(read), [], ty)
        };
        let values: Vec<_> = mutable.iter().map(first).collect();
        let store = terms.make(Op::Tuple, values);
        let state = State {
            store,
            sent: terms.nil(),
            acted: terms.nil(),
            faults: BTreeSet::new(),
            initialised: BTreeMap::new(),
        };
        let Self { system, summaries } = self;
        Evaluator {
            system,
            summaries,
            terms,
            mutable,
            locals: BTreeMap::new(),
            shapes: Vec::new(),
            state,
        }
    }
}

fn compare(terms: &Terms, expected: &State, found: &State) -> Result<(), String> {
    require(found.store == expected.store, "the new state is not that of the text")?;
    require(found.sent == expected.sent, "the sends are not those of the text, in their order")?;
    require(found.acted == expected.acted, "another effect is not that of the text")?;
    let [found, expected] = [found, expected].map(|state| terms.essential(&state.faults));
    require(found == expected, "the possible faults are not those of the text")
}
