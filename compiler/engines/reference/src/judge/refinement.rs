//! Refinements: whether a run is also a run of another specification.
//!
//! The refined specification takes the steps that the classes of this specification produce, in the
//! order of the run. It runs as one process, which the reference interpreter evaluates like any
//! other. If some steps are receipts of messages, it runs as one process at each location instead.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use evc_hir::{Direction, Hir, MessageId, Refinement};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Loc};

use super::{Decided, Judge, Obstacle, Shown, Trouble, Vacuity, Verdict, Violation};
use crate::meaning::{Env, Meaning};
use crate::partial::Gap;
use crate::past::{Here, Past};
use crate::{Reference, Unusable, stack};

/// The processes of a refined specification.
struct Refined {
    reference: Reference,
    /// The location of its only process, or `None` if it has a process at each location.
    only: Option<Loc>,
    nodes: BTreeMap<Loc, Node>,
    /// The messages that its processes have sent, each with its destination.
    sent: Vec<(Loc, Msg)>,
    /// For each message in `sent`, the index of the event whose step sent it.
    senders: Vec<usize>,
}

/// A location of a refined specification.
struct Node {
    past: Past,
    /// Whether there is a process.
    is_there: bool,
}

impl Judge<'_> {
    /// Checks that every step that the run takes in the refined specification is enabled there, and
    /// returns the verdict.
    pub(super) fn judge_refinement(&mut self, refinement: &Refinement) -> Decided<Verdict> {
        let mut refined = match self.reference.refined(&refinement.spec) {
            Ok(reference) => {
                let only = !refinement.is_distributed();
                Refined::new(reference, only.then(|| Loc::new(&refinement.name)))
            }
            Err(reason) => return Ok(Verdict::NotEvaluated(Obstacle::Refined(reason.to_string()))),
        };
        let mut steps = 0;
        let unsettled = self.unordered_step_events(refinement)?;
        for at in 0..self.run.events().len() {
            let loc = refined.ensure_process(self.run.event(at).loc)?;
            for step in &refinement.steps {
                let class = self.cached_class(&step.class, &Env::default())?;
                for value in self.values_at_event(&class, at)?.iter() {
                    steps += 1;
                    if self.depends_on_unknown_order(
                        &refined,
                        at,
                        step.action,
                        value,
                        unsettled.contains(&at),
                    )? {
                        return Err(Gap::Time.into());
                    }
                    if refined.is_step_enabled(loc, step.action, value)? {
                        refined.take_step(loc, step.action, value)?;
                        refined.senders.resize(refined.sent.len(), at);
                        continue;
                    }
                    let name = &refinement.spec[step.action].name;
                    let variables = refined.named_states(loc)?;
                    return Ok(Verdict::Violated(Violation {
                        part: None,
                        sightings: vec![self.make_sighting(at, name, value, &step.class)],
                        variables,
                        disabled: Some((name.to_string(), refinement.name.to_string())),
                    }));
                }
            }
        }
        Ok(if steps == 0 {
            Verdict::Vacuous(Vacuity::Nothing(Vec::new()))
        } else {
            Verdict::Held(Vec::new())
        })
    }

    /// Returns the indices of the events with a refinement step whose order is uncertain: a step
    /// that is listed later in the run may in fact have happened earlier.
    fn unordered_step_events(&mut self, refinement: &Refinement) -> Decided<BTreeSet<usize>> {
        let run = self.run;
        let mut unsettled = BTreeSet::new();
        if !run.is_partially_ordered() {
            return Ok(unsettled);
        }
        // The next event with a step, for each node.
        let mut next = BTreeMap::new();
        for at in (0..run.events().len()).rev() {
            let mut has_step = false;
            for step in &refinement.steps {
                let class = self.cached_class(&step.class, &Env::default())?;
                // If a class fails here, the error is reported when the check reaches this event.
                has_step |= !self.values_at_event(&class, at).is_ok_and(|values| values.is_empty());
            }
            if has_step {
                if next.values().any(|later| !run.is_earlier(at, *later)) {
                    unsettled.insert(at);
                }
                next.insert(run.node_of_event(at), at);
            }
        }
        Ok(unsettled)
    }

    /// Returns whether the log leaves open an order of events that decides if `step` is possible at
    /// event `at`.
    fn depends_on_unknown_order(
        &self,
        refined: &Refined,
        at: usize,
        step: MessageId,
        value: &Meaning,
        is_unsettled: bool,
    ) -> Decided<bool> {
        let run = self.run;
        let loc = run.event(at).loc;
        if !run.is_partially_ordered() || refined.only.is_some() {
            return Ok(is_unsettled);
        }
        if run.unordered_outputs(loc).is_some() {
            return Ok(true);
        }
        // A process at one location depends on the others only through their messages.
        if refined.reference.program.hir[step].direction != Direction::Internal {
            return Ok(false);
        }
        let msg = refined.step_message(step, value)?;
        let sent = refined.sent.iter().zip(&refined.senders);
        let mut sent = sent
            .filter(|((to, it), _)| *to == loc && it.header == msg.header && it.body == msg.body)
            .peekable();
        Ok(match sent.peek() {
            Some(_) => !sent.any(|(_, sender)| *sender == at || run.is_earlier(*sender, at)),
            None => is_unsettled,
        })
    }
}

impl Refined {
    fn new(reference: Reference, only: Option<Loc>) -> Self {
        Self { reference, only, nodes: BTreeMap::new(), sent: Vec::new(), senders: Vec::new() }
    }

    /// Returns the location of the process that takes the steps for events at `at`, and installs
    /// that process on first use.
    fn ensure_process(&mut self, at: Loc) -> Decided<Loc> {
        let loc = self.only.unwrap_or(at);
        if !self.nodes.contains_key(&loc) {
            let mut past = Past::new(loc);
            let is_absent = past.install_and_check_absent(&self.reference)?;
            self.nodes.insert(loc, Node { past, is_there: self.only.is_some() || !is_absent });
        }
        Ok(loc)
    }

    fn reference_and_node(&mut self, loc: Loc) -> (&Reference, &mut Node) {
        (&self.reference, self.nodes.get_mut(&loc).expect("its place was determined"))
    }

    /// Returns whether the process at `loc` can take `step` with `value`.
    fn is_step_enabled(&mut self, loc: Loc, step: MessageId, value: &Meaning) -> Decided<bool> {
        let only = self.only.is_some();
        match self.reference.program.hir[step].direction {
            Direction::Action => {
                let (reference, Node { past, is_there }) = self.reference_and_node(loc);
                if !*is_there || !only && past.halted {
                    return Ok(false);
                }
                Ok(stack::with_large_stack(|| {
                    Here { reference, past }.is_action_offered(step, value)
                })?)
            }
            Direction::Input => Ok(true),
            Direction::Internal => {
                Ok(self.find_sent(loc, &self.step_message(step, value)?).is_some())
            }
            Direction::Output => panic!("processes receive no outputs"),
        }
    }

    /// Returns a message that was sent to `loc` with the same header and body as `msg`.
    fn find_sent(&self, loc: Loc, msg: &Msg) -> Option<&Msg> {
        let is_same = |other: &Msg| other.header == msg.header && other.body == msg.body;
        let mut sent = self.sent.iter().filter(|(to, _)| *to == loc);
        sent.find(|(_, other)| is_same(other)).map(|(_, other)| other)
    }

    /// Builds the unsigned message for `step` with the body `value`.
    fn step_message(&self, step: MessageId, value: &Meaning) -> Decided<Msg> {
        let message = &self.reference.program.hir[step];
        let body = self.reference.export_value(value, message.ty, message.span);
        let body = body.ok_or(Trouble::Functions)?;
        Ok(Msg { header: self.reference.header(step).clone(), body, authentic: false })
    }

    /// Delivers the message for `step` with `value` to the process at `loc`, and records the
    /// messages that it sends.
    fn take_step(&mut self, loc: Loc, step: MessageId, value: &Meaning) -> Decided<()> {
        let msg = self.step_message(step, value)?;
        // Prefer the message that was actually sent, because it may be signed.
        let msg = self.find_sent(loc, &msg).cloned().unwrap_or(msg);
        let (reference, node) = self.reference_and_node(loc);
        let made = node.past.receive(reference, msg)?;
        self.sent.extend(made.into_iter().map(|made| (made.to, made.content)));
        Ok(())
    }

    /// Returns the states on which the offers at `loc` depend, with their names in the
    /// specification.
    fn named_states(&mut self, loc: Loc) -> Decided<Vec<(String, Shown)>> {
        let (reference, node) = self.reference_and_node(loc);
        let states = reference.offer_state_values(&node.past)?;
        let named = states.into_iter().filter_map(|state| Some((state.name?, state.values)));
        let shown = named.flat_map(|(name, values)| {
            let shown = |value: Option<_>| value.map_or(Shown::Opaque, Shown::Value);
            values.into_iter().map(move |value| (name.clone(), shown(value)))
        });
        Ok(shown.collect())
    }
}

impl Here<'_> {
    /// Returns whether an `enable` offers `action` with `value` at the next event.
    fn is_action_offered(&mut self, action: MessageId, value: &Meaning) -> Result<bool, Fault> {
        let reference = self.reference;
        let o = self.past.full_order();
        let e = self.past.len();
        let ty = reference.program.hir[action].ty;
        for (class, enable) in
            reference.offering_classes()?.iter().zip(&reference.program.hir.enables)
        {
            if enable.action != action {
                continue;
            }
            for offered in self.class_values(class, &o, e)?.iter() {
                if reference.are_equal(ty, offered, value, enable.span)? {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}

impl Reference {
    /// Creates the reference interpreter for `hir`, a specification that this one refines, with the
    /// same parameter values.
    ///
    /// # Errors
    /// If it has no main class, or a header has no value.
    pub fn refined(&self, hir: &Hir) -> Result<Self, Unusable> {
        if hir.main.is_none() {
            return Err(Unusable::NoMain);
        }
        let params = self.program.params.get().cloned().expect("parameters have their values");
        let reference = Self::with_empty_caches(hir, &self.program.sources, OnceLock::from(params));
        reference.with_headers()
    }
}
