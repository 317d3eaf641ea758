//! A message of any specification.

use std::any::Any;
use std::cmp::Ordering;
use std::fmt::Debug;
use std::hash::{Hash, Hasher};

const ONE_TYPE: &str = "a node has one type of messages, and one of processes";

/// `Eq`, `Ord` and `Hash` for trait objects. The other operand has the same type.
pub(super) trait Comparable: Any + Send {
    fn equals(&self, other: &dyn Any) -> bool;
    fn compare(&self, other: &dyn Any) -> Ordering;
    fn hash_into(&self, state: &mut dyn Hasher);
}

impl<T: Ord + Hash + Any + Send> Comparable for T {
    fn equals(&self, other: &dyn Any) -> bool {
        self == other.downcast_ref::<T>().expect(ONE_TYPE)
    }

    fn compare(&self, other: &dyn Any) -> Ordering {
        self.cmp(other.downcast_ref().expect(ONE_TYPE))
    }

    fn hash_into(&self, mut state: &mut dyn Hasher) {
        self.hash(&mut state);
    }
}

/// Implements `Eq`, `Ord` and `Hash` for a type with the method `comparable`.
macro_rules! comparisons {
    ($Type:ty) => {
        impl PartialEq for $Type {
            fn eq(&self, other: &Self) -> bool {
                self.comparable().equals(other.comparable())
            }
        }

        impl Eq for $Type {}

        impl PartialOrd for $Type {
            fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
                Some(self.cmp(other))
            }
        }

        impl Ord for $Type {
            fn cmp(&self, other: &Self) -> std::cmp::Ordering {
                self.comparable().compare(other.comparable())
            }
        }

        impl std::hash::Hash for $Type {
            fn hash<H: std::hash::Hasher>(&self, state: &mut H) {
                self.comparable().hash_into(state);
            }
        }
    };
}

pub(super) use comparisons;

/// The operations that a type-erased message supports.
pub(super) trait Message: Comparable + Debug {
    fn boxed_clone(&self) -> AnyMsg;
}

impl<M: Comparable + Clone + Debug> Message for M {
    fn boxed_clone(&self) -> AnyMsg {
        AnyMsg::new(self.clone())
    }
}

/// A boxed message.
#[derive(Debug)]
pub struct AnyMsg(Box<dyn Message>);

impl AnyMsg {
    pub(super) fn new(msg: impl Message) -> Self {
        Self(Box::new(msg))
    }

    /// Downcasts the message to `M`, and panics if it has another type.
    pub(super) fn as_typed<M: Message>(&self) -> &M {
        (&*self.0 as &dyn Any).downcast_ref().expect(ONE_TYPE)
    }

    pub(super) fn into_typed<M: Message>(self) -> M {
        *(self.0 as Box<dyn Any>).downcast().expect(ONE_TYPE)
    }

    fn comparable(&self) -> &dyn Comparable {
        &*self.0
    }
}

impl Clone for AnyMsg {
    fn clone(&self) -> Self {
        (*self.0).boxed_clone()
    }
}

comparisons!(AnyMsg);
