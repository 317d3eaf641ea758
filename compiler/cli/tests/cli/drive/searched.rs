//! `evc drive --schedule search`, with a latch whose program is a loop of the shell.

use expect_test::expect;

use crate::command::{Ended, end_of};
use crate::kit::sketch::{Sketch, first};

/// `set` closes the latch, and `get` tells whether it is closed.
const LATCH: &str = "input set : Unit input get : Unit output is : Bool
    process Latch = \\slf. false
      on set slf () s = true
      on get slf () s = {is'send user s} ;;
    main Latch @ {a}";

const CLIENTS: &str = "[[clients]]\nto = 'a'\nheader = 'set'\nvalues = ['()']\n\
                       [[clients]]\nto = 'a'\nheader = 'get'\nvalues = ['()']\n";

/// The statements that a program runs for `set` and at a restart, and the end of each answer.
struct Latch {
    set: &'static str,
    restart: &'static str,
    state: &'static str,
}

const RIGHT: Latch = Latch { set: "s=true", restart: ":", state: r#",\"state\":{\"Latch\":$s}"# };

impl Latch {
    fn drive(&self, sketch: &Sketch, options: &str) -> Ended {
        let Self { set, restart, state } = self;
        let script = format!(
            r#"while read -r q; do m=; old=$s; case $q in *restarts*) {restart};; *start*) s=false; old=$s;;
            *'"set"'*) {set};; *) m="{{\"to\":\"user\",\"header\":\"is\",\"value\":$s}}";; esac
            echo "{{\"sends\":[$m]{state}}}"; done"#
        );
        let mut command = sketch.command(&format!("drive --schedule search {options} --"));
        end_of(command.args(["sh", "-c", &script]), b"")
    }

    /// Returns the status, and the report on the program without that on the claims.
    fn report(&self, name: &str) -> String {
        let ended = self.drive(&Sketch::new(name, LATCH, CLIENTS), "--node a");
        let (_, report) = ended.out.split_once("\n\n").unwrap_or_else(|| panic!("{}", ended.err));
        format!("{report}[status {}]\n", ended.status.expect("no signal has ended it"))
    }
}

#[test]
fn a_right_program_takes_all_steps() {
    expect![[r#"
        the program answered 18 deliveries of `get`, 26 deliveries of `set` and 10 restarts
        s: the program matches the specification of a in 4 local transitions (all that were searched), in 6 steps from a state reached by another path, and in 10 steps after a restart
        [status 0]
    "#]].assert_eq(&RIGHT.report("searched-right"));
    expect![[r#"
        the program answered 18 deliveries of `get`, 26 deliveries of `set` and 10 restarts
        left out: the state `Latch`, because the program's answers do not report the whole value under the key `state`
        s: the program matches the specification of a in 4 local transitions (all that were searched), in 6 steps from a state reached by another path, and in 10 steps after a restart
        [status 0]
    "#]].assert_eq(&Latch { state: "", ..RIGHT }.report("searched-unshown"));
}

#[test]
fn a_second_step_finds_what_a_repeated_message_has_changed() {
    let set = "if $s; then s=false; else s=true; fi";
    expect![[r#"
          1  asked     {"start":"a","parameters":{"a":"a","b":"b","c":"c","user":"user"}}
             answered  {"sends":[]}
          2  asked     {"receives":"set","value":null}
             answered  {"sends":[]}
          3  asked     {"receives":"set","value":null}
             answered  {"sends":[]}
          4  asked     {"receives":"get","value":null}
             answered  {"sends":[{"to":"user","header":"is","value":false}]}

        answer 4: the program differs from the specification `s`
          the program:        a sends is false to user
          the specification:  a sends is true to user
          the latest event of a (answer 4): it receives get ()
          the state of a since answer 2:
            Latch = true
        the program matched the specification on all shorter histories
        [status 1]
    "#]]
    .assert_eq(&Latch { set, state: "", ..RIGHT }.report("searched-second"));
}

#[test]
fn a_state_that_a_restart_loses_is_found() {
    let forgetful = Latch { restart: "s=false", state: "", ..RIGHT };
    expect![[r#"
          1  asked     {"start":"a","parameters":{"a":"a","b":"b","c":"c","user":"user"}}
             answered  {"sends":[]}
          2  asked     {"receives":"set","value":null}
             answered  {"sends":[]}
          3  asked     {"restarts":"kept"}
             answered  {"sends":[]}
          4  asked     {"receives":"get","value":null}
             answered  {"sends":[{"to":"user","header":"is","value":false}]}

        answer 4: the program differs from the specification `s`
          the program:        a sends is false to user
          the specification:  a sends is true to user
          the latest event of a (answer 4): it receives get ()
          the state of a since answer 2:
            Latch = true
        the program matched the specification on all shorter histories
        [status 1]
    "#]]
    .assert_eq(&forgetful.report("searched-restart"));
}

/// The second `set` leads to a known state, but it undoes what the first one has stored.
#[test]
fn a_restart_also_follows_a_step_into_a_known_state() {
    let set = "if $s; then disk=false; else disk=true; fi; s=true";
    let latch = Latch { set, restart: "if $s; then s=$disk; fi", state: "" };
    let report = latch.report("searched-overwritten");
    assert!(report.contains("answer 5: the program differs"), "{report}");
}

#[test]
fn a_node_that_restarts_without_its_state_has_to_forget() {
    let sketch = &Sketch::new("searched-fresh", LATCH, CLIENTS);
    let options = "--node a --crashes a --recovery fresh";
    let ended = RIGHT.drive(sketch, options);
    assert!(
        ended.status == Some(1) && ended.out.contains(r#""restarts":"fresh""#),
        "{}",
        ended.out
    );
    assert_eq!(Latch { restart: "s=false", ..RIGHT }.drive(sketch, options).status, Some(0));
}

#[test]
fn each_sender_of_a_message_is_tried() {
    let text = "input go : Unit internal set : Unit
        process Latch = \\slf. false on set slf () s = true ;;
        main Latch @ {a} || ((\\slf. \\x. {set'send a ()}) o go'base) @ {b; c}";
    let sketch =
        Sketch::new("searched-senders", text, &(first("b", "go", "()") + &first("c", "go", "()")));
    assert_eq!(RIGHT.drive(&sketch, "--node a").status, Some(0));
    let partial = Latch { set: r#"case $q in *'"b"}'*) s=true;; esac"#, ..RIGHT };
    let ended = partial.drive(&sketch, "--node a");
    assert!(ended.status == Some(1) && ended.out.contains(r#""from":"c""#), "{}", ended.out);
}

#[test]
fn a_shown_state_has_to_be_the_new_one() {
    let stale = Latch { state: r#",\"state\":{\"Latch\":$old}"#, ..RIGHT };
    expect![[r#"
          1  asked     {"start":"a","parameters":{"a":"a","b":"b","c":"c","user":"user"}}
             answered  {"sends":[],"state":{"Latch":false}}
          2  asked     {"receives":"set","value":null}
             answered  {"sends":[],"state":{"Latch":false}}

        answer 2: the program differs from the specification `s`
          the program:        a has Latch = false
          the specification:  a has Latch = true
          the latest event of a (answer 2): it receives set ()
          the state of a since answer 2:
            Latch = true
        the program matched the specification on all shorter histories
        [status 1]
    "#]]
    .assert_eq(&stale.report("searched-stale"));
}

#[test]
fn an_incomplete_search_is_no_success() {
    let sketch =
        Sketch::new("searched-cut", LATCH, &format!("{CLIENTS}[verify]\nmax-states = 1\n"));
    let ended = RIGHT.drive(&sketch, "--node a");
    assert_eq!(ended.status, Some(3), "{}{}", ended.out, ended.err);
    assert!(ended.out.contains("left out: some steps") && ended.out.contains("but there are more"));
}

/// `b` sends a `set` for each of any number of requests, and counts them.
const COUNTED: &str = "input go : Unit internal set : Int
    process Latch = \\slf. false on set slf n s = true ;;
    process Count = \\slf. 0 on go slf () n = (n + 1, {set'send a n}) ;;
    condition few on all m in Count'state == map-at b m <= 1 ;;
    condition calm on all w in set'undelivered and all m in Count'state ==
      bag-size w <= 1 & map-at b m <= 2 ;;
    main Latch @ {a} || Count @ {b}";

/// Returns the last lines of the report on a right program for [`COUNTED`], with `table` as the
/// content of `[verify]`.
fn report_with_verify_table(name: &str, table: &str) -> String {
    let clients = "[[clients]]\nto = 'b'\nheader = 'go'\nvalues = ['()']\n";
    let sketch = Sketch::new(name, COUNTED, &format!("{clients}[verify]\n{table}\n"));
    let ended = RIGHT.drive(&sketch, "--node a");
    let (_, report) = ended.out.split_once("\n\n").unwrap_or_else(|| panic!("{}", ended.err));
    format!("{report}[status {}]\n", ended.status.expect("no signal has ended it"))
}

#[test]
fn a_bound_makes_the_search_finite() {
    expect![[r#"
        the program answered 3 deliveries of `set` and 2 restarts
        s: the program matches the specification of a in 1 local transition (all that were searched), in 0 steps from a state reached by another path, and in 2 steps after a restart; evc follows a run only until it leaves the bound `few`, which happens in 2 states
        [status 0]
    "#]].assert_eq(&report_with_verify_table("searched-bound", "bound = 'few'"));
    expect![[r#"
        the program answered 12 deliveries of `set` and 3 restarts
        s: the program matches the specification of a in 2 local transitions (all that were searched), in 1 step from a state reached by another path, and in 3 steps after a restart; evc follows a run only until it leaves the bound `calm`, which happens in 3 states
        [status 0]
    "#]].assert_eq(&report_with_verify_table("searched-bound-bag", "bound = 'calm'"));
}

#[test]
fn the_runs_that_the_configuration_skips_are_left_out() {
    let table = "bound = 'few'\ncopies = 1\n[verify.only]\n's set' = '\\n. n = 0'";
    expect![[r#"
        the program answered 3 deliveries of `set` and 2 restarts
        left out: the runs with other messages, because the configuration has `[verify.only]`
        left out: runs with more than 1 equal message in flight, because the configuration has `copies` in `[verify]`
        s: the program matches the specification of a in 1 local transition (all that were searched), in 0 steps from a state reached by another path, and in 2 steps after a restart; evc follows a run only until it leaves the bound `few`, which happens in 2 states
        [status 0]
    "#]].assert_eq(&report_with_verify_table("searched-only", table));
    expect![[r#"
        the program answered 3 deliveries of `set` and 2 restarts
        left out: some steps, because without reductions, the search reached its depth limit of 2 steps
        s: the program matches the specification of a in 1 local transition (but there are more), in 0 steps from a state reached by another path, and in 2 steps after a restart
        [status 3]
    "#]].assert_eq(&report_with_verify_table("searched-depth", "depth = 2"));
}

#[test]
fn a_bound_adds_no_steps_of_a_halted_process() {
    let text = "input set : Unit input get : Unit output is : Bool
        process Sets = \\slf. false on set slf () s = true ;;
        condition trivial on all m in Sets'state == true ;;
        main (Once ((\\slf. \\(). {is'send user false}) o get'base)) @ {a}";
    let summaries = ["", "[verify]\nbound = 'trivial'\n"].map(|table| {
        let sketch = Sketch::new("searched-halted", text, &format!("{CLIENTS}{table}"));
        let ended = Latch { set: ":", state: "", ..RIGHT }.drive(&sketch, "--node a");
        ended.out.lines().last().expect(&ended.err).to_owned()
    });
    let [unbounded, bounded] = summaries;
    assert_eq!(bounded, unbounded + "; the search met no state outside the bound `trivial`");
}

#[test]
fn a_violated_claim_comes_before_the_program() {
    let text = LATCH.replace("main", "invariant open on s in Latch'state == !s ;; main");
    let ended = RIGHT.drive(&Sketch::new("searched-violated", &text, CLIENTS), "--node a");
    assert_eq!(ended.status, Some(1), "{}", ended.err);
    assert!(ended.out.contains("left out: the program") && ended.out.ends_with("violated\n"));
}

#[test]
fn what_a_search_cannot_do_is_refused() {
    let latch = &Sketch::new("searched-refused", LATCH, CLIENTS);
    let text = "input set : Unit input get : Unit action ring : Unit output is : Bool
        process Latch = \\slf. false on set slf () s = true ;;
        enable ring from (\\slf. \\s. {() | s}) o Latch'memory ;;
        main ((\\slf. \\x. {is'send user true}) o (ring'base || get'base)) @ {a}";
    let acting = &Sketch::new("searched-acting", text, CLIENTS);
    let cases = [(latch, "--node a --runs 3"), (latch, "--node a,b"), (acting, "--node a")];
    let texts = cases.map(|(sketch, options)| {
        let ended = RIGHT.drive(sketch, options);
        let (_warnings, error) = ended.err.split_once("error").expect(&ended.err);
        format!("{:?} error{error}", ended.status)
    });
    expect![[r#"
        Some(1) error: `--runs` is for random runs, not for `--schedule search`
          help: remove it; the table `[verify]` sets the failures of a search
        Some(1) error: `b` has no event in the search
          help: add `[[messages]]` or `[[clients]]` to the configuration, or choose another node
        Some(1) error: `a` takes the action `ring`, and evc cannot make a program take an action
          help: use `--schedule random` for this node
    "#]]
    .assert_eq(&texts.concat());
}

#[test]
fn the_caller_can_answer_on_standard_input() {
    let sketch = Sketch::new("searched-stdio", LATCH, CLIENTS);
    let mut command = sketch.command("drive --schedule search --node a --stdio --json");
    let ended = end_of(&mut command, "{\"sends\":[]}\n".repeat(4).as_bytes());
    expect![[r#"
        {"start":"a","parameters":{"a":"a","b":"b","c":"c","user":"user"}}
        {"receives":"set","value":null}
        {"start":"a","parameters":{"a":"a","b":"b","c":"c","user":"user"}}
        {"receives":"get","value":null}
    "#]]
    .assert_eq(&ended.out);
    let report: serde_json::Value =
        serde_json::from_str(ended.err.lines().last().unwrap()).expect(&ended.err);
    assert_eq!((&report["verdict"], ended.status), (&"refused".into(), Some(1)));
    assert_eq!(report["verification"]["verdict"], "no properties");
}

#[test]
fn a_vacuous_claim_is_no_success() {
    let claim = "input never : Int
        let small = forall e : Event. forall n : Int. never'base observes n @ e => n < 10 ;;
        guarantee small
        invariant is_flag on s in Latch'state == s or !s ;; main";
    let sketch = Sketch::new("searched-vacuous", &LATCH.replace("main", claim), CLIENTS);
    let ended = RIGHT.drive(&sketch, "--node a");
    assert_eq!(ended.status, Some(3), "{}{}", ended.out, ended.err);
    assert!(ended.out.contains("incomplete: no run tests `small`"), "{}", ended.out);
}
