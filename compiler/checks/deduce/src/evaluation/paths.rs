//! Paths through a handler.
//!
//! The two branches of a condition become one value if they can. Otherwise the path decides the
//! condition, and a later path begins again and decides it the other way.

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

/// The effects on a path so far. A branch that cannot be merged takes its own back.
#[derive(Clone, Default)]
pub(super) struct Effects {
    pub(super) facts: Vec<Term>,
    /// The current version of each ghost; none while lemmas are stated for all histories.
    pub(super) history: Vec<Term>,
    /// The signed values that the history lacks so far.
    pub(super) signed: Vec<Clause>,
    /// Whether an unknown value may contain one of them.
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
    /// The part of the proof, in words.
    pub(super) unit: String,
    /// The indices of the lemmas that hold in `base`.
    pub(super) premises: Rc<[usize]>,
    /// The index of the contract that is being proved, if it is no cut.
    pub(super) contract: Option<usize>,
    /// The decisions that this path shares with an earlier one, and the first that differs.
    plan: Vec<bool>,
    /// The decisions so far, each with its condition if the text has one.
    decisions: Vec<(Option<Span>, bool)>,
    /// The plans of the paths that branch off.
    branches: Vec<Vec<bool>>,
    known: BTreeMap<Term, bool>,
    pub(super) effects: Effects,
    /// The last world in which all invariants were known.
    pub(super) base: World,
    /// The node that takes the step, with its latest states.
    pub(super) node: Node,
    pub(super) event: Event,
    /// The results of handlers, with their arguments. A handler belongs to two classes.
    pub(super) handled: Vec<(&'h Expr, Vec<Term>, Value<'h>)>,
    /// The results of calls, by their functions, types and arguments.
    pub(super) calls: BTreeMap<(DefId, Generics, Vec<Term>), Value<'h>>,
}

/// The event of a step.
#[derive(Default)]
pub(super) struct Event {
    /// The message and its body; `None` for the boot message.
    pub(super) message: Option<(MessageId, Term)>,
    /// The state of each machine before it.
    pub(super) before: Vec<Term>,
    /// The state after it, as far as it is computed.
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
    /// Follows all paths through a part of the proof, and returns their obligations.
    pub(super) fn explore(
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
                _ if count == PATHS_MAX => self.refuse(format!(
                    "there are more than {PATHS_MAX} paths {unit}: give its functions contracts"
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

    /// Takes the next decision of the path.
    pub(super) fn decide(&mut self, condition: Option<Span>) -> bool {
        let Path { plan, decisions, branches, .. } = &mut self.path;
        let value = plan.get(decisions.len()).copied().unwrap_or_else(|| {
            branches.push(decisions.iter().map(|(_, value)| *value).chain([false]).collect());
            true
        });
        decisions.push((condition, value));
        value
    }

    pub(super) fn assume(&mut self, fact: Term) {
        if !fact.is(true) {
            self.path.effects.facts.push(fact);
        }
    }

    /// Adds an obligation, unless an earlier path has it. `more` has further nodes of the base, and
    /// `facts` are about them.
    pub(super) fn require(&mut self, place: &str, goals: Vec<Goal>, more: &[Node], facts: &[Term]) {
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

    /// Requires a side condition of the current expression. `words` state it, and name a fix.
    pub(super) fn require_condition(&mut self, condition: &Term, words: &str) {
        let goals = Goal::each(self.outline.lemmas.len(), &self.whenever(()).forall(condition));
        let count = self.obligations.len();
        self.require("", goals, &[], &[]);
        if let Some(obligation) = self.obligations.get_mut(count) {
            let reason = format!("{}, the solver cannot show that {words}", obligation.place);
            obligation.refusal = Some(refusal(self.span, reason));
        }
    }

    /// Whether a condition with a result of this type splits the path. One that chooses between two
    /// states of a process does, because each query is then smaller.
    pub(super) fn splits(&mut self, ty: TyId, env: &Env<'h>) -> Evaluated<'h, bool> {
        if self.scope.is_merging || self.scope.is_stating {
            return Ok(false);
        }
        let sort = self.sort(ty, env)?;
        let is_state = |sort: &Sort| sort.fields().is_some() && self.machine_with(sort).is_some();
        Ok(is_state(&sort) || sort.fields().into_iter().flatten().any(|(_, field)| is_state(field)))
    }

    /// The index of the only machine that lemmas are about, and whose states have a sort.
    pub(super) fn machine_with(&self, sort: &Sort) -> Option<usize> {
        let states = self.theory.node.states.iter().zip(&self.theory.is_tracked).enumerate();
        let mut found =
            states.filter(|(_, (state, is_tracked))| **is_tracked && state.sort() == sort);
        found.next().map(|(at, _)| at).filter(|_| found.next().is_none())
    }

    /// A condition without the parts that the path has decided.
    fn simplified(&self, condition: &Term) -> Term {
        let parts = condition.args().iter().map(|part| self.simplified(part));
        match (self.path.known.get(condition), condition.op()) {
            (Some(value), _) => Term::bool(*value),
            (None, Op::Not) => self.simplified(&condition.args()[0]).not(),
            (None, Op::And) => Term::all(parts),
            (None, Op::Or) => Term::any(parts),
            (None, _) => condition.clone(),
        }
    }

    /// The value of a conditional whose condition is at `span`.
    pub(super) fn branch(
        &mut self,
        span: Span,
        condition: &Term,
        splits: bool,
        yes: Branch<'_, 'h>,
        no: Branch<'_, 'h>,
    ) -> Evaluated<'h> {
        let condition =
            if self.scope.is_stating { condition.clone() } else { self.simplified(condition) };
        if let Op::Bool(value) = condition.op() {
            return if *value { yes(self) } else { no(self) };
        }
        let merge = |this: &mut Self| {
            let first = this.provided(&condition, yes)?;
            let second = this.provided(&condition.not(), no)?;
            this.merged(&condition, &first, &second)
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
        let value = self.decide(Some(span));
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

    /// Evaluates something that happens only if a condition holds.
    pub(super) fn provided<T>(
        &mut self,
        condition: &Term,
        body: impl FnOnce(&mut Self) -> Evaluated<'h, T>,
    ) -> Evaluated<'h, T> {
        self.within(&[], condition, body)
    }

    /// Evaluates something that happens for all values of some variables that meet a guard.
    pub(super) fn within<T>(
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
            Err(Stop::Split) if !variables.is_empty() => self.refuse(
                "this loop calls a function that has a loop or uses `invariants`: \
                 give this loop an invariant, or that function a contract",
            ),
            result => result,
        }
    }

    /// Evaluates a part of the proof file.
    pub(super) fn stating<T>(
        &mut self,
        body: impl FnOnce(&mut Self) -> Evaluated<'h, T>,
    ) -> Evaluated<'h, T> {
        let was_stating = std::mem::replace(&mut self.scope.is_stating, true);
        let result = body(self);
        self.scope.is_stating = was_stating;
        result
    }

    /// An element for each case in which the current expression is evaluated.
    pub(super) fn whenever<T>(&self, element: T) -> Clause<T> {
        let generators = self.scope.variables.iter().cloned().map(Generator::unordered).collect();
        Clause { generators, guard: Term::all(self.scope.guards.iter().cloned()), element }
    }

    /// One of two values, chosen by a condition.
    fn merged(&mut self, condition: &Term, yes: &Value<'h>, no: &Value<'h>) -> Evaluated<'h> {
        Ok(match (yes, no) {
            (Value::Term(a), Value::Term(b)) => condition.choose(a, b).into(),
            (Value::Parts(sort, these), Value::Parts(_, those)) => {
                let parts =
                    these.iter().zip(those.iter()).map(|(a, b)| self.merged(condition, a, b));
                Value::Parts(sort.clone(), parts.collect::<Result<_, _>>()?)
            }
            (Value::Elements(_), Value::Elements(_)) => {
                let these = self.elements(yes)?;
                let those = self.elements(no)?;
                let otherwise = condition.not();
                let first = these.clauses.into_iter().map(|clause| clause.guarded(condition));
                let second = those.clauses.into_iter().map(|clause| clause.guarded(&otherwise));
                let all = Elements::new(these.sort, first.chain(second).collect());
                Elements { is_ordered: these.is_ordered && those.is_ordered, ..all }.into()
            }
            (Value::Elements(_), _) | (_, Value::Elements(_)) => {
                condition.choose(&self.packed(yes)?, &self.packed(no)?).into()
            }
            _ => Value::Choice(condition.clone(), [yes.clone(), no.clone()].into()),
        })
    }
}
