//! The values that occur in runs, which searches collect as a side effect.
//!
//! A reduction preserves violations, but not values: of two orders that differ only in a value that
//! no claim observes yet, a search may take just one. The values of a search therefore come with
//! flags that say how complete they are, and a verdict that rests on all values needs a
//! [`Complete`] token.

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
    /// The messages that are sent to Byzantine nodes.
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
    /// Whether `values` includes every value of every run.
    has_all: bool,
    /// Whether some values come from the local analysis, and so may occur in no run.
    has_guesses: bool,
}

/// A token that proves that the collected values include every value of every run.
#[derive(Clone, Copy)]
pub(crate) struct Complete(());

impl Gathered {
    /// The values of a search that computes each step of each run.
    pub(crate) fn exact(values: Occurring) -> Self {
        Self { values, has_all: true, has_guesses: false }
    }

    /// Wraps the `values` of a search that skips steps. The local analysis takes all steps, so its
    /// values `analysed`, if given, make the set complete.
    pub(crate) fn reduced(mut values: Occurring, analysed: Option<&Occurring>) -> Self {
        if let Some(analysed) = &analysed {
            values.extend(analysed);
        }
        Self { values, has_all: analysed.is_some(), has_guesses: analysed.is_some() }
    }

    /// Records that a search has ended early, so that values may be missing.
    pub(crate) fn mark_incomplete(&mut self) {
        self.has_all = false;
    }

    /// Adds the values of a search for other claims, which observe other classes.
    pub(crate) fn add(&mut self, other: &Self) {
        self.values.extend(&other.values);
        self.has_all &= other.has_all;
        self.has_guesses |= other.has_guesses;
    }

    /// Returns the collected values. Runs may have other values, and some of these may occur in no
    /// run.
    pub(crate) fn values(&self) -> &Occurring {
        &self.values
    }

    /// Returns the values if all of them are known to occur, that is, if none comes from the local
    /// analysis.
    pub(crate) fn certain_values(&self) -> Option<&Occurring> {
        (!self.has_guesses).then_some(&self.values)
    }

    /// Returns a `Complete` token if the values include every value of every run.
    pub(crate) fn completeness(&self) -> Option<Complete> {
        self.has_all.then_some(Complete(()))
    }
}
