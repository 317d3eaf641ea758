//! Explores a process that only takes actions, for its [`Automaton`].

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use evc_runtime::{Fault, Loc, Process};

use crate::automaton::Automaton;
use crate::ids::{Id as _, NodeId};
use crate::model::{Model, Network};
use crate::observer::Blind;
use crate::report::{Limit, Progress};
use crate::search::breadth_first::{End, Options, Search};
use crate::system::System;

/// Why no automaton was found for a process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoAutomaton {
    /// A limit ended the search after this number of states.
    Limit(Limit, u64),
    /// A step of the process fails at run time, or computing its actions fails.
    Fault(Fault),
}

/// The automaton of a process, and the ID of each of its actions.
type NumberedAutomaton<M> = (Automaton, BTreeMap<M, u32>);

/// Builds the automaton of all states that `process` reaches by its own actions. The messages that
/// it sends are discarded.
///
/// # Errors
/// If a limit ends the search, or a step fails at run time.
pub fn explore_process<P: Process<Msg: Sync> + Sync>(
    loc: Loc,
    process: P,
    options: &Options,
    progress: &mut dyn FnMut(&Progress) -> ControlFlow<()>,
) -> Result<NumberedAutomaton<P::Msg>, NoAutomaton> {
    let model = Model {
        nodes: vec![(loc, Some(process))],
        initial: Vec::new(),
        boot: None,
        network: Network::RELIABLE,
    };
    let system = System::new(model).expect("a node without messages is a system");
    let mut observer = Blind::new(|_, _, sends| sends.clear());
    let mut search = Search::new(&system, None, &[], options, &mut observer, progress);
    match search.run_with_restarts() {
        ControlFlow::Break(End::Limit(limit)) => {
            return Err(NoAutomaton::Limit(limit, search.visited.len()));
        }
        end => assert!(end.is_continue(), "the search has no property"),
    }
    let mut automaton = Automaton::default();
    let mut actions = BTreeMap::new();
    let known = &search.cache;
    let collapsed = &search.collapsed;
    for outgoing in collapsed.all_local_transitions(NodeId::new(0)) {
        for transition in outgoing {
            if let Some(fault) = collapsed.fault(transition.event) {
                return Err(NoAutomaton::Fault(fault.clone()));
            }
        }
        let step = |transition: &crate::space::component::LocalTransition| {
            (collapsed.event(transition.event).pending.number(), transition.after.number())
        };
        automaton.push_state(outgoing.iter().map(step));
    }
    for pending in known.message_ids().skip(known.node_count()) {
        actions.insert(known.message(pending), pending.number());
    }
    Ok((automaton, actions))
}
