//! Gateways: their options, their requests, and connections over real sockets.

mod connections;
mod kit;
mod options;
mod requests;
