//! The messages that Byzantine nodes can send in simulated runs and on clusters of test nodes.

use std::collections::{BTreeMap, BTreeSet};

use crate::signed::{HonestSignatures, Signature};
use evc_deployment::{Deployment, DeploymentError};
use evc_ir::System;
use evc_runtime::canonical::each_signed;
use evc_runtime::effects::Send;
use evc_runtime::rng::Rng;
use evc_runtime::value::Msg;
use evc_runtime::{Effects, Fixed, Header, Loc, Process, Value};

/// The maximum number of bodies that Byzantine nodes try for each header.
const BODIES_MAX: usize = 500;

/// The Byzantine messages for a single run, built from the values that occur in honest runs. A
/// search builds its messages in the same way, with its own limit on the bodies.
#[derive(Debug)]
pub struct Lies {
    signatures: HonestSignatures,
    all: Vec<Lie>,
    /// The values that honest nodes must sign before a Byzantine node can send them, with their
    /// fact IDs.
    facts: BTreeMap<Signature, usize>,
}

/// A message that a Byzantine node can send.
#[derive(Debug)]
pub struct Lie {
    /// The Byzantine sender.
    pub by: Loc,
    /// The receiver.
    pub to: Loc,
    /// The message.
    pub msg: Msg,
    /// The IDs of the honest signatures that the sender must know.
    needs: Vec<usize>,
}

impl Lies {
    /// Builds the messages that the Byzantine nodes `tellers` of `deployment` can send.
    ///
    /// # Errors
    /// If the runs without Byzantine nodes cannot be explored.
    pub fn new(
        deployment: &Deployment,
        system: &System,
        tellers: &[Loc],
    ) -> Result<Fixed<Self>, DeploymentError> {
        let schema = deployment.program(system)?.schema();
        let signatures = HonestSignatures::new(&schema, &deployment.liars);
        let mut facts = BTreeMap::new();
        let mut number = |value| {
            let next = facts.len();
            *facts.entry(value).or_insert(next)
        };
        let all = crate::sample_lies(deployment, system, BODIES_MAX)?.into_iter();
        let all = all.filter(|(by, ..)| tellers.contains(by)).map(|(by, to, msg)| {
            let needs =
                signatures.required_to_send(&msg.header, &msg.body).into_iter().map(&mut number);
            Lie { by, to, needs: needs.collect(), msg }
        });
        let all = all.collect();
        Ok(Fixed::new(Self { signatures, all, facts }))
    }
}

/// The honestly signed values that Byzantine nodes have received so far.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Knowledge {
    lies: Fixed<Lies>,
    /// The known facts.
    facts: BTreeSet<usize>,
    /// The indices of the Byzantine messages whose required facts are all known.
    open: Vec<usize>,
}

impl Knowledge {
    /// Creates the knowledge of Byzantine nodes that have not seen any message yet.
    pub fn new(lies: &Fixed<Lies>) -> Self {
        let mut knowledge = Self { lies: lies.clone(), facts: BTreeSet::new(), open: Vec::new() };
        knowledge.update_enabled_lies();
        knowledge
    }

    /// Records the honest signatures in a message, which may enable further Byzantine messages.
    pub fn learn_signatures(&mut self, header: &Header, body: &Value) {
        if self.lies.facts.is_empty() {
            return;
        }
        let known = self.facts.len();
        for heard in self.lies.signatures.learned_from(header, body) {
            if let Some((stored, fact)) = self.lies.facts.get_key_value(&heard)
                && self.facts.insert(*fact)
            {
                copy_proofs(&heard.value, &stored.value);
            }
        }
        if self.facts.len() > known {
            self.update_enabled_lies();
        }
    }

    /// Recomputes which Byzantine messages can be sent with the known facts.
    fn update_enabled_lies(&mut self) {
        let is_open = |lie: &Lie| lie.needs.iter().all(|fact| self.facts.contains(fact));
        let all = self.lies.all.iter().enumerate();
        self.open = all.filter(|(_, lie)| is_open(lie)).map(|(at, _)| at).collect();
    }

    /// Picks a random Byzantine message that can be sent now, if there is one.
    pub fn random_enabled_lie(&self, rng: &mut Rng) -> Option<&Lie> {
        if self.open.is_empty() {
            return None;
        }
        let next = self.open.get(rng.below(self.open.len() as u64) as usize);
        Some(self.lie_at(*next.expect("the number is less than their number")))
    }

    /// Returns all Byzantine messages that can be sent now, starting at a random one.
    pub fn enabled_lies(&self, rng: &mut Rng) -> impl Iterator<Item = &Lie> {
        let first = rng.below(self.open.len().max(1) as u64) as usize;
        let (before, after) = self.open.split_at(first);
        after.iter().chain(before).map(|at| self.lie_at(*at))
    }

    fn lie_at(&self, at: usize) -> &Lie {
        self.lies.all.get(at).expect("open lies are among all")
    }
}

/// Copies the signatures of `from`, a value that a real node has sent, to the equal value `to`. The
/// signed values in Byzantine messages share these signatures.
fn copy_proofs(from: &Value, to: &Value) {
    let mut proofs = Vec::new();
    each_signed(from, &mut |signed, _| proofs.push(signed.proof()));
    let mut proofs = proofs.into_iter();
    each_signed(to, &mut |signed, _| {
        let proof = proofs.next().expect("equal values have equal parts");
        if let Some(proof) = proof {
            signed.prove(proof);
        }
    });
}

/// Lets `process` handle `msg`, and returns the messages that it sends. The result is empty if the
/// process has halted or fails at run time.
pub fn step_and_collect_sends<P: Process>(process: &mut P, msg: P::Msg) -> Vec<Send<P::Msg>> {
    let mut fx = Effects::new();
    if process.halted() || process.step(msg, &mut fx).is_err() {
        return Vec::new();
    }
    fx.drain().collect()
}
