//! Integer expressions, which are computed without a `Value`.

use evc_ir::{Binary, Expr, ExprKind, Unary};
use evc_runtime::FaultKind;

use super::expr::{Place, int};
use super::{Code, Compiler};

impl Compiler<'_> {
    /// An expression of type `Int`.
    pub(super) fn int(&self, expr: &Expr) -> Code<i64> {
        match &expr.kind {
            ExprKind::Int(value) => {
                let value = *value;
                Box::new(move |_| Ok(value))
            }
            ExprKind::Local(_) | ExprKind::Param(_) | ExprKind::When(_) | ExprKind::After(_) => {
                let place = Place::of(expr);
                Box::new(move |frame| int(place.read(frame)))
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.test(condition);
                let yes = self.int(yes);
                let no = self.int(no);
                Box::new(move |frame| if condition(frame)? { yes(frame) } else { no(frame) })
            }
            ExprKind::Unary(Unary::Negate, operand) => {
                let operand = self.int(operand);
                let overflow = self.fault(FaultKind::Overflow, expr.span);
                Box::new(move |frame| operand(frame)?.checked_neg().ok_or_else(|| overflow.clone()))
            }
            ExprKind::Binary(
                op @ (Binary::Add | Binary::Subtract | Binary::Multiply | Binary::Divide),
                a,
                b,
            ) => self.arithmetic(*op, expr, a, b),
            _ => {
                let value = self.expr(expr);
                Box::new(move |frame| int(&value(frame)?))
            }
        }
    }

    fn arithmetic(&self, op: Binary, expr: &Expr, a: &Expr, b: &Expr) -> Code<i64> {
        let a = self.int(a);
        let b = self.int(b);
        let overflow = self.fault(FaultKind::Overflow, expr.span);
        match op {
            Binary::Add => Box::new(move |frame| {
                a(frame)?.checked_add(b(frame)?).ok_or_else(|| overflow.clone())
            }),
            Binary::Subtract => Box::new(move |frame| {
                a(frame)?.checked_sub(b(frame)?).ok_or_else(|| overflow.clone())
            }),
            Binary::Multiply => Box::new(move |frame| {
                a(frame)?.checked_mul(b(frame)?).ok_or_else(|| overflow.clone())
            }),
            _ => {
                let zero = self.fault(FaultKind::DivisionByZero, expr.span);
                Box::new(move |frame| {
                    let a = a(frame)?;
                    let b = b(frame)?;
                    if b == 0 {
                        return Err(zero.clone());
                    }
                    a.checked_div(b).ok_or_else(|| overflow.clone())
                })
            }
        }
    }
}
