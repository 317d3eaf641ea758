//! `evc build` and `evc new`.

mod confirmations;
mod copies;
mod names;
mod projects;
mod upgrades;
