//! The calls from the module to its host.

#![expect(unsafe_code, reason = "imports are foreign functions")]

/// A service that the JavaScript host provides to the module. Each service receives a text and
/// bytes, and may reply.
#[derive(Clone, Copy)]
#[repr(u32)]
pub enum Service {
    /// Replies with the input of the current call.
    Input,
    /// Prints the text to standard output.
    Output,
    /// Prints the text to standard error.
    Errors,
    /// Shows the text as the progress of the command.
    Progress,
    /// Replies with the bytes of the file at a path, if there is one.
    Read,
    /// Replies with the names in the directory at a path, if it exists. Each name ends in NUL, and
    /// the name of a subdirectory has a `/` before the NUL.
    List,
    /// Replies with a stamp that changes whenever the file at a path changes, if the file exists.
    Stamp,
    /// Writes the bytes to the file at a path. Replies with the reason if that fails.
    Write,
    /// Replies with the absolute form of a path.
    Resolve,
    /// Replies with the path of the user's cache directory, if there is one.
    Cache,
}

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    /// Calls a service. Returns the length of its reply, or -1 if there is none.
    fn call(service: u32, text: *const u8, length: usize, bytes: *const u8, count: usize) -> isize;
    /// Copies the last reply to `to`.
    fn take(to: *mut u8);
    /// The milliseconds since some fixed time.
    pub safe fn now_ms() -> f64;
}

/// Calls the host's `service` with `text` and `bytes`, and returns its reply, if any.
pub fn ask(service: Service, text: &str, bytes: &[u8]) -> Option<Vec<u8>> {
    // SAFETY: the host only reads these two slices, and does not keep their addresses.
    let length =
        unsafe { call(service as u32, text.as_ptr(), text.len(), bytes.as_ptr(), bytes.len()) };
    let mut reply = vec![0; usize::try_from(length).ok()?];
    // SAFETY: the host writes exactly `length` bytes. No other call has replaced the reply, because
    // the module has one thread.
    unsafe { take(reply.as_mut_ptr()) };
    Some(reply)
}

/// Calls the host's `service` with `text`, and returns its reply as a string, if any.
pub fn ask_text(service: Service, text: &str) -> Option<String> {
    ask(service, text, &[]).map(|reply| String::from_utf8(reply).expect("the host writes UTF-8"))
}

/// Calls the host's `service` with `text`, and ignores any reply.
pub fn tell(service: Service, text: &str) {
    ask(service, text, &[]);
}
