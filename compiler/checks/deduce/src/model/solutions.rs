//! The values of variables for which a formula holds. Its guards give a finite set of candidates,
//! and the model evaluates the whole formula for each of them.

use std::collections::BTreeSet;
use std::slice::from_ref;

use evc_runtime::Value;

use super::values::{construct, elements, entries, int, select};
use super::{Model, Tuples};
use crate::sort::{Kind, Sort};
use crate::term::{Op, Term};

/// A formula with the truth value that it should have.
type Literal<'t> = (&'t Term, bool);

/// A superset of the values of a term in all solutions; `None` if no finite one is known.
type Candidates = Option<BTreeSet<Value>>;

/// The subject of a search for candidates.
#[derive(Clone, Copy)]
struct Wanted<'t> {
    variable: &'t Term,
    /// The variable, or a field of it.
    part: &'t Term,
    /// All variables that have no value yet.
    open: &'t [Term],
}

impl Model<'_> {
    /// Visits the solutions in which a formula has a truth value, until `stops` is true. Returns
    /// whether it was.
    pub(crate) fn solve(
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
            Some((at, self.candidates(wanted, &[(formula, truth)])?))
        });
        let is_guess = std::mem::replace(&mut self.has_partial_guard, outer)
            || guarded.is_none()
                && !(self.has_all_locations && *variables[0].sort() == Sort::loc());
        let (at, values) = guarded.unwrap_or_else(|| {
            // A fold sends its messages for any state, and so for each one that it has had.
            let sort = variables[0].sort();
            (0, self.states.get(sort).cloned().unwrap_or_else(|| self.symbols.guesses(sort)))
        });
        let mut rest = variables.to_vec();
        let variable = [rest.remove(at)];
        let has_stopped = values.iter().any(|value| {
            self.with(&variable, from_ref(value), |this| this.solve(&rest, formula, truth, stops))
        });
        self.is_incomplete |= is_guess && !has_stopped;
        has_stopped
    }

    /// The candidates from a conjunction.
    fn candidates(&mut self, wanted: Wanted<'_>, conjunction: &[Literal<'_>]) -> Candidates {
        let mut literals = Vec::new();
        conjunction.iter().for_each(|literal| flatten(*literal, &mut literals));
        let mut fixed = literals.iter().filter(|(formula, _)| !formula.mentions_any(wanted.open));
        if fixed.any(|(formula, truth)| self.holds(formula) != *truth) {
            return Some(BTreeSet::new());
        }
        literals.retain(|(formula, _)| formula.mentions(wanted.variable));
        let guarded = literals.iter().find_map(|literal| self.by_guard(wanted, *literal));
        guarded
            .or_else(|| literals.iter().find_map(|literal| self.by_relation(wanted, *literal)))
            .or_else(|| self.by_bounds(wanted, &literals))
            .or_else(|| literals.iter().find_map(|literal| self.by_cases(wanted, *literal)))
            .or_else(|| self.by_sort(wanted, &literals))
    }

    /// The candidates from an equation, or from membership in a collection.
    fn by_guard(&mut self, wanted: Wanted<'_>, (formula, truth): Literal<'_>) -> Candidates {
        let sides: &[[usize; 2]] = match formula.op() {
            _ if !truth => &[],
            Op::Equal | Op::SameMap => &[[0, 1], [1, 0]],
            Op::Has | Op::Member => &[[0, 1]],
            Op::Precedes => &[[0, 1], [0, 2]],
            _ => &[],
        };
        sides.iter().find_map(|sides| {
            let [known, pattern] = sides.map(|at| &formula.args()[at]);
            if known.mentions_any(wanted.open) || !contains(pattern, wanted.part) {
                return None;
            }
            let known = self.value(known);
            let all = match formula.op() {
                Op::Has => entries(&known).iter().map(|(key, _)| key.clone()).collect(),
                Op::Member | Op::Precedes => elements(&known).to_vec(),
                _ => vec![known],
            };
            Some(all.into_iter().map(|value| projected(pattern, wanted.part, value)).collect())
        })
    }

    /// The candidates from the tuples of a ghost relation.
    fn by_relation(&mut self, wanted: Wanted<'_>, (formula, truth): Literal<'_>) -> Candidates {
        let (Op::Read, [version, keys @ ..], true) = (formula.op(), formula.args(), truth) else {
            return None;
        };
        let at = keys.iter().position(|key| contains(key, wanted.part))?;
        if version.mentions_any(wanted.open) || !matches!(version.op(), Op::Variable(..)) {
            return None;
        }
        let version = self.value(version);
        let known = |key: &Term| (!key.mentions_any(wanted.open)).then(|| self.value(key));
        let known: Vec<Option<Value>> = keys.iter().map(known).collect();
        let Tuples { listed, is_complete, work } = self.symbols.tuples(&version, &known)?;
        self.spend(work);
        self.has_partial_guard |= !is_complete;
        let part = |tuple: &Value| projected(&keys[at], wanted.part, elements(tuple)[at].clone());
        Some(listed.iter().map(part).collect())
    }

    /// The candidates from a lower and an upper bound.
    fn by_bounds(&mut self, wanted: Wanted<'_>, literals: &[Literal<'_>]) -> Candidates {
        let mut bounds = [None, None];
        for (formula, truth) in literals {
            let (Op::Less | Op::AtMost, sides) = (formula.op(), formula.args()) else { continue };
            for at in 0..2 {
                if sides[1 - at] == *wanted.part && !sides[at].mentions_any(wanted.open) {
                    let side = if *truth { at } else { 1 - at };
                    bounds[side].get_or_insert(int(&self.value(&sides[at])));
                }
            }
        }
        Some(Self::range(bounds[0]?, bounds[1]?.checked_add(1)?)?.collect())
    }

    /// The candidates from all cases of a disjunction, or from the body of a quantifier.
    fn by_cases(&mut self, wanted: Wanted<'_>, (formula, truth): Literal<'_>) -> Candidates {
        let cases: Vec<Vec<Literal<'_>>> = match (formula.op(), formula.args(), truth) {
            (Op::Or | Op::And, parts, _) => parts.iter().map(|it| vec![(it, truth)]).collect(),
            (Op::Ite, [test, yes, no], _) => {
                vec![vec![(test, true), (yes, truth)], vec![(test, false), (no, truth)]]
            }
            (Op::Exists, _, true) | (Op::Forall, _, false) => {
                let open = &[wanted.open, formula.bound()].concat();
                return self.candidates(Wanted { open, ..wanted }, &[(formula.body(), truth)]);
            }
            _ => return None,
        };
        let mut all = BTreeSet::new();
        for case in &cases {
            all.append(&mut self.candidates(wanted, case)?);
        }
        Some(all)
    }

    /// Both booleans, or the values whose fields are candidates.
    fn by_sort(&mut self, wanted: Wanted<'_>, literals: &[Literal<'_>]) -> Candidates {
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
                let values = self.candidates(Wanted { part, ..wanted }, literals)?;
                self.spend((rows.len() * values.len()) as u64);
                if self.fuel == 0 {
                    return None;
                }
                rows = rows
                    .iter()
                    .flat_map(|row| values.iter().map(|it| [&row[..], from_ref(it)].concat()))
                    .collect();
            }
            all.extend(rows.iter().map(|fields| construct(sort, variant, fields)));
        }
        Some(all)
    }
}

/// Adds the literals whose conjunction a literal is.
fn flatten<'t>((formula, truth): Literal<'t>, literals: &mut Vec<Literal<'t>>) {
    match (formula.op(), formula.args(), truth) {
        (Op::Not, [inner], _) => flatten((inner, !truth), literals),
        (Op::Trigger, [body, ..], _) => flatten((body, truth), literals),
        (Op::And, parts, true) | (Op::Or, parts, false) => {
            parts.iter().for_each(|part| flatten((part, truth), literals));
        }
        _ => literals.push((formula, truth)),
    }
}

/// Whether only constructors are around a part of a term.
fn contains(pattern: &Term, part: &Term) -> bool {
    pattern == part
        || matches!(pattern.op(), Op::Construct(_))
            && pattern.args().iter().any(|field| contains(field, part))
}

/// The value of such a part, for a value of the term.
fn projected(pattern: &Term, part: &Term, value: Value) -> Value {
    match pattern.op() {
        Op::Construct(variant) if pattern != part => {
            let at = pattern
                .args()
                .iter()
                .position(|field| contains(field, part))
                .expect("the pattern has the part");
            projected(&pattern.args()[at], part, select(pattern.sort(), &value, *variant, at))
        }
        _ => value,
    }
}
