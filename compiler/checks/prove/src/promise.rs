//! The contracts that a formula holds of each call of a recursive function, or of a fold.

use std::slice::from_ref;

use evc_ir::Ty;

use crate::script::{Contract, ListFold, Recursive, Script};
use crate::term::{Term, Variable, names};
use crate::triggers::with_triggers;

/// A formula about the parameters of a function and its result.
pub(crate) struct Promise {
    pub(crate) result: Variable,
    /// The formulas whose conjunction it is.
    pub(crate) parts: Vec<Part>,
}

/// A part of a promise.
pub(crate) struct Part {
    pub(crate) formula: Term,
    /// The stable predicate that it concludes of the result, if it has a premise. The solver uses
    /// such a part only where that atom occurs, and any other one for each call.
    pub(crate) conclusion: Option<String>,
}

impl Promise {
    /// The promise that the solver uses for each call.
    pub(crate) fn plain(result: Variable, formula: Term) -> Self {
        Self { result, parts: vec![Part { formula, conclusion: None }] }
    }

    pub(crate) fn formula(&self) -> Term {
        Term::all(self.parts.iter().map(|part| part.formula.clone()))
    }

    /// The formula for a result.
    fn of(&self, value: &Term) -> Term {
        self.formula().with(from_ref(&self.result), from_ref(value))
    }

    /// The fact that it holds of all calls of a symbol.
    fn fact(&self, script: &mut Script<'_>, symbol: &str, params: &[Variable]) -> Term {
        let call = Term::apply(symbol, names(params));
        Term::all(self.parts.iter().map(|Part { formula, conclusion }| {
            let holds = formula.with(from_ref(&self.result), from_ref(&call));
            let trigger = conclusion.as_ref().map_or(call.clone(), |it| Term::apply(it, [&call]));
            Term::triggered(params, &[&trigger], &with_triggers(script, &holds))
        }))
    }

    /// The hypothesis of an induction: it holds of each call whose arguments meet a condition.
    fn hypothesis(
        &self,
        script: &mut Script<'_>,
        call: &Term,
        params: &[Variable],
        guard: &Term,
    ) -> Term {
        Term::triggered(params, &[call], &guard.implies(&with_triggers(script, &self.of(call))))
    }

    /// The contract for a recursive function. The body has to keep the promise, given that the
    /// calls in it do.
    ///
    /// The function's default has to keep it, too, or the contracts of a function that does not
    /// always end could contradict each other.
    pub(crate) fn by_calls(&self, script: &mut Script<'_>, function: &Recursive) -> Contract {
        let Recursive { symbol, inner, params, body, default, .. } = function;
        let facts = [inner, symbol].map(|it| (it.clone(), self.fact(script, it, params)));
        let call = Term::apply(inner, names(params));
        let hypothesis = self.hypothesis(script, &call, params, &Term::new(true));
        let condition = self.of(default).and(&hypothesis.implies(&self.of(body)));
        let constants = params.clone();
        Contract { constants, condition, facts: facts.into() }
    }

    /// The same by induction on its first integer, for which the promise may call the function.
    /// `None` if the function has no such parameter, or no equation.
    pub(crate) fn by_numbers(
        &self,
        script: &mut Script<'_>,
        function: &Recursive,
    ) -> Option<Contract> {
        let Recursive { symbol, params, equation, .. } = function;
        let number = params.iter().find(|param| param.ty == Ty::Int)?;
        let bound = script.variable("bound", &Ty::Int);
        let is_smaller = Term::int(0).at_most(&number.name).and(&number.name.less(&bound.name));
        let call = Term::apply(symbol, names(params));
        let hypothesis = self.hypothesis(script, &call, params, &is_smaller);
        let hypothesis = hypothesis.with(from_ref(&bound), from_ref(&number.name));
        Some(Contract {
            constants: params.clone(),
            condition: equation.as_ref()?.and(&hypothesis).implies(&self.of(&call)),
            facts: vec![(symbol.clone(), self.fact(script, symbol, params))],
        })
    }

    /// The contract for a fold, by induction on its list. The promise may use the fold itself,
    /// whose equations the solver gets.
    pub(crate) fn by_lists(&self, script: &mut Script<'_>, fold: &ListFold) -> Contract {
        let ListFold { symbol, free, state, list, element, next } = fold;
        let [nil, cons] = script.list(&list.ty);
        let empty = nil.build([]);
        let longer = cons.build([&element.name, &list.name]);
        let params = fold.params();
        let constants = [&params[..], from_ref(element)].concat();
        let [of_empty, of_longer] = [&empty, &longer].map(|list| fold.of(&state.name, list));
        let of_rest = fold.of(next, &list.name);
        let without_list = [free, from_ref(state)].concat();
        let equations = Term::all([
            Term::triggered(&without_list, &[&of_empty], &of_empty.equals(&state.name)),
            Term::triggered(&constants, &[&of_longer], &of_longer.equals(&of_rest)),
        ]);

        let variables = [state, list, &self.result].map(Variable::clone);
        let holds = |values: [&Term; 3]| self.formula().with(&variables, &values.map(Term::clone));
        let hypothesis = holds([next, &list.name, &of_rest]);
        let step = hypothesis.implies(&holds([&state.name, &longer, &of_rest]));
        let condition = equations.implies(&holds([&state.name, &empty, &state.name]).and(&step));
        let facts = vec![(symbol.clone(), self.fact(script, symbol, &params))];
        Contract { constants, condition, facts }
    }
}
