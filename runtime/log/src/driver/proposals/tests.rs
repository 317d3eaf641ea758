//! The numbers of batches, after restarts and timeouts.

use tokio::sync::oneshot;

use super::{Proposal, Proposals};
use crate::base::calls::{InFlight, Limits, Waiter};
use crate::base::error::CallError;
use crate::base::settings::Settings;
use crate::batch::Batch;

fn propose(proposals: &mut Proposals<()>) -> oneshot::Receiver<Result<(), CallError>> {
    let (reply, result) = oneshot::channel();
    let permit = Limits::new(&Settings::default()).admit_call(1).unwrap();
    proposals.push(Proposal { item: vec![0], version: 0, waiter: Waiter { permit, reply } });
    result
}

/// The number of each batch, and how many commands it has.
fn outline(batches: impl IntoIterator<Item = Batch>) -> Vec<(u64, usize)> {
    batches.into_iter().map(|batch| (batch.id().number, batch.items().count())).collect()
}

fn due(proposals: &mut Proposals<()>) -> Vec<(u64, usize)> {
    outline(std::iter::from_fn(|| proposals.next_batch()))
}

#[test]
fn no_command_gets_a_number_that_an_earlier_life_may_have_used() {
    let mut proposals = Proposals::new(1, InFlight::new(), Some(5));
    let _result = propose(&mut proposals);
    // The node has forgotten its last commit.
    proposals.mark_committed(4);
    assert_eq!(due(&mut proposals), [(5, 0), (6, 0)]);
    proposals.mark_committed(6);
    assert_eq!(due(&mut proposals), [(7, 0), (8, 1)]);
}

#[test]
fn a_batch_is_withdrawn_once_when_its_callers_have_timed_out() {
    let mut proposals = Proposals::new(1, InFlight::new(), None);
    let _committed = propose(&mut proposals);
    assert_eq!(due(&mut proposals), [(1, 1)]);
    let mut sent = propose(&mut proposals);
    assert_eq!(due(&mut proposals), [(2, 1)]);
    let mut queued = propose(&mut proposals);
    proposals.mark_committed(1);
    assert_eq!(outline(proposals.fail_expired(|_| false, &CallError::NotSent)), []);
    assert_eq!(outline(proposals.fail_expired(|_| true, &CallError::NotSent)), [(2, 0)]);
    assert_eq!(outline(proposals.fail_expired(|_| true, &CallError::NotSent)), []);
    assert_eq!(sent.try_recv(), Ok(Err(CallError::Unknown)));
    assert_eq!(queued.try_recv(), Ok(Err(CallError::NotSent)));
}
