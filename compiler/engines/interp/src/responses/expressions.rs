//! Partially evaluates expressions.

use std::rc::Rc;

use evc_ir::{Binary, Expr, ExprKind, Fold, FoldKind, LocalId, Shape, Unary, literal, read, visit};
use evc_runtime::Value;

use super::Place;
use super::part::{Closure, Env, Part, select_known_arm};
use super::residue::{Residue, expr_place};

/// The key under which the test `IsLeft` of a result is cached. It differs from the keys of the
/// result's components.
const IS_LEFT: usize = usize::MAX;

impl<'a> Residue<'a> {
    /// Evaluates `expr` completely, if it does not depend on the state. A run-time error becomes a
    /// residual operation.
    fn try_eval_fully(&mut self, expr: &'a Expr, env: &Env<'a>) -> Option<Part<'a>> {
        let value = |local: LocalId| match env.get(&local) {
            Some(Part::Known(value)) => Some(value.clone()),
            _ => None,
        };
        match self.known.try_evaluate(&self.known.cached_analysis(expr), self.at, value)? {
            Ok(value) => Some(Part::Known(value)),
            Err(fault) => {
                let text = Part::Known(Value::Str(fault.to_string().into()));
                Some(self.emit_operation(expr_place(expr, usize::MAX), &[text]))
            }
        }
    }

    /// Partially evaluates `expr`, and records the operations that depend on the state.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn eval(&mut self, expr: &'a Expr, env: &mut Env<'a>) -> Part<'a> {
        if self.is_over {
            return Part::Open(0);
        }
        if let ExprKind::Local(local) = expr.kind {
            return env.get(&local).expect("verified IR binds locals before it reads them").clone();
        }
        if let Some(value) = self.try_eval_fully(expr, env) {
            return value;
        }
        match &expr.kind {
            ExprKind::Tuple(parts) => {
                Part::Tuple(parts.iter().map(|part| self.eval(part, env)).collect())
            }
            ExprKind::Inl(inner) => Part::Inl(self.eval(inner, env).into()),
            ExprKind::Inr(inner) => Part::Inr(self.eval(inner, env).into()),
            ExprKind::Let(pat, value, body) => {
                let value = self.eval(value, env);
                self.bind(pat, value, env);
                self.eval(body, env)
            }
            ExprKind::If(condition, yes, no) => match self.eval_condition(condition, env) {
                Part::Known(Value::Bool(true)) => self.eval(yes, env),
                Part::Known(Value::Bool(false)) => self.eval(no, env),
                open @ (Part::Known(_)
                | Part::Open(_)
                | Part::Tuple(_)
                | Part::Inl(_)
                | Part::Inr(_)
                | Part::Function(_)) => {
                    self.emit_operation(expr_place(expr, 0), std::slice::from_ref(&open));
                    let yes = self.eval_assuming(&open, true, yes, env);
                    let yes = self.emit_operation(expr_place(expr, 1), &[yes]);
                    let no = self.eval_assuming(&open, false, no, env);
                    self.emit_operation(expr_place(expr, 2), &[open, yes, no])
                }
            },
            ExprKind::And(first, second) => self.eval_and_or(expr, first, second, true, env),
            ExprKind::Or(first, second) => self.eval_and_or(expr, first, second, false, env),
            ExprKind::Case(value, arms) => self.eval_case(expr, value, arms, env),
            ExprKind::Fold(fold) if fold.kind == FoldKind::Forward => {
                self.eval_fold(expr, fold, env)
            }
            ExprKind::Invoke(id, args) if !self.known.is_recursive(*id) => {
                let function = &self.system[*id];
                let mut inner = Env::EMPTY;
                for (place, arg) in args.iter().enumerate() {
                    inner.insert(LocalId(place as u32), self.eval(arg, env));
                }
                self.eval(&function.body, &mut inner)
            }
            ExprKind::Lambda(pat, body) => {
                Part::Function(Rc::new(Closure { pat, body, env: env.clone() }))
            }
            ExprKind::Call(function, argument) => {
                let function = self.eval(function, env);
                let argument = self.eval(argument, env);
                match function {
                    Part::Function(closure) => {
                        self.apply_closure(closure.pat, closure.body, closure.env.clone(), argument)
                    }
                    open @ (Part::Known(_)
                    | Part::Open(_)
                    | Part::Tuple(_)
                    | Part::Inl(_)
                    | Part::Inr(_)) => self.emit_fallible_operation(expr, &[open, argument]),
                }
            }
            literal!()
            | read!()
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Data(..)
            | ExprKind::Message(..)
            | ExprKind::Unary(..)
            | ExprKind::Binary(..)
            | ExprKind::Primitive(..)
            | ExprKind::Each(..)
            | ExprKind::Fold(_)
            | ExprKind::Invoke(..)
            | ExprKind::Fault(_) => self.eval_operator(expr, env),
        }
    }

    /// Partially evaluates an operator, a read of the state, or another form that `eval` does not
    /// simplify.
    fn eval_operator(&mut self, expr: &'a Expr, env: &mut Env<'a>) -> Part<'a> {
        match &expr.kind {
            ExprKind::Unary(Unary::Not, operand) => match self.eval_condition(operand, env) {
                Part::Known(Value::Bool(holds)) => Part::Known(Value::Bool(!holds)),
                open => self.emit_operation(expr_place(expr, 0), &[open]),
            },
            ExprKind::Unary(Unary::IsLeft, operand) => match self.eval(operand, env) {
                Part::Inl(_) | Part::Known(Value::Inl(_)) => Part::Known(Value::Bool(true)),
                Part::Inr(_) | Part::Known(Value::Inr(_)) => Part::Known(Value::Bool(false)),
                Part::Open(number) => self.read_once((Some(number), IS_LEFT), |residue| {
                    residue.emit_operation(expr_place(expr, 0), &[Part::Open(number)])
                }),
                other => self.emit_operation(expr_place(expr, 0), &[other]),
            },
            ExprKind::Unary(Unary::Field(at), record) => match self.eval(record, env) {
                Part::Tuple(parts) => field_at(&parts, *at).clone(),
                Part::Known(Value::Record(record)) => {
                    Part::Known(field_at(record.values(), *at).clone())
                }
                whole => self.unknown_component(&whole, *at as usize),
            },
            ExprKind::When(var) => self.read_once((None, var.index()), |residue| {
                residue.emit_operation(expr_place(expr, 0), &[])
            }),
            ExprKind::Binary(operator @ (Binary::Equal | Binary::Unequal), a, b) => {
                let a = self.eval(a, env);
                let b = self.eval(b, env);
                if a.is_same(&b) {
                    Part::Known(Value::Bool(*operator == Binary::Equal))
                } else {
                    self.emit_operation(expr_place(expr, 0), &[a, b])
                }
            }
            ExprKind::Each(..) | ExprKind::Fold(_) => self.residualise_whole(expr, env),
            // The others bind nothing.
            _ => {
                let parts = visit::parts(expr).into_iter();
                let operands: Vec<_> = parts.map(|part| self.eval(part, env)).collect();
                self.emit_fallible_operation(expr, &operands)
            }
        }
    }

    /// Records all of `expr` as one residual operation on the locals that it reads.
    fn residualise_whole(&mut self, expr: &'a Expr, env: &Env<'a>) -> Part<'a> {
        let known = self.known.cached_analysis(expr);
        let free = known.free.iter().map(|local| env.get(local).cloned());
        let free: Option<Vec<_>> = free.collect();
        self.emit_fallible_operation(
            expr,
            &free.expect("verified IR binds locals before it reads them"),
        )
    }

    /// Partially evaluates `condition`. The result is also known if the enclosing branches
    /// determine it.
    fn eval_condition(&mut self, condition: &'a Expr, env: &mut Env<'a>) -> Part<'a> {
        let part = self.eval(condition, env);
        let Part::Open(number) = part else { return part };
        self.holds.get(&number).map_or(part, |holds| Part::Known(Value::Bool(*holds)))
    }

    /// Partially evaluates `branch`, assuming that `condition` has the value `holds`.
    fn eval_assuming(
        &mut self,
        condition: &Part<'a>,
        holds: bool,
        branch: &'a Expr,
        env: &Env<'a>,
    ) -> Part<'a> {
        let before = self.holds.clone();
        if let Part::Open(number) = condition {
            self.holds.insert(*number, holds);
        }
        let result = self.eval(branch, &mut env.clone());
        self.holds = before;
        result
    }

    /// Partially evaluates a conjunction if `neutral` is true, and otherwise a disjunction.
    fn eval_and_or(
        &mut self,
        expr: &'a Expr,
        first: &'a Expr,
        second: &'a Expr,
        neutral: bool,
        env: &mut Env<'a>,
    ) -> Part<'a> {
        match self.eval_condition(first, env) {
            Part::Known(Value::Bool(first)) if first == neutral => self.eval_condition(second, env),
            Part::Known(first) => Part::Known(first),
            open => {
                self.emit_operation(expr_place(expr, 0), std::slice::from_ref(&open));
                let second = self.eval_assuming(&open, neutral, second, env);
                let both =
                    self.emit_operation(expr_place(expr, 1), &[open.clone(), second.clone()]);
                match second {
                    Part::Known(Value::Bool(second)) if second == neutral => open,
                    Part::Known(second) => Part::Known(second),
                    _ => both,
                }
            }
        }
    }

    /// Partially evaluates a `case`: only the matching arm if the shape of `value` is known, and
    /// otherwise every arm.
    fn eval_case(
        &mut self,
        expr: &'a Expr,
        value: &'a Expr,
        arms: &'a [(Shape, Expr)],
        env: &mut Env<'a>,
    ) -> Part<'a> {
        let value = self.eval(value, env);
        if let Some((parts, arm)) = select_known_arm(&value, arms) {
            for (pat, part) in parts {
                self.bind(pat, part, env);
            }
            return self.eval(arm, env);
        }
        let value = self.emit_operation(expr_place(expr, 0), &[value]);
        let mut last = value.clone();
        for (number, (shape, arm)) in arms.iter().enumerate() {
            let mut env = env.clone();
            self.bind_unknown_shape(shape, &value, &mut env);
            let result = self.eval(arm, &mut env);
            last = self.emit_operation(expr_place(expr, number + 1), &[last, result]);
        }
        last
    }

    /// Binds the patterns of `shape` to residual operations that extract the parts of the unknown
    /// `value`.
    pub fn bind_unknown_shape(&mut self, shape: &'a Shape, value: &Part<'a>, env: &mut Env<'a>) {
        for (at, pat) in shape.pats().into_iter().enumerate() {
            let part = self.emit_operation(Place::Component(at), std::slice::from_ref(value));
            self.bind(pat, part, env);
        }
    }

    /// Unrolls a left fold if its list is known, and otherwise records the fold as one residual
    /// operation.
    fn eval_fold(&mut self, expr: &'a Expr, fold: &'a Fold, env: &mut Env<'a>) -> Part<'a> {
        let Part::Known(Value::List(elements)) = self.eval(&fold.list, env) else {
            return self.residualise_whole(expr, env);
        };
        let mut state = self.eval(&fold.start, env);
        for element in elements.iter() {
            let mut env = env.clone();
            self.bind(&fold.state, state, &mut env);
            self.bind(&fold.element, Part::Known(element.clone()), &mut env);
            state = self.eval(&fold.step, &mut env);
        }
        state
    }
}

/// Returns field number `at` among a record's `values`.
fn field_at<T>(values: &[T], at: u32) -> &T {
    values.get(at as usize).expect("verified IR reads fields that exist")
}
