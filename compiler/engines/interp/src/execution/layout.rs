//! The parts of a process's state.
//!
//! A variable often holds the whole state of an algorithm, as a tuple. The effect of an event
//! depends on few of its components, so each component is a part of its own.

use std::ops::Range;

use evc_ir::Ty;
use evc_runtime::Value;
use evc_runtime::record::Fields;

/// How a state is divided into parts.
pub(crate) struct Layout {
    /// The first part of each variable, and how its value is divided.
    vars: Vec<(usize, Shape)>,
    /// The number of parts.
    count: usize,
}

/// How a value is divided.
enum Shape {
    Part,
    /// A tuple, or a record with these fields.
    Tuple(Option<Fields>, Vec<Shape>),
}

impl Shape {
    /// How values of a type are divided. An abstract type may have both values that are tuples and
    /// values that are not.
    fn of(ty: &Ty) -> Self {
        match ty.components() {
            Some(parts) => {
                Self::Tuple(ty.fields().map(Fields::new), parts.iter().map(Self::of).collect())
            }
            None => Self::Part,
        }
    }

    fn count(&self) -> usize {
        match self {
            Self::Part => 1,
            Self::Tuple(_, components) => components.iter().map(Self::count).sum(),
        }
    }

    fn split<'v>(&self, value: &'v Value, parts: &mut Vec<&'v Value>) {
        match (self, value.components()) {
            (Self::Part, _) => parts.push(value),
            (Self::Tuple(_, shapes), Some(values)) if shapes.len() == values.len() => {
                shapes.iter().zip(values.iter()).for_each(|(shape, value)| {
                    shape.split(value, parts);
                });
            }
            (Self::Tuple(..), _) => panic!("verified IR computes a tuple here, not {value}"),
        }
    }

    fn join<E>(&self, next: &mut dyn FnMut() -> Result<Value, E>) -> Result<Value, E> {
        match self {
            Self::Part => next(),
            Self::Tuple(fields, shapes) => {
                let parts = shapes.iter().map(|shape| shape.join(next));
                Ok(Value::product(fields.as_ref(), parts.collect::<Result<Vec<_>, _>>()?))
            }
        }
    }
}

impl Layout {
    /// Divides a state whose variables have these types.
    pub fn new<'t>(vars: impl IntoIterator<Item = &'t Ty>) -> Self {
        let mut count = 0;
        let place = |ty| {
            let first = count;
            let shape = Shape::of(ty);
            count += shape.count();
            (first, shape)
        };
        let vars = vars.into_iter().map(place).collect();
        Self { vars, count }
    }

    /// The number of variables.
    pub fn vars(&self) -> usize {
        self.vars.len()
    }

    /// The parts of a variable. The factors, which follow the variables of the process, have one
    /// part each.
    pub fn parts(&self, var: usize) -> Range<usize> {
        match self.vars.get(var) {
            Some((first, shape)) => *first..first + shape.count(),
            None => {
                let part = self.count + var - self.vars.len();
                part..part + 1
            }
        }
    }

    /// Divides the value of a variable.
    pub fn split<'v>(&self, var: usize, value: &'v Value) -> Vec<&'v Value> {
        let mut parts = Vec::new();
        self.vars.get(var).map_or(&Shape::Part, |(_, shape)| shape).split(value, &mut parts);
        parts
    }

    /// The value of a variable, from its parts.
    ///
    /// # Errors
    /// If a part has no value.
    pub fn join<E>(
        &self,
        var: usize,
        mut part: impl FnMut(usize) -> Result<Value, E>,
    ) -> Result<Value, E> {
        let shape = self.vars.get(var).map_or(&Shape::Part, |(_, shape)| shape);
        let mut parts = self.parts(var);
        shape.join(&mut || part(parts.next().expect("a value has all its parts")))
    }

    /// Whether the value of a variable is a single part.
    pub fn is_whole(&self, var: usize) -> bool {
        !matches!(self.vars.get(var), Some((_, Shape::Tuple(..))))
    }

    /// Whether a variable is a factor rather than a variable of the process.
    pub fn is_factor(&self, var: usize) -> bool {
        var >= self.vars.len()
    }
}
