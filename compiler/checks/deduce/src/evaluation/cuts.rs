//! Cut points: the points inside a step at which all invariants hold.
//!
//! A cut point divides a step into smaller steps. Before it, the path has to prove the invariants
//! for the state that it has reached. After it, the path assumes only the invariants, for ghost
//! state that may have grown.

use std::collections::BTreeSet;

use evc_hir::Expr;

use super::{Evaluated, Evaluator, Stop};
use crate::obligation::Goal;
use crate::outline::{Contract, Form, Params};
use crate::sequent::{Sequent, without_hints};
use crate::sort::Sort;
use crate::term::{Op, Term};
use crate::theory::{Node, World, is_byzantine};
use crate::value::{Binding, Env, Value};

/// A precondition, a postcondition, or the invariant of a loop.
pub(super) struct Condition {
    /// The location and the state that the condition passes to `invariants`, if it uses
    /// `invariants`.
    pub(super) process: Option<Process>,
    /// The other conjuncts of the condition.
    pub(super) rest: Term,
}

pub(super) struct Process {
    pub(super) location: Term,
    machine: usize,
    state: Term,
}

impl<'h> Evaluator<'h> {
    /// Returns an environment that binds the `params` of a contract or a hook to `args` and to the
    /// current location.
    pub(super) fn bind_params(&self, params: &Params, args: &[Value<'h>]) -> Env<'h> {
        let location = params.location.map(|id| (id, self.path.node.location.clone().into()));
        let bindings = params.args.iter().copied().zip(args.iter().cloned()).chain(location);
        bindings
            .fold(Env::default(), |env, (id, value)| env.with_binding(id, Binding::Value(value)))
    }

    /// Evaluates `expr`, a precondition, postcondition or loop invariant of `contract`, applied to
    /// `args`. Separates its `invariants` conjunct from the rest.
    pub(super) fn evaluate_condition(
        &mut self,
        contract: &Contract<'h>,
        expr: &'h Expr,
        params: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h, Condition> {
        let formula = self.in_stating_mode(|this| {
            let predicate = this.evaluate(expr, params)?;
            let holds = this.apply_all(&predicate, args)?;
            this.value_to_term(&holds)
        })?;
        let (cuts, rest): (Vec<Term>, _) =
            formula.operands(&Op::And).iter().cloned().partition(|it| *it.op() == Op::Invariants);
        let rest = Term::all(rest);
        let outer = std::mem::replace(&mut self.span, expr.span);
        if cuts.len() != usize::from(contract.is_cut)
            || rest.has_part(&|it| *it.op() == Op::Invariants)
        {
            return self
                .reject("expected `invariants` once, as a conjunct, both before and after a call");
        }
        if rest.has_part(&|it| matches!(it.op(), Op::State(_)) || *it.sort() == Sort::event()) {
            return self.reject(
                "a contract cannot use `value-at` or events: it has the state as an argument",
            );
        }
        let mut process = None;
        if let Some([location, state]) = cuts.first().map(Term::args) {
            let Some(machine) = self.machine_with_sort(state.sort()) else {
                return self.reject(
                    "expected a state whose type belongs to exactly one of the processes that \
                     lemmas read with `value-at`",
                );
            };
            process = Some(Process { location: location.clone(), machine, state: state.clone() });
        }
        self.span = outer;
        Ok(Condition { process, rest })
    }

    /// Evaluates the precondition of `contract`, which is `true` if it has none. A cut point must
    /// have one.
    pub(super) fn evaluate_precondition(
        &mut self,
        contract: &Contract<'h>,
        params: &Env<'h>,
    ) -> Evaluated<'h, Condition> {
        match contract.requires {
            Some(requires) => self.evaluate_condition(contract, requires, params, &[]),
            None if contract.is_cut => {
                self.span = contract.ensures.span;
                self.reject("expected `invariants` also before the call, in front of `=>`")
            }
            None => Ok(Condition { process: None, rest: Term::bool(true) }),
        }
    }

    /// Returns the formula that a call with `args` and `result` satisfies `contract`: the
    /// precondition implies the postcondition. The contract must not be a cut point.
    pub(super) fn contract_formula(
        &mut self,
        contract: &Contract<'h>,
        args: &[Value<'h>],
        result: &Value<'h>,
    ) -> Evaluated<'h, Term> {
        let params = self.bind_params(&contract.params, args);
        let requires = self.evaluate_precondition(contract, &params)?.rest;
        let ensures = self.evaluate_condition(
            contract,
            contract.ensures,
            &params,
            std::slice::from_ref(result),
        )?;
        Ok(without_hints(&requires.implies(&ensures.rest)))
    }

    /// Evaluates a call of a function whose `contract` is a cut point. Requires the precondition,
    /// forgets the ghost state that the function may change, and returns an unknown result that
    /// satisfies the postcondition.
    pub(super) fn call_at_cut(
        &mut self,
        lemma: usize,
        contract: &Contract<'h>,
        args: &[Value<'h>],
        sort: &Sort,
    ) -> Evaluated<'h> {
        if self.scope.is_merging {
            return Err(Stop::Split);
        }
        if self.path.contract.is_some() {
            return self.reject(
                "this function uses `invariants`, so the contract of its caller needs that too",
            );
        }
        let params = self.bind_params(&contract.params, args);
        self.record_signed();
        let condition = self.evaluate_precondition(contract, &params)?;
        let name = &self.hir[contract.function.id].name;
        self.establish_condition(&format!(", before the call of `{name}`"), lemma, &condition);
        let footprint = self.definition_footprint(contract.function.id);
        self.havoc_ghosts(&footprint);
        let result = self.unknown_value("result", sort)?;
        self.assume_authentic(&result);
        let condition = self.evaluate_condition(
            contract,
            contract.ensures,
            &params,
            std::slice::from_ref(&result),
        )?;
        self.assume_condition(&condition);
        Ok(result)
    }

    /// Adds the obligation to prove `condition` for the lemma with index `lemma`, and then assumes
    /// the condition.
    pub(super) fn establish_condition(&mut self, place: &str, lemma: usize, condition: &Condition) {
        let mut goals = Goal::per_conjunct(lemma, &condition.rest);
        if let Some(Process { location, machine, state }) = &condition.process {
            goals.extend(Goal::per_conjunct(lemma, &location.equals(&self.path.node.location)));
            self.path.node.states[*machine] = state.clone();
            self.require_invariants(place, goals);
        } else {
            self.require_goals(place, goals, &[], &[]);
        }
        self.assume(without_hints(&condition.rest));
    }

    /// Assumes `condition`, so that the path continues from an arbitrary state in which it holds.
    pub(super) fn assume_condition(&mut self, condition: &Condition) {
        if let Some(Process { machine, state, .. }) = &condition.process {
            self.path.node.states[*machine] = state.clone();
            self.assume_invariants();
        }
        self.assume(without_hints(&condition.rest));
    }

    /// Assumes all invariants for the current ghost state and node, which become the new base of
    /// the path.
    pub(super) fn assume_invariants(&mut self) {
        let history = self.path.effects.history.clone();
        self.path.base = World { history, nodes: vec![self.path.node.clone()] };
    }

    /// Adds obligations for all invariants at the current ghost state and node, and for the goals
    /// in `more`. The invariants of every other node must also survive the change of the ghost
    /// state.
    pub(super) fn require_invariants(&mut self, place: &str, mut more: Vec<Goal>) {
        let base =
            self.path.base.nodes.first().cloned().expect("a step begins with the invariants");
        let mut goals = self.preservation_goals(&base, &self.path.node, true);
        goals.append(&mut more);
        let mut facts = self.counterpart_hints();
        self.require_goals(place, goals, &[], &facts);

        let other = self.any_node("other");
        let goals = self.preservation_goals(&other, &other, false);
        facts.push(other.location.equals(&base.location).not());
        if self.outline.has_liars {
            facts.push(is_byzantine(&other.location).not());
        }
        self.require_goals(&format!("{place}, for another node"), goals, &[other], &facts);
    }

    /// Returns hints that make the solver consider each call of a hidden function for both the base
    /// and the current ghost state. Lemmas are about the base, but goals are about the current
    /// state.
    fn counterpart_hints(&self) -> Vec<Term> {
        let histories = [&self.path.base.history, &self.path.effects.history];
        let substitutions = histories.map(|history| self.theory.lemma_substitution(history, None));
        let mut hints = Vec::new();
        for (atom, variables) in &self.atoms {
            let [old, new] = substitutions.each_ref().map(|substitution| substitution.apply(atom));
            if old != new {
                let shown = [&old, &new].map(|atom| Term::predicate(Op::Using, &[atom]));
                hints.push(Term::forall_with_triggers(
                    variables,
                    &[&[&old], &[&new]],
                    &Term::all(shown),
                ));
            }
        }
        hints
    }

    /// Returns the goals that the invariants are preserved when the ghost state changes from the
    /// base to its current value, and a node changes from `before` to `after`. Unless `is_all` is
    /// set, only the invariants about nodes are included.
    fn preservation_goals(&self, before: &Node, after: &Node, is_all: bool) -> Vec<Goal> {
        let before = self.theory.lemma_substitution(&self.path.base.history, Some(before));
        let after = self.theory.lemma_substitution(&self.path.effects.history, Some(after));
        let mut goals = Vec::new();
        for (lemma, parts) in self.theory.parts.iter().enumerate() {
            if !matches!(self.outline.lemmas[lemma].form, Form::Invariant(_)) {
                continue;
            }
            for (at, part) in parts.iter().enumerate() {
                if (is_all || part.is_about_node)
                    && before.differs_from(&after, &part.statement)
                    && let Some(sequent) = Sequent::preserving(&part.formula, &before, &after)
                {
                    goals.push(Goal { lemma, conjunct: (parts.len() > 1).then_some(at), sequent });
                }
            }
        }
        goals
    }

    /// Returns a node with an unknown location and unknown states, whose constants are named after
    /// `name`.
    pub(super) fn any_node(&self, name: &str) -> Node {
        let state = |(at, state): (usize, &Term)| {
            Term::function(&format!("{name}_state #{at}"), Vec::new(), state.sort())
        };
        let states = self.theory.node.states.iter().enumerate().map(state).collect();
        Node { location: Term::function(name, Vec::new(), &Sort::loc()), states }
    }

    /// Replaces `ghosts` by unknown later versions. The only assumption is that relations keep
    /// their tuples.
    pub(super) fn havoc_ghosts(&mut self, ghosts: &BTreeSet<usize>) {
        for &at in ghosts {
            let old = self.current_version(at);
            let new = self.new_version(at);
            if self.theory.ghosts[at].is_relation() {
                self.assume(self.theory.ghosts[at].growth_fact(&old, &new));
            }
            self.path.effects.history[at] = new;
        }
    }

    /// Checks that only the ghost variables in `footprint` have changed since the versions in
    /// `earlier`. A function that is passed in as a value can write more than the source of its
    /// caller shows.
    pub(super) fn check_footprint(
        &self,
        earlier: &[Term],
        footprint: &BTreeSet<usize>,
    ) -> Evaluated<'h, ()> {
        let history = &self.path.effects.history;
        match (0..history.len()).find(|at| history[*at] != earlier[*at] && !footprint.contains(at))
        {
            Some(at) => self.reject(format!(
                "this code changes `{}` through a value from outside: write that part in place",
                self.theory.ghosts[at].name
            )),
            None => Ok(()),
        }
    }
}
