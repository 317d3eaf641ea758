//! The selected class, with the events that it has received.

use evc_hir::Hir;
use evc_hir::ty::TyId;
use evc_reference::{Seen, StateValues, Watch};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Loc};

use super::shown;

/// A class at a location, with its history.
pub struct Watched {
    /// The location at which the class runs.
    pub loc: Loc,
    /// The typed tree in which `ty` is defined.
    hir: Hir,
    /// The type of the values that the class produces.
    ty: TyId,
    /// The state before the first event.
    start: (Watch, Vec<StateValues>),
    /// The events so far.
    past: Vec<Event>,
}

/// An event, and the state of the class after it.
struct Event {
    /// The message as the user entered it.
    typed: String,
    watch: Watch,
    seen: Seen,
}

impl Watched {
    /// Creates a class at `loc` that has received no event. `ty` is the type of its values.
    pub fn new(start: (Watch, Vec<StateValues>), loc: Loc, hir: Hir, ty: TyId) -> Self {
        Self { loc, hir, ty, start, past: Vec::new() }
    }

    /// Sends `msg` to the class, and returns the resulting bag and state as text. `typed` is the
    /// message as the user entered it.
    ///
    /// # Errors
    /// The run-time error, if the class fails. The event then has no effect.
    pub fn receive(&mut self, msg: Msg, typed: &str) -> Result<String, Fault> {
        let mut watch = self.past.last().map_or(&self.start.0, |event| &event.watch).clone();
        let seen = watch.receive(msg)?;
        let text = format!(
            "{}\n{}",
            self.format_bag(&seen),
            shown::format_states(&self.hir, &seen.states)
        );
        self.past.push(Event { typed: typed.to_owned(), watch, seen });
        Ok(text)
    }

    /// Undoes up to `times` events, and returns how many were undone.
    pub fn undo(&mut self, times: usize) -> usize {
        let left = self.past.len().saturating_sub(times);
        let undone = self.past.len() - left;
        self.past.truncate(left);
        undone
    }

    /// Returns a text with the number of events so far, the location and the current state.
    pub fn format_status(&self) -> String {
        let states = self.past.last().map_or(&self.start.1, |event| &event.seen.states);
        let count = match self.past.len() {
            0 => "no events".to_owned(),
            1 => "1 event".to_owned(),
            count => format!("{count} events"),
        };
        let states = shown::format_states(&self.hir, states);
        format!("{count} so far at location `{}`\n{states}", self.loc)
    }

    /// Lists the events so far, one per line, each with the values that the class produced.
    pub fn format_events(&self) -> String {
        let line = |(number, event): (usize, &Event)| {
            format!("{number:>3}  {:<20} {}\n", event.typed, self.format_bag(&event.seen))
        };
        match &self.past[..] {
            [] => "no events\n".to_owned(),
            past => (1..).zip(past).map(line).collect(),
        }
    }

    fn format_bag(&self, seen: &Seen) -> String {
        shown::format_bag(&self.hir, &seen.bag, self.ty)
    }
}
