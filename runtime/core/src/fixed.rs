//! Data that no event can change: the data that all processes of a run share, and the values that a
//! process computes from it once.

use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use crate::fault::{Fault, Site};

#[cfg(test)]
mod tests;

/// Shared, immutable data: the parameters of a specification.
///
/// All values are equal: within one run, every process has the same parameters, so comparing states
/// need not compare them.
#[derive(Debug)]
pub struct Fixed<T>(Arc<T>);

impl<T> Fixed<T> {
    /// Shares `value`.
    pub fn new(value: T) -> Self {
        Self(Arc::new(value))
    }

    /// The value, if it is not shared.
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

/// The result of a parameter's function for the location of a process. It is computed when the
/// process is installed; if that faults, the fault occurs where the value is read. All constants
/// compare as equal when states are compared.
#[derive(Clone, Debug)]
pub struct Constant<T>(Result<T, Fault>);

impl<T: Clone> Constant<T> {
    /// A value, or the fault of computing it.
    pub const fn new(value: Result<T, Fault>) -> Self {
        Self(value)
    }

    /// The value; `site` is the place where it is read.
    ///
    /// # Errors
    /// The fault of the function.
    #[inline]
    pub fn get(&self, site: Site) -> Result<T, Fault> {
        match &self.0 {
            Ok(value) => Ok(value.clone()),
            Err(fault) => Err(again(fault, site)),
        }
    }
}

/// The fault of a function, where its value is read. A separate function, so that reading a value
/// is inlined.
#[cold]
fn again(fault: &Fault, site: Site) -> Fault {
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
