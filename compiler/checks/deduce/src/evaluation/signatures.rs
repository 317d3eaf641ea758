//! Signatures, and the obligations that keep each value of the program authentic.
//!
//! A step assumes that its message and its states are authentic. `Signed` is an abstract type, so
//! the operations of evml make only authentic values from authentic ones, and the history records
//! the results of `sign`. Each other source of a signed value has an obligation:
//!
//! - ghost state that a process of the proof reads;
//! - a fault, or a call that never returns. A real step would end there. But the theory also runs
//!   machines where `main` has none, and these go on with a default;
//! - a `sign` that the history does not record;
//! - code with such a source that no path follows, such as a hidden function or a first state.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{DataFunction, Expr, ExprKind};

use super::Evaluator;
use crate::sort::{Kind, Sort};
use crate::term::{Clause, Op, Term};
use crate::theory::{Origin, lies};
use crate::value::{Env, Value};

/// A source of signed values that may not be authentic. A later variant has a stronger obligation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Source {
    /// The default for a fault. If some location lies, the default can have its signature.
    Fault,
    Other,
}

impl<'h> Evaluator<'h> {
    /// Notes that the process has made a signed value. For another signer a real step would fault,
    /// but a machine that runs only in the theory goes on.
    pub(super) fn sign(&mut self, signed: &Term) {
        if !self.scope.is_stating && self.theory.records(signed.sort()) {
            let clause = self.whenever(Term::sequence(vec![signed.clone()]));
            self.path.effects.signed.push(clause);
        }
    }

    /// Adds the signed values of the step so far to the history.
    pub(super) fn record_signed(&mut self) {
        let mut ghosts: BTreeMap<usize, Vec<Clause>> = BTreeMap::new();
        for clause in std::mem::take(&mut self.path.effects.signed) {
            let origin = Origin::Signed(signed_sort(&clause).clone());
            let ghost =
                self.theory.ghost(&origin).expect("only signed values with a ghost are noted");
            ghosts.entry(ghost).or_default().push(clause);
        }
        for (ghost, clauses) in ghosts {
            self.extend(ghost, clauses);
        }
    }

    /// Records the signed values that outlast the step. A process may sign something, check it, and
    /// then drop it. The terms only suggest which values it has dropped, so the messages and the
    /// new states have to be authentic without these.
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
            let goal = self.theory.authentic(&clause.element, history, &|it| dropped.contains(it));
            self.require_condition(
                &clause.forall(&goal),
                "the step drops a value that it has signed: sign it only where it is used",
            );
        }
    }

    /// The formula that a value of the program has no forged signature, for each of its parts.
    fn authentic(&self, value: &Value<'h>) -> Vec<Term> {
        match value {
            Value::Term(term) => {
                vec![self.theory.authentic(term, &self.path.effects.history, &|_| true)]
            }
            Value::Parts(_, parts) => parts.iter().flat_map(|part| self.authentic(part)).collect(),
            _ => Vec::new(),
        }
    }

    pub(super) fn assume_authentic(&mut self, value: &Value<'h>) {
        self.authentic(value).into_iter().for_each(|fact| self.assume(fact));
    }

    /// Whether the values that are computed now have to be authentic. In a contract without
    /// `invariants`, the caller has that obligation.
    pub(super) fn needs_authentic(&self) -> bool {
        self.theory.has_signatures() && !self.scope.is_stating && self.path.contract.is_none()
    }

    /// Requires that a value from a source is authentic.
    pub(super) fn require_authentic(&mut self, value: &Value<'h>, source: Source) {
        if !self.needs_authentic() {
            return;
        }
        for goal in self.authentic(value) {
            match source {
                Source::Fault => self.require_or_liar(&goal),
                Source::Other => self.require_condition(
                    &goal,
                    "this value has no forged signature: take it from a message, or from `sign` in \
                     a handler",
                ),
            }
        }
    }

    /// Requires the condition under which an operation does not fault, if the default for its
    /// result would need a signature.
    pub(super) fn require_defined(&mut self, result: &Sort, is_defined: &Term) {
        if self.needs_authentic() && self.has_signed_default(result) {
            self.require_or_liar(is_defined);
        }
    }

    fn require_or_liar(&mut self, goal: &Term) {
        let liar = Term::variable("liar", &Sort::loc());
        let has_liar = Term::exists(std::slice::from_ref(&liar), &lies(&liar));
        self.require_condition(
            &has_liar.or(goal),
            "this returns its signed value without a fault: claim that in a lemma, or assume that \
             some location lies",
        );
    }

    /// Whether the default of a sort may have a signature. It has the last constructor of each
    /// datatype, and its collections are empty.
    fn has_signed_default(&self, sort: &Sort) -> bool {
        let mut fields = sort.variants().last().into_iter().flat_map(|last| &last.fields);
        self.theory.records(sort)
            || matches!(sort.kind(), Kind::Code)
            || fields.any(|(_, field)| self.has_signed_default(field))
    }

    /// The strongest source in code that no path follows, and in the definitions that it uses.
    pub(super) fn source_in(&mut self, code: &'h Expr, env: &Env<'h>) -> Option<Source> {
        if !self.needs_authentic() {
            return None;
        }
        let hir = self.hir;
        let mut found = None;
        let mut seen = BTreeSet::new();
        let mut waiting = vec![(code, env.clone())];
        while let Some((part, env)) = waiting.pop() {
            found = found.max(self.source(part, &env));
            match part.kind {
                ExprKind::State(..) => {}
                ExprKind::Global(id, _) => {
                    // A type variable without a sort counts as signed.
                    let generics = self.generics(part, &env).unwrap_or_default();
                    if seen.insert((id, generics.clone())) {
                        waiting.push((&hir[id].body, Env::inside(generics, None, false)));
                    }
                }
                _ => part.each_child(&mut |child| waiting.push((child, env.clone()))),
            }
        }
        found
    }

    /// The source that an expression is by itself.
    fn source(&mut self, expr: &Expr, env: &Env<'h>) -> Option<Source> {
        let hir = self.hir;
        let result = self.result_sort(expr, self.arrows(expr.ty), env).ok();
        let may_be = |is_it: &dyn Fn(&Sort) -> bool| result.as_ref().is_none_or(is_it);
        let is_recorded = |sort: &Sort| self.theory.records(sort);
        let fault = may_be(&|sort| self.has_signed_default(sort)).then_some(Source::Fault);
        let other = may_be(&|sort| sort.any(&is_recorded)).then_some(Source::Other);
        match expr.kind {
            _ if self.outline.words.of(expr).is_some() => other,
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
