//! Compiles matches on the shape of a value.

use std::sync::Arc;

use evc_ir::{Expr, Pat, Shape};
use evc_runtime::{FaultKind, Value};

use super::{Code, Compiler};
use crate::execution::fast_clone;
use crate::execution::open::unusable_value_error;

/// The compiled arms of a match, with their patterns.
enum Arms<T> {
    /// The arms for `inl` and `inr`.
    Sum((Pat, Code<T>), (Pat, Code<T>)),
    /// The arm for the empty list, and the arm for a head and a tail.
    List(Code<T>, ((Pat, Pat), Code<T>)),
    /// An arm for each constructor of a data type.
    Data(Vec<(String, Pat, Code<T>)>),
}

impl<T> Arms<T> {
    /// Sorts `arms` by shape. The verifier guarantees that each shape has an arm.
    fn new(arms: Vec<(&Shape, Code<T>)>) -> Self {
        if let Some((Shape::Data(..), _)) = arms.first() {
            let arms = arms.into_iter().filter_map(|(shape, code)| match shape {
                Shape::Data(name, pat) => Some((name.to_string(), pat.clone(), code)),
                _ => None,
            });
            return Self::Data(arms.collect());
        }
        let mut arms = arms.into_iter();
        match (arms.next(), arms.next()) {
            (Some((Shape::Inl(left), a)), Some((Shape::Inr(right), b))) => {
                Self::Sum((left.clone(), a), (right.clone(), b))
            }
            (Some((Shape::Nil, a)), Some((Shape::Cons(head, tail), b))) => {
                Self::List(a, ((head.clone(), tail.clone()), b))
            }
            _ => panic!("verified IR has an arm for each shape"),
        }
    }
}

impl Compiler<'_> {
    /// Compiles a match on the shape of a value.
    pub(super) fn compile_match<T: 'static>(
        &self,
        value: &Expr,
        arms: Vec<(&Shape, Code<T>)>,
    ) -> Code<T> {
        let arms = Arms::new(arms);
        // A match on a lookup branches on the result directly, without building a sum value.
        if let Some(find) = self.try_compile_lookup(value) {
            let Arms::Sum((pat, found), (unit, missing)) = arms else {
                panic!("verified IR matches the result of a lookup as a sum")
            };
            return Box::new(move |frame| {
                match find.with_result(frame, |value| value.map(fast_clone))? {
                    Some(value) => {
                        frame.bind_owned(&pat, value);
                        found(frame)
                    }
                    None => {
                        frame.bind_owned(&unit, Value::Unit);
                        missing(frame)
                    }
                }
            });
        }
        let code = self.compile_expr(value);
        let ill_typed = self.fault_at(FaultKind::IllTyped, value.span);
        Box::new(move |frame| {
            let value = code(frame)?;
            match (&arms, value) {
                (Arms::Sum((pat, arm), _), Value::Inl(part))
                | (Arms::Sum(_, (pat, arm)), Value::Inr(part)) => {
                    frame.bind_owned(pat, Arc::unwrap_or_clone(part));
                    arm(frame)
                }
                (Arms::List(empty, ((head, tail), full)), Value::List(elements)) => {
                    let Some((first, rest)) = elements.split_first() else { return empty(frame) };
                    frame.bind(head, first);
                    if *tail != Pat::Wild {
                        frame.bind_owned(tail, Value::List(rest.into()));
                    }
                    full(frame)
                }
                (Arms::Data(arms), Value::Data(name, part)) => {
                    let arm = arms.iter().find(|(tag, ..)| tag == name.as_str());
                    let Some((_, pat, arm)) = arm else { return Err(ill_typed.clone()) };
                    frame.bind_owned(pat, Arc::unwrap_or_clone(part));
                    arm(frame)
                }
                (_, value) => Err(unusable_value_error(&value, &ill_typed)),
            }
        })
    }
}
