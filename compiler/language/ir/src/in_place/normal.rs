//! The normal form of definitions, in functions and in the actions of the installed machine.
//!
//! - A step is always taken apart into its state and its instructions.
//! - No local is an alias for a place, for a sublist of a place, or for the concatenated
//!   instructions of other locals.
//! - A lookup or a list that only one match or loop reads is inlined into that match or loop.
//! - A constant record that is read once, such as the default of a lookup, is inlined where it is
//!   read.
//!
//! [`check_normal_form`](crate::verify::check_normal_form) checks the result in every build.

use std::collections::{BTreeMap, BTreeSet};

use super::body::{fresh_local, let_stmt, local_name};
use crate::expr::{Binary, Expr, ExprKind, FoldKind, Pat, Primitive, Unary};
use crate::simplify::ANONYMOUS;
use crate::summaries::Summaries;
use crate::system::{Action, Function, Local, LocalId, Stmt, StmtKind, System, VarId};
use crate::visit;

/// Rewrites the definitions in `system` into the form that
/// [`with_in_place_updates`](super::with_in_place_updates) needs, without changing its meaning.
/// `variables` are the state variables that are updated in place.
pub fn normalise_definitions(system: &mut System, variables: &BTreeSet<VarId>) {
    let summaries = &Summaries::of_functions(&system.functions);
    for function in &mut system.functions {
        let mut uses = Uses::default();
        uses.collect_from_expr(&function.body, Depth::default());
        Normaliser::new(summaries, variables, uses, &mut function.locals)
            .normalise_expr(&mut function.body);
    }
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for action in &mut root.actions {
        let mut uses = Uses::default();
        uses.collect_from_block(&action.body, Depth::default());
        Normaliser::new(summaries, variables, uses, &mut action.locals)
            .normalise_block(&mut action.body);
    }
}

/// Normalises the definitions in `system` as `normalise_definitions` does, but does not count
/// reads, and so inlines no value just because it is read once.
pub fn substitute_trivial_definitions(system: &mut System, variables: &BTreeSet<VarId>) {
    let summaries = &Summaries::of_functions(&system.functions);
    for Function { locals, body, .. } in &mut system.functions {
        Normaliser::new(summaries, variables, Uses::default(), locals).normalise_expr(body);
    }
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for Action { locals, body, .. } in &mut root.actions {
        Normaliser::new(summaries, variables, Uses::default(), locals).normalise_block(body);
    }
}

/// How deeply some code is nested: the number of enclosing branches, and the number of enclosing
/// loops or lambdas.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Depth {
    branches: u32,
    loops: u32,
}

impl Depth {
    /// Returns the depth inside one more branch, which is also a loop or a lambda if `is_repeated`.
    fn one_level_deeper(self, is_repeated: bool) -> Self {
        Self { branches: self.branches + 1, loops: self.loops + u32::from(is_repeated) }
    }
}

/// Where a local is defined, and how it is read.
#[derive(Default)]
struct Use {
    defined: Depth,
    reads: usize,
    /// The depth of the last read.
    read: Depth,
    /// Whether the local is the subject of a match, a loop or a map query.
    is_inspected: bool,
}

#[derive(Default)]
struct Uses(BTreeMap<LocalId, Use>);

impl Uses {
    /// Records that the locals of `pat` are defined at `depth`.
    fn record_definition(&mut self, pat: &Pat, depth: Depth) {
        visit::each_bound_local(pat, &mut |id| self.0.entry(id).or_default().defined = depth);
    }

    /// If `value` is a local, records that it is the subject of a match, a loop or a map query.
    fn record_inspection(&mut self, value: &Expr) {
        if let ExprKind::Local(id) = value.without_conversions().kind {
            self.0.entry(id).or_default().is_inspected = true;
        }
    }

    fn collect_from_block(&mut self, block: &[Stmt], depth: Depth) {
        for stmt in block {
            match &stmt.kind {
                StmtKind::Let(pat, _) => self.record_definition(pat, depth),
                StmtKind::Case(value, _) | StmtKind::For(_, value, _) => {
                    self.record_inspection(value)
                }
                _ => {}
            }
            for expr in visit::exprs(stmt) {
                self.collect_from_expr(expr, depth);
            }
            let inside = depth.one_level_deeper(matches!(stmt.kind, StmtKind::For(..)));
            for block in visit::blocks(stmt) {
                self.collect_from_block(block, inside);
            }
        }
    }

    fn collect_from_expr(&mut self, expr: &Expr, depth: Depth) {
        match &expr.kind {
            ExprKind::Local(id) => {
                let local = self.0.entry(*id).or_default();
                local.reads += 1;
                local.read = depth;
            }
            ExprKind::Let(pat, ..) => self.record_definition(pat, depth),
            ExprKind::Case(value, _)
            | ExprKind::Each(_, value, _)
            | ExprKind::Unary(Unary::IsLeft, value) => self.record_inspection(value),
            ExprKind::Fold(fold) => self.record_inspection(&fold.list),
            ExprKind::Primitive(Primitive::MapFind | Primitive::MapSize, args) => {
                if let Some(map) = args.last() {
                    self.record_inspection(map);
                }
            }
            _ => {}
        }
        let certain = visit::always_evaluated_parts(expr).len();
        let repeats =
            matches!(expr.kind, ExprKind::Each(..) | ExprKind::Fold(_) | ExprKind::Lambda(..));
        for (index, part) in visit::parts(expr).into_iter().enumerate() {
            self.collect_from_expr(
                part,
                if index < certain { depth } else { depth.one_level_deeper(repeats) },
            );
        }
    }
}

struct Normaliser<'a> {
    summaries: &'a Summaries,
    /// The variables that are updated in place.
    variables: &'a BTreeSet<VarId>,
    uses: Uses,
    locals: &'a mut Vec<Local>,
    /// The values to substitute for the locals whose definitions have been removed.
    values: BTreeMap<LocalId, Expr>,
}

impl<'a> Normaliser<'a> {
    fn new(
        summaries: &'a Summaries,
        variables: &'a BTreeSet<VarId>,
        uses: Uses,
        locals: &'a mut Vec<Local>,
    ) -> Self {
        Self { summaries, variables, uses, locals, values: BTreeMap::new() }
    }

    fn normalise_block(&mut self, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            for expr in visit::exprs_mut(&mut stmt) {
                self.normalise_expr(expr);
            }
            if let StmtKind::Let(pat, value) = stmt.kind {
                let kept = self.normalise_definition(pat, value).into_iter();
                block.extend(kept.map(|(pat, value)| let_stmt(pat, value)));
                continue;
            }
            for inner in visit::blocks_mut(&mut stmt) {
                self.normalise_block(inner);
            }
            block.push(stmt);
        }
    }

    fn normalise_expr(&mut self, expr: &mut Expr) {
        match &mut expr.kind {
            ExprKind::Local(id) if let Some(value) = self.values.get(id) => {
                let span = if value.is_path() { expr.span } else { value.span };
                *expr = Expr { span, ..value.clone() };
                return;
            }
            ExprKind::Let(..) => return self.normalise_let(expr),
            ExprKind::Fold(fold) if fold.kind == FoldKind::Forward => {
                self.split_step_pattern(&mut fold.state, &fold.start);
            }
            _ => {}
        }
        for part in visit::parts_mut(expr) {
            self.normalise_expr(part);
        }
    }

    /// Normalises `expr`, which must be a `let`.
    fn normalise_let(&mut self, expr: &mut Expr) {
        let kind = std::mem::replace(&mut expr.kind, ExprKind::Unit);
        let ExprKind::Let(pat, mut value, mut body) = kind else { panic!("it is a definition") };
        self.normalise_expr(&mut value);
        let kept = self.normalise_definition(pat, *value);
        self.normalise_expr(&mut body);
        *expr = kept.into_iter().rfold(*body, |body, (pat, value)| {
            Expr::new(ExprKind::Let(pat, value.into(), body.into()), expr.ty.clone(), expr.span)
        });
    }

    /// If `pat` binds the whole of `step`, a pair of a state and instructions, replaces it by a
    /// pattern that binds the two parts.
    fn split_step_pattern(&mut self, pat: &mut Pat, step: &Expr) {
        let (Pat::Local(whole), Some(_)) = (&*pat, step.ty.state_of_step()) else { return };
        let mut pats = Vec::new();
        let mut parts = Vec::new();
        for (name, ty) in
            [local_name(self.locals, *whole), "sent".into()].into_iter().zip(step.ty.parts())
        {
            let part = fresh_local(self.locals, name, ty);
            pats.push(Pat::Local(part));
            parts.push(Expr::new(ExprKind::Local(part), ty.clone(), step.span));
        }
        self.values.insert(*whole, Expr::new(ExprKind::Tuple(parts), step.ty.clone(), step.span));
        *pat = Pat::Tuple(pats);
    }

    /// Inlines or splits the definition `let pat = value` where the normal form demands it, and
    /// returns the definitions that remain. `value` must be in normal form already.
    fn normalise_definition(&mut self, mut pat: Pat, mut value: Expr) -> Vec<(Pat, Expr)> {
        if let Pat::Local(id) = pat
            && (self.is_trivial(&value) || self.should_inline_at_only_read(id, &value))
        {
            let mut counts = Vec::new();
            self.bind_sublist_counts(&mut value, &mut counts);
            self.values.insert(id, value);
            return counts;
        }
        let (pats, parts) = match (&pat, &value.kind) {
            (Pat::Wild, _) if !self.summaries.may_fault(&value) => return Vec::new(),
            (Pat::Tuple(pats), ExprKind::Tuple(parts)) => (pats, parts.clone()),
            (Pat::Tuple(pats), _) if self.should_select_fields(&value) => {
                (pats, (0..pats.len()).map(|at| value.clone().select_field(at)).collect())
            }
            _ => {
                self.split_step_pattern(&mut pat, &value);
                return vec![(pat, value)];
            }
        };
        pats.iter()
            .zip(parts)
            .flat_map(|(pat, part)| self.normalise_definition(pat.clone(), part))
            .collect()
    }

    /// Binds each computed count in the nested `take` and `drop` of `sublist` to a new local, so
    /// that inlining the sublist does not repeat the computation.
    fn bind_sublist_counts(&mut self, sublist: &mut Expr, definitions: &mut Vec<(Pat, Expr)>) {
        let ExprKind::Primitive(Primitive::Take | Primitive::Drop, args) = &mut sublist.kind else {
            return;
        };
        let [count, list] = &mut args[..] else { panic!("a primitive has its arguments") };
        self.bind_sublist_counts(list, definitions);
        if !count.is_path() {
            let local = fresh_local(self.locals, ANONYMOUS.into(), &count.ty);
            let read = Expr::new(ExprKind::Local(local), count.ty.clone(), count.span);
            definitions.push((Pat::Local(local), std::mem::replace(count, read)));
        }
    }

    /// Returns whether the parts of `value` should be read by field selection instead of being
    /// bound by a pattern. That holds for a path to a large record, and for a large tuple that is a
    /// state variable or a field.
    fn should_select_fields(&self, value: &Expr) -> bool {
        let is_stored_tuple = value.ty.is_large_tuple()
            && !matches!(value.kind, ExprKind::Local(_))
            && self.is_trivial(value);
        is_stored_tuple || value.is_path() && value.ty.is_large_record()
    }

    /// Returns whether `value` costs nothing to repeat at each read, apart from the counts of
    /// sublists.
    fn is_trivial(&self, value: &Expr) -> bool {
        match &value.kind {
            ExprKind::Local(_) => true,
            ExprKind::When(var) | ExprKind::After(var) => {
                value.ty.is_large_record() || self.variables.contains(var)
            }
            ExprKind::Unary(Unary::Field(_), record) => self.is_trivial(record),
            _ if let Some(sublist) = value.as_sublist() => self.is_trivial(sublist.list),
            _ if !value.ty.is_instructions() => false,
            ExprKind::Bag(parts) | ExprKind::List(parts) => parts.is_empty(),
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => self.is_trivial(inner),
            ExprKind::Binary(Binary::Append, first, second) => {
                self.is_trivial(first) && self.is_trivial(second)
            }
            _ => false,
        }
    }

    /// Returns whether the local `id` is read exactly once, and its `value` should be inlined at
    /// that read.
    fn should_inline_at_only_read(&self, id: LocalId, value: &Expr) -> bool {
        let Some(Use { defined, reads: 1, read, is_inspected }) = self.uses.0.get(&id) else {
            return false;
        };
        let is_default = value.ty.is_large_record() && is_constant(value);
        let is_short = matches!(
            value.without_conversions().kind,
            ExprKind::Primitive(
                Primitive::MapFind | Primitive::FromUpto | Primitive::MapEntries,
                _
            ) | ExprKind::Invoke(..)
        );
        // An action would have to keep the old value of a variable that it sets in between.
        let mut may_change = false;
        visit::each_subexpr(value, &mut |part| {
            may_change |= matches!(part.kind, ExprKind::Childless(_) | ExprKind::When(_))
                && !part.ty.is_large_record();
        });
        (is_short && *is_inspected || is_default)
            && !may_change
            && (defined == read || defined.loops == read.loops && !self.summaries.may_fault(value))
    }
}

/// Whether a value consists of literals and constructors.
fn is_constant(value: &Expr) -> bool {
    match value.kind {
        ExprKind::Tuple(_)
        | ExprKind::List(_)
        | ExprKind::Bag(_)
        | ExprKind::Inl(_)
        | ExprKind::Inr(_)
        | ExprKind::Data(..)
        | ExprKind::Primitive(Primitive::MapEmpty, _) => {
            visit::parts(value).into_iter().all(is_constant)
        }
        _ => value.is_literal(),
    }
}
