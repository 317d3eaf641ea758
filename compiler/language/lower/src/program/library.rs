//! Implements the primitives that the library declares as constants.

use evc_base::Span;
use evc_hir as hir;
use evc_ir::{Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Reason, Ty};

use crate::program::collections::{strip_to_list, to_list};
use crate::program::primitive::Library;
use crate::program::value::{Bound, Operator, Value, tuple_or_single};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Applies the library primitive `function` to `args`, which are all its arguments.
    pub(crate) fn apply_library_primitive(
        &mut self,
        function: Library,
        operator: &Operator<'a>,
        args: Vec<Value<'a>>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let mut args = args.into_iter();
        match (function, args.next(), args.next(), args.next()) {
            (Library::Given, Some(given), ..) => Ok(given),
            (Library::Fault, Some(text), ..) => {
                let text = self.reify_value(text, span)?;
                let ty = result_ty_after(&self.lower_type(operator.ty, &operator.env), 1);
                let kind = ExprKind::Fault(Reason::Raised(text.into()));
                Ok(Value::Dynamic(Expr::new(kind, ty, span)))
            }
            (Library::BagElements, Some(bag), ..) => {
                let bag = self.reify_value(bag, span)?;
                Ok(Value::Dynamic(to_list(bag, span)))
            }
            (Library::ListAccum, Some(f), Some(start), Some(list)) => {
                self.lower_forward_fold(FoldKind::Forward, f, start, list, span, out)
            }
            (Library::ListWalk, Some(f), Some(start), Some(list)) => {
                self.lower_forward_fold(FoldKind::Writing, f, start, list, span, out)
            }
            (Library::Reduce, Some(f), Some(start), Some(list)) => {
                self.lower_backward_fold(f, start, list, false, span, out)
            }
            (Library::ListInd, Some(list), Some(start), Some(f)) => {
                self.lower_backward_fold(f, start, list, true, span, out)
            }
            (Library::Primitive(Primitive::Sign), Some(signer), Some(content), _) => {
                self.lower_sign(signer, content, span, out)
            }
            (Library::Primitive(primitive), a, b, c) => {
                let mut exprs = Vec::new();
                for arg in [a, b, c].into_iter().flatten() {
                    exprs.push(self.reify_value(arg, span)?);
                }
                let ty = result_ty_after(&self.lower_type(operator.ty, &operator.env), exprs.len());
                let kind = ExprKind::Primitive(primitive, exprs);
                Ok(Value::Dynamic(Expr::new(kind, ty, span)))
            }
            _ => Err(self.report_unsupported(span, "this function of the library")),
        }
    }

    /// Returns the primitive that replaces the library's definition of `take` or `drop` in the code
    /// under construction. Initial values keep the definition, because stored states describe them.
    pub(crate) fn sublist_primitive(&self, name: &str) -> Option<Primitive> {
        let is_code = self.action.is_function || self.action.at_event || self.action.is_offer;
        if !self.passes.sublists || self.constants || !is_code {
            return None;
        }
        [Primitive::Take, Primitive::Drop].into_iter().find(|primitive| primitive.name() == name)
    }

    /// Lowers a fold of `f` over `list`, from the first element to the last, to an IR fold or loop.
    fn lower_forward_fold(
        &mut self,
        kind: FoldKind,
        f: Value<'a>,
        start: Value<'a>,
        list: Value<'a>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let f = self.bind_if_faulting(f, out);
        if let (FoldKind::Forward, Value::List(elements)) = (kind, &list) {
            // A value without a run-time form is completely known, so the fold can be unrolled.
            return elements.clone().into_iter().try_fold(start, |state, element| {
                self.apply_to_args(f.clone(), [state, element], span, out)
            });
        }
        let start = self.reify_value(start, span)?;
        let list = self.reify_value(list, span)?;
        let element_ty = self.types.element_ty(&list.ty);
        let names = self.param_names(&f);
        let state = self.action.add_local(names.first().map_or(ANONYMOUS, |s| s), start.ty.clone());
        let element = self
            .action
            .add_local(names.get(1).map_or(self.operand_name("x"), |s| s), element_ty.clone());
        self.action.elements.insert(element);
        let args = [
            Value::Dynamic(Expr::new(ExprKind::Local(state), start.ty.clone(), span)),
            Value::Dynamic(Expr::new(ExprKind::Local(element), element_ty, span)),
        ];
        // A writing fold without a state is a loop that joins lists.
        let is_loop = kind == FoldKind::Writing && start.ty == Ty::Unit && !start.may_fault();
        let step = self.build_closed_expr(span, |this, out| {
            let [state, element] = args;
            let state = if is_loop { unit_value(span) } else { state };
            let made = this.apply_to_args(f, [state, element], span, out)?;
            if !is_loop {
                return Ok(made);
            }
            let mut parts = match made {
                Value::Tuple(parts) => parts,
                Value::Dynamic(pair) => this.destructure(pair, &[], out),
                _ => return Err(this.report_unsupported(span, "the result of this function")),
            };
            let rest = parts.split_off(1.min(parts.len()));
            for part in parts {
                this.evaluate_for_faults(part, out);
            }
            Ok(tuple_or_single(rest))
        })?;
        let ty = step.ty.clone();
        if is_loop {
            let source = strip_to_list(list);
            let kind = ExprKind::Each(Pat::Local(element), source.into(), step.into());
            return Ok(Value::Tuple(vec![
                unit_value(span),
                Value::Dynamic(Expr::new(kind, ty, span)),
            ]));
        }
        let state = Pat::Local(state);
        let element = Pat::Local(element);
        let fold = Fold { kind, list, start, state, element, tail: Pat::Wild, step };
        Ok(Value::Dynamic(Expr::new(ExprKind::Fold(fold.into()), ty, span)))
    }

    /// Lowers a fold of `f` over `list` from the last element to the first. If `with_tail`, `f`
    /// also receives the elements that follow.
    fn lower_backward_fold(
        &mut self,
        f: Value<'a>,
        start: Value<'a>,
        list: Value<'a>,
        with_tail: bool,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let f = self.bind_if_faulting(f, out);
        if let Value::List(elements) = &list {
            let mut state = start;
            for (index, element) in elements.iter().enumerate().rev() {
                let tail = Value::List(elements.get(index + 1..).unwrap_or_default().to_vec());
                let tail = with_tail.then_some(tail);
                let args = [element.clone()].into_iter().chain(tail).chain([state]);
                state = self.apply_to_args(f.clone(), args, span, out)?;
            }
            return Ok(state);
        }
        let start = self.reify_value(start, span)?;
        let list = self.reify_value(list, span)?;
        let ty = start.ty.clone();
        let list_ty = list.ty.clone();
        let element_ty = self.types.element_ty(&list_ty);
        let names = self.param_names(&f);
        let named = |index: usize| names.get(index).map_or(ANONYMOUS, |name| name).to_owned();
        let element = self.action.add_local(&named(0), element_ty.clone());
        let tail = with_tail.then(|| self.action.add_local(&named(1), list_ty.clone()));
        let state = self.action.add_local(&named(1 + usize::from(with_tail)), ty.clone());
        let local = |id, ty| Value::Dynamic(Expr::new(ExprKind::Local(id), ty, span));
        let first = [local(element, element_ty)].into_iter();
        let args: Vec<_> = first.chain(tail.map(|tail| local(tail, list_ty))).collect();
        let lazy = Value::Dynamic(Expr::new(ExprKind::Lazy(state), ty.clone(), span));
        let step = self.build_closed_expr(span, |this, out| {
            // A call would evaluate the state even if the function does not use it.
            let f = this.force_inline(f, span, out)?;
            let function = this.apply_to_args(f, args, span, out)?;
            this.apply_lazily(function, lazy, span, out)
        })?;
        let fold = Fold {
            kind: FoldKind::Backward,
            list,
            start,
            state: Pat::Local(state),
            element: Pat::Local(element),
            tail: tail.map_or(Pat::Wild, Pat::Local),
            step,
        };
        Ok(Value::Dynamic(Expr::new(ExprKind::Fold(fold.into()), ty, span)))
    }

    /// Applies `function` without evaluating `argument` first, so that a run-time error in the
    /// argument occurs only if the function uses it.
    fn apply_lazily(
        &mut self,
        function: Value<'a>,
        argument: Value<'a>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        if let Value::Closure(closure) = &function
            && let hir::ExprKind::Lambda(pat, body) = &closure.code.kind
            && let hir::PatKind::Wild | hir::PatKind::Var(_) = pat.kind
        {
            let mut env = closure.env.clone();
            if let hir::PatKind::Var(id) = pat.kind {
                env.bind(id, Bound::Value(argument));
            }
            return self.eval(body, &env, out);
        }
        self.apply_function(function, argument, span, out)
    }

    /// Returns the parameter names of `function` if it is a closure, and otherwise an empty list.
    fn param_names(&self, function: &Value<'a>) -> Vec<smol_str::SmolStr> {
        let Value::Closure(closure) = function else { return Vec::new() };
        let mut names = Vec::new();
        let mut code = closure.code;
        while let hir::ExprKind::Lambda(pat, body) = &code.kind {
            names.push(match pat.kind {
                hir::PatKind::Var(id) => self.variable_name(id).into(),
                _ => ANONYMOUS.into(),
            });
            code = body;
        }
        names
    }
}

fn unit_value<'a>(span: Span) -> Value<'a> {
    Value::Dynamic(Expr::new(ExprKind::Unit, Ty::Unit, span))
}

/// Returns the result type of the curried function type `ty` after `args` arguments.
fn result_ty_after(ty: &Ty, args: usize) -> Ty {
    match ty {
        Ty::Function(_, to) if args > 0 => result_ty_after(to, args - 1),
        ty => ty.clone(),
    }
}
