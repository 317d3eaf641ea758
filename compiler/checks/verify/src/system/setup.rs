//! Creates the system of processes of a deployment.

use std::sync::Arc;

use evc_deployment::{
    Deployment, Environment, Interval, MessageFilter, install_interpreted, install_processes,
};
use evc_interp::{Machine, Message, Messages, Program};
use evc_runtime::remote::Remote;
use evc_runtime::{Loc, Schema};
use evc_search::{Client, Deadlines, Delays, Failures, Faults, Lies, Model, Network, System};

use crate::error::{Outcome, other_error};
use crate::system::interpreted::Interpreted;
use crate::system::mentions;
use crate::system::process::{
    DifferentialProcess, EnginePair, Unhandled, install_differential_processes,
};
use crate::system::program_cache::ProgramCache;
use crate::upgrade::{Shadow, Upgrade, UpgradingNode};

/// The processes of a program at the nodes of a deployment, in an environment.
#[derive(Clone, Copy)]
pub struct Setup<'a> {
    /// The deployment.
    pub deployment: &'a Deployment,
    /// Its program, compiled with or without observations.
    pub program: &'a Program,
    /// The failures that the environment may cause.
    pub network: Network,
    /// The treatment of messages that no process handles.
    pub unhandled: Unhandled,
    /// The messages that Byzantine nodes can send, if there are such nodes.
    pub lies: Option<&'a Lies<Message>>,
    /// The caches that several searches share, if there are several.
    pub program_cache: Option<&'a ProgramCache>,
    /// The upgrade that the nodes go through, if any.
    pub upgrade: Option<Upgrading<'a>>,
}

/// An upgrade, with the shadow that a search uses.
#[derive(Clone, Copy)]
pub struct Upgrading<'a> {
    pub(crate) upgrade: &'a Arc<Upgrade>,
    /// The processes that make observations, if the search needs any.
    pub(crate) shadow: Option<&'a Arc<Shadow>>,
    pub(crate) faults: Faults,
}

impl Upgrading<'_> {
    /// Creates an upgrading node at each of `locs`.
    pub(crate) fn install_nodes(
        self,
        locs: impl Iterator<Item = Loc>,
    ) -> Outcome<Vec<(Loc, Interpreted)>> {
        let node = |loc| UpgradingNode::at(self.upgrade, loc, self.shadow, self.faults);
        Ok(install_processes(locs, |loc| {
            node(loc).map(|node| Interpreted::Upgrading(node.into()))
        })?)
    }
}

impl Setup<'_> {
    /// Builds the transition system, with `generated` processes beside the interpreted processes if
    /// given. Also returns the filter that restricts their messages.
    ///
    /// # Errors
    /// If the configuration does not describe a system.
    pub fn build_system(
        &self,
        generated: Option<&(&Remote, Arc<EnginePair>)>,
    ) -> Outcome<(System<DifferentialProcess>, Option<Arc<MessageFilter>>)> {
        let Self { deployment, program, network, unhandled, lies, program_cache, upgrade } = *self;
        let schema = program.schema();
        let followed = MessageFilter::new(deployment, program.schema())?;
        let create = || {
            install_differential_processes(
                program,
                deployment.config.internal(),
                generated,
                unhandled,
            )
        };
        let mixed = |(loc, node)| (loc, Some(DifferentialProcess::new(Some(node), unhandled)));
        let nodes = match (upgrade, program_cache) {
            (Some(upgrade), _) => upgrade
                .install_nodes(deployment.config.internal())?
                .into_iter()
                .map(mixed)
                .collect(),
            (None, Some(program_cache)) if generated.is_none() => {
                program_cache.get_or_create_nodes(program, create)?
            }
            (None, _) => create()?,
        };
        let boots = deployment.config.boot;
        let restart =
            if network.crash > 0 { evc_runtime::schema::restart(&self.schema()) } else { None };
        if restart.is_some() && boots {
            reject_faulting_boots(&nodes, &schema.boot())?;
        }
        let prepared = |node: DifferentialProcess| match &restart {
            Some(restart) => {
                node.with_message_filter(&followed).with_restart_message(restart.clone(), boots)
            }
            None => node.with_message_filter(&followed),
        };
        let model = Model {
            nodes: nodes.into_iter().map(|(loc, node)| (loc, node.map(prepared))).collect(),
            initial: Vec::new(),
            boot: boots.then(|| schema.boot()),
            network,
        };
        let system =
            System::new(model).map_err(other_error)?.with_mentions(mentions::mentioned_locations);
        let system = if restart.is_some() {
            system.with_reboots(schema.boot(), DifferentialProcess::boot_is_restart)
        } else {
            system
        };
        let system = self.add_environment(system)?;
        let system = match lies {
            Some(lies) => system.with_lies(lies.clone()).map_err(other_error)?,
            None => system,
        };
        Ok((system, followed))
    }

    /// Like [`Self::build_system`], but the processes memoize nothing, which suits runs that rarely
    /// repeat a state.
    pub(crate) fn build_uncached_system(
        &self,
    ) -> Outcome<(System<DifferentialProcess>, Option<Arc<MessageFilter>>)> {
        let (mut system, filter) = Self { program_cache: None, ..*self }.build_system(None)?;
        system.update_initial_processes(|_, process| process.drop_cache());
        Ok((system, filter))
    }

    /// Installs the initial process of each node, without memoization.
    pub(crate) fn install_plain_processes(&self) -> Outcome<Vec<(Loc, Option<Interpreted>)>> {
        let locs = self.deployment.config.internal();
        let plain = |(loc, machine): (Loc, Option<Machine>)| {
            (loc, machine.map(|machine| Interpreted::Machine(machine.into())))
        };
        Ok(match self.upgrade {
            Some(upgrade) => upgrade
                .install_nodes(locs)?
                .into_iter()
                .map(|(loc, node)| (loc, Some(node)))
                .collect(),
            None => install_interpreted(self.program, locs)?.into_iter().map(plain).collect(),
        })
    }

    /// Returns the schema of the messages that nodes exchange. In an upgrade it comes from the
    /// upgrade, because `program` may be the shadows' program, which has neither actions nor
    /// signatures.
    fn schema(&self) -> Messages {
        self.upgrade.map_or_else(|| self.program.schema(), |upgrading| upgrading.upgrade.schema())
    }

    /// Adds the failures of single nodes and links, the deadlines, and the messages from outside.
    fn add_environment(
        &self,
        system: System<DifferentialProcess>,
    ) -> Outcome<System<DifferentialProcess>> {
        let Environment { crashes, kept, cuts, .. } = self.deployment.environment.clone();
        let client = |client: evc_deployment::Client<_>| Client {
            requests: client.requests,
            times: client.times,
        };
        let schema = self.schema();
        let clients = self.deployment.clients(&schema)?.into_iter().map(client).collect();
        let system = system.with_failures(Failures { crashing: crashes.nodes, kept, cuts });
        let system = system.with_deadlines(Deadlines {
            is_deadline: Arc::new(move |action| schema.is_deadline(action)),
            takeover: self.upgrade.map(|upgrading| upgrading.upgrade.takeover_action()),
        });
        let system = system.with_delayed_messages(self.first_messages()?).map_err(other_error)?;
        system.with_clients(clients).map_err(other_error)
    }

    /// Returns the initial messages, each with its departure time in milliseconds. Unless delays
    /// are timed, a message may arrive at any time.
    ///
    /// # Errors
    /// If delays are timed, and a message has a range of times.
    pub fn first_messages(&self) -> Outcome<Vec<(Loc, Message, u64)>> {
        let messages = self.deployment.messages(&self.schema())?;
        let timed = |((to, msg), at): ((Loc, Message), Interval)| match self.network.delays {
            Delays::Any => Ok((to, msg, 0)),
            Delays::Timed if at.start() == at.end() => Ok((to, msg, *at.start())),
            Delays::Timed => Err(other_error(format!(
                "timed delays need a single time for the message to `{to}`, not the range \
                 `at = \"{}..{}\"`",
                at.start(),
                at.end()
            ))),
        };
        messages.into_iter().zip(self.deployment.arrivals()).map(timed).collect()
    }
}

/// Returns an error if a process fails at run time when it boots. A failed step changes nothing, so
/// a search could not distinguish its restart from its first start.
fn reject_faulting_boots(nodes: &[(Loc, Option<DifferentialProcess>)], boot: &Message) -> Outcome {
    for (loc, process) in nodes {
        if let Some(Err(fault)) = process.as_ref().map(|it| it.sends_after(boot.clone())) {
            return Err(other_error(format!(
                "restarts cannot be searched, because `{loc}` has a run-time error when it boots: \
                 {fault}"
            )));
        }
    }
    Ok(())
}
