//! Simulated disks. The first part of a path names the machine.
//!
//! A sync takes time. A power loss keeps any subset of the sectors and of the names that were not
//! synced. After a kill or a power loss, all operations fail until the machine boots again, so the
//! old member can end in its own time.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io::{self, ErrorKind, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};

use evc_store::cause::{SHORTAGE_CODES, UNREADABLE_CODES};
use evc_store::fs::{FileSystem, Geometry, Mode, SimulatedFile};

use crate::content::Content;
use crate::environment::Environment;
use crate::lock;

/// A file, or `None` for a folder.
type Inode = Option<Arc<Mutex<Content>>>;

/// A direct write that is not synced yet: its file, and its part of that file.
type DirectWrite = (Arc<Mutex<Content>>, Range<usize>);

/// The disk of one machine.
#[derive(Default)]
pub struct Disk {
    names: BTreeMap<PathBuf, Inode>,
    synced_names: BTreeMap<PathBuf, Inode>,
    /// The number of operations so far that change something.
    pub steps: u64,
    /// The step during which the machine goes off.
    pub crash_at: Option<u64>,
    /// The greatest total length of the files, if there is one.
    pub capacity: Option<usize>,
    /// Whether files can be opened for direct writes.
    pub has_direct_writes: bool,
    /// The direct writes that are under way, while they overlap.
    overlapping: Option<Vec<DirectWrite>>,
    /// Earlier contents of files.
    copies: BTreeMap<PathBuf, Vec<u8>>,
    /// The longest time of a sync, in milliseconds.
    pub sync_millis: u64,
    /// The number of syncs so far.
    pub syncs: u64,
    /// Whether the machine is off, so that all operations fail.
    pub is_off: bool,
    /// Whether no sync ends.
    pub is_hung: bool,
    /// Whether no file can grow.
    pub is_full: bool,
    /// Whether syncs of files fail.
    pub is_failing: bool,
    /// Whether an operation has failed for one of these two reasons.
    pub has_refused: bool,
    /// Whether the program has too many open files, so that it can open no file and no folder.
    pub lacks_files: bool,
    /// The number of syncs that are under way.
    pub open_syncs: u32,
}

impl Disk {
    fn refuse(&mut self, kind: ErrorKind) -> io::Error {
        self.has_refused = true;
        kind.into()
    }

    fn check_power(&self) -> io::Result<()> {
        if self.is_off { Err(io::Error::other("the machine is off")) } else { Ok(()) }
    }

    /// Counts a step, and fails if the machine crashes in it.
    fn step(&mut self) -> io::Result<()> {
        self.steps += 1;
        self.is_off |= self.crash_at == Some(self.steps);
        self.check_power()
    }

    /// The number of bytes by which files can grow.
    fn room(&self) -> usize {
        let used = || self.names.values().flatten().map(|it| lock(it).bytes().len()).sum();
        let capacity = if self.is_full { Some(0) } else { self.capacity };
        capacity.map_or(usize::MAX, |capacity| capacity.saturating_sub(used()))
    }

    fn content(&self, path: &Path) -> Arc<Mutex<Content>> {
        self.names.get(path).cloned().flatten().expect("the file exists")
    }

    /// Changes the bytes of a file, in the cache and on the disk.
    pub fn edit(&mut self, path: &Path, change: impl Fn(&mut Vec<u8>)) {
        lock(&self.content(path)).damage(change);
    }

    /// Makes the sector with one byte of a file unreadable.
    pub fn spoil_at(&mut self, path: &Path, place: usize) {
        lock(&self.content(path)).spoil(place..place + 1);
    }

    /// Leaves what a power loss leaves.
    pub fn lose_power(&mut self, dice: &dyn Environment) {
        let paths: BTreeSet<PathBuf> =
            self.names.keys().chain(self.synced_names.keys()).cloned().collect();
        let mut found = BTreeMap::new();
        for path in paths {
            let has_parent = parent(&path).is_none_or(|parent| found.contains_key(parent));
            let names = if dice.one_in(2) { &self.names } else { &self.synced_names };
            found.extend(
                names.get(&path).filter(|_| has_parent).map(|inode| (path.clone(), inode.clone())),
            );
        }
        for content in found.values().flatten() {
            lock(content).lose_power(dice);
        }
        self.synced_names.clone_from(&found);
        self.names = found;
    }

    /// Removes all files and folders.
    pub fn erase(&mut self) {
        self.names.clear();
        self.synced_names.clear();
        self.copies.clear();
    }

    /// The paths of the files that are not empty.
    pub fn files(&self) -> Vec<PathBuf> {
        let has_bytes =
            |inode: &Inode| inode.as_ref().is_some_and(|it| !lock(it).bytes().is_empty());
        self.names
            .iter()
            .filter(|(_, inode)| has_bytes(inode))
            .map(|(path, _)| path.clone())
            .collect()
    }

    /// Keeps copies of some files, to which they may go back later.
    pub fn copy_files(&mut self, dice: &dyn Environment) {
        for (path, inode) in self.names.iter().filter(|_| dice.one_in(2)) {
            self.copies.extend(inode.iter().map(|it| (path.clone(), lock(it).bytes().to_vec())));
        }
    }

    /// Changes the proposer of the first batch, and renews the checksum of its record. Returns
    /// `false` if a snapshot has replaced that batch.
    pub fn forge(&mut self) -> bool {
        let file = |name: &str| self.names.iter().find(|(path, _)| path.ends_with(name))?.1.clone();
        let segment = file(&format!("batches-{:020}", 1));
        let Some(segment) = segment.filter(|_| file("snapshot").is_none()) else { return false };
        lock(&segment).damage(|bytes| {
            let (length, rest) = bytes.split_first_chunk_mut().expect("a record has a length");
            let (checksum, rest) = rest.split_first_chunk_mut().expect("a record has a checksum");
            let (batch, _) = rest.split_at_mut(u32::from_be_bytes(*length) as usize);
            *batch.first_mut().expect("a batch has a header") ^= 1;
            let covered = [&1_u64.to_be_bytes(), &length[..], batch].concat();
            *checksum = crc32fast::hash(&covered).to_be_bytes();
        });
        true
    }

    /// Makes one sector of a file unreadable, or all. Returns a word for the damage.
    pub fn spoil(&mut self, path: &Path, dice: &dyn Environment) -> &'static str {
        let inode = self.content(path);
        let mut content = lock(&inode);
        let length = content.bytes().len();
        let place = dice.below(length);
        content.spoil(if dice.one_in(4) { 0..length } else { place..place + 1 });
        "unreadable"
    }

    /// Flips a bit of one of these files, cuts it, removes it, or puts an older copy back. Returns
    /// a word for the damage.
    pub fn damage(&mut self, path: &Path, dice: &dyn Environment) -> &'static str {
        let inode = self.content(path);
        let mut content = lock(&inode);
        if let Some(copy) = self.copies.get(path)
            && copy != content.bytes()
            && dice.one_in(2)
        {
            content.damage(|bytes| bytes.clone_from(copy));
            return "older";
        }
        // Most of a node's log consists of zeros that are not in use yet.
        let last = content.bytes().iter().rposition(|byte| *byte != 0);
        let place = dice.below(last.map_or(1, |last| last + 1));
        match dice.below(3) {
            0 => {
                content.damage(|bytes| bytes.get_mut(place).into_iter().for_each(|it| *it ^= 1));
                "flipped"
            }
            1 => {
                content.damage(|bytes| bytes.truncate(place));
                "cut"
            }
            _ => {
                self.names.remove(path);
                self.synced_names.remove(path);
                "missing"
            }
        }
    }
}

/// The system's error with the first of some codes.
fn system_error(codes: &[i32]) -> io::Error {
    io::Error::from_raw_os_error(*codes.first().expect("each system has a code"))
}

fn parent(path: &Path) -> Option<&Path> {
    path.parent().filter(|parent| !parent.as_os_str().is_empty())
}

/// The disks of all machines. Clones share them.
#[derive(Clone)]
pub struct Disks {
    all: Arc<BTreeMap<PathBuf, Mutex<Disk>>>,
    environment: Arc<dyn Environment>,
    sector_bytes: usize,
    geometry: Geometry,
}

impl Disks {
    /// Creates empty disks with real sizes. They have no reserve, whose noise would take a fifth of
    /// a run's time.
    pub fn new(machines: &[&str], environment: impl Environment + 'static) -> Self {
        let geometry = Geometry { reserve_bytes: 0, ..Geometry::REAL };
        Self::with_sizes(machines, Arc::new(environment), 512, geometry)
    }

    pub(crate) fn with_sizes(
        machines: &[&str],
        environment: Arc<dyn Environment>,
        sector_bytes: usize,
        geometry: Geometry,
    ) -> Self {
        let disks = machines.iter().map(|machine| (PathBuf::from(machine), Mutex::default()));
        Self { all: Arc::new(disks.collect()), environment, sector_bytes, geometry }
    }

    /// The disk with a path, or of a machine.
    pub fn of(&self, path: impl AsRef<Path>) -> MutexGuard<'_, Disk> {
        let machine = path.as_ref().iter().next().expect("a path names its machine");
        lock(self.all.get(Path::new(machine)).expect("each machine has a disk"))
    }

    /// The same, unless its machine is off.
    fn running(&self, path: &Path) -> io::Result<MutexGuard<'_, Disk>> {
        let disk = self.of(path);
        disk.check_power().map(|()| disk)
    }

    /// The same for an operation that needs a file descriptor.
    fn opening(&self, path: &Path) -> io::Result<MutexGuard<'_, Disk>> {
        self.environment.preempt();
        let disk = self.running(path)?;
        if disk.lacks_files { Err(system_error(SHORTAGE_CODES)) } else { Ok(disk) }
    }

    /// The same for an operation that is a step.
    fn changing(&self, path: &Path) -> io::Result<MutexGuard<'_, Disk>> {
        self.environment.preempt();
        let mut disk = self.of(path);
        disk.step().map(|()| disk)
    }

    /// Lets the direct writes of some work overlap, and then syncs them in any order.
    pub(crate) fn at_once<T>(&self, machine: &Path, work: impl FnOnce() -> T) -> io::Result<T> {
        self.of(machine).overlapping = Some(Vec::new());
        let result = work();
        let mut writes = self.of(machine).overlapping.take().expect("these calls are not nested");
        while !writes.is_empty() {
            let (content, part) = writes.swap_remove(self.environment.below(writes.len()));
            let _disk = self.changing(machine)?;
            lock(&content).sync_part(part);
        }
        Ok(result)
    }

    /// Lets the time of a sync pass. A member that syncs on the thread of the runtime would stall
    /// all machines, so that takes no time.
    fn wait_for_sync(&self, path: &Path) -> io::Result<()> {
        let most = self.running(path)?.sync_millis;
        self.of(path).syncs += 1;
        if self.environment.can_wait() {
            self.of(path).open_syncs += 1;
            let up_to = |millis: u64| self.environment.below(millis as usize + 1) as u64;
            self.environment.sleep(up_to(most / 2) + up_to(most - most / 2));
            while self.running(path).is_ok_and(|disk| disk.is_hung) {
                self.environment.sleep(up_to(200));
            }
            self.of(path).open_syncs -= 1;
        }
        self.environment.record(path, 0..0);
        Ok(())
    }
}

impl FileSystem for Disks {
    fn geometry(&self) -> Geometry {
        self.geometry
    }

    fn open(&self, path: &Path, mode: Mode) -> io::Result<Box<dyn SimulatedFile>> {
        let mut disk = self.opening(path)?;
        if mode == Mode::Direct && !disk.has_direct_writes {
            return Err(ErrorKind::Unsupported.into());
        }
        if mode == Mode::Create
            && parent(path).is_some_and(|parent| disk.names.contains_key(parent))
        {
            disk.step()?;
            let empty = || Some(Arc::new(Mutex::new(Content::new(self.sector_bytes))));
            let inode = disk.names.entry(path.to_owned()).or_insert_with(empty);
            for content in inode.iter() {
                lock(content).set_len(0);
            }
        }
        let content = disk.names.get(path).cloned().flatten().ok_or(ErrorKind::NotFound)?;
        let failures = lock(&content).failures;
        Ok(Box::new(OpenFile {
            disks: self.clone(),
            path: path.to_owned(),
            content,
            mode,
            offset: 0,
            failures,
        }))
    }

    fn exists(&self, path: &Path) -> bool {
        self.of(path).names.contains_key(path)
    }

    fn names(&self, folder: &Path) -> io::Result<Vec<String>> {
        let disk = self.opening(folder)?;
        disk.names.get(folder).ok_or(ErrorKind::NotFound)?;
        let inside = disk.names.keys().filter(|path| parent(path) == Some(folder));
        Ok(inside.filter_map(|path| Some(path.file_name()?.to_str()?.to_owned())).collect())
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        let mut disk = self.changing(from)?;
        let inode = disk.names.remove(from).ok_or(ErrorKind::NotFound)?;
        disk.names.insert(to.to_owned(), inode);
        Ok(())
    }

    fn create_dir_all(&self, folder: &Path) -> io::Result<()> {
        let mut disk = self.running(folder)?;
        for folder in std::iter::successors(Some(folder), |folder| parent(folder)) {
            disk.names.entry(folder.to_owned()).or_default();
            if parent(folder).is_none() {
                disk.synced_names.insert(folder.to_owned(), None);
            }
        }
        Ok(())
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        let mut disk = self.changing(path)?;
        disk.names.get(path).ok_or(ErrorKind::NotFound)?;
        disk.names.retain(|other, _| !other.starts_with(path));
        Ok(())
    }

    fn sync_folder(&self, folder: &Path) -> io::Result<()> {
        // This is the parent of the machines, whose own folders are always durable.
        if folder == Path::new(".") {
            return Ok(());
        }
        drop(self.opening(folder)?);
        self.wait_for_sync(folder)?;
        let Disk { names, synced_names, .. } = &mut *self.changing(folder)?;
        synced_names.retain(|path, _| parent(path) != Some(folder));
        let inside = names.iter().filter(|(path, _)| parent(path) == Some(folder));
        synced_names.extend(inside.map(|(path, inode)| (path.clone(), inode.clone())));
        Ok(())
    }
}

struct OpenFile {
    disks: Disks,
    path: PathBuf,
    content: Arc<Mutex<Content>>,
    mode: Mode,
    offset: usize,
    /// The number of failed syncs that this handle need not report.
    failures: u64,
}

impl fmt::Debug for OpenFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.path.fmt(f)
    }
}

impl Read for OpenFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let _disk = self.disks.running(&self.path)?;
        let content = lock(&self.content);
        let length = content
            .readable(self.offset)
            .ok_or_else(|| system_error(UNREADABLE_CODES))?
            .read(buffer)?;
        self.offset += length;
        Ok(length)
    }
}

impl Write for OpenFile {
    /// Writes as many bytes as there is room for. A crash leaves any beginning of them.
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let Disks { environment, geometry, .. } = &self.disks;
        environment.preempt();
        let mut disk = self.disks.running(&self.path)?;
        let room = disk.room();
        let mut content = lock(&self.content);
        let room = room.saturating_add(content.bytes().len()).saturating_sub(self.offset);
        let bytes = bytes.get(..room).unwrap_or(bytes);
        if room == 0 {
            return Err(disk.refuse(ErrorKind::StorageFull));
        }
        if let Err(crash) = disk.step() {
            content.write(self.offset, bytes.split_at(environment.below(bytes.len() + 1)).0);
            return Err(crash);
        }
        content.write(self.offset, bytes);
        let part = self.offset..self.offset + bytes.len();
        environment.record(&self.path, part.clone());
        self.offset = part.end;
        if self.mode == Mode::Direct {
            assert_eq!([part.start, part.end].map(|place| place % geometry.block_bytes), [0, 0]);
            match &mut disk.overlapping {
                Some(writes) => writes.push((Arc::clone(&self.content), part)),
                None => disk.step().map(|()| content.sync_part(part))?,
            }
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Seek for OpenFile {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let offset = match to {
            SeekFrom::Start(offset) => Some(offset as usize),
            SeekFrom::Current(step) => self.offset.checked_add_signed(step as isize),
            SeekFrom::End(step) => {
                lock(&self.content).bytes().len().checked_add_signed(step as isize)
            }
        };
        self.offset = offset.ok_or(ErrorKind::InvalidInput)?;
        Ok(self.offset as u64)
    }
}

impl SimulatedFile for OpenFile {
    fn set_len(&mut self, length: u64) -> io::Result<()> {
        let _disk = self.disks.changing(&self.path)?;
        lock(&self.content).set_len(length as usize);
        Ok(())
    }

    /// Syncs only the bytes that the file has at the beginning of the call.
    fn sync(&mut self) -> io::Result<()> {
        let flush = lock(&self.content).begin_sync();
        self.disks.wait_for_sync(&self.path)?;
        let mut disk = self.disks.changing(&self.path)?;
        let mut content = lock(&self.content);
        content.end_sync(flush, disk.is_failing);
        content.failures += u64::from(disk.is_failing);
        // Linux reports a failure once to each handle that was open at that time.
        if std::mem::replace(&mut self.failures, content.failures) < content.failures {
            return Err(disk.refuse(ErrorKind::Other));
        }
        Ok(())
    }
}
