//! Paths through a handler.
//!
//! The two branches of a conditional are merged into one value if possible. Otherwise the current
//! path takes one branch, and a later path starts from the beginning and takes the other.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_base::Span;
use evc_hir::ty::TyId;
use evc_hir::{DefId, Expr, MessageId};

use super::{Evaluated, Evaluator, Stop};
use crate::obligation::{Goal, Obligation};
use crate::outline::refusal;
use crate::sort::Sort;
use crate::term::{Clause, Generator, Op, Term};
use crate::theory::{Node, World};
use crate::types::Generics;
use crate::value::{Elements, Env, Value};

/// The maximum number of paths through one handler or function.
const PATHS_MAX: usize = 2000;

/// The binders and the undecided conditions around an expression.
#[derive(Clone, Default)]
pub(super) struct Scope {
    pub(super) is_stating: bool,
    /// Whether the expression is inside a branch that is merged, or inside a binder.
    pub(super) is_merging: bool,
    pub(super) variables: Vec<Term>,
    pub(super) guards: Vec<Term>,
}

/// The effects of a path so far. They are rolled back if the merging of two branches fails.
#[derive(Clone, Default)]
pub(super) struct Effects {
    pub(super) facts: Vec<Term>,
    /// The current version of each ghost variable. It is empty while lemmas are translated, since
    /// these are about all versions.
    pub(super) history: Vec<Term>,
    /// The values that the path has signed but not yet recorded in the ghost state.
    pub(super) signed: Vec<Clause>,
    /// Whether an unknown value may contain one of the values in `signed`.
    pub(super) may_hide_signed: bool,
    /// The bodies of the messages that were sent.
    pub(super) bodies: Vec<Clause>,
    /// The indices of the hooks that have run, with their arguments and guards.
    pub(super) fired: BTreeSet<(usize, Vec<Term>)>,
    /// The calls of recursive functions that send or sign, if a test follows them.
    #[cfg(test)]
    pub(super) calls: Vec<Clause>,
}

/// The state of one path.
pub(super) struct Path<'h> {
    /// The description of the proof unit, for reports.
    pub(super) unit: String,
    /// The indices of the lemmas that hold in `base`.
    pub(super) premises: Rc<[usize]>,
    /// The index of the contract that is being proved, unless that contract is a cut point.
    pub(super) contract: Option<usize>,
    /// The decisions to replay: those shared with an earlier path, and then the first that differs.
    plan: Vec<bool>,
    /// The decisions so far, each with the source location of its condition if it has one.
    decisions: Vec<(Option<Span>, bool)>,
    /// The decisions to replay for each path that branches off this one and is still to be
    /// explored.
    branches: Vec<Vec<bool>>,
    known: BTreeMap<Term, bool>,
    pub(super) effects: Effects,
    /// The ghost state and nodes at the last point where all invariants were known to hold.
    pub(super) base: World,
    /// The node that takes the step, with its latest states.
    pub(super) node: Node,
    pub(super) event: Event,
    /// A cache of handler results, with their arguments. Two classes evaluate each handler.
    pub(super) handled: Vec<(&'h Expr, Vec<Term>, Value<'h>)>,
    /// The results of calls, by their functions, types and arguments.
    pub(super) calls: BTreeMap<(DefId, Generics, Vec<Term>), Value<'h>>,
}

/// The event of a step.
#[derive(Default)]
pub(super) struct Event {
    /// The message and its body; `None` for the boot message.
    pub(super) message: Option<(MessageId, Term)>,
    /// The state of each state machine before the event.
    pub(super) before: Vec<Term>,
    /// The state of each state machine after the event; `None` until it is computed.
    pub(super) after: Vec<Option<Term>>,
}

type Branch<'b, 'h> = &'b dyn Fn(&mut Evaluator<'h>) -> Evaluated<'h>;

impl Path<'_> {
    pub(super) fn new(node: Node) -> Self {
        Self {
            unit: String::new(),
            premises: [].into(),
            contract: None,
            plan: Vec::new(),
            decisions: Vec::new(),
            branches: Vec::new(),
            known: BTreeMap::new(),
            effects: Effects::default(),
            base: World::default(),
            node,
            event: Event::default(),
            handled: Vec::new(),
            calls: BTreeMap::new(),
        }
    }
}

impl<'h> Evaluator<'h> {
    /// Calls `run` once for each path through a proof unit, and returns the obligations of all
    /// paths.
    pub(super) fn explore_paths(
        &mut self,
        unit: &str,
        premises: &[usize],
        run: &dyn Fn(&mut Self) -> Evaluated<'h, ()>,
    ) -> Evaluated<'h, Vec<Obligation>> {
        let premises: Rc<[usize]> = premises.into();
        let unknowns = self.unknowns;
        let mut plans = vec![Vec::new()];
        let mut outcome = Ok(());
        for count in 0.. {
            let Some(plan) = plans.pop() else { break };
            let start = Path::new(self.theory.node.clone());
            self.path = Path { unit: unit.to_owned(), premises: premises.clone(), plan, ..start };
            self.unknowns = unknowns;
            outcome = match run(self) {
                _ if count == PATHS_MAX => self.reject(format!(
                    "the proof {unit} exceeds the limit of {PATHS_MAX} paths; write contracts for \
                     the functions on these paths"
                )),
                Err(Stop::End) => Ok(()),
                other => other,
            };
            if outcome.is_err() {
                break;
            }
            plans.append(&mut self.path.branches);
        }
        self.path = Path::new(self.theory.node.clone());
        self.unknowns = unknowns;
        let obligations = std::mem::take(&mut self.obligations);
        outcome.map(|()| obligations)
    }

    /// Chooses a branch: by the plan of the path if it has an entry, and otherwise `true`, queueing
    /// another path for `false`.
    pub(super) fn decide_branch(&mut self, condition: Option<Span>) -> bool {
        let Path { plan, decisions, branches, .. } = &mut self.path;
        let value = plan.get(decisions.len()).copied().unwrap_or_else(|| {
            branches.push(decisions.iter().map(|(_, value)| *value).chain([false]).collect());
            true
        });
        decisions.push((condition, value));
        value
    }

    pub(super) fn assume(&mut self, fact: Term) {
        if !fact.is_literal(true) {
            self.path.effects.facts.push(fact);
        }
    }

    /// Adds an obligation to prove `goals`, unless an earlier path has added it. `more` lists
    /// further nodes that satisfy the premises, and `facts` are about these nodes.
    pub(super) fn require_goals(
        &mut self,
        place: &str,
        goals: Vec<Goal>,
        more: &[Node],
        facts: &[Term],
    ) {
        let Path { unit, premises, plan, decisions, effects, base, .. } = &self.path;
        if goals.is_empty() || decisions.len() < plan.len() {
            return;
        }
        self.obligations.push(Obligation {
            place: format!("{unit}{place}"),
            decisions: decisions
                .iter()
                .filter_map(|(span, value)| Some(((*span)?, *value)))
                .collect(),
            premises: premises.clone(),
            world: World { history: base.history.clone(), nodes: [&base.nodes, more].concat() },
            facts: [&effects.facts, facts].concat(),
            goals,
            refusal: None,
        });
    }

    /// Adds an obligation to prove the side `condition` of the current expression. If that fails,
    /// `words` describe the condition to the user and suggest a fix.
    pub(super) fn require_condition(&mut self, condition: &Term, words: &str) {
        let goals = Goal::per_conjunct(
            self.outline.lemmas.len(),
            &self.clause_in_scope(()).forall(condition),
        );
        let count = self.obligations.len();
        self.require_goals("", goals, &[], &[]);
        if let Some(obligation) = self.obligations.get_mut(count) {
            let reason = format!("{}, the solver cannot show that {words}", obligation.place);
            obligation.refusal = Some(refusal(self.span, reason));
        }
    }

    /// Returns whether a conditional with the result type `ty` should split the path. A choice
    /// between two states of a process does, because each query is then smaller.
    pub(super) fn should_split_path(&mut self, ty: TyId, env: &Env<'h>) -> Evaluated<'h, bool> {
        if self.scope.is_merging || self.scope.is_stating {
            return Ok(false);
        }
        let sort = self.sort_of_type(ty, env)?;
        let is_state =
            |sort: &Sort| sort.fields().is_some() && self.machine_with_sort(sort).is_some();
        Ok(is_state(&sort) || sort.fields().into_iter().flatten().any(|(_, field)| is_state(field)))
    }

    /// Returns the index of the tracked state machine whose states have `sort`, if there is exactly
    /// one.
    pub(super) fn machine_with_sort(&self, sort: &Sort) -> Option<usize> {
        let states = self.theory.node.states.iter().zip(&self.theory.is_tracked).enumerate();
        let mut found =
            states.filter(|(_, (state, is_tracked))| **is_tracked && state.sort() == sort);
        let (at, _) = found.next()?;
        found.next().is_none().then_some(at)
    }

    /// Simplifies `condition` by replacing the subformulas that the path has decided with their
    /// values.
    fn simplify_by_decisions(&self, condition: &Term) -> Term {
        let parts = condition.args().iter().map(|part| self.simplify_by_decisions(part));
        match (self.path.known.get(condition), condition.op()) {
            (Some(value), _) => Term::bool(*value),
            (None, Op::Not) => self.simplify_by_decisions(&condition.args()[0]).not(),
            (None, Op::And) => Term::all(parts),
            (None, Op::Or) => Term::any(parts),
            (None, _) => condition.clone(),
        }
    }

    /// Evaluates a conditional whose `condition` is at `span`. It merges the values of `yes` and
    /// `no` if it can and `splits` is false, and otherwise splits the path.
    pub(super) fn evaluate_conditional(
        &mut self,
        span: Span,
        condition: &Term,
        splits: bool,
        yes: Branch<'_, 'h>,
        no: Branch<'_, 'h>,
    ) -> Evaluated<'h> {
        let condition = if self.scope.is_stating {
            condition.clone()
        } else {
            self.simplify_by_decisions(condition)
        };
        if let Op::Bool(value) = condition.op() {
            return if *value { yes(self) } else { no(self) };
        }
        let merge = |this: &mut Self| {
            let first = this.under_condition(&condition, yes)?;
            let second = this.under_condition(&condition.not(), no)?;
            this.merge_values(&condition, &first, &second)
        };
        if self.scope.is_merging || self.scope.is_stating {
            return merge(self);
        }
        if !splits {
            let effects = self.path.effects.clone();
            match merge(self) {
                Err(Stop::Split) => self.path.effects = effects,
                merged => return merged,
            }
        }
        let value = self.decide_branch(Some(span));
        let fact = if value { condition } else { condition.not() };
        for conjunct in fact.conjuncts().into_iter().chain([fact.clone()]) {
            match conjunct.op() {
                Op::Not => self.path.known.insert(conjunct.args()[0].clone(), false),
                _ => self.path.known.insert(conjunct, true),
            };
        }
        self.assume(fact);
        if value { yes(self) } else { no(self) }
    }

    /// Runs `body` with `condition` as a guard on all its effects.
    pub(super) fn under_condition<T>(
        &mut self,
        condition: &Term,
        body: impl FnOnce(&mut Self) -> Evaluated<'h, T>,
    ) -> Evaluated<'h, T> {
        self.under_binder(&[], condition, body)
    }

    /// Runs `body` with `variables` bound, so that its effects apply to all their values that
    /// satisfy `guard`.
    pub(super) fn under_binder<T>(
        &mut self,
        variables: &[Term],
        guard: &Term,
        body: impl FnOnce(&mut Self) -> Evaluated<'h, T>,
    ) -> Evaluated<'h, T> {
        let outer = self.scope.clone();
        self.scope.is_merging = true;
        self.scope.variables.extend_from_slice(variables);
        self.scope.guards.push(guard.clone());
        let result = body(self);
        self.scope = outer;
        match result {
            Err(Stop::Split) if !variables.is_empty() => self.reject(
                "this loop calls a function that has a loop or uses `invariants`: \
                 give this loop an invariant, or that function a contract",
            ),
            result => result,
        }
    }

    /// Runs `body` in the mode for formulas of the proof file, in which nothing is sent, signed or
    /// written, and the path never splits.
    pub(super) fn in_stating_mode<T>(
        &mut self,
        body: impl FnOnce(&mut Self) -> Evaluated<'h, T>,
    ) -> Evaluated<'h, T> {
        let was_stating = std::mem::replace(&mut self.scope.is_stating, true);
        let result = body(self);
        self.scope.is_stating = was_stating;
        result
    }

    /// Returns a clause that yields `element` whenever the current expression is evaluated: its
    /// generators and its guard are the enclosing binders and conditions.
    pub(super) fn clause_in_scope<T>(&self, element: T) -> Clause<T> {
        let generators = self.scope.variables.iter().cloned().map(Generator::unordered).collect();
        Clause { generators, guard: Term::all(self.scope.guards.iter().cloned()), element }
    }

    /// Merges the values of two branches into one value for `if condition then yes else no`.
    fn merge_values(&mut self, condition: &Term, yes: &Value<'h>, no: &Value<'h>) -> Evaluated<'h> {
        Ok(match (yes, no) {
            (Value::Term(a), Value::Term(b)) => condition.if_then_else(a, b).into(),
            (Value::Parts(sort, these), Value::Parts(_, those)) => {
                let parts =
                    these.iter().zip(those.iter()).map(|(a, b)| self.merge_values(condition, a, b));
                Value::Parts(sort.clone(), parts.collect::<Result<_, _>>()?)
            }
            (Value::Elements(_), Value::Elements(_)) => {
                let these = self.list_elements(yes)?;
                let those = self.list_elements(no)?;
                let otherwise = condition.not();
                let first = these.clauses.into_iter().map(|clause| clause.with_guard(condition));
                let second = those.clauses.into_iter().map(|clause| clause.with_guard(&otherwise));
                let all = Elements::new(these.sort, first.chain(second).collect());
                Elements { is_ordered: these.is_ordered && those.is_ordered, ..all }.into()
            }
            (Value::Elements(_), _) | (_, Value::Elements(_)) => {
                condition.if_then_else(&self.value_to_term(yes)?, &self.value_to_term(no)?).into()
            }
            _ => Value::Choice(condition.clone(), [yes.clone(), no.clone()].into()),
        })
    }
}
