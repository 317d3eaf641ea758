use evc_base::Diagnostic;

use super::{Answer, Meaning, Toplevel, Typed};
use crate::{Analysis, Memory, analyse};

const TEXT: &str = "parameter tokens : Tok List
    parameter c : Loc
    [set] S : Int
    input a, tokens : Int
    input b : Int
    letrec down n = if n = 0 then c else down (n - 1) ;;
    variable size : Int
    main Null";

fn loaded(texts: &[(&str, &str)]) -> (Memory, Analysis) {
    let mut memory = Memory::default();
    for (name, text) in texts {
        memory.insert(*name, *text);
    }
    let (first, _) = texts.first().expect("there is a text");
    let analysis = analyse(&memory, first).expect("the text is there");
    assert!(analysis.has_no_errors(), "{:?}", analysis.diagnostics);
    (memory, analysis)
}

/// The errors, each with its offset.
fn wrong(found: &[Diagnostic]) -> Vec<String> {
    let text = |found: &Diagnostic| format!("{} {}", found.primary.span.start, found.message);
    found.iter().map(text).collect()
}

/// The results of entries: a type, declarations, or errors.
fn enter(toplevel: &mut Toplevel<'_>, text: &str) -> Vec<String> {
    let answers = toplevel.analyse_entries(&Typed::whole(text, 1));
    let shown = answers.into_iter().flat_map(|Answer { diagnostics, result, .. }| match result {
        Some(Meaning::Expr(question)) => match wrong(&question.unset_parameter_errors()) {
            found if found.is_empty() => vec![question.format_type()],
            found => found,
        },
        Some(Meaning::Declarations(lines)) => vec![lines.trim_end().to_owned()],
        None => wrong(&diagnostics),
    });
    shown.collect()
}

#[test]
fn what_needs_a_parameter_without_a_value_is_told() {
    let (memory, analysis) = loaded(&[("a.evml", TEXT)]);
    let mut toplevel = Toplevel::new(&memory, &analysis);
    let mut needs = |text: &str| enter(&mut toplevel, text);
    assert_eq!(needs("(1, c)"), ["4 the parameter `c` has no value"]);
    assert_eq!(needs("down 3"), ["0 the parameter `c` has no value"]);
    assert_eq!(needs("a'base"), ["0 the parameter `tokens` has no value"]);
    assert_eq!(needs("S'empty"), ["0 the parameter `S` has no value"]);
    assert_eq!(needs("b'base ;; \\x. x"), ["Int Class", "'a -> 'a"]);
}

#[test]
fn every_name_may_be_declared_again() {
    let (memory, analysis) = loaded(&[("a.evml", TEXT)]);
    let mut toplevel = Toplevel::new(&memory, &analysis);
    let text =
        "parameter c : Int ;; let c = true ;; c ;; import length ;; let length = 1 ;; length";
    let wanted = ["parameter c : Int", "c : Bool", "Bool", "", "length : Int", "Int"];
    assert_eq!(enter(&mut toplevel, text), wanted);
    // The type that `variable` declares still applies.
    assert_eq!(enter(&mut toplevel, "let size = true"), ["4 type mismatch"]);
}

#[test]
fn a_specification_can_be_included() {
    let other = "parameter to : Loc input go : Unit output gone : Unit
        main (\\slf. \\u. {gone'send to u}) o (go'base)";
    let (memory, analysis) = loaded(&[("a.evml", TEXT), ("other.evml", other)]);
    let mut toplevel = Toplevel::new(&memory, &analysis);
    toplevel.add_location("here");
    let include = "include other where to = here ;; other_main";
    let wanted = ["other_main : Interface Class", "Interface Class"];
    assert_eq!(enter(&mut toplevel, include), wanted);
    assert_eq!(enter(&mut toplevel, "include nowhere").len(), 1);
}

#[test]
fn names_in_scope_are_those_that_can_be_used() {
    let (memory, analysis) = loaded(&[("a.evml", TEXT)]);
    let mut toplevel = Toplevel::new(&memory, &analysis);
    toplevel.add_location("n1");
    enter(&mut toplevel, "let mine = 1 ;; input extra : Int");
    let has = |name: &str| toplevel.names().iter().any(|known| known == name);
    for name in ["down", "a'base", "length", "n1", "mine", "extra'base"] {
        assert!(has(name), "{name}");
    }
    assert!(!has("a'send") && !has("unknown"));
    assert_eq!(toplevel.messages().collect::<Vec<_>>(), ["a", "b", "extra"]);
}

#[test]
fn the_specification_and_entries_have_the_short_spellings() {
    let text = "input put : Int\noutput got : Int\nlet n = length [1] ;;";
    let (memory, analysis) = loaded(&[("a.evml", text)]);
    let mut toplevel = Toplevel::new(&memory, &analysis);
    assert_eq!(enter(&mut toplevel, "take (max n (-2)) [-1]"), ["Int List"]);
    let process = "process P = \\slf. 0 on put slf m s = if m > 0 then m else {got'send slf s}";
    let declared = enter(&mut toplevel, process).concat();
    assert!(declared.ends_with("P : Interface Class"), "{declared}");
}

#[test]
fn a_constructor_is_no_argument() {
    let (memory, analysis) = loaded(&[("a.evml", "data Role = Leader | Follower")]);
    let mut toplevel = Toplevel::new(&memory, &analysis);
    assert_eq!(
        enter(&mut toplevel, "(\\Leader. true) Follower"),
        ["2 the constructor `Leader` cannot be matched here"]
    );
}
