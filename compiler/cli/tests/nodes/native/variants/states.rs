//! Stored states that one variant writes and another one reads.

use evc_net::block_on;

use super::programs::VARIANTS;
use super::site::{Learner, Site};
use crate::cluster::wait_for;

/// The numbers of the variants in an order in which each follows each other one.
const TURNS: [usize; 13] = [0, 1, 2, 3, 0, 2, 1, 3, 2, 0, 3, 1, 0];

async fn vote(learner: &Learner, slot: i64, voter: &str) {
    let body = format!("{{slot := {slot}; round := 1; cmd := 7; voter := {voter}}}");
    learner.send("p1", "two_thirds vote", &body).await;
}

/// One node runs alone, and the test votes for the others. Each program leaves a slot with two of
/// three votes in a sub-process. Nothing is repeated, so the next one can decide only with these.
async fn take_turns(site: &Site) {
    let learner = site.learner().await;
    for (slot, number) in (1..).zip(TURNS) {
        let variant = VARIANTS.get(number).expect("there are four");
        let mut node = site.start("p1", variant);
        if slot == 1 {
            vote(&learner, slot, "p2").await;
        }
        vote(&learner, slot + 1, "p2").await;
        vote(&learner, slot, "p3").await;
        let decision = format!("p1 -> client  decision ({slot}, 7)\n");
        wait_for(&format!("the decision of `{variant}`"), || {
            (node.out() == decision).then_some(())
        });
        node.signal("TERM");
        assert_eq!(node.end(), Some(0), "{}", node.log());
        assert!(!node.log().contains("takes over"), "{variant}: {}", node.log());
        let report = site.report();
        let has_only_a_state = report.contains("p1: the log is intact; it holds a snapshot after ")
            && report.contains(" 0 batches of events");
        assert!(has_only_a_state, "{variant}: {report}");
    }
}

#[test]
#[ignore = "long"]
fn each_variant_goes_on_with_the_stored_state_of_each_other_one() {
    block_on(take_turns(&Site::new("variants in turn", 0))).expect("the client has a runtime");
}
