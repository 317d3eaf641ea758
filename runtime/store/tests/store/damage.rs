//! Damaged files are refused, and never read as something else.

use evc_disk::{Machine, path};
use evc_store::format::{HEAD_BYTES, trim_trailing_zeros};
use evc_store::{Kept, Note, Notice, Store, StoreError, fs, read};

use crate::{append, content, folder, is_path_of};

/// Writes batches of which none waits for another.
fn append_at_once(store: &mut Store, batches: [&[u8]; 2]) {
    let placed = batches.map(|batch| store.place_batch(batch).unwrap().unwrap());
    for placed in &placed {
        store.batch_writer().write(placed).unwrap();
    }
    for placed in &placed {
        store.mark_written(placed).unwrap();
    }
}

/// A store with a state and two logs.
fn machine() -> (Machine, Kept) {
    let machine = Machine::new(3);
    let (mut store, _) = Store::open(folder(&machine), 7).unwrap();
    store.begin_log(b"first").unwrap();
    append(&mut store, b"gone").unwrap();
    let number = store.begin_log(b"second").unwrap();
    store.state_writer().store_state(number, b"state").unwrap();
    append(&mut store, b"a").unwrap();
    append(&mut store, b"b").unwrap();
    store.begin_log(b"third").unwrap();
    append(&mut store, b"c").unwrap();
    append_at_once(&mut store, [b"d", b"e"]);
    append(&mut store, b"f").unwrap();
    let kept = read(&folder(&machine)).unwrap();
    (machine, kept)
}

#[test]
fn everything_comes_back() {
    let (machine, kept) = machine();
    let logs: Vec<_> = kept.logs.iter().map(|log| (&log.head[..], log.batches.concat())).collect();
    assert_eq!(logs, [(&b"second"[..], b"ab".to_vec()), (b"third", b"cdef".to_vec())]);
    assert_eq!((kept.run, kept.state.as_deref()), (Some(7), Some(&b"state"[..])));
    let names = ["log-00000000000000000002", "log-00000000000000000005", "reserve"];
    assert_eq!(fs::names(machine.enter()).unwrap()[..3], names);
}

/// The files whose contents matter.
fn files(machine: &Machine) -> Vec<String> {
    fs::names(machine.enter()).unwrap().into_iter().filter(|name| name != "reserve").collect()
}

/// Checks that a damaged folder is refused, or still has everything. Returns the error.
#[track_caller]
fn refusal(machine: &Machine, intact: &Kept) -> Option<StoreError> {
    let found = read(&folder(machine)).map(|found| Kept { notices: Vec::new(), ..found });
    found.map(|found| assert_eq!(found, *intact)).err()
}

#[test]
fn every_changed_byte_is_found() {
    let (intact, kept) = machine();
    for name in &files(&intact) {
        let bytes = content(&intact, name);
        // The space behind the last log and the second frame of the watermark may be torn.
        let end = if name == "watermark" {
            bytes.len() - HEAD_BYTES
        } else {
            trim_trailing_zeros(&bytes).len()
        };
        for place in 0..bytes.len() {
            let (machine, _) = machine();
            machine.disk().edit(&path(name), |bytes| bytes[place] ^= 0x10);
            match refusal(&machine, &kept) {
                Some(StoreError::Damaged { path, .. }) => {
                    assert!(is_path_of(&path, name), "{path}")
                }
                Some(StoreError::Version { path, found: 21 }) => {
                    assert!(is_path_of(&path, name), "{path}")
                }
                Some(error) => panic!("{error}"),
                None => assert!(place >= end, "{name} {place}"),
            }
        }
    }
}

#[test]
fn no_file_loses_its_end_in_silence() {
    let (intact, kept) = machine();
    for name in &files(&intact) {
        for length in 0..content(&intact, name).len() {
            let (cut, _) = machine();
            cut.disk().edit(&path(name), |bytes| bytes.truncate(length));
            refusal(&cut, &kept);
            let (zeroed, _) = machine();
            zeroed.disk().edit(&path(name), |bytes| bytes[length..].fill(0));
            refusal(&zeroed, &kept);
        }
    }
}

#[test]
fn an_older_copy_of_the_last_log_is_found() {
    let machine = Machine::new(3);
    let (mut store, _) = Store::open(folder(&machine), 7).unwrap();
    store.begin_log(b"first").unwrap();
    let name = "log-00000000000000000000";
    let older = content(&machine, name);
    append(&mut store, b"a").unwrap();
    machine.disk().edit(&path(name), |bytes| bytes.clone_from(&older));
    let found = read(&folder(&machine));
    assert!(matches!(found, Err(StoreError::Damaged { path, .. }) if is_path_of(&path, name)));
}

#[test]
fn an_interrupted_write_is_cut_off() {
    let machine = Machine::new(3);
    let (mut store, _) = Store::open(folder(&machine), 7).unwrap();
    store.begin_log(b"first").unwrap();
    append(&mut store, b"a").unwrap();
    let placed = store.place_batch(b"b").unwrap().unwrap();
    store.batch_writer().write(&placed).unwrap();
    machine.disk().edit(&path("log-00000000000000000000"), |bytes| {
        let last = trim_trailing_zeros(bytes).len() - 1;
        bytes[last] ^= 1;
    });
    let found = read(&folder(&machine)).unwrap();
    assert_eq!(found.logs[0].batches, [b"a"]);
    assert!(matches!(found.notices[..], [Notice::Cut { bytes, .. }] if bytes == HEAD_BYTES + 1));
}

#[test]
fn space_behind_a_log_is_no_damage() {
    // A copy of a folder, or a crash, may keep the space that a former log had.
    let (machine, kept) = machine();
    machine.disk().edit(&path("log-00000000000000000002"), |bytes| bytes.extend([0; 100]));
    assert_eq!(read(&folder(&machine)).unwrap(), kept);
}

#[test]
fn a_missing_file_is_found() {
    for name in &files(&machine().0) {
        let (machine, _) = machine();
        fs::remove_file(&path(name)).unwrap();
        let error = read(&folder(&machine)).unwrap_err();
        assert!(
            matches!(&error, StoreError::Missing { path } if is_path_of(path, name)),
            "{error}"
        );
    }
}

#[test]
fn a_folder_with_only_a_note_or_a_watermark_is_not_new() {
    for left in ["watermark", "starts"] {
        let (machine, _) = machine();
        let (store, _) = Store::open(folder(&machine), 7).unwrap();
        store.note_writer().write(Note::Starts, b"one").unwrap();
        for name in files(&machine).iter().filter(|name| *name != left) {
            fs::remove_file(&path(name)).unwrap();
        }
        assert!(matches!(read(&folder(&machine)), Err(StoreError::Missing { .. })), "{left}");
    }
}

#[test]
fn what_another_program_is_writing_is_not_damaged() {
    for seed in 0..500 {
        let machine = Machine::new(seed);
        let (mut store, _) = Store::open(folder(&machine), 7).unwrap();
        store.begin_log(b"first").unwrap();
        append(&mut store, b"a").unwrap();
        let found = machine.together(
            || [(); 4].map(|()| read(&folder(&machine))),
            || {
                for _ in 0..4 {
                    let number = store.begin_log(b"next").unwrap();
                    append(&mut store, b"b").unwrap();
                    store.state_writer().store_state(number, b"state").unwrap();
                    append(&mut store, b"c").unwrap();
                }
            },
        );
        for found in found {
            assert_eq!(found.unwrap().notices, [], "{seed}");
        }
    }
}
