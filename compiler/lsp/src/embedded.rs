//! The server for a program without threads, which passes it each message and each pause.

use crate::server::{Server, Work};
use crate::storage::Storage;

/// A server that does all its work on the caller's thread. Messages are the JSON of the protocol,
/// without headers.
pub struct Embedded(Server);

impl Embedded {
    /// A server that reads the files which are not open in the editor from `storage`.
    pub fn new(storage: impl Storage + 'static) -> Self {
        Self(Server::new(Box::new(storage)))
    }

    /// Handles a message of the editor, and returns the messages for it. The caller ends the
    /// session at `exit`.
    pub fn handle(&mut self, message: &str) -> Vec<String> {
        match serde_json::from_str(message) {
            Ok(message) => self.0.receive(message),
            Err(error) => {
                self.0.log(format!("the editor sent no message of the protocol: {error}"))
            }
        }
        self.work(false)
    }

    /// Does the slow work that waits for a pause in typing, and returns the messages for the
    /// editor.
    pub fn pause(&mut self) -> Vec<String> {
        self.0.pause();
        self.work(true)
    }

    fn work(&mut self, is_idle: bool) -> Vec<String> {
        loop {
            match self.0.work(is_idle) {
                Work::Lower(look) if look.1.complete() => self.0.show_all(&look),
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
