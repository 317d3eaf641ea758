//! Decides residuals: whether a run already violates a claim, or would violate it if no more events
//! happened.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::LocalId;
use evc_reference::datum::Datum;
use evc_reference::extent::NUMBERS_MAX;

use crate::formula::{Formula, Formulas, Node, Range};
use crate::range::{Moment, Quantified};
use crate::refused::Refused;
use crate::term::Constant;

/// The fix that is suggested for a claim that one value fits all events.
const COMPARE_TWO: &str =
    "to say that all events have the same value, compare the values at any two events";

/// A truth value, if it is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Truth {
    /// The statement is false.
    False,
    /// The statement is true.
    True,
    /// The truth value is not known, for this reason.
    Unknown(Refused),
}

impl Truth {
    /// Converts `is_true` to `True` or `False`.
    pub(crate) fn from_bool(is_true: bool) -> Self {
        if is_true { Self::True } else { Self::False }
    }
}

/// The types of which only some values were tried, each with the number of values tried.
pub type Samples = BTreeMap<String, usize>;

/// The result for a part of a residual. In the order of the variants, a conjunction takes the
/// minimum of its parts, and a disjunction the maximum.
#[derive(Clone, PartialEq, Eq)]
enum Decided {
    False,
    /// The part is false for the values that were tried, but other values could make it true.
    Sampled(Samples),
    Unknown(Refused),
    True,
}

/// The state for deciding one residual.
struct Decision<'f> {
    formulas: &'f mut Formulas,
    moment: Moment,
    /// The number of values that may still be enumerated from the extents of variables.
    values_left: usize,
}

impl Formulas {
    /// Decides whether `formula` is true of a run at `moment`. If it is false only for the values
    /// that occur, their types are added to `samples`.
    pub(crate) fn decide(
        &mut self,
        formula: Formula,
        moment: Moment,
        samples: &mut Samples,
    ) -> Truth {
        match (Decision { formulas: self, moment, values_left: NUMBERS_MAX })
            .decide_formula(formula)
        {
            Decided::False => Truth::False,
            Decided::Sampled(tried) => {
                samples.extend(tried);
                Truth::False
            }
            Decided::Unknown(reason) => Truth::Unknown(reason),
            Decided::True => Truth::True,
        }
    }
}

impl Decision<'_> {
    fn decide_formula(&mut self, formula: Formula) -> Decided {
        match &*self.formulas.node(formula).clone() {
            Node::False => Decided::False,
            Node::True => Decided::True,
            Node::Unknown(reason) => Decided::Unknown(self.formulas.reason_at(*reason).clone()),
            Node::All(parts) => {
                combine_results(false, parts.iter().map(|part| self.decide_formula(*part)))
            }
            Node::Any(parts) => {
                combine_results(true, parts.iter().map(|part| self.decide_formula(*part)))
            }
            Node::Event(events, ..) => Decided::from_bool(self.moment.quantifier_truth(*events)),
            Node::Value { is_some, variable, others, body } => self.decide_quantifier(Quantified {
                is_some: *is_some,
                variable: *variable,
                others,
                body: *body,
            }),
            Node::Literal(..) => panic!("a residual has no free variables"),
        }
    }

    /// Decides the quantifier over values `quantified`.
    ///
    /// For a type with many values, it tries the values that the body does not rule out. If these
    /// cannot be listed, it tries the values that occur, and a fresh value that represents all
    /// others.
    fn decide_quantifier(&mut self, quantified: Quantified<'_>) -> Decided {
        let Quantified { is_some, variable, others, body } = quantified;
        let (ty, span, is_existential, is_leading) =
            match self.formulas.variables[&variable].range.clone() {
                Range::Few(all) => return self.decide_for_values(quantified, &all),
                Range::Many { ty, span, is_existential, is_leading } => {
                    (ty, span, is_existential, is_leading)
                }
            };
        let extent = self.formulas.deciding_values(quantified, self.moment, &BTreeMap::new());
        let ends = self.formulas.intern_values(extent.hull().ends());
        if let Some(all) =
            self.formulas.list_relevant_values(variable, extent, &mut self.values_left)
        {
            return self.decide_for_values(quantified, &all);
        }
        let is_computed = self.formulas.is_computed(body, variable, self.moment);
        if is_computed
            && let Some(body) =
                self.formulas.expand_inner_quantifiers(body, self.moment, &mut self.values_left)
        {
            let formula = self.formulas.quantify_value(is_some, variable, others, body);
            return self.decide_formula(formula);
        }
        let occurring = self.formulas.universe.values(&self.formulas.reference, ty);
        let occurring = self.formulas.intern_values(occurring.into_iter().flatten());
        let known = self.decide_for_values(quantified, &[&occurring[..], &ends].concat());
        let is_neutral = |decided: &Decided| {
            if is_some {
                matches!(decided, Decided::False | Decided::Sampled(_))
            } else {
                *decided == Decided::True
            }
        };
        if !is_neutral(&known) {
            return known;
        }
        if !self.formulas.computes_with(body, variable, self.moment) {
            let fresh = self.formulas.values.intern_constant(Datum::fresh(variable.0 as usize));
            let rest = self.decide_instance(variable, fresh, body);
            let tried: BTreeSet<_> = occurring.iter().chain(others).collect();
            let is_left = tried.len() < self.formulas.reference.size(ty);
            let is_accepted = if is_neutral(&rest) {
                !is_computed
            } else {
                // For a `forall` in the source, the reference interpreter tries no other value, so
                // it cannot confirm a violation that needs such a value.

                is_left && (!is_some || is_existential)
            };
            if is_accepted {
                return combine_results(is_some, [known, rest].into_iter());
            }
        }
        if is_some && !is_existential && !occurring.is_empty() {
            let shown = self.formulas.reference.hir().types.show(ty);
            let sampled = Decided::Sampled(Samples::from([(shown, occurring.len())]));
            return combine_results(true, [known, sampled].into_iter());
        }
        let reason = self.formulas.unbounded_variable_error(ty, span);
        Decided::Unknown(if is_existential && is_leading {
            Refused::new(format!("{reason}; {COMPARE_TWO}"))
        } else {
            reason
        })
    }

    /// Decides `quantified` with its variable restricted to `values`.
    fn decide_for_values(&mut self, quantified: Quantified<'_>, values: &[Constant]) -> Decided {
        let Quantified { is_some, variable, others, body } = quantified;
        let tried = values.iter().filter(|value| !others.contains(value));
        combine_results(is_some, tried.map(|value| self.decide_instance(variable, *value, body)))
    }

    /// Decides `body` with `value` substituted for `variable`.
    fn decide_instance(&mut self, variable: LocalId, value: Constant, body: Formula) -> Decided {
        let instance = self.formulas.substitute(body, variable, value);
        self.decide_formula(instance)
    }
}

impl Decided {
    fn from_bool(truth: bool) -> Self {
        if truth { Self::True } else { Self::False }
    }

    fn rank(&self) -> u8 {
        match self {
            Self::False => 0,
            Self::Sampled(_) => 1,
            Self::Unknown(_) => 2,
            Self::True => 3,
        }
    }
}

/// Combines `parts` as a disjunction if `is_any` is set, and otherwise as a conjunction.
fn combine_results(is_any: bool, parts: impl Iterator<Item = Decided>) -> Decided {
    let mut found = Decided::from_bool(!is_any);
    for part in parts {
        match (&mut found, part) {
            (_, part) if part == Decided::from_bool(is_any) => return part,
            (Decided::Sampled(samples), Decided::Sampled(more)) => samples.extend(more),
            (found, part) if is_any && part.rank() >= found.rank() => *found = part,
            (found, part) if !is_any && part.rank() <= found.rank() => *found = part,
            _ => {}
        }
    }
    found
}
