//! The actions, messages and handlers that occur in no run, or that the searches have not seen.
//!
//! A message counts as reached as soon as a step sends it, because a reduction may never deliver
//! it. The reductions preserve the messages that nodes send to nodes, and the actions that they
//! offer. A complete search has therefore seen all of these, and a proof has seen them, and more,
//! in the local analysis. Reductions do not preserve outputs that no claim observes. An output
//! therefore counts even if it was seen only by the local analysis, from which these reductions
//! come. A message also counts if it is enclosed in another message, from which `Local` may deliver
//! it.

use std::collections::BTreeSet;

use evc_deployment::Environment;
use evc_hir::MessageId;
use evc_reference::handlers::Handler;
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Schema, Value};

use crate::error::Outcome;
use crate::system::occurring::Occurring;
use crate::system::task::Task;

/// The parts of a specification that were not reached. An action whose step fails at run time does
/// not count as reached.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unreached {
    /// Whether these parts occur in no run of the scope. If false, it is only known that the
    /// searches have not seen them.
    pub is_certain: bool,
    /// The actions that do not happen, and the messages that are not sent.
    pub messages: Vec<MessageId>,
    /// The handlers that do not run, because none of their messages comes to their nodes.
    pub handlers: Vec<Handler>,
}

impl Unreached {
    /// Finds the parts of the specification that no step of any round has reached. `is_complete`
    /// says that no limit has ended a search.
    pub(crate) fn new(task: &Task<'_>, occurring: &Occurring, is_complete: bool) -> Outcome<Self> {
        let has_all_runs = task.deployment.liars.is_empty()
            && !task.uses_forgetting()
            && task.obstacle_to_liveness().is_none()
            && task.bound.is_none();
        let is_certain = is_complete && has_all_runs;
        // The versions of an upgrade have other messages and handlers.
        if task.upgrade.is_some() || !is_certain && occurring.addressed.is_empty() {
            return Ok(Self::default());
        }
        let schema = task.plain.schema();
        let lies = task.bounds.lies.iter().flat_map(|lies| lies.all());
        let inputs = task.deployment.inputs(&schema)?.into_iter();
        let given = inputs.chain(lies.map(|(lie, _)| (lie.to, lie.msg.clone())));
        let mut addressed: BTreeSet<(Loc, Header)> = occurring.addressed.clone();
        addressed.extend(given.map(|(to, msg)| (to, schema.header(&msg).clone())));
        // A search gives a process its restart in the place of a boot message.
        let Environment { crashes, kept, .. } = &task.deployment.environment;
        let restarting = kept.iter().filter(|node| crashes.count > 0 && crashes.includes(**node));
        addressed.extend(restarting.map(|node| (*node, Header::restarted())));
        let mut sent = task.outputs.headers();
        sent.extend(addressed.iter().map(|(_, header)| header.clone()));
        if task.reference.hir().uses_local_class() {
            let given = task.input_messages()?;
            let outer = occurring.messages.iter().chain(&given);
            let all =
                outer.flat_map(|msg| std::iter::successors(Some(msg), |msg| enclosed_message(msg)));
            sent.extend(all.map(|msg| msg.header.clone()));
        }

        let headers = task.reference.headers();
        let header = |message: &MessageId| &headers[message.0 as usize];
        let declared = (0..headers.len() as u32).map(MessageId);
        let messages = declared.filter(|message| !sent.contains(header(message))).collect();
        let nodes: Vec<Loc> = task.deployment.config.internal().collect();
        let mut handlers = task.reference.handlers(&nodes);
        handlers.retain(|Handler { messages, nodes, .. }| {
            let comes_to = |node: &Loc| {
                messages.iter().any(|it| addressed.contains(&(*node, header(it).clone())))
            };
            !nodes.iter().any(comes_to)
        });
        Ok(Self { is_certain, messages, handlers })
    }
}

/// If the body of `msg` is a pair of a location and a message, returns that inner message, which
/// `Local` would unwrap.
fn enclosed_message(msg: &Msg) -> Option<&Msg> {
    let [Value::Loc(_), Value::Msg(inner)] = msg.body.components()? else { return None };
    Some(inner)
}
