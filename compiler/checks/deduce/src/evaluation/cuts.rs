//! Cuts: the places inside a step at which all invariants hold.
//!
//! A cut divides a step into smaller ones. Before it, the path shows the invariants for the state
//! that it has reached. After it, the path knows only the invariants, for a history that has grown.

use std::collections::BTreeSet;

use evc_hir::Expr;

use super::{Evaluated, Evaluator, Stop};
use crate::obligation::Goal;
use crate::outline::{Contract, Form, Params};
use crate::sequent::{Sequent, without_hints};
use crate::sort::Sort;
use crate::term::{Op, Term};
use crate::theory::{Node, World, lies};
use crate::value::{Binding, Env, Value};

/// A precondition, a postcondition, or the invariant of a loop.
pub(super) struct Condition {
    /// The arguments of `invariants`, if it has that.
    pub(super) process: Option<Process>,
    /// Its other conjuncts.
    pub(super) rest: Term,
}

pub(super) struct Process {
    pub(super) location: Term,
    machine: usize,
    state: Term,
}

impl<'h> Evaluator<'h> {
    /// The environment of a contract or a hook, for a call with some arguments.
    pub(super) fn with_params(&self, params: &Params, args: &[Value<'h>]) -> Env<'h> {
        let location = params.location.map(|id| (id, self.path.node.location.clone().into()));
        let bindings = params.args.iter().copied().zip(args.iter().cloned()).chain(location);
        bindings.fold(Env::default(), |env, (id, value)| env.with(id, Binding::Value(value)))
    }

    /// Evaluates a part of a contract, which may be a function of further arguments.
    pub(super) fn condition(
        &mut self,
        contract: &Contract<'h>,
        expr: &'h Expr,
        params: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h, Condition> {
        let formula = self.stating(|this| {
            let predicate = this.value(expr, params)?;
            let holds = this.apply_all(&predicate, args)?;
            this.packed(&holds)
        })?;
        let (cuts, rest): (Vec<Term>, _) =
            formula.operands(&Op::And).iter().cloned().partition(|it| *it.op() == Op::Invariants);
        let rest = Term::all(rest);
        let outer = std::mem::replace(&mut self.span, expr.span);
        if cuts.len() != usize::from(contract.is_cut)
            || rest.has_part(&|it| *it.op() == Op::Invariants)
        {
            return self
                .refuse("expected `invariants` once, as a conjunct, both before and after a call");
        }
        if rest.has_part(&|it| matches!(it.op(), Op::State(_)) || *it.sort() == Sort::event()) {
            return self.refuse(
                "a contract cannot use `value-at` or events: it has the state as an argument",
            );
        }
        let mut process = None;
        if let Some([location, state]) = cuts.first().map(Term::args) {
            let Some(machine) = self.machine_with(state.sort()) else {
                return self.refuse(
                    "expected the state of exactly one process that a lemma has after `value-at`",
                );
            };
            process = Some(Process { location: location.clone(), machine, state: state.clone() });
        }
        self.span = outer;
        Ok(Condition { process, rest })
    }

    pub(super) fn precondition(
        &mut self,
        contract: &Contract<'h>,
        params: &Env<'h>,
    ) -> Evaluated<'h, Condition> {
        match contract.requires {
            Some(requires) => self.condition(contract, requires, params, &[]),
            None if contract.is_cut => {
                self.span = contract.ensures.span;
                self.refuse("expected `invariants` also before the call, in front of `=>`")
            }
            None => Ok(Condition { process: None, rest: Term::bool(true) }),
        }
    }

    /// The formula that a call meets a contract that is no cut.
    pub(super) fn promise(
        &mut self,
        contract: &Contract<'h>,
        args: &[Value<'h>],
        result: &Value<'h>,
    ) -> Evaluated<'h, Term> {
        let params = self.with_params(&contract.params, args);
        let requires = self.precondition(contract, &params)?.rest;
        let ensures =
            self.condition(contract, contract.ensures, &params, std::slice::from_ref(result))?;
        Ok(without_hints(&requires.implies(&ensures.rest)))
    }

    /// The result of a call of a function whose contract is a cut.
    pub(super) fn cut(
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
            return self.refuse(
                "this function uses `invariants`, so the contract of its caller needs that too",
            );
        }
        let params = self.with_params(&contract.params, args);
        self.record_signed();
        let condition = self.precondition(contract, &params)?;
        let name = &self.hir[contract.function.id].name;
        self.establish(&format!(", before the call of `{name}`"), lemma, &condition);
        let footprint = self.footprint(contract.function.id);
        self.forget(&footprint);
        let result = self.unknown_value("result", sort)?;
        self.assume_authentic(&result);
        let condition =
            self.condition(contract, contract.ensures, &params, std::slice::from_ref(&result))?;
        self.resume(&condition);
        Ok(result)
    }

    /// Requires a condition of the lemma with an index, and then assumes it.
    pub(super) fn establish(&mut self, place: &str, lemma: usize, condition: &Condition) {
        let mut goals = Goal::each(lemma, &condition.rest);
        if let Some(Process { location, machine, state }) = &condition.process {
            goals.extend(Goal::each(lemma, &location.equals(&self.path.node.location)));
            self.path.node.states[*machine] = state.clone();
            self.keep_invariants(place, goals);
        } else {
            self.require(place, goals, &[], &[]);
        }
        self.assume(without_hints(&condition.rest));
    }

    /// Goes on from any place at which a condition holds.
    pub(super) fn resume(&mut self, condition: &Condition) {
        if let Some(Process { machine, state, .. }) = &condition.process {
            self.path.node.states[*machine] = state.clone();
            self.rebase();
        }
        self.assume(without_hints(&condition.rest));
    }

    /// Takes all invariants for granted, for the current history and node.
    pub(super) fn rebase(&mut self) {
        let history = self.path.effects.history.clone();
        self.path.base = World { history, nodes: vec![self.path.node.clone()] };
    }

    /// Requires all invariants for the current history and node, and further goals. The invariants
    /// of each other node have to survive the change of the history.
    pub(super) fn keep_invariants(&mut self, place: &str, mut more: Vec<Goal>) {
        let base =
            self.path.base.nodes.first().cloned().expect("a step begins with the invariants");
        let mut goals = self.preserved(&base, &self.path.node, true);
        goals.append(&mut more);
        let mut facts = self.counterparts();
        self.require(place, goals, &[], &facts);

        let other = self.any_node("other");
        let goals = self.preserved(&other, &other, false);
        facts.push(other.location.equals(&base.location).not());
        if self.outline.has_liars {
            facts.push(lies(&other.location).not());
        }
        self.require(&format!("{place}, for another node"), goals, &[other], &facts);
    }

    /// The hints that show the solver each call of a hidden function both for the history of the
    /// base and for the current one. Lemmas are about the first, and goals about the second.
    fn counterparts(&self) -> Vec<Term> {
        let histories = [&self.path.base.history, &self.path.effects.history];
        let substitutions = histories.map(|history| self.theory.substitution(history, None));
        let mut hints = Vec::new();
        for (atom, variables) in &self.atoms {
            let [old, new] = substitutions.each_ref().map(|substitution| substitution.apply(atom));
            if old != new {
                let shown = [&old, &new].map(|atom| Term::predicate(Op::Using, &[atom]));
                hints.push(Term::triggered(variables, &[&[&old], &[&new]], &Term::all(shown)));
            }
        }
        hints
    }

    /// The goals that the invariants survive a change from the base to the current history, while a
    /// node changes from `before` to `after`. Without `is_all`, only those about nodes.
    fn preserved(&self, before: &Node, after: &Node, is_all: bool) -> Vec<Goal> {
        let before = self.theory.substitution(&self.path.base.history, Some(before));
        let after = self.theory.substitution(&self.path.effects.history, Some(after));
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

    /// A node with an unknown location and unknown states.
    pub(super) fn any_node(&self, name: &str) -> Node {
        let state = |(at, state): (usize, &Term)| {
            Term::function(&format!("{name}_state #{at}"), Vec::new(), state.sort())
        };
        let states = self.theory.node.states.iter().enumerate().map(state).collect();
        Node { location: Term::function(name, Vec::new(), &Sort::loc()), states }
    }

    /// Replaces some ghosts by later versions, of which nothing else is known.
    pub(super) fn forget(&mut self, ghosts: &BTreeSet<usize>) {
        for &at in ghosts {
            let old = self.version(at);
            let new = self.new_version(at);
            if self.theory.ghosts[at].is_relation() {
                self.assume(self.theory.ghosts[at].growth(&old, &new));
            }
            self.path.effects.history[at] = new;
        }
    }

    /// Checks that only some ghosts have changed since an earlier history. A function that a value
    /// brings along can write more than the text of its caller shows.
    pub(super) fn check_footprint(
        &self,
        earlier: &[Term],
        footprint: &BTreeSet<usize>,
    ) -> Evaluated<'h, ()> {
        let history = &self.path.effects.history;
        match (0..history.len()).find(|at| history[*at] != earlier[*at] && !footprint.contains(at))
        {
            Some(at) => self.refuse(format!(
                "this code changes `{}` through a value from outside: write that part in place",
                self.theory.ghosts[at].name
            )),
            None => Ok(()),
        }
    }
}
