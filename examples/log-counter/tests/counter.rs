//! Three processes count, and go on after all of them were killed.

#![allow(clippy::unwrap_used, reason = "a test ends at what it does not expect")]

use std::process::Command;
use std::time::Duration;

use evc_cluster::{Addresses, Server};

const NAMES: [&str; 3] = ["s1", "s2", "s3"];

/// The count at a server, as soon as that has a majority.
fn count(url: &str) -> u64 {
    for _ in 0..1200 {
        if let Ok(mut response) = ureq::get(url).call() {
            return response.body_mut().read_to_string().unwrap().trim().parse().unwrap();
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    panic!("{url} does not answer");
}

#[test]
fn counts_survive_the_kill_of_all_servers() {
    let folder = tempfile::tempdir().unwrap();
    let http = NAMES.map(|name| format!("# http {name} = \"127.0.0.1:1\"\n")).concat();
    let addresses =
        Addresses::fresh(&format!("{}{http}", include_str!("../cluster.toml"))).unwrap();
    std::fs::write(folder.path().join("cluster.toml"), addresses.text()).unwrap();
    let http = |name: &str| addresses.of(&format!("# http {name}")).unwrap();
    let start = |name| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_log-counter"));
        command.args(["cluster.toml", name, "data", http(name)]).current_dir(folder.path());
        command.args((!folder.path().join("data").join(name).exists()).then_some("--found"));
        Server::start(name, &command, folder.path()).unwrap()
    };
    let mut expected = 0;
    for _ in 0..2 {
        let _servers = NAMES.map(start);
        for url in NAMES.map(|name| format!("http://{}/visits", http(name))) {
            assert_eq!(count(&url), expected);
            expected += 1;
            let reply = ureq::post(&url).send_empty().unwrap().body_mut().read_to_string().unwrap();
            assert_eq!(reply, format!("{expected}\n"));
        }
    }
    let [mut first, _second, _third] = NAMES.map(start);
    count(&format!("http://{}/visits", http("s1")));
    assert_eq!(first.stop().unwrap().code(), Some(0));
    assert!(first.log().unwrap().contains("leads term"));
    std::fs::write(folder.path().join("data/s1/diverged"), "s2").unwrap();
    assert_eq!(start("s1").wait().unwrap().code(), Some(3));
}

#[test]
fn the_manual_names_the_same_dependencies() {
    let names = |text: &'static str| -> Vec<&str> {
        let lines = text.split_once("[dependencies]\n").unwrap().1.lines();
        lines.map_while(|line| Some(line.split_once([' ', '.'])?.0)).collect()
    };
    let manual = include_str!("../../../stdlib/doc/reference/log.md");
    assert_eq!(names(manual), names(include_str!("../Cargo.toml")));
}

#[test]
fn a_later_start_without_data_founds_no_cluster() {
    let folder = tempfile::tempdir().unwrap();
    let config = concat!(env!("CARGO_MANIFEST_DIR"), "/cluster.toml");
    let mut command = Command::new(env!("CARGO_BIN_EXE_log-counter"));
    command.args([config, "s1", "data", "127.0.0.1:0"]).current_dir(&folder);
    let error = String::from_utf8(command.output().unwrap().stderr).unwrap();
    assert!(error.contains("has no data of this member"), "{error}");
}

#[test]
fn the_service_has_about_110_lines() {
    assert!(include_str!("../src/main.rs").lines().count() < 115);
}
