//! Clients that take, renew and release locks at any member, as the README of `kv` describes.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use evc_net::host::lock;
use kv_core::member::machine::Watch;
use kv_core::order::Failure;
use kv_core::resp::{Version, put_request};
use tokio::time::sleep;
use tracing::info;

use super::leases::Leases;
use crate::kv_service::Endpoint;
use crate::servers::{Cluster, POLL};
use crate::threads::elapsed;

/// The longest lifetime that a client asks for.
pub const LENGTH_MAX: Duration = Duration::from_secs(1);

/// The calls of all clients.
pub struct Locks {
    cluster: Arc<Cluster>,
    leases: Mutex<Leases>,
}

/// The time until which a client may rely on a lifetime that it asks for now.
fn promise(length: Duration) -> Duration {
    elapsed() + length
}

impl Locks {
    pub fn new(cluster: Arc<Cluster>) -> Self {
        Self { cluster, leases: Mutex::default() }
    }

    pub fn leases(&self) -> MutexGuard<'_, Leases> {
        lock(&self.leases)
    }

    /// Any server that runs.
    pub async fn connect(&self) -> Endpoint {
        loop {
            match self.cluster.world.dice.pick(&self.cluster.servers).kv.endpoint() {
                Some(endpoint) => return endpoint,
                None => sleep(POLL).await,
            }
        }
    }

    /// Runs one client.
    pub async fn run(self: Arc<Self>, key: &'static str) {
        let dice = &self.cluster.world.dice;
        loop {
            sleep(POLL / 10 + dice.millis(dice.pick(&[20, 200, 3000]))).await;
            let length = dice.pick(&[Duration::from_millis(1), LENGTH_MAX / 4, LENGTH_MAX]);
            if dice.one_in(3) {
                self.look(&self.connect().await, key).await;
            } else if let Some(number) = self.acquire(key, length).await {
                self.hold(key, number, length).await;
            }
        }
    }

    /// Performs some command together with a `GET` of its key, and returns the holder after it.
    /// There is none if a watched key has changed.
    async fn call(
        &self,
        at: &Endpoint,
        key: &str,
        command: &str,
        watches: Vec<Watch>,
    ) -> Result<Option<usize>, Failure> {
        let mut requests = Vec::new();
        put_request(&command.split(' ').map(str::as_bytes).collect::<Vec<_>>(), &mut requests);
        put_request(&[b"GET", key.as_bytes()], &mut requests);
        let sent = elapsed();
        let Some(replies) = at.member.perform(requests, watches, Version::Two).await? else {
            return Ok(None);
        };
        let replies = String::from_utf8(replies.bytes).expect("all values are text");
        info!("== `{command}` from {sent:?} gets {replies:?}");
        let value = replies.lines().last().expect("`GET` has a reply");
        let holder = (value != "$-1").then(|| value.parse().expect("all values are numbers"));
        self.leases().observe(&self.cluster.judge, key, holder, sent);
        Ok(holder)
    }

    /// Reads the holder of a lock; `None` if the call fails.
    pub async fn look(&self, at: &Endpoint, key: &str) -> Option<Option<usize>> {
        self.call(at, key, &format!("PTTL {key}"), Vec::new()).await.ok()
    }

    /// Tries to take a lock, and returns the number of its lease.
    pub async fn acquire(&self, key: &'static str, length: Duration) -> Option<usize> {
        let at = self.connect().await;
        let number = self.leases().add(key, promise(length));
        let command = format!("SET {key} {number} NX PX {}", length.as_millis());
        match self.call(&at, key, &command, Vec::new()).await {
            Ok(holder) if holder == Some(number) => {
                self.cluster.judge.count("locks taken");
                return holder;
            }
            Err(Failure::Timeout) => {}
            Ok(_) | Err(_) => self.leases().get(number).gone = Some(elapsed()),
        }
        None
    }

    /// Keeps a lock for a while, and may renew or release it. A renewal has the first length, so
    /// that it shortens no promise if its outcome is unknown.
    async fn hold(&self, key: &str, number: usize, length: Duration) -> Option<()> {
        let Cluster { world, judge, .. } = &*self.cluster;
        while world.dice.one_in(2) {
            sleep(world.dice.millis(1000)).await;
            let at = self.connect().await;
            let watches = at.member.watch(&[key.as_bytes()]).await.ok()?;
            self.look(&at, key).await?.filter(|holder| *holder == number)?;
            if world.dice.one_in(3) {
                self.leases().get(number).promised = Duration::ZERO;
                judge.count("locks released");
                return self.call(&at, key, &format!("DEL {key}"), watches).await.ok().map(drop);
            }
            let promised = promise(length);
            let command = format!("PEXPIRE {key} {}", length.as_millis());
            let holder = self.call(&at, key, &command, watches).await.ok()??;
            judge.require(holder == number, format_args!("lease {number} renews lease {holder}"));
            self.leases().get(number).promised = promised;
            judge.count("locks renewed");
        }
        // An early end shows best just before the promised one.
        let left = self.leases().get(number).promised.saturating_sub(elapsed());
        sleep(left.saturating_sub(world.dice.millis(200))).await;
        self.look(&self.connect().await, key).await.map(drop)
    }
}
