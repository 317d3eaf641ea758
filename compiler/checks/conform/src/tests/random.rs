//! The logs of simulated runs of random specifications.
//!
//! `EVC_RANDOM_SEEDS=0..1000 cargo test -p evc-conform` tries more of them.

use std::collections::{BTreeMap, BTreeSet};

use evc_interp::{Machine, Message, Messages};
use evc_runtime::rng::{Probability, Rng};
use evc_runtime::sim::{Crash, Effect, Network, Options, Schedule, Step, When, World};
use evc_runtime::trace::{Happening, Record, Recovery, Trace, Written};
use evc_runtime::{Header, Loc, Schema, Value};
use serde_json::{Value as Json, json};

use super::compile;
use crate::Places;
use crate::pattern::to_json;
use crate::{Certainty, Mapping, Model, Reader, Search, Setting};

const STEPS_MAX: usize = 24;

/// The number of values in the states at which a run ends: some double at every event.
const STATE_MAX: usize = 120;

/// A specification, and the log of one of its runs.
struct Case {
    model: Model,
    has_duplicates: bool,
    log: Vec<Json>,
}

impl Case {
    fn new(seed: u64) -> Option<Self> {
        let mut rng = Rng::new(seed);
        let text = evc_random::specification(&mut rng);
        let (system, probes, program) =
            compile(&text, |system| evc_random::parameters(system, &mut rng));
        let program = program?;
        let schema = program.schema();
        let locs = ["n", "m"].map(Loc::new);
        let nodes = locs.iter().map(|node| Some((*node, program.at(*node).ok()?)));
        let nodes = nodes.collect::<Option<Vec<_>>>()?;
        let messages =
            (0..8).map(|index| (locs[index % 2], evc_random::message(&system, &mut rng)));
        let is_received = |message: &Message| message.index.is_some() && !schema.is_action(message);
        let messages: Vec<_> = messages.filter(|(_, message)| is_received(message)).collect();
        let external = ["c", "d"].map(Loc::new).into();
        let boot = rng.below(2) == 0;
        let setting = Setting { nodes, external, boot, initial: messages, ..Setting::default() };
        let model = Model::new(&system, probes, schema, setting);

        let has_duplicates = rng.below(3) == 0;
        let rate = Probability::new(0.2).unwrap();
        let network = Network::PERFECT.with(Effect::Loss(rate));
        let network =
            if has_duplicates { network.with(Effect::Duplication(rate)) } else { network };
        let recovery = Some((0, if rng.below(2) == 0 { Recovery::Fresh } else { Recovery::Kept }));
        let crashes = vec![Crash { loc: locs[0], when: When::Step(rng.within(2, 40)), recovery }];
        let mut world =
            start(&model, Options { seed, schedule: Schedule::Random, network, crashes, boot });
        let mut log = Vec::new();
        let size = |world: &World<Machine, Messages>| -> usize {
            world
                .states()
                .iter()
                .flat_map(|(_, state)| state)
                .map(|(_, it)| evc_random::size(it))
                .sum()
        };
        for _ in 0..STEPS_MAX {
            let Some(step) = (size(&world) <= STATE_MAX).then(|| world.step()).flatten() else {
                break;
            };
            log.extend(line(&step));
        }
        Some(Self { model, has_duplicates, log })
    }

    /// The run that explains a log in some files, or the certainty of the refusal. The run has the
    /// events of the log, and can be replayed from its text.
    fn explain(&self, files: &[Vec<Json>], omits: bool) -> Result<Trace, Certainty> {
        let model = &self.model;
        let omits = if omits { model.kinds().collect() } else { BTreeSet::new() };
        let options =
            crate::Options { omits, has_duplicates: self.has_duplicates, steps_max: 20_000 };
        let mut search = Search::new(model, options);
        let mapping = Mapping::default();
        let mut reader = Reader::new(model, &mapping);
        for (file, lines) in files.iter().enumerate() {
            for (line, number) in lines.iter().zip(1..) {
                let statements = reader.line(file, "", number, &line.to_string());
                for it in statements.unwrap_or_else(|error| panic!("{error:?}: {line}")) {
                    search.add(it);
                }
            }
        }
        if let Err(refusal) = search.explain(u64::MAX) {
            assert!(
                refusal.report(model, "the log", &|it| it.number.to_string()).contains("the log:")
            );
            refusal.explanation().trace(model, None, Places::Unneeded);
            return Err(refusal.certainty);
        }
        let (trace, _) = search.explanation().trace(model, None, Places::Needed);
        let unplaced = |trace: &Trace| {
            let record =
                |record: &Record| Record { action: record.action.and(Some(0)), ..record.clone() };
            Vec::from_iter(trace.records().iter().map(record))
        };
        let (quick, _) = search.explanation().trace(model, None, Places::Unneeded);
        assert_eq!(unplaced(&quick), unplaced(&trace));
        if trace.posted().is_empty() {
            let text = trace.to_json_lines();
            let mut world = start(model, Options::calm(model.setting.boot));
            assert_eq!(world.replay(&Written::read(&text).unwrap()).as_ref(), Ok(&trace));
        }
        Ok(trace)
    }
}

fn start(model: &Model, options: Options) -> World<Machine, Messages> {
    let Setting { nodes, external, initial, .. } = &model.setting;
    let mut world = World::new(model.schema.clone(), nodes.clone(), external.clone(), options);
    for (to, message) in initial {
        assert!(world.post(*to, message.clone()));
    }
    world
}

fn name(header: &Header) -> Vec<&str> {
    header.tokens().iter().map(|token| token.as_str()).collect()
}

/// The line for a step, if a node takes part in it.
fn line(step: &Step) -> Option<Json> {
    match step {
        // An event that faults has no effect, and no line can state it.
        Step::Event(record) => record.fault.is_none().then(|| event(record)),
        Step::Incident(incident) => {
            let Happening::Recovered(node, recovery) = incident.happening else { return None };
            let state = if recovery == Recovery::Kept { "kept" } else { "fresh" };
            Some(json!({"node": node.name(), "restarts": state}))
        }
    }
}

fn event(record: &Record) -> Json {
    let send = |to: Loc, header, value: &Value| {
        let value = to_json(value);
        json!({"to": to.name(), "header": name(header), "value": value})
    };
    let sends = record.sends.iter().map(|sent| send(sent.to, &sent.header, &sent.value));
    let mut line = json!({"node": record.loc.name(), "sends": sends.collect::<Vec<_>>()});
    if record.header != Header::boot() {
        line[if record.action.is_some() { "does" } else { "receives" }] =
            name(&record.header).into();
        line["value"] = to_json(&record.value);
    }
    line
}

/// The lines of each node.
fn by_node(log: &[Json]) -> Vec<Vec<Json>> {
    let mut files: BTreeMap<String, Vec<Json>> = BTreeMap::new();
    for line in log {
        files.entry(line["node"].to_string()).or_default().push(line.clone());
    }
    files.into_values().collect()
}

/// The lines in a random order that keeps that of each node.
fn shuffled(log: &[Json], rng: &mut Rng) -> Vec<Json> {
    let mut files = by_node(log);
    let mut next = |_| {
        files.retain(|lines| !lines.is_empty());
        let file = rng.below(files.len() as u64) as usize;
        files[file].remove(0)
    };
    (0..log.len()).map(&mut next).collect()
}

fn without_values(log: &[Json]) -> Vec<Json> {
    let mut log = log.to_vec();
    for line in &mut log {
        let members = line.as_object_mut().unwrap();
        members.remove("value");
        let sends = members.get_mut("sends").and_then(Json::as_array_mut).into_iter().flatten();
        for send in sends {
            drop(send.as_object_mut().unwrap().remove("value"));
        }
    }
    log
}

fn integers<'j>(json: &'j mut Json, found: &mut Vec<&'j mut Json>) {
    match json {
        Json::Array(all) => {
            for part in all.iter_mut() {
                integers(part, found);
            }
        }
        Json::Object(all) => {
            for part in all.values_mut() {
                integers(part, found);
            }
        }
        Json::Number(_) => found.push(json),
        _ => {}
    }
}

/// Whether a run has the receipts of a log, in the order of each node, and its sends.
fn has_lines(trace: &Trace, log: &[Json]) -> bool {
    // A bag may be in another order, so only the integers of a value are compared, in any order.
    let content = |json: &Json| {
        let mut json = json.clone();
        let mut found = Vec::new();
        integers(&mut json, &mut found);
        let mut found: Vec<_> = found.iter().map(|number| number.as_i64()).collect();
        found.sort_unstable();
        found
    };
    let run: Vec<Json> = trace.records().iter().map(event).collect();
    by_node(log).iter().all(|lines| {
        let own = || run.iter().filter(|event| event["node"] == lines[0]["node"]);
        let mut events = own();
        let mut receipts = lines.iter().filter(|line| line.get("value").is_some());
        let sends = |line: &Json| line["sends"].as_array().cloned().unwrap_or_default();
        let is_sent = |send: Json| own().flat_map(sends).any(|it| content(&it) == content(&send));
        receipts.all(|line| events.any(|event| content(&event["value"]) == content(&line["value"])))
            && lines.iter().flat_map(sends).all(is_sent)
    })
}

fn cases() -> impl Iterator<Item = (u64, Case)> {
    let asked = std::env::var("EVC_RANDOM_SEEDS").unwrap_or("0..60".to_owned());
    let (start, end) = asked.split_once("..").expect("the seeds are like 0..1000");
    (start.parse().unwrap()..end.parse().unwrap()).filter_map(|seed| Some((seed, Case::new(seed)?)))
}

#[test]
fn logs_of_simulated_runs_are_explained_and_changed_ones_only_by_other_runs() {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for (seed, case) in cases() {
        let mut count = |what| *counts.entry(what).or_default() += 1;
        let mut rng = Rng::new(seed);
        let log = &case.log;
        count("specifications");
        let forms = |log: &[Json], rng: &mut Rng| {
            [vec![log.to_vec()], by_node(log), vec![shuffled(log, rng)]]
        };
        for files in forms(log, &mut rng) {
            let explained = case.explain(&files, false);
            assert!(
                explained.as_ref().is_ok_and(|trace| has_lines(trace, log)),
                "{seed}: {:?} {files:?}",
                explained.err()
            );
        }
        for files in forms(&without_values(log), &mut rng) {
            match case.explain(&files, false) {
                Ok(_) => count("explained without values"),
                Err(Certainty::Limited) => count("undecided without values"),
                Err(_) => panic!("{seed}: a log without values is refused: {files:?}"),
            }
        }

        let mut changed = Json::Array(log.clone());
        let mut all = Vec::new();
        integers(&mut changed, &mut all);
        if !all.is_empty() {
            let number = all.swap_remove(rng.below(all.len() as u64) as usize);
            *number = (number.as_i64().unwrap() ^ 1).into();
            let changed = changed.as_array().unwrap();
            match case.explain(std::slice::from_ref(changed), false) {
                Ok(trace) => assert!(has_lines(&trace, changed), "{seed}: {changed:?}"),
                Err(_) => count("changed and refused"),
            }
        }

        let mut with_gaps = log.clone();
        with_gaps.retain(|line| line.get("restarts").is_some() || rng.below(5) > 0);
        match case.explain(std::slice::from_ref(&with_gaps), true) {
            Ok(trace) => {
                assert!(has_lines(&trace, &with_gaps), "{seed}: {with_gaps:?}");
                count("explained with gaps");
            }
            Err(certainty) => assert_eq!(certainty, Certainty::Limited),
        }
    }
    println!("{counts:#?}");
    let all = counts["specifications"];
    assert!(counts["explained without values"] * 100 >= 3 * all * 98, "{counts:?}");
    assert!(counts["changed and refused"] * 5 >= all, "{counts:?}");
    assert!(counts["explained with gaps"] * 10 >= all * 9, "{counts:?}");
}

/// The same log, in which each send has a line of its own, at a random later place of its node. No
/// send waits across a restart.
fn with_late_sends(log: &[Json], rng: &mut Rng) -> Vec<Json> {
    let mut late_log = Vec::new();
    for lines in by_node(log) {
        let mut waiting: Vec<Json> = Vec::new();
        for mut line in lines {
            if line.get("restarts").is_some() {
                late_log.append(&mut waiting);
            }
            let sends = line.as_object_mut().unwrap().remove("sends");
            for send in sends.iter().flat_map(|sends| sends.as_array().unwrap()) {
                waiting.push(json!({"node": line["node"], "sends": [send]}));
            }
            // The line of a boot has only sends.
            if line.as_object().unwrap().len() > 1 {
                late_log.push(line);
            }
            while !waiting.is_empty() && rng.below(2) == 0 {
                late_log.push(waiting.remove(rng.below(waiting.len() as u64) as usize));
            }
        }
        late_log.append(&mut waiting);
    }
    late_log
}

#[test]
fn logs_with_late_sends_are_explained_if_the_model_allows_them() {
    let mut refused_without_key = 0;
    for (seed, mut case) in cases() {
        let late_log = with_late_sends(&case.log, &mut Rng::new(seed));
        let files = std::slice::from_ref(&late_log);
        refused_without_key += usize::from(case.explain(files, false).is_err());
        let kinds: Vec<_> = case.model.kinds().collect();
        case.model.allow_late_sends(&kinds);
        let explained = case.explain(files, false);
        let has_all_lines = explained.as_ref().is_ok_and(|trace| has_lines(trace, &case.log));
        assert!(has_all_lines, "{seed}: {:?} {late_log:?}", explained.err());
    }
    assert!(refused_without_key >= 5, "only {refused_without_key} logs need the key");
}
