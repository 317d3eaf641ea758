//! The replica: the user's state machine with its ledger.

use std::io::{self, Write};
use std::path::Path;
use std::sync::Arc;

use evc_store::shortage;

use crate::archive::Archive;
use crate::batch::Batch;
use crate::catalog::snapshot_path;
use crate::erased::{AnyMachine, AnyReply, AnySnapshot};
use crate::error::{CallError, Failure};
use crate::item::Item;
use crate::ledger::{Decision, Ledger};
use crate::machine::WriteTo;
use crate::refusals::Refusals;
use crate::snapshot::{self, Header};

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
    /// The replica before the first batch. The machine already has `persisted` commands.
    pub fn new(machine: Box<dyn AnyMachine>, persisted: u64) -> Self {
        Self { machine, ledger: Ledger::plain(0), refusals: Arc::default(), persisted }
    }

    /// Whether the state machine has commands that the replica has not seen yet.
    pub fn is_ahead(&self) -> bool {
        self.persisted > self.ledger.index()
    }

    /// Whether it would still be so after some further batches.
    pub fn stays_ahead<'b>(&self, batches: impl Iterator<Item = &'b Batch>) -> bool {
        let mut ledger = self.ledger.clone();
        for item in batches.flat_map(Batch::items) {
            ledger.decide(item);
        }
        self.persisted > ledger.index()
    }

    /// Restores the snapshot in a member's folder, if there is one. A state machine that is not
    /// behind it keeps its state.
    pub fn restore(&mut self, folder: &Path) -> Result<(), Failure> {
        let Some(mut reader) = Archive::snapshot(folder)? else { return Ok(()) };
        let Header { position, index, has_ledger, .. } = reader.cursor.header;
        let path = snapshot_path(folder);
        // An error does not tell whether the file is damaged or its reader rejects an intact one.
        // The checksums decide.
        let failed = |error| match snapshot::Reader::open(&path).and_then(|mut it| it.check()) {
            Ok(()) => Failure::of_file(&path)(error),
            Err(damage) => Failure::of_own_file(&path)(damage),
        };
        self.ledger = if has_ledger {
            Ledger::read(index, &mut reader).map_err(failed)?
        } else {
            Ledger::plain(index)
        };
        Arc::make_mut(&mut self.refusals).forget(position);
        self.check_version()?;
        if index <= self.persisted {
            return Ok(());
        }
        self.machine.restore(index, &mut reader).and_then(|()| reader.check()).map_err(failed)
    }

    fn check_version(&self) -> Result<(), Failure> {
        let own = self.machine.command_version();
        let agreed = self.ledger.version();
        if own < agreed { Err(Failure::Outdated { own, agreed }) } else { Ok(()) }
    }

    /// Applies the items of a batch, and calls `answer` with the index and the result of each.
    pub fn apply(
        &mut self,
        position: u64,
        batch: &Batch,
        answer: impl Fn(usize, Result<AnyReply, CallError>),
    ) -> Result<(), Failure> {
        for (number, item) in batch.items().enumerate() {
            let result = match self.ledger.decide(item) {
                Decision::Apply(_) if self.ledger.index() <= self.persisted => continue,
                Decision::Apply(command) => Ok(self.execute(item, command)?),
                Decision::Duplicate(index) => {
                    Arc::make_mut(&mut self.refusals).insert(position, number);
                    let reply =
                        self.ledger.reply(index).and_then(|it| self.machine.decode_reply(it));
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

    /// Gives the state machine the command of the ledger's last item.
    fn execute(&mut self, item: Item<'_>, command: &[u8]) -> Result<AnyReply, Failure> {
        let reply = self.machine.apply(self.ledger.index(), command)?;
        if let Item::Request { .. } = item
            && let Some(bytes) = self.machine.encode_reply(&reply)
        {
            self.ledger.keep_reply(bytes);
        }
        Ok(reply)
    }

    /// The current state, after the batch at a position. That position is too low if the state
    /// machine [is ahead](Self::is_ahead).
    pub fn image(&mut self, position: u64) -> Result<Image, Failure> {
        let ledger = self.ledger.bytes();
        let index = self.ledger.index().max(self.persisted);
        let header = Header { has_ledger: !ledger.is_empty(), ..Header::new(position, index) };
        let machine = shortage::retry(|| self.machine.snapshot()).map_err(Failure::of_machine)?;
        Ok(Image { header, ledger, machine })
    }
}
