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
    /// Whether an expression of type `Prop` or `Bool` is true.
    pub(super) fn truth(&mut self, expr: &Expr, env: &Env) -> Decided {
        let Some(_level) = Level::enter() else {
            let kind = evc_runtime::FaultKind::TooDeep;
            return Err(self.reference.fault(kind, expr.span).into());
        };
        match &expr.kind {
            ExprKind::Logic(connective, a, b) if !connective.is_boolean() => {
                self.logic(*connective, a, b, env)
            }
            ExprKind::Quantified(quantifier, variables, body) => {
                self.quantified(*quantifier, variables, body, env)
            }
            ExprKind::Observes(class, value, event) => {
                self.observes(class, value, event, env).map(Truth::certainly)
            }
            // Evaluated in place, like the next arm, so that the observed classes are those of the
            // specification's text.
            ExprKind::Apply(function, operand)
                if matches!(function.kind, ExprKind::Builtin(Builtin::Negation)) =>
            {
                self.truth(operand, env).map(Truth::not)
            }
            ExprKind::Global(id, _) if self.is_proposition(*id) => {
                let reference = self.reference;
                self.truth(&reference.program.hir[*id].body, &Env::default())
            }
            ExprKind::Holds(truth) => {
                let truth = self.reference.eval(truth, env)?;
                self.decide(&truth, expr.span)
            }
            _ => {
                let meaning = self.reference.eval(expr, env)?;
                self.decide(&meaning, expr.span)
            }
        }
    }

    pub(super) fn is_proposition(&self, id: DefId) -> bool {
        let hir = &self.reference.program.hir;
        matches!(hir.types.view(hir[id].scheme.ty), View::Con(Con::Prop, _))
    }

    /// Decides the value of the expression at a place.
    pub(super) fn decide(&mut self, meaning: &Meaning, span: Span) -> Decided {
        match meaning {
            Meaning::Proposition(closure) => self.truth(&closure.code, &closure.env),
            Meaning::Operator(Operator::Builtin(builtin, _), args) => match (builtin, &args[..]) {
                (Builtin::Negation, [operand]) => self.decide(operand, span).map(Truth::not),
                (
                    Builtin::Before | Builtin::LocallyBefore,
                    [Meaning::Event(a, _), Meaning::Event(b, _)],
                ) if self.run.is_open(*a, *b) => Err(Trouble::Delayed),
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

    fn logic(&mut self, connective: Connective, a: &Expr, b: &Expr, env: &Env) -> Decided {
        let a = match self.truth(a, env) {
            Err(open @ Trouble::Open(_)) => return self.despite(open, connective, b, env),
            a => a?,
        };
        match connective {
            Connective::And(_) => self.either(a.not(), b, env, Truth::not).map(Truth::not),
            Connective::Or(_) => self.either(a, b, env, |b| b),
            Connective::Implies => self.either(a.not(), b, env, |b| b),
            Connective::Iff => {
                let b = self.truth(b, env)?;
                Ok(Truth { holds: a.holds == b.holds, certain: a.certain && b.certain })
            }
        }
    }

    /// A connective whose first operand a log leaves open. As in Kleene's logic, the second operand
    /// may decide alone.
    fn despite(&mut self, open: Trouble, connective: Connective, b: &Expr, env: &Env) -> Decided {
        let decisive = Truth::certainly(match connective {
            Connective::And(_) => false,
            Connective::Or(_) | Connective::Implies => true,
            Connective::Iff => return Err(open),
        });
        match self.truth(b, env) {
            Ok(truth) if truth == decisive => Ok(truth),
            _ => Err(open),
        }
    }

    /// `a \/ b`, where `b` is evaluated only if needed.
    fn either(&mut self, a: Truth, b: &Expr, env: &Env, made: fn(Truth) -> Truth) -> Decided {
        if a == Truth::certainly(true) {
            return Ok(a);
        }
        let b = made(self.truth(b, env)?);
        if b == Truth::certainly(true) {
            return Ok(b);
        }
        let holds = a.holds || b.holds;
        Ok(Truth { holds, certain: !holds && a.certain && b.certain })
    }

    /// `forall x y : T. P` or `exists x y : T. P`
    pub(super) fn quantified(
        &mut self,
        quantifier: Quantifier,
        variables: &[LocalId],
        body: &Expr,
        env: &Env,
    ) -> Decided {
        let Some((variable, others)) = variables.split_first() else {
            return self.truth(body, env);
        };
        self.check_events_known(*variable)?;
        // The first value for which the body has this truth value decides.
        let decisive = quantifier == Quantifier::Exists;
        let range = self.range(*variable, others, body, decisive, env)?;
        let mut outcome = Truth { holds: !decisive, certain: range.complete };
        let mut open = None;
        for value in range.values.iter() {
            self.counterexample.clear();
            let inner = env.clone().with(*variable, value.clone());
            let truth = match self.quantified(quantifier, others, body, &inner) {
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

    /// `c observes v @ e`: `v ∈ c(e)`
    fn observes(&mut self, class: &Expr, value: &Expr, event: &Expr, env: &Env) -> Decided<bool> {
        let at = self.event(event, env)?;
        let class = self.class(class, env)?;
        let bag = self.observed(&class, at)?;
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

    /// The event of an expression, by its index.
    pub(super) fn event(&mut self, expr: &Expr, env: &Env) -> Decided<usize> {
        match self.reference.eval(expr, env)? {
            Meaning::Event(at, _) => Ok(at),
            _ => Err(self.reference.ill_typed(expr.span).into()),
        }
    }
}
