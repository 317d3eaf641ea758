//! Tests.

mod agreement;
mod choices;
mod conformance;
mod kit;
mod machines;
mod messages;
mod offers;
mod reactions;
mod remembered;
mod responses;
