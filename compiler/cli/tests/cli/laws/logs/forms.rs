//! A law: whatever the forms of its lines, a wrong log is never accepted, and a right one is never
//! refused. If no form loses a part of a line, both get their verdicts.
//!
//! The logs are those of `examples/counter`, and `writing` draws their forms.

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;
use std::path::Path;

use evc_api::conform::Settings;
use evc_api::{Answer, Deployment, Disk, Plain, Specification};
use evc_runtime::rng::Rng;

use super::writing::{Event, Written, all_forms, write};
use super::{campaign, pick};
use crate::command::root;

/// The seeds of the quick test, and of the slow one.
const QUICK: Range<u64> = 0..6;
const SLOW: Range<u64> = QUICK.end..150;

/// The events of a run. Some requests come several times in a row.
fn right_events(rng: &mut Rng) -> Vec<Event> {
    let mut events = Vec::new();
    let event = |host, name, values: &[(&'static str, u64)]| Event {
        host,
        name,
        values: values.to_vec(),
        open: None,
    };
    let mut seq = 0;
    let mut sum = 0;
    for _ in 0..rng.within(1, 2) {
        let amount = pick(&[1, rng.within(2, 30), rng.within(2, 30)], rng);
        let count = pick(&[1, 1, 3], rng);
        let has_open = rng.below(2) == 0;
        let request = event("p", "got request", &[("amount", amount)]);
        events.extend((1..count).map(|_| request.clone()));
        let open = has_open.then(|| (1..=count).map(|it| (seq + it, amount)).collect());
        events.push(Event { open, ..request });
        for _ in 0..count {
            seq += 1;
            sum += amount;
            events.push(event("b", "got entry", &[("seq", seq), ("amount", amount)]));
            events.push(event("b", "sent ack", &[("seq", seq), ("sum", sum)]));
        }
        events.push(Event {
            open: has_open.then(Vec::new),
            ..event("p", "got ack", &[("seq", seq)])
        });
    }
    events
}

/// Makes one line wrong, so that no run explains the events.
fn spoil(events: &mut Vec<Event>, rng: &mut Rng) {
    let at = rng.below(events.len() as u64) as usize;
    let Event { name, values, open, .. } = events.get_mut(at).expect("it was drawn");
    match *name {
        // The backup falls back to the sum that it had before its first event.
        "sent ack" if rng.below(4) == 0 => {
            events.insert(
                at + 1,
                Event { host: "b", name: "has state", values: vec![("sum", 0)], open: None },
            );
        }
        _ if let Some(open) = open.as_mut()
            && rng.below(2) == 0 =>
        {
            let changed = rng.below(open.len() as u64 + 1) as usize;
            match open.get_mut(changed) {
                Some((_, amount)) => *amount += 1_000,
                None => open.push((1_000, 1)),
            }
        }
        _ => {
            let changed = rng.below(values.len() as u64) as usize;
            values.get_mut(changed).expect("it was drawn").1 += 1_000;
        }
    }
}

/// Checks one log, and returns its forms. The files are kept if the law fails.
fn check_log(counter: &Deployment, folder: &Path, seed: u64, is_right: bool) -> Written {
    let rng = &mut Rng::new(2 * seed + u64::from(is_right));
    let mut events = right_events(rng);
    if !is_right {
        spoil(&mut events, rng);
    }
    let written = write(&events, rng);
    let log = folder.join("a.log");
    let mapping = folder.join("map.toml");
    fs::write(&log, &written.log).expect("the folder is there");
    fs::write(&mapping, &written.mapping).expect("the folder is there");
    let command =
        format!("evc conform examples/counter --map {} {}", mapping.display(), log.display());
    let settings = Settings { logs: vec![log], mapping: Some(mapping), ..Settings::default() };
    let result = evc_api::conform(counter, &settings, &Plain);
    let is_lawful = match result.as_ref().map(|report| report.answer()) {
        Ok(Answer::Yes) => is_right,
        Ok(Answer::No) => !is_right,
        Ok(Answer::Unknown) => written.has_open_order,
        Err(error) => written.is_lossy && error.to_string().contains("a.log:"),
    };
    let said = result.map_or_else(|error| error.to_string(), |report| report.to_string());
    assert!(is_lawful, "seed {seed}, is right: {is_right}\n{command}\n{}\n{said}", written.log);
    written
}

/// Checks a right and a wrong log for each seed, and returns the forms that were drawn.
fn check(seeds: impl Iterator<Item = u64>, name: &str) -> BTreeSet<String> {
    let example = root().join("examples/counter");
    let specification = Specification::load(Disk, &example.join("counter.evml").to_string_lossy());
    let specification = specification.expect("the example has no errors");
    let counter = specification.configure(example.join("counter.toml")).expect("it has no errors");
    let folder = std::env::temp_dir().join(format!("evc-{name}-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("the folder for temporary files can be written");
    let mut forms = BTreeSet::new();
    let mut count = 0;
    for seed in seeds {
        for is_right in [true, false] {
            forms.extend(check_log(&counter, &folder, seed, is_right).forms);
            count += 1;
        }
    }
    println!("{name}: {count} logs in {} forms", forms.len());
    fs::remove_dir_all(folder).expect("its files are there");
    forms
}

#[test]
fn no_form_changes_the_verdict_on_a_log() {
    check(QUICK, "quick-forms");
}

#[test]
#[ignore = "slow"]
fn each_form_is_drawn_and_changes_no_verdict() {
    assert_eq!(check(SLOW, "slow-forms"), all_forms());
}

#[test]
#[ignore = "campaign"]
fn forms_of_logs_for_long() {
    check(campaign::seeds(SLOW.end), "long-forms");
}
