//! Postconditions of recursive functions and folds, and the verification conditions that prove them
//! by induction.

use std::slice::from_ref;

use evc_ir::Ty;

use crate::logic::context::{Context, Contract, ListFold, Recursive};
use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::triggers::with_triggers;

/// A postcondition: a formula about the parameters of a function and its result.
pub(crate) struct Postcondition {
    pub(crate) result: Variable,
    /// Its conjuncts.
    pub(crate) parts: Vec<Conjunct>,
}

/// A conjunct of a postcondition.
pub(crate) struct Conjunct {
    pub(crate) formula: Term,
    /// The symbol of `P`, if the conjunct has the form `… => P result` for a stable predicate `P`.
    /// That atom is then its trigger. The trigger of any other conjunct is the call.
    pub(crate) conclusion: Option<String>,
}

impl Postcondition {
    /// Creates a postcondition with the single conjunct `formula`, whose trigger is the call.
    pub(crate) fn from_formula(result: Variable, formula: Term) -> Self {
        Self { result, parts: vec![Conjunct { formula, conclusion: None }] }
    }

    pub(crate) fn formula(&self) -> Term {
        Term::all(self.parts.iter().map(|part| part.formula.clone()))
    }

    /// Returns the postcondition with `value` substituted for the result.
    fn formula_for_result(&self, value: &Term) -> Term {
        self.formula().with_values(from_ref(&self.result), from_ref(value))
    }

    /// Returns the axiom that the postcondition holds for all calls of `symbol`.
    fn axiom_for_calls(
        &self,
        context: &mut Context<'_>,
        symbol: &str,
        params: &[Variable],
    ) -> Term {
        let call = Term::apply(symbol, variable_names(params));
        Term::all(self.parts.iter().map(|Conjunct { formula, conclusion }| {
            let holds = formula.with_values(from_ref(&self.result), from_ref(&call));
            let trigger = conclusion.as_ref().map_or(call.clone(), |it| Term::apply(it, [&call]));
            Term::forall_with_trigger(params, &[&trigger], &with_triggers(context, &holds))
        }))
    }

    /// Returns the induction hypothesis: the postcondition holds for each call whose arguments
    /// satisfy `guard`.
    fn induction_hypothesis(
        &self,
        context: &mut Context<'_>,
        call: &Term,
        params: &[Variable],
        guard: &Term,
    ) -> Term {
        Term::forall_with_trigger(
            params,
            &[call],
            &guard.implies(&with_triggers(context, &self.formula_for_result(call))),
        )
    }

    /// Builds the contract that proves this postcondition of `function` by induction on its calls:
    /// the body has to satisfy the postcondition, given that the recursive calls do.
    ///
    /// The function's default value has to satisfy it too. Otherwise two contracts of a function
    /// that does not always terminate could contradict each other.
    pub(crate) fn contract_by_recursion(
        &self,
        context: &mut Context<'_>,
        function: &Recursive,
    ) -> Contract {
        let Recursive { symbol, inner, params, body, default, .. } = function;
        let facts =
            [inner, symbol].map(|it| (it.clone(), self.axiom_for_calls(context, it, params)));
        let call = Term::apply(inner, variable_names(params));
        let hypothesis = self.induction_hypothesis(context, &call, params, &Term::new(true));
        let condition = self
            .formula_for_result(default)
            .and(&hypothesis.implies(&self.formula_for_result(body)));
        let constants = params.clone();
        Contract { constants, condition, facts: facts.into() }
    }

    /// Builds the contract that proves this postcondition of `function` by induction on its first
    /// integer parameter. The postcondition may then call the function. Returns `None` if the
    /// function has no such parameter, or no defining equation.
    pub(crate) fn contract_by_natural_induction(
        &self,
        context: &mut Context<'_>,
        function: &Recursive,
    ) -> Option<Contract> {
        let Recursive { symbol, params, equation, .. } = function;
        let number = params.iter().find(|param| param.ty == Ty::Int)?;
        let bound = context.fresh_variable("bound", &Ty::Int);
        let is_smaller = Term::int(0).at_most(&number.name).and(&number.name.less(&bound.name));
        let call = Term::apply(symbol, variable_names(params));
        let hypothesis = self.induction_hypothesis(context, &call, params, &is_smaller);
        let hypothesis = hypothesis.with_values(from_ref(&bound), from_ref(&number.name));
        Some(Contract {
            constants: params.clone(),
            condition: equation.as_ref()?.and(&hypothesis).implies(&self.formula_for_result(&call)),
            facts: vec![(symbol.clone(), self.axiom_for_calls(context, symbol, params))],
        })
    }

    /// Builds the contract that proves this postcondition of `fold` by induction on its list. The
    /// postcondition may use the fold itself, because the condition includes the fold's equations.
    pub(crate) fn contract_by_list_induction(
        &self,
        context: &mut Context<'_>,
        fold: &ListFold,
    ) -> Contract {
        let ListFold { symbol, free, state, list, element, next } = fold;
        let [nil, cons] = context.list_constructors(&list.ty);
        let empty = nil.build([]);
        let longer = cons.build([&element.name, &list.name]);
        let params = fold.params();
        let constants = [&params[..], from_ref(element)].concat();
        let [of_empty, of_longer] =
            [&empty, &longer].map(|list| fold.result_term(&state.name, list));
        let of_rest = fold.result_term(next, &list.name);
        let without_list = [free, from_ref(state)].concat();
        let equations = Term::all([
            Term::forall_with_trigger(&without_list, &[&of_empty], &of_empty.equals(&state.name)),
            Term::forall_with_trigger(&constants, &[&of_longer], &of_longer.equals(&of_rest)),
        ]);

        let variables = [state, list, &self.result].map(Variable::clone);
        let holds =
            |values: [&Term; 3]| self.formula().with_values(&variables, &values.map(Term::clone));
        let hypothesis = holds([next, &list.name, &of_rest]);
        let step = hypothesis.implies(&holds([&state.name, &longer, &of_rest]));
        let condition = equations.implies(&holds([&state.name, &empty, &state.name]).and(&step));
        let facts = vec![(symbol.clone(), self.axiom_for_calls(context, symbol, &params))];
        Contract { constants, condition, facts }
    }
}
