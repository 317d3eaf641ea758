//! Formulas of first-order logic over the events of a run, in a normal form.
//!
//! Negation stands only before atoms, and quantifiers over values stand as far inside as possible:
//! there, an event determines the value. Equal formulas are one, so that a search can compare and
//! number them.

use std::sync::Arc;

use evc_hir::LocalId;
use evc_hir::ty::TyId;
use evc_reference::Reference;
use evc_reference::datum::Universe;

use crate::term::{Constant, Table, Term, Values};

/// A formula, by its number in [`Formulas`]. Equal formulas have equal numbers.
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
    /// Every event so far, in an assumption: a run may end at any step, so an assumption speaks of
    /// what has happened.
    EverySoFar,
}

/// A statement about events and values without parts that are statements.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Atom {
    /// A class, by its number among the observed ones, produces the value at the event.
    Observes { class: u32, value: Term, event: LocalId },
    /// An event comes before another one: as its cause, or if `here` is the location of the second
    /// one, at this location.
    Before { first: LocalId, second: LocalId, here: Option<Term> },
    /// Both are the same event.
    Same(LocalId, LocalId),
    /// The event happens at the location.
    At(LocalId, Term),
    /// Both values are equal.
    Equal(Term, Term),
    /// The boolean is true.
    Holds(Term),
}

/// The forms of formula.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Node {
    False,
    True,
    /// Its truth value is not known, for the reason with that number.
    Unknown(u32),
    /// All of these are true.
    All(Box<[Formula]>),
    /// One of these is true.
    Any(Box<[Formula]>),
    /// A quantifier over events.
    Event(Events, LocalId, Formula),
    /// Some or every value that is none of `others`.
    Value {
        is_some: bool,
        variable: LocalId,
        others: Box<[Constant]>,
        body: Formula,
    },
    /// An atom that has this truth value.
    Literal(Atom, bool),
}

/// What a formula contains.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Contents {
    /// A quantifier that requires an event.
    pub(crate) some: bool,
    /// A quantifier over all events.
    pub(crate) every: bool,
    /// A quantifier that requires an event for each of several events or values.
    pub(crate) again: bool,
}

impl Contents {
    fn and(self, other: Self) -> Self {
        Self {
            some: self.some || other.some,
            every: self.every || other.every,
            again: self.again || other.again,
        }
    }
}

/// A variable for values.
#[derive(Clone)]
pub(crate) struct Variable {
    pub(crate) ty: TyId,
    /// All its values, if there are few.
    pub(crate) domain: Option<Vec<Constant>>,
    /// The values with which it was compared.
    pub(crate) met: Vec<Constant>,
}

/// A table of formulas.
#[derive(Clone)]
pub struct Formulas {
    pub(crate) reference: Reference,
    pub(crate) values: Values,
    /// The values that occur in messages, parameters and observations.
    pub(crate) universe: Universe,
    pub(crate) variables: Table<LocalId, Variable>,
    /// For each variable for an event, the one for its location.
    pub(crate) locations: Table<LocalId, LocalId>,
    nodes: Vec<Arc<Node>>,
    /// For each formula, its free variables and its contents.
    facts: Vec<(Box<[LocalId]>, Contents)>,
    numbers: Table<Arc<Node>, Formula>,
    reasons: Vec<String>,
    /// Results of substitutions.
    substituted: Table<(Formula, LocalId, Constant), Formula>,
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
        };
        let constants = [formulas.intern(Node::False), formulas.intern(Node::True)];
        assert_eq!(constants, [Formula::FALSE, Formula::TRUE], "they are numbered first");
        formulas
    }

    /// The form of a formula.
    pub(crate) fn node(&self, formula: Formula) -> &Arc<Node> {
        &self.nodes[formula.0 as usize]
    }

    pub(crate) fn contents(&self, formula: Formula) -> Contents {
        self.facts[formula.0 as usize].1
    }

    pub(crate) fn free(&self, formula: Formula) -> &[LocalId] {
        &self.facts[formula.0 as usize].0
    }

    pub(crate) fn mentions(&self, formula: Formula, variable: LocalId) -> bool {
        self.free(formula).binary_search(&variable).is_ok()
    }

    pub(crate) fn intern(&mut self, node: Node) -> Formula {
        if let Some(known) = self.numbers.get(&node) {
            return *known;
        }
        let facts = self.facts_of(&node);
        let formula = Formula(self.nodes.len() as u32);
        let node = Arc::new(node);
        self.nodes.push(node.clone());
        self.facts.push(facts);
        self.numbers.insert(node, formula);
        formula
    }

    fn facts_of(&self, node: &Node) -> (Box<[LocalId]>, Contents) {
        let (mut free, mut contents) = (Vec::new(), Contents::default());
        let mut add = |part: &Formula| {
            free.extend(self.free(*part));
            contents = contents.and(self.contents(*part));
        };
        match node {
            Node::False | Node::True | Node::Unknown(_) => {}
            Node::All(parts) | Node::Any(parts) => parts.iter().for_each(add),
            Node::Event(events, variable, body) => {
                add(body);
                free.retain(|own| own != variable);
                match events {
                    Events::Some => contents.some = true,
                    Events::Every | Events::EverySoFar => {
                        contents = Contents { every: true, again: contents.some, ..contents };
                    }
                }
            }
            Node::Value { is_some, variable, body, .. } => {
                add(body);
                free.retain(|own| own != variable);
                contents.again |= !is_some && contents.some;
            }
            Node::Literal(atom, _) => atom.variables(&self.values, &mut free),
        }
        free.sort_unstable();
        free.dedup();
        (free.into(), contents)
    }

    /// A formula with an unknown truth value.
    pub(crate) fn unknown(&mut self, reason: impl ToString) -> Formula {
        let reason = reason.to_string();
        let known = self.reasons.iter().position(|own| *own == reason);
        let number = known.unwrap_or_else(|| {
            self.reasons.push(reason);
            self.reasons.len() - 1
        });
        self.intern(Node::Unknown(number as u32))
    }

    pub(crate) fn reason(&self, number: u32) -> &str {
        &self.reasons[number as usize]
    }

    /// Whether a truth value is `truth`.
    pub(crate) fn is(truth: bool) -> Formula {
        if truth { Formula::TRUE } else { Formula::FALSE }
    }

    /// All of these, or any of them.
    pub(crate) fn join(
        &mut self,
        is_all: bool,
        parts: impl IntoIterator<Item = Formula>,
    ) -> Formula {
        let (decisive, neutral) = (Self::is(!is_all), Self::is(is_all));
        let mut found = Vec::new();
        for part in parts {
            match &**self.node(part) {
                _ if part == decisive => return decisive,
                _ if part == neutral => {}
                Node::All(own) if is_all => found.extend(own),
                Node::Any(own) if !is_all => found.extend(own),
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
            Node::Any(own) if is_all => own.iter().any(|own| is_in(&found, own)),
            Node::All(own) if !is_all => own.iter().any(|own| is_in(&found, own)),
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

    /// A quantifier over events. There may be no event, so `exists e. true` is not yet true.
    pub(crate) fn event(&mut self, events: Events, variable: LocalId, body: Formula) -> Formula {
        let neutral = Self::is(events != Events::Some);
        if body == neutral { neutral } else { self.intern(Node::Event(events, variable, body)) }
    }

    /// An atom with a truth value.
    pub(crate) fn literal(&mut self, atom: Atom, truth: bool) -> Formula {
        match atom {
            Atom::Equal(a, b) => self.equation(a, b, truth),
            Atom::Holds(Term::Constant(own)) => {
                let own = self.values.datum(own).as_bool();
                Self::is(own.expect("the type checker accepts only booleans") == truth)
            }
            Atom::Same(a, b) if a == b => Self::is(truth),
            Atom::Same(a, b) if b < a => self.intern(Node::Literal(Atom::Same(b, a), truth)),
            Atom::Before { first, second, .. } if first == second => Self::is(!truth),
            atom => self.intern(Node::Literal(atom, truth)),
        }
    }

    /// Whether two terms are equal or, if `truth` is false, different.
    pub(crate) fn equation(&mut self, a: Term, b: Term, truth: bool) -> Formula {
        if a == b {
            return Self::is(truth);
        }
        match (a, b) {
            (Term::Constant(_), Term::Constant(_)) => Self::is(!truth),
            (known @ Term::Constant(_), other) => self.equation(other, known, truth),
            (Term::Tuple(parts), Term::Constant(known)) => {
                match self.values.datum(known).components(parts.len()) {
                    Some(known) => {
                        let known = known.into_iter().map(|own| self.values.constant(own));
                        let known: Vec<Term> = known.map(Term::Constant).collect();
                        self.equations(&parts, &known, truth)
                    }
                    None => Self::is(!truth),
                }
            }
            (Term::Tuple(these), Term::Tuple(those)) if these.len() == those.len() => {
                self.equations(&these, &those, truth)
            }
            (Term::Injected(is_left, inner), Term::Constant(known)) => {
                match self.values.datum(known).injected() {
                    Some((own, known)) if own == is_left => {
                        let known = Term::Constant(self.values.constant(known));
                        self.equation(*inner, known, truth)
                    }
                    _ => Self::is(!truth),
                }
            }
            (Term::Injected(a, this), Term::Injected(b, that)) => {
                if a == b {
                    self.equation(*this, *that, truth)
                } else {
                    Self::is(!truth)
                }
            }
            (a, b) => {
                // A constant stands on the right.
                let is_ordered = matches!(b, Term::Constant(_)) || a < b;
                let atom = if is_ordered { Atom::Equal(a, b) } else { Atom::Equal(b, a) };
                self.intern(Node::Literal(atom, truth))
            }
        }
    }

    fn equations(&mut self, these: &[Term], those: &[Term], truth: bool) -> Formula {
        let both = these.iter().zip(those);
        let parts: Vec<Formula> =
            both.map(|(a, b)| self.equation(a.clone(), b.clone(), truth)).collect();
        self.join(truth, parts)
    }

    /// Some or every value, except others, for which the body is true.
    ///
    /// Each value with which the variable is compared becomes an instance of its own. The rest has
    /// no need to know them.
    pub(crate) fn value(
        &mut self,
        is_some: bool,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
    ) -> Formula {
        if !self.mentions(body, variable) {
            return body;
        }
        match &*self.node(body).clone() {
            Node::Any(parts) if is_some => {
                let parts: Vec<_> =
                    parts.iter().map(|part| self.value(is_some, variable, others, *part)).collect();
                return self.join(false, parts);
            }
            Node::All(parts) if !is_some => {
                let parts: Vec<_> =
                    parts.iter().map(|part| self.value(is_some, variable, others, *part)).collect();
                return self.join(true, parts);
            }
            Node::All(parts) | Node::Any(parts) => {
                let (within, without): (Vec<_>, Vec<_>) =
                    parts.iter().copied().partition(|part| self.mentions(*part, variable));
                if !without.is_empty() {
                    let within = self.join(is_some, within);
                    let within = self.value(is_some, variable, others, within);
                    return self.join(is_some, without.into_iter().chain([within]));
                }
            }
            Node::Event(events, event, inner) if is_some == (*events == Events::Some) => {
                let inner = self.value(is_some, variable, others, *inner);
                return self.event(*events, *event, inner);
            }
            _ => {}
        }
        self.instances(is_some, variable, others, body)
    }

    /// The same for a body that cannot be taken apart.
    fn instances(
        &mut self,
        is_some: bool,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
    ) -> Formula {
        let (domain, met) = {
            let own = &self.variables[&variable];
            (own.domain.clone(), own.met.clone())
        };
        let mut new = Vec::new();
        self.compared(body, variable, &mut new);
        // Events can exclude some values of a small type, or bring them about one by one.
        let contents = self.contents(body);
        let recurs = if is_some { contents.every } else { contents.some };
        if recurs {
            new.extend(domain.iter().flatten());
        }
        new.retain(|own| !others.contains(own));
        new.sort_unstable();
        new.dedup();
        let mut all = [others, &new].concat();
        all.sort_unstable();
        let mut met: Vec<Constant> = met.into_iter().chain(new.iter().copied()).collect();
        met.sort_unstable();
        met.dedup();
        self.variables.get_mut(&variable).expect("it was found before").met = met;
        let is_exhausted =
            domain.is_some_and(|domain| domain.iter().all(|own| all.binary_search(own).is_ok()));
        let rest = match is_exhausted {
            true => Self::is(!is_some),
            false => {
                let rest = self.unlike(body, variable, &all);
                match self.mentions(rest, variable) {
                    true => self.intern(Node::Value {
                        is_some,
                        variable,
                        others: all.into(),
                        body: rest,
                    }),
                    false => rest,
                }
            }
        };
        let mut parts = vec![rest];
        for own in new {
            parts.push(self.with(body, variable, own));
        }
        self.join(!is_some, parts)
    }

    /// Adds the values with which a formula compares a variable, also by way of another variable
    /// that cannot be one of them.
    fn compared(&self, formula: Formula, variable: LocalId, found: &mut Vec<Constant>) {
        if !self.mentions(formula, variable) {
            return;
        }
        match &**self.node(formula) {
            Node::False | Node::True | Node::Unknown(_) => {}
            Node::All(parts) | Node::Any(parts) => {
                parts.iter().for_each(|part| self.compared(*part, variable, found));
            }
            Node::Event(_, _, body) => self.compared(*body, variable, found),
            Node::Value { others, body, .. } => {
                found.extend(others);
                self.compared(*body, variable, found);
            }
            Node::Literal(Atom::Equal(Term::Variable(own), Term::Constant(value)), _)
                if *own == variable =>
            {
                found.push(*value);
            }
            Node::Literal(..) => {}
        }
    }

    /// A formula for a variable that is none of these values.
    pub(crate) fn unlike(
        &mut self,
        formula: Formula,
        variable: LocalId,
        others: &[Constant],
    ) -> Formula {
        if !self.mentions(formula, variable) {
            return formula;
        }
        self.map(formula, &mut |_, part| match part {
            Node::Literal(Atom::Equal(Term::Variable(own), Term::Constant(value)), truth)
                if *own == variable && others.binary_search(value).is_ok() =>
            {
                Some(Self::is(!truth))
            }
            _ => None,
        })
    }

    /// A formula with a value for a variable.
    pub(crate) fn with(&mut self, formula: Formula, variable: LocalId, value: Constant) -> Formula {
        if !self.mentions(formula, variable) {
            return formula;
        }
        let key = (formula, variable, value);
        if let Some(known) = self.substituted.get(&key) {
            return *known;
        }
        let found = self.map(formula, &mut |formulas, part| match part {
            Node::Literal(atom, truth) => {
                Some(formulas.literal_with(atom, *truth, variable, value))
            }
            _ => None,
        });
        self.substituted.insert(key, found);
        found
    }

    /// An atom with a value for a variable.
    pub(crate) fn literal_with(
        &mut self,
        atom: &Atom,
        truth: bool,
        variable: LocalId,
        value: Constant,
    ) -> Formula {
        let atom = match atom {
            Atom::Observes { class, value: term, event } => self
                .values
                .with_value(term, variable, value)
                .map(|value| Atom::Observes { class: *class, value, event: *event }),
            Atom::Equal(a, b) => {
                let a = self.values.with_value(a, variable, value);
                let b = self.values.with_value(b, variable, value);
                a.and_then(|a| Ok(Atom::Equal(a, b?)))
            }
            Atom::Holds(term) => self.values.with_value(term, variable, value).map(Atom::Holds),
            Atom::At(event, here) => {
                self.values.with_value(here, variable, value).map(|here| Atom::At(*event, here))
            }
            Atom::Before { first, second, here: Some(here) } => self
                .values
                .with_value(here, variable, value)
                .map(|here| Atom::Before { first: *first, second: *second, here: Some(here) }),
            Atom::Before { .. } | Atom::Same(..) => Ok(atom.clone()),
        };
        match atom {
            Ok(atom) => self.literal(atom, truth),
            Err(reason) => self.unknown(reason),
        }
    }

    /// Builds a formula again, with other parts where `change` returns one.
    pub(crate) fn map(
        &mut self,
        formula: Formula,
        change: &mut dyn FnMut(&mut Self, &Node) -> Option<Formula>,
    ) -> Formula {
        let node = self.node(formula).clone();
        if let Some(changed) = change(self, &node) {
            return changed;
        }
        match &*node {
            Node::False | Node::True | Node::Unknown(_) | Node::Literal(..) => formula,
            Node::All(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.map(*part, change)).collect();
                self.join(true, parts)
            }
            Node::Any(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.map(*part, change)).collect();
                self.join(false, parts)
            }
            Node::Event(events, variable, body) => {
                let body = self.map(*body, change);
                self.event(*events, *variable, body)
            }
            Node::Value { is_some, variable, others, body } => {
                let body = self.map(*body, change);
                self.value(*is_some, *variable, others, body)
            }
        }
    }
}

impl Atom {
    /// Adds the variables for events and values.
    fn variables(&self, values: &Values, found: &mut Vec<LocalId>) {
        match self {
            Self::Observes { value, event, .. } => {
                value.variables(values, found);
                found.push(*event);
            }
            Self::Before { first, second, here } => {
                found.extend([*first, *second]);
                here.iter().for_each(|here| here.variables(values, found));
            }
            Self::Same(a, b) => found.extend([*a, *b]),
            Self::At(event, here) => {
                found.push(*event);
                here.variables(values, found);
            }
            Self::Equal(a, b) => {
                a.variables(values, found);
                b.variables(values, found);
            }
            Self::Holds(term) => term.variables(values, found),
        }
    }
}
