//! Lowers `sign`, with which a process signs a value for itself.
//!
//! No other process may sign for it, so code needs to know the location of the process. In a
//! machine, this location is `self`, unless the machine simulates another location. Such machines,
//! and functions of the system, receive the location as an argument. `foreign` reports signatures
//! that are certainly for another location.

use evc_base::Span;
use evc_hir::{self as hir, DefId};
use evc_ir::{Binary, Expr, ExprKind, Primitive, Reason, Ty};

use crate::program::capture::Capture;
use crate::program::key::RunTime;
use crate::program::primitive::Library;
use crate::program::value::{Bound, ClassValue, Env, OperatorKind, Value};
use crate::{Block, Lowered, Lowering};

/// The run-time error message for a process that signs for another location. `evc-reference` uses
/// the same message.
pub(crate) const SIGNS_FOR_ANOTHER: &str = "a process can sign only for itself";

/// Returns the expression for the process's own location, for use outside functions.
pub(crate) fn own_location_expr(span: Span) -> Expr {
    Expr::new(ExprKind::SelfLoc, Ty::Loc, span)
}

impl<'a> Lowering<'a> {
    /// Lowers `sign l v`, with a run-time check that `l` is the process's own location unless that
    /// is known.
    pub(crate) fn lower_sign(
        &mut self,
        signer: Value<'a>,
        content: Value<'a>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let signer = self.bind_once("signer", signer, out);
        let signer = self.reify_value(signer, span)?;
        let content = self.reify_value(content, span)?;
        let own = self.own.clone();
        let ty = Ty::Signed(content.ty.clone().into());
        let kind = ExprKind::Primitive(Primitive::Sign, vec![own.clone(), content]);
        let signed = Expr::new(kind, ty.clone(), span);
        if signer.is_same(&own) {
            return Ok(Value::Dynamic(signed));
        }
        let at = signer.span;
        let is_own = ExprKind::Binary(Binary::Equal, own.into(), signer.into());
        let is_own = Expr::new(is_own, Ty::Bool, at);
        let text = Expr::new(ExprKind::Str(SIGNS_FOR_ANOTHER.into()), Ty::Str, span);
        let fault = ExprKind::Fault(Reason::Raised(text.into()));
        let fault = Expr::new(fault, ty.clone(), span);
        let kind = ExprKind::If(is_own.into(), signed.into(), fault.into());
        Ok(Value::Dynamic(Expr::new(kind, ty, span)))
    }

    /// If `signs` is set, captures the process's own location for a new machine or function, and
    /// returns the expression that reads it there.
    pub(crate) fn capture_own_location(&self, signs: bool, captures: &mut Capture) -> Option<Expr> {
        signs.then(|| captures.capture_expr(evc_ir::simplify::own_location::OWN, self.own.clone()))
    }

    /// Converts `own`, the captured location in a key, back to an expression for use inside the
    /// machine or function.
    pub(crate) fn own_location_from_key(&self, own: Option<&RunTime>) -> Option<Expr> {
        own.map(|own| own.to_expr_at(self.own.span))
    }

    /// Runs `build` with `own` as the expression for the process's own location. `None` means the
    /// machine's location.
    pub(crate) fn with_own_location<T>(
        &mut self,
        own: Option<Expr>,
        build: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let own = own.unwrap_or_else(|| own_location_expr(self.main_span));
        let outside = std::mem::replace(&mut self.own, own);
        let result = build(self);
        self.own = outside;
        result
    }

    /// Whether a class may sign something.
    pub(crate) fn class_may_sign(&mut self, class: &ClassValue<'a>) -> bool {
        match class {
            ClassValue::Form(code, env) | ClassValue::Choice(code, env) => {
                self.code_may_sign(code, env)
            }
            ClassValue::Recursive(closure, value) => {
                self.code_may_sign(closure.code, &closure.env) || self.value_may_sign(value)
            }
        }
    }

    /// Returns whether `code`, or the value of one of its free variables, may sign something.
    pub(crate) fn code_may_sign(&mut self, code: &'a hir::Expr, env: &Env<'a>) -> bool {
        let sign = |constant: &hir::Constant| constant.library && is_sign_primitive(&constant.name);
        if !self.hir.constants.iter().any(sign) {
            return false;
        }
        let free = self.cached_free_variables(code);
        self.mentions_sign(code)
            || free.iter().any(|id| match env.lookup_local(*id) {
                Some(Bound::Value(value)) => self.value_may_sign(value),
                Some(Bound::General(_, code, env) | Bound::Recursive(code, env)) => {
                    self.code_may_sign(code, env)
                }
                None => false,
            })
    }

    /// Returns whether `code` refers to `sign`, directly or through definitions.
    fn mentions_sign(&mut self, code: &'a hir::Expr) -> bool {
        let hir = self.hir;
        let mut defs = Vec::new();
        let mut found = false;
        code.for_each_subexpr(&mut |part| match part.kind {
            hir::ExprKind::Constant(id, _) => {
                found |= hir[id].library && is_sign_primitive(&hir[id].name);
            }
            hir::ExprKind::Global(id, _) => defs.push(id),
            _ => {}
        });
        found || defs.into_iter().any(|id| self.definition_may_sign(id))
    }

    /// Returns whether the definition `id` refers to `sign`, directly or indirectly, and caches the
    /// result.
    fn definition_may_sign(&mut self, id: DefId) -> bool {
        if let Some(signs) = self.signing.get(&id) {
            return *signs;
        }
        // A recursive definition signs if anything else in it does.
        self.signing.insert(id, false);
        let signs = self.mentions_sign(&self.hir[id].body);
        self.signing.insert(id, signs);
        signs
    }

    /// Returns whether `value` contains a function or class that may sign something.
    fn value_may_sign(&mut self, value: &Value<'a>) -> bool {
        match value {
            Value::Dynamic(_) => false,
            Value::Tuple(parts) | Value::Record(_, parts) | Value::List(parts) => {
                parts.iter().any(|part| self.value_may_sign(part))
            }
            Value::Closure(closure) => self.code_may_sign(closure.code, &closure.env),
            Value::Operator(operator, args) => {
                let sign = Library::Primitive(Primitive::Sign);
                // Functions of the system have captured the location.
                matches!(operator.kind, OperatorKind::Library(function) if function == sign)
                    || args.iter().any(|arg| self.value_may_sign(arg))
            }
            Value::Class(class) => self.class_may_sign(class),
        }
    }
}

fn is_sign_primitive(name: &str) -> bool {
    name == Primitive::Sign.name()
}
