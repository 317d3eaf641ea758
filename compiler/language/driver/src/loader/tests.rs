//! Loading.

use std::io::{Read, repeat};

use super::{Disk, Loader, MIB_MAX, Memory, read_text};

#[test]
fn texts_in_memory() {
    let mut memory = Memory::default();
    memory.insert("a", "1");
    memory.insert("a", "2");
    assert_eq!(memory.load("a").unwrap(), "2");
    assert!(memory.load("b").is_err());
}

#[test]
fn files() {
    let this = concat!(env!("CARGO_MANIFEST_DIR"), "/src/loader/tests.rs");
    assert!(Disk.load(this).unwrap().starts_with("//! Loading."));
    let error = Disk.load("/nowhere/at all").unwrap_err().to_string();
    assert!(error.starts_with("cannot read `/nowhere/at all`: "), "{error}");
    assert!(Disk.load(env!("CARGO_MANIFEST_DIR")).is_err(), "a directory is no text");
}

#[test]
fn bytes_that_are_no_text() {
    let error = read_text("a", Ok(&b"let \xff"[..]), 9).unwrap_err();
    let wanted = "cannot read `a`: line 1, column 5 is not UTF-8; save the file as UTF-8";
    assert_eq!(error.to_string(), wanted);
    assert!(!error.is_not_found());
}

#[test]
fn texts_that_are_too_large() {
    let read = |length| read_text("a", Ok(repeat(b' ').take(length)), MIB_MAX << 20);
    assert_eq!(read(16 << 20).unwrap().len(), 16 << 20);
    let error = read((16 << 20) + 1).unwrap_err();
    assert_eq!(error.to_string(), "`a` is too large: a source file may have at most 16 MiB");
}
