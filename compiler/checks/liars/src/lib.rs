//! The messages that Byzantine nodes (*liars*) can send.
//!
//! A Byzantine node has its own keys, and knows whatever any process has sent. `evc_search` lets it
//! send any message that it can construct, and this crate determines these messages (*lies*). There
//! are infinitely many, so they are built from the values that occur in honest runs (`domain`), and
//! the values with which honest processes answer Byzantine messages. Of several messages with the
//! same effect, only one is sent (`alike`). If there are far too many, only a `sample` is sent.
//!
//! A Byzantine node must be able to send whatever it would send if it were honest, so a
//! verification gives it these messages to [imitate](Liars::add_honest_messages). Every
//! intermediate list between the values and the messages is a [`Listing`], which records the reason
//! if it is incomplete.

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

/// Generates the messages that Byzantine nodes can send in a search.
pub struct Liars<'a> {
    universe: Universe<'a>,
    /// The maximum number of bodies for each header.
    bodies_max: usize,
    /// The Byzantine messages of the current search.
    tried: Arc<Repertoire>,
    /// The Byzantine messages that can be built from all values seen so far.
    known: Arc<Repertoire>,
    /// The reason why the Byzantine nodes, if they were honest, might send values that are still
    /// unknown.
    honest: Option<Gap>,
    /// The budget of trial messages for each enumeration. It is set only if each position in a
    /// message may also take values that occur only at other positions.
    other_places: Option<usize>,
}

impl<'a> Liars<'a> {
    /// Creates the generator for the Byzantine nodes of `deployment`, whose lowered specification
    /// is `system`. `observed` is the specification with all observations. Without it, no messages
    /// count as having the same effect.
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

    /// Returns whether only a sample of the Byzantine messages is sent, so that no search can be
    /// complete.
    pub fn are_sampled(&self) -> bool {
        self.universe.is_sampled
    }

    /// Returns whether each position in a Byzantine message also takes values that occur only at
    /// other positions.
    pub fn uses_other_places(&self) -> bool {
        self.other_places.is_some()
    }

    /// Returns the Byzantine messages for the current search, with one representative for messages
    /// that have the same effect.
    pub fn lies(&self) -> Lies<Message> {
        alike::merge_equivalent_lies(&self.tried.lies, &self.universe)
    }

    /// Returns the Byzantine messages like [`Self::lies`], together with the `further` ones. Each
    /// requires the honest signatures that it contains.
    pub fn lies_with(&self, further: &[Lie<Message>]) -> Lies<Message> {
        let mut lies = self.tried.lies.clone();
        for lie in further {
            if !lies.contains(lie) {
                lies.push(lie.clone());
            }
        }
        alike::merge_equivalent_lies(&lies, &self.universe)
    }

    /// Adds the values in `messages`, which have occurred in a search, and rebuilds the Byzantine
    /// messages from them.
    ///
    /// # Errors
    /// If a condition of `[verify.only]` fails at run time for a Byzantine message.
    pub fn add_observed_messages<'m>(
        &mut self,
        messages: impl IntoIterator<Item = &'m Msg>,
    ) -> Outcome<()> {
        for msg in messages {
            self.universe.add_message(&msg.header, &msg.body);
        }
        self.rebuild_known_lies()
    }

    /// Lets each position in a Byzantine message take all values of its type that occur in any
    /// message. To enumerate the messages, about `tries` candidates are tried on the processes.
    ///
    /// # Errors
    /// If a condition of `[verify.only]` fails at run time for a Byzantine message.
    pub fn use_other_places(&mut self, tries: usize) -> Outcome<()> {
        self.other_places = Some(tries);
        self.rebuild_known_lies()
    }

    /// Rebuilds the known Byzantine messages from all values seen so far.
    fn rebuild_known_lies(&mut self) -> Outcome<()> {
        if let Some(tries) = self.other_places {
            self.universe.tries.set(tries);
            self.universe.widen_domains();
        }
        self.known = self.universe.build_repertoire(self.bodies_max)?.into();
        Ok(())
    }

    /// Adds `messages`, which the Byzantine nodes send to other nodes in runs in which they are
    /// honest.
    ///
    /// # Errors
    /// If a condition of `[verify.only]` fails at run time for a Byzantine message.
    pub fn add_honest_messages(&mut self, messages: &Listing<(Loc, Message)>) -> Outcome<()> {
        let (messages, gap) = messages.items_and_gap();
        let known: BTreeSet<_> = self.known.lies.iter().map(|lie| (lie.to, &lie.msg)).collect();
        let new: Vec<_> =
            messages.iter().filter(|(to, msg)| !known.contains(&(*to, msg))).collect();
        for (_, msg) in &new {
            let header = self.universe.schema.header(msg).clone();
            self.universe.add_own_message(&header, &msg.body);
        }
        if !new.is_empty() {
            self.rebuild_known_lies()?;
        }
        self.honest = gap;
        Ok(())
    }

    /// Returns whether Byzantine messages can be built that the current search does not include.
    pub fn has_untried_lies(&self) -> bool {
        self.known.lies != self.tried.lies
    }

    /// Makes the next search use all Byzantine messages that can be built so far.
    pub fn use_all_known_lies(&mut self) {
        self.tried = Arc::clone(&self.known);
        // The new messages may lead to other answers, so the honest behaviour of the Byzantine
        // nodes is no longer fully known.
        self.honest = Some(Gap::HonestRuns);
    }

    /// Summarises the Byzantine messages that were tried, for a report.
    pub fn summary(&self) -> Lying {
        // Even if the messages are the same, their list may no longer be complete.
        let (repertoire, values) = if self.has_untried_lies() {
            (&self.tried, Some(Gap::Answers))
        } else {
            (&self.known, self.honest)
        };
        let liars = self.universe.deployment.liars.clone();
        let uses_other_places = self.uses_other_places();
        Lying {
            liars,
            bodies: repertoire.bodies.clone(),
            values: values.or(self.universe.has_untyped_signatures.then_some(Gap::Type)),
            uses_other_places,
            is_sample: self.are_sampled(),
        }
    }
}

/// Returns a sample of the messages that the Byzantine nodes of `deployment` can send, for random
/// runs. Each item is `(sender, receiver, message)`, and each header has at most `bodies_max`
/// bodies.
///
/// # Errors
/// If the specification cannot run with the configuration.
pub fn sample_lies(
    deployment: &Deployment,
    system: &System,
    bodies_max: usize,
) -> Outcome<Vec<(Loc, Loc, Msg)>> {
    let universe = Universe::new(deployment, system, None)?;
    let told = |Lie { by, to, msg }: Lie<Message>| {
        let header = universe.schema.header(&msg).clone();
        (by, to, Msg { header, body: msg.body, authentic: msg.authentic })
    };
    Ok(universe.build_repertoire(bodies_max)?.lies.into_iter().map(told).collect())
}
