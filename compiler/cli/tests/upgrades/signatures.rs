//! Signed values outlive the version that has signed them.

use std::fs;
use std::process::Command;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{end_of, evc, file, folder, root};
use crate::site::{logs, stop};

const OLD: &str = r"specification witness
import type Signed
import sign content bag-map
parameter nodes : Loc Bag
parameter user : Loc
input begin : Int
input pass : Loc
internal vow : Int Signed
output seen : Int
class Vows = State (\slf. {}, \slf. \vow. \old. {vow}, vow'base) ;;
let start slf n = vow'broadcast nodes (sign slf n) ;;
let tell slf vow = {seen'send user (content vow)} ;;
let hand slf to vows = bag-map (\vow. vow'send to vow) vows ;;
main ((start o begin'base) || (tell o vow'base) || (hand o (pass'base, Vows))) @ nodes
";

#[test]
#[ignore = "slow"]
fn a_signed_value_of_the_old_version_is_passed_on_by_the_new_one() {
    let folder = folder("upgrades/signed");
    let run = |arguments: &[&str]| {
        let ended = end_of(evc(arguments).args(["--config", "c.toml"]).current_dir(&folder), b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        ended.out
    };
    let write = |name, text: &str| fs::write(folder.join(name), text).expect("it can be written");
    let [a, b, user] = std::array::from_fn(|_| free_port());
    let config = format!(
        "[locations]\na = \"127.0.0.1:{a}\"\nb = \"127.0.0.1:{b}\"\nuser = \"127.0.0.1:{user}\"\n\
         [groups]\nexternal = [\"user\"]\n[parameters]\nnodes = \"{{a; b}}\"\nuser = \"user\"\n"
    );
    write("old.evml", OLD);
    write("new.evml", &OLD.replace("input begin", "input more : Int\ninput begin"));
    write("c.toml", &config);
    write("c.toml", &(config + &run(&["keys", "a", "b"])));
    let start = |node, version| {
        let mut command = evc(&["run", version, "--config", "c.toml", "--data", "data"]);
        let node = Node::start(command.args(["--node", node]).current_dir(&folder), &folder, node);
        logs(&node, "listening");
        node
    };
    let sees = |node: &Node| wait_for("the value", || node.out().contains("seen 5").then_some(()));

    let a = start("a", "old.evml");
    let b = start("b", "old.evml");
    run(&["send", "old.evml", "--to", "a", "begin", "5"]);
    sees(&a);
    sees(&b);
    stop(a);
    stop(b);
    let a = start("a", "new.evml");
    let _b = start("b", "new.evml");
    assert_eq!(a.out(), "");
    run(&["send", "new.evml", "--to", "b", "pass", "a"]);
    sees(&a);
}

/// The text signs two types of one form. The killed `b` has one value of `a` in its snapshot and
/// one in its log, and their signatures have no tags.
#[test]
#[ignore = "slow"]
fn stored_signatures_of_a_release_without_tags_stay_valid() {
    let folder = folder("upgrades/signatures without tags");
    let archive = root().join("compiler/cli/tests/released/signatures-a762c6d4.tar.gz");
    let unpacked = Command::new("tar").arg("-xzf").arg(archive).current_dir(&folder).status();
    assert!(unpacked.unwrap().success());
    let free = |text: String, port| text.replace(port, &format!(":{}", free_port()));
    let config = fs::read_to_string(folder.join("twins.toml")).unwrap();
    file(&folder, "twins.toml", &[":7300", ":7301", ":7302"].into_iter().fold(config, free));
    let command = |arguments: &[&str]| {
        let mut command = evc(arguments);
        command.args(["--config", "twins.toml"]).current_dir(&folder);
        command
    };
    let [a, b] = ["a", "b"].map(|node| {
        let mut run = command(&["run", "twins.evml", "--data", "data", "--node", node]);
        let node = Node::start(&mut run, &folder, node);
        logs(&node, "listening");
        node
    });
    let send = |to, header, value| {
        let ended = end_of(&mut command(&["send", "twins.evml", "--to", to, header, value]), b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
    };
    send("a", "pay", "7");
    wait_for("the new value", || b.out().contains("seen 7").then_some(()));
    wait_for("its copy", || a.out().contains("seen 7").then_some(()));
    let before = a.out().len();
    send("b", "pass", "a");
    for seen in ["seen 5", "seen 6", "seen 7"] {
        wait_for(seen, || a.out()[before..].contains(seen).then_some(()));
    }
}
