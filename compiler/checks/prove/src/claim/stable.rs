//! Translates stable predicates, both those that a proof file defines and those that the prover
//! derives from the conclusions of claims.

use std::collections::BTreeSet;

use evc_hir::normal::NormalForm;
use evc_hir::scope::{Scope, apply_scope, bind_pattern, local_variable_expr};
use evc_hir::{DefId, Expr, ExprKind, LocalId, Pat};

use super::{Atom, Claim, Formula, Translated, Translation, reject_claim};

/// A formula with parameters. Lemmas use it as an atom, without unfolding it.
#[derive(Clone)]
pub(crate) struct Predicate {
    pub(crate) name: String,
    pub(crate) params: Vec<LocalId>,
    pub(crate) body: Formula,
    pub(crate) source: Source,
}

/// The part of the specification that a stable predicate comes from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source {
    /// This definition, whose body is `stable (…)`.
    Definition(DefId),
    /// The conclusion of a claim about this event. The predicate treats the event as later than all
    /// other events.
    Conclusion(LocalId),
}

impl Translation {
    /// If `expr` fully applies a stable predicate inside a lemma, returns the atom for that
    /// application. Translates the predicate on its first use.
    pub(super) fn stable_atom(&mut self, expr: &Expr, scope: &Scope) -> Translated<Option<Atom>> {
        let (head, args) = expr.head_and_args();
        let ExprKind::Global(id, _) = head.kind else { return Ok(None) };
        let definition = self.hir[id].body.clone();
        let Some((patterns, body)) = self.as_stable_definition(&definition) else {
            return Ok(None);
        };
        // Outside of lemmas, `stable (P)` is just `P`.
        if !self.is_lemma || patterns.len() != args.len() {
            return Ok(None);
        }
        let source = Source::Definition(id);
        let predicate = match self.predicates.iter().position(|known| known.source == source) {
            Some(known) => known,
            None => self.define_predicate(id, &patterns, body)?,
        };
        let args = args.iter().map(|arg| self.register_function(&apply_scope(arg, scope)));
        Ok(Some(Atom::Stable { predicate, args: args.collect::<Translated<_>>()? }))
    }

    /// If `expr` is `\x. \y. stable (P)`, with any number of parameters, returns the parameter
    /// patterns and `P`.
    fn as_stable_definition<'e>(&self, mut expr: &'e Expr) -> Option<(Vec<&'e Pat>, &'e Expr)> {
        let mut patterns = Vec::new();
        while let ExprKind::Lambda(pat, body) = &expr.kind {
            patterns.push(&**pat);
            expr = body;
        }
        let ExprKind::Apply(function, body) = &expr.kind else { return None };
        matches!(function.kind, ExprKind::Global(id, _) if self.stable.contains(&id))
            .then_some((patterns, body))
    }

    /// Translates the definition `id`, with its parameter `patterns` and its `body`, into a new
    /// stable predicate, and returns the predicate's index.
    fn define_predicate(&mut self, id: DefId, patterns: &[&Pat], body: &Expr) -> Translated<usize> {
        if !self.hir[id].scheme.generics.is_empty() {
            return reject_claim(
                body.span,
                "this predicate has a generic type: annotate its parameters",
            );
        }
        let mut params = Vec::new();
        let mut scope = Scope::new();
        for pat in patterns {
            let param = self.new_value_variable(pat.ty, pat.span, &mut params)?;
            let mut own = None;
            pat.for_each_variable(&mut |variable| own = own.or(Some(variable)));
            if let Some(own) = own {
                self.hir.locals[param.0 as usize].name = self.hir[own].name.clone();
            }
            bind_pattern(&self.hir, pat, local_variable_expr(&self.hir, param), &mut scope);
        }
        let was_nested = std::mem::replace(&mut self.is_nested, true);
        let parts = std::mem::take(&mut self.parts);
        // Lemmas use the atom with both truth values, so the negated body must be translatable too.
        let was_negated = std::mem::replace(&mut self.is_in_negated_predicate, true);
        self.translate_proposition(body, false, &scope)?;
        self.is_in_negated_predicate = false;
        let body = self.translate_proposition(body, true, &scope)?;
        self.is_in_negated_predicate = was_negated;
        self.is_nested = was_nested;
        self.parts = parts;
        let name = self.hir[id].name.to_string();
        self.predicates.push(Predicate { name, params, body, source: Source::Definition(id) });
        Ok(self.predicates.len() - 1)
    }

    /// Creates a predicate for each conjunct of the conclusion of `claim`, if the claim is about
    /// one event and its conclusion mentions another event. Returns the indices of the new
    /// predicates.
    pub(super) fn add_conclusion_predicates(&mut self, claim: &Claim) -> Vec<usize> {
        let [event] = self.event_variables(&claim.variables)[..] else { return Vec::new() };
        let is_premise = |part: &&Formula| {
            matches!(part, Formula::Literal(Atom::Happened(_) | Atom::Observes { .. }, false))
        };
        let conclusion: Vec<&Formula> =
            claim.body.operands(false).into_iter().filter(|part| !is_premise(part)).collect();
        if conclusion.iter().all(|part| {
            self.event_variables(&self.variables_of(part)).iter().all(|own| *own == event)
        }) {
            return Vec::new();
        }
        let bodies = match conclusion[..] {
            [only] => only.operands(true).into_iter().cloned().collect(),
            _ => vec![Formula::Any(conclusion.into_iter().cloned().collect())],
        };
        let first = self.predicates.len();
        for body in bodies {
            let used = self.variables_of(&body);
            let is_param = |id: &LocalId| *id != event && used.contains(id);
            let params = claim.variables.iter().copied().filter(is_param).collect();
            let source = Source::Conclusion(event);
            self.predicates.push(Predicate { name: "concluded".to_owned(), params, body, source });
        }
        (first..self.predicates.len()).collect()
    }

    /// The variables that occur in a formula, free or bound.
    fn variables_of(&self, formula: &Formula) -> Vec<LocalId> {
        let mut found = BTreeSet::new();
        let read = |function: &usize| self.functions[*function].params.clone();
        for atom in formula.atoms() {
            found.extend(match atom {
                Atom::Holds(function) | Atom::Pending { bag: function, .. } => read(function),
                Atom::Member { value, list } => [read(value), read(list)].concat(),
                Atom::Stable { args, .. } => args.iter().flat_map(read).collect(),
                Atom::Happened(event) => vec![*event],
                Atom::Observes { value, event, .. } => {
                    [read(value), vec![*event, self.locations[event]]].concat()
                }
                Atom::Earlier(a, b) | Atom::Same(a, b) => vec![*a, *b],
                Atom::SameLocation(a, b) => vec![self.locations[a], self.locations[b]],
            });
        }
        found.into_iter().collect()
    }
}
