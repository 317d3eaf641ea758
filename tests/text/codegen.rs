//! The text of generated modules, and the specifications that are refused.
//!
//! `tests/generated` compiles and runs the modules of all specifications in `tests/codegen`.

use evc_base::SourceMap;
use evc_driver::Analysis;
use evc_driver::render::{Format, render};
use evc_ir::System;
use expect_test::{expect, expect_file};

/// A specification that must compile.
fn lowered(name: &str, text: &str) -> (Analysis, System) {
    let mut memory = evc_driver::Memory::default();
    memory.insert(name, text.to_owned());
    let analysis = evc_driver::analyse(&memory, name).expect("the text is there");
    let system = evc_driver::lower(&analysis).unwrap_or_else(|found| panic!("{found:#?}"));
    (analysis, system)
}

fn system(name: &str, text: &str) -> (SourceMap, System) {
    let (analysis, system) = lowered(name, text);
    (analysis.sources, system)
}

/// The module that `evc build` writes for it.
fn emitted(name: &str, text: &str) -> String {
    let (analysis, system) = lowered(name, text);
    let rust = evc_codegen::generate(&system, &analysis.sources).expect("it becomes Rust");
    rust.in_place(|usual| evc_driver::lower_keeping_functions(&analysis, usual)).module()
}

/// The module of a system that `generate` accepts.
fn generated(system: &System, sources: &SourceMap) -> String {
    match evc_codegen::generate(system, sources) {
        Ok(rust) => rust.module(),
        Err(found) => panic!("{found:#?}"),
    }
}

macro_rules! goldens {
    ($($name:ident)*) => {$(
        #[test]
        fn $name() {
            let text = include_str!(concat!("../codegen/", stringify!($name), ".evml"));
            expect_file![concat!("../codegen/", stringify!($name), ".rs")]
                .assert_eq(&emitted(concat!(stringify!($name), ".evml"), text));
        }
    )*};
}

goldens! { in_place machines updates }

/// All refusals are reported at once, with their source locations.
#[test]
fn refusals_name_their_places() {
    let text = "specification wide
import map-empty map-put
import type Map
parameter Item, item_eq : Type * Item Deq
parameter steps : (Int -> Int) List
input add : Loc Bag * Item
input all : (Msg, Int) Map
input wide : (Int * Int * Int * Int * Int * Int * Int * Int * Int * Int * Int * Int * Int)
output sum : Int
class Seen = State (\\slf. map-empty, \\slf. \\(ls, x). \\seen. map-put ls 1 seen, add'base) ;;
main ((\\slf. \\x. \\seen. {sum'send slf 1}) o (add'base, Seen))
  || ((\\slf. \\x. {sum'send slf 2}) o wide'base)
";
    let (sources, system) = system("wide.evml", text);
    let Err(found) = evc_codegen::generate(&system, &sources) else { panic!("all is generated") };
    let lines = found.iter().map(|found| {
        let at = sources.position(found.primary.span);
        format!("{}:{}: {}: {}\n", at.line, at.column, found.code, found.message)
    });
    expect![[r#"
        5:11: EV0090: this version cannot generate Rust for a parameter that holds functions in a list or another container
        7:7: EV0090: this version cannot generate Rust for a map whose keys hold messages
        8:7: EV0090: this version cannot generate Rust for a tuple of more than 12 components
    "#]].assert_eq(&lines.collect::<String>());
    assert!(found.iter().all(|found| found.help.is_some()));
}

/// The lines that contain some words, in the module of a specification with `ask` and `out`.
fn lines_with(words: &str, text: &str) -> String {
    let (sources, system) =
        system("small.evml", &format!("input ask : Int output out : Int\n{text}"));
    let rust = generated(&system, &sources);
    let found = rust.lines().map(str::trim).filter(|line| line.contains(words));
    found.map(|line| format!("{line}\n")).collect()
}

/// When components of a state are swapped, all reads get their old values.
#[test]
fn a_state_that_a_branch_takes_apart_is_not_torn() {
    let text = r"let swap (left, right, turns) = (right, left, turns) ;;
        class Pair = Memory (\_. ([1], [2], 0), \_. \n. \pair. if n > 0 then swap pair else pair, ask'base) ;;
        main (\_. \_. \_. {}) o (ask'base, Pair)";
    expect![[r#"
        (self.pair.left, self.pair.right) = (self.pair.right.clone(), self.pair.left.clone());
    "#]]
    .assert_eq(&lines_with("self.pair.", text));
}

/// A condition that is evaluated only because it may fault does not become a conditional.
#[test]
fn a_branch_with_nothing_but_a_question_is_a_branch() {
    let text = r"main (\slf. \n. if n > 0 then {out'send slf n} else if 1 / n > 0 then {} else {}) o ask'base";
    expect![[r#"
        let _ = num::divide(1, body, site(2, 56))? > 0;
    "#]]
    .assert_eq(&lines_with("let _ =", text));
}

/// The lines of an example's module that contain one of some words.
fn lines_of_example(text: &str, words: &[&str]) -> String {
    let rust = emitted("example.evml", text);
    let found = rust.lines().filter(|line| words.iter().any(|word| line.contains(word)));
    found.map(|line| format!("{}\n", line.trim().trim_end_matches(['(', '{', ' ']))).collect()
}

#[test]
fn the_handlers_of_a_process_stand_together() {
    let paxos = include_str!("../../examples/paxos/paxos.evml");
    let words = ["/// The process `", "fn log_", "fn acceptor_", "fn leader_", "fn replica_"];
    expect![[r#"
        /// The process `Acceptor`. (`example.evml:141`)
        fn acceptor_on_prepare
        fn acceptor_on_accept
        fn acceptor_on_known(&mut self, first: i64)
        /// The process `Log`. (`example.evml:223`)
        fn log_on_tick(&mut self, fx: &mut Effects<Msg<Cmd>>)
        fn log_on_decision(&mut self, slot: i64, cmd: &Cmd) -> Result<(), Fault>
        fn log_on_missing
        fn log_on_discard(&mut self, first: i64) -> Result<(), Fault>
        /// The process `Leader`. (`example.evml:287`)
        fn leader_on_propose(&mut self, slot: i64, cmd: Cmd)
        fn leader_on_adopted(&mut self, ballot: Ballot, first: i64, accepted: &AcceptedType<Cmd>)
        fn leader_on_preempted_or_ping(&mut self, ballot: Ballot, fx: &mut Effects<Msg<Cmd>>)
        fn leader_on_tick(&mut self) -> Result<(), Fault>
        fn leader_on_decision(&mut self, slot: i64)
        /// The process `Unanswered`. (`example.evml:316`)
        /// The process `Replica`. (`example.evml:339`)
        fn replica_on_request_or_lost
        fn replica_on_decision
        /// The process `Undecided`. (`example.evml:348`)
    "#]]
    .assert_eq(&lines_of_example(paxos, &words));
}

#[test]
fn the_library_leaves_no_names_and_no_loops() {
    let text = r"import imax list_accum none set-add set-has some
        import type Set
        input ask : Int output out : Int
        type Seen = {all : Int Set; last : Int + Unit}
        process Seen = \slf. {all := {| |}; last := none}
          on ask slf number s =
            let greatest = list_accum imax 0 [n | n in s.all, n < number]
            in if set-has (number / 2) s.all or !(isl s.last)
               then ({all := set-add number s.all; last := some number}, {out'send slf greatest})
               else (s, {}) ;;
        main Seen";
    expect![[r#"
        fn ask(&mut self, number: i64, fx: &mut Effects<Msg>) -> Result<(), Fault>
        let is_in_all = self.seen.all.contains(&(number / 2));
        let greatest = self.seen.all.keys().filter(|&n| *n < number).copied().fold(0, i64::max);
        fx.send(self.loc, Msg::Out(greatest));
        self.seen.all.add(number);
        self.seen.last = Sum::some(number);
        Msg::Ask(number) => self.ask(number, fx),
    "#]]
    .assert_eq(&lines_of_example(text, &["number", "greatest"]));
}

/// The idioms that a reader of `tests/codegen/idioms.evml` expects.
#[test]
fn a_module_has_the_idioms_of_rust() {
    let text = include_str!("../codegen/idioms.evml");
    let words = ["cx", "Event::new", "Slot {", "contains(", "if view", "return;", ".insert(key"];
    expect![[r#"
        let old = place.insert(key, new);
        if !self.spec.members.contains(&who) || m.view > 1000
        let mut cx = Event::new(&self.spec, &mut self.undo, fx);
        cx.open(0, m.view, &mut self.table);
        cx.open(m.view, m.number, &mut self.table);
        cx.close(m.number, &mut self.table)?;
        cx.fx.send(who, Msg::Count(num::divide(100, m.view, site(35, 52))?));
        if self.spec.members.contains(&self.loc)
        Msg::Told(Slot
        if view < s.view || number < 0
        return;
        self.undo.insert_in_batches(number, Slot { view, cmds: Vec::new() }, &mut s.batches);
    "#]]
    .assert_eq(&lines_of_example(text, &words));
}

#[test]
fn an_unnamed_entry_is_called_by_the_singular_of_its_map() {
    let text = r"import map-find
        input ask : Int output out : Int
        data Batch = Open of Int | Closed
        parameter batches : (Int, Batch) Map
        main (\slf. \k. case map-find k batches of some (Open n) => {out'send slf n} of _ => {})
          o ask'base";
    expect![[r#"
        if let Some(batch) = self.params.batches.get(&k)
    "#]]
    .assert_eq(&lines_of_example(text, &["batches.get"]));
}

/// The text has a function `proceed`, and both a process `Begun` and a field `begun`. A chain of
/// calls that needs several lines has a line for each call.
#[test]
fn the_names_and_chains_of_pbft_do_not_mislead() {
    let pbft = include_str!("../../examples/pbft/pbft.evml");
    let words = ["fn proceed", "fn send_", "fn set_begun", ".content().", "  .into_iter()."];
    expect![[r#"
        fn set_begun
        fn set_begun_state
        fn send_instructions
        fn send_instructions2
        fn proceed
    "#]]
    .assert_eq(&lines_of_example(pbft, &words));
}

/// One call with another signer keeps the test, also if it passes through a second function.
#[test]
fn a_function_tests_its_signer_unless_all_calls_pass_the_own_location() {
    let tests_signer = |signer: &str| {
        let text = format!(
            r"import sign import type Signed
            input ask : Loc * Int output out : Int Signed
            letrec seal who n = if n > 9 then seal who (n / 2) else sign who n ;;
            letrec pass who n = if n > 99 then pass who (n / 2) else seal who n ;;
            main (\slf. \(other, n). {{out'send other (seal slf n); out'send slf (pass {signer} n)}})
              o ask'base"
        );
        emitted("signer.evml", &text).contains("can sign only for itself")
    };
    assert!(!tests_signer("slf"));
    assert!(tests_signer("other"));
}

/// Returns the notes of `evc build` about the copies in a module.
fn copy_notes(analysis: &Analysis) -> String {
    let system = evc_driver::lower(analysis).unwrap_or_else(|found| panic!("{found:#?}"));
    let rust = evc_codegen::generate(&system, &analysis.sources).expect("it becomes Rust");
    let module =
        rust.in_place(|usual| evc_driver::lower_keeping_functions(analysis, usual)).noted_module();
    render(&analysis.sources, &module.copies, Format::Human, false)
}

#[test]
fn the_explanation_of_a_copy_shows_a_text_with_the_note_and_one_without() {
    let page = evc_driver::explain::explanation_page("EV0323").expect("the code exists");
    let texts = page.split("```").skip(1).step_by(2);
    let texts = texts.map(|block| block.split_once('\n').expect("a fence ends its line").1);
    let notes: Vec<_> = texts.map(|text| copy_notes(&lowered("journal.evml", text).0)).collect();
    let [wrong, right] = &notes[..] else { panic!("the page has two texts") };
    expect![[r#"
        note[EV0323]: each event that gets here copies a whole list or bag of `Journal`
          ┌─ journal.evml:9:18
          │
        9 │     let longer = entries ++ [n]
          │                  ^^^^^^^^^^^^^^ this needs a second version beside the stored one
          │
          = help: compute what you need of the old collection first, and build a new version only in the branch that stores it where the old one was

    "#]].assert_eq(wrong);
    assert_eq!(right, "");
}

#[test]
#[ignore = "slow"]
fn the_protocols_of_the_papers_copy_no_collection() {
    for name in ["leader-ring", "two-thirds", "paxos", "aneris"] {
        let path = format!("{}/../examples/{name}/{name}.evml", env!("CARGO_MANIFEST_DIR"));
        let analysis = evc_driver::analyse(&evc_driver::Disk, &path).expect("the example exists");
        assert_eq!(copy_notes(&analysis), "", "{name}");
    }
}

/// `span` is a pair of integers too, but no ballot. The body of `accepted` had its name first.
#[test]
fn abbreviations_and_constants_keep_their_names() {
    let text = include_str!("../codegen/abbreviations.evml");
    let types = ["pub type", "pub ballot", "pub span", "pub all", "Told(S", "pub struct Node"];
    let constants = ["RESERVED", "PAGE", "LEAST", "PROTOCOL", "GREETING", "CRATE"];
    expect![[r#"
        const RESERVED: i64 = 1000000000;
        const PAGE: i64 = 4096;
        const LEAST: i64 = -9223372036854775808;
        const PROTOCOL: &str = "paxos";
        const GREETING_TEXT: &str = "hello";
        const GREETING_TEXT2: &str = "hi";
        const CRATE: i64 = 7;
        pub struct Accepted<Cmd: Datum = Value> { pub all: AcceptedType<Cmd>, pub next: i64 }
        pub struct Accept<Cmd: Datum = Value> { pub ballot: Ballot, pub span: (i64, i64), pub cmd: Cmd }
        pub type Ballot = (i64, i64);
        pub type Slot = i64;
        pub type Entry<Cmd = Value> = (Ballot, i64, Cmd);
        pub type AcceptedType<Cmd = Value> = Vec<Entry<Cmd>>;
        pub type SetType = Bag<Tok>;
        pub type VecType = Vec<String>;
        Told(SetType, VecType, i64),
        pub struct Node<Cmd: Datum = Value> { loc: Loc, spec: Spec<Cmd>, log: AcceptedType<Cmd> }
        self.log.insert(0, (ballot, i64::max(n, RESERVED), cmd));
        fx.send(self.spec.client, Msg::Accepted(Accepted { all: self.log.clone(), next: PAGE }));
        let number = if text == GREETING_TEXT { CRATE } else { LEAST };
        Bag::from([Tok::new(PROTOCOL), Tok::new("paxos")]),
        Vec::from([GREETING_TEXT2.to_owned()]),
    "#]].assert_eq(&lines_of_example(text, &[types, constants].concat()));
}

#[test]
fn aneris_spells_out_its_message_once() {
    let path = evc_tests::root().join("examples/aneris/aneris.evml");
    let analysis = evc_driver::analyse(&evc_driver::Disk, path.to_str().expect("a path is text"));
    let analysis = analysis.expect("the file is there");
    let system = evc_driver::lower(&analysis).expect("it compiles");
    let rust = evc_codegen::generate(&system, &analysis.sources).expect("it becomes Rust");
    let rust =
        rust.in_place(|usual| evc_driver::lower_keeping_functions(&analysis, usual)).module();
    for (spelled, name) in [
        ("(Id, Sum<Tok, Op>)", "pub type Message<Op = Value> = "),
        ("1000000000", "const RESERVED: i64 = "),
    ] {
        assert!(rust.contains(&format!("{name}{spelled};")), "{name}");
        assert_eq!(rust.matches(spelled).count(), 1, "{spelled}");
    }
    assert!(!rust.contains("((Loc, i64), Sum<Tok, Op>)"));
    assert!(rust.contains("pub ballot_num: Ballot,") && !rust.contains("ballot: (i64, i64)"));
    // The reports are pairs of integers, too.
    assert!(!rust.contains("Map<Loc, Ballot>"));
}
