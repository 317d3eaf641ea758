//! The state of the in-place transformation, and helpers that build and recognise its statements.

use std::borrow::Cow;
use std::collections::BTreeSet;

use smol_str::SmolStr;

use super::origins::Origins;
use crate::expr::{Binary, Expr, ExprKind, Pat, Primitive, Unary};
use crate::place::{Place, Root};
use crate::recursion::Recursion;
use crate::simplify::ANONYMOUS;
use crate::summaries::Summaries;
use crate::system::{Edit, InPlace, Local, LocalId, Procedure, Save, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// The system that is being transformed, with the procedures that have been generated for it so
/// far.
pub(super) struct Program<'s> {
    pub system: &'s System,
    pub summaries: &'s Summaries,
    pub recursion: Recursion,
    pub procedures: Vec<Procedure>,
}

impl<'s> Program<'s> {
    pub fn new(system: &'s System, summaries: &'s Summaries) -> Self {
        let recursion = Recursion::analyse(&system.functions);
        Self { system, summaries, recursion, procedures: Vec::new() }
    }
}

/// The action or procedure that is being transformed.
pub(super) struct Body<'p, 's> {
    pub program: &'p mut Program<'s>,
    pub locals: Vec<Local>,
    /// For a procedure with a target, the place in the machine's state that the target refers to.
    pub home: Option<Place>,
    /// The variables that the code changes in place.
    pub mutable: BTreeSet<Root>,
    pub origins: Origins<'s>,
}

impl<'p, 's> Body<'p, 's> {
    pub fn new(program: &'p mut Program<'s>, locals: Vec<Local>, home: Option<Place>) -> Self {
        let origins = Origins::new(program.system);
        Self { program, locals, home, mutable: BTreeSet::new(), origins }
    }

    /// Marks the variable that contains the place `of` as mutable, and returns a new local that
    /// holds the initial value of the place.
    pub fn take_snapshot(&mut self, of: &Expr) -> Binding {
        self.mutable.insert(expect_place(of).root);
        let snapshot = Binding::new(&mut self.locals, ANONYMOUS.into(), of.clone());
        self.origins.insert(snapshot.local, expect_place(of));
        snapshot
    }

    /// If `stmt` takes a snapshot (`let local = place` for a mutable place), returns the local and
    /// the place.
    pub fn as_snapshot<'e>(&self, stmt: &'e Stmt) -> Option<(LocalId, &'e Expr)> {
        let StmtKind::Let(Pat::Local(local), value) = &stmt.kind else { return None };
        self.mutable.contains(&Place::from_expr(value)?.root).then_some((*local, value))
    }
}

/// A new local with its value.
pub(super) struct Binding {
    pub local: LocalId,
    pub definition: Stmt,
    pub read: Expr,
}

impl Binding {
    pub fn new(locals: &mut Vec<Local>, name: SmolStr, value: Expr) -> Self {
        let local = fresh_local(locals, name, &value.ty);
        let read = Expr::new(ExprKind::Local(local), value.ty.clone(), value.span);
        Self { local, definition: let_stmt(Pat::Local(local), value), read }
    }
}

/// Adds a local with `name` and `ty` to `locals`, and returns its ID.
pub(super) fn fresh_local(locals: &mut Vec<Local>, name: SmolStr, ty: &Ty) -> LocalId {
    locals.push(Local { name, ty: ty.clone() });
    LocalId(locals.len() as u32 - 1)
}

pub(super) fn local_name(locals: &[Local], id: LocalId) -> SmolStr {
    locals.get(id.index()).expect("verified IR declares its locals").name.clone()
}

/// Returns the place that `expr` denotes. Panics if `expr` is not a place.
pub(super) fn expect_place(expr: &Expr) -> Place {
    Place::from_expr(expr).expect("only places are written")
}

/// Builds the statement `let pat = value`.
pub(super) fn let_stmt(pat: Pat, value: Expr) -> Stmt {
    Stmt { span: value.span, kind: StmtKind::Let(pat, value) }
}

/// Builds the statement that applies `edit` with `operands` to `place`, without saving the old
/// value.
pub(super) fn write_stmt(place: &Expr, edit: Edit, operands: Vec<Expr>) -> Stmt {
    let write = InPlace::Write { place: place.clone(), edit, operands, save: Save::Needless };
    Stmt { span: place.span, kind: StmtKind::InPlace(write) }
}

/// Builds the statement `place := value`.
pub(super) fn assignment_stmt(place: &Expr, value: Expr) -> Stmt {
    write_stmt(place, Edit::Assign, vec![value])
}

/// A value that is expressed as an edit of an earlier map, list or bag.
pub(super) struct Edited<'e> {
    pub earlier: Cow<'e, Expr>,
    pub edit: Edit,
    pub operands: Vec<Expr>,
}

impl<'e> Edited<'e> {
    /// Returns `value` as an edit of an earlier collection, if it is one that `program` may do in
    /// place. For example, `map-put k v m` is an `Edit::Insert` into `m` with the operands `k` and
    /// `v`.
    pub fn from_value(program: &Program<'_>, value: &'e Expr) -> Option<Self> {
        let system = program.system;
        let is_bag = matches!(value.ty, Ty::Bag(_));
        // The library adds to a bag as in `(bag-elements old ++ more)/~`.
        let changed = if is_bag { value.without_conversions() } else { value };
        let edit = match (&changed.kind, &value.ty) {
            // Keys that contain bags can be equal but ordered differently. An insertion would then
            // replace the key that an undo needs.
            (_, Ty::Map(key, _))
                if system.any_nested_type(key, &mut |it| matches!(it, Ty::Bag(_))) =>
            {
                return None;
            }
            (ExprKind::Primitive(Primitive::MapPut, _), _) => Edit::Insert,
            (ExprKind::Primitive(Primitive::MapRemove, _), _) => Edit::Remove,
            (ExprKind::Binary(Binary::Cons, ..), _) => Edit::Prepend,
            (ExprKind::Binary(Binary::Append, ..), _) => Edit::Append,
            (ExprKind::Primitive(Primitive::Take, _), _) => Edit::Take,
            (ExprKind::Primitive(Primitive::Drop, _), _) => Edit::Drop,
            _ => return None,
        };
        let mut parts = visit::parts(changed);
        let earlier = if edit == Edit::Append { parts.remove(0) } else { parts.pop()? };
        let earlier = if is_bag { as_bag(earlier, &value.ty) } else { Cow::Borrowed(earlier) };
        Some(Self { earlier, edit, operands: parts.into_iter().cloned().collect() })
    }
}

/// Returns the list or bag `elements` as a bag of type `ty`, adding a conversion if necessary.
fn as_bag<'e>(elements: &'e Expr, ty: &Ty) -> Cow<'e, Expr> {
    let elements = elements.without_conversions();
    if elements.ty == *ty {
        return Cow::Borrowed(elements);
    }
    let converted = ExprKind::Unary(Unary::ToBag, elements.clone().into());
    Cow::Owned(Expr::new(converted, ty.clone(), elements.span))
}

/// If `stmt` is `place := value`, returns the place and the value.
pub(super) fn as_assignment(stmt: &Stmt) -> Option<(&Expr, &Expr)> {
    match &stmt.kind {
        StmtKind::InPlace(InPlace::Write { place, edit: Edit::Assign, operands, .. }) => {
            Some((place, operands.first()?))
        }
        _ => None,
    }
}

/// Builds an *emission*: the loop that sends all instructions in `bag`.
pub(super) fn emission_stmt(locals: &mut Vec<Local>, bag: Expr) -> Stmt {
    let span = bag.span;
    let element = fresh_local(locals, ANONYMOUS.into(), &Ty::instruction());
    let kind = StmtKind::Perform(Expr::new(ExprKind::Local(element), Ty::instruction(), span));
    Stmt { kind: StmtKind::For(Pat::Local(element), bag, vec![Stmt { kind, span }]), span }
}

/// If `stmt` is an emission (a loop that sends all instructions in a bag), returns the bag.
pub(super) fn as_emission(stmt: &Stmt) -> Option<&Expr> {
    let StmtKind::For(Pat::Local(element), bag, body) = &stmt.kind else { return None };
    let [Stmt { kind: StmtKind::Perform(sent), .. }] = &body[..] else { return None };
    (sent.kind == ExprKind::Local(*element)).then(|| bag.without_conversions())
}

/// Replaces each read of the variable `root` in `block` with `by`, which must not read that
/// variable itself.
pub(super) fn replace_variable_reads(block: &mut [Stmt], root: Root, by: &Expr) {
    let whole = Some(Place::from(root));
    for stmt in block {
        visit::each_in_stmt_mut(stmt, &mut |part| {
            if part.is_atomic() && Place::from_expr(part) == whole {
                part.kind = by.kind.clone();
            }
        });
    }
}
