//! `evc build` and `evc new`.

mod confirmations;
mod native;
mod projects;
