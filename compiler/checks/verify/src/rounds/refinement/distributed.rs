//! A refined specification whose processes send messages to each other, as a deterministic
//! automaton.
//!
//! The steps of the automaton are the values of classes of the refining specification, so its
//! states are computed when a search reaches them.

use std::collections::{BTreeMap, BTreeSet};

use evc_claims::Refused;
use evc_hir::{Direction, Hir, Refinement};
use evc_interp::Message;
use evc_runtime::{Effects, Fault, Loc, Process, Send};
use foldhash::fast::FixedState;
use indexmap::IndexSet;

use crate::error::Outcome;
use crate::rounds::refinement::refined_step::RefinedStep;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// The refined specification.
pub(crate) struct Distributed {
    /// The reason, if its processes cannot be installed at the external locations.
    outside: Option<Refused>,
    /// The direction of each of its messages.
    directions: Vec<Direction>,
    /// Its states; the initial one is first.
    states: IndexSet<State, FixedState>,
}

/// A state of the refined specification.
#[derive(Clone, PartialEq, Eq, Hash)]
struct State {
    nodes: BTreeMap<Loc, Option<DifferentialProcess>>,
    /// The messages that were sent, each with its destination.
    sent: BTreeSet<(Loc, Message)>,
}

impl Distributed {
    /// Installs the specification of refinement `index` with a process at each location, or returns
    /// why it cannot run.
    pub(crate) fn new(task: &Task<'_>, index: usize) -> Outcome<Result<Self, Refused>> {
        let refinement = &task.deployment.analysis.hir.refinements[index];
        let config = &task.deployment.config;
        let text = |refinement: &Refinement| Hir::clone(&refinement.spec);
        let mut nodes =
            task.install_refined(index, text, config.internal().chain(config.external()))?;
        // The processes at external locations only matter if outputs are steps.
        let outside = nodes.as_ref().err().cloned();
        if outside.is_some() {
            nodes = task.install_refined(index, text, config.internal())?;
        }
        Ok(nodes.map(|nodes| Self {
            outside,
            directions: refinement.spec.messages.iter().map(|message| message.direction).collect(),
            states: [State { nodes, sent: BTreeSet::new() }].into_iter().collect(),
        }))
    }

    /// Takes `steps` from the state with index `state`. Returns the index of the resulting state,
    /// or `None` if a step is impossible.
    pub(crate) fn state_after(
        &mut self,
        state: u32,
        steps: &[RefinedStep],
    ) -> Result<Option<u32>, Refused> {
        let mut state = self.states[state as usize].clone();
        for RefinedStep { loc, msg } in steps {
            if !state.nodes.contains_key(loc) {
                return Err(self.outside.clone().expect("each location has an entry otherwise"));
            }
            let possible = self.message_for_step(&state, *loc, msg).map_err(Refused::new)?;
            let Some(msg) = possible else { return Ok(None) };
            let process = state.nodes.get_mut(loc).expect("it has an entry");
            let Some(process) = process.as_mut().filter(|process| !process.halted()) else {
                continue;
            };
            let mut fx = Effects::new();
            process.step(msg, &mut fx).map_err(Refused::new)?;
            state.sent.extend(fx.drain().map(|Send { to, msg, .. }| (to, msg)));
        }
        Ok(Some(self.states.insert_full(state).0 as u32))
    }

    /// Returns the message with which the process at `loc` can take `step`. An input is always
    /// possible, an internal message must have been sent, and an action must be enabled.
    fn message_for_step(
        &self,
        state: &State,
        loc: Loc,
        step: &Message,
    ) -> Result<Option<Message>, Fault> {
        let index = step.index.expect("steps are declared messages");
        let is_possible = match self.directions[index as usize] {
            Direction::Input => true,
            Direction::Internal => {
                let is_same = |msg: &Message| msg.index == step.index && msg.body == step.body;
                let mut sent = state.sent.iter().filter(|(to, _)| *to == loc);
                return Ok(sent.find(|(_, msg)| is_same(msg)).map(|(_, msg)| msg.clone()));
            }
            Direction::Action => {
                let mut offers = Effects::new();
                let process = state.nodes[&loc].as_ref().filter(|process| !process.halted());
                process.map_or(Ok(()), |process| process.offer(&mut offers))?;
                offers.sends().iter().any(|send| send.msg == *step)
            }
            Direction::Output => panic!("processes receive no outputs"),
        };
        Ok(is_possible.then(|| step.clone()))
    }
}
