//! evc as a WebAssembly module: the commands that need no other program, and the language server.
//!
//! The module has no files, output or clock. It requests them from the surrounding JavaScript
//! through `abi`, whose other side is `editors/web/src/module.ts`. `files` and `host` turn these
//! services into a front end for [`evc_options`], and `commands` runs a command line with it.

mod abi;
mod commands;
mod files;
mod host;

use std::cell::RefCell;

use abi::Service;
use evc_lsp::Embedded;
use files::HostFiles;

thread_local! {
    static SERVER: RefCell<Embedded> = RefCell::new(Embedded::new(HostFiles));
}

/// Installs a hook that reports panics to the host, and returns the input text of the host's
/// current call.
fn read_call_input() -> String {
    std::panic::set_hook(Box::new(|panic| abi::tell(Service::Errors, &format!("{panic}\n"))));
    abi::ask_text(Service::Input, "").expect("the host has an input for each call")
}

/// Runs the command line in the input, whose words are separated by NUL. Returns the exit status.
#[expect(unsafe_code, reason = "no other symbol begins with `evc_`")]
#[unsafe(no_mangle)]
pub extern "C" fn evc_command() -> u8 {
    commands::run(read_call_input().split('\0'))
}

/// Prints the diagnostics of a configuration as JSON. The input has the paths of the specification
/// and of the configuration, separated by NUL.
#[expect(unsafe_code, reason = "no other symbol begins with `evc_`")]
#[unsafe(no_mangle)]
pub extern "C" fn evc_diagnose() {
    let input = read_call_input();
    let (specification, configuration) = input.split_once('\0').expect("the input has two paths");
    commands::diagnose(specification, configuration);
}

/// Passes the input to the language server, and prints each message that the server sends. An empty
/// input signals a pause in typing.
#[expect(unsafe_code, reason = "no other symbol begins with `evc_`")]
#[unsafe(no_mangle)]
pub extern "C" fn evc_serve() {
    let messages = SERVER.with_borrow_mut(|server| match read_call_input().as_str() {
        "" => server.handle_pause(),
        message => server.handle_message(message),
    });
    for message in &messages {
        abi::tell(Service::Output, message);
    }
}
