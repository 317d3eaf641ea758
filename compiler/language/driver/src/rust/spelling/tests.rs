//! Tests.

use super::{evml_name, message_to_rust_syntax};

#[test]
fn names_of_the_library_have_underscores() {
    assert_eq!(evml_name("bag_map"), "bag-map");
    assert_eq!(evml_name("l_before"), "l-before");
    assert_eq!(evml_name("list_accum"), "list_accum");
    assert_eq!(evml_name("my_name"), "my_name");
}

#[test]
fn hints_can_be_written_in_rust() {
    let translated = [
        ("did you mean `bag-map`?", "did you mean `bag_map`?"),
        ("a bag-map of `a-b`", "a bag-map of `a-b`"),
        ("write `ping'base @ l`", "write `ping::base @ l`"),
        ("it is of type `'a List -> ''b`", "it is of type `'a List -> ''b`"),
        (r"write `\x. \(a, b). x`", "write `fn x => fn (a, b) => x`"),
        ("as in ``output m, ``other`` : T``", "as in ``output m, evml!(\"``other``\") : T``"),
        ("a token is written `` `a` ``", "a token is written `tok!(\"a\")`"),
        (
            r"the proposition `p \/ q. r /\ s`",
            r#"the proposition `p evml!(r"\/") q. r evml!(r"/\") s`"#,
        ),
    ];
    for (evml, rust) in translated {
        assert_eq!(message_to_rust_syntax(evml), rust);
    }
}
