//! The memory of servers with large data, an absent member, and too many clients.
//!
//! ```text
//! cargo test --release -p kv --test servers raft::sizes -- --ignored --nocapture --test-threads 1
//! ```

use std::io::{Read, Write};
use std::net::TcpStream;

use evc_cluster::{Client, History, Step};
use redis::{cmd, pipe};

use super::trio::{NAMES, Trio};
use crate::store::connect;

/// A figure of a server's memory, such as `VmHWM` for the greatest, in MiB.
fn memory(trio: &mut Trio, machine: usize, figure: &str) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{}/status", trio.server(machine).id()));
    let status = status.unwrap();
    let line = status.lines().find(|line| line.starts_with(figure)).unwrap();
    line.split_whitespace().nth(1).unwrap().parse::<u64>().unwrap() >> 10
}

/// The processor time of a server in ticks.
fn ticks(trio: &mut Trio, machine: usize) -> u64 {
    let stat =
        std::fs::read_to_string(format!("/proc/{}/stat", trio.server(machine).id())).unwrap();
    stat.split(' ').skip(13).take(2).map(|field| field.parse::<u64>().unwrap()).sum()
}

/// Writes values of 64 KiB to some keys, from four clients.
fn write(trio: &Trio, keys: &[usize]) {
    let value = vec![b'v'; 64 << 10];
    std::thread::scope(|scope| {
        for share in keys.chunks(keys.len().div_ceil(4)) {
            let mut connection = connect(trio.port(0)).unwrap();
            connection.set_read_timeout(None).unwrap();
            let value = &value;
            scope.spawn(move || {
                for key in share.iter() {
                    pipe().set(key, value).exec(&mut connection).unwrap();
                }
            });
        }
    });
}

#[test]
#[ignore = "needs a machine of its own"]
fn a_member_catches_up_from_two_gibibytes() {
    const STORE_MIB: u64 = 2048;
    let mut trio = Trio::found(&["--quota-mib", "4096", "--timeout", "60000"], false);
    trio.lose_disk(2);
    trio.insist::<()>(0, "MEMBER REMOVE s3");
    let keys: Vec<usize> = (0..STORE_MIB as usize * 16).collect();
    write(&trio, &keys);
    let mut patient = connect(trio.port(0)).unwrap();
    patient.set_read_timeout(None).unwrap();
    cmd("SAVE").arg("LOCAL").exec(&mut patient).unwrap();
    let backup = trio.path("data/s1.backup");
    for machine in 0..2 {
        trio.lose_disk(machine);
    }

    // A cluster from a backup has all its data in the snapshot.
    let mut trio = Trio::new(&["--timeout", "60000"], false);
    for machine in 0..3 {
        trio.start(machine, &["--restore", backup.to_str().unwrap()]);
    }
    trio.await_all();
    trio.lose_disk(2);
    trio.start(2, &["--join"]);
    trio.insist::<()>(0, "MEMBER REMOVE s3");
    trio.insist::<String>(0, &trio.addition(2));
    trio.await_voters(2);
    assert_eq!(trio.insist::<usize>(2, "DBSIZE"), keys.len());
    for (machine, name) in NAMES.iter().enumerate() {
        let beside = memory(&mut trio, machine, "VmHWM") - STORE_MIB;
        println!("{name}: at most {beside} MiB beside the store");
        assert!(beside < 256);
    }
}

#[test]
#[ignore = "long"]
fn an_absent_member_costs_no_growing_work() {
    let mut trio = Trio::found(&[], false);
    trio.kill(2);
    trio.insist::<()>(0, "MEMBER LEAD s1");
    let keys: Vec<usize> = (0..4096).map(|number| number % 16).collect();
    for quarter in 1..=8 {
        let before = ticks(&mut trio, 0);
        write(&trio, &keys);
        let used = ticks(&mut trio, 0) - before;
        let peak = memory(&mut trio, 0, "VmHWM");
        println!(
            "{} MiB missed: {used} ticks for the last 256 MiB, at most {peak} MiB",
            quarter * 256
        );
        assert!(peak < 256);
    }
    trio.start(2, &[]);
    assert_eq!(trio.insist::<usize>(2, "DBSIZE"), 16);
}

/// A client that sends some large writes, and notes whether each was refused.
struct Flooder {
    stream: TcpStream,
    left: usize,
}

impl Client for Flooder {
    type Call = bool;

    fn step(&mut self) -> Step<bool> {
        let Some(left) = self.left.checked_sub(1) else { return Step::End };
        self.left = left;
        let request =
            format!("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100000\r\n{}\r\n", "v".repeat(100_000));
        self.stream.write_all(request.as_bytes()).unwrap();
        let mut reply = [0; 256];
        let length = self.stream.read(&mut reply).unwrap();
        let reply = String::from_utf8_lossy(&reply[..length]);
        assert!(reply.starts_with("+OK") || reply.starts_with("-BUSY"), "{reply}");
        Step::Answered(reply.starts_with("-BUSY"))
    }
}

#[test]
#[ignore = "long"]
fn too_many_clients_get_busy() {
    // On a busy machine, the flood delays commands and heartbeats by seconds.
    let mut trio = Trio::found(&["--timeout=120000", "--election-timeout=5000"], false);
    // About 330 such commands may be open.
    for clients in [300, 660] {
        let connect = |_| TcpStream::connect(("127.0.0.1", trio.port(0))).unwrap();
        let mut history = History::begin();
        history.run((0..clients).map(connect).map(|stream| Flooder { stream, left: 40 }));
        let calls = history.entries();
        let busy = calls.iter().filter(|entry| entry.call).count();
        let longest = calls.iter().map(|entry| entry.end.unwrap() - entry.begin).max();
        let longest = longest.expect("the clients have made calls");
        let peak = memory(&mut trio, 0, "VmHWM");
        println!(
            "{clients} clients: {busy} of {} busy, {longest:.1?} at most, {peak} MiB",
            calls.len()
        );
        assert_eq!(busy > 0, clients > 330);
        assert!(peak < 256);
    }
}
