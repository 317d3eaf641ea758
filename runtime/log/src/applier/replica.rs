//! The replica: the user's state machine with its ledger.

use std::io::{self, Write};
use std::path::Path;
use std::sync::Arc;

use evc_store::shortage;

use crate::applier::erased::{AnyMachine, AnyReply, AnySnapshot};
use crate::applier::ledger::{Decision, Ledger};
use crate::applier::refusals::Refusals;
use crate::base::error::{CallError, Failure};
use crate::base::item::Item;
use crate::base::machine::WriteTo;
use crate::batch::Batch;
use crate::storage::archive::Archive;
use crate::storage::catalog::snapshot_path;
use crate::storage::snapshot::{self, Header};

/// The replicated state of a member.
pub(crate) struct Replica {
    pub machine: Box<dyn AnyMachine>,
    pub ledger: Ledger,
    pub refusals: Arc<Refusals>,
    /// The index that the state machine had on its own disk at the start. Commands up to this index
    /// are skipped.
    persisted: u64,
}

/// The state of a replica at one moment, which another thread can write as a snapshot.
pub(crate) struct Image {
    pub header: Header,
    ledger: Vec<u8>,
    machine: AnySnapshot,
}

impl WriteTo for Image {
    fn write_to(self, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(&self.ledger)?;
        (self.machine)(out)
    }
}

impl Replica {
    /// Creates a replica that has seen no batch. `machine` already contains the first `persisted`
    /// commands.
    pub fn new(machine: Box<dyn AnyMachine>, persisted: u64) -> Self {
        Self { machine, ledger: Ledger::plain(0), refusals: Arc::default(), persisted }
    }

    /// Returns whether the state machine has commands that the ledger has not reached yet.
    pub fn is_ahead(&self) -> bool {
        self.persisted > self.ledger.index()
    }

    /// Returns whether the state machine would still be ahead of the ledger after applying
    /// `batches`.
    pub fn stays_ahead_after<'b>(&self, batches: impl Iterator<Item = &'b Batch>) -> bool {
        let mut ledger = self.ledger.clone();
        for item in batches.flat_map(Batch::items) {
            ledger.record_item(item);
        }
        self.persisted > ledger.index()
    }

    /// Restores the replica from the snapshot in `folder`, if there is one. A state machine that
    /// already has all commands of the snapshot keeps its state.
    pub fn restore_snapshot(&mut self, folder: &Path) -> Result<(), Failure> {
        let Some(mut reader) = Archive::open_snapshot(folder)? else { return Ok(()) };
        let Header { position, index, has_ledger, .. } = reader.cursor.header;
        let path = snapshot_path(folder);
        // An error may mean that the file is damaged, or that the decoder rejects an intact file.
        // The checksums distinguish the two cases.
        let failed = |error| match snapshot::Reader::open(&path)
            .and_then(|mut it| it.verify_remaining_chunks())
        {
            Ok(()) => Failure::for_file(&path)(error),
            Err(damage) => Failure::for_member_file(&path)(damage),
        };
        self.ledger = if has_ledger {
            Ledger::read(index, &mut reader).map_err(failed)?
        } else {
            Ledger::plain(index)
        };
        Arc::make_mut(&mut self.refusals).forget_up_to(position);
        self.check_version()?;
        if index <= self.persisted {
            return Ok(());
        }
        self.machine
            .restore(index, &mut reader)
            .and_then(|()| reader.verify_remaining_chunks())
            .map_err(failed)
    }

    /// Fails if the cluster has agreed on a newer command version than the state machine supports.
    fn check_version(&self) -> Result<(), Failure> {
        let own = self.machine.command_version();
        let agreed = self.ledger.version();
        if own < agreed { Err(Failure::Outdated { own, agreed }) } else { Ok(()) }
    }

    /// Applies the items of `batch`, and calls `answer` with each command's index within the batch
    /// and its result.
    pub fn apply_batch(
        &mut self,
        position: u64,
        batch: &Batch,
        answer: impl Fn(usize, Result<AnyReply, CallError>),
    ) -> Result<(), Failure> {
        for (number, item) in batch.items().enumerate() {
            let result = match self.ledger.record_item(item) {
                // The state machine already had this command on its own disk at the start.
                Decision::Apply(_) if self.ledger.index() <= self.persisted => continue,
                Decision::Apply(command) => Ok(self.apply_command(item, command)?),
                Decision::Duplicate(index) => {
                    Arc::make_mut(&mut self.refusals).insert(position, number);
                    let reply = self
                        .ledger
                        .stored_reply(index)
                        .and_then(|it| self.machine.decode_reply(it));
                    reply.ok_or(CallError::AlreadyApplied { index })
                }
                Decision::Expired => {
                    Arc::make_mut(&mut self.refusals).insert(position, number);
                    Err(CallError::Expired)
                }
                Decision::Noted => {
                    self.check_version()?;
                    continue;
                }
            };
            answer(number, result);
        }
        Ok(())
    }

    /// Applies `command` to the state machine at the ledger's current index, and stores the reply
    /// if `item` is a request.
    fn apply_command(&mut self, item: Item<'_>, command: &[u8]) -> Result<AnyReply, Failure> {
        let reply = self.machine.apply(self.ledger.index(), command)?;
        if let Item::Request { .. } = item
            && let Some(bytes) = self.machine.encode_reply(&reply)
        {
            self.ledger.keep_reply(bytes);
        }
        Ok(reply)
    }

    /// Captures the current state for a snapshot or a backup, labelled with the batch `position`.
    /// That position is too low if the state machine [is ahead](Self::is_ahead).
    pub fn capture_image(&mut self, position: u64) -> Result<Image, Failure> {
        let ledger = self.ledger.to_bytes();
        let index = self.ledger.index().max(self.persisted);
        let header = Header { has_ledger: !ledger.is_empty(), ..Header::new(position, index) };
        let machine =
            shortage::retry(|| self.machine.snapshot()).map_err(Failure::from_machine_error)?;
        Ok(Image { header, ledger, machine })
    }
}
