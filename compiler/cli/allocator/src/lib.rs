//! The memory allocator of the `evc` command. When memory runs out, it prints an error and exits
//! with a defined status.
//!
//! Compiling and searching allocate many small values. The allocator is a separate package so that
//! cargo optimises it; the command itself is not optimised, because its code runs only
//! occasionally.
//!
//! Rust aborts if an allocation fails, and its hook for that case is not stable. So only the
//! allocator can end the program in another way, and an allocator needs `unsafe`. It cannot
//! recognise a `try_reserve`, whose failure therefore ends the program, too.

#![expect(unsafe_code, reason = "`GlobalAlloc` is an unsafe trait, and the C library is foreign")]

use std::alloc::{GlobalAlloc, Layout};
use std::sync::Once;
use std::sync::atomic::{AtomicU8, Ordering};

use mimalloc::MiMalloc;

/// The default exit status when memory runs out. It is the same as for other errors of the
/// environment.
pub const USUAL_STATUS: u8 = 2;

/// The error message. It is a constant, because no memory is left to format one.
const MESSAGE: &str = "error: not enough memory: allow more, as with `ulimit -v` and `ulimit -d`\n";

/// The file descriptor of standard error.
const STDERR: libc::c_int = 2;

static STATUS: AtomicU8 = AtomicU8::new(USUAL_STATUS);

/// The allocator of every program that links this package.
#[global_allocator]
static ALLOCATOR: Exiting = Exiting;

/// An allocator that wraps mimalloc, and exits the program if an allocation fails.
struct Exiting;

// SAFETY: each method passes its arguments to mimalloc, and returns mimalloc's result or ends the
// process. No method unwinds.
unsafe impl GlobalAlloc for Exiting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller has the same obligations.
        exit_if_null(unsafe { MiMalloc.alloc(layout) })
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller has the same obligations.
        exit_if_null(unsafe { MiMalloc.alloc_zeroed(layout) })
    }

    unsafe fn realloc(&self, block: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: the caller has the same obligations, and each block comes from mimalloc.
        exit_if_null(unsafe { MiMalloc.realloc(block, layout, size) })
    }

    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        // SAFETY: the caller has the same obligations, and each block comes from mimalloc.
        unsafe { MiMalloc.dealloc(block, layout) }
    }
}

/// Sets the exit status for running out of memory. For example, a search sets the status for
/// "incomplete".
pub fn set_exit_status(status: u8) {
    STATUS.store(status, Ordering::Relaxed);
}

/// Exits with the out-of-memory error if the system cannot map a few more MiB. This is needed
/// because starting a thread takes memory without the allocator, and panics or aborts if there is
/// none.
#[cfg(target_os = "linux")]
pub fn exit_if_exhausted() {
    /// A size that is larger than a thread's usual stack.
    const PROBE_BYTES: usize = 3 << 20;

    let access = libc::PROT_READ | libc::PROT_WRITE;
    let flags = libc::MAP_PRIVATE | libc::MAP_ANONYMOUS;
    // SAFETY: a mapping without a fixed address replaces no other one.
    let probe = unsafe { libc::mmap(std::ptr::null_mut(), PROBE_BYTES, access, flags, -1, 0) };
    if probe == libc::MAP_FAILED {
        exit_out_of_memory();
    }
    // SAFETY: nothing else knows this mapping.
    unsafe { libc::munmap(probe, PROBE_BYTES) };
}

/// Installs a SIGABRT handler that calls [`exit_if_exhausted`] before the program aborts.
#[cfg(target_os = "linux")]
pub fn install_abort_handler() {
    extern "C" fn handle(signal: libc::c_int) {
        exit_if_exhausted();
        // SAFETY: a handler may call both functions, and the default action ends the process.
        unsafe {
            libc::signal(signal, libc::SIG_DFL);
            libc::raise(signal);
        }
    }

    // SAFETY: the handler has the right signature, and uses only atomics and system calls.
    let previous = unsafe { libc::signal(libc::SIGABRT, handle as *const () as usize) };
    assert_ne!(previous, libc::SIG_ERR, "a program may handle this signal");
}

#[inline(always)]
fn exit_if_null(block: *mut u8) -> *mut u8 {
    if block.is_null() { exit_out_of_memory() } else { block }
}

/// Prints the error and ends the program. It neither allocates nor runs a destructor.
#[cold]
fn exit_out_of_memory() -> ! {
    // Several threads may fail at once. If standard error is closed, the status still reports it.
    static PRINTED: Once = Once::new();
    PRINTED.call_once(|| {
        // SAFETY: the pointer and the length are those of a constant.
        unsafe { libc::write(STDERR, MESSAGE.as_ptr().cast(), MESSAGE.len() as _) };
    });
    // SAFETY: `_exit` has no precondition.
    unsafe { libc::_exit(STATUS.load(Ordering::Relaxed).into()) }
}
