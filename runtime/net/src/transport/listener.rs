//! Listeners receive the messages of other locations for one node.
//!
//! Only complete messages of the specification from locations of the directory reach the node.
//! Anything else is counted and reported with the peer's address, and its connection is closed; the
//! node and other connections continue.
//!
//! If the inbox is full, the listener stops reading, which blocks the peer's writes (backpressure).
//! It also stops reading from clients while a link of the node is congested.
//! The number of connections is limited. Silent peers are disconnected when the time for the
//! [handshake] is over, or sooner if a new connection needs the slot.

mod acknowledgements;
mod guests;
mod order;
mod reassembly;

use std::collections::VecDeque;
use std::io;
use std::sync::{Arc, Weak};
use std::time::Duration;

use evc_runtime::wire::Reader;
use evc_runtime::{Loc, Schema};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, join, sink, split};
use tokio::sync::{Notify, Semaphore, mpsc};
use tokio::task::{AbortHandle, JoinError, JoinSet};
use tokio::time::sleep;
use tracing::{error, info, warn};

use self::acknowledgements::acknowledge;
use self::guests::FirstAttempt;
use self::order::{ConnectionGuard, ConnectionOrder};
use self::reassembly::{Budget, Reassembly};
use crate::connection::{Connection, Stream};
use crate::directory::{Address, Directory};
use crate::frame::{self, FrameError};
use crate::handshake::{
    self, AcceptPolicy, HandshakeError, Hello, MessageId, Negotiated, Proof, TAKEN,
};
use crate::host::BoxFuture;
use crate::inbox::{Delivery, InboxSender, SIZE_MAX};
use crate::inputs::InputRule;
use crate::receipts::Receipts;
use crate::report::metrics::Gauge;
use crate::report::observe::{Rejection, Reporter};
use crate::signing::unverified::ConnectionState;
use crate::signing::values::{ValueSignature, is_small_batch};
use crate::signing::{SignatureError, Verifier, split_signed};
use crate::socket::{Acceptor, Peer};
use crate::starts::StartId;
use crate::stop::Stopping;
use crate::transport::guest_links::GuestLinks;
use crate::transport::link::{BACK_OFF, Congestion};
use crate::transport::security::Security;
use crate::versions::renumbering::{Renumbered, Renumbering};
use crate::versions::{Purpose, Versions};

pub use self::guests::GUEST_CONNECTIONS_MAX;

/// The maximum number of connections to one node, or two for each location of the configuration if
/// that is more. Each location has an equal share; if a location exceeds its share, its oldest
/// connections are closed.
pub const CONNECTIONS_MAX: usize = 256;

/// How long the listener pauses when the system cannot accept connections, for example for lack of
/// descriptors.
pub(crate) const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// The size at which a batch is full: further messages of the connection go into the next batch.
const BATCH_SIZE_MAX: usize = SIZE_MAX / 16;

/// The source of the connections of a listener.
pub(crate) enum ConnectionSource {
    /// Peers connect to a socket, which is rebound when the address changes.
    Socket(Acceptor, Address),
    /// The location is a guest, which connects to the nodes.
    Subscriptions(FirstAttempt),
}

/// The listener of one location.
pub(crate) struct Listener<S: Schema> {
    pub connection_source: ConnectionSource,
    /// The links to the guests that have connected.
    pub guest_links: Arc<GuestLinks>,
    /// Connections from nodes of the same program.
    pub local: mpsc::UnboundedReceiver<Connection>,
    pub policy: AcceptPolicy,
    pub directory: Directory,
    /// The application that takes bulk connections, if there is one.
    pub bulk: Option<mpsc::Sender<(Loc, Box<dyn Stream>)>>,
    pub versions: Arc<Versions>,
    pub security: Security,
    pub verifier: Arc<Verifier>,
    pub schema: Arc<S>,
    pub input_rule: Arc<InputRule>,
    pub inbox: InboxSender<S::Msg>,
    pub reporter: Reporter,
    pub stopping: Stopping,
    /// Whether the node verifies messages with few signatures itself.
    pub defers_verification: bool,
    pub receipts: Arc<Receipts>,
    pub congestion: Congestion,
}

impl<S: Schema> Listener<S> {
    /// Returns a gauge that reports how many messages are waiting in the node's inbox.
    pub fn inbox_gauge(&self) -> Gauge {
        self.inbox.length_gauge()
    }

    /// Accepts connections until the run stops or the inbox is closed.
    pub async fn run(self) {
        let Self {
            connection_source,
            guest_links,
            mut local,
            policy,
            directory,
            bulk,
            versions,
            security,
            verifier,
            schema,
            input_rule,
            inbox,
            reporter,
            mut stopping,
            defers_verification,
            receipts,
            congestion,
        } = self;
        let connections_max = CONNECTIONS_MAX.max(2 * policy.known.len());
        let connection_order = ConnectionOrder::new(connections_max / policy.known.len().max(1));
        let budget = Budget::new();
        let shared = Arc::new(Shared {
            policy,
            directory,
            bulk,
            versions,
            security,
            verifier,
            schema,
            input_rule,
            inbox,
            reporter,
            connection_order,
            budget,
            guest_links,
            guest_permits: Semaphore::new(GUEST_CONNECTIONS_MAX),
            defers_verification,
            receipts,
            congestion,
        });
        let (mut socket, address) = match connection_source {
            ConnectionSource::Socket(socket, address) => (socket, address),
            ConnectionSource::Subscriptions(first_attempt) => {
                return tokio::select! {
                    () = stopping.wait() => {}
                    () = shared.inbox.wait_until_closed() => {}
                    () = shared.receive_all_outputs(first_attempt) => {}
                };
            }
        };
        let mut connections = JoinSet::new();
        let mut handshakes = VecDeque::<Handshake>::new();
        let here = socket.local_address();
        let (sender, mut moves) = mpsc::channel(1);
        // Dropping this set cancels the task when the function returns.
        let mut moving = JoinSet::new();
        moving.spawn(rebind_on_address_change(shared.reporter.at, address, here.clone(), sender));
        loop {
            shared.reporter.counters.set_connection_count(connections.len());
            tokio::select! {
                () = stopping.wait() => break,
                () = shared.inbox.wait_until_closed() => break,
                Some(ended) = connections.join_next() => report_panic(ended),
                Some(connection) = local.recv() => {
                    connections.spawn(Arc::clone(&shared).serve_local(connection, here.clone()));
                }
                Some(moved) = moves.recv() => socket = moved,
                accepted = socket.accept() => match accepted {
                    Ok((stream, peer)) => {
                        handshakes.retain(|handshake| handshake.pending.strong_count() > 0);
                        let token = Arc::new(());
                        let pending = Arc::downgrade(&token);
                        let serve = Arc::clone(&shared).serve_remote(stream, peer.clone(), token);
                        let task = connections.spawn(serve);
                        handshakes.push_back(Handshake { pending, peer, task });
                        let free = shared.guest_permits.available_permits();
                        if connections.len() > connections_max + GUEST_CONNECTIONS_MAX - free {
                            let oldest = handshakes.pop_front().expect("there is the new one");
                            oldest.task.abort();
                            let rejection = Rejection::TooManyConnections(connections_max);
                            shared.reporter.report_rejection(&oldest.peer, None, &rejection);
                        }
                    }
                    Err(error) => {
                        shared.reporter.report_accept_failure(&error);
                        sleep(ACCEPT_PAUSE).await;
                    }
                },
            }
        }
        // Wait for the tasks to end, because they keep the data folder locked.
        connections.shutdown().await;
    }
}

/// A connection whose peer has not been accepted yet.
struct Handshake {
    /// A token that the task of the connection drops after the handshake.
    pending: Weak<()>,
    peer: Peer,
    task: AbortHandle,
}

/// Binds a new socket whenever the `address` of the location `at` changes, and sends it to `moves`.
/// Retries if the new address is not assigned to the machine yet.
async fn rebind_on_address_change(
    at: Loc,
    mut address: Address,
    mut here: Peer,
    moves: mpsc::Sender<Acceptor>,
) {
    let mut failing = None;
    loop {
        tokio::select! {
            () = address.changed() => {}
            () = sleep(BACK_OFF.1), if failing.is_some() => {}
        }
        address.forget_changes();
        let now = address.current();
        match bind_if_different(&now, &here).await {
            Ok(None) => failing = None,
            Ok(Some(socket)) => {
                info!("{at}: listening at {now}");
                here = socket.local_address();
                if moves.send(socket).await.is_err() {
                    return;
                }
                failing = None;
            }
            Err(error) => {
                if failing.as_ref() != Some(&now) {
                    warn!("{at}: cannot listen at {now} yet: {error}");
                }
                failing = Some(now);
            }
        }
    }
}

/// Binds `address`, unless the socket at `here` already listens there.
async fn bind_if_different(address: &str, here: &Peer) -> io::Result<Option<Acceptor>> {
    if here.matches_address(address).await? {
        return Ok(None);
    }
    Acceptor::bind(address).await.map(Some)
}

/// Logs an error if a connection's task has `ended` with a panic.
pub(crate) fn report_panic(ended: Result<(), JoinError>) {
    if let Err(error) = ended
        && error.is_panic()
    {
        error!("a connection's task ended because of a bug in this program: {error}");
    }
}

/// The shared data of the connections of one listener.
struct Shared<S: Schema> {
    policy: AcceptPolicy,
    directory: Directory,
    bulk: Option<mpsc::Sender<(Loc, Box<dyn Stream>)>>,
    versions: Arc<Versions>,
    security: Security,
    verifier: Arc<Verifier>,
    schema: Arc<S>,
    input_rule: Arc<InputRule>,
    inbox: InboxSender<S::Msg>,
    reporter: Reporter,
    connection_order: ConnectionOrder,
    budget: Budget,
    guest_links: Arc<GuestLinks>,
    /// One permit for each further connection of a guest.
    guest_permits: Semaphore,
    defers_verification: bool,
    receipts: Arc<Receipts>,
    congestion: Congestion,
}

/// Waits until the node has rejected a message of the connection. Never completes if `origin` is
/// `None`, which means that the node does not verify messages itself.
async fn wait_for_rejection(origin: Option<&ConnectionState>) -> SignatureError {
    match origin {
        Some(origin) => origin.wait_for_rejection().await,
        None => std::future::pending().await,
    }
}

/// The result of a handshake.
type Accepted = Result<(BufReader<Connection>, Hello, Negotiated), HandshakeError>;

/// A connection for messages, after its handshake and its challenge.
struct AcceptedLink<'a> {
    from: Loc,
    /// The ID of its first message.
    first: MessageId,
    /// The peer's start, if it has answered a challenge.
    start: Option<StartId>,
    negotiated: &'a Negotiated,
    /// Whether the peer is a node of this program.
    is_local: bool,
    /// The signal that there may be something to acknowledge.
    has_read: &'a Notify,
}

/// The kind of a peer, which decides what it may send.
#[derive(Clone, Copy)]
enum Role {
    Node,
    Client,
    Guest,
}

/// The peer that sends the frames of a connection.
#[derive(Clone, Copy)]
struct Source<'s> {
    from: Loc,
    role: Role,
    negotiated: &'s Negotiated,
    /// The translation of the peer's messages, unless they are those of this version.
    numbers: Option<&'s Renumbering>,
    /// Whether the peer's messages may mention locations that are not in the directory.
    admits_names: bool,
}

impl Source<'_> {
    #[inline]
    fn reader<'m>(&self, message: &'m [u8]) -> Reader<'m> {
        if self.admits_names { Reader::admitting(message) } else { Reader::new(message) }
    }
}

/// The position of a connection in its sender's sequence of messages.
struct Position {
    next: MessageId,
    /// How many of the next messages the node has received before.
    duplicates: u64,
}

/// Messages that have arrived together, and are delivered together.
struct Batch<M> {
    deliveries: VecDeque<Delivery<M>>,
    /// The signatures of values that have to be verified, each with the index of its message.
    signatures: Vec<(usize, ValueSignature)>,
    /// The size of the messages, as the inbox counts it.
    size: usize,
}

/// Performs the accepting side of the handshake. It is not generic, so it is the same code for all
/// schemas.
fn respond_to_hello<'a>(
    connection: Connection,
    policy: &'a AcceptPolicy,
    directory: &'a Directory,
    versions: &'a Versions,
    proof: &'a Proof,
) -> BoxFuture<'a, Accepted> {
    Box::pin(async move {
        let mut stream = BufReader::new(connection);
        let responded = handshake::respond(&mut stream, policy, directory, versions, proof);
        let (hello, negotiated) = responded.await?;
        Ok((stream, hello, negotiated))
    })
}

impl<S: Schema> Shared<S> {
    /// Serves a connection from another program.
    async fn serve_remote(self: Arc<Self>, stream: Connection, peer: Peer, pending: Arc<()>) {
        let accepted = match self.security.secure_incoming(stream).await {
            Ok((connection, proof)) => self.accept_handshake(connection, &proof).await,
            Err(error) => Err(error),
        };
        drop(pending);
        self.serve_after_handshake(accepted, &peer, false).await;
    }

    /// Serves a connection from a node of this program.
    async fn serve_local(self: Arc<Self>, connection: Connection, here: Peer) {
        let accepted = self.accept_handshake(connection, &Proof::NotAsked).await;
        self.serve_after_handshake(accepted, &here, true).await;
    }

    /// Performs the accepting side of the handshake.
    async fn accept_handshake(&self, connection: Connection, proof: &Proof) -> Accepted {
        let Self { policy, directory, versions, .. } = self;
        respond_to_hello(connection, policy, directory, versions, proof).await
    }

    /// Serves a connection after its handshake according to its purpose, and reports why it was
    /// rejected, if it was.
    async fn serve_after_handshake(&self, accepted: Accepted, peer: &Peer, is_local: bool) {
        match accepted {
            Err(error) => self.reporter.report_rejection(peer, None, &Rejection::Handshake(error)),
            Ok((stream, hello, negotiated)) if negotiated.purpose == Purpose::Bulk => {
                if let Some(bulk) = &self.bulk {
                    // If the application has ended, closing the connection tells the peer.
                    drop(bulk.send((hello.from, Box::new(stream))).await);
                }
            }
            Ok((stream, hello, negotiated)) => {
                let served = if self.directory.is_guest(hello.from) {
                    self.serve_guest(stream, hello, &negotiated, is_local).await
                } else {
                    self.receive_frames(stream, hello, &negotiated, is_local).await
                };
                if let Err(rejection) = served {
                    self.reporter.report_rejection(peer, Some(hello.from), &rejection);
                }
            }
        }
    }

    /// Tests whether the peer `from` has lost state, and returns the peer's start. Records the
    /// start, unless the connection is an inquiry. An inquiry that introduces a new peer records it
    /// and confirms that. With an open directory all inquiries do so, because founders rely on it.
    async fn challenge_and_record_start(
        &self,
        stream: &mut BufReader<Connection>,
        from: Loc,
        run: u64,
        Negotiated { purpose, terms, .. }: &Negotiated,
    ) -> Result<StartId, HandshakeError> {
        let guard = &self.policy.restart_guard;
        let witnessed = guard.witnessed(from, run);
        let start = handshake::challenge_peer(stream, witnessed).await?;
        let start = start.ok_or(HandshakeError::StaleFolder(from))?;
        let is_inquiry = *purpose == Purpose::Inquiry;
        let introduces = is_inquiry && (terms.introduces || self.directory.is_open());
        if !is_inquiry || introduces && !guard.has_recorded(from).await {
            guard.record_peer_start(from, run, start, witnessed).await?;
        }
        if introduces {
            handshake::confirm_run_recorded(stream).await;
        }
        Ok(start)
    }

    /// Receives the frames after a hello and delivers their messages to the inbox, until the peer
    /// ends the connection or opens a newer one.
    async fn receive_frames(
        &self,
        mut stream: BufReader<Connection>,
        Hello { from, first, .. }: Hello,
        negotiated: &Negotiated,
        is_local: bool,
    ) -> Result<(), Rejection> {
        let connection_guard = self.connection_order.wait_for_turn(from, first.run).await;
        let mut start = None;
        if negotiated.is_challenged {
            let challenged =
                self.challenge_and_record_start(&mut stream, from, first.run, negotiated).await;
            start = Some(challenged.map_err(Rejection::Handshake)?);
        }
        if negotiated.purpose == Purpose::Inquiry {
            return Ok(());
        }
        let guard = &self.policy.restart_guard;
        let dropped = MessageId { number: negotiated.terms.dropped_before, ..first };
        let missed = dropped.number.saturating_sub(guard.witnessed(from, first.run).next);
        if missed > 0 && guard.record_next_message(from, start, dropped) {
            self.reporter.report_missed_messages(from, missed);
        }
        let has_read = Notify::new();
        let accepted =
            AcceptedLink { from, first, start, negotiated, is_local, has_read: &has_read };
        let mut writer = None;
        if negotiated.acknowledging_run.is_some() {
            let (reader, writer_half) = split(stream);
            writer = Some(writer_half);
            stream = BufReader::new(Connection::plain(join(reader, sink())));
        }
        let acknowledging = async {
            let Some(writer) = writer else { return std::future::pending().await };
            acknowledge(writer, &self.receipts, &has_read, from, first.run).await
        };
        tokio::select! {
            biased;
            received = self.receive_messages(stream, accepted, connection_guard) => received,
            never = acknowledging => match never {},
        }
    }

    /// Delivers the messages of an `accepted` link to the inbox, until the peer ends the connection
    /// or `connection_guard` expires.
    async fn receive_messages(
        &self,
        mut stream: BufReader<Connection>,
        accepted: AcceptedLink<'_>,
        mut connection_guard: ConnectionGuard,
    ) -> Result<(), Rejection> {
        let AcceptedLink { from, first, start, negotiated, is_local, has_read } = accepted;
        let duplicates = self.policy.restart_guard.count_duplicates(from, first);
        let mut position = Position { next: first, duplicates };
        let reassembly = Reassembly { budget: &self.budget, from, is_local };
        let role = match () {
            () if self.directory.is_node(from) => Role::Node,
            () if self.directory.is_guest(from) => Role::Guest,
            () => Role::Client,
        };
        let mut payload = Vec::new();
        let mut batch = Batch { deliveries: VecDeque::new(), signatures: Vec::new(), size: 0 };
        let table = &self.versions.table;
        let numbers = Renumbering::between(&negotiated.table, table, &table.codecs);
        let origin = self.defers_verification.then(Arc::<ConnectionState>::default);
        loop {
            let read = tokio::select! {
                biased;
                read = reassembly.read_frame(&mut stream, &mut payload) => read,
                () = connection_guard.wait_until_expired() => return Ok(()),
                error = wait_for_rejection(origin.as_deref()) => {
                    return Err(Rejection::Signature(error))
                }
            };
            let Some(share) = read.map_err(Rejection::Frame)? else { break };
            connection_guard.mark_used();
            self.reporter.counters.record_contact(from);
            if !matches!(role, Role::Node) {
                self.congestion.wait_until_clear().await;
            }
            self.inbox.wait_for_room().await;
            let admits_names = self.directory.is_open() || self.directory.has_guests();
            let source = Source { from, role, negotiated, numbers: numbers.as_ref(), admits_names };
            let decoded =
                self.decode_batch(&source, &payload, stream.buffer(), &mut position, &mut batch);
            let reservation = self.inbox.reserve(std::mem::take(&mut batch.size));
            frame::reset_buffer(&mut payload);
            drop(share);
            let verified = self.verify_or_defer(&mut batch, origin.as_ref()).await;
            let refused = |why| Rejection::Handshake(HandshakeError::Incompatible(why));
            self.versions.check_peer_version(from, negotiated.version_info).map_err(refused)?;
            if self.directory.is_retired(from) {
                batch.deliveries.clear();
                self.inbox.deliver(&mut batch.deliveries, reservation);
                return Err(Rejection::Handshake(HandshakeError::Retired(from)));
            }
            if !self.policy.restart_guard.record_next_message(from, start, position.next) {
                // The peer has started again.
                batch.deliveries.clear();
                self.inbox.deliver(&mut batch.deliveries, reservation);
                return Ok(());
            }
            if negotiated.acknowledging_run.is_some() {
                let last = batch.deliveries.back().and_then(|last| last.from);
                self.receipts.record_read(from, position.next, last.map(|(_, id)| id));
                has_read.notify_one();
            }
            if !self.inbox.deliver(&mut batch.deliveries, reservation) {
                // The node has stopped. Closing without the last byte informs the peer.
                return Ok(());
            }
            stream.consume(verified.and(decoded)?);
        }
        if let Some(origin) = origin {
            origin.wait_until_handled().await.map_err(Rejection::Signature)?;
        }
        let ended = async {
            stream.write_u8(TAKEN).await?;
            stream.shutdown().await
        };
        ended.await.map_err(|error| Rejection::Frame(FrameError::Cut(error)))
    }

    /// Verifies the signed values of a batch, or defers that to the node. If a signature is
    /// invalid, only the messages before it remain in the batch.
    async fn verify_or_defer(
        &self,
        Batch { deliveries, signatures, .. }: &mut Batch<S::Msg>,
        origin: Option<&Arc<ConnectionState>>,
    ) -> Result<(), Rejection> {
        let mut verified = Ok(());
        if !signatures.is_empty() && (origin.is_none() || !is_small_batch(signatures.len())) {
            verified = self.verifier.verify_in_parallel(std::mem::take(signatures)).await;
        }
        if let Err((index, _)) = verified {
            deliveries.truncate(index);
        }
        if let Some(origin) = origin {
            let mut signatures = signatures.drain(..).peekable();
            for (index, delivery) in deliveries.iter_mut().enumerate() {
                let taken = std::iter::from_fn(|| signatures.next_if(|(of, _)| *of == index));
                let taken = taken.map(|(_, value_signature)| value_signature).collect();
                delivery.unverified = Some(Box::new(origin.defer_verification(taken)));
            }
        }
        verified.map_err(|(_, error)| Rejection::Signature(error))
    }

    /// Decodes the payload `first`, and then the complete frames in `buffered` until the batch is
    /// full. Returns the length of these frames.
    #[inline(never)]
    fn decode_batch(
        &self,
        source: &Source<'_>,
        first: &[u8],
        buffered: &[u8],
        position: &mut Position,
        batch: &mut Batch<S::Msg>,
    ) -> Result<usize, Rejection> {
        let mut payload = first;
        let mut rest = buffered;
        loop {
            let message_id = position.next;
            let gap =
                if source.negotiated.is_challenged { frame::parse_gap(payload) } else { None };
            // The peer chooses the first number, so the addition may overflow.
            position.next.number = message_id.number.wrapping_add(gap.unwrap_or(1));
            if position.duplicates > 0 || gap.is_some() {
                position.duplicates = position.duplicates.saturating_sub(gap.unwrap_or(1));
            } else {
                self.decode_message(source, message_id, payload, batch)?;
            }
            match frame::split_first_frame(rest) {
                Some(next) if batch.size < BATCH_SIZE_MAX => (payload, rest) = next,
                _ => return Ok(buffered.len() - rest.len()),
            }
        }
    }

    /// Decodes and checks the message in `payload`, and adds it to `batch`. Skips a message that
    /// only the peer's version has.
    fn decode_message(
        &self,
        source: &Source<'_>,
        message_id: MessageId,
        payload: &[u8],
        batch: &mut Batch<S::Msg>,
    ) -> Result<(), Rejection> {
        let Source { from, role, negotiated, numbers, .. } = *source;
        let mut message = payload;
        let signed = split_signed(payload);
        if let Some((content, signature)) = signed {
            let checked =
                self.verifier.check_message(negotiated.table.fingerprint, from, content, signature);
            checked.map_err(Rejection::Signature)?;
            message = content;
        }
        let mut renumbered = Vec::new();
        if let Some(numbers) = numbers {
            let written = numbers.translate_into(source.reader(message), &mut renumbered);
            if let Renumbered::Unknown(header) | Renumbered::Inexpressible(header) =
                written.map_err(Rejection::Message)?
            {
                self.reporter.report_skipped_message(from, header);
                return Ok(());
            }
            message = &renumbered;
        }
        let mut reader = source.reader(message);
        let elements_max = reader.elements_left();
        let msg = self.schema.decode(&mut reader).map_err(Rejection::Message)?;
        let size = payload.len() + elements_max - reader.elements_left();
        let has_signed = reader.has_signed();
        reader.finish().map_err(Rejection::Message)?;
        if self.schema.is_action(&msg) || self.schema.header(&msg).is_restarted() {
            return Err(Rejection::Action(self.schema.header(&msg).clone()));
        }
        match role {
            Role::Node => {}
            Role::Client => {
                self.input_rule.enforce(&*self.schema, &msg).map_err(Rejection::Input)?;
            }
            Role::Guest => self.input_rule.check(&*self.schema, &msg).map_err(Rejection::Guest)?,
        }
        if has_signed {
            let signatures = self
                .verifier
                .signatures_to_verify(&*self.schema, &msg)
                .map_err(Rejection::Signature)?;
            batch.signatures.extend(std::iter::repeat(batch.deliveries.len()).zip(signatures));
        }
        let msg = if signed.is_some() { self.schema.mark(msg, true) } else { msg };
        batch.deliveries.push_back(Delivery {
            from: Some((from, message_id)),
            msg,
            unverified: None,
        });
        batch.size += size;
        Ok(())
    }
}
