//! Translates propositions to formulas.
//!
//! Names, predicates with their arguments, `if`, `case` and local definitions are replaced by what
//! they stand for. A construct that cannot be replaced is refused with a reason, never guessed.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_hir::normal::{Cases, NormalForm};
use evc_hir::scope::{Scope, bound, name, reduced, resolved};
use evc_hir::semantics::{depends_on_events, is_linearizable};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Builtin, Expr, ExprKind, Hir, LocalId, Pat, PatKind, Quantifier};
use evc_reference::judge::Containment;

use crate::formula::{Atom, Formula, Formulas};
use crate::refused::Refused;
use crate::step::Observed;

mod atoms;
mod variables;

/// The maximum nesting depth of definitions.
const DEPTH_MAX: u32 = 500;

/// The maximum number of parts that a claim has when its definitions are replaced.
const PARTS_MAX: u32 = 200_000;

/// Why a class with variable arguments cannot be observed.
pub(crate) const ARGUMENTS: &str = "it observes a class whose arguments are variables: bind \
                                    these variables with `forall` at the start of the claim";

pub(crate) type Built<T = Formula> = Result<T, Refused>;

/// Translates the propositions of one claim.
pub(crate) struct Translation<'a> {
    pub(crate) hir: &'a Hir,
    pub(crate) formulas: &'a mut Formulas,
    /// The classes that the claim observes.
    pub(crate) observed: Vec<Observed>,
    /// Whether `forall` speaks of the events so far, as in an assumption.
    pub(crate) is_so_far: bool,
    /// Whether an assumption is left out, because it has no translation.
    pub(crate) omits_assumptions: bool,
    /// The variables in the arguments of classes, collected if the translation only looks for them.
    /// Each entry is the corresponding variable of the text, if there is one.
    pub(crate) arguments: Option<Vec<Option<LocalId>>>,
    /// The variables for events.
    events: BTreeSet<LocalId>,
    /// The number of the next variable of a quantifier. Each such variable gets a number that no
    /// variable of the text has.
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

    /// A place in the user's text: `span` itself or, if `span` is in the library, the place where
    /// the text enters the library.
    fn own_place(&self, span: Span) -> Span {
        self.place.filter(|_| self.formulas.reference.is_library(span)).unwrap_or(span)
    }

    fn refuse<T>(&self, span: Span, reason: &str) -> Built<T> {
        Err(Refused::at(&self.formulas.reference, self.own_place(span), reason))
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn form(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        match &expr.kind {
            ExprKind::Logic(connective, a, b) => self.logic(*connective, a, b, truth, scope),
            // A false `forall` is an `exists` of the false body, and the reverse.
            ExprKind::Quantified(quantifier, variables, body) => {
                let is_existential = *quantifier == Quantifier::Exists;
                let mut made = Vec::new();
                let scope = self.declare(variables, is_existential, scope, &mut made)?;
                let body = self.proposition(body, truth, &scope)?;
                Ok(self.quantify(truth == is_existential, &made, body))
            }
            ExprKind::Observes(class, value, event) => {
                let event = self.event(event, scope)?;
                self.observes(&resolved(class, scope), false, &resolved(value, scope), event, truth)
            }
            ExprKind::Holds(inner) => self.proposition(inner, truth, scope),
            ExprKind::Member(value, list) => {
                self.member(&resolved(value, scope), &resolved(list, scope), truth)
            }
            ExprKind::Bool(value) => Ok(Formulas::is(*value == truth)),
            ExprKind::If(condition, yes, no) => {
                self.cases(condition, (yes, truth), (no, truth), scope)
            }
            // A boolean that uses nothing of events but their locations is a value like any other.
            _ if self.is(expr.ty, &Con::Bool) => self.boolean(expr, truth, scope),
            // Expressions have no effects, so a name can be replaced by its value.
            ExprKind::Let(pat, value, body) => {
                self.proposition(body, truth, &bound(self.hir, pat, resolved(value, scope), scope))
            }
            ExprKind::LetRec(local, function, body) => {
                let name =
                    Expr { kind: ExprKind::Local(*local, Vec::new()), ..(**function).clone() };
                let kind =
                    ExprKind::LetRec(*local, resolved(function, scope).into(), name.clone().into());
                let mut scope = scope.clone();
                scope.insert(*local, Expr { kind, ..name });
                self.proposition(body, truth, &scope)
            }
            ExprKind::Case(value, arms) => self.case(&resolved(value, scope), arms, truth, scope),
            // Any other expression is replaced by what it stands for, has nothing to do with
            // events, or is refused.
            ExprKind::Local(..)
            | ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Constant(..)
            | ExprKind::Builtin(_)
            | ExprKind::Component(..)
            | ExprKind::Data(..)
            | ExprKind::Abstract(..)
            | ExprKind::Operation(..)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Unit
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Type(_)
            | ExprKind::Tuple(_)
            | ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | ExprKind::Elements(_)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::ToBag(_)
            | ExprKind::ToInt(_)
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::Compose(..)
            | ExprKind::ComposeBags(..)
            | ExprKind::State(..)
            | ExprKind::Parallel(..)
            | ExprKind::At(..)
            | ExprKind::Delegate(..)
            | ExprKind::Until(..)
            | ExprKind::Default(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Form(..)
            | ExprKind::Null
            | ExprKind::Simulated(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Error => self.application(expr, truth, scope),
        }
    }

    /// A choice by patterns: some arm matches, no earlier one does, and its proposition has the
    /// truth value.
    fn case(&mut self, value: &Expr, arms: &[(Pat, Expr)], truth: bool, scope: &Scope) -> Built {
        let mut parts = Vec::new();
        for (at, (pat, body)) in arms.iter().enumerate() {
            let like = |kind| Expr { kind, ty: body.ty, span: body.span };
            let bool = |value| like(ExprKind::Bool(value));
            let mut tests: Vec<_> =
                arms.iter().take(at).map(|(pat, _)| (pat.clone(), bool(false))).collect();
            tests.push((pat.clone(), bool(true)));
            tests.push((Pat { kind: PatKind::Wild, ..pat.clone() }, bool(false)));
            let matches = self.holds(&like(ExprKind::Case(value.clone().into(), tests)), true)?;
            let mut inner = scope.clone();
            pat.each_variable(&mut |id| {
                let kind =
                    ExprKind::Case(value.clone().into(), vec![(pat.clone(), name(self.hir, id))]);
                inner.insert(id, Expr { kind, ..name(self.hir, id) });
            });
            let body = self.proposition(body, truth, &inner)?;
            parts.push(self.formulas.join(true, [matches, body]));
        }
        Ok(self.formulas.join(false, parts))
    }

    /// A predicate with its arguments, or a name.
    fn application(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        let (head, args) = expr.spine();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(Builtin::Negation), [operand]) => {
                return self.proposition(operand, !truth, scope);
            }
            (ExprKind::Builtin(order @ (Builtin::Before | Builtin::LocallyBefore)), [a, b]) => {
                let first = self.event(a, scope)?;
                let second = self.event(b, scope)?;
                let here = (*order == Builtin::LocallyBefore).then(|| self.location(second));
                return Ok(self.formulas.literal(Atom::Before { first, second, here }, truth));
            }
            // The name of the relation tells which values of a variable matter.
            _ if Containment::of(&self.formulas.reference, expr).is_some() => {
                return self.holds(&resolved(expr, scope), truth);
            }
            _ if is_linearizable(self.hir, head) => {
                args.iter().for_each(|arg| self.note_arguments(&resolved(arg, scope)));
                let reason = "`linearizable` is a part of it: make that a claim of its own";
                return self.refuse(expr.span, reason);
            }
            _ => {}
        }
        if let Some((body, scope)) = reduced(self.hir, expr, Vec::new(), scope) {
            return self.proposition(&body, truth, &scope);
        }
        let expr = resolved(expr, scope);
        if depends_on_events(self.hir, &expr) {
            let reason = "it computes a proposition about events, with recursion or a fold: write \
                          it with `forall` and `exists`";
            return self.refuse(expr.span, reason);
        }
        self.holds(&expr, truth)
    }

    /// The formula that says that an expression of type `Bool` has this truth value.
    fn boolean(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        let (head, args) = expr.spine();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(Builtin::Not), [operand]) => {
                return self.proposition(operand, !truth, scope);
            }
            (ExprKind::Builtin(builtin @ (Builtin::Equal | Builtin::Unequal)), [a, b]) => {
                let is_equal = truth == (*builtin == Builtin::Equal);
                if let Some(formula) =
                    self.equation(&resolved(a, scope), &resolved(b, scope), is_equal)?
                {
                    return Ok(formula);
                }
            }
            _ => {}
        }
        let value = resolved(expr, scope);
        match self.has_events(&value).then(|| reduced(self.hir, expr, Vec::new(), scope)).flatten()
        {
            Some((body, scope)) => self.proposition(&body, truth, &scope),
            None => self.holds(&value, truth),
        }
    }

    fn is(&self, ty: TyId, con: &Con) -> bool {
        matches!(self.hir.types.view(ty), View::Con(head, _) if head == con)
    }
}

impl NormalForm for Translation<'_> {
    type Formula = Formula;
    type Error = Refused;
    // The alternatives of a formula are the states of its automaton.
    const CASES: Cases = Cases::Disjunctive;

    fn proposition(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        self.parts += 1;
        if self.depth == DEPTH_MAX || self.parts > PARTS_MAX {
            return self.refuse(expr.span, "it is too large when its definitions are written out");
        }
        let outer = self.place.replace(self.own_place(expr.span));
        self.depth += 1;
        let built = self.form(expr, truth, scope);
        self.depth -= 1;
        self.place = outer;
        built
    }

    fn join(&mut self, is_all: bool, parts: [Formula; 2]) -> Formula {
        self.formulas.join(is_all, parts)
    }
}
