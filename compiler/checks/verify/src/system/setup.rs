//! Creates the system of processes of a deployment.

use std::sync::Arc;

use evc_deployment::{Deployment, Environment, Interval, MessageFilter, installed, machines};
use evc_interp::{Machine, Message, Messages, Program};
use evc_runtime::remote::Remote;
use evc_runtime::{Loc, Schema};
use evc_search::{Client, Deadlines, Delays, Failures, Faults, Lies, Model, Network, System};

use crate::error::{Outcome, input};
use crate::system::interpreted::Interpreted;
use crate::system::mentions;
use crate::system::process::{DifferentialProcess, EnginePair, Unhandled, processes};
use crate::system::program_cache::ProgramCache;
use crate::system::upgrade::{Shadow, Upgrade, UpgradingNode};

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
    /// The messages that liars can send, if there are any.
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
    /// The nodes at some locations.
    pub(crate) fn nodes(self, locs: impl Iterator<Item = Loc>) -> Outcome<Vec<(Loc, Interpreted)>> {
        let node = |loc| UpgradingNode::at(self.upgrade, loc, self.shadow, self.faults);
        Ok(installed(locs, |loc| node(loc).map(|node| Interpreted::Upgrading(node.into())))?)
    }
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
        let Self { deployment, program, network, unhandled, lies, program_cache, upgrade } = *self;
        let schema = program.schema();
        let followed = MessageFilter::new(deployment, program.schema())?;
        let create = || processes(program, deployment.config.internal(), generated, unhandled);
        let mixed = |(loc, node)| (loc, Some(DifferentialProcess::new(Some(node), unhandled)));
        let nodes = match (upgrade, program_cache.filter(|_| generated.is_none())) {
            (Some(upgrade), _) => {
                upgrade.nodes(deployment.config.internal())?.into_iter().map(mixed).collect()
            }
            (None, Some(program_cache)) => program_cache.nodes(program, create)?,
            (None, None) => create()?,
        };
        let boots = deployment.config.boot;
        let restart = evc_runtime::schema::restart(&self.schema()).filter(|_| network.crash > 0);
        if restart.is_some() && boots {
            refuse_faulting_boots(&nodes, &schema.boot())?;
        }
        let prepared = |node: DifferentialProcess| match &restart {
            Some(restart) => node.within(&followed).restarting(restart.clone(), boots),
            None => node.within(&followed),
        };
        let model = Model {
            nodes: nodes.into_iter().map(|(loc, node)| (loc, node.map(prepared))).collect(),
            initial: Vec::new(),
            boot: boots.then(|| schema.boot()),
            network,
        };
        let system = System::new(model).map_err(input)?.with_mentions(mentions::of);
        let system = if restart.is_some() {
            system.with_reboots(schema.boot(), DifferentialProcess::boot_is_restart)
        } else {
            system
        };
        let system = self.environment(system)?;
        let system = match lies {
            Some(lies) => system.with_lies(lies.clone()).map_err(input)?,
            None => system,
        };
        Ok((system, followed))
    }

    /// Like [`Self::system`], with processes that memoize nothing, for runs that rarely repeat a
    /// state.
    pub(crate) fn walked_system(
        &self,
    ) -> Outcome<(System<DifferentialProcess>, Option<Arc<MessageFilter>>)> {
        let (mut system, filter) = Self { program_cache: None, ..*self }.system(None)?;
        system.prepare(|_, process| process.drop_cache());
        Ok((system, filter))
    }

    /// The initial process of each node, without the cache of a search.
    pub(crate) fn installed(&self) -> Outcome<Vec<(Loc, Option<Interpreted>)>> {
        let locs = self.deployment.config.internal();
        let plain = |(loc, machine): (Loc, Option<Machine>)| {
            (loc, machine.map(|machine| Interpreted::Machine(machine.into())))
        };
        Ok(match self.upgrade {
            Some(upgrade) => {
                upgrade.nodes(locs)?.into_iter().map(|(loc, node)| (loc, Some(node))).collect()
            }
            None => machines(self.program, locs)?.into_iter().map(plain).collect(),
        })
    }

    /// The messages that nodes exchange. In an upgrade, the program may be that of the shadows,
    /// which has neither actions nor signatures.
    fn schema(&self) -> Messages {
        self.upgrade.map_or_else(|| self.program.schema(), |upgrading| upgrading.upgrade.schema())
    }

    /// Adds the failures of single nodes and links, the deadlines, and the messages from outside.
    fn environment(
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
            takeover: self.upgrade.map(|upgrading| upgrading.upgrade.takeover()),
        });
        let system = system.with_late(self.first_messages()?).map_err(input)?;
        system.with_clients(clients).map_err(input)
    }

    /// The first messages, each with the time at which it departs in milliseconds. Unless delays
    /// are timed, a message may arrive at any time.
    ///
    /// # Errors
    /// If delays are timed, and a message has a range of times.
    pub fn first_messages(&self) -> Outcome<Vec<(Loc, Message, u64)>> {
        let messages = self.deployment.messages(&self.schema())?;
        let timed = |((to, msg), at): ((Loc, Message), Interval)| match self.network.delays {
            Delays::Any => Ok((to, msg, 0)),
            Delays::Timed if at.start() == at.end() => Ok((to, msg, *at.start())),
            Delays::Timed => Err(input(format!(
                "timed delays cannot be combined with `at = \"{}..{}\"`, because they do not cover \
                 every time: give the message to `{to}` one time",
                at.start(),
                at.end()
            ))),
        };
        messages.into_iter().zip(self.deployment.arrivals()).map(timed).collect()
    }
}

/// Refuses processes whose boot faults. A fault changes nothing, so a search could not tell their
/// restart from their first start.
fn refuse_faulting_boots(nodes: &[(Loc, Option<DifferentialProcess>)], boot: &Message) -> Outcome {
    for (loc, process) in nodes {
        if let Some(Err(fault)) = process.as_ref().map(|it| it.sends_after(boot.clone())) {
            return Err(input(format!(
                "restarts cannot be searched, because `{loc}` faults when it boots: {fault}"
            )));
        }
    }
    Ok(())
}
