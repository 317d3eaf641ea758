//! Joins: the [rules](crate::rule) of a violation, evaluated along single runs.
//!
//! A *fact* is a value that a class has produced in the run. Each new fact is joined with the
//! earlier facts, as in the semi-naive evaluation of Datalog (F. Bancilhon, 1986). Residuals give
//! the same verdicts, but need a new formula for each new pair of values. That suits an exhaustive
//! search, in which values recur, but not long runs.

use std::sync::Arc;

use evc_hir::LocalId;
use evc_reference::Output;
use evc_reference::datum::Datum;
use evc_runtime::{Loc, Value};

use crate::automaton::Automaton;
use crate::decision::{Samples, Truth};
use crate::formula::{Atom, Formula, Formulas, Node, Range};
use crate::range::Moment;
use crate::refused::Refused;
use crate::rule::{Premise, Rule};
use crate::step::{Observed, Seen};
use crate::term::{Code, Constant, Table, Term};

/// Values of variables.
type Bindings = Vec<(LocalId, Constant)>;

/// A premise that a fact matches.
struct Match {
    rule: usize,
    premise: usize,
    bindings: Arc<Bindings>,
}

/// An observation that gives rise to facts.
#[derive(PartialEq, Eq, Hash)]
enum Origin {
    /// A value of the class with this index, with its location if some rule needs locations.
    Value(usize, Value, Option<Loc>),
    Output(Output),
}

/// The premises that one observation matches.
struct Facts {
    matches: Arc<[Match]>,
    /// The number of the last run in which the observation occurred.
    run: u64,
}

/// The effect of a step on a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    /// There is no new fact.
    Nothing,
    /// There are new facts, and no rule holds.
    Facts,
    /// A rule holds, so the run violates the claim.
    Violation,
}

/// Evaluates the rules of a claim on one run after another.
pub struct Joins {
    /// The classes that the claim observes.
    pub observed: Arc<[Observed]>,
    /// The types for which conditions have tried only some values.
    pub samples: Samples,
    formulas: Formulas,
    rules: Arc<[Rule]>,
    has_places: bool,
    /// The number of the current run.
    run: u64,
    /// For each rule and premise, the matches of the current run.
    matched: Vec<Vec<Vec<Arc<Bindings>>>>,
    facts: Table<Origin, Facts>,
    /// A cache of the values of expressions, keyed by the expression and the values of its
    /// variables.
    computed: Table<Code, Table<Bindings, Constant>>,
    /// A buffer for the values of the variables of an expression.
    arguments: Bindings,
}

impl Joins {
    /// Creates the joins for the violation that `automaton` accepts. Returns `None` if it cannot be
    /// written as rules.
    pub fn new(automaton: &Automaton) -> Option<Self> {
        let rules = automaton.formulas.to_rules(automaton.formula)?;
        let mut premises = rules.iter().flat_map(|rule| &rule.premises);
        Some(Self {
            observed: automaton.observed.clone(),
            samples: Samples::new(),
            formulas: automaton.formulas.clone(),
            has_places: premises.any(|premise| !premise.places.is_empty()),
            run: 0,
            matched: rules.iter().map(|rule| vec![Vec::new(); rule.premises.len()]).collect(),
            rules: rules.into(),
            facts: Table::default(),
            computed: Table::default(),
            arguments: Bindings::new(),
        })
    }

    /// Begins a new run, forgetting the matches of the previous run.
    pub fn begin_run(&mut self) {
        self.run += 1;
        self.matched.iter_mut().flatten().for_each(Vec::clear);
    }

    /// Adds the facts of the step `seen`, and reports whether they violate the claim. `last` is an
    /// earlier step of the run at the same location; values that it already had are skipped.
    ///
    /// # Errors
    /// If a value or a condition cannot be evaluated.
    pub fn observe_step(&mut self, seen: &Seen, last: Option<&Seen>) -> Result<Effect, Refused> {
        let place = self.has_places.then_some(seen.loc);
        let mut effect = Effect::Nothing;
        for (class, values) in seen.values.iter().enumerate() {
            let known = last.map_or(&[][..], |last| &last.values[class]);
            for (_, value) in values.iter().enumerate().filter(|it| known.get(it.0) != Some(it.1)) {
                effect = effect
                    .max(self.add_facts(Origin::Value(class, value.clone(), place), seen.loc)?);
            }
        }
        for output in &seen.outputs {
            effect = effect.max(self.add_facts(Origin::Output(output.clone()), seen.loc)?);
        }
        Ok(effect)
    }

    /// Adds the facts of `origin`, observed in a step at `loc`, and joins them with the earlier
    /// facts. Does nothing if the run has them already.
    fn add_facts(&mut self, origin: Origin, loc: Loc) -> Result<Effect, Refused> {
        let matches = match self.facts.get_mut(&origin) {
            Some(facts) if facts.run == self.run => return Ok(Effect::Nothing),
            Some(facts) => {
                facts.run = self.run;
                facts.matches.clone()
            }
            None => {
                let matches: Arc<[Match]> = self.matching_premises(&origin, loc)?.into();
                self.facts.insert(origin, Facts { matches: matches.clone(), run: self.run });
                matches
            }
        };
        let mut effect = Effect::Nothing;
        for found @ Match { rule, premise, bindings } in matches.iter() {
            let known = &mut self.matched[*rule][*premise];
            if known.iter().rev().any(|other| other == bindings) {
                continue;
            }
            known.push(bindings.clone());
            effect = Effect::Facts;
            if self.join_premises(found, 0, &mut Bindings::clone(bindings))? {
                return Ok(Effect::Violation);
            }
        }
        Ok(effect)
    }

    /// Returns the premises that the facts of `origin` match, with the bindings of each match.
    fn matching_premises(&mut self, origin: &Origin, loc: Loc) -> Result<Vec<Match>, Refused> {
        let mut seen = Seen { loc, values: vec![Vec::new(); self.observed.len()], outputs: vec![] };
        match origin {
            Origin::Value(class, value, _) => seen.values[*class].push(value.clone()),
            Origin::Output(output) => seen.outputs.push(output.clone()),
        }
        let mut found = Vec::new();
        let rules = self.rules.clone();
        for event in seen.events(&self.formulas.reference, &self.observed)? {
            let place = Datum::loc(event.loc);
            for (rule, own) in rules.iter().enumerate() {
                for (premise, pattern) in own.premises.iter().enumerate() {
                    for value in &event.values[pattern.class as usize] {
                        let bindings =
                            self.match_premise(own, pattern, value, &place).map(Arc::new);
                        found.extend(bindings.map(|bindings| Match { rule, premise, bindings }));
                    }
                }
            }
        }
        Ok(found)
    }

    /// Matches `value`, observed at the location `place`, against `premise`. Returns the bindings
    /// of its variables, or `None` if it does not match.
    fn match_premise(
        &mut self,
        rule: &Rule,
        premise: &Premise,
        value: &Datum,
        place: &Datum,
    ) -> Option<Bindings> {
        let mut bindings = Bindings::new();
        self.match_pattern(rule, &premise.value, value, &mut bindings)?;
        premise
            .places
            .iter()
            .try_for_each(|it| self.match_pattern(rule, it, place, &mut bindings))?;
        Some(bindings)
    }

    /// Matches `value` against `pattern`, a term of `rule`, and adds the values of its variables to
    /// `bindings`. Returns `None` if it does not match.
    fn match_pattern(
        &mut self,
        rule: &Rule,
        pattern: &Term,
        value: &Datum,
        bindings: &mut Bindings,
    ) -> Option<()> {
        let Formulas { variables, reference, values, .. } = &mut self.formulas;
        let (patterns, parts) = match pattern {
            Term::Constant(own) => {
                return (*own == values.intern_constant(value.clone())).then_some(());
            }
            // In an observation, `()` replaces each field that the claim does not read.
            Term::Variable(variable)
                if rule.unread.contains(variable) && *value == Datum::unit() =>
            {
                return Some(());
            }
            Term::Variable(variable) => {
                let is_in_range = match &variables[variable].range {
                    Range::Few(all) => all.contains(&values.intern_constant(value.clone())),
                    Range::Many { ty, .. } => reference.has_value(*ty, value) != Some(false),
                };
                if !is_in_range || rule.unread.contains(variable) {
                    return is_in_range.then_some(());
                }
                let value = values.intern_constant(value.clone());
                let excludes =
                    |(other, all): &(_, Box<[_]>)| other == variable && all.contains(&value);
                (!rule.variables.iter().any(excludes)).then_some(())?;
                return merge_bindings(bindings, &[(*variable, value)]);
            }
            Term::Tuple(patterns) => (patterns, value.components(patterns.len())?),
            Term::Record(_, patterns) => (patterns, value.parts()?),
            Term::Built(constructor, args) => (args, reference.deconstruct(*constructor, value)?),
            Term::Computed(..) => panic!("the premises of rules compute nothing"),
        };
        let mut both = patterns.iter().zip(&parts);
        both.try_for_each(|(pattern, part)| self.match_pattern(rule, pattern, part, bindings))
    }

    /// Returns whether the rule of the match `new` holds for some choice of earlier matches, for
    /// the premises from the index `premise` on. `bindings` holds the values chosen so far.
    fn join_premises(
        &mut self,
        new: &Match,
        premise: usize,
        bindings: &mut Bindings,
    ) -> Result<bool, Refused> {
        let Some(count) = self.matched[new.rule].get(premise).map(Vec::len) else {
            let rules = self.rules.clone();
            return match self.evaluate_conditions(false, &rules[new.rule].conditions, bindings) {
                Truth::Unknown(reason) => Err(reason),
                truth => Ok(truth == Truth::True),
            };
        };
        if premise == new.premise {
            return self.join_premises(new, premise + 1, bindings);
        }
        let known = bindings.len();
        for at in 0..count {
            let fits = merge_bindings(bindings, &self.matched[new.rule][premise][at]).is_some();
            if fits && self.join_premises(new, premise + 1, bindings)? {
                return Ok(true);
            }
            bindings.truncate(known);
        }
        Ok(false)
    }

    /// Evaluates the disjunction of the conditions `parts` if `is_any` is set, and otherwise their
    /// conjunction.
    fn evaluate_conditions(
        &mut self,
        is_any: bool,
        parts: &[Formula],
        bindings: &Bindings,
    ) -> Truth {
        let mut found = Truth::from_bool(!is_any);
        for part in parts {
            match self.evaluate_condition(*part, bindings) {
                truth if truth == Truth::from_bool(is_any) => return truth,
                unknown @ Truth::Unknown(_) => found = unknown,
                _ => {}
            }
        }
        found
    }

    /// Evaluates `condition` under `bindings`.
    fn evaluate_condition(&mut self, condition: Formula, bindings: &Bindings) -> Truth {
        let known = match &*self.formulas.node(condition).clone() {
            Node::All(parts) => return self.evaluate_conditions(false, parts, bindings),
            Node::Any(parts) => return self.evaluate_conditions(true, parts, bindings),
            Node::Literal(Atom::Equal(a, b), truth) => self
                .evaluate_term(a, bindings)
                .zip(self.evaluate_term(b, bindings))
                .map(|(a, b)| (a == b) == *truth),
            Node::Literal(Atom::Holds(term), truth) => {
                let value = self.evaluate_term(term, bindings);
                value.map(|value| self.formulas.values.datum(value).as_bool() == Some(*truth))
            }
            _ => None,
        };
        known.map(Truth::from_bool).unwrap_or_else(|| {
            let with = |formula, (variable, value): &_| {
                self.formulas.substitute(formula, *variable, *value)
            };
            let closed = bindings.iter().fold(condition, with);
            self.formulas.decide(closed, Moment::Now, &mut self.samples)
        })
    }

    /// Evaluates a constant, a variable or an expression under `bindings`. Returns `None` for any
    /// other term, or if there is no value.
    fn evaluate_term(&mut self, term: &Term, bindings: &Bindings) -> Option<Constant> {
        let values = &mut self.formulas.values;
        match term {
            Term::Constant(value) => Some(*value),
            Term::Variable(variable) => lookup_binding(bindings, *variable),
            Term::Computed(code, given) => {
                let all = &mut self.arguments;
                all.clear();
                for variable in values.variables_of(*code) {
                    all.push((
                        *variable,
                        lookup_binding(given, *variable).or(lookup_binding(bindings, *variable))?,
                    ));
                }
                let known = self.computed.entry(*code).or_default();
                if let Some(value) = known.get(all) {
                    return Some(*value);
                }
                let Ok(Term::Constant(value)) = values.computed_term(*code, all[..].into()) else {
                    return None;
                };
                Some(*known.entry(all.clone()).or_insert(value))
            }
            Term::Tuple(_) | Term::Record(..) | Term::Built(..) => None,
        }
    }
}

/// Returns the value of `variable` in `bindings`, if it has one.
fn lookup_binding(bindings: &[(LocalId, Constant)], variable: LocalId) -> Option<Constant> {
    bindings.iter().find(|(other, _)| *other == variable).map(|(_, value)| *value)
}

/// Adds the bindings `more` to `bindings`. Returns `None` if they give a variable a conflicting
/// value.
fn merge_bindings(bindings: &mut Bindings, more: &[(LocalId, Constant)]) -> Option<()> {
    for (variable, value) in more {
        match lookup_binding(bindings, *variable) {
            Some(known) if known != *value => return None,
            Some(_) => {}
            None => bindings.push((*variable, *value)),
        }
    }
    Some(())
}
