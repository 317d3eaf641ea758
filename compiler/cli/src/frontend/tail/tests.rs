//! Rotations, step by step: no other thread reads the files.

use std::fs::{self, File};
use std::io::Write;
use std::path::Path;

use super::{IDLE_CALLS_MAX, Tail};

/// The lines that some calls give, each after its number.
fn read(tail: &mut Tail, calls: u32) -> String {
    let lines = (0..calls).filter_map(|_| tail.next_line().unwrap());
    lines.map(|(number, line)| format!("{number} {}", String::from_utf8_lossy(&line))).collect()
}

fn rotate(path: &Path, extension: &str) -> File {
    fs::rename(path, path.with_extension(extension)).unwrap();
    File::create(path).unwrap()
}

#[test]
fn an_old_file_is_read_until_its_writers_have_left_it() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("a.log");
    let mut old = File::create(&path).unwrap();
    let tail = &mut Tail::new(File::open(&path).unwrap(), path.clone()).unwrap();
    old.write_all(b"a\nb").unwrap();
    assert_eq!(read(tail, 3), "1 a\n");

    // The program misses two rotations, for any length of time.
    rotate(&path, "1");
    assert_eq!(read(tail, 3), "");
    let mut new = rotate(&path, "2");
    assert_eq!(read(tail, 2 * IDLE_CALLS_MAX), "");
    old.write_all(b"c\nd\n").unwrap();
    new.write_all(b"e\n").unwrap();
    assert_eq!(read(tail, 9), "2 bc\n3 d\n1 e\n");

    // A second writer is late, and leaves a line without its end.
    old.write_all(b"f\ng").unwrap();
    assert_eq!(read(tail, 9), "4 f\n");
    assert_eq!(read(tail, 2 * IDLE_CALLS_MAX), "5 g");
    assert_eq!(tail.files.len(), 1);
}

#[test]
fn a_truncated_file_is_read_from_its_start() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("a.log");
    fs::write(&path, "first\nhalf").unwrap();
    let tail = &mut Tail::new(File::open(&path).unwrap(), path.clone()).unwrap();
    assert_eq!(read(tail, 3), "1 first\n");
    fs::write(&path, "new\n").unwrap();
    assert_eq!(read(tail, 3), "2 half1 new\n");
}
