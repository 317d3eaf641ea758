use super::*;
use crate::text::eval;
use crate::upgrade::{Codec, Declaration};

/// The signed types of messages with these bodies. Each body is also its header.
fn signed_types(bodies: &[&str]) -> SignedTypes {
    let declared =
        |body: &&str| Declaration { header: Header::new([*body]), body: body.to_string() };
    let messages = bodies.iter().map(declared).collect();
    SignedTypes::from_table(Table { messages, ..Table::unlisted(0) })
}

#[test]
fn only_a_value_that_another_type_can_have_needs_a_tag() {
    let request = "{time : Int; wish : Op} Signed";
    let checkpoint = "{number : Int; mark : Tok} Signed";
    let types = signed_types(&[request, checkpoint, "Int Signed", "(Tok * Int) Signed", "Msg"]);
    assert_eq!(types.ambiguous, [request, checkpoint, "Msg"].map(|it| Header::new([it])).into());
    let own = compute_type_tag(&Ty::parse("{time : Int; wish : Op}").unwrap());
    assert_eq!(types.rivals(&eval("(1, `a`)", &|_| None).unwrap(), own).count(), 1);
    assert_eq!(types.rivals(&eval("(1, 2)", &|_| None).unwrap(), own).count(), 0);
}

#[test]
fn a_rust_type_is_a_rival_only_for_its_own_values() {
    let mut types = signed_types(&["Op Signed", "Int Signed"]);
    let own = compute_type_tag(&Ty::parse("Int").unwrap());
    for (codec, rivals) in [(Codec::of::<i64>("Op"), 1), (Codec::of::<String>("Op"), 0)] {
        types.declared.codecs.insert("Op".to_owned(), codec);
        assert_eq!(types.rivals(&Value::Int(7), own).count(), rivals);
    }
}

#[test]
fn data_types_share_a_form_only_with_a_constructor() {
    let count = |other| signed_types(&["A Signed; A = Yes of Int No of A", other]).ambiguous.len();
    assert_eq!(count("B Signed; B = Yes of Int"), 2);
    assert_eq!(count("B Signed; B = Aye of Int"), 0);
}

/// Stored signatures depend on this text.
#[test]
fn the_tag_of_a_type_never_changes() {
    let text = "{a : (Int * Cmd List); b : ((Loc, Tok Bag) Map + Unit Signed)}";
    assert_eq!(
        compute_type_tag(&Ty::parse(text).unwrap()),
        Digest::of(&text.to_owned()).bytes()[..16]
    );
}
