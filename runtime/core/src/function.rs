//! Function values: parameters that a configuration sets.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use crate::fault::{Fault, Site};

type Body<A, B> = dyn Fn(A) -> Result<B, Fault> + Send + Sync;

/// A function from `A` to `B` that may fault.
///
/// Functions have no equality in evml. The order and equality here are those of identity, so that
/// states that contain functions can be stored and compared within one run.
pub struct Function<A, B> {
    body: Arc<Body<A, B>>,
    /// A direct comparison, if the function is the equality of `A`. It avoids creating a function
    /// for each first argument.
    equality: Option<fn(&A, &A) -> bool>,
}

impl<A, B> Function<A, B> {
    /// Wraps a Rust function.
    pub fn new(body: impl Fn(A) -> Result<B, Fault> + Send + Sync + 'static) -> Self {
        Self { body: Arc::new(body), equality: None }
    }

    /// Applies it.
    ///
    /// # Errors
    /// The fault of the partial operation that failed inside.
    pub fn call(&self, argument: A) -> Result<B, Fault> {
        (self.body)(argument)
    }

    /// Applies it at `site`, a place in the specification. A fault without a place gets `site`.
    ///
    /// # Errors
    /// As [`Function::call`].
    #[inline(always)]
    pub fn call_at(&self, argument: A, site: Site) -> Result<B, Fault> {
        self.call(argument).map_err(move |fault| fault.at(site))
    }

    fn address(&self) -> usize {
        Arc::as_ptr(&self.body).cast::<()>() as usize
    }
}

impl<T: Send + Sync + 'static> Function<T, Function<T, bool>> {
    /// The decider that compares with a Rust function.
    pub(crate) fn of_equality(is_equal: fn(&T, &T) -> bool) -> Self {
        let decider = Self::new(move |a: T| Ok(Function::new(move |b| Ok(is_equal(&a, &b)))));
        Self { equality: Some(is_equal), ..decider }
    }
}

impl<T: Clone> Function<T, Function<T, bool>> {
    /// Applies it to two values at a place in the specification.
    ///
    /// # Errors
    /// As [`Function::call_at`].
    #[inline(always)]
    pub fn decide(&self, a: &T, b: &T, site: Site) -> Result<bool, Fault> {
        match self.equality {
            Some(equal) => Ok(equal(a, b)),
            None => self.call_with_both(a, b).map_err(move |fault| fault.at(site)),
        }
    }

    #[inline(never)]
    fn call_with_both(&self, a: &T, b: &T) -> Result<bool, Fault> {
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
