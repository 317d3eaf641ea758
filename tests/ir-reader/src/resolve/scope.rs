//! Scopes: what names refer to at a position in the text.

use std::collections::BTreeMap;

use smol_str::SmolStr;

use super::{Index, Tables};
use crate::parse::Problem;
use crate::tree::{self, Name, ShapeKind};
use evc_ir::expr::{Pat, Shape};
use evc_ir::system::{GroupId, Local, LocalId, MessageId, TypeKind, VarId};
use evc_ir::ty::Ty;

/// The enclosing machine, if there is one.
#[derive(Clone, Debug, Default)]
pub(super) struct Surroundings<'a> {
    pub vars: Index,
    pub groups: Index,
    pub machine: Option<&'a tree::Machine>,
}

/// The name and number of a local, as written.
type Written = (SmolStr, u32);

/// The scope of an action, a function or a machine's initial values.
pub(super) struct Scope<'a, 'p> {
    pub tables: &'a Tables<'a>,
    pub around: Surroundings<'a>,
    /// Whether each binding gets a local of its own.
    pub is_action: bool,
    /// All locals, and how they are written.
    pub locals: Vec<Local>,
    written: Vec<Written>,
    /// The visible locals, and the order in which they were bound. `None` is a local whose type is
    /// unknown because of an error.
    visible: BTreeMap<Written, Option<LocalId>>,
    order: Vec<Written>,
    problems: &'p mut Vec<Problem>,
}

impl<'a, 'p> Scope<'a, 'p> {
    pub fn new(
        tables: &'a Tables<'a>,
        around: Surroundings<'a>,
        problems: &'p mut Vec<Problem>,
    ) -> Self {
        let locals = Vec::new();
        let written = Vec::new();
        let order = Vec::new();
        let visible = BTreeMap::new();
        Self { tables, around, is_action: false, locals, written, visible, order, problems }
    }

    pub fn report<T>(&mut self, span: evc_base::Span, problem: impl Into<String>) -> Option<T> {
        self.problems.push((span, problem.into()));
        None
    }

    fn unknown<T>(&mut self, what: &str, name: &Name) -> Option<T> {
        self.report(name.span, format!("there is no {what} `{}`", name.text))
    }

    /// Resolves something in a nested scope.
    pub fn inside<T>(&mut self, understand: impl FnOnce(&mut Self) -> T) -> T {
        let before = self.order.len();
        let result = understand(self);
        for own in self.order.drain(before..) {
            self.visible.remove(&own);
        }
        result
    }

    /// The local with that name. The inner `None` is a local with an unknown type.
    pub fn local(&self, name: &Name) -> Option<Option<LocalId>> {
        self.visible.get(&(name.text.clone(), name.number)).copied()
    }

    /// A state variable with its type.
    pub fn var(&mut self, name: &Name) -> Option<(VarId, Ty)> {
        let found = self.find_var(name);
        found.or_else(|| self.unknown("variable", name))
    }

    pub fn find_var(&self, name: &Name) -> Option<(VarId, Ty)> {
        let id = *self.around.vars.get(&name.text).filter(|_| name.number == 0)?;
        let var = self.around.machine?.vars.get(id as usize)?;
        Some((VarId(id), var.ty.clone()))
    }

    pub fn message(&mut self, name: &Name) -> Option<(MessageId, &'a Ty)> {
        let found = self.tables.message(&name.text);
        found.or_else(|| self.unknown("message", name))
    }

    /// A group with the names of its machines.
    pub fn group(&mut self, name: &Name) -> Option<(GroupId, &'a [Name])> {
        let id = self.around.groups.get(&name.text).copied();
        let found = id.and_then(|id| Some((id, self.around.machine?.groups.get(id as usize)?)));
        match found {
            Some((id, (_, machines))) => Some((GroupId(id), machines)),
            None => self.unknown("group", name),
        }
    }

    /// Binds a name to a local. Outside actions, a name that is bound again in another scope with
    /// the same type reuses the local.
    pub fn bind_local(&mut self, name: &Name, ty: Option<&Ty>) -> Option<LocalId> {
        if self.local(name).is_some() {
            return self.report(name.span, format!("`{}` is bound already", name.text));
        }
        let own = (name.text.clone(), name.number);
        let id = ty.map(|ty| {
            let mut all = self.written.iter().zip(&self.locals);
            let same = |(written, local): (&Written, &Local)| *written == own && local.ty == *ty;
            let place = if self.is_action { None } else { all.position(same) };
            let place = place.unwrap_or_else(|| {
                self.written.push(own.clone());
                self.locals.push(Local { name: name.text.clone(), ty: ty.clone() });
                self.locals.len() - 1
            });
            LocalId(place as u32)
        });
        self.visible.insert(own.clone(), id);
        self.order.push(own);
        id
    }

    /// Binds the locals of a pattern to parts of a value of a type.
    pub fn bind(&mut self, pat: &tree::Pat, ty: Option<&Ty>) -> Option<Pat> {
        match (pat, ty) {
            (tree::Pat::Wild, _) => Some(Pat::Wild),
            (tree::Pat::Local(name), ty) => self.bind_local(name, ty).map(Pat::Local),
            (tree::Pat::Tuple(pats, _), Some(Ty::Tuple(types) | Ty::Record(_, types)))
                if pats.len() == types.len() =>
            {
                let pats: Vec<_> = pats
                    .iter()
                    .zip(types.iter())
                    .map(|(pat, ty)| self.bind(pat, Some(ty)))
                    .collect();
                pats.into_iter().collect::<Option<_>>().map(Pat::Tuple)
            }
            (tree::Pat::Tuple(pats, span), ty) => {
                for pat in pats {
                    self.bind(pat, None);
                }
                let ty = ty?;
                self.report(*span, format!("a tuple of {} for a value of type {ty}", pats.len()))
            }
        }
    }

    /// Binds the locals in a pattern for one alternative of a type.
    pub fn bind_shape(&mut self, shape: &tree::Shape, ty: Option<&Ty>) -> Option<Shape> {
        let (left, right) = match ty {
            Some(Ty::Sum(left, right)) => (Some(&**left), Some(&**right)),
            _ => (None, None),
        };
        let element = ty.and_then(Ty::element);
        let (found, fits) = match &shape.kind {
            ShapeKind::Inl(pat) => (self.bind(pat, left).map(Shape::Inl), left.is_some()),
            ShapeKind::Inr(pat) => (self.bind(pat, right).map(Shape::Inr), right.is_some()),
            ShapeKind::Nil => (Some(Shape::Nil), element.is_some()),
            ShapeKind::Cons(head, tail) => {
                let head = self.bind(head, element);
                let tail = self.bind(tail, element.and(ty));
                (head.and_then(|head| Some(Shape::Cons(head, tail?))), element.is_some())
            }
            ShapeKind::Data(name, pat) => {
                let part = ty.and_then(|ty| self.part(ty, &name.text));
                let pat = self.bind(pat, part.as_ref());
                (pat.map(|pat| Shape::Data(name.text.clone(), pat)), part.is_some())
            }
        };
        match ty {
            Some(ty) if !fits => {
                self.report(shape.span, format!("no value of type {ty} has this form"))
            }
            _ => found,
        }
    }

    /// The argument type of a constructor.
    pub fn part(&self, ty: &Ty, constructor: &str) -> Option<Ty> {
        let Ty::Named(name) = ty else { return None };
        let def = self.tables.types.iter().find(|def| def.name == *name)?;
        let TypeKind::Data(all) = &def.kind else { return None };
        all.iter().find(|(own, _)| own == constructor).map(|(_, ty)| ty.clone())
    }
}
