//! Finds the locals that can be references, because nothing changes or moves their values while
//! they are in use.
//!
//! The *loans* of a value are the places into which a reference to it would point. Like
//! [`moves`](crate::moves), this analysis refers to expressions by their addresses. The compiler of
//! Rust checks its results.

mod signatures;

use std::collections::{BTreeMap, BTreeSet};
use std::slice;

use crate::expr::{Binary, Expr, ExprKind, FoldKind, Pat, Primitive, Shape, Unary};
use crate::lookup::Lookup;
use crate::moves::Moves;
use crate::place::{Place, Root, keys};
use crate::system::{FunctionId, Local, LocalId, Procedure, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::{locals, visit};
pub use signatures::borrowed_params;

/// The places that an expression names.
pub fn mentions(expr: &Expr) -> Vec<Place> {
    let place = Place::of(expr);
    let parts = if place.is_some() { keys(expr) } else { visit::parts(expr) };
    parts.into_iter().flat_map(mentions).chain(place).collect()
}

/// Whether a value consists of small literals and empty collections. A reference to it needs no
/// owner.
pub fn is_constant(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Unit | ExprKind::Bool(_) | ExprKind::Int(_) => true,
        ExprKind::List(parts) | ExprKind::Primitive(Primitive::MapEmpty, parts) => parts.is_empty(),
        ExprKind::Tuple(_) | ExprKind::Inl(_) | ExprKind::Inr(_) => {
            visit::parts(expr).into_iter().all(is_constant)
        }
        ExprKind::Data(_, payload) => payload.kind == ExprKind::Unit,
        _ => false,
    }
}

/// The places that a statement and its nested blocks borrow mutably.
pub fn mutated(procedures: &[Procedure], stmt: &Stmt) -> Vec<Place> {
    let mut places = Vec::new();
    visit::each_stmt(slice::from_ref(stmt), &mut |stmt| match &stmt.kind {
        StmtKind::Set(var, _) => places.extend([Root::When(*var).into(), Root::After(*var).into()]),
        StmtKind::InPlace(change) => places.extend(change.place(procedures).map(|it| it.total())),
        StmtKind::Let(..)
        | StmtKind::If(..)
        | StmtKind::Case(..)
        | StmtKind::For(..)
        | StmtKind::Send { .. }
        | StmtKind::Perform(..)
        | StmtKind::Yield(..)
        | StmtKind::Spawn { .. }
        | StmtKind::Step { .. }
        | StmtKind::Stop => {}
    });
    places
}

fn address(expr: &Expr) -> usize {
    std::ptr::from_ref(expr).addr()
}

/// The references in an action, a function or a procedure.
#[derive(Debug, Default)]
pub struct Borrows {
    references: BTreeSet<LocalId>,
    /// The tails of lists that change while the tail is in use.
    copied: BTreeSet<LocalId>,
    /// The results of expressions that give references.
    lent: BTreeSet<usize>,
    /// The lists whose loops bind references, and those that can be computed during their loops.
    iterated: BTreeSet<usize>,
    fused: BTreeSet<usize>,
    /// The lookups in the machine whose definitions give references, each with its local.
    locks: BTreeMap<usize, LocalId>,
}

impl Borrows {
    /// Whether a local is a reference.
    pub fn is_reference(&self, id: LocalId) -> bool {
        self.references.contains(&id)
    }

    /// The local that a value defines, if that is a reference into the machine. No method can
    /// change the machine while the local is in use.
    pub fn lock(&self, value: &Expr) -> Option<LocalId> {
        self.locks.get(&address(value)).copied()
    }

    /// Whether the tail of a list needs a list of its own in any case.
    pub fn is_copied(&self, tail: LocalId) -> bool {
        self.copied.contains(&tail)
    }

    /// Whether an expression has to give a reference to its value.
    pub fn is_lent(&self, expr: &Expr) -> bool {
        self.lent.contains(&address(expr))
    }

    /// Whether the loop over a list binds references.
    pub fn is_iterated(&self, list: &Expr) -> bool {
        self.iterated.contains(&address(list.bare()))
    }

    /// Whether the loop over a list changes nothing on which that list depends.
    pub fn is_fused(&self, list: &Expr) -> bool {
        self.fused.contains(&address(list.bare()))
    }
}

/// The facts about some code from which its references follow.
pub struct Setting<'a> {
    /// Its system.
    pub system: &'a System,
    /// The functions that return a reference, each with the parameter into which it points.
    pub accessors: &'a BTreeMap<FunctionId, LocalId>,
    /// Its locals.
    pub locals: &'a [Local],
    /// Their last reads.
    pub moves: &'a Moves,
    /// The parameters that are references.
    pub params: BTreeSet<LocalId>,
    /// The lists that it does not own.
    pub slices: BTreeSet<LocalId>,
}

impl<'a> Setting<'a> {
    fn walk(self) -> Walk<'a> {
        let found = Borrows { references: self.params.clone(), ..Borrows::default() };
        Walk { setting: self, found, loans: BTreeMap::new(), changing: Vec::new() }
    }

    /// Analyses an action or a procedure.
    pub fn in_block(self, block: &[Stmt]) -> Borrows {
        let mut walk = self.walk();
        walk.block(block);
        walk.found
    }

    /// Analyses a function. If all its results lie in the parameter `lender`, they are lent.
    pub fn in_function(self, body: &Expr, lender: Option<LocalId>) -> Borrows {
        let mut walk = self.walk();
        walk.expr(body);
        let is_inside = |loan: &Place| lender.is_some() && loan.local() == lender;
        if walk.loans_of_results(body, is_constant).is_some_and(|loans| loans.iter().all(is_inside))
        {
            walk.lend(body);
        }
        walk.found
    }
}

/// The code in which a local is bound.
#[derive(Clone, Copy)]
enum Scope<'e> {
    Expr(&'e Expr),
    Block(&'e [Stmt]),
}

struct Walk<'a> {
    setting: Setting<'a>,
    found: Borrows,
    /// The loans of the locals that do not own their values.
    loans: BTreeMap<LocalId, Vec<Place>>,
    /// The places that the current expression may change while it is evaluated.
    changing: Vec<Place>,
}

impl Walk<'_> {
    fn resolve(&self, place: Place) -> Vec<Place> {
        place.local().and_then(|id| self.loans.get(&id)).cloned().unwrap_or_else(|| vec![place])
    }

    /// The loans of a value, if it exists already.
    fn loans(&self, expr: &Expr) -> Option<Vec<Place>> {
        let Setting { moves, slices, accessors, .. } = &self.setting;
        let loans = match &expr.kind {
            ExprKind::Local(id) if moves.is_rest(*id) && !slices.contains(id) => return None,
            // The components of such a variable are fields of their own.
            ExprKind::When(_) | ExprKind::After(_) if matches!(expr.ty, Ty::Tuple(_)) => {
                return None;
            }
            _ if expr.is_path() => self.resolve(Place::of(expr)?),
            ExprKind::Unary(Unary::Field(_), whole) => self.loans(whole)?,
            ExprKind::Unary(Unary::Payload(_), _) => vec![Place::of(expr)?.total()],
            ExprKind::Primitive(Primitive::Content, args) => self.loans(args.first()?)?,
            ExprKind::Invoke(id, args) => self.loans(args.get(accessors.get(id)?.index())?)?,
            _ => return None,
        };
        (!loans.iter().any(|loan| loan.overlaps(&self.changing))).then_some(loans)
    }

    /// The same for all results of an expression, if a reference is cheaper than the value. The
    /// default of a lookup has no loans, if the code `can_lend` it.
    fn loans_of_results(
        &self,
        expr: &Expr,
        can_lend: impl Fn(&Expr) -> bool,
    ) -> Option<Vec<Place>> {
        let mut loans = Vec::new();
        let is_lookup = Lookup::of_match(expr).is_some();
        let has_loans =
            |it: &&Expr| !(matches!(it.kind, ExprKind::Fault(_)) || is_lookup && can_lend(it));
        for result in expr.results().into_iter().filter(has_loans) {
            let is_slice =
                matches!(result.kind, ExprKind::Local(id) if self.setting.slices.contains(&id));
            if self.is_spent(result) && !is_lookup || is_slice {
                return None;
            }
            loans.extend(self.loans(result)?);
        }
        let mut dangles = false;
        locals::bound_in_expr(expr, &mut |id| {
            dangles |= loans.iter().any(|it| it.local() == Some(id))
        });
        let is_large = !expr.ty.is_plain() && !matches!(expr.ty, Ty::Function(..) | Ty::Sum(..));
        (is_large && !dangles && !loans.is_empty()).then_some(loans)
    }

    fn lend(&mut self, expr: &Expr) {
        self.found.lent.extend(expr.results().into_iter().map(address));
    }

    /// Whether an expression is the last read of a value that its local owns.
    fn is_spent(&self, expr: &Expr) -> bool {
        let is_last = self.setting.moves.is_last(expr)
            || matches!(&expr.kind, ExprKind::Unary(Unary::Field(_), of) if self.is_spent(of));
        let owns = |id| !self.found.is_reference(id) && !self.setting.slices.contains(&id);
        is_last && Place::of(expr).and_then(|place| place.local()).is_some_and(owns)
    }

    /// Whether a local can be a reference with these loans in all its scope.
    fn can_borrow(&self, id: LocalId, loans: &[Place], scope: Scope<'_>) -> bool {
        let mut is_moved = false;
        let mut look = |part: &Expr| {
            is_moved |= !part.ty.is_plain()
                && self.is_spent(part)
                && Place::of(part).is_some_and(|it| it.overlaps(loans));
        };
        let is_intact = match scope {
            Scope::Expr(expr) => {
                visit::each(expr, &mut look);
                true
            }
            Scope::Block(block) => {
                visit::each_expr(block, &mut look);
                self.is_intact(id, loans, block)
            }
        };
        is_intact && !is_moved && !self.setting.moves.is_held(id)
    }

    /// Whether a block reads a local only before it changes any of its loans.
    fn is_intact(&self, id: LocalId, loans: &[Place], block: &[Stmt]) -> bool {
        let changes = |stmt| {
            mutated(&self.setting.system.procedures, stmt).iter().any(|it| it.overlaps(loans))
        };
        let first = block.iter().position(changes).unwrap_or(block.len());
        match block.split_at(first).1 {
            [choice @ Stmt { kind: StmtKind::If(..) | StmtKind::Case(..), .. }, rest @ ..] => {
                !visit::reads(rest, id)
                    && visit::blocks(choice).into_iter().all(|it| self.is_intact(id, loans, it))
            }
            rest => !visit::reads(rest, id),
        }
    }

    fn borrow(&mut self, id: LocalId, loans: &[Place]) {
        self.found.references.insert(id);
        self.loans.insert(id, loans.to_vec());
    }

    fn define(&mut self, pat: &Pat, value: &Expr, scope: Scope<'_>) {
        // A definition keeps the temporary value to which it refers.
        let is_new = |it: &Expr| match &it.kind {
            ExprKind::Invoke(id, _) => !self.setting.accessors.contains_key(id),
            ExprKind::Tuple(_) | ExprKind::List(_) | ExprKind::Bag(_) | ExprKind::Data(..) => true,
            _ => is_constant(it),
        };
        match (pat, &value.kind) {
            // Such locals may stand for the components of the variable.
            (Pat::Tuple(_), ExprKind::When(var) | ExprKind::After(var)) => {
                visit::bound(pat, &mut |id| {
                    self.loans.insert(id, vec![Root::When(*var).into(), Root::Local(id).into()]);
                })
            }
            (Pat::Local(id), _) if let Some(loans) = self.loans_of_results(value, is_new) => {
                let is_returned =
                    matches!(scope, Scope::Expr(body) if body.kind == ExprKind::Local(*id));
                // The later statements of an action may become a method, which needs all the
                // machine. Only the copy of a payload or an entry is worth preventing that.
                let locks_machine =
                    matches!(scope, Scope::Block(_)) && loans.iter().any(|it| it.local().is_none());
                let is_wanted = !locks_machine || Lookup::of(self.setting.system, value).is_some();
                if !is_returned && is_wanted && self.can_borrow(*id, &loans, scope) {
                    self.found.locks.extend(locks_machine.then(|| (address(value), *id)));
                    self.borrow(*id, &loans);
                    self.lend(value);
                }
            }
            _ => {}
        }
    }

    fn arm(&mut self, matched: &Expr, shape: &Shape, scope: Scope<'_>) {
        if let (Shape::Cons(_, Pat::Local(tail)), Scope::Block(block)) = (shape, scope)
            && block.iter().any(|stmt| !mutated(&self.setting.system.procedures, stmt).is_empty())
        {
            self.found.copied.insert(*tail);
        }
        let loans = match &matched.kind {
            ExprKind::Primitive(Primitive::MapFind, args) => {
                args.last().and_then(|map| self.loans(map))
            }
            _ if self.is_spent(matched) && matched.ty.element().is_none() => None,
            _ => self.loans(matched.without_sublists()),
        };
        let (Some(loans), Some(pat)) = (loans, shape.pats().first().copied()) else { return };
        visit::bound(pat, &mut |id| {
            let is_large = self.setting.locals.get(id.index()).is_some_and(|it| !it.ty.is_plain());
            if is_large && self.can_borrow(id, &loans, scope) {
                self.borrow(id, &loans);
            }
        });
    }

    /// Analyses the head of a loop that changes some places.
    fn iterate(&mut self, pat: &Pat, list: &Expr, changed: &[Place]) {
        let list = list.bare();
        let mut read = mentions(list).into_iter().flat_map(|place| self.resolve(place));
        if read.any(|place| place.overlaps(changed) || place.overlaps(&self.changing)) {
            return;
        }
        let source = match (&list.kind, pat) {
            (ExprKind::Each(..), _) => return self.found.fused.extend([address(list)]),
            (ExprKind::Binary(Binary::Cons, _, rest), _) => {
                return self.found.fused.extend([address(list), address(rest.bare())]);
            }
            (ExprKind::Primitive(Primitive::MapEntries, args), Pat::Tuple(_))
                if let [map] = &args[..] =>
            {
                map
            }
            _ if list.ty.element().is_some_and(Ty::is_plain) => return,
            _ => list.without_sublists(),
        };
        let mut is_held = false;
        visit::bound(pat, &mut |id| is_held |= self.setting.moves.is_held(id));
        let is_consumed = self.is_spent(source) && !list.ty.element().is_some_and(Ty::is_plain);
        if !is_held
            && !is_consumed
            && let Some(loans) = self.loans(source)
        {
            self.found.iterated.insert(address(list));
            visit::bound(pat, &mut |id| self.borrow(id, &loans));
        }
    }

    fn block(&mut self, mut block: &[Stmt]) {
        while let Some((stmt, rest)) = block.split_first() {
            if let StmtKind::Set(..) = stmt.kind {
                self.changing = mutated(&self.setting.system.procedures, stmt);
            }
            visit::exprs(stmt).into_iter().for_each(|expr| self.expr(expr));
            self.changing.clear();
            match &stmt.kind {
                StmtKind::Let(pat, value) => self.define(pat, value, Scope::Block(rest)),
                StmtKind::Case(matched, arms) => {
                    arms.iter()
                        .for_each(|(shape, arm)| self.arm(matched, shape, Scope::Block(arm)));
                }
                StmtKind::For(pat, list, _) => {
                    self.iterate(pat, list, &mutated(&self.setting.system.procedures, stmt))
                }
                _ => {}
            }
            visit::blocks(stmt).into_iter().for_each(|inner| self.block(inner));
            block = rest;
        }
    }

    fn expr(&mut self, expr: &Expr) {
        let mut parts = visit::parts(expr).into_iter();
        parts.next().into_iter().for_each(|first| self.expr(first));
        let outer = self.changing.len();
        match &expr.kind {
            ExprKind::Let(pat, value, body) => self.define(pat, value, Scope::Expr(body)),
            ExprKind::Case(matched, arms) => {
                arms.iter().for_each(|(shape, arm)| self.arm(matched, shape, Scope::Expr(arm)));
            }
            ExprKind::Each(pat, list, _) => self.iterate(pat, list, &[]),
            ExprKind::Fold(fold) => {
                // A fold that begins with a place may change it while it goes over its elements.
                let start = Place::of(&fold.start).filter(|_| !fold.start.ty.is_plain());
                if fold.kind != FoldKind::Backward {
                    self.iterate(
                        &fold.element,
                        &fold.list,
                        &start.map(|it| self.resolve(it)).unwrap_or_default(),
                    );
                }
                visit::bound(&fold.state, &mut |id| self.changing.push(Root::Local(id).into()));
            }
            _ => {}
        }
        parts.for_each(|part| self.expr(part));
        self.changing.truncate(outer);
    }
}
