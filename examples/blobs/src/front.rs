//! A front for HTTP: `PUT`, `GET` and `DELETE /KEY`, and `POST /KEY/copy/OTHER`.

use std::error::Error;
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use axum::Router;
use axum::extract::{Path, State};
use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use blobs::Meta;
use blobs::spec::{self, Request};
use evc_net::{CallError, Calls, Config, EmbeddedClient, Limits, Program};
use evc_runtime::{Bytes, Encoded, Loc, Sum};

evc_net::program!(Chain, "blob-front", spec<Bytes, Encoded<Meta>>);

type Blob = spec::Blob<Bytes, Encoded<Meta>>;
type Command = spec::Command<Bytes, Encoded<Meta>>;
type Msg = spec::Msg<Bytes, Encoded<Meta>>;

/// A status with its reason.
type Refusal = (StatusCode, String);

#[derive(Clone)]
struct Front {
    calls: Calls<<Chain as Program>::Schema>,
    servers: Arc<[Loc]>,
    /// The place of the server that gets the next request first.
    head: Arc<AtomicUsize>,
}

impl Front {
    /// Carries out a command, and returns the blob that it has found. After 503 a client may repeat
    /// its request; after 504 the request may have had its effect.
    async fn perform(&self, command: Command) -> Result<Option<Blob>, Refusal> {
        let first = self.head.load(Ordering::Relaxed);
        let client = self.calls.location();
        let mut reasons = String::new();
        let in_turn = self.servers.iter().copied().enumerate().cycle().skip(first);
        for (place, server) in in_turn.take(self.servers.len()) {
            let request = |id| Msg::Request(Request { client, id, command: command.clone() });
            match self.calls.call(server, request).await {
                Ok(Msg::Reply(reply)) => {
                    self.head.store(place, Ordering::Relaxed);
                    return Ok(if let Sum::Inl(blob) = reply.found { Some(blob) } else { None });
                }
                Ok(_) => reasons += &format!("{server}: not the head\n"),
                Err(error @ CallError::Unknown) => {
                    self.head.store((place + 1) % self.servers.len(), Ordering::Relaxed);
                    return Err((StatusCode::GATEWAY_TIMEOUT, format!("{server}: {error}\n")));
                }
                Err(error) => reasons += &format!("{server}: {error}\n"),
            }
        }
        Err((StatusCode::SERVICE_UNAVAILABLE, reasons))
    }
}

fn internal(error: impl Error) -> Refusal {
    (StatusCode::INTERNAL_SERVER_ERROR, format!("{error}\n"))
}

fn missing() -> Refusal {
    (StatusCode::NOT_FOUND, "there is no such blob\n".to_owned())
}

async fn upload(
    State(front): State<Front>,
    Path(key): Path<String>,
    headers: HeaderMap,
    body: Bytes,
) -> Result<(), Refusal> {
    let content_type = headers.get(CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let meta = Meta { content_type: content_type.map(str::to_owned) };
    let blob = Blob { content: body, meta: Encoded::new(&meta).map_err(internal)? };
    front.perform(Command::Put((key, blob))).await.map(drop)
}

async fn download(
    State(front): State<Front>,
    Path(key): Path<String>,
) -> Result<Response, Refusal> {
    let blob = front.perform(Command::Get(key)).await?.ok_or_else(missing)?;
    let content_type = blob.meta.decode().map_err(internal)?.content_type;
    let mut response = blob.content.into_response();
    if let Some(content_type) = content_type {
        response.headers_mut().insert(CONTENT_TYPE, content_type.parse().map_err(internal)?);
    }
    Ok(response)
}

async fn delete(State(front): State<Front>, Path(key): Path<String>) -> Result<(), Refusal> {
    front.perform(Command::Delete(key)).await.map(drop)
}

async fn copy(
    State(front): State<Front>,
    Path(keys): Path<(String, String)>,
) -> Result<(), Refusal> {
    front.perform(Command::Copy(keys)).await?.map(drop).ok_or_else(missing)
}

/// The number of the call that a message answers.
fn answered(msg: &Msg) -> Option<i64> {
    match msg {
        Msg::Reply(reply) => Some(reply.id),
        Msg::Elsewhere(id) => Some(*id),
        _ => None,
    }
}

async fn serve() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [config, name, address] = &arguments[..] else {
        return Err("usage: blob-front CONFIG NAME HOST:PORT".into());
    };
    let config = Config::read(config.as_ref())?;
    let program = Chain::new(config.values(Chain::PARAMETERS)?)?;
    let client = EmbeddedClient::connect(&config, Loc::new(name), program.schema()).await?;
    let front = Front {
        calls: client.into_calls(Limits::default(), answered),
        servers: program.params.servers.as_slice().into(),
        head: Arc::default(),
    };
    let router = Router::new()
        .route("/{key}", get(download).put(upload).delete(delete))
        .route("/{key}/copy/{other}", post(copy))
        .with_state(front);
    Ok(axum::serve(evc_net::bind_tcp(address).await?, router).await?)
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let served = serve().await.inspect_err(|error| eprintln!("blob-front: {error}"));
    if served.is_ok() { ExitCode::SUCCESS } else { ExitCode::from(2) }
}
