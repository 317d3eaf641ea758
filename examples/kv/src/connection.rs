//! Connections with Redis clients.
//!
//! Pipelined commands are handled together: the data commands go to the replica as one order, and
//! the replies are written in one piece. All other commands are answered here.
//!
//! A web page can make a browser send HTTP requests, with a body of the page's choice, to any
//! address that the browser reaches. The header lines would be rejected as unknown commands, but
//! the body would be executed. So, as in Redis, a connection ends at `POST` or at the header
//! `Host:`, which precedes the body of every such request.

use std::pin::pin;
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
use tokio::time::{sleep, timeout};

use crate::backend::Backend;
use crate::greeting;
use crate::limits::Limits;
use crate::pipeline::{Part, Refusal};
use crate::transaction::Transaction;

/// How many bytes are read at a time.
const READ_BYTES: usize = 16 << 10;

/// How many bytes of replies are gathered before they are written.
const OUTPUT_BYTES_MAX: usize = 16 << 10;

/// The idle time after which TCP keepalive checks that the client's machine is still there.
const KEEPALIVE: Duration = Duration::from_secs(300);

/// The silence after which a server that stops no longer waits for a client to close its side.
const SILENCE_AT_STOP: Duration = Duration::from_secs(1);

/// The error for a request that does not fit the budget.
const NO_MEMORY: &str = "OOM the requests of all clients take too much memory; try again later";

/// Returns the memory that `watches` take, in bytes.
fn watched_bytes(watches: &[Watch]) -> usize {
    watches.iter().map(|watch| size_of::<Watch>() + watch.key.len()).sum()
}

/// What happens to a connection after a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// The client may send more.
    Read,
    /// The connection closes after the replies are written.
    Close,
    /// The peer is not a Redis client, so the connection closes at once, without replies.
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
    /// The encoded data commands for the next order, and their number.
    requests: Vec<u8>,
    count: usize,
    /// The commands queued between `MULTI` and `EXEC`.
    transaction: Option<Transaction>,
    /// The keys that must not change before the next transaction.
    watches: Vec<Watch>,
    /// Whether a `WATCH` has failed. The next transaction would run unguarded, so it aborts.
    has_failed_watch: bool,
    /// The memory for the input, the transaction and the watches.
    share: Share,
    /// The replies that have not been written yet.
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
        let stream = tokio::select! {
            secured = timeout(limits.timeout, limits.gate.accept_tls_if_enabled(stream)) => {
                secured??
            }
            () = limits.shutdown.requested() => return Ok(Next::Close),
        };
        let session = Self {
            stream,
            backend,
            is_admitted: !limits.gate.requires_password(),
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

    /// Reads and answers requests until the connection ends. Closes it if its buffers exceed the
    /// memory budget.
    async fn run(mut self) -> std::io::Result<Next> {
        let shutdown = self.limits.shutdown.clone();
        let mut stop = pin!(shutdown.requested());
        loop {
            let queued = self.transaction.as_ref().map_or(0, |it| it.requests.capacity());
            if !self
                .share
                .resize(self.input.len() + READ_BYTES + queued + watched_bytes(&self.watches))
            {
                self.queue_reply(&Reply::Error(NO_MEMORY.to_owned()));
                return self.close().await;
            }
            self.input.reserve_exact(READ_BYTES);
            // A stop comes only between two reads, when each command so far has its reply.
            let count = tokio::select! {
                biased;
                () = &mut stop => return self.close().await,
                count = self.stream.read_buf(&mut self.input) => count?,
            };
            if count == 0 {
                return Ok(Next::Close);
            }
            match self.handle_input().await? {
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
        let discard_input = async {
            let mut bytes = vec![0; READ_BYTES];
            loop {
                // A client that still sends has not read all replies, and a reset would drop them.
                let silence_at_stop = async {
                    limits.shutdown.requested().await;
                    sleep(SILENCE_AT_STOP).await;
                };
                let count = tokio::select! {
                    biased;
                    count = stream.read(&mut bytes) => count?,
                    () = silence_at_stop => 0,
                };
                if count == 0 {
                    return std::io::Result::Ok(());
                }
            }
        };
        timeout(limits.timeout, discard_input).await??;
        Ok(Next::Close)
    }

    /// Writes the replies that have been gathered.
    async fn flush(&mut self) -> std::io::Result<()> {
        let output = std::mem::take(&mut self.output);
        self.write_with_timeout(&output).await
    }

    /// Writes `bytes` to the client. Fails if the client reads nothing for the length of the time
    /// limit.
    async fn write_with_timeout(&mut self, mut bytes: &[u8]) -> std::io::Result<()> {
        while !bytes.is_empty() {
            if timeout(self.limits.timeout, self.stream.write_buf(&mut bytes)).await?? == 0 {
                return Err(std::io::ErrorKind::WriteZero.into());
            }
        }
        // TLS buffers the bytes that the socket has not accepted yet.
        timeout(self.limits.timeout, self.stream.flush()).await?
    }

    /// Handles all complete requests in the input buffer, and keeps the incomplete rest.
    async fn handle_input(&mut self) -> std::io::Result<Next> {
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
                    let next = self.handle_request(&request).await?;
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
                    self.submit_order().await?;
                    self.queue_reply(&Reply::Error(format!("ERR Protocol error: {problem}")));
                    break Next::Close;
                }
            }
        };
        self.submit_order().await?;
        self.input.extend_from_slice(rest);
        Ok(next)
    }

    /// Handles one request: adds a data command to the next order or to the open transaction, and
    /// answers any other command.
    async fn handle_request(&mut self, request: &[&[u8]]) -> std::io::Result<Next> {
        let Some((name, arguments)) = request.split_first() else { return Ok(Next::Read) };
        let is_on_data = self.backend.is_data_command(request);
        if self.is_admitted && self.transaction.is_none() && is_on_data == Ok(true) {
            self.add_to_order(request).await?;
            return Ok(Next::Read);
        }
        // Earlier commands are answered first.
        self.submit_order().await?;
        let name = name.to_ascii_lowercase();
        if self.is_admitted
            && self.transaction.is_none()
            && let Some(reply) = self.execute_raft_command(&name, arguments).await
        {
            self.queue_reply(&reply);
            return Ok(Next::Read);
        }
        let gate = &self.limits.gate;
        let reply = match (&name[..], arguments, &mut self.transaction) {
            (b"post" | b"host:", ..) => return Ok(Next::Abort),
            (b"auth", ..) => greeting::handle_auth(arguments, gate, &mut self.is_admitted),
            (b"hello", ..) => {
                let (reply, version) =
                    greeting::handle_hello(arguments, self.version, gate, &mut self.is_admitted);
                self.version = version;
                reply
            }
            _ if !self.is_admitted && name != b"quit" => {
                Reply::Error(greeting::NO_PASSWORD.to_owned())
            }
            (b"exec", [], Some(_)) => {
                self.execute_transaction().await?;
                return Ok(Next::Read);
            }
            (b"discard", [], Some(_)) => {
                self.transaction = None;
                self.clear_watches();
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
                Ok(true) => transaction.queue_command(request),
                Ok(false) => {
                    let problem = "ERR a transaction can only have commands on the data here";
                    transaction.reject_command(problem.to_owned())
                }
                Err(problem) => transaction.reject_command(problem),
            },
            _ => match is_on_data {
                Ok(_) => greeting::answer_non_data_command(&name, arguments),
                Err(problem) => Reply::Error(problem),
            },
        };
        self.queue_reply(&reply);
        Ok(if name == b"quit" { Next::Close } else { Next::Read })
    }

    /// Executes a command that only the Raft back end supports, such as `WATCH` or `MEMBER`.
    /// Returns `None` for any other command or back end.
    async fn execute_raft_command(
        &mut self,
        name: &[u8],
        arguments: &[&[u8]],
    ) -> Option<Reply<'static>> {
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
                self.clear_watches();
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

    fn clear_watches(&mut self) {
        self.watches.clear();
        self.has_failed_watch = false;
    }

    fn queue_reply(&mut self, reply: &Reply<'_>) {
        reply.write(self.version, &mut self.output);
    }

    /// Adds the data command `request` to the next order. If it does not fit, first submits the
    /// commands collected so far.
    async fn add_to_order(&mut self, request: &[&[u8]]) -> std::io::Result<()> {
        let before = self.requests.len();
        resp::put_request(request, &mut self.requests);
        if self.requests.len() > REQUEST_BYTES_MAX {
            // The new command becomes the first of the next order.
            let next = self.requests.split_off(before);
            self.submit_order().await?;
            self.requests = next;
        }
        self.count += 1;
        Ok(())
    }

    /// Executes the open transaction and queues its reply, unless one of its commands or watches
    /// has failed.
    async fn execute_transaction(&mut self) -> std::io::Result<()> {
        let Transaction { requests, count, spoiled } = self.transaction.take().unwrap_or_default();
        let watches = std::mem::take(&mut self.watches);
        let has_failed_watch = std::mem::take(&mut self.has_failed_watch);
        if spoiled {
            let problem = "EXECABORT Transaction discarded because of previous errors.";
            self.queue_reply(&Reply::Error(problem.to_owned()));
            return Ok(());
        }
        if has_failed_watch {
            self.queue_reply(&Reply::Aborted);
            return Ok(());
        }
        if count == 0 && watches.is_empty() {
            self.queue_reply(&Reply::Array(Vec::new()));
            return Ok(());
        }
        match self.backend.execute_requests(requests, watches, self.version, &self.limits).await? {
            Ok(None) => {
                self.queue_reply(&Reply::Aborted);
                Ok(())
            }
            Ok(Some(replies)) => {
                resp::put_array(count, &mut self.output);
                self.forward_replies(replies).await
            }
            Err(failure) => self.reply_with_failure(failure, 1).await,
        }
    }

    /// Sends the collected data commands to the back end as one order, and passes the replies to
    /// the client.
    async fn submit_order(&mut self) -> std::io::Result<()> {
        if self.requests.is_empty() {
            return Ok(());
        }
        let requests = std::mem::take(&mut self.requests);
        let count = std::mem::take(&mut self.count);
        // A single command needs no second attempt, and so no copy.
        let pipeline = (count > 1).then(|| requests.clone());
        let result = self.perform_unwatched(requests).await?;
        let Some((pipeline, refusal)) = pipeline.zip(Refusal::in_result(&result)) else {
            return self.answer(result, count).await;
        };
        let parts = refusal.split(&pipeline);
        if parts.len() == 1 {
            return self.answer(result, count).await;
        }
        drop(result);
        for Part { requests, count, is_refused } in parts {
            let result = match refusal {
                // Each further attempt would wait for the whole timeout.
                Refusal::FirstLifetime if is_refused => Err(Failure::NotUpgraded),
                // An earlier part may have made room below the quota.
                Refusal::FirstLifetime | Refusal::Quota => self.perform_unwatched(requests).await?,
            };
            self.answer(result, count).await?;
        }
        Ok(())
    }

    async fn perform_unwatched(
        &mut self,
        requests: Vec<u8>,
    ) -> std::io::Result<Result<Replies, Failure>> {
        let result =
            self.backend.execute_requests(requests, Vec::new(), self.version, &self.limits).await?;
        Ok(result.map(|replies| replies.expect("no key is watched")))
    }

    /// Gives the client the result of `count` commands.
    async fn answer(
        &mut self,
        result: Result<Replies, Failure>,
        count: usize,
    ) -> std::io::Result<()> {
        match result {
            Ok(replies) => self.forward_replies(replies).await,
            Err(failure) => self.reply_with_failure(failure, count).await,
        }
    }

    /// Adds replies to the output, or writes them at once if they are long.
    async fn forward_replies(&mut self, replies: Replies) -> std::io::Result<()> {
        if replies.bytes.len() <= OUTPUT_BYTES_MAX {
            self.output.extend_from_slice(&replies.bytes);
            return Ok(());
        }
        self.flush().await?;
        self.write_with_timeout(&replies.bytes).await
    }

    /// Answers `count` commands with the error `failure`. The errors are written at once, which
    /// detects a client that has disconnected.
    async fn reply_with_failure(&mut self, failure: Failure, count: usize) -> std::io::Result<()> {
        let reply = Reply::Error(failure.to_string());
        for _ in 0..count {
            self.queue_reply(&reply);
        }
        self.flush().await
    }
}
