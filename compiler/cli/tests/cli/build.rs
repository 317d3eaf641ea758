//! `evc build` and `evc new`.

mod confirmations;
mod projects;
mod upgrades;
