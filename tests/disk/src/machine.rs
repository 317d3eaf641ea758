//! A single machine for tests, on which two threads take turns in an order that a seed determines.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Barrier, Condvar, Mutex, MutexGuard};
use std::thread::{self, ThreadId};

use evc_runtime::rng::Rng;
use evc_store::fs::{self, Geometry};

use crate::disk::{Disk, Disks};
use crate::environment::Environment;
use crate::lock;

/// The folder of each machine.
pub const FOLDER: &str = "machine";

/// Small sizes, so that short records tear, and thousands of runs take seconds.
const SECTOR_BYTES: usize = 16;
const GEOMETRY: Geometry =
    Geometry { block_bytes: 2 * SECTOR_BYTES, space_bytes: (50, 200), reserve_bytes: 400 };

/// The path of a file in [`FOLDER`].
pub fn path(name: &str) -> PathBuf {
    Path::new(FOLDER).join(name)
}

struct Scheduler {
    rng: Mutex<Rng>,
    /// The threads that take turns. Only the first one runs.
    threads: Mutex<Vec<ThreadId>>,
    changed: Condvar,
    /// The mean number of operations in a turn. Some races need short turns, and others long ones.
    turn_length: usize,
}

impl Scheduler {
    fn await_turn(&self, threads: MutexGuard<'_, Vec<ThreadId>>) {
        let own = thread::current().id();
        drop(self.changed.wait_while(threads, |threads| threads.first() != Some(&own)));
    }
}

impl Environment for Scheduler {
    fn below(&self, bound: usize) -> usize {
        lock(&self.rng).below(bound as u64) as usize
    }

    fn preempt(&self) {
        let mut threads = lock(&self.threads);
        if threads.len() > 1 && self.one_in(self.turn_length) {
            threads.reverse();
            self.changed.notify_all();
            self.await_turn(threads);
        }
    }
}

/// A guard: the running thread takes turns until it drops the guard.
struct Turns<'s>(&'s Scheduler);

impl Drop for Turns<'_> {
    fn drop(&mut self) {
        lock(&self.0.threads).remove(0);
        self.0.changed.notify_all();
    }
}

/// A machine with one disk.
pub struct Machine {
    disks: Disks,
    scheduler: Arc<Scheduler>,
}

impl Machine {
    /// Creates a machine with an empty folder, and enters it.
    pub fn new(seed: u64) -> Self {
        let turn_length = if seed.is_multiple_of(2) { 2 } else { 8 };
        let rng = Mutex::new(Rng::new(seed));
        let scheduler = Arc::new(Scheduler {
            rng,
            threads: Mutex::default(),
            changed: Condvar::new(),
            turn_length,
        });
        let disks = Disks::with_sizes(&[FOLDER], scheduler.clone(), SECTOR_BYTES, GEOMETRY);
        let machine = Self { disks, scheduler };
        fs::create_dir_all(machine.enter()).expect("a new disk works");
        machine.disk().has_direct_writes = true;
        machine
    }

    /// Makes its disk the file system of this thread, and returns its folder.
    pub fn enter(&self) -> &'static Path {
        fs::simulate(Some(Arc::new(self.disks.clone())));
        Path::new(FOLDER)
    }

    /// Its disk.
    pub fn disk(&self) -> MutexGuard<'_, Disk> {
        self.disks.of(FOLDER)
    }

    /// A random number below a bound.
    pub fn below(&self, bound: u64) -> u64 {
        lock(&self.scheduler.rng).below(bound)
    }

    /// Lets it crash at a step from now, counted from 1.
    pub fn crash_after(&self, steps: u64) {
        let mut disk = self.disk();
        disk.crash_at = Some(disk.steps + steps);
    }

    /// Starts the program again, mostly after a power loss.
    pub fn restart(&self) {
        let mut disk = self.disk();
        disk.crash_at = None;
        disk.is_off = false;
        if !self.scheduler.one_in(4) {
            disk.lose_power(&*self.scheduler);
        }
    }

    /// Makes direct writes at the same time: all are written before any of them is synced.
    pub fn at_once<T>(&self, write: impl FnOnce() -> T) -> std::io::Result<T> {
        self.disks.at_once(Path::new(FOLDER), write)
    }

    /// Does two things at the same time, and returns what the first one returns.
    pub fn together<T>(&self, first: impl FnOnce() -> T, second: impl FnOnce() + Send) -> T {
        let scheduler = &*self.scheduler;
        let both = Barrier::new(2);
        let begin = || {
            self.enter();
            both.wait();
            scheduler.await_turn(lock(&scheduler.threads));
            Turns(scheduler)
        };
        thread::scope(|scope| {
            let other = scope.spawn(|| {
                let _turns = begin();
                second();
            });
            *lock(&scheduler.threads) = vec![thread::current().id(), other.thread().id()];
            let _turns = begin();
            first()
        })
    }
}
