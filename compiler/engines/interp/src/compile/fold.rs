//! Compiles folds over lists.

use evc_ir::{Expr, ExprKind, Fold, FoldKind, Pat, visit};
use evc_runtime::{FaultKind, Value};

use super::{Code, Compiler, expect_elements};
use crate::execution::open::unusable_value_error;

impl Compiler<'_> {
    pub(super) fn compile_fold(&self, expr: &Expr, fold: &Fold) -> Code<Value> {
        let ill_typed = self.fault_at(FaultKind::IllTyped, expr.span);
        let list = self.compile_expr(&fold.list);
        let start = self.compile_expr(&fold.start);
        let state = fold.state.clone();
        let element = fold.element.clone();
        match fold.kind {
            FoldKind::Forward => {
                if let Some(any) = self.try_compile_any(fold) {
                    return any;
                }
                let step = self.instrument_branch(self.compile_expr(&fold.step));
                Box::new(move |frame| {
                    let mut result = start(frame)?;
                    let elements = expect_elements(list(frame)?, &ill_typed)?;
                    for value in elements.iter() {
                        frame.bind_owned(&state, result);
                        frame.bind(&element, value);
                        result = step(frame)?;
                    }
                    Ok(result)
                })
            }
            FoldKind::Writing => {
                let step = self.instrument_branch(self.compile_expr(&fold.step));
                Box::new(move |frame| {
                    let mut result = start(frame)?;
                    let mut written = Vec::new();
                    let elements = expect_elements(list(frame)?, &ill_typed)?;
                    for value in elements.iter() {
                        frame.bind_owned(&state, result);
                        frame.bind(&element, value);
                        let made = step(frame)?;
                        let parts = if let Value::Tuple(parts) = &made { &parts[..] } else { &[] };
                        let [next, Value::List(part)] = parts else {
                            return Err(unusable_value_error(&made, &ill_typed));
                        };
                        written.extend_from_slice(part);
                        result = next.clone();
                    }
                    Ok(Value::tuple([result, Value::List(written.into())]))
                })
            }
            FoldKind::Backward => {
                let tail = fold.tail.clone();
                let step = self.instrument_branch(self.compile_expr(&fold.step));
                Box::new(move |frame| {
                    let mut result = Ok(start(frame)?);
                    let elements = expect_elements(list(frame)?, &ill_typed)?;
                    for (index, value) in elements.iter().enumerate().rev() {
                        if let Pat::Local(id) = state {
                            frame.set_lazy_local(id, result);
                        }
                        frame.bind(&element, value);
                        if tail != Pat::Wild {
                            let behind = elements.get(index + 1..).unwrap_or_default();
                            frame.bind_owned(&tail, Value::List(behind.into()));
                        }
                        result = step(frame);
                    }
                    result
                })
            }
        }
    }

    /// Compiles `fold` to a loop that stops at the first match, if it tests whether any element
    /// satisfies a condition: `list_accum (\found. \x. found or p x) false xs`.
    fn try_compile_any(&self, fold: &Fold) -> Option<Code<Value>> {
        let (ExprKind::Or(found, test), Pat::Local(state)) = (&fold.step.kind, &fold.state) else {
            return None;
        };
        let is_state = |kind: &ExprKind| *kind == ExprKind::Local(*state);
        if !is_state(&found.kind) || visit::any_subexpr(test, &is_state) {
            return None;
        }
        let list = self.compile_expr(&fold.list);
        let start = self.compile_bool(&fold.start);
        let test = self.instrument_branch(self.compile_bool(test));
        let ill_typed = self.fault_at(FaultKind::IllTyped, fold.list.span);
        let element = fold.element.clone();
        Some(Box::new(move |frame| {
            let mut found = start(frame)?;
            let elements = expect_elements(list(frame)?, &ill_typed)?;
            for value in elements.iter() {
                if found {
                    break;
                }
                frame.bind(&element, value);
                found = test(frame)?;
            }
            Ok(Value::Bool(found))
        }))
    }
}
