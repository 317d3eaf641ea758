//! Raft: its claims hold, and `evc verify` finds mistakes that implementations of it have made.

use std::fs;

use expect_test::{Expect, expect, expect_file};

use crate::command::{Ended, end_of, evc, file, folder, root, run};

const SPEC: &str = "examples/raft-server/raft-server.evml";

/// Searches without exploring each server alone first, which takes longer than it saves here.
fn verify(spec: &str, config: &str, more: &[&str]) -> Ended {
    run(&[&["verify", spec, "--config", config, "--local", "1"], more].concat())
}

/// The configuration with a name.
fn config(name: &str) -> String {
    format!("examples/raft-server/{name}.toml")
}

/// All claims hold in a configuration, and so many of them not vacuously.
fn holds(name: &str, claims: usize, size: &Expect) {
    let ended = verify(SPEC, &config(name), &[]);
    assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
    assert_eq!(ended.out.matches(": held\n").count(), claims, "{}", ended.out);
    size.assert_eq(ended.out.split(',').next().unwrap_or_default());
}

#[test]
fn the_crate_of_the_log_has_the_rust_of_this_text() {
    let module = folder("raft module").join("raft.rs");
    let mut command = evc(&["build", "raft-server.evml", "--emit", "rust", "--out"]);
    let ended = end_of(command.arg(&module).current_dir(root().join("examples/raft-server")), b"");
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    let generated = fs::read_to_string(module).expect("it was written");
    expect_file![root().join("runtime/log/src/raft.rs")].assert_eq(&generated);
}

#[test]
#[ignore = "slow"]
fn the_claims_hold_in_two_terms() {
    holds("elections", 8, &expect!["raft: 3000 states"]);
}

#[test]
#[ignore = "long"]
fn the_claims_hold_with_pre_votes() {
    holds("pre-votes", 8, &expect!["raft: 209624 states"]);
}

#[test]
#[ignore = "slow"]
fn the_claims_hold_with_snapshots() {
    holds("snapshots", 9, &expect!["raft: 21595 states"]);
    assert_eq!(verify(SPEC, &config("snapshots"), &["--reach", "fetch"]).status, Some(0));
}

#[test]
#[ignore = "slow"]
fn the_claims_hold_while_the_members_change() {
    holds("members", 9, &expect!["raft: 13303 states"]);
}

#[test]
#[ignore = "long"]
fn the_claims_hold_while_proposals_are_repeated() {
    holds("proposals", 8, &expect!["raft: 10540 states"]);
}

#[test]
#[ignore = "long"]
fn the_claims_hold_while_the_leader_hands_over() {
    holds("transfer", 8, &expect!["raft: 30903 states"]);
}

#[test]
#[ignore = "long"]
fn the_claims_hold_with_timers() {
    holds("timers", 8, &expect!["raft: 751055 states"]);
}

#[test]
#[ignore = "long"]
fn the_claims_hold_with_reads() {
    holds("reads", 10, &expect!["raft: 11580 states"]);
    holds("later-reads", 10, &expect!["raft: 15193 states"]);
}

#[test]
#[ignore = "long"]
fn the_claims_hold_while_a_restart_loses_entries_and_commits() {
    holds("restarts", 8, &expect!["raft: 28314 states"]);
}

const ELECTS: &[&str] = &["--check", "elects", "--copies", "1", "--search", "breadth"];

/// With a bound on copies, `caught_up` would need a far larger search that follows causes.
#[test]
#[ignore = "slow"]
fn a_running_majority_elects_a_leader_while_a_server_joins() {
    let text = fs::read_to_string(root().join(SPEC)).expect("the example is there");
    let text = replaced(&text, ("uncontradicted caught_up", "uncontradicted"));
    let spec = file(&folder("raft elects"), "raft-server.evml", &text);
    let ended = verify(&spec, &config("joining"), ELECTS);
    assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
    assert!(ended.out.contains("proposition elects: held"), "{}", ended.out);
}

/// A round trip takes longer than the longest first timeout.
#[test]
#[ignore = "slow"]
fn servers_back_off_until_an_election_succeeds_on_slow_links() {
    let text = fs::read_to_string(root().join(SPEC)).expect("the example is there");
    let steady = replaced(&text, ("imin 3 (s.elections + 1)", "0"));
    let steady = file(&folder("raft backoff"), "raft-server.evml", &steady);
    let config = config("cluster");
    for (spec, commits) in [(SPEC, true), (&steady, false)] {
        let ended = run(&["sim", spec, "-c", &config, "--delay", "200..200", "--duration", "9000"]);
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        assert_eq!(ended.out.contains("state_machine_safety: held"), commits, "{spec}");
    }
}

/// A mistake, and the part of all runs in which it is looked for: small enough for some seconds.
#[derive(Default)]
struct Mistake {
    right: &'static str,
    wrong: &'static str,
    /// Further changes of the specification.
    edits: &'static [(&'static str, &'static str)],
    /// The configuration, if it is not `elections` with room for two entries and these candidates.
    config: Option<&'static str>,
    /// For each term, the servers that may campaign.
    candidates: &'static [&'static str],
    /// For each term, the servers whose votes arrive; or nothing, if all do.
    voters: &'static [&'static str],
    /// Other messages, each with a function that says which of them arrive.
    only: &'static [(&'static str, &'static str)],
    /// First messages: the receiver, the header and the body.
    messages: &'static [[&'static str; 3]],
    /// Changes of the text of the configuration.
    settings: &'static [(&'static str, &'static str)],
    /// Options of the search.
    options: &'static [&'static str],
}

const REQUEST: [&str; 3] = ["s1", "request", "(1, 1)"];
const HEARTBEATS: (&str, &str) = ("period = \"0\"", "period = \"50\"");
const POLLS: (&str, &str) = ("polls = \"false\"", "polls = \"true\"");
const ONE_FETCH: (&str, &str) = ("[verify]\n", "[verify]\ncopies = 1\n");
const SNAPSHOTS: (&str, &str) = ("interval = \"0\"", "interval = \"1\"");

/// An edit that removes the claim `one_machine`, whose violation would end a search first.
const NO_ONE_MACHINE: (&str, &str) = ("bounded_messages one_machine", "bounded_messages");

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
        let path = root().join(config(self.config.unwrap_or("elections")));
        let text = fs::read_to_string(path).expect("the example is there");
        let candidates = listed(self.candidates);
        let bounds = [("term <= 2", candidates.as_str()), ("index <= 0", "index <= 2")];
        let changes = bounds.iter().filter(|_| self.config.is_none()).chain(self.settings);
        let mut text = changes.fold(text, |text, change| replaced(&text, *change));
        if self.config.is_none() {
            text.push_str("[verify.only]\n");
        }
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
        let text = self.edits.iter().fold(text, |text, edit| replaced(&text, *edit));
        let spec = write("raft-server.evml", replaced(&text, (self.right, self.wrong)));
        let ended = verify(&spec, &write("raft.toml", self.configuration()), self.options);
        assert_eq!(ended.status, Some(1), "{}{}", ended.out, ended.err);
        assert!(ended.out.contains(&format!(" {claim}: violated")), "{}", ended.out);
    }
}

/// <https://github.com/andreev-io/little-raft/issues/44>
#[test]
#[ignore = "long"]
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
#[ignore = "long"]
fn a_follower_forgets_its_vote_when_entries_do_not_fit() {
    let mistake = Mistake {
        right: "(s, answer false",
        wrong: "({s with has_voted := false}, answer false",
        candidates: &["s1", "s2", "s1 s3"],
        voters: &["s3", "s1", "s2"],
        ..Mistake::default()
    };
    mistake.violates("election_safety");
}

/// <https://github.com/sile/noraft/pull/22>
#[test]
#[ignore = "long"]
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
#[ignore = "long"]
fn a_leader_commits_an_entry_of_an_earlier_term_by_counting() {
    let mistake = Mistake {
        right: "term_at index s.log = s.term & has_quorum",
        wrong: "has_quorum",
        candidates: &["s1", "s3", "s1", "s3"],
        voters: &["s2"; 4],
        only: &[("append", r"\m. m.term = 3"), ("appended", r"\m. m.peer = s2")],
        ..Mistake::default()
    };
    mistake.violates("leader_completeness");
}

/// <https://github.com/atomix/copycat/issues/265>
#[test]
#[ignore = "long"]
fn a_follower_commits_beyond_the_entries_that_it_was_sent() {
    let mistake = Mistake {
        right: "commit slf (imin m.leader_commit upto)",
        wrong: "commit slf (imin m.leader_commit (last_index (list_accum merge s.log m.entries)))",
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
#[ignore = "long"]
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
#[ignore = "long"]
fn a_follower_keeps_the_entries_after_a_conflict() {
    let mistake = Mistake {
        right: "without (index - 1) (last_index log) log",
        wrong: "without (index - 1) index log",
        candidates: &["s1", "s2"],
        messages: &[REQUEST],
        ..Mistake::default()
    };
    mistake.violates("log_matching");
}

/// <https://github.com/camunda/camunda/issues/6092>
#[test]
#[ignore = "long"]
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
        messages: &[REQUEST],
        settings: &[SNAPSHOTS, HEARTBEATS, ONE_FETCH, ("batch = \"1\"", "batch = \"2\"")],
        ..Mistake::default()
    };
    mistake.violates("leader_completeness");
}

/// <https://github.com/deventlab/d-engine/issues/418>
#[test]
#[ignore = "long"]
fn a_snapshot_has_an_earlier_index_than_its_value() {
    let mistake = Mistake {
        right: "snapshot := s.machine",
        wrong: "snapshot := {s.machine with index := s.log.discarded}",
        candidates: &["s1"],
        messages: &[REQUEST],
        settings: &[SNAPSHOTS, HEARTBEATS, ONE_FETCH],
        ..Mistake::default()
    };
    mistake.violates("same_state");
}

/// <https://github.com/redpanda-data/redpanda/pull/17675>, where members are added, not removed.
#[test]
#[ignore = "long"]
fn a_leader_changes_the_members_before_the_last_change_is_committed() {
    let mistake = Mistake {
        right: " & s.machine.members = members",
        wrong: "",
        candidates: &["s1", "s2"],
        messages: &[["s1", "change", "Leave s2"], ["s1", "change", "Leave s3"]],
        settings: &[("index <= 2", "index <= 3")],
        ..Mistake::default()
    };
    mistake.violates("leader_completeness");
}

/// <https://github.com/atomix/copycat/issues/23>. It takes four members.
#[test]
#[ignore = "long"]
fn a_leader_changes_the_members_before_it_has_committed_in_its_term() {
    let mistake = Mistake {
        right: "s.machine.term = s.term & ",
        wrong: "",
        candidates: &["s1", "s2", "s1"],
        voters: &["s2 s4", "s3 s4", "s4"],
        only: &[
            ("append", r"\m. m.term = 1 & m.prev_index = 0 or m.term = 2"),
            ("appended", r"\m. m.term = 1 & m.peer = s2 or m.term = 2 & m.peer = s3"),
        ],
        messages: &[["s1", "change", "Leave s3"], ["s2", "change", "Leave s1"]],
        settings: &[
            ("[locations]", "[locations]\ns4 = \"127.0.0.1:7704\""),
            ("founders = \"{", "founders = \"{s4; "),
            ("index <= 2", "index <= 3"),
        ],
        ..Mistake::default()
    };
    mistake.violates("leader_completeness");
}

#[test]
#[ignore = "long"]
fn a_candidate_counts_a_pre_vote_as_a_vote() {
    let mistake = Mistake {
        right: "then on_pre_vote slf m.voter s else (s, {})",
        wrong: "then on_pre_vote slf m.voter s else on_vote slf m.voter s",
        candidates: &["s1 s2"],
        settings: &[POLLS],
        ..Mistake::default()
    };
    mistake.violates("election_safety");
}

#[test]
#[ignore = "long"]
fn a_voter_forgets_its_vote_at_its_timeout() {
    let mistake = Mistake {
        right: "Leaderless {| |}}, canvass",
        wrong: "Leaderless {| |}; has_voted := false}, canvass",
        candidates: &["s1 s2", "s3"],
        settings: &[POLLS],
        ..Mistake::default()
    };
    mistake.violates("election_safety");
}

#[test]
#[ignore = "long"]
fn a_learner_votes_before_it_has_caught_up() {
    let mistake = Mistake {
        right: "has_entry round.goal known then",
        wrong: "answers known then",
        config: Some("members"),
        ..Mistake::default()
    };
    mistake.violates("caught_up");
}

#[test]
#[ignore = "long"]
fn an_heir_leads_without_an_election() {
    let mistake = Mistake {
        right: "& may_stand slf s then campaign slf s",
        wrong: "& may_stand slf s then on_vote slf slf \
 {s with role := Candidate (members_of s).voters}",
        config: Some("transfer"),
        ..Mistake::default()
    };
    mistake.violates("election_safety");
}

#[test]
#[ignore = "long"]
fn a_new_leader_accepts_a_proposal_that_its_log_has() {
    let mistake = Mistake {
        right: "list_accum note s.machine.numbers (between s.machine.index (last_index s.log))",
        wrong: "s.machine.numbers",
        config: Some("proposals"),
        ..Mistake::default()
    };
    mistake.violates("applied_once");
}

#[test]
#[ignore = "long"]
fn a_message_is_limited_in_entries_instead_of_bytes() {
    let mistake = Mistake {
        right: "room - size_of (entry_at (index + 1) log)",
        wrong: "room - 1",
        config: Some("proposals"),
        ..Mistake::default()
    };
    mistake.violates("bounded_messages");
}

#[test]
#[ignore = "long"]
fn a_deposed_leader_reads_without_a_majority() {
    let mistake = Mistake {
        right: "is_current basis & ",
        wrong: "",
        config: Some("reads"),
        ..Mistake::default()
    };
    mistake.violates("one_machine");
    Mistake { edits: &[NO_ONE_MACHINE], settings: &[("{client}", "{s1}")], ..mistake }
        .violates("fresh_reads");
}

#[test]
#[ignore = "long"]
fn a_server_reports_its_pending_command_in_place_of_a_withdrawn_one() {
    let mistake = Mistake {
        right: "(machine.count, cmd,",
        wrong: "(machine.count, if origin = slf then map-get cmd number s.pending else cmd,",
        edits: &[NO_ONE_MACHINE],
        config: Some("raft-server-trial"),
        messages: &[["s2", "request", "(1, 2)"], ["s2", "request", "(1, 3)"]],
        ..Mistake::default()
    };
    mistake.violates("same_outputs");
}

#[test]
#[ignore = "long"]
fn a_new_leader_reads_before_it_has_committed_in_its_term() {
    let mistake = Mistake {
        right: "is_Leader s.role & s.machine.term = s.term",
        wrong: "is_Leader s.role",
        config: Some("later-reads"),
        ..Mistake::default()
    };
    // The reader sees that the entry at the leader's commit index is not of the leader's term.
    mistake.violates("uncontradicted");
}

#[test]
#[ignore = "long"]
fn a_follower_reads_before_it_has_the_commits_of_its_leader() {
    let mistake = Mistake {
        right: "basis.index <= s.machine.index & ",
        wrong: "",
        config: Some("later-reads"),
        ..Mistake::default()
    };
    mistake.violates("one_machine");
}

#[test]
#[ignore = "long"]
fn a_leader_counts_its_copy_of_an_entry_that_it_has_not_stored() {
    let mistake = Mistake {
        right: "if index > last_stored s then store_log s else s",
        wrong: "s",
        config: Some("restarts"),
        // The mistake also violates `uncontradicted`, and a search ends at the first violation.
        options: &["--only", "leader_completeness"],
        ..Mistake::default()
    };
    mistake.violates("leader_completeness");
}

#[test]
#[ignore = "long"]
fn a_learner_never_gives_up_its_leader() {
    let mistake = Mistake {
        right: " or map-has slf (members_of s).addresses",
        wrong: "",
        config: Some("joining"),
        options: ELECTS,
        ..Mistake::default()
    };
    mistake.violates("elects");
}
