//! Claims and environments in which a search could miss a violation, or promise too much.

use std::fs;
use std::path::PathBuf;

use expect_test::expect;

use crate::command::{folder, run};

/// Two nodes and two clients.
const PLACES: [&str; 4] = ["a", "b", "ann", "bob"];

/// A specification with a configuration.
struct Protocol {
    folder: PathBuf,
    /// The verdicts so far.
    said: String,
}

impl Protocol {
    /// A protocol with that text, and first messages such as `a put 1`.
    fn new(name: &str, text: &str, messages: &[&str]) -> Self {
        let mut spec = "specification t\n".to_owned();
        let mut locations = "boot = false\n[locations]\n".to_owned();
        let mut config = "[groups]\nexternal = [\"ann\", \"bob\"]\n[parameters]\n".to_owned();
        for (place, port) in PLACES.iter().zip(7001..) {
            spec.push_str(&format!("parameter {place} : Loc\n"));
            locations.push_str(&format!("{place} = \"127.0.0.1:{port}\"\n"));
            config.push_str(&format!("{place} = \"{place}\"\n"));
        }
        for message in messages {
            let [to, header, value] = message.splitn(3, ' ').collect::<Vec<_>>()[..] else {
                panic!("`{message}` has three parts");
            };
            let fields = format!("to = \"{to}\"\nheader = \"{header}\"\nvalue = \"{value}\"");
            config.push_str(&format!("[[messages]]\n{fields}\n"));
        }
        let folder = folder(&format!("soundness-{name}"));
        fs::write(folder.join("t.evml"), spec + text).expect("the folder can be written");
        fs::write(folder.join("t.toml"), locations + &config).expect("the folder can be written");
        Self { folder, said: String::new() }
    }

    /// The exit status, the verdicts and the last line of `evc verify` with these options.
    fn verify(&self, options: &str) -> (Option<i32>, Vec<String>, String) {
        let [spec, config] =
            ["t.evml", "t.toml"].map(|name| self.folder.join(name).display().to_string());
        let command = ["verify", &spec, "--config", &config, "--max-states", "2000"];
        let ended = run(&command.into_iter().chain(options.split_whitespace()).collect::<Vec<_>>());
        let last = ended.out.lines().last().unwrap_or_else(|| panic!("{}", ended.err));
        let kinds = ["let", "invariant", "consistency", "progress", "convergence", "refines"];
        let is_verdict = |line: &&str| kinds.iter().any(|kind| line.starts_with(kind));
        let verdicts = ended.out.lines().filter(is_verdict).map(str::to_owned).collect();
        (ended.status, verdicts, last.to_owned())
    }

    /// Adds the verdicts on some propositions, each alone. They must not depend on reductions.
    fn check(mut self, names: &str, options: &str) -> Self {
        for name in names.split_whitespace() {
            let (status, verdicts, _) = self.verify(&format!("--check {name} {options}"));
            let plain = self.verify(&format!("--check {name} {options} --plain"));
            assert_eq!((status, &verdicts), (plain.0, &plain.1), "with and without reductions");
            verdicts.iter().for_each(|verdict| self.said.push_str(&format!("{verdict}\n")));
        }
        self
    }

    /// Adds the options, the verdicts and the last line.
    fn with(mut self, options: &str) -> Self {
        let (status, verdicts, last) = self.verify(options);
        self.said.push_str(format!("[{options}] {}", verdicts.join("; ")).trim_end());
        self.said.push_str(&format!("\n  {} {last}\n", status.expect("it has ended")));
        self
    }
}

#[test]
fn helpers_and_expressions_are_seen_through() {
    let text = r"input put : Int
        class Put = put'base ;;
        let earlier v e = exists f : Event. f before e /\ Put observes v @ f ;;
        let fresh = forall e : Event. forall v : Int. Put observes v @ e => not (earlier v e) ;;
        let small_fresh = forall e : Event. forall v : Int.
          Put observes v @ e /\ v < 2 => not (earlier v e) ;;
        let alone e = forall f : Event. f = e ;;
        let by_if = forall e : Event. forall n : Int.
          Put observes n @ e => (if n > 1 then alone e else alone e \/ true) ;;
        let by_let = forall e : Event. let same = e in forall f : Event. f = same ;;
        let by_where = forall e : Event. ((alone same) where same = e) ;;
        let by_lambda = forall e : Event. (\claim. claim e) alone ;;
        let by_case = forall e : Event. forall n : Int. Put observes n @ e =>
          (case (if n = 1 then inl 1 else inr 2) of inl m => not (earlier m e) of inr m => alone e) ;;
        let unused = forall c d e f : Event. forall n : Int. Put observes n @ e => n < 3 ;;
        let seen v = exists e : Event. Put observes v @ e ;;
        let two = seen 2 ;;
        let three = seen 3 ;;
        main Null @ {a}";
    let protocol = Protocol::new("helpers", text, &["a put 1", "a put 2", "a put 2"]);
    let protocol =
        protocol.check("fresh small_fresh by_if by_let by_where by_lambda by_case unused", "");
    expect![[r#"
        let fresh: violated
        let small_fresh: held
        let by_if: violated
        let by_let: violated
        let by_where: violated
        let by_lambda: violated
        let by_case: violated
        let unused: held
        [--reach two]
          0 reached
        [--reach three]
          1 unreachable: no run reaches `three`, with messages delayed or lost
    "#]]
    .assert_eq(&protocol.with("--reach two").with("--reach three").said);
}

#[test]
fn a_value_can_be_chosen_before_the_events() {
    let text = r"input elect : Loc
        input decide : Int
        input flip : Bool
        class Twice = State (\slf. 14, \slf. \n. \s. 2 * n, decide'base) ;;
        let leader = exists l : Loc. forall e : Event. forall m : Loc.
          elect'base observes m @ e => m = l ;;
        let agreed = exists v : Int. forall e : Event. forall w : Int.
          decide'base observes w @ e => w = v ;;
        let state = exists v : Int. forall e : Event. forall w : Int.
          Twice observes w @ e => w = v ;;
        let not_both = not (forall v : Bool. exists e : Event. flip'base observes v @ e) ;;
        let one_missing = exists v : Bool. forall e : Event. not (flip'base observes v @ e) ;;
        main Null @ {a; b}";
    let names = "leader agreed state not_both one_missing";
    let same = ["a elect a", "b elect a", "a decide 7", "b decide 7", "a flip true"];
    expect![[r#"
        let leader: held
        let agreed: held
        let state: held
        let not_both: held
        let one_missing: held
    "#]]
    .assert_eq(&Protocol::new("same", text, &same).check(names, "").said);
    let split =
        ["a elect a", "b elect b", "a decide 7", "b decide 8", "a flip true", "b flip false"];
    expect![[r#"
        let leader: violated
        let agreed: violated
        let state: violated
        let not_both: violated
        let one_missing: violated
    "#]]
    .assert_eq(&Protocol::new("split", text, &split).check(names, "").said);
}

#[test]
fn before_is_the_causal_order() {
    let text = r"input ask : Unit
        input begin : Unit
        internal pass : Unit
        internal ring : Unit
        output first : Unit
        output second : Unit
        output third : Unit
        class Begin = (\slf. \(). {first'send ann (); second'send bob (); third'send ann ();
                                   pass'send b (); ring''send 1000 slf ()}) o begin'base ;;
        let follows A B = forall e : Event. A observes () @ e =>
          exists f : Event. f before e /\ B observes () @ f ;;
        let related A B = forall e f : Event. A observes () @ e /\ B observes () @ f =>
          e before f \/ f before e ;;
        let concurrent = related ask'base begin'base ;;
        let passed = related pass'base begin'base ;;
        let at_one_node = related pass'base ask'base ;;
        let to_one_client = follows third'base first'base ;;
        let reversed = follows first'base third'base ;;
        let to_two_clients = follows second'base first'base ;;
        let from_a_client = follows pass'base first'base ;;
        let only_later = follows ring'base ask'base ;;
        let caused = follows ring'base begin'base ;;
        main Begin @ {a} || Null @ {b}";
    let protocol = Protocol::new("before", text, &["a begin ()", "b ask ()"])
        .check("concurrent passed at_one_node", "")
        .check("to_one_client reversed to_two_clients from_a_client", "")
        .check("only_later caused", "--delays timed");
    expect![[r#"
        let concurrent: violated
        let passed: held
        let at_one_node: held
        let to_one_client: held
        let reversed: violated
        let to_two_clients: violated
        let from_a_client: violated
        let only_later: violated
        let caused: held
    "#]]
    .assert_eq(&protocol.said);
}

#[test]
fn assumptions_and_bodies_can_speak_of_other_events() {
    let said = |name, claims: &str| {
        let text = format!(
            r"input go : Unit
            input put : Int
            class Value = State (\slf. 0, \slf. \n. \v. n, put'base) ;;
            {claims}
            main Null @ {{a}}"
        );
        Protocol::new(name, &text, &["a go ()", "a put 2", "a put 1"]).with("").said
    };
    let started = r"let started = exists e : Event. go'base observes () @ e ;; assume started
        invariant big on n in put'base == n > 1 ;;";
    let never = r"let never = exists e : Event. put'base observes 3 @ e ;; assume never
        invariant big on n in put'base == n > 1 ;;";
    let body = r"invariant same on n in put'base ==
        forall e : Event. forall m : Int. put'base observes m @ e => n = m ;;";
    let own_class = r"progress grows on v then w in Value with new in Value
        and condition (old). new <> old == v < w ;;";
    let all = [("started", started), ("never", never), ("body", body), ("own", own_class)];
    expect![[r#"
        [] invariant big: violated
          1 violated
        [] invariant big: vacuous: the assumption `never` is violated
          3 vacuous: no property applies to any event, in every state, with messages delayed or lost
        [] invariant same: violated
          1 violated
        [] progress grows: violated
          1 violated
    "#]]
    .assert_eq(&all.map(|(name, claims)| said(name, claims)).concat());
}

#[test]
fn what_cannot_be_evaluated_says_why_and_where() {
    let text = r"input put : Int
        let impossible = exists n : Int. n * n = 2 ;;
        let pairs = forall p : Event * Int. put'base observes (snd p) @ (fst p) => snd p > 1 ;;
        let faults = forall e : Event. forall n : Int. put'base observes n @ e => n / 0 = 1 ;;
        letrec chain n e = if n = 0 then e = e /\ true else exists f : Event. chain (n - 1) f ;;
        let long = forall e : Event. chain 2 e ;;
        main Null @ {a}";
    let protocol = Protocol::new("refused", text, &["a put 1", "a put 2"]);
    let protocol = protocol.check("impossible pairs faults long", "").with("--check faults");
    expect![[r#"
        let impossible: not evaluated: t.evml:7:33: it depends on all values of the type `Int`: take the variable from an observation, or bound it on both sides; instead of a final value, compare the values at any two events
        let pairs: not evaluated: t.evml:8:73: it computes an event: bind the event with `exists` or `forall`
        let faults: not evaluated: t.evml:9:83: division by zero
        let long: not evaluated: t.evml:11:38: it computes a proposition about events, with recursion or a fold: write it with `forall` and `exists`
        [--check faults] let faults: not evaluated: t.evml:9:83: division by zero
          3 incomplete: every state was visited, with messages delayed or lost, but some properties were not evaluated
    "#]].assert_eq(&protocol.said);
}

#[test]
fn a_liveness_property_can_need_several_events() {
    let text = r"input ask : Int
        internal prepare : Int
        internal commit : Int
        class Ask = (\slf. \n. {prepare'send b n}) o ask'base ;;
        class Prepare = (\slf. \n. {commit'send b n}) o prepare'base ;;
        let whenever_asked then_ = forall e : Event. forall n : Int.
          ask'base observes n @ e => then_ n ;;
        let in_order n = exists f g : Event.
          f before g /\ prepare'base observes n @ f /\ commit'base observes n @ g ;;
        let ordered = whenever_asked in_order ;;
        let reversed = whenever_asked (\n. exists f g : Event.
          g before f /\ prepare'base observes n @ f /\ commit'base observes n @ g) ;;
        let same = whenever_asked (\n. exists f g : Event.
          f = g /\ commit'base observes n @ f /\ commit'base observes 1 @ g) ;;
        main Ask @ {a} || Prepare @ {b}";
    let protocol = Protocol::new("several", text, &["a ask 1"]).check("ordered reversed same", "");
    expect![[r#"
        let ordered: held
        let reversed: violated
        let same: held
        [--check ordered --drop 1] let ordered: violated
          1 violated
    "#]]
    .assert_eq(&protocol.with("--check ordered --drop 1").said);
}

#[test]
fn liveness_relies_neither_on_duplicates_nor_on_liars() {
    let text = r"input x : Unit
        input y : Unit
        internal hello : Unit
        class Stage = State (\slf. 0, \slf. \(). \n. if n = 0 then 1 else n, x'base,
                                      \slf. \(). \n. if n = 1 then 2 else n, y'base) ;;
        let late = exists e : Event. Stage observes 2 @ e ;;
        let early = exists e : Event. x'base observes () @ e ;;
        main ((\slf. \(). {hello'send b ()}) o x'base) @ {a; b}";
    let mut protocol = Protocol::new("fair", text, &["a x ()", "a y ()"]);
    for options in ["--dup any", "--byzantine b", "--byzantine b --lies 1"] {
        protocol = protocol.check("late early", options);
    }
    expect![[r#"
        let late: violated
        let early: held
        let late: violated
        let early: held
        let late: violated
        let early: held
    "#]]
    .assert_eq(&protocol.said);
}

#[test]
fn duplicates_keep_a_property_possible_but_lies_do_not() {
    let text = r"input x : Unit
        class Count = State (\slf. 0, \slf. \(). \n. if n < 5 then n + 1 else n, x'base) ;;
        let fifth = exists e : Event. Count observes 5 @ e ;;
        main Null @ {a; b}";
    let protocol = Protocol::new("possible", text, &["a x ()"])
        .check("fifth", "--promises possible --dup any")
        .check("fifth", "--promises possible --dup 2")
        .check("fifth", "--promises possible --byzantine b --lies 9");
    expect![[r#"
        let fifth: held
        let fifth: violated
        let fifth: violated
    "#]]
    .assert_eq(&protocol.said);
}

#[test]
fn the_duplicate_on_which_a_property_depends_can_be_lost() {
    let text = r"input x : Unit
        class Count = State (\slf. 0, \slf. \(). \n. if n < 2 then n + 1 else n, x'base) ;;
        let twice = forall d : Event. x'base observes () @ d =>
          exists e : Event. Count observes 2 @ e ;;
        main Null @ {a; b}";
    let protocol = Protocol::new("lost duplicate", text, &["a x ()"])
        .check("twice", "--promises possible --dup any")
        .check("twice", "--promises possible --dup any --drop 1");
    expect![[r#"
        let twice: held
        let twice: violated
    "#]]
    .assert_eq(&protocol.said);
}

#[test]
fn liars_use_values_that_only_they_receive() {
    let text = r"input go : Unit
        internal x : Int
        internal y : Unit
        internal z : Int
        output out : Unit
        class S = Memory (\slf. 0, \slf. \n. \s. n, x'base) ;;
        class Count = (\slf. \(). \s. {x'send b (if s < 2 then s + 1 else 0)}) o (go'base, S) ;;
        class Tell = (\slf. \(). \s. if s > 0 then {z'send b (2 - s)} else {}) o (y'base, S) ;;
        class Alarm = (\slf. \n. \s. if n = s then {out'send ann ()} else {}) o (z'base, S) ;;
        let quiet = forall e : Event. not (out'base observes () @ e) ;;
        let answered = forall e : Event. out'base observes () @ e =>
          exists d : Event. y'base observes () @ d ;;
        main (Count || Tell || Alarm) @ {a; b}";
    let protocol = Protocol::new("hidden", text, &["a go ()"]);
    expect![[r#"
        let quiet: violated
        let answered: violated
    "#]]
    .assert_eq(&protocol.check("quiet answered", "--byzantine b --lies 1").said);
}

#[test]
fn instances_of_a_claim_are_judged_with_liars() {
    let text = r"input go : Int
        internal x : Int
        class Seen k = (\slf. \n. if n = k then {n} else {}) o x'base ;;
        let small = forall k : Int. forall e : Event. forall n : Int.
          (Seen k) observes n @ e => n < 7 ;;
        main ((\slf. \n. {x'send slf (n + n + n)}) o go'base) @ {a; b}";
    let protocol = Protocol::new("instances with liars", text, &["a go 3"]);
    expect![[r#"
        let small: violated
    "#]]
    .assert_eq(&protocol.check("small", "--byzantine b --lies 1").said);
}

#[test]
fn the_last_line_names_the_conditions_of_liveness() {
    let text = r"input put : Int
        internal copy : Int
        class Value = State (\slf. 0, \slf. \n. \v. n, put'base || copy'base) ;;
        invariant natural on v in Value == v >= 0 ;;
        convergence agree on p and q in Value == p = q ;;
        main ((\slf. \n. {copy'send b n}) o put'base) @ {a; b}";
    let protocol = Protocol::new("links", text, &["a put 1", "a put 2"]);
    expect![[r#"
        [--links fifo] invariant natural: held; convergence agree: held
          0 verified: for any loss, duplication, delay and crash; liveness properties hold if links keep the order of messages, no message is lost, no message is duplicated, no node stops and no node crashes
        [] invariant natural: held; convergence agree: violated
          1 violated
    "#]].assert_eq(&protocol.with("--links fifo").with("").said);
}

#[test]
fn the_last_line_covers_the_weakest_claim() {
    let text = r"input offer : Int
        class First = Once (offer'base) ;;
        invariant positive on n in First == n > 0 ;;
        refines choice with choose from First ;;
        main Null @ {a}";
    let choice = r"specification choice
        action choose : Int
        class Chosen = Memory (\slf. false, \slf. \n. \chosen. true, choose'base) ;;
        enable choose from (\slf. \chosen. if chosen then {} else {2; 3}) o Chosen ;;
        main Null";
    let protocol = Protocol::new("weakest", text, &["a offer 2", "a offer 3"]);
    fs::write(protocol.folder.join("choice.evml"), choice).expect("the folder can be written");
    expect![[r#"
        [] invariant positive: held; refines choice: held
          0 verified: in every state, with messages delayed or lost
        [--crashes 1] invariant positive: not checked, because something else is violated; refines choice: violated
          1 violated
    "#]].assert_eq(&protocol.with("").with("--crashes 1").said);
}

#[test]
fn nothing_is_verified_if_time_can_stand_still() {
    let text = r"input start : Int
        internal bell : Int
        internal ball : Int
        class Start = (\slf. \n. {bell''send 100 slf n; ball'send b n}) o start'base ;;
        class Bounce = (\slf. \n. {ball'send (if slf = a then b else a) n}) o ball'base ;;
        let rings = exists e : Event. bell'base observes 1 @ e ;;
        refines silence with begin from start'base and ring from bell'base ;;
        main (Start || Bounce) @ {a; b}";
    let silence = r"specification silence
        action begin : Int
        action ring : Int
        class Rung = Memory (\slf. 0, \slf. \n. \count. n, ring'base) ;;
        enable begin from (\slf. \count. {1}) o Rung ;;
        enable ring from (\slf. \count. if count < 0 then {1} else {}) o Rung ;;
        main Null";
    let protocol = Protocol::new("zeno", text, &["a start 1"]);
    fs::write(protocol.folder.join("silence.evml"), silence).expect("the folder can be written");
    expect![[r#"
        [--check rings --delays timed] refines silence: no violation found; let rings: not evaluated: no time passes in the run that could violate it
          3 incomplete: nodes can exchange messages without a delay forever, and runs in which a delay ends after that are not explored. Covered 3 states, including all within 2 steps, with delays timed, no message lost
    "#]].assert_eq(&protocol.with("--check rings --delays timed").said);
}

#[test]
fn fair_actions_that_go_round_violate_a_convergence() {
    let text = r"fair action step : Int
        class Number = Memory (\slf. 1, \slf. \n. \old. n, step'base) ;;
        enable step from (\slf. \n. if n = 1 then {2} else {1}) o Number ;;
        convergence ends on n in Number == n > 2 ;;
        main Null @ {a}";
    expect![[r#"
        [] convergence ends: violated
          1 violated
    "#]]
    .assert_eq(&Protocol::new("livelock", text, &[]).with("").said);
}

#[test]
fn lies_are_events_where_no_process_handles_them() {
    let text = r"input put : Int
        internal copy : Int
        let caused = forall e : Event. forall n : Int. copy'base observes n @ e =>
          exists f : Event. f before e /\ put'base observes n @ f ;;
        main ((\slf. \n. {copy'send b n}) o put'base) @ {a} || Null @ {b}";
    let protocol = Protocol::new("null", text, &["a put 1"]).check("caused", "--byzantine a");
    let protocol = protocol.check("caused", "--dup 1").check("caused", "--byzantine a,b --lies 2");
    expect![[r#"
        let caused: violated
        let caused: held
        let caused: vacuous: it applies to no event
    "#]]
    .assert_eq(&protocol.said);
}

#[test]
fn reductions_end_where_states_grow_without_bound() {
    let text = r"input propose : Int
        internal tell : Int
        class Kept = State (\slf. 0, \slf. \n. \k. if k = 0 then n else k, tell'base) ;;
        let kept = forall e : Event. tell'base observes 2 @ e => Kept observes 1 @ e ;;
        main ((\slf. \n. tell'broadcast {a; b} n) o propose'base) @ {a; b}";
    let counted = Protocol::new("counted", text, &["a propose 1", "b propose 2"]);
    expect![[r#"
        let kept: violated
    "#]]
    .assert_eq(&counted.check("kept", "--dup any").said);
    let text = r"input order : Int * Int
        class Last = State (\slf. 0, \slf. \n. \s. n, (\slf. \(n, m). {n; m}) o order'base) ;;
        consistency same on p and q in Last == p = q ;;
        main Null @ {a}";
    expect![[r#"
        [] consistency same: vacuous: it applies to no event
          3 vacuous: no property applies to any event, in every state, with messages delayed or lost
    "#]]
    .assert_eq(&Protocol::new("doubled", text, &["a order (1, 2)"]).with("").said);
}

#[test]
fn a_claim_that_applies_only_where_it_cannot_fail_is_not_vacuous() {
    let text = r"input go : Int
        internal x : Int
        internal y : Int
        output out : Int
        let caused : Prop = forall e : Event. forall n : Int. out'base observes n @ e =>
          (exists f : Event. exists m : Int. go'base observes m @ f /\ e before f)
          \/ (exists g : Event. exists m : Int. x'base observes m @ g /\ location g = b) ;;
        main (((\slf. \n. {x'send b n}) o go'base) || ((\slf. \n. {y'send a n}) o x'base)
          || ((\slf. \n. {out'send ann n}) o y'base)) @ {a; b}";
    let protocol = Protocol::new("late", text, &["a go 1"]);
    expect![[r#"
        let caused: held
    "#]]
    .assert_eq(&protocol.check("caused", "--delays timed").said);
}

#[test]
fn messages_to_itself_keep_their_order_when_a_node_keeps_its_state() {
    let text = r"input go : Int
        internal x : Int
        class Last = State (\slf. 0, \slf. \n. \s. n, x'base) ;;
        let ordered : Prop = forall e f : Event.
          Last observes 2 @ e /\ Last observes 1 @ f => f l-before e ;;
        main ((\slf. \n. {x'send slf 1; x'send slf 2}) o go'base) @ {a}";
    let protocol = Protocol::new("own order", text, &["a go 1"]);
    let options = "--links fifo --crashes 1 --recovery kept";
    expect![[r#"
        let ordered: held
    "#]]
    .assert_eq(&protocol.check("ordered", options).said);
}

#[test]
fn a_read_without_a_broadcast_is_not_linearizable() {
    let verdict = |command: &str, config: &str, more: &[&str]| {
        let config = format!("examples/kv/{config}.toml");
        let ended = run(&[&[command, "examples/kv/kv.evml", "--config", &config], more].concat());
        let line = ended.out.lines().rfind(|line| line.starts_with("guarantee atomic"));
        line.unwrap_or_else(|| panic!("{}", ended.err)).to_owned()
    };
    let runs = ["--schedule", "random", "--runs", "50"];
    assert_eq!(verdict("verify", "kv", &[]), "guarantee atomic: held");
    assert_eq!(verdict("verify", "kv-stale", &[]), "guarantee atomic: violated");
    assert_eq!(verdict("sim", "kv", &runs), "guarantee atomic: held in 50");
    assert_eq!(verdict("sim", "kv-stale", &runs), "guarantee atomic: violated");
}

#[test]
fn a_claim_that_is_given_up_after_its_violation_still_gets_its_counterexample() {
    let text = r"input go : Int
        output out : Int
        internal z : Int
        class Go = (\slf. \n. {out''send 10 ann n; out'send bob 0; out''send 10 ann n}) o go'base ;;
        class Z = (\slf. \n. {out''send 10 bob n}) o z'base ;;
        let ordered = forall e1 e2 : Event. forall x y : Int.
          out'base observes x @ e1 /\ out'base observes y @ e2
          => e1 = e2 \/ e1 before e2 \/ e2 before e1 ;;
        guarantee ordered
        main (Go || Z) @ {a; b}";
    let protocol = Protocol::new("given-up", text, &["b go 1", "b go 2"]);
    let (status, _, last) = protocol.verify("--byzantine b --links fifo --lies 1");
    assert_eq!((status, last.as_str()), (Some(1), "violated"));
}

#[test]
fn processes_count_as_one_only_if_a_claim_applies_to_the_same_steps_of_them() {
    let text = r"input go : Int
        internal x : Int
        internal y : Int
        class Seen = Memory (\slf. 0, \slf. \n. \s. 1, x'base) ;;
        class Early = (\slf. \n. \s. if s = 0 then {n} else {}) o (y'base, Seen) ;;
        let positive : Prop = forall e : Event. forall n : Int. Early observes n @ e => n > 0 ;;
        main ((\slf. \n. {x'send a n; y'send a n; x'send b n; y'send b n}) o go'base) @ {a; b}";
    let protocol = Protocol::new("application", text, &["a go 1"]);
    expect![[r#"
        let positive: vacuous: it applies to no event
        let positive: held
    "#]]
    .assert_eq(&protocol.check("positive", "--links fifo").check("positive", "").said);
}

#[test]
fn the_last_line_says_that_only_some_values_were_tried() {
    let text = r"input go : Int
        class Only k = (\slf. \n. {n | n = k}) o go'base ;;
        let every : Prop = forall k n : Int. forall e : Event. (Only k) observes n @ e => n = k ;;
        main ((\slf. \n. {}) o go'base) @ {a}";
    let (_, verdicts, last) = Protocol::new("samples", text, &["a go 1"]).verify("--check every");
    assert_eq!(verdicts, ["let every: held for the only value of type `Int` that occurs"]);
    assert!(last.ends_with("; quantifiers range over the values that occur"), "{last}");
}
