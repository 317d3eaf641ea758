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

use evc_net::bulk::Stream;
use kv_core::budget::Share;
use kv_core::member::machine::Watch;
use kv_core::order::{Failure, Replies};
use kv_core::resp::{self, ARRAY, REQUEST_BYTES_MAX, Reply, Version};
use kv_core::store::wrong_number;
use socket2::{SockRef, TcpKeepalive};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::backend::Backend;
use crate::greeting;
use crate::limits::Limits;
use crate::transaction::Transaction;

/// How many bytes are read at a time.
const READ_BYTES: usize = 16 << 10;

/// How many bytes of replies are gathered before they are written.
const OUTPUT_BYTES_MAX: usize = 16 << 10;

/// The silence after which the system checks that the machine of a client is still there.
const KEEPALIVE: Duration = Duration::from_secs(300);

/// The error for a request that does not fit the budget.
const NO_MEMORY: &str = "OOM the requests of all clients take too much memory; try again later";

/// The memory of watches.
fn watched_bytes(watches: &[Watch]) -> usize {
    watches.iter().map(|watch| size_of::<Watch>() + watch.key.len()).sum()
}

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
    stream: Box<dyn Stream>,
    backend: Backend,
    limits: Limits,
    /// Whether the client has given the password, or needs none.
    is_admitted: bool,
    version: Version,
    /// The bytes that have been read and not handled.
    input: Vec<u8>,
    /// Commands that are to be ordered, and how many they are.
    requests: Vec<u8>,
    count: usize,
    /// Those between `MULTI` and `EXEC`.
    transaction: Option<Transaction>,
    /// The keys that must not change before the next transaction.
    watches: Vec<Watch>,
    /// Whether a `WATCH` has failed. The next transaction would run unguarded, so it aborts.
    has_failed_watch: bool,
    /// The memory for the input, the transaction and the watches.
    share: Share,
    /// Replies that are not written.
    output: Vec<u8>,
}

impl Session {
    /// Answers a client that has just connected, until one of the two sides ends the connection.
    ///
    /// # Errors
    /// If the connection fails, the client does not read, or the replica has stopped.
    pub async fn serve(
        stream: TcpStream,
        backend: Backend,
        limits: Limits,
    ) -> std::io::Result<Next> {
        stream.set_nodelay(true)?;
        SockRef::from(&stream).set_tcp_keepalive(&TcpKeepalive::new().with_time(KEEPALIVE))?;
        let session = Self {
            stream: timeout(limits.timeout, limits.gate.secure(stream)).await??,
            backend,
            is_admitted: !limits.gate.is_locked(),
            share: limits.requests.share(),
            limits,
            version: Version::default(),
            input: Vec::new(),
            requests: Vec::new(),
            count: 0,
            transaction: None,
            watches: Vec::new(),
            has_failed_watch: false,
            output: Vec::new(),
        };
        session.run().await
    }

    async fn run(mut self) -> std::io::Result<Next> {
        loop {
            let queued = self.transaction.as_ref().map_or(0, |it| it.requests.capacity());
            if !self
                .share
                .resize(self.input.len() + READ_BYTES + queued + watched_bytes(&self.watches))
            {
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
        // TLS keeps what the socket has not taken.
        timeout(self.limits.timeout, self.stream.flush()).await?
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
        let is_on_data = self.backend.is_on_data(request);
        if self.is_admitted && self.transaction.is_none() && is_on_data == Ok(true) {
            self.gather(request).await?;
            return Ok(Next::Read);
        }
        // Earlier commands are answered first.
        self.order().await?;
        let name = name.to_ascii_lowercase();
        if self.is_admitted
            && self.transaction.is_none()
            && let Some(reply) = self.ask_log(&name, arguments).await
        {
            self.reply(&reply);
            return Ok(Next::Read);
        }
        let gate = &self.limits.gate;
        let reply = match (&name[..], arguments, &mut self.transaction) {
            (b"post" | b"host:", ..) => return Ok(Next::Abort),
            (b"auth", ..) => greeting::auth(arguments, gate, &mut self.is_admitted),
            (b"hello", ..) => {
                let (reply, version) =
                    greeting::hello(arguments, self.version, gate, &mut self.is_admitted);
                self.version = version;
                reply
            }
            _ if !self.is_admitted && name != b"quit" => {
                Reply::Error(greeting::NO_PASSWORD.to_owned())
            }
            (b"exec", [], Some(_)) => {
                self.execute().await?;
                return Ok(Next::Read);
            }
            (b"discard", [], Some(_)) => {
                self.transaction = None;
                self.unwatch();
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
            (_, _, Some(transaction)) if name != b"quit" => match is_on_data {
                Ok(true) => transaction.add(request),
                Ok(false) => {
                    let problem = "ERR a transaction can only have commands on the data here";
                    transaction.refuse(problem.to_owned())
                }
                Err(problem) => transaction.refuse(problem),
            },
            _ => match is_on_data {
                Ok(_) => greeting::answer(&name, arguments),
                Err(problem) => Reply::Error(problem),
            },
        };
        self.reply(&reply);
        Ok(if name == b"quit" { Next::Close } else { Next::Read })
    }

    /// The reply to a command that only a replicated log has, if this is one.
    async fn ask_log(&mut self, name: &[u8], arguments: &[&[u8]]) -> Option<Reply<'static>> {
        let Backend::Log(member) = &self.backend else { return None };
        let reply = match (name, arguments) {
            (b"watch", keys @ [_, ..]) => match member.watch(keys).await {
                Ok(new)
                    if watched_bytes(&self.watches) + watched_bytes(&new) > REQUEST_BYTES_MAX =>
                {
                    Reply::Error(format!(
                        "ERR watched keys have at most {} KiB",
                        REQUEST_BYTES_MAX >> 10
                    ))
                }
                Ok(new) => {
                    self.watches.extend(new);
                    Reply::Done("OK")
                }
                Err(failure) => Reply::Error(failure.to_string()),
            },
            (b"unwatch", []) => {
                self.unwatch();
                Reply::Done("OK")
            }
            (b"watch" | b"unwatch", _) => Reply::Error(wrong_number(name)),
            (b"member", _) => member.administer(arguments).await,
            (b"save", _) => member.save(arguments).await,
            (b"info", _) => Reply::Text(format!("{}\r\n{}", greeting::INFO, member.info())),
            _ => return None,
        };
        self.has_failed_watch |=
            name == b"watch" && !arguments.is_empty() && matches!(reply, Reply::Error(_));
        Some(reply)
    }

    fn unwatch(&mut self) {
        self.watches.clear();
        self.has_failed_watch = false;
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

    /// Has the transaction performed, unless one of its commands or watches has failed.
    async fn execute(&mut self) -> std::io::Result<()> {
        let Transaction { requests, count, spoiled } = self.transaction.take().unwrap_or_default();
        let watches = std::mem::take(&mut self.watches);
        let has_failed_watch = std::mem::take(&mut self.has_failed_watch);
        if spoiled {
            let problem = "EXECABORT Transaction discarded because of previous errors.";
            self.reply(&Reply::Error(problem.to_owned()));
            return Ok(());
        }
        if has_failed_watch {
            self.reply(&Reply::Aborted);
            return Ok(());
        }
        if count == 0 && watches.is_empty() {
            self.reply(&Reply::Array(Vec::new()));
            return Ok(());
        }
        match self.backend.perform(requests, watches, self.version, &self.limits).await? {
            Ok(None) => {
                self.reply(&Reply::Aborted);
                Ok(())
            }
            Ok(Some(replies)) => {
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
        match self.backend.perform(requests, Vec::new(), self.version, &self.limits).await? {
            Ok(replies) => self.pass_on(replies.expect("no key is watched")).await,
            Err(failure) => self.fail(failure, count).await,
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
