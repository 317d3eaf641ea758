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

/// The minimum size of the stack on which a specification is compiled, which happens again for each
/// round.
const COMPILER_STACK: u64 = 64 * MIB;

/// The stack of each further thread of a search.
const THREAD_STACK: u64 = 16 * MIB;

/// The maximum size of a stack for deep recursion.
const LARGE_STACK: u64 = 256 * MIB;

/// The address space that the C library reserves for each thread, but that holds no data.
const THREAD_RESERVE: u64 = 64 * MIB;

/// The number of threads that the program always has, each with a `THREAD_RESERVE`.
const OWN_THREADS: u64 = 2;

/// The files of one version of Linux control groups (cgroups).
struct Hierarchy {
    /// The controller's name in `/proc/self/cgroup`.
    controller: &'static str,
    /// The directory of the root group.
    root: &'static str,
    /// The file with the limit of a group.
    limit: &'static str,
    /// The keys in `memory.stat` for the memory that the system cannot reclaim.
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

/// The total and the free memory of a machine in bytes, where known.
struct Machine {
    total: Option<u64>,
    free: Option<u64>,
}

/// The files in which a system reports its memory.
pub struct System {
    /// The directory that is used as `/`.
    root: PathBuf,
}

impl System {
    /// The system on which the program runs.
    pub fn local() -> Self {
        Self { root: "/".into() }
    }

    /// Returns the memory limit in bytes for a search with `threads` threads. `asked` is the limit
    /// that the user has requested, if any.
    ///
    /// The default is half of the machine's memory, or three quarters of the free memory if that is
    /// less. A request gets at most nine tenths of the free memory, because a machine without free
    /// memory stops responding. Both are also capped by the limits of a container and of `ulimit`.
    pub fn search_memory_limit(&self, asked: Option<u64>, threads: usize) -> u64 {
        let Machine { total, free } = self.machine_memory();
        let wanted = match (asked, total.zip(free)) {
            (Some(asked), _) => free.map_or(asked, |free| asked.min(free / 10 * 9)),
            (None, Some((total, free))) => (total / 2).min(free / 4 * 3),
            (None, None) => OTHERWISE,
        };
        let tenths = |room: u64, tenths: u64| room.saturating_sub(PROGRAM) / 10 * tenths;
        let in_container = self.usable_in_container();
        let in_container =
            in_container.map(|room| tenths(room, if asked.is_some() { 9 } else { 5 }));
        // A hash table that doubles needs the address space for both sizes at once, even if it does
        // not fill it.
        let in_process = self.usable_under_ulimit(threads).map(|room| tenths(room, 4));
        in_container.into_iter().chain(in_process).fold(wanted, u64::min)
    }

    #[cfg(target_os = "linux")]
    fn machine_memory(&self) -> Machine {
        let bytes = |key| self.read_kib_as_bytes("/proc/meminfo", key);
        Machine { total: bytes("MemTotal:"), free: bytes("MemAvailable:") }
    }

    #[cfg(not(target_os = "linux"))]
    fn machine_memory(&self) -> Machine {
        let mut system = sysinfo::System::new();
        system.refresh_memory();
        let known = |bytes| Some(bytes).filter(|bytes| *bytes > 0);
        Machine { total: known(system.total_memory()), free: known(system.available_memory()) }
    }

    /// Returns the memory that the program can use with `threads` threads, if a container or
    /// `ulimit` limits it.
    pub fn usable_memory(&self, threads: usize) -> Option<u64> {
        self.usable_in_container().into_iter().chain(self.usable_under_ulimit(threads)).min()
    }

    /// Returns how many of the `wanted` threads fit into a third of the memory that `ulimit`
    /// allows.
    pub fn affordable_threads(&self, wanted: usize) -> usize {
        let fitting = self.process_limits().map(|(limit, reserve)| {
            // Each search thread comes with two more threads, which make randomised runs with
            // injected failures on a large stack.
            let stacks = THREAD_STACK + (limit / 16).min(LARGE_STACK);
            let further = limit / 3 / (stacks + 3 * reserve);
            usize::try_from(further + 1).unwrap_or(usize::MAX)
        });
        fitting.fold(wanted, usize::min)
    }

    /// The current memory use of this process, if the system reports it.
    pub fn resident_bytes(&self) -> Option<u64> {
        self.read_kib_as_bytes("/proc/self/status", "VmRSS:")
    }

    /// Returns the memory that `ulimit -v` and `ulimit -d` leave after the stacks for `threads`
    /// threads.
    fn usable_under_ulimit(&self, threads: usize) -> Option<u64> {
        let further = (threads as u64).saturating_sub(1);
        let room = |(limit, reserve): (u64, u64)| {
            // Two stacks for deep recursion take at most a sixteenth each.
            let stacks = limit / 8 + COMPILER_STACK + further * THREAD_STACK;
            limit.saturating_sub(stacks + (OWN_THREADS + further) * reserve)
        };
        self.process_limits().map(room).min()
    }

    /// Returns the limits of `ulimit -v` and `ulimit -d` that are set, each with the reserve per
    /// thread that counts against it.
    fn process_limits(&self) -> impl Iterator<Item = (u64, u64)> {
        let names = [("Max address space", THREAD_RESERVE), ("Max data size", 0)];
        let limit = |(name, reserve)| Some((self.read_number("/proc/self/limits", name)?, reserve));
        names.into_iter().filter_map(limit)
    }

    /// Returns the memory that the cgroup limits leave for this process, after subtracting the use
    /// of other processes. Takes the minimum over the process's cgroup and its ancestors.
    fn usable_in_container(&self) -> Option<u64> {
        let memberships = self.read_system_file("/proc/self/cgroup").unwrap_or_default();
        let own = self.read_kib_as_bytes("/proc/self/status", "RssAnon:").unwrap_or(0);
        let least = |hierarchy: &Hierarchy| {
            let group = memberships.lines().find_map(|line| {
                let (controllers, group) = line.split_once(':')?.1.split_once(":/")?;
                controllers.split(',').any(|it| it == hierarchy.controller).then_some(group)
            });
            // A container may see only its own group, as the root.
            let groups = Path::new(group.unwrap_or_default()).ancestors();
            let room = |group: &Path| {
                let folder = Path::new(hierarchy.root).join(group);
                let limit = self.read_number(folder.join(hierarchy.limit), "")?;
                let used = |name| self.read_number(folder.join("memory.stat"), name);
                let used: u64 = hierarchy.used.into_iter().filter_map(used).sum();
                Some(limit.saturating_sub(used.saturating_sub(own)))
            };
            groups.filter_map(room).min()
        };
        HIERARCHIES.iter().filter_map(least).min()
    }

    /// Reads a [number](Self::read_number) of KiB from the file `path`, and returns it in bytes.
    fn read_kib_as_bytes(&self, path: &str, name: &str) -> Option<u64> {
        self.read_number(path, name)?.checked_mul(1024)
    }

    /// Reads the number that follows `name` at the start of a line in the file `path`. Returns
    /// `None` for words such as `max` and `unlimited`.
    fn read_number(&self, path: impl AsRef<Path>, name: &str) -> Option<u64> {
        let text = self.read_system_file(path)?;
        let line = text.lines().find_map(|line| line.strip_prefix(name))?;
        line.split_whitespace().next()?.parse().ok()
    }

    /// Reads the file with the absolute `path`, below `root`. Only Linux has the files that this
    /// module reads.
    fn read_system_file(&self, path: impl AsRef<Path>) -> Option<String> {
        std::fs::read_to_string(self.root.join(path.as_ref().strip_prefix("/").ok()?)).ok()
    }
}
