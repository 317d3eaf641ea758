//! Uses of the macro: those that compile, and those that must not.

mod expands;
mod refused;
