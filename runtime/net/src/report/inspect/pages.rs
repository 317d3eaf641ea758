//! Serves the states of nodes as JSON, over HTTP on a socket of this machine.
//!
//! | endpoint | returns |
//! |---|---|
//! | `/state` | an object with the state of each node that has a process |
//! | `/state/NODE` | an object with the variables of that node |
//! | `/state/NODE/PATH` | one [part](super::select) |

use std::borrow::Cow;
use std::net::IpAddr;

use evc_runtime::json::{write_str, write_value};
use evc_runtime::{Process, Value};
use hyper::body::Incoming;
use hyper::header::{AUTHORIZATION, HOST, HeaderValue, WWW_AUTHENTICATE};
use hyper::http::uri::Authority;
use hyper::{Request, StatusCode};
use percent_encoding::percent_decode_str;

use super::{InspectError, Inspector, select};
use crate::background::Background;
use crate::report::http::{self, Page, text_page, with_content_type};
use crate::socket::local::{LocalSocket, Secret};

/// Serves the `/state` endpoints on their own thread, until the returned handle is dropped.
///
/// # Errors
/// If the system provides no thread.
pub(crate) fn serve_state_endpoints<P: Process>(
    socket: LocalSocket,
    secret: Option<Secret>,
    inspector: Inspector<P>,
) -> std::io::Result<Background> {
    let is_port = matches!(socket, LocalSocket::Tcp(_));
    let answer = move |request: Request<Incoming>| {
        let refusal = is_port.then(|| refusal_at_port(&request, secret.as_ref())).flatten();
        let inspector = inspector.clone();
        async move {
            match refusal {
                Some(refusal) => refusal,
                None => answer_state_request(request, inspector).await,
            }
        }
    };
    http::start_server("inspection", || Ok(socket), answer)
}

/// Returns the refusal of a `request` that has come to a TCP port, unless it may see the states.
fn refusal_at_port(request: &Request<Incoming>, secret: Option<&Secret>) -> Option<Page> {
    if !is_for_loopback(request) {
        let text = "the header `Host` has to name a loopback address\n";
        return Some(text_page(StatusCode::FORBIDDEN, text));
    }
    let secret = secret?;
    let authorization = request.headers().get(AUTHORIZATION);
    let shown = authorization.and_then(|value| value.as_bytes().strip_prefix(b"Bearer "));
    if shown.is_some_and(|shown| secret.matches(shown)) {
        return None;
    }
    let text = "the request needs the header `Authorization: Bearer SECRET`\n";
    let mut page = text_page(StatusCode::UNAUTHORIZED, text);
    page.headers_mut().insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
    Some(page)
}

async fn answer_state_request<P: Process>(
    request: Request<Incoming>,
    inspector: Inspector<P>,
) -> Page {
    let path = request.uri().path().trim_end_matches('/');
    let json = match path.splitn(4, '/').collect::<Vec<_>>()[..] {
        ["", "state"] => all_states_to_json(&inspector).await,
        ["", "state", node] => {
            state_of_node(&inspector, node).await.map(|state| variables_to_json(&state))
        }
        ["", "state", node, part] => {
            let value = state_of_node(&inspector, node)
                .await
                .and_then(|state| select(&state, &decode(part)));
            value.map(|value| value_to_json(&value))
        }
        _ => Err("the pages are /state, /state/NODE and /state/NODE/PART".to_owned()),
    };
    match json {
        Ok(json) => with_content_type(text_page(StatusCode::OK, json + "\n"), "application/json"),
        Err(problem) => text_page(StatusCode::NOT_FOUND, problem + "\n"),
    }
}

/// Returns whether the `Host` header of `request` names a loopback address. Without this check, a
/// web page could make a browser send requests here under a name that the page controls, and read
/// the answers.
fn is_for_loopback(request: &Request<Incoming>) -> bool {
    let host = request.headers().get(HOST).and_then(|it| Authority::try_from(it.as_bytes()).ok());
    host.is_some_and(|authority| {
        let host = authority.host().trim_matches(['[', ']']);
        host == "localhost" || host.parse().is_ok_and(|address: IpAddr| address.is_loopback())
    })
}

/// Decodes a segment of a URL: `Z%C3%BCrich%202` becomes `Zürich 2`.
fn decode(segment: &str) -> Cow<'_, str> {
    percent_decode_str(segment).decode_utf8_lossy()
}

/// Returns the state of the node that a segment of a URL names.
async fn state_of_node<P: Process>(
    inspector: &Inspector<P>,
    name: &str,
) -> Result<Vec<(String, Value)>, String> {
    let named = |name: &str| inspector.nodes().find(|node| node.name() == name);
    let decoded = decode(name);
    // A name with `%` of its own also works as it is.
    let node = named(name).or_else(|| named(&decoded));
    let node = node.ok_or_else(|| format!("`{decoded}` does not run in this program"))?;
    inspector.state(node).await.map_err(|error| error.to_string())
}

/// Returns a JSON object with the state of each node that has a process.
async fn all_states_to_json<P: Process>(inspector: &Inspector<P>) -> Result<String, String> {
    let mut members = Vec::new();
    for node in inspector.nodes().collect::<Vec<_>>() {
        match inspector.state(node).await {
            Ok(state) => members.push((node.name(), variables_to_json(&state))),
            Err(InspectError::NoProcess(_)) => {}
            Err(error) => return Err(error.to_string()),
        }
    }
    Ok(format_json_object(members))
}

fn variables_to_json(state: &[(String, Value)]) -> String {
    format_json_object(state.iter().map(|(name, value)| (name.as_str(), value_to_json(value))))
}

fn value_to_json(value: &Value) -> String {
    let mut text = String::new();
    write_value(value, &mut text);
    text
}

/// Formats a JSON object from field names and the JSON text of their values.
fn format_json_object<'n>(members: impl IntoIterator<Item = (&'n str, String)>) -> String {
    let members = members.into_iter().map(|(name, json)| {
        let mut text = String::new();
        write_str(name, &mut text);
        format!("{text}:{json}")
    });
    format!("{{{}}}", members.collect::<Vec<_>>().join(","))
}
