//! The changes of the history: by messages, and by the hooks of the proof.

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

/// New tuples of a relation, or a new value of a function.
pub(crate) struct Update {
    pub(crate) ghost: usize,
    /// The keys, as a sequence.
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
    /// The current version of a ghost.
    pub(super) fn version(&self, ghost: usize) -> Term {
        self.path.effects.history.get(ghost).unwrap_or(&self.theory.ghosts[ghost].variable).clone()
    }

    pub(super) fn new_version(&mut self, ghost: usize) -> Term {
        self.unknowns += 1;
        let name = format!("version {}", self.unknowns);
        Term::function(&name, Vec::new(), self.theory.ghosts[ghost].variable.sort())
    }

    pub(super) fn read(&self, ghost: usize, keys: &[Term]) -> Term {
        self.version(ghost).read(keys, &self.theory.ghosts[ghost].value)
    }

    /// Adds tuples to a relation.
    pub(super) fn extend(&mut self, ghost: usize, clauses: Vec<Clause>) {
        let clauses: Vec<Clause> =
            clauses.into_iter().filter(|it| !it.guard.is(false)).map(Clause::solved).collect();
        if clauses.is_empty() {
            return;
        }
        let old = self.version(ghost);
        let new = self.new_version(ghost);
        for fact in self.theory.ghosts[ghost].extension(&old, &new, &clauses) {
            self.assume(fact);
        }
        self.path.effects.history[ghost] = new;
    }

    /// The result of `m'send` and its relatives. A delay makes no difference: any message may be
    /// late.
    pub(super) fn instructions(
        &mut self,
        message: MessageId,
        component: Component,
        sort: &Sort,
        args: &[Value<'h>],
    ) -> Evaluated<'h> {
        let [.., to, body] = args else { panic!("a message has a destination and a body") };
        let body = self.packed(body)?;
        let instruction = |this: &mut Self, to: &Value<'h>| {
            let send = Send { message, to: this.packed(to)?, body: body.clone() };
            Ok(Value::Instruction(Some(send.into())))
        };
        if matches!(component, Component::Send | Component::SendAfter) {
            return instruction(self, to);
        }
        let all = self.elements(to)?;
        let clauses =
            all.clauses.iter().map(|it| Ok(it.with_element(instruction(self, &it.element)?)));
        Ok(Elements { clauses: clauses.collect::<Result<_, _>>()?, sort: sort.clone(), ..all }
            .into())
    }

    /// Records the instructions in a value as sent. Returns the value with the marks for that.
    pub(super) fn send(&mut self, value: &Value<'h>) -> Evaluated<'h> {
        Ok(match value {
            _ if self.scope.is_stating => value.clone(),
            Value::Instruction(Some(send)) => {
                let Send { message, to, body } = &**send;
                let sent = self.whenever(body.clone());
                self.path.effects.bodies.push(sent);
                if let Some(ghost) = self.theory.ghost(&Origin::Sent(*message)) {
                    let mut tuples = self.whenever(Term::sequence(vec![to.clone(), body.clone()]));
                    if let Some(is_sender) = self.theory.senders.get(&ghost) {
                        let here = &self.path.node.location;
                        tuples = tuples.guarded(&is_sender.with(&self.theory.node.location, here));
                    }
                    self.extend(ghost, vec![tuples]);
                }
                self.fire(Cause::Send(*message), &[to.clone().into(), body.clone().into()])?;
                Value::Instruction(None)
            }
            Value::Parts(sort, parts) => Value::Parts(
                sort.clone(),
                parts.iter().map(|it| self.send(it)).collect::<Result<_, _>>()?,
            ),
            Value::Elements(elements) if !elements.sort.is_data() => {
                let mut sent = (**elements).clone();
                for clause in &mut sent.clauses {
                    clause.element = self.within(&clause.variables(), &clause.guard, |this| {
                        this.send(&clause.element)
                    })?;
                }
                sent.into()
            }
            Value::Choice(condition, values) => {
                let yes = self.provided(condition, |this| this.send(&values[0]))?;
                let no = self.provided(&condition.not(), |this| this.send(&values[1]))?;
                Value::Choice(condition.clone(), [yes, no].into())
            }
            _ => value.clone(),
        })
    }

    /// Runs the hooks for a call or a message.
    pub(super) fn fire(&mut self, cause: Cause, args: &[Value<'h>]) -> Evaluated<'h, ()> {
        let outline = self.outline;
        for (at, hook) in outline.hooks.iter().enumerate().filter(|(_, hook)| hook.cause == cause) {
            // A hook on a generic function is about one choice of types.
            let (params, _) = self.variables(&hook.params.args, &Env::default())?;
            if params.iter().zip(args).any(|(param, arg)| *param.sort() != arg.sort()) {
                continue;
            }
            // The state and the messages of a process may each compute the same call.
            let occasion = [self.all_packed(args)?, self.scope.guards.clone()].concat();
            if !self.path.effects.fired.insert((at, occasion)) {
                continue;
            }
            let Outcome { updates, hints } = self.updates(hook, args)?;
            for hint in hints {
                // The obligations of a branch cannot be taken back. A message is always an element
                // of a bag, so its hints are proved under their guards.
                if self.scope.is_merging && matches!(cause, Cause::Call(_)) {
                    return Err(Stop::Split);
                }
                self.require("", Goal::each(hook.lemma, &hint), &[], &[]);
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
                    return self.refuse(
                        "a ghost function gets one value at a time, and not inside a comprehension",
                    );
                }
                if !keys.guard.is(false) {
                    let value = keys.guard.choose(&value, &self.read(ghost, keys.element.args()));
                    self.path.effects.history[ghost] =
                        self.version(ghost).write(keys.element.args(), &value);
                }
            }
            for (ghost, clauses) in relations {
                self.extend(ghost, clauses);
            }
        }
        Ok(())
    }

    /// The updates of a hook. All of them read the history as it is before the hook.
    pub(super) fn updates(
        &mut self,
        hook: &Hook<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h, Outcome> {
        let mut outcome = Outcome::default();
        let env = self.with_params(&hook.params, args);
        self.stating(|this| this.add_updates(hook.effect, &env, &mut outcome))?;
        let updates = outcome.updates.iter();
        let terms =
            updates.flat_map(|it| [&it.keys.guard, &it.keys.element].into_iter().chain(&it.value));
        let is_foreign = |it: &Term| {
            matches!(it.op(), Op::State(_) | Op::Invariants) || *it.sort() == Sort::event()
        };
        if terms.chain(&outcome.hints).any(|term| term.has_part(&is_foreign)) {
            self.span = hook.effect.span;
            return self.refuse("`writes` cannot use `value-at`, `invariants` or events");
        }
        Ok(outcome)
    }

    fn add_updates(
        &mut self,
        effect: &'h Expr,
        env: &Env<'h>,
        outcome: &mut Outcome,
    ) -> Evaluated<'h, ()> {
        match &effect.kind {
            _ if let Some([hint, inner]) = self.outline.words.applied(Word::Have, effect) => {
                let hint = self.term(hint, env)?;
                outcome.hints.push(self.whenever(()).forall(&hint));
                self.add_updates(inner, env, outcome)
            }
            ExprKind::Bool(true) => Ok(()),
            ExprKind::Holds(inner) => self.add_updates(inner, env, outcome),
            ExprKind::Logic(Connective::And(_), a, b) => {
                self.add_updates(a, env, outcome)?;
                self.add_updates(b, env, outcome)
            }
            ExprKind::Logic(Connective::Implies, condition, inner) => {
                let condition = self.term(condition, env)?;
                self.provided(&condition, |this| this.add_updates(inner, env, outcome))
            }
            ExprKind::Let(pat, value, inner) => {
                let value = self.value(value, env)?;
                let env = self.bind(pat, &value, env)?;
                self.add_updates(inner, &env, outcome)
            }
            ExprKind::Quantified(Quantifier::Forall, ids, inner) => {
                let (variables, env) = self.variables(ids, env)?;
                self.within(&variables, &Term::bool(true), |this| {
                    this.add_updates(inner, &env, outcome)
                })
            }
            _ => {
                let (head, args) = effect.spine();
                let (target, value) = match (&head.kind, &args[..]) {
                    (ExprKind::Builtin(Builtin::Equal), &[target, value]) => (target, Some(value)),
                    _ => (effect, None),
                };
                outcome.updates.push(self.update(target, value, env)?);
                Ok(())
            }
        }
    }

    fn update(
        &mut self,
        target: &'h Expr,
        value: Option<&'h Expr>,
        env: &Env<'h>,
    ) -> Evaluated<'h, Update> {
        let (head, keys) = target.spine();
        let is_ghost = |id: DefId| {
            self.outline
                .words
                .applied::<1>(Word::Ghost, self.hir[id].body.under_lambdas().0)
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
            return self.refuse(
                "expected a ghost relation with its keys, or a ghost function in front of `=`",
            );
        };
        let keys = keys.into_iter().map(|key| self.term(key, env)).collect::<Result<_, _>>()?;
        let value = value.map(|value| self.term(value, env)).transpose()?;
        Ok(Update { ghost, keys: self.whenever(Term::sequence(keys)), value })
    }

    /// The ghosts that a call of a function may change, apart from the hooks of that call.
    pub(super) fn footprint(&mut self, function: DefId) -> BTreeSet<usize> {
        if let Some(known) = self.footprints.get(&function) {
            return known.clone();
        }
        let footprint = self.footprint_in(&self.hir[function].body);
        self.footprints.insert(function, footprint.clone());
        footprint
    }

    /// The ghosts that a function may change, with the functions that it has captured.
    pub(super) fn footprint_of(&mut self, function: &Value<'h>) -> BTreeSet<usize> {
        let (mut footprint, inner) = match function {
            Value::Choice(_, functions) => (BTreeSet::new(), functions.to_vec()),
            Value::Function(function) => match &**function {
                Function::Partial { head, args, .. } => (self.footprint_in(head), args.clone()),
                Function::Lambda { pat, body, env } => {
                    let mut free = body.free_variables();
                    pat.each_variable(&mut |id| _ = free.remove(&id));
                    let captured = free.into_iter().map(|id| match env.get(id) {
                        Binding::Value(value) => value.clone(),
                        Binding::Generic(body, env) => {
                            Function::Lambda { pat, body, env: env.clone() }.into()
                        }
                    });
                    (self.footprint_in(body), captured.collect())
                }
            },
            _ => return BTreeSet::new(),
        };
        for function in &inner {
            footprint.append(&mut self.footprint_of(function));
        }
        footprint
    }

    /// The ghosts that the evaluation of an expression may change.
    pub(super) fn footprint_in(&mut self, expr: &'h Expr) -> BTreeSet<usize> {
        let hir = self.hir;
        let mut causes = Vec::new();
        let mut footprint = BTreeSet::new();
        each_outside_states(hir, expr, &mut |part| match &part.kind {
            ExprKind::Global(id, _) => causes.push(Cause::Call(*id)),
            ExprKind::Component(_, Component::Base | Component::Verify) => {}
            ExprKind::Component(id, _) => {
                causes.push(Cause::Send(*id));
                footprint.extend(self.theory.ghost(&Origin::Sent(*id)));
            }
            ExprKind::Constant(id, _) if hir[*id].library && hir[*id].name == "sign" => {
                // In a generic function, it may sign anything.
                let signed = self.sorts.of(self.result_type(part.ty, 2), &BTreeMap::new()).ok();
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
