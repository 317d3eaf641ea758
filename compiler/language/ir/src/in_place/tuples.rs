//! Splits each assignment to a state variable of tuple type into assignments to its components.
//!
//! In Rust, such a variable is a struct with named fields. So there is no place with the type of
//! the whole tuple, but there is a place for each component.

use super::body::{Body, as_assignment, assignment_stmt};
use super::expand::Destination;
use crate::expr::ExprKind;
use crate::system::Stmt;
use crate::ty::Ty;
use crate::visit;

impl Body<'_, '_> {
    /// Turns `X := (a, b)` into `X.0 := a; X.1 := b`. The components still read snapshots, so the
    /// first write does not change the second value.
    pub fn divide_tuple_assignments(&mut self, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            for inner in visit::blocks_mut(&mut stmt) {
                self.divide_tuple_assignments(inner);
            }
            match self.assignments_of_components(&stmt) {
                Some(assignments) => block.extend(assignments),
                None => block.push(stmt),
            }
        }
    }

    /// If `stmt` assigns to a whole state variable of tuple type, returns the equivalent
    /// assignments to its components.
    fn assignments_of_components(&mut self, stmt: &Stmt) -> Option<Vec<Stmt>> {
        let (variable, value) = as_assignment(stmt)?;
        let (ExprKind::After(_), Ty::Tuple(types)) = (&variable.kind, &variable.ty) else {
            return None;
        };
        let places: Vec<_> = (0..types.len()).map(|at| variable.clone().select_field(at)).collect();
        if let ExprKind::Tuple(components) = &value.kind {
            let pairs = places.iter().zip(components);
            return Some(pairs.map(|(place, it)| assignment_stmt(place, it.clone())).collect());
        }
        let destinations: Vec<_> = places.iter().map(Destination::Place).collect();
        Some(self.copy_components(&destinations, value))
    }
}
