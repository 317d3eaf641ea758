//! The precedence of addresses, retirement, and the note.

use evc_runtime::Loc;

use super::{Directory, DirectoryError, LEARNED_MAX};
use crate::config::Config;

fn config(more: &str) -> Config {
    let text = format!("{more}\n[locations]\na = \"127.0.0.1:1\"\nb = \"127.0.0.1:2\"\n");
    Config::parse("two.toml", &text).unwrap()
}

#[test]
fn the_configuration_overrides_the_program_which_overrides_a_hello() {
    let directory = Directory::new_open(&config(""), 1);
    let [a, c] = ["a", "c"].map(Loc::new);
    directory.add("a", "added:1").unwrap();
    assert!(directory.learn_from_hello(a, "met:1") && directory.learn_from_hello(c, "met:3"));
    assert_eq!(directory.address(a).unwrap(), "127.0.0.1:1");
    assert_eq!(directory.address(c).unwrap(), "met:3");
    directory.add("c", "added:3").unwrap();
    directory.learn_from_hello(c, "met:4");
    assert_eq!(directory.address(c).unwrap(), "added:3");
}

#[test]
fn a_retired_location_never_comes_back() {
    let directory = Directory::new_open(&config(""), 1);
    let b = Loc::new("b");
    directory.change(&config("retired = [\"b\"]"));
    directory.add("c", "added:3").unwrap();
    let restarted = Directory::new_open(&config(""), 1);
    restarted.restore_from_note(&directory.encode_note().unwrap()).unwrap();
    for directory in [directory, restarted] {
        directory.change(&config(""));
        directory.learn_from_hello(b, "met:2");
        assert_eq!(directory.add("b", "added:2"), Err(DirectoryError::Retired(b)));
        assert_eq!(directory.address(b), None);
        assert_eq!(directory.address(Loc::new("c")).unwrap(), "added:3");
    }
}

#[test]
fn malformed_names_and_addresses_are_refused() {
    let directory = Directory::from_config(&config(""));
    for (name, address) in [("", "host:1"), ("c\n", "host:1"), ("c", "host"), ("c", "::1:7")] {
        assert!(directory.add(name, address).is_err(), "{name:?} at {address}");
    }
    assert_eq!(directory.encode_note(), None);
}

#[test]
fn hellos_add_a_limited_number_of_locations() {
    let directory = Directory::new_open(&config(""), 1);
    let meet =
        |number: usize| directory.learn_from_hello(Loc::new(&format!("met {number}")), "host:1");
    assert!((0..LEARNED_MAX).all(meet));
    assert!(!meet(LEARNED_MAX) && meet(0));
}
