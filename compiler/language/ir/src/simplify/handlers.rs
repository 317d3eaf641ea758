//! Moves the update and the sends of a handler into its branches.
//!
//! A handler computes a pair: the next state, and a bag of what it sends. One statement then stores
//! the state, and a loop sends the elements. If each branch of the handler does both itself, no
//! pair and no bag is built, and the state can be changed in place.
//!
//! *After this* no definition destructures a pair whose components are only stored and sent.

use crate::expr::{Binary, Expr, ExprKind, Pat, Unary};
use crate::locals;
use crate::system::{Action, Local, LocalId, Stmt, StmtKind, VarId};
use crate::visit;

/// Moves the state update and the sends of each handler in `action` into the handler's branches, so
/// that no pair is built.
pub fn distribute_handler_effects(action: &mut Action) {
    distribute_in_block(&mut action.body, &mut action.locals);
}

fn distribute_in_block(block: &mut Vec<Stmt>, locals: &mut Vec<Local>) {
    let mut at = 0;
    while at < block.len() {
        if let Some((uses, last)) = Uses::find(block, at) {
            let [definition, ..] = &uses.stmts;
            let StmtKind::Let(_, pair) = &definition.kind else { panic!("it is a definition") };
            let mut stmts = Vec::new();
            uses.distribute(pair.clone(), locals, &mut stmts);
            block.splice(last..=last, stmts);
            block.drain(at..at + 2);
            continue;
        }
        for inner in block.get_mut(at).into_iter().flat_map(visit::blocks_mut) {
            self::distribute_in_block(inner, locals);
        }
        at += 1;
    }
}

/// The statements that define a handler's pair, store its first component and send the elements of
/// its second.
struct Uses {
    /// The variable that stores the first component.
    var: VarId,
    /// The definition of the pair, the update of the variable, and the loop that sends.
    stmts: [Stmt; 3],
    /// The loop variable. `produce` appends the statements that send or yield an element.
    element: LocalId,
    produce: fn(Expr, &mut Vec<Stmt>),
}

impl Uses {
    /// Matches the statements that define a pair at index `at` of `block`, store its state and send
    /// its bag. Returns them with the index of the sending loop. The update must directly follow
    /// the definition, and be able to wait until the loop.
    fn find(block: &[Stmt], at: usize) -> Option<(Self, usize)> {
        let [definition, update, rest @ ..] = block.get(at..)? else { return None };
        let (StmtKind::Let(Pat::Tuple(pats), pair), StmtKind::Set(var, next)) =
            (&definition.kind, &update.kind)
        else {
            return None;
        };
        let [Pat::Local(state), Pat::Local(bag)] = pats[..] else { return None };
        let reads_bag = |stmt: &Stmt| visit::reads_local(std::slice::from_ref(stmt), bag);
        let (between, [sends, later @ ..]) = rest.split_at(rest.iter().position(reads_bag)?) else {
            return None;
        };
        let StmtKind::For(Pat::Local(element), source, body) = &sends.kind else { return None };
        let (sent, produce): (_, fn(Expr, &mut Vec<Stmt>)) = match &body[..] {
            [Stmt { kind: StmtKind::Perform(sent), .. }] => (sent, perform_instruction),
            [Stmt { kind: StmtKind::Yield(sent), .. }] => (sent, yield_value),
            _ => return None,
        };
        let mut is_awaited = false;
        visit::each_expr(between, &mut |part| is_awaited |= part.kind == ExprKind::After(*var));
        let is_found = next.kind == ExprKind::Local(state)
            && source.kind == ExprKind::Local(bag)
            && sent.kind == ExprKind::Local(*element)
            && !visit::reads_local(rest, state)
            && !visit::reads_local(later, bag)
            && !is_awaited
            && has_tuple_branch(pair);
        let stmts = [definition, update, sends].map(Stmt::clone);
        is_found.then_some((
            Self { var: *var, stmts, element: *element, produce },
            at + 2 + between.len(),
        ))
    }

    /// Appends to `out` the statements that store the state and send the bag of `pair`, separately
    /// in each of its branches.
    fn distribute(&self, pair: Expr, locals: &mut Vec<Local>, out: &mut Vec<Stmt>) {
        let span = pair.span;
        let [definition, update, sends] = &self.stmts;
        match lower_branches_to_stmts(pair, out, &mut |part, out| {
            self.distribute(part, locals, out)
        }) {
            None => {}
            Some(Expr { kind: ExprKind::Tuple(parts), .. }) => {
                let [state, bag] = <[Expr; 2]>::try_from(parts).expect("a pair has two parts");
                out.push(Stmt { kind: StmtKind::Set(self.var, state), span: update.span });
                self.send_elements(bag, locals, out);
            }
            Some(pair) => {
                let StmtKind::Let(pat, _) = &definition.kind else { panic!("it is a definition") };
                let definition = Stmt { kind: StmtKind::Let(pat.clone(), pair), span };
                out.extend(locals::copy_block(
                    &[definition, update.clone(), sends.clone()],
                    locals,
                ));
            }
        }
    }

    /// Appends to `out` the statements that send or yield the elements of `bag`, without building
    /// it where possible.
    fn send_elements(&self, bag: Expr, locals: &mut Vec<Local>, out: &mut Vec<Stmt>) {
        let Some(bag) = lower_branches_to_stmts(bag, out, &mut |part, out| {
            self.send_elements(part, locals, out)
        }) else {
            return;
        };
        let span = bag.span;
        match bag.kind {
            ExprKind::Bag(elements) | ExprKind::List(elements) => {
                for element in elements {
                    (self.produce)(element, out);
                }
            }
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => {
                self.send_elements(*inner, locals, out)
            }
            ExprKind::Binary(Binary::Append, first, rest) => {
                self.send_elements(*first, locals, out);
                self.send_elements(*rest, locals, out);
            }
            ExprKind::Each(pat, source, inner) => {
                let mut body = Vec::new();
                self.send_elements(*inner, locals, &mut body);
                out.push(Stmt { kind: StmtKind::For(pat, *source, body), span });
            }
            _ => {
                let ty = bag.ty.element_type().expect("a loop goes over elements").clone();
                let mut body = Vec::new();
                (self.produce)(Expr::new(ExprKind::Local(self.element), ty, span), &mut body);
                let sends = Stmt { kind: StmtKind::For(Pat::Local(self.element), bag, body), span };
                out.extend(locals::copy_block(&[sends], locals));
            }
        }
    }
}

/// Returns whether some branch of `expr` is a tuple literal.
fn has_tuple_branch(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Let(_, _, body) => has_tuple_branch(body),
        ExprKind::If(_, yes, no) => has_tuple_branch(yes) || has_tuple_branch(no),
        ExprKind::Case(_, arms) => arms.iter().any(|(_, arm)| has_tuple_branch(arm)),
        kind => matches!(kind, ExprKind::Tuple(_)),
    }
}

/// If `expr` is a `let`, an `if` or a match, appends it to `out` as statements, calls `each` to
/// convert its branches, and returns `None`. Any other expression is returned unchanged.
fn lower_branches_to_stmts(
    expr: Expr,
    out: &mut Vec<Stmt>,
    each: &mut dyn FnMut(Expr, &mut Vec<Stmt>),
) -> Option<Expr> {
    let span = expr.span;
    let mut block = |expr: Expr| {
        let mut block = Vec::new();
        each(expr, &mut block);
        block
    };
    let kind = match expr.kind {
        ExprKind::If(condition, yes, no) => StmtKind::If(*condition, block(*yes), block(*no)),
        ExprKind::Case(value, arms) => {
            let arms = arms.into_iter().map(|(shape, arm)| (shape, block(arm)));
            StmtKind::Case(*value, arms.collect())
        }
        ExprKind::Let(pat, value, body) => {
            out.push(Stmt { kind: StmtKind::Let(pat, *value), span });
            each(*body, out);
            return None;
        }
        _ => return Some(expr),
    };
    out.push(Stmt { kind, span });
    None
}

fn yield_value(value: Expr, out: &mut Vec<Stmt>) {
    out.push(Stmt { span: value.span, kind: StmtKind::Yield(value) });
}

/// Appends to `out` the statements that send the message of `instruction`, with a separate send in
/// each of its branches.
pub fn perform_instruction(instruction: Expr, out: &mut Vec<Stmt>) {
    if let Some(instruction) = lower_branches_to_stmts(instruction, out, &mut perform_instruction) {
        out.push(send_or_perform_stmt(&instruction));
    }
}

/// Returns the statement that executes `instruction`: a `Send` if it is a literal
/// `(delay, to, message)`, and otherwise a `Perform`.
pub(crate) fn send_or_perform_stmt(instruction: &Expr) -> Stmt {
    let span = instruction.span;
    let kind = match &instruction.kind {
        ExprKind::Tuple(parts)
            if let [delay, to, Expr { kind: ExprKind::Message(message, body, signed), .. }] =
                &parts[..] =>
        {
            StmtKind::Send {
                delay: Some(delay.clone()).filter(|delay| delay.kind != ExprKind::Int(0)),
                to: to.clone(),
                message: *message,
                body: (**body).clone(),
                signed: *signed,
            }
        }
        _ => StmtKind::Perform(instruction.clone()),
    };
    Stmt { kind, span }
}
