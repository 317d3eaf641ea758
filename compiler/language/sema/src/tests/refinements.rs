//! Refinements: the other specification as a tree of its own, and the classes of its steps.

use expect_test::{Expect, expect};

use super::includes::analysed;
use crate::hir::{ExprKind, Hir};
use crate::{dump, wf};

const VOTING: &str = "specification voting
parameter Value : Type
parameter acceptors : Loc Bag
parameter limit : Int
input unrelated : Int
action raise : Loc * Int
action vote : Loc * Value
data Kind = One of Int
let set slf (at, n) ballots = n ;;
class Ballot = Memory (\\slf. 0, set, raise'base) ;;
enable raise from (\\slf. \\n. if n < limit then {(slf, n + 1)} else {}) o Ballot ;;
main Null @ acceptors
invariant low on n in Ballot == n <= limit";

const PAXOS: &str = "specification paxos
parameter nodes : Loc Bag
parameter most : Int
type Cmd = Int * String
input unrelated : Int
input promise : Int
input accept : Cmd
let first = 1 ;;
let unused slf = 2 ;;
let last = most + first ;;
class Promised = (\\slf. \\n. {(slf, n)}) o promise'base ;;
class Accepted = (\\slf. \\c. {(slf, c)}) o accept'base ;;
";

#[track_caller]
fn check(texts: &[(&str, &str)], expect: Expect) -> Hir {
    let (hir, found) = analysed(texts);
    let mut out = found;
    for refinement in &hir.refinements {
        let spec = &refinement.spec;
        out.push_str(&format!("refines {}\n", refinement.name));
        for def in spec.defs.iter().skip(spec.library) {
            out.push_str(&format!("  {} : {}\n", def.name, spec.types.show(def.scheme.ty)));
        }
        for message in &spec.messages {
            out.push_str(&format!("  {} : {}\n", message.name, spec.types.show(message.ty)));
        }
        for step in &refinement.steps {
            let action = &spec[step.action].name;
            let ty = hir.types.show(step.class.ty);
            out.push_str(&format!("  {action} from a class of type {ty}\n"));
        }
    }
    expect.assert_eq(&out);
    hir
}

#[test]
fn the_refined_specification_has_a_tree_of_its_own() {
    let text = format!(
        "{PAXOS}
         refines voting where type Value = Cmd and acceptors = nodes and limit = last
           with raise from Promised and vote from Accepted ;;
         main (\\slf. \\n. {{}}) o accept'base"
    );
    let hir = check(
        &[("paxos", &text), ("voting", VOTING)],
        expect![[r#"
        refines voting
          first : Int
          last : Int
          acceptors : Loc Bag
          limit : Int
          set : 'a -> 'b * 'c -> 'd -> 'c
          Ballot : Int Class
          unrelated : Int
          raise : Loc * Int
          vote : Loc * Int * String
          raise from a class of type (Loc * Int) Class
          vote from a class of type (Loc * Int * String) Class
    "#]],
    );
    let spec = &hir.refinements[0].spec;
    assert_eq!(
        (spec.name.as_deref(), spec.enables.len(), spec.properties.len()),
        (Some("voting"), 1, 0)
    );
    // All ids are those of the new tree.
    let visit = |root: &crate::hir::Expr| {
        root.for_each_subexpr(&mut |expr| match &expr.kind {
            ExprKind::Global(id, _) => assert!(!spec[*id].name.is_empty()),
            ExprKind::Component(id, _) => assert!(!spec[*id].name.is_empty()),
            ExprKind::Local(id, _) => assert!(!spec[*id].name.is_empty()),
            _ => assert!(!spec.types.show(expr.ty).is_empty()),
        });
    };
    for def in &spec.defs {
        visit(&def.body);
    }
    spec.main.iter().for_each(visit);
    for enable in &spec.enables {
        visit(&enable.class);
    }
    // Nothing of it is left here.
    let names = |name: &str| hir.defs.iter().filter(|def| def.name == name).count();
    assert_eq!((names("Ballot"), names("set"), names("first")), (0, 0, 1));
    assert_eq!((hir.messages.len(), hir.includes.len(), hir.properties.len()), (3, 0, 0));
    assert!(hir.type_defs.iter().all(|def| def.name != "Kind"));
}

#[test]
fn what_only_a_refinement_uses_is_used() {
    let declared = PAXOS
        .replace("let unused slf = 2 ;;\n", "")
        .replace("input unrelated : Int", "output told : Cmd parameter client : Loc");
    let text = format!(
        "{declared}refines voting where type Value = Cmd and acceptors = nodes and limit = last
           with raise from Promised and vote from Accepted ;;
         main ((\\slf. \\c. {{told'send client c}}) o accept'base)
           || ((\\slf. \\n. {{told'send client (n, \"\")}}) o promise'base)"
    );
    let (hir, found) = analysed(&[("paxos", &text), ("voting", VOTING)]);
    assert_eq!(found, "");
    let (program, _) = evc_syntax::parse(super::FILE, &text);
    let found = wf::collect_warnings(&program, &hir);
    assert_eq!(super::render(&text, &found), "");
    let statements = evc_hir::semantics::format_statements(&program, &hir);
    let (claim, _) = statements.split_once("\n\n").expect("there are several");
    expect![[r#"
        refinement paxos_voting
          forall mf : types of headers.
          forall es : event ordering of mf.
          the run is one of voting; at each event e, in this order:
            raise happens with each v such that
              (Promised) observes v @ e
            vote happens with each v such that
              (Accepted) observes v @ e"#]]
    .assert_eq(claim);
}

const ARGUMENTS: &str = "where type Value = Cmd and acceptors = nodes and limit = last";

/// What is said about a refinement of `voting`.
#[track_caller]
fn check_errors(rest: &str, expect: Expect) {
    let text = format!("{PAXOS}refines voting {rest} ;;");
    let (_, found) = analysed(&[("paxos", &text), ("voting", VOTING)]);
    expect.assert_eq(&found);
}

#[test]
fn wrong_steps() {
    check_errors(
        &format!("{ARGUMENTS} with rais from Promised and unrelated from Promised"),
        expect![[r#"
            error[EV0101]: `voting` has no action or received message `rais`
              13:83 `rais` not declared there
              help: did you mean `raise`?
            error[EV0201]: type mismatch
              13:121 `Promised` this is `(Loc * Int) Class`
              voting:5:7 `unrelated` `unrelated` happens with values of this type
              = expected `Int Class`
              =    found `(Loc * Int) Class`
              help: give its values another type by composition, as in `(\slf.\x. {y}) o (X)`
        "#]],
    );
    check_errors(
        &format!("{ARGUMENTS} with vote from Promised"),
        expect![[r#"
        error[EV0201]: type mismatch
          13:93 `Promised` this is `(Loc * Int) Class`
          voting:7:8 `vote` `vote` happens with values of this type
          = expected `(Loc * Int * String) Class`
          =    found `(Loc * Int) Class`
          = the types differ in a part: expected `Int * String`, found `Int`
          help: give its values another type by composition, as in `(\slf.\x. {y}) o (X)`
    "#]],
    );
    check_errors(
        &format!("{ARGUMENTS} with vote from missing"),
        expect![[r#"
        error[EV0101]: unknown name `missing`
          13:93 `missing` not declared in this scope
          help: declare `missing` above, as a `parameter` or with `let`
    "#]],
    );
}

#[test]
fn wrong_arguments() {
    check_errors(
        "where type Value = Cmd with vote from Accepted",
        expect![[r#"
        error[EV0113]: `refines voting` lacks arguments for `acceptors`, `limit`
          13:9 `voting` its actions depend on parameters that are not set
          help: write `refines voting where acceptors = …`, with `and` between arguments
    "#]],
    );
    check_errors(
        &format!("{ARGUMENTS} and other = 1 with vote from Accepted"),
        expect![[r#"
        warning[EV0114]: the included file has no parameter `other`
          13:82 `other` has no effect
          help: remove the argument
    "#]],
    );
    let with_messages = ARGUMENTS.replace("limit = last", "limit = (let f = accept'base in 1)");
    check_errors(
        &format!("{with_messages} with vote from Accepted"),
        expect![[r#"
        error[EV0113]: an argument of `refines voting` uses messages of this specification
          13:9 `voting` the refined specification can use only its own messages
          help: give arguments that depend on parameters and definitions without messages
    "#]],
    );
}

#[test]
fn wrong_files() {
    let text = format!("{PAXOS}refines voting with vote from Accepted ;;");
    check(
        &[("paxos", &text)],
        expect![[r#"
        error[EV0110]: there is no file for `refines voting`
          13:9 `voting` not found
          = looked for `voting.evml`
          help: write the name of a file in the same folder, without its ending
    "#]],
    );
    let itself = format!("{PAXOS}refines paxos with vote from Accepted ;;");
    check(
        &[("paxos", &itself)],
        expect![[r#"
        error[EV0111]: `refines paxos` names the file itself
          13:9 `paxos` this file
          help: name the more abstract specification that this one implements
    "#]],
    );
}

#[test]
fn an_included_specification_is_judged_where_it_is_specified() {
    let inner = format!("{PAXOS}refines missing with x from Promised ;; main Null");
    let text = "parameter nodes : Loc Bag
        include paxos where nodes = nodes and most = 1 main paxos_main";
    let (hir, found) = analysed(&[("outer", text), ("paxos", &inner)]);
    assert_eq!((found.as_str(), hir.refinements.len()), ("", 0));
    assert!(dump::types(&hir, super::FILE).contains("paxos_main"));
}
