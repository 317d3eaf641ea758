//! Tests.

mod announcers;
mod examples;
mod forms;
mod kit;
mod mistakes;
mod random;
