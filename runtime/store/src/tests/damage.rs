//! Damaged files are refused, and never read as something else.

use super::append;
use super::world::World;
use crate::files::Files;
use crate::format::{HEAD_BYTES, without_space};
use crate::{Kept, Note, Notice, Store, StoreError, read, watermark};

/// Writes batches of which none waits for another.
fn append_at_once(store: &mut Store<World>, batches: [&[u8]; 2]) {
    let placed = batches.map(|batch| store.place(batch).unwrap().unwrap());
    for placed in &placed {
        store.batch_writer().write(placed).unwrap();
    }
    placed.iter().for_each(|placed| store.written(placed).unwrap());
}

/// A store with a state and two logs.
fn world() -> (World, Kept) {
    let world = World::new(3);
    let (mut store, _) = Store::open(world.clone(), 7).unwrap();
    store.begin(b"first").unwrap();
    append(&mut store, b"gone").unwrap();
    let number = store.begin(b"second").unwrap();
    store.states().keep(number, b"state").unwrap();
    append(&mut store, b"a").unwrap();
    append(&mut store, b"b").unwrap();
    store.begin(b"third").unwrap();
    append(&mut store, b"c").unwrap();
    append_at_once(&mut store, [b"d", b"e"]);
    append(&mut store, b"f").unwrap();
    let kept = read(&world).unwrap();
    (world, kept)
}

#[test]
fn everything_comes_back() {
    let (world, kept) = world();
    let logs: Vec<_> = kept.logs.iter().map(|log| (&log.head[..], log.batches.concat())).collect();
    assert_eq!(logs, [(&b"second"[..], b"ab".to_vec()), (b"third", b"cdef".to_vec())]);
    assert_eq!((kept.run, kept.state.as_deref()), (Some(7), Some(&b"state"[..])));
    let names = ["log-00000000000000000002", "log-00000000000000000005", "reserve"];
    assert_eq!(world.names().unwrap()[..3], names);
}

/// The files whose contents matter.
fn files(world: &World) -> Vec<String> {
    world.names().unwrap().into_iter().filter(|name| name != "reserve").collect()
}

/// Checks that a damaged folder is refused, or still has everything. Returns the error.
#[track_caller]
fn refusal(world: &World, intact: &Kept) -> Option<StoreError> {
    let found = read(world).map(|found| Kept { notices: Vec::new(), ..found });
    found.map(|found| assert_eq!(found, *intact)).err()
}

#[test]
fn every_changed_byte_is_found() {
    let (intact, kept) = world();
    for name in &files(&intact) {
        let bytes = intact.read(name).unwrap();
        // The space behind the last log and the second frame of the watermark may be torn.
        let end = if name == "watermark" { watermark::PLACE } else { without_space(&bytes).len() };
        for place in 0..bytes.len() {
            let (world, _) = world();
            world.edit(name, |bytes| bytes[place] ^= 0x10);
            match refusal(&world, &kept) {
                Some(StoreError::Damaged { path, .. }) => assert_eq!(path, *name),
                Some(StoreError::Version { path, found: 21 }) => assert_eq!(path, *name),
                Some(error) => panic!("{error}"),
                None => assert!(place >= end, "{name} {place}"),
            }
        }
    }
}

#[test]
fn no_file_loses_its_end_in_silence() {
    let (intact, kept) = world();
    for name in &files(&intact) {
        for length in 0..intact.read(name).unwrap().len() {
            let (cut, _) = world();
            cut.edit(name, |bytes| bytes.truncate(length));
            refusal(&cut, &kept);
            let (zeroed, _) = world();
            zeroed.edit(name, |bytes| bytes[length..].fill(0));
            refusal(&zeroed, &kept);
        }
    }
}

#[test]
fn an_older_copy_of_the_last_log_is_found() {
    let world = World::new(3);
    let (mut store, _) = Store::open(world.clone(), 7).unwrap();
    store.begin(b"first").unwrap();
    let name = "log-00000000000000000000";
    let older = world.read(name).unwrap();
    append(&mut store, b"a").unwrap();
    world.edit(name, |bytes| *bytes = older);
    assert!(matches!(read(&world), Err(StoreError::Damaged { path, .. }) if path == name));
}

#[test]
fn an_interrupted_write_is_cut_off() {
    let world = World::new(3);
    let (mut store, _) = Store::open(world.clone(), 7).unwrap();
    store.begin(b"first").unwrap();
    append(&mut store, b"a").unwrap();
    let placed = store.place(b"b").unwrap().unwrap();
    store.batch_writer().write(&placed).unwrap();
    world.edit("log-00000000000000000000", |bytes| {
        let last = without_space(bytes).len() - 1;
        bytes[last] ^= 1;
    });
    let found = read(&world).unwrap();
    assert_eq!(found.logs[0].batches, [b"a"]);
    assert!(matches!(found.notices[..], [Notice::Cut { bytes, .. }] if bytes == HEAD_BYTES + 1));
}

#[test]
fn space_behind_a_log_is_no_damage() {
    // A copy of a folder, or a crash, may keep the space that a former log had.
    let (world, kept) = world();
    world.edit("log-00000000000000000002", |bytes| bytes.extend([0; 100]));
    assert_eq!(read(&world).unwrap(), kept);
}

#[test]
fn a_missing_file_is_found() {
    for name in &files(&world().0) {
        let (mut world, _) = world();
        world.remove(name).unwrap();
        let error = read(&world).unwrap_err();
        assert!(matches!(&error, StoreError::Missing { path } if path == name), "{error}");
    }
}

#[test]
fn a_folder_with_only_a_note_or_a_watermark_is_not_new() {
    for left in ["watermark", "starts"] {
        let (mut world, _) = world();
        let (store, _) = Store::open(world.clone(), 7).unwrap();
        store.notes().write(Note::Starts, b"one").unwrap();
        for name in files(&world).iter().filter(|name| *name != left) {
            world.remove(name).unwrap();
        }
        assert!(matches!(read(&world), Err(StoreError::Missing { .. })), "{left}");
    }
}

#[test]
fn what_another_program_is_writing_is_not_damaged() {
    for seed in 0..500 {
        let world = World::new(seed);
        let (mut store, _) = Store::open(world.clone(), 7).unwrap();
        store.begin(b"first").unwrap();
        append(&mut store, b"a").unwrap();
        let found = world.together(
            || [(); 4].map(|()| read(&world)),
            || {
                for _ in 0..4 {
                    let number = store.begin(b"next").unwrap();
                    append(&mut store, b"b").unwrap();
                    store.states().keep(number, b"state").unwrap();
                    append(&mut store, b"c").unwrap();
                }
            },
        );
        for found in found {
            assert_eq!(found.unwrap().notices, [], "{seed}");
        }
    }
}
