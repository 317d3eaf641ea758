//! Searches in parts: `--part`, `evc join`, and the jobs that `evc service` writes.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use expect_test::expect;

use crate::command::{Ended, end_of, evc, folder};

/// A register whose claim fails if its two writes arrive in the wrong order.
const REGISTER: &str = r"
specification register
input start : Unit
internal write : Int
class Value = State (\slf. 0, \slf. \n. \old. n, write'base) ;;
ordering grows on old then new in Value == old <= new ;;
class Write = (\slf. \(). {write'send slf 1; write'send slf 2}) o start'base ;;
class Idle = (\slf. \n. \value. {write'send slf n | value < 0}) o (write'base, Value) ;;
main Write || Idle
";

const CONFIG: &str = r#"
[locations]
a = "127.0.0.1:7001"

[[messages]]
to = "a"
header = "start"
value = "()"
"#;

struct Project(PathBuf);

impl Project {
    fn new(name: &str, specification: &str) -> Self {
        let project = Self(folder(&format!("parts {name}")));
        project.write("it's/r.evml", specification);
        project.write("r.toml", CONFIG);
        project
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.0.join(name);
        fs::create_dir_all(path.parent().expect("it is in the project")).expect("it can be made");
        fs::write(path, text).expect("the folder is there");
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).expect("the file is there")
    }

    /// Runs `evc`; `FILES` stands for the specification and its configuration.
    fn run(&self, line: &str, input: &str) -> Ended {
        let line = line.replace("FILES", "it's/r.evml --config r.toml");
        end_of(evc(&line.split(' ').collect::<Vec<_>>()).current_dir(&self.0), input.as_bytes())
    }

    /// The output of some parts of a search.
    fn parts(&self, line: &str, parts: &[&str]) -> String {
        parts.iter().map(|part| self.run(&format!("{line} --part {part}"), "").out).collect()
    }

    /// The status of a command, and all that it prints.
    fn told(&self, line: &str, input: &str) -> String {
        let Ended { status, out, err } = self.run(line, input);
        format!("{out}{err}status {}\n", status.expect("no signal ends it"))
    }

    /// The output of the tasks of a job: a shell runs its script with each number in a variable.
    fn tasks(&self, script: &str, variable: &str, count: u32) -> String {
        let programs = Path::new(env!("CARGO_BIN_EXE_evc")).parent().expect("it is in a folder");
        let task = |number: u32| {
            let mut shell = Command::new("/bin/sh");
            shell.args(["-c", script]).current_dir(&self.0);
            let ended = end_of(shell.env("PATH", programs).env(variable, number.to_string()), b"");
            assert_eq!(ended.status, Some(0), "{}", ended.err);
            ended.out
        };
        (0..count).map(task).collect()
    }

    /// The output of the two pods of a search: processes in a folder that has only the files of the
    /// ConfigMap.
    fn pods(&self, search: &str) -> String {
        let line =
            format!("service FILES --for kubernetes --image evc:1 --parts 2 --force -- {search}");
        assert_eq!(self.told(&line, ""), "./outer-search.yaml\nstatus 0\n");
        let job = self.read("outer-search.yaml");
        let strings = |start: &str| -> Vec<String> {
            let lines = job.lines().map(str::trim_start).filter(|line| line.starts_with(start));
            let quoted = lines.map(|line| &line[line.find('"').expect("it has a string")..]);
            quoted.map(|text| serde_json::from_str(text).expect("it is also JSON")).collect()
        };
        let pod = Self(folder("parts pod"));
        for (path, text) in strings("path:").iter().zip(strings("text-")) {
            pod.write(path, &text);
        }
        let script = strings("- \"evc ").concat().replace("$$", "$");
        pod.tasks(&script, "JOB_COMPLETION_INDEX", 2)
    }
}

#[test]
fn the_parts_of_a_simulation_add_up_to_the_whole() {
    let project = Project::new("simulation", REGISTER);
    for (runs, parts) in [(20, &["2/3", "0/3", "1/3", "0/3"][..]), (2, &["0/3", "1/3", "2/3"])] {
        let line = format!("sim FILES --schedule random --seed 7 --runs {runs}");
        let whole = project.run(&line, "");
        let joined = project.run("join -", &project.parts(&line, parts));
        let sum = joined.out.strip_prefix("3 of 3 parts\n").unwrap();
        assert!(sum.starts_with(&format!("{runs} runs")) && whole.out.starts_with(sum), "{sum}");
        assert_eq!(joined.status, whole.status);
        assert!(runs < 20 || sum.contains("the shortest run with a violation"), "{sum}");
    }
}

#[test]
fn the_shortest_counterexample_can_be_replayed() {
    let project = Project::new("counterexample", REGISTER);
    let mut text = String::new();
    for line in ["sim FILES --schedule random --runs 20", "verify FILES --search swarm"] {
        text += &project.told("join - --trace run.jsonl", &project.parts(line, &["0/2", "1/2"]));
        let replayed = project.run("sim FILES --replay run.jsonl", "");
        assert!(replayed.out.contains("ordering grows: violated"), "{}", replayed.out);
        fs::remove_file(project.0.join("run.jsonl")).unwrap();
    }
    expect![[r#"
        2 of 2 parts
        20 runs, 80 events
        ordering grows: violated in 13, held in 7
        the shortest run with a violation has 4 events: --seed 0
        status 1
        2 of 2 parts
        11 states; parts may have visited the same ones
        the shortest run with a violation has 4 events: --seed 0
        status 1
    "#]]
    .assert_eq(&text);
}

#[test]
fn without_a_violation_the_status_says_what_is_covered() {
    let project = Project::new("covered", &REGISTER.replace("old <= new", "new <= 2"));
    let mut text = String::new();
    for (line, parts) in [
        ("sim FILES --runs 6", &["0/2", "1/2"][..]),
        ("sim FILES --runs 6", &["1/3"]),
        ("verify FILES --search swarm --plain", &["0/2", "1/2"]),
        ("verify FILES --search swarm --plain --max-states 2", &["0/2", "1/2"]),
    ] {
        text += &project.told("join -", &project.parts(line, parts));
    }
    expect![[r#"
        2 of 2 parts
        6 runs, 24 events
        ordering grows: held in 6
        status 0
        1 of 3 parts
        2 runs, 8 events
        ordering grows: held in 2
        missing parts: 0, 2
        status 3
        2 of 2 parts
        14 states; parts may have visited the same ones
        one part has covered all states: its output has the verdict
        status 0
        2 of 2 parts
        6 states; parts may have visited the same ones
        incomplete: no part has found a violation, or covered all states
        status 3
    "#]]
    .assert_eq(&text);
}

#[test]
fn only_the_whole_reports_of_one_search_are_joined() {
    let project = Project::new("mistakes", &REGISTER.replace("old <= new", "new <= 2"));
    let first = project.parts("sim FILES --runs 4", &["0/2"]);
    let other_options = project.parts("sim FILES --runs 5", &["1/2"]);
    project.write("it's/r.evml", &REGISTER.replace("old <= new", "new <= 3"));
    let other_text = project.parts("sim FILES --runs 4", &["1/2"]);
    let cut = first.trim_end().trim_end_matches('}').to_owned();
    let inputs = [first.clone() + &other_options, first + &other_text, cut, "no report".to_owned()];
    let mut text: String = inputs.iter().map(|input| project.told("join -", input)).collect();
    for line in [
        "sim FILES --runs 4 --part 2/2",
        "verify FILES --part 0/2",
        "service FILES --for slurm --parts 2 -- sim",
        "service FILES --for slurm --parts 2 -- verify",
        "service FILES --parts 2 -- sim --runs 4",
    ] {
        text += &project.told(line, "");
    }
    expect![[r#"
        error: -:6: expected a part of the search at -:3, found another search
          help: all parts need the same options, texts and version of evc
        status 1
        error: -:6: expected a part of the search at -:3, found another search
          help: all parts need the same options, texts and version of evc
        status 1
        error: -:3: expected the report of a part, found a damaged one
          help: run that part again, with this version of evc
        status 1
        error: no part has reported its results in these files
          help: name the output of `evc sim --part` or `evc verify --part`
        status 1
        error: invalid value '2/2' for '--part <I/N>': expected the number of a part, from 0, and that of all parts, as in `0/8`

        For more information, try '--help'.
        status 2
        error: a breadth-first search has no parts
          help: add `--search mixed`, `--search swarm` or `--search random`
        status 2
        error: the search cannot run in parts: the following required arguments were not provided: --runs <N>
          help: write `-- sim --runs 10000` or `-- verify --search swarm --time 600`
        status 2
        error: a breadth-first search has no parts
          help: add `--search mixed`, `--search swarm` or `--search random`
        status 2
        error: systemd runs no parts of a search
          help: add `--for kubernetes` or `--for slurm`
        status 2
    "#]].assert_eq(&text);
}

#[test]
fn the_tasks_of_an_array_job_make_the_whole_search() {
    let project = Project::new("slurm", REGISTER);
    project.run("service FILES --for slurm --parts 3 -- sim --schedule random --runs 20", "");
    let script = project.read("register-search.sbatch");
    expect![[r##"
        #!/bin/sh
        #SBATCH --job-name=register-search
        #SBATCH --array=0-2
        #SBATCH --output=register-search-%a.out
        # Afterwards: evc join register-search-*.out
        evc sim 'it'\''s/r.evml' --config=r.toml --schedule random --runs 20 --part "$SLURM_ARRAY_TASK_ID/3"
        case $? in 0 | 1 | 3) ;; *) exit 1 ;; esac
    "##]].assert_eq(&script);
    let joined = project.run("join -", &project.tasks(&script, "SLURM_ARRAY_TASK_ID", 3));
    assert!(joined.out.starts_with("3 of 3 parts\n20 runs"), "{}", joined.out);
    assert_eq!(joined.status, Some(1));
}

#[test]
fn the_pods_of_an_indexed_job_make_the_whole_search() {
    let project =
        Project::new("kubernetes", "specification outer\ninclude register\nmain register_main");
    project.write("register/register.evml", REGISTER);
    let joined = project.run("join -", &project.pods("verify --search swarm"));
    assert!(joined.out.starts_with("2 of 2 parts\n"), "{}", joined.out);
    assert_eq!(joined.status, Some(1));

    project.write("networks/n.toml", "[network]\ndrop = 1.0\n");
    let whole = project.parts("sim FILES --runs 20 --network networks/n.toml", &["0/2", "1/2"]);
    // The pods have no such folder, so they need another path.
    project.write("other/file", "");
    for option in ["--network other/../networks/n.toml", "--network=other/../networks/n.toml"] {
        let pods = project.pods(&format!("sim {option} --runs 20"));
        assert_eq!(project.told("join -", &pods), project.told("join -", &whole));
    }
}

#[test]
fn parts_with_different_networks_are_not_joined() {
    let project = Project::new("networks", &REGISTER.replace("old <= new", "new <= 2"));
    let part = |part: &str, delay: u32| {
        project.write("n.toml", &format!("[network]\ndelay = {delay}\n"));
        project.parts("sim FILES --runs 4 --network n.toml", &[part])
    };
    assert_eq!(project.run("join -", &(part("0/2", 1) + &part("1/2", 1))).status, Some(0));
    let mixed = project.told("join -", &(part("0/2", 1) + &part("1/2", 2)));
    assert!(mixed.contains("found another search"), "{mixed}");
}
