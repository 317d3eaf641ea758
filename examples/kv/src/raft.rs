//! The Raft back end. It is built on [`evc_log`], so its members can be replaced.

pub mod backup;
mod start_files;

use std::path::Path;
use std::time::Duration;

use evc_log::{Config, Failure, Log, STOP_WAIT_MAX, Settings, Start};
use evc_net::{Signal, Signals};
use kv_core::member::Member;
use kv_core::member::clock::Clock;
use kv_core::member::machine::Machine;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tracing::{info, warn};

use crate::backend::Backend;
use crate::gate::Gate;
use crate::limits::Limits;
use crate::listener::{self, bind_client_socket, check_ports};
use crate::options::Request;
use crate::trouble::Trouble;

/// How long connections may take to write the errors of commands that a stop has ended.
const LAST_REPLIES_TIME_MAX: Duration = Duration::from_millis(300);

/// Runs the members that the command line asks for, until the program is stopped.
///
/// # Errors
/// If the configuration is wrong, or a member cannot run.
pub async fn serve(request: Request, mut signals: Signals) -> Result<(), Trouble> {
    let config = match &request.config {
        Some(path) => Config::read(path)?,
        None => Config::parse("raft.toml", include_str!("../raft.toml"))?,
    };
    let locs = request.selected_locs(&config)?;
    if locs.len() > 1 && request.metrics.is_some() {
        return Err(Trouble::usage(
            "with Raft, `--metrics` is for one server: name it with `--node`",
        ));
    }
    if locs.len() > 1 && request.listen_peers.is_some() {
        return Err(Trouble::usage("`--listen-peers` is for one server: name it with `--node`"));
    }
    let scratch;
    let data = match &request.data {
        Some(data) => data.as_path(),
        None if request.config.is_none() => {
            scratch = tempfile::tempdir().map_err(evc_net::RunError::System)?;
            scratch.path()
        }
        None => return Err(Trouble::usage("Raft needs a folder: add `--data DIR`")),
    };
    let usual = if request.config.is_none() { Start::Found } else { Start::Existing };
    let start = request.start.clone().unwrap_or(usual);
    let gate = Gate::new(&request.access)?;
    let limits = Limits::new(&config, locs.len(), request.timeout, gate);
    let mut settings = Settings::default();
    settings.call_timeout = request.timeout;
    settings.heartbeat = request.heartbeat.unwrap_or(settings.heartbeat);
    settings.election_timeout = request.election_timeout.unwrap_or(settings.election_timeout);
    settings.listen.clone_from(&request.listen_peers);
    settings.metrics.clone_from(&request.metrics);
    if let Some(bytes) = request.snapshot_bytes {
        settings.snapshot_bytes = bytes;
        settings.memory_bytes =
            settings.memory_bytes.min(usize::try_from(bytes).unwrap_or(usize::MAX));
    }

    check_ports(&request.listen, locs.len()).await?;
    let mut logs = Vec::new();
    let mut clocks = JoinSet::new();
    let mut listeners = JoinSet::new();
    let mut ends = JoinSet::new();
    for loc in locs {
        let clock = Clock::of_machine();
        let open = |start| {
            let machine = Machine::new(limits.replies.clone(), clock.clone());
            Log::open_with(&config, loc.name(), data, start, machine, &settings)
        };
        let mut opened = open(start.clone()).await;
        if request.awaits_start && matches!(opened, Err(Failure::NoFolder(_))) {
            let Some(start) = start_files::wait_for_one(data, &mut signals).await else {
                return Ok(());
            };
            opened = open(start).await;
        }
        let log = opened.map_err(Trouble::Member)?;
        let socket = bind_client_socket(&request.listen, logs.len()).await?;
        let backup = data.join(format!("{}.backup", evc_net::config::file_name(loc)));
        let member = Member::new(log.clone(), clock, request.quota_bytes, backup);
        clocks.spawn(member.clone().keep_time());
        listeners.spawn(listener::serve(socket, Backend::Log(member), limits.clone()));
        logs.push(log.clone());
        ends.spawn(async move { log.stopped().await });
    }
    if request.awaits_start {
        start_files::remove_all(data).map_err(evc_net::RunError::System)?;
    }
    loop {
        tokio::select! {
            Some(ended) = ends.join_next() => return ended?.map_err(Trouble::Member),
            signal = signals.next() => match signal {
                Signal::Reload => reload_config(request.config.as_deref(), &logs, &limits.gate),
                Signal::Stop(_) => break,
                _ => {}
            },
        }
    }
    info!("stopping");
    clocks.shutdown().await;
    limits.shutdown.request();
    // Without a quorum, open commands fail when their log stops.
    let has_answered_all = timeout(STOP_WAIT_MAX, join_all(&mut listeners)).await.is_ok();
    if !has_answered_all {
        warn!("stops although some clients may not have all their replies");
    }
    for log in logs {
        log.stop().await.map_err(Trouble::Member)?;
    }
    // A client that reads nothing does not get its errors.
    drop(timeout(LAST_REPLIES_TIME_MAX, join_all(&mut listeners)).await);
    Ok(())
}

/// Waits until all tasks have ended. Unlike [`JoinSet::join_all`], it can be cancelled and resumed.
async fn join_all(tasks: &mut JoinSet<()>) {
    while let Some(ended) = tasks.join_next().await {
        ended.expect("a listener does not panic");
    }
}

/// Reads the configuration and all certificates again.
fn reload_config(path: Option<&Path>, logs: &[Log<Machine>], gate: &Gate) {
    if let Err(error) = gate.reload() {
        warn!("the old password and certificate for clients stay in use: {error}");
    }
    let Some(path) = path else { return };
    let config = Config::read(path);
    match config.and_then(|config| logs.iter().try_for_each(|log| log.reload(&config))) {
        Ok(()) => info!("`{}` is read again", path.display()),
        Err(error) => warn!("the old addresses or certificates stay in use: {error}"),
    }
}
