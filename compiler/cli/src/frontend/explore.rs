//! `evc verify --explore`: serves the page for exploring the states by hand.
//!
//! The server listens on loopback, and requests cannot change anything. A request that names
//! another host is rejected, so that a foreign web page cannot read the data, even if its DNS name
//! resolves to this machine.

use std::net::{Ipv4Addr, SocketAddr, TcpListener};

use evc_api::ChartFormat;
use evc_api::verify::{Case, Explorer, NoRun};
use http::header::{CONTENT_DISPOSITION, CONTENT_SECURITY_POLICY, HOST, HeaderName, HeaderValue};
use http::{Request, Response, StatusCode};

use crate::failure::{Outcome, environment_error};
use crate::output::print;

const HTML: &str = "text/html; charset=utf-8";

/// Serves the state explorer for `case` on the loopback `port`, until the program is stopped.
pub fn explore(case: &Case, port: u16) -> Outcome {
    let failed =
        |error| environment_error(format!("cannot listen at port {port} of this machine: {error}"));
    let socket = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).map_err(failed)?;
    let address = socket.local_addr().map_err(failed)?;
    let explorer = Explorer::new(case)?;
    print(&format!("explore it at http://{address}/ until Ctrl-C\n"))?;
    evc_net::serve_pages(socket, |request| handle_request(&explorer, address, request))
        .map_err(failed)
}

/// Answers one HTTP request: the page at `/`, or the `/state`, `/trace` or `/chart` of the run in
/// the query string.
fn handle_request(
    explorer: &Explorer<'_>,
    address: SocketAddr,
    request: &Request<()>,
) -> Response<String> {
    let names = [address.to_string(), format!("localhost:{}", address.port())];
    if !request.headers().get(HOST).is_some_and(|host| names.iter().any(|name| host == name)) {
        let why = "the header `Host` does not name this server";
        return error_response(StatusCode::MISDIRECTED_REQUEST, why);
    }
    let path = request.uri().path();
    if path == "/" {
        let policy = "default-src 'none'; connect-src 'self'; style-src 'unsafe-inline'; \
                      script-src 'unsafe-inline'; img-src data:; base-uri 'none'; \
                      form-action 'none'; frame-ancestors 'none'";
        return with_header(http_response(HTML, explorer.page()), CONTENT_SECURITY_POLICY, policy);
    }
    if !["/state", "/trace", "/chart"].contains(&path) {
        return error_response(StatusCode::NOT_FOUND, "there is no such page");
    }
    let choices = request.uri().query().and_then(|query| query.strip_prefix("run="));
    let run = match choices.ok_or(NoRun::Impossible).and_then(|choices| explorer.run(choices)) {
        Ok(run) => run,
        Err(NoRun::Impossible) => {
            let why = "`run` is not a list of choices that are possible one after the other";
            return error_response(StatusCode::BAD_REQUEST, why);
        }
        Err(NoRun::Unrepeatable) => {
            let why = "the simulator cannot reproduce this run";
            return error_response(StatusCode::INTERNAL_SERVER_ERROR, why);
        }
    };
    match path {
        "/trace" => {
            let trace = http_response("application/jsonl", run.trace.to_json_lines());
            with_header(trace, CONTENT_DISPOSITION, "attachment; filename=\"run.jsonl\"")
        }
        "/chart" => http_response(HTML, ChartFormat::Html.draw(&run.chart())),
        _ => http_response("application/json", run.state()),
    }
}

/// Builds an HTTP response with `body` that is neither cached nor readable by other origins.
fn http_response(content_type: &str, body: String) -> Response<String> {
    let head = Response::builder()
        .header("Content-Type", content_type)
        .header("Cache-Control", "no-store")
        .header("X-Content-Type-Options", "nosniff")
        .header("Cross-Origin-Resource-Policy", "same-origin");
    head.body(body).expect("the headers are valid")
}

fn with_header(
    mut page: Response<String>,
    name: HeaderName,
    value: &'static str,
) -> Response<String> {
    page.headers_mut().insert(name, HeaderValue::from_static(value));
    page
}

/// Builds a plain-text error response with `status` and the reason `why`.
fn error_response(status: StatusCode, why: &str) -> Response<String> {
    let mut page = http_response("text/plain; charset=utf-8", format!("{why}\n"));
    *page.status_mut() = status;
    page
}
