//! Runs nodes as the main work of a program. Signals stop and reconfigure the nodes.

use std::sync::Arc;

use evc_runtime::{Process, Schema};
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tracing::info;

use super::reload::follow;
use super::signals::{Signal, Signals};
use super::{Cluster, RunError};
use crate::config::Config;
use crate::report::streams;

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

    /// Does the same as [`Cluster::run_until_signal`] with signals that the program has created
    /// before it bound the nodes. Then no signal kills it while data folders are read.
    ///
    /// # Errors
    /// As for [`Cluster::run`].
    pub async fn run_with_signals(self, config: &Config, signals: Signals) -> Result<(), RunError> {
        until_signal(self, &config.file, signals).await
    }
}

/// Binds nodes on a new runtime, and runs them until they end. Blocks.
pub(super) fn bind_and_run<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    bind: impl Future<Output = Result<Cluster<P, S>, RunError>>,
) -> Result<(), RunError> {
    let ended = block_on(async {
        // Before the nodes can be reached, so that a signal always ends them properly.
        let signals = Signals::new().map_err(RunError::System)?;
        until_signal(bind.await?, &config.file, signals).await
    })?;
    if let Err(error) = &ended
        && streams::is_log_blocked()
    {
        // The caller would wait for ever when it prints the error.
        std::process::exit(error.exit_code().into());
    }
    ended
}

/// Runs nodes until a signal ends them. SIGHUP makes them read their certificates again, and the
/// configuration, which has to pass a check.
async fn until_signal<P: Process, S: Schema<Msg = P::Msg>>(
    cluster: Cluster<P, S>,
    file: &str,
    mut signals: Signals,
) -> Result<(), RunError> {
    let hangup = Arc::new(Notify::new());
    // It ends with this function.
    let mut following = JoinSet::new();
    let directory = cluster.directory();
    let certificates = cluster.certificates();
    let check = cluster.check_reload;
    following.spawn(follow(file.to_owned(), directory, certificates, check, Arc::clone(&hangup)));
    let stopper = cluster.stopper();
    signals.stop(stopper.clone());
    let mut running = std::pin::pin!(cluster.run());
    let mut is_stopping = false;
    loop {
        tokio::select! {
            biased;
            signal = signals.next() => match signal {
                Signal::Reload => hangup.notify_one(),
                Signal::Stop(_) if is_stopping => return Ok(()),
                Signal::Stop(signal) => {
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
