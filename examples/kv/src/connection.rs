//! Connections with Redis clients.
//!
//! The commands that a client sends together are handled together: commands on the data go to the
//! replica in one order, and the replies go back in one piece. Everything else is answered here.
//!
//! A web page can have its reader's browser send requests of HTTP to any address that the browser
//! reaches, with a body of the page's choice. Their first lines would be mistakes and the body
//! commands. So a connection ends, as with Redis, at `POST` and at the header `Host:`, which each
//! of these requests has before its body.

use std::io::Write;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;
use tracing::{debug, warn};

use crate::greeting;
use crate::order::Order;
use crate::resp::{self, ARRAY, REQUEST_BYTES_MAX, Reply, Version};
use crate::store::{Command, wrong_number};
use crate::transaction::Transaction;
use crate::trouble::Trouble;

/// How many bytes are read at a time.
const READ_BYTES: usize = 16 << 10;

/// The least time between two lines of the log about HTTP, of which a page can send much.
const WARNING_INTERVAL: Duration = Duration::from_secs(60);

/// Listens for the clients of a replica, at so many ports behind that of `address`.
///
/// # Errors
/// If the address is none, or not free.
pub async fn listen(address: &str, number: usize) -> Result<TcpListener, Trouble> {
    let failed = |source| Trouble::Listen { address: address.to_owned(), source };
    let (host, port) = address.rsplit_once(':').unwrap_or((address, ""));
    let port = port.parse::<u16>().ok().and_then(|port| port.checked_add(number as u16));
    let port = port.ok_or_else(|| failed(std::io::ErrorKind::InvalidInput.into()))?;
    let socket = TcpListener::bind((host, port)).await.map_err(failed)?;
    // Standard output may be closed.
    drop(writeln!(std::io::stdout(), "redis-cli -h {host} -p {port}"));
    Ok(socket)
}

/// Answers clients until the replica is gone.
pub async fn serve(socket: TcpListener, orders: mpsc::Sender<Order>) {
    let warned = Arc::new(Mutex::new(None));
    loop {
        tokio::select! {
            () = orders.closed() => return,
            accepted = socket.accept() => match accepted {
                Ok((stream, peer)) => {
                    let session = Session::new(stream, orders.clone());
                    let warned = Arc::clone(&warned);
                    tokio::spawn(async move {
                        match session.run().await {
                            Ok(Next::Abort) if is_due(&warned) => warn!(
                                "connection from {peer} closed: it sends requests of HTTP, by which \
                                 a web page may try to reach the data"
                            ),
                            Ok(_) => {}
                            Err(error) => debug!("{peer}: {error}"),
                        }
                    });
                }
                Err(error) => {
                    warn!("cannot accept clients: {error}");
                    tokio::time::sleep(std::time::Duration::from_millis(50)).await;
                }
            },
        }
    }
}

/// Whether it is time for another warning, which is given then.
fn is_due(warned: &Mutex<Option<Instant>>) -> bool {
    let mut warned = warned.lock().unwrap_or_else(PoisonError::into_inner);
    let is_due = warned.is_none_or(|last| last.elapsed() >= WARNING_INTERVAL);
    if is_due {
        *warned = Some(Instant::now());
    }
    is_due
}

/// Whether a connection goes on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Next {
    Read,
    Close,
    /// It is none of a client: nothing more is said or done.
    Abort,
}

struct Session {
    stream: TcpStream,
    orders: mpsc::Sender<Order>,
    version: Version,
    /// The bytes that have been read and not handled.
    input: Vec<u8>,
    /// Commands that are to be ordered.
    requests: Vec<u8>,
    /// Those between `MULTI` and `EXEC`.
    transaction: Option<Transaction>,
    /// Replies that are not written.
    output: Vec<u8>,
}

impl Session {
    fn new(stream: TcpStream, orders: mpsc::Sender<Order>) -> Self {
        let input = Vec::new();
        let requests = Vec::new();
        let output = Vec::new();
        let version = Version::default();
        Self { stream, orders, version, input, requests, transaction: None, output }
    }

    /// Answers the client until one of the two sides ends the connection.
    async fn run(mut self) -> std::io::Result<Next> {
        self.stream.set_nodelay(true)?;
        loop {
            self.input.reserve(READ_BYTES);
            if self.stream.read_buf(&mut self.input).await? == 0 {
                return Ok(Next::Close);
            }
            let next = self.handle().await?;
            if next == Next::Abort {
                return Ok(next);
            }
            self.stream.write_all(&self.output).await?;
            self.output.clear();
            if next == Next::Close {
                self.stream.shutdown().await?;
                return Ok(next);
            }
        }
    }

    /// Handles all requests that have come whole.
    async fn handle(&mut self) -> std::io::Result<Next> {
        let input = std::mem::take(&mut self.input);
        let mut rest = input.as_slice();
        let next = loop {
            let words;
            let read = match rest.first() {
                None | Some(&ARRAY) => resp::read(rest),
                Some(_) => match resp::read_line(rest) {
                    Ok(Some((line, length))) => {
                        words = line;
                        Ok(Some((words.iter().map(Vec::as_slice).collect(), length)))
                    }
                    Ok(None) => Ok(None),
                    Err(problem) => Err(problem),
                },
            };
            match read {
                Ok(Some((request, length))) => {
                    let next = self.request(&request).await?;
                    if next != Next::Read {
                        break next;
                    }
                    rest = rest.get(length..).unwrap_or_default();
                }
                Ok(None) => break Next::Read,
                Err(problem) => {
                    self.order().await?;
                    self.reply(&Reply::Error(format!("ERR Protocol error: {problem}")));
                    break Next::Close;
                }
            }
        };
        self.order().await?;
        self.input.extend_from_slice(rest);
        Ok(next)
    }

    async fn request(&mut self, request: &[&[u8]]) -> std::io::Result<Next> {
        let Some((name, arguments)) = request.split_first() else { return Ok(Next::Read) };
        let command = Command::read(request);
        if self.transaction.is_none() && matches!(command, Ok(Some(_))) {
            self.gather(request).await?;
            return Ok(Next::Read);
        }
        // Earlier commands are answered first.
        self.order().await?;
        let name = name.to_ascii_lowercase();
        let reply = match (&name[..], arguments, &mut self.transaction) {
            (b"post" | b"host:", ..) => return Ok(Next::Abort),
            (b"exec", [], Some(_)) => {
                self.execute().await?;
                return Ok(Next::Read);
            }
            (b"discard", [], Some(_)) => {
                self.transaction = None;
                Reply::Done("OK")
            }
            (b"multi", [], None) => {
                self.transaction = Some(Transaction::default());
                Reply::Done("OK")
            }
            (b"multi", [], Some(_)) => Reply::Error("ERR MULTI calls can not be nested".to_owned()),
            (b"exec", [], None) => Reply::Error("ERR EXEC without MULTI".to_owned()),
            (b"discard", [], None) => Reply::Error("ERR DISCARD without MULTI".to_owned()),
            (b"exec" | b"discard" | b"multi", ..) => Reply::Error(wrong_number(&name)),
            (b"hello", ..) => {
                let (reply, version) = greeting::hello(arguments, self.version);
                self.version = version;
                reply
            }
            (_, _, Some(transaction)) if name != b"quit" => match command {
                Ok(Some(_)) => transaction.add(request),
                Ok(None) => {
                    let problem = "ERR a transaction can only have commands on the data here";
                    transaction.refuse(problem.to_owned())
                }
                Err(problem) => transaction.refuse(problem),
            },
            _ => match command {
                Ok(_) => greeting::answer(&name, arguments),
                Err(problem) => Reply::Error(problem),
            },
        };
        self.reply(&reply);
        Ok(if name == b"quit" { Next::Close } else { Next::Read })
    }

    fn reply(&mut self, reply: &Reply<'_>) {
        reply.write(self.version, &mut self.output);
    }

    /// Has a command wait for those that have come with it.
    async fn gather(&mut self, request: &[&[u8]]) -> std::io::Result<()> {
        let before = self.requests.len();
        resp::put_request(request, &mut self.requests);
        if self.requests.len() > REQUEST_BYTES_MAX {
            // It is the first of the next order.
            let next = self.requests.split_off(before);
            self.order().await?;
            self.requests = next;
        }
        Ok(())
    }

    /// Has the transaction performed, unless one of its commands was refused.
    async fn execute(&mut self) -> std::io::Result<()> {
        let Transaction { requests, count, spoiled } = self.transaction.take().unwrap_or_default();
        if spoiled {
            let problem = "EXECABORT Transaction discarded because of previous errors.";
            self.reply(&Reply::Error(problem.to_owned()));
            return Ok(());
        }
        resp::put_array(count, &mut self.output);
        self.requests = requests;
        self.order().await
    }

    /// Has the commands performed that have been gathered.
    async fn order(&mut self) -> std::io::Result<()> {
        if self.requests.is_empty() {
            return Ok(());
        }
        let (answer, replies) = oneshot::channel();
        let requests = std::mem::take(&mut self.requests);
        let order = Order { requests, version: self.version, answer };
        let gone = |()| std::io::Error::other("the replica has stopped");
        self.orders.send(order).await.map_err(|_| gone(()))?;
        self.output.extend(replies.await.map_err(|_| gone(()))?);
        Ok(())
    }
}
