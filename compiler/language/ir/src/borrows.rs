//! Finds the locals that can be references, because nothing changes or moves their values while
//! they are in use.
//!
//! The *loans* of a value are the places into which a reference to it would point. Like
//! [`moves`](crate::moves), this analysis identifies expressions by their addresses. The Rust
//! compiler checks its results.

mod signatures;

use std::collections::{BTreeMap, BTreeSet};
use std::slice;

use crate::expr::{Binary, Expr, ExprKind, FoldKind, Pat, Primitive, Shape, Unary};
use crate::lookup::Lookup;
use crate::moves::Moves;
use crate::place::{Place, Root, entry_keys};
use crate::system::{FunctionId, Local, LocalId, Procedure, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::{locals, visit};
pub use signatures::borrowed_params;

/// Returns all places that `expr` reads, including those in the keys of map entries. For example,
/// `s.a + n` gives the places `s.a` and `n`.
pub fn mentioned_places(expr: &Expr) -> Vec<Place> {
    let place = Place::from_expr(expr);
    let parts = if place.is_some() { entry_keys(expr) } else { visit::parts(expr) };
    parts.into_iter().flat_map(mentioned_places).chain(place).collect()
}

/// Returns whether `expr` consists only of small literals and empty collections. A reference to
/// such a value needs no variable that owns it.
pub fn is_static_constant(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Unit | ExprKind::Bool(_) | ExprKind::Int(_) => true,
        ExprKind::List(parts) | ExprKind::Primitive(Primitive::MapEmpty, parts) => parts.is_empty(),
        ExprKind::Tuple(_) | ExprKind::Inl(_) | ExprKind::Inr(_) => {
            visit::parts(expr).into_iter().all(is_static_constant)
        }
        ExprKind::Data(_, payload) => payload.kind == ExprKind::Unit,
        _ => false,
    }
}

/// Returns the places that `stmt` and its nested blocks borrow mutably.
pub fn mutably_borrowed_places(procedures: &[Procedure], stmt: &Stmt) -> Vec<Place> {
    let mut places = Vec::new();
    visit::each_stmt(slice::from_ref(stmt), &mut |stmt| match &stmt.kind {
        StmtKind::Set(var, _) => places.extend([Root::When(*var).into(), Root::After(*var).into()]),
        StmtKind::InPlace(change) => {
            places.extend(change.changed_place(procedures).map(|it| it.enclosing_total_place()))
        }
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

/// The result of the borrow analysis for one action, function or procedure: which locals and
/// expressions are references.
#[derive(Debug, Default)]
pub struct Borrows {
    references: BTreeSet<LocalId>,
    /// The locals that are bound to the tail of a list and need a copy, because the list may change
    /// while the tail is in use.
    copied: BTreeSet<LocalId>,
    /// The addresses of the expressions that must yield a reference instead of a value.
    lent: BTreeSet<usize>,
    /// The addresses of the lists whose loops bind their elements by reference. `fused` holds the
    /// lists that can be computed during their loops.
    iterated: BTreeSet<usize>,
    fused: BTreeSet<usize>,
    /// Maps the address of each lookup that yields a reference into the machine's state to the
    /// local that it defines.
    locks: BTreeMap<usize, LocalId>,
}

impl Borrows {
    /// Whether a local is a reference.
    pub fn is_reference(&self, id: LocalId) -> bool {
        self.references.contains(&id)
    }

    /// Returns the local that is defined as `value`, if that local is a reference into the
    /// machine's state. No method can change the machine while the local is in use.
    pub fn local_borrowing_machine(&self, value: &Expr) -> Option<LocalId> {
        self.locks.get(&address(value)).copied()
    }

    /// Returns whether the list tail that is bound to `tail` must always be copied into a list of
    /// its own.
    pub fn is_copied(&self, tail: LocalId) -> bool {
        self.copied.contains(&tail)
    }

    /// Returns whether `expr` must yield a reference to its value instead of the value.
    pub fn must_yield_reference(&self, expr: &Expr) -> bool {
        self.lent.contains(&address(expr))
    }

    /// Returns whether the loop over `list` binds the elements by reference.
    pub fn is_iterated_by_reference(&self, list: &Expr) -> bool {
        self.iterated.contains(&address(list.without_conversions()))
    }

    /// Returns whether `list` can be computed during the loop over it, because the loop changes
    /// nothing that `list` depends on.
    pub fn is_fused_with_loop(&self, list: &Expr) -> bool {
        self.fused.contains(&address(list.without_conversions()))
    }
}

/// The input of the borrow analysis: what is known about the action, function or procedure to
/// analyse.
pub struct Setting<'a> {
    /// The system that contains the code.
    pub system: &'a System,
    /// Maps each function that returns a reference to the parameter that the reference points into.
    pub accessors: &'a BTreeMap<FunctionId, LocalId>,
    /// The locals of the code.
    pub locals: &'a [Local],
    /// The last reads of the locals.
    pub moves: &'a Moves,
    /// The parameters that are references.
    pub params: BTreeSet<LocalId>,
    /// The locals that hold a slice: a list that the code does not own.
    pub slices: BTreeSet<LocalId>,
}

impl<'a> Setting<'a> {
    fn into_walk(self) -> Walk<'a> {
        let found = Borrows { references: self.params.clone(), ..Borrows::default() };
        Walk { setting: self, found, loans: BTreeMap::new(), changing: Vec::new() }
    }

    /// Finds the references in `block`, the body of an action or a procedure.
    pub fn analyse_block(self, block: &[Stmt]) -> Borrows {
        let mut walk = self.into_walk();
        walk.analyse_block(block);
        walk.found
    }

    /// Finds the references in the function body `body`. If all its results are parts of the
    /// parameter `lender`, the function returns them by reference.
    pub fn analyse_function(self, body: &Expr, lender: Option<LocalId>) -> Borrows {
        let mut walk = self.into_walk();
        walk.analyse_expr(body);
        let is_inside = |loan: &Place| lender.is_some() && loan.root_local() == lender;
        if walk
            .loans_of_results(body, is_static_constant)
            .is_some_and(|loans| loans.iter().all(is_inside))
        {
            walk.mark_results_as_references(body);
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
    /// The places that may change while the current expression is evaluated.
    changing: Vec<Place>,
}

impl Walk<'_> {
    /// Returns the loans of the local that contains `place`, or `place` itself if that local has
    /// none.
    fn resolve_loans(&self, place: Place) -> Vec<Place> {
        place
            .root_local()
            .and_then(|id| self.loans.get(&id))
            .cloned()
            .unwrap_or_else(|| vec![place])
    }

    /// Returns the places that a reference to the value of `expr` would point into. Returns `None`
    /// if the value is not stored anywhere yet, or if one of the places may change during the
    /// evaluation.
    fn loans_of(&self, expr: &Expr) -> Option<Vec<Place>> {
        let Setting { moves, slices, accessors, .. } = &self.setting;
        let loans = match &expr.kind {
            ExprKind::Local(id) if moves.is_list_tail(*id) && !slices.contains(id) => return None,
            // The components of a state variable of tuple type are separate fields, so there is no
            // tuple to refer to.
            ExprKind::When(_) | ExprKind::After(_) if matches!(expr.ty, Ty::Tuple(_)) => {
                return None;
            }
            _ if expr.is_path() => self.resolve_loans(Place::from_expr(expr)?),
            ExprKind::Unary(Unary::Field(_), whole) => self.loans_of(whole)?,
            ExprKind::Unary(Unary::Payload(_), _) => {
                vec![Place::from_expr(expr)?.enclosing_total_place()]
            }
            ExprKind::Primitive(Primitive::Content, args) => self.loans_of(args.first()?)?,
            ExprKind::Invoke(id, args) => self.loans_of(args.get(accessors.get(id)?.index())?)?,
            _ => return None,
        };
        (!loans.iter().any(|loan| loan.overlaps(&self.changing))).then_some(loans)
    }

    /// Returns the loans of all branches of `expr`, if a reference is cheaper than the value. The
    /// default of a lookup needs no loans if `can_lend` accepts it.
    fn loans_of_results(
        &self,
        expr: &Expr,
        can_lend: impl Fn(&Expr) -> bool,
    ) -> Option<Vec<Place>> {
        let mut loans = Vec::new();
        let is_lookup = Lookup::from_match(expr).is_some();
        let has_loans =
            |it: &&Expr| !(matches!(it.kind, ExprKind::Fault(_)) || is_lookup && can_lend(it));
        for result in expr.tail_expressions().into_iter().filter(has_loans) {
            let is_slice =
                matches!(result.kind, ExprKind::Local(id) if self.setting.slices.contains(&id));
            if self.is_moving_read(result) && !is_lookup || is_slice {
                return None;
            }
            loans.extend(self.loans_of(result)?);
        }
        // A reference must not point into a local that `expr` binds itself, because it would
        // outlive that local.
        let mut dangles = false;
        locals::bound_in_expr(expr, &mut |id| {
            dangles |= loans.iter().any(|it| it.root_local() == Some(id))
        });
        let is_large = !expr.ty.is_plain() && !matches!(expr.ty, Ty::Function(..) | Ty::Sum(..));
        (is_large && !dangles && !loans.is_empty()).then_some(loans)
    }

    /// Records that each branch of `expr` must yield a reference.
    fn mark_results_as_references(&mut self, expr: &Expr) {
        self.found.lent.extend(expr.tail_expressions().into_iter().map(address));
    }

    /// Returns whether `expr` is the last read of a value that its local owns, so that the read
    /// moves the value.
    fn is_moving_read(&self, expr: &Expr) -> bool {
        let is_last = self.setting.moves.is_last_read(expr)
            || matches!(&expr.kind, ExprKind::Unary(Unary::Field(_), of)
                if self.is_moving_read(of));
        let owns = |id| !self.found.is_reference(id) && !self.setting.slices.contains(&id);
        is_last && Place::from_expr(expr).and_then(|place| place.root_local()).is_some_and(owns)
    }

    /// Returns whether the local `id` can be a reference into `loans` throughout `scope`.
    fn can_borrow(&self, id: LocalId, loans: &[Place], scope: Scope<'_>) -> bool {
        let mut is_moved = false;
        let mut look = |part: &Expr| {
            is_moved |= !part.ty.is_plain()
                && self.is_moving_read(part)
                && Place::from_expr(part).is_some_and(|it| it.overlaps(loans));
        };
        let is_intact = match scope {
            Scope::Expr(expr) => {
                visit::each_subexpr(expr, &mut look);
                true
            }
            Scope::Block(block) => {
                visit::each_expr(block, &mut look);
                self.is_read_before_changes(id, loans, block)
            }
        };
        is_intact && !is_moved && !self.setting.moves.is_captured(id)
    }

    /// Returns whether all reads of the local `id` in `block` precede the first change to any of
    /// `loans`.
    fn is_read_before_changes(&self, id: LocalId, loans: &[Place], block: &[Stmt]) -> bool {
        let changes = |stmt| {
            mutably_borrowed_places(&self.setting.system.procedures, stmt)
                .iter()
                .any(|it| it.overlaps(loans))
        };
        let first = block.iter().position(changes).unwrap_or(block.len());
        match block.split_at(first).1 {
            [choice @ Stmt { kind: StmtKind::If(..) | StmtKind::Case(..), .. }, rest @ ..] => {
                !visit::reads_local(rest, id)
                    && visit::blocks(choice)
                        .into_iter()
                        .all(|it| self.is_read_before_changes(id, loans, it))
            }
            rest => !visit::reads_local(rest, id),
        }
    }

    /// Records that the local `id` is a reference into `loans`.
    fn record_reference(&mut self, id: LocalId, loans: &[Place]) {
        self.found.references.insert(id);
        self.loans.insert(id, loans.to_vec());
    }

    /// Analyses `let pat = value`, and makes the local a reference if that is possible and
    /// worthwhile in `scope`.
    fn analyse_definition(&mut self, pat: &Pat, value: &Expr, scope: Scope<'_>) {
        // In Rust, a `let` that refers to a temporary value keeps that value alive.
        let is_new = |it: &Expr| match &it.kind {
            ExprKind::Invoke(id, _) => !self.setting.accessors.contains_key(id),
            ExprKind::Tuple(_) | ExprKind::List(_) | ExprKind::Bag(_) | ExprKind::Data(..) => true,
            _ => is_static_constant(it),
        };
        match (pat, &value.kind) {
            // The locals of the pattern may be aliases for the components of the state variable.
            (Pat::Tuple(_), ExprKind::When(var) | ExprKind::After(var)) => {
                visit::each_bound_local(pat, &mut |id| {
                    self.loans.insert(id, vec![Root::When(*var).into(), Root::Local(id).into()]);
                })
            }
            (Pat::Local(id), _) if let Some(loans) = self.loans_of_results(value, is_new) => {
                let is_returned =
                    matches!(scope, Scope::Expr(body) if body.kind == ExprKind::Local(*id));
                // The later statements of an action may become a method, which borrows the whole
                // machine. A reference into the machine prevents that, which only pays if it saves
                // the copy of a payload or a map entry.
                let locks_machine = matches!(scope, Scope::Block(_))
                    && loans.iter().any(|it| it.root_local().is_none());
                let is_wanted =
                    !locks_machine || Lookup::from_expr(self.setting.system, value).is_some();
                if !is_returned && is_wanted && self.can_borrow(*id, &loans, scope) {
                    self.found.locks.extend(locks_machine.then(|| (address(value), *id)));
                    self.record_reference(*id, &loans);
                    self.mark_results_as_references(value);
                }
            }
            _ => {}
        }
    }

    /// Analyses one arm of a match on `matched`, and makes the large locals of the first pattern in
    /// `shape` references where possible.
    fn analyse_arm(&mut self, matched: &Expr, shape: &Shape, scope: Scope<'_>) {
        if let (Shape::Cons(_, Pat::Local(tail)), Scope::Block(block)) = (shape, scope)
            && block.iter().any(|stmt| {
                !mutably_borrowed_places(&self.setting.system.procedures, stmt).is_empty()
            })
        {
            self.found.copied.insert(*tail);
        }
        let loans = match &matched.kind {
            ExprKind::Primitive(Primitive::MapFind, args) => {
                args.last().and_then(|map| self.loans_of(map))
            }
            _ if self.is_moving_read(matched) && matched.ty.element_type().is_none() => None,
            _ => self.loans_of(matched.without_sublists()),
        };
        let (Some(loans), Some(pat)) = (loans, shape.pats().first().copied()) else { return };
        visit::each_bound_local(pat, &mut |id| {
            let is_large = self.setting.locals.get(id.index()).is_some_and(|it| !it.ty.is_plain());
            if is_large && self.can_borrow(id, &loans, scope) {
                self.record_reference(id, &loans);
            }
        });
    }

    /// Decides whether a loop over `list` binds `pat` by reference, or computes `list` as it goes.
    /// `changed` holds the places that the loop changes.
    fn analyse_loop_head(&mut self, pat: &Pat, list: &Expr, changed: &[Place]) {
        let list = list.without_conversions();
        let mut read =
            mentioned_places(list).into_iter().flat_map(|place| self.resolve_loans(place));
        if read.any(|place| place.overlaps(changed) || place.overlaps(&self.changing)) {
            return;
        }
        let source = match (&list.kind, pat) {
            (ExprKind::Each(..), _) => return self.found.fused.extend([address(list)]),
            (ExprKind::Binary(Binary::Cons, _, rest), _) => {
                return self
                    .found
                    .fused
                    .extend([address(list), address(rest.without_conversions())]);
            }
            (ExprKind::Primitive(Primitive::MapEntries, args), Pat::Tuple(_))
                if let [map] = &args[..] =>
            {
                map
            }
            _ if list.ty.element_type().is_some_and(Ty::is_plain) => return,
            _ => list.without_sublists(),
        };
        let mut is_held = false;
        visit::each_bound_local(pat, &mut |id| is_held |= self.setting.moves.is_captured(id));
        let is_consumed =
            self.is_moving_read(source) && !list.ty.element_type().is_some_and(Ty::is_plain);
        if !is_held
            && !is_consumed
            && let Some(loans) = self.loans_of(source)
        {
            self.found.iterated.insert(address(list));
            visit::each_bound_local(pat, &mut |id| self.record_reference(id, &loans));
        }
    }

    fn analyse_block(&mut self, mut block: &[Stmt]) {
        while let Some((stmt, rest)) = block.split_first() {
            if let StmtKind::Set(..) = stmt.kind {
                self.changing = mutably_borrowed_places(&self.setting.system.procedures, stmt);
            }
            for expr in visit::exprs(stmt) {
                self.analyse_expr(expr);
            }
            self.changing.clear();
            match &stmt.kind {
                StmtKind::Let(pat, value) => {
                    self.analyse_definition(pat, value, Scope::Block(rest))
                }
                StmtKind::Case(matched, arms) => {
                    for (shape, arm) in arms {
                        self.analyse_arm(matched, shape, Scope::Block(arm))
                    }
                }
                StmtKind::For(pat, list, _) => self.analyse_loop_head(
                    pat,
                    list,
                    &mutably_borrowed_places(&self.setting.system.procedures, stmt),
                ),
                _ => {}
            }
            for inner in visit::blocks(stmt) {
                self.analyse_block(inner);
            }
            block = rest;
        }
    }

    fn analyse_expr(&mut self, expr: &Expr) {
        let mut parts = visit::parts(expr).into_iter();
        if let Some(first) = parts.next() {
            self.analyse_expr(first);
        }
        let outer = self.changing.len();
        match &expr.kind {
            ExprKind::Let(pat, value, body) => {
                self.analyse_definition(pat, value, Scope::Expr(body))
            }
            ExprKind::Case(matched, arms) => {
                for (shape, arm) in arms {
                    self.analyse_arm(matched, shape, Scope::Expr(arm));
                }
            }
            ExprKind::Each(pat, list, _) => self.analyse_loop_head(pat, list, &[]),
            ExprKind::Fold(fold) => {
                // A fold whose initial state is a place may change that place while it iterates.
                let start =
                    if fold.start.ty.is_plain() { None } else { Place::from_expr(&fold.start) };
                if fold.kind != FoldKind::Backward {
                    self.analyse_loop_head(
                        &fold.element,
                        &fold.list,
                        &start.map(|it| self.resolve_loans(it)).unwrap_or_default(),
                    );
                }
                visit::each_bound_local(&fold.state, &mut |id| {
                    self.changing.push(Root::Local(id).into())
                });
            }
            _ => {}
        }
        for part in parts {
            self.analyse_expr(part);
        }
        self.changing.truncate(outer);
    }
}
