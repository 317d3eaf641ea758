//! Checks whether a class depends only on the past of an event. A class that enables an action must
//! do so. The class of a convergence may also depend on the states after the event.
//!
//! Definitions are unfolded with their arguments unevaluated, because an argument may depend on the
//! event as long as only a `Memory` uses it.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_base::Span;
use smol_str::{SmolStr, format_smolstr};

use crate::hir::{
    ClassForm, DefId, DefKind, Expr, ExprKind, Hir, LocalId, Pat, PatKind, StateKind,
};

/// A subexpression of a class that depends on the current event and not only on earlier events.
#[derive(Clone, Debug)]
pub(crate) struct Present {
    /// Its source location in the class, or the location of the reference to the definition that
    /// contains it.
    pub(crate) span: Span,
    /// Its own source location, if it is inside a definition that is not in the library.
    pub(crate) inside: Option<Span>,
    /// Which construct it is.
    pub(crate) kind: PresentKind,
}

/// A construct that depends on the event itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PresentKind {
    /// A message component, such as `m'base`, with its full name.
    Message(SmolStr),
    /// `State (…)`
    State,
    /// `Memory (…)` or `Prior (…)`, which do not reflect the current event. Only [`value_sources`]
    /// reports this kind.
    Earlier,
    /// A recursive class or `Prior(self)`: engines evaluate these at events only.
    Recursive,
    /// Any other class.
    Other,
}

/// The maximum number of expressions that the search visits. Functions are unfolded at every
/// application, which could take exponential time.
const STEPS_MAX: u32 = 10_000;

/// Returns the subexpressions of `class` that depend on the current event and not only on earlier
/// events.
pub(crate) fn event_dependent_parts(hir: &Hir, class: &Expr) -> Vec<Present> {
    value_sources(hir, class).into_iter().filter(|part| part.kind != PresentKind::Earlier).collect()
}

/// Returns the basic classes, such as message components and states, from which `class` computes
/// its values at an event.
pub(crate) fn value_sources(hir: &Hir, class: &Expr) -> Vec<Present> {
    let mut search = Search { hir, seen: BTreeSet::new(), left: STEPS_MAX, found: Vec::new() };
    search.visit_class(&Closure { expr: class, scope: None, from: None }, &mut Vec::new());
    search.found.dedup_by(|one, other| one.span == other.span && one.kind == other.kind);
    search.found
}

/// An unevaluated expression with the variable bindings in its scope.
#[derive(Clone)]
struct Closure<'h> {
    expr: &'h Expr,
    scope: Option<Rc<Bound<'h>>>,
    /// The reference in the searched class that leads to the definition containing the expression.
    from: Option<Way>,
}

/// The reference through which the search entered a definition.
#[derive(Clone, Copy)]
struct Way {
    span: Span,
    /// Whether the definition is in the library.
    library: bool,
}

/// A variable with its value, as a node in a linked list of bindings.
struct Bound<'h> {
    id: LocalId,
    /// The variable's unevaluated value, or `None` for a recursive function.
    value: Option<Closure<'h>>,
    outer: Option<Rc<Bound<'h>>>,
}

struct Search<'h> {
    hir: &'h Hir,
    /// The definitions without arguments that have been searched.
    seen: BTreeSet<DefId>,
    left: u32,
    found: Vec<Present>,
}

impl<'h> Search<'h> {
    /// Records the basic classes that the class `at` is built from. `at` may be a function that
    /// yields a class when applied to `args`, whose last element is the first argument.
    fn visit_class(&mut self, at: &Closure<'h>, args: &mut Vec<Closure<'h>>) {
        let Some(left) = self.left.checked_sub(1) else {
            return self.record_part(at, PresentKind::Other);
        };
        self.left = left;
        let inner = |expr| Closure { expr, scope: at.scope.clone(), from: at.from };
        match &at.expr.kind {
            ExprKind::Null | ExprKind::Any(_) | ExprKind::Error => {}
            ExprKind::State(StateKind::Memory, ..) | ExprKind::Form(ClassForm::Prior, _) => {
                self.record_part(at, PresentKind::Earlier);
            }
            ExprKind::State(StateKind::State, ..) => self.record_part(at, PresentKind::State),
            ExprKind::Component(id, component) => {
                let name = &self.hir[*id].name;
                let name = format_smolstr!("{name}{}", component.suffix());
                self.record_part(at, PresentKind::Message(name));
            }
            ExprKind::Compose(_, _, Some(_)) => self.record_part(at, PresentKind::Recursive),
            ExprKind::Compose(_, inputs, None) | ExprKind::ComposeBags(_, inputs) => {
                for input in inputs {
                    self.visit_class(&inner(input), &mut Vec::new());
                }
            }
            ExprKind::Parallel(a, b) | ExprKind::Otherwise(a, b) => {
                self.visit_class(&inner(a), &mut Vec::new());
                self.visit_class(&inner(b), &mut Vec::new());
            }
            ExprKind::Default(class, _) | ExprKind::At(class, _) => {
                self.visit_class(&inner(class), &mut Vec::new());
            }
            ExprKind::If(_, yes, no) => {
                self.visit_class(&inner(yes), &mut args.clone());
                self.visit_class(&inner(no), args);
            }
            ExprKind::Case(_, arms) => {
                for (_, arm) in arms {
                    self.visit_class(&inner(arm), &mut args.clone());
                }
            }
            ExprKind::Apply(function, argument) => {
                args.push(inner(argument));
                self.visit_class(&inner(function), args);
            }
            ExprKind::Lambda(pat, body) => match args.pop() {
                Some(value) => self.visit_with_binding(pat, &value, inner(body), args),
                None => self.record_part(at, PresentKind::Other),
            },
            ExprKind::Let(pat, value, body) => {
                self.visit_with_binding(pat, &inner(value), inner(body), args)
            }
            ExprKind::LetRec(id, _, body) => {
                let scope = extend_scope(&at.scope, *id, None);
                self.visit_class(&Closure { scope, ..inner(body) }, args);
            }
            ExprKind::Local(id, _) => self.visit_local(at, *id, args),
            ExprKind::Global(id, _) => self.visit_definition(at, *id, args),
            _ => self.record_part(at, PresentKind::Other),
        }
    }

    /// Visits `body` with the variables of `pat` bound to `value`.
    fn visit_with_binding(
        &mut self,
        pat: &Pat,
        value: &Closure<'h>,
        mut body: Closure<'h>,
        args: &mut Vec<Closure<'h>>,
    ) {
        body.scope = bind_pattern(body.scope, pat, value);
        self.visit_class(&body, args);
    }

    /// Visits the value that the local variable `id` is bound to in the scope of `at`.
    fn visit_local(&mut self, at: &Closure<'h>, id: LocalId, args: &mut Vec<Closure<'h>>) {
        let mut scope = at.scope.as_deref();
        while let Some(bound) = scope {
            if bound.id == id {
                return match &bound.value {
                    Some(value) => self.visit_class(value, args),
                    None => self.record_part(at, PresentKind::Recursive),
                };
            }
            scope = bound.outer.as_deref();
        }
        self.record_part(at, PresentKind::Other);
    }

    /// Visits the body of the definition `id`, unless it is recursive or has already been visited
    /// without arguments.
    fn visit_definition(&mut self, at: &Closure<'h>, id: DefId, args: &mut Vec<Closure<'h>>) {
        let def = &self.hir[id];
        if matches!(def.kind, DefKind::LetRec | DefKind::ClassRec) {
            return self.record_part(at, PresentKind::Recursive);
        }
        if args.is_empty() && !self.seen.insert(id) {
            return;
        }
        let library = (id.0 as usize) < self.hir.library;
        let way = at.from.unwrap_or(Way { span: at.expr.span, library });
        let from = Some(Way { library, ..way });
        self.visit_class(&Closure { expr: &def.body, scope: None, from }, args);
    }

    /// Records the expression `at` as a basic class of the given `kind`.
    fn record_part(&mut self, at: &Closure<'h>, kind: PresentKind) {
        let place = at.expr.span;
        let span = at.from.map_or(place, |from| from.span);
        let inside = at.from.filter(|from| !from.library).map(|_| place);
        self.found.push(Present { span, inside, kind });
    }
}

/// Returns the bindings `outer` extended with `id` bound to `value`.
fn extend_scope<'h>(
    outer: &Option<Rc<Bound<'h>>>,
    id: LocalId,
    value: Option<Closure<'h>>,
) -> Option<Rc<Bound<'h>>> {
    Some(Rc::new(Bound { id, value, outer: outer.clone() }))
}

/// Extends `scope` with the variables of `pat` bound to `value`. The variables of a tuple pattern
/// stay unbound unless `value` is a literal tuple.
fn bind_pattern<'h>(
    scope: Option<Rc<Bound<'h>>>,
    pat: &Pat,
    value: &Closure<'h>,
) -> Option<Rc<Bound<'h>>> {
    match (&pat.kind, &value.expr.kind) {
        (PatKind::Var(id), _) => extend_scope(&scope, *id, Some(value.clone())),
        (PatKind::Tuple(pats), ExprKind::Tuple(parts)) if pats.len() == parts.len() => {
            pats.iter().zip(parts).fold(scope, |scope, (pat, expr)| {
                bind_pattern(scope, pat, &Closure { expr, ..value.clone() })
            })
        }
        _ => scope,
    }
}
