//! Specifications as text, events by hand, the instructions that the equations give.

mod claims;
mod classes;
mod cut;
mod expressions;
mod faults;
mod forms;
mod kit;
mod processes;
mod related;
mod traces;
mod values;
mod watching;
