//! Handles the messages of an editor.
//!
//! An invalid request is answered with an error, an invalid notification is logged in the editor,
//! and the session continues: it ends only with `exit` or the connection. Diagnostics are computed
//! when no message is waiting, so that outdated ones do not delay fast typing. A request that is
//! cancelled while it waits is never computed. Slow diagnostics are left to `closer`.

use std::collections::VecDeque;
use std::time::Duration;

use crossbeam_channel::{after, never, select};
use lsp_server::{Connection, ErrorCode, Message, Notification, Request, RequestId, Response};
use lsp_types::ClientCapabilities;

use crate::LspError;
use crate::address::Address;
use crate::answers::{NoAnswer, Session};
use crate::client::Client;
use crate::closer::{Closer, Look};
use crate::convert::{self, News, Uri};
use crate::documents::{Checked, Documents, Shown};

/// How long the editor must be silent before the server starts a computation that takes longer than
/// the time between two keystrokes.
const PAUSE: Duration = Duration::from_millis(200);

/// How often the server checks for changed files if the editor does not report them.
const LOOK: Duration = Duration::from_secs(2);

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

struct Server<'c> {
    connection: &'c Connection,
    stage: Stage,
    session: Session,
    /// Messages that have not been handled.
    waiting: VecDeque<Message>,
    /// Whether no message has arrived for [`PAUSE`].
    is_idle: bool,
    closer: Closer,
    /// Whether the editor does not report changed files, so that the server has to check them.
    looks_at_files: bool,
}

/// Serves the editor at the other end of a connection until it sends `exit`.
///
/// # Errors
/// If the editor disconnects or sends `exit` without `shutdown`.
pub fn serve(connection: &Connection) -> Result<(), LspError> {
    let documents = Documents::default();
    let client = Client::of(ClientCapabilities::default());
    let mut server = Server {
        connection,
        stage: Stage::New,
        session: Session { documents, folders: Vec::new(), client },
        waiting: VecDeque::new(),
        is_idle: false,
        closer: Closer::start(),
        looks_at_files: true,
    };
    loop {
        while let Ok(message) = connection.receiver.try_recv() {
            server.receive(message)?;
        }
        match server.waiting.pop_front() {
            Some(Message::Request(request)) => {
                let response = server.answer(request);
                server.send(response.into())?;
            }
            Some(Message::Notification(notification)) => {
                if server.hear(notification)? == Heard::Exit {
                    return server.end(LspError::ExitWithoutShutdown);
                }
            }
            // The server's only request is to be notified of changed files.
            Some(Message::Response(response)) => {
                server.looks_at_files = response.response_result.is_err();
            }
            None => match server.session.documents.shown() {
                Shown::Nothing => server.show()?,
                Shown::Most if server.is_idle => server.show()?,
                shown => {
                    if server.wait(shown)? == Heard::Exit {
                        return server.end(LspError::Closed);
                    }
                }
            },
        }
    }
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

impl Server<'_> {
    /// Waits for a message, a result of the lowering thread, or a pause. The editor may also
    /// disconnect.
    fn wait(&mut self, shown: Shown) -> Result<Heard, LspError> {
        let pause = match shown {
            Shown::Most => after(PAUSE),
            _ if self.looks_at_files => after(LOOK),
            _ => never(),
        };
        select! {
            recv(self.connection.receiver) -> message => match message {
                Ok(message) => self.receive(message)?,
                Err(_) => return Ok(Heard::Exit),
            },
            recv(self.closer.found) -> look => match look {
                Ok(look) => self.show_all(&look)?,
                Err(_) => {
                    self.closer = Closer::start();
                    self.log("the compiler failed because of a bug in evc".to_owned())?;
                }
            },
            recv(pause) -> _ => {
                self.is_idle = true;
                if self.looks_at_files {
                    self.session.documents.look_at_files();
                }
            }
        }
        Ok(Heard::More)
    }

    /// Queues a message. A cancellation removes the cancelled request from the queue instead.
    fn receive(&mut self, message: Message) -> Result<(), LspError> {
        self.is_idle = false;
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
                self.send(refusal(id, ErrorCode::RequestCanceled, why).into())?;
            }
            return Ok(());
        }
        self.waiting.push_back(message);
        Ok(())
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

    fn hear(&mut self, notification: Notification) -> Result<Heard, LspError> {
        let method = notification.method.clone();
        let news = match convert::news(notification) {
            Ok(News::Exit) => return Ok(Heard::Exit),
            Ok(news) => news,
            Err(error) => {
                self.log(format!("`{method}`: {error}"))?;
                return Ok(Heard::More);
            }
        };
        // Before `initialize` and after `shutdown`, only `exit` has an effect.
        if self.stage != Stage::Running {
            return Ok(Heard::More);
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
                    self.send(convert::withdraw(uri).into())?;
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
                    self.send(convert::watch().into())?;
                }
                None
            }
            News::Cancelled(_) | News::Exit | News::Other => None,
        };
        if let Some(uri) = unknown {
            self.log(format!("`{method}`: `{}` is not open", uri.as_str()))?;
        }
        Ok(Heard::More)
    }

    /// Shows the front end's diagnostics of a text. If they are already shown, sends the text to
    /// the lowering thread.
    fn show(&mut self) -> Result<(), LspError> {
        let Some((address, version, before)) = self.session.documents.next_to_show() else {
            return Ok(());
        };
        match self.session.documents.checked(&address) {
            Ok(checked) if before == Shown::Nothing => self.publish(&address, version, &checked),
            Ok(checked) => {
                // If the thread has failed, its other channel reports it.
                let _ = self.closer.ask.send((address, checked));
                Ok(())
            }
            Err(error) => self.log(error.to_string()),
        }
    }

    /// Shows all diagnostics of a text, unless it has changed in the meantime.
    fn show_all(&mut self, (address, checked): &Look) -> Result<(), LspError> {
        match self.session.documents.version(address, checked) {
            Some(version) => self.publish(address, version, checked),
            None => Ok(()),
        }
    }

    fn publish(&self, address: &Address, version: i32, checked: &Checked) -> Result<(), LspError> {
        let uri = self.session.documents.uri(address).and_then(|uri| uri.parse::<Uri>().ok());
        let Some(uri) = uri else { return Ok(()) };
        self.send(convert::publish(&uri, version, checked, &self.session.client).into())
    }

    fn log(&self, message: String) -> Result<(), LspError> {
        self.send(convert::log_error(message).into())
    }

    fn send(&self, message: Message) -> Result<(), LspError> {
        self.connection.sender.send(message).map_err(|_| LspError::Closed)
    }

    /// Ends the session; `untimely` is the error if there was no `shutdown`.
    fn end(&self, untimely: LspError) -> Result<(), LspError> {
        match self.stage {
            Stage::ShutDown => Ok(()),
            Stage::New | Stage::Running => Err(untimely),
        }
    }
}
