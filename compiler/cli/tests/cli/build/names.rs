//! A declared type gets its name in Rust, whatever else wants that name.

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

fn declarations(module: &str) -> String {
    let is_public = |line: &&str| line.starts_with("pub ");
    let is_concerned = |line: &&str| line.contains(" Move") || line.contains(" Stop");
    module.lines().filter(is_public).filter(is_concerned).map(|line| format!("{line}\n")).collect()
}

#[test]
fn a_declared_type_has_its_name() {
    let home = &folder("declared names");
    file(home, "moves.evml", MOVES);
    let printed = run_in(home, &["build", "moves.evml", "--emit", "rust"]);
    expect![[r#"
        pub enum Stop {
        pub struct MoveBody { pub client: Loc, pub shard: i64 }
        pub struct StopBody { pub how: Stop }
        pub struct Move { pub shard: i64, pub epoch: i64 }
    "#]]
    .assert_eq(&declarations(&printed.out));
    let module = file(home, "spec.rs", "// struct Move2 was here\n");
    run_in(home, &["build", "moves.evml", "--emit", "rust", "--out", "spec.rs"]);
    assert_eq!(fs::read_to_string(module).expect("it is written"), printed.out);
}
