//! Handles the messages of an editor, without a connection, a thread or a clock.
//!
//! An invalid request is answered with an error, an invalid notification is logged in the editor,
//! and the session continues. Diagnostics are computed only when no message is waiting, so that
//! outdated diagnostics do not delay fast typing. A request that is cancelled while it waits is
//! never computed.

use std::collections::VecDeque;

use lsp_server::{ErrorCode, Message, Notification, Request, RequestId, Response};
use lsp_types::ClientCapabilities;

use crate::address::Address;
use crate::answers::{NoAnswer, Session};
use crate::client::Client;
use crate::closer::Look;
use crate::convert::{self, News, Uri};
use crate::documents::{Checked, Documents, Shown};
use crate::storage::Storage;

/// The state of the session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// Before `initialize`.
    New,
    /// After `initialize`.
    Running,
    /// After `shutdown`; only `exit` may follow.
    ShutDown,
}

/// The session with one editor.
pub struct Server {
    stage: Stage,
    session: Session,
    /// Messages that have not been handled.
    waiting: VecDeque<Message>,
    /// Messages for the editor that the caller has not sent yet.
    pub outbox: Vec<Message>,
    /// Whether the server has to poll for changed files, because the editor does not report them.
    pub looks_at_files: bool,
}

/// The result of one piece of work.
pub enum Work {
    /// More work may follow.
    Done,
    /// The caller has to lower this document, and pass it to [`Server::publish_all_diagnostics`] if
    /// that finds further diagnostics.
    Lower(Look),
    /// There is no work before the next message or pause. Holds which diagnostics the editor
    /// already shows.
    Waiting(Shown),
    /// The editor has sent `exit`.
    Exit,
}

/// Whether the session continues after a notification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Heard {
    More,
    Exit,
}

fn error_response(id: RequestId, code: ErrorCode, why: String) -> Response {
    Response::new_err(id, code as i32, why)
}

impl Server {
    /// Creates a server that reads from `storage` the files that are not open in the editor.
    pub fn new(storage: Box<dyn Storage>) -> Self {
        let documents = Documents::new(storage);
        let client = Client::from_capabilities(ClientCapabilities::default());
        Self {
            stage: Stage::New,
            session: Session { documents, folders: Vec::new(), client },
            waiting: VecDeque::new(),
            outbox: Vec::new(),
            looks_at_files: true,
        }
    }

    /// Handles one queued message, or else updates the diagnostics of one document. Slow
    /// diagnostics are computed only if `is_idle`.
    pub fn do_next_task(&mut self, is_idle: bool) -> Work {
        match self.waiting.pop_front() {
            Some(Message::Request(request)) => {
                let response = self.handle_request(request);
                self.send(response.into());
            }
            Some(Message::Notification(notification)) => {
                if self.handle_notification(notification) == Heard::Exit {
                    return Work::Exit;
                }
            }
            // The server's only request is to be notified of changed files.
            Some(Message::Response(response)) => {
                self.looks_at_files = response.response_result.is_err();
            }
            None => {
                return match self.session.documents.least_shown() {
                    Shown::Nothing => self.update_next_diagnostics(),
                    Shown::Most if is_idle => self.update_next_diagnostics(),
                    shown => Work::Waiting(shown),
                };
            }
        }
        Work::Done
    }

    /// Checks for changed files on disk while the editor is idle, unless the editor reports them
    /// itself.
    pub fn handle_pause(&mut self) {
        if self.looks_at_files {
            self.session.documents.poll_files_on_disk();
        }
    }

    /// Whether the editor has sent `shutdown`.
    pub fn is_shut_down(&self) -> bool {
        self.stage == Stage::ShutDown
    }

    /// Queues a message. A cancellation removes the cancelled request from the queue instead.
    pub fn enqueue_message(&mut self, message: Message) {
        if let Message::Notification(notification) = &message
            && let Ok(News::Cancelled(id)) = convert::parse_notification(notification.clone())
        {
            let is_it = |message: &Message| match message {
                Message::Request(request) => request.id == id,
                Message::Response(_) | Message::Notification(_) => false,
            };
            if let Some(at) = self.waiting.iter().position(is_it) {
                self.waiting.remove(at);
                let why = "the editor cancelled the request".to_owned();
                self.send(error_response(id, ErrorCode::RequestCanceled, why).into());
            }
            return;
        }
        self.waiting.push_back(message);
    }

    /// Returns the response to `request`, or an error if the request is invalid at this stage of
    /// the session.
    fn handle_request(&mut self, request: Request) -> Response {
        let Request { id, method, params } = request;
        match (self.stage, method.as_str()) {
            (Stage::New, "initialize") => match convert::parse_initialize_params(params) {
                Ok((client, folders)) => {
                    self.stage = Stage::Running;
                    let abilities = convert::server_capabilities(&client);
                    (self.session.client, self.session.folders) = (client, folders);
                    Response::new_ok(id, abilities)
                }
                Err(error) => {
                    error_response(id, ErrorCode::InvalidParams, format!("`{method}`: {error}"))
                }
            },
            (Stage::New, _) => {
                let why = format!("`{method}` before `initialize`");
                error_response(id, ErrorCode::ServerNotInitialized, why)
            }
            (Stage::Running, "shutdown") => {
                self.stage = Stage::ShutDown;
                Response::new_ok(id, ())
            }
            (Stage::Running, "initialize") => error_response(
                id,
                ErrorCode::InvalidRequest,
                format!("`{method}` for the second time"),
            ),
            (Stage::Running, _) => match self.session.handle_request(&method, params) {
                Ok(answer) => Response::new_ok(id, answer),
                Err(error) => {
                    let code = match error {
                        NoAnswer::Unknown => ErrorCode::MethodNotFound,
                        NoAnswer::Params(_) => ErrorCode::InvalidParams,
                        NoAnswer::Load(_) | NoAnswer::Refused(_) => ErrorCode::RequestFailed,
                    };
                    error_response(id, code, format!("`{method}`: {error}"))
                }
            },
            (Stage::ShutDown, _) => error_response(
                id,
                ErrorCode::InvalidRequest,
                format!("`{method}` after `shutdown`"),
            ),
        }
    }

    /// Applies `notification` to the session, and returns whether the session continues.
    fn handle_notification(&mut self, notification: Notification) -> Heard {
        let method = notification.method.clone();
        let news = match convert::parse_notification(notification) {
            Ok(News::Exit) => return Heard::Exit,
            Ok(news) => news,
            Err(error) => {
                self.log_error(format!("`{method}`: {error}"));
                return Heard::More;
            }
        };
        // Before `initialize` and after `shutdown`, only `exit` has an effect.
        if self.stage != Stage::Running {
            return Heard::More;
        }
        let Session { documents, folders, client } = &mut self.session;
        let unknown = match news {
            News::Opened { uri, version, text } => {
                documents.open(uri.as_str(), version, text);
                None
            }
            News::Changed { uri, version, edits } => {
                let change = |text: &mut String| {
                    for edit in edits {
                        edit.apply(text, client.encoding);
                    }
                };
                (!documents.change(uri.as_str(), version, change)).then_some(uri)
            }
            News::Closed { uri } => {
                if documents.close(uri.as_str()) {
                    self.send(convert::clear_diagnostics(uri).into());
                    None
                } else {
                    Some(uri)
                }
            }
            News::Files(uris) => {
                for uri in &uris {
                    documents.invalidate(&Address::from_uri(uri.as_str()));
                }
                None
            }
            News::Folders { opened, closed } => {
                let closed: Vec<_> =
                    closed.iter().map(|uri| Address::from_uri(uri.as_str())).collect();
                folders.retain(|folder| !closed.contains(&Address::from_uri(folder)));
                folders.extend(opened.iter().map(|uri| uri.as_str().to_owned()));
                None
            }
            News::Ready => {
                // Files outside all folders cannot be watched.
                if client.watches_files && !folders.is_empty() {
                    self.send(convert::watch_files_request().into());
                }
                None
            }
            News::Cancelled(_) | News::Exit | News::Other => None,
        };
        if let Some(uri) = unknown {
            self.log_error(format!("`{method}`: `{}` is not open", uri.as_str()));
        }
        Heard::More
    }

    /// Publishes the front end's diagnostics for the next outdated document. If they are already
    /// shown, asks the caller to lower the document instead.
    fn update_next_diagnostics(&mut self) -> Work {
        let Some((address, version, before)) = self.session.documents.next_to_show() else {
            return Work::Done;
        };
        match self.session.documents.get_or_analyse(&address) {
            Ok(checked) if before == Shown::Nothing => {
                self.publish_diagnostics(&address, version, &checked)
            }
            Ok(checked) => return Work::Lower((address, checked)),
            Err(error) => self.log_error(error.to_string()),
        }
        Work::Done
    }

    /// Publishes all diagnostics of a lowered document, unless it has changed in the meantime.
    pub fn publish_all_diagnostics(&mut self, (address, checked): &Look) {
        if let Some(version) = self.session.documents.version_if_current(address, checked) {
            self.publish_diagnostics(address, version, checked);
        }
    }

    fn publish_diagnostics(&mut self, address: &Address, version: i32, checked: &Checked) {
        let uri =
            self.session.documents.editor_uri(address).and_then(|uri| uri.parse::<Uri>().ok());
        let Some(uri) = uri else { return };
        self.send(
            convert::publish_diagnostics(&uri, version, checked, &self.session.client).into(),
        );
    }

    /// Writes an error to the editor's log.
    pub fn log_error(&mut self, message: String) {
        self.send(convert::log_error(message).into());
    }

    fn send(&mut self, message: Message) {
        self.outbox.push(message);
    }
}
