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
//! or to a local that it has compared with one of them.
//!
//! *After this* the key of a spawned machine's action contains each equality on which all the
//! action's other effects depend, if nothing before the equality can fault. Each equality compares
//! an argument with an expression over the message.

use super::conditions::negated;
use crate::expr::{Binary, Expr, ExprKind, Pat, Unary};
use crate::system::{
    Action, GroupId, Local, LocalId, Machine, MachineId, Stmt, StmtKind, System, Trigger, VarId,
};
use crate::ty::Ty;
use crate::visit;

/// An argument, and the expression that it has to equal.
type Key = (VarId, Expr);

/// The greatest number of equalities in a key: Rust hashes no longer tuple. Fewer equalities only
/// select more machines.
const KEY_MAX: usize = 12;

/// Finds the keys of all actions of machines that have arguments.
pub fn run(system: &mut System) {
    let actions = system.machines.iter_mut().flat_map(|machine| &mut machine.actions);
    actions.for_each(|action| action.key.clear());
    // A key may depend on the keys of spawned machines, which may be found later.
    while find(system) {}
}

/// Computes missing keys of all actions. Returns whether it found any.
fn find(system: &mut System) -> bool {
    let mut found = Vec::new();
    for (index, machine) in system.machines.iter().enumerate() {
        for (number, action) in machine.actions.iter().enumerate() {
            if action.key.is_empty()
                && let Some(keyed) = keyed(system, machine, action)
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

/// An action with its key, if it has one.
fn keyed(system: &System, machine: &Machine, action: &Action) -> Option<Action> {
    let args = machine.arguments();
    // A guard that faults does so for every machine, whatever its arguments.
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
    visit::bound(&action.pattern, &mut |id| scope.known.push((id, None)));
    let mut key = scope.block(&action.body)?;
    key.sort_by_key(|(arg, _)| *arg);
    key.dedup_by_key(|(arg, _)| *arg);
    key.truncate(KEY_MAX);
    let Scope { pattern, locals, .. } = scope;
    Some(Action { pattern, locals, key, ..action.clone() })
}

/// The argument of a machine that it passes as the argument `arg` to all machines of a kind in a
/// group.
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
                argument(parent, value).or_else(|| argument_equal_to(parent, value, action, stmt))
            });
            same &= passed.is_some() && (given.is_none() || given == passed);
            given = passed;
        });
    }
    given.filter(|_| same)
}

/// The argument of a machine that an expression names.
fn argument(machine: &Machine, expr: &Expr) -> Option<VarId> {
    match expr.kind {
        ExprKind::When(var) if var.index() < machine.arguments() => Some(var),
        _ => None,
    }
}

/// The argument of a machine that equals a local, by a condition around a statement.
fn argument_equal_to(
    machine: &Machine,
    local: &Expr,
    action: &Action,
    stmt: &Stmt,
) -> Option<VarId> {
    if !matches!(local.kind, ExprKind::Local(_)) || has_bag(&local.ty) {
        return None;
    }
    let mut found = None;
    visit::each_stmt(&action.body, &mut |outer| {
        let StmtKind::If(condition, yes, _) = &outer.kind else { return };
        let Some(argument) = equated(machine, condition, local) else { return };
        visit::each_stmt(yes, &mut |inner| {
            if std::ptr::eq(inner, stmt) {
                found = Some(argument);
            }
        });
    });
    found
}

/// The argument of a machine that a conjunction equates with a local.
fn equated(machine: &Machine, condition: &Expr, local: &Expr) -> Option<VarId> {
    match &condition.kind {
        ExprKind::And(a, b) => equated(machine, a, local).or_else(|| equated(machine, b, local)),
        _ if let Some(parts) = neither(condition) => {
            parts.iter().find_map(|part| equated(machine, part, local))
        }
        ExprKind::Binary(Binary::Equal, a, b) if a.is_same(local) => argument(machine, b),
        ExprKind::Binary(Binary::Equal, a, b) if b.is_same(local) => argument(machine, a),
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
    /// The locals that hold a condition.
    questions: Vec<(LocalId, Expr)>,
}

impl Scope<'_> {
    /// The equalities on which all effects of a block depend; `None` if an effect is unconditional
    /// or something may fault.
    fn block(&mut self, block: &[Stmt]) -> Option<Vec<Key>> {
        let mut common: Option<Vec<Key>> = None;
        for stmt in block {
            let keys = match &stmt.kind {
                StmtKind::Let(pat, value) if !value.may_fault() => {
                    self.define(pat, value);
                    continue;
                }
                StmtKind::If(condition, _, no) if condition.needs_first() && no.is_empty() => {
                    continue;
                }
                StmtKind::Step { group, message: None, into: None } => match self.group(*group)? {
                    None => continue,
                    Some(keys) => keys,
                },
                StmtKind::If(condition, yes, no) if no.is_empty() => {
                    let mut keys = Vec::new();
                    if !self.condition(condition, &mut keys) {
                        // An expression that may fault does so only if the equalities before it
                        // hold.
                        if keys.is_empty() {
                            return None;
                        }
                        keys
                    } else {
                        keys.extend(self.inner(yes, !keys.is_empty())?);
                        keys
                    }
                }
                _ => return None,
            };
            common = Some(match common {
                None => keys,
                Some(known) => shared(known, &keys),
            });
        }
        common.filter(|key| !key.is_empty())
    }

    /// The equalities on which the effects of a nested block depend. If `guarded`, the conditions
    /// around it suffice.
    fn inner(&mut self, block: &[Stmt], guarded: bool) -> Option<Vec<Key>> {
        let known = self.known.len();
        let inner = self.block(block);
        self.known.truncate(known);
        match inner {
            None if guarded => Some(Vec::new()),
            inner => inner,
        }
    }

    /// The equalities on which all effects of a group's machines depend. The outer `None` means
    /// that they may have an effect for any message, the inner one that they have none.
    fn group(&mut self, id: GroupId) -> Option<Option<Vec<Key>>> {
        let mut common: Option<Vec<Key>> = None;
        let Self { system, machine, trigger, .. } = *self;
        let reactions = machine[id].machines.iter().flat_map(|kind| {
            system[*kind].reactions(machine, trigger).into_iter().map(move |action| (kind, action))
        });
        for (kind, action) in reactions.filter(|(_, action)| !action.only_begins()) {
            if trigger == Trigger::Other && action.trigger != trigger {
                // Its key is about a message that this action cannot read.
                return None;
            }
            let keys = action.key.iter().filter_map(|(arg, value)| {
                let given = inherited_argument(machine, id, *kind, *arg)?;
                Some((given, self.translated(&action.pattern, &action.locals, value)?))
            });
            let keys: Vec<Key> = keys.collect();
            common = Some(match common {
                None => keys,
                Some(known) => shared(known, &keys),
            });
        }
        match common {
            Some(keys) if keys.is_empty() => None,
            common => Some(common),
        }
    }

    /// Rewrites an expression over the message so that it uses the locals of this action's pattern
    /// instead of those of another action's pattern.
    fn translated(&mut self, theirs: &Pat, named: &[Local], value: &Expr) -> Option<Expr> {
        let mut value = value.clone();
        let mut complete = true;
        let Self { pattern, locals, known, .. } = self;
        visit::each_mut(&mut value, &mut |part| {
            let ExprKind::Local(id) = part.kind else { return };
            let mut fresh = || {
                let local = LocalId(locals.len() as u32);
                locals.extend(named.get(id.index()).cloned());
                known.push((local, None));
                local
            };
            match same_part(pattern, theirs, id, &mut fresh) {
                Some(local) => part.kind = ExprKind::Local(local),
                None => complete = false,
            }
        });
        complete.then_some(value)
    }

    fn define(&mut self, pat: &Pat, value: &Expr) {
        if let (Pat::Local(id), Ty::Bool) = (pat, &value.ty) {
            self.questions.push((*id, value.clone()));
        }
        if let (Pat::Local(id), true) = (pat, self.is_of_message(value)) {
            let value = self.resolved(value);
            self.known.push((*id, Some(value)));
        }
    }

    /// Collects the equalities in a conjunction. Returns whether nothing in it may fault.
    fn condition(&self, condition: &Expr, found: &mut Vec<Key>) -> bool {
        match &condition.kind {
            ExprKind::And(a, b) => self.condition(a, found) && self.condition(b, found),
            _ if let Some([a, b]) = neither(condition) => {
                self.condition(&a, found) && self.condition(&b, found)
            }
            ExprKind::Binary(Binary::Equal, a, b) => {
                if condition.may_fault() {
                    return false;
                }
                self.equalities(a, b, found);
                true
            }
            ExprKind::Local(id) => {
                if let Some((_, question)) = self.questions.iter().find(|(known, _)| known == id) {
                    // It has been evaluated before.
                    self.condition(question, found);
                }
                true
            }
            _ => !condition.may_fault(),
        }
    }

    /// Splits an equality of tuples into equalities of their components.
    fn equalities(&self, a: &Expr, b: &Expr, found: &mut Vec<Key>) {
        match (&a.kind, &b.kind) {
            (ExprKind::Tuple(these), ExprKind::Tuple(those)) => {
                these.iter().zip(those).for_each(|(a, b)| self.equalities(a, b, found));
            }
            _ => found.extend(self.equality(a, b).or_else(|| self.equality(b, a))),
        }
    }

    fn equality(&self, a: &Expr, b: &Expr) -> Option<Key> {
        let ExprKind::When(arg) = a.kind else { return None };
        // Keys are looked up by structure. Equality is structural except for bags.
        let comparable = arg.index() < self.args && !has_bag(&a.ty);
        (comparable && self.is_of_message(b)).then(|| (arg, self.resolved(b)))
    }

    /// Whether an expression depends only on the message and parameters.
    fn is_of_message(&self, expr: &Expr) -> bool {
        !expr.may_fault()
            && !visit::any(expr, &|kind| match kind {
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

    /// An expression with its locals replaced, so that it contains only parts of the message.
    fn resolved(&self, expr: &Expr) -> Expr {
        let mut expr = expr.clone();
        visit::each_mut(&mut expr, &mut |part| {
            if let ExprKind::Local(id) = part.kind
                && let Some((_, Some(value))) = self.known.iter().find(|(known, _)| *known == id)
            {
                *part = value.clone();
            }
        });
        expr
    }
}

/// The two conjuncts of a negated disjunction.
fn neither(condition: &Expr) -> Option<[Expr; 2]> {
    let ExprKind::Unary(Unary::Not, inner) = &condition.kind else { return None };
    let ExprKind::Or(a, b) = &inner.kind else { return None };
    Some([negated(a), negated(b)])
}

/// The keys that are in both lists.
fn shared(keys: Vec<Key>, others: &[Key]) -> Vec<Key> {
    let same = |key: &Key| others.iter().any(|o| o.0 == key.0 && o.1.is_same(&key.1));
    keys.into_iter().filter(same).collect()
}

/// The local in `own` for the component that `id` names in `theirs`, a pattern for the same type.
/// Adds a new local if there is none.
fn same_part(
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
            visit::bound(theirs, &mut |bound| found |= bound == id);
            if !found {
                return None;
            }
            *own = Pat::Tuple(vec![Pat::Wild; parts.len()]);
            same_part(own, theirs, id, fresh)
        }
        (Pat::Tuple(own), Pat::Tuple(theirs)) => {
            let mut pairs = own.iter_mut().zip(theirs);
            pairs.find_map(|(own, theirs)| same_part(own, theirs, id, fresh))
        }
        _ => None,
    }
}

/// Whether equal values of a type can have different structures.
fn has_bag(ty: &Ty) -> bool {
    matches!(ty, Ty::Bag(_) | Ty::Named(_) | Ty::Msg) || ty.parts().into_iter().any(has_bag)
}
