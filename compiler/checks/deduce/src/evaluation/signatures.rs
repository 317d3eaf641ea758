//! Handles signatures, and adds the obligations that each value of the program is *authentic*: it
//! contains no forged signature.
//!
//! A step assumes that its message and its states are authentic. `Signed` is an abstract type, so
//! the operations of evml preserve authenticity, and the ghost state records the results of `sign`.
//! Every other source of a signed value needs an obligation:
//!
//! - ghost state that a process of the proof reads;
//! - a run-time error, or a call that never returns. A real step would end there. But the theory
//!   also runs state machines where `main` has none, and these continue with a default value;
//! - a `sign` that the ghost state does not record;
//! - code that contains such a source and that no path executes, such as a hidden function or an
//!   initial state.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{DataFunction, Expr, ExprKind};

use super::Evaluator;
use crate::sort::{Kind, Sort};
use crate::term::{Clause, Op, Term};
use crate::theory::{Origin, is_byzantine};
use crate::value::{Env, Value};

/// A source of signed values that may not be authentic. A later variant has a stronger obligation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Source {
    /// The default value after a run-time error. If some location is Byzantine, the default can
    /// carry that location's signature.
    Fault,
    Other,
}

impl<'h> Evaluator<'h> {
    /// Notes that the process has created the value `signed`. If the signer is another location, a
    /// real step would fail, but a state machine that runs only in the theory continues.
    pub(super) fn note_signed(&mut self, signed: &Term) {
        if !self.scope.is_stating && self.theory.records_signed(signed.sort()) {
            let clause = self.clause_in_scope(Term::sequence(vec![signed.clone()]));
            self.path.effects.signed.push(clause);
        }
    }

    /// Adds the values that the step has signed so far to the ghost state.
    pub(super) fn record_signed(&mut self) {
        let mut ghosts: BTreeMap<usize, Vec<Clause>> = BTreeMap::new();
        for clause in std::mem::take(&mut self.path.effects.signed) {
            let origin = Origin::Signed(signed_sort(&clause).clone());
            let ghost = self
                .theory
                .ghost_index(&origin)
                .expect("only signed values with a ghost are noted");
            ghosts.entry(ghost).or_default().push(clause);
        }
        for (ghost, clauses) in ghosts {
            self.extend_relation(ghost, clauses);
        }
    }

    /// Records in the ghost state only the signed values that outlast the step, since a process may
    /// sign a value, check it, and then drop it. Which values were dropped is only guessed from the
    /// terms. So this also requires that the messages and the new states contain no unrecorded
    /// signature of the dropped sorts.
    pub(super) fn record_kept_signed(&mut self) {
        let effects = &mut self.path.effects;
        let mut kept = effects.bodies.clone();
        kept.extend(self.path.node.states.iter().cloned().map(Clause::single));
        let is_dropped = |sort: &Sort| {
            let is_made =
                |part: &Term| matches!(part.op(), Op::Construct(_)) && part.sort() == sort;
            let has_it = |Clause { guard, element, .. }: &Clause| {
                element.has_part(&is_made) || !element.is_closed() && guard.has_part(&is_made)
            };
            !effects.may_hide_signed && !kept.iter().any(has_it)
        };
        let sorts = effects.signed.iter().map(signed_sort).cloned();
        let dropped: BTreeSet<Sort> = sorts.filter(is_dropped).collect();
        effects.signed.retain(|clause| !dropped.contains(signed_sort(clause)));
        self.record_signed();
        for clause in kept {
            let history = &self.path.effects.history;
            let goal = self
                .theory
                .authenticity_formula(&clause.element, history, &|it| dropped.contains(it));
            self.require_condition(
                &clause.forall(&goal),
                "the step drops a value that it has signed: sign it only where it is used",
            );
        }
    }

    /// Returns one formula for each term in `value`, which says that the term has no forged
    /// signature.
    fn authenticity_formulas(&self, value: &Value<'h>) -> Vec<Term> {
        match value {
            Value::Term(term) => {
                vec![self.theory.authenticity_formula(term, &self.path.effects.history, &|_| true)]
            }
            Value::Parts(_, parts) => {
                parts.iter().flat_map(|part| self.authenticity_formulas(part)).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Assumes that `value` contains no forged signature.
    pub(super) fn assume_authentic(&mut self, value: &Value<'h>) {
        for fact in self.authenticity_formulas(value) {
            self.assume(fact);
        }
    }

    /// Returns whether the values computed at this point must be proved free of forged signatures.
    /// Inside a contract without `invariants`, the caller has that obligation.
    pub(super) fn needs_authentic(&self) -> bool {
        self.theory.has_signatures() && !self.scope.is_stating && self.path.contract.is_none()
    }

    /// Adds the obligation that `value`, which comes from `source`, contains no forged signature.
    pub(super) fn require_authentic(&mut self, value: &Value<'h>, source: Source) {
        if !self.needs_authentic() {
            return;
        }
        for goal in self.authenticity_formulas(value) {
            match source {
                Source::Fault => self.require_unless_byzantine(&goal),
                Source::Other => self.require_condition(
                    &goal,
                    "this value has no forged signature: take it from a message, or from `sign` in \
                     a handler",
                ),
            }
        }
    }

    /// Adds the obligation `is_defined`, which says that an operation does not fail at run time.
    /// This is needed only if the default value of the sort `result` may contain a signature.
    pub(super) fn require_defined(&mut self, result: &Sort, is_defined: &Term) {
        if self.needs_authentic() && self.has_signed_default(result) {
            self.require_unless_byzantine(is_defined);
        }
    }

    /// Adds the obligation that `goal` holds or some location is Byzantine.
    fn require_unless_byzantine(&mut self, goal: &Term) {
        let liar = Term::variable("liar", &Sort::loc());
        let has_liar = Term::exists(std::slice::from_ref(&liar), &is_byzantine(&liar));
        self.require_condition(
            &has_liar.or(goal),
            "this call returns its signed value without a run-time error: claim that in a lemma, \
             or assume that some location is Byzantine (`lies`)",
        );
    }

    /// Returns whether the default value of `sort` may contain a signature. The default uses the
    /// last constructor of each datatype, and its collections are empty.
    fn has_signed_default(&self, sort: &Sort) -> bool {
        let mut fields = sort.variants().last().into_iter().flat_map(|last| &last.fields);
        self.theory.records_signed(sort)
            || matches!(sort.kind(), Kind::Code)
            || fields.any(|(_, field)| self.has_signed_default(field))
    }

    /// Searches `code`, which no path executes, and the definitions that it uses for sources of
    /// forged signatures. Returns the source with the strongest obligation.
    pub(super) fn strongest_forgery_source(
        &mut self,
        code: &'h Expr,
        env: &Env<'h>,
    ) -> Option<Source> {
        if !self.needs_authentic() {
            return None;
        }
        let hir = self.hir;
        let mut found = None;
        let mut seen = BTreeSet::new();
        let mut waiting = vec![(code, env.clone())];
        while let Some((part, env)) = waiting.pop() {
            found = found.max(self.forgery_source(part, &env));
            match part.kind {
                ExprKind::State(..) => {}
                ExprKind::Global(id, _) => {
                    // A type variable without a sort counts as signed.
                    let generics = self.type_argument_sorts(part, &env).unwrap_or_default();
                    if seen.insert((id, generics.clone())) {
                        waiting.push((&hir[id].body, Env::for_body(generics, None, false)));
                    }
                }
                _ => part.for_each_child(&mut |child| waiting.push((child, env.clone()))),
            }
        }
        found
    }

    /// Returns the kind of source of forged signatures that `expr` is, without looking at its
    /// subexpressions.
    fn forgery_source(&mut self, expr: &Expr, env: &Env<'h>) -> Option<Source> {
        let hir = self.hir;
        let result = self.result_sort(expr, self.arity_of_type(expr.ty), env).ok();
        let may_be = |is_it: &dyn Fn(&Sort) -> bool| result.as_ref().is_none_or(is_it);
        let is_recorded = |sort: &Sort| self.theory.records_signed(sort);
        let fault = may_be(&|sort| self.has_signed_default(sort)).then_some(Source::Fault);
        let other = may_be(&|sort| sort.has_part(&is_recorded)).then_some(Source::Other);
        match expr.kind {
            _ if self.outline.words.word_named_by(expr).is_some() => other,
            ExprKind::Param(_) => other,
            ExprKind::Constant(id, _) if !hir[id].library => other,
            ExprKind::Constant(id, _) if hir[id].name == "sign" && may_be(&is_recorded) => other,
            ExprKind::Constant(id, _) if hir[id].name == "fault" => fault,
            ExprKind::Global(id, _) if self.is_recursive(id) => fault,
            ExprKind::Data(.., DataFunction::Get) | ExprKind::Any(_) => fault,
            ExprKind::LetRec(..) => Some(Source::Fault),
            _ => None,
        }
    }
}

fn signed_sort(signed: &Clause) -> &Sort {
    signed.element.args()[0].sort()
}
