//! A small HTTP server for read-only endpoints, which runs on its own thread.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::pin::Pin;
use std::sync::{Arc, mpsc};
use std::time::Duration;

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::header::{ALLOW, CONTENT_TYPE, HOST, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode, Version};
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio::sync::oneshot;
use tokio::task::{JoinHandle, yield_now};
use tokio::time::{sleep, timeout};
use tracing::debug;

use crate::background::Background;
use crate::connection::Connection;
use crate::socket::local::LocalSocket;

/// The maximum number of simultaneous HTTP clients. A further client displaces the oldest.
pub(crate) const READERS_MAX: usize = 64;

/// The limits of one request.
#[derive(Clone, Copy)]
struct Limits {
    /// The time limit for reading the request and writing the response.
    time: Duration,
    /// The maximum length of the request head in bytes.
    head_bytes: usize,
}

/// The limits for the HTTP endpoints of nodes.
const TIGHT: Limits = Limits { time: Duration::from_secs(5), head_bytes: 8 << 10 };

/// The limits for pages that take long to compute, and whose URLs describe a whole run.
const WIDE: Limits = Limits { time: Duration::from_secs(600), head_bytes: 32 << 10 };

/// How long to pause when the system cannot accept a connection.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// An HTTP response.
pub(crate) type Page = Response<Full<Bytes>>;

/// The request handler of a server. Its type is erased, so that hyper is compiled once for all
/// servers.
type Pages =
    Arc<dyn Fn(Request<Incoming>) -> Pin<Box<dyn Future<Output = Page> + Send>> + Send + Sync>;

/// Starts a server thread that answers HTTP requests with the result of `page`, until the returned
/// handle is dropped. That thread calls `socket`.
///
/// # Errors
/// If the system provides no thread.
pub(crate) fn start_server<F: Future<Output = Page> + Send + 'static>(
    name: &'static str,
    socket: impl FnOnce() -> std::io::Result<LocalSocket> + Send + 'static,
    page: impl Fn(Request<Incoming>) -> F + Send + Sync + 'static,
) -> std::io::Result<Background> {
    spawn_server_thread(name, socket, TIGHT, Arc::new(move |request| Box::pin(page(request))))
}

/// Answers requests with the result of `page`, until the program ends. `page` runs on the calling
/// thread, for one request after the other.
///
/// # Errors
/// If the system provides no thread.
pub fn serve_pages(
    socket: std::net::TcpListener,
    page: impl Fn(&Request<()>) -> Response<String>,
) -> std::io::Result<()> {
    socket.set_nonblocking(true)?;
    let (requests, asked) = mpsc::channel();
    let pages: Pages = Arc::new(move |request| {
        let (answer, answered) = oneshot::channel();
        requests.send((request.map(drop), answer)).expect("the calling thread outlives the server");
        let stopped = |_| text_page(StatusCode::SERVICE_UNAVAILABLE, "the program has stopped\n");
        Box::pin(async move { answered.await.unwrap_or_else(stopped) })
    });
    let _thread = spawn_server_thread("pages", || adopt_socket(socket), WIDE, pages)?;
    for (request, answer) in &asked {
        // The client may have disconnected.
        drop(answer.send(page(&request).map(Full::from)));
    }
    Ok(())
}

/// Registers `socket` with the runtime of the calling thread, so that busy nodes do not delay it.
pub(crate) fn adopt_socket(socket: std::net::TcpListener) -> std::io::Result<LocalSocket> {
    TcpListener::from_std(socket).map(LocalSocket::Tcp)
}

fn spawn_server_thread(
    name: &'static str,
    socket: impl FnOnce() -> std::io::Result<LocalSocket> + Send + 'static,
    limits: Limits,
    pages: Pages,
) -> std::io::Result<Background> {
    Background::start(name, move || Ok(accept_connections(name, socket()?, limits, pages)))
}

/// Accepts connections forever, and answers one request on each within the time limit.
async fn accept_connections(name: &'static str, socket: LocalSocket, limits: Limits, pages: Pages) {
    let mut readers = VecDeque::<JoinHandle<()>>::new();
    loop {
        match socket.accept().await {
            Ok((stream, peer)) => {
                readers.retain(|reader| !reader.is_finished());
                if readers.len() >= READERS_MAX {
                    debug!("too many readers of {name}");
                    readers.pop_front().inspect(JoinHandle::abort);
                }
                let request = serve_request(stream, limits, Arc::clone(&pages));
                readers.push_back(tokio::spawn(async move {
                    let answered = timeout(limits.time, request).await;
                    if !matches!(answered, Ok(Ok(()))) {
                        debug!("{peer} did not read the answer: {answered:?}");
                    }
                }));
                // A request is answered before a flood of connections can displace it.
                yield_now().await;
            }
            Err(error) => {
                debug!("cannot accept readers of {name}: {error}");
                sleep(ACCEPT_PAUSE).await;
            }
        }
    }
}

/// Reads one HTTP request from `stream`, and writes the response.
async fn serve_request(stream: Connection, limits: Limits, pages: Pages) -> hyper::Result<()> {
    let answer = move |request| {
        let pages = Arc::clone(&pages);
        async move { Ok::<_, Infallible>(validate_and_respond(request, pages).await) }
    };
    let mut http = http1::Builder::new();
    http.keep_alive(false).max_buf_size(limits.head_bytes);
    http.serve_connection(TokioIo::new(stream), service_fn(answer)).await
}

/// Returns the response of `pages` to `request`, after checking the `Host` header. Only GET and
/// HEAD are allowed.
async fn validate_and_respond(request: Request<Incoming>, pages: Pages) -> Page {
    // RFC 9112, section 3.2, requires exactly one `Host` header in HTTP/1.1.
    let hosts = request.headers().get_all(HOST).iter().count();
    if hosts > 1 || hosts == 0 && request.version() >= Version::HTTP_11 {
        return text_page(StatusCode::BAD_REQUEST, "a request needs one header `Host`\n");
    }
    let only_reads = [Method::GET, Method::HEAD].contains(request.method());
    let found = pages(request).await;
    if only_reads || found.status() == StatusCode::NOT_FOUND {
        return found;
    }
    let mut refused = text_page(StatusCode::METHOD_NOT_ALLOWED, "only GET and HEAD are allowed\n");
    refused.headers_mut().insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
    refused
}

/// Returns a plain-text response with `status` and `text`.
pub(crate) fn text_page(status: StatusCode, text: impl Into<Bytes>) -> Page {
    let mut page = Response::new(Full::new(text.into()));
    *page.status_mut() = status;
    with_content_type(page, "text/plain; charset=utf-8")
}

/// Returns `page` with its `Content-Type` header set to `content_type`.
pub(crate) fn with_content_type(mut page: Page, content_type: &'static str) -> Page {
    page.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
    page
}
