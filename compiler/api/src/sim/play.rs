//! Runs whose steps the caller chooses.

use std::sync::Arc;

use evc_deployment::{Remembered, install_processes};
use evc_interp::Message;
use evc_reference::ReferenceProcess;
use evc_runtime::erased::{AnyProcess, AnySchema};
use evc_runtime::sim::World;
use evc_runtime::trace::{Posted, Trace, Written};
use evc_runtime::{Fault, Loc, Process, Schema, stack};
use evc_sim::{Liars, Recorded, Run, Simulation};

use super::prepared::Prepared;
use super::report::{Order, Report};
use super::settings::{Engine, Settings};
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::{Host, with_generated_program};

/// Chooses the steps of a run, for the processes of any engine.
pub trait Player: Sync {
    /// Takes steps in the world of `game`. Returns the final world and the trace that leads to it.
    ///
    /// # Errors
    /// Any error ends the simulation.
    fn play<P: Process, S: Schema<Msg = P::Msg> + Clone>(
        &self,
        game: Game<'_, P, S>,
    ) -> Result<(World<P, S>, Trace)>;

    /// Is called instead of [`Self::play`] if some nodes are Byzantine. These nodes send only the
    /// messages that the player passes to [`tell`](Liars::tell). By default they send nothing.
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
    /// Returns whether a run that stops in the given world would be incomplete.
    pub has_to_go_on: &'a dyn Fn(&World<P, S>) -> bool,
    /// How states are printed.
    pub remembered: Arc<Remembered>,
}

/// Lets `player` choose the steps of a run, and evaluates the claims on it. The text of the report
/// has no chart, because the player has seen each step.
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
        let prepared = Prepared::for_interactive_run(deployment, settings, host)?;
        let claims = prepared.selected_claims()?;
        let simulation = &prepared.base_simulation();
        let deployment = simulation.deployment;
        let run = match (settings.engine, &prepared.system) {
            (Engine::All, _) => {
                let message = "an interactive run uses one engine: choose it with `--engine`";
                return Err(Error::environment(message));
            }
            (Engine::Interp, Some(system)) => {
                let program = deployment.program(system)?;
                let at = |loc| AnyProcess::installed(program.at(loc));
                play_with_processes(simulation, player, AnySchema::new(program.schema()), &at)
            }
            (Engine::Native, Some(system)) => {
                with_generated_program(host, deployment, system, |program| {
                    let at = |loc| AnyProcess::installed(program.at(loc));
                    play_with_processes(simulation, player, AnySchema::new(program.schema()), &at)
                })
            }
            (Engine::Reference, _) | (_, None) => {
                let reference = deployment.reference()?;
                let at =
                    |loc| AnyProcess::installed(ReferenceProcess::<Message>::at(&reference, loc));
                play_with_processes(simulation, player, AnySchema::new(reference.schema()), &at)
            }
        };
        prepared.build_report(run?, claims, Order::Interactive)
    })
}

/// Starts a world with the processes that `at` installs, lets `player` take the steps, and returns
/// the resulting run. The processes are boxed, so that a player is compiled once for all engines.
fn play_with_processes(
    simulation: &Simulation<'_>,
    player: &impl Player,
    schema: AnySchema,
    at: &dyn Fn(Loc) -> Result<Option<AnyProcess>, Fault>,
) -> Result<Run> {
    let nodes = install_processes(simulation.process_locations(), at)?;
    let start = simulation.initial_world(schema, nodes)?;
    let script = simulation.script.map(Recorded::parse_all_steps).transpose()?;
    let game = Game {
        world: start.world.clone(),
        posted: start.posted.clone(),
        script: script.as_ref(),
        has_to_go_on: &|world| simulation.is_incomplete(world),
        remembered: simulation.deployment.remembered(),
    };
    let (ended, trace) = if simulation.deployment.liars.is_empty() {
        player.play(game)?
    } else {
        player.play_with_liars(game, &Liars::new(simulation.deployment, start.world.schema())?)?
    };
    Ok(simulation.run_from_chosen_steps(start, &ended, trace)?)
}
