//! Evaluates propositions on a run.

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Connective, DefId, Expr, ExprKind, LocalId, Quantifier};

use super::{Decided, Judge, Trouble};
use crate::equality::structure;
use crate::meaning::{Env, Meaning, Operator, Primitive};
use crate::stack::Level;

/// Whether a proposition is true.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Truth {
    pub holds: bool,
    /// Whether the result is independent of values that do not occur in the run.
    pub certain: bool,
}

impl Truth {
    pub fn certainly(holds: bool) -> Self {
        Self { holds, certain: true }
    }

    fn not(self) -> Self {
        Self { holds: !self.holds, ..self }
    }
}

impl Judge<'_> {
    /// Returns the truth value of `expr`, which has type `Prop` or `Bool`.
    pub(super) fn truth_value(&mut self, expr: &Expr, env: &Env) -> Decided {
        let Some(_level) = Level::enter() else {
            let kind = evc_runtime::FaultKind::TooDeep;
            return Err(self.reference.fault_at(kind, expr.span).into());
        };
        match &expr.kind {
            ExprKind::Logic(connective, a, b) if !connective.is_boolean() => {
                self.eval_connective(*connective, a, b, env)
            }
            ExprKind::Quantified(quantifier, variables, body) => {
                self.eval_quantifier(*quantifier, variables, body, env)
            }
            ExprKind::Observes(class, value, event) => {
                self.eval_observes(class, value, event, env).map(Truth::certainly)
            }
            // This arm and the next evaluate the expression in place, so that the observed classes
            // are the ones written in the specification.
            ExprKind::Apply(function, operand)
                if matches!(function.kind, ExprKind::Builtin(Builtin::Negation)) =>
            {
                self.truth_value(operand, env).map(Truth::not)
            }
            ExprKind::Global(id, _) if self.is_proposition(*id) => {
                let reference = self.reference;
                self.truth_value(&reference.program.hir[*id].body, &Env::default())
            }
            ExprKind::Holds(truth) => {
                let truth = self.reference.eval(truth, env)?;
                self.decide_value(&truth, expr.span)
            }
            _ => {
                let meaning = self.reference.eval(expr, env)?;
                self.decide_value(&meaning, expr.span)
            }
        }
    }

    pub(super) fn is_proposition(&self, id: DefId) -> bool {
        let hir = &self.reference.program.hir;
        matches!(hir.types.view(hir[id].scheme.ty), View::Con(Con::Prop, _))
    }

    /// Returns the truth value of `meaning`, the value of the proposition or Boolean expression at
    /// `span`.
    pub(super) fn decide_value(&mut self, meaning: &Meaning, span: Span) -> Decided {
        match meaning {
            Meaning::Proposition(closure) => self.truth_value(&closure.code, &closure.env),
            Meaning::Operator(Operator::Builtin(builtin, _), args) => match (builtin, &args[..]) {
                (Builtin::Negation, [operand]) => self.decide_value(operand, span).map(Truth::not),
                (
                    Builtin::Before | Builtin::LocallyBefore,
                    [Meaning::Event(a, _), Meaning::Event(b, _)],
                ) if self.run.is_order_unknown(*a, *b) => Err(Trouble::Delayed),
                (Builtin::Before, [Meaning::Event(a, _), Meaning::Event(b, _)]) => {
                    Ok(Truth::certainly(self.run.is_before(*a, *b)?))
                }
                (Builtin::LocallyBefore, [Meaning::Event(a, l), Meaning::Event(b, m)]) => {
                    let holds = match self.run.unordered_outputs(*l) {
                        Some(_) => l == m && self.run.is_before(*a, *b)?,
                        None => l == m && a < b,
                    };
                    Ok(Truth::certainly(holds))
                }
                _ => Err(self.reference.ill_typed(span).into()),
            },
            Meaning::Operator(Operator::Primitive(Primitive::Linearizable), args) => {
                self.is_linearizable(args, span).map(Truth::certainly)
            }
            other => {
                let truth = other.as_bool().ok_or_else(|| self.reference.ill_typed(span))?;
                Ok(Truth::certainly(truth))
            }
        }
    }

    /// Returns the truth value of `a` and `b` joined by `connective`. `b` is evaluated only if
    /// needed.
    fn eval_connective(
        &mut self,
        connective: Connective,
        a: &Expr,
        b: &Expr,
        env: &Env,
    ) -> Decided {
        let a = match self.truth_value(a, env) {
            Err(open @ Trouble::Open(_)) => {
                return self.decide_by_second_operand(open, connective, b, env);
            }
            a => a?,
        };
        match connective {
            Connective::And(_) => {
                self.eval_disjunction(a.not(), b, env, Truth::not).map(Truth::not)
            }
            Connective::Or(_) => self.eval_disjunction(a, b, env, |b| b),
            Connective::Implies => self.eval_disjunction(a.not(), b, env, |b| b),
            Connective::Iff => {
                let b = self.truth_value(b, env)?;
                Ok(Truth { holds: a.holds == b.holds, certain: a.certain && b.certain })
            }
        }
    }

    /// Evaluates a connective whose first operand the log leaves undecided. As in Kleene's logic,
    /// the second operand `b` may decide the result alone; otherwise the error `open` is returned.
    fn decide_by_second_operand(
        &mut self,
        open: Trouble,
        connective: Connective,
        b: &Expr,
        env: &Env,
    ) -> Decided {
        let decisive = Truth::certainly(match connective {
            Connective::And(_) => false,
            Connective::Or(_) | Connective::Implies => true,
            Connective::Iff => return Err(open),
        });
        match self.truth_value(b, env) {
            Ok(truth) if truth == decisive => Ok(truth),
            _ => Err(open),
        }
    }

    /// Returns the truth value of `a \/ made(b)`. `b` is evaluated only if needed.
    fn eval_disjunction(
        &mut self,
        a: Truth,
        b: &Expr,
        env: &Env,
        made: fn(Truth) -> Truth,
    ) -> Decided {
        if a == Truth::certainly(true) {
            return Ok(a);
        }
        let b = made(self.truth_value(b, env)?);
        if b == Truth::certainly(true) {
            return Ok(b);
        }
        let holds = a.holds || b.holds;
        Ok(Truth { holds, certain: !holds && a.certain && b.certain })
    }

    /// Returns the truth value of `forall x y : T. P` or `exists x y : T. P`. If a `forall` is
    /// false, records its counterexample.
    pub(super) fn eval_quantifier(
        &mut self,
        quantifier: Quantifier,
        variables: &[LocalId],
        body: &Expr,
        env: &Env,
    ) -> Decided {
        let Some((variable, others)) = variables.split_first() else {
            return self.truth_value(body, env);
        };
        self.check_events_known(*variable)?;
        // The first value for which the body has this truth value decides.
        let decisive = quantifier == Quantifier::Exists;
        let range = self.quantifier_range(*variable, others, body, decisive, env)?;
        let mut outcome = Truth { holds: !decisive, certain: range.complete };
        let mut open = None;
        for value in range.values.iter() {
            self.counterexample.clear();
            let inner = env.clone().with(*variable, value.clone());
            let truth = match self.eval_quantifier(quantifier, others, body, &inner) {
                // Another value may decide.
                Err(Trouble::Open(gap)) => {
                    open.get_or_insert(gap);
                    continue;
                }
                truth => truth?,
            };
            if truth == Truth::certainly(decisive) {
                match quantifier {
                    Quantifier::Forall => {
                        self.counterexample.insert(0, (*variable, value.clone()));
                    }
                    Quantifier::Exists => self.counterexample.clear(),
                }
                return Ok(truth);
            }
            if truth.holds == decisive {
                outcome = truth;
            } else if outcome.holds != decisive {
                outcome.certain &= truth.certain;
            }
        }
        self.counterexample.clear();
        open.map_or(Ok(outcome), |gap| Err(gap.into()))
    }

    /// Evaluates `c observes v @ e`, which means `v ∈ c(e)`.
    fn eval_observes(
        &mut self,
        class: &Expr,
        value: &Expr,
        event: &Expr,
        env: &Env,
    ) -> Decided<bool> {
        let at = self.eval_event(event, env)?;
        let class = self.cached_class(class, env)?;
        let bag = self.values_at_event(&class, at)?;
        if bag.is_empty() {
            return Ok(false);
        }
        let value = structure(&self.reference.eval(value, env)?).ok_or(Trouble::Functions)?;
        for seen in bag.iter() {
            if structure(seen).ok_or(Trouble::Functions)? == value {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Evaluates `expr` to an event, and returns the event's index in the run.
    pub(super) fn eval_event(&mut self, expr: &Expr, env: &Env) -> Decided<usize> {
        match self.reference.eval(expr, env)? {
            Meaning::Event(at, _) => Ok(at),
            _ => Err(self.reference.ill_typed(expr.span).into()),
        }
    }
}
