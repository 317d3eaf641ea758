//! Decides residuals: whether a run violates a claim already, or if nothing more happens.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::LocalId;
use evc_reference::datum::Datum;
use evc_reference::extent::NUMBERS_MAX;

use crate::formula::{Formula, Formulas, Node, Range};
use crate::range::{Moment, Quantified};
use crate::refused::Refused;
use crate::term::Constant;

/// The fix for a claim that some value fits all events.
const COMPARE_TWO: &str = "instead of a final value, compare the values at any two events";

/// A truth value, if it is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Truth {
    /// It is false.
    False,
    /// It is true.
    True,
    /// It is not known, for this reason.
    Unknown(Refused),
}

impl Truth {
    /// A truth value that is known.
    pub(crate) fn of(is_true: bool) -> Self {
        if is_true { Self::True } else { Self::False }
    }
}

/// The types of which only some values were tried, each with the number of values tried.
pub type Samples = BTreeMap<String, usize>;

/// The result for a part of a residual. A conjunction has the least result of its parts, and a
/// disjunction the greatest.
#[derive(Clone, PartialEq, Eq)]
enum Decided {
    False,
    /// It is false for the values that were tried, but others could make it true.
    Sampled(Samples),
    Unknown(Refused),
    True,
}

/// The decision of one residual.
struct Decision<'f> {
    formulas: &'f mut Formulas,
    moment: Moment,
    /// How many more values may be taken from extents.
    values_left: usize,
}

impl Formulas {
    /// Whether a formula is true of a run. If it is false only for the values that occur, their
    /// types are added to `samples`.
    pub(crate) fn decide(
        &mut self,
        formula: Formula,
        moment: Moment,
        samples: &mut Samples,
    ) -> Truth {
        match (Decision { formulas: self, moment, values_left: NUMBERS_MAX }).formula(formula) {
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
    fn formula(&mut self, formula: Formula) -> Decided {
        match &*self.formulas.node(formula).clone() {
            Node::False => Decided::False,
            Node::True => Decided::True,
            Node::Unknown(reason) => Decided::Unknown(self.formulas.reason(*reason).clone()),
            Node::All(parts) => together(false, parts.iter().map(|part| self.formula(*part))),
            Node::Any(parts) => together(true, parts.iter().map(|part| self.formula(*part))),
            Node::Event(events, ..) => Decided::is(self.moment.truth(*events)),
            Node::Value { is_some, variable, others, body } => self.value(Quantified {
                is_some: *is_some,
                variable: *variable,
                others,
                body: *body,
            }),
            Node::Literal(..) => panic!("a residual has no free variables"),
        }
    }

    /// Whether some or every value makes a formula true.
    ///
    /// For a type with many values, it tries those that the formula leaves. If they cannot be
    /// listed, it tries the values that occur, and a fresh value that stands for all others.
    fn value(&mut self, quantified: Quantified<'_>) -> Decided {
        let Quantified { is_some, variable, others, body } = quantified;
        let (ty, span, is_existential, is_leading) =
            match self.formulas.variables[&variable].range.clone() {
                Range::Few(all) => return self.instances(quantified, &all),
                Range::Many { ty, span, is_existential, is_leading } => {
                    (ty, span, is_existential, is_leading)
                }
            };
        let extent = self.formulas.extent(quantified, self.moment, &BTreeMap::new());
        let ends = self.formulas.constants(extent.hull().ends());
        if let Some(all) = self.formulas.relevant(variable, extent, &mut self.values_left) {
            return self.instances(quantified, &all);
        }
        let is_computed = self.formulas.is_computed(body, variable, self.moment);
        if is_computed
            && let Some(body) = self.formulas.expanded(body, self.moment, &mut self.values_left)
        {
            let formula = self.formulas.value(is_some, variable, others, body);
            return self.formula(formula);
        }
        let occurring = self.formulas.universe.values(&self.formulas.reference, ty);
        let occurring = self.formulas.constants(occurring.into_iter().flatten());
        let known = self.instances(quantified, &[&occurring[..], &ends].concat());
        let is_neutral = |decided: &Decided| match is_some {
            true => matches!(decided, Decided::False | Decided::Sampled(_)),
            false => *decided == Decided::True,
        };
        if !is_neutral(&known) {
            return known;
        }
        if !self.formulas.computes_with(body, variable, self.moment) {
            let fresh = self.formulas.values.constant(Datum::fresh(variable.0 as usize));
            let rest = self.instance(variable, fresh, body);
            let tried: BTreeSet<_> = occurring.iter().chain(others).collect();
            let is_left = tried.len() < self.formulas.reference.size(ty);
            let is_accepted = match is_neutral(&rest) {
                true => !is_computed,
                // For `forall` in the text, the definition tries no other value, so it cannot
                // confirm a violation that needs one.
                false => is_left && (!is_some || is_existential),
            };
            if is_accepted {
                return together(is_some, [known, rest].into_iter());
            }
        }
        if is_some && !is_existential && !occurring.is_empty() {
            let shown = self.formulas.reference.hir().types.show(ty);
            let sampled = Decided::Sampled(Samples::from([(shown, occurring.len())]));
            return together(true, [known, sampled].into_iter());
        }
        let reason = self.formulas.all_values_matter(ty, span);
        Decided::Unknown(match is_existential && is_leading {
            true => Refused::new(format!("{reason}; {COMPARE_TWO}")),
            false => reason,
        })
    }

    /// The result of a quantifier over some values.
    fn instances(&mut self, quantified: Quantified<'_>, values: &[Constant]) -> Decided {
        let Quantified { is_some, variable, others, body } = quantified;
        let tried = values.iter().filter(|value| !others.contains(value));
        together(is_some, tried.map(|value| self.instance(variable, *value, body)))
    }

    fn instance(&mut self, variable: LocalId, value: Constant, body: Formula) -> Decided {
        let instance = self.formulas.with(body, variable, value);
        self.formula(instance)
    }
}

impl Decided {
    fn is(truth: bool) -> Self {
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

/// The disjunction of some results if `is_any`, and otherwise their conjunction.
fn together(is_any: bool, parts: impl Iterator<Item = Decided>) -> Decided {
    let mut found = Decided::is(!is_any);
    for part in parts {
        match (&mut found, part) {
            (_, part) if part == Decided::is(is_any) => return part,
            (Decided::Sampled(samples), Decided::Sampled(more)) => samples.extend(more),
            (found, part) if is_any && part.rank() >= found.rank() => *found = part,
            (found, part) if !is_any && part.rank() <= found.rank() => *found = part,
            _ => {}
        }
    }
    found
}
