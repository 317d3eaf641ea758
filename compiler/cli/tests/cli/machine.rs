//! `evc machine` and `evc graph`.

mod pictures;
mod reasons;
mod reports;
