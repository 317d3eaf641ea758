//! Finds the values of a type `T + Unit` that generated code can represent as `Option<T>`.
//!
//! Public types, such as the fields of records and messages, use `Sum<T, ()>`. A value is an
//! `Option` if it neither comes from such a type nor is stored in one: literals and map lookups
//! produce it, locals and functions pass it on, and matches and comparisons consume it. The
//! generated code therefore needs no conversions.
//!
//! The analysis connects the places between which a value flows, and pins those that need a `Sum`.
//! It identifies expressions by their addresses.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Binary, Expr, ExprKind, FunctionId, LocalId, Pat, Primitive, ProcedureId, StmtKind, System, Ty,
    Unary, visit,
};

/// The expressions and parameters that are represented as Rust `Option`s.
#[derive(Default)]
pub struct Options(BTreeSet<Place>);

/// The code to which a local belongs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Owner {
    Function(FunctionId),
    /// An action or a procedure.
    Block(usize),
}

/// An expression or a local, as a node of the data-flow graph.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Expr(usize),
    Local(Owner, LocalId),
}

impl Place {
    fn of_expr(expr: &Expr) -> Self {
        Self::Expr(std::ptr::from_ref(expr).addr())
    }
}

/// If `ty` is `T + Unit`, returns `T`.
pub fn content_type(ty: &Ty) -> Option<&Ty> {
    match ty {
        Ty::Sum(some, none) if **none == Ty::Unit => Some(some),
        _ => None,
    }
}

impl Options {
    /// Analyses the actions of `system` and the `functions` and `procedures` that they use. The
    /// functions in `pinned` are also called from other code, so their signatures keep `Sum`.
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
            visit::each_subexpr(&function.body, &mut |part| flows.add_flows_of(owner, part));
            if !pinned.contains(&id) {
                flows.used.insert(Place::of_expr(&function.body));
                let params = (0..).map(LocalId).take(function.params);
                for param in params {
                    flows.declare_local(Place::Local(owner, param));
                }
            }
        }
        let actions = system.machines.iter().flat_map(|it| &it.actions).map(|it| &it.body);
        for (number, body) in
            actions.chain(procedures.iter().map(|id| &system[*id].body)).enumerate()
        {
            let owner = Owner::Block(number);
            visit::each_expr(body, &mut |part| flows.add_flows_of(owner, part));
            visit::each_stmt(body, &mut |stmt| match &stmt.kind {
                StmtKind::Let(pat, value) => flows.add_definition(owner, pat, value),
                StmtKind::Case(value, _) => flows.mark_consumed(value),
                _ => {}
            });
        }
        Self(flows.into_option_places())
    }

    /// Returns whether `expr` is represented as an `Option`.
    pub fn is_option(&self, expr: &Expr) -> bool {
        self.0.contains(&Place::of_expr(expr))
    }

    /// Returns whether the parameter `param` of `function` is represented as an `Option`.
    pub fn is_option_param(&self, function: FunctionId, param: LocalId) -> bool {
        self.0.contains(&Place::Local(Owner::Function(function), param))
    }
}

/// The data-flow graph of the places whose type is `T + Unit`.
struct Flows<'a> {
    system: &'a System,
    may_fault: &'a dyn Fn(&Expr) -> bool,
    /// For each place, the places that must have the same Rust type.
    neighbours: BTreeMap<Place, Vec<Place>>,
    /// The places whose value can be produced as an `Option`.
    made: BTreeSet<Place>,
    /// The places whose value can be consumed as an `Option`.
    used: BTreeSet<Place>,
}

impl Flows<'_> {
    /// Adds the data-flow edges between `expr` and its direct subexpressions.
    fn add_flows_of(&mut self, owner: Owner, expr: &Expr) {
        let here = Place::of_expr(expr);
        let mut origins = Vec::new();
        match &expr.kind {
            ExprKind::If(_, yes, no) => origins.extend([&**yes, &**no]),
            ExprKind::Case(value, arms) => {
                self.mark_consumed(value);
                origins.extend(arms.iter().map(|(_, arm)| arm));
            }
            ExprKind::Let(pat, value, body) => {
                self.add_definition(owner, pat, value);
                origins.push(body);
            }
            ExprKind::Unary(Unary::IsLeft, value) => self.mark_consumed(value),
            ExprKind::Binary(Binary::Equal | Binary::Unequal, a, b) => {
                self.mark_consumed(a);
                self.add_flow(b, Place::of_expr(a));
            }
            ExprKind::Invoke(id, args) => {
                for (arg, param) in args.iter().zip((0..).map(LocalId)) {
                    self.add_flow(arg, Place::Local(Owner::Function(*id), param));
                }
            }
            _ => {}
        }
        if content_type(&expr.ty).is_none() {
            return;
        }
        self.neighbours.entry(here).or_default();
        for origin in &origins {
            self.add_flow(origin, here);
        }
        match &expr.kind {
            ExprKind::Local(id) => self.connect(here, Place::Local(owner, *id)),
            ExprKind::Invoke(id, _) => self.connect(here, Place::of_expr(&self.system[*id].body)),
            ExprKind::Inr(unit) if (self.may_fault)(unit) => return,
            // `map.get(key)` evaluates the key last, which would change the error if both operands
            // can fail.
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

    /// Records that `local` can be an `Option`, because it takes whichever type its values have.
    fn declare_local(&mut self, local: Place) {
        self.made.insert(local);
        self.used.insert(local);
    }

    /// Adds the data flow of `let pat = value`.
    fn add_definition(&mut self, owner: Owner, pat: &Pat, value: &Expr) {
        match pat {
            Pat::Local(id) => {
                self.declare_local(Place::Local(owner, *id));
                self.add_flow(value, Place::Local(owner, *id));
            }
            Pat::Wild => self.mark_consumed(value),
            Pat::Tuple(_) => {}
        }
    }

    /// Records that the consumer of `value` accepts an `Option`.
    fn mark_consumed(&mut self, value: &Expr) {
        self.used.insert(Place::of_expr(value));
    }

    /// Records that the value of `from` flows into `to`, if its type is `T + Unit`.
    fn add_flow(&mut self, from: &Expr, to: Place) {
        if content_type(&from.ty).is_some() {
            self.mark_consumed(from);
            self.connect(Place::of_expr(from), to);
        }
    }

    /// Records that `a` and `b` must have the same Rust type.
    fn connect(&mut self, a: Place, b: Place) {
        self.neighbours.entry(a).or_default().push(b);
        self.neighbours.entry(b).or_default().push(a);
    }

    /// Returns the places that can be `Option`s, because they are not connected to any place that
    /// needs a `Sum`.
    fn into_option_places(mut self) -> BTreeSet<Place> {
        let is_pinned = |place: &Place| !self.made.contains(place) || !self.used.contains(place);
        let mut pinned: Vec<_> = self.neighbours.keys().copied().filter(is_pinned).collect();
        while let Some(place) = pinned.pop() {
            pinned.extend(self.neighbours.remove(&place).into_iter().flatten());
        }
        self.neighbours.into_keys().collect()
    }
}
