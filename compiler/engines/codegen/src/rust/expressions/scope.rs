//! The scope of an expression: how generated code refers to locals, state and parameters.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Action, Binary, Expr, ExprKind, FunctionId, Local, LocalId, ParamId, Pat, Primitive, Procedure,
    Stmt, StmtKind, Trigger, Ty, Unary, VarId, visit,
};
use proc_macro2::{Ident, TokenStream};
use quote::quote;
use syn::ext::IdentExt;

use super::locals;
use crate::rust::machine_context::MachineContext;
use crate::rust::names::Set;
use crate::rust::slices::Slices;
use crate::rust::{Context, types};
use evc_ir::borrows::{Borrows, Setting};
use evc_ir::moves::{Moves, Reads};
use evc_ir::place::Projection;

/// How code accesses location, parameters and state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum View {
    /// As fields of `self`.
    Method,
    /// As variables, while a machine is constructed.
    Start,
    /// In a function, whose receiver has the parameters.
    Function,
    /// In a procedure, whose receiver has a field for the parameters.
    Procedure,
    /// In a header, where the parameters are a variable.
    Header,
    /// As captured variables, in a function that outlives the event.
    Captured,
}

/// The state for generating the expressions of one body: the names of locals, which of them are
/// read or borrowed, and how the machine's state is accessed.
pub struct Scope<'a> {
    pub context: &'a Context<'a>,
    /// The machine whose state can be read.
    own: Option<MachineContext<'a>>,
    view: Cell<View>,
    locals: RefCell<Vec<Ident>>,
    /// The names under which a function value captures the parameters, the location and the state
    /// variables.
    captured: Vec<Ident>,
    /// The locals that are Rust closures: function values that are only ever called.
    closures: BTreeSet<LocalId>,
    /// The locals that hold a `Result`: either a value or a deferred run-time error.
    lazy: RefCell<BTreeSet<LocalId>>,
    /// The last read of each local, which may move its value.
    pub moves: Moves,
    /// The reads that follow the current code in Rust, although they precede it in the IR.
    later: RefCell<Vec<Reads>>,
    /// The locals that the code generated so far reads.
    read: RefCell<BTreeSet<LocalId>>,
    /// The locals that the code generated so far reads other than by destructuring a list. Only
    /// these locals need to own their value.
    taken: RefCell<BTreeSet<LocalId>>,
    /// The locals that are references.
    pub borrows: Borrows,
    /// The procedure that is being generated.
    pub procedure: Option<&'a Procedure>,
    /// Whether the variable `cx` holds the [`Event`](crate::rust::items::event), through which the
    /// effects and the undo log are then accessed.
    pub has_event: Cell<bool>,
    /// The locals that are slices.
    pub slices: Slices,
    /// Whether integers need a type suffix, because the context does not determine their type.
    pub suffixed: Cell<bool>,
    /// The arguments of the machine that are known to equal parts of the message.
    pub keys: Vec<(VarId, Expr)>,
    /// The trigger of the action that is being generated.
    pub trigger: Trigger,
    /// The saved old values of variables that are read after they have changed.
    pub old: BTreeMap<VarId, Ident>,
    /// Locals that are generated as a place: a component of a variable, or a value that a loop
    /// changes in place.
    parts: RefCell<BTreeMap<LocalId, TokenStream>>,
    /// The replacement code for statements that were extracted into methods, keyed by the address
    /// of the statement.
    calls: BTreeMap<*const Stmt, TokenStream>,
}

impl<'a> Scope<'a> {
    /// Creates the scope for code that does not belong to a machine: a function or a header.
    fn outside_machine(
        context: &'a Context<'a>,
        view: View,
        locals: &[Local],
        body: &Expr,
    ) -> Self {
        let mut taken = context.names.new_local_scope(&["turns"]);
        let mut scope = Self::new(context, None, locals, &mut taken, &[], &[body]);
        scope.moves = Moves::in_exprs(&[body]);
        scope.view.set(view);
        scope
    }

    /// Creates the scope for a message header that is computed from parameters.
    pub fn of_header(context: &'a Context<'a>, header: &Expr) -> Self {
        Self::outside_machine(context, View::Header, &[], header)
    }

    /// Creates the scope for the body of the function `id`.
    pub fn of_function(context: &'a Context<'a>, id: FunctionId) -> Self {
        let function = &context.system[id];
        let mut scope =
            Self::outside_machine(context, View::Function, &function.locals, &function.body);
        scope.slices = context.facts.slices(id).clone();
        let lender = context.facts.accessors.get(&id).copied();
        scope.borrows = scope
            .borrow_setting(&function.locals, context.facts.borrowed_params_of(id))
            .analyse_function(&function.body, lender);
        scope
    }

    /// Creates the scope for the body of `procedure`.
    pub fn of_procedure(context: &'a Context<'a>, procedure: &'a Procedure) -> Self {
        let mut taken = context.names.new_local_scope(&[]);
        let Procedure { locals, body, .. } = procedure;
        let mut scope = Self::of_block(context.root_machine(), locals, &mut taken, body);
        let mut params = context.facts.borrowed_params_of(procedure.function);
        params.extend(procedure.target.as_ref().map(|target| target.param));
        scope.borrows = scope.borrow_setting(locals, params).analyse_block(body);
        scope.procedure = Some(procedure);
        scope.view.set(View::Procedure);
        scope
    }

    /// Returns the input for the borrow analysis of code with these `locals`, of which `params` are
    /// references.
    fn borrow_setting<'s>(&'s self, locals: &'s [Local], params: BTreeSet<LocalId>) -> Setting<'s> {
        Setting {
            system: self.context.system,
            accessors: &self.context.facts.accessors,
            locals,
            moves: &self.moves,
            params,
            slices: self.slices.locals.clone(),
        }
    }

    /// Creates the scope for a machine's constructor, in which its state variables are still
    /// locals.
    pub fn of_constructor(context: MachineContext<'a>) -> Self {
        let mut taken = context.context.names.new_local_scope(&["loc", "params", "spec"]);
        taken.reserve(context.names.vars.iter().map(|name| name.unraw().to_string()));
        let machine = context.machine;
        let starts = machine.vars.iter().filter_map(|var| var.init.as_ref());
        let exprs: Vec<_> = starts.chain([&machine.placement]).collect();
        let locals = &machine.locals;
        let mut scope = Self::new(context.context, Some(context), locals, &mut taken, &[], &exprs);
        scope.moves = Moves::in_exprs(&exprs);
        scope
    }

    /// Creates the scope for the method of `action`, and adds the names of its locals to `taken`.
    pub fn of_action(machine: MachineContext<'a>, action: &Action, taken: &mut Set) -> Self {
        let Action { locals, body, .. } = action;
        // The guard and the key may call any function.
        if action.guard.is_some() || !action.key.is_empty() {
            taken.reserve(
                machine.context.names.functions.iter().map(|name| name.unraw().to_string()),
            );
        }
        let mut scope = Self::of_block(machine, locals, taken, body);
        scope.borrows = scope.borrow_setting(locals, BTreeSet::new()).analyse_block(body);
        scope.view.set(View::Method);
        scope
    }

    /// Creates the scope for a method that is extracted from `action`, and that takes the locals
    /// `borrowed` by reference.
    pub fn of_extracted_method(&self, action: &Action, borrowed: BTreeSet<LocalId>) -> Self {
        let mut taken = self.context.names.new_local_scope(&["ahead"]);
        let mut scope = Self {
            view: self.view.clone(),
            keys: self.keys.clone(),
            trigger: self.trigger,
            taken: self.taken.clone(),
            parts: self.parts.clone(),
            ..Self::of_block(self.machine(), &action.locals, &mut taken, &action.body)
        };
        scope.borrows = scope.borrow_setting(&action.locals, borrowed).analyse_block(&action.body);
        scope
    }

    /// Records that `call` is to be generated instead of the statements `run`.
    pub fn replace_with_call(&mut self, run: &[Stmt], mut call: TokenStream) {
        self.calls.extend(run.iter().map(|it| (std::ptr::from_ref(it), std::mem::take(&mut call))));
    }

    /// Returns the code to generate instead of `stmt`, if `stmt` was extracted into a method.
    pub fn replacement(&self, stmt: &Stmt) -> Option<&TokenStream> {
        self.calls.get(&std::ptr::from_ref(stmt))
    }

    /// Creates a scope for the statements `body` of `machine`, without a borrow analysis.
    fn of_block(
        machine: MachineContext<'a>,
        locals: &[Local],
        taken: &mut Set,
        body: &[Stmt],
    ) -> Self {
        let mut exprs = Vec::new();
        visit::each_stmt(body, &mut |stmt| exprs.extend(visit::exprs(stmt)));
        let mut scope = Self::new(machine.context, Some(machine), locals, taken, body, &exprs);
        scope.moves = Moves::in_block(body);
        scope
    }

    fn new(
        context: &'a Context<'a>,
        own: Option<MachineContext<'a>>,
        locals: &[Local],
        taken: &mut Set,
        body: &[Stmt],
        exprs: &[&Expr],
    ) -> Self {
        let locals = locals::choose_identifiers(
            context,
            own.map(|it| it.machine),
            locals,
            taken,
            body,
            exprs,
        );
        // Only function values capture variables. Without any, reserve no names for captures,
        // because a machine can have many variables.
        let is_function = |kind: &ExprKind| matches!(kind, ExprKind::Lambda(..));
        let captures = exprs.iter().any(|expr| visit::any_subexpr(expr, &is_function));
        let vars = own.iter().flat_map(|machine| &machine.names.vars);
        let vars =
            vars.flat_map(|name| [name.unraw().to_string(), format!("next_{}", name.unraw())]);
        let captured = ["params".to_owned(), "loc".to_owned()].into_iter().chain(vars);
        let captured = if captures {
            captured.map(|name| taken.claim_snake_case(&format!("its_{name}"))).collect()
        } else {
            Vec::new()
        };
        Self {
            context,
            own,
            view: Cell::new(View::Start),
            locals: RefCell::new(locals),
            captured,
            closures: find_closure_locals(context, body, exprs),
            lazy: RefCell::default(),
            moves: Moves::default(),
            later: RefCell::default(),
            read: RefCell::default(),
            taken: RefCell::default(),
            borrows: Borrows::default(),
            procedure: None,
            has_event: Cell::new(false),
            slices: Slices::default(),
            suffixed: Cell::new(false),
            keys: Vec::new(),
            trigger: Trigger::Other,
            old: BTreeMap::new(),
            parts: RefCell::default(),
            calls: BTreeMap::new(),
        }
    }

    /// Returns the machine whose state can be read. Panics in a function or a header.
    pub fn machine(&self) -> MachineContext<'a> {
        self.own.expect("verified IR reads state in machines alone")
    }

    /// Drops the tests from `condition` that the action's key already guarantees, and returns what
    /// remains to be tested. Returns `None` if nothing remains.
    pub fn remaining_condition<'e>(&self, condition: &'e Expr) -> Option<&'e Expr> {
        match &condition.kind {
            ExprKind::And(a, b) => match (self.remaining_condition(a), self.remaining_condition(b))
            {
                (None, left) | (left, None) => left,
                (Some(_), Some(_)) => Some(condition),
            },
            ExprKind::Binary(Binary::Equal, a, b) => {
                let is_known = self.keys.iter().any(|(arg, value)| {
                    let is = |one: &Expr, other: &Expr| {
                        one.kind == ExprKind::When(*arg) && other.is_same(value)
                    };
                    is(a, b) || is(b, a)
                });
                (!is_known).then_some(condition)
            }
            _ => Some(condition),
        }
    }

    /// Returns whether the code generated so far reads the local `id`.
    pub fn is_local_read(&self, id: LocalId) -> bool {
        self.read.borrow().contains(&id)
    }

    /// Whether the code generated so far needs a local to own its value.
    pub fn must_own_value(&self, id: LocalId) -> bool {
        !self.borrows.is_reference(id)
            && (self.taken.borrow().contains(&id)
                || !self.moves.is_list_tail(id)
                || self.borrows.is_copied(id))
    }

    /// Records that the generated code reads the local `id`. If `takes`, the local must own its
    /// value.
    pub fn record_read(&self, id: LocalId, takes: bool) {
        self.read.borrow_mut().insert(id);
        if takes {
            self.taken.borrow_mut().insert(id);
        }
    }

    /// Generates `expr` as a Rust slice, if it is a slice-typed local or a `take` or `drop` of a
    /// list.
    pub fn try_emit_slice(&self, expr: &Expr) -> Option<TokenStream> {
        let Some(id) = self.slices.slice_read_by(expr) else { return self.try_emit_sublist(expr) };
        self.record_read(id, false);
        Some(self.emit_local_place(id))
    }

    /// Returns whether the shortest code for `expr` evaluates to a reference, rather than to the
    /// value.
    pub fn is_reference(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id) => self.borrows.is_reference(*id) && expr.ty != Ty::Unit,
            ExprKind::Unary(Unary::Payload(_), _) => {
                Projection::from_expr(expr).is_some_and(|it| it.key.is_none())
            }
            ExprKind::Invoke(id, _) => self.context.facts.accessors.contains_key(id),
            kind => matches!(kind, ExprKind::Primitive(Primitive::Content, _)),
        }
    }

    /// Whether an expression has the Rust type `Option`.
    pub fn is_option(&self, expr: &Expr) -> bool {
        self.context.facts.options.is_option(expr)
    }

    /// Returns whether the local `id` is a function value that is only ever called, and so is
    /// generated as a Rust closure.
    pub fn is_closure(&self, id: LocalId) -> bool {
        self.closures.contains(&id)
    }

    /// Returns whether the local `id` holds a `Result`, whose error is raised only when the local
    /// is read.
    pub fn is_lazy(&self, id: LocalId) -> bool {
        self.lazy.borrow().contains(&id)
    }

    /// Records that the local `id` holds a `Result`, whose error is raised only when the local is
    /// read.
    pub fn make_lazy(&self, id: LocalId) {
        self.lazy.borrow_mut().insert(id);
    }

    /// Returns the Rust identifier of the local `id`.
    pub fn local_name(&self, id: LocalId) -> Ident {
        self.locals.borrow().get(id.index()).cloned().expect("verified IR declares its locals")
    }

    /// Gives a local another name.
    pub fn rename_local(&self, id: LocalId, name: Ident) {
        if let Some(local) = self.locals.borrow_mut().get_mut(id.index()) {
            *local = name;
        }
    }

    /// Makes later reads of the local `id` generate `self.var.field`, for component `index` of the
    /// variable `var`.
    pub fn bind_local_to_field(&self, id: LocalId, var: VarId, index: usize) {
        let machine = self.machine();
        let field = machine.struct_fields(var).get(index);
        let var = machine.names.vars.get(var.index());
        self.parts.borrow_mut().insert(id, quote!(self.#var.#field));
    }

    /// Calls `write`, during which reads of the local `id` generate `place`.
    pub fn with_local_as_place<T>(
        &self,
        id: LocalId,
        place: TokenStream,
        write: impl FnOnce() -> T,
    ) -> T {
        self.parts.borrow_mut().insert(id, place);
        let written = write();
        self.parts.borrow_mut().remove(&id);
        written
    }

    /// Calls `write`, and prevents the code that it generates from moving anything that the
    /// expressions `later` read. Last reads are computed in IR order, so this is needed for code
    /// that reorders operands or borrows an operand.
    pub fn with_later_reads<T>(&self, later: &[&Expr], write: impl FnOnce() -> T) -> T {
        self.later.borrow_mut().push(Reads::from_exprs(later.iter().copied()));
        let written = write();
        self.later.borrow_mut().pop();
        written
    }

    /// Returns whether `expr` may fail at run time, including by reading a local that holds a
    /// deferred error.
    pub fn may_fault(&self, expr: &Expr) -> bool {
        let is_lazy = |kind: &ExprKind| matches!(kind, ExprKind::Lazy(id) if self.is_lazy(*id));
        self.context.facts.may_fault(expr) || visit::any_subexpr(expr, &is_lazy)
    }

    /// Returns whether `pat` is a local that stands for an existing place, and so needs no
    /// variable.
    pub fn is_place_alias(&self, pat: &Pat) -> bool {
        matches!(pat, Pat::Local(id) if self.parts.borrow().contains_key(id))
    }

    /// Generates the local `id` as a place: its name, or the place that it stands for.
    pub fn emit_local_place(&self, id: LocalId) -> TokenStream {
        self.parts.borrow().get(&id).cloned().unwrap_or_else(|| {
            let name = self.local_name(id);
            quote!(#name)
        })
    }

    /// Returns whether `expr` is the last read of an owned local or of its field, so that the value
    /// can be moved.
    pub fn is_last_read(&self, expr: &Expr) -> bool {
        let owns = |id| !self.parts.borrow().contains_key(id) && !self.borrows.is_reference(*id);
        let is_needed = || self.later.borrow().iter().any(|reads| reads.overlaps(expr));
        let moves = |id| owns(id) && self.moves.is_last_read(expr) && !is_needed();
        match &expr.kind {
            ExprKind::Local(id) => moves(id),
            ExprKind::Unary(Unary::Field(_), record) => match &record.kind {
                ExprKind::Local(id) => moves(id),
                _ => self.is_last_read(record),
            },
            _ => false,
        }
    }

    /// Generates `pat`, with `_` in place of each local that is not read. The code that reads the
    /// locals must be generated first.
    pub fn emit_pattern(&self, pat: &Pat) -> TokenStream {
        match pat {
            Pat::Local(id) if self.is_local_read(*id) => {
                let name = self.local_name(*id);
                quote!(#name)
            }
            Pat::Wild | Pat::Local(_) => quote!(_),
            Pat::Tuple(parts) => {
                let parts = parts.iter().map(|part| self.emit_pattern(part));
                quote!((#(#parts),*))
            }
        }
    }

    /// Returns whether the code generated so far reads any local that `pat` binds.
    pub fn is_pattern_read(&self, pat: &Pat) -> bool {
        let mut read = false;
        visit::each_bound_local(pat, &mut |id| read |= self.is_local_read(id));
        read
    }

    /// Calls `write` to generate code that outlives the event, and so reads captured copies of the
    /// parameters, location and state.
    pub fn with_captured_view<T>(&self, write: impl FnOnce() -> T) -> T {
        let outer = self.view.replace(View::Captured);
        let written = write();
        self.view.set(outer);
        written
    }

    /// Returns the name of a captured copy. Index 0 is the parameters and 1 is the location,
    /// followed by the old and the new value of each variable.
    fn capture_name(&self, index: usize) -> Ident {
        self.captured.get(index).cloned().expect("location, parameters and variables have names")
    }

    /// Generates the place that holds the specification's parameters in this scope, such as
    /// `self.params`.
    pub fn emit_params(&self) -> TokenStream {
        let spec = self.context.spec_field_name();
        match self.view.get() {
            View::Method | View::Procedure => quote!(self.#spec),
            View::Start => quote!(#spec),
            View::Function => quote!(self),
            View::Header => quote!(params),
            View::Captured => {
                let name = self.capture_name(0);
                quote!(#name)
            }
        }
    }

    /// Generates the receiver for calling a function that is a method of `Spec`.
    pub fn emit_spec_receiver(&self) -> TokenStream {
        if self.view.get() == View::Header {
            self.context.emit_header_receiver()
        } else {
            self.emit_params()
        }
    }

    /// Generates a reference to the specification's parameters, for use in an action.
    pub fn emit_params_reference(&self) -> TokenStream {
        let params = self.emit_params();
        quote!(&#params)
    }

    /// Generates the field that caches the result of the parameter `id` for the machine's location.
    /// Returns `None` outside the methods of the root machine.
    pub fn try_emit_cached_param(&self, id: ParamId) -> Option<TokenStream> {
        let machine =
            self.own.filter(|machine| machine.is_root() && self.view.get() == View::Method)?;
        let name = machine.names.constants.get(id.index());
        Some(quote!(self.#name))
    }

    /// Generates the field that caches whether the variable `id` contains the machine's location,
    /// if there is such a field.
    pub fn try_emit_cached_membership(&self, id: VarId) -> Option<TokenStream> {
        if self.view.get() != View::Method {
            return None;
        }
        let machine = self.own?;
        let (_, name) = machine.cached_memberships().into_iter().find(|(var, _)| *var == id)?;
        Some(quote!(self.#name))
    }

    /// Generates the machine's own location, such as `self.loc`.
    pub fn emit_own_location(&self) -> TokenStream {
        match self.view.get() {
            View::Method => quote!(self.loc),
            View::Start => quote!(loc),
            View::Function | View::Procedure | View::Header => {
                panic!("only machines have a location")
            }
            View::Captured => {
                let name = self.capture_name(1);
                quote!(#name)
            }
        }
    }

    /// Generates the place of the state variable `id`: its value after the event if `after`, and
    /// otherwise its value before.
    pub fn emit_variable_place(&self, id: VarId, after: bool) -> TokenStream {
        let old = if after { None } else { self.old.get(&id) };
        let name = self.machine().names.vars.get(id.index()).expect("every variable has a name");
        match (self.view.get(), old) {
            (View::Captured, _) => {
                let name = self.capture_name(2 * id.index() + 2 + usize::from(after));
                quote!(#name)
            }
            (_, Some(name)) => quote!(#name),
            (View::Method, None) => quote!(self.#name),
            (_, None) => quote!(#name),
        }
    }

    /// Generates a `let` for each value that the lambda with `parameter` and `body` must copy,
    /// because it may outlive the event.
    pub fn emit_captured_copies(&self, parameter: &Pat, body: &Expr) -> Vec<TokenStream> {
        let mut bound = BTreeSet::new();
        evc_ir::locals::bound_in_expr(body, &mut |id| {
            bound.insert(id);
        });
        visit::each_bound_local(parameter, &mut |id| {
            bound.insert(id);
        });
        let copy = |name: TokenStream, place: TokenStream, is_copy: bool| {
            let clone = (!is_copy).then(|| quote!(.clone()));
            quote!(let #name = #place #clone;)
        };
        let mut found = Vec::new();
        if self.context.facts.needs_spec(body) {
            found.push(copy(
                self.with_captured_view(|| self.emit_params()),
                self.emit_params(),
                false,
            ));
        }
        let mut seen = Vec::new();
        visit::each_subexpr(body, &mut |part| {
            let capture = match part.kind {
                _ if seen.contains(&&part.kind) => return,
                // These reads are generated as `()`.
                ExprKind::Local(_) | ExprKind::When(_) if part.ty == Ty::Unit => return,
                ExprKind::Local(id) | ExprKind::Lazy(id) if !bound.contains(&id) => {
                    self.record_read(id, true);
                    // The closure itself copies what is `Copy`.
                    if types::is_copy(&part.ty) && !self.is_lazy(id) {
                        return;
                    }
                    let name = self.local_name(id);
                    copy(quote!(#name), quote!(#name), false)
                }
                ExprKind::SelfLoc => copy(
                    self.with_captured_view(|| self.emit_own_location()),
                    self.emit_own_location(),
                    true,
                ),
                ExprKind::When(id) | ExprKind::After(id) => {
                    let after = matches!(part.kind, ExprKind::After(_));
                    let name = self.with_captured_view(|| self.emit_variable_place(id, after));
                    copy(name, self.emit_variable_place(id, after), types::is_copy(&part.ty))
                }
                _ => return,
            };
            seen.push(&part.kind);
            self.context.used.copies.record_value(part);
            found.push(capture);
        });
        found
    }
}

/// Returns the locals that can be Rust closures, because they are defined as lambdas and only ever
/// called. Excluded are locals that are called inside another lambda, which may outlive them, and
/// library functions whose run-time errors need the source location of the call.
fn find_closure_locals(
    context: &Context<'_>,
    block: &[Stmt],
    exprs: &[&Expr],
) -> BTreeSet<LocalId> {
    let is_library = |span| context.sources.is_library(span);
    let mut defined = BTreeSet::new();
    let mut read = Vec::new();
    let mut applied = Vec::new();
    let mut define = |pat: &Pat, value: &Expr| {
        if let (Pat::Local(id), ExprKind::Lambda(_, body)) = (pat, &value.kind)
            && (is_library(value.span) || !context.facts.may_fault_without_site(body, &is_library))
        {
            defined.insert(*id);
        }
    };
    visit::each_stmt(block, &mut |stmt| {
        if let StmtKind::Let(pat, value) = &stmt.kind {
            define(pat, value);
        }
    });
    let mut inside = BTreeSet::new();
    for expr in exprs {
        visit::each_subexpr(expr, &mut |part| match &part.kind {
            ExprKind::Let(pat, value, _) => define(pat, value),
            ExprKind::Local(id) => read.push(*id),
            ExprKind::Call(function, _) => {
                if let ExprKind::Local(id) = function.kind {
                    applied.push(id);
                }
            }
            ExprKind::Lambda(parameter, body) => {
                let mut bound = BTreeSet::new();
                visit::each_bound_local(parameter, &mut |id| {
                    bound.insert(id);
                });
                evc_ir::locals::bound_in_expr(body, &mut |id| {
                    bound.insert(id);
                });
                visit::each_subexpr(body, &mut |part| match part.kind {
                    ExprKind::Local(id) if !bound.contains(&id) => {
                        inside.insert(id);
                    }
                    _ => {}
                });
            }
            _ => {}
        });
    }
    let count = |ids: &[LocalId], id: LocalId| ids.iter().filter(|other| **other == id).count();
    defined.retain(|id| count(&read, *id) == count(&applied, *id) && !inside.contains(id));
    remove_conflicting_closures(context, block, &mut defined);
    defined
}

/// Removes from `closures` each lambda that reads the machine, if a statement before its last call
/// may change the machine. A Rust closure would borrow the machine until that call.
fn remove_conflicting_closures(
    context: &Context<'_>,
    block: &[Stmt],
    closures: &mut BTreeSet<LocalId>,
) {
    let reads_machine = |kind: &ExprKind| match kind {
        ExprKind::Param(_) | ExprKind::SelfLoc | ExprKind::When(_) | ExprKind::After(_) => true,
        ExprKind::Invoke(id, _) => context.facts.function(*id).is_method,
        _ => false,
    };
    for (at, stmt) in block.iter().enumerate() {
        for inner in visit::blocks(stmt) {
            remove_conflicting_closures(context, inner, closures);
        }
        let StmtKind::Let(Pat::Local(id), value) = &stmt.kind else { continue };
        let rest = block.get(at + 1..).unwrap_or_default();
        let last =
            rest.iter().rposition(|later| visit::reads_local(std::slice::from_ref(later), *id));
        let held = last.and_then(|last| rest.get(..=last)).unwrap_or_default();
        let mut changes = false;
        visit::each_stmt(held, &mut |later| {
            changes |= !matches!(
                later.kind,
                StmtKind::Let(..) | StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..)
            );
        });
        // A single statement without nested blocks may call the closure and also change the
        // machine.
        let is_alone = matches!(held, [only] if visit::blocks(only).is_empty());
        if changes && !is_alone && visit::any_subexpr(value, &reads_machine) {
            closures.remove(id);
        }
    }
}
