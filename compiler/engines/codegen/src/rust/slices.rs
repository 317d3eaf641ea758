//! Finds the list parameters that functions can borrow as slices.
//!
//! A function takes a list as a slice if it only reads the elements, or if it continues with the
//! tail. The tail of a slice is a slice too, so a recursion over a list copies nothing.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Binary, Expr, ExprKind, Function, FunctionId, LocalId, Pat, Primitive, Shape, Ty, Unary, visit,
};

/// The locals of a function that are slices.
#[derive(Clone, Default)]
pub struct Slices {
    /// The slice parameters, and the locals that are bound to their tails.
    pub locals: BTreeSet<LocalId>,
    /// Maps the head and tail that a match binds to the slice that it has split.
    wholes: BTreeMap<(LocalId, LocalId), LocalId>,
}

impl Slices {
    /// Finds the list parameters of `function` that can be slices. If it `loops`, its tail calls
    /// assign to its parameters.
    pub fn of_function(id: FunctionId, function: &Function, loops: bool) -> Self {
        let mut all = Self::default();
        let params = function.locals.iter().take(function.params).zip((0..).map(LocalId));
        for (_, param) in params.filter(|(local, _)| matches!(local.ty, Ty::List(_))) {
            let own = Self::of_param(param, &function.body);
            let reads = |kind: &ExprKind| matches!(kind, ExprKind::Local(id) if own.is_slice(*id));
            let needs_list = |kind: &ExprKind| match kind {
                // The function value may outlive the function.
                ExprKind::Lambda(_, body) => visit::any_subexpr(body, &reads),
                ExprKind::Invoke(callee, args) if loops && *callee == id => {
                    let arg = args.get(param.index()).expect("a call has all its arguments");
                    own.slice_read_by(arg).is_none()
                }
                _ => false,
            };
            let reads_tail = |kind: &ExprKind| reads(kind) && *kind != ExprKind::Local(param);
            if !visit::any_subexpr(&function.body, &needs_list)
                && (visit::any_subexpr(&function.body, &reads_tail)
                    || own.are_only_read_in(&function.body))
            {
                all.locals.extend(own.locals);
                all.wholes.extend(own.wholes);
            }
        }
        all
    }

    /// Collects `param` and all locals that matches in `body` bind to its tails.
    fn of_param(param: LocalId, body: &Expr) -> Self {
        let mut slices = Self { locals: BTreeSet::from([param]), wholes: BTreeMap::new() };
        visit::each_subexpr(body, &mut |part| {
            let ExprKind::Case(list, arms) = &part.kind else { return };
            let ExprKind::Local(whole) = list.kind else { return };
            for (shape, _) in arms {
                if let Shape::Cons(head, Pat::Local(tail)) = shape
                    && slices.is_slice(whole)
                {
                    slices.locals.insert(*tail);
                    if let Pat::Local(head) = head {
                        slices.wholes.insert((*head, *tail), whole);
                    }
                }
            }
        });
        slices
    }

    /// Whether a local is a slice.
    pub fn is_slice(&self, id: LocalId) -> bool {
        self.locals.contains(&id)
    }

    /// Returns the slice that `expr` reads, or that `expr` rebuilds from its head and tail.
    pub fn slice_read_by(&self, expr: &Expr) -> Option<LocalId> {
        match &expr.kind {
            ExprKind::Local(id) => self.is_slice(*id).then_some(*id),
            ExprKind::Binary(Binary::Cons, head, tail) => {
                let ExprKind::Local(head) = head.kind else { return None };
                self.wholes.get(&(head, self.slice_read_by(tail)?)).copied()
            }
            _ => None,
        }
    }

    /// Returns whether `expr` only reads the slices, and never needs one of them as an owned list.
    fn are_only_read_in(&self, expr: &Expr) -> bool {
        let read: Vec<&Expr> = match &expr.kind {
            ExprKind::Local(id) => return !self.is_slice(*id),
            ExprKind::Case(list, _)
            | ExprKind::Each(_, list, _)
            | ExprKind::Unary(Unary::IsEmpty, list)
            | ExprKind::Binary(Binary::Contains, list, _) => vec![list],
            ExprKind::Fold(fold) => vec![&fold.list],
            ExprKind::Primitive(
                Primitive::Length | Primitive::Nth | Primitive::Take | Primitive::Drop,
                args,
            )
            | ExprKind::Invoke(_, args) => args.iter().collect(),
            _ => Vec::new(),
        };
        let is_read = |part: &Expr| {
            self.slice_read_by(part).is_some() && read.iter().any(|list| std::ptr::eq(*list, part))
        };
        visit::parts(expr).into_iter().all(|part| is_read(part) || self.are_only_read_in(part))
    }
}
