//! The hooks, contracts and lemmas of a proof as terms with variables, to which a run gives values.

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

/// The effect of a hook, for any arguments.
pub(crate) struct Effect {
    pub(crate) cause: Cause,
    /// The index of the hook among the lemmas.
    pub(crate) lemma: usize,
    pub(crate) args: Vec<Term>,
    /// The formulas after `have`.
    pub(crate) hints: Vec<Term>,
    pub(crate) updates: Vec<Update>,
}

/// A contract or the invariant of a loop, for any call. It leaves out `invariants`.
pub(crate) struct Promise {
    pub(crate) lemma: usize,
    pub(crate) function: DefId,
    pub(crate) is_cut: bool,
    pub(crate) args: Vec<Term>,
    pub(crate) requires: Term,
    /// The folds that it is about; `None` for a contract.
    pub(crate) folds: Option<BTreeSet<Span>>,
    /// The sorts of the result, or of the state and the list of a fold.
    pub(crate) sorts: Vec<Sort>,
    /// The variables for their parts, in order: one for data, and a set for each bag of messages.
    pub(crate) parts: Vec<Term>,
    pub(crate) ensures: Term,
}

impl<'h> Evaluator<'h> {
    /// The conjuncts of a lemma of a plain proof, which may be about the states of several nodes.
    pub(crate) fn plain_lemma(&mut self, proposition: &'h Expr) -> Result<Vec<Part>, Refusal> {
        self.span = proposition.span;
        self.is_complete = false;
        let formula = self.stating(|this| this.term(proposition, &Env::default()));
        let formula = formula.and_then(|formula| self.refuse_events(&formula).map(|()| formula));
        let part = |conjunct: &Term| Part {
            formula: conjunct.clone(),
            statement: conjunct.clone(),
            is_about_node: false,
        };
        Ok(formula.map_err(Stop::refusal)?.operands(&Op::And).iter().map(part).collect())
    }

    /// The effects of all hooks; `None` if a run cannot tell when one of them runs.
    pub(crate) fn effects(&mut self) -> Option<Vec<Effect>> {
        self.outline.hooks.iter().map(|hook| self.effect(hook)).collect()
    }

    fn effect(&mut self, hook: &'h Hook<'h>) -> Option<Effect> {
        if let Cause::Call(function) = hook.cause
            && (!self.has_one_type(function) || self.is_called_by_constant(function))
        {
            return None;
        }
        let (args, _) = self.variables(&hook.params.args, &Env::default()).ok()?;
        let values: Vec<Value<'h>> = args.iter().cloned().map(Value::from).collect();
        let Outcome { updates, hints } = self.updates(hook, &values).ok()?;
        let hints = hints.iter().map(without_hints).collect();
        Some(Effect { cause: hook.cause, lemma: hook.lemma, args, hints, updates })
    }

    /// Whether a function takes arguments, and the texts name it with at most one choice of types
    /// without variables. A run knows only values, and `[]` is one of many types.
    fn has_one_type(&mut self, function: DefId) -> bool {
        let hir = self.hir;
        let mut choices = BTreeSet::new();
        for def in &hir.defs {
            def.body.each(&mut |part| {
                if let ExprKind::Global(id, types) = &part.kind
                    && *id == function
                    && !types.is_empty()
                {
                    choices.extend(self.generics(part, &Env::default()).ok());
                }
            });
        }
        choices.len() <= 1 && hir[function].body.under_lambdas().1 > 0
    }

    /// Whether a constant depends on a function. A run computes it once, but the theory at
    /// each use. Nothing computes the list of claims after `only-searched`.
    fn is_called_by_constant(&self, function: DefId) -> bool {
        let hir = self.hir;
        hir.defs.iter().any(|def| {
            let lists_claims = matches!(def.body.spine().0.kind, ExprKind::Constant(id, _)
                if hir[id].name == "only-searched");
            def.body.under_lambdas().1 == 0
                && !lists_claims
                && !matches!(hir.types.view(def.scheme.ty), View::Con(Con::Class | Con::Prop, _))
                && hir.definitions_in([&def.body]).contains(&function)
        })
    }

    /// The contracts and loops that a run can check; `None` if a cut sends its messages at another
    /// moment than a run notes them.
    pub(crate) fn promises(&mut self) -> Option<Vec<Promise>> {
        let mut promises = Vec::new();
        for (at, lemma) in self.outline.lemmas.iter().enumerate() {
            let (Form::Contract(contract) | Form::Loop(contract)) = &lemma.form else { continue };
            if self.has_one_type(contract.function.id) {
                let is_loop = matches!(lemma.form, Form::Loop(_));
                promises.push(self.open_promise(at, contract, is_loop).ok()?);
            }
        }
        let is_noted = |promise: &Promise| !promise.is_cut || sends_in_pair(&promise.sorts[0]);
        promises.iter().all(is_noted).then_some(promises)
    }

    fn open_promise(
        &mut self,
        lemma: usize,
        contract: &Contract<'h>,
        is_loop: bool,
    ) -> Evaluated<'h, Promise> {
        let function = contract.function;
        let (args, _) = self.variables(&contract.params.args, &Env::default())?;
        let values: Vec<Value<'h>> = args.iter().cloned().map(Value::from).collect();
        let params = self.with_params(&contract.params, &values);
        let (requires, sorts) = match is_loop {
            true => (Term::bool(true), self.loop_sorts(contract)?.to_vec()),
            false => {
                (self.precondition(contract, &params)?.rest, vec![self.returned_sort(function)?])
            }
        };
        let mut parts = Vec::new();
        let mut results = Vec::new();
        let names = if is_loop { ["the state", "the list so far"] } else { ["the result"; 2] };
        for (sort, name) in sorts.iter().zip(names) {
            results.push(self.arbitrary(sort, &mut |_, sort| {
                parts.push(Term::variable(name, sort));
                parts[parts.len() - 1].clone()
            })?);
        }
        let ensures = self.condition(contract, contract.ensures, &params, &results)?.rest;
        Ok(Promise {
            lemma,
            function: function.id,
            is_cut: contract.is_cut,
            args,
            requires: without_hints(&requires),
            folds: is_loop.then(|| self.folds(function.id, &sorts)),
            sorts,
            parts,
            ensures: without_hints(&ensures),
        })
    }

    /// The places of the folds in the text of a function whose states and lists have some sorts.
    fn folds(&mut self, function: DefId, sorts: &[Sort]) -> BTreeSet<Span> {
        let hir = self.hir;
        let mut places = BTreeSet::new();
        hir[function].body.each(&mut |part| {
            let (head, args) = part.spine();
            if let (ExprKind::Constant(id, _), [_, state, list]) = (&head.kind, &args[..])
                && hir[*id].library
                && hir[*id].name == "list_accum"
                && let Ok(state) = self.sort(state.ty, &Env::default())
                && let Ok(list) = self.sort(list.ty, &Env::default())
                && *sorts == [state, list]
            {
                places.insert(part.span);
            }
        });
        places
    }

    /// The variables for the keys of a ghost, with its value at these before any event.
    pub(crate) fn first_state(&mut self, ghost: usize) -> Result<(Vec<Term>, Term), Refusal> {
        let keys = self.theory.ghosts[ghost].key_variables();
        let first = self.stating(|this| this.first_value(ghost, &keys)).map_err(Stop::refusal)?;
        Ok((keys, first))
    }
}

impl Update {
    /// The update that adds the keys for which a formula holds to a relation.
    pub(crate) fn wherever(ghost: usize, keys: &[Term], formula: &Term) -> Self {
        let generators = keys.iter().cloned().map(Generator::unordered).collect();
        let element = Term::sequence(keys.to_vec());
        Self { ghost, keys: Clause { generators, guard: formula.clone(), element }, value: None }
    }
}

/// Whether all messages in the values of a sort are in a bag or list at the end of a tuple.
fn sends_in_pair(sort: &Sort) -> bool {
    match sort.fields() {
        _ if sort.is_data() => true,
        Some([(_, first), (_, rest)]) if sort.shape() == Some(Shape::Pair) => {
            first.is_data() && (rest.is_sends() || sends_in_pair(rest))
        }
        _ => false,
    }
}
