//! Searches in parts: `--part`, `evc join`, and the jobs that `evc service` writes.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use evc_api::parts::Part;
use evc_runtime::rng::Rng;
use expect_test::expect;

use crate::command::{Ended, end_of, evc, folder};
use crate::laws::verdicts::laws::pick;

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
fn parts_join_whatever_the_order_of_their_claims() {
    let claim = "invariant small on value in Value == value < 3 ;;\nclass Write";
    let project = Project::new("order of claims", &REGISTER.replace("class Write", claim));
    let part =
        |claims, part| project.parts(&format!("verify FILES --search swarm {claims}"), &[part]);
    let parts =
        part("--only grows --only small", "0/2") + &part("--only small --only grows", "1/2");
    let joined = project.told("join -", &parts);
    assert!(joined.starts_with("2 of 2 parts\n"), "{joined}");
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
        ordering grows: violated in 13 runs, held in 7 runs
        the shortest run with a violation has 4 events: --seed 0
        status 1
        2 of 2 parts
        11 states in total; several parts may have counted the same state
        the shortest run with a violation has 4 events: --seed 0
        status 1
    "#]]
    .assert_eq(&text);
}

#[test]
fn a_file_without_results_is_named_as_text_and_as_json() {
    let project = Project::new("silent", &REGISTER.replace("old <= new", "new <= 2"));
    project.write("killed.out", "out of memory\n");
    let part = project.parts("sim FILES --runs 6", &["0/2"]);
    let text = project.told("join - killed.out", &part);
    expect![[r#"
        1 of 2 parts
        3 runs, 12 events
        ordering grows: held in 3 runs
        left out: the file `killed.out`, because no result of a part was found there
        left out: the part `1`, because the input files lack the results
        status 3
        {"command":"join","answer":"unknown","status":3,"verdict":"incomplete","summary":"1 of 2 parts","parts":1,"seed":null,"left_out":[{"kind":"file","names":["killed.out"],"description":"the file `killed.out`","reason":"no result of a part was found there","status":0},{"kind":"part","names":["1"],"description":"the part `1`","reason":"the input files lack the results","status":3}]}
        status 3
    "#]].assert_eq(&(text + &project.told("join - killed.out --json", &part)));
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
        ordering grows: held in 6 runs
        status 0
        1 of 3 parts
        2 runs, 8 events
        ordering grows: held in 2 runs
        left out: the parts `0` and `2`, because the input files lack the results
        status 3
        2 of 2 parts
        14 states in total; several parts may have counted the same state
        one part has covered all states: see its output for the verdict
        status 0
        2 of 2 parts
        6 states in total; several parts may have counted the same state
        left out: some runs, because no part has covered all states
        incomplete: no part has found a violation, and none has covered all states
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
        "service FILES --cpu 2",
        "service FILES --for kubernetes --image i --time-limit 60",
    ] {
        text += &project.told(line, "");
    }
    expect![[r#"
        error: -:6: expected a part of the search at -:3, found another search
          help: all parts need the same `--runs`
        status 1
        error: -:6: expected a part of the search at -:3, found another search
          help: all parts need the same source files, configuration and version of evc
        status 1
        error: -:3: expected the report of a part, found a damaged one
          help: run that part again, with this version of evc
        status 1
        error: no part has reported its results in these files
          help: name the output of `evc sim --part` or `evc verify --part`
        status 1
        error: invalid value '2/2' for '--part <I/N>': expected the index of a part (from 0) and the number of parts, as in `0/8`

        For more information, try '--help'.
        status 2
        error: `--part` cannot split a breadth-first search
          help: add `--search mixed`, `--search swarm` or `--search random`
        status 2
        error: the search cannot run in parts: the following required arguments were not provided: --runs <N>
          help: write `-- sim --runs 10000` or `-- verify --search swarm --time 600`
        status 2
        error: `--part` cannot split a breadth-first search
          help: add `--search mixed`, `--search swarm` or `--search random`
        status 2
        error: evc cannot write systemd units for the parts of a search
          help: add `--for kubernetes` or `--for slurm`
        status 2
        error: `--cpu` is only for pods and the parts of a search
          help: remove it, or add `--for kubernetes`
        status 2
        error: `--time-limit` is only for the jobs of Slurm
          help: remove it, or add `--for slurm`
        status 2
    "#]].assert_eq(&text);
}

#[test]
#[ignore = "slow"]
fn parts_are_not_joined_after_an_edit_of_anything_that_they_read() {
    let project = Project::new("edits", &REGISTER.replace("old <= new", "new <= 2"));
    let client = "[[clients]]\nto = 'a'\nheader = 'start'\nvalues = ['()']\ntimes = 1\n";
    let search = "verify FILES --search swarm --max-states 5";
    let mixed = "verify FILES --search mixed --runs 2";
    let is_joined_after = |line: &str, file: &str, before: &str, after: &str| {
        project.write("r.toml", CONFIG);
        project.write(file, before);
        let first = project.parts(line, &["0/2"]);
        project.write(file, after);
        let joined = project.run("join -", &(first + &project.parts(line, &["1/2"])));
        assert!(
            joined.out.starts_with("2 of 2") || joined.err.contains("another search"),
            "{line}"
        );
        joined.err.is_empty()
    };
    let with = |addition: &str| format!("{CONFIG}{addition}");
    for (before, after) in [
        ("", client.to_owned()),
        (client, client.replace("times = 1", "times = 2")),
        (client, format!("{client}at = 5\n")),
        ("", "at = 5\n".to_owned()),
        ("", "[environment]\ndup = 1\n".to_owned()),
        ("[verify]\n", "[verify]\nclaims = ['grows']\n".to_owned()),
        ("[verify]\n", "[verify]\n[verify.expect]\ngrows = 'no violation found'\n".to_owned()),
    ] {
        assert!(!is_joined_after(search, "r.toml", &with(before), &with(&after)), "{after}");
    }
    assert!(!is_joined_after(mixed, "it's/r.proof", "", "let lemma = true ;;"));
    let trace =
        |steps| project.run(&format!("sim FILES --steps {steps} --no-claims --json"), "").out;
    let following = &format!("{mixed} --follow t.jsonl");
    assert!(!is_joined_after(following, "t.jsonl", &trace(1), &trace(2)));
    assert!(is_joined_after(following, "t.jsonl", &trace(2), &trace(2)));
    assert!(is_joined_after(search, "r.toml", CONFIG, &format!("# A comment.\n{CONFIG}")));
}

#[test]
fn the_parts_of_different_seeds_have_no_run_in_common() {
    let first = |seed| Part { index: 0, count: 1 }.seed(seed);
    assert_eq!((0..3).map(|index| Part { index, count: 3 }.seed(0)).collect::<Vec<_>>(), [0, 1, 2]);
    // Jobs are seeded by their numbers, or by the seconds of their days.
    for gap in [1, 10_000, 86_400, 1 << 32] {
        let mut firsts: Vec<u64> = (0..1000).map(|job| first(job * gap)).collect();
        firsts.sort_unstable();
        // The seeds of the mixed runs of a part are 10,000 apart.
        let runs = firsts.windows(2).map(|pair| (pair[1] - pair[0]) / 10_000).min();
        assert!(runs > Some(1_000_000), "{gap}: {runs:?}");
    }
}

#[test]
fn a_part_makes_the_search_of_the_seed_that_it_reports() {
    let project = Project::new("seeds", REGISTER);
    for order in ["depth", "random", "swarm", "mixed"] {
        let search = format!("verify FILES --search {order}");
        let part = project.parts(&format!("{search} --seed 1"), &["1/3"]);
        let joined = project.run("join -", &part).out;
        let seed = joined.split("--seed ").nth(1).and_then(|rest| rest.lines().next());
        let seed: u64 = seed.expect("it finds the violation").parse().unwrap();
        let offset = seed.checked_sub(Part { index: 1, count: 3 }.seed(1));
        assert!(offset.is_some_and(|it| it % 10_000 == 0 && it < 1 << 30), "{order}: {seed}");
        let alone = project.run(&format!("{search} --seed {seed}"), "");
        assert!(order == "mixed" || part.starts_with(&alone.out), "{part}{}", alone.out);
        assert_eq!(alone.status, Some(1));
    }
}

/// A random spelling of a command, with options that change no result.
fn spelled(command: &str, options: &[&str], rng: &mut Rng) -> String {
    let mut words = options.to_vec();
    words.push(pick(&["it's/r.evml", "./it's/r.evml", "copy.evml"], rng));
    words.push(pick(&["-c r.toml", "-c./r.toml", "--config ./r.toml"], rng));
    let others = match command {
        "sim" => "--engine interp,--chart-from 1,--chart-to 9",
        _ => "--threads 1,--memory 900,--engine interp,--progress,--json,--emit-test t.rs",
    };
    let shared = ["--color never", "--message-format short", "--trace t.jsonl", "--chart c.txt"];
    words.extend(others.split(',').chain(shared).filter(|_| rng.below(2) == 0));
    let mut line = command.to_owned();
    while !words.is_empty() {
        let word = words.swap_remove(rng.below(words.len() as u64) as usize);
        line += " ";
        line += &word.replace(' ', pick(&[" ", "="], rng));
    }
    line
}

#[test]
fn the_spelling_of_a_part_changes_no_sum() {
    let right = REGISTER.replace("old <= new", "new <= 2");
    let project = Project::new("spellings", &right);
    project.write("copy.evml", &right);
    let rng = &mut Rng::new(0);
    for (command, options) in [
        ("sim", &["--runs 8", "--seed 3", "--no-claims"][..]),
        ("verify", &["--search mixed", "--runs 3", "--seed 3", "--allow-faults"]),
        ("verify", &["--search swarm", "--plain", "--max-states 2"]),
    ] {
        let parts = ["0/4", "1/4", "2/4", "3/4"];
        let usual = project.parts(&format!("{command} FILES {}", options.join(" ")), &parts);
        let other = parts.map(|part| project.parts(&spelled(command, options, rng), &[part]));
        let sum = project.told("join -", &usual);
        assert!(sum.starts_with("4 of 4 parts\n"), "{sum}");
        assert_eq!(project.told("join -", &other.concat()), sum);
    }
}

#[test]
fn jobs_with_other_seeds_add_up_but_never_to_a_proof() {
    let project = Project::new("jobs", &REGISTER.replace("old <= new", "new <= 2"));
    let job = |line: &str, seed: u64, parts: &[&str]| {
        project.parts(&format!("{line} --seed {seed}"), parts)
    };
    let both = ["0/2", "1/2"];
    let sim = "sim FILES --runs 4";
    let mixed = "verify FILES --search mixed --runs 3";
    let swarm = "verify FILES --search swarm --plain --max-states 4";
    let inputs = [
        job(sim, 0, &both) + &job(sim, 4, &both),
        job(sim, 0, &both) + &job(sim, 4, &["1/2"]),
        job(sim, 0, &["0/2"]) + &job(sim, 3, &["0/2"]),
        job(sim, 0, &["0/2"]) + &job(sim, u64::MAX, &["0/2"]),
        job(mixed, 0, &both) + &job(mixed, 1, &both),
        job(swarm, 0, &both) + &job(swarm, 1, &both),
    ];
    expect![[r#"
        4 of 4 parts of 2 jobs
        8 runs, 32 events
        ordering grows: held in 8 runs
        status 0
        3 of 4 parts of 2 jobs
        6 runs, 24 events
        ordering grows: held in 6 runs
        left out: the part `0 of --seed 4`, because the input files lack the results
        status 3
        error: -:6: the job with `--seed 3` repeats runs of the job with `--seed 0` at -:3
          help: give the jobs seeds that are at least 4 apart
        status 1
        error: -:3: the job with `--seed 0` repeats runs of the job with `--seed 18446744073709551615` at -:6
          help: give the jobs seeds that are at least 4 apart
        status 1
        4 of 4 parts of 2 jobs
        12 mixed runs (random schedules and failures), 48 steps
        left out: some runs, because a part is incomplete, as its output explains
        incomplete: no mixed run has a violation
        status 3
        4 of 4 parts of 2 jobs
        20 states in total; several parts may have counted the same state
        left out: some runs, because no part has covered all states
        incomplete: no part has found a violation, and none has covered all states
        status 3
    "#]].assert_eq(&inputs.map(|input| project.told("join -", &input)).concat());
}

/// The file has the lines of version 0.1.1 for the seeds 0, 1 and 2 of one search in two parts.
#[test]
fn the_lines_of_an_older_version_are_joined() {
    let project = Project::new("older", REGISTER);
    let lines = Vec::from_iter(include_str!("parts/0.1.1.jsonl").split_inclusive('\n'));
    let inputs = [lines[..2].concat(), lines[..2].concat() + &lines[4..].concat(), lines.concat()];
    expect![[r#"
        2 of 2 parts
        6 mixed runs (random schedules and failures), 24 steps
        left out: some runs, because a part is incomplete, as its output explains
        incomplete: no mixed run has a violation
        status 3
        4 of 4 parts of 2 jobs
        12 mixed runs (random schedules and failures), 48 steps
        left out: some runs, because a part is incomplete, as its output explains
        incomplete: no mixed run has a violation
        status 3
        error: -:4: the job with `--seed 1` repeats runs of the job with `--seed 0` at -:2
          help: give the jobs seeds that are at least 2 apart
        status 1
    "#]]
    .assert_eq(&inputs.map(|input| project.told("join -", &input)).concat());
}

#[test]
fn an_array_job_requests_processors_memory_and_time() {
    let project = Project::new("requests", REGISTER);
    let requests = |options: &str| {
        project.run(&format!("service FILES --for slurm --parts 2 --force {options}"), "");
        let script = project.read("register-search.sbatch");
        let lines = script.lines().skip(3).take_while(|line| !line.contains("--output"));
        Vec::from_iter(lines).join(" ").replace("#SBATCH ", "") + "\n"
    };
    let mut text = requests("--cpu 8 --memory 4Gi -- verify --search mixed --time 3600");
    text += &requests("--cpu 1500m --memory 1G --time-limit 90001 -- sim --runs 2 --duration 5");
    project.write("r.toml", &format!("{CONFIG}[verify]\ntime = 61\n"));
    text += &requests("--cpu 1m --memory 1k -- verify --search swarm");
    text += &requests("-- sim --runs 2 --duration 5");
    expect![[r#"
        --cpus-per-task=8 --mem=4096M --time=1:05:00
        --cpus-per-task=2 --mem=954M --time=25:01:00
        --cpus-per-task=1 --mem=1M --time=0:07:00
        --cpus-per-task=1 --mem=2048M
    "#]]
    .assert_eq(&text);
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
        #SBATCH --cpus-per-task=1
        #SBATCH --mem=2048M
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
fn jobs_and_parts_keep_their_overrides() {
    let text = REGISTER.replace("input start", "parameter most : Int\ninput start");
    let project = Project::new("overrides", &text.replace("old <= new", "new <= most"));
    project.write("r.toml", &format!("tls = false\nparameters.most = 2\n{CONFIG}"));
    project.run("service FILES --with most=(3-2) --for slurm --parts 2 -- sim --runs 4", "");
    let tasks = project.tasks(&project.read("register-search.sbatch"), "SLURM_ARRAY_TASK_ID", 2);
    assert_eq!(project.run("join -", &tasks).status, Some(1), "{tasks}");
    project.run("service FILES --with most=7 --for kubernetes --image i", "");
    assert!(project.read("register.yaml").contains("most = \"7\""));
    let part =
        |part, most| project.parts(&format!("sim FILES --runs 4 --with most={most}"), &[part]);
    let mut text = project.told("join -", &(part("0/2", 2) + &part("1/2", 3)));
    text += &project.told("service FILES --for slurm --parts 2 -- sim --runs 4 --with mots=1", "");
    text += &project.told("service FILES --with most=1", "");
    expect![[r#"
        error: -:6: expected a part of the search at -:3, found another search
          help: all parts need the same source files, configuration and version of evc
        status 1
        error: the specification has no parameter `mots`
          help: did you mean `most`?
        status 1
        error: the units of systemd read all values from `/etc/register/register.toml`
          help: leave out `--with`, and write the value into that file
        status 2
    "#]]
    .assert_eq(&text);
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
