//! Rule 13: translation validation. Each action and procedure is evaluated symbolically, and so is
//! the code from which it was made. A read of an overwritten place yields a different term, and so
//! does a different order of sends.

use std::collections::{BTreeMap, BTreeSet};

use super::evaluation::{Evaluator, State};
use super::require;
use super::terms::{Op, Terms};
use crate::expr::{Expr, ExprKind};
use crate::place::Root;
use crate::summaries::Summaries;
use crate::system::{Action, Procedure, System, VarId};
use crate::ty::Ty;

/// Compares transformed code with its original by symbolic evaluation.
pub(super) struct Comparison<'a> {
    pub system: &'a System,
    pub summaries: &'a Summaries,
}

impl Comparison<'_> {
    /// Checks that `action` has the same effects and possible run-time errors as `original`.
    /// `variables` are the state variables that change in place.
    pub fn compare_actions(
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
            let mut evaluator = self.new_evaluator(&mut terms, &mutable);
            evaluator.eval_block(&action.body);
            evaluator.state
        });
        compare_states(&terms, &expected, &found)
    }

    /// Checks that `procedure` stores and sends what its function returns, with the same possible
    /// run-time errors.
    pub fn compare_with_function(&self, procedure: &Procedure) -> Result<(), String> {
        let body = &self.system[procedure.function].body;
        let root = procedure.target.as_ref().map(|target| Root::Local(target.param));
        let ty = body.ty.state_of_step().unwrap_or(&body.ty);
        let mutable = Vec::from_iter(root.map(|root| (root, ty.clone())));
        let mut terms = Terms::default();
        let mut evaluator = self.new_evaluator(&mut terms, &mutable);
        let result = evaluator.eval_expr(body);
        let read = |param, ty: &Ty| Expr::new(ExprKind::Local(param), ty.clone(), body.span);
        let place = procedure.target.as_ref().map(|target| read(target.param, ty));
        evaluator.deliver_result(place.as_ref(), result, &body.ty);
        let expected = evaluator.state;
        let mut evaluator = self.new_evaluator(&mut terms, &mutable);
        if let Some(resident) = procedure.target.as_ref().and_then(|it| it.resident.as_ref()) {
            let argument = evaluator.eval_expr(&read(resident.param, &resident.place.ty));
            evaluator.create_partial_place(&resident.place, argument);
        }
        evaluator.eval_block(&procedure.body);
        compare_states(evaluator.terms, &expected, &evaluator.state)
    }

    /// Creates an evaluator in which the `mutable` variables have unknown initial values, and
    /// nothing has been sent.
    fn new_evaluator<'e>(
        &'e self,
        terms: &'e mut Terms,
        mutable: &'e [(Root, Ty)],
    ) -> Evaluator<'e> {
        let first = |(root, ty): &(Root, Ty)| {
            let read = match *root {
                Root::Local(id) => ExprKind::Local(id),
                Root::Param(id) => ExprKind::Param(id),
                Root::When(var) | Root::After(var) => ExprKind::When(var),
            };
            terms.opaque_value(Op::Leaf(read), [], ty)
        };
        let values: Vec<_> = mutable.iter().map(first).collect();
        let store = terms.intern(Op::Tuple, values);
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

/// Checks that `found` has the same state, sends, other effects and possible run-time errors as
/// `expected`.
fn compare_states(terms: &Terms, expected: &State, found: &State) -> Result<(), String> {
    require(found.store == expected.store, "the new state is not that of the text")?;
    require(found.sent == expected.sent, "the sends are not those of the text, in their order")?;
    require(found.acted == expected.acted, "another effect is not that of the text")?;
    let [found, expected] =
        [found, expected].map(|state| terms.without_redundant_faults(&state.faults));
    require(found == expected, "the possible faults are not those of the text")
}
