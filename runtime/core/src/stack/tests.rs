use std::sync::Arc;

use super::*;
use crate::datum::Datum;
use crate::header::Tok;
use crate::text;
use crate::value::Value;
use crate::wire::{Reader, WireError};

/// What `Succ (Succ (… (Zero ())))` is.
fn nested(levels: u32) -> Value {
    let data = |name, inner| Value::Data(Tok::new(name), Arc::new(inner));
    (0..levels).fold(data("Zero", Value::Unit), |inner, _| data("Succ", inner))
}

fn constructor(name: &str) -> Option<Value> {
    let name = ["Zero", "Succ"].into_iter().find(|own| *own == name).map(Tok::new)?;
    let build = move |argument| Ok(Value::Data(name.clone(), Arc::new(argument)));
    Some(Value::Function(crate::Function::new(build)))
}

/// Whether a value is the same after it was written and read, as bytes and as text.
fn survives(levels: u32) -> Result<(), String> {
    let value = nested(levels);
    let mut bytes = Vec::new();
    value.encode(&mut bytes);
    let read = Value::decode(&mut Reader::new(&bytes)).map_err(|error| error.to_string())?;
    assert!(read == value);
    let read = text::eval(&value.to_string(), &constructor).map_err(|error| error.to_string())?;
    assert!(read == value);
    Ok(())
}

#[test]
fn what_is_written_is_read() {
    assert_eq!(survives(90), Ok(()));
    assert_eq!(ample(|| survives(9_000)), Ok(()));
}

#[test]
fn what_is_deeper_is_refused() {
    let mut bytes = Vec::new();
    nested(1_000).encode(&mut bytes);
    assert_eq!(Value::decode(&mut Reader::new(&bytes)), Err(WireError::TooDeep));
    let hostile = [vec![9; 1_000_000], vec![0]].concat();
    let read = |bytes: &[u8]| Value::decode(&mut Reader::new(bytes)).map(|_| ());
    assert_eq!(ample(|| read(&hostile)), Err(WireError::TooDeep));
    let text = format!("{}1{}", "(".repeat(100_000), ")".repeat(100_000));
    assert!(text::eval(&text, &constructor).is_err());
    assert!(ample(|| text::eval(&text, &constructor).is_err()));
}

#[test]
fn stacks_leave_room_for_others_where_there_is_little() {
    let limits =
        |soft| format!("Limit  Soft  Hard\nMax address space   {soft}   unlimited   bytes\n");
    assert_eq!(parse_address_space_limit(&limits("unlimited")), None);
    assert_eq!(parse_address_space_limit(""), None);
    assert_eq!(parse_address_space_limit(&limits("1024000000")), Some(1_024_000_000));
    assert_eq!(
        parse_address_space_limit(&(limits("9000") + "Max data size  8000  unlimited  bytes\n")),
        Some(8000)
    );
    let mib = |limit: usize| stack_bytes_for_limit(Some(limit << 20)) >> 20;
    assert_eq!(stack_bytes_for_limit(None) >> 20, 256);
    assert_eq!([10_000, 4_096, 4_095, 1_000, 256, 80].map(mib), [256, 256, 128, 32, 16, 16]);
}

#[test]
fn a_caller_keeps_a_stack_that_is_nearly_empty() {
    let thread = || std::thread::current().id();
    let usual = thread();
    assert_ne!(elsewhere(|_| thread()), usual);
    ample(|| {
        let own = thread();
        assert_eq!(elsewhere(|_| thread()), own);
        let (floor, other) = elsewhere(|floor| (floor, deep(4_000, &|| elsewhere(|_| thread()))));
        assert!(!floor.is_reached());
        assert_ne!(other, own, "a stack of which much is used is not nearly empty");
    });
}

/// Calls something below this number of frames, each of which has at least 10 kB.
fn deep<T>(frames: u32, act: &dyn Fn() -> T) -> T {
    let room = std::hint::black_box([0_u8; 10_000]);
    let result = if frames == 0 { act() } else { deep(frames - 1, act) };
    std::hint::black_box(&room);
    result
}
