//! The messages that nodes can send if they lie.
//!
//! A liar has its keys, and knows whatever any process has sent. `evc_search` lets it send any
//! message that it can make; this crate determines which these are. There are infinitely many, so
//! liars use the values that occur in runs without liars (`domain`), and the values with which
//! honest processes answer lies. Of messages with the same effect, liars send one (`alike`). If
//! there are far too many, they send a `sample`.
//!
//! A liar must be able to send whatever its node sends when it is honest, so a verification gives
//! it these messages to [imitate](Liars::imitate). Every list on the way from the values to the
//! lies is a [`Listing`], which keeps the reason if it is incomplete.

#![expect(
    clippy::indexing_slicing,
    reason = "a wrong number has to end the verification: to leave out what it stands for would \
              look like a proof"
)]

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_deployment::Deployment;
use evc_interp::Message;
use evc_ir::System;
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Schema};
use evc_search::{Lie, Lies};

use listeners::Listeners;
pub use listing::{Gap, Listing};
pub use lying::Lying;
pub use signed::{HonestSignatures, Signature};
pub use universe::BODIES;
use universe::{Outcome, Repertoire, Universe};

mod alike;
mod domain;
mod filtered;
mod listeners;
mod listing;
mod lying;
mod observations;
mod sample;
mod signed;
pub mod simulated;
mod universe;

/// The messages that the liars of a search can send.
pub struct Liars<'a> {
    universe: Universe<'a>,
    /// The maximum number of bodies for each header.
    bodies_max: usize,
    /// The lies of the current search.
    tried: Arc<Repertoire>,
    /// The lies that can be made of all values so far.
    known: Arc<Repertoire>,
    /// Why the nodes of the liars may send other values when they are honest.
    honest: Option<Gap>,
    /// The budget for each list of lies, if a place also has the values that occur only elsewhere.
    other_places: Option<usize>,
}

impl<'a> Liars<'a> {
    /// The liars of a deployment with that lowered specification. `observed` is the specification
    /// with the observations of the claims, if these are known.
    ///
    /// # Errors
    /// If the specification cannot run with the configuration.
    pub fn new(
        deployment: &'a Deployment,
        system: &'a System,
        observed: Option<&System>,
        bodies_max: usize,
    ) -> Outcome<Self> {
        let listeners = observed.map(|observed| Listeners::new(deployment, observed));
        let mut universe = Universe::new(deployment, system, listeners.transpose()?.flatten())?;
        let known = Arc::new(universe.first_repertoire(bodies_max)?);
        let tried = Arc::clone(&known);
        let honest = Some(Gap::HonestRuns);
        Ok(Self { universe, bodies_max, tried, known, honest, other_places: None })
    }

    /// Whether they send only a sample of their lies, so that no search can be complete.
    pub fn are_sampled(&self) -> bool {
        self.universe.is_sampled
    }

    /// Whether a place of a lie also has the values that occur only elsewhere.
    pub fn have_other_places(&self) -> bool {
        self.other_places.is_some()
    }

    /// The lies for a search.
    pub fn lies(&self) -> Arc<Lies<Message>> {
        alike::distinct(&self.tried.lies, &self.universe).into()
    }

    /// Like [`Self::lies`], with some further lies. Each needs the signatures that it contains.
    pub fn lies_with(&self, further: &[Lie<Message>]) -> Arc<Lies<Message>> {
        let mut lies = self.tried.lies.clone();
        for lie in further {
            if !lies.contains(lie) {
                lies.push(lie.clone());
            }
        }
        alike::distinct(&lies, &self.universe).into()
    }

    /// Adds messages that have occurred in a search.
    ///
    /// # Errors
    /// If a condition of `[verify.only]` faults for a lie.
    pub fn hear<'m>(&mut self, messages: impl IntoIterator<Item = &'m Msg>) -> Outcome<()> {
        messages.into_iter().for_each(|msg| self.universe.add(&msg.header, &msg.body));
        self.make_lies()
    }

    /// From now on, each place of a lie has the values of its type that occur in any message.
    /// To list the lies, processes get about `tries` messages.
    ///
    /// # Errors
    /// If a condition of `[verify.only]` faults for a lie.
    pub fn use_other_places(&mut self, tries: usize) -> Outcome<()> {
        self.other_places = Some(tries);
        self.make_lies()
    }

    fn make_lies(&mut self) -> Outcome<()> {
        if let Some(tries) = self.other_places {
            self.universe.tries.set(tries);
            self.universe.widen();
        }
        self.known = self.universe.repertoire(self.bodies_max)?.into();
        Ok(())
    }

    /// Adds the messages that the nodes of the liars send to other nodes in runs without liars.
    ///
    /// # Errors
    /// If a condition of `[verify.only]` faults for a lie.
    pub fn imitate(&mut self, messages: &Listing<(Loc, Message)>) -> Outcome<()> {
        let (messages, gap) = messages.parts();
        let known: BTreeSet<_> = self.known.lies.iter().map(|lie| (lie.to, &lie.msg)).collect();
        let new: Vec<_> =
            messages.iter().filter(|(to, msg)| !known.contains(&(*to, msg))).collect();
        for (_, msg) in &new {
            let header = self.universe.schema.header(msg).clone();
            self.universe.add_own(&header, &msg.body);
        }
        if !new.is_empty() {
            self.make_lies()?;
        }
        self.honest = gap;
        Ok(())
    }

    /// Whether they can make lies that the current search does not have.
    pub fn have_more(&self) -> bool {
        self.known.lies != self.tried.lies
    }

    /// Gives all lies that they can make to the next search.
    pub fn try_more(&mut self) {
        self.tried = Arc::clone(&self.known);
        // The nodes of the liars may get other answers to these lies.
        self.honest = Some(Gap::HonestRuns);
    }

    /// The lies that they have tried.
    pub fn lying(&self) -> Lying {
        // Even if the lies are the same, their list may no longer be complete.
        let (repertoire, values) = match self.have_more() {
            true => (&self.tried, Some(Gap::Answers)),
            false => (&self.known, self.honest),
        };
        let liars = self.universe.deployment.liars.clone();
        let uses_other_places = self.have_other_places();
        Lying {
            liars,
            bodies: repertoire.bodies.clone(),
            values: values.or(self.universe.has_untyped_signatures.then_some(Gap::Type)),
            uses_other_places,
            is_sample: self.are_sampled(),
        }
    }
}

/// Messages that the liars of a deployment can send, with at most `bodies_max` bodies for each
/// header: who sends them, where they go, and what they are. They are a sample for random runs.
///
/// # Errors
/// If the specification cannot run with the configuration.
pub fn lies(
    deployment: &Deployment,
    system: &System,
    bodies_max: usize,
) -> Outcome<Vec<(Loc, Loc, Msg)>> {
    let universe = Universe::new(deployment, system, None)?;
    let told = |Lie { by, to, msg }: Lie<Message>| {
        let header = universe.schema.header(&msg).clone();
        (by, to, Msg { header, body: msg.body, authentic: msg.authentic })
    };
    Ok(universe.repertoire(bodies_max)?.lies.into_iter().map(told).collect())
}
