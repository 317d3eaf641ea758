//! Compiles lists and bags to code that appends their elements one after the other.

use evc_ir::{Binary, Expr, ExprKind, Pat, Ty, Unary};
use evc_runtime::{Fault, FaultKind, Value};

use super::{Code, Compiler, expect_elements};
use crate::branches::Branches;
use crate::execution::Frame;

/// Code that appends elements.
type Write = Box<dyn Fn(&mut Frame<'_>, &mut Vec<Value>) -> Result<(), Fault> + Send + Sync>;

impl Compiler<'_> {
    /// Compiles a list or bag that is built from elements or from other collections.
    pub(super) fn compile_collection(&self, expr: &Expr) -> Code<Value> {
        let write = self.compile_elements(expr);
        let is_list = matches!(expr.ty, Ty::List(_));
        let room = match &expr.kind {
            ExprKind::List(parts) | ExprKind::Bag(parts) => parts.len(),
            _ => 0,
        };
        Box::new(move |frame| {
            let mut elements = Vec::with_capacity(room);
            write(frame, &mut elements)?;
            let elements = elements.into();
            Ok(if is_list { Value::List(elements) } else { Value::Bag(elements) })
        })
    }

    /// Compiles the list or bag `expr` to code that appends its elements to a vector.
    fn compile_elements(&self, expr: &Expr) -> Write {
        match &expr.kind {
            ExprKind::List(parts) | ExprKind::Bag(parts) => self.compile_literal_elements(parts),
            ExprKind::Each(pat, source, body) => self.compile_flat_map(expr, pat, source, body),
            ExprKind::If(condition, yes, no) => {
                let condition = self.compile_bool(condition);
                let yes = self.compile_branch_elements(yes);
                let no = self.compile_branch_elements(no);
                Box::new(
                    move |frame, out| {
                        if condition(frame)? { yes(frame, out) } else { no(frame, out) }
                    },
                )
            }
            ExprKind::Let(pat, value, body) => {
                let pat = pat.clone();
                let value = self.compile_expr(value);
                let body = self.compile_elements(body);
                Box::new(move |frame, out| {
                    let value = value(frame)?;
                    frame.bind_owned(&pat, value);
                    body(frame, out)
                })
            }
            ExprKind::Binary(Binary::Append, a, b) => {
                let a = self.compile_elements(a);
                let b = self.compile_elements(b);
                Box::new(move |frame, out| {
                    a(frame, out)?;
                    b(frame, out)
                })
            }
            ExprKind::Binary(Binary::Cons, first, rest) => {
                let first = self.compile_expr(first);
                let rest = self.compile_elements(rest);
                Box::new(move |frame, out| {
                    out.push(first(frame)?);
                    rest(frame, out)
                })
            }
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => self.compile_elements(inner),
            _ => {
                let all = self.compile_expr(expr);
                let ill_typed = self.fault_at(FaultKind::IllTyped, expr.span);
                Box::new(move |frame, out| {
                    let elements = expect_elements(all(frame)?, &ill_typed)?;
                    out.extend_from_slice(&elements);
                    Ok(())
                })
            }
        }
    }

    /// Compiles the elements of `expr`, and instruments the code as a
    /// [branch](Self::instrument_branch) for coverage.
    fn compile_branch_elements(&self, expr: &Expr) -> Write {
        let write = self.compile_elements(expr);
        let Some(probe) = self.branches.as_ref().map(Branches::new_probe) else { return write };
        Box::new(move |frame, out| {
            probe.mark_taken();
            write(frame, out)
        })
    }

    /// Compiles the elements `parts` of a list or bag literal to code that appends them.
    fn compile_literal_elements(&self, parts: &[Expr]) -> Write {
        let mut parts: Vec<_> = parts.iter().map(|part| self.compile_expr(part)).collect();
        match (parts.pop(), parts.is_empty()) {
            (None, _) => Box::new(|_, _| Ok(())),
            (Some(only), true) => Box::new(move |frame, out| {
                out.push(only(frame)?);
                Ok(())
            }),
            (Some(last), false) => Box::new(move |frame, out| {
                for part in &parts {
                    out.push(part(frame)?);
                }
                out.push(last(frame)?);
                Ok(())
            }),
        }
    }

    /// Compiles a flat map: for each element of `source`, the code binds `pat` and appends the
    /// elements of `body`.
    fn compile_flat_map(&self, expr: &Expr, pat: &Pat, source: &Expr, body: &Expr) -> Write {
        let pat = pat.clone();
        let source = self.compile_expr(source);
        let body = self.compile_branch_elements(body);
        let ill_typed = self.fault_at(FaultKind::IllTyped, expr.span);
        Box::new(move |frame, out| {
            let elements = expect_elements(source(frame)?, &ill_typed)?;
            elements.iter().try_for_each(|element| {
                frame.bind(&pat, element);
                body(frame, out)
            })
        })
    }
}
