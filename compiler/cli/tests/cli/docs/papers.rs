//! The commands on the page of the papers name files that exist, and end as their statuses say.

use std::collections::BTreeSet;

use evc_tests::{read, root};

use crate::command::run;
use crate::solver::has_solver;

/// A row of a table of results has a command of evc.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Command {
    arguments: Vec<String>,
    exit_status: i32,
}

/// Returns the commands of evc in the third column of the page's tables.
fn commands() -> BTreeSet<Command> {
    let page = read(&root().join("stdlib/doc/papers.md"));
    let mut commands = BTreeSet::new();
    for line in page.lines() {
        let cells: Vec<&str> = line.split('|').map(str::trim).collect();
        let ["", _result, _file, command, status, ""] = cells[..] else { continue };
        let Some(command) = command.trim_matches('`').strip_prefix("evc ") else { continue };
        for (word, checker) in [("proved", "prove"), ("searched", "verify"), ("simulated", "sim")] {
            if status.starts_with(word) {
                assert!(command.starts_with(checker), "`evc {command}` cannot show `{status}`");
            }
        }
        let arguments = command.split(' ').map(str::to_owned).collect();
        let exit_status = if status.starts_with("not evaluated") { 3 } else { 0 };
        commands.insert(Command { arguments, exit_status });
    }
    assert!(commands.len() > 20, "the tables have another form");
    commands
}

#[test]
fn the_commands_name_files_that_exist() {
    for Command { arguments, .. } in commands() {
        for path in arguments.iter().filter(|argument| argument.contains('/')) {
            assert!(root().join(path).exists(), "there is no `{path}`");
        }
    }
}

#[test]
#[ignore = "long"]
fn the_commands_end_as_their_statuses_say() {
    let has_solver = has_solver();
    let mut wrong = Vec::new();
    for Command { arguments, exit_status } in commands() {
        let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
        if arguments.starts_with(&["prove"]) && !has_solver {
            continue;
        }
        let ended = run(&arguments);
        if ended.status != Some(exit_status) {
            wrong.push(format!("evc {}\n{}{}", arguments.join(" "), ended.out, ended.err));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
