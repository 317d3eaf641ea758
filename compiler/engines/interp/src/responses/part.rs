//! Partially known values.

use std::rc::Rc;

use evc_ir::{Expr, LocalId, Pat, Shape};
use evc_runtime::{Map, Value};

/// A partially known value.
#[derive(Clone)]
pub(super) enum Part<'a> {
    Known(Value),
    /// The unknown result of the residual operation with this index.
    Open(usize),
    Tuple(Rc<[Part<'a>]>),
    Inl(Rc<Part<'a>>),
    Inr(Rc<Part<'a>>),
    Function(Rc<Closure<'a>>),
}

/// A function value with the locals that it captured.
pub(super) struct Closure<'a> {
    pub pat: &'a Pat,
    pub body: &'a Expr,
    pub env: Env<'a>,
}

pub(super) type Env<'a> = Map<LocalId, Part<'a>>;

impl Part<'_> {
    /// Whether two parts are equal in every state.
    pub fn is_same(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Known(one), Self::Known(other)) => one.equals(other) == Some(true),
            (Self::Open(one), Self::Open(other)) => one == other,
            (Self::Tuple(these), Self::Tuple(those)) => {
                these.len() == those.len()
                    && these.iter().zip(those.iter()).all(|(one, other)| one.is_same(other))
            }
            (Self::Inl(one), Self::Inl(other)) | (Self::Inr(one), Self::Inr(other)) => {
                one.is_same(other)
            }
            _ => false,
        }
    }
}

/// The arm that matches a partly known value: its patterns, each with the part that it binds, and
/// its body.
pub(super) type Chosen<'a, T> = (Vec<(&'a Pat, Part<'a>)>, &'a T);

/// Returns the arm that matches `value`, with its bindings, if the shape of `value` is known.
pub(super) fn select_known_arm<'a, T>(
    value: &Part<'a>,
    arms: &'a [(Shape, T)],
) -> Option<Chosen<'a, T>> {
    let known = |value: &Value| Part::Known(value.clone());
    let fits = |shape: &'a Shape| match (value, shape) {
        (Part::Inl(inner), Shape::Inl(pat)) | (Part::Inr(inner), Shape::Inr(pat)) => {
            Some(vec![(pat, Part::clone(inner))])
        }
        (Part::Known(Value::Inl(inner)), Shape::Inl(pat))
        | (Part::Known(Value::Inr(inner)), Shape::Inr(pat)) => Some(vec![(pat, known(inner))]),
        (Part::Known(Value::List(elements)), Shape::Nil) if elements.is_empty() => Some(Vec::new()),
        (Part::Known(Value::List(elements)), Shape::Cons(head, tail)) => {
            let (first, rest) = elements.split_first()?;
            let rest = Part::Known(Value::list(rest.iter().cloned()));
            Some(vec![(head, known(first)), (tail, rest)])
        }
        (Part::Known(Value::Data(tag, inner)), Shape::Data(name, pat)) if tag.as_str() == name => {
            Some(vec![(pat, known(inner))])
        }
        _ => None,
    };
    arms.iter().find_map(|(shape, arm)| Some((fits(shape)?, arm)))
}
