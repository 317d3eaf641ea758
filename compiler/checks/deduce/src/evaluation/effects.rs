//! Updates the ghost state when a message is sent or a `writes` hook of the proof runs.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{Builtin, Component, Connective, DefId, Expr, ExprKind, MessageId, Quantifier};

use super::{Evaluated, Evaluator, Stop};
use crate::obligation::Goal;
use crate::outline::{Cause, Hook};
use crate::sequent::without_hints;
use crate::sort::Sort;
use crate::term::{Clause, Op, Term};
use crate::theory::Origin;
use crate::value::{Binding, Elements, Env, Function, Send, Value};
use crate::words::{Word, each_outside_states};

/// An update of a ghost variable: new tuples for a relation, or a new value for a function.
pub(crate) struct Update {
    pub(crate) ghost: usize,
    /// The keys to write. The element of the clause is a `Sequence` term.
    pub(crate) keys: Clause,
    pub(crate) value: Option<Term>,
}

/// The effect of one run of a hook.
#[derive(Default)]
pub(super) struct Outcome {
    pub(super) updates: Vec<Update>,
    /// The formulas after `have`.
    pub(super) hints: Vec<Term>,
}

impl<'h> Evaluator<'h> {
    /// Returns the term for the current version of the ghost variable `ghost`.
    pub(super) fn current_version(&self, ghost: usize) -> Term {
        self.path.effects.history.get(ghost).unwrap_or(&self.theory.ghosts[ghost].variable).clone()
    }

    /// Returns a fresh constant for an unknown version of the ghost variable `ghost`.
    pub(super) fn new_version(&mut self, ghost: usize) -> Term {
        self.unknowns += 1;
        let name = format!("version {}", self.unknowns);
        Term::function(&name, Vec::new(), self.theory.ghosts[ghost].variable.sort())
    }

    pub(super) fn read_ghost(&self, ghost: usize, keys: &[Term]) -> Term {
        self.current_version(ghost).read(keys, &self.theory.ghosts[ghost].value)
    }

    /// Adds the tuples that `clauses` describe to the ghost relation `ghost`.
    pub(super) fn extend_relation(&mut self, ghost: usize, clauses: Vec<Clause>) {
        let clauses: Vec<Clause> = clauses
            .into_iter()
            .filter(|it| !it.guard.is_literal(false))
            .map(Clause::solve_equations)
            .collect();
        if clauses.is_empty() {
            return;
        }
        let old = self.current_version(ghost);
        let new = self.new_version(ghost);
        for fact in self.theory.ghosts[ghost].extension_facts(&old, &new, &clauses) {
            self.assume(fact);
        }
        self.path.effects.history[ghost] = new;
    }

    /// Builds the send instructions for a call of `m'send` or one of its variants. A delay is
    /// ignored, because any message may be late.
    pub(super) fn build_instructions(
        &mut self,
        message: MessageId,
        component: Component,
        sort: &Sort,
        args: &[Value<'h>],
    ) -> Evaluated<'h> {
        let [.., to, body] = args else { panic!("a message has a destination and a body") };
        let body = self.value_to_term(body)?;
        let instruction = |this: &mut Self, to: &Value<'h>| {
            let send = Send { message, to: this.value_to_term(to)?, body: body.clone() };
            Ok(Value::Instruction(Some(send.into())))
        };
        if matches!(component, Component::Send | Component::SendAfter) {
            return instruction(self, to);
        }
        let all = self.list_elements(to)?;
        let clauses =
            all.clauses.iter().map(|it| Ok(it.with_element(instruction(self, &it.element)?)));
        Ok(Elements { clauses: clauses.collect::<Result<_, _>>()?, sort: sort.clone(), ..all }
            .into())
    }

    /// Records the send instructions in `value` as sent, and runs their hooks. Returns `value` with
    /// these instructions marked as sent.
    pub(super) fn record_sends(&mut self, value: &Value<'h>) -> Evaluated<'h> {
        Ok(match value {
            _ if self.scope.is_stating => value.clone(),
            Value::Instruction(Some(send)) => {
                let Send { message, to, body } = &**send;
                let sent = self.clause_in_scope(body.clone());
                self.path.effects.bodies.push(sent);
                if let Some(ghost) = self.theory.ghost_index(&Origin::Sent(*message)) {
                    let mut tuples =
                        self.clause_in_scope(Term::sequence(vec![to.clone(), body.clone()]));
                    if let Some(is_sender) = self.theory.senders.get(&ghost) {
                        let here = &self.path.node.location;
                        tuples = tuples
                            .with_guard(&is_sender.substitute(&self.theory.node.location, here));
                    }
                    self.extend_relation(ghost, vec![tuples]);
                }
                self.run_hooks(Cause::Send(*message), &[to.clone().into(), body.clone().into()])?;
                Value::Instruction(None)
            }
            Value::Parts(sort, parts) => Value::Parts(
                sort.clone(),
                parts.iter().map(|it| self.record_sends(it)).collect::<Result<_, _>>()?,
            ),
            Value::Elements(elements) if !elements.sort.is_data() => {
                let mut sent = (**elements).clone();
                for clause in &mut sent.clauses {
                    clause.element =
                        self.under_binder(&clause.variables(), &clause.guard, |this| {
                            this.record_sends(&clause.element)
                        })?;
                }
                sent.into()
            }
            Value::Choice(condition, values) => {
                let yes = self.under_condition(condition, |this| this.record_sends(&values[0]))?;
                let no =
                    self.under_condition(&condition.not(), |this| this.record_sends(&values[1]))?;
                Value::Choice(condition.clone(), [yes, no].into())
            }
            _ => value.clone(),
        })
    }

    /// Runs the `writes` hooks for `cause`, which is a call or a sent message with the arguments
    /// `args`.
    pub(super) fn run_hooks(&mut self, cause: Cause, args: &[Value<'h>]) -> Evaluated<'h, ()> {
        let outline = self.outline;
        for (at, hook) in outline.hooks.iter().enumerate().filter(|(_, hook)| hook.cause == cause) {
            // A hook on a generic function applies to only one choice of types.
            let (params, _) = self.bind_fresh_variables(&hook.params.args, &Env::default())?;
            if params.iter().zip(args).any(|(param, arg)| *param.sort() != arg.sort()) {
                continue;
            }
            // The state class and the message class of a process may both evaluate this call.
            let occasion = [self.values_to_terms(args)?, self.scope.guards.clone()].concat();
            if !self.path.effects.fired.insert((at, occasion)) {
                continue;
            }
            let Outcome { updates, hints } = self.evaluate_hook(hook, args)?;
            for hint in hints {
                // The obligations of a merged branch cannot be undone, so a call splits the path. A
                // message is always an element of a bag, so its hints are proved under their
                // guards.
                if self.scope.is_merging && matches!(cause, Cause::Call(_)) {
                    return Err(Stop::Split);
                }
                self.require_goals("", Goal::per_conjunct(hook.lemma, &hint), &[], &[]);
                self.assume(without_hints(&hint));
            }
            let mut relations: BTreeMap<usize, Vec<Clause>> = BTreeMap::new();
            for Update { ghost, keys, value } in updates {
                let Some(value) = value else {
                    relations.entry(ghost).or_default().push(keys);
                    continue;
                };
                if !keys.generators.is_empty() {
                    self.span = hook.effect.span;
                    return self.reject(
                        "a ghost function gets one value at a time, and not inside a comprehension",
                    );
                }
                if !keys.guard.is_literal(false) {
                    let value = keys
                        .guard
                        .if_then_else(&value, &self.read_ghost(ghost, keys.element.args()));
                    self.path.effects.history[ghost] =
                        self.current_version(ghost).write(keys.element.args(), &value);
                }
            }
            for (ghost, clauses) in relations {
                self.extend_relation(ghost, clauses);
            }
        }
        Ok(())
    }

    /// Evaluates `hook` for `args`, and returns its updates and hints. All updates read the ghost
    /// state as it was before the hook.
    pub(super) fn evaluate_hook(
        &mut self,
        hook: &Hook<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h, Outcome> {
        let mut outcome = Outcome::default();
        let env = self.bind_params(&hook.params, args);
        self.in_stating_mode(|this| this.add_updates(hook.effect, &env, &mut outcome))?;
        let updates = outcome.updates.iter();
        let terms =
            updates.flat_map(|it| [&it.keys.guard, &it.keys.element].into_iter().chain(&it.value));
        let is_foreign = |it: &Term| {
            matches!(it.op(), Op::State(_) | Op::Invariants) || *it.sort() == Sort::event()
        };
        if terms.chain(&outcome.hints).any(|term| term.has_part(&is_foreign)) {
            self.span = hook.effect.span;
            return self.reject("`writes` cannot use `value-at`, `invariants` or events");
        }
        Ok(outcome)
    }

    /// Adds the updates and hints that the hook body `effect` describes to `outcome`. For example,
    /// `c => r x` adds the tuple `x` to the relation `r` under the guard `c`.
    fn add_updates(
        &mut self,
        effect: &'h Expr,
        env: &Env<'h>,
        outcome: &mut Outcome,
    ) -> Evaluated<'h, ()> {
        match &effect.kind {
            _ if let Some([hint, inner]) = self.outline.words.match_call(Word::Have, effect) => {
                let hint = self.evaluate_to_term(hint, env)?;
                outcome.hints.push(self.clause_in_scope(()).forall(&hint));
                self.add_updates(inner, env, outcome)
            }
            ExprKind::Bool(true) => Ok(()),
            ExprKind::Holds(inner) => self.add_updates(inner, env, outcome),
            ExprKind::Logic(Connective::And(_), a, b) => {
                self.add_updates(a, env, outcome)?;
                self.add_updates(b, env, outcome)
            }
            ExprKind::Logic(Connective::Implies, condition, inner) => {
                let condition = self.evaluate_to_term(condition, env)?;
                self.under_condition(&condition, |this| this.add_updates(inner, env, outcome))
            }
            ExprKind::Let(pat, value, inner) => {
                let value = self.evaluate(value, env)?;
                let env = self.bind_pattern(pat, &value, env)?;
                self.add_updates(inner, &env, outcome)
            }
            ExprKind::Quantified(Quantifier::Forall, ids, inner) => {
                let (variables, env) = self.bind_fresh_variables(ids, env)?;
                self.under_binder(&variables, &Term::bool(true), |this| {
                    this.add_updates(inner, &env, outcome)
                })
            }
            _ => {
                let (head, args) = effect.head_and_args();
                let (target, value) = match (&head.kind, &args[..]) {
                    (ExprKind::Builtin(Builtin::Equal), &[target, value]) => (target, Some(value)),
                    _ => (effect, None),
                };
                outcome.updates.push(self.evaluate_update(target, value, env)?);
                Ok(())
            }
        }
    }

    /// Evaluates one write of a hook: `r keys` for a ghost relation, or `f keys = value` for a
    /// ghost function. `target` is the part without `= value`.
    fn evaluate_update(
        &mut self,
        target: &'h Expr,
        value: Option<&'h Expr>,
        env: &Env<'h>,
    ) -> Evaluated<'h, Update> {
        let (head, keys) = target.head_and_args();
        let is_ghost = |id: DefId| {
            self.outline
                .words
                .match_call::<1>(Word::Ghost, self.hir[id].body.strip_lambdas().0)
                .is_some()
        };
        let ghost = match head.kind {
            ExprKind::Global(id, _) if is_ghost(id) => Some(self.declared_ghost(id)?),
            _ => None,
        };
        let fits = |at: &usize| {
            let ghost = &self.theory.ghosts[*at];
            ghost.is_relation() == value.is_none() && ghost.keys.len() == keys.len()
        };
        let Some(ghost) = ghost.filter(fits) else {
            self.span = target.span;
            return self.reject(
                "expected a ghost relation with its keys, or a ghost function in front of `=`",
            );
        };
        let keys = keys
            .into_iter()
            .map(|key| self.evaluate_to_term(key, env))
            .collect::<Result<_, _>>()?;
        let value = value.map(|value| self.evaluate_to_term(value, env)).transpose()?;
        Ok(Update { ghost, keys: self.clause_in_scope(Term::sequence(keys)), value })
    }

    /// Returns the ghost variables that a call of `function` may change, not counting the hooks on
    /// that call itself.
    pub(super) fn definition_footprint(&mut self, function: DefId) -> BTreeSet<usize> {
        if let Some(known) = self.footprints.get(&function) {
            return known.clone();
        }
        let footprint = self.expression_footprint(&self.hir[function].body);
        self.footprints.insert(function, footprint.clone());
        footprint
    }

    /// Returns the ghost variables that the function value `function` may change, directly or
    /// through the functions that it has captured.
    pub(super) fn closure_footprint(&mut self, function: &Value<'h>) -> BTreeSet<usize> {
        let (mut footprint, inner) = match function {
            Value::Choice(_, functions) => (BTreeSet::new(), functions.to_vec()),
            Value::Function(function) => match &**function {
                Function::Partial { head, args, .. } => {
                    (self.expression_footprint(head), args.clone())
                }
                Function::Lambda { pat, body, env } => {
                    let mut free = body.free_variables();
                    pat.for_each_variable(&mut |id| _ = free.remove(&id));
                    let captured = free.into_iter().map(|id| match env.get(id) {
                        Binding::Value(value) => value.clone(),
                        Binding::Generic(body, env) => {
                            Function::Lambda { pat, body, env: env.clone() }.into()
                        }
                    });
                    (self.expression_footprint(body), captured.collect())
                }
            },
            _ => return BTreeSet::new(),
        };
        for function in &inner {
            footprint.append(&mut self.closure_footprint(function));
        }
        footprint
    }

    /// Returns the ghost variables that evaluating `expr` may change.
    pub(super) fn expression_footprint(&mut self, expr: &'h Expr) -> BTreeSet<usize> {
        let hir = self.hir;
        let mut causes = Vec::new();
        let mut footprint = BTreeSet::new();
        each_outside_states(hir, expr, &mut |part| match &part.kind {
            ExprKind::Global(id, _) => causes.push(Cause::Call(*id)),
            ExprKind::Component(_, Component::Base | Component::Verify) => {}
            ExprKind::Component(id, _) => {
                causes.push(Cause::Send(*id));
                footprint.extend(self.theory.ghost_index(&Origin::Sent(*id)));
            }
            ExprKind::Constant(id, _) if hir[*id].library && hir[*id].name == "sign" => {
                // Inside a generic function, `sign` may sign a value of any sort.
                let signed =
                    self.sorts.translate_type(self.result_type(part.ty, 2), &BTreeMap::new()).ok();
                for (at, ghost) in self.theory.ghosts.iter().enumerate() {
                    if let Origin::Signed(own) = &ghost.origin
                        && signed.as_ref().is_none_or(|it| it == own)
                    {
                        footprint.insert(at);
                    }
                }
            }
            _ => {}
        });
        for (hook, written) in self.outline.hooks.iter().zip(&self.written) {
            if causes.contains(&hook.cause) {
                footprint.extend(written);
            }
        }
        footprint
    }
}
