//! The rules on descriptions alone. `compiler/cli/tests/upgrades` applies them to running nodes.

use expect_test::expect;

use super::{Change, Declaration, Description, Layout, Plan, Table};
use crate::header::Header;
use crate::wire::Reader;

fn layout(parts: &[&str]) -> Layout {
    let lines = [&["version 0", "machine main"], parts].concat();
    Description::new(&lines, &[]).layout().expect("the description is well-formed")
}

/// The changes from some parts to others, or why no state can be taken over.
fn planned(old: &[&str], new: &[&str], drop: &[&str]) -> String {
    let old = layout(old);
    let new = layout(new);
    let drop: Vec<String> = drop.iter().map(ToString::to_string).collect();
    let plan = Plan::new(&old, &new, &drop);
    match plan.refusals() {
        [] => Change::summary(&plan.changes()) + "\n",
        refusals => refusals.iter().map(|refusal| format!("refused: {refusal}\n")).collect(),
    }
}

#[test]
fn parts_are_matched_by_their_names() {
    let [a, b] = ["state A : Int = 0", "state B : Int = 1"];
    let pair = "state A : Int * Int";
    let said = [
        planned(&[a, b], &[b, a], &[]),
        planned(&[a], &[a, b], &[]),
        planned(&[a, b], &[a], &[]),
        planned(&[a, b], &[a], &["B"]),
        planned(&[a], &[b], &[]),
        planned(&[a], &[b], &["A"]),
        planned(&[a], &[b, "from A"], &[]),
        planned(&[a], &[pair], &[]),
        planned(&[pair, b], &[a], &[]),
        planned(&[a], &["state Count (X || Y) : Int"], &[]),
        planned(&[a], &[pair, "from A : Int"], &[]),
        planned(&[a], &[pair, "from A : Bool"], &[]),
        planned(&["state B : Int * Int", "from A : Int"], &[a], &[]),
        planned(&["state B : Int * Int", "from A : Int"], &[a], &["B"]),
    ];
    expect![[r#"
        2 parts kept
        1 part kept; `B : Int` begins with 1
        1 part kept; `B` is gone: unless it still has its initial value, it needs a `carry` or drop = ["B"]
        1 part kept; `B` is dropped
        refused: `A` is gone and `B` is new, with the same type. If this is a new name: `carry B from A ;;`. If not: drop = ["A"] in the configuration
        `B : Int` begins with 1; `A` is dropped
        `B` is carried from `A`
        refused: `A : Int` has become `A : Int * Int`. To convert it: `carry A from A by \slf. \(old : Int). … ;;`
        refused: `A : Int * Int` has become `A : Int`. To convert it: `carry A from A by \slf. \(old : Int * Int). … ;;`
        refused: `A` is gone and `Count (X || Y)` is new, with the same type. If they are the same, define the new one as a class `X`, with `carry X from A ;;`. If not: drop = ["A"] in the configuration
        `A` is carried from `A` of the previous version
        refused: the `carry` of `A` takes a value of type `Bool`, but the old version has `A : Int`. Convert it with `by \slf. \(old : Int). …`
        refused: a `carry` has converted `A` to `B`, but none converts it back. To keep the value, add `carry A from B by \slf. \(old : Int * Int). … ;;`. To reset `A` instead, set drop = ["B"] in the configuration
        `A : Int` begins with 0; `B` is dropped
    "#]].assert_eq(&said.concat());
}

#[test]
fn a_line_that_is_not_understood_is_an_error() {
    for line in ["state A", "state A : Int *", "group G : 7", "from A", "weather fine"] {
        let lines = ["version 0", "machine main", line];
        assert!(Description::new(&lines, &[]).layout().is_err(), "{line}");
    }
    assert!(Description::new(&["machine main"], &[]).version().is_err());
}

fn table(fingerprint: u128, messages: &[(&str, &str)]) -> Table {
    let declaration = |(header, body): &(&str, &str)| Declaration {
        header: Header::new(header.split(' ')),
        body: (*body).to_owned(),
    };
    Table { messages: messages.iter().map(declaration).collect(), ..Table::unlisted(fingerprint) }
}

#[test]
fn only_a_message_with_the_same_body_has_a_number() {
    let old = table(1, &[("put", "Int"), ("size", "T; T = A of Int"), ("get", "Int")]);
    let new = table(2, &[("size", "T; T = A of Int B of Unit"), ("put", "Int")]);
    assert!(old.translations(&new)[1].is_some(), "`size` has only grown");
    assert_eq!(old.numbers_in(&new), [Some(1), None, None]);
}

#[test]
fn messages_are_matched_by_their_headers() {
    let old = table(1, &[("put", "Int"), ("s ask", "Loc"), ("s size", "T; T = A of Int")]);
    let added = table(2, &[("s tell", "Unit"), ("s ask", "Loc"), ("put", "Int")]);
    let numbers = old.translations(&added).into_iter().map(|found| Some(found?.number));
    assert_eq!(Vec::from_iter(numbers), [Some(2), Some(1), None]);
    let conflicts = |new: &Table| -> String {
        old.compare(new).conflicts.iter().map(|conflict| format!("{conflict}\n")).collect()
    };
    assert_eq!(conflicts(&added), "");
    let others = [
        table(3, &[("put", "Bool")]),
        table(4, &[("s size", "T; T = B of Int * Int A of Int")]),
        table(5, &[("put", "Int"), ("t ask", "Loc")]),
        table(6, &[("get", "Int")]),
    ];
    expect![[r#"
        the message `put` has the body `Int` in one version and `Bool` in the other. Declare a second message beside it, and remove the old message in the next version
        the message `s size` has the body `T; T = A of Int` in one version and `T; T = B of Int * Int | A of Int` in the other. Declare a second message beside it, and remove the old message in the next version
        the specifications have different names, so the message `s ask` is `t ask` in the other. Keep the name
        the two specifications have no message in common
    "#]].assert_eq(&others.iter().map(conflicts).collect::<String>());
}

#[test]
fn a_table_is_read_as_it_was_written_and_never_in_part() {
    let table = table(7, &[("put", "Int"), ("s ask", "Loc")]);
    let mut bytes = Vec::new();
    table.encode(&mut bytes);
    assert_eq!(Table::decode(&mut Reader::new(&bytes)), Ok(table));
    assert!((0..bytes.len()).all(|end| Table::decode(&mut Reader::new(&bytes[..end])).is_err()));
}
