//! Explicit triggers keep the meaning of random formulas. All sorts are finite here, so the solver
//! can compare the two forms.

use std::slice::from_ref;

use evc_ir::Ty;
use evc_runtime::rng::Rng;

use super::kit::solver;
use super::texts::Texts;
use crate::logic::context::{Context, map_entry_type};
use crate::logic::query::{Answer, Effort, Query};
use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::triggers::with_triggers;

const FORMULAS: u64 = 300;

/// Draws terms with the variables in scope.
struct Drawing<'d, 'a> {
    context: &'d mut Context<'a>,
    rng: Rng,
    bound: Vec<Variable>,
}

fn pair() -> Ty {
    Ty::Tuple([Ty::Bool, Ty::Bool].into())
}

fn set() -> Ty {
    Ty::Map(Ty::Bool.into(), Ty::Unit.into())
}

impl Drawing<'_, '_> {
    /// A variable, a constant or an application.
    fn value(&mut self, ty: &Ty, depth: u32) -> Term {
        let variables: Vec<&Variable> = self.bound.iter().filter(|it| it.ty == *ty).collect();
        let kind = self.rng.below(if depth == 0 { 4 } else { 7 });
        let term = match (kind, ty) {
            (1..=3, _) if !variables.is_empty() => {
                variables[self.rng.below(variables.len() as u64) as usize].name.clone()
            }
            (4, Ty::Bool) => self.context.constructors(&pair())[0]
                .select_field(1, &self.value(&pair(), depth - 1)),
            (4 | 5, Ty::Tuple(_)) => {
                let fields = [(); 2].map(|()| self.value(&Ty::Bool, depth - 1));
                self.context.constructors(ty)[0].build(&fields)
            }
            (4 | 5, Ty::Map(..)) => {
                let entries = self.context.constructors(&map_entry_type(&Ty::Unit));
                let entry =
                    entries[kind as usize - 4].build([&self.context.default_value(&Ty::Unit)]);
                Term::apply(
                    "store",
                    [&self.value(ty, depth - 1), &self.value(&Ty::Bool, 0), &entry],
                )
            }
            (5, _) => Term::apply(
                self.context.operation_symbol("next", &[ty], ty),
                [&self.value(ty, depth - 1)],
            ),
            (6, _) => {
                self.formula(0).if_then_else(&self.value(ty, depth - 1), &self.value(ty, depth - 1))
            }
            _ => Term::new(self.context.operation_symbol("constant", &[], ty)),
        };
        self.named(ty, term)
    }

    /// A term, or a definition for it.
    fn named(&mut self, ty: &Ty, term: Term) -> Term {
        if self.rng.below(4) > 0 {
            return term;
        }
        let params = term.occurring_variables(&self.bound);
        Term::apply(
            self.context.define_function("value", &params, ty, &term),
            variable_names(&params),
        )
    }

    fn formula(&mut self, depth: u32) -> Term {
        let ty = if self.rng.below(2) == 0 { Ty::Bool } else { pair() };
        let below = depth.min(1);
        let term = match self.rng.below(if depth == 0 { 3 } else { 13 }) {
            0 => Term::apply(
                self.context.operation_symbol("holds", &[&ty], &Ty::Bool),
                [&self.value(&ty, below)],
            ),
            1 => self.value(&ty, below).equals(&self.value(&ty, below)),
            2 => {
                let entry_of = Term::apply(
                    "select",
                    [&self.value(&set(), 2 * below), &self.value(&Ty::Bool, 0)],
                );
                self.context.constructors(&map_entry_type(&Ty::Unit))[0].test_term(&entry_of)
            }
            3 => self.formula(depth - 1).not(),
            4 | 5 => self.formula(depth - 1).and(&self.formula(depth - 1)),
            6 | 7 => self.formula(depth - 1).implies(&self.formula(depth - 1)),
            8 => match self.rng.below(3) {
                2 => {
                    self.formula(0).if_then_else(&self.formula(depth - 1), &self.formula(depth - 1))
                }
                truth => {
                    self.formula(0).if_then_else(&self.formula(depth - 1), &Term::new(truth == 1))
                }
            },
            kind => {
                // A variable may hide another one, as when a definition is used inside itself.
                let alike = self.bound.iter().position(|it| it.ty == ty);
                let outer = self.bound.clone();
                let variable = match alike {
                    Some(at) if self.rng.below(4) == 0 => self.bound.remove(at),
                    _ => self.context.fresh_variable("x", &ty),
                };
                self.bound.push(variable.clone());
                let body = self.formula(depth - 1);
                self.bound = outer;
                match kind {
                    9 => body.with_values(from_ref(&variable), &[self.value(&ty, 1)]),
                    10 => Term::exists(&[variable], &body),
                    _ => Term::forall(&[variable], &body),
                }
            }
        };
        self.named(&Ty::Bool, term)
    }
}

#[test]
fn a_formula_with_triggers_is_equivalent() {
    let Some(solver) = &mut solver() else { return };
    let analysis = Texts::new("specification empty main Null", None).analysis();
    let system = evc_spec::lower(&analysis).unwrap();
    let mut decided = 0;
    let mut triggered = 0;
    for seed in 0..FORMULAS {
        let context = &mut Context::new(&system);
        let bound =
            vec![context.fresh_variable("x", &pair()), context.fresh_variable("y", &Ty::Bool)];
        let body = Drawing { context, rng: Rng::new(seed), bound: bound.clone() }.formula(4);
        let formula = Term::forall(&bound, &body);
        let rewritten = with_triggers(context, &formula);
        triggered += u64::from(rewritten.text().contains(":pattern"));
        let query = Query { facts: vec![formula.equals(&rewritten).not()], ..Query::default() };
        match query.solve(solver, &context.symbols, Effort::MBQI).unwrap() {
            Answer::Unsat(_) => decided += 1,
            Answer::Unknown => {}
            Answer::Model { .. } => panic!("seed {seed}: {formula}\nis not {rewritten}"),
        }
    }
    assert!(decided > FORMULAS * 9 / 10 && triggered > FORMULAS / 4, "{decided}, {triggered}");
}
