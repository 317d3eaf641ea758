//! Solvers that misbehave. Each is a script that stands in for `z3`.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use super::Files;
use crate::command::{Ended, end_of, evc, folder};
use crate::solver::has_solver;

/// A false claim whose induction needs cores and models, and for which evc tries to learn lemmas.
const FALLING: &str = r"specification falling
parameter node : Loc
input tick : Unit
internal fall : Int
class Height = Memory (\slf. 0, \slf. \n. \height. height + n, fall'base) ;;
class Speed = Memory (\slf. 0, \slf. \(). \speed. speed - 1, tick'base) ;;
invariant high on height in Height == height >= 0 ;;
main ((\slf. \(). \speed. {fall'send slf speed}) o (tick'base, Speed)) @ {node}
";

/// Runs a command with a script as `z3`. In the script, `z3` is the real one.
fn with_solver(name: &str, script: &str, line: &str) -> (Files, Ended) {
    let files = Files { folder: folder(&format!("solver {name}")) };
    files.write("evml", FALLING);
    let path = files.folder.join("z3");
    fs::write(&path, format!("#!/bin/sh\nPATH=${{PATH#*:}}\n{script}\n")).expect("it has a folder");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("it was written");
    let others = std::env::var("PATH").expect("there is a PATH");
    let mut command = evc(&line.split(' ').collect::<Vec<_>>());
    command.current_dir(&files.folder).env("PATH", format!("{}:{others}", files.folder.display()));
    let ended = end_of(&mut command, b"");
    (files, ended)
}

#[test]
#[ignore = "slow"]
fn a_reply_of_another_form_is_an_error() {
    if !has_solver() {
        return;
    }
    for (command, reply, expected) in [
        ("(get-unsat-core)", "unsupported", "a list of premises"),
        ("(get-unsat-core)", "(premise99)", "a list of premises"),
        ("(check-sat)", "timeout", "`sat`, `unsat` or `unknown`"),
        ("(get-value*", "()", "a value for each term"),
        ("(get-info*", "(:memory 5)", "the count of its work"),
        ("(check-sat-assuming*", "", "`sat`, `unsat` or `unknown`"),
    ] {
        let pattern = command.replace('(', "\\(").replace(')', "\\)");
        let script = format!(
            "while IFS= read -r line; do\n\
               case $line in {pattern}) line='(echo \"{reply}\")' ;; esac\n\
               printf '%s\\n' \"$line\"\n\
             done | z3 \"$@\""
        );
        let (_, Ended { status, out, err }) = with_solver("form", &script, "prove p.evml");
        assert_eq!(status, Some(2), "{command}: {out}{err}");
        assert!(
            err.contains(&format!("the solver has failed: expected {expected}, found")),
            "{err}"
        );
    }
}

/// The solver answers its first command, and then sleeps.
const SLEEPER: &str = "echo $$ > p.pid; read line; echo 'end of answers'; exec sleep 600";

/// Checks that evc has given up, and has ended the solver.
fn check_given_up(name: &str, line: &str, reason: &str) {
    let (files, Ended { status, out, err }) = with_solver(name, SLEEPER, line);
    assert_eq!(status, Some(3), "{out}{err}");
    assert!(out.ends_with(&format!("not proved: {reason}\n")), "{out}");
    // On a busy machine, the limit may come before the script has written anything.
    let process = fs::read_to_string(files.folder.join("p.pid")).unwrap_or_default();
    let probe = Command::new("sh").args(["-c", &format!("kill -0 {process}")]).output();
    assert!(!probe.expect("there is a shell").status.success(), "the solver still runs");
}

#[test]
fn a_time_limit_ends_the_solver() {
    check_given_up("time", "prove p.evml --time 1", "the time limit of 1 second was reached");
}

#[test]
#[ignore = "slow"]
fn a_solver_that_ignores_its_limit_is_ended() {
    let reason = "the solver has not answered in 60 s; `--time` allows more time";
    check_given_up("patience", "prove p.evml", reason);
}

/// The solver calls each query with premises or a negated goal contradictory, except those that
/// look for vacuity. So only the search can notice that the claim is false.
#[test]
#[ignore = "slow"]
fn a_run_exposes_a_wrong_proof() {
    if !has_solver() {
        return;
    }
    let script = "is_denied=no\n\
        while IFS= read -r line; do\n\
          case $line in\n\
            '(reset)') is_denied=no ;;\n\
            '(assert (not '*) is_denied=yes ;;\n\
            '(check-sat)') [ $is_denied = yes ] && echo '(assert false)' ;;\n\
          esac\n\
          printf '%s\\n' \"$line\"\n\
        done | z3 \"$@\"";
    let config = "[locations]\nn = \"127.0.0.1:7001\"\n[parameters]\nnode = \"n\"\n\
        [[clients]]\nto = \"n\"\nheader = \"tick\"\nvalues = [\"()\"]\ntimes = 3\n";
    let script = format!("cat > p.toml <<'END'\n{config}END\n{script}");
    let (_, Ended { status, out, err }) = with_solver("wrong", &script, "prove p.evml");
    assert_eq!(status, Some(1), "{out}{err}");
    let verdict =
        "high: violated: the run below meets all that the proof assumes, so evc has a bug";
    assert!(out.contains(verdict) && !out.contains("high: proved"), "{out}");
}
