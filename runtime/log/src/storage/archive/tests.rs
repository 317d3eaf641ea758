//! Archives after crashes and damage.

use std::path::Path;
use std::sync::atomic::AtomicBool;

use evc_disk::Machine;
use evc_store::fs;

use super::Archive;
use crate::base::error::Failure;
use crate::base::files::is_damage;
use crate::batch::{Batch, BatchId};
use crate::storage::catalog::{incoming_path, snapshot_path};
use crate::storage::segment;
use crate::storage::snapshot::{self, Header};

/// The length of the record of each batch here.
const RECORD_BYTES: usize = 8 + 16 + 4 + 2;

/// A segment has three batches.
const THRESHOLD_BYTES: u64 = 3 * RECORD_BYTES as u64;

fn batch(number: u64) -> Batch {
    Batch::new(BatchId { proposer: 1, number }, [&b"ab"[..]].into_iter())
}

/// An archive with the numbers of the batches that it replays.
fn open(folder: &Path) -> Result<(Archive, Vec<u64>), Failure> {
    open_synced(folder, 0)
}

/// The same for an archive that has to reach a position.
fn open_synced(folder: &Path, synced: u64) -> Result<(Archive, Vec<u64>), Failure> {
    let mut numbers = Vec::new();
    let archive = Archive::open(folder, synced, THRESHOLD_BYTES, |_, batch| {
        numbers.push(batch.id().number);
        Ok(())
    })?;
    Ok((archive, numbers))
}

fn fill(folder: &Path, last: u64) -> Archive {
    let (mut archive, _) = open(folder).unwrap();
    for position in archive.catalog().position + 1..=last {
        archive.append(position, &batch(position)).unwrap();
    }
    archive.sync().unwrap();
    archive
}

fn install_snapshot(archive: &mut Archive, position: u64) {
    let path = incoming_path(&archive.catalog().folder);
    let header = Header::new(position, position);
    snapshot::write_file(&path, header, None, Vec::new(), &AtomicBool::new(false)).unwrap();
    archive.install_snapshot(&path, header).unwrap();
}

#[test]
fn a_torn_end_loses_only_its_record() {
    for length in 0..=2 * RECORD_BYTES {
        let machine = Machine::new(0);
        let folder = machine.enter();
        drop(fill(folder, 5));
        let last = segment::path(folder, 4);
        machine.disk().edit(&last, |bytes| bytes.truncate(length));
        let whole = 3 + (length / RECORD_BYTES) as u64;
        assert!(open(folder).unwrap().1.into_iter().eq(1..=whole), "{length}");
        drop(fill(folder, 8));
        assert!(open(folder).unwrap().1.into_iter().eq(1..=8), "{length}");
    }
}

#[test]
fn damage_before_the_synced_position_is_refused_and_the_file_stays() {
    let machine = Machine::new(0);
    let folder = machine.enter();
    drop(fill(folder, 6));
    let last = segment::path(folder, 4);
    let intact = fs::read(&last).unwrap();
    for place in 0..intact.len() {
        let mut flipped = intact.clone();
        flipped[place] ^= 1;
        for bytes in [&flipped[..], &intact[..place]] {
            machine.disk().edit(&last, |file| *file = bytes.to_vec());
            let opened = open_synced(folder, 5);
            if place < 2 * RECORD_BYTES {
                assert!(
                    matches!(opened, Err(Failure::File { path, .. }) if path == last),
                    "{place}"
                );
                assert_eq!(fs::read(&last).unwrap(), bytes);
            } else {
                assert_eq!(opened.unwrap().1, [1, 2, 3, 4, 5]);
            }
        }
    }
}

#[test]
fn a_damaged_or_missing_segment_is_refused() {
    let machine = Machine::new(0);
    let folder = machine.enter();
    drop(fill(folder, 8));
    let middle = segment::path(folder, 4);
    machine.disk().edit(&middle, |bytes| bytes[40] ^= 1);
    let error = || open(folder).err().unwrap().to_string();
    assert!(error().contains("a checksum is wrong"), "{}", error());
    fs::remove_file(&middle).unwrap();
    assert!(error().contains("the batches 4 to 6 are missing"), "{}", error());
}

#[test]
fn the_segments_since_the_snapshot_before_the_last_stay() {
    let machine = Machine::new(0);
    let folder = machine.enter();
    let mut archive = fill(folder, 14);
    install_snapshot(&mut archive, 7);
    assert_eq!(archive.catalog().segments, [1, 4, 7, 10, 13]);
    install_snapshot(&mut archive, 11);
    install_snapshot(&mut archive, 9);
    assert_eq!(segment::list_first_positions(folder).unwrap(), [7, 10, 13]);
    assert_eq!(open(folder).unwrap().1, [12, 13, 14]);
}

#[test]
fn a_check_finds_damage_in_each_file_and_the_next_snapshot_replaces_them() {
    let running = AtomicBool::new(false);
    for (name, later) in
        ["snapshot", "batches-00000000000000000001", "batches-00000000000000000007"]
            .into_iter()
            .flat_map(|name| [(name, 0), (name, 2)])
    {
        let machine = Machine::new(0);
        let folder = machine.enter();
        let mut archive = fill(folder, 8);
        install_snapshot(&mut archive, 8);
        archive.catalog().check_files(&running).unwrap();
        let path = folder.join(name);
        let intact = fs::read(&path).unwrap();
        for length in 0..intact.len() {
            machine.disk().edit(&path, |file| *file = intact[..length].to_vec());
            let checked = archive.catalog().check_files(&running);
            assert!(matches!(checked, Err(Failure::File { path: named, .. }) if named == path));
        }
        archive.schedule_rewrite().unwrap();
        assert!(archive.is_snapshot_due());
        for position in 9..9 + later {
            archive.append(position, &batch(position)).unwrap();
        }
        install_snapshot(&mut archive, 8);
        archive.catalog().check_files(&running).unwrap();
        assert!(open_synced(folder, 8 + later).unwrap().1.into_iter().eq(9..9 + later));
    }
}

#[test]
fn the_chain_goes_on_from_the_trailer_of_a_snapshot() {
    let whole = fill(Machine::new(0).enter(), 9);
    let folder = Machine::new(0).enter();
    let mut archive = fill(folder, 2);
    let path = incoming_path(folder);
    let header = Header::new(5, 5);
    snapshot::write_file(
        &path,
        header,
        whole.chain().checkpoint_at(5),
        Vec::new(),
        &AtomicBool::new(false),
    )
    .unwrap();
    archive.install_snapshot(&path, header).unwrap();
    assert_eq!(Some(archive.chain().last_checkpoint()), whole.chain().checkpoint_at(5));
    assert_eq!(fill(folder, 9).chain().last_checkpoint(), whole.chain().last_checkpoint());
    // A snapshot without a trailer begins a new chain.
    install_snapshot(&mut fill(folder, 9), 7);
    assert_eq!(fill(folder, 9).chain().last_checkpoint().origin, 7);
}

#[test]
fn a_fetched_snapshot_replaces_all_segments_also_after_a_crash() {
    for is_interrupted in [false, true] {
        let machine = Machine::new(0);
        let folder = machine.enter();
        let mut archive = fill(folder, 5);
        if is_interrupted {
            let path = snapshot_path(folder);
            let running = AtomicBool::new(false);
            snapshot::write_file(&path, Header::new(20, 20), None, Vec::new(), &running).unwrap();
        } else {
            install_snapshot(&mut archive, 20)
        }
        assert_eq!(fill(folder, 22).catalog().segments, [21]);
        assert_eq!(open(folder).unwrap().1, [21, 22]);
    }
}

#[test]
fn an_unreadable_sector_is_damage_and_never_a_torn_end() {
    let running = AtomicBool::new(false);
    for name in ["snapshot", "batches-00000000000000000004", "batches-00000000000000000007"] {
        // The last place is in the trailer of the snapshot, and in the last record of the archive.
        for place in [0, 20, 59] {
            let machine = Machine::new(0);
            let folder = machine.enter();
            let mut archive = fill(folder, 8);
            take_snapshot(&mut archive, 4).unwrap();
            let file = folder.join(name);
            let length = fs::length(&file).unwrap();
            machine.disk().spoil_at(&file, place);
            for found in [archive.catalog().check_files(&running), open(folder).map(drop)] {
                let Err(Failure::File { path, source }) = found else { panic!("{name} {place}") };
                assert!(path == file && is_damage(&source), "{name} {place}: {source}");
            }
            assert_eq!(fs::length(&file).unwrap(), length);
        }
    }
}

fn take_snapshot(archive: &mut Archive, position: u64) -> Result<(), Failure> {
    let path = archive.begin_snapshot()?;
    let header = Header::new(position, position);
    let checkpoint = archive.chain().checkpoint_at(position);
    snapshot::write_file(&path, header, checkpoint, Vec::new(), &AtomicBool::new(false))
        .map_err(Failure::for_file(&path))?;
    archive.install_snapshot(&path, header)
}

/// Opens an archive that has to reach the position `synced`, and adds batches and snapshots.
fn live(folder: &Path, synced: &mut u64) -> Result<(), Failure> {
    Archive::sync_files(folder)?;
    let (mut archive, numbers) = open_synced(folder, *synced)?;
    let last = archive.catalog().position;
    assert!(numbers.into_iter().eq(archive.catalog().snapshot_position() + 1..=last));
    for position in last + 1..=last + 10 {
        archive.append(position, &batch(position))?;
        if position.is_multiple_of(2) {
            archive.sync()?;
            *synced = position;
        }
        if position.is_multiple_of(5) {
            take_snapshot(&mut archive, position)?;
        }
    }
    Ok(())
}

#[test]
fn a_crash_at_any_step_loses_no_synced_batch() {
    let calm = Machine::new(0);
    live(calm.enter(), &mut 0).unwrap();
    let steps = calm.disk().steps;
    for seed in 0..4 * steps {
        let machine = Machine::new(seed);
        let mut synced = 0;
        for step in [seed % steps, machine.below(steps)] {
            machine.crash_after(1 + step);
            if let Err(failure) = live(machine.enter(), &mut synced) {
                assert!(machine.disk().is_off, "seed {seed}: {failure}");
            }
            machine.restart();
        }
        live(machine.enter(), &mut synced).unwrap();
    }
}
