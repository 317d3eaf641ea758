//! How a member starts, and its limits.

use std::path::PathBuf;
use std::time::Duration;

/// The maximum length of an encoded command: 4 MiB.
pub const COMMAND_BYTES_MAX: usize = 4 << 20;

/// The maximum nesting depth of a command: 256. Each struct, tuple, sequence, map and variant with
/// data is one level, and a variant with named fields or with several fields is two.
pub const COMMAND_DEPTH_MAX: usize = 256;

/// How long [`stop`](crate::Log::stop) waits for the member's open calls: 4 s.
pub const STOP_WAIT_MAX: Duration = Duration::from_secs(4);

/// The way in which a member starts if it has no data folder. A member with a folder continues from
/// that folder, or fails if it then could never do what the start asks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Start {
    /// The start fails, because the folder must exist already.
    Existing,
    /// The member bootstraps a new cluster with all nodes of the configuration, and waits until
    /// they have started. These *founders* later reject a founder that has lost its folder. If all
    /// lose their folders, they found a [second cluster](crate::Failure::SecondCluster).
    Found,
    /// The member bootstraps a new cluster from this [backup](crate::Log::backup). All founders
    /// need the same file. The start fails if the member has a folder that was not restored from
    /// it. Once all founders have started, later backups may replace the file.
    Restore(PathBuf),
    /// The server waits until a member [adds](crate::Log::add) it. Its name gets a random suffix,
    /// as in `s3+7f3a09c2`, so it cannot be mistaken for an earlier member on the same host.
    Join,
}

/// The settings of a member. They may differ between members, and between starts.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Settings {
    /// The time between two heartbeats of a leader: 50 ms.
    pub heartbeat: Duration,
    /// The minimum election timeout: 300 ms. A member without a leader waits between one and two
    /// times as long before it starts an election. After elections that have led to no leader, it
    /// waits three and then nine times as long.
    pub election_timeout: Duration,
    /// How long a call waits for its result: 10 s.
    pub call_timeout: Duration,
    /// How many calls may be pending at this member: 4,096. Further calls fail with `Busy`.
    pub calls_max: usize,
    /// The maximum total length of the commands in pending calls: 32 MiB.
    pub call_bytes_max: usize,
    /// How many [requests](crate::Log::propose_once) the members remember: 250,000. Each takes
    /// about 100 bytes plus its reply. All members use the setting of the member that proposed the
    /// latest request.
    pub requests_max: u32,
    /// How many bytes of commands the member keeps in memory for lagging members: 4 MiB.
    pub memory_bytes: usize,
    /// The threshold for snapshots: 64 MiB. The member writes a snapshot when the commands since
    /// the last snapshot are longer than both this threshold and that snapshot.
    pub snapshot_bytes: u64,
    /// The interval at which the member verifies its snapshot and its commands on disk, and
    /// replaces damaged files: one hour.
    pub scrub_interval: Duration,
    /// The address at which the member listens, if it differs from the address in the
    /// configuration.
    pub listen: Option<String>,
    /// The address of the HTTP endpoints `/metrics`, `/health` and `/ready`.
    pub metrics: Option<String>,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            heartbeat: Duration::from_millis(50),
            election_timeout: Duration::from_millis(300),
            call_timeout: Duration::from_secs(10),
            calls_max: 4096,
            call_bytes_max: 32 << 20,
            requests_max: 250_000,
            memory_bytes: 4 << 20,
            snapshot_bytes: 64 << 20,
            scrub_interval: Duration::from_secs(3600),
            listen: None,
            metrics: None,
        }
    }
}

impl Settings {
    /// Returns the time without an answer after which a member counts as stalled. A leader that is
    /// cut off takes equally long to step down.
    pub(crate) fn stall_timeout(&self) -> Duration {
        4 * self.election_timeout
    }

    /// Returns how long a peer may be silent before a member fetches from another peer. After that
    /// time, the member would also give up on a silent leader.
    pub(crate) fn source_timeout(&self) -> Duration {
        2 * self.election_timeout
    }

    /// Checks that each setting is in its range. The error states the first rule that is broken.
    pub(crate) fn validate(&self) -> Result<(), &'static str> {
        const HOUR: Duration = Duration::from_secs(3600);
        let require = |holds: bool, rule| if holds { Ok(()) } else { Err(rule) };
        let is_limit = |limit: usize| (1..=u32::MAX as usize).contains(&limit);
        require(self.heartbeat >= Duration::from_millis(1), "`heartbeat` must be at least 1 ms")?;
        require(self.election_timeout <= HOUR, "`election_timeout` must be at most one hour")?;
        require(self.call_timeout <= 1000 * HOUR, "`call_timeout` must be at most 1,000 hours")?;
        require(
            self.election_timeout / 2 >= self.heartbeat,
            "`election_timeout` must be at least twice `heartbeat`",
        )?;
        require(
            (Duration::from_millis(1)..=1000 * HOUR).contains(&self.scrub_interval),
            "`scrub_interval` must be from 1 ms to 1,000 hours",
        )?;
        require(self.requests_max > 0, "`requests_max` must be at least 1")?;
        require(is_limit(self.calls_max), "`calls_max` must be from 1 to `u32::MAX`")?;
        require(is_limit(self.call_bytes_max), "`call_bytes_max` must be from 1 to `u32::MAX`")?;
        require(is_limit(self.memory_bytes), "`memory_bytes` must be from 1 to `u32::MAX`")
    }
}
