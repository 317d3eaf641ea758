//! PBFT with mistakes that its literature warns of: the invariants of its proof find each.

use std::fs;
use std::path::Path;
use std::thread;

use expect_test::expect;
use serde_json::{Value, json};

use crate::command::{folder, root, run};

/// A mistake in the protocol.
struct Mistake {
    what: &'static str,
    right: &'static str,
    wrong: &'static str,
    /// The configuration in which it is found.
    config: &'static str,
}

/// One request, and a change of the view after it.
const CHANGE: &str = "correctness-change.toml";

/// Two clients, and a checkpoint after each batch.
const CLIENTS: &str = "correctness-clients.toml";

static MISTAKES: [Mistake; 10] = [
    Mistake {
        what: "2f replicas are a quorum",
        right: "let quorum = 2 * faults + 1 ;;",
        wrong: "let quorum = 2 * faults ;;",
        config: CHANGE,
    },
    Mistake {
        what: "a new view drops what was prepared",
        right: "of it . _ => it.batch",
        wrong: "of it . _ => []",
        config: CHANGE,
    },
    Mistake {
        what: "a new view begins one number too late",
        right: "(from-upto (stable + 1) (last + 1))",
        wrong: "(from-upto (stable + 2) (last + 1))",
        config: CHANGE,
    },
    Mistake {
        what: "a view change does not tell what was prepared",
        right: "in s.slots, it in slot.prepared}",
        wrong: "in s.slots, it in slot.prepared, false}",
        config: CHANGE,
    },
    Mistake {
        what: "a view change comes without its proof",
        right: "votes := {| q | q in those |}",
        wrong: "votes := {| |}",
        config: CHANGE,
    },
    Mistake {
        what: "a replica commits what only itself has prepared",
        right: "in if length those < quorum then (s, {})\n",
        wrong: "in if length those < 1 then (s, {})\n",
        config: CHANGE,
    },
    Mistake {
        what: "a request counts again with the same timestamp",
        right: "m.time <= last",
        wrong: "m.time < last",
        config: CHANGE,
    },
    Mistake {
        what: "a checkpoint is taken too early",
        right: "{number := s.service.last; digest",
        wrong: "{number := s.service.last + interval; digest",
        config: CLIENTS,
    },
    Mistake {
        what: "a checkpoint leaves out the last replies",
        right: "digest := digest s.service}",
        wrong: "digest := digest s.service.value}",
        config: CLIENTS,
    },
    Mistake {
        what: "a replica forgets what others do not have yet",
        right: "s.stable or set-size those < quorum",
        wrong: "s.stable or set-size those < 1",
        config: CLIENTS,
    },
];

impl Mistake {
    /// Writes a copy of the example that contains the mistake to a new folder. Returns the paths of
    /// what is claimed and of the configuration.
    fn made_in(&self, name: &str) -> [String; 2] {
        let folder = folder(name);
        let example = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/pbft");
        for file in ["pbft.evml", "correctness.evml", "atomic-object.evml", self.config] {
            fs::copy(example.join(file), folder.join(file)).expect("the folder can be written");
        }
        let path = |file: &str| folder.join(file).display().to_string();
        let text = fs::read_to_string(path("pbft.evml")).expect("it was copied");
        assert!(text.contains(self.right), "{}: `{}` is not there", self.what, self.right);
        let text = text.replace(self.right, self.wrong);
        fs::write(path("pbft.evml"), text).expect("the folder can be written");
        [path("correctness.evml"), path(self.config)]
    }

    /// Simulates it. Returns what is violated.
    fn violates(&self, at: usize) -> String {
        let [spec, config] = self.made_in(&format!("pbft-mistake-{at}"));
        // Some mistakes make replicas go on forever.
        let ended = run(&["sim", &spec, "--config", &config, "--steps", "160"]);
        assert_eq!(ended.status, Some(1), "{}: {}{}", self.what, ended.out, ended.err);
        let violated = ended.out.lines().filter_map(|line| line.strip_suffix(": violated"));
        let names = violated.filter_map(|claim| claim.split(' ').next_back());
        names.collect::<Vec<_>>().join(", ")
    }
}

#[test]
#[ignore = "long"]
fn who_believes_one_replica_has_no_atomic_object() {
    let mistake = Mistake {
        what: "a proxy believes one replica",
        right: "(if reads then quorum else faults + 1)",
        wrong: "(if reads then quorum else 1)",
        config: "correctness.toml",
    };
    let [spec, config] = mistake.made_in("pbft-believes-one");
    let ended = run(&["verify", &spec, "--config", &config, "--byzantine", "r4"]);
    assert_eq!(ended.status, Some(1), "{}{}", ended.out, ended.err);
    assert!(ended.out.contains("refines atomic-object: violated"), "{}", ended.out);
    let spec = spec.replace("correctness.evml", "pbft.evml");
    // With a second request, liars know a wrong result.
    let text = fs::read_to_string(root().join("examples/pbft/pbft.toml")).expect("it is there");
    let second = "[[messages]]\nto = 'proxy'\nheader = 'ask'\nvalue = '7'\n";
    fs::write(&config, text + second).expect("the folder can be written");
    let ended =
        run(&["verify", &spec, "--config", &config, "--byzantine", "r4", "--check", "atomic"]);
    assert!(ended.out.contains("proposition atomic: violated"), "{}{}", ended.out, ended.err);
}

#[test]
#[ignore = "long"]
fn mistakes_violate_the_invariants_of_the_proof() {
    let found = thread::scope(|scope| {
        let search = |(at, mistake): (usize, &'static Mistake)| {
            (mistake.what, scope.spawn(move || mistake.violates(at)))
        };
        let searches: Vec<_> = MISTAKES.iter().enumerate().map(search).collect();
        let ended = searches.into_iter().map(|(what, search)| {
            let violated = search.join().unwrap_or_else(|_| panic!("{what}: it is not found"));
            format!("{what}: {violated}\n")
        });
        ended.collect::<String>()
    });
    expect![[r#"
        2f replicas are a quorum: invariant-4-2-5, invariant-4-2-6
        a new view drops what was prepared: invariant-4-8-2, invariant-4-9, invariant-4-10, invariant-4-12
        a new view begins one number too late: invariant-4-8-2
        a view change does not tell what was prepared: invariant-4-8-1
        a view change comes without its proof: invariant-4-2-6
        a replica commits what only itself has prepared: invariant-4-2-6
        a request counts again with the same timestamp: invariant-5-3-1, pbft_right_replies
        a checkpoint is taken too early: invariant-5-3-2
        a checkpoint leaves out the last replies: invariant-5-3-2
        a replica forgets what others do not have yet: invariant-4-2-6
    "#]]
    .assert_eq(&found);
}

#[test]
#[ignore = "long"]
fn one_more_liar_than_tolerated_breaks_the_agreement() {
    let example = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/pbft");
    let path = |file: &str| example.join(file).display().to_string();
    let with = |liars| {
        let spec = path("pbft.evml");
        let config = path("pbft.toml");
        let ended = run(&["sim", &spec, "--config", &config, "--byzantine", liars, "--runs", "20"]);
        (ended.status, ended.out.contains("guarantee agreement: violated"))
    };
    assert_eq!(with("r1"), (Some(0), false));
    assert_eq!(with("r1,r4"), (Some(1), true));
}

/// The primary of the first view does not answer, so the proxy asks all after its `patience`, and
/// they pass the request on.
#[test]
#[ignore = "long"]
fn a_proxy_asks_the_primary_and_then_all() {
    let example = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/pbft");
    let path = |file: &str| example.join(file).display().to_string();
    let spec = path("pbft.evml");
    let config = path("pbft-lossy.toml");
    let ended = run(&[
        "sim",
        &spec,
        "--config",
        &config,
        "--crash-at",
        "r1@1",
        "--duration",
        "600",
        "--json",
    ]);
    let events = ended.out.lines().map(|line| {
        let event: Value = serde_json::from_str(line).expect("it is JSON");
        let sends = event["sends"].as_array().into_iter().flatten();
        let requests = sends.filter(|send| send["header"] == json!(["pbft", "request"]));
        let told = |send: &Value| format!("{} {} {}\n", event["time"], send["to"], send["value"]);
        requests.map(told).collect::<String>()
    });
    expect![[r#"
        0 "r1" {"content":{"time":1,"wish":5},"signer":"proxy"}
        0 "r1" {"content":{"time":2,"wish":7},"signer":"proxy"}
        500 "r1" {"content":{"time":2,"wish":7},"signer":"proxy"}
        500 "r2" {"content":{"time":2,"wish":7},"signer":"proxy"}
        500 "r3" {"content":{"time":2,"wish":7},"signer":"proxy"}
        500 "r4" {"content":{"time":2,"wish":7},"signer":"proxy"}
        509 "r1" {"content":{"time":2,"wish":7},"signer":"proxy"}
        515 "r1" {"content":{"time":2,"wish":7},"signer":"proxy"}
        520 "r1" {"content":{"time":2,"wish":7},"signer":"proxy"}
    "#]]
    .assert_eq(&events.collect::<String>());
}
