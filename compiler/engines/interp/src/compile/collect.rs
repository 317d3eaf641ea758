//! Lists and bags, whose elements are appended one after the other.

use evc_ir::{Binary, Expr, ExprKind, Pat, Ty, Unary};
use evc_runtime::{Fault, FaultKind, Value};

use super::{Code, Compiler, elements};
use crate::branches::Branches;
use crate::execution::Frame;

/// Code that appends elements.
type Write = Box<dyn Fn(&mut Frame<'_>, &mut Vec<Value>) -> Result<(), Fault> + Send + Sync>;

impl Compiler<'_> {
    /// A list or bag that is built from elements or from other collections.
    pub(super) fn collection(&self, expr: &Expr) -> Code<Value> {
        let write = self.elements(expr);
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

    fn elements(&self, expr: &Expr) -> Write {
        match &expr.kind {
            ExprKind::List(parts) | ExprKind::Bag(parts) => self.written(parts),
            ExprKind::Each(pat, source, body) => self.each(expr, pat, source, body),
            ExprKind::If(condition, yes, no) => {
                let condition = self.test(condition);
                let yes = self.branch_of_elements(yes);
                let no = self.branch_of_elements(no);
                Box::new(
                    move |frame, out| {
                        if condition(frame)? { yes(frame, out) } else { no(frame, out) }
                    },
                )
            }
            ExprKind::Let(pat, value, body) => {
                let pat = pat.clone();
                let value = self.expr(value);
                let body = self.elements(body);
                Box::new(move |frame, out| {
                    let value = value(frame)?;
                    frame.bind_owned(&pat, value);
                    body(frame, out)
                })
            }
            ExprKind::Binary(Binary::Append, a, b) => {
                let a = self.elements(a);
                let b = self.elements(b);
                Box::new(move |frame, out| {
                    a(frame, out)?;
                    b(frame, out)
                })
            }
            ExprKind::Binary(Binary::Cons, first, rest) => {
                let first = self.expr(first);
                let rest = self.elements(rest);
                Box::new(move |frame, out| {
                    out.push(first(frame)?);
                    rest(frame, out)
                })
            }
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => self.elements(inner),
            _ => {
                let all = self.expr(expr);
                let ill_typed = self.fault(FaultKind::IllTyped, expr.span);
                Box::new(move |frame, out| {
                    let elements = elements(all(frame)?, &ill_typed)?;
                    out.extend_from_slice(&elements);
                    Ok(())
                })
            }
        }
    }

    /// The elements of an expression that is a [branch](Self::branch).
    fn branch_of_elements(&self, expr: &Expr) -> Write {
        let write = self.elements(expr);
        let Some(probe) = self.branches.as_ref().map(Branches::probe) else { return write };
        Box::new(move |frame, out| {
            probe.reach();
            write(frame, out)
        })
    }

    /// The elements of a literal.
    fn written(&self, parts: &[Expr]) -> Write {
        let mut parts: Vec<_> = parts.iter().map(|part| self.expr(part)).collect();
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

    /// The elements that a body returns for each element of another collection.
    fn each(&self, expr: &Expr, pat: &Pat, source: &Expr, body: &Expr) -> Write {
        let pat = pat.clone();
        let source = self.expr(source);
        let body = self.branch_of_elements(body);
        let ill_typed = self.fault(FaultKind::IllTyped, expr.span);
        Box::new(move |frame, out| {
            let elements = elements(source(frame)?, &ill_typed)?;
            elements.iter().try_for_each(|element| {
                frame.bind(&pat, element);
                body(frame, out)
            })
        })
    }
}
