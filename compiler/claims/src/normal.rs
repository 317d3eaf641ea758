//! Translates propositions to formulas.
//!
//! Names, predicates with their arguments, `if`, `case` and local definitions are replaced by what
//! they stand for. What cannot be seen through is refused with a reason, never guessed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_hir::semantics::depends_on_events;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{
    Builtin, Connective, DefKind, Expr, ExprKind, Hir, LocalId, Pat, PatKind, Quantifier,
};
use evc_reference::datum::{Datum, NoDatum};

use crate::formula::{Atom, Events, Formula, Formulas, Variable};
use crate::term::Term;

/// The maximum depth of definitions in each other.
const DEPTH_MAX: u32 = 500;

/// Why a class with variable arguments cannot be observed.
pub(crate) const ARGUMENTS: &str = "it observes a class whose arguments are variables: `forall` \
                                    can introduce them before all events";

/// Why a claim cannot be translated.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Refused(String);

impl Refused {
    pub(crate) fn new(reason: impl Into<String>) -> Self {
        Self(reason.into())
    }
}

/// A class that a claim observes.
#[derive(Clone, Debug)]
pub struct Observed {
    /// The class, an expression without variables.
    pub class: Arc<Expr>,
    /// Whether the claim uses its values before the event, rather than after it.
    pub before: bool,
    /// Identifies the class.
    key: String,
}

/// The meaning of local variables: expressions whose own variables are those of quantifiers.
pub(crate) type Scope = BTreeMap<LocalId, Expr>;

pub(crate) type Built<T = Formula> = Result<T, Refused>;

/// Translates the propositions of one claim.
pub(crate) struct Translation<'a> {
    pub(crate) hir: &'a Hir,
    pub(crate) formulas: &'a mut Formulas,
    /// The classes that the claim observes.
    pub(crate) observed: Vec<Observed>,
    /// Whether `forall` speaks of the events so far, as in an assumption.
    pub(crate) is_so_far: bool,
    /// The variables for events.
    events: BTreeSet<LocalId>,
    /// The first number of a variable of a quantifier: each gets one of its own.
    first: u32,
    next: u32,
    depth: u32,
}

impl<'a> Translation<'a> {
    pub(crate) fn new(hir: &'a Hir, formulas: &'a mut Formulas) -> Self {
        let (events, first) = (BTreeSet::new(), hir.locals.len() as u32);
        let (observed, is_so_far) = (Vec::new(), false);
        Self { hir, formulas, observed, is_so_far, events, first, next: first, depth: 0 }
    }

    /// The formula that says that a proposition has this truth value.
    pub(crate) fn proposition(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        if self.depth == DEPTH_MAX {
            return Err(Refused::new("its definitions are nested too deeply"));
        }
        self.depth += 1;
        let built = self.form(expr, truth, scope);
        self.depth -= 1;
        built
    }

    fn form(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        match &expr.kind {
            ExprKind::Logic(connective, a, b) => self.logic(*connective, (a, b), truth, scope),
            ExprKind::Quantified(quantifier, variables, body) => {
                self.quantified(*quantifier, variables, body, truth, scope)
            }
            ExprKind::Observes(class, value, event) => {
                let value = self.resolved(value, scope);
                self.observes(&self.resolved(class, scope), &value, event, truth, scope)
            }
            ExprKind::Holds(inner) => self.boolean(inner, truth, scope),
            ExprKind::Bool(value) => Ok(Formulas::is(*value == truth)),
            ExprKind::If(condition, yes, no) => {
                let mut parts = Vec::new();
                for (is_met, branch) in [(true, yes), (false, no)] {
                    let condition = self.boolean(condition, is_met, scope)?;
                    let branch = self.proposition(branch, truth, scope)?;
                    parts.push(self.formulas.join(true, [condition, branch]));
                }
                Ok(self.formulas.join(false, parts))
            }
            ExprKind::Let(pat, value, body) => {
                let value = self.resolved(value, scope);
                self.proposition(body, truth, &bound(self.hir, pat, value, scope))
            }
            ExprKind::LetRec(local, function, body) => {
                let itself =
                    Expr { kind: ExprKind::Local(*local, Vec::new()), ..(**function).clone() };
                let function = ExprKind::LetRec(
                    *local,
                    self.resolved(function, scope).into(),
                    itself.clone().into(),
                );
                let mut scope = scope.clone();
                scope.insert(*local, Expr { kind: function, ..itself });
                self.proposition(body, truth, &scope)
            }
            ExprKind::Case(value, arms) => {
                let value = self.resolved(value, scope);
                self.case(&value, arms, truth, scope)
            }
            ExprKind::Apply(..) | ExprKind::Local(..) | ExprKind::Global(..) => {
                self.application(expr, truth, scope)
            }
            _ if self.is(expr.ty, &Con::Bool) => self.boolean(expr, truth, scope),
            _ => Err(Refused::new("it contains a proposition that a search cannot see through")),
        }
    }

    fn logic(
        &mut self,
        connective: Connective,
        (a, b): (&Expr, &Expr),
        truth: bool,
        scope: &Scope,
    ) -> Built {
        let (is_all, of_a) = match connective {
            Connective::And | Connective::Conj => (truth, truth),
            Connective::Or | Connective::Disj => (!truth, truth),
            Connective::Implies => (!truth, !truth),
            Connective::Iff => {
                let mut parts = Vec::new();
                for of_a in [true, false] {
                    let a = self.proposition(a, of_a, scope)?;
                    let b = self.proposition(b, of_a == truth, scope)?;
                    parts.push(self.formulas.join(true, [a, b]));
                }
                return Ok(self.formulas.join(false, parts));
            }
        };
        let parts = [self.proposition(a, of_a, scope)?, self.proposition(b, truth, scope)?];
        Ok(self.formulas.join(is_all, parts))
    }

    fn quantified(
        &mut self,
        quantifier: Quantifier,
        variables: &[LocalId],
        body: &Expr,
        truth: bool,
        scope: &Scope,
    ) -> Built {
        let (mut scope, mut made) = (scope.clone(), Vec::new());
        for local in variables {
            let own = &self.hir[*local];
            let expr = Expr {
                kind: ExprKind::Local(*local, Vec::new()),
                ty: own.scheme.ty,
                span: own.span,
            };
            let variable = self.variable(&expr, &mut made)?;
            scope.insert(*local, variable);
        }
        let body = self.proposition(body, truth, &scope)?;
        Ok(self.quantify(truth == (quantifier == Quantifier::Exists), &made, body))
    }

    /// Binds variables: there are some, or for all, values and events.
    pub(crate) fn quantify(&mut self, is_some: bool, made: &[LocalId], body: Formula) -> Formula {
        let events = match is_some {
            true => Events::Some,
            false if self.is_so_far => Events::EverySoFar,
            false => Events::Every,
        };
        made.iter().rev().fold(body, |body, own| {
            if !self.events.contains(own) {
                return self.formulas.value(is_some, *own, &[], body);
            }
            let (location, here) = (self.formulas.locations[own], self.location(*own));
            let body = match self.formulas.mentions(body, location) {
                true => {
                    let at = self.formulas.literal(Atom::At(*own, here), is_some);
                    let body = self.formulas.join(is_some, [at, body]);
                    self.formulas.value(is_some, location, &[], body)
                }
                false => body,
            };
            self.formulas.event(events, *own, body)
        })
    }

    /// The location of an event.
    pub(crate) fn location(&self, event: LocalId) -> Term {
        Term::Variable(self.formulas.locations[&event])
    }

    /// A new variable for an event.
    pub(crate) fn new_event(&mut self, made: &mut Vec<LocalId>) -> LocalId {
        let [event, location] = [0, 1].map(|more| LocalId(self.next + more));
        self.next += 2;
        made.push(event);
        self.events.insert(event);
        let domain = self
            .formulas
            .reference
            .locations()
            .map(|own| own.into_iter().map(|loc| self.formulas.values.constant(loc)).collect());
        let ty = self.hir.main.as_ref().expect("a specification that runs has one").ty;
        self.formulas.variables.insert(location, Variable { ty, domain, met: Vec::new() });
        self.formulas.locations.insert(event, location);
        event
    }

    /// New variables for a value of a type, which is that of `like`. Each component of a tuple gets
    /// one of its own, so that patterns can take the tuple apart.
    pub(crate) fn variable(&mut self, like: &Expr, made: &mut Vec<LocalId>) -> Built<Expr> {
        let types = &self.hir.types;
        let expr = |kind| Expr { kind, ty: like.ty, span: like.span };
        match types.view(like.ty) {
            View::Con(Con::Unit, _) => return Ok(expr(ExprKind::Unit)),
            View::Con(Con::Product, _) => {
                let mut parts = Vec::new();
                for ty in types.components(like.ty) {
                    parts.push(self.variable(&Expr { ty, ..like.clone() }, made)?);
                }
                return Ok(expr(ExprKind::Tuple(parts)));
            }
            _ => {}
        }
        if self.is(like.ty, &Con::Event) {
            return Ok(expr(ExprKind::Local(self.new_event(made), Vec::new())));
        }
        let is_odd = |view: View<'_>| match view {
            View::Con(con, _) => matches!(
                con,
                Con::Event | Con::Arrow | Con::Deq | Con::Class | Con::Prop | Con::Type
            ),
            View::Var | View::Generic(_) => true,
        };
        if types.any(like.ty, &is_odd) {
            let ty = types.show(like.ty);
            return Err(Refused::new(format!("it quantifies over all values of the type `{ty}`")));
        }
        let id = LocalId(self.next);
        self.next += 1;
        made.push(id);
        let domain = self.formulas.reference.all_values(like.ty).map(|values| {
            values.into_iter().map(|value| self.formulas.values.constant(value)).collect()
        });
        self.formulas.variables.insert(id, Variable { ty: like.ty, domain, met: Vec::new() });
        Ok(expr(ExprKind::Local(id, Vec::new())))
    }

    /// Whether a class produces a value at an event.
    pub(crate) fn observes(
        &mut self,
        class: &Expr,
        value: &Expr,
        event: &Expr,
        truth: bool,
        scope: &Scope,
    ) -> Built {
        let event = self.event(event, scope)?;
        let class = self.observed_class(class, false)?;
        let atom = match self.term(value)? {
            Ok(value) => Atom::Observes { class, value, event },
            Err(reason) => return Ok(self.formulas.unknown(reason)),
        };
        Ok(self.formulas.literal(atom, truth))
    }

    /// The number of a class among the observed ones.
    pub(crate) fn observed_class(&mut self, class: &Expr, before: bool) -> Built<u32> {
        if !self.free(class).is_empty() {
            return Err(Refused::new(ARGUMENTS));
        }
        let key = key(class).unwrap_or_else(|| format!("{:?}", class.kind));
        let is_it = |own: &Observed| own.before == before && own.key == key;
        let known = self.observed.iter().position(is_it);
        let number = known.unwrap_or_else(|| {
            let class = self.formulas.reference.adopt(class.clone());
            self.observed.push(Observed { class, before, key });
            self.observed.len() - 1
        });
        Ok(number as u32)
    }

    /// The variable of an event.
    fn event(&self, expr: &Expr, scope: &Scope) -> Built<LocalId> {
        match self.resolved(expr, scope).kind {
            ExprKind::Local(id, _) if self.events.contains(&id) => Ok(id),
            _ => Err(Refused::new("it computes events: `exists` and `forall` can name them")),
        }
    }

    /// A choice by patterns: some arm matches, no earlier one does, and its proposition has the
    /// truth value.
    fn case(&mut self, value: &Expr, arms: &[(Pat, Expr)], truth: bool, scope: &Scope) -> Built {
        let mut parts = Vec::new();
        for (at, (pat, body)) in arms.iter().enumerate() {
            let bool = |value| Expr { kind: ExprKind::Bool(value), ..value_like(body) };
            let mut tests: Vec<_> =
                arms.iter().take(at).map(|(pat, _)| (pat.clone(), bool(false))).collect();
            tests.push((pat.clone(), bool(true)));
            tests.push((Pat { kind: PatKind::Wild, ..pat.clone() }, bool(false)));
            let kind = ExprKind::Case(value.clone().into(), tests);
            let matches = Expr { kind, ..value_like(body) };
            let matches = self.boolean(&matches, true, &Scope::new())?;
            let mut inner = scope.clone();
            pat.each_variable(&mut |id| {
                let own = &self.hir[id];
                let (ty, span) = (own.scheme.ty, own.span);
                let part = Expr { kind: ExprKind::Local(id, Vec::new()), ty, span };
                let kind = ExprKind::Case(value.clone().into(), vec![(pat.clone(), part)]);
                inner.insert(id, Expr { kind, ty, span });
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
                let (first, second) = (self.event(a, scope)?, self.event(b, scope)?);
                let here = (*order == Builtin::LocallyBefore).then(|| self.location(second));
                return Ok(self.formulas.literal(Atom::Before { first, second, here }, truth));
            }
            (ExprKind::Builtin(_), _) => return self.boolean(expr, truth, scope),
            _ => {}
        }
        match self.reduced(expr, Vec::new(), scope)? {
            Some((body, scope)) => self.proposition(&body, truth, &scope),
            None if self.is(expr.ty, &Con::Bool) => self.boolean(expr, truth, scope),
            None => {
                let resolved = self.resolved(expr, scope);
                if depends_on_events(self.hir, &resolved) {
                    let reason = "it calls a predicate that a search cannot see through";
                    return Err(Refused::new(reason));
                }
                match self.term(&resolved)? {
                    Ok(term) => Ok(self.formulas.literal(Atom::Holds(term), truth)),
                    Err(reason) => Ok(self.formulas.unknown(reason)),
                }
            }
        }
    }

    /// What an application stands for: the body of the function, with its arguments in the scope.
    /// `None` if the function is recursive or built in.
    fn reduced(
        &mut self,
        head: &Expr,
        mut args: Vec<Expr>,
        scope: &Scope,
    ) -> Built<Option<(Expr, Scope)>> {
        match &head.kind {
            ExprKind::Apply(function, arg) => {
                args.push(self.resolved(arg, scope));
                self.reduced(function, args, scope)
            }
            ExprKind::Global(id, _) if self.hir[*id].kind != DefKind::LetRec => {
                let body = &self.hir[*id].body;
                match (&body.kind, args.is_empty()) {
                    (ExprKind::Lambda(..), true) => Ok(None),
                    (_, true) => Ok(Some((body.clone(), Scope::new()))),
                    _ => self.reduced(body, args, &Scope::new()),
                }
            }
            ExprKind::Local(id, _) => match scope.get(id).cloned() {
                Some(own) if args.is_empty() => match own.kind {
                    ExprKind::Local(..) => Ok(None),
                    _ => Ok(Some((own, Scope::new()))),
                },
                Some(own) => self.reduced(&own, args, &Scope::new()),
                None => Ok(None),
            },
            ExprKind::Lambda(pat, body) => match args.pop() {
                Some(arg) => {
                    let scope = bound(self.hir, pat, arg, scope);
                    match args.is_empty() {
                        true => Ok(Some(((**body).clone(), scope))),
                        false => self.reduced(body, args, &scope),
                    }
                }
                None => Ok(None),
            },
            ExprKind::Let(pat, value, body) => {
                let scope = bound(self.hir, pat, self.resolved(value, scope), scope);
                self.reduced(body, args, &scope)
            }
            _ => Ok(None),
        }
    }

    /// The formula that says that an expression of type `Bool` has this truth value.
    fn boolean(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Built {
        match &expr.kind {
            ExprKind::Bool(value) => return Ok(Formulas::is(*value == truth)),
            ExprKind::And(a, b) | ExprKind::Or(a, b) => {
                let is_and = matches!(expr.kind, ExprKind::And(..));
                let parts = [self.boolean(a, truth, scope)?, self.boolean(b, truth, scope)?];
                return Ok(self.formulas.join(is_and == truth, parts));
            }
            ExprKind::If(condition, yes, no) => {
                let mut parts = Vec::new();
                for (is_met, branch) in [(true, yes), (false, no)] {
                    let condition = self.boolean(condition, is_met, scope)?;
                    let branch = self.boolean(branch, truth, scope)?;
                    parts.push(self.formulas.join(true, [condition, branch]));
                }
                return Ok(self.formulas.join(false, parts));
            }
            ExprKind::Apply(..) => {
                let (head, args) = expr.spine();
                match (&head.kind, &args[..]) {
                    (ExprKind::Builtin(Builtin::Not), [operand]) => {
                        return self.boolean(operand, !truth, scope);
                    }
                    (ExprKind::Builtin(own @ (Builtin::Equal | Builtin::Unequal)), [a, b]) => {
                        let truth = truth == (*own == Builtin::Equal);
                        if let Some(equal) = self.equation((a, b), truth, scope)? {
                            return Ok(equal);
                        }
                    }
                    _ => {}
                }
            }
            _ => {}
        }
        let resolved = self.resolved(expr, scope);
        if self.has_event_values(&resolved) {
            return match self.reduced(expr, Vec::new(), scope)? {
                Some((body, scope)) => self.boolean(&body, truth, &scope),
                None => Err(Refused::new(
                    "it computes with events: `observes`, `before` and `=` can compare them",
                )),
            };
        }
        match self.term(&resolved)? {
            Ok(term) => Ok(self.formulas.literal(Atom::Holds(term), truth)),
            Err(reason) => Ok(self.formulas.unknown(reason)),
        }
    }

    /// An equation of events or of values that are compared by their structure.
    fn equation(
        &mut self,
        (a, b): (&Expr, &Expr),
        truth: bool,
        scope: &Scope,
    ) -> Built<Option<Formula>> {
        let (a, b) = (self.resolved(a, scope), self.resolved(b, scope));
        if let (ExprKind::Local(one, _), ExprKind::Local(other, _)) = (&a.kind, &b.kind)
            && self.events.contains(one)
            && self.events.contains(other)
        {
            return Ok(Some(self.formulas.literal(Atom::Same(*one, *other), truth)));
        }
        // The equality of a declared type may differ from that of structures.
        let declared = |view: View<'_>| matches!(view, View::Con(Con::Named(..), _));
        let is_declared = [&a, &b].iter().any(|own| self.hir.types.any(own.ty, &declared));
        if is_declared || self.has_event_values(&a) || self.has_event_values(&b) {
            return Ok(None);
        }
        Ok(Some(match (self.term(&a)?, self.term(&b)?) {
            (Ok(a), Ok(b)) => self.formulas.equation(a, b, truth),
            (Err(reason), _) | (_, Err(reason)) => self.formulas.unknown(reason),
        }))
    }

    /// The term of an expression whose variables are those of quantifiers, or why it has no value.
    pub(crate) fn term(&mut self, expr: &Expr) -> Built<Result<Term, NoDatum>> {
        let term = match &expr.kind {
            ExprKind::Local(id, _) if id.0 >= self.first => {
                if self.events.contains(id) {
                    return Err(Refused::new(
                        "it uses an event as a value: `observes` gives the values at an event",
                    ));
                }
                Term::Variable(*id)
            }
            ExprKind::Apply(function, event)
                if matches!(function.kind, ExprKind::Builtin(Builtin::Location))
                    && matches!(event.kind, ExprKind::Local(..)) =>
            {
                self.location(self.event(event, &Scope::new())?)
            }
            ExprKind::Unit => Term::Constant(self.formulas.values.constant(Datum::unit())),
            ExprKind::ToInt(inner) => return self.term(inner),
            ExprKind::Tuple(parts) => {
                let mut terms = Vec::new();
                for part in parts {
                    match self.term(part)? {
                        Ok(term) => terms.push(term),
                        Err(reason) => return Ok(Err(reason)),
                    }
                }
                self.formulas.values.tuple(terms)
            }
            ExprKind::Apply(function, inner)
                if matches!(function.kind, ExprKind::Builtin(Builtin::Inl | Builtin::Inr)) =>
            {
                let is_left = matches!(function.kind, ExprKind::Builtin(Builtin::Inl));
                match self.term(inner)? {
                    Ok(inner) => self.formulas.values.injected(is_left, inner),
                    Err(reason) => return Ok(Err(reason)),
                }
            }
            _ => {
                let mut expr = expr.clone();
                self.name_locations(&mut expr);
                let free = self.free(&expr).into_iter().collect();
                let expr = self.formulas.reference.adopt(expr);
                let code = self.formulas.values.code(expr, free);
                return Ok(self.formulas.values.computed(code, [].into()));
            }
        };
        Ok(Ok(term))
    }

    /// Replaces the locations of events by variables.
    fn name_locations(&self, expr: &mut Expr) {
        expr.each_mut(&mut |part| {
            if let ExprKind::Apply(function, event) = &part.kind
                && let ExprKind::Builtin(Builtin::Location) = function.kind
                && let ExprKind::Local(event, _) = &event.kind
                && let Some(location) = self.formulas.locations.get(event)
            {
                part.kind = ExprKind::Local(*location, Vec::new());
            }
        });
    }

    /// The variables of quantifiers in an expression.
    fn free(&self, expr: &Expr) -> BTreeSet<LocalId> {
        let mut found = BTreeSet::new();
        expr.each(&mut |part| {
            if let ExprKind::Local(id, _) = part.kind
                && id.0 >= self.first
            {
                found.insert(id);
            }
        });
        found
    }

    /// Whether an expression uses more of an event than its location.
    fn has_event_values(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id, _) => self.events.contains(id),
            ExprKind::Apply(function, operand)
                if matches!(function.kind, ExprKind::Builtin(Builtin::Location)) =>
            {
                !matches!(operand.kind, ExprKind::Local(..)) && self.has_event_values(operand)
            }
            _ => {
                let mut found = false;
                expr.each_child(&mut |child| found |= self.has_event_values(child));
                found
            }
        }
    }

    /// An expression in which only variables of quantifiers are left.
    pub(crate) fn resolved(&self, expr: &Expr, scope: &Scope) -> Expr {
        let mut expr = expr.clone();
        expr.substitute(scope);
        expr
    }

    fn is(&self, ty: TyId, con: &Con) -> bool {
        matches!(self.hir.types.view(ty), View::Con(own, _) if own == con)
    }
}

/// The place and type of an expression, for another one.
fn value_like(expr: &Expr) -> Expr {
    Expr { kind: ExprKind::Unit, ty: expr.ty, span: expr.span }
}

/// A scope with the variables of a pattern that matches every value.
pub(crate) fn bound(hir: &Hir, pat: &Pat, value: Expr, scope: &Scope) -> Scope {
    let mut scope = scope.clone();
    bind(hir, pat, value, &mut scope);
    scope
}

fn bind(hir: &Hir, pat: &Pat, value: Expr, scope: &mut Scope) {
    match (&pat.kind, &value.kind) {
        (PatKind::Wild | PatKind::Unit, _) => {}
        (PatKind::Var(id), _) => {
            scope.insert(*id, value);
        }
        (PatKind::Tuple(pats), ExprKind::Tuple(parts)) if pats.len() <= parts.len() => {
            for (at, pat) in pats.iter().enumerate() {
                let is_last = at + 1 == pats.len() && pats.len() < parts.len();
                let part = match is_last {
                    true => {
                        Expr { kind: ExprKind::Tuple(parts[at..].to_vec()), ty: pat.ty, ..value }
                    }
                    false => parts[at].clone(),
                };
                bind(hir, pat, part, scope);
            }
        }
        _ => pat.each_variable(&mut |id| {
            let (ty, span) = (hir[id].scheme.ty, hir[id].span);
            let itself = Expr { kind: ExprKind::Local(id, Vec::new()), ty, span };
            let kind = ExprKind::Let(pat.clone().into(), value.clone().into(), itself.into());
            scope.insert(id, Expr { kind, ty, span });
        }),
    }
}

/// Identifies a class that consists of names and their arguments.
fn key(class: &Expr) -> Option<String> {
    Some(match &class.kind {
        ExprKind::Global(id, _) => format!("{id:?}"),
        ExprKind::Param(id) => format!("{id:?}"),
        ExprKind::Component(id, component) => format!("{id:?}{component:?}"),
        ExprKind::Int(value) => value.to_string(),
        ExprKind::Apply(function, arg) => format!("({} {})", key(function)?, key(arg)?),
        _ => return None,
    })
}
