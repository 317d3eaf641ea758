//! Handles the messages of an editor, without a connection, a thread or a clock.
//!
//! An invalid request is answered with an error, an invalid notification is logged in the editor,
//! and the session continues. Diagnostics are computed when no message is waiting, so that outdated
//! ones do not delay fast typing. A request that is cancelled while it waits is never computed.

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
    /// Messages for the editor that have not been taken.
    pub outbox: Vec<Message>,
    /// Whether the editor does not report changed files, so that the server has to check them.
    pub looks_at_files: bool,
}

/// The result of one piece of work.
pub enum Work {
    /// More work may follow.
    Done,
    /// The caller has to lower this text, and pass it to [`Server::show_all`] if that finds more.
    Lower(Look),
    /// There is no work before the next message or pause. The editor shows these diagnostics.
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

fn refusal(id: RequestId, code: ErrorCode, why: String) -> Response {
    Response::new_err(id, code as i32, why)
}

impl Server {
    /// A server that reads the files which are not open in the editor from `storage`.
    pub fn new(storage: Box<dyn Storage>) -> Self {
        let documents = Documents::new(storage);
        let client = Client::of(ClientCapabilities::default());
        Self {
            stage: Stage::New,
            session: Session { documents, folders: Vec::new(), client },
            waiting: VecDeque::new(),
            outbox: Vec::new(),
            looks_at_files: true,
        }
    }

    /// Handles one message, or else updates the diagnostics of one text. Slow ones are left for a
    /// time when the editor is idle.
    pub fn work(&mut self, is_idle: bool) -> Work {
        match self.waiting.pop_front() {
            Some(Message::Request(request)) => {
                let response = self.answer(request);
                self.send(response.into());
            }
            Some(Message::Notification(notification)) => {
                if self.hear(notification) == Heard::Exit {
                    return Work::Exit;
                }
            }
            // The server's only request is to be notified of changed files.
            Some(Message::Response(response)) => {
                self.looks_at_files = response.response_result.is_err();
            }
            None => {
                return match self.session.documents.shown() {
                    Shown::Nothing => self.show(),
                    Shown::Most if is_idle => self.show(),
                    shown => Work::Waiting(shown),
                };
            }
        }
        Work::Done
    }

    /// Uses a pause of the editor to check for changed files.
    pub fn pause(&mut self) {
        if self.looks_at_files {
            self.session.documents.look_at_files();
        }
    }

    /// Whether the editor has sent `shutdown`.
    pub fn is_shut_down(&self) -> bool {
        self.stage == Stage::ShutDown
    }

    /// Queues a message. A cancellation removes the cancelled request from the queue instead.
    pub fn receive(&mut self, message: Message) {
        if let Message::Notification(notification) = &message
            && let Ok(News::Cancelled(id)) = convert::news(notification.clone())
        {
            let is_it = |message: &Message| match message {
                Message::Request(request) => request.id == id,
                Message::Response(_) | Message::Notification(_) => false,
            };
            if let Some(at) = self.waiting.iter().position(is_it) {
                self.waiting.remove(at);
                let why = "the editor cancelled the request".to_owned();
                self.send(refusal(id, ErrorCode::RequestCanceled, why).into());
            }
            return;
        }
        self.waiting.push_back(message);
    }

    fn answer(&mut self, request: Request) -> Response {
        let Request { id, method, params } = request;
        match (self.stage, method.as_str()) {
            (Stage::New, "initialize") => match convert::introduction(params) {
                Ok((client, folders)) => {
                    self.stage = Stage::Running;
                    let abilities = convert::abilities(&client);
                    (self.session.client, self.session.folders) = (client, folders);
                    Response::new_ok(id, abilities)
                }
                Err(error) => refusal(id, ErrorCode::InvalidParams, format!("`{method}`: {error}")),
            },
            (Stage::New, _) => {
                let why = format!("`{method}` before `initialize`");
                refusal(id, ErrorCode::ServerNotInitialized, why)
            }
            (Stage::Running, "shutdown") => {
                self.stage = Stage::ShutDown;
                Response::new_ok(id, ())
            }
            (Stage::Running, "initialize") => {
                refusal(id, ErrorCode::InvalidRequest, format!("`{method}` for the second time"))
            }
            (Stage::Running, _) => match self.session.answer(&method, params) {
                Ok(answer) => Response::new_ok(id, answer),
                Err(error) => {
                    let code = match error {
                        NoAnswer::Unknown => ErrorCode::MethodNotFound,
                        NoAnswer::Params(_) => ErrorCode::InvalidParams,
                        NoAnswer::Load(_) | NoAnswer::Refused(_) => ErrorCode::RequestFailed,
                    };
                    refusal(id, code, format!("`{method}`: {error}"))
                }
            },
            (Stage::ShutDown, _) => {
                refusal(id, ErrorCode::InvalidRequest, format!("`{method}` after `shutdown`"))
            }
        }
    }

    fn hear(&mut self, notification: Notification) -> Heard {
        let method = notification.method.clone();
        let news = match convert::news(notification) {
            Ok(News::Exit) => return Heard::Exit,
            Ok(news) => news,
            Err(error) => {
                self.log(format!("`{method}`: {error}"));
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
                    edits.into_iter().for_each(|edit| edit.apply(text, client.encoding));
                };
                (!documents.change(uri.as_str(), version, change)).then_some(uri)
            }
            News::Closed { uri } => {
                if documents.close(uri.as_str()) {
                    self.send(convert::withdraw(uri).into());
                    None
                } else {
                    Some(uri)
                }
            }
            News::Files(uris) => {
                uris.iter().for_each(|uri| documents.touch(&Address::of(uri.as_str())));
                None
            }
            News::Folders { opened, closed } => {
                let closed: Vec<_> = closed.iter().map(|uri| Address::of(uri.as_str())).collect();
                folders.retain(|folder| !closed.contains(&Address::of(folder)));
                folders.extend(opened.iter().map(|uri| uri.as_str().to_owned()));
                None
            }
            News::Ready => {
                // Files outside all folders cannot be watched.
                if client.watches_files && !folders.is_empty() {
                    self.send(convert::watch().into());
                }
                None
            }
            News::Cancelled(_) | News::Exit | News::Other => None,
        };
        if let Some(uri) = unknown {
            self.log(format!("`{method}`: `{}` is not open", uri.as_str()));
        }
        Heard::More
    }

    /// Shows the front end's diagnostics of a text. If they are already shown, asks for its
    /// lowering.
    fn show(&mut self) -> Work {
        let Some((address, version, before)) = self.session.documents.next_to_show() else {
            return Work::Done;
        };
        match self.session.documents.checked(&address) {
            Ok(checked) if before == Shown::Nothing => self.publish(&address, version, &checked),
            Ok(checked) => return Work::Lower((address, checked)),
            Err(error) => self.log(error.to_string()),
        }
        Work::Done
    }

    /// Shows all diagnostics of a text, unless it has changed in the meantime.
    pub fn show_all(&mut self, (address, checked): &Look) {
        if let Some(version) = self.session.documents.version(address, checked) {
            self.publish(address, version, checked);
        }
    }

    fn publish(&mut self, address: &Address, version: i32, checked: &Checked) {
        let uri = self.session.documents.uri(address).and_then(|uri| uri.parse::<Uri>().ok());
        let Some(uri) = uri else { return };
        self.send(convert::publish(&uri, version, checked, &self.session.client).into());
    }

    /// Writes an error to the editor's log.
    pub fn log(&mut self, message: String) {
        self.send(convert::log_error(message).into());
    }

    fn send(&mut self, message: Message) {
        self.outbox.push(message);
    }
}
