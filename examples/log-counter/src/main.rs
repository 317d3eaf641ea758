//! Replicated counters over HTTP: `POST /NAME` counts one up, and `GET /NAME` reads it.

use std::collections::BTreeMap;
use std::error::Error;
use std::io::{self, Read};
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::get;
use evc_log::{
    CallError, Config, Failure, Log, STOP_WAIT_MAX, Signal, Signals, Start, StateMachine,
};
use serde::{Deserialize, Serialize};
use tokio::net::TcpListener;
use tokio::sync::oneshot;
use tokio::time::timeout;

#[derive(Default)]
struct Counters(BTreeMap<String, u64>);

#[derive(Serialize, Deserialize)]
enum Command {
    Increment { name: String },
}

impl StateMachine for Counters {
    type Command = Command;
    type Reply = u64;
    type Snapshot = Vec<u8>;

    fn apply(&mut self, _index: u64, Command::Increment { name }: Command) -> io::Result<u64> {
        let count = self.0.entry(name).or_default();
        *count += 1;
        Ok(*count)
    }

    fn snapshot(&mut self) -> io::Result<Vec<u8>> {
        Ok(serde_json::to_vec(&self.0)?)
    }

    fn restore(&mut self, _index: u64, from: &mut dyn Read) -> io::Result<()> {
        self.0 = serde_json::from_reader(from)?;
        Ok(())
    }
}

type Response = (StatusCode, String);

/// After 503 a client may repeat its request; after 504 the request may have been counted.
fn respond(count: Result<u64, CallError>) -> Response {
    match count {
        Ok(count) => (StatusCode::OK, format!("{count}\n")),
        Err(error @ CallError::Unknown) => (StatusCode::GATEWAY_TIMEOUT, format!("{error}\n")),
        Err(error) => (StatusCode::SERVICE_UNAVAILABLE, format!("{error}\n")),
    }
}

async fn increment(State(log): State<Log<Counters>>, Path(name): Path<String>) -> Response {
    respond(log.propose(Command::Increment { name }).await)
}

async fn count(State(log): State<Log<Counters>>, Path(name): Path<String>) -> Response {
    respond(log.read(move |counters| counters.0.get(&name).copied().unwrap_or(0)).await)
}

async fn serve() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let usage = "usage: log-counter CONFIG NAME DATA HOST:PORT [--found]";
    let ([config, name, data, address], options) = arguments.split_first_chunk().ok_or(usage)?;
    let start = match options {
        [] => Start::Existing,
        [option] if option == "--found" => Start::Found,
        _ => return Err(usage.into()),
    };
    // If the disk hangs, this exits with status 2, ten seconds after SIGTERM or Ctrl-C.
    let mut signals = Signals::new()?.with_forced_exit(Duration::from_secs(10), 2);
    let stop = async { while !matches!(signals.next().await, Signal::Stop(_)) {} };
    let config = Config::read(config.as_ref())?;
    let socket = TcpListener::bind(address).await?;
    let log = Log::open(&config, name, data, start, Counters::default()).await?;
    let router = Router::new().route("/{name}", get(count).post(increment)).with_state(log.clone());
    let (close, closing) = oneshot::channel::<()>();
    let server = axum::serve(socket, router).with_graceful_shutdown(async { _ = closing.await });
    let mut server = tokio::spawn(server.into_future());
    tokio::select! {
        served = &mut server => return Ok(served??),
        stopped = log.stopped() => return Ok(stopped?),
        () = stop => drop(close),
    }
    // Open requests get their answers first. Without a majority, they may take too long for that.
    if let Ok(served) = timeout(STOP_WAIT_MAX, server).await {
        served??;
    }
    Ok(log.stop().await?)
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    // Without a subscriber, nobody sees the warnings of the log.
    tracing_subscriber::fmt().init();
    let served = serve().await.inspect_err(|error| eprintln!("log-counter: {error}"));
    std::process::exit(match served {
        Ok(()) => 0,
        Err(error) if error.downcast_ref().is_some_and(Failure::is_permanent) => 3,
        Err(_) => 2,
    })
}
