//! Streams of a member's applied commands and of its leaders.
//!
//! A stream of commands reads the segments of the archive. So a slow consumer takes no memory, and
//! does not delay the member. A stream has an open file only while it reads a chunk.

use std::collections::VecDeque;
use std::io::{self, ErrorKind};
use std::marker::PhantomData;
use std::sync::Arc;

use tokio::sync::{Notify, SetOnce, oneshot, watch};
use tokio::task::JoinSet;

use crate::applier::erased::{BoxFuture, box_future};
use crate::applier::{History, Job, Jobs};
use crate::base::blocking::run_blocking;
use crate::base::error::{Failure, StreamError};
use crate::base::files::corruption_error;
use crate::base::machine::StateMachine;
use crate::base::nesting;
use crate::handle::Handle;
use crate::protocol::status::Status;
use crate::storage::command::decode;
use crate::storage::segment;
use crate::storage::standing::Standing;

/// How many bytes of commands a stream reads at a time.
const CHUNK_BYTES: usize = 1 << 20;

/// The maximum nesting depth that a stream decodes. It equals the limit that rmp-serde applies to
/// everything except enums. A command need not be `Send`, so the stream has to decode it on its
/// caller's stack.
const DEPTH_MAX: usize = 1024;

/// A stream of the commands that a member applies, from [`Log::commands`](crate::Log::commands).
/// The stream does not keep the member running.
pub struct Commands<M: StateMachine> {
    encoded: EncodedCommands,
    machine: PhantomData<fn() -> M>,
}

/// A stream of encoded commands.
struct EncodedCommands {
    jobs: Jobs,
    status: watch::Receiver<Status>,
    standing: watch::Receiver<Standing>,
    /// The signal for the scrubber that a file may be damaged.
    suspicion: Arc<Notify>,
    end: Arc<SetOnce<Result<(), Failure>>>,
    /// The index of the next command, which is the first of `ready`.
    wanted: u64,
    ready: VecDeque<Vec<u8>>,
    /// The archive position after the commands in `ready`, or `None` if the stream has to search
    /// for it.
    place: Option<Place>,
    /// The task that reads the next chunk. It keeps running if a call is cancelled.
    reading: JoinSet<Result<Chunk, StreamError>>,
}

/// A position between two batches of an archive.
struct Place {
    bookmark: segment::Bookmark,
    /// The index of the last command before this position.
    index: u64,
}

/// Consecutive encoded commands, and the archive position after them.
struct Chunk {
    commands: VecDeque<Vec<u8>>,
    place: Place,
}

/// A stream of the leader changes that a member sees, from [`Log::leaders`](crate::Log::leaders).
pub struct Leaders {
    status: watch::Receiver<Status>,
    /// The last status that the stream has returned.
    last: Option<Status>,
}

impl Leaders {
    pub(crate) fn new(member: &Handle) -> Self {
        Self { status: member.status.clone(), last: None }
    }

    /// Waits until the leader changes, is lost or begins a new term, and returns the status. The
    /// first call returns the current status at once. A slow caller receives only the latest
    /// change. Returns `None` when the member has stopped.
    pub async fn next(&mut self) -> Option<Status> {
        let is_change =
            |now: &Status| self.last.as_ref().is_none_or(|last| !now.has_same_leader(last));
        self.last = Some(self.status.wait_for(is_change).await.ok()?.clone());
        self.last.clone()
    }
}

impl<M: StateMachine> Commands<M> {
    pub(crate) fn new(member: &Handle, from: u64) -> Self {
        Self { encoded: EncodedCommands::new(member, from), machine: PhantomData }
    }

    /// Waits for the next command, and returns it with its index. Cancelling the future loses
    /// nothing. The stream pauses while a peer disputes the member's commands.
    ///
    /// # Errors
    /// If the member has stopped or is removed, no longer has that command, or cannot read it.
    pub async fn next(&mut self) -> Result<(u64, M::Command), StreamError> {
        let index = self.encoded.wanted;
        let bytes = self.encoded.peek().await?;
        let command = decode(bytes).map_err(|reason| Failure::Undecodable { index, reason })?;
        self.encoded.advance();
        Ok((index, command))
    }
}

impl EncodedCommands {
    fn new(member: &Handle, from: u64) -> Self {
        Self {
            jobs: member.server.jobs.clone(),
            status: member.status.clone(),
            standing: member.server.standing.clone(),
            suspicion: Arc::clone(&member.server.suspicion),
            end: Arc::clone(&member.end),
            wanted: from.max(1),
            ready: VecDeque::new(),
            place: None,
            reading: JoinSet::new(),
        }
    }

    /// Waits for the next command, and returns its bytes without removing it from the stream.
    fn peek(&mut self) -> BoxFuture<'_, Result<&[u8], StreamError>> {
        box_future(async move {
            if self.ready.is_empty() {
                self.fill_buffer().await?;
            }
            self.standing
                .wait_for(Standing::allows_copies)
                .await
                .map_err(|_| StreamError::Stopped)?;
            let bytes = self.ready.front().expect("a chunk has a command");
            if nesting::exceeds_depth(bytes, DEPTH_MAX) {
                return Err(StreamError::TooDeep { index: self.wanted });
            }
            Ok(bytes.as_slice())
        })
    }

    fn advance(&mut self) {
        self.ready.pop_front();
        self.wanted += 1;
    }

    /// Waits until the member has applied command `wanted`, and reads the chunk that begins there
    /// into `ready`.
    async fn fill_buffer(&mut self) -> Result<(), StreamError> {
        if self.reading.is_empty() {
            let wanted = self.wanted;
            let mut progress = self.jobs.progress.index.subscribe();
            tokio::select! {
                biased;
                _ = self.end.wait() => return Err(StreamError::Stopped),
                _ = progress.wait_for(|applied| *applied >= wanted) => {}
                Ok(_) = self.status.wait_for(|it| it.is_removed) => {
                    return Err(StreamError::Removed)
                }
            }
            self.reading.spawn(next_chunk(self.jobs.clone(), self.place.take(), wanted));
        }
        let ended = self.reading.join_next().await.expect("a read has begun");
        let chunk = ended.map_err(|_| StreamError::Stopped)?;
        if let Err(StreamError::Unreadable(failure)) = &chunk
            && !failure.is_file_shortage()
        {
            self.suspicion.notify_one();
        }
        let Chunk { commands, place } = chunk?;
        self.ready = commands;
        self.place = Some(place);
        Ok(())
    }
}

/// Reads the chunk that begins with command `wanted`, which the member has applied. Continues from
/// `place` if possible, and otherwise searches the archive.
async fn next_chunk(jobs: Jobs, place: Option<Place>, wanted: u64) -> Result<Chunk, StreamError> {
    let (sender, receiver) = oneshot::channel();
    jobs.send(Job::Follow(sender));
    let history = receiver.await.map_err(|_| StreamError::Stopped)?;
    let read = move || {
        let read = |place| read_chunk(&history, place, wanted);
        let is_gone = |error: &io::Error| error.kind() == ErrorKind::NotFound;
        // The removed batches may have had no commands, so a search can still succeed.
        let continued = place.map(read).filter(|chunk| !chunk.as_ref().is_err_and(is_gone));
        match continued.unwrap_or_else(|| locate_command(&history, wanted).and_then(read)) {
            Err(error) if is_gone(&error) => Ok(None),
            chunk => chunk.map(Some).map_err(Failure::for_file(&history.catalog.folder)),
        }
    };
    run_blocking(read).await?.ok_or(StreamError::Discarded { index: wanted })
}

/// Returns the archive position before the batch that contains command `wanted`. Segments do not
/// store command indices, so this counts back from the last command.
fn locate_command(history: &History, wanted: u64) -> io::Result<Place> {
    let History { catalog, refusals, .. } = history;
    let mut index = history.index;
    for (number, first) in catalog.segments.iter().enumerate().rev() {
        let mut counts = Vec::new();
        catalog.read_segment(number, |position, batch| {
            counts.push(
                refusals.applied_commands(position, batch).map(|commands| commands.len() as u64),
            );
            Ok(())
        })?;
        while let Some(count) = counts.pop() {
            index -= count.ok_or(ErrorKind::NotFound)?;
            if index < wanted {
                let mut reader = segment::Reader::open(&catalog.folder, *first)?;
                counts.iter().try_for_each(|_| reader.next_batch().map(drop))?;
                return Ok(Place { bookmark: reader.into_bookmark(), index });
            }
        }
    }
    Err(ErrorKind::NotFound.into())
}

/// Reads about `CHUNK_BYTES` of commands, starting at index `wanted`. That command must come after
/// `place` and be in `history`.
fn read_chunk(history: &History, place: Place, wanted: u64) -> io::Result<Chunk> {
    let History { catalog, refusals, .. } = history;
    let Place { bookmark, mut index } = place;
    let mut reader = segment::Reader::from_bookmark(&catalog.folder, bookmark)?;
    let mut commands = VecDeque::new();
    let mut bytes = 0;
    while bytes < CHUNK_BYTES && reader.position <= catalog.position {
        match reader.next_batch()? {
            Some((position, batch)) => {
                for command in
                    refusals.applied_commands(position, &batch).ok_or(ErrorKind::NotFound)?
                {
                    index += 1;
                    if index >= wanted {
                        bytes += command.len();
                        commands.push_back(command.to_vec());
                    }
                }
            }
            // The next segment may have been removed, so return the commands read so far.
            None if !commands.is_empty() => break,
            None if reader.offset == 0 => return Err(corruption_error("a segment is empty")),
            None => reader = segment::Reader::open(&catalog.folder, reader.position)?,
        }
    }
    Ok(Chunk { commands, place: Place { bookmark: reader.into_bookmark(), index } })
}
