//! Servers of an earlier release were killed, so their folders have events of its protocols.

use std::path::Path;

use super::stored::{ANERIS, PBFT, RAFT, Stored};
use super::{PROGRAM, has_the_stored_data};

#[test]
fn killed_servers_of_an_earlier_release_go_on() {
    let program = Path::new(PROGRAM);
    for layout in [RAFT, ANERIS, PBFT] {
        let mut cluster = Stored::start_from("e2fec022", "killed", layout, program);
        let servers = cluster.ports.len();
        has_the_stored_data(&cluster, 21);
        for number in 0..servers {
            let log = cluster.log(number);
            assert!(log.contains(" 0.1.0`: ") && log.contains("events repeated"), "{log}");
        }
        (0..servers).for_each(|number| cluster.restart(number, program));
        has_the_stored_data(&cluster, 21 + servers as i64);
    }
}
