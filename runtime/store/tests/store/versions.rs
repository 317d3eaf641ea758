//! What a folder of each version of the format contains, byte by byte.

use std::io::Write;
use std::path::Path;

use evc_disk::{Machine, path};
use evc_store::format::trim_trailing_zeros;
use evc_store::{Disk, Note, Notice, Store, StoreError, fs, read};
use sha2::{Digest, Sha256};

use crate::{append, content, folder, is_path_of};

/// Creates a synced file on the current machine.
fn create(name: &str, bytes: &[u8]) {
    let mut file = fs::File::create(&path(name)).unwrap();
    file.write_all(bytes).unwrap();
    file.sync().unwrap();
}

/// A frame of the first version, for the run 7.
fn frame(number: u64, content: &[u8]) -> Vec<u8> {
    let mut frame = (content.len() as u32).to_be_bytes().to_vec();
    frame.extend(number.to_be_bytes());
    let digest = Sha256::new().chain_update(7_u64.to_be_bytes()).chain_update(&frame);
    frame.extend(&digest.chain_update(content).finalize()[..8]);
    frame.extend(content);
    frame
}

/// A log of the first version with space behind it.
fn machine() -> Machine {
    let machine = Machine::new(1);
    let mut log = b"evcdata\x01".to_vec();
    log.extend(7_u64.to_be_bytes());
    for (number, content) in [b"head", b"aaaa", b"bbbb"].into_iter().enumerate() {
        log.extend(frame(number as u64, content));
    }
    log.resize(log.len() + 30, 0);
    let name = "log-00000000000000000000";
    create(name, &log);
    machine
}

#[test]
fn a_folder_of_the_first_version_goes_on() {
    let machine = machine();
    let (mut store, kept) = Store::open(folder(&machine), 8).unwrap();
    assert_eq!((kept.run, kept.notices.len()), (Some(7), 0));
    assert_eq!(kept.logs[0].batches, [b"aaaa", b"bbbb"]);
    store.begin_log(b"next").unwrap();
    append(&mut store, b"cccc").unwrap();
    let kept = read(&folder(&machine)).unwrap();
    let batches: Vec<_> = kept.logs.iter().map(|log| log.batches.concat()).collect();
    assert_eq!(batches, [b"aaaabbbb".to_vec(), b"cccc".to_vec()]);
}

#[test]
fn damage_in_the_first_version_is_found() {
    let name = "log-00000000000000000000";
    let frame = 24;
    let intact = read(&folder(&machine())).unwrap();
    for place in 0..16 + 3 * frame {
        let machine = machine();
        machine.disk().edit(&path(name), |bytes| bytes[place] ^= 0x10);
        match read(&folder(&machine)) {
            // Only the last frame can be one that a crash has interrupted.
            Ok(mut kept) => {
                assert!(place >= 16 + 2 * frame, "{place}");
                assert!(matches!(kept.notices[..], [Notice::Cut { bytes: 24, .. }]));
                kept.notices.clear();
                kept.logs[0].batches.push(b"bbbb".to_vec());
                assert_eq!(kept, intact);
            }
            Err(StoreError::Version { found: 17, .. }) => assert_eq!(place, 7),
            Err(StoreError::Damaged { .. }) => assert!(place < 16 + 2 * frame, "{place}"),
            Err(error) => panic!("{error}"),
        }
    }
}

#[test]
fn a_folder_of_a_released_version_is_read() {
    let released = "../../compiler/cli/tests/released/data/n1";
    let kept = read(&Disk::reader(&Path::new(env!("CARGO_MANIFEST_DIR")).join(released))).unwrap();
    let batches: Vec<_> = kept.logs.iter().map(|log| log.batches.len()).collect();
    assert_eq!((batches, kept.notices.len()), (vec![0, 2], 0));
    assert_eq!(kept.state.map(|state| state.len()), Some(43));
}

/// The bytes that hexadecimal digits stand for.
fn bytes(digits: &str) -> Vec<u8> {
    let byte = |place| u8::from_str_radix(&digits[place..place + 2], 16).unwrap();
    (0..digits.len()).step_by(2).map(byte).collect()
}

/// A log of the second version with the batches `a` and `b`, which were written at the same time.
const LOG: [&str; 5] = [
    "65766364617461020000000000000007",
    "660000000400000000000000000000000000000000a821abf64e8870dd68656164",
    "66000000010000000000000001000000000000000127f4e24842704ce561",
    // The next frame starts in a new block, which has 32 bytes here.
    "0000000000000000000000000000000000",
    "660000000100000000000000020000000000000001185e77fb1151d62d62",
];

#[test]
fn the_fifth_version_is_written_with_the_frames_of_the_second() {
    let machine = Machine::new(1);
    let (mut store, _) = Store::open(folder(&machine), 7).unwrap();
    store.begin_log(b"head").unwrap();
    let placed = [b"a", b"b"].map(|batch| store.place_batch(batch).unwrap().unwrap());
    for placed in &placed {
        store.batch_writer().write(placed).unwrap();
    }
    for placed in &placed {
        store.mark_written(placed).unwrap();
    }
    let log = content(&machine, "log-00000000000000000000");
    let expected = LOG.concat().replace("6576636461746102", "6576636461746105");
    assert_eq!(trim_trailing_zeros(&log), bytes(&expected));
}

#[test]
fn a_note_replaces_the_one_before() {
    let machine = Machine::new(1);
    let (mut store, kept) = Store::open(folder(&machine), 7).unwrap();
    assert!(kept.notes.is_empty());
    store.begin_log(b"head").unwrap();
    for content in [&b"agreed"[..], b"final"] {
        for note in Note::ALL {
            store.note_writer().write(note, content).unwrap();
            assert_eq!(read(&folder(&machine)).unwrap().notes[&note], content);
        }
    }
    machine.disk().edit(&path("note"), |bytes| *bytes.last_mut().unwrap() ^= 1);
    assert!(matches!(read(&folder(&machine)), Err(StoreError::Damaged { .. })));
}

#[test]
fn the_second_version_is_read() {
    let machine = Machine::new(1);
    let name = "log-00000000000000000000";
    // The last batch, 100 times the letter a, is compressed.
    let last =
        "7a0000000f00000000000000030000000000000003e941e66f8493525c000000641f6101004b506161616161";
    create(name, &bytes(&(LOG.concat() + last)));
    let kept = read(&folder(&machine)).unwrap();
    assert_eq!((kept.run, kept.notices.len()), (Some(7), 0));
    assert_eq!(kept.logs[0].head, b"head");
    assert_eq!(kept.logs[0].batches, [b"a".to_vec(), b"b".to_vec(), vec![b'a'; 100]]);
}

#[test]
fn an_older_folder_gets_a_watermark_and_needs_it_from_then_on() {
    let machine = machine();
    let (mut store, _) = Store::open(folder(&machine), 7).unwrap();
    store.begin_log(b"next").unwrap();
    append(&mut store, b"c").unwrap();
    let expected = [
        "65766364617461050000000000000007",
        "660000000800000000000000000000000000000004d5c3f372d14da1c80000000000000003",
        "6600000000000000000000000100000000000000057a1581027106bc99",
    ];
    assert_eq!(content(&machine, "watermark"), bytes(&expected.concat()));
    fs::remove_file(&path("watermark")).unwrap();
    let found = read(&folder(&machine));
    assert!(matches!(found, Err(StoreError::Missing { path }) if is_path_of(&path, "watermark")));
}
