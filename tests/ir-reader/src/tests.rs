//! Tests. Nearly all of them compare texts.

mod errors;
mod frames;
mod kit;
mod laws;
mod locals;
mod moves;
mod ranges;
mod recursion;
mod simplify;
mod slices;
mod text;
mod verify;
