//! A latch lets a busy task wait cheaply for a rare event, such as a stop, while it does its work.
//!
//! `select!` polls all its branches whenever one of them wakes the task, and most of tokio's
//! futures take a lock for that. A latch gives its event a waker of its own, and polls the event
//! only after that waker was used.

#[cfg(test)]
mod tests;

use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Wake, Waker, ready};

use crate::host::BoxFuture;

/// A future that is ready once its event has happened, and stays ready.
pub(crate) struct Latch {
    /// `None` after the event.
    event: Option<BoxFuture<'static, ()>>,
    /// The waker with which the event was polled last.
    relay: Option<Arc<Relay>>,
}

/// A waker that records that it was woken, and then wakes the task.
struct Relay {
    is_woken: AtomicBool,
    task: Waker,
}

impl Wake for Relay {
    fn wake(self: Arc<Self>) {
        self.is_woken.store(true, Ordering::Release);
        self.task.wake_by_ref();
    }
}

impl Latch {
    pub fn new(event: impl Future<Output = ()> + Send + 'static) -> Self {
        Self { event: Some(Box::pin(event)), relay: None }
    }
}

impl Future for Latch {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let Self { event: Some(event), relay } = &mut *self else { return Poll::Ready(()) };
        if let Some(relay) = relay
            && !relay.is_woken.load(Ordering::Acquire)
            && relay.task.will_wake(context.waker())
        {
            return Poll::Pending;
        }
        let fresh = Relay { is_woken: AtomicBool::new(false), task: context.waker().clone() };
        let waker = Waker::from(Arc::clone(relay.insert(Arc::new(fresh))));
        ready!(event.as_mut().poll(&mut Context::from_waker(&waker)));
        self.event = None;
        Poll::Ready(())
    }
}
