//! Runs nodes as the main work of a program. Signals stop and reconfigure the nodes.

use std::sync::Arc;

use evc_runtime::{Process, Schema};
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tracing::info;

use super::reload::reload_on_hangup;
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

    /// Does the same as [`Cluster::run_until_signal`], but with `signals` that the program created
    /// before it bound the nodes. That way, no signal kills the program while data folders are
    /// read.
    ///
    /// # Errors
    /// As for [`Cluster::run`].
    pub async fn run_with_signals(self, config: &Config, signals: Signals) -> Result<(), RunError> {
        run_and_handle_signals(self, config, signals).await
    }
}

/// Binds nodes on a new runtime, and runs them until they end. Blocks.
pub(super) fn bind_and_run<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    bind: impl Future<Output = Result<Cluster<P, S>, RunError>>,
) -> Result<(), RunError> {
    let ended = block_on(async {
        // Install the handlers before the nodes can be reached, so that a signal always stops them
        // cleanly.
        let signals = Signals::new().map_err(RunError::System)?;
        run_and_handle_signals(bind.await?, config, signals).await
    })?;
    if let Err(error) = &ended
        && streams::is_log_blocked()
    {
        // The log is blocked, so the caller would hang while printing the error.
        std::process::exit(error.exit_code().into());
    }
    ended
}

/// Runs the nodes until a signal stops them. On SIGHUP, reloads the certificates and the
/// file of `config`, which must pass the cluster's reload check.
async fn run_and_handle_signals<P: Process, S: Schema<Msg = P::Msg>>(
    cluster: Cluster<P, S>,
    config: &Config,
    mut signals: Signals,
) -> Result<(), RunError> {
    let hangup = Arc::new(Notify::new());
    // Dropping this set cancels the reload task when the function returns.
    let mut following = JoinSet::new();
    let directory = cluster.directory();
    let certificates = cluster.certificates();
    let check = cluster.check_reload;
    following.spawn(reload_on_hangup(
        config.file.clone(),
        directory,
        certificates,
        check,
        config.tls.is_some(),
        Arc::clone(&hangup),
    ));
    let stopper = cluster.stopper();
    signals.set_stopper(stopper.clone());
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
            ended = &mut running => return ended.map(|()| streams::drain_output_and_log()),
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
