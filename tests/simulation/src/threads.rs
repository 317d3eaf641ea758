//! Simulated threads: real ones that run only while a task of the runtime polls them.
//!
//! That task blocks the runtime until its thread waits or ends. So one thread runs at a time, in
//! the order of the tasks, and the paused clock advances only when all of them wait.

use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::panic::resume_unwind;
use std::pin::Pin;
use std::sync::mpsc::{self, Receiver, Sender};
use std::task::{Context, Poll, Waker};
use std::thread;
use std::time::Duration;

use tokio::runtime::Handle;
use tokio::task::coop::unconstrained;
use tokio::time::Instant;

/// The channels between a thread and its task.
struct Turns {
    /// A turn begins with the waker of the task.
    begins: Receiver<Waker>,
    /// It ends with a message if the thread waits. The channel is closed if the thread has ended.
    ends: Sender<()>,
    waker: Waker,
}

thread_local! {
    /// `None` on the thread of the runtime.
    static TURNS: RefCell<Option<Turns>> = const { RefCell::new(None) };
    static BEGINNING: Cell<Option<Instant>> = const { Cell::new(None) };
}

/// Keeps this thread and those that it starts on one core, where they take turns much faster.
pub fn stay_on_this_core() {
    #[cfg(target_os = "linux")]
    {
        use nix::sched::{CpuSet, sched_getcpu, sched_setaffinity};

        let mut cores = CpuSet::new();
        sched_getcpu()
            .and_then(|core| cores.set(core))
            .and_then(|()| sched_setaffinity(nix::unistd::Pid::from_raw(0), &cores))
            .expect("a thread may stay where it runs");
    }
}

/// Lets the time of a run begin.
pub fn begin_run() {
    BEGINNING.set(Some(Instant::now()));
}

/// The simulated time since the beginning of the run.
pub fn elapsed() -> Duration {
    BEGINNING.get().expect("a run has begun").elapsed()
}

/// Whether this is a simulated thread, which can wait.
pub fn can_wait() -> bool {
    TURNS.with_borrow(Option::is_some)
}

/// Starts a thread.
pub fn spawn(work: impl FnOnce() + Send + 'static) {
    let (begin, begins) = mpsc::channel();
    let (ends, ended) = mpsc::channel();
    let runtime = Handle::current();
    let beginning = BEGINNING.get();
    let mut thread = Some(thread::spawn(move || {
        let Ok(waker) = begins.recv() else { return };
        BEGINNING.set(beginning);
        TURNS.set(Some(Turns { begins, ends, waker }));
        // This gives the thread the runtime's clock, and seeds the choices of tokio on it.
        runtime.block_on(unconstrained(async { work() }));
    }));
    tokio::spawn(poll_fn(move |context| {
        begin.send(context.waker().clone()).expect("the thread waits for its turn");
        if ended.recv().is_ok() {
            return Poll::Pending;
        }
        if let Err(panic) = thread.take().expect("a thread ends once").join() {
            resume_unwind(panic);
        }
        Poll::Ready(())
    }));
}

/// Blocks a simulated thread until a future is ready.
pub fn block_on(mut future: Pin<&mut dyn Future<Output = ()>>) {
    TURNS.with_borrow_mut(|turns| {
        let turns = turns.as_mut().expect("the thread of the runtime must not block");
        while future.as_mut().poll(&mut Context::from_waker(&turns.waker)).is_pending() {
            let next = turns.ends.send(()).ok().and_then(|()| turns.begins.recv().ok());
            // A run that has failed may leave threads behind, which must do nothing more.
            turns.waker = next.unwrap_or_else(|| {
                loop {
                    thread::park()
                }
            });
        }
    });
}
