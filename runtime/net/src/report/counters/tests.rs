//! Counters, and the intervals between log lines.

use std::time::Duration;

use evc_runtime::Loc;
use tokio::time::advance;

use super::{Counters, LINE_INTERVAL};

#[tokio::test(start_paused = true)]
async fn everything_is_counted_but_not_everything_is_worth_a_line() {
    let counters = Counters::default();
    let p = Some(Loc::new("p"));
    assert_eq!(counters.count_error("lost", p), Some(0));
    assert_eq!(counters.count_error("lost", p), None);
    assert_eq!(counters.count_error("lost", Some(Loc::new("q"))), Some(0));
    assert_eq!(counters.count_error("rejected", None), Some(0));
    advance(LINE_INTERVAL - Duration::from_millis(1)).await;
    assert_eq!(counters.count_error("lost", p), None);
    advance(Duration::from_millis(1)).await;
    assert_eq!(counters.count_error("lost", p), Some(2));
    assert_eq!(counters.count_error("lost", p), None);
    // While the cause persists, lines become less frequent.
    advance(LINE_INTERVAL).await;
    assert_eq!(counters.count_error("lost", p), None);
    advance(LINE_INTERVAL).await;
    assert_eq!(counters.count_error("lost", p), Some(2));
    // After a pause, the cause is logged at once again.
    advance(8 * LINE_INTERVAL).await;
    assert_eq!(counters.count_error("lost", p), Some(0));
    advance(LINE_INTERVAL).await;
    assert_eq!(counters.count_error("lost", p), Some(0));
    assert_eq!(counters.causes_counted(), [("lost", 10), ("rejected", 1)]);
    assert_eq!((counters.count("lost"), counters.count("fault")), (10, 0));
}
