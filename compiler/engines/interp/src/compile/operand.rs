//! Operands. Most are variables, which code reads in place, without a call or a clone.

use evc_ir::{Expr, ExprKind, LocalId, ParamId, VarId};
use evc_runtime::{Fault, Value};

use crate::execution::{Code, Frame, copy};

/// A place that holds a value.
#[derive(Clone, Copy)]
pub(super) enum Place {
    Local(LocalId),
    Param(ParamId),
    When(VarId),
    After(VarId),
}

impl Place {
    /// The place that an expression reads, if it does nothing else.
    pub fn of(expr: &Expr) -> Option<Self> {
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
            Self::When(id) => frame.var(id),
            Self::After(id) => frame.after(id),
        }
    }
}

/// An expression whose value other code uses.
pub(super) enum Operand {
    Place(Place),
    Computed(Code<Value>),
}

impl Operand {
    /// Its value.
    #[inline(always)]
    pub fn value(&self, frame: &mut Frame<'_>) -> Result<Value, Fault> {
        match self {
            Self::Place(place) => Ok(copy(place.read(frame))),
            Self::Computed(code) => code(frame),
        }
    }

    /// Calls a function with a reference to its value.
    #[inline(always)]
    pub fn inspect<T>(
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

    /// Calls a function with references to its value and that of a second operand.
    #[inline(always)]
    pub fn inspect_with<T>(
        &self,
        second: &Self,
        frame: &mut Frame<'_>,
        look: impl FnOnce(&Frame<'_>, &Value, &Value) -> Result<T, Fault>,
    ) -> Result<T, Fault> {
        match self {
            // No expression changes a place that is in scope, so it can be read last.
            Self::Place(place) => {
                second.inspect(frame, |frame, other| look(frame, place.read(frame), other))
            }
            Self::Computed(code) => {
                let value = code(frame)?;
                second.inspect(frame, |frame, other| look(frame, &value, other))
            }
        }
    }
}
