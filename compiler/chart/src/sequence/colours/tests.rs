use std::collections::BTreeSet;

use evc_runtime::header::Header;

use super::{COUNT, Colours, css_colours};

fn headers(count: usize) -> Vec<Header> {
    (0..count).map(|number| Header::new(["spec", format!("kind{number}").as_str()])).collect()
}

#[test]
fn headers_of_one_specification_have_colours_of_their_own() {
    for count in 0..=COUNT {
        let headers = headers(count);
        let colours = Colours::new(&headers);
        let found: BTreeSet<usize> =
            headers.iter().map(|header| colours.colour_of(header)).collect();
        assert_eq!(found.len(), count);
        assert!(found.iter().all(|colour| *colour < COUNT));
        // The colours of the first tone are the easiest to distinguish.
        assert!(count > 9 || found.iter().all(|colour| *colour < 9), "{found:?}");
    }
    let papers: BTreeSet<_> = (0..=COUNT).map(css_colours).collect();
    assert_eq!(papers.len(), COUNT + 1);
}

#[test]
fn what_is_declared_later_takes_no_colour_away() {
    let headers = headers(20);
    let few = Colours::new(&headers[..7]);
    let all = Colours::new(&headers);
    assert!(headers[..7].iter().all(|header| few.colour_of(header) == all.colour_of(header)));
    // Without conflicts, a header has the same colour in every specification.
    let alone = Colours::new(&headers[..1]);
    assert_eq!(alone.colour_of(&headers[0]), all.colour_of(&headers[0]));
}

#[test]
fn unknown_headers_have_a_colour_that_no_other_has() {
    let headers = headers(COUNT + 5);
    assert_eq!(Colours::new(&headers).colour_of(&Header::boot()), COUNT);
    assert!(headers.iter().all(|header| Colours::new(&headers).colour_of(header) < COUNT));
}
