//! The values that occur in runs, as searches gather them on the side.
//!
//! A reduction promises to keep violations, but not values: of two orders that differ only in a
//! value that no claim observes yet, a search may take one. So the values of a search come with
//! what is known about them, and a verdict that rests on all values needs [`Complete`] ones.

use std::collections::BTreeSet;

use evc_hir::ty::TyId;
use evc_interp::Message;
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Value};

/// The messages and the values of classes in some steps.
#[derive(Clone, Debug, Default)]
pub(crate) struct Occurring {
    /// The messages that are handled or sent.
    pub(crate) messages: BTreeSet<Msg>,
    /// Their headers, each with the location to which it goes.
    pub(crate) addressed: BTreeSet<(Loc, Header)>,
    /// The messages that are sent to liars.
    pub(crate) to_liars: BTreeSet<(Loc, Message)>,
    /// The values of the observed classes, each with the type of its class.
    pub(crate) produced: BTreeSet<(TyId, Value)>,
}

impl Occurring {
    /// Adds the values of other steps.
    pub(crate) fn extend(&mut self, other: &Self) {
        self.messages.extend(other.messages.iter().cloned());
        self.addressed.extend(other.addressed.iter().cloned());
        self.to_liars.extend(other.to_liars.iter().cloned());
        self.produced.extend(other.produced.iter().cloned());
    }
}

/// The values of some searches, and how they relate to those of all runs.
pub(crate) struct Gathered {
    values: Occurring,
    /// Whether no run has other values.
    has_all: bool,
    /// Whether some come from the local analysis, so that perhaps no run has them.
    has_guesses: bool,
}

/// Values among which are those of all runs.
#[derive(Clone, Copy)]
pub(crate) struct Complete(());

impl Gathered {
    /// The values of a search that computes each step of each run.
    pub(crate) fn exact(values: Occurring) -> Self {
        Self { values, has_all: true, has_guesses: false }
    }

    /// The values of a search that leaves steps out. The local analysis has all steps, so its
    /// values complete them, if they are given.
    pub(crate) fn reduced(mut values: Occurring, analysed: Option<&Occurring>) -> Self {
        analysed.iter().for_each(|analysed| values.extend(analysed));
        Self { values, has_all: analysed.is_some(), has_guesses: analysed.is_some() }
    }

    /// Records that a search has ended early.
    pub(crate) fn cut(&mut self) {
        self.has_all = false;
    }

    /// Adds the values of a search for other claims, which observe other classes.
    pub(crate) fn add(&mut self, other: &Self) {
        self.values.extend(&other.values);
        self.has_all &= other.has_all;
        self.has_guesses |= other.has_guesses;
    }

    /// The values. Runs may have others, and may lack some of these.
    pub(crate) fn values(&self) -> &Occurring {
        &self.values
    }

    /// The values, unless some are guesses.
    pub(crate) fn certain(&self) -> Option<&Occurring> {
        (!self.has_guesses).then_some(&self.values)
    }

    /// The evidence that no run has other values, if that is so.
    pub(crate) fn complete(&self) -> Option<Complete> {
        self.has_all.then_some(Complete(()))
    }
}
