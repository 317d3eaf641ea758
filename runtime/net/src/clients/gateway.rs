//! Gateways, which let a program in any language act as an external location by exchanging JSON
//! lines on a socket of the same machine.
//!
//! A gateway is an [embedded client](crate::embedded) that translates between JSON and messages.
//! The manual's page "Clients" defines its protocol. Only the owner can use a Unix socket; at a
//! loopback port, a program has to show a secret. A gateway closes any connection that does not
//! begin with JSON, such as a browser's.
//!
//! Reading order: `options` says which gateways run; `lines` and `request` turn bytes
//! into messages, and `reply` writes lines; `backlog` holds the messages of nodes; `session` serves
//! one connection, and `server` all of them. `client` is the other end.

mod backlog;
mod client;
mod lines;
mod options;
mod reply;
mod request;
mod server;
mod session;
#[cfg(test)]
mod tests;

pub use client::GatewayClient;
pub use options::{GatewayError, Gateways};
pub(crate) use server::Server;
