//! Options: the values of a type `T + Unit` that generated code holds as `Option<T>`.
//!
//! Public types, such as the fields of records and messages, have `Sum<T, ()>`. A value is an
//! `Option` if it neither comes from such a type nor ends in one: literals and searches in maps
//! make it, locals and functions pass it on, and matches and comparisons use it up. The generated
//! code therefore converts nothing.
//!
//! The analysis joins the places between which a value flows, and pins those that need a `Sum`. It
//! refers to expressions by their addresses.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Binary, Expr, ExprKind, FunctionId, LocalId, Pat, Primitive, ProcedureId, StmtKind, System, Ty,
    Unary, visit,
};

/// The expressions and parameters that are options.
#[derive(Default)]
pub struct Options(BTreeSet<Place>);

/// The code to which a local belongs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Owner {
    Function(FunctionId),
    /// An action or a procedure.
    Block(usize),
}

/// A place that holds a value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Expr(usize),
    Local(Owner, LocalId),
}

impl Place {
    fn of(expr: &Expr) -> Self {
        Self::Expr(std::ptr::from_ref(expr).addr())
    }
}

/// The type `T` of a type `T + Unit`.
pub fn content(ty: &Ty) -> Option<&Ty> {
    match ty {
        Ty::Sum(some, none) if **none == Ty::Unit => Some(some),
        _ => None,
    }
}

impl Options {
    /// Analyses the actions of a system with the `functions` and `procedures` that they use.
    /// Other code applies the functions `pinned`.
    pub fn new(
        system: &System,
        functions: &[FunctionId],
        procedures: &BTreeSet<ProcedureId>,
        pinned: &BTreeSet<FunctionId>,
        may_fault: &dyn Fn(&Expr) -> bool,
    ) -> Self {
        let mut flows = Flows {
            system,
            may_fault,
            neighbours: BTreeMap::new(),
            made: BTreeSet::new(),
            used: BTreeSet::new(),
        };
        for &id in functions {
            let owner = Owner::Function(id);
            let function = &system[id];
            visit::each(&function.body, &mut |part| flows.see(owner, part));
            if !pinned.contains(&id) {
                flows.used.insert(Place::of(&function.body));
                let params = (0..).map(LocalId).take(function.params);
                params.for_each(|param| flows.declare(Place::Local(owner, param)));
            }
        }
        let actions = system.machines.iter().flat_map(|it| &it.actions).map(|it| &it.body);
        for (number, body) in
            actions.chain(procedures.iter().map(|id| &system[*id].body)).enumerate()
        {
            let owner = Owner::Block(number);
            visit::each_expr(body, &mut |part| flows.see(owner, part));
            visit::each_stmt(body, &mut |stmt| match &stmt.kind {
                StmtKind::Let(pat, value) => flows.define(owner, pat, value),
                StmtKind::Case(value, _) => flows.use_up(value),
                _ => {}
            });
        }
        Self(flows.unpinned())
    }

    /// Whether an expression is an option.
    pub fn has(&self, expr: &Expr) -> bool {
        self.0.contains(&Place::of(expr))
    }

    /// Whether the parameter of a function is an option.
    pub fn has_param(&self, function: FunctionId, param: LocalId) -> bool {
        self.0.contains(&Place::Local(Owner::Function(function), param))
    }
}

/// The graph of the places that have a type `T + Unit`.
struct Flows<'a> {
    system: &'a System,
    may_fault: &'a dyn Fn(&Expr) -> bool,
    /// For each place, those that must have the same Rust type.
    neighbours: BTreeMap<Place, Vec<Place>>,
    /// The places whose origin can give an option.
    made: BTreeSet<Place>,
    /// The places whose destination can take an option.
    used: BTreeSet<Place>,
}

impl Flows<'_> {
    /// Adds the flows between an expression and its immediate parts.
    fn see(&mut self, owner: Owner, expr: &Expr) {
        let here = Place::of(expr);
        let mut origins = Vec::new();
        match &expr.kind {
            ExprKind::If(_, yes, no) => origins.extend([&**yes, &**no]),
            ExprKind::Case(value, arms) => {
                self.use_up(value);
                origins.extend(arms.iter().map(|(_, arm)| arm));
            }
            ExprKind::Let(pat, value, body) => {
                self.define(owner, pat, value);
                origins.push(body);
            }
            ExprKind::Unary(Unary::IsLeft, value) => self.use_up(value),
            ExprKind::Binary(Binary::Equal | Binary::Unequal, a, b) => {
                self.use_up(a);
                self.flow(b, Place::of(a));
            }
            ExprKind::Invoke(id, args) => {
                for (arg, param) in args.iter().zip((0..).map(LocalId)) {
                    self.flow(arg, Place::Local(Owner::Function(*id), param));
                }
            }
            _ => {}
        }
        if content(&expr.ty).is_none() {
            return;
        }
        self.neighbours.entry(here).or_default();
        origins.iter().for_each(|origin| self.flow(origin, here));
        match &expr.kind {
            ExprKind::Local(id) => self.join(here, Place::Local(owner, *id)),
            ExprKind::Invoke(id, _) => self.join(here, Place::of(&self.system[*id].body)),
            ExprKind::Inr(unit) if (self.may_fault)(unit) => return,
            // The method of the map evaluates the key last.
            ExprKind::Primitive(Primitive::MapFind, args) if args.iter().all(self.may_fault) => {
                return;
            }
            ExprKind::Inl(_)
            | ExprKind::Inr(_)
            | ExprKind::Fault(_)
            | ExprKind::Primitive(Primitive::MapFind, _) => {}
            _ if origins.is_empty() => return,
            _ => {}
        }
        self.made.insert(here);
    }

    /// Adds a local that takes the type of its values.
    fn declare(&mut self, local: Place) {
        self.made.insert(local);
        self.used.insert(local);
    }

    fn define(&mut self, owner: Owner, pat: &Pat, value: &Expr) {
        match pat {
            Pat::Local(id) => {
                self.declare(Place::Local(owner, *id));
                self.flow(value, Place::Local(owner, *id));
            }
            Pat::Wild => self.use_up(value),
            Pat::Tuple(_) => {}
        }
    }

    fn use_up(&mut self, value: &Expr) {
        self.used.insert(Place::of(value));
    }

    fn flow(&mut self, from: &Expr, to: Place) {
        if content(&from.ty).is_some() {
            self.use_up(from);
            self.join(Place::of(from), to);
        }
    }

    fn join(&mut self, a: Place, b: Place) {
        self.neighbours.entry(a).or_default().push(b);
        self.neighbours.entry(b).or_default().push(a);
    }

    /// The places that have no path to one that needs a `Sum`.
    fn unpinned(mut self) -> BTreeSet<Place> {
        let is_pinned = |place: &Place| !self.made.contains(place) || !self.used.contains(place);
        let mut pinned: Vec<_> = self.neighbours.keys().copied().filter(is_pinned).collect();
        while let Some(place) = pinned.pop() {
            pinned.extend(self.neighbours.remove(&place).into_iter().flatten());
        }
        self.neighbours.into_keys().collect()
    }
}
