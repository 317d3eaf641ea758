//! The statements of claims: what a run has to satisfy to violate them.
//!
//! The six forms of properties are propositions (`properties.md` of the manual), and are translated
//! like other propositions.

use evc_hir::scope::{Scope, bind, resolved};
use evc_hir::semantics::{parameters, suppositions, without_conclusion};
use evc_hir::ty::{Con, View};
use evc_hir::{Expr, ExprKind, LocalId, ParamId, Pat, PatKind, Property, PropertyKind};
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
        if property.kind == PropertyKind::Convergence {
            return Err(Refused::new("it is about the end of a run"));
        }
        let (params, single) = suppositions(self.hir, property);
        let mut parts =
            vec![self.constraints(&params)?, self.assumed(property.assumptions.iter())?];
        for class in single {
            parts.push(self.single_valued(class)?);
        }
        parts.push(self.violation(property, statement)?);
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

    /// That the events of a property happen, and its body is false.
    fn violation(&mut self, property: &Property, statement: Statement) -> Built {
        let Property { class, kind, .. } = property;
        let mut made = Vec::new();
        let mut parts = Vec::new();
        let mut scope = self.declare(&property.variables, false, &Scope::new(), &mut made)?;
        let class = &resolved(class, &scope);
        let first = self.new_event(&mut made);
        let with = property.with.as_ref();
        if let (PropertyKind::Memory, Some(with)) = (kind, with) {
            let input = self.pattern(with.pattern.as_ref(), &with.class, &mut scope, &mut made)?;
            parts.push(self.observes(
                &resolved(&with.class, &scope),
                false,
                &input,
                first,
                true,
            )?);
        }
        let value = self.pattern(Some(&property.first), class, &mut scope, &mut made)?;
        parts.push(self.observes(class, false, &value, first, true)?);
        if *kind != PropertyKind::Invariant {
            let last = self.new_event(&mut made);
            let second = property.second.as_ref().unwrap_or(&property.first);
            let value = self.pattern(Some(second), class, &mut scope, &mut made)?;
            parts.push(self.observes(class, false, &value, last, true)?);
            parts.push(self.before(first, last));
            if let (PropertyKind::Progress, Some(_)) = (kind, with) {
                parts.push(self.progress(property, first, last, &scope)?);
            }
        }
        if statement == Statement::Violation {
            parts.push(self.proposition(&property.body, false, &scope)?);
        }
        let violated = self.formulas.join(true, parts);
        Ok(self.quantify(true, &made, violated))
    }

    /// That an event between two others is progress.
    fn progress(
        &mut self,
        property: &Property,
        first: LocalId,
        last: LocalId,
        scope: &Scope,
    ) -> Built {
        let with = property.with.as_ref().expect("progress is about a class");
        let mut scope = scope.clone();
        let mut made = Vec::new();
        let event = self.new_event(&mut made);
        let input = self.pattern(with.pattern.as_ref(), &with.class, &mut scope, &mut made)?;
        let mut parts =
            vec![self.observes(&resolved(&with.class, &scope), false, &input, event, true)?];
        // A `State` changes at the event, so the event may be `last`; a `Memory` changes after it.
        let after_first = self.before(first, event);
        let before_last = self.before(event, last);
        let edge = if property.is_state { last } else { first };
        let at_edge = self.formulas.literal(Atom::Same(event, edge), true);
        parts.extend(match property.is_state {
            true => [after_first, self.formulas.join(false, [before_last, at_edge])],
            false => [before_last, self.formulas.join(false, [after_first, at_edge])],
        });
        if let Some((pat, condition)) = &with.condition {
            let state = self.pattern(Some(pat), &property.class, &mut scope, &mut made)?;
            let class = resolved(&property.class, &scope);
            parts.push(self.observes(&class, property.is_state, &state, event, true)?);
            parts.push(self.proposition(condition, true, &scope)?);
        }
        let progress = self.formulas.join(true, parts);
        Ok(self.quantify(true, &made, progress))
    }

    fn before(&mut self, first: LocalId, second: LocalId) -> Formula {
        let here = Some(self.location(second));
        self.formulas.literal(Atom::Before { first, second, here }, true)
    }

    /// New variables for a value of a class.
    fn produced(&mut self, class: &Expr, made: &mut Vec<LocalId>) -> Built<Expr> {
        let View::Con(Con::Class, [ty]) = self.hir.types.view(class.ty) else {
            panic!("the type checker accepts only classes here");
        };
        let ty = *ty;
        self.variable(&Expr { kind: ExprKind::Unit, ty, span: class.span }, false, made)
    }

    /// The value that a pattern matches, with new variables for those of the pattern.
    fn pattern(
        &mut self,
        pat: Option<&Pat>,
        class: &Expr,
        scope: &mut Scope,
        made: &mut Vec<LocalId>,
    ) -> Built<Expr> {
        match pat {
            None => self.produced(class, made),
            Some(pat) => self.matched(pat, scope, made),
        }
    }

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
