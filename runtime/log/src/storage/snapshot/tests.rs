//! Snapshots are read as they were written, or not at all.

use std::fs;
use std::io::Read;

use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use super::{CHUNK_BYTES, Reader};
use crate::applier::backup::write_backup;

fn read(path: &std::path::Path) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    Reader::open(path)?.read_to_end(&mut bytes)?;
    Ok(bytes)
}

#[test]
fn bytes_of_any_length_come_back() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("snapshot");
    for length in [0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, 2 * CHUNK_BYTES + 1] {
        let bytes: Vec<u8> = (0..=250).cycle().take(length).collect();
        write_backup(&path, bytes.clone()).unwrap();
        assert!(read(&path).unwrap() == bytes, "{length}");
    }
}

proptest! {
    #![proptest_config(Config {
        cases: 64,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..Config::default()
    })]

    #[test]
    fn a_changed_or_cut_file_is_refused(
        bytes in prop::collection::vec(any::<u8>(), 0..40),
        place: prop::sample::Index,
        bit in 0..8_u8,
    ) {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("snapshot");
        write_backup(&path, bytes).unwrap();
        let mut file = fs::read(&path).unwrap();
        let at = place.index(file.len());
        fs::write(&path, &file[..at]).unwrap();
        prop_assert!(read(&path).is_err());
        file[at] ^= 1 << bit;
        fs::write(&path, &file).unwrap();
        prop_assert!(read(&path).is_err());
    }
}
