//! The values of a variable that can decide a quantifier in a residual.
//!
//! When a residual is decided, each quantifier over events has a fixed truth value. So only the
//! atoms outside them count, and these speak of values alone.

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

/// A quantifier over some or every value that is none of `others`.
#[derive(Clone, Copy)]
pub(crate) struct Quantified<'a> {
    pub(crate) is_some: bool,
    pub(crate) variable: LocalId,
    pub(crate) others: &'a [Constant],
    pub(crate) body: Formula,
}

/// The bounds of some variables.
type Bounds = BTreeMap<LocalId, Interval>;

/// The question for which values of a variable a formula can have a truth value.
#[derive(Clone, Copy)]
struct Query<'a> {
    variable: LocalId,
    truth: bool,
    moment: Moment,
    bounds: &'a Bounds,
}

impl Moment {
    /// The truth value of a quantifier over the events that are still to come.
    pub(crate) fn truth(self, events: Events) -> bool {
        match events {
            Events::Some => false,
            Events::Every => self == Self::End,
            Events::EverySoFar => true,
        }
    }
}

impl Formulas {
    /// The values that can decide a quantifier, given the bounds of outer variables.
    pub(crate) fn extent(&self, quantified: Quantified, moment: Moment, bounds: &Bounds) -> Extent {
        let Quantified { is_some, variable, body, .. } = quantified;
        let extent = self.candidates(body, Query { variable, truth: is_some, moment, bounds });
        match self.variables[&variable].range {
            Range::Many { ty, .. } => extent.meet(self.reference.extent_of(ty)),
            Range::Few(_) => extent,
        }
    }

    fn candidates(&self, formula: Formula, query: Query) -> Extent {
        if let Some(truth) = self.fixed(formula, query.moment) {
            return Extent::given(truth == query.truth);
        }
        match &**self.node(formula) {
            node @ (Node::All(parts) | Node::Any(parts)) => {
                let extents = parts.iter().map(|part| self.candidates(*part, query));
                match matches!(node, Node::All(_)) == query.truth {
                    true => extents.fold(Extent::ALL, Extent::meet),
                    false => extents.fold(Extent::EMPTY, Extent::join),
                }
            }
            // The bounds of an inner variable can bound this one, as `j < 3` does in `i < j`.
            Node::Value { is_some, variable, others, body } if *is_some == query.truth => {
                let inner =
                    Quantified { is_some: *is_some, variable: *variable, others, body: *body };
                let mut bounds = query.bounds.clone();
                bounds.insert(*variable, self.extent(inner, query.moment, query.bounds).hull());
                self.candidates(*body, Query { bounds: &bounds, ..query })
            }
            Node::Literal(atom, truth) if self.mentions(formula, query.variable) => {
                self.candidates_of_atom(atom, *truth == query.truth, query)
            }
            _ => Extent::ALL,
        }
    }

    /// The values for which an atom can have a truth value.
    fn candidates_of_atom(&self, atom: &Atom, truth: bool, query: Query) -> Extent {
        let is_left = |term: &Term| matches!(term, Term::Built(Constructor::Left, _));
        match (atom, truth) {
            (Atom::Holds(term), _) => self.solutions(term, Demand::Truth(truth), query),
            (Atom::Equal(term, Term::Constant(value)), true) => {
                self.solutions(term, Demand::Value(self.values.datum(*value)), query)
            }
            (Atom::Equal(a, b), true) if is_left(a) || is_left(b) => {
                self.solutions(if is_left(a) { b } else { a }, Demand::Something, query)
            }
            // Two options are equal where both are `none`.
            (Atom::Equal(a, b), false) => {
                let something = |term: &Term| match term {
                    Term::Constant(value) => Extent::given(!self.values.datum(*value).is_right()),
                    _ => self.solutions(term, Demand::Something, query),
                };
                something(a).join(something(b))
            }
            _ => Extent::ALL,
        }
    }

    /// The values for which a term can meet a demand.
    fn solutions(&self, term: &Term, demand: Demand, query: Query) -> Extent {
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

    /// The truth value that a formula has for all values of its variables, if that follows from its
    /// quantifiers over events.
    fn fixed(&self, formula: Formula, moment: Moment) -> Option<bool> {
        match &**self.node(formula) {
            Node::False => Some(false),
            Node::True => Some(true),
            Node::Event(events, ..) => Some(moment.truth(*events)),
            node @ (Node::All(parts) | Node::Any(parts)) => {
                let decisive = matches!(node, Node::Any(_));
                let mut found = Some(!decisive);
                for part in parts {
                    match self.fixed(*part, moment) {
                        Some(truth) if truth == decisive => return Some(decisive),
                        Some(_) => {}
                        None => found = None,
                    }
                }
                found
            }
            // There may be no value that decides the quantifier.
            Node::Value { is_some, body, .. } => {
                self.fixed(*body, moment).filter(|truth| truth != is_some)
            }
            Node::Unknown(_) | Node::Literal(..) => None,
        }
    }

    /// The values of a variable in an extent, or else all values of its type; `None` if neither can
    /// be listed with `values_left`, from which their number is subtracted.
    pub(crate) fn relevant(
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
        Some(self.constants(values))
    }

    /// The numbers of some values.
    pub(crate) fn constants(&mut self, values: impl IntoIterator<Item = Datum>) -> Vec<Constant> {
        values.into_iter().map(|value| self.values.constant(value)).collect()
    }

    /// A formula in which the instances of an inner quantifier replace it, if there is one whose
    /// values can be listed. In `exists n. exists i. 0 <= i < 3 /\ n = f i`, that determines `n`.
    pub(crate) fn expanded(
        &mut self,
        formula: Formula,
        moment: Moment,
        values_left: &mut usize,
    ) -> Option<Formula> {
        if self.fixed(formula, moment).is_some() {
            return None;
        }
        if let Node::Value { is_some, variable, others, body } = &*self.node(formula).clone() {
            let inner = Quantified { is_some: *is_some, variable: *variable, others, body: *body };
            let extent = self.extent(inner, moment, &Bounds::new());
            if let Some(mut values) = self.relevant(*variable, extent, values_left) {
                values.retain(|value| !others.contains(value));
                let instances: Vec<Formula> =
                    values.into_iter().map(|value| self.with(*body, *variable, value)).collect();
                return Some(self.join(!is_some, instances));
            }
        }
        let mut is_changed = false;
        let found = self.rebuilt(formula, &mut |formulas, part| {
            let expanded = formulas.expanded(part, moment, values_left);
            is_changed |= expanded.is_some();
            expanded.unwrap_or(part)
        });
        is_changed.then_some(found)
    }

    /// Whether the value of a variable matters, not only with which other values it is equal.
    pub(crate) fn computes_with(
        &self,
        formula: Formula,
        variable: LocalId,
        moment: Moment,
    ) -> bool {
        self.open_atoms(formula, moment).iter().any(|atom| self.atom_computes_with(atom, variable))
    }

    /// Whether that is so for the variable, or for one to which equations pass its value.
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

    /// The atoms on which the truth value of a formula depends.
    fn open_atoms(&self, formula: Formula, moment: Moment) -> Vec<&Atom> {
        match &**self.node(formula) {
            _ if self.fixed(formula, moment).is_some() => Vec::new(),
            Node::Literal(atom, _) => vec![atom],
            node => node.parts().iter().flat_map(|part| self.open_atoms(*part, moment)).collect(),
        }
    }

    /// Whether an atom does more with a variable than to compare it with a constant or a variable.
    pub(crate) fn atom_computes_with(&self, atom: &Atom, variable: LocalId) -> bool {
        let is_plain = |term: &Term| matches!(term, Term::Constant(_) | Term::Variable(_));
        match atom {
            Atom::Equal(a, b) if is_plain(a) && is_plain(b) => false,
            // A value that occurs nowhere is unequal to every constant, but not to every result.
            Atom::Equal(..) | Atom::Member { .. } | Atom::Holds(_) => {
                let mut variables = Vec::new();
                atom.variables(&self.values, &mut variables);
                variables.contains(&variable)
            }
            Atom::Observes { value, .. } | Atom::At(_, value) => {
                value.computes_with(&self.values, variable)
            }
            Atom::Before { .. } | Atom::Coloured(..) | Atom::Same(..) => false,
        }
    }
}
