//! Long logs, and logs with many choices.

use std::fs;
use std::time::Duration;

use serde_json::{Value, json};

use crate::command::{Ended, end_of, evc, folder, root};
use crate::laws::campaign::now;

/// Explains a log of the example `raft`, in which `n1` is elected and commits entries one by one.
/// Returns the time, too.
fn raft(entries: u64) -> (Ended, Duration) {
    let receives =
        |node, message, value| json!({"node": node, "receives": message, "value": value});
    let mut lines = vec![json!({"node": "n1", "does": "campaign"})];
    for node in ["n1", "n2", "n3"] {
        lines.extend((node != "n1").then(|| receives(node, "ask", json!({}))));
        lines.push(receives("n1", "vote", json!({"voter": node})));
    }
    for index in 3..4 + entries {
        lines.extend((index > 3).then(|| receives("n1", "request", Value::Null)));
        lines.push(receives("n1", "appended", json!({"follower": "n1"})));
        lines.push(json!({"node": "n1", "does": "share", "value": ["n2", index]}));
        lines.push(
            json!({"node": "n1", "sends": "append", "value": {"prev_index": index}, "to": "n2"}),
        );
        lines.push(
            json!({"node": "n1", "sends": "append", "value": {"prev_index": index}, "to": "n3"}),
        );
        for node in ["n2", "n3"] {
            lines.push(receives(node, "append", json!({})));
            lines.push(receives("n1", "appended", json!({"follower": node})));
        }
    }
    let path = folder(&format!("long raft {entries}")).join("raft.log");
    fs::write(&path, lines.iter().map(|line| format!("{line}\n")).collect::<String>())
        .expect("the folder is new");
    let mut command = evc(&["conform", "examples/raft/raft.evml", "-c", "examples/raft/raft.toml"]);
    let began = now();
    let ended = end_of(command.arg(path).current_dir(root()), b"");
    assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
    (ended, now().duration_since(began))
}

#[test]
fn a_log_of_raft_is_explained_with_its_claims() {
    assert!(raft(100).0.out.contains("same_log: held"));
}

#[test]
#[ignore = "needs a machine of its own"]
fn figures_of_raft() {
    let [short, long] = [1_000, 10_000].map(|entries| raft(entries).1);
    println!(
        "1,000 entries: {short:.2?}; 10,000: {long:.2?}; ratio {:.1}",
        long.div_duration_f64(short)
    );
}

#[test]
fn a_message_that_has_not_arrived_is_tried_before_a_duplicate() {
    let text = r"specification votes
import set-add set-size
import type Set
parameter chair : Loc
internal ready : Loc
action prepare : Unit
action decide : Unit
process Votes = \slf. {| |} : Loc Set
  on prepare slf () all = {ready'send chair slf}
  on ready slf who all = set-add who all ;;
enable prepare from (\slf. \all. {()}) o Votes'memory ;;
enable decide from (\slf. \all. {() | set-size all = 24}) o Votes'memory ;;
main Votes
";
    let home = folder("long votes");
    let members = || (1..=24).map(|n| format!("m{n}"));
    let places: String =
        members().zip(1..).map(|(name, port)| format!("{name} = 'localhost:{port}'\n")).collect();
    let prepared = members().map(|node| json!({"node": node, "does": "prepare"}));
    let received = members().map(|_| json!({"node": "m1", "receives": "ready"}));
    let lines = prepared.chain(received).chain([json!({"node": "m1", "does": "decide"})]);
    let files = [
        ("votes.evml", text.to_owned()),
        ("votes.toml", format!("[locations]\n{places}[parameters]\nchair = 'm1'\n")),
        ("votes.log", lines.map(|line| format!("{line}\n")).collect()),
    ];
    for (name, text) in files.iter() {
        fs::write(home.join(name), text).expect("the folder is new");
    }
    let mut command = evc(&["conform", "votes.evml", "votes.log", "--dup", "--steps", "2000"]);
    let ended = end_of(command.current_dir(&home), b"");
    assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
}

/// etcd logs an empty vote in the middle of the event in which a candidate votes for another.
#[test]
fn a_second_election_of_etcd_is_explained() {
    let line = |name, id, term, vote, role| {
        let state = json!({"term": term, "vote": vote});
        json!({"event": {"name": name, "nid": id, "state": state, "role": role}})
    };
    let mut request = line("ReceiveRequestVoteRequest", "1", 2, "1", "StateCandidate");
    request["event"]["msg"] = json!({"type": "MsgVote", "term": 3, "from": "2", "to": "1"});
    let conform = |vote| {
        let lines = [
            line("BecomeCandidate", "1", 2, "1", "StateCandidate"),
            line("BecomeCandidate", "2", 2, "2", "StateCandidate"),
            line("BecomeCandidate", "2", 3, "2", "StateCandidate"),
            request.clone(),
            line("BecomeFollower", "1", 3, "0", "StateFollower"),
            line("Ready", "1", 3, vote, "StateFollower"),
        ];
        let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
        let mut command =
            evc(&["conform", "raft.evml", "-c", "raft.toml", "--map", "etcd-map.toml", "-"]);
        end_of(command.current_dir(root().join("examples/raft")), text.as_bytes())
    };
    assert_eq!(conform("2").status, Some(0));
    let refused = conform("0").out;
    assert!(
        refused.starts_with("-:6: ") && refused.contains("Server.voted_for = none\n"),
        "{refused}"
    );
    assert!(refused.contains("Server.voted_for = some n2"), "{refused}");
}
