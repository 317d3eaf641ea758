//! A small HTTP server for read-only pages, on a thread of its own.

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
use tokio::task::{JoinHandle, yield_now};
use tokio::time::{sleep, timeout};
use tracing::debug;

use crate::cluster::background::Background;

/// The greatest number of simultaneous readers. A further one takes the place of the oldest.
pub(crate) const READERS_MAX: usize = 64;

/// The time limit for a request and its answer.
const READING_TIME_MAX: Duration = Duration::from_secs(5);

/// The greatest length of the head of a request in bytes.
const HEAD_BYTES_MAX: usize = 8192;

/// How long to pause when the system cannot accept a connection.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// The answer to a request.
pub(crate) type Page = Response<Full<Bytes>>;

/// Answers requests with the result of `page`, until the returned thread is dropped.
///
/// # Errors
/// If the system provides no thread.
pub(crate) fn start<F: Future<Output = Page> + Send + 'static>(
    name: &'static str,
    socket: std::net::TcpListener,
    page: impl Fn(Request<Incoming>) -> F + Send + Sync + 'static,
) -> std::io::Result<Background> {
    Background::start(name, move || Ok(serve(name, TcpListener::from_std(socket)?, Arc::new(page))))
}

async fn serve<F: Future<Output = Page> + Send + 'static>(
    name: &'static str,
    socket: TcpListener,
    page: Arc<impl Fn(Request<Incoming>) -> F + Send + Sync + 'static>,
) {
    let mut readers = VecDeque::<JoinHandle<()>>::new();
    loop {
        match socket.accept().await {
            Ok((stream, peer)) => {
                readers.retain(|reader| !reader.is_finished());
                if readers.len() >= READERS_MAX {
                    debug!("too many readers of {name}");
                    readers.pop_front().inspect(JoinHandle::abort);
                }
                let page = Arc::clone(&page);
                readers.push_back(tokio::spawn(async move {
                    let answered = timeout(READING_TIME_MAX, serve_request(stream, page)).await;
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

/// Answers one request.
async fn serve_request<F: Future<Output = Page>>(
    stream: TcpStream,
    page: Arc<impl Fn(Request<Incoming>) -> F>,
) -> hyper::Result<()> {
    let answer = move |request| {
        let page = Arc::clone(&page);
        async move { Ok::<_, Infallible>(answer(request, &*page).await) }
    };
    let mut http = http1::Builder::new();
    http.keep_alive(false).max_buf_size(HEAD_BYTES_MAX);
    http.serve_connection(TokioIo::new(stream), service_fn(answer)).await
}

async fn answer<F: Future<Output = Page>>(
    request: Request<Incoming>,
    page: &impl Fn(Request<Incoming>) -> F,
) -> Page {
    // RFC 9112, section 3.2.
    let hosts = request.headers().get_all(HOST).iter().count();
    if hosts > 1 || hosts == 0 && request.version() >= Version::HTTP_11 {
        return text_page(StatusCode::BAD_REQUEST, "a request needs one header `Host`\n");
    }
    let only_reads = [Method::GET, Method::HEAD].contains(request.method());
    let found = page(request).await;
    if only_reads || found.status() == StatusCode::NOT_FOUND {
        return found;
    }
    let mut refused = text_page(StatusCode::METHOD_NOT_ALLOWED, "only GET and HEAD are allowed\n");
    refused.headers_mut().insert(ALLOW, HeaderValue::from_static("GET, HEAD"));
    refused
}

/// A page of plain text.
pub(crate) fn text_page(status: StatusCode, text: impl Into<Bytes>) -> Page {
    let mut page = Response::new(Full::new(text.into()));
    *page.status_mut() = status;
    with_content_type(page, "text/plain; charset=utf-8")
}

/// The same page with another type of content.
pub(crate) fn with_content_type(mut page: Page, content_type: &'static str) -> Page {
    page.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
    page
}
