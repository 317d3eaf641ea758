//! Finds the expression that a name stands for: its weak head normal form (J.-L. Krivine, 2007).

use std::rc::Rc;

use crate::hir::{Expr, ExprKind, Hir, LocalId, Pat, PatKind};

/// The maximum number of reductions. A recursive definition may never reach a normal form.
const REDUCTIONS_MAX: usize = 2_000;

/// An expression with the meanings of its local variables.
#[derive(Clone)]
struct Closure<'h> {
    expr: &'h Expr,
    env: Env<'h>,
}

/// The meanings of local variables, the innermost first.
type Env<'h> = Option<Rc<Binding<'h>>>;

/// A pattern with the expression that it matches.
struct Binding<'h> {
    pat: &'h Pat,
    value: Closure<'h>,
    outer: Env<'h>,
}

/// The expression that is left when names, local definitions and applications of functions are
/// replaced by what they stand for; `None` if that depends on a value that the text does not show.
pub(crate) fn unfolded<'h>(hir: &'h Hir, expr: &'h Expr) -> Option<&'h Expr> {
    let mut machine = Machine { hir, reductions: 0 };
    machine.normal(Closure { expr, env: None }).map(|closure| closure.expr)
}

/// Reduces closures.
struct Machine<'h> {
    hir: &'h Hir,
    reductions: usize,
}

impl<'h> Machine<'h> {
    /// The weak head normal form of a closure.
    fn normal(&mut self, mut closure: Closure<'h>) -> Option<Closure<'h>> {
        let mut args = Vec::new();
        while self.reductions < REDUCTIONS_MAX {
            self.reductions += 1;
            let env = closure.env.clone();
            let part = |expr: &'h Expr| Closure { expr, env: env.clone() };
            let bound =
                |pat: &'h Pat, value| Some(Rc::new(Binding { pat, value, outer: env.clone() }));
            closure = match &closure.expr.kind {
                ExprKind::Global(id, _) => Closure { expr: &self.hir[*id].body, env: None },
                ExprKind::Local(id, _) => self.meaning(*id, &env)?,
                ExprKind::Apply(function, arg) => {
                    args.push(part(arg));
                    part(function)
                }
                ExprKind::Lambda(pat, expr) => Closure { expr, env: bound(pat, args.pop()?) },
                ExprKind::Let(pat, value, expr) => Closure { expr, env: bound(pat, part(value)) },
                ExprKind::LetRec(_, _, body) => part(body),
                _ => return args.is_empty().then_some(closure),
            };
        }
        None
    }

    /// The meaning of a variable.
    fn meaning(&mut self, id: LocalId, env: &Env<'h>) -> Option<Closure<'h>> {
        let mut bindings = std::iter::successors(env.as_deref(), |inner| inner.outer.as_deref());
        let Binding { pat, value, .. } = bindings.find(|binding| binds(binding.pat, id))?;
        let mut pat = *pat;
        let mut value = value.clone();
        while let PatKind::Tuple(pats) = &pat.kind {
            let tuple = self.normal(value)?;
            let ExprKind::Tuple(parts) = &tuple.expr.kind else { return None };
            let mut both = pats.iter().zip(parts).filter(|_| pats.len() == parts.len());
            let (inner, expr) = both.find(|(inner, _)| binds(inner, id))?;
            pat = inner;
            value = Closure { expr, env: tuple.env };
        }
        matches!(pat.kind, PatKind::Var(_)).then_some(value)
    }
}

/// Whether a pattern has a variable.
fn binds(pat: &Pat, id: LocalId) -> bool {
    let mut is_bound = false;
    pat.each_variable(&mut |other| is_bound |= other == id);
    is_bound
}
