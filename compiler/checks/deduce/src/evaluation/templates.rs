//! Translates the hooks, contracts and lemmas of a proof into terms with free variables, so that a
//! simulated run can supply the values.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{DefId, Expr, ExprKind};
use evc_solver::Refusal;

use super::effects::{Outcome, Update};
use super::{Evaluated, Evaluator, Stop};
use crate::outline::{Cause, Contract, Form, Hook};
use crate::sequent::without_hints;
use crate::sort::{Shape, Sort};
use crate::term::{Clause, Generator, Op, Term};
use crate::theory::Part;
use crate::value::{Env, Value};

/// The effect of a `writes` hook, with variables for its arguments.
pub(crate) struct Effect {
    pub(crate) cause: Cause,
    /// The index of the hook among the lemmas.
    pub(crate) lemma: usize,
    pub(crate) args: Vec<Term>,
    /// The formulas after `have`.
    pub(crate) hints: Vec<Term>,
    pub(crate) updates: Vec<Update>,
}

/// A contract or a loop invariant, with variables for the arguments and results of a call. The
/// `invariants` conjunct is left out.
pub(crate) struct Promise {
    pub(crate) lemma: usize,
    pub(crate) function: DefId,
    pub(crate) is_cut: bool,
    pub(crate) args: Vec<Term>,
    pub(crate) requires: Term,
    /// The source locations of the folds that a loop invariant is about; `None` for a contract.
    pub(crate) folds: Option<BTreeSet<Span>>,
    /// The sorts of the result, or of the state and the list of a fold.
    pub(crate) sorts: Vec<Sort>,
    /// The variables for the parts of the values of `sorts`, in order. Data gets one variable, and
    /// each bag of messages gets a variable for a set.
    pub(crate) parts: Vec<Term>,
    pub(crate) ensures: Term,
}

impl<'h> Evaluator<'h> {
    /// Translates a lemma of a proof for `evc-prove` into its conjuncts. The lemma may be about the
    /// states of several nodes.
    pub(crate) fn translate_plain_lemma(
        &mut self,
        proposition: &'h Expr,
    ) -> Result<Vec<Part>, Refusal> {
        self.span = proposition.span;
        self.is_complete = false;
        let formula =
            self.in_stating_mode(|this| this.evaluate_to_term(proposition, &Env::default()));
        let formula = formula.and_then(|formula| self.reject_events(&formula).map(|()| formula));
        let part = |conjunct: &Term| Part {
            formula: conjunct.clone(),
            statement: conjunct.clone(),
            is_about_node: false,
        };
        Ok(formula.map_err(Stop::into_refusal)?.operands(&Op::And).iter().map(part).collect())
    }

    /// Returns the effects of all `writes` hooks, or `None` if a simulated run cannot determine
    /// when one of the hooks runs.
    pub(crate) fn hook_effects(&mut self) -> Option<Vec<Effect>> {
        self.outline.hooks.iter().map(|hook| self.hook_effect(hook)).collect()
    }

    /// Returns the effect of `hook`, or `None` if a simulated run cannot determine when it runs.
    fn hook_effect(&mut self, hook: &'h Hook<'h>) -> Option<Effect> {
        if let Cause::Call(function) = hook.cause
            && (!self.has_one_type(function) || self.is_called_by_constant(function))
        {
            return None;
        }
        let (args, _) = self.bind_fresh_variables(&hook.params.args, &Env::default()).ok()?;
        let values: Vec<Value<'h>> = args.iter().cloned().map(Value::from).collect();
        let Outcome { updates, hints } = self.evaluate_hook(hook, &values).ok()?;
        let hints = hints.iter().map(without_hints).collect();
        Some(Effect { cause: hook.cause, lemma: hook.lemma, args, hints, updates })
    }

    /// Returns whether `function` takes arguments and is used with at most one choice of concrete
    /// types. A run sees only values, and a value such as `[]` belongs to many types.
    fn has_one_type(&mut self, function: DefId) -> bool {
        let hir = self.hir;
        let mut choices = BTreeSet::new();
        for def in &hir.defs {
            def.body.for_each_subexpr(&mut |part| {
                if let ExprKind::Global(id, types) = &part.kind
                    && *id == function
                    && !types.is_empty()
                {
                    choices.extend(self.type_argument_sorts(part, &Env::default()).ok());
                }
            });
        }
        choices.len() <= 1 && hir[function].body.strip_lambdas().1 > 0
    }

    /// Returns whether a constant depends on `function`. A run computes a constant once, but the
    /// theory computes it at each use. The list of claims after `only-searched` does not count,
    /// since it is never computed.
    fn is_called_by_constant(&self, function: DefId) -> bool {
        let hir = self.hir;
        hir.defs.iter().any(|def| {
            let lists_claims = matches!(def.body.head_and_args().0.kind, ExprKind::Constant(id, _)
                if hir[id].name == "only-searched");
            def.body.strip_lambdas().1 == 0
                && !lists_claims
                && !matches!(hir.types.view(def.scheme.ty), View::Con(Con::Class | Con::Prop, _))
                && hir.definitions_used_by([&def.body]).contains(&function)
        })
    }

    /// Returns the contracts and loop invariants that a simulated run can check. Returns `None` if
    /// a cut point sends its messages at a different moment than a run records them.
    pub(crate) fn checkable_contracts(&mut self) -> Option<Vec<Promise>> {
        let mut promises = Vec::new();
        for (at, lemma) in self.outline.lemmas.iter().enumerate() {
            let (Form::Contract(contract) | Form::Loop(contract)) = &lemma.form else { continue };
            if self.has_one_type(contract.function.id) {
                let is_loop = matches!(lemma.form, Form::Loop(_));
                promises.push(self.contract_template(at, contract, is_loop).ok()?);
            }
        }
        let is_noted =
            |promise: &Promise| !promise.is_cut || has_sends_only_at_end(&promise.sorts[0]);
        promises.iter().all(is_noted).then_some(promises)
    }

    /// Translates `contract` into formulas with free variables for the arguments and the results.
    fn contract_template(
        &mut self,
        lemma: usize,
        contract: &Contract<'h>,
        is_loop: bool,
    ) -> Evaluated<'h, Promise> {
        let function = contract.function;
        let (args, _) = self.bind_fresh_variables(&contract.params.args, &Env::default())?;
        let values: Vec<Value<'h>> = args.iter().cloned().map(Value::from).collect();
        let params = self.bind_params(&contract.params, &values);
        let (requires, sorts) = if is_loop {
            (Term::bool(true), self.loop_sorts(contract)?.to_vec())
        } else {
            (
                self.evaluate_precondition(contract, &params)?.rest,
                vec![self.returned_sort(function)?],
            )
        };
        let mut parts = Vec::new();
        let mut results = Vec::new();
        let names = if is_loop { ["the state", "the list so far"] } else { ["the result"; 2] };
        for (sort, name) in sorts.iter().zip(names) {
            results.push(self.arbitrary_value(sort, &mut |_, sort| {
                parts.push(Term::variable(name, sort));
                parts[parts.len() - 1].clone()
            })?);
        }
        let ensures = self.evaluate_condition(contract, contract.ensures, &params, &results)?.rest;
        Ok(Promise {
            lemma,
            function: function.id,
            is_cut: contract.is_cut,
            args,
            requires: without_hints(&requires),
            folds: is_loop.then(|| self.fold_locations(function.id, &sorts)),
            sorts,
            parts,
            ensures: without_hints(&ensures),
        })
    }

    /// Returns the source locations of the folds in `function` whose accumulator and list have
    /// `sorts`.
    fn fold_locations(&mut self, function: DefId, sorts: &[Sort]) -> BTreeSet<Span> {
        let hir = self.hir;
        let mut places = BTreeSet::new();
        hir[function].body.for_each_subexpr(&mut |part| {
            let (head, args) = part.head_and_args();
            if let (ExprKind::Constant(id, _), [_, state, list]) = (&head.kind, &args[..])
                && hir[*id].library
                && hir[*id].name == "list_accum"
                && let Ok(state) = self.sort_of_type(state.ty, &Env::default())
                && let Ok(list) = self.sort_of_type(list.ty, &Env::default())
                && *sorts == [state, list]
            {
                places.insert(part.span);
            }
        });
        places
    }

    /// Returns fresh variables for the keys of the ghost variable `ghost`, and its initial value at
    /// these keys.
    pub(crate) fn initial_ghost_template(
        &mut self,
        ghost: usize,
    ) -> Result<(Vec<Term>, Term), Refusal> {
        let keys = self.theory.ghosts[ghost].key_variables();
        let first = self
            .in_stating_mode(|this| this.initial_ghost_value(ghost, &keys))
            .map_err(Stop::into_refusal)?;
        Ok((keys, first))
    }
}

impl Update {
    /// Returns the update that adds to the relation `ghost` all values of `keys` for which
    /// `formula` holds.
    pub(crate) fn adding_where(ghost: usize, keys: &[Term], formula: &Term) -> Self {
        let generators = keys.iter().cloned().map(Generator::unordered).collect();
        let element = Term::sequence(keys.to_vec());
        Self { ghost, keys: Clause { generators, guard: formula.clone(), element }, value: None }
    }
}

/// Returns whether all messages in a value of `sort` are in a bag or list at the end of a tuple.
fn has_sends_only_at_end(sort: &Sort) -> bool {
    match sort.fields() {
        _ if sort.is_data() => true,
        Some([(_, first), (_, rest)]) if sort.shape() == Some(Shape::Pair) => {
            first.is_data() && (rest.is_sends() || has_sends_only_at_end(rest))
        }
        _ => false,
    }
}
