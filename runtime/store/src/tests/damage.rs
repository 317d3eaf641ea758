//! Damaged files are refused, and never read as something else.

use super::append;
use super::world::World;
use crate::files::Files;
use crate::format::{HEAD_BYTES, without_space};
use crate::{Kept, Notice, Store, StoreError, read};

/// Writes batches of which none waits for another.
fn append_at_once(store: &mut Store<World>, batches: [&[u8]; 2]) {
    let placed = batches.map(|batch| store.place(batch).unwrap().unwrap());
    for placed in &placed {
        store.batch_writer().write(placed).unwrap();
    }
    placed.iter().for_each(|placed| store.written(placed));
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

#[test]
fn every_changed_byte_is_found() {
    let (intact, kept) = world();
    let mut cut = 0;
    for name in intact.names().unwrap().iter().filter(|name| *name != "reserve") {
        let bytes = intact.read(name).unwrap();
        // Behind the last log is space.
        let end = without_space(&bytes).len();
        for place in 0..bytes.len() {
            let (world, _) = world();
            world.edit(name, |bytes| bytes[place] ^= 0x10);
            match read(&world) {
                Err(StoreError::Damaged { path, .. }) => assert_eq!(path, *name),
                Err(StoreError::Version { path, found: 20 }) => assert_eq!(path, *name),
                Err(error) => panic!("{error}"),
                // Only the last batch can be one that a crash has interrupted.
                Ok(mut found) => {
                    let [Notice::Cut { bytes, .. }] = found.notices[..] else {
                        panic!("{found:?}")
                    };
                    if place < end {
                        assert_eq!(bytes, HEAD_BYTES + 1);
                        found.logs[1].batches.push(b"f".to_vec());
                        cut += 1;
                    } else {
                        assert_eq!(bytes, place + 1 - end);
                    }
                    found.notices.clear();
                    assert_eq!(found, kept);
                }
            }
        }
    }
    assert_eq!(cut, HEAD_BYTES + 1);
}

#[test]
fn space_behind_a_log_is_no_damage() {
    // Whoever copies a folder, or a crash, may keep the space that a former log had.
    let (world, kept) = world();
    world.edit("log-00000000000000000002", |bytes| bytes.extend([0; 100]));
    assert_eq!(read(&world).unwrap(), kept);
}

#[test]
fn a_missing_file_is_found() {
    for (name, missing) in [
        ("log-00000000000000000002", "log-00000000000000000002"),
        ("state-00000000000000000002", "log-00000000000000000000"),
    ] {
        let (mut world, _) = world();
        world.remove(name).unwrap();
        let error = read(&world).unwrap_err();
        assert!(matches!(&error, StoreError::Missing { path } if path == missing), "{error}");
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
