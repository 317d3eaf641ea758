use super::*;
use crate::frame;
use crate::tests::kit::reporter;

const MIB: usize = 1 << 20;

/// Returns how many of `count` messages of 256 KiB a link drops in a minute, if its peer
/// acknowledges `rate` of them in each 5 s.
async fn dropped(count: usize, rate: u64, has_liars: bool) -> u64 {
    let window = Arc::new(Window::new(0, 0));
    let message = frame::frame(|bytes| bytes.resize(bytes.len() + MIB / 4 - 100, 1)).unwrap();
    (0..count).for_each(|_| window.append(&message, 1));
    let (reporter, _) = reporter(Loc::new("a"));
    let backpressure = Backpressure { congestion: Congestion::default(), has_liars };
    let status = Arc::new(LinkStatus::new());
    let limited = limit(Arc::clone(&window), status, backpressure, reporter.clone(), Loc::new("b"));
    let peer = async {
        for _ in 0..12 {
            sleep(Duration::from_secs(5)).await;
            for _ in 0..rate {
                window.take_chunk(&mut Vec::new());
            }
            window.acknowledge(u64::MAX);
        }
    };
    tokio::select! {
        () = limited => unreachable!("it never completes"),
        () = peer => reporter.counters.count("lost: peer away"),
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_peer_that_does_not_work_loses_messages_of_a_burst() {
    let kept = 4 * QUEUE_BYTES_MAX / MIB;
    assert_eq!(dropped(kept + 100, 0, false).await, 100);
    assert_eq!(dropped(kept + 100, 1, false).await, 0);
    assert_eq!(dropped(kept + 100, 5, true).await, 0);
    assert!(dropped(kept + 100, 1, true).await > 90);
}

#[tokio::test(start_paused = true)]
async fn a_window_has_a_limit_although_its_peer_works() {
    assert_eq!(dropped(4 * WINDOW_BYTES_MAX / MIB + 7, 1, false).await, 7);
}
