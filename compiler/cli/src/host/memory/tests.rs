//! The limits on systems whose files are imitated.

use super::{MIB, System};

/// The default limit, the limit for a request of 100 GiB, and the room, in MiB, on a machine with
/// 16 GiB of which 12 are free, and with these further files. The process has 10 MiB.
fn limits(name: &str, files: &[(&str, &str)]) -> (u64, u64, Option<u64>) {
    let root = std::env::temp_dir().join(format!("evc-memory-{name}-{}", std::process::id()));
    let machine = [
        ("proc/meminfo", "MemTotal: 16777216 kB\nMemAvailable: 12582912 kB\n"),
        ("proc/self/status", "VmRSS:\t 20480 kB\nRssAnon:\t 10240 kB\n"),
    ];
    for (path, text) in machine.iter().chain(files) {
        let path = root.join(path);
        std::fs::create_dir_all(path.parent().expect("it is in a folder")).expect("it is writable");
        std::fs::write(path, text).expect("it is writable");
    }
    let system = System { root };
    let [usual, most] =
        [None, Some(100 << 30)].map(|asked| system.search_memory_limit(asked, 1).div_ceil(MIB));
    let room = system.usable_memory(1).map(|room| room / MIB);
    std::fs::remove_dir_all(&system.root).expect("it was written");
    (usual, most, room)
}

fn bytes(mib: u64) -> String {
    format!("{}\n", mib * MIB)
}

#[test]
fn without_other_limits_the_machine_decides() {
    let files = [
        ("proc/self/cgroup", "0::/job\n"),
        ("sys/fs/cgroup/job/memory.max", "max\n"),
        ("proc/self/limits", "Max data size  unlimited  unlimited  bytes\n"),
    ];
    assert_eq!(limits("machine", &files), (8192, 11060, None));
}

#[test]
fn a_group_around_that_of_the_process_counts_with_its_other_processes() {
    let stat = format!("anon_thp 0\nanon {}file {}shmem {}", bytes(410), bytes(900), bytes(100));
    let files = [
        ("proc/self/cgroup", "0::/slice/job\n"),
        ("sys/fs/cgroup/slice/job/memory.max", &*bytes(2000)),
        ("sys/fs/cgroup/slice/memory.max", &*bytes(1540)),
        ("sys/fs/cgroup/slice/memory.stat", &*stat),
        ("sys/fs/cgroup/other/memory.max", &*bytes(1)),
    ];
    assert_eq!(limits("second", &files), (500, 900, Some(1040)));
}

#[test]
fn groups_of_the_first_version_count() {
    let files = [
        ("proc/self/cgroup", "5:cpu:/other\n4:hugetlb,memory:/job:1\n0::/\n"),
        ("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n"),
        ("sys/fs/cgroup/memory/job:1/memory.limit_in_bytes", &*bytes(240)),
        ("sys/fs/cgroup/memory/other/memory.limit_in_bytes", &*bytes(1)),
    ];
    assert_eq!(limits("first", &files), (100, 180, Some(240)));
}

#[test]
fn a_container_may_see_its_group_as_the_root() {
    let files = [
        ("proc/self/cgroup", "4:memory:/docker/1234\n"),
        ("sys/fs/cgroup/memory/memory.limit_in_bytes", &*bytes(240)),
    ];
    assert_eq!(limits("root", &files), (100, 180, Some(240)));
}

#[test]
fn the_limits_of_a_process_leave_room_for_stacks() {
    for (name, room, limit) in [("address space", 508, 188), ("data size", 636, 239)] {
        let line = format!("Max {name}  {}  unlimited  bytes\n", 800 * MIB);
        assert_eq!(limits(name, &[("proc/self/limits", &line)]), (limit, limit, Some(room)));
    }
}
