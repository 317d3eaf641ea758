//! Translates claims into formulas that say what a run has to satisfy to violate them.
//!
//! A property is translated from the hypotheses that [`evc_hir::meaning`] defines for its kind.

use std::collections::BTreeMap;

use evc_hir::meaning::{Event, Hypothesis, Observation};
use evc_hir::normal::NormalForm;
use evc_hir::scope::{Scope, apply_scope, bind_pattern};
use evc_hir::semantics::{implicit_assumptions, parameters_used_by, without_conclusion};
use evc_hir::{
    Expr, ExprKind, Guarantee, Hir, LocalId, ParamId, Pat, PatKind, Property, PropertyId,
    PropertyKind,
};
use evc_reference::Claim;

use crate::formula::{Atom, Formula};
use crate::normal::{Built, Translation};
use crate::refused::Refused;

/// A statement about a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Statement {
    /// The run violates the claim.
    Violation,
    /// The claim applies to a run: the run would violate the claim if its conclusion were false. A
    /// claim without such runs is vacuous.
    Application,
}

/// Adds to `hir` a new claim that `claim` applies to no run, by replacing its conclusion with
/// false. Returns the new claim.
///
/// # Panics
/// If `claim` is a refinement.
pub fn add_vacuity_claim(hir: &mut Hir, claim: Claim) -> Claim {
    let (expr, assumptions) = match claim {
        Claim::Property(id) => {
            let mut property = hir[id].clone();
            property.body.kind = ExprKind::Bool(false);
            hir.properties.push(property);
            return Claim::Property(PropertyId(hir.properties.len() as u32 - 1));
        }
        Claim::Definition(id) => (&hir[id].body, Vec::new()),
        Claim::Guarantee(at) => {
            let guarantee = &hir.guarantees[at as usize];
            (&guarantee.proposition, guarantee.assumptions.clone())
        }
        Claim::Refinement(_) => panic!("a refinement has no conclusion"),
    };
    let proposition = without_conclusion(hir, expr);
    hir.guarantees.push(Guarantee { proposition, assumptions });
    Claim::Guarantee(hir.guarantees.len() as u32 - 1)
}

/// The variables that hypotheses have introduced.
#[derive(Clone, Default)]
struct Bindings {
    events: BTreeMap<Event, LocalId>,
    scope: Scope,
}

impl Translation<'_> {
    /// Translates `statement` about `claim` into a formula, together with the assumptions of the
    /// claim.
    pub(crate) fn translate_claim(&mut self, claim: Claim, statement: Statement) -> Built {
        let hir = self.hir;
        let (expr, assumptions) = match claim {
            Claim::Property(id) => return self.translate_property(&hir[id], statement),
            Claim::Guarantee(at) => {
                let guarantee = &hir.guarantees[at as usize];
                (&guarantee.proposition, &guarantee.assumptions[..])
            }
            Claim::Definition(id) => (&hir[id].body, &[][..]),
            Claim::Refinement(_) => {
                return Err(Refused::new("this kind of check does not support refinements"));
            }
        };
        let constraints =
            self.translate_constraints(&parameters_used_by(hir, assumptions.iter().chain([expr])))?;
        let violated = match statement {
            Statement::Violation => self.translate_proposition(expr, false, &Scope::new())?,
            Statement::Application => {
                self.translate_proposition(&without_conclusion(hir, expr), false, &Scope::new())?
            }
        };
        // Omitting an assumption that cannot be translated only gives the search more runs. The
        // reference interpreter rejects the counterexamples that violate it.
        let assumed: Vec<Formula> = assumptions
            .iter()
            .filter_map(|expr| self.translate_assumptions([expr].into_iter()).ok())
            .collect();
        self.omits_assumptions = assumed.len() < assumptions.len();
        Ok(self.formulas.join_formulas(true, assumed.into_iter().chain([constraints, violated])))
    }

    /// Returns the formula that the constraints of `params` hold.
    fn translate_constraints(&mut self, params: &[ParamId]) -> Built {
        let hir = self.hir;
        let constraints = params.iter().filter_map(|id| hir[*id].constraint.as_ref());
        self.translate_assumptions(constraints)
    }

    /// Returns the formula that `assumptions` hold for the run so far.
    fn translate_assumptions<'e>(&mut self, assumptions: impl Iterator<Item = &'e Expr>) -> Built {
        self.is_so_far = true;
        let assumed: Built<Vec<Formula>> = assumptions
            .map(|assumption| self.translate_proposition(assumption, true, &Scope::new()))
            .collect();
        self.is_so_far = false;
        Ok(self.formulas.join_formulas(true, assumed?))
    }

    /// Translates `statement` about `property` into a formula, together with its assumptions.
    /// Rejects properties about several nodes' states or about the end of a run.
    fn translate_property(&mut self, property: &Property, statement: Statement) -> Built {
        let Some(hypotheses) = property.hypotheses() else {
            return Err(Refused::new(match property.kind {
                PropertyKind::Convergence | PropertyKind::MapConvergence => {
                    "this kind of check does not support convergence properties"
                }
                _ => {
                    "this kind of check does not support claims about the states of several nodes: \
                     use `evc verify`"
                }
            }));
        };
        let (params, single) = implicit_assumptions(self.hir, property);
        let mut parts = vec![
            self.translate_constraints(&params)?,
            self.translate_assumptions(property.assumptions.iter())?,
        ];
        for class in single {
            parts.push(self.single_valued_formula(class)?);
        }
        parts.push(self.violation_formula(property, &hypotheses, statement)?);
        Ok(self.formulas.join_formulas(true, parts))
    }

    /// Returns the formula that `class` has produced at most one value at each event so far.
    fn single_valued_formula(&mut self, class: &Expr) -> Built {
        let mut made = Vec::new();
        let event = self.new_event_variable(&mut made);
        let one = self.fresh_class_value(class, &mut made)?;
        let other = self.fresh_class_value(class, &mut made)?;
        let a = self.translate_observation(class, false, &one, event, false)?;
        let b = self.translate_observation(class, false, &other, event, false)?;
        let equal = match (self.translate_term(&one)?, self.translate_term(&other)?) {
            (Ok(one), Ok(other)) => self.formulas.equation(one, other, true),
            (Err(reason), _) | (_, Err(reason)) => self.formulas.unknown_formula(reason),
        };
        let single = self.formulas.join_formulas(false, [a, b, equal]);
        self.is_so_far = true;
        let single = self.quantify(false, &made, single);
        self.is_so_far = false;
        Ok(single)
    }

    /// Returns the formula that the `hypotheses` of `property` hold for some events and values. For
    /// `Statement::Violation`, its body must also be false there.
    fn violation_formula(
        &mut self,
        property: &Property,
        hypotheses: &[Hypothesis<'_>],
        statement: Statement,
    ) -> Built {
        let mut made = Vec::new();
        let scope = self.declare_variables(&property.variables, false, &Scope::new(), &mut made)?;
        let mut bindings = Bindings { scope, ..Bindings::default() };
        let mut parts = self.translate_hypotheses(hypotheses, &mut bindings, &mut made)?;
        if statement == Statement::Violation {
            parts.push(self.translate_proposition(&property.body, false, &bindings.scope)?);
        }
        let violated = self.formulas.join_formulas(true, parts);
        Ok(self.quantify(true, &made, violated))
    }

    /// Returns one formula for each of `hypotheses`, except those that only introduce an event. The
    /// variables that they introduce are appended to `made`.
    fn translate_hypotheses(
        &mut self,
        hypotheses: &[Hypothesis<'_>],
        bindings: &mut Bindings,
        made: &mut Vec<LocalId>,
    ) -> Built<Vec<Formula>> {
        let mut parts = Vec::new();
        for hypothesis in hypotheses {
            let Bindings { events, scope } = bindings;
            parts.push(match hypothesis {
                Hypothesis::Happens(event) => {
                    events.insert(*event, self.new_event_variable(made));
                    continue;
                }
                Hypothesis::Observes(Observation { class, pattern, event, is_before, .. }) => {
                    let value = match pattern {
                        Some(pattern) => self.fresh_pattern_value(pattern, scope, made)?,
                        None => self.fresh_class_value(class, made)?,
                    };
                    self.translate_observation(
                        &apply_scope(class, scope),
                        *is_before,
                        &value,
                        events[event],
                        true,
                    )?
                }
                Hypothesis::Before(a, b) => self.locally_before(events[a], events[b]),
                Hypothesis::BeforeOrSame(a, b) => {
                    let before = self.locally_before(events[a], events[b]);
                    let same = self.formulas.literal(Atom::Same(events[a], events[b]), true);
                    self.formulas.join_formulas(false, [before, same])
                }
                Hypothesis::Holds(condition) => {
                    self.translate_proposition(condition, true, scope)?
                }
                Hypothesis::Exists(inner) => {
                    let mut made = Vec::new();
                    let parts =
                        self.translate_hypotheses(inner, &mut bindings.clone(), &mut made)?;
                    let all = self.formulas.join_formulas(true, parts);
                    self.quantify(true, &made, all)
                }
            });
        }
        Ok(parts)
    }

    /// Returns the formula that the event `first` precedes the event `second` at the same location.
    fn locally_before(&mut self, first: LocalId, second: LocalId) -> Formula {
        let here = Some(self.event_location(second));
        self.formulas.literal(Atom::Before { first, second, here }, true)
    }

    /// Creates fresh variables for a value that `class` produces, and appends them to `made`.
    fn fresh_class_value(&mut self, class: &Expr, made: &mut Vec<LocalId>) -> Built<Expr> {
        let ty = self.hir.value_type(class);
        self.fresh_variables_like(&Expr { kind: ExprKind::Unit, ty, span: class.span }, false, made)
    }

    /// Creates fresh variables for a value that `pat` matches, binds the variables of `pat` in
    /// `scope`, and returns the value.
    fn fresh_pattern_value(
        &mut self,
        pat: &Pat,
        scope: &mut Scope,
        made: &mut Vec<LocalId>,
    ) -> Built<Expr> {
        let like = Expr { kind: ExprKind::Unit, ty: pat.ty, span: pat.span };
        if let PatKind::Tuple(pats) = &pat.kind {
            let parts = pats.iter().map(|pat| self.fresh_pattern_value(pat, scope, made));
            return Ok(Expr { kind: ExprKind::Tuple(parts.collect::<Built<_>>()?), ..like });
        }
        let value = self.fresh_variables_like(&like, false, made)?;
        bind_pattern(self.hir, pat, value.clone(), scope);
        Ok(value)
    }
}
