//! The HTTP server for metrics and health.

use std::sync::Arc;

use hyper::body::Incoming;
use hyper::{Request, StatusCode};
use tokio::sync::SetOnce;

use super::{Gauges, text, unready_lines};
use crate::background::Background;
use crate::http::{self, Page, said, typed};
use crate::stop::Stopping;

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
        let page = move |request| answer(request, Arc::clone(&shared));
        Ok(Self { told, _thread: http::start("metrics", socket, page)? })
    }

    /// Shows the nodes, which run now.
    pub fn show(&self, nodes: Vec<Gauges>) {
        assert!(self.told.nodes.set(nodes).is_ok(), "nodes begin to run once");
    }
}

async fn answer(request: Request<Incoming>, told: Arc<Told>) -> Page {
    match request.uri().path() {
        "/metrics" => typed(said(StatusCode::OK, text(told.nodes.wait().await)), METRICS_TYPE),
        "/health" => said(StatusCode::OK, "the nodes run\n"),
        "/ready" if told.stopping.is_set() => {
            said(StatusCode::SERVICE_UNAVAILABLE, "the nodes are stopping\n")
        }
        "/ready" => match told.nodes.get().map(|nodes| unready_lines(nodes)) {
            None => said(StatusCode::SERVICE_UNAVAILABLE, "the nodes are starting\n"),
            Some(lines) if lines.is_empty() => said(StatusCode::OK, "the nodes accept messages\n"),
            Some(lines) => said(StatusCode::SERVICE_UNAVAILABLE, lines),
        },
        _ => said(StatusCode::NOT_FOUND, "the pages are /metrics, /health and /ready\n"),
    }
}
