//! Uses of the macro: those that compile, and those that must not.

mod commands;
mod expands;
mod refused;
mod rustc;
