//! A machine crashes at every step of a store, and nothing is lost that was kept.

use super::append;
use super::world::World;
use crate::{BatchWriter, Kept, Placed, Store, StoreError};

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
    world: &World,
    store: &mut Store<World>,
    batch_writer: &mut BatchWriter<World>,
    placed: &mut Vec<Placed>,
) -> Result<(), StoreError> {
    let mut some = Vec::new();
    for _ in 0..=world.below(placed.len() as u64) {
        some.push(placed.swap_remove(world.below(placed.len() as u64) as usize));
    }
    world.at_once(|| some.iter().try_for_each(|placed| batch_writer.write(placed)))?;
    some.iter().try_for_each(|placed| store.written(placed))
}

/// Appends some batches, to a new log now and then. Returns the last one that has begun, with what
/// it follows.
fn go_on(
    world: &World,
    store: &mut Store<World>,
    expected: &mut Expected,
) -> Result<Option<(u64, u64)>, StoreError> {
    let mut begun = None;
    let mut batch_writer = store.batch_writer();
    // Those that have a place but are not written, and the numbers of all.
    let mut placed = Vec::new();
    let mut numbers = Vec::new();
    let mut left = 1 + world.below(6);
    while left > 0 || !placed.is_empty() {
        if store.is_idle() && world.below(4) == 0 {
            begun = Some((store.begin(b"head")?, expected.kept));
        }
        let next = match left {
            0 => None,
            _ => store.place(&batch(expected.given))?,
        };
        let must_write = next.is_none();
        if let Some(next) = next {
            left -= 1;
            expected.given += 1;
            numbers.push(next.number());
            placed.push(next);
        }
        if must_write || world.below(3) == 0 {
            write(world, store, &mut batch_writer, &mut placed)?;
        }
        numbers.retain(|number| *number >= store.synced());
        expected.kept = expected.given - numbers.len() as u64;
    }
    Ok(begun)
}

/// Opens the store, checks it, and works for a while.
fn live(world: &World, expected: &mut Expected) -> Result<(), StoreError> {
    let (mut store, kept) = Store::open(world.clone(), 7)?;
    let found = count(&kept);
    assert!((expected.kept..=expected.given).contains(&found), "{found} of {}", expected.kept);
    assert!(kept.run.is_none_or(|run| run == 7));
    // What has come back must not get lost later.
    *expected = Expected { kept: found, given: found };
    let mut begun = Some((store.begin(b"head")?, found));
    let mut states = store.states();
    for _ in 0..3 {
        let mut go_on = |expected| go_on(world, &mut store, expected);
        begun = match begun {
            Some((number, before)) => {
                // The log goes on while the state is written.
                let mut kept = Ok(());
                let state = before.to_be_bytes();
                let next =
                    world.together(|| go_on(expected), || kept = states.keep(number, &state));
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
    matches!(error, StoreError::System { source, .. } if source.to_string().contains("crashed"))
}

#[test]
fn a_crash_at_any_step_loses_nothing() {
    let mut runs = 0;
    for seed in 0..16 {
        let calm = World::new(seed);
        live(&calm, &mut Expected::default()).unwrap();
        for step in 1..=calm.steps() {
            let world = World::new(seed);
            let mut expected = Expected::default();
            world.crash_after(step);
            for next in [1 + world.below(30), 1 + world.below(60), u64::MAX >> 1] {
                if let Err(error) = live(&world, &mut expected) {
                    assert!(is_crash(&error), "seed {seed}, step {step}: {error}");
                }
                world.restart();
                world.crash_after(next);
            }
            live(&world, &mut expected).unwrap();
            runs += 1;
        }
    }
    assert!(runs > 500, "{runs}");
}

#[test]
fn a_full_disk_is_told_before_the_store_ends() {
    let world = World::new(1);
    let (mut store, _) = Store::open(world.clone(), 7).unwrap();
    store.begin(b"head").unwrap();
    world.limit(1000);
    let mut count = 0;
    let mut told = None;
    while append(&mut store, &batch(count)).is_ok() {
        count += 1;
        if !store.notices().is_empty() {
            told = Some(count);
        }
        assert!(count < 100);
    }
    assert!(told.is_some_and(|told| told < count), "{told:?} of {count}");
    // Nothing is lost, and the store goes on where there is space again.
    world.limit(usize::MAX);
    let (mut store, kept) = Store::open(world, 7).unwrap();
    assert!(kept.notices.is_empty(), "{:?}", kept.notices);
    assert_eq!(self::count(&kept), count);
    store.begin(b"head").unwrap();
    append(&mut store, &batch(count)).unwrap();
}
