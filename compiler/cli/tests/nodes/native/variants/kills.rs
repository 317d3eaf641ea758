//! A cluster in which no two nodes are alike. Its nodes are killed while they vote, some or all at
//! once, and each goes on as another variant where one is free.

use std::collections::{BTreeMap, BTreeSet};

use evc_net::block_on;
use evc_runtime::Loc;
use evc_runtime::rng::Rng;

use super::programs::VARIANTS;
use super::site::{Decision, Learner, Site};
use crate::cluster::Node;

/// The voters.
const NODES: [&str; 4] = ["p1", "p2", "p3", "p4"];

/// How many nodes are killed in each round.
const VICTIMS: [usize; 10] = [1, 2, 4, 1, 3, 4, 2, 1, 4, 2];

/// How many slots each round begins.
const SLOTS: i64 = 6;

/// How often a request is repeated at most: for two minutes.
const REPEATS_MAX: usize = 1_200;

/// A running node with its variant.
struct Member {
    name: &'static str,
    variant: &'static str,
    node: Node,
}

/// The decisions that the client has seen.
#[derive(Default)]
struct Seen {
    commands: BTreeMap<i64, i64>,
    /// The nodes that have told each slot.
    told: BTreeSet<(Loc, i64)>,
}

impl Seen {
    /// Adds the decisions up to the next pause, and checks agreement and validity.
    async fn listen(&mut self, learner: &mut Learner) {
        while let Some(decision) = learner.decision().await {
            let Decision { from, slot, cmd } = decision;
            assert_eq!(cmd / 10, slot, "nobody has proposed {decision:?}");
            assert_eq!(*self.commands.entry(slot).or_insert(cmd), cmd, "{decision:?} disagrees");
            self.told.insert((from, slot));
        }
    }
}

/// Proposes another command at each node.
async fn propose(learner: &Learner, slot: i64, first: i64) {
    for (number, node) in (first..).zip(NODES) {
        learner.send(node, "propose", &format!("({slot}, {})", 10 * slot + number)).await;
    }
}

/// Proposes until all slots up to `last` are decided, and every node has said so anew.
async fn settle(learner: &mut Learner, seen: &mut Seen, last: i64) {
    seen.told.clear();
    for _ in 0..REPEATS_MAX {
        for node in NODES {
            learner.send(node, "two_thirds missing", "(client, 1)").await;
        }
        seen.listen(learner).await;
        if seen.told.len() == NODES.len() * last as usize {
            return;
        }
        // A node that had lost a decision could accept one of these commands.
        for slot in (1..=last)
            .filter(|slot| NODES.iter().any(|node| !seen.told.contains(&(Loc::new(node), *slot))))
        {
            propose(learner, slot, 5).await;
        }
    }
    panic!("of {last} slots, the nodes tell only {:?}", seen.told);
}

async fn endure(site: &Site) {
    let mut learner = site.learner().await;
    let start = |name, variant| Member { name, variant, node: site.start(name, variant) };
    let members = NODES.into_iter().zip(VARIANTS).map(|(name, variant)| start(name, variant));
    let mut members: Vec<Member> = members.collect();
    let mut rng = Rng::new(7);
    let mut seen = Seen::default();
    let mut last = 0;
    for count in VICTIMS {
        for slot in last + 1..=last + SLOTS {
            propose(&learner, slot, 0).await;
        }
        last += SLOTS;
        let mut victims = Vec::new();
        for _ in 0..count {
            let mut victim = members.remove(rng.below(members.len() as u64) as usize);
            victim.node.kill();
            victims.push(victim);
        }
        let variants = victims.iter().map(|victim| victim.variant).cycle().skip(1);
        members.extend(victims.iter().zip(variants).map(|(old, variant)| start(old.name, variant)));
        let kinds: BTreeSet<_> = members.iter().map(|member| member.variant).collect();
        assert_eq!(kinds.len(), NODES.len(), "no two nodes are alike");
        settle(&mut learner, &mut seen, last).await;
    }
}

#[test]
#[ignore = "long"]
fn killed_nodes_of_four_variants_lose_no_decision() {
    block_on(endure(&Site::new("variants killed", 250))).expect("the client has a runtime");
}
