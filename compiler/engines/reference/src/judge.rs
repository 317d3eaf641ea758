//! Checks the properties of a specification on a finished run (`properties.md` of the manual).
//!
//! A property is a statement about all runs. It is evaluated for one run, with the parameters of
//! that run, by the same equations as the run of the [reference evaluator](crate): a property
//! observes classes at the events of a [`Run`], each class in one pass over the history of a
//! location.
//!
//! - `property` defines what each kind of property means, and `supposition` checks the hypotheses
//!   that all kinds share. `proposition` decides propositions, and `linearizable` decides the
//!   library's proposition of that name.
//! - `claims` lists the claims, with their names, kinds and texts.
//! - `false_part` finds the part of a violated claim that is false.
//! - `prefix` decides whether a violation in a truncated run is final, that is, whether it remains
//!   however the run continues. Only a final violation counts.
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
use evc_hir::semantics::{linearizable_arguments, parameters_used_by, without_conclusion};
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
    FalsePart, Obstacle, POSSIBLE_RESULTS, Place, Sample, Shown, Sighting, Supposition, Vacuity,
    Verdict, Violation, describe_possible_results,
};

/// The maximum number of expressions that are evaluated for one property.
pub(crate) const WORK_MAX: u64 = 50_000_000;

/// The minimum cost of computing a class at one event, counted in evaluated expressions.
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
    /// One verdict for each claim.
    pub verdicts: Vec<Verdict>,
    /// The number of expressions that were evaluated for all claims.
    pub work: u64,
}

/// The work limit and the strategy for judging claims.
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
        self.judge_with_effort(run, claims, Effort::USUAL).verdicts
    }

    /// Checks `claims` on a finished `run`, and also returns the work that this took.
    pub fn judge_measured(&self, run: &Run, claims: &[Claim]) -> Judged {
        self.judge_with_effort(run, claims, Effort::USUAL)
    }

    /// Checks `claims` on a finished `run`, with the work limit and the strategy of `effort`.
    pub(crate) fn judge_with_effort(&self, run: &Run, claims: &[Claim], effort: Effort) -> Judged {
        // Group the claims by the outputs that they observe, so that each group shares one set of
        // output events.
        let mut alike: BTreeMap<BTreeSet<Header>, Vec<Claim>> = BTreeMap::new();
        for claim in claims {
            let mut outputs = self.observed_headers(*claim);
            outputs.retain(|header| run.has_output_with(header));
            alike.entry(outputs).or_default().push(*claim);
        }
        let mut verdicts = BTreeMap::new();
        let mut work = 0;
        for (headers, claims) in alike {
            let outputs = (!headers.is_empty()).then(|| run.with_outputs(&headers));
            stack::with_large_stack(|| {
                let mut judge = Judge::new(self, outputs.as_ref().unwrap_or(run));
                judge.tries_all = effort.tries_all;
                for claim in claims {
                    stack::set_work_limit(effort.work_max);
                    verdicts.insert(claim, judge.judge_claim(claim));
                    work += effort.work_max - stack::remaining_work();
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
        if stack::is_out_of_work() { Self::Spent } else { Self::Fault(fault) }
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

/// The values of a class at each event of one life of a location, up to the first run-time error.
#[derive(Debug, Default)]
struct Seen {
    bags: Vec<Bag>,
    fault: Option<Fault>,
}

/// Identifies a class expression with the values of its variables.
type ClassKey = (usize, Vec<Option<Value>>);

/// The result of checking an assumption: its truth value, the samples that this depends on, and its
/// violation.
type Assumed = (Truth, BTreeMap<String, usize>, Violation);

/// Decides the proposition `expr`, which does not refer to events.
///
/// # Errors
/// If it cannot be decided.
pub(crate) fn decide_without_events(
    reference: &Reference,
    expr: &Expr,
    env: &Env,
) -> Result<bool, Obstacle> {
    let run = Run::default();
    let mut judge = Judge::new(reference, &run);
    let truth = judge.truth_value(expr, env)?;
    if truth.certain {
        Ok(truth.holds)
    } else {
        Err(Obstacle::Sample(judge.relevant_samples(truth)))
    }
}

/// Checks the claims of a specification on one run.
struct Judge<'a> {
    reference: &'a Reference,
    run: &'a Run,
    /// All events.
    events: Arc<[Meaning]>,
    /// The event history of each life of a location.
    pasts: Vec<Past>,
    /// The cached values of each requested class, by class ID and index of the life.
    seen: BTreeMap<(u32, usize), Arc<Seen>>,
    /// The cached class of each class expression.
    classes: BTreeMap<ClassKey, Part>,
    /// The IDs of the classes that an upgrade has changed, which produce nothing at the events of
    /// an older version. The flag says whether the boot event is an exception.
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
    /// The values of the `forall` variables for which the last proposition was false.
    counterexample: Vec<(LocalId, Meaning)>,
    /// The calls for which the last `linearizable` was false.
    conflict: Violation,
    /// Whether a `linearizable` of this claim has observed an answer.
    has_answers: bool,
    /// The results of the assumptions.
    assumed: BTreeMap<DefId, Assumed>,
    /// Whether the run is an excerpt: only the values of the observed classes are known.
    is_excerpt: bool,
    /// The global state in which a property is judged, if nothing else of the run is known.
    states: Option<property::Moment>,
}

impl<'a> Judge<'a> {
    fn new(reference: &'a Reference, run: &'a Run) -> Self {
        let past = |life: &Life| {
            let past = Past::with_events(life.loc, life.received.clone());
            past.with_outside(life.is_outside).with_takeover(life.takeover.clone())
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

    /// Returns the verdict on `claim`, after clearing what was recorded for the previous claim.
    fn judge_claim(&mut self, claim: Claim) -> Verdict {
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
            Claim::Property(id) => self.judge_property(&hir[id]),
            Claim::Guarantee(_) | Claim::Definition(_) => {
                let expr =
                    self.reference.proposition(claim).expect("a claim of this specification");
                self.judge_proposition(expr, self.reference.assumptions(claim))
            }
            Claim::Refinement(at) => self.judge_refinement(self.reference.refinement(at)),
        };
        verdict.unwrap_or_else(|trouble| Verdict::NotEvaluated(trouble.into()))
    }

    /// Returns the verdict on the proposition `expr`. The verdict is vacuous if one of
    /// `assumptions`, or a constraint on a parameter, does not hold.
    fn judge_proposition(&mut self, expr: &Expr, assumptions: &[Expr]) -> Decided<Verdict> {
        for part in assumptions.iter().chain([expr]) {
            for id in self.parameter_dependencies(part).iter() {
                if let Some(vacuity) = self.check_constraint(*id)? {
                    return Ok(Verdict::Vacuous(vacuity));
                }
            }
        }
        let assumed = match self.check_assumptions(assumptions)? {
            Ok(truth) => truth,
            Err(vacuity) => return Ok(Verdict::Vacuous(vacuity)),
        };
        let mut truth = self.truth_value(expr, &Env::default())?;
        // Only a violation depends on the truth of the assumptions.
        truth.certain &= truth.holds || assumed.certain;
        Ok(match truth {
            Truth { holds: true, .. } if self.is_vacuous(expr)? => {
                Verdict::Vacuous(Vacuity::Nothing(self.relevant_samples(truth)))
            }
            Truth { holds: true, .. } => Verdict::Held(self.relevant_samples(truth)),
            Truth { certain: false, .. } => {
                Verdict::NotEvaluated(Obstacle::Sample(self.relevant_samples(truth)))
            }
            _ if self.is_final(false, expr, &Env::default())? => {
                let quantified = self.counterexample.clone();
                let mut violation = self.take_violation();
                let stated = match expr.kind {
                    ExprKind::Global(id, _) => &self.reference.hir()[id].body,
                    _ => expr,
                };
                let assignment = Assignment { quantified, ..Assignment::default() };
                self.add_false_part(&mut violation, stated, conclusion(stated), assignment);
                Verdict::Violated(violation)
            }
            _ => Verdict::NotEvaluated(Obstacle::Unfinished(self.run.pending_messages())),
        })
    }

    /// Returns whether the proposition `expr` holds vacuously, that is, even with `false` as its
    /// conclusion. If that check takes too much work, or needs values that do not occur in the run,
    /// `expr` does not count as vacuous.
    fn is_vacuous(&mut self, expr: &Expr) -> Decided<bool> {
        let Program { hir, hypotheses, .. } = &*self.reference.program;
        if linearizable_arguments(hir, expr).is_some() {
            return Ok(!self.has_answers);
        }
        let mut known = hypotheses.lock().unwrap_or_else(PoisonError::into_inner);
        let bare = known
            .entry(from_ref(expr).addr())
            .or_insert_with(|| Arc::new(without_conclusion(hir, expr)))
            .clone();
        drop(known);
        let samples = self.samples.clone();
        let truth = self.truth_value(&bare, &Env::default());
        self.samples = samples;
        match truth {
            Err(Trouble::Spent | Trouble::Type(_) | Trouble::Open(_)) => Ok(false),
            truth => Ok(truth?.holds),
        }
    }

    /// The parameters that a proposition depends on.
    fn parameter_dependencies(&self, expr: &Expr) -> Arc<[ParamId]> {
        let Program { hir, depended, .. } = &*self.reference.program;
        let mut known = depended.lock().unwrap_or_else(PoisonError::into_inner);
        let entry = known.entry(std::ptr::from_ref(expr).addr());
        entry.or_insert_with(|| parameters_used_by(hir, [expr]).into()).clone()
    }

    /// Returns the sampled types on which `truth` depends. A certain result depends on none.
    fn relevant_samples(&self, truth: Truth) -> Vec<Sample> {
        if truth.certain {
            return Vec::new();
        }
        self.samples.iter().map(|(ty, values)| Sample { ty: ty.clone(), values: *values }).collect()
    }

    /// Takes the counterexample that was recorded for the last false proposition, and returns it as
    /// a `Violation`.
    fn take_violation(&mut self) -> Violation {
        let mut violation = std::mem::take(&mut self.conflict);
        let variables = std::mem::take(&mut self.counterexample);
        violation
            .variables
            .extend(variables.iter().map(|(id, value)| self.show_variable(*id, value)));
        violation
    }

    /// Returns the name of the variable `id` and its `value`, as a report shows them.
    fn show_variable(&self, id: LocalId, value: &Meaning) -> (String, Shown) {
        let local = &self.reference.program.hir[id];
        (local.name.to_string(), self.show_value(value, local.scheme.ty, local.span))
    }

    /// Converts `value`, of type `ty`, to the form that reports show. `span` is where the claim
    /// names the value.
    fn show_value(&self, value: &Meaning, ty: TyId, span: Span) -> Shown {
        match value {
            Meaning::Event(at, _) => Shown::Event(self.event_place(*at)),
            value => {
                self.reference.export_value(value, ty, span).map_or(Shown::Opaque, Shown::Value)
            }
        }
    }

    /// Returns a report entry which says that `class`, called `name`, produced `value` at event
    /// `at`.
    fn make_sighting(&self, at: usize, name: &str, value: &Meaning, class: &Expr) -> Sighting {
        let ty = match self.reference.program.hir.types.view(class.ty) {
            View::Con(Con::Class, [element]) => *element,
            _ => class.ty,
        };
        let event = self.event_place(at);
        let value = self.show_value(value, ty, class.span);
        Sighting { event, name: name.to_owned(), value }
    }

    /// Returns the position of event `at` in the run, as reports identify it.
    fn event_place(&self, at: usize) -> Place {
        let happened = self.run.event(at);
        let Happened { event, step, loc, send, .. } = *happened;
        Place { event, step, loc, send }
    }

    /// Evaluates the class expression `expr`. Equal values of its variables give the same cached
    /// class.
    fn cached_class(&mut self, expr: &Expr, env: &Env) -> Decided<Part> {
        let address = from_ref(expr).addr();
        let locals =
            self.locals.entry(address).or_insert_with(|| path::mentioned_locals(expr)).clone();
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

    /// Evaluates the class expression `expr`, and records whether it uses a definition that an
    /// upgrade has changed.
    fn new_class(&mut self, expr: &Expr, env: &Env) -> Decided<Part> {
        let class = self.reference.eval_class(expr, env)?;
        let changed = self.run.changed();
        if !changed.is_empty() && uses_any(self.reference, expr, env, changed) {
            self.changed.insert(class.id, uses_any(self.reference, expr, env, &self.run.altered));
        }
        Ok(class)
    }

    /// Returns `X(e)`: the bag that `class` produces at event `at`.
    fn values_at_event(&mut self, class: &Part, at: usize) -> Decided<Bag> {
        stack::spend_work(1);
        if stack::is_out_of_work() {
            return Err(Trouble::Spent);
        }
        let happened = self.run.event(at);
        let seen = self.values_in_life(class, happened.life)?;
        match (seen.bags.get(happened.place), &seen.fault) {
            (Some(bag), _) => Ok(bag.clone()),
            (None, Some(fault)) => Err(fault.clone().into()),
            (None, None) => Ok([].into()),
        }
    }

    /// Drops the stored values of a class, to free memory.
    fn drop_cached_values(&mut self, class: &Part) {
        for life in 0..self.run.lives().len() {
            self.seen.remove(&(class.id, life));
        }
    }

    /// Returns the values of `class` at every event of life number `life`, and caches them. No
    /// equation looks further back than the preceding event, so one pass computes them all.
    fn values_in_life(&mut self, class: &Part, life: usize) -> Decided<Arc<Seen>> {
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
                if self.reference.depends_on_earlier_outputs(class, past.loc, header)? {
                    return Err(Gap::Time.into());
                }
            }
            past.clear_memo();
            let order = past.full_order();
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
                stack::spend_work(WORK_OF_CLASS);
                match here.class_values(class, &order, e) {
                    _ if stack::is_out_of_work() => return Err(Trouble::Spent),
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
