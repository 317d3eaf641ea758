//! Nodes enforce the conditions of their checks, with no option.

use std::fs;
use std::path::PathBuf;

use super::pages::{metric, page, wait_for_log};
use crate::cluster::{Node, free_port, wait_for};
use crate::command::{Ended, end_of, evc, folder};

/// `a` passes numbers to `b`, which counts those that come in their order.
const SPECIFICATION: &str = r"specification pair
import from-upto
parameter a : Loc
parameter b : Loc
parameter user : Loc
parameter size : Int | (size > 0)
parameter limit : Int
let roomy : Prop = limit >= size ;;
assume roomy
input burst : Int
input ask : Unit
input lag : Bool
internal pass : Int
internal left_behind, ``evc behind`` : Bool
output count : Int
process Pair = \slf. 0
  on burst slf n sent = (sent + n, {pass'send b i | i in from-upto sent (sent + n)})
  on pass slf i got = if i = got then got + 1 else got
  on lag slf is_behind n = {left_behind'send slf is_behind}
  on ask slf () n = {count'send user (n * size)} ;;
main Pair @ {a; b}
";

/// The files of the nodes `a` and `b`.
pub struct Site(pub PathBuf);

impl Site {
    pub fn new(name: &str) -> Self {
        let folder = folder(name);
        let [a, b, user] = [(); 3].map(|()| free_port());
        let config = format!(
            "[locations]\na = '127.0.0.1:{a}'\nb = '127.0.0.1:{b}'\nuser = '127.0.0.1:{user}'\n\
             [groups]\nexternal = ['user']\n\
             [parameters]\na = 'a'\nb = 'b'\nuser = 'user'\nsize = 1\nlimit = 5\n"
        );
        fs::write(folder.join("pair.toml"), config).expect("the folder is new");
        fs::write(folder.join("pair.evml"), SPECIFICATION).expect("the folder is new");
        Self(folder)
    }

    fn edit(&self, old: &str, new: &str) {
        let path = self.0.join("pair.toml");
        let text = fs::read_to_string(&path).expect("the site has written it");
        assert!(text.contains(old), "{text}");
        fs::write(path, text.replacen(old, new, 1)).expect("it can be written");
    }

    pub fn evc(&self, command: &str, more: &[&str]) -> Ended {
        let mut command = evc(&[command, "pair.evml", "--config", "pair.toml"]);
        end_of(command.args(more).current_dir(&self.0), b"")
    }

    pub fn start(&self, name: &str, more: &[&str]) -> Node {
        let mut command = evc(&["run", "pair.evml", "--config", "pair.toml", "--node", name]);
        command.args(["--metrics", "127.0.0.1:0"]).args(more).current_dir(&self.0);
        Node::start(&mut command, &self.0, name)
    }

    pub fn start_both(&self, more: &[&str]) -> [Node; 2] {
        let nodes = ["a", "b"].map(|name| self.start(name, more));
        nodes.iter().for_each(await_ready);
        nodes
    }

    fn send(&self, to: &str, header: &str, value: &str) {
        let sent = self.evc("send", &["--to", to, header, value]);
        assert_eq!(sent.status, Some(0), "{}", sent.err);
    }

    pub fn await_count(&self, at: &str, count: u32) {
        let ask = || self.evc("send", &["--to", at, "ask", "--wait", "count"]).out;
        let expected = format!("{at}  count {count}\n");
        wait_for("the count", || ask().ends_with(&expected).then_some(()));
    }
}

pub fn await_ready(node: &Node) {
    wait_for("a ready node", || page(node, "/ready").contains("200 OK").then_some(()));
}

#[test]
fn a_burst_arrives_whole_although_both_sides_are_killed() {
    let site = Site::new("burst");
    let [mut a, mut b] = site.start_both(&["--data", "data"]);
    site.send("a", "burst", "5000");
    site.await_count("b", 5000);
    b.kill();
    site.send("a", "burst", "5000");
    site.await_count("a", 10_000);
    a.kill();
    let _nodes = site.start_both(&["--data", "data"]);
    site.await_count("b", 10_000);
}

#[test]
fn a_first_start_waits_for_all_peers_unless_told_otherwise() {
    let site = Site::new("first start");
    let mut a = site.start("a", &[]);
    wait_for_log(&a, "`--without-peers`", 1);
    assert!(page(&a, "/ready").contains("503"));
    a.kill();
    await_ready(&site.start("a", &["--without-peers"]));
}

#[test]
fn a_node_without_its_state_stops_although_it_has_sent_nothing() {
    let site = Site::new("no state");
    let [_a, mut b] = site.start_both(&[]);
    b.kill();
    let mut b = site.start("b", &[]);
    assert_eq!(b.end(), Some(2), "{}", b.log());
    assert!(b.log().contains("`--data`") && b.log().contains("`[environment]`"), "{}", b.log());
}

#[test]
fn only_a_node_whose_fresh_restarts_are_searched_rejoins() {
    let site = Site::new("fresh restarts");
    site.edit("[groups]", "[environment]\ncrashes = ['b']\n[groups]");
    let [mut a, mut b] = site.start_both(&[]);
    b.kill();
    let b = site.start("b", &[]);
    await_ready(&b);
    site.send("a", "burst", "1");
    site.await_count("b", 1);
    a.kill();
    assert_eq!(site.start("a", &[]).end(), Some(2));
}

#[test]
fn a_peer_that_has_missed_the_first_start_still_notices_the_second() {
    let site = Site::new("late witness");
    let mut a = site.start("a", &["--without-peers"]);
    await_ready(&a);
    let b = site.start("b", &[]);
    wait_for_log(&a, "a: is known to b now", 1);
    await_ready(&b);
    a.kill();
    assert_eq!(site.start("a", &[]).end(), Some(2));
}

#[test]
fn false_constraints_and_assumptions_are_refused() {
    let site = Site::new("constraints");
    for (right, wrong, what) in [
        ("size = 1", "size = 0", "the constraint of the parameter `size`"),
        ("limit = 5", "limit = 0", "the assumption `roomy`"),
    ] {
        site.edit(right, wrong);
        for command in ["run", "service"] {
            let refused = site.evc(command, &[]);
            assert!(refused.status == Some(1) && refused.err.contains(what), "{refused:?}");
        }
        site.edit(wrong, right);
    }
}

#[test]
fn peers_with_other_parameters_are_refused() {
    let site = Site::new("other parameters");
    let a = site.start("a", &[]);
    let _b = site.start("b", &["--with", "size=2"]);
    wait_for_log(&a, "different values for the parameter `size`", 1);
    assert!(page(&a, "/ready").contains("503"));
    wait_for("the metric", || {
        (metric(&a, r#"evc_rejected_total{node="a",cause="parameters"}"#) > 0).then_some(())
    });
}

#[test]
fn a_folder_takes_another_parameter_only_on_request() {
    let site = Site::new("changed parameter");
    let [mut a, _b] = site.start_both(&["--data", "data"]);
    site.send("a", "burst", "3");
    site.await_count("a", 3);
    a.kill();
    site.edit("size = 1", "size = 2");
    let refused = site.evc("run", &["--node", "a", "--data", "data"]);
    assert!(refused.status == Some(2) && refused.err.contains("--change size"), "{refused:?}");
    await_ready(&site.start("a", &["--data", "data", "--change", "size"]));
}

#[test]
fn an_address_of_another_machine_needs_tls_or_a_waiver() {
    let site = Site::new("no tls");
    site.edit("[locations]", "[locations]\nfar = 'far.invalid:7000'");
    for command in ["run", "service"] {
        let refused = site.evc(command, &[]);
        assert!(refused.status == Some(1) && refused.err.contains("`tls = false`"), "{refused:?}");
    }
    site.edit("[locations]", "tls = false\n[locations]");
    assert_eq!(site.evc("service", &[]).status, Some(0));
}

#[test]
fn a_process_that_is_left_behind_makes_its_node_unready() {
    let site = Site::new("left behind");
    let [a, _b] = site.start_both(&[]);
    site.send("a", "lag", "true");
    wait_for_log(&a, "a: is left behind", 1);
    assert!(page(&a, "/ready").contains("left behind"));
    site.send("a", "lag", "false");
    await_ready(&a);
}
