//! Data that no event can change: the parameters that all processes of a run share, and the values
//! that a process computes from them once.

use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use crate::fault::{Fault, Site};

#[cfg(test)]
mod tests;

/// Shared, immutable data: the parameters of a specification.
///
/// All `Fixed` values compare as equal. Within one run, every process has the same parameters, so a
/// comparison of states can skip them.
#[derive(Debug)]
pub struct Fixed<T>(Arc<T>);

impl<T> Fixed<T> {
    /// Wraps `value` so that processes can share it.
    pub fn new(value: T) -> Self {
        Self(Arc::new(value))
    }

    /// Returns the wrapped value, or `None` if other clones still share it.
    pub fn into_inner(self) -> Option<T> {
        Arc::into_inner(self.0)
    }
}

impl<T> Clone for Fixed<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T> Deref for Fixed<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T> PartialEq for Fixed<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Fixed<T> {}

impl<T> Ord for Fixed<T> {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl<T> PartialOrd for Fixed<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T> Hash for Fixed<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// The cached result of applying a function parameter to the location of a process. It is computed
/// when the process is installed. If that fails, the run-time error is raised where the value is
/// read. All constants compare as equal when states are compared.
#[derive(Clone, Debug)]
pub struct Constant<T>(Result<T, Fault>);

impl<T: Clone> Constant<T> {
    /// Stores a computed value, or the run-time error from computing it.
    pub const fn new(value: Result<T, Fault>) -> Self {
        Self(value)
    }

    /// Returns a clone of the value. `site` is the source location of the read.
    ///
    /// # Errors
    /// If computing the value has failed.
    #[inline]
    pub fn get(&self, site: Site) -> Result<T, Fault> {
        match &self.0 {
            Ok(value) => Ok(value.clone()),
            Err(fault) => Err(clone_fault_at(fault, site)),
        }
    }
}

/// Clones the stored `fault`, with `site` as its location if it has none. This is a separate
/// function so that `Constant::get` is small enough to be inlined.
#[cold]
fn clone_fault_at(fault: &Fault, site: Site) -> Fault {
    fault.clone().at(site)
}

impl<T> PartialEq for Constant<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Constant<T> {}

impl<T> Ord for Constant<T> {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl<T> PartialOrd for Constant<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T> Hash for Constant<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
