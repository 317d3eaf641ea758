//! A configuration that moves.

use super::Addresses;

const TEXT: &str = "[locations]\na = \"127.0.0.1:7001\"\n\"b c\" = \"127.0.0.1:7002\" # here\n\
                    [parameters]\nx = \"1\"\n";

#[test]
fn every_location_has_an_address_of_its_own() {
    let fresh = Addresses::fresh(TEXT).unwrap();
    let a = fresh.of("a").unwrap();
    let b = fresh.of("b c").unwrap();
    assert_ne!(a, b);
    assert_eq!(fresh.of("d"), None);
    // Nothing else is different.
    assert_eq!(fresh.text().replace(a, "127.0.0.1:7001").replace(b, "127.0.0.1:7002"), TEXT);
}

#[test]
fn one_location_is_reached_elsewhere() {
    let addresses = Addresses::new(TEXT).with("a", "10.0.0.1:1");
    assert_eq!(addresses.of("a"), Some("10.0.0.1:1"));
    assert_eq!(addresses.of("b c"), Some("127.0.0.1:7002"));
    assert_eq!(Addresses::new(TEXT).with("d", "10.0.0.1:1").text(), TEXT);
}
