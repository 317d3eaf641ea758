//! Formulas of first-order logic over the events of a run, in a normal form.
//!
//! Negation stands only before atoms, and quantifiers over values stand as far inside as possible:
//! there, an event determines the value. Equal formulas are stored once, so that a search can
//! compare and number them.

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

/// A formula, by its number in an automaton. Equal formulas have equal numbers.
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
    /// The first event is a cause of the second. If `here` is given, it is the location of the
    /// second event, and the first is an earlier event at that location.
    Before { first: LocalId, second: LocalId, here: Option<Term> },
    /// The event has the colour of an earlier event, so the earlier event is its cause.
    Coloured(u32, LocalId),
    /// Both are the same event.
    Same(LocalId, LocalId),
    /// The event happens at the location.
    At(LocalId, Term),
    /// Both values are equal.
    Equal(Term, Term),
    /// The value is an element of the list, which is not known yet.
    Member { value: Term, list: Term },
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

impl Node {
    /// The formulas in it.
    pub(crate) fn parts(&self) -> &[Formula] {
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
    /// A quantifier that requires an event.
    pub(crate) some: bool,
    /// A quantifier over all events.
    pub(crate) every: bool,
    /// The colours of its atoms.
    pub(crate) colours: u64,
}

/// A variable for values.
#[derive(Clone)]
pub(crate) struct Variable {
    pub(crate) range: Range,
    /// The variable of the text that it stands for, if there is one.
    pub(crate) origin: Option<LocalId>,
    /// The values with which it was compared.
    pub(crate) met: Vec<Constant>,
}

/// The values of a variable.
#[derive(Clone)]
pub(crate) enum Range {
    /// All values, listed.
    Few(Vec<Constant>),
    /// The values of the type `ty`. The text introduces the variable at `span`. After `exists`, the
    /// definition of the language also tries a value that does not occur in the run. A leading
    /// quantifier comes before all those over events.
    Many { ty: TyId, span: Span, is_existential: bool, is_leading: bool },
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
    reasons: Vec<Refused>,
    /// Results of substitutions.
    substituted: Table<(Formula, LocalId, Constant), Formula>,
    /// The normal forms of quantifiers over values.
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

    /// Whether a formula has a literal of some kind.
    pub(crate) fn has_atom(
        &self,
        formula: Formula,
        is_wanted: &dyn Fn(&Atom, bool) -> bool,
    ) -> bool {
        match &**self.node(formula) {
            Node::Literal(atom, truth) => is_wanted(atom, *truth),
            node => node.parts().iter().any(|part| self.has_atom(*part, is_wanted)),
        }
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
        let mut free = Vec::new();
        let mut contents = Contents::default();
        for part in node.parts() {
            let inner = self.contents(*part);
            free.extend(self.free(*part));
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
                atom.variables(&self.values, &mut free);
                if let Atom::Coloured(colour, _) = atom {
                    contents.colours = 1 << colour;
                }
            }
        }
        free.sort_unstable();
        free.dedup();
        (free.into(), contents)
    }

    /// A formula with an unknown truth value.
    pub(crate) fn unknown(&mut self, reason: impl Display) -> Formula {
        let reason = Refused::new(reason);
        let known = self.reasons.iter().position(|other| *other == reason);
        let number = known.unwrap_or_else(|| {
            self.reasons.push(reason);
            self.reasons.len() - 1
        });
        self.intern(Node::Unknown(number as u32))
    }

    pub(crate) fn reason(&self, number: u32) -> &Refused {
        &self.reasons[number as usize]
    }

    /// The constant formula with the value `truth`.
    pub(crate) fn is(truth: bool) -> Formula {
        if truth { Formula::TRUE } else { Formula::FALSE }
    }

    /// All of these, or any of them.
    pub(crate) fn join(
        &mut self,
        is_all: bool,
        parts: impl IntoIterator<Item = Formula>,
    ) -> Formula {
        let decisive = Self::is(!is_all);
        let neutral = Self::is(is_all);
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

    /// A quantifier over events. There may be no event, so `exists e. true` is not yet true.
    pub(crate) fn event(&mut self, events: Events, variable: LocalId, body: Formula) -> Formula {
        let neutral = Self::is(events != Events::Some);
        if body == neutral { neutral } else { self.intern(Node::Event(events, variable, body)) }
    }

    /// An atom with a truth value.
    pub(crate) fn literal(&mut self, atom: Atom, truth: bool) -> Formula {
        match atom {
            Atom::Equal(a, b) => self.equation(a, b, truth),
            Atom::Holds(Term::Constant(constant)) => {
                let holds = self.values.datum(constant).as_bool();
                Self::is(holds.expect("the type checker accepts only booleans") == truth)
            }
            Atom::Member { value, list: Term::Constant(list) }
                if let Some(elements) = self.values.parts(list) =>
            {
                let equations: Vec<Formula> = elements
                    .into_iter()
                    .map(|element| self.equation(value.clone(), element, truth))
                    .collect();
                self.join(!truth, equations)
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
                        let known = known.into_iter().map(|datum| self.values.constant(datum));
                        let known: Vec<Term> = known.map(Term::Constant).collect();
                        self.equations(&parts, &known, truth)
                    }
                    None => Self::is(!truth),
                }
            }
            (Term::Tuple(these), Term::Tuple(those)) if these.len() == those.len() => {
                self.equations(&these, &those, truth)
            }
            (Term::Record(_, parts), Term::Constant(known)) => match self.values.parts(known) {
                Some(known) => self.equations(&parts, &known, truth),
                None => Self::is(!truth),
            },
            (Term::Record(_, these), Term::Record(_, those)) => {
                self.equations(&these, &those, truth)
            }
            (Term::Built(constructor, args), Term::Constant(known)) => {
                match self.values.arguments(constructor, known) {
                    Some(known) => self.equations(&args, &known, truth),
                    None => Self::is(!truth),
                }
            }
            (Term::Built(a, these), Term::Built(b, those)) if a == b => {
                self.equations(&these, &those, truth)
            }
            // Two declarations of messages can have one header.
            (Term::Built(a, _), Term::Built(..)) if !matches!(a, Constructor::Message { .. }) => {
                Self::is(!truth)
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

    /// The formula that says that the body is true for some value, or for every value, outside
    /// `others`.
    ///
    /// Each value with which the variable is compared becomes an instance of its own. The
    /// quantifier over the remaining values then needs no comparisons with these values.
    pub(crate) fn value(
        &mut self,
        is_some: bool,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
    ) -> Formula {
        if !self.mentions(body, variable) {
            return self.without_variable(is_some, variable, others, body);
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

    /// A quantifier over values whose body cannot be taken apart.
    fn instances(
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
        self.compared(body, variable, &mut new);
        // Events can exclude some values of a small type, or bring them about one by one.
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
        let mut parts = vec![self.remainder(is_some, variable, [others, &new].concat(), body)];
        for value in new {
            parts.push(self.instance(is_some, variable, value, body));
        }
        let found = self.join(!is_some, parts);
        self.quantified.insert(key, found);
        found
    }

    /// The quantifier over some or every value outside `others`. `others` includes every value with
    /// which the body compares the variable.
    pub(crate) fn remainder(
        &mut self,
        is_some: bool,
        variable: LocalId,
        mut others: Vec<Constant>,
        body: Formula,
    ) -> Formula {
        others.sort_unstable();
        let is_other = |value: &Constant| others.binary_search(value).is_ok();
        if matches!(&self.variables[&variable].range, Range::Few(all) if all.iter().all(is_other)) {
            return Self::is(!is_some);
        }
        let body = self.map(body, variable, &mut |_, atom, truth| match atom {
            Atom::Equal(Term::Variable(_), Term::Constant(value)) if is_other(value) => {
                Some(Self::is(!truth))
            }
            _ => None,
        });
        match self.mentions(body, variable) {
            true => self.intern(Node::Value { is_some, variable, others: others.into(), body }),
            false => self.without_variable(is_some, variable, &others, body),
        }
    }

    /// The instance of a quantifier for a value, which counts only if the value belongs to the
    /// variable's type.
    pub(crate) fn instance(
        &mut self,
        is_some: bool,
        variable: LocalId,
        value: Constant,
        body: Formula,
    ) -> Formula {
        let instance = self.with(body, variable, value);
        let Range::Many { ty, span, .. } = self.variables[&variable].range else { return instance };
        match self.reference.has_value(ty, self.values.datum(value)) {
            Some(true) => instance,
            Some(false) => Self::is(!is_some),
            None => {
                let unknown = self.unknown(self.all_values_matter(ty, span));
                self.join(is_some, [unknown, instance])
            }
        }
    }

    /// A quantifier whose body does not mention its variable. It equals the body if the type has a
    /// value outside `others`.
    fn without_variable(
        &mut self,
        is_some: bool,
        variable: LocalId,
        others: &[Constant],
        body: Formula,
    ) -> Formula {
        match self.variables[&variable].range {
            Range::Many { ty, span, .. } if others.len() >= self.reference.size(ty) => {
                if self.reference.is_listable(ty) {
                    return Self::is(!is_some);
                }
                let unknown = self.unknown(self.all_values_matter(ty, span));
                self.join(is_some, [unknown, body])
            }
            Range::Many { .. } | Range::Few(_) => body,
        }
    }

    /// The reason for which a quantifier at a place is not decided.
    pub(crate) fn all_values_matter(&self, ty: TyId, span: Span) -> Refused {
        let ty = self.reference.hir().types.show(ty);
        let reason = format!("it depends on all values of the type `{ty}`: {BOUND_IT}");
        Refused::at(&self.reference, span, reason)
    }

    /// Adds the values with which a formula compares a variable. If it is compared with an inner
    /// variable, also adds the values that the inner quantifier excludes.
    fn compared(&self, formula: Formula, variable: LocalId, found: &mut Vec<Constant>) {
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
        node.parts().iter().for_each(|part| self.compared(*part, variable, found));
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
        let found = match &*self.node(formula).clone() {
            Node::Literal(atom, truth) => self.literal_with(atom, *truth, variable, value),
            _ => self.rebuilt(formula, &mut |formulas, part| formulas.with(part, variable, value)),
        };
        self.substituted.insert(key, found);
        found
    }

    /// An atom with a value for a variable.
    fn literal_with(
        &mut self,
        atom: &Atom,
        truth: bool,
        variable: LocalId,
        value: Constant,
    ) -> Formula {
        // An equation passes on a fresh value, with which nothing can be computed.
        if self.values.datum(value).is_fresh()
            && self.atom_computes_with(atom, variable)
            && let Range::Many { ty, span, .. } = self.variables[&variable].range
        {
            return self.unknown(self.all_values_matter(ty, span));
        }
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
            Atom::Member { value: element, list } => {
                let element = self.values.with_value(element, variable, value);
                let list = self.values.with_value(list, variable, value);
                element.and_then(|value| Ok(Atom::Member { value, list: list? }))
            }
            Atom::Holds(term) => self.values.with_value(term, variable, value).map(Atom::Holds),
            Atom::At(event, here) => {
                self.values.with_value(here, variable, value).map(|here| Atom::At(*event, here))
            }
            Atom::Before { first, second, here: Some(here) } => self
                .values
                .with_value(here, variable, value)
                .map(|here| Atom::Before { first: *first, second: *second, here: Some(here) }),
            Atom::Before { .. } | Atom::Coloured(..) | Atom::Same(..) => Ok(atom.clone()),
        };
        match atom {
            Ok(atom) => self.literal(atom, truth),
            Err(reason) => self.unknown(reason),
        }
    }

    /// A formula in which `change` has replaced each literal with a variable.
    pub(crate) fn map(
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
            _ => self.rebuilt(formula, &mut |formulas, part| formulas.map(part, variable, change)),
        }
    }

    /// A formula in which `change` has replaced each part.
    pub(crate) fn rebuilt(
        &mut self,
        formula: Formula,
        change: &mut dyn FnMut(&mut Self, Formula) -> Formula,
    ) -> Formula {
        let node = self.node(formula).clone();
        let parts: Vec<Formula> = node.parts().iter().map(|part| change(self, *part)).collect();
        match &*node {
            _ if parts == node.parts() => formula,
            Node::All(_) => self.join(true, parts),
            Node::Any(_) => self.join(false, parts),
            Node::Event(events, variable, _) => self.event(*events, *variable, parts[0]),
            Node::Value { is_some, variable, others, .. } => {
                self.value(*is_some, *variable, others, parts[0])
            }
            Node::False | Node::True | Node::Unknown(_) | Node::Literal(..) => formula,
        }
    }
}

impl Atom {
    /// Adds the variables for events and values.
    pub(crate) fn variables(&self, values: &Values, found: &mut Vec<LocalId>) {
        match self {
            Self::Observes { value, event, .. } => {
                value.variables(values, found);
                found.push(*event);
            }
            Self::Before { first, second, here } => {
                found.extend([*first, *second]);
                here.iter().for_each(|here| here.variables(values, found));
            }
            Self::Coloured(_, event) => found.push(*event),
            Self::Same(a, b) => found.extend([*a, *b]),
            Self::At(event, here) => {
                found.push(*event);
                here.variables(values, found);
            }
            Self::Equal(a, b) | Self::Member { value: a, list: b } => {
                a.variables(values, found);
                b.variables(values, found);
            }
            Self::Holds(term) => term.variables(values, found),
        }
    }
}
