//! Values of the option `--gateway`.

use std::collections::BTreeMap;

use crate::{Config, Gateways};

/// The gateways for a configuration with these external locations, or the error.
fn parse(options: &[&str], external: &str) -> String {
    let text = format!(
        "[locations]\na = '127.0.0.1:1'\nanna = '127.0.0.1:2'\nben = '127.0.0.1:3'\n\
         [groups]\nexternal = [{external}]"
    );
    let config = Config::parse("test.toml", &text).unwrap();
    let options: Vec<_> = options.iter().map(ToString::to_string).collect();
    match Gateways::parse(&options, &config, BTreeMap::new()) {
        Ok(gateways) => {
            let gateways =
                gateways.addresses.iter().map(|(at, address)| format!("{at}: {address}"));
            format!("{{{}}}", gateways.collect::<Vec<_>>().join(", "))
        }
        Err(error) => error.to_string(),
    }
}

#[test]
fn only_loopback_addresses_are_accepted() {
    let one = |address| parse(&[address], "'anna'");
    assert_eq!(one("127.0.0.1:7200"), "{anna: 127.0.0.1:7200}");
    assert_eq!(one("localhost:7200"), "{anna: 127.0.0.1:7200}");
    assert_eq!(one("[::1]:0"), "{anna: [::1]:0}");
    assert_eq!(one("unix:a=b"), "{anna: unix:a=b}");
    assert_eq!(one("anna=unix:a=b"), "{anna: unix:a=b}");
    assert!(one("0.0.0.0:7200").ends_with("use 127.0.0.1:7200 or [::1]:7200"));
    for address in ["[::]:7200", "192.0.2.1:7200"] {
        assert!(one(address).contains("is not a loopback address"), "{address}");
    }
    for address in ["7200", ":7200", "127.0.0.1", "localhost.example:7200", "unix:"] {
        assert!(one(address).contains("a loopback address"), "{address}");
    }
}

#[test]
fn each_gateway_has_its_own_external_location() {
    let two = |options| parse(options, "'anna', 'ben'");
    assert_eq!(two(&["ben=[::1]:2", "anna=[::1]:1"]), "{anna: [::1]:1, ben: [::1]:2}");
    assert!(two(&["[::1]:1"]).ends_with("with `NAME=ADDR`: `anna`, `ben`"));
    assert!(two(&["anne=[::1]:1"]).ends_with("did you mean `anna`?"));
    assert!(two(&["a=[::1]:1"]).contains("`a` is not an external location"));
    assert!(two(&["ben=[::1]:1", "ben=[::1]:2"]).ends_with("`ben` has a gateway already"));
    assert!(parse(&["[::1]:1"], "").ends_with("`test.toml` has no external location to act as"));
}
