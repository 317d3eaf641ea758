use proptest::collection::vec;
use proptest::prelude::*;

use super::*;

fn request(key: u128, after: Option<u64>, requests_max: u32) -> Item<'static> {
    Item::Request { id: RequestId { key, after }, requests_max, command: b"command" }
}

proptest! {
    #[test]
    fn a_request_is_applied_once_and_a_stored_ledger_is_the_same(
        attempts in vec((0..12_u128, 1..6_u32), 0..60),
    ) {
        let mut ledger = Ledger::plain(7);
        let mut applied = BTreeMap::new();
        for (key, requests_max) in attempts {
            let first = applied.get(&key).copied();
            let after = first.map_or(ledger.index(), |index| index - 1);
            let item = request(key, Some(after), requests_max);
            let bytes = item.to_bytes();
            assert_eq!(Item::from_bytes(&bytes), item);
            match ledger.record_item(item) {
                Decision::Apply(_) => {
                    assert_eq!(applied.insert(key, ledger.index()), None);
                    ledger.keep_reply(vec![key as u8]);
                }
                Decision::Duplicate(index) => {
                    assert_eq!(Some(index), first);
                    assert_eq!(ledger.stored_reply(index), Some(&[key as u8][..]));
                }
                Decision::Expired => assert!(first.is_some_and(|index| index < ledger.index())),
                Decision::Noted => panic!("a request has a command"),
            }
            let file = [&ledger.to_bytes()[..], b"state"].concat();
            let mut rest = &file[..];
            assert_eq!(Ledger::read(ledger.index(), &mut rest).unwrap(), ledger);
            assert_eq!(rest, b"state");
        }
    }

    #[test]
    fn the_text_of_an_identifier_is_read_again(key: u128, after: Option<u64>) {
        let id = RequestId { key, after };
        assert_eq!(id.to_string().parse(), Ok(id));
        assert!(format!("{id}x").parse::<RequestId>().is_err());
    }
}

#[test]
fn an_identifier_from_the_future_has_expired() {
    assert_eq!(Ledger::plain(3).record_item(request(1, Some(4), 10)), Decision::Expired);
}

#[test]
fn long_replies_displace_older_replies_but_no_requests() {
    let mut ledger = Ledger::plain(0);
    for (key, thirds) in [(1, 2), (2, 2), (3, 4)] {
        ledger.record_item(request(key, None, 10));
        ledger.keep_reply(vec![0; REPLY_BYTES_MAX / 3 * thirds]);
    }
    assert_eq!([1, 2, 3].map(|index| ledger.stored_reply(index).is_some()), [false, true, false]);
    assert_eq!(ledger.record_item(request(1, None, 10)), Decision::Duplicate(1));
}

#[test]
fn the_version_never_falls() {
    let mut ledger = Ledger::plain(0);
    for version in [2, 1] {
        assert_eq!(
            ledger.record_item(Item::from_bytes(&Item::Version(version).to_bytes())),
            Decision::Noted
        );
    }
    assert_eq!((ledger.version(), ledger.index()), (2, 0));
}

#[test]
fn a_reply_that_would_change_is_not_kept() {
    let is_kept = |reply| (crate::Replies::KEPT.encode)(&reply).is_some();
    assert_eq!([None, Some(None), Some(Some(1))].map(is_kept), [true, false, true]);
}
