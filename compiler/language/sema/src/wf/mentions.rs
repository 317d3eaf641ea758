//! Collects the names that a specification uses.

use std::collections::BTreeSet;

use evc_syntax::ast::{self, ItemKind};
use smol_str::SmolStr;

use super::own_defs;
use crate::hir::{
    Component, DataFunction, DefId, Expr, ExprKind, Hir, LocalId, MessageId, Param, ParamId,
    Property, Referent, TypeDefId, TypeDefKind,
};
use crate::ty::{Con, TyId, View};

/// All uses of names in a specification, except the uses of a definition in its own body.
#[derive(Debug, Default)]
pub(super) struct Mentions {
    pub(super) defs: BTreeSet<DefId>,
    pub(super) params: BTreeSet<ParamId>,
    pub(super) locals: BTreeSet<LocalId>,
    pub(super) components: BTreeSet<(MessageId, Component)>,
    /// The data constructors that are used to build a value, not only to match one.
    pub(super) built: BTreeSet<(TypeDefId, u32)>,
    /// The messages created by `MSG`.
    pub(super) made: BTreeSet<MessageId>,
    /// The names of the library that are used.
    pub(super) library: BTreeSet<SmolStr>,
    /// The declared types that occur in the type of some value.
    pub(super) types: BTreeSet<TypeDefId>,
    /// The names that `export`, `assume`, `guarantee` or `typeof` declarations list.
    pub(super) listed: BTreeSet<SmolStr>,
    /// The types that have been visited, by index.
    seen: Vec<bool>,
}

impl Mentions {
    /// Collects all uses of names in the specification with the syntax tree `program` and the typed
    /// tree `hir`.
    pub(super) fn collect(program: &ast::Program, hir: &Hir) -> Self {
        let mut found = Self { seen: vec![false; hir.types.len()], ..Self::default() };
        for (at, def) in hir.defs.iter().enumerate().skip(hir.library) {
            found.visit_expr(hir, &def.body, Some(DefId(at as u32)));
        }
        for param in &hir.params {
            if let Some(constraint) = &param.constraint {
                found.visit_expr(hir, constraint, None);
            }
        }
        for message in &hir.messages {
            if let crate::hir::Header::Computed(header) = &message.header {
                found.visit_expr(hir, header, None);
            }
        }
        let enables =
            hir.enables.iter().flat_map(|enable| enable.after.iter().chain([&enable.class]));
        let refinements = hir.refinements.iter().flat_map(|refinement| {
            refinement.args.iter().chain(refinement.steps.iter().map(|step| &step.class))
        });
        let roots = hir.guarantees.iter().flat_map(crate::hir::Guarantee::exprs);
        let roots = roots.chain(&hir.predicates).chain(&hir.main);
        let roots = roots.chain(enables).chain(refinements);
        let roots = roots.chain(hir.carries.iter().flat_map(crate::hir::Carry::exprs));
        for root in roots {
            found.visit_expr(hir, root, None);
        }
        for property in &hir.properties {
            found.visit_property(hir, property);
        }
        for item in program.items.iter().chain(&program.properties) {
            found.record_listed_names(&item.kind);
        }
        found.visit_declared_types(hir);
        found.record_option_uses(hir);
        let listed = own_defs(hir).filter(|(_, def)| found.listed.contains(&def.name));
        let listed: Vec<_> = listed.map(|(id, _)| id).collect();
        found.defs.extend(listed);
        found
    }

    /// Returns whether a component of the message `id` is used, or `MSG` creates that message.
    pub(super) fn uses_message(&self, id: MessageId) -> bool {
        let mut components = self.components.range((id, Component::Base)..);
        components.next().is_some_and(|(next, _)| *next == id) || self.made.contains(&id)
    }

    /// Records `some` and `none` as used if the source names them after their import. They need
    /// this special case because the typed tree contains only the injections that they stand for.
    fn record_option_uses(&mut self, hir: &Hir) {
        let mut imported = BTreeSet::new();
        for used in &hir.uses {
            if let Referent::Def(id) = used.referent
                && matches!(&*hir[id].name, "some" | "none")
                && !imported.insert((id, used.span.file))
            {
                self.library.insert(hir[id].name.clone());
            }
        }
    }

    fn visit_property(&mut self, hir: &Hir, property: &Property) {
        let with = property.with.iter();
        let conditions = with.clone().filter_map(|with| with.condition.as_ref());
        let parts = property.classes().chain([&property.body]).chain(&property.assumptions);
        for part in parts
            .chain(property.binders().filter_map(|binder| binder.nodes))
            .chain(with.map(|with| &with.class))
            .chain(conditions.map(|(_, condition)| condition))
        {
            self.visit_expr(hir, part, None);
        }
    }

    /// Records the names and types that `root` uses, except recursive uses of the `enclosing`
    /// definition.
    fn visit_expr(&mut self, hir: &Hir, root: &Expr, enclosing: Option<DefId>) {
        root.for_each_subexpr(&mut |expr| {
            self.visit_type(hir, expr.ty);
            self.record_reference(hir, expr, enclosing);
        });
    }

    /// Records the name that the node `expr` itself refers to, without visiting its children.
    fn record_reference(&mut self, hir: &Hir, expr: &Expr, enclosing: Option<DefId>) {
        match &expr.kind {
            ExprKind::Local(id, _) => {
                self.locals.insert(*id);
            }
            ExprKind::Global(id, _) if (id.0 as usize) < hir.library => {
                self.library.insert(hir[*id].name.clone());
            }
            ExprKind::Global(id, _) if enclosing != Some(*id) => {
                self.defs.insert(*id);
            }
            ExprKind::Constant(id, _) => {
                self.library.insert(hir[*id].name.clone());
            }
            ExprKind::Param(id) => {
                self.params.insert(*id);
            }
            ExprKind::Component(id, component) => {
                self.components.insert((*id, *component));
            }
            ExprKind::Msg(id, _) => {
                self.made.insert(*id);
            }
            ExprKind::Data(id, index, DataFunction::Build) => {
                self.built.insert((*id, *index));
            }
            ExprKind::Type(ty) => self.visit_type(hir, *ty),
            _ => {}
        }
    }

    /// Records the types of parameters, messages and local variables as used. Deciders and `[set]`
    /// or `[map]` parameters are skipped, because a decider's type always contains its own type
    /// parameter.
    fn visit_declared_types(&mut self, hir: &Hir) {
        let is_decider = |param: &Param| {
            matches!(hir.types.view(param.ty), View::Con(Con::Deq | Con::SetSig | Con::MapSig, _))
        };
        for each in hir.params.iter().filter(|each| !is_decider(each)) {
            self.visit_type(hir, each.ty);
        }
        for message in &hir.messages {
            self.visit_type(hir, message.ty);
        }
        for local in &hir.locals {
            self.visit_type(hir, local.scheme.ty);
        }
    }

    /// Records the declared types that occur in `ty` as used, together with their equality
    /// deciders.
    fn visit_type(&mut self, hir: &Hir, ty: TyId) {
        let ty = hir.types.follow_links(ty);
        if std::mem::replace(self.seen.get_mut(ty.index()).expect("the tree's own type"), true) {
            return;
        }
        let View::Con(con, args) = hir.types.view(ty) else { return };
        if let Con::Named(id, _) = con
            && self.types.insert(*id)
        {
            self.visit_type_def(hir, *id);
        }
        for arg in args {
            self.visit_type(hir, *arg);
        }
    }

    /// Records what the definition of the type `id` uses: its decider, its implementation or its
    /// component types.
    fn visit_type_def(&mut self, hir: &Hir, id: TypeDefId) {
        match &hir[id].kind {
            TypeDefKind::Parameter { decider: Some(decider) } => {
                self.params.insert(*decider);
            }
            TypeDefKind::Set { implementation } | TypeDefKind::Map { implementation } => {
                self.visit_expr(hir, implementation, None);
            }
            TypeDefKind::Data(constructors) => {
                for constructor in constructors {
                    self.visit_type(hir, constructor.ty);
                }
            }
            TypeDefKind::Abstract(ty) => self.visit_type(hir, *ty),
            _ => {}
        }
    }

    /// Records the names that `item` lists if it is an `export`, `assume`, `guarantee` or `typeof`.
    /// These uses are visible only in the syntax tree.
    fn record_listed_names(&mut self, item: &ItemKind) {
        match item {
            ItemKind::Export(names) | ItemKind::Assume(names) | ItemKind::Guarantee(names) => {
                self.listed.extend(names.iter().map(|name| name.text.clone()));
            }
            ItemKind::TypeOf(name) => {
                self.listed.insert(name.text.clone());
            }
            _ => {}
        }
    }
}
