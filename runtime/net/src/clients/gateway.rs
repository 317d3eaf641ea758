//! Gateways, which let a program in any language act as an external location by exchanging JSON
//! lines on a loopback port.
//!
//! A gateway is an [embedded client](crate::embedded) that translates between JSON and messages.
//! The manual's page "Your code does the work" defines its protocol. A gateway has no
//! authentication, so it listens only on loopback addresses, and it closes any connection that does
//! not begin with JSON, such as a browser's.
//!
//! Reading order: `options` says which gateways run; `lines` and `request` turn bytes
//! into messages, and `reply` writes lines; `backlog` holds the messages of nodes; `session` serves
//! one connection, and `server` all of them.

mod backlog;
mod lines;
mod options;
mod reply;
mod request;
mod server;
mod session;
#[cfg(test)]
mod tests;

pub use options::{GatewayError, Gateways};
pub(crate) use server::Server;
