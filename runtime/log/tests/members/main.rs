//! Members in one program.

#![allow(clippy::unwrap_used, reason = "a test ends at what it does not expect")]

mod backups;
mod calls;
mod cluster;
mod contradiction;
mod damage;
mod depth;
mod divergence;
mod files;
mod foundings;
mod hosts;
mod metrics;
mod moves;
mod repairs;
mod retries;
mod starts;
mod stops;
mod streams;
mod versions;
