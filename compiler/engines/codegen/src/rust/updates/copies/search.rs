//! Selects the recorded copies whose values come from the state.
//!
//! The search follows each collection from its state variable through patterns, locals and
//! arguments. It repeats over the whole system until the facts about the functions reach a fixed
//! point.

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
    /// Returns a note for each copy of a state collection in the code generated so far, in source
    /// order.
    pub(in crate::rust) fn copy_notes(&self) -> Vec<Diagnostic> {
        let mut known = Known::default();
        loop {
            let mut search = Search { context: self, known: known.clone(), notes: BTreeSet::new() };
            search.visit_system();
            if search.known == known {
                return search.notes.iter().map(CopyNote::to_diagnostic).collect();
            }
            known = search.known;
        }
    }
}

/// The origin of a value that contains a collection of the state.
#[derive(Clone, PartialEq, Eq)]
struct Source {
    /// The part of the state, such as `Log.entries`.
    part: String,
    /// The last location in the user's source file that passed the value on.
    span: Span,
    /// Whether a loop computed the value from that part of the state, in which case it is not a
    /// copy.
    is_computed: bool,
}

/// The facts that each round of the fixed-point search passes to the next round.
#[derive(Clone, Default, PartialEq, Eq)]
struct Known {
    params: BTreeMap<(FunctionId, usize), Source>,
    /// The functions that can return a collection of the state.
    results: BTreeSet<FunctionId>,
    /// The parts of the state that contain a list to which some code adds elements.
    growing: BTreeSet<String>,
    /// The locals that go into a message on every path after their definition. Each is paired with
    /// the address of its table of locals, which identifies its action or function.
    sent: BTreeSet<(usize, LocalId)>,
}

/// One round of the search over the whole system.
struct Search<'a> {
    context: &'a Context<'a>,
    known: Known,
    notes: BTreeSet<CopyNote>,
}

/// How a value is used, which determines whether copying it deserves a note.
#[derive(Clone)]
enum Use {
    /// The value goes into a message, so the copy is not wasted.
    Sent,
    /// The value is kept, and a copy of it is reported with this cause.
    Kept(Cause),
}

/// Copying at most this many elements from either end of a list gets no note.
const FEW_ELEMENTS: i64 = 64;

const STORED: Use = Use::Kept(Cause::TwoVersions);

impl<'a> Search<'a> {
    /// Searches all actions, and all functions and procedures that are used.
    fn visit_system(&mut self) {
        let context = self.context;
        for machine in context.reachable_machines() {
            for action in &machine.machine.actions {
                let span = widest_user_span(context, action);
                let mut code = Code::new(self, Some(machine.id), &action.locals, span);
                code.visit_block(&action.body);
                code.note_saved_variables(machine.id, action);
            }
        }
        for (function, id) in context.system.functions.iter().zip((0..).map(FunctionId)) {
            if context.facts.function(id).is_used {
                let mut code = Code::of_function(self, id, &function.locals);
                if code.visit_expr(&function.body, &STORED).is_some() {
                    self.known.results.insert(id);
                }
            }
        }
        for id in context.facts.used_procedures() {
            let procedure = &context.system[id];
            Code::of_function(self, procedure.function, &procedure.locals)
                .visit_block(&procedure.body);
        }
    }
}

/// The state of the search within one action, function or procedure.
struct Code<'s, 'a> {
    search: &'s mut Search<'a>,
    machine: Option<MachineId>,
    locals: &'a [Local],
    sources: BTreeMap<LocalId, Source>,
    /// The number of conditionals around the current code.
    branches: usize,
    /// For each local, the number of conditionals around its definition. Parameters are left out.
    defined_within: BTreeMap<LocalId, usize>,
    /// The span of the innermost enclosing expression that is in the user's source file.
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

    /// Starts the search in function `id`, whose parameters have the sources found at its call
    /// sites so far.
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
        self.search.context.used.copies.contains(copied)
    }

    /// Returns the part of the state that a note should name when a value of type `ty` from
    /// `source` is copied. Returns `None` if all lists in the value can have arrived in messages,
    /// and none of them grows.
    fn part_to_report(&self, source: &Source, ty: &Ty) -> Option<String> {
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
            received.any(|message| system.any_nested_type(&message.ty, &mut |part| part == list))
        };
        let has_own_list = system
            .any_nested_type(ty, &mut |part| part.element_type().is_some() && !is_received(part));
        (has_own_list || growing.any(|outer| is_within(&source.part, outer)))
            .then(|| source.part.clone())
    }

    /// Adds a note about a copy of a value from `source`, unless the value is sent, is computed by
    /// a loop, or costs no more than a message.
    fn add_note(&mut self, source: &Source, ty: &Ty, usage: &Use) {
        let Use::Kept(cause) = usage else { return };
        if source.is_computed {
            return;
        }
        let Some(part) = self.part_to_report(source, ty) else { return };
        let span = self.span.unwrap_or(source.span);
        let is_spawned = self.machine.is_some_and(|id| id != self.search.context.system.root);
        let cause = if is_spawned { Cause::InSubProcess } else { cause.clone() };
        self.search.notes.insert(CopyNote { span, part, cause });
    }

    /// Adds a note for each variable with a collection that is copied before `action` begins.
    fn note_saved_variables(&mut self, machine: MachineId, action: &Action) {
        let context = self.search.context;
        let trigger = action.trigger;
        for (var, declared) in context.machine(machine).vars() {
            let is_copied = self.is_copied(Copied::OldValue(machine, trigger, var))
                || self.is_copied(Copied::Rollback(machine, trigger, var))
                || self.is_copied(Copied::Snapshot(machine, trigger));
            if is_copied && self.has_collection(&declared.ty) {
                self.add_note(&self.source_of_variable(var), &declared.ty, &STORED);
            }
        }
    }

    fn source_of_variable(&self, var: VarId) -> Source {
        let machine = self.machine.expect("verified IR reads state in machines alone");
        let declared = &self.search.context.system[machine][var];
        Source { part: declared.name.to_string(), span: declared.span, is_computed: false }
    }

    fn visit_block(&mut self, block: &[Stmt]) {
        for stmt in block {
            self.visit_stmt(stmt);
        }
    }

    /// Searches `stmt` and its nested blocks for copies of state collections.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn visit_stmt(&mut self, stmt: &Stmt) {
        let usage = match &stmt.kind {
            StmtKind::Let(pat, value) => return self.visit_definition(pat, value),
            StmtKind::Case(matched, arms) => {
                let source = self.visit_expr(matched, &STORED);
                return self.in_branches(|this| {
                    for (shape, arm) in arms {
                        this.bind_shape(shape, matched, source.as_ref());
                        this.visit_block(arm);
                    }
                });
            }
            StmtKind::If(condition, yes, no) => {
                self.visit_expr(condition, &STORED);
                return self.in_branches(|this| {
                    this.visit_block(yes);
                    this.visit_block(no);
                });
            }
            StmtKind::For(pat, list, body) => {
                let source = self.visit_expr(list, &STORED);
                self.bind_pattern(pat, source.as_ref());
                return self.visit_block(body);
            }
            StmtKind::InPlace(InPlace::Run(id, args)) => {
                self.visit_call(self.search.context.system[*id].function, args);
                return;
            }
            StmtKind::InPlace(change @ InPlace::Initialise { value, .. }) => {
                let local = change.initialised_local().expect("the statement has a local");
                return self.visit_definition(&Pat::Local(local), value);
            }
            StmtKind::InPlace(InPlace::Write {
                place, edit: Edit::Append | Edit::Prepend, ..
            }) => {
                let list = self.visit_expr(place, &STORED);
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
            self.visit_expr(expr, &usage);
        }
        for inner in visit::blocks(stmt) {
            self.visit_block(inner);
        }
    }

    /// Runs `search` with the nesting depth of conditionals increased by one.
    fn in_branches<T>(&mut self, search: impl FnOnce(&mut Self) -> T) -> T {
        self.branches += 1;
        let found = search(self);
        self.branches -= 1;
        found
    }

    /// Searches `let pat = value`, and passes the source of `value` on to the locals of `pat`.
    fn visit_definition(&mut self, pat: &Pat, value: &Expr) {
        let usage = match pat {
            Pat::Local(local) => self.use_of_local(*local, Cause::TwoVersions),
            Pat::Tuple(_) if value.is_path() => Use::Kept(Cause::Nested),
            Pat::Tuple(_) | Pat::Wild => STORED,
        };
        let source = self.visit_expr(value, &usage);
        self.bind_pattern(pat, source.as_ref());
        let (Pat::Tuple(pats), Some(source)) = (pat, source) else { return };
        for (pat, ty) in pats.iter().zip(value.ty.parts()) {
            if self.is_copied(Copied::Component(address(pat))) && self.has_collection(ty) {
                self.add_note(&source, ty, &STORED);
            }
        }
    }

    /// Returns `Use::Sent` if `local` always goes into a message, and otherwise `Use::Kept(cause)`.
    fn use_of_local(&self, local: LocalId, cause: Cause) -> Use {
        let is_sent = self.search.known.sent.contains(&(self.locals.as_ptr().addr(), local));
        if is_sent { Use::Sent } else { Use::Kept(cause) }
    }

    /// Records `source` as the origin of each local of `pat` whose type can contain a collection.
    fn bind_pattern(&mut self, pat: &Pat, source: Option<&Source>) {
        let Some(source) = source else { return };
        visit::each_bound_local(pat, &mut |local| {
            self.defined_within.insert(local, self.branches);
            if self.has_collection(self.type_of(local)) {
                self.sources.insert(local, source.clone());
            }
        });
    }

    /// Records `source` as the origin of the locals of a match arm, and adds a note for each local
    /// that the arm copies.
    fn bind_shape(&mut self, shape: &Shape, matched: &Expr, source: Option<&Source>) {
        let Some(source) = source else { return };
        for pat in shape.pats() {
            self.bind_pattern(pat, Some(source));
            let is_element = matched.ty.element_type().is_some() || matches!(pat, Pat::Tuple(_));
            let cause = if is_element { Cause::Nested } else { Cause::TwoVersions };
            visit::each_bound_local(pat, &mut |local| {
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

    /// Searches the arguments of a call of function `id`, and returns the source of its result.
    fn visit_call(&mut self, id: FunctionId, args: &[Expr]) -> Option<Source> {
        let usage = Use::Kept(cause_of_argument(self.search.context, id));
        let mut first = None;
        for (param, arg) in args.iter().enumerate() {
            let Some(source) = self.visit_expr(arg, &usage) else { continue };
            let passed = Source { span: self.span.unwrap_or(source.span), ..source };
            if !passed.is_computed {
                self.search.known.params.entry((id, param)).or_insert_with(|| passed.clone());
            }
            first.get_or_insert(passed);
        }
        if self.search.known.results.contains(&id) { first } else { None }
    }

    /// Searches `expr` for copies, and returns its source if its value contains a collection of the
    /// state.
    fn visit_expr(&mut self, expr: &Expr, usage: &Use) -> Option<Source> {
        let outer = self.span;
        if has_user_span(self.search.context, expr) {
            self.span = Some(expr.span);
        }
        let source =
            self.visit_subexpressions(expr, usage).filter(|_| self.has_collection(&expr.ty));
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

    /// Searches the subexpressions of `expr`, and derives the source of `expr` from theirs.
    fn visit_subexpressions(&mut self, expr: &Expr, usage: &Use) -> Option<Source> {
        match &expr.kind {
            ExprKind::When(var) | ExprKind::After(var) => Some(self.source_of_variable(*var)),
            ExprKind::Local(local) | ExprKind::Lazy(local) => {
                // A send in a branch may be rare, while each event pays for the copy before it.
                let defined_within = self.defined_within.get(local).copied().unwrap_or(0);
                if matches!(usage, Use::Sent) && defined_within == self.branches {
                    self.search.known.sent.insert((self.locals.as_ptr().addr(), *local));
                }
                self.sources.get(local).cloned()
            }
            ExprKind::Unary(Unary::Field(at), record) => {
                let source = self.visit_expr(record, &STORED)?;
                let Some(field) = record.ty.field_names().and_then(|it| it.get(*at as usize))
                else {
                    return Some(source);
                };
                Some(Source { part: format!("{}.{field}", source.part), ..source })
            }
            ExprKind::Let(pat, value, body) => {
                self.visit_definition(pat, value);
                self.visit_expr(body, usage)
            }
            ExprKind::If(condition, yes, no) => {
                self.visit_expr(condition, &STORED);
                self.in_branches(|this| this.first_source([&**yes, &**no], usage))
            }
            ExprKind::Case(matched, arms) => {
                let source = self.visit_expr(matched, &STORED);
                self.in_branches(|this| {
                    for (shape, _) in arms {
                        this.bind_shape(shape, matched, source.as_ref());
                    }
                    this.first_source(arms.iter().map(|(_, arm)| arm), usage)
                })
            }
            ExprKind::Each(pat, list, body) => {
                let source = self.visit_expr(list, &STORED);
                self.bind_pattern(pat, source.as_ref());
                self.visit_expr(body, usage);
                source.map(|list| Source { is_computed: true, ..list })
            }
            ExprKind::Fold(fold) => {
                let list = self.visit_expr(&fold.list, &STORED);
                self.bind_pattern(&fold.element, list.as_ref());
                self.bind_pattern(&fold.tail, list.as_ref());
                let start = self.visit_expr(&fold.start, usage);
                self.bind_pattern(&fold.state, start.as_ref());
                self.visit_expr(&fold.step, usage);
                start.or(list.map(|list| Source { is_computed: true, ..list }))
            }
            ExprKind::Invoke(id, args) => self.visit_call(*id, args),
            ExprKind::Lambda(_, body) => self.visit_expr(body, &Use::Kept(Cause::Captured)),
            ExprKind::Message(_, body, _) => {
                self.visit_expr(body, &Use::Sent);
                None
            }
            ExprKind::Primitive(Primitive::Take, args) if let [count, list] = &args[..] => {
                self.visit_expr(count, &STORED);
                let source = self.visit_expr(list, &STORED);
                if is_small_count(count) { None } else { source }
            }
            ExprKind::Primitive(Primitive::Drop, args) if let [count, list] = &args[..] => {
                self.visit_expr(count, &STORED);
                let source = self.visit_expr(list, &STORED);
                if is_all_but_few(count, list) { None } else { source }
            }
            ExprKind::Binary(Binary::Append | Binary::Cons, front, back) => {
                let source = self.visit_expr(front, usage);
                let front = if front.ty == expr.ty { source } else { None };
                let back = self.visit_expr(back, usage);
                let lists = front.iter().chain(&back);
                self.search.known.growing.extend(lists.map(|list| list.part.clone()));
                front.or(back)
            }
            ExprKind::Tuple(values) if let Some(fields) = expr.ty.field_names() => {
                let mut first = None;
                for (value, field) in values.iter().zip(fields) {
                    let Some(source) = self.visit_expr(value, usage) else { continue };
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

    /// Searches all `exprs`, and returns the first source that is found.
    fn first_source<'e>(
        &mut self,
        exprs: impl IntoIterator<Item = &'e Expr>,
        usage: &Use,
    ) -> Option<Source> {
        let mut first = None;
        for expr in exprs {
            let source = self.visit_expr(expr, usage);
            first = first.or(source);
        }
        first
    }
}

/// Returns whether `count` is a small literal, as in `take 2 log`.
fn is_small_count(count: &Expr) -> bool {
    matches!(count.kind, ExprKind::Int(count) if count <= FEW_ELEMENTS)
}

/// Returns whether `count` is the length of `list` minus a small literal, as in
/// `drop (length log - 2) log`.
fn is_all_but_few(count: &Expr, list: &Expr) -> bool {
    let ExprKind::Binary(Binary::Subtract, length, kept) = &count.kind else { return false };
    let ExprKind::Primitive(Primitive::Length, measured) = &length.kind else { return false };
    is_small_count(kept) && measured.iter().all(|measured| measured.is_same(list))
}

/// Returns the reason why function `id` would receive a copy of the state as its argument.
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

/// Returns whether the span of `expr` points into a handler or function that the user wrote. Spans
/// can mislead: a path may have the span of its variable, and code that lowering adds has the span
/// of a whole class.
fn has_user_span(context: &Context<'_>, expr: &Expr) -> bool {
    let mut variables = context.system.machines.iter().flat_map(|machine| &machine.vars);
    !expr.is_path()
        && !context.sources.is_library(expr.span)
        && !variables.any(|var| expr.span.contains(var.span))
}

/// Returns the widest span of user-written code in `action`, which is most likely the body of its
/// handler.
fn widest_user_span(context: &Context<'_>, action: &Action) -> Option<Span> {
    let mut spans = Vec::new();
    visit::each_expr(&action.body, &mut |part| {
        if has_user_span(context, part) {
            spans.push(part.span);
        }
    });
    spans.into_iter().max_by_key(|span| span.end - span.start)
}
