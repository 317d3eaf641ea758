//! Specifications as graphs of boxes and labelled arrows: the roles, the machines, or the flow of
//! messages.
//!
//! `roles` and `read` derive graphs from the message automata, `text` exports them for other
//! drawing programs, `layout` positions their parts, and `svg` draws them.

mod layers;
mod layout;
mod order;
mod parts;
mod positions;
mod read;
mod relevance;
mod roles;
mod sending;
mod sizes;
mod svg;
#[cfg(test)]
mod tests;
mod text;

pub use read::{machines_graph, message_flow_graph};
pub use roles::roles_graph;
pub use svg::render_svg;
pub use text::{render_dot, render_mermaid};

/// A graph of boxes and arrows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Graph {
    /// The title.
    pub title: String,
    /// The boxes.
    pub boxes: Vec<Block>,
    /// The arrows; at most one for each ordered pair of boxes.
    pub arrows: Vec<Arrow>,
}

/// A box.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    /// Its first line.
    pub title: String,
    /// The lines below the title.
    pub lines: Vec<String>,
    /// Whether it represents the environment of the system.
    pub outside: bool,
}

/// An arrow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Arrow {
    /// The index of the box at which the arrow starts.
    pub from: usize,
    /// The index of the box at which the arrow ends.
    pub to: usize,
    /// The arrow's labels, one per line; empty if the boxes at its ends explain it.
    pub labels: Vec<String>,
}

impl Block {
    /// A box with only a title.
    fn new(title: &str) -> Self {
        Self { title: title.to_owned(), lines: Vec::new(), outside: false }
    }

    /// Adds the name `machine` as a line of this box, unless it is already there.
    fn add_handler(&mut self, machine: &str) {
        if !self.lines.iter().any(|line| line == machine) {
            self.lines.push(machine.to_owned());
        }
    }
}

impl Graph {
    /// Returns the index of the box with `title`. If there is none, adds the box that `make`
    /// returns.
    fn find_or_add_box(&mut self, title: &str, make: impl FnOnce() -> Block) -> usize {
        let known = self.boxes.iter().position(|block| block.title == title);
        known.unwrap_or_else(|| {
            self.boxes.push(make());
            self.boxes.len() - 1
        })
    }

    /// Adds an arrow between two boxes, unless there is one.
    fn add_arrow(&mut self, from: usize, to: usize) {
        if !self.arrows.iter().any(|arrow| (arrow.from, arrow.to) == (from, to)) {
            self.arrows.push(Arrow { from, to, labels: Vec::new() });
        }
    }

    /// Adds a label to the arrow between two boxes. Creates the arrow if necessary.
    fn add_labelled_arrow(&mut self, from: usize, to: usize, label: impl Into<String>) {
        let label = label.into();
        let known = self.arrows.iter_mut().find(|arrow| (arrow.from, arrow.to) == (from, to));
        match known {
            Some(arrow) if arrow.labels.contains(&label) => {}
            Some(arrow) => arrow.labels.push(label),
            None => self.arrows.push(Arrow { from, to, labels: vec![label] }),
        }
    }
}
