//! Tests.

mod announcers;
mod forms;
mod kit;
mod random;
