//! The command `lie` of `evc sim --interactive`.

use std::collections::BTreeSet;
use std::fs;

use evc_runtime::rng::Rng;
use expect_test::expect;

use crate::command::{Ended, evc_reading, file, folder, path, run};

/// A node signs a number for another one when it is asked to. It signs each vote for the witness.
const WITNESS: &str = "specification witness
import sign
import type Digest Signed
parameter nodes : Loc Bag
parameter witness : Loc
input ask : Loc * Int
input vote_of_client : Int Signed
internal vote : Int Signed
internal seen : Int Signed Signed
internal hint : Digest
internal order : Int
action rest : Unit
output obey : Int
class Vote = (\\slf. \\(to, n). {vote'send to (sign slf n)}) o ask'base ;;
class See = (\\slf. \\one. {seen'send witness (sign slf one)}) o vote'base ;;
class Obey = (\\slf. \\n. {obey'send witness n}) o order'verify ;;
main (Vote || See || Obey) @ nodes
";

/// The first messages, in the order of their numbers: who signs which number for whom.
const ASKED: [(&str, u64, &str); 5] =
    [("a", 0, "c"), ("a", 1, "b"), ("a", 2, "d"), ("b", 0, "a"), ("b", 1, "c")];

/// Writes the specification, and a configuration in which a client sends `d` a signed 2.
fn files(name: &str) -> [String; 3] {
    let mut config = "boot = false\n[locations]\n".to_owned();
    for (place, port) in ["a", "b", "c", "d", "client"].into_iter().zip(7001..) {
        config += &format!("{place} = '127.0.0.1:{port}'\n");
    }
    config += "[groups]\nexternal = ['client']\n[parameters]\n";
    config += "nodes = '{a; b; c; d}'\nwitness = 'c'\n";
    for (node, number, to) in ASKED {
        config += &format!("[[messages]]\nto = '{node}'\nheader = 'ask'\n");
        config += &format!("value = '({to}, {number})'\n");
    }
    config += "[[messages]]\nto = 'd'\nheader = 'vote_of_client'\nvalue = 'signed client 2'\n";
    let folder = folder(name);
    let spec = file(&folder, "witness.evml", WITNESS);
    [spec, file(&folder, "witness.toml", &config), path(&folder, "run.jsonl")]
}

fn played(spec: &str, config: &str, options: &[&str], lines: &str) -> String {
    let arguments = [&["sim", spec, "--config", config, "--interactive"], options].concat();
    let Ended { status, out, err } = evc_reading(lines.as_bytes(), &arguments);
    assert_eq!(status, Some(0), "{out}{err}");
    out
}

#[test]
fn a_liar_sends_what_the_user_writes() {
    let [spec, config, trace] = files("lies by hand");
    let lines = "lie c b witness vote: signed a 0
deliver 0
lie c b witness vote: signed a 0
lie d a witness seen: signed d (signed client 2)
lie d a witness hint: digest (signed b 9)
lie c a witness order: 1
lie --sign c a witness order: 2
lie a b witness order: 1
lie c d witness order: 1
lie c a witness votes: 1
lie c a witness rest: ()
lie c a witness order: 1 + nine
lie c a witness order: true
undo 6
lie c b witness vote: signed a 0
";
    let out = played(&spec, &config, &["--byzantine", "c,d"], lines);
    expect![[r#"
        step 0 at 0 ms; messages in flight: 5
        `help` lists the commands
        no Byzantine node has received `signed a 0`, and none can forge a signature: first take a step that sends this value to a Byzantine node
        step 0: a receives 0: ask (c, 0)
          outputs to c: witness vote signed a 0
        step 1: b receives 5 (sent by Byzantine c): witness vote signed a 0
          outputs to c: witness seen signed b (signed a 0)
        step 2: a receives 6 (sent by Byzantine d): witness seen signed d (signed client 2)
        step 3: a receives 7 (sent by Byzantine d): witness hint digest 4b89ec3533db73077943db65a3bc2c387fe9623a49db7fe41cf36bc145babb5f
        step 4: a receives 8 (sent by Byzantine c): witness order 1
        step 5: a receives 9 (sent by Byzantine c): witness order 2
          outputs to c: obey 2
        `a` is not Byzantine: `--byzantine` names only `c`, `d`
        there is no honest node `d`: the honest nodes are `a`, `b`
        no message has the header `witness votes`: did you mean `witness vote`?
        `witness rest` is an action, which cannot be sent: `act` lets a node take it
        column 5 of the body: unknown name `nine`
        the body of ``witness order`` is not of type Int
        step 0 at 0 ms; messages in flight: 5
        no Byzantine node has received `signed a 0`, and none can forge a signature: first take a step that sends this value to a Byzantine node
        0 events, 0 outputs, 5 messages pending, 0 run-time errors
    "#]].assert_eq(&out);
    assert_eq!(
        played(&spec, &config, &["--byzantine", "c,d", "--engine", "reference"], lines),
        out
    );

    let honest = played(&spec, &config, &[], "lie c b witness order: 1\n");
    assert!(
        honest.contains("no node is Byzantine: start the run with `--byzantine c`"),
        "{honest}"
    );

    // A trace names its liars, so they can go on after it.
    played(&spec, &config, &["--byzantine", "c", "--trace", &trace], "deliver 0\n");
    let more = "run 1\nlie c b witness vote: signed a 0\n";
    let continued = played(&spec, &config, &["--replay", &trace], more);
    assert!(continued.contains("(sent by Byzantine c): witness vote signed a 0"), "{continued}");
}

/// A number with its signers, the outermost first.
type Chain = (Vec<&'static str>, u64);

/// The model of a run: the first messages that were delivered, and the values that liars have.
#[derive(Clone)]
struct Model {
    delivered: BTreeSet<usize>,
    known: BTreeSet<Chain>,
}

impl Model {
    fn receive(&mut self, signers: &[&'static str], number: u64) {
        if let [_, inner @ ..] = signers {
            self.known.insert((signers.to_vec(), number));
            self.receive(inner, number);
        }
    }

    fn can_make(&self, signers: &[&'static str], number: u64) -> bool {
        match signers {
            [] => true,
            ["c" | "d", inner @ ..] => self.can_make(inner, number),
            _ => self.known.contains(&(signers.to_vec(), number)),
        }
    }
}

fn any<T: Copy>(rng: &mut Rng, all: &[T]) -> T {
    *all.get(rng.below(all.len() as u64) as usize).expect("the number is below the length")
}

/// Random commands, and for each lie among them whether the model allows it.
fn drawn(rng: &mut Rng) -> (String, Vec<bool>) {
    let mut now = Model { delivered: BTreeSet::new(), known: BTreeSet::new() };
    now.receive(&["client"], 2);
    let mut past = Vec::new();
    let mut lines = String::new();
    let mut allowed = Vec::new();
    let asked: Vec<_> = ASKED.into_iter().enumerate().collect();
    for _ in 0..300 {
        match rng.below(12) {
            0 | 1 => {
                lines += "undo\n";
                now = past.pop().unwrap_or(now);
            }
            2 => {
                let (message, (node, number, to)) = any(rng, &asked);
                lines += &format!("deliver {message}\n");
                if !now.delivered.contains(&message) {
                    past.push(now.clone());
                    now.delivered.insert(message);
                    if ["c", "d"].contains(&to) {
                        now.receive(&[node], number);
                    }
                }
            }
            _ => {
                let depth = 1 + rng.below(2);
                let signers: Vec<_> =
                    (0..depth).map(|_| any(rng, &["a", "b", "c", "d", "client"])).collect();
                let number = rng.below(3);
                let sign = |inner, signer| format!("signed {signer} ({inner})");
                let body = signers.iter().rev().fold(number.to_string(), sign);
                let option = any(rng, &["", "--sign "]);
                let liar = any(rng, &["c", "d"]);
                let to = any(rng, &["a", "b"]);
                let header = if depth == 1 { "vote" } else { "seen" };
                lines += &format!("lie {option}{liar} {to} witness {header}: {body}\n");
                let is_allowed = now.can_make(&signers, number);
                allowed.push(is_allowed);
                if is_allowed {
                    past.push(now.clone());
                    if let [signer] = signers[..] {
                        now.receive(&[to, signer], number);
                    }
                }
            }
        }
    }
    (lines, allowed)
}

#[test]
#[ignore = "slow"]
fn liars_use_exactly_the_signatures_that_they_have_and_the_run_can_be_replayed() {
    let [spec, config, trace] = files("any lies");
    for seed in 0..10 {
        let (lines, allowed) = drawn(&mut Rng::new(seed));
        assert!(allowed.contains(&true) && allowed.contains(&false), "seed {seed}");
        let out = played(&spec, &config, &["--byzantine", "c,d"], &format!("{lines}save {trace}"));
        let answers =
            out.lines().filter(|it| it.contains("(sent by Byzantine ") || it.contains("forge"));
        let told: Vec<_> = answers.map(|answer| answer.starts_with("step ")).collect();
        assert_eq!(told, allowed, "seed {seed}:\n{lines}{out}");
        let options = ["--replay", &trace, "--json", "--engine", "all"];
        let again = run(&[&["sim", &spec, "--config", &config], &options[..]].concat());
        let saved = fs::read_to_string(&trace).expect("the trace is saved");
        assert_eq!(again.out, saved, "seed {seed}: {}", again.err);
    }
}
