//! Evaluates expressions of which parts are known.

use std::rc::Rc;

use evc_ir::{Binary, Expr, ExprKind, Fold, FoldKind, LocalId, Shape, Unary, visit};
use evc_runtime::Value;

use super::Place;
use super::part::{Closure, Env, Part, chosen};
use super::residue::{Residue, expr_at};

/// The key under which the test whether a result is a left value is cached, beside the keys of the
/// result's components.
const IS_LEFT: usize = usize::MAX;

impl<'a> Residue<'a> {
    /// The value of an expression, if it does not depend on the state.
    fn value(&mut self, expr: &'a Expr, env: &Env<'a>) -> Option<Part<'a>> {
        let value = |local: LocalId| match env.get(&local) {
            Some(Part::Known(value)) => Some(value.clone()),
            _ => None,
        };
        match self.known.value(&self.known.expression(expr), self.at, value)? {
            Ok(value) => Some(Part::Known(value)),
            Err(fault) => {
                let text = Part::Known(Value::Str(fault.to_string().into()));
                Some(self.note(expr_at(expr, usize::MAX), &[text]))
            }
        }
    }

    /// The value of an expression, as far as it is known.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn eval(&mut self, expr: &'a Expr, env: &mut Env<'a>) -> Part<'a> {
        if self.is_over {
            return Part::Open(0);
        }
        if let ExprKind::Local(local) = expr.kind {
            return env.get(&local).expect("verified IR binds locals before it reads them").clone();
        }
        if let Some(value) = self.value(expr, env) {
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
            ExprKind::If(condition, yes, no) => match self.condition(condition, env) {
                Part::Known(Value::Bool(true)) => self.eval(yes, env),
                Part::Known(Value::Bool(false)) => self.eval(no, env),
                open @ (Part::Known(_)
                | Part::Open(_)
                | Part::Tuple(_)
                | Part::Inl(_)
                | Part::Inr(_)
                | Part::Function(_)) => {
                    self.note(expr_at(expr, 0), std::slice::from_ref(&open));
                    let yes = self.branch(&open, true, yes, env);
                    let yes = self.note(expr_at(expr, 1), &[yes]);
                    let no = self.branch(&open, false, no, env);
                    self.note(expr_at(expr, 2), &[open, yes, no])
                }
            },
            ExprKind::And(first, second) => self.logic(expr, first, second, true, env),
            ExprKind::Or(first, second) => self.logic(expr, first, second, false, env),
            ExprKind::Case(value, arms) => self.case(expr, value, arms, env),
            ExprKind::Fold(fold) if fold.kind == FoldKind::Forward => self.fold(expr, fold, env),
            ExprKind::Invoke(id, args) if !self.known.recurs(*id) => {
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
                        self.apply(closure.pat, closure.body, closure.env.clone(), argument)
                    }
                    open @ (Part::Known(_)
                    | Part::Open(_)
                    | Part::Tuple(_)
                    | Part::Inl(_)
                    | Part::Inr(_)) => self.attempt(expr, &[open, argument]),
                }
            }
            ExprKind::Unit
            | ExprKind::Bool(_)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::SelfLoc
            | ExprKind::First
            | ExprKind::Authentic
            | ExprKind::Childless(_)
            | ExprKind::Local(_)
            | ExprKind::Lazy(_)
            | ExprKind::Param(_)
            | ExprKind::When(_)
            | ExprKind::After(_)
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
            | ExprKind::Fault(_) => self.operate(expr, env),
        }
    }

    /// The result of an operator or of a question about the state.
    fn operate(&mut self, expr: &'a Expr, env: &mut Env<'a>) -> Part<'a> {
        match &expr.kind {
            ExprKind::Unary(Unary::Not, operand) => match self.condition(operand, env) {
                Part::Known(Value::Bool(holds)) => Part::Known(Value::Bool(!holds)),
                open => self.note(expr_at(expr, 0), &[open]),
            },
            ExprKind::Unary(Unary::IsLeft, operand) => match self.eval(operand, env) {
                Part::Inl(_) | Part::Known(Value::Inl(_)) => Part::Known(Value::Bool(true)),
                Part::Inr(_) | Part::Known(Value::Inr(_)) => Part::Known(Value::Bool(false)),
                Part::Open(number) => self.once((Some(number), IS_LEFT), |residue| {
                    residue.note(expr_at(expr, 0), &[Part::Open(number)])
                }),
                other => self.note(expr_at(expr, 0), &[other]),
            },
            ExprKind::Unary(Unary::Field(at), record) => match self.eval(record, env) {
                Part::Tuple(parts) => field(&parts, *at).clone(),
                Part::Known(Value::Record(record)) => {
                    Part::Known(field(record.values(), *at).clone())
                }
                whole => self.component(&whole, *at as usize),
            },
            ExprKind::When(var) => {
                self.once((None, var.index()), |residue| residue.note(expr_at(expr, 0), &[]))
            }
            ExprKind::Binary(operator @ (Binary::Equal | Binary::Unequal), a, b) => {
                let a = self.eval(a, env);
                let b = self.eval(b, env);
                match a.is_same(&b) {
                    true => Part::Known(Value::Bool(*operator == Binary::Equal)),
                    false => self.note(expr_at(expr, 0), &[a, b]),
                }
            }
            ExprKind::Each(..) | ExprKind::Fold(_) => self.whole(expr, env),
            // The others bind nothing.
            _ => {
                let parts = visit::parts(expr).into_iter();
                let operands: Vec<_> = parts.map(|part| self.eval(part, env)).collect();
                self.attempt(expr, &operands)
            }
        }
    }

    /// An expression as one operation on the locals that it reads.
    fn whole(&mut self, expr: &'a Expr, env: &Env<'a>) -> Part<'a> {
        let known = self.known.expression(expr);
        let free = known.free.iter().map(|local| env.get(local).cloned());
        let free: Option<Vec<_>> = free.collect();
        self.attempt(expr, &free.expect("verified IR binds locals before it reads them"))
    }

    /// Whether a condition holds, if that is known in this branch.
    fn condition(&mut self, condition: &'a Expr, env: &mut Env<'a>) -> Part<'a> {
        let part = self.eval(condition, env);
        let Part::Open(number) = part else { return part };
        self.holds.get(&number).map_or(part, |holds| Part::Known(Value::Bool(*holds)))
    }

    /// Runs a branch in which a condition holds, or does not.
    fn branch(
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

    /// A conjunction if `neutral` is true, otherwise a disjunction.
    fn logic(
        &mut self,
        expr: &'a Expr,
        first: &'a Expr,
        second: &'a Expr,
        neutral: bool,
        env: &mut Env<'a>,
    ) -> Part<'a> {
        match self.condition(first, env) {
            Part::Known(Value::Bool(first)) if first == neutral => self.condition(second, env),
            Part::Known(first) => Part::Known(first),
            open => {
                self.note(expr_at(expr, 0), std::slice::from_ref(&open));
                let second = self.branch(&open, neutral, second, env);
                let both = self.note(expr_at(expr, 1), &[open.clone(), second.clone()]);
                match second {
                    Part::Known(Value::Bool(second)) if second == neutral => open,
                    Part::Known(second) => Part::Known(second),
                    _ => both,
                }
            }
        }
    }

    fn case(
        &mut self,
        expr: &'a Expr,
        value: &'a Expr,
        arms: &'a [(Shape, Expr)],
        env: &mut Env<'a>,
    ) -> Part<'a> {
        let value = self.eval(value, env);
        if let Some((parts, arm)) = chosen(&value, arms) {
            parts.into_iter().for_each(|(pat, part)| self.bind(pat, part, env));
            return self.eval(arm, env);
        }
        let value = self.note(expr_at(expr, 0), &[value]);
        let mut last = value.clone();
        for (number, (shape, arm)) in arms.iter().enumerate() {
            let mut env = env.clone();
            self.open(shape, &value, &mut env);
            let result = self.eval(arm, &mut env);
            last = self.note(expr_at(expr, number + 1), &[last, result]);
        }
        last
    }

    /// Binds the parts of a value that the state determines.
    pub fn open(&mut self, shape: &'a Shape, value: &Part<'a>, env: &mut Env<'a>) {
        for (at, pat) in shape.pats().into_iter().enumerate() {
            let part = self.note(Place::Component(at), std::slice::from_ref(value));
            self.bind(pat, part, env);
        }
    }

    fn fold(&mut self, expr: &'a Expr, fold: &'a Fold, env: &mut Env<'a>) -> Part<'a> {
        let Part::Known(Value::List(elements)) = self.eval(&fold.list, env) else {
            return self.whole(expr, env);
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

/// The value of the field of a record at a place.
fn field<T>(values: &[T], at: u32) -> &T {
    values.get(at as usize).expect("verified IR reads fields that exist")
}
