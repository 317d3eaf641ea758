//! Selects the recorded copies whose values come from the state.
//!
//! The search follows each collection from its variable through patterns, locals and arguments. It
//! goes over the system until it learns nothing new about the functions.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, Span};
use evc_ir::{
    Action, Binary, Direction, Edit, Expr, ExprKind, FunctionId, InPlace, Local, LocalId,
    MachineId, Pat, Primitive, Shape, Stmt, StmtKind, Ty, Unary, VarId, visit,
};

use super::note::{Cause, CopyNote};
use super::{Copied, address, has_collection};
use crate::rust::Context;

impl Context<'_> {
    /// Returns the notes for the code that has been generated, in the order of the text.
    pub(in crate::rust) fn copy_notes(&self) -> Vec<Diagnostic> {
        let mut known = Known::default();
        loop {
            let mut search = Search { context: self, known: known.clone(), notes: BTreeSet::new() };
            search.system();
            if search.known == known {
                return search.notes.iter().map(CopyNote::diagnostic).collect();
            }
            known = search.known;
        }
    }
}

/// A value that has a collection of the state.
#[derive(Clone, PartialEq, Eq)]
struct Source {
    /// The part of the state, such as `Log.entries`.
    part: String,
    /// The last place in the user's text that has passed the value on.
    span: Span,
    /// Whether a loop has computed the value from that part, so that it is no copy of the part.
    is_computed: bool,
}

/// The facts that one round of the search needs from the round before.
#[derive(Clone, Default, PartialEq, Eq)]
struct Known {
    params: BTreeMap<(FunctionId, usize), Source>,
    /// The functions that can return a collection of the state.
    results: BTreeSet<FunctionId>,
    /// The parts of the state to whose lists some code adds elements.
    growing: BTreeSet<String>,
    /// The locals that go into a message on each path after their definition, each with the address
    /// of its table.
    sent: BTreeSet<(usize, LocalId)>,
}

struct Search<'a> {
    context: &'a Context<'a>,
    known: Known,
    notes: BTreeSet<CopyNote>,
}

/// The use of a value.
#[derive(Clone)]
enum Use {
    /// It goes into a message, so its copy is no waste.
    Sent,
    /// A copy has this cause.
    Kept(Cause),
}

/// The copy of up to this many elements at an end of a list gets no note.
const FEW_ELEMENTS: i64 = 64;

const STORED: Use = Use::Kept(Cause::TwoVersions);

impl<'a> Search<'a> {
    fn system(&mut self) {
        let context = self.context;
        for machine in context.machines() {
            for action in &machine.machine.actions {
                let span = widest_own_place(context, action);
                let mut code = Code::new(self, Some(machine.id), &action.locals, span);
                code.block(&action.body);
                code.saved_variables(machine.id, action);
            }
        }
        for (function, id) in context.system.functions.iter().zip((0..).map(FunctionId)) {
            if context.facts.function(id).is_used {
                let mut code = Code::of_function(self, id, &function.locals);
                if code.expr(&function.body, &STORED).is_some() {
                    self.known.results.insert(id);
                }
            }
        }
        for id in context.facts.procedures() {
            let procedure = &context.system[id];
            Code::of_function(self, procedure.function, &procedure.locals).block(&procedure.body);
        }
    }
}

/// The search in one action, function or procedure.
struct Code<'s, 'a> {
    search: &'s mut Search<'a>,
    machine: Option<MachineId>,
    locals: &'a [Local],
    sources: BTreeMap<LocalId, Source>,
    /// The number of conditionals around the current code.
    branches: usize,
    /// For each local, the number of conditionals around its definition. Parameters are left out.
    defined_within: BTreeMap<LocalId, usize>,
    /// The innermost place around the current code that is in the user's text.
    span: Option<Span>,
}

impl<'s, 'a> Code<'s, 'a> {
    fn new(
        search: &'s mut Search<'a>,
        machine: Option<MachineId>,
        locals: &'a [Local],
        span: Option<Span>,
    ) -> Self {
        Self {
            search,
            machine,
            locals,
            sources: BTreeMap::new(),
            branches: 0,
            defined_within: BTreeMap::new(),
            span,
        }
    }

    fn of_function(search: &'s mut Search<'a>, id: FunctionId, locals: &'a [Local]) -> Self {
        let params = search.known.params.range((id, 0)..=(id, usize::MAX));
        let params = params.map(|((_, param), source)| (LocalId(*param as u32), source.clone()));
        let sources = params.collect();
        let function = &search.context.system[id];
        let is_written = !search.context.sources.is_library(function.span);
        let span = is_written.then_some(function.body.span);
        Self { sources, ..Self::new(search, None, locals, span) }
    }

    fn has_collection(&self, ty: &Ty) -> bool {
        has_collection(self.search.context.system, ty)
    }

    fn type_of(&self, local: LocalId) -> &'a Ty {
        &self.locals.get(local.index()).expect("verified IR declares its locals").ty
    }

    fn is_copied(&self, copied: Copied) -> bool {
        self.search.context.used.copies.has(copied)
    }

    /// Returns the part of the state that a note about a copy of the type `ty` names. Returns
    /// `None` if all lists of the copy can have arrived in messages, and none of them grows.
    fn noted_part(&self, source: &Source, ty: &Ty) -> Option<String> {
        let is_within = |inner: &str, outer: &str| {
            inner.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let mut growing = self.search.known.growing.iter();
        if let Some(inner) = growing.clone().find(|part| is_within(part, &source.part)) {
            return Some(inner.clone());
        }
        let system = self.search.context.system;
        let is_received = |list: &Ty| {
            let mut received =
                system.messages.iter().filter(|it| it.direction != Direction::Output);
            received.any(|message| system.any_type(&message.ty, &mut |part| part == list))
        };
        let has_own_list =
            system.any_type(ty, &mut |part| part.element().is_some() && !is_received(part));
        (has_own_list || growing.any(|outer| is_within(&source.part, outer)))
            .then(|| source.part.clone())
    }

    fn add_note(&mut self, source: &Source, ty: &Ty, usage: &Use) {
        let Use::Kept(cause) = usage else { return };
        if source.is_computed {
            return;
        }
        let Some(part) = self.noted_part(source, ty) else { return };
        let span = self.span.unwrap_or(source.span);
        let is_spawned = self.machine.is_some_and(|id| id != self.search.context.system.root);
        let cause = if is_spawned { Cause::InSubProcess } else { cause.clone() };
        self.search.notes.insert(CopyNote { span, part, cause });
    }

    /// Adds the notes for the variables that are copied before an action of a machine begins.
    fn saved_variables(&mut self, machine: MachineId, action: &Action) {
        let context = self.search.context;
        let trigger = action.trigger;
        for (var, declared) in context.machine(machine).vars() {
            let is_copied = self.is_copied(Copied::OldValue(machine, trigger, var))
                || self.is_copied(Copied::Rollback(machine, trigger, var))
                || self.is_copied(Copied::Snapshot(machine, trigger));
            if is_copied && self.has_collection(&declared.ty) {
                self.add_note(&self.variable(var), &declared.ty, &STORED);
            }
        }
    }

    fn variable(&self, var: VarId) -> Source {
        let machine = self.machine.expect("verified IR reads state in machines alone");
        let declared = &self.search.context.system[machine][var];
        Source { part: declared.name.to_string(), span: declared.span, is_computed: false }
    }

    fn block(&mut self, block: &[Stmt]) {
        for stmt in block {
            self.stmt(stmt);
        }
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn stmt(&mut self, stmt: &Stmt) {
        let usage = match &stmt.kind {
            StmtKind::Let(pat, value) => return self.define(pat, value),
            StmtKind::Case(matched, arms) => {
                let source = self.expr(matched, &STORED);
                return self.in_branches(|this| {
                    for (shape, arm) in arms {
                        this.bind_shape(shape, matched, source.as_ref());
                        this.block(arm);
                    }
                });
            }
            StmtKind::If(condition, yes, no) => {
                self.expr(condition, &STORED);
                return self.in_branches(|this| {
                    this.block(yes);
                    this.block(no);
                });
            }
            StmtKind::For(pat, list, body) => {
                let source = self.expr(list, &STORED);
                self.bind(pat, source.as_ref());
                return self.block(body);
            }
            StmtKind::InPlace(InPlace::Run(id, args)) => {
                self.call(self.search.context.system[*id].function, args);
                return;
            }
            StmtKind::InPlace(change @ InPlace::Initialise { value, .. }) => {
                let local = change.initialised_local().expect("the statement has a local");
                return self.define(&Pat::Local(local), value);
            }
            StmtKind::InPlace(InPlace::Write {
                place, edit: Edit::Append | Edit::Prepend, ..
            }) => {
                let list = self.expr(place, &STORED);
                self.search.known.growing.extend(list.map(|list| list.part));
                STORED
            }
            StmtKind::Send { .. } | StmtKind::Perform(_) | StmtKind::Yield(_) => Use::Sent,
            StmtKind::Spawn { .. } => Use::Kept(Cause::Spawned),
            StmtKind::Set(..) | StmtKind::Step { .. } | StmtKind::Stop | StmtKind::InPlace(_) => {
                STORED
            }
        };
        for expr in visit::exprs(stmt) {
            self.expr(expr, &usage);
        }
        for inner in visit::blocks(stmt) {
            self.block(inner);
        }
    }

    /// Searches the branches of a conditional.
    fn in_branches<T>(&mut self, search: impl FnOnce(&mut Self) -> T) -> T {
        self.branches += 1;
        let found = search(self);
        self.branches -= 1;
        found
    }

    fn define(&mut self, pat: &Pat, value: &Expr) {
        let usage = match pat {
            Pat::Local(local) => self.use_of_local(*local, Cause::TwoVersions),
            Pat::Tuple(_) if value.is_path() => Use::Kept(Cause::Nested),
            Pat::Tuple(_) | Pat::Wild => STORED,
        };
        let source = self.expr(value, &usage);
        self.bind(pat, source.as_ref());
        let (Pat::Tuple(pats), Some(source)) = (pat, source) else { return };
        for (pat, ty) in pats.iter().zip(value.ty.parts()) {
            if self.is_copied(Copied::Component(address(pat))) && self.has_collection(ty) {
                self.add_note(&source, ty, &STORED);
            }
        }
    }

    fn use_of_local(&self, local: LocalId, cause: Cause) -> Use {
        let is_sent = self.search.known.sent.contains(&(self.locals.as_ptr().addr(), local));
        if is_sent { Use::Sent } else { Use::Kept(cause) }
    }

    /// Gives the locals of a pattern the source of their value, if they can have a collection.
    fn bind(&mut self, pat: &Pat, source: Option<&Source>) {
        let Some(source) = source else { return };
        visit::bound(pat, &mut |local| {
            self.defined_within.insert(local, self.branches);
            if self.has_collection(self.type_of(local)) {
                self.sources.insert(local, source.clone());
            }
        });
    }

    fn bind_shape(&mut self, shape: &Shape, matched: &Expr, source: Option<&Source>) {
        let Some(source) = source else { return };
        for pat in shape.pats() {
            self.bind(pat, Some(source));
            let is_element = matched.ty.element().is_some() || matches!(pat, Pat::Tuple(_));
            let cause = if is_element { Cause::Nested } else { Cause::TwoVersions };
            visit::bound(pat, &mut |local| {
                if self.sources.contains_key(&local)
                    && self.is_copied(Copied::Binding(address(shape), local))
                {
                    self.add_note(
                        source,
                        self.type_of(local),
                        &self.use_of_local(local, cause.clone()),
                    );
                }
            });
        }
    }

    /// Searches the arguments of a function, and returns the source of its result.
    fn call(&mut self, id: FunctionId, args: &[Expr]) -> Option<Source> {
        let usage = Use::Kept(cause_of_argument(self.search.context, id));
        let mut first = None;
        for (param, arg) in args.iter().enumerate() {
            let Some(source) = self.expr(arg, &usage) else { continue };
            let passed = Source { span: self.span.unwrap_or(source.span), ..source };
            if !passed.is_computed {
                self.search.known.params.entry((id, param)).or_insert_with(|| passed.clone());
            }
            first.get_or_insert(passed);
        }
        first.filter(|_| self.search.known.results.contains(&id))
    }

    /// Searches an expression, and returns its source if its value has a collection of the state.
    fn expr(&mut self, expr: &Expr, usage: &Use) -> Option<Source> {
        let outer = self.span;
        if has_own_place(self.search.context, expr) {
            self.span = Some(expr.span);
        }
        let source = self.source_of(expr, usage).filter(|_| self.has_collection(&expr.ty));
        if let Some(source) = &source {
            if self.is_copied(Copied::Value(address(expr))) {
                let is_lookup = matches!(
                    expr.kind,
                    ExprKind::Primitive(Primitive::Nth | Primitive::MapFind, _)
                );
                let usage = if is_lookup && !matches!(usage, Use::Sent) {
                    &Use::Kept(Cause::Nested)
                } else {
                    usage
                };
                self.add_note(source, &expr.ty, usage);
            }
            let has_nested = expr.ty.parts().into_iter().any(|part| self.has_collection(part));
            if has_nested && self.is_copied(Copied::Elements(address(expr))) {
                self.add_note(source, &expr.ty, &Use::Kept(Cause::Nested));
            }
        }
        self.span = outer;
        source
    }

    fn source_of(&mut self, expr: &Expr, usage: &Use) -> Option<Source> {
        match &expr.kind {
            ExprKind::When(var) | ExprKind::After(var) => Some(self.variable(*var)),
            ExprKind::Local(local) | ExprKind::Lazy(local) => {
                // A send in a branch may be rare, while each event pays for the copy before it.
                let defined_within = self.defined_within.get(local).copied().unwrap_or(0);
                if matches!(usage, Use::Sent) && defined_within == self.branches {
                    self.search.known.sent.insert((self.locals.as_ptr().addr(), *local));
                }
                self.sources.get(local).cloned()
            }
            ExprKind::Unary(Unary::Field(at), record) => {
                let source = self.expr(record, &STORED)?;
                let Some(field) = record.ty.fields().and_then(|it| it.get(*at as usize)) else {
                    return Some(source);
                };
                Some(Source { part: format!("{}.{field}", source.part), ..source })
            }
            ExprKind::Let(pat, value, body) => {
                self.define(pat, value);
                self.expr(body, usage)
            }
            ExprKind::If(condition, yes, no) => {
                self.expr(condition, &STORED);
                self.in_branches(|this| this.first_source([&**yes, &**no], usage))
            }
            ExprKind::Case(matched, arms) => {
                let source = self.expr(matched, &STORED);
                self.in_branches(|this| {
                    for (shape, _) in arms {
                        this.bind_shape(shape, matched, source.as_ref());
                    }
                    this.first_source(arms.iter().map(|(_, arm)| arm), usage)
                })
            }
            ExprKind::Each(pat, list, body) => {
                let source = self.expr(list, &STORED);
                self.bind(pat, source.as_ref());
                self.expr(body, usage);
                source.map(|list| Source { is_computed: true, ..list })
            }
            ExprKind::Fold(fold) => {
                let list = self.expr(&fold.list, &STORED);
                self.bind(&fold.element, list.as_ref());
                self.bind(&fold.tail, list.as_ref());
                let start = self.expr(&fold.start, usage);
                self.bind(&fold.state, start.as_ref());
                self.expr(&fold.step, usage);
                start.or(list.map(|list| Source { is_computed: true, ..list }))
            }
            ExprKind::Invoke(id, args) => self.call(*id, args),
            ExprKind::Lambda(_, body) => self.expr(body, &Use::Kept(Cause::Captured)),
            ExprKind::Message(_, body, _) => {
                self.expr(body, &Use::Sent);
                None
            }
            ExprKind::Primitive(Primitive::Take, args) if let [count, list] = &args[..] => {
                self.expr(count, &STORED);
                let source = self.expr(list, &STORED);
                source.filter(|_| !is_few(count))
            }
            ExprKind::Primitive(Primitive::Drop, args) if let [count, list] = &args[..] => {
                self.expr(count, &STORED);
                self.expr(list, &STORED).filter(|_| !is_all_but_few(count, list))
            }
            ExprKind::Binary(Binary::Append | Binary::Cons, front, back) => {
                let front = self.expr(front, usage).filter(|_| front.ty == expr.ty);
                let back = self.expr(back, usage);
                let lists = front.iter().chain(&back);
                self.search.known.growing.extend(lists.map(|list| list.part.clone()));
                front.or(back)
            }
            ExprKind::Tuple(values) if let Some(fields) = expr.ty.fields() => {
                let mut first = None;
                for (value, field) in values.iter().zip(fields) {
                    let Some(source) = self.expr(value, usage) else { continue };
                    // A record with `Log.entries` in its field `entries` is a version of `Log`.
                    let record =
                        source.part.strip_suffix(&format!(".{field}")).unwrap_or(&source.part);
                    first.get_or_insert(Source {
                        part: record.to_owned(),
                        is_computed: false,
                        ..source
                    });
                }
                first
            }
            ExprKind::Tuple(_)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Inl(_)
            | ExprKind::Inr(_)
            | ExprKind::Data(..)
            | ExprKind::Unary(Unary::ToBag | Unary::ToList, _)
            | ExprKind::Primitive(Primitive::Sign | Primitive::MapPut, _) => {
                self.first_source(visit::parts(expr), usage)
            }
            _ => self.first_source(visit::parts(expr), &STORED),
        }
    }

    /// Searches all of some expressions, and returns the source of the first that has one.
    fn first_source<'e>(
        &mut self,
        exprs: impl IntoIterator<Item = &'e Expr>,
        usage: &Use,
    ) -> Option<Source> {
        let mut first = None;
        for expr in exprs {
            let source = self.expr(expr, usage);
            first = first.or(source);
        }
        first
    }
}

/// Whether a number of elements is a small literal, as in `take 2 log`.
fn is_few(count: &Expr) -> bool {
    matches!(count.kind, ExprKind::Int(count) if count <= FEW_ELEMENTS)
}

/// Whether a number is the length of a list less a small literal, as in `drop (length log - 2)
/// log`.
fn is_all_but_few(count: &Expr, list: &Expr) -> bool {
    let ExprKind::Binary(Binary::Subtract, length, kept) = &count.kind else { return false };
    let ExprKind::Primitive(Primitive::Length, measured) = &length.kind else { return false };
    is_few(kept) && measured.iter().all(|measured| measured.is_same(list))
}

/// Returns the reason why a function would get a copy of the state.
fn cause_of_argument(context: &Context<'_>, id: FunctionId) -> Cause {
    let function = &context.system[id];
    let name = function.name.clone();
    let result = function.body.ty.state_of_step().unwrap_or(&function.body.ty);
    let mut params = function.locals.iter().take(function.params);
    if context.facts.function(id).loops {
        Cause::Loop(name)
    } else if result.is_large_record() && params.any(|param| param.ty == *result) {
        Cause::UnusedResult(name)
    } else {
        Cause::Argument(name)
    }
}

/// Whether the span of an expression is a place in a handler or a function of the user. A path may
/// have the span of its variable, and lowering gives that of a whole class to the code that it
/// adds.
fn has_own_place(context: &Context<'_>, expr: &Expr) -> bool {
    let mut variables = context.system.machines.iter().flat_map(|machine| &machine.vars);
    !expr.is_path()
        && !context.sources.is_library(expr.span)
        && !variables.any(|var| expr.span.contains(var.span))
}

/// Returns the widest such place in an action, which is most likely the body of its handler.
fn widest_own_place(context: &Context<'_>, action: &Action) -> Option<Span> {
    let mut spans = Vec::new();
    visit::each_expr(&action.body, &mut |part| {
        if has_own_place(context, part) {
            spans.push(part.span);
        }
    });
    spans.into_iter().max_by_key(|span| span.end - span.start)
}
