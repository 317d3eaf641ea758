//! Names and values with line breaks and escape characters, in all that nodes print.

use std::fs;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{end_of, evc, folder, run_in};

const ECHO: &str = "specification echo
parameter user : Loc
input ask : String
output told : String * Loc
main (\\slf. \\text. {told'send user (text, slf)}) o ask'base
";

/// The name of the node, and how it is printed.
const NODE: &str = "n\nERROR \u{1b}[2J";
const PRINTED: &str = r"n\nERROR \u{1b}[2J";

#[test]
fn a_name_splits_no_line_and_controls_no_terminal() {
    let folder = folder("hostile names");
    let config = format!(
        "[locations]\n\"n\\nERROR \\u001b[2J\" = '127.0.0.1:{}'\nuser = '127.0.0.1:{}'\n\
         [groups]\nexternal = ['user']\n[parameters]\nuser = 'user'\n",
        free_port(),
        free_port()
    );
    fs::write(folder.join("echo.toml"), config).expect("a new folder");
    fs::write(folder.join("echo.evml"), ECHO).expect("a new folder");
    let command = |arguments: &[&str]| {
        let mut command = evc(arguments);
        command.args(["--config", "echo.toml"]).current_dir(&folder);
        command
    };
    let printed = |arguments: &[&str]| {
        let ended = end_of(&mut command(arguments), b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        ended.out
    };
    let mut run = command(&["run", "echo.evml", "--data", "data", "--log", "trace"]);
    let mut node = Node::start(&mut run, &folder, "node");
    let text = "\"\u{9b}2J\u{2028}\"";
    let answer = printed(&["send", "echo.evml", "--to", NODE, "ask", text, "--wait", "told"]);
    let out = wait_for("the output", || Some(node.out()).filter(|out| out.ends_with('\n')));
    node.kill();
    let events = printed(&["log", "data", "echo.evml"]);
    for text in [&answer, &out, &events] {
        assert!(text.contains(r#"told ("\u{9b}2J\u{2028}", "#), "{text}");
    }
    for text in [answer, out, events, node.log(), printed(&["certs"]), printed(&["keys"])] {
        assert!(text.contains(PRINTED), "{text}");
        assert!(!text.lines().any(|line| line.starts_with("ERROR ")), "{text}");
        assert!(!text.contains(['\u{1b}', '\u{9b}', '\u{2028}']), "{text}");
    }
}

#[test]
fn a_name_stays_text_in_reports_pictures_and_tests() {
    let home = folder("hostile names in reports");
    let specification = "specification twice\ninternal step : Int\n\
        class Steps = State (\\slf. 0, \\slf. \\n. \\sum. n, step'base) ;;\n\
        invariant small on sum in Steps == sum < 1 ;;\n\
        main Output (\\slf. {step'send slf 1}) || ((\\slf. \\n. \\sum. {step'send slf n | sum < 1}) o (step'base, Steps))\n";
    fs::write(home.join("s.evml"), specification).expect("a new folder");
    let config = "[locations]\n\"a\\u001b[1m\\r\\nb\" = '127.0.0.1:1'\n";
    fs::write(home.join("s.toml"), config).expect("a new folder");
    let read = |name: &str| fs::read_to_string(home.join(name)).expect("it is written");
    let texts = [
        run_in(&home, &["sim", "s.evml"]).out,
        run_in(&home, &["verify", "s.evml", "--emit-test", "t.rs"]).out,
        read("t.rs"),
        run_in(&home, &["machine", "s.evml", "--config", "s.toml", "--out", "m.svg"]).out,
        read("m.svg"),
    ];
    assert!(texts[0].contains(" at a"), "{}", texts[0]);
    for text in texts {
        assert!(!text.contains(['\u{1b}', '\r']), "{text:?}");
    }
}
