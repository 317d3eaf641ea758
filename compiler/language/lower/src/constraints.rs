//! Lowers the constraints of parameters, and the assumptions about parameters, to functions that
//! nodes evaluate when they start.
//!
//! A proposition has no value at run time, but the Booleans in it do. So this unfolds definitions
//! and connectives down to these Booleans. A part that cannot be unfolded, such as a quantifier or
//! a recursion, counts in favour of the proposition. The function is then false only if the
//! proposition is.

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{self as hir, Builtin, Connective, DefKind};
use evc_ir::{self as ir, Expr, ExprKind, Ty};

use crate::classes::scope::Scope;
use crate::conditions::{bool_literal, conjoin, disjoin, not};
use crate::program::builder::ActionBuilder;
use crate::program::value::{Env, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

/// An expression that is not evaluated yet.
#[derive(Clone)]
struct Suspended<'a> {
    expr: &'a hir::Expr,
    env: Env<'a>,
    /// The local variables that stand for propositions, and so have no value in `env`.
    propositions: Vec<(hir::LocalId, Suspended<'a>)>,
}

/// A proposition, or a function that gives one together with its arguments.
#[derive(Clone)]
struct Goal<'a> {
    expr: &'a hir::Expr,
    env: Env<'a>,
    propositions: Vec<(hir::LocalId, Suspended<'a>)>,
    /// The arguments that `expr` still has to take, the last one first.
    arguments: Vec<Suspended<'a>>,
    /// The truth value that stands for a part that cannot be decided.
    favour: bool,
}

impl<'a> Goal<'a> {
    fn part(&self, expr: &'a hir::Expr) -> Self {
        Self { expr, ..self.clone() }
    }

    fn suspend(&self, expr: &'a hir::Expr) -> Suspended<'a> {
        Suspended { expr, env: self.env.clone(), propositions: self.propositions.clone() }
    }

    fn negated_part(&self, expr: &'a hir::Expr) -> Self {
        Self { favour: !self.favour, ..self.part(expr) }
    }
}

impl<'a> Lowering<'a> {
    /// Adds a function for each constraint and assumption of which the parameters decide a part.
    pub(crate) fn lower_constraints(&mut self) -> Lowered<Vec<ir::Constraint>> {
        let hir = self.hir;
        let constraints = hir.params.iter().filter_map(|param| {
            let what = format!("the constraint of the parameter `{}`", param.name);
            Some((param.constraint.as_ref()?, &param.name, what))
        });
        let assumptions = hir.assumptions.iter().filter_map(|assumption| {
            let hir::ExprKind::Global(id, _) = assumption.kind else { return None };
            Some((assumption, &hir[id].name, format!("the assumption `{}`", hir[id].name)))
        });
        self.scopes.push(Scope::new(Vec::new(), None));
        let mut lowered = Vec::new();
        for (proposition, name, what) in constraints.chain(assumptions) {
            if self.has_boolean(proposition) {
                let holds = self.lower_constraint(proposition, name)?;
                lowered.push(ir::Constraint { what, holds, span: proposition.span });
            }
        }
        self.scopes.pop();
        Ok(lowered)
    }

    /// Adds the function that decides `proposition`, which belongs to the parameter or assumption
    /// `name`. Returns its call.
    fn lower_constraint(&mut self, proposition: &'a hir::Expr, name: &str) -> Lowered<Expr> {
        let span = proposition.span;
        let goal = Goal {
            expr: proposition,
            env: Env::default(),
            propositions: Vec::new(),
            arguments: Vec::new(),
            favour: true,
        };
        let outer = std::mem::replace(&mut self.action, ActionBuilder::for_function(&[]));
        let body = self.decide_closed(goal);
        let locals = std::mem::replace(&mut self.action, outer).locals;
        let function = self.add_function(ir::Function {
            name: format!("{name}-holds").into(),
            params: 0,
            locals,
            body: body?,
            is_recursive: false,
            tail_calls: Vec::new(),
            doc: None,
            span,
        });
        Ok(Expr::new(ExprKind::Invoke(function, Vec::new()), Ty::Bool, span))
    }

    /// Returns whether unfolding `proposition` may lead to a Boolean outside all quantifiers.
    fn has_boolean(&self, proposition: &hir::Expr) -> bool {
        match &proposition.kind {
            hir::ExprKind::Holds(_) => true,
            hir::ExprKind::Logic(_, a, b) | hir::ExprKind::If(_, a, b) => {
                self.has_boolean(a) || self.has_boolean(b)
            }
            hir::ExprKind::Case(_, arms) => arms.iter().any(|(_, arm)| self.has_boolean(arm)),
            hir::ExprKind::Apply(inner, value) | hir::ExprKind::Let(_, value, inner) => {
                self.has_boolean(inner)
                    || !self.has_run_time_value(value) && self.has_boolean(value)
            }
            hir::ExprKind::Lambda(_, inner) => self.has_boolean(inner),
            hir::ExprKind::Global(id, _) => {
                self.hir[*id].kind == DefKind::Let && self.has_boolean(&self.hir[*id].body)
            }
            _ => false,
        }
    }

    /// Returns whether the type of `expr` has neither propositions nor classes.
    fn has_run_time_value(&self, expr: &hir::Expr) -> bool {
        let is_logical = |view: View<'_>| matches!(view, View::Con(Con::Prop | Con::Class, _));
        !self.hir.types.any_part(expr.ty, &is_logical)
    }

    /// Returns the Boolean for `goal`, with its `let` definitions inside it.
    fn decide_closed(&mut self, goal: Goal<'a>) -> Lowered<Expr> {
        let span = goal.expr.span;
        self.build_closed_expr(span, |this, out| this.decide(goal, out).map(Value::Dynamic))
    }

    /// Returns the Boolean for `goal`. For example, `a /\ (forall x : Int. P)` becomes `a`.
    fn decide(&mut self, mut goal: Goal<'a>, out: &mut Block) -> Lowered<Expr> {
        let span = goal.expr.span;
        let undecided = Ok(bool_literal(goal.favour, span));
        let mut values = goal.arguments.iter().map(|argument| argument.expr);
        if goal.propositions.is_empty()
            && values.all(|value| self.has_run_time_value(value))
            && !self.has_boolean(goal.expr)
        {
            return undecided;
        }
        match &goal.expr.kind {
            hir::ExprKind::Holds(condition) => self.eval_to_expr(condition, &goal.env, out),
            hir::ExprKind::Logic(connective, a, b) => {
                self.decide_connective(*connective, a, b, &goal)
            }
            hir::ExprKind::If(condition, yes, no) => {
                let condition = self.eval_to_expr(condition, &goal.env, out)?;
                let yes = self.decide_closed(goal.part(yes))?;
                let no = self.decide_closed(goal.part(no))?;
                Ok(choose(condition, yes, no, span))
            }
            hir::ExprKind::Case(value, arms) if self.has_run_time_value(value) => {
                let value = self.eval(value, &goal.env, out)?;
                let value = self.bind_once(ANONYMOUS, value, out);
                let tree = self.compile_match(value, arms, &goal.env, span)?;
                let decided =
                    self.eval_decision_tree(tree, span, out, &|this, arm, env, out| {
                        this.decide(Goal { env: env.clone(), ..goal.part(arm) }, out)
                            .map(Value::Dynamic)
                    })?;
                let Value::Dynamic(decided) = decided else {
                    unreachable!("each arm is a Boolean")
                };
                Ok(decided)
            }
            hir::ExprKind::Apply(function, operand) if is_negation(function) => {
                self.decide(goal.negated_part(operand), out).map(not)
            }
            hir::ExprKind::Apply(function, argument) => {
                goal.arguments.push(goal.suspend(argument));
                self.decide(goal.part(function), out)
            }
            hir::ExprKind::Lambda(pat, body) => {
                let argument = goal.arguments.pop().expect("a proposition is no function");
                if self.has_run_time_value(argument.expr) {
                    let value = self.eval(argument.expr, &argument.env, out)?;
                    self.bind_pattern(pat, value, &mut goal.env, out)?;
                } else if let hir::PatKind::Var(local) = pat.kind {
                    goal.propositions.push((local, argument));
                } else {
                    return undecided;
                }
                self.decide(goal.part(body), out)
            }
            hir::ExprKind::Let(pat, value, body) => {
                if self.has_run_time_value(value) {
                    goal.env = self.eval_binding(pat, value, &goal.env, out)?;
                } else if let hir::PatKind::Var(local) = pat.kind {
                    goal.propositions.push((local, goal.suspend(value)));
                } else {
                    return undecided;
                }
                self.decide(goal.part(body), out)
            }
            hir::ExprKind::Local(local, types) if types.is_empty() => {
                let bound = goal.propositions.iter().rfind(|(other, _)| other == local);
                let Some((_, Suspended { expr, env, propositions })) = bound.cloned() else {
                    return undecided;
                };
                self.decide(Goal { expr, env, propositions, ..goal }, out)
            }
            hir::ExprKind::Global(id, types) if self.hir[*id].kind == DefKind::Let => {
                let def = &self.hir[*id];
                goal.env = self.env_of_definition(*id, types, &goal.env);
                self.decide(Goal { propositions: Vec::new(), ..goal.part(&def.body) }, out)
            }
            _ => undecided,
        }
    }

    /// Returns the Boolean for the propositions `a` and `b` of `goal`, joined by `connective`.
    fn decide_connective(
        &mut self,
        connective: Connective,
        a: &'a hir::Expr,
        b: &'a hir::Expr,
        goal: &Goal<'a>,
    ) -> Lowered<Expr> {
        Ok(match connective {
            Connective::And(_) => {
                conjoin(self.decide_closed(goal.part(a))?, self.decide_closed(goal.part(b))?)
            }
            Connective::Or(_) => {
                disjoin(self.decide_closed(goal.part(a))?, self.decide_closed(goal.part(b))?)
            }
            Connective::Implies => {
                let premise = self.decide_closed(goal.negated_part(a))?;
                disjoin(not(premise), self.decide_closed(goal.part(b))?)
            }
            Connective::Iff => conjoin(
                self.decide_connective(Connective::Implies, a, b, goal)?,
                self.decide_connective(Connective::Implies, b, a, goal)?,
            ),
        })
    }
}

fn is_negation(function: &hir::Expr) -> bool {
    matches!(function.kind, hir::ExprKind::Builtin(Builtin::Negation))
}

/// Builds `if condition then yes else no`.
fn choose(condition: Expr, yes: Expr, no: Expr, span: Span) -> Expr {
    Expr::new(ExprKind::If(condition.into(), yes.into(), no.into()), Ty::Bool, span)
}
