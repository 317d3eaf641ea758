//! A declared type gets its name in Rust, unless a module that exists has given it another one.

use std::fs;

use expect_test::expect;

use crate::command::{file, folder, run_in};

/// The bodies of the messages come first in the order of types.
const MOVES: &str = r"specification moves
parameter client : Loc
type Move = {shard : Int; epoch : Int}
data Stop = Now | After of Int
input move : {client : Loc; shard : Int}
input stop : {how : Stop}
output begun : Move
process Controller = \slf. 0
  on move slf m epoch = (epoch + 1, {begun'send client {shard := m.shard; epoch}})
  on stop slf m epoch = case m.how of Now => 0 of After n => n ;;
main Controller
";

/// The declarations of the types in the module that version 0.1.2 has written for that text.
const RELEASED: &str = "\
pub enum Stop2 {
pub struct Move { pub client: Loc, pub shard: i64 }
pub struct Stop { pub how: Stop2 }
pub struct Move2 { pub shard: i64, pub epoch: i64 }
";

fn declarations(module: &str) -> String {
    let is_public = |line: &&str| line.starts_with("pub ");
    let is_concerned = |line: &&str| line.contains(" Move") || line.contains(" Stop");
    module.lines().filter(is_public).filter(is_concerned).map(|line| format!("{line}\n")).collect()
}

#[test]
fn a_declared_type_has_its_name_in_a_new_module() {
    let home = &folder("declared names");
    file(home, "moves.evml", MOVES);
    let printed = run_in(home, &["build", "moves.evml", "--emit", "rust"]);
    assert!(!printed.err.contains("in Rust"), "{}", printed.err);
    expect![[r#"
        pub enum Stop {
        pub struct MoveBody { pub client: Loc, pub shard: i64 }
        pub struct StopBody { pub how: Stop }
        pub struct Move { pub shard: i64, pub epoch: i64 }
        pub use self::Move as Move2;
        pub use self::Stop as Stop2;
    "#]]
    .assert_eq(&declarations(&printed.out));
    for _ in 0..2 {
        run_in(home, &["build", "moves.evml", "--emit", "rust", "--out", "spec.rs"]);
        assert_eq!(fs::read_to_string(home.join("spec.rs")).expect("it is written"), printed.out);
    }
}

#[test]
fn a_released_module_keeps_its_names() {
    let home = &folder("released names");
    file(home, "moves.evml", MOVES);
    let module = file(home, "spec.rs", RELEASED);
    for _ in 0..2 {
        let built = run_in(home, &["build", "moves.evml", "--emit", "rust", "--out", "spec.rs"]);
        assert_eq!(declarations(&fs::read_to_string(&module).expect("it is written")), RELEASED);
        assert!(built.err.contains("warning: the type `Move` is `Move2` in Rust"), "{}", built.err);
        assert!(built.err.contains("warning: the type `Stop` is `Stop2` in Rust"), "{}", built.err);
    }
}
