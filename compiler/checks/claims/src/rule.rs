//! Rules: violations that only need some values to be observed, at any events in any order.
//!
//! Most invariants of protocols have this form: "if one node decides `a` and another decides `b`,
//! then `a = b`". Their violation is a conjunctive query, as in Datalog. Each *premise* matches a
//! value of a class at some event, and the *conditions* refer only to the matched values.

use evc_hir::LocalId;

use crate::formula::{Atom, Events, Formula, Formulas, Node};
use crate::term::{Constant, Term};

/// The maximum number of rules for one violation.
const RULES_MAX: usize = 64;

/// A pattern for a value that a class produces at some event.
#[derive(Clone)]
pub(crate) struct Premise {
    pub(crate) event: LocalId,
    pub(crate) class: u32,
    pub(crate) value: Term,
    /// The patterns for the location of the event.
    pub(crate) places: Vec<Term>,
}

/// One way to violate a claim.
#[derive(Clone, Default)]
pub(crate) struct Rule {
    /// One premise for each event.
    pub(crate) premises: Vec<Premise>,
    /// The conditions on the matched values. They mention no events.
    pub(crate) conditions: Vec<Formula>,
    /// The value variables, each with the values that it must not take. Each variable occurs in a
    /// premise.
    pub(crate) variables: Vec<(LocalId, Box<[Constant]>)>,
    /// The variables whose values matter only to the premise that matches them.
    pub(crate) unread: Vec<LocalId>,
    events: Vec<LocalId>,
    /// The patterns for the locations of events, until they are moved into their premises.
    places: Vec<(LocalId, Term)>,
}

impl Formulas {
    /// Translates `violation` into rules, so that it holds exactly if one of the rules does.
    /// Returns `None` if it has no such form.
    pub(crate) fn to_rules(&self, violation: Formula) -> Option<Vec<Rule>> {
        self.disjunctive_normal_form(violation)?
            .into_iter()
            .map(|rule| self.complete_rule(rule))
            .collect()
    }

    /// Converts `formula` to disjunctive normal form with leading existential quantifiers, as one
    /// unfinished rule for each disjunct. Returns `None` if rules cannot express it, or if there
    /// are too many.
    fn disjunctive_normal_form(&self, formula: Formula) -> Option<Vec<Rule>> {
        let is_of_event = |atom: &Atom, _| {
            !matches!(atom, Atom::Equal(..) | Atom::Member { .. } | Atom::Holds(_))
        };
        let contents = self.contents(formula);
        let mut rule = Rule::default();
        match &**self.node(formula) {
            _ if !(contents.some || contents.every || self.has_atom(formula, &is_of_event)) => {
                rule.conditions.push(formula);
            }
            Node::Any(parts) => {
                let parts = parts.iter().map(|part| self.disjunctive_normal_form(*part));
                return Some(parts.collect::<Option<Vec<_>>>()?.concat());
            }
            Node::All(parts) => {
                let add = |rules: Vec<Rule>, part: &Formula| {
                    conjoin_rules(&rules, &self.disjunctive_normal_form(*part)?)
                };
                return parts.iter().try_fold(vec![rule], add);
            }
            Node::Event(Events::Some, event, body) => {
                rule.events.push(*event);
                return conjoin_rules(&[rule], &self.disjunctive_normal_form(*body)?);
            }
            Node::Value { is_some: true, variable, others, body } => {
                rule.variables.push((*variable, others.clone()));
                return conjoin_rules(&[rule], &self.disjunctive_normal_form(*body)?);
            }
            Node::Literal(Atom::Observes { class, value, event }, true) => {
                let value = value.clone();
                rule.premises.push(Premise { event: *event, class: *class, value, places: vec![] });
            }
            Node::Literal(Atom::At(event, place), true) => {
                rule.places.push((*event, place.clone()))
            }
            _ => return None,
        }
        Some(vec![rule])
    }

    /// Moves the locations of `rule` into its premises, and finds its unread variables. Returns
    /// `None` unless the premises determine all its events and values.
    fn complete_rule(&self, mut rule: Rule) -> Option<Rule> {
        for (event, place) in std::mem::take(&mut rule.places) {
            rule.premises.iter_mut().find(|premise| premise.event == event)?.places.push(place);
        }
        let mut bound = Vec::new();
        for premise in &rule.premises {
            for pattern in premise.places.iter().chain([&premise.value]) {
                is_pattern(pattern).then(|| pattern.collect_variables(&self.values, &mut bound))?;
            }
        }
        // Instances of one quantifier have the same variable, so a rule cannot distinguish them.
        let has_one_premise = |event: &LocalId| {
            rule.premises.iter().filter(|premise| premise.event == *event).count() == 1
                && rule.events.iter().filter(|other| *other == event).count() == 1
        };
        let is_matched = |(variable, _): &(LocalId, _)| {
            bound.contains(variable)
                && rule.variables.iter().filter(|(other, _)| other == variable).count() == 1
        };
        let is_rule = !rule.events.is_empty()
            && rule.events.iter().all(has_one_premise)
            && rule.variables.iter().all(is_matched);
        let is_unread = |(variable, others): &&(LocalId, Box<[Constant]>)| {
            others.is_empty()
                && bound.iter().filter(|other| *other == variable).count() == 1
                && !rule.conditions.iter().any(|condition| self.mentions(*condition, *variable))
        };
        let unread = rule.variables.iter().filter(is_unread).map(|(it, _)| *it).collect();
        is_rule.then_some(Rule { unread, ..rule })
    }
}

/// Returns the conjunction of each rule in `first` with each rule in `second`, or `None` if there
/// are too many.
fn conjoin_rules(first: &[Rule], second: &[Rule]) -> Option<Vec<Rule>> {
    let both = |one: &Rule, other: &Rule| Rule {
        premises: [&one.premises[..], &other.premises].concat(),
        conditions: [&one.conditions[..], &other.conditions].concat(),
        variables: [&one.variables[..], &other.variables].concat(),
        unread: Vec::new(),
        events: [&one.events[..], &other.events].concat(),
        places: [&one.places[..], &other.places].concat(),
    };
    let all = first.iter().flat_map(|one| second.iter().map(move |other| both(one, other)));
    (first.len() * second.len() <= RULES_MAX).then(|| all.collect())
}

/// Returns whether `term` can be matched against a value: it contains no computed expression.
fn is_pattern(term: &Term) -> bool {
    match term {
        Term::Constant(_) | Term::Variable(_) => true,
        Term::Tuple(parts) | Term::Record(_, parts) | Term::Built(_, parts) => {
            parts.iter().all(is_pattern)
        }
        Term::Computed(..) => false,
    }
}
