//! Tasks that run on their own thread, so that they continue while the nodes' thread is busy or
//! blocked.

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
    /// Spawns a thread called `name` with its own runtime, and runs on it the task that `create`
    /// returns.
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
            // If the thread panicked, it has already printed the panic.
            drop(thread.join());
        }
    }
}
