//! The oldest obligation of a liveness claim, and the outcome that fulfils it.
//!
//! An obligation is a residual formula of `evc_claims` that violates the claim if nothing more
//! happens. Colours track the causes of events, so that `before` is the causal order.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

use evc_claims::{Automaton, Formula, Letter, Refused, Renaming, Samples, Seen, Statement, Truth};
use evc_deployment::{Deployment, DeploymentError, Remembered, install_interpreted};
use evc_hir::{Direction, Selection};
use evc_interp::{Machine, Message, Messages, Program};
use evc_lower::observe::Observation;
use evc_reference::datum::Universe;
use evc_reference::{Claim, Output, Reference};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Schema, Send, Value};

/// The values that a claim observes in the step that fulfils an obligation.
///
/// Outcomes are equal if their values are: it does not matter which node learns a decision first,
/// or whether a client does.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// The observed values, each with its text for reports, which begins with the name of its class
    /// or message.
    values: BTreeMap<Value, String>,
}

impl PartialEq for Outcome {
    fn eq(&self, other: &Self) -> bool {
        self.values.keys().eq(other.values.keys())
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown = self.values.values().map(|text| format!("`{text}`"));
        if self.values.is_empty() {
            f.write_str("an event without a value")
        } else {
            f.write_str(&shown.collect::<Vec<_>>().join(" with "))
        }
    }
}

/// The state of the oldest obligation in a run.
#[derive(Clone, Debug)]
pub(crate) enum Obligation {
    /// No obligation has arisen yet. Holds the residual formulas of the claim.
    Absent(Rc<[Formula]>),
    /// The obligation stays open as long as one of these residual formulas remains.
    Open(Rc<[Formula]>),
    /// A step has fulfilled the obligation with this outcome.
    Fulfilled(Outcome),
}

/// A claim under attack, with processes that are instrumented to report what the claim observes.
pub struct Target {
    program: Program,
    /// The uninstrumented processes. They distinguish run-time errors of the protocol from errors
    /// in classes that only the claim observes.
    pub(crate) plain: BTreeMap<Loc, Option<Machine>>,
    /// Whether a step has failed at run time. From then on, new runs also step the uninstrumented
    /// processes.
    pub(crate) has_faults: bool,
    pub(crate) schema: Messages,
    remembered: Arc<Remembered>,
    automaton: Automaton,
    /// The number of declared messages. Observations are numbered after them.
    declared: usize,
    /// The names of the observed classes.
    classes: Vec<String>,
    /// The headers of the messages that the claim observes.
    headers: BTreeSet<Header>,
    external: BTreeSet<Loc>,
    letters: BTreeMap<Seen, Option<Letter>>,
    /// A cache of whether each residual formula is an obligation.
    obliges: BTreeMap<Formula, bool>,
}

impl Target {
    /// Prepares `claim` of `deployment` for attacks.
    ///
    /// # Errors
    /// If the attacker does not support this claim or specification. The error gives the reason.
    pub fn new(
        deployment: &Deployment,
        reference: &Reference,
        claim: Claim,
    ) -> Result<Self, Refused> {
        let analysis = &deployment.analysis;
        let declared = &analysis.hir.messages;
        if let Some(action) = declared.iter().find(|message| message.direction == Direction::Action)
        {
            let reason = format!(
                "`{}` is an action, and the attacker chooses only deliveries: use `evc verify`",
                action.name
            );
            return Err(Refused::at(reference, action.span, reason));
        }
        let schema = reference.schema();
        let inputs = deployment.inputs(&schema).map_err(Refused::new)?;
        let inputs: Vec<Msg> =
            inputs.iter().map(|(_, msg)| to_reference_message(msg, &schema)).collect();
        let universe = Universe::new(reference, &inputs);
        let automaton = Automaton::new(reference, universe, claim, Statement::Violation, &[])?;
        if !automaton.form.is_liveness {
            return Err(Refused::new(
                "an attack needs a liveness claim, which says that something eventually happens: \
                 for this claim, use `evc verify`",
            ));
        }
        if automaton.form.has_causes && automaton.form.needs_order {
            return Err(Refused::new(
                "an attack cannot handle `before` in the premise of the claim: state the premise \
                 for single events, or use `l-before`",
            ));
        }
        // Outcomes also differ in the fields that the claim does not read.
        let observed = automaton.observed.iter().map(|observed| Observation {
            class: &observed.class,
            before: observed.before,
            selection: &Selection::Whole,
        });
        let install = |observed: &[Observation<'_>]| {
            let system = evc_spec::lower_observed(analysis, observed).map_err(|found| {
                let first = found.first().expect("what cannot be lowered has a diagnostic");
                Refused::at(reference, first.primary.span, &first.message)
            })?;
            let program = deployment.program(&system).map_err(Refused::new)?;
            match install_interpreted(&program, deployment.config.internal()) {
                Ok(processes) => Ok((program, processes)),
                Err(DeploymentError::Process { fault, .. }) => Err(Refused::new(fault)),
                Err(error) => Err(Refused::new(error)),
            }
        };
        let (_, plain) = install(&[])?;
        let (program, _) = install(&observed.collect::<Vec<_>>())?;
        let texts =
            automaton.observed.iter().map(|observed| analysis.sources.quote(observed.class.span));
        Ok(Self {
            schema: program.schema(),
            program,
            plain: plain.into_iter().collect(),
            has_faults: false,
            declared: declared.len(),
            classes: texts
                .map(|text| text.trim_end_matches("'base").trim_end_matches("::base").to_owned())
                .collect(),
            headers: reference.observed_headers(claim),
            external: deployment.config.external().collect(),
            remembered: deployment.remembered(),
            automaton,
            letters: BTreeMap::new(),
            obliges: BTreeMap::new(),
        })
    }

    /// Returns the program that is instrumented with the claim's observations. [`crate::attack`]
    /// needs its processes.
    pub fn program(&self) -> &Program {
        &self.program
    }

    /// Returns the obligation before any event.
    pub(crate) fn initial_obligation(&mut self) -> Result<Obligation, Refused> {
        let residuals = self.automaton.initial_states();
        self.first_obligation(residuals)
    }

    /// Returns the obligation after a step in which the claim observes `seen`, or `None` if the
    /// step does not affect the claim. `colours` returns the colours of the step's causes at each
    /// location.
    pub(crate) fn obligation_after_step(
        &mut self,
        obligation: &Obligation,
        seen: &Seen,
        colours: impl Fn(Loc) -> u64,
    ) -> Result<Option<Obligation>, Refused> {
        let (Obligation::Absent(residuals) | Obligation::Open(residuals)) = obligation else {
            return Ok(None);
        };
        let Some(letter) = self.cached_letter(seen)? else { return Ok(None) };
        let mut after = Vec::new();
        for residual in residuals.iter() {
            after.extend(self.automaton.coloured_successors(*residual, letter, &colours).iter());
        }
        after.sort_unstable();
        after.dedup();
        if let Obligation::Absent(_) = obligation {
            return self.first_obligation(after).map(Some);
        }
        let open = self.filter_obligations(after)?;
        Ok(Some(if open.is_empty() {
            Obligation::Fulfilled(self.outcome_from_observations(seen.clone()))
        } else {
            Obligation::Open(open.into())
        }))
    }

    /// Renames the colours of `obligation` so that it uses as few as possible, and returns the
    /// renaming. `places` has the colours at each location and in each message.
    pub(crate) fn recolour(
        &mut self,
        obligation: &mut Obligation,
        places: &[u64],
    ) -> Result<Option<Renaming>, Refused> {
        let (Obligation::Absent(residuals) | Obligation::Open(residuals)) = obligation else {
            return Ok(None);
        };
        let recoloured = self.automaton.minimise_colours_of_all(residuals, places);
        let (recoloured, renaming) = recoloured.ok_or_else(|| {
            Refused::new("it depends on the causal order of more events than evc can track")
        })?;
        *residuals = recoloured.into();
        Ok(Some(renaming))
    }

    /// Removes the observation messages from `sends`, the sends of a step at `loc`, and returns
    /// what the claim observes of that step.
    pub(crate) fn extract_observations(&self, loc: Loc, sends: &mut Vec<Send<Message>>) -> Seen {
        let mut values = vec![Vec::new(); self.classes.len()];
        let class = |send: &Send<Message>| (send.msg.index? as usize).checked_sub(self.declared);
        for send in sends.extract_if(.., |send| class(send).is_some()) {
            values[class(&send).expect("only observations are extracted")].push(send.msg.body);
        }
        let output = |send: &Send<Message>| {
            self.headers.contains(self.schema.header(&send.msg)).then(|| Output {
                to: send.to,
                msg: to_reference_message(&send.msg, &self.schema),
                is_delayed: send.delay_ms > 0,
            })
        };
        let outputs = sends.iter().filter(|send| self.external.contains(&send.to));
        Seen { loc, values, outputs: outputs.filter_map(output).collect() }
    }

    /// Returns the letter that the claim's automaton reads for `seen`, if any. The result is
    /// cached.
    fn cached_letter(&mut self, seen: &Seen) -> Result<Option<Letter>, Refused> {
        if let Some(known) = self.letters.get(seen) {
            return Ok(*known);
        }
        let letter = self.automaton.letter_of_step(seen)?;
        self.letters.insert(seen.clone(), letter);
        Ok(letter)
    }

    /// Opens the first obligation among `residuals`, for a run that has had none so far. Returns
    /// `Obligation::Absent` if there is none.
    fn first_obligation(&mut self, residuals: Vec<Formula>) -> Result<Obligation, Refused> {
        Ok(match self.filter_obligations(residuals.clone())?.first() {
            Some(first) => Obligation::Open([*first].into()),
            None => Obligation::Absent(residuals.into()),
        })
    }

    /// Returns those of `residuals` that violate the claim if nothing more happens.
    fn filter_obligations(&mut self, mut residuals: Vec<Formula>) -> Result<Vec<Formula>, Refused> {
        for residual in &residuals {
            if !self.obliges.contains_key(residual) {
                match self.automaton.is_true_at_end(*residual, &mut Samples::new()) {
                    Truth::Unknown(reason) => return Err(reason),
                    known => self.obliges.insert(*residual, known == Truth::True),
                };
            }
        }
        residuals.retain(|residual| self.obliges[residual]);
        Ok(residuals)
    }

    /// Collects the outputs and the observed values in `seen` into an outcome.
    fn outcome_from_observations(&self, seen: Seen) -> Outcome {
        let spellings = &self.remembered.spellings;
        let mut values = BTreeMap::new();
        for Output { msg, .. } in seen.outputs {
            let body = spellings.body(&msg.header, &msg.body);
            values.insert(msg.body.clone(), format!("{} {body}", short_message_name(&msg.header)));
        }
        for (class, observed) in self.classes.iter().zip(seen.values) {
            let text = |value: &Value| format!("{class} {}", spellings.other.write(value));
            values.extend(observed.iter().map(|value| (value.clone(), text(value))));
        }
        Outcome { values }
    }
}

/// Converts `msg` to the representation that the reference interpreter uses.
fn to_reference_message<S: Schema>(msg: &S::Msg, schema: &S) -> Msg {
    let header = schema.header(msg).clone();
    Msg { header, body: schema.body(msg), authentic: schema.authentic(msg) }
}

/// Returns the short name of a message: the last token of its `header`.
pub(crate) fn short_message_name(header: &Header) -> String {
    header.tokens().last().map_or_else(|| header.to_string(), |last| last.as_str().to_owned())
}
