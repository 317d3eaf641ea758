//! Extracts a conditional that several actions of a machine contain into one shared method.
//!
//! A class that observes every event, such as one that acts at the first event, is a part of each
//! action. The IR stays as it was validated: [equal](super::alike) statements are printed once.

use std::collections::BTreeSet;
use std::slice;

use evc_ir::{Action, ExprKind, Stmt, StmtKind, visit};
use proc_macro2::TokenStream;

use super::alike::Behaviour;
use super::handlers::{Methods, free_locals};
use crate::rust::expressions::scope::Scope;
use crate::rust::machine_context::MachineContext;

/// A conditional is extracted into a method only if it occurs at least this many times.
const OCCURRENCES_MIN: usize = 3;

/// The minimum number of expressions in an extracted method. Replacing less code by a call would
/// save nothing.
const EXPRS_MIN: usize = 3;

/// The conditionals of a machine that could be extracted into shared methods, because they read no
/// local of their action.
pub struct Shared<'a> {
    machine: MachineContext<'a>,
    conditionals: Vec<Conditional>,
}

/// A conditional that could be shared, with the number of its occurrences.
struct Conditional {
    behaviour: Behaviour,
    occurrences: usize,
    /// The statement that calls the shared method, once that method has been generated.
    call: Option<TokenStream>,
}

impl<'a> Shared<'a> {
    /// Counts how often each conditional that could be shared occurs in `actions`.
    pub fn new(machine: MachineContext<'a>, actions: &[&Action]) -> Self {
        let mut shared = Self { machine, conditionals: Vec::new() };
        for action in actions {
            shared.count_conditionals(action, &action.body);
        }
        shared
    }

    /// Counts the conditionals in `block`, including those nested in other conditionals.
    fn count_conditionals(&mut self, action: &Action, block: &[Stmt]) {
        for stmt in block.iter().filter(|stmt| matches!(stmt.kind, StmtKind::If(..))) {
            if let Some(conditional) = self.find_or_add_entry(action, stmt) {
                conditional.occurrences += 1;
                // The conditionals nested in a repeated one will be printed only once, so do not
                // count them again.
                if conditional.occurrences > 1 {
                    continue;
                }
            }
            for inner in visit::blocks(stmt) {
                self.count_conditionals(action, inner);
            }
        }
    }

    /// Returns the entry for the conditional `stmt`, and creates it if necessary. Returns `None` if
    /// `stmt` is too small for a method, or reads outer locals.
    fn find_or_add_entry(&mut self, action: &Action, stmt: &Stmt) -> Option<&mut Conditional> {
        let run = slice::from_ref(stmt);
        let mut exprs = 0;
        visit::each_expr(run, &mut |_| exprs += 1);
        if exprs < EXPRS_MIN || !free_locals(run).is_empty() {
            return None;
        }
        let behaviour = self.machine.behaviour_of_block(action, run);
        match self.conditionals.iter().position(|known| known.behaviour == behaviour) {
            Some(known) => self.conditionals.get_mut(known),
            None => Some(self.conditionals.push_mut(Conditional {
                behaviour,
                occurrences: 0,
                call: None,
            })),
        }
    }

    /// Makes `scope` call methods for the shared conditionals of `block`, and adds the new methods
    /// to `methods`. Loops and matches stay as they are, because they may borrow a part of the
    /// machine.
    pub fn extract_conditionals(
        &mut self,
        scope: &mut Scope<'a>,
        action: &Action,
        block: &[Stmt],
        methods: &mut Methods<'a>,
    ) {
        let mut borrowers = Vec::new();
        for (at, stmt) in block.iter().enumerate() {
            let (_, rest) = block.split_at(at);
            match &stmt.kind {
                _ if scope.replacement(stmt).is_some() => {}
                StmtKind::Let(pat, _) => visit::each_bound_local(pat, &mut |id| {
                    if scope.borrows.is_reference(id) || scope.is_closure(id) {
                        borrowers.push(id);
                    }
                }),
                StmtKind::If(..) if !borrowers.iter().any(|id| visit::reads_local(rest, *id)) => {
                    match self.shared_method_call(scope, action, stmt, methods) {
                        Some(call) => scope.replace_with_call(slice::from_ref(stmt), call),
                        None => self.extract_nested_conditionals(scope, action, stmt, methods),
                    }
                }
                _ => {}
            }
        }
    }

    /// Extracts the shared conditionals in the nested blocks of `stmt`.
    fn extract_nested_conditionals(
        &mut self,
        scope: &mut Scope<'a>,
        action: &Action,
        stmt: &Stmt,
        methods: &mut Methods<'a>,
    ) {
        for inner in visit::blocks(stmt) {
            self.extract_conditionals(scope, action, inner, methods);
        }
    }

    /// Returns the call that replaces the conditional `stmt`, and generates the shared method on
    /// first use. Returns `None` if `stmt` is too rare, or reads an old value that `caller` has
    /// saved.
    fn shared_method_call(
        &mut self,
        caller: &Scope<'a>,
        action: &Action,
        stmt: &Stmt,
        methods: &mut Methods<'a>,
    ) -> Option<TokenStream> {
        let run = slice::from_ref(stmt);
        let mut reads_old = false;
        visit::each_expr(run, &mut |part| {
            reads_old |= matches!(part.kind, ExprKind::When(var) if caller.old.contains_key(&var));
        });
        let conditional = self.find_or_add_entry(action, stmt)?;
        if reads_old || conditional.occurrences < OCCURRENCES_MIN {
            return None;
        }
        if let Some(call) = &conditional.call {
            return Some(call.clone());
        }
        let mut scope = caller.of_extracted_method(action, BTreeSet::new());
        // Another caller may not have tested the same key.
        scope.keys.clear();
        self.extract_nested_conditionals(&mut scope, action, stmt, methods);
        let name = methods.taken.claim_snake_case(&self.name_after_last_effect(run));
        let (method, call) = self.machine.extract_method(caller, &scope, action, run, &name);
        methods.add(None, method);
        self.find_or_add_entry(action, stmt)?.call = Some(call.clone());
        Some(call)
    }

    /// Returns a method name that describes the last effect in `run`, such as `send_ping` or
    /// `update_log`.
    fn name_after_last_effect(&self, run: &[Stmt]) -> String {
        let MachineContext { context, machine, .. } = self.machine;
        let mut name = "react".to_owned();
        visit::each_stmt(run, &mut |stmt| {
            name = match stmt.kind {
                StmtKind::Spawn { machine, .. } => {
                    format!("spawn_{}", context.system[machine].name)
                }
                StmtKind::Send { message, .. } => format!("send_{}", context.system[message].name),
                StmtKind::Perform(_) => "send_instructions".to_owned(),
                StmtKind::Step { group, .. } => format!("step_{}", machine[group].name),
                StmtKind::Set(var, _) => format!("update_{}", machine[var].name),
                StmtKind::Stop => "halt_if_done".to_owned(),
                _ => return,
            };
        });
        name
    }
}
