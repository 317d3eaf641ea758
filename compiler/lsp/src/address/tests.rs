use super::*;

#[track_caller]
fn same(uris: &[&str], wanted: &str) {
    for uri in uris {
        assert_eq!(Address::from_uri(uri).as_str(), wanted, "{uri}");
        assert_eq!(Address::from_uri(wanted), Address::from_uri(uri));
    }
}

#[test]
fn all_uris_of_one_file_are_one_address() {
    same(
        &["file:///a/c++/b.evml", "file:///a/c%2b%2B/b.evml", "file://localhost/a/c++/b.evml"],
        "file:///a/c%2B%2B/b.evml",
    );
    same(
        &["file:///gr\u{f6}\u{df}e/b'.evml", "file:///gr%c3%b6%C3%9fe/b%27.evml"],
        "file:///gr%C3%B6%C3%9Fe/b%27.evml",
    );
    same(&["file:///a/x/../b/./c.evml", "file:/a/b/c.evml"], "file:///a/b/c.evml");
    same(&["file:///C:/a.evml", "file:///c%3A/a.evml"], "file:///c%3A/a.evml");
    same(&["file://server/share/a%20b.evml"], "file://server/share/a%20b.evml");
    same(&["untitled:Untitled-1"], "untitled:Untitled-1");
    assert_ne!(Address::from_uri("file:///a/b.evml"), Address::from_uri("file:///a/B.evml"));
}

#[test]
fn uris_are_paths_of_this_machine() {
    for (uri, wanted) in [
        ("file:///a/c%2B%2B/gr%C3%B6%C3%9Fe%20%25.evml", Some("/a/c++/gr\u{f6}\u{df}e %.evml")),
        ("file:///c%3A/specs/a.evml", Some("c:/specs/a.evml")),
        ("file://server/share/a.evml", Some("//server/share/a.evml")),
        ("file:///a/%ff.evml", None),
        ("untitled:Untitled-1", None),
        ("https://example.org/a.evml", None),
    ] {
        assert_eq!(uri_to_path(uri).as_deref(), wanted, "{uri}");
    }
    let folder = Path::new("C:\\Users\\Ann\\c++");
    assert_eq!(Address::from_path(folder).as_str(), "file:///c%3A/Users/Ann/c%2B%2B");
}

#[test]
fn an_address_is_written_as_the_editor_writes_its_folder() {
    let address = Address::from_uri("file:///a/c%2B%2B/b%2B.evml");
    assert_eq!(
        address.uri_within_folder("file:///a/c++/").as_deref(),
        Some("file:///a/c++/b%2B.evml")
    );
    assert_eq!(
        address.uri_within_folder("file:///a").as_deref(),
        Some("file:///a/c%2B%2B/b%2B.evml")
    );
    assert_eq!(address.uri_within_folder("file:///a/c"), None);
}
