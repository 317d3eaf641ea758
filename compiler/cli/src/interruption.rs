//! Handles Ctrl-C and SIGTERM during a search: the search ends, and its coverage is printed.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock, OnceLock};
use std::time::{Duration, Instant};

use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

/// The time within which further signals count as the same request, because `timeout` sends one
/// signal to the program and one to its process group.
const ECHO: Duration = Duration::from_millis(500);

/// The offset that shells add to a signal's number to form the exit status of a killed program.
const SIGNALLED: i32 = 128;

/// The flags that the handlers of signals write and read.
#[derive(Default)]
struct Flags {
    /// Whether a signal has arrived.
    is_asked: Arc<AtomicBool>,
    /// Whether the next signal ends the program.
    is_final: Arc<AtomicBool>,
}

static FLAGS: OnceLock<Flags> = OnceLock::new();

/// When the first signal was noticed.
#[expect(clippy::disallowed_methods, reason = "signals come in real time")]
static NOTICED: LazyLock<Instant> = LazyLock::new(Instant::now);

/// Installs the handlers for SIGINT and SIGTERM. The first signal ends the search, and a later
/// signal ends the program.
pub fn install_handlers() {
    FLAGS.get_or_init(|| {
        let flags = Flags::default();
        for signal in [SIGINT, SIGTERM] {
            let is_final = Arc::clone(&flags.is_final);
            flag::register_conditional_shutdown(signal, SIGNALLED + signal, is_final)
                .and_then(|_| flag::register(signal, Arc::clone(&flags.is_asked)))
                .expect("a program may handle these signals");
        }
        flags
    });
}

/// Lets the next signal end the program, because no search is left to end.
pub fn end_on_signal() {
    for flags in FLAGS.get().iter() {
        flags.is_final.store(true, Ordering::Relaxed);
    }
}

/// Whether a signal has asked to end the search.
pub fn is_requested() -> bool {
    let is_asked = FLAGS.get().is_some_and(|flags| flags.is_asked.load(Ordering::Relaxed));
    if is_asked && NOTICED.elapsed() > ECHO {
        end_on_signal();
    }
    is_asked
}
