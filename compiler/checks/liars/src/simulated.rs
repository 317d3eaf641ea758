//! The messages that liars can send, in simulated runs and on clusters of test nodes.

use std::collections::{BTreeMap, BTreeSet};

use crate::signed::{HonestSignatures, Signature};
use evc_deployment::{Deployment, DeploymentError};
use evc_ir::System;
use evc_runtime::canonical::each_signed;
use evc_runtime::effects::Send;
use evc_runtime::rng::Rng;
use evc_runtime::value::Msg;
use evc_runtime::{Effects, Fixed, Header, Loc, Process, Value};

/// The number of bodies that liars try for each header.
const BODIES_MAX: usize = 500;

/// The lies of a single run: messages made of the values that occur in runs without liars. A search
/// makes its lies in the same way, with a limit of its own for the bodies.
#[derive(Debug)]
pub struct Lies {
    signatures: HonestSignatures,
    all: Vec<Lie>,
    /// The values that others have to sign before a liar can send them, with their numbers.
    facts: BTreeMap<Signature, usize>,
}

/// A message that a liar can send.
#[derive(Debug)]
pub struct Lie {
    /// The liar.
    pub by: Loc,
    /// Where it goes.
    pub to: Loc,
    /// The message.
    pub msg: Msg,
    /// The facts that the liar needs.
    needs: Vec<usize>,
}

impl Lies {
    /// The lies of some liars of a deployment.
    ///
    /// # Errors
    /// If the runs without liars cannot be explored.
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
        let all = crate::lies(deployment, system, BODIES_MAX)?.into_iter();
        let all = all.filter(|(by, ..)| tellers.contains(by)).map(|(by, to, msg)| {
            let needs = signatures.needed(&msg.header, &msg.body).into_iter().map(&mut number);
            Lie { by, to, needs: needs.collect(), msg }
        });
        let all = all.collect();
        Ok(Fixed::new(Self { signatures, all, facts }))
    }
}

/// The signed values of others that liars have received.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Knowledge {
    lies: Fixed<Lies>,
    /// The known facts.
    facts: BTreeSet<usize>,
    /// The lies for which they suffice.
    open: Vec<usize>,
}

impl Knowledge {
    /// Nothing has been heard.
    pub fn new(lies: &Fixed<Lies>) -> Self {
        let mut knowledge = Self { lies: lies.clone(), facts: BTreeSet::new(), open: Vec::new() };
        knowledge.judge();
        knowledge
    }

    /// Adds what others have signed in a message.
    pub fn learn(&mut self, header: &Header, body: &Value) {
        if self.lies.facts.is_empty() {
            return;
        }
        let known = self.facts.len();
        for heard in self.lies.signatures.learned(header, body) {
            if let Some((stored, fact)) = self.lies.facts.get_key_value(&heard)
                && self.facts.insert(*fact)
            {
                copy_proofs(&heard.value, &stored.value);
            }
        }
        if self.facts.len() > known {
            self.judge();
        }
    }

    fn judge(&mut self) {
        let is_open = |lie: &Lie| lie.needs.iter().all(|fact| self.facts.contains(fact));
        let all = self.lies.all.iter().enumerate();
        self.open = all.filter(|(_, lie)| is_open(lie)).map(|(at, _)| at).collect();
    }

    /// Any lie that can be told now.
    pub fn any(&self, rng: &mut Rng) -> Option<&Lie> {
        if self.open.is_empty() {
            return None;
        }
        let next = self.open.get(rng.below(self.open.len() as u64) as usize);
        Some(self.lie(*next.expect("the number is less than their number")))
    }

    /// All lies that can be told now, starting at a random one.
    pub fn all(&self, rng: &mut Rng) -> impl Iterator<Item = &Lie> {
        let first = rng.below(self.open.len().max(1) as u64) as usize;
        let (before, after) = self.open.split_at(first);
        after.iter().chain(before).map(|at| self.lie(*at))
    }

    fn lie(&self, at: usize) -> &Lie {
        self.lies.all.get(at).expect("open lies are among all")
    }
}

/// Copies the signatures of `from`, a value that a real node has sent, to the equal value `to`. The
/// signed values in lies share these signatures.
fn copy_proofs(from: &Value, to: &Value) {
    let mut proofs = Vec::new();
    each_signed(from, &mut |signed, _| proofs.push(signed.proof()));
    let mut proofs = proofs.into_iter();
    each_signed(to, &mut |signed, _| {
        let proof = proofs.next().expect("equal values have equal parts");
        proof.into_iter().for_each(|proof| signed.prove(proof));
    });
}

/// The messages that a process sends when it handles a message: nothing if it has halted or faults.
pub fn answers<P: Process>(process: &mut P, msg: P::Msg) -> Vec<Send<P::Msg>> {
    let mut fx = Effects::new();
    if process.halted() || process.step(msg, &mut fx).is_err() {
        return Vec::new();
    }
    fx.drain().collect()
}
