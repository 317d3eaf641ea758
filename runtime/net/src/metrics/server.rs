//! The HTTP server for metrics and health.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::header::{ALLOW, CONTENT_TYPE, HOST, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode, Version};
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::SetOnce;
use tokio::task::{JoinHandle, yield_now};
use tokio::time::{sleep, timeout};
use tracing::debug;

use super::{Gauges, text, unready_lines};
use crate::background::Background;
use crate::stop::Stopping;

/// The greatest number of simultaneous readers. A further one takes the place of the oldest.
pub(super) const READERS_MAX: usize = 64;

/// The time limit for a request and its answer.
const READING_TIME_MAX: Duration = Duration::from_secs(5);

/// The greatest length of the head of a request in bytes.
const HEAD_BYTES_MAX: usize = 8192;

/// How long to pause when the system cannot accept a connection.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// The text format of Prometheus.
const METRICS_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

/// The data for the pages.
struct Told {
    /// The nodes, as soon as they run.
    nodes: SetOnce<Vec<Gauges>>,
    stopping: Stopping,
}

/// A thread that answers requests, until this is dropped.
pub(crate) struct Server {
    told: Arc<Told>,
    _thread: Background,
}

impl Server {
    /// Begins to answer for nodes that do not run yet.
    ///
    /// # Errors
    /// If the system provides no thread.
    pub fn start(socket: std::net::TcpListener, stopping: Stopping) -> std::io::Result<Self> {
        let told = Arc::new(Told { nodes: SetOnce::new(), stopping });
        let shared = Arc::clone(&told);
        let create = || Ok(serve(TcpListener::from_std(socket)?, shared));
        Ok(Self { told, _thread: Background::start("metrics", create)? })
    }

    /// Shows the nodes, which run now.
    pub fn show(&self, nodes: Vec<Gauges>) {
        assert!(self.told.nodes.set(nodes).is_ok(), "nodes begin to run once");
    }
}

async fn serve(socket: TcpListener, told: Arc<Told>) {
    let mut readers = VecDeque::<JoinHandle<()>>::new();
    loop {
        match socket.accept().await {
            Ok((stream, peer)) => {
                readers.retain(|reader| !reader.is_finished());
                if readers.len() >= READERS_MAX {
                    debug!("too many readers of metrics");
                    readers.pop_front().inspect(JoinHandle::abort);
                }
                let told = Arc::clone(&told);
                readers.push_back(tokio::spawn(async move {
                    let answered = timeout(READING_TIME_MAX, tell(stream, &told)).await;
                    if !matches!(answered, Ok(Ok(()))) {
                        debug!("{peer} did not read the answer: {answered:?}");
                    }
                }));
                // A request is answered before a flood of connections can displace it.
                yield_now().await;
            }
            Err(error) => {
                debug!("cannot accept readers of metrics: {error}");
                sleep(ACCEPT_PAUSE).await;
            }
        }
    }
}

/// Answers one request.
async fn tell(stream: TcpStream, told: &Told) -> hyper::Result<()> {
    let answer = |request: Request<Incoming>| async move {
        Ok::<_, Infallible>(answer(request, told).await)
    };
    let mut http = http1::Builder::new();
    http.keep_alive(false).max_buf_size(HEAD_BYTES_MAX);
    http.serve_connection(TokioIo::new(stream), service_fn(answer)).await
}

async fn answer(request: Request<Incoming>, told: &Told) -> Response<Full<Bytes>> {
    // RFC 9112, section 3.2.
    let hosts = request.headers().get_all(HOST).iter().count();
    if hosts > 1 || hosts == 0 && request.version() >= Version::HTTP_11 {
        return said(StatusCode::BAD_REQUEST, "a request needs one header `Host`\n");
    }
    let found = match request.uri().path() {
        "/metrics" => {
            let mut metrics = said(StatusCode::OK, text(told.nodes.wait().await));
            metrics.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(METRICS_TYPE));
            metrics
        }
        "/health" => said(StatusCode::OK, "the nodes run\n"),
        "/ready" if told.stopping.is_set() => {
            said(StatusCode::SERVICE_UNAVAILABLE, "the nodes are stopping\n")
        }
        "/ready" => match told.nodes.get().map(|nodes| unready_lines(nodes)) {
            None => said(StatusCode::SERVICE_UNAVAILABLE, "the nodes are starting\n"),
            Some(lines) if lines.is_empty() => said(StatusCode::OK, "the nodes accept messages\n"),
            Some(lines) => said(StatusCode::SERVICE_UNAVAILABLE, lines),
        },
        _ => return said(StatusCode::NOT_FOUND, "the pages are /metrics, /health and /ready\n"),
    };
    if [Method::GET, Method::HEAD].contains(request.method()) {
        return found;
    }
    let mut refused = said(StatusCode::METHOD_NOT_ALLOWED, "only GET and HEAD are allowed\n");
    refused.headers_mut().insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
    refused
}

fn said(status: StatusCode, text: impl Into<Bytes>) -> Response<Full<Bytes>> {
    let mut response = Response::new(Full::new(text.into()));
    *response.status_mut() = status;
    let plain = HeaderValue::from_static("text/plain; charset=utf-8");
    response.headers_mut().insert(CONTENT_TYPE, plain);
    response
}
