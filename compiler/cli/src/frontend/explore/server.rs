//! An HTTP server for a single user on this machine.
//!
//! Several threads read requests, and one thread answers them in order. Requests cannot change
//! anything. A request that names another host is refused, so that a foreign web page cannot read
//! the data, even if its DNS name resolves to this machine.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::Duration;

/// The greatest number of connections that are read at the same time.
const READERS_MAX: usize = 64;

/// The greatest size of a request's head in bytes.
const HEAD_BYTES_MAX: usize = 32 << 10;

/// The greatest number of header lines.
const HEADERS_MAX: usize = 64;

/// How long a connection may be silent.
const SILENCE_MAX: Duration = Duration::from_secs(10);

/// How long to wait after a failure to accept a connection.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// A request: its path and its query.
pub struct Request {
    /// The path.
    pub path: String,
    /// The query, which follows the question mark.
    pub query: String,
    answers: Sender<Answer>,
}

/// A response.
pub struct Answer {
    /// The status code with its reason phrase.
    pub status: &'static str,
    /// The content type.
    pub kind: &'static str,
    /// Further header lines, each with its line end.
    pub head: String,
    /// The body.
    pub body: String,
}

impl Answer {
    /// A response that explains why the request failed.
    pub fn refusal(status: &'static str, why: &str) -> Self {
        let kind = "text/plain; charset=utf-8";
        Self { status, kind, head: String::new(), body: format!("{why}\n") }
    }
}

/// A listener on the loopback interface, which other machines cannot reach.
pub struct Server {
    listener: TcpListener,
    address: SocketAddr,
}

impl Server {
    /// Listens on a port; 0 selects a free one.
    ///
    /// # Errors
    /// If the port is not available.
    pub fn open(port: u16) -> std::io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port))?;
        let address = listener.local_addr()?;
        Ok(Self { listener, address })
    }

    /// The address on which it listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Answers requests until the program ends.
    pub fn serve(self, answer: impl Fn(&Request) -> Answer) {
        let (requests, asked) = channel();
        std::thread::spawn(move || accept(&self.listener, self.address, &requests));
        respond(&asked, answer);
    }
}

fn respond(asked: &Receiver<Request>, answer: impl Fn(&Request) -> Answer) {
    for request in asked {
        // The client may have disconnected.
        let _ = request.answers.send(answer(&request));
    }
}

fn accept(listener: &TcpListener, address: SocketAddr, requests: &Sender<Request>) {
    let readers = Arc::new(AtomicUsize::new(0));
    loop {
        let Ok((stream, _)) = listener.accept() else {
            std::thread::sleep(ACCEPT_PAUSE);
            continue;
        };
        if readers.load(Ordering::Relaxed) >= READERS_MAX {
            continue;
        }
        let count = readers.clone();
        let requests = requests.clone();
        readers.fetch_add(1, Ordering::Relaxed);
        std::thread::spawn(move || {
            // A failed connection concerns only its client.
            let _ = converse(stream, address, &requests);
            count.fetch_sub(1, Ordering::Relaxed);
        });
    }
}

/// Reads a request and writes the response.
fn converse(
    mut stream: TcpStream,
    address: SocketAddr,
    requests: &Sender<Request>,
) -> std::io::Result<()> {
    stream.set_read_timeout(Some(SILENCE_MAX))?;
    stream.set_write_timeout(Some(SILENCE_MAX))?;
    let head = head(&mut stream)?;
    let (answers, answer) = channel();
    let answer = match read(&head, address) {
        Ok((path, query)) => {
            let asked = requests.send(Request { path, query, answers });
            let answered = asked.ok().and_then(|()| answer.recv().ok());
            answered
                .unwrap_or_else(|| Answer::refusal("503 Service Unavailable", "evc has stopped"))
        }
        Err(refusal) => refusal,
    };
    let Answer { status, kind, head: more, body } = answer;
    let length = body.len();
    let said = format!(
        "HTTP/1.1 {status}\r\nContent-Type: {kind}\r\nContent-Length: {length}\r\n\
         Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n\
         Cross-Origin-Resource-Policy: same-origin\r\nConnection: close\r\n{more}\r\n"
    );
    stream.write_all(said.as_bytes())?;
    if !head.starts_with(b"HEAD ") {
        stream.write_all(body.as_bytes())?;
    }
    stream.flush()
}

/// Reads up to the empty line after the head of a request, or to the end of the stream.
fn head(stream: &mut TcpStream) -> std::io::Result<Vec<u8>> {
    let mut head = Vec::new();
    let mut bytes = [0; 4096];
    while !head.windows(4).any(|end| end == b"\r\n\r\n") && head.len() < HEAD_BYTES_MAX {
        let count = stream.read(&mut bytes)?;
        if count == 0 {
            break;
        }
        head.extend(bytes.iter().take(count));
    }
    Ok(head)
}

/// The path and the query of a request, or the response that refuses it.
fn read(head: &[u8], address: SocketAddr) -> Result<(String, String), Answer> {
    let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
    let mut parsed = httparse::Request::new(&mut headers);
    if !parsed.parse(head).is_ok_and(|read| read.is_complete()) {
        return Err(Answer::refusal("400 Bad Request", "this is not a request of HTTP/1.1"));
    }
    if !matches!(parsed.method, Some("GET" | "HEAD")) {
        return Err(Answer::refusal("405 Method Not Allowed", "only GET and HEAD are allowed"));
    }
    let mut hosts = parsed.headers.iter().filter(|header| header.name.eq_ignore_ascii_case("host"));
    let known = [address.to_string(), format!("localhost:{}", address.port())];
    let is_known =
        |host: &httparse::Header<'_>| known.iter().any(|name| name.as_bytes() == host.value);
    if !hosts.next().is_some_and(is_known) || hosts.next().is_some() {
        return Err(Answer::refusal(
            "421 Misdirected Request",
            "the header `Host` does not name this server",
        ));
    }
    let target = parsed.path.unwrap_or_default();
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    Ok((path.to_owned(), query.to_owned()))
}
