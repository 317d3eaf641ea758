//! Runs nodes as the main work of a program. Signals stop and reconfigure the nodes.

use std::sync::Arc;

use evc_runtime::{Loc, Process, Schema};
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tracing::info;

use super::reload::{Check, follow};
use super::signals::{Signal, Signals};
use super::{Cluster, Options, RunError};
use crate::addresses::is_of_this_machine;
use crate::config::{Config, Place};
use crate::gateway::Gateways;
use crate::journal::Predecessor;
use crate::streams;

impl<P: Process, S: Schema<Msg = P::Msg>> Cluster<P, S> {
    /// Does the same as [`Cluster::run`] until a signal (SIGINT, or SIGTERM where it exists) ends
    /// the run. The program exits if stopping takes more than two seconds, not counting the time to
    /// store states, or if a second signal comes.
    ///
    /// # Errors
    /// As for [`Cluster::run`], and if the system provides no signals.
    pub async fn run_until_signal(self, config: &Config) -> Result<(), RunError> {
        self.run_with_signals(config, Signals::new().map_err(RunError::System)?).await
    }

    /// Does the same as [`Cluster::run_until_signal`] with signals that the program has received
    /// since before [`Cluster::bind`]. Then no signal kills it while data folders are read.
    ///
    /// # Errors
    /// As for [`Cluster::run`].
    pub async fn run_with_signals(self, config: &Config, signals: Signals) -> Result<(), RunError> {
        until_signal(self, &config.file, signals, |_| Ok(())).await
    }
}

/// Runs nodes in this program until a signal (SIGINT, or SIGTERM where it exists) or
/// [`Options::until`] ends them, as `evc run` and generated programs do. Blocks.
///
/// # Errors
/// As for [`Cluster::bind`] and [`Cluster::run`], and if the system provides no runtime or signals.
pub fn run<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    options: Options,
) -> Result<(), RunError> {
    run_bound(config, Cluster::bind(config, schema, nodes, options), |_| Ok(()))
}

/// Does the same as [`run`] for nodes that take over from another version.
///
/// # Errors
/// As for [`run`].
pub fn run_from<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    options: Options,
    predecessor: Predecessor,
) -> Result<(), RunError> {
    run_bound(config, Cluster::bind_from(config, schema, nodes, options, predecessor), |_| Ok(()))
}

/// Does the same as [`run`], or with a predecessor as [`run_from`], and serves
/// [gateways](crate::gateway) while the nodes run.
///
/// # Errors
/// As for [`run`], and if the address of a gateway or of its location cannot be bound.
pub fn run_with_gateways<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    options: Options,
    predecessor: Option<Predecessor>,
    gateways: &Gateways,
) -> Result<(), RunError> {
    let bind = async {
        let mut cluster =
            Cluster::bind_with(config, schema, nodes, options, predecessor, &[]).await?;
        cluster.bind_gateways(config, gateways).await?;
        Ok(cluster)
    };
    run_bound(config, bind, |_| Ok(()))
}

/// Does the same as [`run`] in tests where some nodes lie: the processes of `liars` follow no
/// specification, and traces contain what they send.
///
/// # Errors
/// As for [`run`], and if a location may have the address of another machine.
pub fn run_with_liars<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    options: Options,
    liars: &[Loc],
) -> Result<(), RunError> {
    stays_here(config)?;
    if let (Some(address), Some((loc, _))) = (&options.listen, nodes.first())
        && !is_of_this_machine(address)
    {
        return Err(RunError::Elsewhere { loc: *loc, address: address.clone() });
    }
    run_bound(config, Cluster::bind_with(config, schema, nodes, options, None, liars), stays_here)
}

/// Binds nodes, and runs them until they end.
fn run_bound<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    bind: impl Future<Output = Result<Cluster<P, S>, RunError>>,
    check: Check,
) -> Result<(), RunError> {
    let ended = block_on(async {
        // Before the nodes can be reached, so that a signal always ends them properly.
        let signals = Signals::new().map_err(RunError::System)?;
        until_signal(bind.await?, &config.file, signals, check).await
    })?;
    if let Err(error) = &ended
        && streams::is_log_blocked()
    {
        // The caller would wait for ever when it prints the error.
        std::process::exit(error.exit_code().into());
    }
    ended
}

/// Checks that all locations have addresses of this machine.
fn stays_here(config: &Config) -> Result<(), RunError> {
    match config.places.iter().find(|place| !is_of_this_machine(&place.address)) {
        Some(Place { loc, address, .. }) => {
            Err(RunError::Elsewhere { loc: *loc, address: address.clone() })
        }
        None => Ok(()),
    }
}

/// Runs nodes until a signal ends them. SIGHUP makes them read their certificates again, and the
/// configuration, which has to pass a check.
async fn until_signal<P: Process, S: Schema<Msg = P::Msg>>(
    cluster: Cluster<P, S>,
    file: &str,
    mut signals: Signals,
    check: Check,
) -> Result<(), RunError> {
    let hangup = Arc::new(Notify::new());
    // It ends with this function.
    let mut following = JoinSet::new();
    let directory = cluster.directory();
    let certificates = cluster.certificates();
    following.spawn(follow(file.to_owned(), directory, certificates, check, Arc::clone(&hangup)));
    let stopper = cluster.stopper();
    signals.stop(stopper.clone());
    let mut running = std::pin::pin!(cluster.run());
    let mut is_stopping = false;
    loop {
        tokio::select! {
            biased;
            signal = signals.next() => match signal {
                Signal::Hangup => hangup.notify_one(),
                Signal::End(_) if is_stopping => return Ok(()),
                Signal::End(signal) => {
                    info!("stopping: {signal}");
                    stopper.stop();
                    is_stopping = true;
                }
            },
            ended = &mut running => return ended.map(|()| streams::drain()),
        }
    }
}

/// Runs a future of this crate to completion on a new runtime. Blocks.
///
/// # Errors
/// If the system gives no runtime.
pub fn block_on<T>(future: impl Future<Output = T>) -> Result<T, RunError> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(RunError::System)?;
    let output = runtime.block_on(future);
    // The lookup of a host name cannot be cancelled, and may take many seconds.
    runtime.shutdown_background();
    Ok(output)
}
