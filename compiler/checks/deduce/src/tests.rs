//! Tests.

mod forms;
mod kit;
