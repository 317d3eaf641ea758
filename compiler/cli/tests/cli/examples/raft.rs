//! Raft: its claims hold, and `evc verify` finds mistakes that implementations of it have made.

use std::fs;

use expect_test::{Expect, expect};

use crate::command::{Ended, folder, root, run};

const SPEC: &str = "examples/raft-server/raft-server.evml";

/// Searches without exploring each server alone first, which takes longer than it saves here.
fn verify(spec: &str, config: &str, more: &[&str]) -> Ended {
    run(&[&["verify", spec, "--config", config, "--local", "1"], more].concat())
}

/// All claims hold in a configuration, none of them vacuously.
fn holds(config: &str, size: &Expect) {
    let ended = verify(SPEC, config, &[]);
    assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
    assert_eq!(ended.out.matches(": held\n").count(), 5, "{}", ended.out);
    size.assert_eq(ended.out.split(',').next().unwrap_or_default());
}

#[test]
fn the_claims_hold_in_two_terms() {
    holds("examples/raft-server/elections.toml", &expect!["raft: 2522 states"]);
}

#[test]
fn the_claims_hold_with_snapshots() {
    let config = "examples/raft-server/snapshots.toml";
    holds(config, &expect!["raft: 15979 states"]);
    assert_eq!(verify(SPEC, config, &["--reach", "install"]).status, Some(0));
}

#[test]
fn the_claims_hold_while_the_members_change() {
    holds("examples/raft-server/members.toml", &expect!["raft: 3693 states"]);
}

/// A mistake, and the part of all runs in which it is looked for: small enough for some seconds.
#[derive(Default)]
struct Mistake {
    right: &'static str,
    wrong: &'static str,
    /// For each term, the servers that may campaign.
    candidates: &'static [&'static str],
    /// For each term, the servers whose votes arrive; or nothing, if all do.
    voters: &'static [&'static str],
    /// Other messages, each with a function that says which of them arrive.
    only: &'static [(&'static str, &'static str)],
    /// First messages: the receiver, the header and the body.
    messages: &'static [[&'static str; 3]],
    /// Changes of the text of `elections.toml`.
    settings: &'static [(&'static str, &'static str)],
}

const REQUEST: [&str; 3] = ["s1", "request", "1"];
const TICK: [&str; 3] = ["s1", "raft tick", "()"];
const SNAPSHOTS: (&str, &str) = ("interval = \"0\"", "interval = \"1\"");

/// The text with something else in the only place that has `old`.
fn replaced(text: &str, (old, new): (&str, &str)) -> String {
    assert_eq!(text.matches(old).count(), 1, "`{old}`");
    text.replace(old, new)
}

/// The condition that `server` is among those that are listed for `term`.
fn listed(terms: &[&str]) -> String {
    let pairs = terms.iter().zip(1..).flat_map(|(servers, term)| {
        servers.split(' ').map(move |server| format!("term = {term} & server = {server}"))
    });
    pairs.collect::<Vec<_>>().join(" or ")
}

impl Mistake {
    fn configuration(&self) -> String {
        let path = root().join("examples/raft-server/elections.toml");
        let text = fs::read_to_string(path).expect("the example is there");
        let candidates = listed(self.candidates);
        let bounds = [("term <= 2", candidates.as_str()), ("index <= 0", "index <= 2")];
        let changes = bounds.iter().chain(self.settings);
        let mut text = changes.fold(text, |text, change| replaced(&text, *change));
        text.push_str("[verify.only]\n");
        if !self.voters.is_empty() {
            let voters = listed(self.voters);
            text += &format!("'raft vote' = '\\{{term; voter := server}}. {voters}'\n");
        }
        for (name, function) in self.only {
            text += &format!("'raft {name}' = '{function}'\n");
        }
        for [to, header, value] in self.messages {
            text += &format!("[[messages]]\nto = '{to}'\nheader = '{header}'\nvalue = '{value}'\n");
        }
        text
    }

    /// Plants it in a copy of the example, where a search has to find a violation of `claim`.
    fn violates(&self, claim: &str) {
        let test = std::thread::current();
        let folder = folder(&test.name().expect("a test has a name").replace(':', "-"));
        let write = |name: &str, text: String| {
            fs::write(folder.join(name), text).expect("the folder can be written");
            folder.join(name).display().to_string()
        };
        let text = fs::read_to_string(root().join(SPEC)).expect("the example is there");
        let spec = write("raft-server.evml", replaced(&text, (self.right, self.wrong)));
        let ended = verify(&spec, &write("raft.toml", self.configuration()), &[]);
        assert_eq!(ended.status, Some(1), "{}{}", ended.out, ended.err);
        assert!(ended.out.contains(&format!("guarantee {claim}: violated")), "{}", ended.out);
    }
}

/// <https://github.com/andreev-io/little-raft/issues/44>
#[test]
fn a_candidate_counts_a_vote_of_an_earlier_term() {
    let mistake = Mistake {
        right: "in_term m.term (on_vote slf m.voter) s",
        wrong: "on_vote slf m.voter s",
        candidates: &["s1", "s1 s3"],
        ..Mistake::default()
    };
    mistake.violates("election_safety");
}

/// <https://github.com/microsoft/CCF/pull/8094>
#[test]
fn a_follower_forgets_its_vote_when_entries_do_not_fit() {
    let mistake = Mistake {
        right: "(s, answer false",
        wrong: "({s with role := Follower none}, answer false",
        candidates: &["s1", "s2", "s1 s3"],
        voters: &["s3", "s1", "s2"],
        ..Mistake::default()
    };
    mistake.violates("election_safety");
}

/// <https://github.com/sile/noraft/pull/22>
#[test]
fn a_voter_compares_only_the_lengths_of_logs() {
    let mistake = Mistake {
        right: "m.last_term > last_term or m.last_term = last_term & m.last_index >= last",
        wrong: "m.last_index >= last",
        candidates: &["s1", "s3", "s1"],
        ..Mistake::default()
    };
    mistake.violates("leader_completeness");
}

/// <https://github.com/logcabin/logcabin/issues/44>, and figure 8 of the paper.
#[test]
fn a_leader_commits_an_entry_of_an_earlier_term_by_counting() {
    let mistake = Mistake {
        right: "term_at index s.log = s.term & is_majority",
        wrong: "is_majority",
        candidates: &["s1", "s3", "s1", "s3"],
        voters: &["s2"; 4],
        only: &[("append", r"\m. m.term = 3"), ("appended", r"\m. m.peer = s2")],
        ..Mistake::default()
    };
    mistake.violates("leader_completeness");
}

/// <https://github.com/atomix/copycat/issues/265>
#[test]
fn a_follower_commits_beyond_the_entries_that_it_was_sent() {
    let mistake = Mistake {
        right: "commit (imin m.leader_commit upto)",
        wrong: "commit (imin m.leader_commit (last_index (list_accum merge s.log m.entries)))",
        candidates: &["s1", "s2", "s3"],
        voters: &["s2", "s3", "s2"],
        only: &[("appended", r"\m. m.term = 2 & m.peer = s3 or m.term = 3")],
        messages: &[REQUEST],
        ..Mistake::default()
    };
    mistake.violates("state_machine_safety");
}

/// <https://github.com/lerna-stack/akka-entity-replication/pull/151>
#[test]
fn a_follower_deletes_entries_without_a_conflict() {
    let mistake = Mistake {
        right: " or term_at index log = entry.term",
        wrong: "",
        candidates: &["s1", "s2"],
        messages: &[REQUEST],
        ..Mistake::default()
    };
    mistake.violates("leader_completeness");
}

/// <https://github.com/mofa-org/mofa/issues/1150>
#[test]
fn a_follower_keeps_the_entries_after_a_conflict() {
    let mistake = Mistake {
        right: "without (between index (last_index log)) log",
        wrong: "log.entries",
        candidates: &["s1", "s2"],
        messages: &[REQUEST],
        ..Mistake::default()
    };
    mistake.violates("log_matching");
}

/// <https://github.com/camunda/camunda/issues/6092>
#[test]
fn a_snapshot_deletes_the_entries_after_it() {
    let mistake = Mistake {
        right: "s.machine.index or term_at index s.log = snapshot.term",
        wrong: "s.machine.index",
        candidates: &["s1", "s3"],
        voters: &["s2"; 2],
        only: &[
            ("append", r"\m. m.term = 1 & m.leader_commit = 0"),
            ("install", r"\m. m.term = 1 & m.snapshot.index = 1"),
        ],
        messages: &[REQUEST, TICK],
        settings: &[SNAPSHOTS, ("batch = \"1\"", "batch = \"2\"")],
    };
    mistake.violates("leader_completeness");
}

/// <https://github.com/deventlab/d-engine/issues/418>
#[test]
fn a_snapshot_has_an_earlier_index_than_its_value() {
    let mistake = Mistake {
        right: "snapshot := s.machine",
        wrong: "snapshot := {s.machine with index := s.log.discarded}",
        candidates: &["s1"],
        messages: &[REQUEST, TICK],
        settings: &[SNAPSHOTS],
        ..Mistake::default()
    };
    mistake.violates("same_state");
}

/// <https://github.com/redpanda-data/redpanda/pull/17675>, where members are added, not removed.
#[test]
fn a_leader_changes_the_members_before_the_last_change_is_committed() {
    let mistake = Mistake {
        right: " & s.machine.members = members",
        wrong: "",
        candidates: &["s1", "s2"],
        messages: &[["s1", "leave", "s2"], ["s1", "leave", "s3"]],
        settings: &[("index <= 2", "index <= 3")],
        ..Mistake::default()
    };
    mistake.violates("leader_completeness");
}

/// <https://github.com/atomix/copycat/issues/23>. It takes four members.
#[test]
fn a_leader_changes_the_members_before_it_has_committed_in_its_term() {
    let mistake = Mistake {
        right: "s.machine.term = s.term & ",
        wrong: "",
        candidates: &["s1", "s2", "s1"],
        voters: &["s2 s4", "s3 s4", "s4"],
        only: &[("append", r"\m. m.term = 2"), ("appended", r"\m. m.peer = s3")],
        messages: &[["s1", "leave", "s3"], ["s2", "leave", "s1"]],
        settings: &[
            ("[locations]", "[locations]\ns4 = \"127.0.0.1:7704\""),
            ("servers = \"{", "servers = \"{s4; "),
            ("founders = \"{", "founders = \"{s4; "),
        ],
    };
    mistake.violates("leader_completeness");
}
