//! Compiles integer expressions, which are computed without building a `Value`.

use evc_ir::{Binary, Expr, ExprKind, LocalId, Unary};
use evc_runtime::{Fault, FaultKind};

use super::expr::expect_int;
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
    pub fn evaluate(&self, frame: &mut Frame<'_>) -> Result<i64, Fault> {
        match self {
            Self::Literal(number) => Ok(*number),
            Self::Local(id) => expect_int(frame.local(*id)),
            Self::Computed(code) => code(frame),
        }
    }
}

impl Compiler<'_> {
    /// Compiles the integer `expr` to an operand. Literals and locals are read without calling a
    /// closure.
    pub(super) fn compile_int_operand(&self, expr: &Expr) -> Number {
        match expr.kind {
            ExprKind::Int(number) => Number::Literal(number),
            ExprKind::Local(id) => Number::Local(id),
            _ => Number::Computed(self.compile_int(expr)),
        }
    }

    /// Compiles the integer `expr` to code that returns an `i64`.
    pub(super) fn compile_int(&self, expr: &Expr) -> Code<i64> {
        match &expr.kind {
            ExprKind::Int(value) => {
                let value = *value;
                Box::new(move |_| Ok(value))
            }
            _ if let Some(place) = Place::from_expr(expr) => {
                Box::new(move |frame| expect_int(place.read(frame)))
            }
            ExprKind::If(condition, yes, no) => {
                self.compile_if(condition, yes, no, |branch| self.compile_int(branch))
            }
            ExprKind::Unary(Unary::Negate, operand) => {
                let operand = self.compile_int(operand);
                let overflow = self.fault_at(FaultKind::Overflow, expr.span);
                Box::new(move |frame| operand(frame)?.checked_neg().ok_or_else(|| overflow.clone()))
            }
            ExprKind::Binary(
                op @ (Binary::Add | Binary::Subtract | Binary::Multiply | Binary::Divide),
                a,
                b,
            ) => self.compile_arithmetic(*op, expr, a, b),
            _ => {
                let value = self.compile_expr(expr);
                Box::new(move |frame| expect_int(&value(frame)?))
            }
        }
    }

    /// Compiles `a op b` for an arithmetic `op`. Overflow and division by zero are run-time errors.
    fn compile_arithmetic(&self, op: Binary, expr: &Expr, a: &Expr, b: &Expr) -> Code<i64> {
        let a = self.compile_int_operand(a);
        let b = self.compile_int_operand(b);
        let overflow = self.fault_at(FaultKind::Overflow, expr.span);
        match op {
            Binary::Add => Box::new(move |frame| {
                a.evaluate(frame)?.checked_add(b.evaluate(frame)?).ok_or_else(|| overflow.clone())
            }),
            Binary::Subtract => Box::new(move |frame| {
                a.evaluate(frame)?.checked_sub(b.evaluate(frame)?).ok_or_else(|| overflow.clone())
            }),
            Binary::Multiply => Box::new(move |frame| {
                a.evaluate(frame)?.checked_mul(b.evaluate(frame)?).ok_or_else(|| overflow.clone())
            }),
            _ => {
                let zero = self.fault_at(FaultKind::DivisionByZero, expr.span);
                Box::new(move |frame| {
                    let a = a.evaluate(frame)?;
                    let b = b.evaluate(frame)?;
                    if b == 0 {
                        return Err(zero.clone());
                    }
                    a.checked_div(b).ok_or_else(|| overflow.clone())
                })
            }
        }
    }
}
