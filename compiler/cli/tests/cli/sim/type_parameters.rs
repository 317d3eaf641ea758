//! A configuration can give a type parameter each type that its specification could name.

use crate::command::{Ended, file, folder, run_in};

/// The text uses no type of the library.
const ECHO: &str = r"specification echo
parameter Item : Type
parameter item : Item
parameter client : Loc
type Ballot = Int * Int
type 'a Twice = 'a * 'a
type Items = Item List
type Held = {held : Item}
input ask : Unit
output told : Item
main (\slf. \_. {told'send client item}) o ask'base
";

fn simulate(test: &str, ty: &str, value: &str) -> Ended {
    let home = &folder(test);
    file(home, "echo.evml", ECHO);
    let configuration = format!(
        "[locations]\nn = \"127.0.0.1:7001\"\nc = \"127.0.0.1:7002\"\n\
         [groups]\nexternal = [\"c\"]\n\
         [parameters]\nclient = \"c\"\nItem = \"{ty}\"\nitem = \"{value}\"\n\
         [[messages]]\nto = \"n\"\nheader = \"ask\"\nvalue = \"()\"\n"
    );
    file(home, "echo.toml", &configuration);
    run_in(home, &["sim", "echo.evml", "--config", "echo.toml"])
}

#[test]
fn the_types_of_the_library_and_abbreviations_are_known() {
    for (ty, value, shown) in [
        ("Int Set", "{| 2; 1 |}", "told {| 1; 2 |}"),
        ("(Int, Bool) Map", "{1 -> true}", "told {1 -> true}"),
        ("Digest List", "[digest 1]", "told ["),
        ("Int Signed Set", "{| |}", "told {| |}"),
        ("Ballot", "(1, 2)", "told (1, 2)"),
        ("Bool Twice", "(true, false)", "told (true, false)"),
    ] {
        let ended = simulate("given types", ty, value);
        assert_eq!(ended.status, Some(0), "{ty}: {}", ended.err);
        assert!(ended.out.contains(shown), "{ty}: {}", ended.out);
    }
    let ill_typed = simulate("given types", "Int Set", "{| true |}");
    assert!(ill_typed.err.contains("type mismatch"), "{}", ill_typed.err);
}

#[test]
fn a_type_that_contains_its_parameter_is_refused() {
    for ty in ["Items", "Held", "Int * Held Set"] {
        let ended = simulate("circular types", ty, "1");
        assert_eq!(ended.status, Some(1), "{ty}: {}", ended.err);
        assert!(ended.err.contains("the type of `Item` contains `Item` itself"), "{}", ended.err);
    }
}
