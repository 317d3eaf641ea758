//! The states of nodes as JSON, over HTTP on loopback.
//!
//! | page | has |
//! |---|---|
//! | `/state` | an object with the state of each node that has a process |
//! | `/state/NODE` | an object with the variables of that node |
//! | `/state/NODE/PATH` | one [part](super::select) |

use std::net::IpAddr;

use evc_runtime::json::{write_str, write_value};
use evc_runtime::{Process, Value};
use hyper::body::Incoming;
use hyper::header::HOST;
use hyper::http::uri::Authority;
use hyper::{Request, StatusCode};

use super::{InspectError, Inspector, select};
use crate::cluster::background::Background;
use crate::report::http::{self, Page, text_page, with_content_type};

/// Serves the pages on a thread of their own, until the result is dropped.
///
/// # Errors
/// If the system provides no thread.
pub(crate) fn serve<P: Process>(
    socket: std::net::TcpListener,
    inspector: Inspector<P>,
) -> std::io::Result<Background> {
    http::start("inspection", socket, move |request| answer(request, inspector.clone()))
}

async fn answer<P: Process>(request: Request<Incoming>, inspector: Inspector<P>) -> Page {
    if !is_for_loopback(&request) {
        return text_page(
            StatusCode::FORBIDDEN,
            "the header `Host` has to name a loopback address\n",
        );
    }
    let path = request.uri().path().trim_end_matches('/');
    let json = match path.splitn(4, '/').collect::<Vec<_>>()[..] {
        ["", "state"] => all(&inspector).await,
        ["", "state", node] => state(&inspector, node).await.map(|state| variables(&state)),
        ["", "state", node, part] => {
            let value = state(&inspector, node).await.and_then(|state| select(&state, part));
            value.map(|value| json(&value))
        }
        _ => Err("the pages are /state, /state/NODE and /state/NODE/PART".to_owned()),
    };
    match json {
        Ok(json) => with_content_type(text_page(StatusCode::OK, json + "\n"), "application/json"),
        Err(problem) => text_page(StatusCode::NOT_FOUND, problem + "\n"),
    }
}

/// Whether a request names this machine. A web page can make a browser send requests here under
/// a name that the page controls, and could then read the answers.
fn is_for_loopback(request: &Request<Incoming>) -> bool {
    let host = request.headers().get(HOST).and_then(|it| Authority::try_from(it.as_bytes()).ok());
    host.is_some_and(|authority| {
        let host = authority.host().trim_matches(['[', ']']);
        host == "localhost" || host.parse().is_ok_and(|address: IpAddr| address.is_loopback())
    })
}

/// The state of the node with a name.
async fn state<P: Process>(
    inspector: &Inspector<P>,
    name: &str,
) -> Result<Vec<(String, Value)>, String> {
    let node = inspector.nodes().find(|node| node.name() == name);
    let node = node.ok_or_else(|| format!("`{name}` does not run in this program"))?;
    inspector.state(node).await.map_err(|error| error.to_string())
}

/// The states of all nodes that have a process.
async fn all<P: Process>(inspector: &Inspector<P>) -> Result<String, String> {
    let mut members = Vec::new();
    for node in inspector.nodes().collect::<Vec<_>>() {
        match inspector.state(node).await {
            Ok(state) => members.push((node.name(), variables(&state))),
            Err(InspectError::NoProcess(_)) => {}
            Err(error) => return Err(error.to_string()),
        }
    }
    Ok(object(members))
}

fn variables(state: &[(String, Value)]) -> String {
    object(state.iter().map(|(name, value)| (name.as_str(), json(value))))
}

fn json(value: &Value) -> String {
    let mut text = String::new();
    write_value(value, &mut text);
    text
}

/// The object with some members, each with its JSON text.
fn object<'n>(members: impl IntoIterator<Item = (&'n str, String)>) -> String {
    let members = members.into_iter().map(|(name, json)| {
        let mut text = String::new();
        write_str(name, &mut text);
        format!("{text}:{json}")
    });
    format!("{{{}}}", members.collect::<Vec<_>>().join(","))
}
