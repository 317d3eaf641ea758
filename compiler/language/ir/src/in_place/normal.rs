//! The normal form of definitions, in functions and in the actions of the installed machine.
//!
//! - A step is always taken apart into its state and its instructions.
//! - No local names a place, a sublist of one, or the joined instructions of other locals.
//! - A lookup or a list that only one match or loop reads stands in that match or loop.
//! - A constant record that is read once, such as the default of a lookup, stands where it is read.
//!
//! [`verify::normal_form`](crate::verify::normal_form) checks the result in every build.

use std::collections::{BTreeMap, BTreeSet};

use super::body::{definition, fresh, name_of};
use crate::expr::{Binary, Expr, ExprKind, FoldKind, Pat, Primitive, Unary};
use crate::simplify::ANONYMOUS;
use crate::summaries::Summaries;
use crate::system::{Action, Function, Local, LocalId, Stmt, StmtKind, System, VarId};
use crate::visit;

/// Brings a system into the form that [`transform`](super::transform) needs. Its meaning stays.
/// The `variables` are updated in place.
pub fn normalise(system: &mut System, variables: &BTreeSet<VarId>) {
    let summaries = &Summaries::of(&system.functions);
    for function in &mut system.functions {
        let mut uses = Uses::default();
        uses.expr(&function.body, Depth::default());
        Normaliser::new(summaries, variables, uses, &mut function.locals).expr(&mut function.body);
    }
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for action in &mut root.actions {
        let mut uses = Uses::default();
        uses.block(&action.body, Depth::default());
        Normaliser::new(summaries, variables, uses, &mut action.locals).block(&mut action.body);
    }
}

/// Does the same without moving any value to its only read, for which it would need the uses.
pub fn substitute_trivial_definitions(system: &mut System, variables: &BTreeSet<VarId>) {
    let summaries = &Summaries::of(&system.functions);
    for Function { locals, body, .. } in &mut system.functions {
        Normaliser::new(summaries, variables, Uses::default(), locals).expr(body);
    }
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for Action { locals, body, .. } in &mut root.actions {
        Normaliser::new(summaries, variables, Uses::default(), locals).block(body);
    }
}

/// The numbers of branches, and of loops or function values, around some code.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Depth {
    branches: u32,
    loops: u32,
}

impl Depth {
    fn inside(self, is_repeated: bool) -> Self {
        Self { branches: self.branches + 1, loops: self.loops + u32::from(is_repeated) }
    }
}

/// The definition and the reads of a local.
#[derive(Default)]
struct Use {
    defined: Depth,
    reads: usize,
    /// The depth of the last read.
    read: Depth,
    /// Whether a match or loop goes over it.
    is_inspected: bool,
}

#[derive(Default)]
struct Uses(BTreeMap<LocalId, Use>);

impl Uses {
    fn define(&mut self, pat: &Pat, depth: Depth) {
        visit::bound(pat, &mut |id| self.0.entry(id).or_default().defined = depth);
    }

    fn inspect(&mut self, value: &Expr) {
        if let ExprKind::Local(id) = value.bare().kind {
            self.0.entry(id).or_default().is_inspected = true;
        }
    }

    fn block(&mut self, block: &[Stmt], depth: Depth) {
        for stmt in block {
            match &stmt.kind {
                StmtKind::Let(pat, _) => self.define(pat, depth),
                StmtKind::Case(value, _) | StmtKind::For(_, value, _) => self.inspect(value),
                _ => {}
            }
            visit::exprs(stmt).into_iter().for_each(|expr| self.expr(expr, depth));
            let inside = depth.inside(matches!(stmt.kind, StmtKind::For(..)));
            visit::blocks(stmt).into_iter().for_each(|block| self.block(block, inside));
        }
    }

    fn expr(&mut self, expr: &Expr, depth: Depth) {
        match &expr.kind {
            ExprKind::Local(id) => {
                let local = self.0.entry(*id).or_default();
                local.reads += 1;
                local.read = depth;
            }
            ExprKind::Let(pat, ..) => self.define(pat, depth),
            ExprKind::Case(value, _)
            | ExprKind::Each(_, value, _)
            | ExprKind::Unary(Unary::IsLeft, value) => self.inspect(value),
            ExprKind::Fold(fold) => self.inspect(&fold.list),
            ExprKind::Primitive(Primitive::MapFind | Primitive::MapSize, args) => {
                args.last().into_iter().for_each(|map| self.inspect(map));
            }
            _ => {}
        }
        let certain = visit::certain(expr).len();
        let repeats =
            matches!(expr.kind, ExprKind::Each(..) | ExprKind::Fold(_) | ExprKind::Lambda(..));
        for (index, part) in visit::parts(expr).into_iter().enumerate() {
            self.expr(part, if index < certain { depth } else { depth.inside(repeats) });
        }
    }
}

struct Normaliser<'a> {
    summaries: &'a Summaries,
    /// The variables that are updated in place.
    variables: &'a BTreeSet<VarId>,
    uses: Uses,
    locals: &'a mut Vec<Local>,
    /// The values of the locals whose definitions are gone.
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

    fn block(&mut self, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            visit::exprs_mut(&mut stmt).into_iter().for_each(|expr| self.expr(expr));
            if let StmtKind::Let(pat, value) = stmt.kind {
                let kept = self.define(pat, value).into_iter();
                block.extend(kept.map(|(pat, value)| definition(pat, value)));
                continue;
            }
            visit::blocks_mut(&mut stmt).into_iter().for_each(|inner| self.block(inner));
            block.push(stmt);
        }
    }

    fn expr(&mut self, expr: &mut Expr) {
        match &mut expr.kind {
            ExprKind::Local(id) if let Some(value) = self.values.get(id) => {
                let span = if value.is_path() { expr.span } else { value.span };
                *expr = Expr { span, ..value.clone() };
                return;
            }
            ExprKind::Let(..) => return self.definitions(expr),
            ExprKind::Fold(fold) if fold.kind == FoldKind::Forward => {
                self.split(&mut fold.state, &fold.start);
            }
            _ => {}
        }
        visit::parts_mut(expr).into_iter().for_each(|part| self.expr(part));
    }

    fn definitions(&mut self, expr: &mut Expr) {
        let kind = std::mem::replace(&mut expr.kind, ExprKind::Unit);
        let ExprKind::Let(pat, mut value, mut body) = kind else { panic!("it is a definition") };
        self.expr(&mut value);
        let kept = self.define(pat, *value);
        self.expr(&mut body);
        *expr = kept.into_iter().rfold(*body, |body, (pat, value)| {
            Expr::new(ExprKind::Let(pat, value.into(), body.into()), expr.ty.clone(), expr.span)
        });
    }

    /// Makes a pattern that names a whole step take it apart.
    fn split(&mut self, pat: &mut Pat, step: &Expr) {
        let (Pat::Local(whole), Some(_)) = (&*pat, step.ty.state_of_step()) else { return };
        let mut pats = Vec::new();
        let mut parts = Vec::new();
        for (name, ty) in
            [name_of(self.locals, *whole), "sent".into()].into_iter().zip(step.ty.parts())
        {
            let part = fresh(self.locals, name, ty);
            pats.push(Pat::Local(part));
            parts.push(Expr::new(ExprKind::Local(part), ty.clone(), step.span));
        }
        self.values.insert(*whole, Expr::new(ExprKind::Tuple(parts), step.ty.clone(), step.span));
        *pat = Pat::Tuple(pats);
    }

    /// The definitions that remain of one whose value is in normal form.
    fn define(&mut self, mut pat: Pat, mut value: Expr) -> Vec<(Pat, Expr)> {
        if let Pat::Local(id) = pat
            && (self.is_trivial(&value) || self.moves_to_read(id, &value))
        {
            let mut counts = Vec::new();
            self.name_counts(&mut value, &mut counts);
            self.values.insert(id, value);
            return counts;
        }
        let (pats, parts) = match (&pat, &value.kind) {
            (Pat::Wild, _) if !self.summaries.may_fault(&value) => return Vec::new(),
            (Pat::Tuple(pats), ExprKind::Tuple(parts)) => (pats, parts.clone()),
            (Pat::Tuple(pats), _) if self.has_places(&value) => {
                (pats, (0..pats.len()).map(|at| value.clone().field(at)).collect())
            }
            _ => {
                self.split(&mut pat, &value);
                return vec![(pat, value)];
            }
        };
        pats.iter().zip(parts).flat_map(|(pat, part)| self.define(pat.clone(), part)).collect()
    }

    /// Gives a local to each computed count of a sublist, so that its reads do not repeat it.
    fn name_counts(&mut self, sublist: &mut Expr, definitions: &mut Vec<(Pat, Expr)>) {
        let ExprKind::Primitive(Primitive::Take | Primitive::Drop, args) = &mut sublist.kind else {
            return;
        };
        let [count, list] = &mut args[..] else { panic!("a primitive has its arguments") };
        self.name_counts(list, definitions);
        if !count.is_path() {
            let local = fresh(self.locals, ANONYMOUS.into(), &count.ty);
            let read = Expr::new(ExprKind::Local(local), count.ty.clone(), count.span);
            definitions.push((Pat::Local(local), std::mem::replace(count, read)));
        }
    }

    /// Whether the parts of a value are better read where they are than taken out by a pattern.
    /// That holds for each large record, and for a large tuple that is a variable or a field.
    fn has_places(&self, value: &Expr) -> bool {
        let is_stored_tuple = value.ty.is_large_tuple()
            && !matches!(value.kind, ExprKind::Local(_))
            && self.is_trivial(value);
        is_stored_tuple || value.is_path() && value.ty.is_large_record()
    }

    /// Whether a value costs nothing where it is read, apart from the counts of sublists.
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

    /// Whether the value of a local can move to its only read.
    fn moves_to_read(&self, id: LocalId, value: &Expr) -> bool {
        let Some(Use { defined, reads: 1, read, is_inspected }) = self.uses.0.get(&id) else {
            return false;
        };
        let is_default = value.ty.is_large_record() && is_constant(value);
        let is_short = matches!(
            value.bare().kind,
            ExprKind::Primitive(
                Primitive::MapFind | Primitive::FromUpto | Primitive::MapEntries,
                _
            ) | ExprKind::Invoke(..)
        );
        // An action would have to keep the old value of a variable that it sets in between.
        let mut may_change = false;
        visit::each(value, &mut |part| {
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
