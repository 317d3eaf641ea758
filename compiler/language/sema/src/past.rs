//! Checks whether a class depends only on the past of an event. A class that enables an action must
//! do so. The class of a convergence may also depend on the states after the event.
//!
//! Definitions are followed with their arguments, unevaluated: an argument may look at the event if
//! only a `Memory` uses it.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_base::Span;
use smol_str::{SmolStr, format_smolstr};

use crate::hir::{
    ClassForm, DefId, DefKind, Expr, ExprKind, Hir, LocalId, Pat, PatKind, StateKind,
};

/// A part of a class that depends on the event itself.
#[derive(Clone, Debug)]
pub(crate) struct Present {
    /// Its place in the class, or that of the definition that contains it.
    pub(crate) span: Span,
    /// Its place, if it is in a definition of the user's.
    pub(crate) inside: Option<Span>,
    /// Its kind.
    pub(crate) kind: PresentKind,
}

/// A construct that depends on the event itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PresentKind {
    /// The component of a message with this name.
    Message(SmolStr),
    /// `State (…)`
    State,
    /// `Memory (…)` or `Prior (…)`, which do not show the effect of the event. Only [`parts`]
    /// reports these.
    Earlier,
    /// A recursive class or `Prior(self)`: engines evaluate these at events only.
    Recursive,
    /// Any other class.
    Other,
}

/// How many expressions are visited. Functions are followed at every application, which could take
/// exponential time.
const STEPS_MAX: u32 = 10_000;

/// The parts of a class that depend on the event itself.
pub(crate) fn present(hir: &Hir, class: &Expr) -> Vec<Present> {
    parts(hir, class).into_iter().filter(|part| part.kind != PresentKind::Earlier).collect()
}

/// The parts from which a class computes its values at an event.
pub(crate) fn parts(hir: &Hir, class: &Expr) -> Vec<Present> {
    let mut search = Search { hir, seen: BTreeSet::new(), left: STEPS_MAX, found: Vec::new() };
    search.class(&Closure { expr: class, scope: None, from: None }, &mut Vec::new());
    search.found.dedup_by(|one, other| one.span == other.span && one.kind == other.kind);
    search.found
}

/// An unevaluated expression.
#[derive(Clone)]
struct Closure<'h> {
    expr: &'h Expr,
    scope: Option<Rc<Bound<'h>>>,
    /// The reference in the searched class that leads to the definition containing the expression.
    from: Option<Way>,
}

/// The way into a definition.
#[derive(Clone, Copy)]
struct Way {
    span: Span,
    /// Whether the definition is in the library.
    library: bool,
}

/// A variable with its value.
struct Bound<'h> {
    id: LocalId,
    /// Its value; `None` for a recursive function.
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
    /// Searches a class, or a function that gives one when it is applied to the arguments; the
    /// first argument is the last element.
    fn class(&mut self, at: &Closure<'h>, args: &mut Vec<Closure<'h>>) {
        let Some(left) = self.left.checked_sub(1) else { return self.add(at, PresentKind::Other) };
        self.left = left;
        let inner = |expr| Closure { expr, scope: at.scope.clone(), from: at.from };
        match &at.expr.kind {
            ExprKind::Null | ExprKind::Any(_) | ExprKind::Error => {}
            ExprKind::State(StateKind::Memory, ..) | ExprKind::Form(ClassForm::Prior, _) => {
                self.add(at, PresentKind::Earlier);
            }
            ExprKind::State(StateKind::State, ..) => self.add(at, PresentKind::State),
            ExprKind::Component(id, component) => {
                let name = &self.hir[*id].name;
                let name = format_smolstr!("{name}{}", component.suffix());
                self.add(at, PresentKind::Message(name));
            }
            ExprKind::Compose(_, _, Some(_)) => self.add(at, PresentKind::Recursive),
            ExprKind::Compose(_, inputs, None) | ExprKind::ComposeBags(_, inputs) => {
                inputs.iter().for_each(|input| self.class(&inner(input), &mut Vec::new()));
            }
            ExprKind::Parallel(a, b) | ExprKind::Otherwise(a, b) => {
                self.class(&inner(a), &mut Vec::new());
                self.class(&inner(b), &mut Vec::new());
            }
            ExprKind::Default(class, _) | ExprKind::At(class, _) => {
                self.class(&inner(class), &mut Vec::new());
            }
            ExprKind::If(_, yes, no) => {
                self.class(&inner(yes), &mut args.clone());
                self.class(&inner(no), args);
            }
            ExprKind::Case(_, arms) => {
                arms.iter().for_each(|(_, arm)| self.class(&inner(arm), &mut args.clone()));
            }
            ExprKind::Apply(function, argument) => {
                args.push(inner(argument));
                self.class(&inner(function), args);
            }
            ExprKind::Lambda(pat, body) => match args.pop() {
                Some(value) => self.bound(pat, &value, inner(body), args),
                None => self.add(at, PresentKind::Other),
            },
            ExprKind::Let(pat, value, body) => self.bound(pat, &inner(value), inner(body), args),
            ExprKind::LetRec(id, _, body) => {
                let scope = bind(&at.scope, *id, None);
                self.class(&Closure { scope, ..inner(body) }, args);
            }
            ExprKind::Local(id, _) => self.local(at, *id, args),
            ExprKind::Global(id, _) => self.definition(at, *id, args),
            _ => self.add(at, PresentKind::Other),
        }
    }

    fn bound(
        &mut self,
        pat: &Pat,
        value: &Closure<'h>,
        mut body: Closure<'h>,
        args: &mut Vec<Closure<'h>>,
    ) {
        body.scope = bind_pattern(body.scope, pat, value);
        self.class(&body, args);
    }

    fn local(&mut self, at: &Closure<'h>, id: LocalId, args: &mut Vec<Closure<'h>>) {
        let mut scope = at.scope.as_deref();
        while let Some(bound) = scope {
            if bound.id == id {
                return match &bound.value {
                    Some(value) => self.class(value, args),
                    None => self.add(at, PresentKind::Recursive),
                };
            }
            scope = bound.outer.as_deref();
        }
        self.add(at, PresentKind::Other);
    }

    fn definition(&mut self, at: &Closure<'h>, id: DefId, args: &mut Vec<Closure<'h>>) {
        let def = &self.hir[id];
        if matches!(def.kind, DefKind::LetRec | DefKind::ClassRec) {
            return self.add(at, PresentKind::Recursive);
        }
        if args.is_empty() && !self.seen.insert(id) {
            return;
        }
        let library = (id.0 as usize) < self.hir.library;
        let way = at.from.unwrap_or(Way { span: at.expr.span, library });
        let from = Some(Way { library, ..way });
        self.class(&Closure { expr: &def.body, scope: None, from }, args);
    }

    fn add(&mut self, at: &Closure<'h>, kind: PresentKind) {
        let place = at.expr.span;
        let span = at.from.map_or(place, |from| from.span);
        let inside = at.from.filter(|from| !from.library).map(|_| place);
        self.found.push(Present { span, inside, kind });
    }
}

fn bind<'h>(
    outer: &Option<Rc<Bound<'h>>>,
    id: LocalId,
    value: Option<Closure<'h>>,
) -> Option<Rc<Bound<'h>>> {
    Some(Rc::new(Bound { id, value, outer: outer.clone() }))
}

/// Binds the variables of a pattern. Variables for parts of the value stay unknown unless the value
/// is a literal tuple.
fn bind_pattern<'h>(
    scope: Option<Rc<Bound<'h>>>,
    pat: &Pat,
    value: &Closure<'h>,
) -> Option<Rc<Bound<'h>>> {
    match (&pat.kind, &value.expr.kind) {
        (PatKind::Var(id), _) => bind(&scope, *id, Some(value.clone())),
        (PatKind::Tuple(pats), ExprKind::Tuple(parts)) if pats.len() == parts.len() => {
            pats.iter().zip(parts).fold(scope, |scope, (pat, expr)| {
                bind_pattern(scope, pat, &Closure { expr, ..value.clone() })
            })
        }
        _ => scope,
    }
}
