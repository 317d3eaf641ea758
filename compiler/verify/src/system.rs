//! Creates the system of processes of a deployment.

use std::sync::Arc;

use evc_check::{Lies, Model, Network, Outputs, System};
use evc_deployment::{Deployment, MessageFilter};
use evc_interp::{Message, Program};
use evc_net::remote::Remote;
use evc_runtime::Schema;

use crate::memory::Memory;
use crate::process::{DifferentialProcess, EnginePair, Unhandled, processes};
use crate::trouble::{Outcome, input};

/// The processes of a program at the nodes of a deployment, in an environment.
#[derive(Clone, Copy)]
pub struct Setup<'a> {
    /// The deployment.
    pub session: &'a Deployment,
    /// Its program, compiled with or without observations.
    pub program: &'a Program,
    /// What the environment may do.
    pub network: Network,
    /// What happens to messages that no process handles.
    pub unhandled: Unhandled,
    /// What liars can send, if there are any.
    pub lies: Option<&'a Lies<Message>>,
    /// What several searches share, if there are several.
    pub memory: Option<&'a Memory>,
}

impl Setup<'_> {
    /// The transition system, with generated processes in addition if there are any, and the filter
    /// that restricts their messages.
    ///
    /// # Errors
    /// If the configuration does not describe a system.
    pub fn system(
        &self,
        generated: Option<&(&Remote, Arc<EnginePair>)>,
    ) -> Outcome<(System<DifferentialProcess>, Option<Arc<MessageFilter>>)> {
        let Self { session, program, network, unhandled, lies, memory } = *self;
        let schema = program.schema();
        let followed = MessageFilter::new(session, program.schema())?;
        let create = || processes(program, session.config.internal(), generated, unhandled);
        let nodes = match memory.filter(|_| generated.is_none()) {
            Some(memory) => memory.nodes(program, create)?,
            None => create()?,
        };
        let within = |node: DifferentialProcess| node.within(&followed);
        let model = Model {
            nodes: nodes.into_iter().map(|(loc, node)| (loc, node.map(within))).collect(),
            initial: session.messages(&schema)?,
            boot: session.config.boot.then(|| schema.boot()),
            network,
            outputs: Outputs::Forgotten,
        };
        let system = System::new(model).map_err(input)?;
        let system = match lies {
            Some(lies) => system.with_lies(lies.clone()).map_err(input)?,
            None => system,
        };
        Ok((system, followed))
    }
}
