//! Clients that increment one counter at all servers of a site, and note what goes wrong.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering};
use std::thread::{JoinHandle, sleep, spawn};
use std::time::Duration;

use redis::cmd;

use super::{Site, log_in};
use crate::machines::until;

const CLIENTS_PER_HOST: usize = 2;

/// The pause after a call. It leaves the processor to the servers.
const PAUSE: Duration = Duration::from_millis(1);

/// The running clients.
pub struct Load {
    /// The value of the counter before the first call.
    first: i64,
    shared: Arc<Shared>,
    clients: Vec<JoinHandle<Troubles>>,
}

#[derive(Default)]
struct Shared {
    answered: AtomicI64,
    has_ended: AtomicBool,
}

/// The calls that have not succeeded.
#[derive(Debug, Default)]
struct Troubles {
    /// The error replies.
    errors: Vec<String>,
    /// The number of calls whose connection has closed before a reply.
    unanswered: i64,
}

fn increment_until_ended(port: u16, password: &str, shared: &Shared) -> Troubles {
    let mut troubles = Troubles::default();
    let mut connection = None;
    while !shared.has_ended.load(Ordering::Relaxed) {
        sleep(PAUSE);
        let Some(open) = &mut connection else {
            // The server may be down.
            connection = log_in(port, password).ok();
            continue;
        };
        match cmd("INCR").arg("count").exec(open) {
            Ok(()) => _ = shared.answered.fetch_add(1, Ordering::Relaxed),
            Err(error) if error.code().is_some() => troubles.errors.push(error.to_string()),
            Err(_) => {
                troubles.unanswered += 1;
                connection = None;
            }
        }
    }
    troubles
}

/// Reads the counter at the first host.
pub fn count(site: &Site) -> i64 {
    site.ask::<Option<i64>>(site.listed[0], "GET count").unwrap().unwrap_or(0)
}

impl Load {
    /// Starts clients at each listed host.
    pub fn start(site: &Site) -> Self {
        let first = count(site);
        let shared = Arc::new(Shared::default());
        let mut clients = Vec::new();
        for host in site.listed.repeat(CLIENTS_PER_HOST) {
            let port = site.client_port(host);
            let password = site.password.clone();
            let shared = Arc::clone(&shared);
            clients.push(spawn(move || increment_until_ended(port, &password, &shared)));
        }
        let load = Self { first, shared, clients };
        load.await_answers();
        load
    }

    /// Waits until some more calls are answered, and returns the least value of the counter.
    pub fn await_answers(&self) -> i64 {
        let answered = || self.shared.answered.load(Ordering::Relaxed);
        let enough = answered() + 20;
        until("calls are answered", || answered() >= enough);
        self.first + enough
    }

    /// Ends the clients. Returns their troubles, and how many of those calls were applied.
    fn end(self, site: &Site) -> (Troubles, i64) {
        self.await_answers();
        self.shared.has_ended.store(true, Ordering::Relaxed);
        let mut all = Troubles::default();
        for client in self.clients {
            let troubles = client.join().unwrap();
            all.errors.extend(troubles.errors);
            all.unanswered += troubles.unanswered;
        }
        (all, count(site) - self.first - self.shared.answered.load(Ordering::Relaxed))
    }

    /// Checks that no client has seen an error, and that each applied call has got its reply.
    #[track_caller]
    pub fn assert_undisturbed(self, site: &Site) {
        let (troubles, applied_silently) = self.end(site);
        assert!(
            troubles.errors.is_empty() && applied_silently == 0,
            "{applied_silently}: {troubles:?}"
        );
    }

    /// Checks that no answered call is lost, and that only calls with an unknown outcome were
    /// applied without their reply.
    #[track_caller]
    pub fn assert_nothing_lost(self, site: &Site) {
        let (troubles, applied_silently) = self.end(site);
        let unknown = troubles.errors.iter().filter(|error| error.contains("UNKNOWN")).count();
        let open = troubles.unanswered + unknown as i64;
        assert!((0..=open).contains(&applied_silently), "{applied_silently}: {troubles:?}");
    }
}
