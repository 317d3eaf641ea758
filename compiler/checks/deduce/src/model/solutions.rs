//! Finds the values of variables for which a formula holds. The guards in the formula give a finite
//! set of candidates, and the model evaluates the whole formula for each candidate.

use std::collections::BTreeSet;
use std::slice::from_ref;

use evc_runtime::Value;

use super::values::{construct_value, expect_elements, expect_int, expect_map, select_field};
use super::{Model, Tuples};
use crate::sort::{Kind, Sort};
use crate::term::{Op, Term};

/// A formula with the truth value that it should have.
type Literal<'t> = (&'t Term, bool);

/// A superset of the values that a term has in all solutions; `None` if no finite superset is
/// known.
type Candidates = Option<BTreeSet<Value>>;

/// The term for which candidate values are sought.
#[derive(Clone, Copy)]
struct Wanted<'t> {
    variable: &'t Term,
    /// The variable, or a field of it.
    part: &'t Term,
    /// All variables that have no value yet.
    open: &'t [Term],
}

impl Model<'_> {
    /// Calls `stops` for each assignment to `variables` under which `formula` has the value
    /// `truth`, until it returns true. Returns whether it did.
    pub(crate) fn visit_solutions(
        &mut self,
        variables: &[Term],
        formula: &Term,
        truth: bool,
        stops: &mut dyn FnMut(&mut Self) -> bool,
    ) -> bool {
        if self.fuel == 0 {
            self.is_incomplete = true;
            return false;
        }
        if variables.is_empty() {
            return self.holds(formula) == truth && stops(self);
        }
        let outer = std::mem::take(&mut self.has_partial_guard);
        let guarded = variables.iter().enumerate().find_map(|(at, variable)| {
            let wanted = Wanted { variable, part: variable, open: variables };
            Some((at, self.find_candidates(wanted, &[(formula, truth)])?))
        });
        let is_guess = std::mem::replace(&mut self.has_partial_guard, outer)
            || guarded.is_none()
                && !(self.has_all_locations && *variables[0].sort() == Sort::loc());
        let (at, values) = guarded.unwrap_or_else(|| {
            // A fold sends its messages for an arbitrary accumulator, so try each value that an
            // accumulator has had.
            let sort = variables[0].sort();
            (0, self.states.get(sort).cloned().unwrap_or_else(|| self.symbols.guess_values(sort)))
        });
        let mut rest = variables.to_vec();
        let variable = [rest.remove(at)];
        let has_stopped = values.iter().any(|value| {
            self.with_bindings(&variable, from_ref(value), |this| {
                this.visit_solutions(&rest, formula, truth, stops)
            })
        });
        self.is_incomplete |= is_guess && !has_stopped;
        has_stopped
    }

    /// Returns the candidate values for `wanted` that the literals of `conjunction` allow.
    fn find_candidates(&mut self, wanted: Wanted<'_>, conjunction: &[Literal<'_>]) -> Candidates {
        let mut literals = Vec::new();
        for literal in conjunction {
            flatten_conjunction(*literal, &mut literals);
        }
        let mut fixed = literals.iter().filter(|(formula, _)| !formula.mentions_any(wanted.open));
        if fixed.any(|(formula, truth)| self.holds(formula) != *truth) {
            return Some(BTreeSet::new());
        }
        literals.retain(|(formula, _)| formula.mentions(wanted.variable));
        let guarded =
            literals.iter().find_map(|literal| self.candidates_from_guard(wanted, *literal));
        guarded
            .or_else(|| {
                literals.iter().find_map(|literal| self.candidates_from_relation(wanted, *literal))
            })
            .or_else(|| self.candidates_from_bounds(wanted, &literals))
            .or_else(|| {
                literals.iter().find_map(|literal| self.candidates_from_cases(wanted, *literal))
            })
            .or_else(|| self.candidates_from_sort(wanted, &literals))
    }

    /// Returns the candidates for `wanted` if the literal is an equation or a membership test. For
    /// example, `x` in `xs` gives the elements of `xs`.
    fn candidates_from_guard(
        &mut self,
        wanted: Wanted<'_>,
        (formula, truth): Literal<'_>,
    ) -> Candidates {
        let sides: &[[usize; 2]] = match formula.op() {
            _ if !truth => &[],
            Op::Equal | Op::SameMap => &[[0, 1], [1, 0]],
            Op::Has | Op::Member => &[[0, 1]],
            Op::Precedes => &[[0, 1], [0, 2]],
            _ => &[],
        };
        sides.iter().find_map(|sides| {
            let [known, pattern] = sides.map(|at| &formula.args()[at]);
            if known.mentions_any(wanted.open) || !occurs_under_constructors(pattern, wanted.part) {
                return None;
            }
            let known = self.evaluate(known);
            let all = match formula.op() {
                Op::Has => expect_map(&known).iter().map(|(key, _)| key.clone()).collect(),
                Op::Member | Op::Precedes => expect_elements(&known).to_vec(),
                _ => vec![known],
            };
            Some(all.into_iter().map(|value| project_part(pattern, wanted.part, value)).collect())
        })
    }

    /// Returns the candidates for `wanted` from the tuples of a ghost relation, if the literal says
    /// that the relation contains it.
    fn candidates_from_relation(
        &mut self,
        wanted: Wanted<'_>,
        (formula, truth): Literal<'_>,
    ) -> Candidates {
        let (Op::Read, [version, keys @ ..], true) = (formula.op(), formula.args(), truth) else {
            return None;
        };
        let at = keys.iter().position(|key| occurs_under_constructors(key, wanted.part))?;
        if version.mentions_any(wanted.open) || !matches!(version.op(), Op::Variable(..)) {
            return None;
        }
        let version = self.evaluate(version);
        let known = |key: &Term| (!key.mentions_any(wanted.open)).then(|| self.evaluate(key));
        let known: Vec<Option<Value>> = keys.iter().map(known).collect();
        let Tuples { listed, is_complete, work } =
            self.symbols.matching_tuples(&version, &known)?;
        self.spend_fuel(work);
        self.has_partial_guard |= !is_complete;
        let part = |tuple: &Value| {
            project_part(&keys[at], wanted.part, expect_elements(tuple)[at].clone())
        };
        Some(listed.iter().map(part).collect())
    }

    /// Returns the integers between a lower and an upper bound on `wanted`, if `literals` contain
    /// both bounds.
    fn candidates_from_bounds(
        &mut self,
        wanted: Wanted<'_>,
        literals: &[Literal<'_>],
    ) -> Candidates {
        let mut bounds = [None, None];
        for (formula, truth) in literals {
            let (Op::Less | Op::AtMost, sides) = (formula.op(), formula.args()) else { continue };
            for at in 0..2 {
                if sides[1 - at] == *wanted.part && !sides[at].mentions_any(wanted.open) {
                    let side = if *truth { at } else { 1 - at };
                    bounds[side].get_or_insert(expect_int(&self.evaluate(&sides[at])));
                }
            }
        }
        Some(Self::integer_range(bounds[0]?, bounds[1]?.checked_add(1)?)?.collect())
    }

    /// Returns the candidates for `wanted` from all cases of a disjunction or a conditional, or
    /// from the body of a quantifier.
    fn candidates_from_cases(
        &mut self,
        wanted: Wanted<'_>,
        (formula, truth): Literal<'_>,
    ) -> Candidates {
        let cases: Vec<Vec<Literal<'_>>> = match (formula.op(), formula.args(), truth) {
            (Op::Or | Op::And, parts, _) => parts.iter().map(|it| vec![(it, truth)]).collect(),
            (Op::Ite, [test, yes, no], _) => {
                vec![vec![(test, true), (yes, truth)], vec![(test, false), (no, truth)]]
            }
            (Op::Exists, _, true) | (Op::Forall, _, false) => {
                let open = &[wanted.open, formula.bound_variables()].concat();
                return self.find_candidates(Wanted { open, ..wanted }, &[(formula.body(), truth)]);
            }
            _ => return None,
        };
        let mut all = BTreeSet::new();
        for case in &cases {
            all.append(&mut self.find_candidates(wanted, case)?);
        }
        Some(all)
    }

    /// Returns the candidates that the sort of `wanted` allows: both booleans, or all values of a
    /// datatype that can be built from the candidates for its fields.
    fn candidates_from_sort(&mut self, wanted: Wanted<'_>, literals: &[Literal<'_>]) -> Candidates {
        let sort = wanted.part.sort();
        let variants = match sort.kind() {
            Kind::Bool => return Some([false, true].map(Value::Bool).into()),
            Kind::Datatype(_, variants) => variants,
            _ => return None,
        };
        let mut all = BTreeSet::new();
        for (variant, own) in variants.iter().enumerate() {
            let excludes = |(formula, truth): &Literal<'_>| {
                matches!((formula.op(), formula.args()), (Op::Test(tested), [whole])
                    if whole == wanted.part && (*tested == variant) != *truth)
            };
            if literals.iter().any(excludes) {
                continue;
            }
            let mut rows = vec![Vec::new()];
            for (field, (_, inner)) in own.fields.iter().enumerate() {
                let whole = vec![wanted.part.clone()];
                let part = &Term::raw(Op::Select { variant, field }, whole, inner.clone());
                let values = self.find_candidates(Wanted { part, ..wanted }, literals)?;
                self.spend_fuel((rows.len() * values.len()) as u64);
                if self.fuel == 0 {
                    return None;
                }
                rows = rows
                    .iter()
                    .flat_map(|row| values.iter().map(|it| [&row[..], from_ref(it)].concat()))
                    .collect();
            }
            all.extend(rows.iter().map(|fields| construct_value(sort, variant, fields)));
        }
        Some(all)
    }
}

/// Splits a literal into its conjuncts, and appends them to `literals`. For example, `a or b` with
/// the value false gives `a` and `b`, each with the value false.
fn flatten_conjunction<'t>((formula, truth): Literal<'t>, literals: &mut Vec<Literal<'t>>) {
    match (formula.op(), formula.args(), truth) {
        (Op::Not, [inner], _) => flatten_conjunction((inner, !truth), literals),
        (Op::Trigger, [body, ..], _) => flatten_conjunction((body, truth), literals),
        (Op::And, parts, true) | (Op::Or, parts, false) => {
            for part in parts {
                flatten_conjunction((part, truth), literals);
            }
        }
        _ => literals.push((formula, truth)),
    }
}

/// Returns whether `part` occurs in `pattern` with only constructors around it.
fn occurs_under_constructors(pattern: &Term, part: &Term) -> bool {
    pattern == part
        || matches!(pattern.op(), Op::Construct(_))
            && pattern.args().iter().any(|field| occurs_under_constructors(field, part))
}

/// Returns the value of `part` if `pattern` has `value`. For example, `y` in the pattern `(x, y)`
/// with the value `(1, 2)` gives 2.
fn project_part(pattern: &Term, part: &Term, value: Value) -> Value {
    match pattern.op() {
        Op::Construct(variant) if pattern != part => {
            let at = pattern
                .args()
                .iter()
                .position(|field| occurs_under_constructors(field, part))
                .expect("the pattern has the part");
            project_part(
                &pattern.args()[at],
                part,
                select_field(pattern.sort(), &value, *variant, at),
            )
        }
        _ => value,
    }
}
