//! The state of the transformation, and the statements that its steps make and recognise.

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

/// The places and edits that code may have. An older runtime lacks the methods for some.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reach {
    /// Only the payloads of data types, which need nothing of the runtime.
    DataTypes,
    /// Also those of disjoint unions, and the entries of maps. An entry keeps its old key.
    Entries,
    /// Also the keys of these entries, sublists, and the edits of bags.
    All,
}

/// A system, with the procedures that it has got so far.
pub(super) struct Program<'s> {
    pub system: &'s System,
    pub summaries: &'s Summaries,
    pub reach: Reach,
    pub recursion: Recursion,
    pub procedures: Vec<Procedure>,
}

impl<'s> Program<'s> {
    pub fn new(system: &'s System, summaries: &'s Summaries, reach: Reach) -> Self {
        let recursion = Recursion::of(&system.functions);
        Self { system, summaries, reach, recursion, procedures: Vec::new() }
    }
}

/// The action or procedure that is being transformed.
pub(super) struct Body<'p, 's> {
    pub program: &'p mut Program<'s>,
    pub locals: Vec<Local>,
    /// The home of a procedure's target.
    pub home: Option<Place>,
    /// The variables that it changes in place.
    pub mutable: BTreeSet<Root>,
    pub origins: Origins<'s>,
}

impl<'p, 's> Body<'p, 's> {
    pub fn new(program: &'p mut Program<'s>, locals: Vec<Local>, home: Option<Place>) -> Self {
        let origins = Origins::new(program.system);
        Self { program, locals, home, mutable: BTreeSet::new(), origins }
    }

    /// Declares that a place is mutable, and names its first value.
    pub fn snapshot(&mut self, of: &Expr) -> Binding {
        self.mutable.insert(place(of).root);
        let snapshot = Binding::new(&mut self.locals, ANONYMOUS.into(), of.clone());
        self.origins.insert(snapshot.local, place(of));
        snapshot
    }

    /// The local and the place of a statement that takes a snapshot.
    pub fn as_snapshot<'e>(&self, stmt: &'e Stmt) -> Option<(LocalId, &'e Expr)> {
        let StmtKind::Let(Pat::Local(local), value) = &stmt.kind else { return None };
        self.mutable.contains(&Place::of(value)?.root).then_some((*local, value))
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
        let local = fresh(locals, name, &value.ty);
        let read = Expr::new(ExprKind::Local(local), value.ty.clone(), value.span);
        Self { local, definition: definition(Pat::Local(local), value), read }
    }
}

pub(super) fn fresh(locals: &mut Vec<Local>, name: SmolStr, ty: &Ty) -> LocalId {
    locals.push(Local { name, ty: ty.clone() });
    LocalId(locals.len() as u32 - 1)
}

pub(super) fn name_of(locals: &[Local], id: LocalId) -> SmolStr {
    locals.get(id.index()).expect("verified IR declares its locals").name.clone()
}

/// The place of an expression that is one.
pub(super) fn place(expr: &Expr) -> Place {
    Place::of(expr).expect("only places are written")
}

pub(super) fn definition(pat: Pat, value: Expr) -> Stmt {
    Stmt { span: value.span, kind: StmtKind::Let(pat, value) }
}

pub(super) fn write(place: &Expr, edit: Edit, operands: Vec<Expr>) -> Stmt {
    let write = InPlace::Write { place: place.clone(), edit, operands, save: Save::Needless };
    Stmt { span: place.span, kind: StmtKind::InPlace(write) }
}

pub(super) fn assignment(place: &Expr, value: Expr) -> Stmt {
    write(place, Edit::Assign, vec![value])
}

/// A value as the change of an earlier map, list or bag.
pub(super) struct Edited<'e> {
    pub earlier: Cow<'e, Expr>,
    pub edit: Edit,
    pub operands: Vec<Expr>,
}

impl<'e> Edited<'e> {
    pub fn of(program: &Program<'_>, value: &'e Expr) -> Option<Self> {
        let system = program.system;
        let is_bag = matches!(value.ty, Ty::Bag(_));
        if is_bag && program.reach < Reach::All {
            return None;
        }
        // The library adds to a bag as in `(bag-elements old ++ more)/~`.
        let changed = if is_bag { value.bare() } else { value };
        let edit = match (&changed.kind, &value.ty) {
            // An equal key with a bag in another order would replace the key that an undo needs.
            (_, Ty::Map(key, _)) if system.any_type(key, &mut |it| matches!(it, Ty::Bag(_))) => {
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

/// Returns a list or bag as a bag, of the type `ty`.
fn as_bag<'e>(elements: &'e Expr, ty: &Ty) -> Cow<'e, Expr> {
    let elements = elements.bare();
    if elements.ty == *ty {
        return Cow::Borrowed(elements);
    }
    let converted = ExprKind::Unary(Unary::ToBag, elements.clone().into());
    Cow::Owned(Expr::new(converted, ty.clone(), elements.span))
}

/// The place and the value of an assignment.
pub(super) fn as_assignment(stmt: &Stmt) -> Option<(&Expr, &Expr)> {
    match &stmt.kind {
        StmtKind::InPlace(InPlace::Write { place, edit: Edit::Assign, operands, .. }) => {
            Some((place, operands.first()?))
        }
        _ => None,
    }
}

/// An *emission*: the loop that sends all instructions of a bag.
pub(super) fn emission(locals: &mut Vec<Local>, bag: Expr) -> Stmt {
    let span = bag.span;
    let element = fresh(locals, ANONYMOUS.into(), &Ty::instruction());
    let kind = StmtKind::Perform(Expr::new(ExprKind::Local(element), Ty::instruction(), span));
    Stmt { kind: StmtKind::For(Pat::Local(element), bag, vec![Stmt { kind, span }]), span }
}

/// The bag of an emission.
pub(super) fn as_emission(stmt: &Stmt) -> Option<&Expr> {
    let StmtKind::For(Pat::Local(element), bag, body) = &stmt.kind else { return None };
    let [Stmt { kind: StmtKind::Perform(sent), .. }] = &body[..] else { return None };
    (sent.kind == ExprKind::Local(*element)).then(|| bag.bare())
}

/// Replaces the reads of a variable by an expression that does not read it.
pub(super) fn replace_root(block: &mut [Stmt], root: Root, by: &Expr) {
    let whole = Some(Place::from(root));
    for stmt in block {
        visit::each_in_stmt_mut(stmt, &mut |part| {
            if part.is_atomic() && Place::of(part) == whole {
                part.kind = by.kind.clone();
            }
        });
    }
}
