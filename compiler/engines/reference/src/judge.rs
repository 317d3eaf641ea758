//! Checks the properties of a specification on a finished run (`properties.md` of the manual).
//!
//! A property is a statement about all runs. It is evaluated for one run, with the parameters of
//! that run, by the same equations as the run of the [reference evaluator](crate): a property
//! observes classes at the events of a [`Run`], each class in one pass over the history of a
//! location.
//!
//! - `property` has the statement of each kind of property, and `supposition` the hypotheses that
//!   all kinds share. `proposition` decides propositions, and `linearizable` decides the library's
//!   proposition of that name.
//! - `claims` lists the claims, with their names, kinds and texts.
//! - `false_part` finds the part of a violated claim that is false.
//! - `prefix` decides whether a violation in a cut run is final. Only a final violation counts.
//! - `range` determines the values over which a quantifier ranges. If the proposition itself bounds
//!   a variable, as `X observes n @ e => …` and `0 <= n /\ n < 9 => …` do, `candidates` finds its
//!   values, with `query`, `conditions` and `path`; `unknown` does so for a search.
//!   Otherwise the variable ranges over all events of the run, or over all values of a small type.
//!   For other types, only the values that occur in the run are tried, and the verdict says so.
//!   `related` finds the events that have values in common with known events, so that not all pairs
//!   are tried. `compared` finds the values of a variable that is only compared, and `call` lets
//!   `candidates` and `compared` look into the bodies of helpers.
//!
//! The work for each property is limited. A property that exceeds the limit is not evaluated.

mod call;
mod candidates;
mod claims;
mod compared;
mod conditions;
mod conflict;
mod false_part;
mod index;
mod linearizable;
mod path;
mod prefix;
mod property;
mod proposition;
mod query;
mod range;
mod refinement;
mod related;
mod supposition;
mod unknown;
mod verdict;

use std::collections::{BTreeMap, BTreeSet};
use std::ptr::from_ref;
use std::sync::{Arc, PoisonError};

use evc_base::Span;
use evc_hir::semantics::{linearizability, parameters, without_conclusion};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{DefId, Expr, ExprKind, LocalId, ParamId, Property, PropertyId};
use evc_runtime::{Fault, Header, Value};

use crate::equality::structure;
use crate::heard::{named_messages, uses_any};
use crate::meaning::{Bag, Env, Meaning, Part};
use crate::partial::Gap;
use crate::past::{Here, Past};
use crate::run::{Happened, Life, Run};
use crate::{Program, Reference, stack};

use claims::conclusion;
pub use conditions::Containment;
use false_part::Assignment;
pub use property::NodeValues;
use proposition::Truth;
pub(crate) use range::Occurring;
use related::Relations;
pub use unknown::{Demand, Unknown};
pub use verdict::{
    FalsePart, Obstacle, Place, Sample, Shown, Sighting, Supposition, Vacuity, Verdict, Violation,
};

/// How many expressions are evaluated for one property at most.
pub(crate) const WORK_MAX: u64 = 50_000_000;

/// The minimal cost of computing a class at an event.
const WORK_OF_CLASS: u64 = 20;

/// A property, guarantee or named proposition of a specification.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Claim {
    /// A declared property.
    Property(PropertyId),
    /// The proposition of a `guarantee`, by its index among the guarantees.
    Guarantee(u32),
    /// A definition of type `Prop` or `Bool`.
    Definition(DefId),
    /// A `refines`, by its index.
    Refinement(u32),
}

/// Why a name cannot be checked.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoClaim {
    /// Nothing has the name.
    #[error("there is no proposition or property `{name}`")]
    Unknown {
        /// The name.
        name: String,
        /// Similar names.
        known: Vec<String>,
    },
    /// The definition is not a proposition.
    #[error("`{name}` is not a proposition: its type is `{ty}`")]
    NoProposition {
        /// The name.
        name: String,
        /// Its type, as evml text.
        ty: String,
    },
}

/// The verdicts on the claims of a run.
pub struct Judged {
    /// One for each claim.
    pub verdicts: Vec<Verdict>,
    /// The number of expressions that were evaluated for them.
    pub work: u64,
}

/// How claims are judged.
#[derive(Clone, Copy)]
pub(crate) struct Effort {
    /// The maximum number of expressions per claim.
    pub(crate) work_max: u64,
    /// Whether quantifiers try all events one by one.
    pub(crate) tries_all: bool,
}

impl Effort {
    pub(crate) const USUAL: Self = Self { work_max: WORK_MAX, tries_all: false };
}

impl Reference {
    /// Checks some claims on a finished run.
    ///
    /// # Panics
    /// If a claim comes from another specification.
    pub fn judge(&self, run: &Run, claims: &[Claim]) -> Vec<Verdict> {
        self.judge_by(run, claims, Effort::USUAL).verdicts
    }

    /// The verdicts on some claims, with the work that they took.
    pub fn judge_measured(&self, run: &Run, claims: &[Claim]) -> Judged {
        self.judge_by(run, claims, Effort::USUAL)
    }

    pub(crate) fn judge_by(&self, run: &Run, claims: &[Claim], effort: Effort) -> Judged {
        // Claims that observe the same outputs share their events.
        let mut alike: BTreeMap<BTreeSet<Header>, Vec<Claim>> = BTreeMap::new();
        for claim in claims {
            let mut outputs = self.observed_headers(*claim);
            outputs.retain(|header| run.sends_outside(header));
            alike.entry(outputs).or_default().push(*claim);
        }
        let mut verdicts = BTreeMap::new();
        let mut work = 0;
        for (headers, claims) in alike {
            let outputs = (!headers.is_empty()).then(|| run.with_outputs(&headers));
            stack::ample(|| {
                let mut judge = Judge::new(self, outputs.as_ref().unwrap_or(run));
                judge.tries_all = effort.tries_all;
                for claim in claims {
                    stack::allow(effort.work_max);
                    verdicts.insert(claim, judge.claim(claim));
                    work += effort.work_max - stack::allowed();
                }
            });
        }
        let verdict = |claim| verdicts.get(claim).cloned().expect("every claim was judged");
        Judged { verdicts: claims.iter().map(verdict).collect(), work }
    }

    /// The headers of the outputs that a claim observes.
    pub fn observed_headers(&self, claim: Claim) -> BTreeSet<Header> {
        let hir = &self.program.hir;
        let messages = match claim {
            Claim::Property(id) => {
                let Property { with, body, assumptions, .. } = &hir[id];
                let with = with.iter().flat_map(|with| {
                    let condition = with.condition.iter().map(|(_, condition)| condition);
                    [&with.class].into_iter().chain(condition)
                });
                named_messages(hir, hir[id].classes().chain([body]).chain(with).chain(assumptions))
            }
            Claim::Guarantee(_) | Claim::Definition(_) => {
                named_messages(hir, self.assumptions(claim).iter().chain(self.proposition(claim)))
            }
            Claim::Refinement(at) => {
                named_messages(hir, self.refinement(at).steps.iter().map(|step| &step.class))
            }
        };
        messages.into_iter().map(|message| self.header(message).clone()).collect()
    }
}

/// Why a proposition cannot be decided.
#[derive(Clone, Debug)]
enum Trouble {
    Fault(Fault),
    Spent,
    Type(String),
    Functions,
    Unknown,
    Delayed,
    Open(Gap),
    Unfinished(u64),
    /// A global invariant reads a state that a location does not have.
    Unplaced(String),
}

impl From<Fault> for Trouble {
    fn from(fault: Fault) -> Self {
        if stack::is_spent() { Self::Spent } else { Self::Fault(fault) }
    }
}

impl From<Gap> for Trouble {
    fn from(gap: Gap) -> Self {
        Self::Open(gap)
    }
}

impl From<Trouble> for Obstacle {
    fn from(trouble: Trouble) -> Self {
        match trouble {
            Trouble::Fault(fault) => Self::Fault(fault),
            Trouble::Spent => Self::TooMuchWork,
            Trouble::Type(ty) => Self::Type(ty),
            Trouble::Functions => Self::Functions,
            Trouble::Unknown => Self::Unknown,
            Trouble::Delayed => Self::Delayed,
            Trouble::Open(gap) => Self::Open(gap),
            Trouble::Unfinished(pending) => Self::Unfinished(pending),
            Trouble::Unplaced(reason) => Self::Refined(reason),
        }
    }
}

type Decided<T = Truth> = Result<T, Trouble>;

/// The values of a class at the events of a life, up to the first fault.
#[derive(Debug, Default)]
struct Seen {
    bags: Vec<Bag>,
    fault: Option<Fault>,
}

/// Identifies a class expression with the values of its variables.
type ClassKey = (usize, Vec<Option<Value>>);

/// Whether an assumption is true, the samples on which that depends, and its violation.
type Assumed = (Truth, BTreeMap<String, usize>, Violation);

/// Decides a proposition that says nothing of events.
///
/// # Errors
/// If it cannot be decided.
pub(crate) fn without_events(
    reference: &Reference,
    expr: &Expr,
    env: &Env,
) -> Result<bool, Obstacle> {
    let run = Run::default();
    let mut judge = Judge::new(reference, &run);
    let truth = judge.truth(expr, env)?;
    if truth.certain { Ok(truth.holds) } else { Err(Obstacle::Sample(judge.sampled(truth))) }
}

/// Checks the claims of a specification on one run.
struct Judge<'a> {
    reference: &'a Reference,
    run: &'a Run,
    /// All events.
    events: Arc<[Meaning]>,
    /// The events of each life.
    pasts: Vec<Past>,
    /// The values of every requested class, by its number and the life.
    seen: BTreeMap<(u32, usize), Arc<Seen>>,
    /// The classes of expressions.
    classes: BTreeMap<ClassKey, Part>,
    /// The numbers of the classes that produce nothing at the events of an older version, each with
    /// whether its boot event is an exception.
    changed: BTreeMap<u32, bool>,
    /// The local variables in each class expression, by the expression's address.
    locals: BTreeMap<usize, Arc<[LocalId]>>,
    /// Indexes of events by common values.
    relations: Relations,
    /// Whether all events are tried, without using the indexes.
    tries_all: bool,
    /// The proposition of the current claim; for a property, its body.
    current: Option<&'a Expr>,
    /// The values that occur in the run, computed on first use.
    occurring: Option<Arc<Occurring>>,
    /// The types for which this claim was checked only for values that occur in the run.
    samples: BTreeMap<String, usize>,
    /// The variables of `forall` for which the last proposition was false.
    counterexample: Vec<(LocalId, Meaning)>,
    /// The calls for which the last `linearizable` was false.
    conflict: Violation,
    /// Whether a `linearizable` of this claim has observed an answer.
    has_answers: bool,
    /// The results of the assumptions.
    assumed: BTreeMap<DefId, Assumed>,
    /// Whether the run is an excerpt: only the values of the observed classes are known.
    is_excerpt: bool,
    /// The moment that a property is judged in, if nothing else of the run is known.
    states: Option<property::Moment>,
}

impl<'a> Judge<'a> {
    fn new(reference: &'a Reference, run: &'a Run) -> Self {
        let past = |life: &Life| {
            let past = Past::of(life.loc, life.received.clone());
            past.placed(life.is_outside).upgraded(life.takeover.clone())
        };
        let events = run.events().iter().enumerate();
        Self {
            reference,
            run,
            events: events.map(|(at, event)| Meaning::Event(at, event.loc)).collect(),
            pasts: run.lives().iter().map(past).collect(),
            seen: BTreeMap::new(),
            classes: BTreeMap::new(),
            changed: BTreeMap::new(),
            locals: BTreeMap::new(),
            relations: Relations::default(),
            tries_all: false,
            current: None,
            occurring: None,
            samples: BTreeMap::new(),
            counterexample: Vec::new(),
            conflict: Violation::default(),
            has_answers: false,
            assumed: BTreeMap::new(),
            is_excerpt: false,
            states: None,
        }
    }

    fn claim(&mut self, claim: Claim) -> Verdict {
        self.samples.clear();
        self.conflict = Violation::default();
        self.has_answers = false;
        let hir = &self.reference.program.hir;
        self.occurring = None;
        self.current = match claim {
            Claim::Property(id) => Some(&hir[id].body),
            _ => self.reference.proposition(claim),
        };
        let verdict = match claim {
            Claim::Property(id) => self.property(&hir[id]),
            Claim::Guarantee(_) | Claim::Definition(_) => {
                let expr =
                    self.reference.proposition(claim).expect("a claim of this specification");
                self.proposition(expr, self.reference.assumptions(claim))
            }
            Claim::Refinement(at) => self.refinement(self.reference.refinement(at)),
        };
        verdict.unwrap_or_else(|trouble| Verdict::NotEvaluated(trouble.into()))
    }

    /// A proposition, under the constraints of parameters and some assumptions.
    fn proposition(&mut self, expr: &Expr, assumptions: &[Expr]) -> Decided<Verdict> {
        for part in assumptions.iter().chain([expr]) {
            for id in self.depended(part).iter() {
                if let Some(vacuity) = self.constraint(*id)? {
                    return Ok(Verdict::Vacuous(vacuity));
                }
            }
        }
        let assumed = match self.all_assumed(assumptions)? {
            Ok(truth) => truth,
            Err(vacuity) => return Ok(Verdict::Vacuous(vacuity)),
        };
        let mut truth = self.truth(expr, &Env::default())?;
        // Only a violation depends on the truth of the assumptions.
        truth.certain &= truth.holds || assumed.certain;
        Ok(match truth {
            Truth { holds: true, .. } if self.is_vacuous(expr)? => {
                Verdict::Vacuous(Vacuity::Nothing(self.sampled(truth)))
            }
            Truth { holds: true, .. } => Verdict::Held(self.sampled(truth)),
            Truth { certain: false, .. } => {
                Verdict::NotEvaluated(Obstacle::Sample(self.sampled(truth)))
            }
            _ if self.is_final(false, expr, &Env::default())? => {
                let quantified = self.counterexample.clone();
                let mut violation = self.violation();
                let stated = match expr.kind {
                    ExprKind::Global(id, _) => &self.reference.hir()[id].body,
                    _ => expr,
                };
                let assignment = Assignment { quantified, ..Assignment::default() };
                self.add_false_part(&mut violation, stated, conclusion(stated), assignment);
                Verdict::Violated(violation)
            }
            _ => Verdict::NotEvaluated(Obstacle::Unfinished(self.run.pending())),
        })
    }

    /// Whether a proposition says nothing of the run: it is even true with `false` as conclusion.
    /// If that check takes too much work, or needs values that do not occur, the proposition does
    /// not count as vacuous.
    fn is_vacuous(&mut self, expr: &Expr) -> Decided<bool> {
        let Program { hir, hypotheses, .. } = &*self.reference.program;
        if linearizability(hir, expr).is_some() {
            return Ok(!self.has_answers);
        }
        let mut known = hypotheses.lock().unwrap_or_else(PoisonError::into_inner);
        let bare = known
            .entry(from_ref(expr).addr())
            .or_insert_with(|| Arc::new(without_conclusion(hir, expr)))
            .clone();
        drop(known);
        let samples = self.samples.clone();
        let truth = self.truth(&bare, &Env::default());
        self.samples = samples;
        match truth {
            Err(Trouble::Spent | Trouble::Type(_) | Trouble::Open(_)) => Ok(false),
            truth => Ok(truth?.holds),
        }
    }

    /// The parameters that a proposition depends on.
    fn depended(&self, expr: &Expr) -> Arc<[ParamId]> {
        let Program { hir, depended, .. } = &*self.reference.program;
        let mut known = depended.lock().unwrap_or_else(PoisonError::into_inner);
        let entry = known.entry(std::ptr::from_ref(expr).addr());
        entry.or_insert_with(|| parameters(hir, [expr]).into()).clone()
    }

    /// The samples on which a result depends.
    fn sampled(&self, truth: Truth) -> Vec<Sample> {
        let samples = self.samples.iter().filter(|_| !truth.certain);
        samples.map(|(ty, values)| Sample { ty: ty.clone(), values: *values }).collect()
    }

    /// The violation of the last proposition.
    fn violation(&mut self) -> Violation {
        let mut violation = std::mem::take(&mut self.conflict);
        let variables = std::mem::take(&mut self.counterexample);
        violation.variables.extend(variables.iter().map(|(id, value)| self.variable(*id, value)));
        violation
    }

    fn variable(&self, id: LocalId, value: &Meaning) -> (String, Shown) {
        let local = &self.reference.program.hir[id];
        (local.name.to_string(), self.shown(value, local.scheme.ty, local.span))
    }

    /// A value of that type, for display. `span` is the place where the claim names it.
    fn shown(&self, value: &Meaning, ty: TyId, span: Span) -> Shown {
        match value {
            Meaning::Event(at, _) => Shown::Event(self.place(*at)),
            value => self.reference.leave(value, ty, span).map_or(Shown::Opaque, Shown::Value),
        }
    }

    /// A value that a class has at an event.
    fn sighting(&self, at: usize, name: &str, value: &Meaning, class: &Expr) -> Sighting {
        let ty = match self.reference.program.hir.types.view(class.ty) {
            View::Con(Con::Class, [element]) => *element,
            _ => class.ty,
        };
        let event = self.place(at);
        let value = self.shown(value, ty, class.span);
        Sighting { event, name: name.to_owned(), value }
    }

    fn place(&self, at: usize) -> Place {
        let happened = self.run.event(at);
        let Happened { event, step, loc, send, .. } = *happened;
        Place { event, step, loc, send }
    }

    /// The class of an expression: the same one for equal values of its variables.
    fn class(&mut self, expr: &Expr, env: &Env) -> Decided<Part> {
        let address = from_ref(expr).addr();
        let locals = self.locals.entry(address).or_insert_with(|| path::locals(expr)).clone();
        let mut values = Vec::new();
        for id in &*locals {
            let value = env.get(*id);
            match value.as_ref().map(structure) {
                // If the values cannot be compared, a new class is created each time.
                Some(None) => return self.new_class(expr, env),
                value => values.push(value.flatten()),
            }
        }
        let key = (address, values);
        if let Some(class) = self.classes.get(&key) {
            return Ok(class.clone());
        }
        let class = self.new_class(expr, env)?;
        self.classes.insert(key, class.clone());
        Ok(class)
    }

    fn new_class(&mut self, expr: &Expr, env: &Env) -> Decided<Part> {
        let class = self.reference.eval_class(expr, env)?;
        let changed = self.run.changed();
        if !changed.is_empty() && uses_any(self.reference, expr, env, changed) {
            self.changed.insert(class.id, uses_any(self.reference, expr, env, &self.run.altered));
        }
        Ok(class)
    }

    /// `X(e)`
    fn observed(&mut self, class: &Part, at: usize) -> Decided<Bag> {
        stack::spend(1);
        if stack::is_spent() {
            return Err(Trouble::Spent);
        }
        let happened = self.run.event(at);
        let seen = self.history(class, happened.life)?;
        match (seen.bags.get(happened.place), &seen.fault) {
            (Some(bag), _) => Ok(bag.clone()),
            (None, Some(fault)) => Err(fault.clone().into()),
            (None, None) => Ok([].into()),
        }
    }

    /// Drops the stored values of a class, to free memory.
    fn forget(&mut self, class: &Part) {
        for life in 0..self.run.lives().len() {
            self.seen.remove(&(class.id, life));
        }
    }

    /// The values of a class in a life. No equation refers to more than the preceding event, so one
    /// pass computes them all.
    fn history(&mut self, class: &Part, life: usize) -> Decided<Arc<Seen>> {
        let key = (class.id, life);
        if let Some(seen) = self.seen.get(&key) {
            return Ok(seen.clone());
        }
        if self.is_excerpt {
            return Err(Trouble::Unknown);
        }
        let mut seen = Seen::default();
        if let Some(past) = self.pasts.get_mut(life) {
            for header in self.run.unordered_outputs(past.loc).into_iter().flatten() {
                if self.reference.remembers(class, past.loc, header)? {
                    return Err(Gap::Time.into());
                }
            }
            past.forget();
            let order = past.order();
            let count = past.len();
            let first = match &past.takeover {
                _ if past.is_outside || !self.changed.contains_key(&class.id) => 0,
                takeover => takeover.as_ref().map_or(count, |takeover| takeover.place),
            };
            let mut received = self.run.lives().get(life).into_iter().flat_map(|it| &it.received);
            let counts_boot = self.changed.get(&class.id) == Some(&true)
                && received.next().is_some_and(|msg| msg.header == Header::boot());
            let silent = usize::from(counts_boot)..first;
            let mut here = Here { reference: self.reference, past };
            for e in 0..count {
                stack::spend(WORK_OF_CLASS);
                match here.class(class, &order, e) {
                    _ if stack::is_spent() => return Err(Trouble::Spent),
                    Ok(_) if silent.contains(&e) => seen.bags.push([].into()),
                    Ok(bag) => seen.bags.push(bag),
                    Err(fault) => {
                        seen.fault = Some(fault);
                        break;
                    }
                }
            }
        }
        let seen = Arc::new(seen);
        self.seen.insert(key, seen.clone());
        Ok(seen)
    }
}
