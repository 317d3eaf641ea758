//! Translates propositions to formulas.
//!
//! Names, applied predicates, `if`, `case` and local definitions are expanded. A construct that
//! cannot be expanded is rejected with a reason, never guessed.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_hir::normal::{Cases, NormalForm};
use evc_hir::scope::{
    Scope, apply_scope, local_variable_expr, reduce_application, scope_with_pattern,
};
use evc_hir::semantics::{depends_on_events, is_linearizable};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{
    Builtin, Expr, ExprKind, Hir, LocalId, Pat, PatKind, Quantifier, aggregate, class_combinator,
    conversion, global_name,
};
use evc_reference::judge::Containment;

use crate::formula::{Atom, Formula, Formulas};
use crate::refused::Refused;
use crate::step::Observed;

mod atoms;
mod variables;

/// The maximum nesting depth of definitions.
const DEPTH_MAX: u32 = 500;

/// The maximum number of subexpressions in a claim after its definitions are expanded.
const PARTS_MAX: u32 = 200_000;

/// The error message for observing a class whose arguments are variables.
pub(crate) const ARGUMENTS: &str = "the search cannot observe a class whose arguments are \
                                    variables: bind these variables with `forall` at the start of \
                                    the claim";

pub(crate) type Built<T = Formula> = Result<T, Refused>;

/// Translates the propositions of one claim.
pub(crate) struct Translation<'a> {
    pub(crate) hir: &'a Hir,
    pub(crate) formulas: &'a mut Formulas,
    /// The classes that the claim observes.
    pub(crate) observed: Vec<Observed>,
    /// Whether `forall` ranges only over the events so far, as in an assumption.
    pub(crate) is_so_far: bool,
    /// Whether an assumption was omitted because it cannot be translated.
    pub(crate) omits_assumptions: bool,
    /// If this is `Some`, the translation only collects the variables in the arguments of classes
    /// here. Each entry is the corresponding source variable, if there is one.
    pub(crate) arguments: Option<Vec<Option<LocalId>>>,
    /// The variables for events.
    events: BTreeSet<LocalId>,
    /// The ID for the next quantified variable. These IDs differ from those of all source
    /// variables.
    next: u32,
    /// The innermost enclosing proposition outside the library.
    place: Option<Span>,
    depth: u32,
    parts: u32,
}

impl<'a> Translation<'a> {
    pub(crate) fn new(hir: &'a Hir, formulas: &'a mut Formulas) -> Self {
        Self {
            hir,
            formulas,
            observed: Vec::new(),
            is_so_far: false,
            omits_assumptions: false,
            arguments: None,
            events: BTreeSet::new(),
            next: hir.locals.len() as u32,
            place: None,
            depth: 0,
            parts: 0,
        }
    }

    /// Returns a location in the user's source for `span`: `span` itself or, if it is in the
    /// library, the location where the user's code calls into the library.
    fn user_span(&self, span: Span) -> Span {
        match self.place {
            Some(place) if self.formulas.reference.is_library(span) => place,
            _ => span,
        }
    }

    /// Returns an error that rejects the claim for `reason`, located in the user's source for
    /// `span`.
    fn reject<T>(&self, span: Span, reason: &str) -> Built<T> {
        Err(Refused::at(&self.formulas.reference, self.user_span(span), reason))
    }

    /// Returns the formula that the proposition `expr` has the value `truth`, by cases on the kind
    /// of `expr`.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn translate_by_kind(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        match &expr.kind {
            ExprKind::Logic(connective, a, b) => {
                self.translate_connective(*connective, a, b, truth, scope)
            }
            // A false `forall` is an `exists` of the false body, and the reverse.
            ExprKind::Quantified(quantifier, variables, body) => {
                let is_existential = *quantifier == Quantifier::Exists;
                let mut made = Vec::new();
                let scope = self.declare_variables(variables, is_existential, scope, &mut made)?;
                let body = self.translate_proposition(body, truth, &scope)?;
                Ok(self.quantify(truth == is_existential, &made, body))
            }
            ExprKind::Observes(class, value, event) => {
                let event = self.event_variable(event, scope)?;
                self.translate_observation(
                    &apply_scope(class, scope),
                    false,
                    &apply_scope(value, scope),
                    event,
                    truth,
                )
            }
            ExprKind::Holds(inner) => self.translate_proposition(inner, truth, scope),
            ExprKind::Member(value, list) => self.translate_membership(
                &apply_scope(value, scope),
                &apply_scope(list, scope),
                truth,
            ),
            ExprKind::Bool(value) => Ok(Formulas::from_bool(*value == truth)),
            ExprKind::If(condition, yes, no) => {
                self.translate_cases(condition, (yes, truth), (no, truth), scope)
            }
            // A boolean that depends on events only through their locations is an ordinary value.
            _ if self.has_type_constructor(expr.ty, &Con::Bool) => {
                self.translate_boolean(expr, truth, scope)
            }
            // Expressions have no effects, so a name can be replaced by its value.
            ExprKind::Let(pat, value, body) => self.translate_proposition(
                body,
                truth,
                &scope_with_pattern(self.hir, pat, apply_scope(value, scope), scope),
            ),
            ExprKind::LetRec(local, function, body) => {
                let name =
                    Expr { kind: ExprKind::Local(*local, Vec::new()), ..(**function).clone() };
                let kind = ExprKind::LetRec(
                    *local,
                    apply_scope(function, scope).into(),
                    name.clone().into(),
                );
                let mut scope = scope.clone();
                scope.insert(*local, Expr { kind, ..name });
                self.translate_proposition(body, truth, &scope)
            }
            ExprKind::Case(value, arms) => {
                self.translate_case(&apply_scope(value, scope), arms, truth, scope)
            }
            // Any other expression is expanded, is independent of events, or is rejected.
            ExprKind::Local(..)
            | global_name!()
            | ExprKind::Operation(..)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Unit
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Type(_)
            | aggregate!()
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | conversion!()
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | class_combinator!()
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Error => self.translate_application(expr, truth, scope),
        }
    }

    /// Translates a `case` on `value` into a disjunction over `arms`: the arm matches, no earlier
    /// arm does, and its body has the value `truth`.
    fn translate_case(
        &mut self,
        value: &Expr,
        arms: &[(Pat, Expr)],
        truth: bool,
        scope: &Scope,
    ) -> Built {
        let mut parts = Vec::new();
        for (at, (pat, body)) in arms.iter().enumerate() {
            let like = |kind| Expr { kind, ty: body.ty, span: body.span };
            let bool = |value| like(ExprKind::Bool(value));
            let mut tests: Vec<_> =
                arms.iter().take(at).map(|(pat, _)| (pat.clone(), bool(false))).collect();
            tests.push((pat.clone(), bool(true)));
            tests.push((Pat { kind: PatKind::Wild, ..pat.clone() }, bool(false)));
            let matches =
                self.translate_condition(&like(ExprKind::Case(value.clone().into(), tests)), true)?;
            let mut inner = scope.clone();
            pat.for_each_variable(&mut |id| {
                let kind = ExprKind::Case(
                    value.clone().into(),
                    vec![(pat.clone(), local_variable_expr(self.hir, id))],
                );
                inner.insert(id, Expr { kind, ..local_variable_expr(self.hir, id) });
            });
            let body = self.translate_proposition(body, truth, &inner)?;
            parts.push(self.formulas.join_formulas(true, [matches, body]));
        }
        Ok(self.formulas.join_formulas(false, parts))
    }

    /// Returns the formula that `expr`, an applied predicate or a name, has the value `truth`.
    fn translate_application(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        let (head, args) = expr.head_and_args();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(Builtin::Negation), [operand]) => {
                return self.translate_proposition(operand, !truth, scope);
            }
            (ExprKind::Builtin(order @ (Builtin::Before | Builtin::LocallyBefore)), [a, b]) => {
                let first = self.event_variable(a, scope)?;
                let second = self.event_variable(b, scope)?;
                let here = (*order == Builtin::LocallyBefore).then(|| self.event_location(second));
                return Ok(self.formulas.literal(Atom::Before { first, second, here }, truth));
            }
            // Do not expand the relation: its name shows which values of a variable matter.
            _ if Containment::from_call(&self.formulas.reference, expr).is_some() => {
                return self.translate_condition(&apply_scope(expr, scope), truth);
            }
            _ if is_linearizable(self.hir, head) => {
                for arg in &args {
                    self.note_arguments(&apply_scope(arg, scope));
                }
                let reason = "the search cannot check `linearizable` inside a larger claim: make \
                              it a claim of its own";
                return self.reject(expr.span, reason);
            }
            _ => {}
        }
        if let Some((body, scope)) = reduce_application(self.hir, expr, Vec::new(), scope) {
            return self.translate_proposition(&body, truth, &scope);
        }
        let expr = apply_scope(expr, scope);
        if depends_on_events(self.hir, &expr) {
            let reason = "the search cannot check a proposition about events that uses recursion \
                          or a fold: write it with `forall` and `exists`";
            return self.reject(expr.span, reason);
        }
        self.translate_condition(&expr, truth)
    }

    /// Returns the formula that `expr`, of type `Bool`, has the value `truth`.
    fn translate_boolean(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        let (head, args) = expr.head_and_args();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(Builtin::Not), [operand]) => {
                return self.translate_proposition(operand, !truth, scope);
            }
            (ExprKind::Builtin(builtin @ (Builtin::Equal | Builtin::Unequal)), [a, b]) => {
                let is_equal = truth == (*builtin == Builtin::Equal);
                if let Some(formula) = self.translate_equation(
                    &apply_scope(a, scope),
                    &apply_scope(b, scope),
                    is_equal,
                )? {
                    return Ok(formula);
                }
            }
            _ => {}
        }
        let value = apply_scope(expr, scope);
        match self
            .has_events(&value)
            .then(|| reduce_application(self.hir, expr, Vec::new(), scope))
            .flatten()
        {
            Some((body, scope)) => self.translate_proposition(&body, truth, &scope),
            None => self.translate_condition(&value, truth),
        }
    }

    /// Returns whether the outermost constructor of `ty` is `con`.
    fn has_type_constructor(&self, ty: TyId, con: &Con) -> bool {
        matches!(self.hir.types.view(ty), View::Con(head, _) if head == con)
    }
}

impl NormalForm for Translation<'_> {
    type Formula = Formula;
    type Error = Refused;
    // The alternatives of a formula are the states of its automaton.
    const CASES: Cases = Cases::Disjunctive;

    fn translate_proposition(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        self.parts += 1;
        if self.depth == DEPTH_MAX || self.parts > PARTS_MAX {
            return self.reject(
                expr.span,
                "the claim is too large for the search once its definitions are expanded",
            );
        }
        let outer = self.place.replace(self.user_span(expr.span));
        self.depth += 1;
        let built = self.translate_by_kind(expr, truth, scope);
        self.depth -= 1;
        self.place = outer;
        built
    }

    fn join(&mut self, is_all: bool, parts: [Formula; 2]) -> Formula {
        self.formulas.join_formulas(is_all, parts)
    }
}
