//! The calls from the module to its host.

#![expect(unsafe_code, reason = "imports are foreign functions")]

/// What the host does for the module. Each service gets a text and bytes, and may have a reply.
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
    /// Replies with the names in the folder at a path, if there is one. Each ends in NUL, and the
    /// name of a folder in `/` before that.
    List,
    /// Replies with a text that changes with the file at a path, if there is one.
    Stamp,
    /// Writes the bytes to the file at a path. Replies with the reason if that fails.
    Write,
    /// Replies with the absolute form of a path.
    Resolve,
    /// Replies with the path of the user's cache folder, if there is one.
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

/// The reply of a service.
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

/// The reply of a service that needs no bytes, and replies with a text.
pub fn ask_text(service: Service, text: &str) -> Option<String> {
    ask(service, text, &[]).map(|reply| String::from_utf8(reply).expect("the host writes UTF-8"))
}

/// Calls a service without a reply.
pub fn tell(service: Service, text: &str) {
    ask(service, text, &[]);
}
