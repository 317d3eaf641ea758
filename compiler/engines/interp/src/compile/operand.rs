//! Operands. Most are variables, which code reads in place, without a call or a clone.

use evc_ir::{Expr, ExprKind, LocalId, ParamId, VarId};
use evc_runtime::{Fault, Value};

use crate::execution::{Code, Frame, fast_clone};

/// A local, a parameter, or a state variable before or after the event.
#[derive(Clone, Copy)]
pub(super) enum Place {
    Local(LocalId),
    Param(ParamId),
    When(VarId),
    After(VarId),
}

impl Place {
    /// Returns the place that `expr` reads, if it is just a local, a parameter or a state variable.
    pub fn from_expr(expr: &Expr) -> Option<Self> {
        Some(match expr.kind {
            ExprKind::Local(id) => Self::Local(id),
            ExprKind::Param(id) => Self::Param(id),
            ExprKind::When(id) => Self::When(id),
            ExprKind::After(id) => Self::After(id),
            _ => return None,
        })
    }

    #[inline(always)]
    pub fn read<'a>(self, frame: &'a Frame<'_>) -> &'a Value {
        match self {
            Self::Local(id) => frame.local(id),
            Self::Param(id) => {
                let params = frame.event.params();
                params.get(id.index()).expect("every parameter has a value")
            }
            Self::When(id) => frame.var_before_event(id),
            Self::After(id) => frame.var_after_event(id),
        }
    }
}

/// An expression whose value other code uses.
pub(super) enum Operand {
    Place(Place),
    Computed(Code<Value>),
}

impl Operand {
    /// Returns the operand's value, by copying it from its place or by running its code.
    #[inline(always)]
    pub fn evaluate(&self, frame: &mut Frame<'_>) -> Result<Value, Fault> {
        match self {
            Self::Place(place) => Ok(fast_clone(place.read(frame))),
            Self::Computed(code) => code(frame),
        }
    }

    /// Calls `look` with a reference to the operand's value, which avoids a clone.
    #[inline(always)]
    pub fn with_value<T>(
        &self,
        frame: &mut Frame<'_>,
        look: impl FnOnce(&Frame<'_>, &Value) -> Result<T, Fault>,
    ) -> Result<T, Fault> {
        let computed;
        let value = match self {
            Self::Place(place) => place.read(frame),
            Self::Computed(code) => {
                computed = code(frame)?;
                &computed
            }
        };
        look(frame, value)
    }

    /// Calls `look` with references to the values of this operand and of `second`.
    #[inline(always)]
    pub fn with_both_values<T>(
        &self,
        second: &Self,
        frame: &mut Frame<'_>,
        look: impl FnOnce(&Frame<'_>, &Value, &Value) -> Result<T, Fault>,
    ) -> Result<T, Fault> {
        match self {
            // No expression changes a place that is in scope, so it can be read last.
            Self::Place(place) => {
                second.with_value(frame, |frame, other| look(frame, place.read(frame), other))
            }
            Self::Computed(code) => {
                let value = code(frame)?;
                second.with_value(frame, |frame, other| look(frame, &value, other))
            }
        }
    }
}
