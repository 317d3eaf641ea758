//! Evaluates the expressions that do not depend on the state of a process.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_base::SourceMap;
use evc_ir::locals::bound_in_expr;
use evc_ir::recursion::Recursion;
use evc_ir::{Expr, ExprKind, FunctionId, LocalId, System, visit};
use evc_runtime::dynamic::Message;
use evc_runtime::{Fault, Fixed, Loc, Value};

use crate::compile::Compiler;
use crate::execution::calls::Calls;
use crate::execution::compiled::Compiled;
use crate::execution::{Code, Event, Frame, Pool};
use crate::program::Program;
use crate::typed::Types;

/// The cached analysis of an expression.
pub(super) struct Expression {
    /// The locals that it reads but does not bind.
    pub free: Vec<LocalId>,
    /// Its code, unless it depends on the state.
    code: Option<Code<Value>>,
    /// How many locals the code needs.
    locals: usize,
}

/// Runs expressions of a system on known values.
pub(super) struct Known<'s> {
    compiled: Fixed<Compiled>,
    types: Types,
    recursion: Recursion,
    sources: &'s SourceMap,
    calls: Calls,
    /// The analysed expressions, by address.
    expressions: RefCell<BTreeMap<usize, Rc<Expression>>>,
}

impl<'s> Known<'s> {
    pub fn new(program: &Program, system: &System, sources: &'s SourceMap) -> Self {
        Self {
            compiled: program.compiled.clone(),
            types: Types::new(system),
            recursion: Recursion::analyse(&system.functions),
            sources,
            calls: Calls::new(),
            expressions: RefCell::default(),
        }
    }

    /// Returns whether `function` may call itself.
    pub fn is_recursive(&self, function: FunctionId) -> bool {
        self.recursion.may_recurse(function)
    }

    /// Returns the analysis of `expr`, which is computed on first use.
    pub fn cached_analysis(&self, expr: &Expr) -> Rc<Expression> {
        let place = std::ptr::from_ref(expr).addr();
        if let Some(known) = self.expressions.borrow().get(&place) {
            return Rc::clone(known);
        }
        let expression = Rc::new(self.analyse_expression(expr));
        self.expressions.borrow_mut().insert(place, Rc::clone(&expression));
        expression
    }

    /// Finds the free locals of `expr`, and compiles it if it does not depend on the state.
    fn analyse_expression(&self, expr: &Expr) -> Expression {
        let mut bound = BTreeSet::new();
        let mut free = BTreeSet::new();
        bound_in_expr(expr, &mut |local| {
            bound.insert(local);
        });
        let mut is_stateless = expr.ty.is_data();
        visit::each_subexpr(expr, &mut |part| match part.kind {
            ExprKind::Local(local) if !bound.contains(&local) => {
                free.insert(local);
            }
            ExprKind::Lazy(local) => is_stateless &= bound.contains(&local),
            ExprKind::When(_) | ExprKind::After(_) | ExprKind::Childless(_) => is_stateless = false,
            ExprKind::First | ExprKind::Authentic => is_stateless = false,
            _ => {}
        });
        let code = is_stateless.then(|| {
            Compiler::new(self.sources, &self.types, self.recursion.clone()).compile_expr(expr)
        });
        let locals = bound.iter().chain(&free).map(|local| local.index() + 1).max().unwrap_or(0);
        Expression { free: free.into_iter().collect(), code, locals }
    }

    /// Evaluates `expression` at location `at`. Returns `None` if it depends on the state, or on a
    /// local for which `value` returns `None`.
    pub fn try_evaluate(
        &self,
        expression: &Expression,
        at: Loc,
        value: impl Fn(LocalId) -> Option<Value>,
    ) -> Option<Result<Value, Fault>> {
        let code = expression.code.as_ref()?;
        let free = expression.free.iter().map(|local| Some((*local, value(*local)?)));
        let free: Vec<(LocalId, Value)> = free.collect::<Option<_>>()?;
        let message = Message { index: None, body: Value::Unit, authentic: false };
        let event = Event::new(&self.compiled, &message, false);
        let event = Event { calls: Some(&self.calls), ..event };
        Some(Pool::with(|pool| {
            let mut scratch = pool.take(expression.locals, 0);
            for (local, value) in free {
                scratch.set_local(local, value);
            }
            let mut frame = Frame::without_effects(event, at, &[], scratch, pool);
            let result = code(&mut frame);
            let scratch = frame.scratch;
            pool.recycle(scratch);
            result
        }))
    }
}
