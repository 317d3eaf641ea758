//! Connections with Redis clients.
//!
//! The commands that a client sends together are handled together: commands on the data go to the
//! replica in one order, and the replies go back in one piece. Everything else is answered here.
//!
//! A web page can have its reader's browser send requests of HTTP to any address that the browser
//! reaches, with a body of the page's choice. Their first lines would be mistakes and the body
//! commands. So a connection ends, as with Redis, at `POST` and at the header `Host:`, which each
//! of these requests has before its body.

use std::time::Duration;

use socket2::{SockRef, TcpKeepalive};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use crate::budget::Share;
use crate::greeting;
use crate::limits::Limits;
use crate::order::{Answer, Failure, Order, Replies};
use crate::resp::{self, ARRAY, REQUEST_BYTES_MAX, Reply, Version};
use crate::store::{Command, wrong_number};
use crate::transaction::Transaction;

/// How many bytes are read at a time.
const READ_BYTES: usize = 16 << 10;

/// How many bytes of replies are gathered before they are written.
const OUTPUT_BYTES_MAX: usize = 16 << 10;

/// The silence after which the system checks that the machine of a client is still there.
const KEEPALIVE: Duration = Duration::from_secs(300);

/// The error for a request that does not fit the budget.
const NO_MEMORY: &str = "OOM the requests of all clients take too much memory; try again later";

/// Whether a connection goes on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// The client may send more.
    Read,
    /// It ends after the replies.
    Close,
    /// It is none of a client: nothing more is said or done.
    Abort,
}

/// The connection with one client.
pub struct Session {
    stream: TcpStream,
    orders: mpsc::Sender<Order>,
    limits: Limits,
    version: Version,
    /// The bytes that have been read and not handled.
    input: Vec<u8>,
    /// Commands that are to be ordered, and how many they are.
    requests: Vec<u8>,
    count: usize,
    /// Those between `MULTI` and `EXEC`.
    transaction: Option<Transaction>,
    /// The memory for the input and the transaction.
    share: Share,
    /// Replies that are not written.
    output: Vec<u8>,
}

impl Session {
    /// The session of a client that has just connected.
    pub fn new(stream: TcpStream, orders: mpsc::Sender<Order>, limits: Limits) -> Self {
        Self {
            stream,
            orders,
            share: limits.requests.share(),
            limits,
            version: Version::default(),
            input: Vec::new(),
            requests: Vec::new(),
            count: 0,
            transaction: None,
            output: Vec::new(),
        }
    }

    /// Answers the client until one of the two sides ends the connection.
    ///
    /// # Errors
    /// If the connection fails, the client does not read, or the replica has stopped.
    pub async fn run(mut self) -> std::io::Result<Next> {
        self.stream.set_nodelay(true)?;
        SockRef::from(&self.stream).set_tcp_keepalive(&TcpKeepalive::new().with_time(KEEPALIVE))?;
        loop {
            let queued = self.transaction.as_ref().map_or(0, |it| it.requests.capacity());
            if !self.share.resize(self.input.len() + READ_BYTES + queued) {
                self.reply(&Reply::Error(NO_MEMORY.to_owned()));
                return self.close().await;
            }
            self.input.reserve_exact(READ_BYTES);
            if self.stream.read_buf(&mut self.input).await? == 0 {
                return Ok(Next::Close);
            }
            match self.handle().await? {
                Next::Read => self.flush().await?,
                Next::Close => return self.close().await,
                Next::Abort => return Ok(Next::Abort),
            }
        }
    }

    /// Writes the last replies, and discards input until the client closes its side. Unread input
    /// would reset the connection before the client has seen an error.
    async fn close(mut self) -> std::io::Result<Next> {
        self.flush().await?;
        let Self { mut stream, limits, input, transaction, share, .. } = self;
        drop((input, transaction, share));
        stream.shutdown().await?;
        timeout(limits.timeout, tokio::io::copy(&mut stream, &mut tokio::io::sink())).await??;
        Ok(Next::Close)
    }

    /// Writes the replies that have been gathered.
    async fn flush(&mut self) -> std::io::Result<()> {
        let output = std::mem::take(&mut self.output);
        self.write(&output).await
    }

    /// Writes bytes, unless the client reads none of them within the time limit.
    async fn write(&mut self, mut bytes: &[u8]) -> std::io::Result<()> {
        while !bytes.is_empty() {
            if timeout(self.limits.timeout, self.stream.write_buf(&mut bytes)).await?? == 0 {
                return Err(std::io::ErrorKind::WriteZero.into());
            }
        }
        Ok(())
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
                    if self.output.len() > OUTPUT_BYTES_MAX {
                        self.flush().await?;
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
        self.count += 1;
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
        if count == 0 {
            self.reply(&Reply::Array(Vec::new()));
            return Ok(());
        }
        match self.ask(requests).await? {
            Ok(replies) => {
                resp::put_array(count, &mut self.output);
                self.pass_on(replies).await
            }
            Err(failure) => self.fail(failure, 1).await,
        }
    }

    /// Has the commands performed that have been gathered.
    async fn order(&mut self) -> std::io::Result<()> {
        if self.requests.is_empty() {
            return Ok(());
        }
        let requests = std::mem::take(&mut self.requests);
        let count = std::mem::take(&mut self.count);
        match self.ask(requests).await? {
            Ok(replies) => self.pass_on(replies).await,
            Err(failure) => self.fail(failure, count).await,
        }
    }

    /// Gives requests to the replica, and waits for the replies within the time limit.
    async fn ask(&self, requests: Vec<u8>) -> std::io::Result<Result<Replies, Failure>> {
        let (sender, replies) = oneshot::channel();
        let answer = Answer { sender, share: self.limits.replies.share() };
        let order = Order { requests, version: self.version, answer };
        let answered = async {
            self.orders.send(order).await.ok()?;
            replies.await.ok()
        };
        match timeout(self.limits.timeout, answered).await {
            Ok(answer) => answer.ok_or_else(|| std::io::Error::other("the replica has stopped")),
            Err(_) => Ok(Err(Failure::Timeout)),
        }
    }

    /// Adds replies to the output, or writes them at once if they are long.
    async fn pass_on(&mut self, replies: Replies) -> std::io::Result<()> {
        if replies.bytes.len() <= OUTPUT_BYTES_MAX {
            self.output.extend_from_slice(&replies.bytes);
            return Ok(());
        }
        self.flush().await?;
        self.write(&replies.bytes).await
    }

    /// Answers so many commands with an error. It is written at once, which notices a client that
    /// has given up.
    async fn fail(&mut self, failure: Failure, count: usize) -> std::io::Result<()> {
        let reply = Reply::Error(failure.to_string());
        (0..count).for_each(|_| self.reply(&reply));
        self.flush().await
    }
}
