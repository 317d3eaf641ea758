//! Commands one after the other, and the replies.

use super::{Command, Store, TOO_LARGE};
use crate::resp::{Version, put_request};

/// What a store replies to lines of words.
fn replies(lines: &[&str]) -> Vec<String> {
    let mut store: Store = Store::default();
    let reply = |line: &&str| {
        let request: Vec<&[u8]> = line.split(' ').map(str::as_bytes).collect();
        let mut out = Vec::new();
        match Command::read(&request) {
            Ok(Some(command)) => store.perform(command).write(Version::Two, &mut out),
            Ok(None) => return "not on the data".to_owned(),
            Err(problem) => return problem,
        }
        String::from_utf8(out).unwrap().trim_end().replace("\r\n", " ")
    };
    lines.iter().map(reply).collect()
}

#[test]
fn keys_have_values() {
    let lines = ["GET a", "set a 1", "Get a", "EXISTS a a b", "MGET a b", "DEL a b a", "GET a"];
    let expected = ["$-1", "+OK", "$1 1", ":2", "*2 $1 1 $-1", ":1", "$-1"];
    assert_eq!(replies(&lines), expected);
}

#[test]
fn integers_are_counted_up() {
    let lines = ["INCR n", "INCR n", "GET n", "SET n x", "INCR n", "SET n 9223372036854775807"];
    let not = "-ERR value is not an integer or out of range";
    assert_eq!(replies(&lines), [":1", ":2", "$1 2", "+OK", not, "+OK"]);
    let over = "-ERR increment or decrement would overflow";
    assert_eq!(replies(&["SET n 9223372036854775807", "INCR n"]), ["+OK", over]);
}

/// `redis-py` sends `INCRBY` for `incr`.
#[test]
fn integers_are_added_and_subtracted() {
    let lines = ["INCRBY n 5", "DECR n", "DECRBY n 9", "INCRBY n -1", "DECRBY n -6", "GET n"];
    assert_eq!(replies(&lines), [":5", ":4", ":-5", ":-6", ":0", "$1 0"]);
    let not = "-ERR value is not an integer or out of range";
    let over = "-ERR increment or decrement would overflow";
    let lines = ["DECRBY n 9223372036854775807", "DECR n", "DECR n", "INCRBY n x", "DECRBY n x"];
    assert_eq!(replies(&lines), [":-9223372036854775807", ":-9223372036854775808", over, not, not]);
    let least = "DECRBY n -9223372036854775808";
    assert_eq!(replies(&[least, "GET n"]), ["-ERR decrement would overflow", "$-1"]);
}

#[test]
fn several_keys_are_set_at_once() {
    let lines = ["MSET a 1 b 2 a 3", "MGET a b", "UNLINK a b c"];
    assert_eq!(replies(&lines), ["+OK", "*2 $1 3 $1 2", ":2"]);
    let wrong = "ERR wrong number of arguments for 'mset' command";
    assert_eq!(replies(&["MSET", "MSET a", "MSET a 1 b"]), [wrong; 3]);
}

#[test]
fn a_read_that_does_not_fit_gets_an_error_and_other_commands_go_on() {
    let mut requests = Vec::new();
    for line in ["SET a 12345", "GET a", "MGET a a", "INCR a", "GET b"] {
        put_request(&line.split(' ').map(str::as_bytes).collect::<Vec<_>>(), &mut requests);
    }
    let mut store: Store = Store::default();
    let replies = store.answer(&requests, Version::Two, |bytes| bytes <= 25);
    let expected = format!("+OK\r\n$5\r\n12345\r\n-{TOO_LARGE}\r\n:12346\r\n$-1\r\n");
    assert_eq!(String::from_utf8(replies).unwrap(), expected);
}

#[test]
fn arguments_are_counted() {
    let wrong = |name| format!("ERR wrong number of arguments for '{name}' command");
    assert_eq!(replies(&["GET", "Del", "SET a"]), [wrong("get"), wrong("del"), wrong("set")]);
    let lines = ["SET a b EX 1", "PING", "GETSET a b"];
    let expected = ["ERR SET takes no options here", "not on the data", "not on the data"];
    assert_eq!(replies(&lines), expected);
}
