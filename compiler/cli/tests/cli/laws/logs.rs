//! A law: the log of a run, split into files in any way that keeps the order of each node, gets the
//! run's verdict on each claim, or none.
//!
//! The ordinary tests check a few protocols, and `.ci/campaign logs` checks others. Each difference
//! is printed with the command that reproduces it; its files are kept.

mod forms;
mod writing;

use std::collections::BTreeMap;
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

use evc_api::conform::{Subject, claim_answer};
use evc_api::{Answer, Disk, Plain, Specification};
use evc_deployment::install_interpreted;
use evc_options::conform;
use evc_random::{Protocol, protocol};
use evc_reference::judge::Obstacle;
use evc_reference::{Run, Verdict};
use evc_runtime::json::write_value;
use evc_runtime::rng::Rng;
use evc_runtime::sim::{Options, Step, World};
use evc_runtime::trace::{Choice, Happening, Recovery, Trace};
use evc_runtime::{Header, Loc};
use serde_json::{Value as Json, json};

use super::arguments::parse;
use super::campaign;

/// The seeds of the ordinary tests.
const SEEDS: Range<u64> = 0..24;

/// The number of runs of each protocol, and of splits of each log.
const RUNS: usize = 4;
const SPLITS: usize = 4;

/// What a container runtime or a logger may put before and after an object.
const WRAPPINGS: [[&str; 2]; 5] = [
    ["", ""],
    ["", ""],
    ["2025-03-01T12:00:00.000Z stdout F ", ""],
    ["node-1  | [worker{id=3}] ", ""],
    ["\x1b[31m", "\x1b[0m"],
];

/// A run with its log.
struct Logged {
    trace: Trace,
    lines: Vec<(Loc, Json)>,
    has_duplicates: bool,
}

/// How often logs had each answer for a claim, and the differences.
#[derive(Debug, Default)]
struct Tally {
    answers: BTreeMap<Answer, u64>,
    differences: Vec<String>,
}

fn pick<T: Clone>(all: &[T], rng: &mut Rng) -> T {
    all.get(rng.below(all.len() as u64) as usize).expect("there is a choice").clone()
}

/// A register with a primary. In the wrong ones, other nodes answer reads or writes from a copy.
fn register(rng: &mut Rng) -> Protocol {
    let is_local = pick(&["false", "new = 0", "new = 0", "new > 0"], rng);
    let specification = format!(
        "specification f
         import linearizable
         parameter nodes : Loc Bag
         parameter primary : Loc
         parameter ann : Loc
         input call : Int * Int
         internal forward : Int * Int
         internal copy : Int
         output done : Int * Int
         let perform new old = if new = 0 then (old, old) else (0, new) ;;
         process Node = \\slf. 0
           on call slf (id, new) s =
             if {is_local} then {{done'send ann (id, fst (perform new s))}}
             else {{forward'send primary (id, new)}}
           on forward slf (id, new) s = (snd (perform new s), {{done'send ann (id, fst (perform new s))}})
           on forward slf (id, new) s = if new = 0 then {{}} else copy'broadcast nodes new
           on copy slf new s = if slf = primary then s else new ;;
         let atomic = linearizable call'base done'base 0 perform ;;
         guarantee atomic
         main Node @ nodes\n"
    );
    let mut configuration = "boot = false
        [locations]
        a = '127.0.0.1:7001'
        b = '127.0.0.1:7002'
        c = '127.0.0.1:7003'
        ann = '127.0.0.1:7011'
        [groups]
        external = ['ann']
        [parameters]
        nodes = '{a; b; c}'
        primary = 'a'
        ann = 'ann'\n"
        .to_owned();
    for id in 1..=5 {
        let to = pick(&["a", "b", "c"], rng);
        let new = pick(&[0, id], rng);
        configuration +=
            &format!("[[messages]]\nto = '{to}'\nheader = 'call'\nvalue = '({id}, {new})'\n");
    }
    Protocol {
        specification,
        configuration,
        refined: None,
        options: Vec::new(),
        truths: None,
        proofs: Vec::new(),
    }
}

/// A random run, in which messages may be duplicated and nodes may restart.
fn simulate(Subject { deployment, system, .. }: &Subject, rng: &mut Rng) -> Logged {
    let program = deployment.program(system).expect("it has been lowered");
    let schema = program.schema();
    let config = &deployment.config;
    let nodes: Vec<Loc> = config.internal().collect();
    let machines = install_interpreted(&program, config.internal()).expect("nothing faults");
    let external = config.external().collect();
    let mut world = World::new(schema.clone(), machines, external, Options::calm(config.boot));
    let clients = deployment.clients(&schema).expect("the configuration is checked");
    let requests = clients.iter().map(|client| pick(&client.requests, rng));
    for (to, message) in
        deployment.messages(&schema).expect("it is checked").into_iter().chain(requests)
    {
        assert!(world.post(to, message));
    }
    let has_duplicates = rng.below(4) == 0;
    let names_senders = rng.below(2) == 0;
    let mut steps = Vec::new();
    let length = rng.within(4, 24) as usize;
    loop {
        let mut pending = world.pending();
        // A node that has lost its state refuses its old messages to itself.
        pending.retain(|own| world.clone().choose(Choice::Deliver(own.message)).is_ok());
        let mut moves: Vec<_> =
            pending.iter().map(|own| vec![Choice::Deliver(own.message)]).collect();
        moves.extend(world.offered().iter().map(|own| vec![Choice::Act(own.at, own.place)]));
        let remote = pending.iter().find(|own| own.from.is_some_and(|from| from != own.to));
        let choices = match (pending.iter().find(|own| own.header == Header::boot()), remote) {
            // A log has no line for a boot event.
            (Some(boot), _) => vec![Choice::Deliver(boot.message)],
            _ if moves.is_empty() || steps.len() >= length => break,
            (_, Some(own)) if has_duplicates && rng.below(5) == 0 => {
                vec![Choice::Duplicate(own.message)]
            }
            _ if rng.below(40) == 0 => {
                let node = pick(&nodes, rng);
                let recovery = pick(&[Recovery::Fresh, Recovery::Kept], rng);
                vec![Choice::Crash(node), Choice::Recover(node, recovery)]
            }
            _ => pick(&moves, rng),
        };
        steps.extend(choices.into_iter().map(|it| world.choose(it).expect("it is possible")));
    }
    let mut records = Vec::new();
    let mut incidents = Vec::new();
    let mut lines = Vec::new();
    let mut senders = BTreeMap::new();
    for step in steps {
        lines.extend(line(&step, &senders));
        match step {
            Step::Event(record) => {
                senders.extend(names_senders.then_some((record.event, record.loc)));
                records.push(*record);
            }
            Step::Incident(incident) => incidents.push(incident),
        }
    }
    let trace = Trace::new(records, world.summary()).with_incidents(incidents);
    Logged { trace, lines, has_duplicates }
}

/// The line for a step with its node, if it has one. It names a sender that is among `senders`,
/// the nodes of events.
fn line(step: &Step, senders: &BTreeMap<u64, Loc>) -> Option<(Loc, Json)> {
    let record = match step {
        // An event that faults has no effect, and no line can state it.
        Step::Event(record) if record.header != Header::boot() && record.fault.is_none() => record,
        Step::Event(_) => return None,
        Step::Incident(incident) => {
            let Happening::Recovered(node, recovery) = incident.happening else { return None };
            let state = if recovery == Recovery::Kept { "kept" } else { "fresh" };
            return Some((node, json!({"node": node.name(), "restarts": state})));
        }
    };
    let mut value = String::new();
    write_value(&record.value, &mut value);
    let value: Json = serde_json::from_str(&value).expect("it is JSON");
    let verb = if record.action.is_some() { "does" } else { "receives" };
    let name: Vec<_> = record.header.tokens().iter().map(|token| token.as_str()).collect();
    let from = record.cause.and_then(|cause| senders.get(&cause.event)).map(|node| node.name());
    Some((record.loc, json!({"node": record.loc.name(), verb: name, "value": value, "from": from})))
}

/// Writes a log to some files, and returns the arguments that name them and their mapping.
fn split(lines: &[(Loc, Json)], folder: &Path, rng: &mut Rng) -> Vec<PathBuf> {
    let count = rng.within(1, 3);
    // The number of lines in a unit of time, if lines have times.
    let tick = pick(&[None, None, Some(1), Some(3)], rng);
    let has_dates = rng.below(2) == 0;
    let is_scattered = rng.below(6) == 0;
    let mut homes = BTreeMap::new();
    let mut files: BTreeMap<u64, Vec<(Loc, Json)>> = BTreeMap::new();
    for (at, (node, line)) in lines.iter().enumerate() {
        let mut line = line.clone();
        let time = tick.map(|tick| {
            if has_dates {
                json!(format!("2025-03-01T12:00:00.{:03}Z", at / tick))
            } else {
                json!(at / tick)
            }
        });
        line.as_object_mut().expect("it is one").extend(time.map(|time| ("ts".to_owned(), time)));
        let home = *homes.entry(*node).or_insert_with(|| rng.below(count));
        let file = if is_scattered { rng.below(count) } else { home };
        files.entry(file).or_default().push((*node, line));
    }
    let mut arguments = Vec::new();
    for (file, mut lines) in files {
        if tick.is_some() && rng.below(2) == 0 {
            lines.sort_by_key(|(node, _)| *node);
        }
        let [before, after] = pick(&WRAPPINGS, rng);
        let text: String =
            lines.iter().map(|(_, line)| format!("{before}{line}{after}\n")).collect();
        let path = folder.join(format!("{file}.log"));
        fs::write(&path, text).expect("the folder can be written");
        arguments.push(path);
    }
    if tick.is_some() {
        arguments.extend(["--map".into(), folder.join("time.toml")]);
    }
    arguments
}

/// Compares the verdicts on some runs of a protocol with those on their logs.
fn compare(
    protocol: &Protocol,
    folder: &Path,
    rng: &mut Rng,
    tally: &mut Tally,
) -> Result<(), String> {
    fs::create_dir_all(folder).expect("the folder for temporary files can be written");
    let write = |name: &str, text: &str| fs::write(folder.join(name), text).expect("it is there");
    write("f.evml", &protocol.specification);
    write("f.toml", &protocol.configuration);
    write("time.toml", "time = '$ts'\n");
    for text in protocol.refined.iter() {
        write("g.evml", text);
    }
    let file = folder.join("f.evml").to_string_lossy().into_owned();
    let specification = Specification::load(Disk, &file).expect("the protocol has no errors");
    let configured = specification.configure(folder.join("f.toml")).expect("it has no errors");
    let subject = Subject::new(&configured, &Plain).expect("it can be lowered");
    let deployment = &subject.deployment;
    let reference = deployment.reference().expect("it can run");
    let claims = reference.claims();
    for _ in 0..RUNS {
        let Logged { trace, lines, has_duplicates } = simulate(&subject, rng);
        let run = Run::of(&trace).expect("it was simulated").among(deployment.config.internal());
        let verdicts = reference.judge(&run.with_cut(true), &claims);
        if lines.is_empty() {
            continue;
        }
        for _ in 0..SPLITS {
            let mut words = vec!["conform".to_owned(), file.clone()];
            words.extend(split(&lines, folder, rng).iter().map(|it| it.display().to_string()));
            words.extend(has_duplicates.then(|| "--dup".to_owned()));
            let differs = |how: String| format!("evc {}\n{how}", words.join(" "));
            let settings = parse::<conform::Arguments>(&words).to_settings();
            let report = evc_api::conform(&configured, &settings, &Plain);
            let report = report.map_err(|failure| differs(format!("{failure:?}")))?;
            let Some(judged) = &report.verdicts else {
                match report.answer() {
                    Answer::Unknown => continue,
                    Answer::Yes | Answer::No => return Err(differs(report.to_string())),
                }
            };
            for ((claim, of_run), of_log) in claims.iter().zip(&verdicts).zip(judged.all()) {
                *tally.answers.entry(claim_answer(of_log)).or_default() += 1;
                // A log does not tell how many copies of messages are still in flight.
                let is_open = |it| matches!(it, &Verdict::NotEvaluated(Obstacle::Unfinished(_)));
                let is_excused =
                    reference.is_convergence(*claim) && (is_open(of_run) || is_open(of_log));
                let answers = [claim_answer(of_run), claim_answer(of_log)];
                if answers.contains(&Answer::Yes) && answers.contains(&Answer::No) && !is_excused {
                    let name = reference.name(*claim);
                    return Err(differs(format!("{name}: run {of_run}\nlog {of_log}")));
                }
            }
        }
    }
    fs::remove_dir_all(folder).expect("its files are there");
    Ok(())
}

/// Checks the protocols that a generator makes for some seeds.
fn check(
    generate: fn(&mut Rng) -> Protocol,
    seeds: impl Iterator<Item = u64>,
    name: &str,
) -> Tally {
    let folder = std::env::temp_dir().join(format!("evc-{name}-{}", std::process::id()));
    let mut tally = Tally::default();
    for seed in seeds {
        let rng = &mut Rng::new(seed);
        if let Err(difference) =
            compare(&generate(rng), &folder.join(seed.to_string()), rng, &mut tally)
        {
            println!("seed {seed}: {difference}\n");
            tally.differences.push(format!("seed {seed}"));
        }
    }
    println!("{name}: {tally:?}");
    assert!(tally.differences.is_empty(), "see above");
    tally
}

/// Checks that each answer was given, so that the law is not met by giving none.
fn assert_varied(tally: &Tally) {
    for answer in [Answer::Yes, Answer::Unknown, Answer::No] {
        assert!(tally.answers.get(&answer).is_some_and(|count| *count >= 10), "{tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn split_logs_of_protocols_have_the_verdicts_of_their_runs() {
    assert_varied(&check(protocol, SEEDS, "split-protocols"));
}

#[test]
#[ignore = "slow"]
fn split_logs_of_registers_have_the_verdicts_of_their_runs() {
    assert_varied(&check(register, SEEDS, "split-registers"));
}

#[test]
#[ignore = "campaign"]
fn split_logs_for_long() {
    let either = |rng: &mut Rng| if rng.below(5) == 0 { register(rng) } else { protocol(rng) };
    check(either, campaign::seeds(SEEDS.end), "split-logs");
}
