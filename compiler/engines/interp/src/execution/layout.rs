//! Divides the state of a process into parts.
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
    /// Returns how values of `ty` are divided: tuples and records by component, recursively. An
    /// abstract type is not divided, because only some of its values may be tuples.
    fn for_type(ty: &Ty) -> Self {
        match ty.components() {
            Some(parts) => Self::Tuple(
                ty.field_names().map(Fields::new),
                parts.iter().map(Self::for_type).collect(),
            ),
            None => Self::Part,
        }
    }

    fn part_count(&self) -> usize {
        match self {
            Self::Part => 1,
            Self::Tuple(_, components) => components.iter().map(Self::part_count).sum(),
        }
    }

    /// Appends the parts of `value` to `parts`, in order.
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

    /// Rebuilds a value of this shape from its parts, which `next` returns in order.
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
            let shape = Shape::for_type(ty);
            count += shape.part_count();
            (first, shape)
        };
        let vars = vars.into_iter().map(place).collect();
        Self { vars, count }
    }

    /// The number of variables.
    pub fn var_count(&self) -> usize {
        self.vars.len()
    }

    /// Returns the indices of the parts of variable `var`. Factors are numbered after the variables
    /// of the process, and have one part each.
    pub fn part_range(&self, var: usize) -> Range<usize> {
        match self.vars.get(var) {
            Some((first, shape)) => *first..first + shape.part_count(),
            None => {
                let part = self.count + var - self.vars.len();
                part..part + 1
            }
        }
    }

    /// Splits `value`, the value of variable `var`, into its parts.
    pub fn split<'v>(&self, var: usize, value: &'v Value) -> Vec<&'v Value> {
        let mut parts = Vec::new();
        self.vars.get(var).map_or(&Shape::Part, |(_, shape)| shape).split(value, &mut parts);
        parts
    }

    /// Rebuilds the value of variable `var`, calling `part` with the index of each of its parts.
    ///
    /// # Errors
    /// If a part has no value.
    pub fn join<E>(
        &self,
        var: usize,
        mut part: impl FnMut(usize) -> Result<Value, E>,
    ) -> Result<Value, E> {
        let shape = self.vars.get(var).map_or(&Shape::Part, |(_, shape)| shape);
        let mut parts = self.part_range(var);
        shape.join(&mut || part(parts.next().expect("a value has all its parts")))
    }

    /// Whether the value of a variable is a single part.
    pub fn is_single_part(&self, var: usize) -> bool {
        !matches!(self.vars.get(var), Some((_, Shape::Tuple(..))))
    }

    /// Returns whether `var` is a factor (an intermediate value that slices read) rather than a
    /// variable of the process.
    pub fn is_factor(&self, var: usize) -> bool {
        var >= self.vars.len()
    }
}
