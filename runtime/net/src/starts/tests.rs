//! The rule for old copies, against the whole histories that it stands for.

use std::collections::BTreeMap;

use evc_runtime::Loc;
use evc_runtime::rng::Rng;

use super::{STARTS_MAX, Starts, Witnessed};

/// A data folder, with everything that its node has done.
#[derive(Clone, Default)]
struct Folder {
    starts: Starts,
    sent: u64,
    /// A distinct number for each start and each message.
    history: Vec<u64>,
}

impl Folder {
    fn start(&mut self, nonce: u64) {
        self.starts.push_start(nonce, BTreeMap::from([(Loc::new("peer"), self.sent)]));
        self.history.push(nonce);
    }

    fn covers(&self, witnessed: Witnessed) -> bool {
        self.starts.covers_witnessed(Loc::new("peer"), witnessed, self.sent)
    }
}

#[test]
fn a_folder_is_accepted_exactly_if_it_continues_what_the_peer_has_seen() {
    let mut verdicts = [0, 0];
    for seed in 0..300 {
        let mut rng = Rng::new(seed);
        let mut folder = Folder::default();
        folder.start(0);
        let mut copies = vec![Folder::default()];
        let mut witnessed = Witnessed::default();
        let mut seen = Vec::new();
        for unique in 1..40 {
            match rng.below(8) {
                0 => folder.start(unique),
                1 => copies.push(folder.clone()),
                2 => {
                    folder = copies[rng.below(copies.len() as u64) as usize].clone();
                    folder.start(unique);
                }
                3..=5 => {
                    folder.sent += 1;
                    folder.history.push(unique);
                }
                _ => {
                    let is_accepted = folder.covers(witnessed);
                    assert_eq!(is_accepted, folder.history.starts_with(&seen), "seed {seed}");
                    verdicts[usize::from(is_accepted)] += 1;
                    if is_accepted {
                        let start = Some(folder.starts.current());
                        witnessed = Witnessed { start, next: folder.sent };
                        seen.clone_from(&folder.history);
                    }
                }
            }
        }
        assert_eq!(Starts::from_bytes(&folder.starts.to_bytes()), Ok(folder.starts));
    }
    assert!(verdicts.iter().all(|count| *count > 300), "{verdicts:?}");
}

#[test]
fn only_messages_are_counted_for_a_start_that_is_too_long_ago() {
    let mut folder = Folder::default();
    folder.start(0);
    folder.sent = 5;
    let start = Some(folder.starts.current());
    for nonce in 1..=STARTS_MAX as u64 {
        folder.start(nonce);
    }
    assert_eq!(folder.starts.current().index, STARTS_MAX as u64);
    assert!(folder.covers(Witnessed { start, next: 5 }));
    assert!(!folder.covers(Witnessed { start, next: 6 }));
}
