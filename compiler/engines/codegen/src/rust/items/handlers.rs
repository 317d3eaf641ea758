//! Splits an action into handlers: one method for each process of the specification. The method for
//! a message calls these handlers in turn.
//!
//! A handler is a run of adjacent statements with the same [owner](processes::owning_class). Its
//! arguments are the locals that it reads from outside. Statements are never reordered.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::place::Place;
use evc_ir::{Action, Definition, Expr, ExprKind, InPlace, LocalId, Pat, Stmt, StmtKind, Ty};
use evc_ir::{locals, processes, visit};
use proc_macro2::{Ident, TokenStream};
use quote::quote;
use syn::ext::IdentExt;

use super::step::Needs;
use crate::rust::expressions::scope::Scope;
use crate::rust::machine_context::MachineContext;
use crate::rust::names::Set;
use crate::rust::order::Next;
use crate::rust::types;
use crate::rust::updates::parts::Parts;

/// The generated methods of a machine, grouped by the class or process to which they belong.
pub struct Methods<'a> {
    pub by_owner: BTreeMap<Option<&'a Definition>, Vec<TokenStream>>,
    pub taken: Set,
}

impl<'a> Methods<'a> {
    /// Creates an empty collection, in which the names of the machine's actions and accessors are
    /// reserved.
    pub fn new(machine: MachineContext<'a>) -> Self {
        Self { by_owner: BTreeMap::new(), taken: machine.taken_method_names() }
    }

    /// Adds the definition of a method.
    pub fn add(&mut self, owner: Option<&'a Definition>, method: TokenStream) {
        self.by_owner.entry(owner).or_default().push(method);
    }
}

impl<'a> MachineContext<'a> {
    /// Moves the code of each process in `action` into its own method, and makes `scope` call these
    /// methods. If the whole action belongs to one process, adds nothing and returns that process.
    pub fn add_handlers(
        self,
        scope: &mut Scope<'a>,
        action: &'a Action,
        methods: &mut Methods<'a>,
    ) -> Option<&'a Definition> {
        if !self.is_root() || !processes::has_several_processes(self.context.system) {
            return None;
        }
        let runs = self.split_into_runs(action, &action.body);
        if let [(owner, run)] = runs[..]
            && std::ptr::eq(run, &action.body[..])
        {
            return Some(owner);
        }
        let message = self.method_name(action.trigger).unraw();
        for &(owner, run) in &runs {
            let Some(borrowed) = borrowed_arguments(scope, action, run) else { continue };
            // Another process may need the old state after this one has sent its messages.
            let is_divided = runs.iter().filter(|(other, _)| *other == owner).count() > 1;
            let verb = if is_divided && changes_state(run) { "update" } else { "" };
            let name =
                methods.taken.claim_snake_case(&format!("{verb}_{}_on_{message}", owner.name));
            let inner = scope.of_extracted_method(action, borrowed);
            let (method, call) = self.extract_method(scope, &inner, action, run, &name);
            methods.add(Some(owner), method);
            scope.replace_with_call(run, call);
        }
        None
    }

    /// Splits `block`, and the blocks of its placement conditions, into runs of adjacent statements
    /// with the same owner. Returns each run with its owner.
    fn split_into_runs(
        self,
        action: &Action,
        block: &'a [Stmt],
    ) -> Vec<(&'a Definition, &'a [Stmt])> {
        let order = self.execution_order(block, action.trigger);
        let ahead = order.iter().position(|next| matches!(next, Next::Ahead(_)));
        let owners = self.statement_owners(block, ahead);
        let mut runs = Vec::new();
        let mut start = 0;
        for ((stmt, owner), end) in block.iter().zip(&owners).zip(1..) {
            if owners.get(end) != Some(owner) || ahead == Some(end) {
                runs.extend(owner.zip(block.get(start..end)));
                start = end;
            }
            if processes::is_placement(stmt) {
                runs.extend(
                    visit::blocks(stmt).into_iter().flat_map(|it| self.split_into_runs(action, it)),
                );
            }
        }
        runs
    }

    /// Returns the process or class that owns each statement of `block`, if any. `ahead` is the
    /// index at which a group is stepped early.
    fn statement_owners(self, block: &[Stmt], ahead: Option<usize>) -> Vec<Option<&'a Definition>> {
        let mut owners = Vec::new();
        for stmt in block {
            let is_apart =
                processes::is_common_to_all_messages(stmt) || processes::is_placement(stmt);
            let previous = if is_apart { None } else { owners.last().copied().flatten() };
            owners.push(processes::owning_class(self.context.system, stmt).or(previous));
        }
        // A definition belongs to the run after it, if nothing else reads it.
        let mut next = None;
        let mut later: &[Stmt] = &[];
        for (at, (stmt, owner)) in block.iter().zip(&mut owners).enumerate().rev() {
            if let StmtKind::Let(pat, _) | StmtKind::InPlace(InPlace::Declare(pat)) = &stmt.kind {
                *owner = next;
                visit::each_bound_local(pat, &mut |id| {
                    if owner.is_some() && visit::reads_local(later, id) {
                        *owner = None;
                    }
                });
            }
            if *owner != next {
                (_, later) = block.split_at(at + 1);
            }
            next = if ahead == Some(at) { None } else { *owner };
        }
        owners
    }

    /// Extracts the statements `run` into a method called `name`. Returns the method, which is
    /// generated in `scope`, and the statement that calls it from `caller`.
    pub fn extract_method(
        self,
        caller: &Scope<'a>,
        scope: &Scope<'a>,
        action: &Action,
        run: &[Stmt],
        name: &Ident,
    ) -> (TokenStream, TokenStream) {
        let mut faults = false;
        visit::each_stmt(run, &mut |stmt| {
            // Stepping a group returns a `Result` even if its machines cannot fail.
            faults |= matches!(stmt.kind, StmtKind::Step { .. })
                || self.faults_by_itself(stmt, action.trigger)
                || visit::exprs(stmt).into_iter().any(|expr| scope.may_fault(expr));
        });
        let body = self.emit_method_body(scope, &Parts::new(action), run, faults);
        let needs = Needs::of_block(self, run);
        let msg = self.context.emit_msg_type();
        let mut arguments =
            Vec::from_iter(needs.message.then(|| (quote!(msg: &#msg), quote!(msg))));
        arguments.extend(needs.authentic.then(|| (quote!(authentic: bool), quote!(authentic))));
        for id in free_locals(run)
            .into_iter()
            .filter(|id| scope.is_local_read(*id) && !scope.is_place_alias(&Pat::Local(*id)))
        {
            caller.record_read(id, true);
            let [inner, outer] = [scope, caller].map(|scope| scope.local_name(id));
            let ty = scope.emit_type(&action[id].ty);
            let reference = scope.borrows.is_reference(id).then(|| quote!(&));
            let lend = if caller.borrows.is_reference(id) { None } else { reference.as_ref() };
            arguments.push((quote!(#inner: #reference #ty), quote!(#lend #outer)));
        }
        let (out, ty) = self.output_parameter();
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

/// Returns whether `run` contains an assignment to a state variable or an in-place statement.
fn changes_state(run: &[Stmt]) -> bool {
    let mut found = false;
    visit::each_stmt(run, &mut |it| {
        found |= matches!(it.kind, StmtKind::Set(..) | StmtKind::InPlace(_))
    });
    found
}

/// Returns the locals that the statements `run` read but do not bind.
pub fn free_locals(run: &[Stmt]) -> BTreeSet<LocalId> {
    let mut free = BTreeSet::new();
    visit::each_expr(run, &mut |part| {
        if let ExprKind::Local(id) = part.kind {
            free.insert(id);
        }
    });
    locals::bound_in_block(run, &mut |id| _ = free.remove(&id));
    free
}

/// Returns whether extracting `run` would separate the declaration of some local from its
/// initialisation or from a read.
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

/// Returns the locals that a method for `run` would take by reference. Returns `None` if `run`
/// should not be extracted, because the method would need an extra copy, or an argument that has no
/// declared type.
fn borrowed_arguments(
    scope: &Scope<'_>,
    action: &Action,
    run: &[Stmt],
) -> Option<BTreeSet<LocalId>> {
    let free = free_locals(run);
    if separates_declaration(action, run, &free) {
        return None;
    }
    let mut inside = Vec::new();
    visit::each_expr(run, &mut |part| inside.push(part));
    let is_awkward = |part: &&Expr| match part.kind {
        ExprKind::When(var) => scope.old.contains_key(&var),
        ExprKind::Local(id) if free.contains(&id) => {
            scope.is_option(part)
                || scope.moves.is_captured(id)
                || matches!(part.ty, Ty::Function(..))
        }
        _ => false,
    };
    let mut all = Vec::new();
    visit::each_expr(&action.body, &mut |part| all.push(part));
    if inside.iter().any(is_awkward) {
        return None;
    }
    let first = inside.first()?;
    let (before, rest) = all.split_at(all.iter().position(|it| std::ptr::eq(*it, *first))?);
    let (_, after) = rest.split_at(inside.len());
    let mut locks = before.iter().filter_map(|value| scope.borrows.local_borrowing_machine(value));
    if locks.any(|id| rest.iter().any(|part| part.kind == ExprKind::Local(id))) {
        return None;
    }
    let mut borrowed = BTreeSet::new();
    for &id in free
        .iter()
        .filter(|id| !types::is_copy(&action[**id].ty) && !scope.is_place_alias(&Pat::Local(**id)))
    {
        let reads =
            |part: &&Expr| Place::from_expr(part).and_then(|place| place.root_local()) == Some(id);
        let moves =
            |part: &&Expr| reads(part) && !types::is_copy(&part.ty) && scope.is_last_read(part);
        let is_taken = inside.iter().any(moves);
        if before.iter().any(moves) || is_taken && after.iter().any(reads) {
            return None;
        }
        borrowed.extend((!is_taken).then_some(id));
    }
    Some(borrowed)
}
