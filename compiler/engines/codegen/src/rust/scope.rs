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

use super::machine_context::MachineContext;
use super::names::Set;
use super::slices::Slices;
use super::{Context, locals, types};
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

/// The scope of an expression.
pub struct Scope<'a> {
    pub context: &'a Context<'a>,
    /// The machine whose state can be read.
    own: Option<MachineContext<'a>>,
    view: Cell<View>,
    locals: RefCell<Vec<Ident>>,
    /// The names of captured location, parameters and state variables.
    captured: Vec<Ident>,
    /// The locals that are Rust closures: function values that are only applied.
    closures: BTreeSet<LocalId>,
    /// The locals that hold either a value or a fault.
    lazy: RefCell<BTreeSet<LocalId>>,
    /// The last reads of locals.
    pub moves: Moves,
    /// The reads that follow the current code in Rust, although they precede it in the IR.
    later: RefCell<Vec<Reads>>,
    /// The locals that the code generated so far reads.
    read: RefCell<BTreeSet<LocalId>>,
    /// The locals that this code reads other than by destructuring a list. Only these need to own
    /// their value.
    taken: RefCell<BTreeSet<LocalId>>,
    /// The locals that are references.
    pub borrows: Borrows,
    /// The procedure that is being generated.
    pub procedure: Option<&'a Procedure>,
    /// Whether a variable holds the [`Event`](super::event), and so the effects and the undo log.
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
    /// The code for the statements that have moved to methods, by their addresses.
    calls: BTreeMap<*const Stmt, TokenStream>,
}

impl<'a> Scope<'a> {
    /// The scope of a function or a header.
    fn outside(context: &'a Context<'a>, view: View, locals: &[Local], body: &Expr) -> Self {
        let mut taken = context.names.locals(&["turns"]);
        let mut scope = Self::new(context, None, locals, &mut taken, &[], &[body]);
        scope.moves = Moves::in_exprs(&[body]);
        scope.view.set(view);
        scope
    }

    /// The scope of a computed header.
    pub fn of_header(context: &'a Context<'a>, header: &Expr) -> Self {
        Self::outside(context, View::Header, &[], header)
    }

    /// The scope of a function of the system.
    pub fn of_function(context: &'a Context<'a>, id: FunctionId) -> Self {
        let function = &context.system[id];
        let mut scope = Self::outside(context, View::Function, &function.locals, &function.body);
        scope.slices = context.facts.slices(id).clone();
        let lender = context.facts.accessors.get(&id).copied();
        scope.borrows = scope
            .setting(&function.locals, context.facts.borrowed(id))
            .in_function(&function.body, lender);
        scope
    }

    /// The scope of a procedure.
    pub fn of_procedure(context: &'a Context<'a>, procedure: &'a Procedure) -> Self {
        let mut taken = context.names.locals(&[]);
        let Procedure { locals, body, .. } = procedure;
        let mut scope = Self::of_block(context.root(), locals, &mut taken, body);
        let mut params = context.facts.borrowed(procedure.function);
        params.extend(procedure.target.as_ref().map(|target| target.param));
        scope.borrows = scope.setting(locals, params).in_block(body);
        scope.procedure = Some(procedure);
        scope.view.set(View::Procedure);
        scope
    }

    fn setting<'s>(&'s self, locals: &'s [Local], params: BTreeSet<LocalId>) -> Setting<'s> {
        Setting {
            system: self.context.system,
            accessors: &self.context.facts.accessors,
            locals,
            moves: &self.moves,
            params,
            slices: self.slices.locals.clone(),
        }
    }

    /// The scope in which a machine is constructed: its variables are still locals.
    pub fn start(context: MachineContext<'a>) -> Self {
        let mut taken = context.context.names.locals(&["loc", "params", "spec"]);
        taken.take(context.names.vars.iter().map(|name| name.unraw().to_string()));
        let machine = context.machine;
        let starts = machine.vars.iter().filter_map(|var| var.init.as_ref());
        let exprs: Vec<_> = starts.chain([&machine.placement]).collect();
        let locals = &machine.locals;
        let mut scope = Self::new(context.context, Some(context), locals, &mut taken, &[], &exprs);
        scope.moves = Moves::in_exprs(&exprs);
        scope
    }

    /// The scope of a machine's method.
    pub fn method(machine: MachineContext<'a>, action: &Action, taken: &mut Set) -> Self {
        let Action { locals, body, .. } = action;
        // The guard and the key may call any function.
        if action.guard.is_some() || !action.key.is_empty() {
            taken.take(machine.context.names.functions.iter().map(|name| name.unraw().to_string()));
        }
        let mut scope = Self::of_block(machine, locals, taken, body);
        scope.borrows = scope.setting(locals, BTreeSet::new()).in_block(body);
        scope.view.set(View::Method);
        scope
    }

    /// The scope of a method for some statements of this scope's action.
    pub fn of_run(&self, action: &Action, borrowed: BTreeSet<LocalId>) -> Self {
        let mut taken = self.context.names.locals(&["ahead"]);
        let mut scope = Self {
            view: self.view.clone(),
            keys: self.keys.clone(),
            trigger: self.trigger,
            taken: self.taken.clone(),
            parts: self.parts.clone(),
            ..Self::of_block(self.machine(), &action.locals, &mut taken, &action.body)
        };
        scope.borrows = scope.setting(&action.locals, borrowed).in_block(&action.body);
        scope
    }

    /// Generates the call of a method instead of some statements.
    pub fn replace(&mut self, run: &[Stmt], mut call: TokenStream) {
        self.calls.extend(run.iter().map(|it| (std::ptr::from_ref(it), std::mem::take(&mut call))));
    }

    /// The code for a statement that has moved to a method.
    pub fn replacement(&self, stmt: &Stmt) -> Option<&TokenStream> {
        self.calls.get(&std::ptr::from_ref(stmt))
    }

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
        let locals =
            locals::identifiers(context, own.map(|it| it.machine), locals, taken, body, exprs);
        // Only function values capture variables. Without any, reserve no names for captures,
        // because a machine can have many variables.
        let is_function = |kind: &ExprKind| matches!(kind, ExprKind::Lambda(..));
        let captures = exprs.iter().any(|expr| visit::any(expr, &is_function));
        let vars = own.iter().flat_map(|machine| &machine.names.vars);
        let vars =
            vars.flat_map(|name| [name.unraw().to_string(), format!("next_{}", name.unraw())]);
        let captured = ["params".to_owned(), "loc".to_owned()].into_iter().chain(vars);
        let captured = captured.filter(|_| captures);
        let captured = captured.map(|name| taken.snake(&format!("its_{name}"))).collect();
        Self {
            context,
            own,
            view: Cell::new(View::Start),
            locals: RefCell::new(locals),
            captured,
            closures: closures(context, body, exprs),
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

    /// The machine whose state can be read.
    pub fn machine(&self) -> MachineContext<'a> {
        self.own.expect("verified IR reads state in machines alone")
    }

    /// The part of a condition that is not known to hold; `None` if all of it is.
    pub fn asked<'e>(&self, condition: &'e Expr) -> Option<&'e Expr> {
        match &condition.kind {
            ExprKind::And(a, b) => match (self.asked(a), self.asked(b)) {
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

    /// Whether the code written so far reads a local.
    pub fn reads(&self, id: LocalId) -> bool {
        self.read.borrow().contains(&id)
    }

    /// Whether the code generated so far needs a local to own its value.
    pub fn takes(&self, id: LocalId) -> bool {
        !self.borrows.is_reference(id)
            && (self.taken.borrow().contains(&id)
                || !self.moves.is_rest(id)
                || self.borrows.is_copied(id))
    }

    /// Records that the code reads a local, and whether the local must own its value.
    pub fn note(&self, id: LocalId, takes: bool) {
        self.read.borrow_mut().insert(id);
        if takes {
            self.taken.borrow_mut().insert(id);
        }
    }

    /// The slice that an expression is, if it is one.
    pub fn slice(&self, expr: &Expr) -> Option<TokenStream> {
        let Some(id) = self.slices.slice(expr) else { return self.sublist(expr) };
        self.note(id, false);
        Some(self.place_of(id))
    }

    /// Whether the shortest code for an expression gives a reference to its value.
    pub fn is_reference(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id) => self.borrows.is_reference(*id) && expr.ty != Ty::Unit,
            ExprKind::Unary(Unary::Payload(_), _) => {
                Projection::of(expr).is_some_and(|it| it.key.is_none())
            }
            ExprKind::Invoke(id, _) => self.context.facts.accessors.contains_key(id),
            kind => matches!(kind, ExprKind::Primitive(Primitive::Content, _)),
        }
    }

    /// Whether an expression has the Rust type `Option`.
    pub fn is_option(&self, expr: &Expr) -> bool {
        self.context.facts.options.has(expr)
    }

    /// Whether a local is a function value that is only applied.
    pub fn is_closure(&self, id: LocalId) -> bool {
        self.closures.contains(&id)
    }

    /// Whether a local may hold a fault instead of a value.
    pub fn is_lazy(&self, id: LocalId) -> bool {
        self.lazy.borrow().contains(&id)
    }

    /// Declares that a local holds either a value or a fault.
    pub fn make_lazy(&self, id: LocalId) {
        self.lazy.borrow_mut().insert(id);
    }

    /// The name of a local.
    pub fn local(&self, id: LocalId) -> Ident {
        self.locals.borrow().get(id.index()).cloned().expect("verified IR declares its locals")
    }

    /// Gives a local another name.
    pub fn rename(&self, id: LocalId, name: Ident) {
        if let Some(local) = self.locals.borrow_mut().get_mut(id.index()) {
            *local = name;
        }
    }

    /// Generates reads of a local as reads of a component of a variable.
    pub fn is_part(&self, id: LocalId, var: VarId, index: usize) {
        let machine = self.machine();
        let field = machine.fields(var).get(index);
        let var = machine.names.vars.get(var.index());
        self.parts.borrow_mut().insert(id, quote!(self.#var.#field));
    }

    /// Generates code in which a local stands for a place.
    pub fn standing_for<T>(&self, id: LocalId, place: TokenStream, write: impl FnOnce() -> T) -> T {
        self.parts.borrow_mut().insert(id, place);
        let written = write();
        self.parts.borrow_mut().remove(&id);
        written
    }

    /// Generates code that moves nothing that the expressions `later` read. The last reads are
    /// those of the IR, so code needs this if it reorders operands or borrows one.
    pub fn before<T>(&self, later: &[&Expr], write: impl FnOnce() -> T) -> T {
        self.later.borrow_mut().push(Reads::of(later.iter().copied()));
        let written = write();
        self.later.borrow_mut().pop();
        written
    }

    /// Whether an expression may fault, including by reading a local that holds a fault.
    pub fn may_fault(&self, expr: &Expr) -> bool {
        let is_lazy = |kind: &ExprKind| matches!(kind, ExprKind::Lazy(id) if self.is_lazy(*id));
        self.context.facts.may_fault(expr) || visit::any(expr, &is_lazy)
    }

    /// Whether a pattern is a local that is generated as a place.
    pub fn names_part(&self, pat: &Pat) -> bool {
        matches!(pat, Pat::Local(id) if self.parts.borrow().contains_key(id))
    }

    /// The place expression of a local.
    pub fn place_of(&self, id: LocalId) -> TokenStream {
        self.parts.borrow().get(&id).cloned().unwrap_or_else(|| {
            let name = self.local(id);
            quote!(#name)
        })
    }

    /// Whether an expression is the last read of a local or of a field, which can move its value.
    pub fn is_last(&self, expr: &Expr) -> bool {
        let owns = |id| !self.parts.borrow().contains_key(id) && !self.borrows.is_reference(*id);
        let is_needed = || self.later.borrow().iter().any(|reads| reads.overlaps(expr));
        let moves = |id| owns(id) && self.moves.is_last(expr) && !is_needed();
        match &expr.kind {
            ExprKind::Local(id) => moves(id),
            ExprKind::Unary(Unary::Field(_), record) => match &record.kind {
                ExprKind::Local(id) => moves(id),
                _ => self.is_last(record),
            },
            _ => false,
        }
    }

    /// A pattern that binds only the locals that are read. The code that reads them must be
    /// generated first.
    pub fn pat(&self, pat: &Pat) -> TokenStream {
        match pat {
            Pat::Local(id) if self.reads(*id) => {
                let name = self.local(*id);
                quote!(#name)
            }
            Pat::Wild | Pat::Local(_) => quote!(_),
            Pat::Tuple(parts) => {
                let parts = parts.iter().map(|part| self.pat(part));
                quote!((#(#parts),*))
            }
        }
    }

    /// Whether the code generated so far reads a local of a pattern.
    pub fn reads_any(&self, pat: &Pat) -> bool {
        let mut read = false;
        visit::bound(pat, &mut |id| read |= self.reads(id));
        read
    }

    /// Generates code that outlives the event.
    pub fn captured<T>(&self, write: impl FnOnce() -> T) -> T {
        let outer = self.view.replace(View::Captured);
        let written = write();
        self.view.set(outer);
        written
    }

    fn capture(&self, index: usize) -> Ident {
        self.captured.get(index).cloned().expect("location, parameters and variables have names")
    }

    /// The parameters, as a place expression.
    pub fn params(&self) -> TokenStream {
        let spec = self.context.spec();
        match self.view.get() {
            View::Method | View::Procedure => quote!(self.#spec),
            View::Start => quote!(#spec),
            View::Function => quote!(self),
            View::Header => quote!(params),
            View::Captured => {
                let name = self.capture(0);
                quote!(#name)
            }
        }
    }

    /// The receiver in the application of a function that is a method.
    pub fn receiver(&self) -> TokenStream {
        if self.view.get() == View::Header { self.context.spec_in_header() } else { self.params() }
    }

    /// A reference to the parameters, in an action.
    pub fn params_ref(&self) -> TokenStream {
        let params = self.params();
        quote!(&#params)
    }

    /// The precomputed result of a parameter for the machine's location, if there is one.
    pub fn constant(&self, id: ParamId) -> Option<TokenStream> {
        let machine =
            self.own.filter(|machine| machine.is_root() && self.view.get() == View::Method)?;
        let name = machine.names.constants.get(id.index());
        Some(quote!(self.#name))
    }

    /// Whether a variable contains the machine's location, if that is precomputed.
    pub fn membership(&self, id: VarId) -> Option<TokenStream> {
        let machine = self.own.filter(|_| self.view.get() == View::Method)?;
        let (_, name) = machine.memberships().into_iter().find(|(var, _)| *var == id)?;
        Some(quote!(self.#name))
    }

    /// The location.
    pub fn loc(&self) -> TokenStream {
        match self.view.get() {
            View::Method => quote!(self.loc),
            View::Start => quote!(loc),
            View::Function | View::Procedure | View::Header => {
                panic!("only machines have a location")
            }
            View::Captured => {
                let name = self.capture(1);
                quote!(#name)
            }
        }
    }

    /// The place expression of a state variable, before or after the event.
    pub fn var(&self, id: VarId, after: bool) -> TokenStream {
        let old = self.old.get(&id).filter(|_| !after);
        let name = self.machine().names.vars.get(id.index()).expect("every variable has a name");
        match (self.view.get(), old) {
            (View::Captured, _) => {
                let name = self.capture(2 * id.index() + 2 + usize::from(after));
                quote!(#name)
            }
            (_, Some(name)) => quote!(#name),
            (View::Method, None) => quote!(self.#name),
            (_, None) => quote!(#name),
        }
    }

    /// The definitions of the values that a function owns, if it outlives the event.
    pub fn captures(&self, parameter: &Pat, body: &Expr) -> Vec<TokenStream> {
        let mut bound = BTreeSet::new();
        evc_ir::locals::bound_in_expr(body, &mut |id| {
            bound.insert(id);
        });
        visit::bound(parameter, &mut |id| {
            bound.insert(id);
        });
        let copy = |name: TokenStream, place: TokenStream, is_copy: bool| {
            let clone = (!is_copy).then(|| quote!(.clone()));
            quote!(let #name = #place #clone;)
        };
        let mut found = Vec::new();
        if self.context.facts.needs_spec(body) {
            found.push(copy(self.captured(|| self.params()), self.params(), false));
        }
        let mut seen = Vec::new();
        visit::each(body, &mut |part| {
            let capture = match part.kind {
                _ if seen.contains(&&part.kind) => return,
                // These reads are generated as `()`.
                ExprKind::Local(_) | ExprKind::When(_) if part.ty == Ty::Unit => return,
                ExprKind::Local(id) | ExprKind::Lazy(id) if !bound.contains(&id) => {
                    self.note(id, true);
                    // The closure itself copies what is `Copy`.
                    if types::is_copy(&part.ty) && !self.is_lazy(id) {
                        return;
                    }
                    let name = self.local(id);
                    copy(quote!(#name), quote!(#name), false)
                }
                ExprKind::SelfLoc => copy(self.captured(|| self.loc()), self.loc(), true),
                ExprKind::When(id) | ExprKind::After(id) => {
                    let after = matches!(part.kind, ExprKind::After(_));
                    let name = self.captured(|| self.var(id, after));
                    copy(name, self.var(id, after), types::is_copy(&part.ty))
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

/// The locals that are defined as functions and only applied. Excluded are locals that are applied
/// in another function, which may outlive them, and library functions whose faults need the source
/// location of the application.
fn closures(context: &Context<'_>, block: &[Stmt], exprs: &[&Expr]) -> BTreeSet<LocalId> {
    let is_library = |span| context.sources.is_library(span);
    let mut defined = BTreeSet::new();
    let mut read = Vec::new();
    let mut applied = Vec::new();
    let mut define = |pat: &Pat, value: &Expr| {
        if let (Pat::Local(id), ExprKind::Lambda(_, body)) = (pat, &value.kind)
            && (is_library(value.span) || !context.facts.is_placeless(body, &is_library))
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
        visit::each(expr, &mut |part| match &part.kind {
            ExprKind::Let(pat, value, _) => define(pat, value),
            ExprKind::Local(id) => read.push(*id),
            ExprKind::Call(function, _) => {
                if let ExprKind::Local(id) = function.kind {
                    applied.push(id);
                }
            }
            ExprKind::Lambda(parameter, body) => {
                let mut bound = BTreeSet::new();
                visit::bound(parameter, &mut |id| {
                    bound.insert(id);
                });
                evc_ir::locals::bound_in_expr(body, &mut |id| {
                    bound.insert(id);
                });
                visit::each(body, &mut |part| match part.kind {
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
    block_changes(context, block, &mut defined);
    defined
}

/// Removes from `closures` each function that reads the machine, if a statement before its last
/// application may change the machine: a closure would borrow the machine until that application.
fn block_changes(context: &Context<'_>, block: &[Stmt], closures: &mut BTreeSet<LocalId>) {
    let reads_machine = |kind: &ExprKind| match kind {
        ExprKind::Param(_) | ExprKind::SelfLoc | ExprKind::When(_) | ExprKind::After(_) => true,
        ExprKind::Invoke(id, _) => context.facts.function(*id).is_method,
        _ => false,
    };
    for (at, stmt) in block.iter().enumerate() {
        visit::blocks(stmt).into_iter().for_each(|inner| block_changes(context, inner, closures));
        let StmtKind::Let(Pat::Local(id), value) = &stmt.kind else { continue };
        let rest = block.get(at + 1..).unwrap_or_default();
        let last = rest.iter().rposition(|later| visit::reads(std::slice::from_ref(later), *id));
        let held = last.and_then(|last| rest.get(..=last)).unwrap_or_default();
        let mut changes = false;
        visit::each_stmt(held, &mut |later| {
            changes |= !matches!(
                later.kind,
                StmtKind::Let(..) | StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..)
            );
        });
        // The last statement may only apply it.
        let is_alone = matches!(held, [only] if visit::blocks(only).is_empty());
        if changes && !is_alone && visit::any(value, &reads_machine) {
            closures.remove(id);
        }
    }
}
