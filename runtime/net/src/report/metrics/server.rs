//! The HTTP server for metrics and health.

use std::sync::Arc;

use hyper::body::Incoming;
use hyper::{Request, StatusCode};
use tokio::sync::SetOnce;

use super::{MetricSources, render_metrics, unready_lines};
use crate::background::Background;
use crate::report::http::{self, Page, text_page, with_content_type};
use crate::stop::Stopping;

/// The content type of the Prometheus text format.
const METRICS_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

/// The data that the HTTP endpoints report.
struct PageData {
    /// The metric sources of the nodes; set once the nodes run.
    nodes: SetOnce<Vec<MetricSources>>,
    stopping: Stopping,
}

/// A thread that answers requests, until this is dropped.
pub(crate) struct Server {
    data: Arc<PageData>,
    _thread: Background,
}

impl Server {
    /// Starts the server on `socket`, before the nodes run.
    ///
    /// # Errors
    /// If the system provides no thread.
    pub fn start(socket: std::net::TcpListener, stopping: Stopping) -> std::io::Result<Self> {
        let data = Arc::new(PageData { nodes: SetOnce::new(), stopping });
        let shared = Arc::clone(&data);
        let page = move |request| answer_request(request, Arc::clone(&shared));
        Ok(Self {
            data,
            _thread: http::start_server("metrics", || http::adopt_socket(socket), page)?,
        })
    }

    /// Gives the server the metric sources of `nodes`, which are now running.
    pub fn set_running_nodes(&self, nodes: Vec<MetricSources>) {
        assert!(self.data.nodes.set(nodes).is_ok(), "nodes begin to run once");
    }
}

/// Answers a request for `/metrics`, `/health` or `/ready`.
async fn answer_request(request: Request<Incoming>, data: Arc<PageData>) -> Page {
    match request.uri().path() {
        "/metrics" => with_content_type(
            text_page(StatusCode::OK, render_metrics(data.nodes.wait().await)),
            METRICS_TYPE,
        ),
        "/health" => text_page(StatusCode::OK, "the nodes run\n"),
        "/ready" if data.stopping.is_set() => {
            text_page(StatusCode::SERVICE_UNAVAILABLE, "the nodes are stopping\n")
        }
        "/ready" => match data.nodes.get().map(|nodes| unready_lines(nodes)) {
            None => text_page(StatusCode::SERVICE_UNAVAILABLE, "the nodes are starting\n"),
            Some(lines) if lines.is_empty() => {
                text_page(StatusCode::OK, "the nodes accept messages\n")
            }
            Some(lines) => text_page(StatusCode::SERVICE_UNAVAILABLE, lines),
        },
        _ => text_page(StatusCode::NOT_FOUND, "the pages are /metrics, /health and /ready\n"),
    }
}
