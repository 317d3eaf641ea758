//! Finding events by what they have in common changes no verdict, and saves work.

use crate::judge::Effort;
use std::collections::BTreeMap;

use evc_runtime::rng::Rng;
use evc_runtime::trace::{SendRecord, Summary, Trace};
use evc_runtime::{Header, Loc, Value};

use super::kit::{int, receipt, reference, trace};
use crate::{Claim, EventId, Receipt, Run, Verdict};

/// Classes with one value, with several, with none now and then, and one that can fault.
const CLASSES: &str = "specification random
    input pair : Int * Int
    input num : Int
    input choice : Int + Int * Int
    input dare : Int
    output told : Int
    parameter client : Loc
    class Latest = State (\\slf. 0, \\slf. \\n. \\s. n, num'base) ;;
    class Both = (\\slf. \\(i, n). {(i, n); (n, i)}) o (pair'base) ;;
    class Risky = (\\slf. \\n. {6 / n}) o (dare'base) ;;
    class Sum k = (\\slf. \\n. {n + k}) o (num'base) ;;
    ";

/// Writes propositions.
struct Writer {
    rng: Rng,
    events: Vec<String>,
    numbers: Vec<String>,
}

impl Writer {
    fn pick<'a>(&mut self, all: &[&'a str]) -> &'a str {
        all[self.rng.below(all.len() as u64) as usize]
    }

    fn event(&mut self) -> String {
        self.events[self.rng.below(self.events.len() as u64) as usize].clone()
    }

    fn number(&mut self) -> String {
        match self.rng.below(12) {
            0 => self.rng.below(3).to_string(),
            1 => format!("({} + 1)", self.numbers[0]),
            _ => self.numbers[self.rng.below(self.numbers.len() as u64) as usize].clone(),
        }
    }

    fn observation(&mut self, event: &str) -> String {
        let x = self.number();
        let y = self.number();
        let seen = match self.rng.below(16) {
            0..5 => format!("pair'base observes ({x}, {y})"),
            5..8 => format!("Both observes ({x}, {y})"),
            8..10 => format!("num'base observes {x}"),
            10 => format!("Latest observes {x}"),
            11 => format!("choice'base observes (inl {x})"),
            12 => format!("choice'base observes (inr ({x}, {y}))"),
            13 => format!("told'base observes {x}"),
            14 => format!("(Sum {y}) observes {x}"),
            _ => format!("Risky observes {x}"),
        };
        format!("({seen} @ {event})")
    }

    fn comparison(&mut self) -> String {
        let d = self.event();
        let e = self.event();
        let x = self.number();
        let y = self.number();
        match self.rng.below(9) {
            0 | 1 => format!("({d} = {e})"),
            2 => format!("({d} before {e})"),
            3 => format!("({d} l-before {e})"),
            4 => format!("(location {d} = location {e})"),
            5 | 6 => format!("({x} = {y})"),
            7 => format!("({x} <= {y})"),
            _ => format!("({x} / {y} < 2)"),
        }
    }

    fn proposition(&mut self, depth: u64) -> String {
        match self.rng.below(if depth == 0 { 5 } else { 11 }) {
            0..3 => self.comparison(),
            3 | 4 => {
                let event = self.event();
                self.observation(&event)
            }
            5 => format!("(not (true /\\ {}))", self.proposition(depth - 1)),
            6..9 => {
                let connective = self.pick(&["/\\", "\\/", "=>", "<=>"]);
                let a = self.proposition(depth - 1);
                let b = self.proposition(depth - 1);
                format!("({a} {connective} {b})")
            }
            _ => {
                let quantifier = self.pick(&["forall", "exists"]);
                let event = format!("d{depth}");
                let number = format!("k{depth}");
                self.events.push(event.clone());
                self.numbers.push(number.clone());
                let seen = self.observation(&event);
                let inner = self.proposition(depth - 1);
                self.events.pop();
                self.numbers.pop();
                let connective = self.pick(&["/\\", "=>"]);
                format!(
                    "({quantifier} {event} : Event. {quantifier} {number} : Int. \
                     {seen} {connective} {inner})"
                )
            }
        }
    }

    /// A claim about two events or three.
    fn claim(&mut self) -> String {
        let count = 2 + self.rng.below(4) as usize / 3;
        self.events = (1..=count).map(|at| format!("e{at}")).collect();
        self.numbers = ["i", "n", "m"].map(String::from).into();
        let mut parts: Vec<String> = Vec::new();
        for event in self.events.clone() {
            parts.push(self.observation(&event));
            if self.rng.below(3) == 0 {
                parts.push(self.comparison());
            }
        }
        if self.rng.below(4) == 0 {
            let last = parts.len() - 1;
            parts.swap(0, last);
        }
        let parts = parts.join(" /\\ ");
        let events = self.events.join(" ");
        let conclusion = self.proposition(2);
        match self.rng.below(5) {
            0 => format!("exists {events} : Event. exists i n m : Int. {parts} /\\ {conclusion}"),
            1 => format!(
                "forall i : Int. forall {events} : Event. forall n m : Int. {parts} => {conclusion}"
            ),
            _ => format!("forall {events} : Event. forall i n m : Int. {parts} => {conclusion}"),
        }
    }

    /// What the body of a property says of some variables.
    fn body(&mut self, variables: &[&str], depth: u64) -> String {
        if depth > 0 && self.rng.below(3) > 0 {
            let a = self.body(variables, depth - 1);
            let b = self.body(variables, depth - 1);
            return match self.rng.below(5) {
                0 => format!("(not (true /\\ {a}))"),
                1 | 2 => format!("({a} /\\ {b})"),
                3 => format!("({a} \\/ {b})"),
                _ => format!("({a} => {b})"),
            };
        }
        let mut term = || match (self.rng.below(8), self.pick(variables)) {
            (0, _) => self.rng.below(3).to_string(),
            (1, variable) => format!("({variable} + 1)"),
            (2, variable) => format!("(6 / {variable})"),
            (_, variable) => variable.to_owned(),
        };
        let a = term();
        let b = term();
        let comparison = format!("({a} {} {b})", self.pick(&["<", "<=", "=", "<>", ">=", ">"]));
        if self.rng.below(6) == 0 { format!("(!{comparison})") } else { comparison }
    }

    /// A property that speaks of two events.
    fn property(&mut self, at: usize) -> String {
        let (head, variables): (_, &[&str]) = match self.rng.below(6) {
            0 | 1 => ("ordering p{} on (i, n) then (k, m) in pair'base", &["i", "n", "k", "m"]),
            2 => ("consistency p{} on n and m in num'base", &["n", "m"]),
            3 => ("ordering p{} on n then m in Latest", &["n", "m"]),
            4 => ("progress p{} on n then m in Latest with num'base", &["n", "m"]),
            _ => ("memory p{} on n then m in Latest with k in num'base", &["n", "m", "k"]),
        };
        let head = head.replace("{}", &at.to_string());
        format!("{head} == {} ;;\n", self.body(variables, 2))
    }

    /// A run of some messages, a few of which have causes, and of outputs, a few with delays.
    fn run(&mut self) -> Run {
        let mut receipts = Vec::new();
        for at in 0..3 + self.rng.below(6) {
            let mut small = || int(self.rng.below(3) as i64);
            let x = small();
            let y = small();
            let (header, body) = match self.rng.below(10) {
                0..5 => ("pair", Value::tuple([x, y])),
                5..7 => ("num", x),
                7 => ("choice", Value::Inl(x.into())),
                8 => ("choice", Value::Inr(Value::tuple([x, y]).into())),
                _ => ("dare", x),
            };
            let cause = (at > 0 && self.rng.below(3) == 0).then(|| EventId(self.rng.below(at)));
            let loc = self.pick(&["a", "b"]);
            receipts.push(Receipt { cause, ..receipt(loc, header, body) });
        }
        let trace = trace(receipts);
        let mut records = trace.records().to_vec();
        for record in &mut records {
            if self.rng.below(4) == 0 {
                record.sends.push(SendRecord {
                    to: Loc::new("client"),
                    header: Header::new(["told"]),
                    value: int(self.rng.below(3) as i64),
                    signed: false,
                    delay_ms: self.rng.below(4) / 3,
                    external: true,
                    unknown: false,
                });
            }
        }
        Run::of(&Trace::new(records, Summary::default())).unwrap()
    }
}

#[test]
fn verdicts_are_those_of_trying_all_events() {
    let mut kinds = BTreeMap::new();
    for seed in 0..SEEDS {
        let rng = Rng::new(seed);
        let mut writer = Writer { rng, events: Vec::new(), numbers: Vec::new() };
        let texts: Vec<String> = (0..60).map(|_| writer.claim()).collect();
        let definitions =
            (0..).zip(&texts).map(|(at, text)| format!("let claim{at} = {text} ;;\n"));
        let definitions: String = definitions.collect();
        let properties: Vec<String> = (0..30).map(|at| writer.property(at)).collect();
        let text = format!("{CLASSES}{definitions}{}main Null", properties.concat());
        let reference = reference(&text, vec![Value::Loc(Loc::new("client"))]);
        let names = (0..texts.len()).map(|at| format!("claim{at}"));
        let claims = names.map(|name| reference.claim(&name).unwrap());
        let claims: Vec<Claim> = claims.chain(reference.claims()).collect();
        let texts = [texts, properties].concat();
        for _ in 0..6 {
            let run = writer.run();
            let quick = reference
                .judge_with_effort(&run, &claims, Effort { work_max: u64::MAX, tries_all: false })
                .verdicts;
            let thorough = reference
                .judge_with_effort(&run, &claims, Effort { work_max: u64::MAX, tries_all: true })
                .verdicts;
            for ((text, quick), thorough) in texts.iter().zip(&quick).zip(&thorough) {
                assert_eq!(quick, thorough, "seed {seed}: {text}\n{run:#?}");
                let kind = match quick {
                    Verdict::Held(samples) if samples.is_empty() => "held",
                    Verdict::Held(_) => "held for a sample",
                    Verdict::Violated(_) => "violated",
                    Verdict::Vacuous(_) => "vacuous",
                    Verdict::NotEvaluated(_) => "not evaluated",
                };
                *kinds.entry(kind).or_insert(0) += 1;
            }
        }
    }
    assert!(kinds.len() == 5 && kinds.values().all(|count| *count > 20), "{kinds:?}");
}

/// How many specifications are tried.
const SEEDS: u64 = 12;

/// The work for a claim about two events grows with the events, not with their pairs.
#[test]
fn work_grows_with_the_events() {
    let claims = [
        "forall e1 e2 : Event. forall i n m : Int. pair'base observes (i, n) @ e1 /\\
           pair'base observes (i, m) @ e2 /\\ location e1 = location e2 => e1 = e2",
        "forall e1 e2 : Event. forall v w : Int.
           num'base observes v @ e1 /\\ num'base observes w @ e2 => v = w",
        "forall e : Event. forall i n : Int. pair'base observes (i, n) @ e =>
           (exists d : Event. (d before e) /\\ dare'base observes i @ d)",
        "forall e1 e2 : Event. forall i n k m : Int. pair'base observes (i, n) @ e1 /\\
           pair'base observes (k, m) @ e2 /\\ (e1 before e2) => i < k",
        "forall e1 e2 : Event. forall v i n : Int. dare'base observes v @ e1 =>
           pair'base observes (i, n) @ e2 => (e2 l-before e1) => i < v",
    ];
    let properties = "ordering rises on (i, n) then (k, m) in pair'base == i < k /\\ n = m ;;
        ordering apart on n then m in dare'base == !(m = n) ;;
        memory late on (i, n) then (k, m) in Both with (v, w) in pair'base == k + m > v ;;\n";
    let definitions = (0..).zip(claims).map(|(at, text)| format!("let claim{at} = {text} ;;\n"));
    let definitions: String = definitions.collect();
    let text = format!("{CLASSES}{definitions}{properties}main Null");
    let reference = reference(&text, vec![Value::Loc(Loc::new("client"))]);
    let claims = (0..claims.len()).map(|at| reference.claim(&format!("claim{at}")).unwrap());
    let claims: Vec<Claim> = claims.chain(reference.claims()).collect();
    for rounds in [200, 400] {
        let round = |at: u64| {
            let pair = Value::tuple([int(at as i64), int(0)]);
            let cause = Some(EventId(3 * at));
            [
                receipt("a", "dare", int(at as i64)),
                Receipt { cause, ..receipt("b", "pair", pair) },
                receipt("b", "num", int(7)),
            ]
        };
        let run = Run::of(&trace((0..rounds).flat_map(round).collect())).unwrap();
        let verdicts = |tries_all| {
            let verdicts = reference
                .judge_with_effort(&run, &claims, Effort { work_max: 300 * rounds, tries_all })
                .verdicts;
            verdicts.iter().map(|verdict| format!("{verdict}\n")).collect::<String>()
        };
        let expected = [
            "held\n".repeat(4),
            // The events are never at one location.
            "vacuous: it applies to no event of this run\n".to_owned(),
            "held\n".repeat(claims.len() - 5),
        ];
        assert_eq!(verdicts(false), expected.concat());
        let spent =
            "not evaluated: checking it on a run of this length takes more work than evc allows\n";
        assert_eq!(verdicts(true), spent.repeat(claims.len()));
    }
}
