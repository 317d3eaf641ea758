//! Last reads of locals, which the texts show as `last_x`.

use expect_test::{Expect, expect};

use super::kit::*;
use evc_ir::expr::{Expr, ExprKind};
use evc_ir::moves::Moves;
use evc_ir::system::{Local, LocalId};
use evc_ir::visit;

fn check(text: &str, expected: &Expect) {
    let mut system = actions(text);
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        let moves = Moves::in_block(&action.body);
        let mut last = Vec::new();
        visit::each_expr(&action.body, &mut |part| last.push(moves.is_last(part)));
        // Every local has a second name, for its last reads.
        let count = action.locals.len() as u32;
        let names = action.locals.clone();
        let names = names.iter().map(|own| format!("last_{}", own.name));
        let second: Vec<_> = names
            .zip(&action.locals)
            .map(|(name, own)| Local { name: name.into(), ty: own.ty.clone() })
            .collect();
        action.locals.extend(second);
        let mut last = last.into_iter();
        let mut rename = |part: &mut Expr| {
            if let (Some(true), ExprKind::Local(id)) = (last.next(), &mut part.kind) {
                *id = LocalId(id.0 + count);
            }
        };
        // Visit in the same order as before.
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            visit::exprs_mut(stmt).into_iter().for_each(|expr| visit::each_mut(expr, &mut rename));
        });
    }
    expected.assert_eq(&shown(&system));
}

#[test]
fn the_last_read_is_the_last_in_each_branch() {
    check(
        r"
            on ask (a, b)
              let xs = [a; b]
              send out length(xs) to self
              if a > b
                let ys = xs
                send out length(ys) to self
              else
                send out a to self
              send out b to self
        ",
        &expect![[r#"
            machine small where true
              variable count : Int = 0
              variable ring : (epoch : Int, voted : Bool) = (1, false)

              on ask (a, b)
                let xs = [a; b]
                send out length(xs) to self
                if a > b
                  let ys = last_xs
                  send out length(last_ys) to self
                else
                  send out last_a to self
                send out last_b to self
        "#]],
    );
}

#[test]
fn loops_and_functions_read_again_and_again() {
    check(
        r"
            on ask (a, b)
              let xs = [a; b]
              for x in {a; b}
                let ys = x . xs
                send out length(ys) to self
              let zs = [b]
              let all = (each z in zs => z . zs : Int List)
              send out length(all) to self
        ",
        &expect![[r#"
            machine small where true
              variable count : Int = 0
              variable ring : (epoch : Int, voted : Bool) = (1, false)

              on ask (a, b)
                let xs = [a; b]
                for x in {last_a; b}
                  let ys = last_x . xs
                  send out length(last_ys) to self
                let zs = [last_b]
                let all = each z in zs => last_z . zs
                send out length(last_all) to self
        "#]],
    );
}

#[test]
fn what_is_looked_at_beside_is_not_moved() {
    check(
        r"
            on ask (a, b)
              let xs = [a]
              let ys = xs ++ xs
              let both = (ys, length(ys), ys)
              let (zs, n, _) = both
              send out (n + length(zs)) to self
        ",
        &expect![[r#"
            machine small where true
              variable count : Int = 0
              variable ring : (epoch : Int, voted : Bool) = (1, false)

              on ask (a, b)
                let xs = [last_a]
                let ys = xs ++ xs
                let both = (ys, length(ys), last_ys)
                let (zs, n, _) = last_both
                send out (last_n + length(last_zs)) to self
        "#]],
    );
}
