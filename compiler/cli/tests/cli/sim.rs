//! `evc sim`.

mod attacks;
mod excerpts;
mod pages;
mod runs;
mod states;
mod timers;
mod verdicts;
