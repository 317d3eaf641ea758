//! Translates the properties of one class into claims.
//!
//! All events and values of such a property are universally quantified, so its claim is one clause:
//! the disjunction of the negated hypotheses (from [`evc_hir::meaning`]) and the body.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_hir::meaning::{Event, Hypothesis, Observation};
use evc_hir::normal::NormalForm;
use evc_hir::scope::{Scope, bind_pattern};
use evc_hir::{Expr, ExprKind, LocalId, Property};

use super::{Atom, Claim, Formula, Translated, Translation, Usage, locally_before, reject_claim};

/// The clause of a property, under construction.
#[derive(Default)]
struct Clause {
    /// The negations of its hypotheses.
    parts: Vec<Formula>,
    variables: Vec<LocalId>,
    events: BTreeMap<Event, LocalId>,
    scope: Scope,
}

impl Translation {
    /// Translates `property` into a claim with the assumptions `assumed`.
    pub(crate) fn translate_property(
        &mut self,
        property: &Property,
        assumed: &[Expr],
    ) -> Translated<Claim> {
        if property.kind.is_global_invariant() {
            return self.translate_global_invariant(property, assumed);
        }
        let Some(hypotheses) = property.hypotheses() else {
            return reject_claim(
                property.span,
                "proofs do not cover claims about the end of a run; check this claim with `evc \
                 verify`",
            );
        };
        self.build_claim(assumed, |this| {
            let mut clause = Clause::default();
            this.add_negated_hypotheses(&hypotheses, property.span, &mut clause)?;
            this.universals.extend(clause.variables);
            clause.parts.push(this.translate_proposition(&property.body, true, &clause.scope)?);
            Ok(Formula::Any(clause.parts))
        })
    }

    /// Adds the negation of each of `hypotheses` to `clause`. `span` is the source location of the
    /// property.
    fn add_negated_hypotheses(
        &mut self,
        hypotheses: &[Hypothesis<'_>],
        span: Span,
        clause: &mut Clause,
    ) -> Translated<()> {
        for hypothesis in hypotheses {
            let events = &mut clause.events;
            let negation = match hypothesis {
                Hypothesis::Happens(event) => {
                    let variable = self.new_event_variable(span, &mut clause.variables)?;
                    events.insert(*event, variable);
                    Formula::Literal(Atom::Happened(variable), false)
                }
                Hypothesis::Observes(observation) => {
                    Formula::Literal(self.observation_atom(observation, clause)?, false)
                }
                Hypothesis::Before(a, b) => locally_before(events[a], events[b], false),
                Hypothesis::BeforeOrSame(a, b) => {
                    let [a, b] = [events[a], events[b]];
                    // The newer variable is on the left: the solver's models depend on the order.
                    let other = Formula::Literal(Atom::Same(a.max(b), a.min(b)), false);
                    Formula::All(vec![locally_before(a, b, false), other])
                }
                Hypothesis::Holds(condition) => {
                    self.translate_proposition(condition, false, &clause.scope)?
                }
                // The negation of `exists` is universal, like the clause.
                Hypothesis::Exists(inner) => {
                    let outer = clause.scope.clone();
                    self.add_negated_hypotheses(inner, span, clause)?;
                    clause.scope = outer;
                    continue;
                }
            };
            clause.parts.push(negation);
        }
        Ok(())
    }

    /// Creates a variable for the observed value, binds the pattern of `observation` to it, and
    /// returns the atom that the class produces this value.
    fn observation_atom(
        &mut self,
        observation: &Observation<'_>,
        clause: &mut Clause,
    ) -> Translated<Atom> {
        let Observation { class, pattern, event, is_before, .. } = *observation;
        let ty = self.hir.value_type(class);
        let span = class.span;
        let class = self.register_class(class, is_before, Usage::Premise)?;
        self.classes[class].has_history = true;
        let variable = self.new_value_variable(ty, span, &mut clause.variables)?;
        if let Some(pattern) = pattern {
            self.patterns.insert(variable, pattern.span);
            let value = Expr { kind: ExprKind::Local(variable, Vec::new()), ty, span };
            bind_pattern(&self.hir, pattern, value, &mut clause.scope);
        }
        let value = self.identities[&variable];
        Ok(Atom::Observes { class, value, event: clause.events[&event], is_identical: true })
    }
}
