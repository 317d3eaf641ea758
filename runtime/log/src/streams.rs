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

use crate::applier::{History, Job, Jobs};
use crate::blocking::blocking;
use crate::command::decode;
use crate::erased::{BoxFuture, boxed};
use crate::error::{Failure, StreamError};
use crate::files::damaged;
use crate::handle::Handle;
use crate::machine::StateMachine;
use crate::nesting;
use crate::segment;
use crate::standing::Standing;
use crate::status::Status;

/// How many bytes of commands a stream reads at a time.
const CHUNK_BYTES: usize = 1 << 20;

/// The greatest depth that a stream decodes, which is the limit of rmp-serde for all but enums. A
/// command need not be `Send`, so the stream has to use the stack of its caller.
const DEPTH_MAX: usize = 1024;

/// The commands that a member applies, from [`Log::commands`](crate::Log::commands). It does not
/// keep the member running.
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
    /// The place after those commands. `None` if the stream has to search for it.
    place: Option<Place>,
    /// The read of the next chunk, which goes on if a call is cancelled.
    reading: JoinSet<Result<Chunk, StreamError>>,
}

/// A place between two batches of an archive.
struct Place {
    bookmark: segment::Bookmark,
    /// The index of the last command before it.
    index: u64,
}

/// Some encoded commands, and the place after them.
struct Chunk {
    commands: VecDeque<Vec<u8>>,
    place: Place,
}

/// The changes of the leader that a member sees, from [`Log::leaders`](crate::Log::leaders).
pub struct Leaders {
    status: watch::Receiver<Status>,
    /// The last status that the stream has given.
    last: Option<Status>,
}

impl Leaders {
    pub(crate) fn new(member: &Handle) -> Self {
        Self { status: member.status.clone(), last: None }
    }

    /// The current status at the first call, and later the next one with another leader, with a
    /// new term of the leader, or without one. A slow caller gets only the latest change. `None`
    /// when the member has stopped.
    pub async fn next(&mut self) -> Option<Status> {
        let is_change =
            |now: &Status| self.last.as_ref().is_none_or(|last| !now.has_leader_of(last));
        self.last = Some(self.status.wait_for(is_change).await.ok()?.clone());
        self.last.clone()
    }
}

impl<M: StateMachine> Commands<M> {
    pub(crate) fn new(member: &Handle, from: u64) -> Self {
        Self { encoded: EncodedCommands::new(member, from), machine: PhantomData }
    }

    /// Waits for the next command, and returns it with its index. Cancelling the future loses
    /// nothing. The stream pauses while a peer disputes the commands of the member.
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

    /// Waits for the wanted command, which stays in the stream.
    fn peek(&mut self) -> BoxFuture<'_, Result<&[u8], StreamError>> {
        boxed(async move {
            if self.ready.is_empty() {
                self.fill().await?;
            }
            self.standing
                .wait_for(Standing::allows_copies)
                .await
                .map_err(|_| StreamError::Stopped)?;
            let bytes = self.ready.front().expect("a chunk has a command");
            if nesting::exceeds(bytes, DEPTH_MAX) {
                return Err(StreamError::TooDeep { index: self.wanted });
            }
            Ok(bytes.as_slice())
        })
    }

    fn advance(&mut self) {
        self.ready.pop_front();
        self.wanted += 1;
    }

    /// Waits until the member has applied the wanted command, and reads a chunk from there.
    async fn fill(&mut self) -> Result<(), StreamError> {
        if self.reading.is_empty() {
            let wanted = self.wanted;
            let mut progress = self.jobs.progress.index.subscribe();
            tokio::select! {
                biased;
                _ = self.end.wait() => return Err(StreamError::Stopped),
                _ = progress.wait_for(|applied| *applied >= wanted) => {}
                Ok(_) = self.status.wait_for(|it| it.is_removed) => return Err(StreamError::Removed),
            }
            self.reading.spawn(next_chunk(self.jobs.clone(), self.place.take(), wanted));
        }
        let ended = self.reading.join_next().await.expect("a read has begun");
        let chunk = ended.map_err(|_| StreamError::Stopped)?;
        if let Err(StreamError::Unreadable(failure)) = &chunk
            && !failure.is_shortage()
        {
            self.suspicion.notify_one();
        }
        let Chunk { commands, place } = chunk?;
        self.ready = commands;
        self.place = Some(place);
        Ok(())
    }
}

/// The chunk that begins with the wanted command, which the member has applied.
async fn next_chunk(jobs: Jobs, place: Option<Place>, wanted: u64) -> Result<Chunk, StreamError> {
    let (sender, receiver) = oneshot::channel();
    jobs.send(Job::Follow(sender));
    let history = receiver.await.map_err(|_| StreamError::Stopped)?;
    let read = move || {
        let read = |place| read_chunk(&history, place, wanted);
        let is_gone = |error: &io::Error| error.kind() == ErrorKind::NotFound;
        // The batches that are gone may have had no commands, so a search can still succeed.
        let continued = place.map(read).filter(|chunk| !chunk.as_ref().is_err_and(is_gone));
        match continued.unwrap_or_else(|| find(&history, wanted).and_then(read)) {
            Err(error) if is_gone(&error) => Ok(None),
            chunk => chunk.map(Some).map_err(Failure::of_file(&history.catalog.folder)),
        }
    };
    blocking(read).await?.ok_or(StreamError::Discarded { index: wanted })
}

/// The place before the batch with the wanted command. Segments have no indices, so this counts
/// back from the last command.
fn find(history: &History, wanted: u64) -> io::Result<Place> {
    let History { catalog, refusals, .. } = history;
    let mut index = history.index;
    for (number, first) in catalog.segments.iter().enumerate().rev() {
        let mut counts = Vec::new();
        catalog.read_segment(number, |position, batch| {
            counts.push(refusals.commands(position, batch).map(|commands| commands.len() as u64));
            Ok(())
        })?;
        while let Some(count) = counts.pop() {
            index -= count.ok_or(ErrorKind::NotFound)?;
            if index < wanted {
                let mut reader = segment::Reader::open(&catalog.folder, *first)?;
                counts.iter().try_for_each(|_| reader.next().map(drop))?;
                return Ok(Place { bookmark: reader.close(), index });
            }
        }
    }
    Err(ErrorKind::NotFound.into())
}

/// Reads commands from the wanted one on, which comes after the place and is in the history.
fn read_chunk(history: &History, place: Place, wanted: u64) -> io::Result<Chunk> {
    let History { catalog, refusals, .. } = history;
    let Place { bookmark, mut index } = place;
    let mut reader = segment::Reader::resume(&catalog.folder, bookmark)?;
    let mut commands = VecDeque::new();
    let mut bytes = 0;
    while bytes < CHUNK_BYTES && reader.position <= catalog.position {
        match reader.next()? {
            Some((position, batch)) => {
                for command in refusals.commands(position, &batch).ok_or(ErrorKind::NotFound)? {
                    index += 1;
                    if index >= wanted {
                        bytes += command.len();
                        commands.push_back(command.to_vec());
                    }
                }
            }
            // The next segment may be gone, but these commands are not.
            None if !commands.is_empty() => break,
            None if reader.offset == 0 => return Err(damaged("a segment is empty")),
            None => reader = segment::Reader::open(&catalog.folder, reader.position)?,
        }
    }
    Ok(Chunk { commands, place: Place { bookmark: reader.close(), index } })
}
