//! Clients that send other messages than inputs, with and without `only-inputs`.

use std::fs;
use std::path::PathBuf;

use super::pages::{metric, wait_for_log};
use crate::cluster::{Node, free_port};
use crate::command::{Ended, end_of, evc, folder, root};
use crate::gateway::Peer;

/// A node of `numbers.evml` with two configurations: only `open.toml` has `only-inputs = false`.
struct Site(PathBuf);

impl Site {
    fn new(name: &str) -> Self {
        let folder = folder(name);
        let config = format!(
            "[locations]\nn1 = '127.0.0.1:{}'\nuser = '127.0.0.1:{}'\n[groups]\n\
             external = ['user']\n[parameters]\nJob = 'Loc * Nat'\nuser = 'user'\n",
            free_port(),
            free_port()
        );
        let write = |name: &str, text| fs::write(folder.join(name), text).expect("a new folder");
        write("open.toml", format!("only-inputs = false\n{config}"));
        write("strict.toml", config);
        let specification = root().join("compiler/cli/tests/nodes/tcp/numbers.evml");
        fs::copy(specification, folder.join("numbers.evml")).expect("it is there");
        Self(folder)
    }

    fn start(&self, config: &str, options: &[&str]) -> Node {
        let mut command = evc(&["run", "numbers.evml", "--config", config, "--data", "data"]);
        command.args(["--metrics", "127.0.0.1:0"]).args(options).current_dir(&self.0);
        let node = Node::start(&mut command, &self.0, "n1");
        wait_for_log(&node, "n1: listening at", 1);
        node
    }

    fn send(&self, config: &str, message: &[&str]) -> Ended {
        let mut command = evc(&["send", "numbers.evml", "--config", config, "--to", "n1"]);
        end_of(command.args(message).current_dir(&self.0), b"")
    }

    fn sum(&self) -> String {
        self.send("open.toml", &["add", "0", "--wait", "total"]).out
    }
}

#[test]
#[ignore = "slow"]
fn a_node_that_has_accepted_internal_messages_keeps_its_folder_when_it_refuses_them() {
    let site = Site::new("internal messages");
    let mut node = site.start("open.toml", &[]);
    for sum in ["7", "1000"] {
        assert_eq!(site.send("open.toml", &["numbers reset", sum]).status, Some(0));
    }
    assert_eq!(site.sum(), "n1  total 1000\n");
    node.kill();

    for (config, options) in [("strict.toml", &[][..]), ("open.toml", &["--only-inputs"])] {
        // The node repeats the events that it would refuse now.
        let node = site.start(config, options);
        let refused = site.send("strict.toml", &["numbers reset", "1"]);
        assert_eq!(refused.status, Some(1));
        assert!(refused.err.contains("found `numbers reset`"), "{}", refused.err);
        assert_eq!(site.send("open.toml", &["numbers reset", "1"]).status, Some(2));
        wait_for_log(
            &node,
            "found `numbers reset`; `only-inputs = false` in the configuration would allow that",
            1,
        );
        assert_eq!(metric(&node, r#"evc_rejected_total{node="n1",cause="only-inputs"}"#), 1);
        let sum = site.sum();
        assert!(!sum.is_empty() && sum.lines().all(|line| line == "n1  total 1000"), "{sum}");
    }
}

/// Values in which `#` stands for a `Nat`. The other negative numbers are integers.
const NATURALS: [(&str, &str); 7] = [
    ("add", "#"),
    ("sizes", r#"{"name":"a","sizes":[[-1,0],[-1,#]]}"#),
    ("table", r#"[[#,{"inl":-1}]]"#),
    ("table", r#"[[1,{"inr":[0,#]}]]"#),
    ("tree", r#"{"Fork":[{"Leaf":0},-1,{"Leaf":#}]}"#),
    ("hidden", "[[#,-1],-1]"),
    ("job", r#"[-1,["n1",#]]"#),
];

fn request(header: &str, value: &str) -> String {
    format!(r#"> {{"type":"send","to":"n1","header":"{header}","value":{value}}}"#)
}

fn queued(line: usize) -> String {
    format!(r#"< {{"type":"queued","line":{line}}}"#)
}

fn refusal(line: usize, reason: &str) -> String {
    format!(
        r#"< {{"type":"error","line":{line},"retry":false,"reason":"the message is not sent to `n1`: {reason}; `only-inputs = false` in the configuration would allow that"}}"#
    )
}

#[test]
fn a_gateway_refuses_a_negative_nat_at_any_depth_and_all_but_inputs() {
    let site = Site::new("negative numbers");
    let node = site.start("strict.toml", &["--gateway", "127.0.0.1:0", "--open"]);
    let mut peer = Peer::of(&node);
    let mut line = 0;
    let mut ask = |request: String, reply: &dyn Fn(usize) -> String| {
        line += 1;
        peer.converse(&format!("{request}\n{}", reply(line)));
    };
    for (header, value) in NATURALS {
        let reason = format!("expected a `Nat` in `{header}`, found -5");
        ask(request(header, &value.replace('#', "-5")), &|line| refusal(line, &reason));
        ask(request(header, &value.replace('#', "0")), &queued);
    }
    let inputs = "`add`, `sizes`, `table`, `tree`, `hidden`, `job`";
    for header in ["numbers reset", "total"] {
        let reason = format!("expected an input ({inputs}), found `{header}`");
        ask(request(header, "1"), &|line| refusal(line, &reason));
    }
    assert_eq!(metric(&node, r#"evc_lost_total{node="user",cause="only-inputs"}"#), 9);
}

#[test]
fn a_negative_nat_is_accepted_if_the_configuration_allows_all_messages() {
    let site = Site::new("accepted numbers");
    let node = site.start("open.toml", &["--gateway", "127.0.0.1:0", "--open"]);
    let total = r#"< {"type":"message","from":"n1","header":"total","value":-5}"#;
    let subscribe = "> {\"type\":\"subscribe\"}\n\
                     < {\"type\":\"subscribed\",\"line\":1,\"location\":\"user\"}";
    Peer::of(&node).converse(&[subscribe, &request("add", "-5"), &queued(2), total].join("\n"));
}
