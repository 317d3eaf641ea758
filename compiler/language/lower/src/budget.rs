//! Limits the size to which a specification unfolds.
//!
//! Small functions and the branches of conditionals are inlined, so the result can be larger than
//! the source text. All code that evaluates or copies expressions checks these limits first. A
//! specification that exceeds them is [outlined](crate::program::outlining), and rejected if that
//! does not help.

use evc_base::{Diagnostic, Span};
use evc_hir::Hir;
use evc_ir::{Expr, visit};

use crate::program::value::Value;
use crate::{Abort, Lowered, Lowering};

/// The maximum number of parts (evaluated or copied expressions, statements) to which a
/// specification may unfold. This takes some hundreds of megabytes.
pub(crate) const PARTS_MAX: u32 = 5_000_000;

/// The number of parts that any specification may unfold to. Each of its expressions allows
/// `PARTS_PER_EXPRESSION` more. Large protocols unfold to about three parts per expression.
const PARTS_MIN: u32 = 100_000;
const PARTS_PER_EXPRESSION: u32 = 20;

/// The maximum nesting of evaluation, which fits on the stack that lowering allocates.
const LEVELS_MAX: u32 = 10_000;

/// The maximum height of a generated expression: passes and engines recurse over expressions on the
/// stacks of ordinary threads.
const HEIGHT_MAX: usize = 400;

/// The remaining budget.
#[derive(Debug)]
pub(crate) struct Budget {
    parts_used: u32,
    parts_max: u32,
    levels: u32,
    /// The number of levels that cannot be used because the stack is smaller than required.
    levels_kept: u32,
    /// Whether an exceeded limit has been reported, which happens only once.
    reported: bool,
}

impl Budget {
    /// Creates a budget of `parts_max` parts, for a stack that can hold `share` percent of the
    /// maximum nesting.
    pub(crate) fn new(parts_max: u32, share: u32) -> Self {
        let levels_kept = LEVELS_MAX / 100 * 100_u32.saturating_sub(share);
        Self { parts_used: 0, parts_max, levels: LEVELS_MAX, levels_kept, reported: false }
    }

    /// The number of parts to which the specification has unfolded.
    #[cfg(test)]
    pub(crate) fn used(&self) -> u32 {
        self.parts_used
    }
}

/// Returns a limit on unfolded parts that is proportional to the number of expressions in the
/// specification.
pub(crate) fn proportional_parts_limit(hir: &Hir) -> u32 {
    let mut parts = PARTS_MIN;
    for body in hir.defs.iter().skip(hir.library).map(|def| &def.body).chain(&hir.main) {
        body.for_each_subexpr(&mut |_| parts = PARTS_MAX.min(parts + PARTS_PER_EXPRESSION));
    }
    parts
}

/// Returns the number of nodes of `expr`, and its height.
fn size_and_height(expr: &Expr) -> (u32, usize) {
    let parts = visit::parts(expr).into_iter().map(size_and_height);
    parts.fold((1, 1), |(size, height), (more, deep)| {
        (size.saturating_add(more), height.max(deep + 1))
    })
}

impl<'a> Lowering<'a> {
    /// Begins a nested evaluation, and fails if the nesting or size limit is exceeded.
    /// [`Self::leave_nested`] ends it.
    pub(crate) fn enter_nested(&mut self, span: Span) -> Lowered<()> {
        self.charge_parts(1, span)?;
        if self.budget.levels == self.budget.levels_kept {
            if self.budget.levels_kept > 0 {
                evc_base::stack::panic_out_of_stack();
            }
            return self.fail_too_deep(span);
        }
        self.budget.levels -= 1;
        Ok(())
    }

    /// Ends an evaluation that [`Self::enter_nested`] began.
    pub(crate) fn leave_nested(&mut self) {
        self.budget.levels += 1;
    }

    /// Charges `parts` to the budget, and reports an error at `span` if the budget is exceeded.
    pub(crate) fn charge_parts(&mut self, parts: u32, span: Span) -> Lowered<()> {
        self.budget.parts_used = self.budget.parts_used.saturating_add(parts);
        if self.budget.parts_used <= self.budget.parts_max {
            return Ok(());
        }
        self.fail_limit_exceeded(span, "a specification that expands to more than 5,000,000 parts")
    }

    /// Charges the nodes of the copied expression `expr` to the budget, and checks its height.
    pub(crate) fn charge_expr(&mut self, expr: &Expr) -> Lowered<()> {
        let (size, height) = size_and_height(expr);
        self.charge_parts(size, expr.span)?;
        self.check_height_limit(height, expr.span)
    }

    /// Charges the size of the copied `value` to the budget.
    pub(crate) fn charge_value(&mut self, value: &Value<'a>, span: Span) -> Lowered<()> {
        match value {
            Value::Dynamic(expr) => self.charge_expr(expr),
            Value::Tuple(parts)
            | Value::Record(_, parts)
            | Value::List(parts)
            | Value::Operator(_, parts) => {
                parts.iter().try_for_each(|part| self.charge_value(part, span))
            }
            // These are shared, not copied.
            Value::Closure(_) | Value::Class(_) => self.charge_parts(1, span),
        }
    }

    /// Checks that an expression is not nested too deeply.
    pub(crate) fn check_height(&mut self, expr: &Expr) -> Lowered<()> {
        let (_, height) = size_and_height(expr);
        self.check_height_limit(height, expr.span)
    }

    /// Checks the height of an expression that is about to be built.
    pub(crate) fn check_height_limit(&mut self, height: usize, span: Span) -> Lowered<()> {
        if height > HEIGHT_MAX { self.fail_too_deep(span) } else { Ok(()) }
    }

    /// Reports that the specification expands to code that is nested too deeply.
    fn fail_too_deep<T>(&mut self, span: Span) -> Lowered<T> {
        self.fail_limit_exceeded(span, "a specification that expands to such deeply nested code")
    }

    /// Reports an exceeded limit, unless one has been reported already, and returns `Err`.
    fn fail_limit_exceeded<T>(&mut self, span: Span, what: &str) -> Lowered<T> {
        let again = std::mem::replace(&mut self.budget.reported, true);
        if again && self.diagnostics.iter().any(Diagnostic::is_error) {
            return Err(Abort);
        }
        self.fail_unsupported(span, what)
    }
}
