//! Reduces an expression to weak head normal form, to find the expression that a name stands for
//! (J.-L. Krivine, 2007).

use std::rc::Rc;

use crate::hir::{Expr, ExprKind, Hir, LocalId, Pat, PatKind};

/// The maximum number of reductions. A recursive definition may never reach a normal form.
const REDUCTIONS_MAX: usize = 2_000;

/// An expression with the bindings of its local variables.
#[derive(Clone)]
struct Closure<'h> {
    expr: &'h Expr,
    env: Env<'h>,
}

/// The bindings of local variables, as a linked list with the innermost first.
type Env<'h> = Option<Rc<Binding<'h>>>;

/// A pattern with the expression that it matches.
struct Binding<'h> {
    pat: &'h Pat,
    value: Closure<'h>,
    outer: Env<'h>,
}

/// Reduces `expr` to weak head normal form by unfolding names, local definitions and function
/// applications. Returns `None` if the result depends on a value that is not known statically.
pub(crate) fn unfold_to_head_form<'h>(hir: &'h Hir, expr: &'h Expr) -> Option<&'h Expr> {
    let mut machine = Machine { hir, reductions: 0 };
    machine.reduce_to_head_form(Closure { expr, env: None }).map(|closure| closure.expr)
}

/// A Krivine machine that reduces closures and counts its reductions.
struct Machine<'h> {
    hir: &'h Hir,
    reductions: usize,
}

impl<'h> Machine<'h> {
    /// Reduces `closure` to weak head normal form. Returns `None` if it gets stuck or exceeds
    /// `REDUCTIONS_MAX`.
    fn reduce_to_head_form(&mut self, mut closure: Closure<'h>) -> Option<Closure<'h>> {
        let mut args = Vec::new();
        while self.reductions < REDUCTIONS_MAX {
            self.reductions += 1;
            let env = closure.env.clone();
            let part = |expr: &'h Expr| Closure { expr, env: env.clone() };
            let bound =
                |pat: &'h Pat, value| Some(Rc::new(Binding { pat, value, outer: env.clone() }));
            closure = match &closure.expr.kind {
                ExprKind::Global(id, _) => Closure { expr: &self.hir[*id].body, env: None },
                ExprKind::Local(id, _) => self.lookup_variable(*id, &env)?,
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

    /// Returns the expression that the variable `id` is bound to in `env`, looking through tuple
    /// patterns.
    fn lookup_variable(&mut self, id: LocalId, env: &Env<'h>) -> Option<Closure<'h>> {
        let mut bindings = std::iter::successors(env.as_deref(), |inner| inner.outer.as_deref());
        let Binding { pat, value, .. } =
            bindings.find(|binding| binds_variable(binding.pat, id))?;
        let mut pat = *pat;
        let mut value = value.clone();
        while let PatKind::Tuple(pats) = &pat.kind {
            let tuple = self.reduce_to_head_form(value)?;
            let ExprKind::Tuple(parts) = &tuple.expr.kind else { return None };
            if pats.len() != parts.len() {
                return None;
            }
            let mut both = pats.iter().zip(parts);
            let (inner, expr) = both.find(|(inner, _)| binds_variable(inner, id))?;
            pat = inner;
            value = Closure { expr, env: tuple.env };
        }
        matches!(pat.kind, PatKind::Var(_)).then_some(value)
    }
}

/// Returns whether `pat` binds the variable `id`.
fn binds_variable(pat: &Pat, id: LocalId) -> bool {
    let mut is_bound = false;
    pat.for_each_variable(&mut |other| is_bound |= other == id);
    is_bound
}
