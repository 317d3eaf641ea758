//! Groups a run of binary connectives by precedence. Each of them associates to the right.

use crate::ast::{Connective, Expr, ExprKind};

/// Groups a run of connectives into a tree by precedence. The run consists of `operands`, each with
/// the connective after it, and the final operand `last`.
pub(crate) fn connected(operands: Vec<(Expr, Connective)>, last: Box<Expr>) -> Box<Expr> {
    // The stack of left operands that wait for their right operand. Its precedences never decrease
    // towards the top.
    let mut waiting = Vec::new();
    for (mut operand, next) in operands {
        let binds_tighter =
            |(_, earlier): &mut (Expr, Connective)| precedence(*earlier) > precedence(next);
        while let Some((left, connective)) = waiting.pop_if(binds_tighter) {
            operand = connective_node(left, connective, operand);
        }
        waiting.push((operand, next));
    }
    let tree = waiting
        .into_iter()
        .rfold(*last, |right, (left, connective)| connective_node(left, connective, right));
    Box::new(tree)
}

fn precedence(connective: Connective) -> u8 {
    match connective {
        Connective::Implies => 0,
        Connective::Or => 1,
        Connective::And => 2,
        Connective::Disj => 3,
        Connective::Conj => 4,
        Connective::Iff => 5,
    }
}

fn connective_node(left: Expr, connective: Connective, right: Expr) -> Expr {
    let span = left.span.to(right.span);
    Expr { kind: ExprKind::Connective(connective, left.into(), right.into()), span }
}
