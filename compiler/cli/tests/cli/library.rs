//! `evc-api` as a program uses it. The case files compare its reports with those of the command.

mod shop;

use std::num::NonZeroU64;
use std::path::Path;
use std::sync::Mutex;

use evc_api::sim::{self, Attack};
use evc_api::verify::{Question, Status};
use evc_api::{
    Answer, Deployment, Error, Host, Memory, Plain, Specification, discovery, prove, simulate,
    verify,
};
use expect_test::expect;

const COUNTER: &str = r"specification counter
parameter node : Loc
input add : Int
process Sum = \slf. 0 on add slf n sum = sum + n ;;
invariant small on sum in Sum'state == sum < 3 ;;
let added = exists e : Event. add'base observes 2 @ e ;;
main Sum @ {node}
";

const CONFIGURATION: &str = r#"[locations]
a = "127.0.0.1:7001"
[parameters]
node = "a"
[[clients]]
to = "a"
header = "add"
values = ["1", "2"]
times = 2
"#;

fn files() -> Memory {
    Memory::from_iter([("counter/counter.evml", COUNTER), ("counter/counter.toml", CONFIGURATION)])
}

fn specification() -> Specification {
    Specification::load(files(), "counter/counter.evml").expect("it has no errors")
}

fn counter() -> Deployment {
    specification().configure("counter/counter.toml").expect("it has no errors")
}

#[test]
fn a_report_has_its_findings_as_data_and_as_json() {
    let report = verify(&counter(), &verify::Settings::default(), &Plain).unwrap();
    assert_eq!(report.last().status("small"), Some(&Status::Violated));
    assert_eq!(report.last().status("large"), None);
    assert!(report.chart().is_some());
    expect![[r#"
        {"command":"verify","answer":"no","status":1,"specification":"counter","configuration":"counter/counter.toml","verdict":"violated","summary":"violated","searches":[{"liars":[],"answer":"no","verdict":"violated","summary":"violated","states":5,"states_needed":5,"transitions":5,"depth":3,"limit":null,"claims":[{"claim":"small","kind":"invariant","verdict":"violated"}],"unreached":null,"run":{"claim":"small","explanation":"This run violates the invariant `small`; no run with fewer than 3 steps does.\nHere `sum` is 3 in event 2 at a.\nSo `sum < 3` is false.","trace":[{"trace":{"version":4}},{"posted":"a","header":["add"],"text":"1"},{"posted":"a","header":["add"],"text":"2"},{"step":0,"time":0,"event":0,"loc":"a","message":0,"cause":null,"header":["evc","boot"],"value":null,"sends":[]},{"step":1,"time":1,"event":1,"loc":"a","message":1,"cause":null,"header":["add"],"value":1,"sends":[]},{"step":2,"time":2,"event":2,"loc":"a","message":2,"cause":null,"header":["add"],"value":2,"sends":[]},{"summary":{"events":3,"outputs":0,"pending":0,"faults":0,"lost":0,"duplicated":0,"crashed":0,"recovered":0}}]}}]}
    "#]].assert_eq(&report.json());
}

#[test]
fn a_counterexample_is_replayed_from_memory() {
    let report = verify(&counter(), &verify::Settings::default(), &Plain).unwrap();
    let trace = report.trace().unwrap().to_json_lines();
    let mut files = files();
    files.insert("run.jsonl", &trace);
    let specification = Specification::load(files, "./counter/../counter/counter.evml").unwrap();
    let deployment = specification.configure("counter/counter.toml").unwrap();
    let settings = sim::Settings { replay: vec!["run.jsonl".into()], ..sim::Settings::default() };
    let replayed = simulate(&deployment, &settings, &Plain).unwrap();
    assert_eq!(replayed.answer(), Answer::No);
    assert_eq!(replayed.trace().to_json_lines(), trace);
}

#[test]
fn settings_take_precedence_over_the_configuration() {
    let question = Question::Reach("added".to_owned());
    let mut settings = verify::Settings::default();
    settings.question = question;
    assert_eq!(verify(&counter(), &settings, &Plain).unwrap().answer(), Answer::Yes);
    settings.search.limits.depth = Some(0);
    assert_eq!(verify(&counter(), &settings, &Plain).unwrap().answer(), Answer::Unknown);
}

/// A host with three threads, which keeps the highest number of a run that it has heard of.
#[derive(Default)]
struct Counting(Mutex<u64>);

impl Host for Counting {
    fn threads(&self) -> usize {
        3
    }

    fn runs_started(&self, started: u64, runs: u64) {
        assert!(started <= runs);
        let mut highest = self.0.lock().expect("no thread has panicked");
        *highest = started.max(*highest);
    }
}

#[test]
fn a_survey_does_not_depend_on_the_threads_of_its_host() {
    let survey = |host| sim::survey(&counter(), &sim::Settings::default(), 0..40, host).unwrap();
    let host = Counting::default();
    let report = survey(&host);
    assert_eq!(report.answer(), Answer::No);
    assert_eq!(report.to_string(), survey(&Plain).to_string());
    assert_eq!(*host.0.lock().unwrap(), 40);
}

#[test]
fn a_claim_that_cannot_be_attacked_has_a_report() {
    let attack =
        Attack { claim: "small".to_owned(), runs: NonZeroU64::new(2), ..Attack::default() };
    let report = sim::attack(&counter(), &sim::Settings::default(), &attack, &Plain).unwrap();
    assert_eq!(report.answer(), Answer::Unknown, "{report}");
}

#[test]
fn a_folder_in_memory_stands_for_its_specification() {
    for folder in ["counter", "./counter/", "other/../counter"] {
        let pair = discovery::usual(&files(), Path::new(folder), None).unwrap();
        let specification = Specification::load(files(), &pair.specification).unwrap();
        assert_eq!(specification.configure(pair.configuration).unwrap().name(), "counter");
    }
    assert!(discovery::usual(&files(), Path::new("count"), None).is_err());
}

#[test]
fn errors_read_as_the_command_prints_them() {
    let failed = |error: Option<Error>| {
        let error = error.expect("it fails");
        format!("{error:?}[status {}]\n", error.exit_status())
    };
    let misspelt = Memory::from_iter([("f.evml", COUNTER.replace("sum + n", "sum + m"))]);
    let mut native = verify::Settings::default();
    native.engine = verify::Engine::Native;
    let all = [
        failed(Specification::load(misspelt, "f.evml").err()),
        failed(specification().configure("missing.toml").err()),
        failed(verify(&counter(), &native, &Plain).err()),
        failed(prove(&specification(), &prove::Settings::default(), &Plain).err()),
    ];
    expect![[r#"
        error[EV0101]: unknown name `m`
          ┌─ f.evml:4:48
          │
        4 │ process Sum = \slf. 0 on add slf n sum = sum + m ;;
          │                                                ^ not declared in this scope
          │
          = help: declare `m` above, as a `parameter` or with `let`

        [status 1]
        error: cannot read `missing.toml`: entity not found
        [status 2]
        error: this program cannot compile generated Rust
          help: use the interpreter, or the command `evc` with a Rust toolchain
        [status 2]
        error: this program has no SMT solver
          help: run `evc prove`
        [status 2]
    "#]]
    .assert_eq(&all.concat());
}
