//! A simulated editor: a client of the protocol. Test texts contain a mark for the cursor.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::thread::JoinHandle;
use std::time::Duration;

use lsp_server::{Connection, Message, Notification, Request, RequestId, Response};
use serde_json::{Value, json};

use crate::LspError;
use crate::serve::serve;

/// The URI that most tests use.
pub const URI: &str = "file:///home/ann/ring%20of%20four.evml";

/// Marks the cursor in a text.
pub const CURSOR: &str = "$0";

/// After this time, a missing answer is a failure, even on a busy machine.
const PATIENCE: Duration = Duration::from_secs(600);

/// An editor whose server runs in a thread.
pub struct Editor {
    pub connection: Connection,
    pub server: JoinHandle<Result<(), LspError>>,
    asked: i32,
    /// Notifications received while waiting for an answer.
    heard: RefCell<VecDeque<Notification>>,
}

impl Editor {
    pub fn new() -> Self {
        let (ours, theirs) = Connection::memory();
        let server = std::thread::spawn(move || serve(&theirs));
        Self { connection: ours, server, asked: 0, heard: RefCell::default() }
    }

    /// An initialised editor that offers these encodings.
    pub fn ready(encodings: &[&str]) -> Self {
        Self::in_folder(encodings, Value::Null)
    }

    /// The same with an open folder.
    pub fn in_folder(encodings: &[&str], folder: Value) -> Self {
        Self::able(able(encodings), folder)
    }

    /// An initialised editor with the given capabilities and folder.
    pub fn able(capabilities: Value, folder: Value) -> Self {
        let mut editor = Self::new();
        let params = json!({ "capabilities": capabilities, "rootUri": folder });
        let answer = editor.ask("initialize", params);
        assert!(answer.response_result.is_ok(), "{answer:?}");
        editor.tell("initialized", json!({}));
        editor
    }

    pub fn tell(&self, method: &str, params: Value) {
        let notification = Notification::new(method.to_owned(), params);
        self.connection.sender.send(notification.into()).unwrap();
    }

    pub fn ask(&mut self, method: &str, params: Value) -> Response {
        self.asked += 1;
        let id = RequestId::from(self.asked);
        let request = Request::new(id.clone(), method.to_owned(), params);
        self.connection.sender.send(request.into()).unwrap();
        loop {
            match self.next() {
                Message::Response(response) if response.id == id => return response,
                Message::Notification(said) => self.heard.borrow_mut().push_back(said),
                other => panic!("expected the answer to `{method}`, got {other:?}"),
            }
        }
    }

    pub fn next(&self) -> Message {
        self.connection.receiver.recv_timeout(PATIENCE).unwrap()
    }

    pub fn told(&self, method: &str) -> Value {
        let heard = self.heard.borrow_mut().pop_front();
        match heard.map_or_else(|| self.next(), Message::Notification) {
            Message::Notification(notification) if notification.method == method => {
                notification.params
            }
            other => panic!("expected `{method}`, got {other:?}"),
        }
    }

    /// Opens the text, and returns its diagnostics.
    pub fn open(&self, text: &str) -> Value {
        self.open_at(URI, text);
        self.told("textDocument/publishDiagnostics")
    }

    pub fn open_at(&self, uri: &str, text: &str) {
        let document = json!({ "uri": uri, "languageId": "evml", "version": 1, "text": text });
        self.tell("textDocument/didOpen", json!({ "textDocument": document }));
    }

    /// Replaces the whole text.
    pub fn change(&self, version: i32, text: &str) {
        self.edit(version, json!([{ "text": text }]));
    }

    pub fn edit(&self, version: i32, changes: Value) {
        let document = json!({ "uri": URI, "version": version });
        let params = json!({ "textDocument": document, "contentChanges": changes });
        self.tell("textDocument/didChange", params);
    }

    /// Opens a text, and returns the answer to a request about its cursor.
    pub fn at_cursor(&mut self, method: &str, text: &str) -> Value {
        self.at_cursor_with(method, text, json!({}))
    }

    /// The same with additional parameters.
    pub fn at_cursor_with(&mut self, method: &str, text: &str, more: Value) -> Value {
        let position = cursor(text);
        self.open(&text.replace(CURSOR, ""));
        let mut params = json!({ "textDocument": { "uri": URI }, "position": position });
        let all = params.as_object_mut().unwrap();
        all.extend(more.as_object().unwrap().clone());
        self.answer(method, params)
    }

    /// Returns the answer to a request that must succeed.
    pub fn answer(&mut self, method: &str, params: Value) -> Value {
        let answer = self.ask(method, params);
        answer.response_result.unwrap_or_else(|error| panic!("{method}: {error:?}"))
    }

    /// Ends the session with `shutdown` and `exit`.
    pub fn leave(mut self) {
        let answer = self.ask("shutdown", Value::Null);
        assert!(answer.response_result.is_ok(), "{answer:?}");
        self.tell("exit", Value::Null);
        self.server.join().unwrap().unwrap();
    }
}

/// The capabilities of a current editor, except for watching files.
pub fn able(encodings: &[&str]) -> Value {
    let kinds: Vec<u32> = (1..=26).collect();
    let kinds = json!({ "valueSet": kinds });
    let parameters = json!({ "parameterInformation": { "labelOffsetSupport": true } });
    json!({
        "general": { "positionEncodings": encodings },
        "textDocument": {
            "hover": { "contentFormat": ["markdown", "plaintext"] },
            "completion": {
                "completionItem": { "documentationFormat": ["markdown"] },
                "completionItemKind": kinds,
            },
            "signatureHelp": { "signatureInformation": parameters },
            "documentSymbol": { "symbolKind": kinds, "hierarchicalDocumentSymbolSupport": true },
            "codeAction": { "codeActionLiteralSupport": { "codeActionKind": { "valueSet": [""] } } },
            "rename": { "prepareSupport": true },
            "publishDiagnostics": { "relatedInformation": true },
        },
    })
}

/// The position of the cursor. The text before it must be ASCII.
pub fn cursor(text: &str) -> Value {
    let before = text.split(CURSOR).next().unwrap();
    assert!(before.len() < text.len(), "the text has no cursor");
    let line = before.matches('\n').count();
    let column = before.rsplit('\n').next().unwrap().len();
    json!({ "line": line, "character": column })
}

pub fn error_code(response: &Response) -> i32 {
    response.response_result.as_ref().expect_err("an error").code
}

pub fn range(line: u32, start: u32, end: u32) -> Value {
    json!({
        "start": { "line": line, "character": start },
        "end": { "line": line, "character": end },
    })
}

/// Applies the edits of an answer to a text.
pub fn edited(text: &str, edits: &Value) -> String {
    let offset = |place: &Value| {
        let line = place["line"].as_u64().unwrap() as usize;
        let start: usize = text.split_inclusive('\n').take(line).map(str::len).sum();
        start + place["character"].as_u64().unwrap() as usize
    };
    let mut edits: Vec<_> = edits.as_array().unwrap().iter().collect();
    edits.sort_by_key(|edit| offset(&edit["range"]["start"]));
    let mut edited = text.to_owned();
    for edit in edits.into_iter().rev() {
        let start = offset(&edit["range"]["start"]);
        let end = offset(&edit["range"]["end"]);
        edited.replace_range(start..end, edit["newText"].as_str().unwrap());
    }
    edited
}
