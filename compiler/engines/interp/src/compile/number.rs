//! Integer expressions, which are computed without a `Value`.

use evc_ir::{Binary, Expr, ExprKind, LocalId, Unary};
use evc_runtime::{Fault, FaultKind};

use super::expr::int;
use super::operand::Place;
use super::{Code, Compiler};
use crate::execution::Frame;

/// An operand of type `Int`.
pub(super) enum Number {
    Literal(i64),
    Local(LocalId),
    Computed(Code<i64>),
}

impl Number {
    #[inline(always)]
    pub fn value(&self, frame: &mut Frame<'_>) -> Result<i64, Fault> {
        match self {
            Self::Literal(number) => Ok(*number),
            Self::Local(id) => int(frame.local(*id)),
            Self::Computed(code) => code(frame),
        }
    }
}

impl Compiler<'_> {
    /// An expression of type `Int` as an operand.
    pub(super) fn number(&self, expr: &Expr) -> Number {
        match expr.kind {
            ExprKind::Int(number) => Number::Literal(number),
            ExprKind::Local(id) => Number::Local(id),
            _ => Number::Computed(self.int(expr)),
        }
    }

    /// An expression of type `Int`.
    pub(super) fn int(&self, expr: &Expr) -> Code<i64> {
        match &expr.kind {
            ExprKind::Int(value) => {
                let value = *value;
                Box::new(move |_| Ok(value))
            }
            _ if let Some(place) = Place::of(expr) => Box::new(move |frame| int(place.read(frame))),
            ExprKind::If(condition, yes, no) => {
                self.conditional(condition, yes, no, |branch| self.int(branch))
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
        let a = self.number(a);
        let b = self.number(b);
        let overflow = self.fault(FaultKind::Overflow, expr.span);
        match op {
            Binary::Add => Box::new(move |frame| {
                a.value(frame)?.checked_add(b.value(frame)?).ok_or_else(|| overflow.clone())
            }),
            Binary::Subtract => Box::new(move |frame| {
                a.value(frame)?.checked_sub(b.value(frame)?).ok_or_else(|| overflow.clone())
            }),
            Binary::Multiply => Box::new(move |frame| {
                a.value(frame)?.checked_mul(b.value(frame)?).ok_or_else(|| overflow.clone())
            }),
            _ => {
                let zero = self.fault(FaultKind::DivisionByZero, expr.span);
                Box::new(move |frame| {
                    let a = a.value(frame)?;
                    let b = b.value(frame)?;
                    if b == 0 {
                        return Err(zero.clone());
                    }
                    a.checked_div(b).ok_or_else(|| overflow.clone())
                })
            }
        }
    }
}
