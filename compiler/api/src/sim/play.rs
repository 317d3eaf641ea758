//! Runs whose steps the caller chooses.

use std::sync::Arc;

use evc_deployment::{Remembered, installed, machines};
use evc_interp::Message;
use evc_reference::ReferenceProcess;
use evc_runtime::sim::World;
use evc_runtime::trace::{Posted, Trace, Written};
use evc_runtime::{Loc, Process, Schema, stack};
use evc_sim::{Liars, Recorded, Run, Simulation};

use super::prepared::Prepared;
use super::report::{Order, Report};
use super::settings::{Engine, Settings};
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::{Host, with_generated};

/// Chooses the steps of a run, for the processes of any engine.
pub trait Player: Sync {
    /// Takes steps in the world of a game. Returns the final world and the trace that leads to it.
    ///
    /// # Errors
    /// Any error ends the simulation.
    fn play<P: Process, S: Schema<Msg = P::Msg> + Clone>(
        &self,
        game: Game<'_, P, S>,
    ) -> Result<(World<P, S>, Trace)>;

    /// Takes the place of [`Self::play`] if some nodes lie. They send only what the player lets
    /// them [tell](Liars::tell), which is nothing by default.
    ///
    /// # Errors
    /// Any error ends the simulation.
    fn play_with_liars<P: Process, S: Schema<Msg = P::Msg> + Clone>(
        &self,
        game: Game<'_, P, S>,
        _liars: &Liars<'_>,
    ) -> Result<(World<P, S>, Trace)> {
        self.play(game)
    }
}

/// A run before its first step.
pub struct Game<'a, P: Process, S: Schema<Msg = P::Msg>> {
    /// The processes, with the first messages in flight.
    pub world: World<P, S>,
    /// The requests of clients, which are in flight from the start.
    pub posted: Vec<Posted>,
    /// The trace to follow instead of the schedule, if the settings name one.
    pub script: Option<&'a Written<'a>>,
    /// Whether a run that ends in a world is not complete.
    pub has_to_go_on: &'a dyn Fn(&World<P, S>) -> bool,
    /// How states are printed.
    pub remembered: Arc<Remembered>,
}

/// Lets a player choose the steps of a run, and judges the claims on it. The text of the report has
/// no chart, because the player has seen each step.
///
/// # Errors
/// As [`simulate`](super::simulate), and those of the player.
pub fn play(
    deployment: &Deployment,
    settings: &Settings,
    host: &dyn Host,
    player: &impl Player,
) -> Result<Report> {
    stack::ample_once(|| {
        let prepared = Prepared::in_memory(deployment, settings, host)?;
        let claims = prepared.claims()?;
        let simulation = &prepared.simulation();
        let deployment = simulation.deployment;
        let run = match (settings.engine, &prepared.system) {
            (Engine::All, _) => {
                let message = "an interactive run uses one engine: choose it with `--engine`";
                return Err(Error::environment(message));
            }
            (Engine::Interp, Some(system)) => {
                let program = deployment.program(system)?;
                run(simulation, player, program.schema(), machines(&program, simulation.places())?)
            }
            (Engine::Native, Some(system)) => with_generated(host, deployment, system, |program| {
                let nodes = installed(simulation.places(), |loc| program.at(loc))?;
                run(simulation, player, program.schema(), nodes)
            }),
            (Engine::Reference, _) | (_, None) => {
                let reference = deployment.reference()?;
                let at = |loc| ReferenceProcess::<Message>::at(&reference, loc);
                run(simulation, player, reference.schema(), installed(simulation.places(), at)?)
            }
        };
        prepared.report(run?, claims, Order::Interactive)
    })
}

fn run<P: Process, S: Schema<Msg = P::Msg> + Clone>(
    simulation: &Simulation<'_>,
    player: &impl Player,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
) -> Result<Run> {
    let start = simulation.start(schema, nodes)?;
    let script = simulation.script.map(Recorded::whole).transpose()?;
    let game = Game {
        world: start.world.clone(),
        posted: start.posted.clone(),
        script: script.as_ref(),
        has_to_go_on: &|world| simulation.has_to_go_on(world),
        remembered: simulation.deployment.remembered(),
    };
    let (ended, trace) = if simulation.deployment.liars.is_empty() {
        player.play(game)?
    } else {
        player.play_with_liars(game, &Liars::new(simulation.deployment, start.world.schema())?)?
    };
    Ok(simulation.played(start, &ended, trace)?)
}
