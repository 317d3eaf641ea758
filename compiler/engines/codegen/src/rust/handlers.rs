//! Handlers: the methods of the processes of a text, which the method of a message calls in turn.
//!
//! A handler is a run of neighbouring statements with the same [owner](processes::owner). Its
//! arguments are the locals that it reads from outside. No statement changes its place.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::place::Place;
use evc_ir::{Action, Definition, Expr, ExprKind, InPlace, LocalId, Pat, Stmt, StmtKind, Ty};
use evc_ir::{locals, processes, visit};
use proc_macro2::{Ident, TokenStream};
use quote::quote;
use syn::ext::IdentExt;

use super::machine_context::MachineContext;
use super::names::Set;
use super::order::Next;
use super::parts::Parts;
use super::scope::Scope;
use super::step::Needs;
use super::types;

/// The methods of a machine, by the classes to which they belong.
pub struct Methods<'a> {
    pub by_owner: BTreeMap<Option<&'a Definition>, Vec<TokenStream>>,
    pub taken: Set,
}

impl<'a> Methods<'a> {
    /// No methods yet.
    pub fn new(machine: MachineContext<'a>) -> Self {
        Self { by_owner: BTreeMap::new(), taken: machine.method_names() }
    }

    /// Adds the definition of a method.
    pub fn add(&mut self, owner: Option<&'a Definition>, method: TokenStream) {
        self.by_owner.entry(owner).or_default().push(method);
    }
}

impl<'a> MachineContext<'a> {
    /// Adds the handlers of an action to the methods, and makes its scope call them. An action with
    /// only one owner needs none; that owner is the result.
    pub fn add_handlers(
        self,
        scope: &mut Scope<'a>,
        action: &'a Action,
        methods: &mut Methods<'a>,
    ) -> Option<&'a Definition> {
        if !self.is_root() || !processes::are_several(self.context.system) {
            return None;
        }
        let runs = self.runs(action, &action.body);
        if let [(owner, run)] = runs[..]
            && std::ptr::eq(run, &action.body[..])
        {
            return Some(owner);
        }
        let message = self.method(action.trigger).unraw();
        for &(owner, run) in &runs {
            let Some(borrowed) = borrowed(scope, action, run) else { continue };
            // Another process may need the old state after this one has sent its messages.
            let is_divided = runs.iter().filter(|(other, _)| *other == owner).count() > 1;
            let verb = if is_divided && changes_state(run) { "update" } else { "" };
            let name = methods.taken.snake(&format!("{verb}_{}_on_{message}", owner.name));
            let inner = scope.of_run(action, borrowed);
            let (method, call) = self.outlined(scope, &inner, action, run, &name);
            methods.add(Some(owner), method);
            scope.replace(run, call);
        }
        None
    }

    /// The runs of a block and of its placements, with their owners.
    fn runs(self, action: &Action, block: &'a [Stmt]) -> Vec<(&'a Definition, &'a [Stmt])> {
        let order = self.in_order(block, action.trigger);
        let ahead = order.iter().position(|next| matches!(next, Next::Ahead(_)));
        let owners = self.owners(block, ahead);
        let mut runs = Vec::new();
        let mut start = 0;
        for ((stmt, owner), end) in block.iter().zip(&owners).zip(1..) {
            if owners.get(end) != Some(owner) || ahead == Some(end) {
                runs.extend(owner.zip(block.get(start..end)));
                start = end;
            }
            if processes::is_placement(stmt) {
                runs.extend(visit::blocks(stmt).into_iter().flat_map(|it| self.runs(action, it)));
            }
        }
        runs
    }

    /// The owner of each statement of a block, in which a group may be stepped `ahead`.
    fn owners(self, block: &[Stmt], ahead: Option<usize>) -> Vec<Option<&'a Definition>> {
        let mut owners = Vec::new();
        for stmt in block {
            let is_apart = processes::is_common(stmt) || processes::is_placement(stmt);
            let previous = owners.last().copied().flatten().filter(|_| !is_apart);
            owners.push(processes::owner(self.context.system, stmt).or(previous));
        }
        // A definition belongs to the run after it, if nothing else reads it.
        let mut next = None;
        let mut later: &[Stmt] = &[];
        for (at, (stmt, owner)) in block.iter().zip(&mut owners).enumerate().rev() {
            if let StmtKind::Let(pat, _) | StmtKind::InPlace(InPlace::Declare(pat)) = &stmt.kind {
                *owner = next;
                visit::bound(pat, &mut |id| *owner = owner.filter(|_| !visit::reads(later, id)));
            }
            if *owner != next {
                (_, later) = block.split_at(at + 1);
            }
            next = owner.filter(|_| ahead != Some(at));
        }
        owners
    }

    /// The method for a run of statements in a scope of its own, and its call.
    pub fn outlined(
        self,
        caller: &Scope<'a>,
        scope: &Scope<'a>,
        action: &Action,
        run: &[Stmt],
        name: &Ident,
    ) -> (TokenStream, TokenStream) {
        let mut faults = false;
        visit::each_stmt(run, &mut |stmt| {
            // A step has a `Result` even if its machines cannot fault.
            faults |= matches!(stmt.kind, StmtKind::Step { .. })
                || self.faults_by_itself(stmt, action.trigger)
                || visit::exprs(stmt).into_iter().any(|expr| scope.may_fault(expr));
        });
        let body = self.body(scope, &Parts::new(action), run, faults);
        let needs = Needs::of_block(self, run);
        let msg = self.context.msg();
        let mut arguments =
            Vec::from_iter(needs.message.then(|| (quote!(msg: &#msg), quote!(msg))));
        arguments.extend(needs.authentic.then(|| (quote!(authentic: bool), quote!(authentic))));
        for id in free(run)
            .into_iter()
            .filter(|id| scope.reads(*id) && !scope.names_part(&Pat::Local(*id)))
        {
            caller.note(id, true);
            let [inner, outer] = [scope, caller].map(|scope| scope.local(id));
            let ty = scope.ty(&action[id].ty);
            let reference = scope.borrows.is_reference(id).then(|| quote!(&));
            let lend = reference.as_ref().filter(|_| !caller.borrows.is_reference(id));
            arguments.push((quote!(#inner: #reference #ty), quote!(#lend #outer)));
        }
        let (out, ty) = self.out();
        arguments.extend(needs.out.then(|| (quote!(#out: &mut #ty), quote!(#out))));
        let (params, values): (Vec<_>, Vec<_>) = arguments.into_iter().unzip();
        let head = quote!(fn #name(&mut self, #(#params),*));
        let call = quote!(self.#name(#(#values),*));
        if faults {
            return (quote!(#head -> Result<(), Fault> { #body Ok(()) }), quote!(#call?;));
        }
        (quote!(#head { #body }), quote!(#call;))
    }
}

fn changes_state(run: &[Stmt]) -> bool {
    let mut found = false;
    visit::each_stmt(run, &mut |it| {
        found |= matches!(it.kind, StmtKind::Set(..) | StmtKind::InPlace(_))
    });
    found
}

/// The locals that some statements read and do not bind.
pub fn free(run: &[Stmt]) -> BTreeSet<LocalId> {
    let mut free = BTreeSet::new();
    visit::each_expr(run, &mut |part| {
        if let ExprKind::Local(id) = part.kind {
            free.insert(id);
        }
    });
    locals::bound_in_block(run, &mut |id| _ = free.remove(&id));
    free
}

/// Whether a run has only a part of the code that declares, initialises and reads some local.
fn separates_declaration(action: &Action, run: &[Stmt], free: &BTreeSet<LocalId>) -> bool {
    let mentions = |block: &[Stmt], local: LocalId| {
        let mut count = 0;
        visit::each_expr(block, &mut |part| {
            count += usize::from(part.kind == ExprKind::Local(local))
        });
        count
    };
    let mut is_separated = false;
    visit::each_stmt(run, &mut |stmt| {
        let StmtKind::InPlace(change) = &stmt.kind else { return };
        is_separated |= change.initialised_local().is_some_and(|local| free.contains(&local));
        if let InPlace::Declare(Pat::Local(local)) = change {
            is_separated |= mentions(run, *local) < mentions(&action.body, *local);
        }
    });
    is_separated
}

/// The arguments that the method for a run borrows; `None` if that method would need a further
/// copy, or a value that has no declared type.
fn borrowed(scope: &Scope<'_>, action: &Action, run: &[Stmt]) -> Option<BTreeSet<LocalId>> {
    let free = free(run);
    if separates_declaration(action, run, &free) {
        return None;
    }
    let mut inside = Vec::new();
    visit::each_expr(run, &mut |part| inside.push(part));
    let is_awkward = |part: &&Expr| match part.kind {
        ExprKind::When(var) => scope.old.contains_key(&var),
        ExprKind::Local(id) if free.contains(&id) => {
            scope.is_option(part) || scope.moves.is_held(id) || matches!(part.ty, Ty::Function(..))
        }
        _ => false,
    };
    let mut all = Vec::new();
    visit::each_expr(&action.body, &mut |part| all.push(part));
    let first = inside.first().filter(|_| !inside.iter().any(is_awkward))?;
    let (before, rest) = all.split_at(all.iter().position(|it| std::ptr::eq(*it, *first))?);
    let (_, after) = rest.split_at(inside.len());
    let mut locks = before.iter().filter_map(|value| scope.borrows.lock(value));
    if locks.any(|id| rest.iter().any(|part| part.kind == ExprKind::Local(id))) {
        return None;
    }
    let mut borrowed = BTreeSet::new();
    for &id in free
        .iter()
        .filter(|id| !types::is_copy(&action[**id].ty) && !scope.names_part(&Pat::Local(**id)))
    {
        let reads = |part: &&Expr| Place::of(part).and_then(|place| place.local()) == Some(id);
        let moves = |part: &&Expr| reads(part) && !types::is_copy(&part.ty) && scope.is_last(part);
        let is_taken = inside.iter().any(moves);
        if before.iter().any(moves) || is_taken && after.iter().any(reads) {
            return None;
        }
        borrowed.extend((!is_taken).then_some(id));
    }
    Some(borrowed)
}
