//! Spools with a sink that the test can block.

use std::sync::{Arc, Mutex};

use super::{BUFFER_BYTES_MAX, Dropped, Sink, Spool};

/// A text. The sink is blocked while the test holds the lock.
#[derive(Clone, Default)]
struct Text(Arc<Mutex<String>>);

impl Sink for Text {
    fn write(&mut self, lines: &[u8]) {
        assert!(lines.ends_with(b"\n"));
        self.0.lock().unwrap().push_str(str::from_utf8(lines).unwrap());
    }

    fn report_dropped(&mut self, lines: u64) {
        self.0.lock().unwrap().push_str(&format!("{lines} dropped\n"));
    }
}

#[test]
fn lines_are_written_in_order() {
    let text = Text::default();
    let spool = Spool::start("test", text.clone()).unwrap();
    let lines: Vec<String> = (0..100_000).map(|number| format!("{number}\n")).collect();
    for line in &lines {
        spool.push(line.as_bytes()).unwrap();
    }
    spool.drain();
    assert!(*text.0.lock().unwrap() == lines.concat());
}

#[test]
fn a_blocked_sink_loses_what_exceeds_the_buffer_and_learns_how_much() {
    let text = Text::default();
    let spool = Spool::start("test", text.clone()).unwrap();
    let blocked = text.0.lock().unwrap();
    let long = "x".repeat(BUFFER_BYTES_MAX - 3) + "\n";
    spool.push(long.as_bytes()).unwrap();
    spool.flush();
    assert!(spool.is_behind());
    assert_eq!(spool.push(b"too long\n"), Err(Dropped { is_first: true }));
    // This line would fit, but the gap has to be reported first.
    assert_eq!(spool.push(b"a\n"), Err(Dropped { is_first: false }));

    drop(blocked);
    spool.drain();
    assert!(!spool.is_behind());
    spool.push(b"again\n").unwrap();
    spool.drain();
    assert_eq!(text.0.lock().unwrap().strip_prefix(&long), Some("2 dropped\nagain\n"));
}
