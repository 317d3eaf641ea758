//! Effects of the terminal on outputs: colours and widths.

use std::process::Command;

use crate::CONFIG;
use crate::command::{SPEC, end_of, evc, folder, root, run};
use crate::kit::terminal::{answered, shown};
use crate::solver::has_solver;

/// A run of the ring example.
const SIMULATED: [&str; 4] = ["sim", SPEC, "--config", CONFIG];

/// A command that finds an error.
const REFUSED: [&str; 2] = ["check", "examples/leader-ring/three.toml"];

/// The command with these environment variables.
fn with(arguments: &[&str], variables: &[(&str, &str)]) -> Command {
    let mut command = evc(arguments);
    command.envs(variables.iter().copied());
    command
}

/// Options, variables, and whether the output must be coloured.
type Case = (&'static [&'static str], &'static [(&'static str, &'static str)], bool);

#[test]
fn only_terminals_have_colours_unless_somebody_says_otherwise() {
    let cases: [Case; 9] = [
        (&[], &[], true),
        (&[], &[("NO_COLOR", "")], true),
        (&[], &[("NO_COLOR", "1")], false),
        (&[], &[("NO_COLOR", "0")], false),
        (&[], &[("TERM", "dumb")], false),
        (&["--color", "auto"], &[("NO_COLOR", "1")], false),
        (&["--color", "never"], &[], false),
        (&["--color", "always"], &[("NO_COLOR", "1")], true),
        (&["--color=always"], &[("TERM", "dumb")], true),
    ];
    for (options, variables, is_coloured) in cases {
        for arguments in [&SIMULATED[..], &REFUSED, &["sim", "--help"], &["sim", "--nothing"]] {
            let arguments = [arguments, options].concat();
            let text = shown(with(&arguments, variables), 100);
            assert_eq!(text.contains("\u{1b}["), is_coloured, "{arguments:?} {variables:?} {text}");
        }
    }
    for arguments in [&SIMULATED[..], &REFUSED] {
        let plain = run(arguments);
        assert!(!format!("{}{}", plain.out, plain.err).contains('\u{1b}'), "{plain:?}");
        let coloured = run(&[arguments, &["--color", "always"]].concat());
        assert!(format!("{}{}", coloured.out, coloured.err).contains('\u{1b}'), "{coloured:?}");
    }
}

/// The solver hesitates before it starts, so the first update of the line is due.
#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn a_proof_shows_its_progress_on_a_terminal() {
    use std::os::unix::fs::PermissionsExt;

    if !has_solver() {
        return;
    }
    let folder = folder("terminals/progress");
    let path = std::env::var("PATH").expect("there is a PATH");
    let script = folder.join("z3");
    std::fs::write(&script, format!("#!/bin/sh\nsleep 1\nPATH='{path}' exec z3 \"$@\"\n")).unwrap();
    std::fs::set_permissions(&script, PermissionsExt::from_mode(0o755)).unwrap();
    let path = format!("{}:{path}", folder.display());
    let arguments = ["prove", SPEC, "--check", "leaders_vote", "--color", "never"];
    let text = shown(with(&arguments, &[("PATH", &path)]), 100);
    assert!(text.contains("\rproving contracts\u{1b}[K\r"), "{text:?}");
    assert!(text.contains("invariant leaders_vote: proved"), "{text:?}");
}

#[test]
fn charts_are_as_wide_as_their_terminal() {
    let widest = |text: &str| text.lines().map(|line| line.chars().count()).max();
    let arguments = [&SIMULATED[..], &["--color", "never"]].concat();
    let chart = |columns, variables: &[_]| {
        let text = shown(with(&arguments, variables), columns);
        // The lines after the chart are sentences, which may be longer.
        text.lines().take_while(|line| !line.contains("events, ")).collect::<Vec<_>>().join("\n")
    };
    let whole = widest(&end_of(&mut evc(&arguments), b"").out);
    assert!(whole > Some(80), "the example is wider than a small terminal");
    assert_eq!(widest(&chart(200, &[])), whole);
    let piped = end_of(&mut with(&arguments, &[("COLUMNS", "70")]), b"").out;
    let piped = piped.lines().take_while(|line| !line.contains("events, "));
    assert!(piped.map(|line| line.chars().count()).max() <= Some(70), "a pipe has a width too");
    assert!(widest(&chart(80, &[])) <= Some(80), "{}", chart(80, &[]));
    assert!(widest(&chart(200, &[("COLUMNS", "70")])) <= Some(70), "who sets it means it");
}

/// Replaces cargo by a script that prints its arguments and compiles nothing.
#[cfg(unix)]
#[test]
fn cargo_has_the_colours_that_are_asked_for() {
    use std::os::unix::fs::PermissionsExt;

    let folder = folder("colours of cargo");
    let cargo = folder.join("cargo.sh");
    let script = "#!/bin/sh\ncase $1 in\n  metadata) echo '{\"target_directory\": \"target\"}';;\n  \
                  *) echo \"called: $*\" >&2; exit 1;;\nesac\n";
    std::fs::write(&cargo, script).expect("a file can be written");
    let allowed = std::fs::Permissions::from_mode(0o755);
    std::fs::set_permissions(&cargo, allowed).expect("it is ours");
    let package = folder.join("package");
    let package = package.to_str().expect("a path is text");
    for (options, wanted) in [
        (&["--color", "always"][..], Some("--color always")),
        (&["--color", "never"], Some("--color never")),
        (&[], None),
    ] {
        let arguments = [&["build", SPEC, "--out", package][..], options].concat();
        let ended = end_of(with(&arguments, &[]).env("CARGO", &cargo).current_dir(root()), b"");
        assert!(ended.err.contains("called: build"), "{}", ended.err);
        let called = ended.err.lines().find(|line| line.starts_with("called: "));
        let color = called.and_then(|line| line.find("--color").and_then(|at| line.get(at..)));
        assert_eq!(color, wanted, "{}", ended.err);
    }
}

#[test]
fn all_that_is_typed_ahead_is_answered() {
    let mut command = evc(&["repl"]);
    command.env("XDG_STATE_HOME", folder("history"));
    let text = answered(command, 80, "1 + 1\n2 + 2\nhelp\n3 + 3\n:quit\n");
    for answer in ["2 : Int", "4 : Int", "commands begin with a colon: `:help`", "6 : Int"] {
        assert!(text.contains(answer), "{text}");
    }
}

#[test]
fn a_picture_on_a_terminal_comes_with_advice() {
    let text = shown(evc(&["graph", SPEC]), 80);
    assert!(text.ends_with("`evc graph FILE > graph.svg`\n"), "{text}");
    assert_eq!(run(&["graph", SPEC]).err, "");
}
