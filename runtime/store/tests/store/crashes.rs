//! A machine crashes at every step of a store, and nothing is lost that was kept.

use evc_disk::Machine;
use evc_store::{
    BatchWriter, History, Kept, Placed, Store, StoreError, keep_history, read_history,
};

use crate::{append, folder};

/// What a store should contain: the batches 0, 1, 2 and so on.
#[derive(Default)]
struct Expected {
    /// How many have been kept for certain.
    kept: u64,
    /// How many have been given to the store.
    given: u64,
}

/// The batch of that number, of any length. Every second one can be compressed.
fn batch(number: u64) -> Vec<u8> {
    let byte = |place| if number.is_multiple_of(2) { number } else { (place * place * 167) >> 3 };
    let rest = (0..number * 37 % 90).map(|place| byte(place) as u8);
    number.to_be_bytes().into_iter().chain(rest).collect()
}

/// How many batches a store contains, all in order.
fn count(kept: &Kept) -> u64 {
    let state = kept.state.as_ref();
    let mut count = state.map_or(0, |state| u64::from_be_bytes(state[..].try_into().unwrap()));
    for found in kept.logs.iter().flat_map(|log| &log.batches) {
        assert_eq!(*found, batch(count));
        count += 1;
    }
    count
}

/// Writes some batches at the same time, in any order.
fn write(
    machine: &Machine,
    store: &mut Store,
    batch_writer: &mut BatchWriter,
    placed: &mut Vec<Placed>,
) -> Result<(), StoreError> {
    let mut some = Vec::new();
    for _ in 0..=machine.below(placed.len() as u64) {
        some.push(placed.swap_remove(machine.below(placed.len() as u64) as usize));
    }
    let synced = machine.at_once(|| some.iter().try_for_each(|placed| batch_writer.write(placed)));
    synced.map_err(|source| StoreError::System {
        action: "sync",
        path: String::new(),
        source,
    })??;
    some.iter().try_for_each(|placed| store.mark_written(placed))
}

/// Appends some batches, to a new log now and then. Returns the last one that has begun, with what
/// it follows.
fn go_on(
    machine: &Machine,
    store: &mut Store,
    expected: &mut Expected,
) -> Result<Option<(u64, u64)>, StoreError> {
    let mut begun = None;
    let mut batch_writer = store.batch_writer();
    // Those that have a place but are not written, and the numbers of all.
    let mut placed = Vec::new();
    let mut numbers = Vec::new();
    let mut left = 1 + machine.below(6);
    while left > 0 || !placed.is_empty() {
        if store.is_idle() && machine.below(4) == 0 {
            begun = Some((store.begin_log(b"head")?, expected.kept));
        }
        let next = match left {
            0 => None,
            _ => store.place_batch(&batch(expected.given))?,
        };
        let must_write = next.is_none();
        if let Some(next) = next {
            left -= 1;
            expected.given += 1;
            numbers.push(next.number());
            placed.push(next);
        }
        if must_write || machine.below(3) == 0 {
            write(machine, store, &mut batch_writer, &mut placed)?;
        }
        numbers.retain(|number| *number >= store.synced_up_to());
        expected.kept = expected.given - numbers.len() as u64;
    }
    Ok(begun)
}

/// Opens the store, checks it, and works for a while.
fn live(machine: &Machine, expected: &mut Expected) -> Result<(), StoreError> {
    let (mut store, kept) = Store::open(folder(machine), 7)?;
    let found = count(&kept);
    assert!((expected.kept..=expected.given).contains(&found), "{found} of {}", expected.kept);
    assert!(kept.run.is_none_or(|run| run == 7));
    // What has come back must not get lost later.
    *expected = Expected { kept: found, given: found };
    let mut begun = Some((store.begin_log(b"head")?, found));
    let mut states = store.state_writer();
    for _ in 0..3 {
        let mut go_on = |expected| go_on(machine, &mut store, expected);
        begun = match begun {
            Some((number, before)) => {
                // The log goes on while the state is written.
                let mut kept = Ok(());
                let state = before.to_be_bytes();
                let next = machine
                    .together(|| go_on(expected), || kept = states.store_state(number, &state));
                kept?;
                next?
            }
            None => go_on(expected)?,
        };
    }
    Ok(())
}

/// Whether this is the crash, not a complaint about what is found after it.
fn is_crash(error: &StoreError) -> bool {
    matches!(error, StoreError::System { source, .. } if source.to_string().contains("is off"))
}

#[test]
fn a_crash_at_any_step_loses_nothing() {
    let mut runs = 0;
    for seed in 0..16 {
        let calm = Machine::new(seed);
        live(&calm, &mut Expected::default()).unwrap();
        let steps = calm.disk().steps;
        for step in 1..=steps {
            let machine = Machine::new(seed);
            let mut expected = Expected::default();
            machine.crash_after(step);
            for next in [1 + machine.below(30), 1 + machine.below(60), u64::MAX >> 1] {
                if let Err(error) = live(&machine, &mut expected) {
                    assert!(is_crash(&error), "seed {seed}, step {step}: {error}");
                }
                machine.restart();
                machine.crash_after(next);
            }
            live(&machine, &mut expected).unwrap();
            runs += 1;
        }
    }
    assert!(runs > 500, "{runs}");
}

/// Checks that the history has each batch, and that the state is at its place among them.
fn assert_has_whole_history(machine: &Machine) {
    let History { kept, logs_before_state, .. } = read_history(&folder(machine)).unwrap();
    let replaced = kept.logs[..logs_before_state].iter().map(|log| log.batches.len() as u64);
    let comprised =
        kept.state.as_ref().map(|state| u64::from_be_bytes(state[..].try_into().unwrap()));
    assert_eq!(replaced.sum::<u64>(), comprised.unwrap_or(0));
    let since_state = evc_store::read(&folder(machine)).unwrap();
    assert_eq!(count(&Kept { state: None, ..kept }), count(&since_state));
}

/// Crashes a store that keeps its history at each of its steps, and twice more.
fn crash_with_history(seed: u64) {
    let new_machine = || {
        let machine = Machine::new(seed);
        keep_history(machine.enter()).unwrap();
        machine
    };
    let calm = new_machine();
    live(&calm, &mut Expected::default()).unwrap();
    let steps = calm.disk().steps;
    for step in 1..=steps {
        let machine = new_machine();
        let mut expected = Expected::default();
        for next in [step, 1 + machine.below(30), 1 + machine.below(60)] {
            machine.crash_after(next);
            if let Err(error) = live(&machine, &mut expected) {
                assert!(is_crash(&error), "seed {seed}, step {step}: {error}");
            }
            machine.restart();
            machine.crash_after(u64::MAX >> 1);
            assert_has_whole_history(&machine);
        }
    }
}

#[test]
fn a_crash_at_any_step_leaves_a_history_without_a_gap() {
    for seed in 0..6 {
        crash_with_history(seed);
    }
}

#[test]
#[ignore = "campaign"]
fn histories_of_crashes_for_long() {
    let number = |name| std::env::var(name).ok().map(|text| text.parse::<u64>().unwrap());
    let first = number("EVC_SEED").unwrap_or(0);
    for seed in first..first + number("EVC_SEEDS").unwrap_or(100) {
        crash_with_history(seed);
    }
}

#[test]
fn a_history_that_was_not_kept_is_missing() {
    let machine = Machine::new(1);
    live(&machine, &mut Expected::default()).unwrap();
    keep_history(machine.enter()).unwrap();
    let history = read_history(&folder(&machine));
    assert!(matches!(history, Err(StoreError::Missing { .. })), "{history:?}");
}

#[test]
fn a_full_disk_is_told_before_the_store_ends() {
    let machine = Machine::new(1);
    let (mut store, _) = Store::open(folder(&machine), 7).unwrap();
    store.begin_log(b"head").unwrap();
    machine.disk().capacity = Some(1000);
    let mut count = 0;
    let mut told = None;
    while append(&mut store, &batch(count)).is_ok() {
        count += 1;
        if !store.take_notices().is_empty() {
            told = Some(count);
        }
        assert!(count < 100);
    }
    assert!(told.is_some_and(|told| told < count), "{told:?} of {count}");
    // Nothing is lost, and the store goes on where there is space again.
    machine.disk().capacity = None;
    let (mut store, kept) = Store::open(folder(&machine), 7).unwrap();
    assert!(kept.notices.is_empty(), "{:?}", kept.notices);
    assert_eq!(self::count(&kept), count);
    store.begin_log(b"head").unwrap();
    append(&mut store, &batch(count)).unwrap();
}
