//! Finds the values of a variable that can decide a quantifier in a residual.
//!
//! When a residual is decided, each quantifier over events has a fixed truth value. So only the
//! atoms outside these quantifiers matter, and such atoms are only about values.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::LocalId;
use evc_reference::constructor::Constructor;
use evc_reference::datum::Datum;
use evc_reference::extent::{Extent, Interval};
use evc_reference::judge::{Demand, Unknown};

use crate::formula::{Atom, Events, Formula, Formulas, Node, Range};
use crate::term::{Constant, Term};

/// The point of a run at which a residual is decided.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Moment {
    /// Any events may follow, and the residual has to be true whatever they are.
    Now,
    /// No event follows.
    End,
}

/// A quantifier over the values outside `others`: existential if `is_some`, and otherwise
/// universal.
#[derive(Clone, Copy)]
pub(crate) struct Quantified<'a> {
    pub(crate) is_some: bool,
    pub(crate) variable: LocalId,
    pub(crate) others: &'a [Constant],
    pub(crate) body: Formula,
}

/// The bounds of some variables.
type Bounds = BTreeMap<LocalId, Interval>;

/// A query for the values of `variable` with which a formula can have the value `truth`.
#[derive(Clone, Copy)]
struct Query<'a> {
    variable: LocalId,
    truth: bool,
    moment: Moment,
    bounds: &'a Bounds,
}

impl Moment {
    /// Returns the truth value at this moment of the quantifier `events` over future events.
    pub(crate) fn quantifier_truth(self, events: Events) -> bool {
        match events {
            Events::Some => false,
            Events::Every => self == Self::End,
            Events::EverySoFar => true,
        }
    }
}

impl Formulas {
    /// Returns a superset of the values that can decide `quantified`: its witnesses or its
    /// counterexamples. `bounds` limits the outer variables.
    pub(crate) fn deciding_values(
        &self,
        quantified: Quantified,
        moment: Moment,
        bounds: &Bounds,
    ) -> Extent {
        let Quantified { is_some, variable, body, .. } = quantified;
        let extent =
            self.candidate_extent(body, Query { variable, truth: is_some, moment, bounds });
        match self.variables[&variable].range {
            Range::Many { ty, .. } => extent.meet(self.reference.extent_of(ty)),
            Range::Few(_) => extent,
        }
    }

    /// Returns a superset of the values of the queried variable with which `formula` can have the
    /// queried truth value.
    fn candidate_extent(&self, formula: Formula, query: Query) -> Extent {
        if let Some(truth) = self.fixed_truth_value(formula, query.moment) {
            return Extent::given(truth == query.truth);
        }
        match &**self.node(formula) {
            node @ (Node::All(parts) | Node::Any(parts)) => {
                let extents = parts.iter().map(|part| self.candidate_extent(*part, query));
                if matches!(node, Node::All(_)) == query.truth {
                    extents.fold(Extent::ALL, Extent::meet)
                } else {
                    extents.fold(Extent::EMPTY, Extent::join)
                }
            }
            // The bounds of an inner variable can bound the queried variable, as `j < 3` does in
            // `i < j`.
            Node::Value { is_some, variable, others, body } if *is_some == query.truth => {
                let inner =
                    Quantified { is_some: *is_some, variable: *variable, others, body: *body };
                let mut bounds = query.bounds.clone();
                bounds.insert(
                    *variable,
                    self.deciding_values(inner, query.moment, query.bounds).hull(),
                );
                self.candidate_extent(*body, Query { bounds: &bounds, ..query })
            }
            Node::Literal(atom, truth) if self.mentions(formula, query.variable) => {
                self.candidate_extent_of_atom(atom, *truth == query.truth, query)
            }
            _ => Extent::ALL,
        }
    }

    /// Returns a superset of the values of the queried variable with which `atom` can have the
    /// value `truth`.
    fn candidate_extent_of_atom(&self, atom: &Atom, truth: bool, query: Query) -> Extent {
        let is_left = |term: &Term| matches!(term, Term::Built(Constructor::Left, _));
        match (atom, truth) {
            (Atom::Holds(term), _) => self.solution_extent(term, Demand::Truth(truth), query),
            (Atom::Equal(term, Term::Constant(value)), true) => {
                self.solution_extent(term, Demand::Value(self.values.datum(*value)), query)
            }
            (Atom::Equal(a, b), true) if is_left(a) || is_left(b) => {
                self.solution_extent(if is_left(a) { b } else { a }, Demand::Something, query)
            }
            // Two options can differ only if at least one of them is not `none`.
            (Atom::Equal(a, b), false) => {
                let something = |term: &Term| match term {
                    Term::Constant(value) => Extent::given(!self.values.datum(*value).is_right()),
                    _ => self.solution_extent(term, Demand::Something, query),
                };
                something(a).join(something(b))
            }
            _ => Extent::ALL,
        }
    }

    /// Returns a superset of the values of the queried variable with which `term` can meet
    /// `demand`.
    fn solution_extent(&self, term: &Term, demand: Demand, query: Query) -> Extent {
        let Term::Computed(code, known) = term else { return Extent::ALL };
        if !term.computes_with(&self.values, query.variable) {
            return Extent::ALL;
        }
        let unknown = Unknown {
            variable: query.variable,
            expr: self.values.expression(*code),
            known: known.iter().map(|(id, value)| (*id, self.values.datum(*value))).collect(),
            bounds: query.bounds,
        };
        self.reference.extent(&unknown, demand)
    }

    /// Returns the truth value of `formula` at `moment`, if its quantifiers over events determine
    /// it for all values of its variables.
    fn fixed_truth_value(&self, formula: Formula, moment: Moment) -> Option<bool> {
        match &**self.node(formula) {
            Node::False => Some(false),
            Node::True => Some(true),
            Node::Event(events, ..) => Some(moment.quantifier_truth(*events)),
            node @ (Node::All(parts) | Node::Any(parts)) => {
                let decisive = matches!(node, Node::Any(_));
                let mut found = Some(!decisive);
                for part in parts {
                    match self.fixed_truth_value(*part, moment) {
                        Some(truth) if truth == decisive => return Some(decisive),
                        Some(_) => {}
                        None => found = None,
                    }
                }
                found
            }
            // There may be no value that decides the quantifier.
            Node::Value { is_some, body, .. } => {
                self.fixed_truth_value(*body, moment).filter(|truth| truth != is_some)
            }
            Node::Unknown(_) | Node::Literal(..) => None,
        }
    }

    /// Lists the values of `variable` in `extent`, or else all values of its type, and subtracts
    /// their number from `values_left`. Returns `None` if neither can be listed within that limit.
    pub(crate) fn list_relevant_values(
        &mut self,
        variable: LocalId,
        extent: Extent,
        values_left: &mut usize,
    ) -> Option<Vec<Constant>> {
        let ty = match &self.variables[&variable].range {
            Range::Few(all) => return Some(all.clone()),
            Range::Many { ty, .. } => *ty,
        };
        let mut values = match extent.count() {
            Some(count) if count <= *values_left => extent.listed()?.into_iter().collect(),
            _ => self.reference.listed_values(ty)?,
        };
        *values_left = values_left.checked_sub(values.len())?;
        values.retain(|value: &Datum| self.reference.has_value(ty, value) == Some(true));
        Some(self.intern_values(values))
    }

    /// Interns `values`, and returns their IDs.
    pub(crate) fn intern_values(
        &mut self,
        values: impl IntoIterator<Item = Datum>,
    ) -> Vec<Constant> {
        values.into_iter().map(|value| self.values.intern_constant(value)).collect()
    }

    /// Replaces the inner quantifiers of `formula` whose values can be listed by their instances,
    /// or returns `None` if there are none. In `exists n. exists i. 0 <= i < 3 /\ n = f i`,
    /// expanding `i` determines `n`.
    pub(crate) fn expand_inner_quantifiers(
        &mut self,
        formula: Formula,
        moment: Moment,
        values_left: &mut usize,
    ) -> Option<Formula> {
        if self.fixed_truth_value(formula, moment).is_some() {
            return None;
        }
        if let Node::Value { is_some, variable, others, body } = &*self.node(formula).clone() {
            let inner = Quantified { is_some: *is_some, variable: *variable, others, body: *body };
            let extent = self.deciding_values(inner, moment, &Bounds::new());
            if let Some(mut values) = self.list_relevant_values(*variable, extent, values_left) {
                values.retain(|value| !others.contains(value));
                let instances: Vec<Formula> = values
                    .into_iter()
                    .map(|value| self.substitute(*body, *variable, value))
                    .collect();
                return Some(self.join_formulas(!is_some, instances));
            }
        }
        let mut is_changed = false;
        let found = self.map_subformulas(formula, &mut |formulas, part| {
            let expanded = formulas.expand_inner_quantifiers(part, moment, values_left);
            is_changed |= expanded.is_some();
            expanded.unwrap_or(part)
        });
        is_changed.then_some(found)
    }

    /// Returns whether `formula` depends on the actual value of `variable`, and not only on which
    /// values it equals.
    pub(crate) fn computes_with(
        &self,
        formula: Formula,
        variable: LocalId,
        moment: Moment,
    ) -> bool {
        self.open_atoms(formula, moment).iter().any(|atom| self.atom_computes_with(atom, variable))
    }

    /// Returns whether `formula` computes with `variable`, or with a variable that equations link
    /// to it.
    pub(crate) fn is_computed(&self, formula: Formula, variable: LocalId, moment: Moment) -> bool {
        let atoms = self.open_atoms(formula, moment);
        let mut linked = BTreeSet::from([variable]);
        while let Some(both) = atoms.iter().find_map(|atom| match atom {
            Atom::Equal(Term::Variable(a), Term::Variable(b)) => {
                (linked.contains(a) != linked.contains(b)).then_some([*a, *b])
            }
            _ => None,
        }) {
            linked.extend(both);
        }
        linked.iter().any(|id| atoms.iter().any(|atom| self.atom_computes_with(atom, *id)))
    }

    /// Returns the atoms on which the truth value of `formula` still depends at `moment`.
    fn open_atoms(&self, formula: Formula, moment: Moment) -> Vec<&Atom> {
        match &**self.node(formula) {
            _ if self.fixed_truth_value(formula, moment).is_some() => Vec::new(),
            Node::Literal(atom, _) => vec![atom],
            node => {
                node.subformulas().iter().flat_map(|part| self.open_atoms(*part, moment)).collect()
            }
        }
    }

    /// Returns whether `atom` does more with `variable` than compare it with a constant or another
    /// variable.
    pub(crate) fn atom_computes_with(&self, atom: &Atom, variable: LocalId) -> bool {
        let is_plain = |term: &Term| matches!(term, Term::Constant(_) | Term::Variable(_));
        match atom {
            Atom::Equal(a, b) if is_plain(a) && is_plain(b) => false,
            // A value that occurs nowhere differs from every constant, but not from every computed
            // result.
            Atom::Equal(..) | Atom::Member { .. } | Atom::Holds(_) => {
                let mut variables = Vec::new();
                atom.collect_variables(&self.values, &mut variables);
                variables.contains(&variable)
            }
            Atom::Observes { value, .. } | Atom::At(_, value) => {
                value.computes_with(&self.values, variable)
            }
            Atom::Before { .. } | Atom::Coloured(..) | Atom::Same(..) => false,
        }
    }
}
