//! Determines the memory limit of a search.

/// The default limit if the size of the machine's memory is unknown: one GiB.
const OTHERWISE: u64 = 1 << 30;

/// The files that contain the memory limit of a container.
const CONTAINERS: [&str; 2] =
    ["/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"];

/// The default limit: half of the machine's memory, or three quarters of the free memory if that is
/// less.
pub fn affordable() -> u64 {
    match (total(), free()) {
        (Some(total), Some(free)) => (total / 2).min(free / 4 * 3),
        _ => OTHERWISE,
    }
}

/// The requested limit, or nine tenths of the free memory if that is less, because a machine
/// without free memory stops responding.
pub fn granted(asked: u64) -> u64 {
    free().map_or(asked, |free| asked.min(free / 10 * 9))
}

/// The memory of this machine, of its container, or of a single process, whichever is least.
fn total() -> Option<u64> {
    let limit = |path: &&str| std::fs::read_to_string(path).ok()?.trim().parse::<u64>().ok();
    let limits = CONTAINERS.iter().filter_map(limit);
    limits.chain(machine("MemTotal:")).chain(address_space()).min()
}

fn free() -> Option<u64> {
    let left = || address_space()?.checked_sub(own("VmSize:")?);
    let free = machine("MemAvailable:")?.min(total()?);
    Some(left().map_or(free, |left| free.min(left)))
}

/// The limit of `ulimit -v` for this process, if there is one.
fn address_space() -> Option<u64> {
    let limits = std::fs::read_to_string("/proc/self/limits").ok()?;
    let line = limits.lines().find_map(|line| line.strip_prefix("Max address space"))?;
    line.split_whitespace().next()?.parse().ok()
}

/// A value from `/proc/meminfo`.
fn machine(name: &str) -> Option<u64> {
    kib(&std::fs::read_to_string("/proc/meminfo").ok()?, name)
}

/// The current memory use of this process, if the system reports it.
pub fn resident() -> Option<u64> {
    own("VmRSS:")
}

/// A value from `/proc/self/status`.
fn own(name: &str) -> Option<u64> {
    kib(&std::fs::read_to_string("/proc/self/status").ok()?, name)
}

fn kib(text: &str, name: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    line.split_whitespace().next()?.parse::<u64>().ok()?.checked_mul(1024)
}
