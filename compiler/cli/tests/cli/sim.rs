//! `evc sim`.

mod attacks;
mod excerpts;
mod lies;
mod pages;
mod runs;
mod states;
mod timers;
mod type_parameters;
mod verdicts;
