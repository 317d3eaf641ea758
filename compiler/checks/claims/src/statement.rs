//! The statements of claims: what a run has to satisfy to violate them.
//!
//! A property is translated from the hypotheses that [`evc_hir::meaning`] gives its form.

use std::collections::BTreeMap;

use evc_hir::meaning::{Event, Hypothesis, Observation};
use evc_hir::normal::NormalForm;
use evc_hir::scope::{Scope, bind, resolved};
use evc_hir::semantics::{parameters, suppositions, without_conclusion};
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
    /// A run violates it.
    Violation,
    /// The claim applies to a run: the run would violate the claim if its conclusion were false. A
    /// claim without such runs is vacuous.
    Application,
}

/// Adds to a specification the claim that another one applies to no run.
///
/// # Panics
/// If that is a refinement.
pub fn never_applying(hir: &mut Hir, claim: Claim) -> Claim {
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
    /// The formula of a statement about a claim.
    pub(crate) fn claim(&mut self, claim: Claim, statement: Statement) -> Built {
        let hir = self.hir;
        let (expr, assumptions) = match claim {
            Claim::Property(id) => return self.property(&hir[id], statement),
            Claim::Guarantee(at) => {
                let guarantee = &hir.guarantees[at as usize];
                (&guarantee.proposition, &guarantee.assumptions[..])
            }
            Claim::Definition(id) => (&hir[id].body, &[][..]),
            Claim::Refinement(_) => {
                return Err(Refused::new("it compares whole runs with another specification"));
            }
        };
        let constraints = self.constraints(&parameters(hir, assumptions.iter().chain([expr])))?;
        let violated = match statement {
            Statement::Violation => self.proposition(expr, false, &Scope::new())?,
            Statement::Application => {
                self.proposition(&without_conclusion(hir, expr), false, &Scope::new())?
            }
        };
        // Without an assumption that cannot be translated, a search has more runs. The definition
        // of the language refutes the counterexamples among them.
        let assumed: Vec<Formula> =
            assumptions.iter().filter_map(|expr| self.assumed([expr].into_iter()).ok()).collect();
        self.omits_assumptions = assumed.len() < assumptions.len();
        Ok(self.formulas.join(true, assumed.into_iter().chain([constraints, violated])))
    }

    /// That the constraints of some parameters hold.
    fn constraints(&mut self, params: &[ParamId]) -> Built {
        let hir = self.hir;
        let constraints = params.iter().filter_map(|id| hir[*id].constraint.as_ref());
        self.assumed(constraints)
    }

    /// That some propositions hold of the run so far.
    fn assumed<'e>(&mut self, assumptions: impl Iterator<Item = &'e Expr>) -> Built {
        self.is_so_far = true;
        let assumed: Built<Vec<Formula>> = assumptions
            .map(|assumption| self.proposition(assumption, true, &Scope::new()))
            .collect();
        self.is_so_far = false;
        Ok(self.formulas.join(true, assumed?))
    }

    fn property(&mut self, property: &Property, statement: Statement) -> Built {
        let Some(hypotheses) = property.hypotheses() else {
            return Err(Refused::new(match property.kind {
                PropertyKind::Convergence | PropertyKind::MapConvergence => {
                    "it is about the end of a run"
                }
                _ => "it is about the states of several nodes: use `evc verify`",
            }));
        };
        let (params, single) = suppositions(self.hir, property);
        let mut parts =
            vec![self.constraints(&params)?, self.assumed(property.assumptions.iter())?];
        for class in single {
            parts.push(self.single_valued(class)?);
        }
        parts.push(self.violation(property, &hypotheses, statement)?);
        Ok(self.formulas.join(true, parts))
    }

    /// That a class has produced at most one value at each event.
    fn single_valued(&mut self, class: &Expr) -> Built {
        let mut made = Vec::new();
        let event = self.new_event(&mut made);
        let one = self.produced(class, &mut made)?;
        let other = self.produced(class, &mut made)?;
        let a = self.observes(class, false, &one, event, false)?;
        let b = self.observes(class, false, &other, event, false)?;
        let equal = match (self.term(&one)?, self.term(&other)?) {
            (Ok(one), Ok(other)) => self.formulas.equation(one, other, true),
            (Err(reason), _) | (_, Err(reason)) => self.formulas.unknown(reason),
        };
        let single = self.formulas.join(false, [a, b, equal]);
        self.is_so_far = true;
        let single = self.quantify(false, &made, single);
        self.is_so_far = false;
        Ok(single)
    }

    /// That the hypotheses of a property hold, and its body is false.
    fn violation(
        &mut self,
        property: &Property,
        hypotheses: &[Hypothesis<'_>],
        statement: Statement,
    ) -> Built {
        let mut made = Vec::new();
        let scope = self.declare(&property.variables, false, &Scope::new(), &mut made)?;
        let mut bindings = Bindings { scope, ..Bindings::default() };
        let mut parts = self.hypotheses(hypotheses, &mut bindings, &mut made)?;
        if statement == Statement::Violation {
            parts.push(self.proposition(&property.body, false, &bindings.scope)?);
        }
        let violated = self.formulas.join(true, parts);
        Ok(self.quantify(true, &made, violated))
    }

    /// The formulas that say that some hypotheses hold. Their variables are added to `made`.
    fn hypotheses(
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
                    events.insert(*event, self.new_event(made));
                    continue;
                }
                Hypothesis::Observes(Observation { class, pattern, event, is_before, .. }) => {
                    let value = match pattern {
                        Some(pattern) => self.matched(pattern, scope, made)?,
                        None => self.produced(class, made)?,
                    };
                    self.observes(&resolved(class, scope), *is_before, &value, events[event], true)?
                }
                Hypothesis::Before(a, b) => self.before(events[a], events[b]),
                Hypothesis::BeforeOrSame(a, b) => {
                    let before = self.before(events[a], events[b]);
                    let same = self.formulas.literal(Atom::Same(events[a], events[b]), true);
                    self.formulas.join(false, [before, same])
                }
                Hypothesis::Holds(condition) => self.proposition(condition, true, scope)?,
                Hypothesis::Exists(inner) => {
                    let mut made = Vec::new();
                    let parts = self.hypotheses(inner, &mut bindings.clone(), &mut made)?;
                    let all = self.formulas.join(true, parts);
                    self.quantify(true, &made, all)
                }
            });
        }
        Ok(parts)
    }

    fn before(&mut self, first: LocalId, second: LocalId) -> Formula {
        let here = Some(self.location(second));
        self.formulas.literal(Atom::Before { first, second, here }, true)
    }

    /// New variables for a value of a class.
    fn produced(&mut self, class: &Expr, made: &mut Vec<LocalId>) -> Built<Expr> {
        let ty = self.hir.value_type(class);
        self.variable(&Expr { kind: ExprKind::Unit, ty, span: class.span }, false, made)
    }

    /// The value that a pattern matches, with new variables for those of the pattern.
    fn matched(&mut self, pat: &Pat, scope: &mut Scope, made: &mut Vec<LocalId>) -> Built<Expr> {
        let like = Expr { kind: ExprKind::Unit, ty: pat.ty, span: pat.span };
        if let PatKind::Tuple(pats) = &pat.kind {
            let parts = pats.iter().map(|pat| self.matched(pat, scope, made));
            return Ok(Expr { kind: ExprKind::Tuple(parts.collect::<Built<_>>()?), ..like });
        }
        let value = self.variable(&like, false, made)?;
        bind(self.hir, pat, value.clone(), scope);
        Ok(value)
    }
}
