//! A front for HTTP: `POST /` adds a note, and `GET /` lists all.

#[rustfmt::skip]
#[path = "../spec.rs"]
mod spec;

use axum::{Json, Router, extract::State, http::StatusCode, routing::get};
use evc_net::{CallError, Calls, Config, EmbeddedClient, Limits, Program};
use evc_runtime::{Encoded, Loc};
use spec::{Msg, Request};

#[derive(serde::Serialize, serde::Deserialize)]
struct Note {
    author: String,
    text: String,
}

evc_net::program!(Board, "front", spec<Encoded<Note>>);

type Front = (Calls<<Board as Program>::Schema>, Loc);
type Answer = Result<Json<Vec<Note>>, StatusCode>;

async fn exchange((calls, relay): Front, notes: Vec<Encoded<Note>>) -> Answer {
    let client = calls.location();
    match calls.call(relay, |id| Msg::Request(Request { client, id, notes })).await {
        Ok(Msg::Reply(reply)) => {
            let notes: Result<_, _> = reply.notes.iter().map(Encoded::decode).collect();
            notes.map(Json).map_err(|_| StatusCode::INTERNAL_SERVER_ERROR)
        }
        Ok(_) | Err(CallError::Unknown) => Err(StatusCode::GATEWAY_TIMEOUT),
        Err(_) => Err(StatusCode::SERVICE_UNAVAILABLE),
    }
}

async fn list(State(front): State<Front>) -> Answer {
    exchange(front, Vec::new()).await
}

async fn add(State(front): State<Front>, Json(note): Json<Note>) -> Answer {
    let note = Encoded::new(&note).map_err(|_| StatusCode::BAD_REQUEST)?;
    exchange(front, vec![note]).await
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let port: u16 = std::env::args().nth(1).ok_or("usage: front PORT")?.parse()?;
    let config = Config::read("board.toml".as_ref())?;
    let board = Board::new(config.values(Board::PARAMETERS)?)?;
    let name = Loc::new(&format!("front-{port}"));
    let client = EmbeddedClient::connect(&config, name, board.schema()).await?;
    let calls = client.into_calls(Limits::default(), |msg| match msg {
        Msg::Reply(reply) => Some(reply.id),
        _ => None,
    });
    let router = Router::new().route("/", get(list).post(add));
    let socket = tokio::net::TcpListener::bind(("127.0.0.1", port)).await?;
    Ok(axum::serve(socket, router.with_state((calls, board.params.relay))).await?)
}
