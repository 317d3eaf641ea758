//! `evc repl`: scripts with their answers, and a terminal.

use std::fs;

use expect_test::{Expect, expect};

use crate::command::{Ended, evc, evc_reading, folder, run};

const COUNTER: &str = r"specification counter
parameter nodes : Loc Bag
parameter client : Loc
parameter Item : Type
parameter item : Item
input add : Int
input put : Item
output total : Loc * Int
let share n = 12 / n ;;
class Sum = State (\slf. 0, \slf. \n. \sum. sum + share n, add'base) ;;
class Last = Memory (\slf. item, \slf. \new. \old. new, put'base) ;;
class Report = (\slf. \n. \sum. {total'send client (slf, sum)}) o (add'base, Sum) ;;
main Report @ nodes
";

const CONFIG: &str = r#"[locations]
n1 = "127.0.0.1:7001"
n2 = "127.0.0.1:7002"
desk = "127.0.0.1:7003"
[groups]
external = ["desk"]
[parameters]
nodes = "{n1; n2}"
client = "desk"
Item = "Int * Tok"
item = "(1, `one`)"
"#;

/// Writes the counter and its configuration to a folder, and returns their paths.
fn counter(name: &str) -> [String; 2] {
    let folder = folder(name);
    [("counter.evml", COUNTER), ("counter.toml", CONFIG)].map(|(name, text)| {
        let path = folder.join(name);
        fs::write(&path, text).expect("the folder can be written");
        path.to_str().expect("a path is text").to_owned()
    })
}

/// Compares the answers to a script without errors.
fn answered(arguments: &[&str], script: &str, wanted: Expect) {
    let Ended { status, out, err } = evc_reading(script.as_bytes(), arguments);
    assert_eq!((status, &*err), (Some(0), ""));
    wanted.assert_eq(&out);
}

/// Compares the errors that a script causes, in short form.
fn refused(arguments: &[&str], script: &str, wanted: Expect) {
    let arguments = [arguments, &["--message-format", "short"]].concat();
    let Ended { status, err, .. } = evc_reading(script.as_bytes(), &arguments);
    assert_eq!(status, Some(1), "{err}");
    wanted.assert_eq(&err);
}

#[test]
fn expressions_have_values_and_types() {
    let script = r"1 + 2
(~1, [true], {`a`; `b`}, inl ())
length [1; 2] ;; {} ;;
\x. x
Once
  (Null)
1 < 2 => false
let x = 2 in
  x *
  x
";
    answered(
        &["repl"],
        script,
        expect![[r#"
        3 : Int
        (~1, [true], {`a`; `b`}, inl ()) : Int * Bool List * Tok Bag * (Unit + 'a)
        2 : Int
        {} : 'a Bag
        <function> : 'a -> 'a
        <class> : 'a Class
        false : Prop
        4 : Int
    "#]],
    );
}

#[test]
fn declarations_stay_and_may_take_any_name() {
    let script = r"let length = 3
let twice f x = f (f x) ;; twice (\n. n * length) 1
data Shape = Dot of Unit | Line of Int ;;
Line length
let length = 4
infix 6 minus
let minus a b = a - b
length minus 1 minus 1
input ask : Shape
:class ask'base
:event ask (Dot ())
:event ask Line 2 ;;
";
    answered(
        &["repl"],
        script,
        expect![[r#"
            length : Int
            twice : ('a -> 'a) -> 'a -> 'a
            9 : Int
            data Shape = Dot of Unit | Line of Int
            Line 3 : Shape
            length : Int
            minus : Int -> Int -> Int
            2 : Int
            input ask, ``ask`` : Shape
            Shape Class, no events so far at location `here`
            {Dot}
            {Line 2}
        "#]],
    );
}

#[test]
fn a_class_is_fed_events_by_hand() {
    let [spec, _] = counter("repl by hand");
    let script = ":class Sum
:event add 3
:event ``add`` 4
:e add 6
:events
:undo 2 ;;
:event total (here, 1)
:reset
:events
:class (\\slf. \\n. \\sum. {n; sum}) o (add'base, Sum) at somewhere
:event add 1
:class State (\\slf. slf, \\slf. \\n. \\s. s, add'base)
";
    answered(
        &["repl", &spec],
        script,
        expect![[r#"
            Int Class, no events so far at location `here`
              Sum = 0
            {4}
              Sum = 4
            {7}
              Sum = 7
            {9}
              Sum = 9
              1  add 3                {4}
              2  ``add`` 4            {7}
              3  add 6                {9}
            1 event so far at location `here`
              Sum = 4
            {4}
              Sum = 4
            no events so far at location `here`
              Sum = 0
            no events
            Int Class, no events so far at location `somewhere`
              Sum = 0
            {1; 12}
              Sum = 12
            Loc Class, no events so far at location `here`
              State at <input>:12:8 = here
        "#]],
    );
}

#[test]
fn a_configuration_gives_values_types_and_locations() {
    let [spec, config] = counter("repl with a configuration");
    let script = "client
nodes
item
:class
:event add 3
:signed add 4
:events
:class Report at n2
:event add 3
:class Last
:event put (2, `two`)
:event put (3, `three`)
:type total'send desk
";
    answered(
        &["repl", &spec, "--config", &config],
        script,
        expect![[r#"
            desk : Loc
            {n1; n2} : Loc Bag
            (1, `one`) : Int * Tok
            Interface Class, no events so far at location `n1`
              Sum = 0
            {total'send desk (n1, 4)}
              Sum = 4
            {total'send desk (n1, 7)}
              Sum = 7
              1  add 3                {total'send desk (n1, 4)}
              2  signed add 4         {total'send desk (n1, 7)}
            Interface Class, no events so far at location `n2`
              Sum = 0
            {total'send desk (n2, 4)}
              Sum = 4
            (Int * Tok) Class, no events so far at location `n1`
              Last = (1, `one`)
            {(1, `one`)}
              Last = (2, `two`)
            {(2, `two`)}
              Last = (3, `three`)
            Loc * Int -> Interface
        "#]],
    );
}

#[test]
fn each_mistake_is_told_at_its_place_and_the_script_goes_on() {
    let [spec, _] = counter("repl with mistakes");
    let script = "1 + )
1 + true
unknown
let x =
  share true
client
1 / 0
:class client
:class Report
:event add 3
:class Sum
:event add 0
:event add
:event add true
:event ad 3
:event 3
:event
:undo
:undo all
:class Sum at (here)
:evnt add 3
:type let x = 1
:type
main Null
x
(1,";
    refused(
        &["repl", &spec],
        script,
        expect![[r#"
            <input>:1:5: error[EV0010]: unexpected `)`
            <input>:2:5: error[EV0201]: type mismatch
            <input>:3:1: error[EV0101]: unknown name `unknown`
            <input>:5:9: error[EV0201]: type mismatch
            <input>:6:1: error[EV0403]: the parameter `client` has no value
            error: <input>:7:1: division by zero
            error: this is not a class: its type is `Loc`
            <input>:9:8: error[EV0403]: the parameter `client` has no value
            error: no class is chosen: choose one with `:class`
            error: counter.evml:9:15: division by zero; the event has no effect
            <input>:13:8: error[EV0201]: type mismatch
            <input>:14:12: error[EV0201]: type mismatch
            <input>:15:8: error[EV0405]: there is no message `ad`
            <input>:16:8: error[EV0010]: this is not a message
            error: expected `:event MESSAGE [VALUE]`
            error: there is no event to undo
            error: expected `:undo [TIMES]`
            <input>:20:8: error[EV0201]: only a function can be given an argument
            <input>:20:12: error[EV0101]: unknown name `at`
            error: there is no command `:evnt`: did you mean `:event`?
            <input>:22:16: error[EV0010]: unexpected end of the text
            error: expected `:type EXPRESSION`
            <input>:24:6: error[EV0010]: the main class of a specification cannot be entered here
            <input>:25:1: error[EV0101]: unknown name `x`
            <input>:26:4: error[EV0010]: `(` is not closed
        "#]],
    );
}

#[test]
fn what_is_not_there_is_told_with_what_there_is() {
    let [spec, config] = counter("repl with wrong names");
    refused(
        &["repl", &spec, "--config", &config],
        ":class Sum at n3\n:class Sum at x",
        expect![[r#"
            error: the configuration has no location `n3`: did you mean `n1`?
            error: the configuration has no location `x`: the locations are `n1`, `n2`, `desk`
        "#]],
    );
    refused(
        &["repl"],
        ":class\n:class Null\n:event add 3",
        expect![[r#"
            error: there is no main class: write a class after `:class`
            <input>:3:8: error[EV0405]: there is no message `add`
        "#]],
    );
}

#[test]
fn findings_show_what_was_typed() {
    let [spec, _] = counter("repl findings");
    let script = "1\n:class Report";
    let Ended { err, .. } = evc_reading(script.as_bytes(), &["repl", &spec]);
    // The folder differs between machines.
    let shown: Vec<&str> = err.lines().filter(|line| !line.contains("counter.evml")).collect();
    expect![[r#"
        error[EV0403]: the parameter `client` has no value
          ┌─ <input>:2:8
          │
        2 │ :class Report
          │        ^^^^^^ this needs its value
          │
          │
        3 │ parameter client : Loc
          │           ------ declared here
          │
          = help: give `client` a value in a configuration, and start with `--config`
    "#]]
    .assert_eq(&shown.join("\n"));
}

#[test]
fn an_event_that_faults_leaves_the_states() {
    let [spec, _] = counter("repl faults");
    let script = ":class Sum\n:event add 3\n:event add 0\n:event add 3\n";
    let Ended { status, out, err } = evc_reading(script.as_bytes(), &["repl", &spec]);
    assert_eq!(status, Some(1));
    expect![[r#"
        Int Class, no events so far at location `here`
          Sum = 0
        {4}
          Sum = 4
        {8}
          Sum = 8
    "#]]
    .assert_eq(&out);
    let last = err.lines().last().unwrap_or_default();
    assert_eq!(last, "error: counter.evml:9:15: division by zero; the event has no effect");
}

#[test]
fn what_keeps_it_from_starting_has_the_usual_status() {
    assert_eq!(run(&["repl"]).status, Some(0));
    assert_eq!(run(&["repl", "-"]).status, Some(1));
    assert_eq!(run(&["repl", "nowhere.evml"]).status, Some(2));
    assert_eq!(run(&["repl", "--config", "three.toml"]).status, Some(2));
    assert_eq!(evc_reading(b":quit\n1 + true\n", &["repl"]).status, Some(0));
}

/// Uses `script` of util-linux, which runs the command on a terminal.
#[cfg(target_os = "linux")]
#[test]
fn a_terminal_has_a_prompt_and_a_history() {
    let state = folder("repl state");
    let command = format!("'{}' repl", evc(&[]).get_program().display());
    if std::process::Command::new("script").arg("--version").output().is_err() {
        return; // This machine has no `script`, and so no terminal to offer.
    }
    let mut script = std::process::Command::new("script");
    script.args(["-qec", &command, "/dev/null"]).env("XDG_STATE_HOME", &state).env("TERM", "xterm");
    let Ended { status, out, .. } = crate::command::end_of(&mut script, b"20 + 3\r:quit\r");
    assert_eq!(status, Some(0), "{out}");
    assert!(out.contains("> ") && out.contains("23 : Int"), "{out}");
    let history = fs::read_to_string(state.join("evc/history")).expect("there is a history");
    assert!(history.contains("20 + 3"), "{history}");
}

#[test]
fn a_class_begins_at_a_node_that_runs_it() {
    let [specification, config] = counter("repl placement");
    let roles =
        "process Count = \\slf. 0 on add slf n sum = (sum + n, {total'send client (slf, n)}) ;;
        class Others = Count @ {node | node in nodes, node <> client} ;;
        main Report @ {client} || Others";
    fs::write(&specification, COUNTER.replace("main Report @ nodes", roles)).expect("it is there");
    fs::write(&config, CONFIG.replace("client = \"desk\"", "client = \"n1\""))
        .expect("it is there");
    for (class, node) in [
        ("Count", "n2"),
        ("Count'state", "n2"),
        ("Prior (Count'memory)", "n2"),
        ("Count at n1", "n1"),
        ("Report", "n1"),
        ("Last", "n1"),
        ("", "n1"),
    ] {
        let script = format!(":class {class}\n");
        let ended = evc_reading(script.as_bytes(), &["repl", &specification, "-c", &config]);
        assert!(
            ended.out.contains(&format!("no events so far at location `{node}`\n")),
            "{class}: {}{}",
            ended.out,
            ended.err
        );
    }
}
