//! Function values, for the function parameters that a configuration sets.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use crate::fault::{Fault, Site};

type Body<A, B> = dyn Fn(A) -> Result<B, Fault> + Send + Sync;

/// A function from `A` to `B` that may fail at run time.
///
/// Functions have no equality in evml. Here they are compared and ordered by address, so that
/// states that contain functions can be stored and compared within one run.
pub struct Function<A, B> {
    body: Arc<Body<A, B>>,
    /// A fast path, set if this function is the curried equality test of `A`. It compares two
    /// values without allocating a closure for the first argument.
    equality: Option<fn(&A, &A) -> bool>,
}

impl<A, B> Function<A, B> {
    /// Wraps a Rust function.
    pub fn new(body: impl Fn(A) -> Result<B, Fault> + Send + Sync + 'static) -> Self {
        Self { body: Arc::new(body), equality: None }
    }

    /// Applies the function to `argument`.
    ///
    /// # Errors
    /// If a partial operation in the function fails.
    pub fn call(&self, argument: A) -> Result<B, Fault> {
        (self.body)(argument)
    }

    /// Applies the function to `argument`. A run-time error without a source location is reported
    /// at `site`.
    ///
    /// # Errors
    /// As [`Function::call`].
    #[inline(always)]
    pub fn call_at(&self, argument: A, site: Site) -> Result<B, Fault> {
        self.call(argument).map_err(move |fault| fault.at(site))
    }

    /// Returns the address of the closure, which identifies the function in comparisons.
    fn address(&self) -> usize {
        Arc::as_ptr(&self.body).cast::<()>() as usize
    }
}

impl<T: Send + Sync + 'static> Function<T, Function<T, bool>> {
    /// Creates an equality decider (a curried function of two values) from the Rust function
    /// `is_equal`.
    pub(crate) fn of_equality(is_equal: fn(&T, &T) -> bool) -> Self {
        let decider = Self::new(move |a: T| Ok(Function::new(move |b| Ok(is_equal(&a, &b)))));
        Self { equality: Some(is_equal), ..decider }
    }
}

impl<T: Clone> Function<T, Function<T, bool>> {
    /// Applies this curried equality decider to `a` and `b`. A run-time error without a source
    /// location is reported at `site`.
    ///
    /// # Errors
    /// As [`Function::call_at`].
    #[inline(always)]
    pub fn decide(&self, a: &T, b: &T, site: Site) -> Result<bool, Fault> {
        match self.equality {
            Some(equal) => Ok(equal(a, b)),
            None => self.call_curried(a, b).map_err(move |fault| fault.at(site)),
        }
    }

    /// Applies the curried function to `a`, and the result to `b`.
    #[inline(never)]
    fn call_curried(&self, a: &T, b: &T) -> Result<bool, Fault> {
        self.call(a.clone())?.call(b.clone())
    }
}

impl<A, B> Clone for Function<A, B> {
    fn clone(&self) -> Self {
        Self { body: Arc::clone(&self.body), equality: self.equality }
    }
}

impl<A, B> PartialEq for Function<A, B> {
    fn eq(&self, other: &Self) -> bool {
        self.address() == other.address()
    }
}

impl<A, B> Eq for Function<A, B> {}

impl<A, B> Ord for Function<A, B> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.address().cmp(&other.address())
    }
}

impl<A, B> PartialOrd for Function<A, B> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<A, B> Hash for Function<A, B> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.address().hash(state);
    }
}

impl<A, B> fmt::Debug for Function<A, B> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("<function>")
    }
}
