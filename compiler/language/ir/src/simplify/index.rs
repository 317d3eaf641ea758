//! Finds the keys of actions: conditions without which they have no effect.
//!
//! A machine that was spawned for one of many requests receives the messages for all of them and
//! ignores most: its action is a conditional that compares the machine's arguments with parts of
//! the message. If all effects of an action depend on such comparisons, they become its key, and an
//! engine finds the machines that a message concerns by look-up.
//!
//! Effects at the first event of a machine do not count, because an engine always steps a machine
//! that it has just spawned.
//!
//! The effects of a group's machines count, too. They depend on the keys of these machines. Such a
//! key counts if the spawning machine always sets the key's argument to one of its own arguments,
//! or to a local that it has compared with one of its arguments.
//!
//! *After this* the key of a spawned machine's action contains each equality on which all the
//! action's other effects depend, if nothing before the equality can fail. Each equality compares
//! an argument with an expression over the message.

use super::conditions::negated_condition;
use crate::expr::{Binary, Expr, ExprKind, Pat, Unary};
use crate::system::{
    Action, GroupId, Local, LocalId, Machine, MachineId, Stmt, StmtKind, System, Trigger, VarId,
};
use crate::ty::Ty;
use crate::visit;

/// One equality of a key: a machine argument, and the expression over the message that it has to
/// equal.
type Key = (VarId, Expr);

/// The maximum number of equalities in a key, because Rust implements `Hash` only for tuples up to
/// this length. Dropping equalities only selects more machines.
const KEY_MAX: usize = 12;

/// Computes the key of each action: the equalities between machine arguments and parts of the
/// message without which the action has no effect.
pub fn compute_action_keys(system: &mut System) {
    let actions = system.machines.iter_mut().flat_map(|machine| &mut machine.actions);
    for action in actions {
        action.key.clear();
    }
    // A key may depend on the keys of spawned machines, which may be found later.
    while add_missing_keys(system) {}
}

/// Computes a key for each action that has none yet. Returns whether it found any.
fn add_missing_keys(system: &mut System) -> bool {
    let mut found = Vec::new();
    for (index, machine) in system.machines.iter().enumerate() {
        for (number, action) in machine.actions.iter().enumerate() {
            if action.key.is_empty()
                && let Some(keyed) = action_with_key(system, machine, action)
            {
                found.push((index, number, keyed));
            }
        }
    }
    let is_new = !found.is_empty();
    for (index, number, keyed) in found {
        let machine = system.machines.get_mut(index);
        if let Some(action) = machine.and_then(|machine| machine.actions.get_mut(number)) {
            *action = keyed;
        }
    }
    is_new
}

/// Returns a copy of `action` with its key filled in, or `None` if it has no key.
fn action_with_key(system: &System, machine: &Machine, action: &Action) -> Option<Action> {
    let args = machine.argument_count();
    // A guard that may fail has to be evaluated for every machine, whatever its arguments.
    if args == 0 || action.guard.as_ref().is_some_and(Expr::may_fault) {
        return None;
    }
    let mut scope = Scope {
        system,
        machine,
        trigger: action.trigger,
        pattern: action.pattern.clone(),
        locals: action.locals.clone(),
        args,
        known: Vec::new(),
        questions: Vec::new(),
    };
    visit::each_bound_local(&action.pattern, &mut |id| scope.known.push((id, None)));
    let mut key = scope.keys_of_block(&action.body)?;
    key.sort_by_key(|(arg, _)| *arg);
    key.dedup_by_key(|(arg, _)| *arg);
    key.truncate(KEY_MAX);
    let Scope { pattern, locals, .. } = scope;
    Some(Action { pattern, locals, key, ..action.clone() })
}

/// Returns the argument of `parent` that it passes as the argument `arg` in every spawn of the
/// machine `kind` in the group `id`, if it is always the same one.
pub fn inherited_argument(
    parent: &Machine,
    id: GroupId,
    kind: MachineId,
    arg: VarId,
) -> Option<VarId> {
    let mut given = None;
    let mut same = true;
    for action in &parent.actions {
        visit::each_stmt(&action.body, &mut |stmt| {
            let StmtKind::Spawn { group, machine, args, .. } = &stmt.kind else { return };
            if (*group, *machine) != (id, kind) {
                return;
            }
            let passed = args.get(arg.index()).and_then(|value| {
                as_machine_argument(parent, value)
                    .or_else(|| argument_equal_to(parent, value, action, stmt))
            });
            same &= passed.is_some() && (given.is_none() || given == passed);
            given = passed;
        });
    }
    if same { given } else { None }
}

/// If `expr` reads an argument of `machine`, returns that argument.
fn as_machine_argument(machine: &Machine, expr: &Expr) -> Option<VarId> {
    match expr.kind {
        ExprKind::When(var) if var.index() < machine.argument_count() => Some(var),
        _ => None,
    }
}

/// Returns an argument of `machine` that equals `local` at `stmt`, because the condition of an
/// enclosing `if` compares the two.
fn argument_equal_to(
    machine: &Machine,
    local: &Expr,
    action: &Action,
    stmt: &Stmt,
) -> Option<VarId> {
    if !matches!(local.kind, ExprKind::Local(_)) || may_contain_bag(&local.ty) {
        return None;
    }
    let mut found = None;
    visit::each_stmt(&action.body, &mut |outer| {
        let StmtKind::If(condition, yes, _) = &outer.kind else { return };
        let Some(argument) = argument_equated_by(machine, condition, local) else { return };
        visit::each_stmt(yes, &mut |inner| {
            if std::ptr::eq(inner, stmt) {
                found = Some(argument);
            }
        });
    });
    found
}

/// If a conjunct of `condition` equates `local` with an argument of `machine`, returns that
/// argument.
fn argument_equated_by(machine: &Machine, condition: &Expr, local: &Expr) -> Option<VarId> {
    match &condition.kind {
        ExprKind::And(a, b) => argument_equated_by(machine, a, local)
            .or_else(|| argument_equated_by(machine, b, local)),
        _ if let Some(parts) = split_negated_disjunction(condition) => {
            parts.iter().find_map(|part| argument_equated_by(machine, part, local))
        }
        ExprKind::Binary(Binary::Equal, a, b) if a.is_same(local) => {
            as_machine_argument(machine, b)
        }
        ExprKind::Binary(Binary::Equal, a, b) if b.is_same(local) => {
            as_machine_argument(machine, a)
        }
        _ => None,
    }
}

struct Scope<'a> {
    system: &'a System,
    machine: &'a Machine,
    trigger: Trigger,
    /// The pattern of the action, extended by locals for more parts of the message.
    pattern: Pat,
    locals: Vec<Local>,
    /// The number of the machine's arguments.
    args: usize,
    /// The locals that depend only on the message. A local that is not a part of the message comes
    /// with the expression that defines it.
    known: Vec<(LocalId, Option<Expr>)>,
    /// The boolean locals, each with the condition that defines it.
    questions: Vec<(LocalId, Expr)>,
}

impl Scope<'_> {
    /// Returns the equalities that must hold for `block` to have any effect. Returns `None` if an
    /// effect is unconditional or something may fail at run time.
    fn keys_of_block(&mut self, block: &[Stmt]) -> Option<Vec<Key>> {
        let mut common: Option<Vec<Key>> = None;
        for stmt in block {
            let keys = match &stmt.kind {
                StmtKind::Let(pat, value) if !value.may_fault() => {
                    self.record_definition(pat, value);
                    continue;
                }
                StmtKind::If(condition, _, no)
                    if condition.requires_first_event() && no.is_empty() =>
                {
                    continue;
                }
                StmtKind::Step { group, message: None, into: None } => {
                    match self.keys_of_group(*group)? {
                        None => continue,
                        Some(keys) => keys,
                    }
                }
                StmtKind::If(condition, yes, no) if no.is_empty() => {
                    let mut keys = Vec::new();
                    if !self.collect_from_condition(condition, &mut keys) {
                        // A part of the condition that may fail is evaluated only if the equalities
                        // before it hold, so only these can be in the key.
                        if keys.is_empty() {
                            return None;
                        }
                        keys
                    } else {
                        keys.extend(self.keys_of_nested_block(yes, !keys.is_empty())?);
                        keys
                    }
                }
                _ => return None,
            };
            common = Some(match common {
                None => keys,
                Some(known) => common_keys(known, &keys),
            });
        }
        common.filter(|key| !key.is_empty())
    }

    /// Returns the equalities that must hold for the nested `block` to have any effect. If
    /// `guarded`, the enclosing conditions supply equalities already, so the block need not have
    /// any.
    fn keys_of_nested_block(&mut self, block: &[Stmt], guarded: bool) -> Option<Vec<Key>> {
        let known = self.known.len();
        let inner = self.keys_of_block(block);
        self.known.truncate(known);
        match inner {
            None if guarded => Some(Vec::new()),
            inner => inner,
        }
    }

    /// Returns the equalities that must hold for any machine of the group `id` to have an effect.
    /// `None` means that the machines may have an effect for any message, and `Some(None)` that
    /// they never have one.
    fn keys_of_group(&mut self, id: GroupId) -> Option<Option<Vec<Key>>> {
        let mut common: Option<Vec<Key>> = None;
        let Self { system, machine, trigger, .. } = *self;
        let reactions = machine[id].machines.iter().flat_map(|kind| {
            system[*kind]
                .actions_when_stepped(machine, trigger)
                .into_iter()
                .map(move |action| (kind, action))
        });
        for (kind, action) in reactions.filter(|(_, action)| !action.acts_only_at_first_event()) {
            if trigger == Trigger::Other && action.trigger != trigger {
                // The key of the spawned machine's action refers to a message that this action
                // cannot read.
                return None;
            }
            let keys = action.key.iter().filter_map(|(arg, value)| {
                let given = inherited_argument(machine, id, *kind, *arg)?;
                Some((
                    given,
                    self.translate_to_own_pattern(&action.pattern, &action.locals, value)?,
                ))
            });
            let keys: Vec<Key> = keys.collect();
            common = Some(match common {
                None => keys,
                Some(known) => common_keys(known, &keys),
            });
        }
        match common {
            Some(keys) if keys.is_empty() => None,
            common => Some(common),
        }
    }

    /// Rewrites `value`, an expression over the locals of another action's message pattern
    /// `theirs`, to use the locals of this action's pattern. `named` is the other action's table of
    /// locals.
    fn translate_to_own_pattern(
        &mut self,
        theirs: &Pat,
        named: &[Local],
        value: &Expr,
    ) -> Option<Expr> {
        let mut value = value.clone();
        let mut complete = true;
        let Self { pattern, locals, known, .. } = self;
        visit::each_subexpr_mut(&mut value, &mut |part| {
            let ExprKind::Local(id) = part.kind else { return };
            let mut fresh = || {
                let local = LocalId(locals.len() as u32);
                locals.extend(named.get(id.index()).cloned());
                known.push((local, None));
                local
            };
            match corresponding_local(pattern, theirs, id, &mut fresh) {
                Some(local) => part.kind = ExprKind::Local(local),
                None => complete = false,
            }
        });
        complete.then_some(value)
    }

    /// Records the local of `let pat = value` if it holds a condition, or depends only on the
    /// message.
    fn record_definition(&mut self, pat: &Pat, value: &Expr) {
        if let (Pat::Local(id), Ty::Bool) = (pat, &value.ty) {
            self.questions.push((*id, value.clone()));
        }
        if let (Pat::Local(id), true) = (pat, self.depends_only_on_message(value)) {
            let value = self.with_locals_expanded(value);
            self.known.push((*id, Some(value)));
        }
    }

    /// Adds the key equalities in the conjunction `condition` to `found`, up to the first conjunct
    /// that may fail. Returns whether no conjunct may fail.
    fn collect_from_condition(&self, condition: &Expr, found: &mut Vec<Key>) -> bool {
        match &condition.kind {
            ExprKind::And(a, b) => {
                self.collect_from_condition(a, found) && self.collect_from_condition(b, found)
            }
            _ if let Some([a, b]) = split_negated_disjunction(condition) => {
                self.collect_from_condition(&a, found) && self.collect_from_condition(&b, found)
            }
            ExprKind::Binary(Binary::Equal, a, b) => {
                if condition.may_fault() {
                    return false;
                }
                self.collect_from_equality(a, b, found);
                true
            }
            ExprKind::Local(id) => {
                if let Some((_, question)) = self.questions.iter().find(|(known, _)| known == id) {
                    // The condition was evaluated when the local was defined, so it cannot fail
                    // here.
                    self.collect_from_condition(question, found);
                }
                true
            }
            _ => !condition.may_fault(),
        }
    }

    /// Adds the key equalities in `a = b` to `found`, splitting an equality of tuples into its
    /// components.
    fn collect_from_equality(&self, a: &Expr, b: &Expr, found: &mut Vec<Key>) {
        match (&a.kind, &b.kind) {
            (ExprKind::Tuple(these), ExprKind::Tuple(those)) => {
                for (a, b) in these.iter().zip(those) {
                    self.collect_from_equality(a, b, found);
                }
            }
            _ => found.extend(self.as_key_equality(a, b).or_else(|| self.as_key_equality(b, a))),
        }
    }

    /// Returns `a = b` as a key equality, if `a` is a machine argument and `b` depends only on the
    /// message.
    fn as_key_equality(&self, a: &Expr, b: &Expr) -> Option<Key> {
        let ExprKind::When(arg) = a.kind else { return None };
        // Keys are looked up by structure. Equality is structural except for bags.
        let comparable = arg.index() < self.args && !may_contain_bag(&a.ty);
        (comparable && self.depends_only_on_message(b)).then(|| (arg, self.with_locals_expanded(b)))
    }

    /// Returns whether `expr` depends only on the message and the system's parameters, and cannot
    /// fail.
    fn depends_only_on_message(&self, expr: &Expr) -> bool {
        !expr.may_fault()
            && !visit::any_subexpr(expr, &|kind| match kind {
                ExprKind::Local(id) => !self.known.iter().any(|(known, _)| known == id),
                ExprKind::SelfLoc
                | ExprKind::When(_)
                | ExprKind::After(_)
                | ExprKind::First
                | ExprKind::Childless(_)
                | ExprKind::Lambda(..)
                | ExprKind::Let(..)
                | ExprKind::Case(..)
                | ExprKind::Each(..)
                | ExprKind::Fold(_) => true,
                _ => false,
            })
    }

    /// Returns `expr` with each defined local replaced by its value, so that it reads only the
    /// locals of the message pattern.
    fn with_locals_expanded(&self, expr: &Expr) -> Expr {
        let mut expr = expr.clone();
        visit::each_subexpr_mut(&mut expr, &mut |part| {
            if let ExprKind::Local(id) = part.kind
                && let Some((_, Some(value))) = self.known.iter().find(|(known, _)| *known == id)
            {
                *part = value.clone();
            }
        });
        expr
    }
}

/// If `condition` is the negation of `a or b`, returns the negations of `a` and of `b`.
fn split_negated_disjunction(condition: &Expr) -> Option<[Expr; 2]> {
    let ExprKind::Unary(Unary::Not, inner) = &condition.kind else { return None };
    let ExprKind::Or(a, b) = &inner.kind else { return None };
    Some([negated_condition(a), negated_condition(b)])
}

/// Returns the equalities that are in both `keys` and `others`.
fn common_keys(keys: Vec<Key>, others: &[Key]) -> Vec<Key> {
    let same = |key: &Key| others.iter().any(|o| o.0 == key.0 && o.1.is_same(&key.1));
    keys.into_iter().filter(same).collect()
}

/// Returns the local that the pattern `own` binds to the component that `theirs` binds to `id`.
/// Both patterns match the same type. If `own` ignores that component, it is extended with a
/// `fresh` local.
fn corresponding_local(
    own: &mut Pat,
    theirs: &Pat,
    id: LocalId,
    fresh: &mut dyn FnMut() -> LocalId,
) -> Option<LocalId> {
    match (&mut *own, theirs) {
        (Pat::Local(own), Pat::Local(theirs)) => (*theirs == id).then_some(*own),
        (Pat::Wild, Pat::Local(theirs)) if *theirs == id => {
            let named = fresh();
            *own = Pat::Local(named);
            Some(named)
        }
        (Pat::Wild, Pat::Tuple(parts)) => {
            let mut found = false;
            visit::each_bound_local(theirs, &mut |bound| found |= bound == id);
            if !found {
                return None;
            }
            *own = Pat::Tuple(vec![Pat::Wild; parts.len()]);
            corresponding_local(own, theirs, id, fresh)
        }
        (Pat::Tuple(own), Pat::Tuple(theirs)) => {
            let mut pairs = own.iter_mut().zip(theirs);
            pairs.find_map(|(own, theirs)| corresponding_local(own, theirs, id, fresh))
        }
        _ => None,
    }
}

/// Returns whether `ty` may contain a bag, in which case equal values can differ in structure.
fn may_contain_bag(ty: &Ty) -> bool {
    matches!(ty, Ty::Bag(_) | Ty::Named(_) | Ty::Msg) || ty.parts().into_iter().any(may_contain_bag)
}
