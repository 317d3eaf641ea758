//! The spellings of times.

use serde_json::json;

use super::{Clock, ClockForm, Time, ticks_from_date};

#[test]
fn all_spellings_of_a_date_give_one_time() {
    let spellings = [
        "2000-03-01T12:00:05Z",
        "2000-03-01 12:00:05",
        "2000-03-01 12:00:05,000",
        "2000-03-01T13:00:05.000+0100",
        "2000-03-01 13:00:05+01",
        "2000-03-01 07:00:05.000000001 -0500 EST",
        "2000-03-01 12:00:05 UTC",
        "2000/03/01 12:00:05",
        "01/Mar/2000:11:30:05 -0030",
        "Wed, 01 Mar 2000 12:00:05 GMT",
        "Mar  1 12:00:05",
        "0301 12:00:05.000000",
        "2000-03-01 12:00:05 +0000 UTC m=+0.001",
        "2000-03-01T13:00:05+01:00[Europe/Paris]",
        "2000-03-01T12:00:05Z[UTC]",
        "Mar 01, 2000 12:00:05 PM",
        "Mar 1, 2000 1:00:05\u{202f}PM +0100",
        "Wed Mar  1 12:00:05 2000",
        "Wed Mar 01 12:00:05 GMT 2000",
        "Wed Mar 01 13:00:05 +0100 2000",
        "01 Mar 2000 12:00:05.000",
        "01 Mar 12:00:05.000",
        "01-Mar-2000 12:00:05.000",
    ];
    for text in spellings {
        assert_eq!(
            ticks_from_date(text).map(|ns| ns / 10),
            Some(951_912_005 * 100_000_000),
            "{text}"
        );
    }
    for text in ["2000-03-01T00:01", "2000-03-01T01:01+01:00", "Mar 1, 2000 12:01:00 AM"] {
        assert_eq!(ticks_from_date(text), ticks_from_date("2000-03-01T00:01:00Z"), "{text}");
    }
    for text in ["12:00:05", "2000-03-01", "2000-03-01 12:00:05 CET", "Feb 30 12:00:05"] {
        assert_eq!(ticks_from_date(text), None, "{text}");
    }
}

#[test]
fn seconds_with_their_fraction_are_no_vector_clock() {
    let times = [
        json!({"epochSecond": 1_740_830_400, "nanoOfSecond": 250_000_000}),
        json!({"secs_since_epoch": 1_740_830_400, "nanos_since_epoch": 250_000_000}),
        json!({"seconds": "1740830400", "nanos": 250_000_000}),
        json!({"tv_sec": 1_740_830_400, "tv_usec": 250_000}),
        json!([1_740_830_400, 250_000_000]),
        json!("[1740830400, 250000000]"),
    ];
    for json in times {
        let time = Time::from_json(&json, None).unwrap().timestamp;
        assert_eq!((time.clock, time.time), (Clock::Shared, 1_740_830_400_250_000_000), "{json}");
    }
    let clock = |json, form| Time::from_json(&json, form).unwrap().timestamp.clock;
    assert_eq!(clock(json!([3, 7]), None), Clock::Vector);
    assert_eq!(clock(json!([3, 7]), Some(ClockForm::Seconds)), Clock::Shared);
    assert_eq!(clock(json!({"sec": 3}), Some(ClockForm::Vector)), Clock::Vector);
    assert_eq!(clock(json!({"sec": 3, "primary": 7}), None), Clock::Vector);
}
