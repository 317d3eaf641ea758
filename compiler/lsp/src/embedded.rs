//! The language server for a host program without threads, which passes it each message and reports
//! each pause in typing.

use crate::server::{Server, Work};
use crate::storage::Storage;

/// A server that does all its work on the caller's thread. Messages are the JSON of the protocol,
/// without headers.
pub struct Embedded(Server);

impl Embedded {
    /// Creates a server that reads from `storage` the files that are not open in the editor.
    pub fn new(storage: impl Storage + 'static) -> Self {
        Self(Server::new(Box::new(storage)))
    }

    /// Handles one `message` from the editor, and returns the messages to send back. The caller
    /// ends the session at `exit`.
    pub fn handle_message(&mut self, message: &str) -> Vec<String> {
        match serde_json::from_str(message) {
            Ok(message) => self.0.enqueue_message(message),
            Err(error) => {
                self.0.log_error(format!("the editor sent no message of the protocol: {error}"))
            }
        }
        self.run_pending_work(false)
    }

    /// Does the slow work that waits for a pause in typing, and returns the messages for the
    /// editor.
    pub fn handle_pause(&mut self) -> Vec<String> {
        self.0.handle_pause();
        self.run_pending_work(true)
    }

    /// Does all pending work, including slow diagnostics if `is_idle`, and returns the messages for
    /// the editor as JSON.
    fn run_pending_work(&mut self, is_idle: bool) -> Vec<String> {
        loop {
            match self.0.do_next_task(is_idle) {
                Work::Lower(look) if look.1.add_lowering_diagnostics() => {
                    self.0.publish_all_diagnostics(&look)
                }
                Work::Lower(_) | Work::Done => {}
                Work::Waiting(_) | Work::Exit => break,
            }
        }
        let json = |message| {
            let mut json = serde_json::json!(message);
            let object = json.as_object_mut().expect("a message is an object");
            object.insert("jsonrpc".to_owned(), "2.0".into());
            json.to_string()
        };
        self.0.outbox.drain(..).map(json).collect()
    }
}
