//! Lost disks, snapshots, backups, and the data of Aneris.

use std::fs;
use std::process::Command;

use redis::{Value, cmd};

use super::backups::check;
use super::trio::{NAMES, Trio};
use crate::machines::{Machines, addresses, until};
use crate::store::connect;

/// So many values of 64 KiB make a snapshot of four pieces.
const KEYS: usize = 56;

#[test]
fn a_lost_disk_comes_back_only_under_a_new_name_and_resumes_its_snapshot() {
    let mut trio = Trio::found(&["--snapshot-kib", "64"], true);
    trio.fill_snapshots(KEYS);
    trio.lose_disk(2);
    trio.start(2, &[]);
    assert!(trio.await_end(2).contains("add `--found` or `--join`"));
    trio.start(2, &["--found"]);
    until("it is refused", || trio.page(2, "/ready").contains("lost state"));
    assert_eq!(trio.ask::<()>(2, "SET a 1").unwrap_err().code(), Some("UNAVAILABLE"));

    trio.lose_disk(2);
    trio.insist::<()>(0, "MEMBER REMOVE s3");
    trio.options.push("--timeout=1000".to_owned());
    trio.start(2, &["--join"]);
    // The connections to both possible leaders end in the third piece.
    for proxy in trio.proxies[..2].iter() {
        proxy.cut_after(5 << 19);
    }
    let addition = trio.addition(2);
    until("the transfer is cut", || {
        let mut connection = connect(trio.port(0)).unwrap();
        connection.set_read_timeout(Some(std::time::Duration::from_millis(500))).unwrap();
        drop(
            cmd("MEMBER")
                .arg(addition.split(' ').skip(1).collect::<Vec<_>>())
                .exec(&mut connection),
        );
        trio.proxies.iter().any(evc_cluster::Proxy::is_cut)
    });
    let part = trio.path("data/s3/snapshot.part");
    until("it has a piece", || fs::metadata(&part).is_ok_and(|it| it.len() > 1 << 20));
    trio.kill(2);
    let leader = trio.proxies.iter().position(evc_cluster::Proxy::is_cut).unwrap();
    trio.proxies.iter().for_each(evc_cluster::Proxy::mend);
    trio.insist::<()>(0, &format!("MEMBER LEAD {}", NAMES[leader]));
    trio.start(2, &[]);
    trio.await_voters(2);
    trio.has_filling(2, KEYS);
    let log = trio.server(2).log().unwrap();
    // Another leader has another snapshot.
    let other = format!("fetches the snapshot of {}", NAMES[1 - leader]);
    assert!(log.contains("resumes the snapshot") || log.contains(&other), "{log}");

    trio.kill(0);
    trio.insist::<()>(2, "SET a 1");
}

#[test]
fn a_leader_hands_over_and_can_remove_itself() {
    let mut trio = Trio::found(&[], false);
    trio.insist::<()>(0, "MEMBER LEAD s2");
    let unknown = trio.ask::<()>(0, "MEMBER REMOVE s9").unwrap_err().to_string();
    assert!(unknown.contains("expected one of the members s1, s2, s3, found `s9`"), "{unknown}");
    let malformed = trio.ask::<()>(0, "MEMBER ADD s4 nowhere").unwrap_err().to_string();
    assert!(malformed.contains("is no address"), "{malformed}");
    trio.insist::<()>(1, "MEMBER REMOVE s2");
    trio.insist::<()>(0, "MEMBER REMOVE s3");
    for removed in [1, 2] {
        until("it knows", || trio.page(removed, "/ready").contains("retired"));
        assert_eq!(trio.ask::<()>(removed, "GET a").unwrap_err().code(), Some("UNAVAILABLE"));
    }
    let last = trio.ask::<()>(0, "MEMBER REMOVE s1").unwrap_err().to_string();
    assert!(last.contains("`s1` is the only voter"), "{last}");
    trio.insist::<()>(0, "SET a 1");
    assert!(trio.server(0).stop().unwrap().success());
}

#[test]
fn a_new_cluster_begins_from_a_backup_and_gives_it_to_later_members() {
    let old = Trio::found(&[], false);
    old.insist::<()>(0, "SET a 1 EX 3600");
    old.insist::<()>(1, "SAVE");
    let backup = old.path("data/s2.backup").display().to_string();
    assert!(check(backup.as_ref(), 0).ends_with("command_version:1\n"));

    let mut trio = Trio::new(&[], false);
    let mut damaged = fs::read(&backup).unwrap();
    damaged[100] ^= 1;
    fs::write(trio.path("damaged"), damaged).unwrap();
    trio.start(0, &["--restore", "damaged"]);
    assert!(trio.await_end(0).contains("cannot use `damaged`: it is damaged"));
    for machine in 0..2 {
        trio.start(machine, &["--restore", &backup]);
    }
    trio.start(2, &["--found"]);
    until("the founder without the backup is refused", || {
        trio.server(2).log().unwrap().contains("from another backup")
    });
    trio.lose_disk(2);
    trio.start(2, &["--restore", &backup]);
    trio.await_all();

    trio.lose_disk(0);
    trio.start(0, &["--join"]);
    trio.insist::<()>(1, "MEMBER REMOVE s1");
    trio.insist::<String>(1, &trio.addition(0));
    assert_eq!(trio.insist::<i64>(0, "GET a"), 1);
    assert!((1..=3600).contains(&trio.insist::<i64>(0, "TTL a")));
}

#[test]
fn the_data_of_aneris_move_to_raft() {
    let mut machines = Machines::new("export", &addresses(), &[]);
    machines.start_all();
    let set = || cmd("SET").arg("a").arg("old").exec(&mut connect(machines.port("s2"))?);
    until("it has the value", || set().is_ok());
    machines.kill("s2");
    let mut command = Command::new(env!("CARGO_BIN_EXE_kv"));
    command.args(["--config", "servers.toml", "--data", "data", "--node", "s2", "--export", "out"]);
    let exported = command.current_dir(&machines.folder).output().unwrap();
    assert!(exported.status.success(), "{}", String::from_utf8_lossy(&exported.stderr));

    let backup = machines.folder.join("out").display().to_string();
    let mut trio = Trio::new(&["--restore", &backup], false);
    for machine in 0..3 {
        trio.start(machine, &[]);
    }
    assert_eq!(trio.insist::<Value>(2, "GET a"), Value::BulkString(b"old".to_vec()));
}
