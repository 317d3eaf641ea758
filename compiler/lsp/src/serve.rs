//! Runs the server on a connection, until the editor sends `exit` or disconnects. Slow diagnostics
//! are left to `closer`.

use std::time::Duration;

use crossbeam_channel::{after, never, select};
use lsp_server::Connection;

use crate::LspError;
use crate::closer::Closer;
use crate::disk::Disk;
use crate::documents::Shown;
use crate::server::{Server, Work};

/// How long the editor must be silent before the server starts a computation that takes longer than
/// the time between two keystrokes.
const PAUSE: Duration = Duration::from_millis(200);

/// How often the server checks for changed files if the editor does not report them.
const LOOK: Duration = Duration::from_secs(2);

/// Serves the editor at the other end of a connection until it sends `exit`.
///
/// # Errors
/// If the editor disconnects or sends `exit` without `shutdown`.
pub fn serve(connection: &Connection) -> Result<(), LspError> {
    let mut server = Server::new(Box::new(Disk));
    let mut closer = Closer::start();
    // Whether no message has arrived for `PAUSE`.
    let mut is_idle = false;
    let untimely = loop {
        while let Ok(message) = connection.receiver.try_recv() {
            is_idle = false;
            server.enqueue_message(message);
        }
        let work = server.do_next_task(is_idle);
        for message in server.outbox.drain(..) {
            connection.sender.send(message).map_err(|_| LspError::Closed)?;
        }
        let pause = match work {
            Work::Done => continue,
            Work::Lower(look) => {
                // If the thread has failed, its other channel reports it.
                let _ = closer.ask.send(look);
                continue;
            }
            Work::Exit => break LspError::ExitWithoutShutdown,
            Work::Waiting(Shown::Most) => after(PAUSE),
            Work::Waiting(_) if server.looks_at_files => after(LOOK),
            Work::Waiting(_) => never(),
        };
        select! {
            recv(connection.receiver) -> message => {
                let Ok(message) = message else { break LspError::Closed };
                is_idle = false;
                server.enqueue_message(message);
            },
            recv(closer.found) -> look => match look {
                Ok(look) => server.publish_all_diagnostics(&look),
                Err(_) => {
                    closer = Closer::start();
                    server.log_error("the compiler failed because of a bug in evc".to_owned());
                }
            },
            recv(pause) -> _ => {
                is_idle = true;
                server.handle_pause();
            }
        }
    };
    if server.is_shut_down() { Ok(()) } else { Err(untimely) }
}
