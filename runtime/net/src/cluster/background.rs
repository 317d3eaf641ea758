//! Tasks with a thread of their own, which go on while the thread of the nodes is busy or blocked.

use std::convert::Infallible;
use std::io;
use std::sync::mpsc;
use std::thread::{self, JoinHandle};

use tokio::runtime::Builder;
use tokio::sync::oneshot;

/// A task on its own thread. When this is dropped, the task is cancelled and the thread ends.
pub(crate) struct Background {
    /// The channel whose closing cancels the task, and the thread.
    running: Option<(oneshot::Sender<Infallible>, JoinHandle<()>)>,
}

impl Background {
    /// Creates a task in the runtime of a new thread, and runs it there.
    ///
    /// # Errors
    /// If the system provides no thread or runtime, or the task cannot be created.
    pub fn start<Task: Future<Output = ()>>(
        name: &str,
        create: impl FnOnce() -> io::Result<Task> + Send + 'static,
    ) -> io::Result<Self> {
        let (cancel, cancelled) = oneshot::channel();
        let (failure, failed) = mpsc::channel();
        let thread = thread::Builder::new().name(name.to_owned()).spawn(move || {
            let started = Builder::new_current_thread().enable_all().build().and_then(|runtime| {
                let context = runtime.enter();
                let task = create()?;
                drop(context);
                Ok((task, runtime))
            });
            match started {
                Err(error) => failure.send(error).expect("the caller waits for the start"),
                Ok((task, runtime)) => {
                    drop(failure);
                    runtime.block_on(async {
                        tokio::select! {
                            () = task => {}
                            _ = cancelled => {}
                        }
                    });
                }
            }
        })?;
        match failed.recv() {
            Ok(error) => Err(error),
            Err(mpsc::RecvError) => Ok(Self { running: Some((cancel, thread)) }),
        }
    }
}

impl Drop for Background {
    /// Waits for the thread, so that its sockets are closed afterwards.
    fn drop(&mut self) {
        if let Some((cancel, thread)) = self.running.take() {
            drop(cancel);
            // The thread has printed its panic, if it had one.
            drop(thread.join());
        }
    }
}
