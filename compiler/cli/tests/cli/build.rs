//! `evc build` and `evc new`.

mod confirmations;
mod copies;
mod projects;
mod upgrades;
