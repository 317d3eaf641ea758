//! Determines the memory limit of a search, from the machine, the container and `ulimit`.
//!
//! A search only estimates its memory, and the program needs more than its search. So the limit of
//! a search is a part of the *room*: the memory that the program can use before the system refuses
//! an allocation or kills it.

use std::path::{Path, PathBuf};

#[cfg(test)]
#[cfg(target_os = "linux")]
mod tests;

const MIB: u64 = 1 << 20;

/// The default limit if the size of the machine's memory is unknown.
const OTHERWISE: u64 = 1024 * MIB;

/// The memory of the program without a search.
const PROGRAM: u64 = 40 * MIB;

/// The least stack on which a specification is compiled, which happens again for each round.
const COMPILER_STACK: u64 = 64 * MIB;

/// The stack of each further thread of a search.
const THREAD_STACK: u64 = 16 * MIB;

/// The greatest size of a stack for deep recursion.
const LARGE_STACK: u64 = 256 * MIB;

/// The address space that the C library reserves for each thread, but that holds no data.
const THREAD_RESERVE: u64 = 64 * MIB;

/// The number of threads with such a reserve that the program has in any case.
const OWN_THREADS: u64 = 2;

/// The files of one version of control groups.
struct Hierarchy {
    /// Its name in `/proc/self/cgroup`.
    controller: &'static str,
    /// The folder of its root.
    root: &'static str,
    /// The file with the limit of a group.
    limit: &'static str,
    /// The lines of `memory.stat` with the memory that the system cannot take back.
    used: [&'static str; 2],
}

const HIERARCHIES: [Hierarchy; 2] = [
    Hierarchy {
        controller: "memory",
        root: "/sys/fs/cgroup/memory",
        limit: "memory.limit_in_bytes",
        used: ["total_rss ", "total_shmem "],
    },
    Hierarchy {
        controller: "",
        root: "/sys/fs/cgroup",
        limit: "memory.max",
        used: ["anon ", "shmem "],
    },
];

/// The bytes of a machine's memory, as far as they are known.
struct Machine {
    total: Option<u64>,
    free: Option<u64>,
}

/// The files in which a system reports its memory.
pub struct System {
    /// The folder that stands for `/`.
    root: PathBuf,
}

impl System {
    /// The system on which the program runs.
    pub fn local() -> Self {
        Self { root: "/".into() }
    }

    /// The limit of a search with some threads.
    ///
    /// The default is half of the machine's memory, or three quarters of the free memory if that is
    /// less. A request gets at most nine tenths of the free memory, because a machine without free
    /// memory stops responding. Both have to fit into the room.
    pub fn granted(&self, asked: Option<u64>, threads: usize) -> u64 {
        let Machine { total, free } = self.machine();
        let wanted = match (asked, total.zip(free)) {
            (Some(asked), _) => free.map_or(asked, |free| asked.min(free / 10 * 9)),
            (None, Some((total, free))) => (total / 2).min(free / 4 * 3),
            (None, None) => OTHERWISE,
        };
        let tenths = |room: u64, tenths: u64| room.saturating_sub(PROGRAM) / 10 * tenths;
        let in_container = self.room_in_container();
        let in_container =
            in_container.map(|room| tenths(room, if asked.is_some() { 9 } else { 5 }));
        // A table that doubles needs the space of both sizes at once, even if it does not fill it.
        let in_process = self.room_in_process(threads).map(|room| tenths(room, 4));
        in_container.into_iter().chain(in_process).fold(wanted, u64::min)
    }

    #[cfg(target_os = "linux")]
    fn machine(&self) -> Machine {
        let bytes = |key| self.kib("/proc/meminfo", key);
        Machine { total: bytes("MemTotal:"), free: bytes("MemAvailable:") }
    }

    #[cfg(not(target_os = "linux"))]
    fn machine(&self) -> Machine {
        let mut system = sysinfo::System::new();
        system.refresh_memory();
        let known = |bytes| Some(bytes).filter(|bytes| *bytes > 0);
        Machine { total: known(system.total_memory()), free: known(system.available_memory()) }
    }

    /// The room of the program with some threads, if a container or `ulimit` sets one.
    pub fn room(&self, threads: usize) -> Option<u64> {
        self.room_in_container().into_iter().chain(self.room_in_process(threads)).min()
    }

    /// The number of threads, of those wanted, that take at most a third of what `ulimit` allows.
    pub fn threads(&self, wanted: usize) -> usize {
        let fitting = self.process_limits().map(|(limit, reserve)| {
            // Beside each thread of the search, two more make mixed runs on a large stack.
            let stacks = THREAD_STACK + (limit / 16).min(LARGE_STACK);
            let further = limit / 3 / (stacks + 3 * reserve);
            usize::try_from(further + 1).unwrap_or(usize::MAX)
        });
        fitting.fold(wanted, usize::min)
    }

    /// The current memory use of this process, if the system reports it.
    pub fn resident(&self) -> Option<u64> {
        self.kib("/proc/self/status", "VmRSS:")
    }

    /// The room that `ulimit -v` and `ulimit -d` leave beside the stacks.
    fn room_in_process(&self, threads: usize) -> Option<u64> {
        let further = (threads as u64).saturating_sub(1);
        let room = |(limit, reserve): (u64, u64)| {
            // Two stacks for deep recursion take at most a sixteenth each.
            let stacks = limit / 8 + COMPILER_STACK + further * THREAD_STACK;
            limit.saturating_sub(stacks + (OWN_THREADS + further) * reserve)
        };
        self.process_limits().map(room).min()
    }

    /// The limits of `ulimit -v` and `ulimit -d`, each with the reserve of a thread that it counts.
    fn process_limits(&self) -> impl Iterator<Item = (u64, u64)> {
        let names = [("Max address space", THREAD_RESERVE), ("Max data size", 0)];
        let limit = |(name, reserve)| Some((self.number("/proc/self/limits", name)?, reserve));
        names.into_iter().filter_map(limit)
    }

    /// The least room that the control group of this process, or one around it, leaves beside its
    /// other processes.
    fn room_in_container(&self) -> Option<u64> {
        let memberships = self.read("/proc/self/cgroup").unwrap_or_default();
        let own = self.kib("/proc/self/status", "RssAnon:").unwrap_or(0);
        let least = |hierarchy: &Hierarchy| {
            let group = memberships.lines().find_map(|line| {
                let (controllers, group) = line.split_once(':')?.1.split_once(":/")?;
                controllers.split(',').any(|it| it == hierarchy.controller).then_some(group)
            });
            // A container may see only its own group, as the root.
            let groups = Path::new(group.unwrap_or_default()).ancestors();
            let room = |group: &Path| {
                let folder = Path::new(hierarchy.root).join(group);
                let limit = self.number(folder.join(hierarchy.limit), "")?;
                let used = |name| self.number(folder.join("memory.stat"), name);
                let used: u64 = hierarchy.used.into_iter().filter_map(used).sum();
                Some(limit.saturating_sub(used.saturating_sub(own)))
            };
            groups.filter_map(room).min()
        };
        HIERARCHIES.iter().filter_map(least).min()
    }

    /// A [number](Self::number) of KiB, in bytes.
    fn kib(&self, path: &str, name: &str) -> Option<u64> {
        self.number(path, name)?.checked_mul(1024)
    }

    /// The number after the name with which a line of a file begins; `None` for words such as
    /// `max` and `unlimited`.
    fn number(&self, path: impl AsRef<Path>, name: &str) -> Option<u64> {
        let text = self.read(path)?;
        let line = text.lines().find_map(|line| line.strip_prefix(name))?;
        line.split_whitespace().next()?.parse().ok()
    }

    /// The text of a file with an absolute path. Other systems than Linux have none of them.
    fn read(&self, path: impl AsRef<Path>) -> Option<String> {
        std::fs::read_to_string(self.root.join(path.as_ref().strip_prefix("/").ok()?)).ok()
    }
}
