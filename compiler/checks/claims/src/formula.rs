//! Formulas of first-order logic over the events of a run, in a normal form.
//!
//! Negation appears only before atoms. Quantifiers over values are pushed inward as far as
//! possible, to where an event determines the value. Formulas are interned, so that a search can
//! compare them by ID.

use std::fmt::Display;
use std::sync::Arc;

use evc_base::Span;
use evc_hir::LocalId;
use evc_hir::ty::TyId;
use evc_reference::Reference;
use evc_reference::constructor::Constructor;
use evc_reference::datum::Universe;

use crate::refused::{BOUND_IT, Refused};
use crate::term::{Constant, Table, Term, Values};

/// The ID of a formula that is interned in an automaton. Equal formulas have equal IDs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Formula(u32);

impl Formula {
    /// The formula that is false.
    pub const FALSE: Self = Self(0);
    /// The formula that is true.
    pub const TRUE: Self = Self(1);
}

/// The quantifiers over events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Events {
    /// Some event.
    Some,
    /// Every event.
    Every,
    /// Every event so far. Assumptions use this: a run may end at any step, so an assumption is
    /// only about what has happened.
    EverySoFar,
}

/// An atomic statement about events and values.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Atom {
    /// The observed class with the index `class` produces `value` at `event`.
    Observes { class: u32, value: Term, event: LocalId },
    /// The first event is a cause of the second. If `here` is given, it is the location of the
    /// second event, and the first is an earlier event at that location.
    Before { first: LocalId, second: LocalId, here: Option<Term> },
    /// The event has the colour of an earlier event, so the earlier event is its cause.
    Coloured(u32, LocalId),
    /// Both variables denote the same event.
    Same(LocalId, LocalId),
    /// The event happens at the location.
    At(LocalId, Term),
    /// Both values are equal.
    Equal(Term, Term),
    /// `value` is an element of `list`, whose value is not known yet.
    Member { value: Term, list: Term },
    /// The boolean is true.
    Holds(Term),
}

/// The forms of formula.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Node {
    False,
    True,
    /// The truth value is not known. The payload is the index of the reason.
    Unknown(u32),
    /// A conjunction.
    All(Box<[Formula]>),
    /// A disjunction.
    Any(Box<[Formula]>),
    /// A quantifier over events.
    Event(Events, LocalId, Formula),
    /// A quantifier over the values outside `others`: existential if `is_some`, and otherwise
    /// universal.
    Value {
        is_some: bool,
        variable: LocalId,
        others: Box<[Constant]>,
        body: Formula,
    },
    /// An atom that has this truth value.
    Literal(Atom, bool),
}

impl Node {
    /// Returns the direct subformulas.
    pub(crate) fn subformulas(&self) -> &[Formula] {
        match self {
            Self::All(parts) | Self::Any(parts) => parts,
            Self::Event(_, _, body) | Self::Value { body, .. } => std::slice::from_ref(body),
            Self::False | Self::True | Self::Unknown(_) | Self::Literal(..) => &[],
        }
    }
}

/// The quantifiers and colours in a formula.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Contents {
    /// Whether the formula contains an existential quantifier over events.
    pub(crate) some: bool,
    /// Whether the formula contains a universal quantifier over events.
    pub(crate) every: bool,
    /// The bit set of the colours in the formula's atoms.
    pub(crate) colours: u64,
}

/// A variable for values.
#[derive(Clone)]
pub(crate) struct Variable {
    pub(crate) range: Range,
    /// The source variable that this variable represents, if any.
    pub(crate) origin: Option<LocalId>,
    /// The values that the variable has been compared with.
    pub(crate) met: Vec<Constant>,
}

/// The values of a variable.
#[derive(Clone)]
pub(crate) enum Range {
    /// All values, listed.
    Few(Vec<Constant>),
    /// All values of the type `ty`. The variable is declared at `span`. If `is_existential`, the
    /// source binds it with `exists`, for which the reference interpreter also tries a value that
    /// does not occur in the run. If `is_leading`, its quantifier precedes all quantifiers over
    /// events.
    Many { ty: TyId, span: Span, is_existential: bool, is_leading: bool },
}

/// The table of interned formulas, with their variables and values.
#[derive(Clone)]
pub struct Formulas {
    pub(crate) reference: Reference,
    pub(crate) values: Values,
    /// The values that occur in messages, parameters and observations.
    pub(crate) universe: Universe,
    pub(crate) variables: Table<LocalId, Variable>,
    /// Maps each event variable to the variable for its location.
    pub(crate) locations: Table<LocalId, LocalId>,
    nodes: Vec<Arc<Node>>,
    /// For each formula, its free variables and its contents.
    facts: Vec<(Box<[LocalId]>, Contents)>,
    numbers: Table<Arc<Node>, Formula>,
    reasons: Vec<Refused>,
    /// A cache of the results of substitutions.
    substituted: Table<(Formula, LocalId, Constant), Formula>,
    /// A cache of the normal forms of quantifiers over values.
    quantified: Table<Node, Formula>,
    /// The number of times that a step has rewritten a formula.
    pub(crate) rewritings: u64,
}

impl Formulas {
    pub(crate) fn new(reference: &Reference, universe: Universe) -> Self {
        let mut formulas = Self {
            reference: reference.clone(),
            values: Values::new(reference),
            universe,
            variables: Table::default(),
            locations: Table::default(),
            nodes: Vec::new(),
            facts: Vec::new(),
            numbers: Table::default(),
            reasons: Vec::new(),
            substituted: Table::default(),
            quantified: Table::default(),
            rewritings: 0,
        };
        let constants = [formulas.intern(Node::False), formulas.intern(Node::True)];
        assert_eq!(constants, [Formula::FALSE, Formula::TRUE], "they are numbered first");
        formulas
    }

    /// Returns the root node of `formula`.
    pub(crate) fn node(&self, formula: Formula) -> &Arc<Node> {
        &self.nodes[formula.0 as usize]
    }

    pub(crate) fn contents(&self, formula: Formula) -> Contents {
        self.facts[formula.0 as usize].1
    }

    pub(crate) fn free_variables(&self, formula: Formula) -> &[LocalId] {
        &self.facts[formula.0 as usize].0
    }

    /// Returns whether `variable` is free in `formula`.
    pub(crate) fn mentions(&self, formula: Formula, variable: LocalId) -> bool {
        self.free_variables(formula).binary_search(&variable).is_ok()
    }

    /// Returns whether `formula` contains a literal whose atom and truth value satisfy `is_wanted`.
    pub(crate) fn has_atom(
        &self,
        formula: Formula,
        is_wanted: &dyn Fn(&Atom, bool) -> bool,
    ) -> bool {
        match &**self.node(formula) {
            Node::Literal(atom, truth) => is_wanted(atom, *truth),
            node => node.subformulas().iter().any(|part| self.has_atom(*part, is_wanted)),
        }
    }

    pub(crate) fn intern(&mut self, node: Node) -> Formula {
        if let Some(known) = self.numbers.get(&node) {
            return *known;
        }
        let facts = self.compute_facts(&node);
        let formula = Formula(self.nodes.len() as u32);
        let node = Arc::new(node);
        self.nodes.push(node.clone());
        self.facts.push(facts);
        self.numbers.insert(node, formula);
        formula
    }

    /// Computes the sorted free variables and the `Contents` of `node` from those of its
    /// subformulas.
    fn compute_facts(&self, node: &Node) -> (Box<[LocalId]>, Contents) {
        let mut free = Vec::new();
        let mut contents = Contents::default();
        for part in node.subformulas() {
            let inner = self.contents(*part);
            free.extend(self.free_variables(*part));
            contents.some |= inner.some;
            contents.every |= inner.every;
            contents.colours |= inner.colours;
        }
        match node {
            Node::False | Node::True | Node::Unknown(_) | Node::All(_) | Node::Any(_) => {}
            Node::Event(Events::Some, variable, _) => {
                free.retain(|other| other != variable);
                contents.some = true;
            }
            Node::Event(Events::Every | Events::EverySoFar, variable, _) => {
                free.retain(|other| other != variable);
                contents.every = true;
            }
            Node::Value { variable, .. } => free.retain(|other| other != variable),
            Node::Literal(atom, _) => {
                atom.collect_variables(&self.values, &mut free);
                if let Atom::Coloured(colour, _) = atom {
                    contents.colours = 1 << colour;
                }
            }
        }
        free.sort_unstable();
        free.dedup();
        (free.into(), contents)
    }

    /// Returns a formula whose truth value is unknown for `reason`.
    pub(crate) fn unknown_formula(&mut self, reason: impl Display) -> Formula {
        let reason = Refused::new(reason);
        let known = self.reasons.iter().position(|other| *other == reason);
        let number = known.unwrap_or_else(|| {
            self.reasons.push(reason);
            self.reasons.len() - 1
        });
        self.intern(Node::Unknown(number as u32))
    }

    pub(crate) fn reason_at(&self, number: u32) -> &Refused {
        &self.reasons[number as usize]
    }

    /// The constant formula with the value `truth`.
    pub(crate) fn from_bool(truth: bool) -> Formula {
        if truth { Formula::TRUE } else { Formula::FALSE }
    }

    /// Returns the simplified conjunction of `parts` if `is_all` is set, and otherwise their
    /// disjunction.
    pub(crate) fn join_formulas(
        &mut self,
        is_all: bool,
        parts: impl IntoIterator<Item = Formula>,
    ) -> Formula {
        let decisive = Self::from_bool(!is_all);
        let neutral = Self::from_bool(is_all);
        let mut found = Vec::new();
        for part in parts {
            match &**self.node(part) {
                _ if part == decisive => return decisive,
                _ if part == neutral => {}
                Node::All(nested) if is_all => found.extend(nested),
                Node::Any(nested) if !is_all => found.extend(nested),
                _ => found.push(part),
            }
        }
        found.sort_unstable();
        found.dedup();
        let is_in = |found: &[Formula], part: &Formula| found.binary_search(part).is_ok();
        for part in &found {
            if let Node::Literal(atom, truth) = &**self.node(*part) {
                let opposite = self.numbers.get(&Node::Literal(atom.clone(), !truth));
                if opposite.is_some_and(|opposite| is_in(&found, opposite)) {
                    return decisive;
                }
            }
        }
        // `a /\ (a \/ b)` is `a`.
        let absorbed = |part: &Formula| match &**self.node(*part) {
            Node::Any(nested) if is_all => nested.iter().any(|inner| is_in(&found, inner)),
            Node::All(nested) if !is_all => nested.iter().any(|inner| is_in(&found, inner)),
            _ => false,
        };
        let left: Vec<Formula> = found.iter().copied().filter(|part| !absorbed(part)).collect();
        match left[..] {
            [] => neutral,
            [only] => only,
            _ if is_all => self.intern(Node::All(left.into())),
            _ => self.intern(Node::Any(left.into())),
        }
    }

    /// Binds the event `variable` in `body` with the quantifier `events`. There may be no event, so
    /// `exists e. true` does not simplify to true.
    pub(crate) fn quantify_event(
        &mut self,
        events: Events,
        variable: LocalId,
        body: Formula,
    ) -> Formula {
        let neutral = Self::from_bool(events != Events::Some);
        if body == neutral { neutral } else { self.intern(Node::Event(events, variable, body)) }
    }

    /// Returns the simplified formula that `atom` has the value `truth`.
    pub(crate) fn literal(&mut self, atom: Atom, truth: bool) -> Formula {
        match atom {
            Atom::Equal(a, b) => self.equation(a, b, truth),
            Atom::Holds(Term::Constant(constant)) => {
                let holds = self.values.datum(constant).as_bool();
                Self::from_bool(holds.expect("the type checker accepts only booleans") == truth)
            }
            Atom::Member { value, list: Term::Constant(list) }
                if let Some(elements) = self.values.constant_parts(list) =>
            {
                let equations: Vec<Formula> = elements
                    .into_iter()
                    .map(|element| self.equation(value.clone(), element, truth))
                    .collect();
                self.join_formulas(!truth, equations)
            }
            Atom::Same(a, b) if a == b => Self::from_bool(truth),
            Atom::Same(a, b) if b < a => self.intern(Node::Literal(Atom::Same(b, a), truth)),
            Atom::Before { first, second, .. } if first == second => Self::from_bool(!truth),
            atom => self.intern(Node::Literal(atom, truth)),
        }
    }

    /// Returns the formula `a = b`, or `a <> b` if `truth` is false. Tuples, records and
    /// constructors are compared by their parts: `(x, y) = (1, 2)` becomes `x = 1 /\ y = 2`.
    pub(crate) fn equation(&mut self, a: Term, b: Term, truth: bool) -> Formula {
        if a == b {
            return Self::from_bool(truth);
        }
        match (a, b) {
            (Term::Constant(_), Term::Constant(_)) => Self::from_bool(!truth),
            (known @ Term::Constant(_), other) => self.equation(other, known, truth),
            (Term::Tuple(parts), Term::Constant(known)) => {
                match self.values.datum(known).components(parts.len()) {
                    Some(known) => {
                        let known =
                            known.into_iter().map(|datum| self.values.intern_constant(datum));
                        let known: Vec<Term> = known.map(Term::Constant).collect();
                        self.pairwise_equations(&parts, &known, truth)
                    }
                    None => Self::from_bool(!truth),
                }
            }
            (Term::Tuple(these), Term::Tuple(those)) if these.len() == those.len() => {
                self.pairwise_equations(&these, &those, truth)
            }
            (Term::Record(_, parts), Term::Constant(known)) => {
                match self.values.constant_parts(known) {
                    Some(known) => self.pairwise_equations(&parts, &known, truth),
                    None => Self::from_bool(!truth),
                }
            }
            (Term::Record(_, these), Term::Record(_, those)) => {
                self.pairwise_equations(&these, &those, truth)
            }
            (Term::Built(constructor, args), Term::Constant(known)) => {
                match self.values.constructor_arguments(constructor, known) {
                    Some(known) => self.pairwise_equations(&args, &known, truth),
                    None => Self::from_bool(!truth),
                }
            }
            (Term::Built(a, these), Term::Built(b, those)) if a == b => {
                self.pairwise_equations(&these, &those, truth)
            }
            // Two message declarations can have the same header, so different message constructors
            // may be equal.
            (Term::Built(a, _), Term::Built(..)) if !matches!(a, Constructor::Message { .. }) => {
                Self::from_bool(!truth)
            }
            (a, b) => {
                // A constant goes on the right.
                let is_ordered = matches!(b, Term::Constant(_)) || a < b;
                let atom = if is_ordered { Atom::Equal(a, b) } else { Atom::Equal(b, a) };
                self.intern(Node::Literal(atom, truth))
            }
        }
    }

    /// Returns the formula that `these` and `those` are pairwise equal, or its negation if `truth`
    /// is false.
    fn pairwise_equations(&mut self, these: &[Term], those: &[Term], truth: bool) -> Formula {
        let both = these.iter().zip(those);
        let parts: Vec<Formula> =
            both.map(|(a, b)| self.equation(a.clone(), b.clone(), truth)).collect();
        self.join_formulas(truth, parts)
    }

    /// Binds `variable` in `body` over the values outside `others`: existentially if `is_some` is
    /// set, and otherwise universally. The quantifier is pushed inward as far as possible.
    ///
    /// Each value that the variable is compared with becomes a separate instance. The quantifier
    /// over the remaining values then needs no comparisons with these values.
    pub(crate) fn quantify_value(
        &mut self,
        is_some: bool,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
    ) -> Formula {
        if !self.mentions(body, variable) {
            return self.drop_unused_quantifier(is_some, variable, others, body);
        }
        match &*self.node(body).clone() {
            Node::Any(parts) if is_some => {
                let parts: Vec<_> = parts
                    .iter()
                    .map(|part| self.quantify_value(is_some, variable, others, *part))
                    .collect();
                return self.join_formulas(false, parts);
            }
            Node::All(parts) if !is_some => {
                let parts: Vec<_> = parts
                    .iter()
                    .map(|part| self.quantify_value(is_some, variable, others, *part))
                    .collect();
                return self.join_formulas(true, parts);
            }
            Node::All(parts) | Node::Any(parts) => {
                let (within, without): (Vec<_>, Vec<_>) =
                    parts.iter().copied().partition(|part| self.mentions(*part, variable));
                if !without.is_empty() {
                    let within = self.join_formulas(is_some, within);
                    let within = self.quantify_value(is_some, variable, others, within);
                    return self.join_formulas(is_some, without.into_iter().chain([within]));
                }
            }
            Node::Event(events, event, inner) if is_some == (*events == Events::Some) => {
                let inner = self.quantify_value(is_some, variable, others, *inner);
                return self.quantify_event(*events, *event, inner);
            }
            _ => {}
        }
        self.split_off_instances(is_some, variable, others, body)
    }

    /// Builds a quantifier over values that cannot be pushed further into `body`. Splits off an
    /// instance for each value that `body` compares `variable` with.
    fn split_off_instances(
        &mut self,
        is_some: bool,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
    ) -> Formula {
        let key = Node::Value { is_some, variable, others: others.into(), body };
        if let Some(known) = self.quantified.get(&key) {
            return *known;
        }
        let mut new = Vec::new();
        self.collect_compared_values(body, variable, &mut new);
        // For a small type, events can rule out values or supply them one at a time, so each value
        // gets an instance.
        let contents = self.contents(body);
        let recurs = if is_some { contents.every } else { contents.some };
        let declared = self.variables.get_mut(&variable).expect("each variable is declared");
        if let (Range::Few(all), true) = (&declared.range, recurs) {
            new.extend(all);
        }
        new.retain(|value| !others.contains(value));
        new.sort_unstable();
        new.dedup();
        declared.met.extend(new.iter().filter(|value| !self.values.datum(**value).is_fresh()));
        declared.met.sort_unstable();
        declared.met.dedup();
        let mut parts =
            vec![self.quantify_remaining_values(is_some, variable, [others, &new].concat(), body)];
        for value in new {
            parts.push(self.quantifier_instance(is_some, variable, value, body));
        }
        let found = self.join_formulas(!is_some, parts);
        self.quantified.insert(key, found);
        found
    }

    /// Builds the quantifier over the values outside `others`, which must include every value that
    /// `body` compares `variable` with. These comparisons are replaced by constants.
    pub(crate) fn quantify_remaining_values(
        &mut self,
        is_some: bool,
        variable: LocalId,
        mut others: Vec<Constant>,
        body: Formula,
    ) -> Formula {
        others.sort_unstable();
        let is_other = |value: &Constant| others.binary_search(value).is_ok();
        if matches!(&self.variables[&variable].range, Range::Few(all) if all.iter().all(is_other)) {
            return Self::from_bool(!is_some);
        }
        let body = self.map_literals(body, variable, &mut |_, atom, truth| match atom {
            Atom::Equal(Term::Variable(_), Term::Constant(value)) if is_other(value) => {
                Some(Self::from_bool(!truth))
            }
            _ => None,
        });
        if self.mentions(body, variable) {
            self.intern(Node::Value { is_some, variable, others: others.into(), body })
        } else {
            self.drop_unused_quantifier(is_some, variable, &others, body)
        }
    }

    /// Returns the instance of a quantifier's `body` for `value`. If `value` is not in the type of
    /// `variable`, returns the quantifier's neutral element instead.
    pub(crate) fn quantifier_instance(
        &mut self,
        is_some: bool,
        variable: LocalId,
        value: Constant,
        body: Formula,
    ) -> Formula {
        let instance = self.substitute(body, variable, value);
        let Range::Many { ty, span, .. } = self.variables[&variable].range else { return instance };
        match self.reference.has_value(ty, self.values.datum(value)) {
            Some(true) => instance,
            Some(false) => Self::from_bool(!is_some),
            None => {
                let unknown = self.unknown_formula(self.unbounded_variable_error(ty, span));
                self.join_formulas(is_some, [unknown, instance])
            }
        }
    }

    /// Simplifies a quantifier whose `body` does not mention `variable`. The result is `body` if
    /// the type has a value outside `others`.
    fn drop_unused_quantifier(
        &mut self,
        is_some: bool,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
    ) -> Formula {
        match self.variables[&variable].range {
            Range::Many { ty, span, .. } if others.len() >= self.reference.size(ty) => {
                if self.reference.is_listable(ty) {
                    return Self::from_bool(!is_some);
                }
                let unknown = self.unknown_formula(self.unbounded_variable_error(ty, span));
                self.join_formulas(is_some, [unknown, body])
            }
            Range::Many { .. } | Range::Few(_) => body,
        }
    }

    /// Returns the error that the quantifier at `span` cannot be decided, because it depends on all
    /// values of `ty`.
    pub(crate) fn unbounded_variable_error(&self, ty: TyId, span: Span) -> Refused {
        let ty = self.reference.hir().types.show(ty);
        let reason = format!("the search cannot try all values of the type `{ty}`: {BOUND_IT}");
        Refused::at(&self.reference, span, reason)
    }

    /// Appends to `found` the values that `formula` compares `variable` with. If it is compared
    /// with an inner variable, also appends the values that the inner quantifier excludes.
    fn collect_compared_values(
        &self,
        formula: Formula,
        variable: LocalId,
        found: &mut Vec<Constant>,
    ) {
        if !self.mentions(formula, variable) {
            return;
        }
        let node = &**self.node(formula);
        match node {
            Node::Value { variable: inner, others, body, .. } if !others.is_empty() => {
                let both = [variable.min(*inner), variable.max(*inner)].map(Term::Variable);
                let is_link =
                    |atom: &Atom, _| matches!(atom, Atom::Equal(a, b) if [a, b] == both.each_ref());
                if self.has_atom(*body, &is_link) {
                    found.extend(others);
                }
            }
            Node::Literal(Atom::Equal(Term::Variable(other), Term::Constant(value)), _)
                if *other == variable =>
            {
                found.push(*value);
            }
            _ => {}
        }
        for part in node.subformulas() {
            self.collect_compared_values(*part, variable, found);
        }
    }

    /// Returns `formula` with `value` substituted for `variable`.
    pub(crate) fn substitute(
        &mut self,
        formula: Formula,
        variable: LocalId,
        value: Constant,
    ) -> Formula {
        if !self.mentions(formula, variable) {
            return formula;
        }
        let key = (formula, variable, value);
        if let Some(known) = self.substituted.get(&key) {
            return *known;
        }
        let found = match &*self.node(formula).clone() {
            Node::Literal(atom, truth) => self.substitute_in_literal(atom, *truth, variable, value),
            _ => self.map_subformulas(formula, &mut |formulas, part| {
                formulas.substitute(part, variable, value)
            }),
        };
        self.substituted.insert(key, found);
        found
    }

    /// Returns the literal for `atom` and `truth`, with `value` substituted for `variable`.
    fn substitute_in_literal(
        &mut self,
        atom: &Atom,
        truth: bool,
        variable: LocalId,
        value: Constant,
    ) -> Formula {
        // A fresh value can be passed on through equations, but nothing can be computed from it.
        if self.values.datum(value).is_fresh()
            && self.atom_computes_with(atom, variable)
            && let Range::Many { ty, span, .. } = self.variables[&variable].range
        {
            return self.unknown_formula(self.unbounded_variable_error(ty, span));
        }
        let atom = match atom {
            Atom::Observes { class, value: term, event } => self
                .values
                .substitute(term, variable, value)
                .map(|value| Atom::Observes { class: *class, value, event: *event }),
            Atom::Equal(a, b) => {
                let a = self.values.substitute(a, variable, value);
                let b = self.values.substitute(b, variable, value);
                a.and_then(|a| Ok(Atom::Equal(a, b?)))
            }
            Atom::Member { value: element, list } => {
                let element = self.values.substitute(element, variable, value);
                let list = self.values.substitute(list, variable, value);
                element.and_then(|value| Ok(Atom::Member { value, list: list? }))
            }
            Atom::Holds(term) => self.values.substitute(term, variable, value).map(Atom::Holds),
            Atom::At(event, here) => {
                self.values.substitute(here, variable, value).map(|here| Atom::At(*event, here))
            }
            Atom::Before { first, second, here: Some(here) } => self
                .values
                .substitute(here, variable, value)
                .map(|here| Atom::Before { first: *first, second: *second, here: Some(here) }),
            Atom::Before { .. } | Atom::Coloured(..) | Atom::Same(..) => Ok(atom.clone()),
        };
        match atom {
            Ok(atom) => self.literal(atom, truth),
            Err(reason) => self.unknown_formula(reason),
        }
    }

    /// Rebuilds `formula`, replacing each literal that mentions `variable` by the result of
    /// `change`. A literal stays if `change` returns `None`.
    pub(crate) fn map_literals(
        &mut self,
        formula: Formula,
        variable: LocalId,
        change: &mut dyn FnMut(&mut Self, &Atom, bool) -> Option<Formula>,
    ) -> Formula {
        if !self.mentions(formula, variable) {
            return formula;
        }
        match &*self.node(formula).clone() {
            Node::Literal(atom, truth) => change(self, atom, *truth).unwrap_or(formula),
            _ => self.map_subformulas(formula, &mut |formulas, part| {
                formulas.map_literals(part, variable, change)
            }),
        }
    }

    /// Applies `change` to each direct subformula of `formula`, and simplifies the result.
    pub(crate) fn map_subformulas(
        &mut self,
        formula: Formula,
        change: &mut dyn FnMut(&mut Self, Formula) -> Formula,
    ) -> Formula {
        let node = self.node(formula).clone();
        let parts: Vec<Formula> =
            node.subformulas().iter().map(|part| change(self, *part)).collect();
        match &*node {
            _ if parts == node.subformulas() => formula,
            Node::All(_) => self.join_formulas(true, parts),
            Node::Any(_) => self.join_formulas(false, parts),
            Node::Event(events, variable, _) => self.quantify_event(*events, *variable, parts[0]),
            Node::Value { is_some, variable, others, .. } => {
                self.quantify_value(*is_some, *variable, others, parts[0])
            }
            Node::False | Node::True | Node::Unknown(_) | Node::Literal(..) => formula,
        }
    }
}

impl Atom {
    /// Appends the event and value variables of the atom to `found`.
    pub(crate) fn collect_variables(&self, values: &Values, found: &mut Vec<LocalId>) {
        match self {
            Self::Observes { value, event, .. } => {
                value.collect_variables(values, found);
                found.push(*event);
            }
            Self::Before { first, second, here } => {
                found.extend([*first, *second]);
                if let Some(here) = here {
                    here.collect_variables(values, found);
                }
            }
            Self::Coloured(_, event) => found.push(*event),
            Self::Same(a, b) => found.extend([*a, *b]),
            Self::At(event, here) => {
                found.push(*event);
                here.collect_variables(values, found);
            }
            Self::Equal(a, b) | Self::Member { value: a, list: b } => {
                a.collect_variables(values, found);
                b.collect_variables(values, found);
            }
            Self::Holds(term) => term.collect_variables(values, found),
        }
    }
}
