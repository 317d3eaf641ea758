//! Finds the parameters and type parameters on which a statement depends.

use std::collections::BTreeSet;

use crate::ty::{Con, TyId, View};
use crate::{Builtin, Component, DefId, Expr, ExprKind, Hir, ParamId, TypeDefId, TypeDefKind};

/// The parameters that some expressions depend on, directly or through definitions.
#[derive(Debug, Default)]
pub(super) struct Dependencies {
    /// Value parameters, in the order of their declarations.
    pub(super) params: BTreeSet<ParamId>,
    /// Type parameters, in the order of their declarations.
    pub(super) types: BTreeSet<TypeDefId>,
    /// Whether the expressions depend on events.
    pub(super) events: bool,
    defs: BTreeSet<DefId>,
    seen: BTreeSet<TyId>,
}

impl Dependencies {
    /// Collects the dependencies of the expressions `roots`.
    pub(super) fn from_exprs<'h>(hir: &'h Hir, roots: impl IntoIterator<Item = &'h Expr>) -> Self {
        let mut found = Self::default();
        for root in roots {
            found.visit_expr(hir, root);
        }
        found
    }

    /// Returns whether the dependencies include `parameter`, which is a parameter or the definition
    /// that replaces a parameter.
    pub(super) fn includes_parameter(&self, parameter: &Expr) -> bool {
        match &parameter.kind {
            ExprKind::Param(id) => self.params.contains(id),
            ExprKind::Global(id, _) => self.defs.contains(id),
            _ => false,
        }
    }

    /// Adds a dependency on events, for a statement that quantifies over events itself.
    pub(super) fn with_events(self) -> Self {
        Self { events: true, ..self }
    }

    /// Adds the dependencies of `root` and of the definitions that it uses.
    fn visit_expr(&mut self, hir: &Hir, root: &Expr) {
        root.for_each_subexpr(&mut |expr| {
            self.visit_type(hir, expr.ty);
            match &expr.kind {
                ExprKind::Param(id) => self.visit_param(hir, *id),
                ExprKind::Global(id, _) if self.defs.insert(*id) => {
                    self.visit_expr(hir, &hir[*id].body);
                }
                ExprKind::Component(id, component) => {
                    self.events |= matches!(component, Component::Base | Component::Verify);
                    if let crate::Header::Computed(header) = &hir[*id].header {
                        self.visit_expr(hir, header);
                    }
                }
                ExprKind::Quantified(_, variables, _) => {
                    for id in variables {
                        self.visit_type(hir, hir[*id].scheme.ty);
                    }
                }
                ExprKind::Observes(..)
                | ExprKind::Builtin(
                    Builtin::Location | Builtin::Before | Builtin::LocallyBefore,
                ) => self.events = true,
                _ => {}
            }
        });
    }

    /// Adds the parameter `id` and the dependencies of its type and constraint.
    fn visit_param(&mut self, hir: &Hir, id: ParamId) {
        if self.params.insert(id) {
            self.visit_type(hir, hir[id].ty);
            if let Some(constraint) = &hir[id].constraint {
                self.visit_expr(hir, constraint);
            }
        }
    }

    /// Adds the dependencies of `ty` and its type arguments.
    fn visit_type(&mut self, hir: &Hir, ty: TyId) {
        let ty = hir.types.follow_links(ty);
        if !self.seen.insert(ty) {
            return;
        }
        if let View::Con(con, args) = hir.types.view(ty) {
            self.events |= *con == Con::Event;
            if let Con::Named(id, _) = con {
                self.visit_type_def(hir, *id);
            }
            for arg in args {
                self.visit_type(hir, *arg);
            }
        }
    }

    /// Adds the dependencies of the declared type `id`.
    fn visit_type_def(&mut self, hir: &Hir, id: TypeDefId) {
        match &hir[id].kind {
            TypeDefKind::Parameter { decider } => {
                self.types.insert(id);
                if let Some(decider) = decider {
                    self.visit_param(hir, *decider);
                }
            }
            TypeDefKind::Set { implementation } | TypeDefKind::Map { implementation } => {
                self.visit_expr(hir, implementation);
            }
            TypeDefKind::Data(constructors) => {
                for constructor in constructors {
                    self.visit_type(hir, constructor.ty);
                }
            }
            TypeDefKind::Abstract(ty) => self.visit_type(hir, *ty),
            TypeDefKind::Constant { .. } | TypeDefKind::Unread => {}
        }
    }
}
