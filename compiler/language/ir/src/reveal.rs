//! Replaces abstract types by their representations.
//!
//! Lowering distinguishes an abstract type from its representation, because the components of a
//! tuple depend on the distinction: a value of `A * T` has two components even if `T` is a pair.
//! After that the names are not needed any more. Until this pass, expressions may have either type.
//!
//! *After this* no expression has an abstract type, and the last component of a tuple may be a
//! tuple. The definitions of abstract types remain in the system, to make generated code more
//! readable.

use std::collections::BTreeMap;
use std::sync::Arc;

use smol_str::SmolStr;

use crate::expr::Expr;
use crate::system::{Local, System, TypeKind};
use crate::ty::Ty;
use crate::visit;

/// Replaces each abstract type in `system` by its representation.
pub fn reveal_abstract_types(system: &mut System) {
    let mut known = BTreeMap::new();
    for def in &system.types {
        if let TypeKind::Abstract(ty) = &def.kind {
            known.insert(def.name.clone(), ty.clone());
        }
    }
    if known.is_empty() {
        return;
    }
    let types = Types(known);
    for def in &mut system.types {
        match &mut def.kind {
            TypeKind::Data(constructors) => {
                for (_, ty) in constructors.iter_mut() {
                    types.reveal_type(ty);
                }
            }
            TypeKind::Abstract(ty) => types.reveal_type(ty),
            TypeKind::Parameter => {}
        }
    }
    for (mut ty, name) in std::mem::take(&mut system.records) {
        types.reveal_type(&mut ty);
        system.records.entry(ty).or_insert(name);
    }
    for alias in &mut system.aliases {
        types.reveal_type(&mut alias.ty);
    }
    for param in &mut system.params {
        types.reveal_type(&mut param.ty);
    }
    for message in &mut system.messages {
        types.reveal_type(&mut message.ty);
    }
    for expr in system.parameter_exprs_mut() {
        types.reveal_expr(expr);
    }
    for function in &mut system.functions {
        types.reveal_locals(&mut function.locals);
        types.reveal_expr(&mut function.body);
    }
    for machine in &mut system.machines {
        if let Some(ty) = &mut machine.yields {
            types.reveal_type(ty);
        }
        types.reveal_locals(&mut machine.locals);
        types.reveal_expr(&mut machine.placement);
        for var in &mut machine.vars {
            types.reveal_type(&mut var.ty);
            if let Some(init) = &mut var.init {
                types.reveal_expr(init);
            }
        }
        for action in &mut machine.actions {
            types.reveal_locals(&mut action.locals);
            visit::each_in_action_mut(action, &mut |part| types.reveal_part(part));
        }
    }
}

struct Types(BTreeMap<SmolStr, Ty>);

impl Types {
    /// Returns whether `ty` contains an abstract type. Other types are left alone, so that they
    /// still share their parts.
    fn contains_abstract_type(&self, ty: &Ty) -> bool {
        match ty {
            Ty::Named(name) => self.0.contains_key(name),
            _ => ty.parts().into_iter().any(|part| self.contains_abstract_type(part)),
        }
    }

    /// Replaces each abstract type in `ty` by its representation.
    fn reveal_type(&self, ty: &mut Ty) {
        if !self.contains_abstract_type(ty) {
            return;
        }
        match ty {
            Ty::Named(name) => {
                if let Some(revealed) = self.0.get(name) {
                    let mut revealed = revealed.clone();
                    self.reveal_type(&mut revealed);
                    *ty = revealed;
                }
            }
            Ty::Tuple(parts) | Ty::Record(_, parts) => {
                for part in Arc::make_mut(parts).iter_mut() {
                    self.reveal_type(part);
                }
            }
            Ty::List(part) | Ty::Bag(part) | Ty::Signed(part) => {
                self.reveal_type(Arc::make_mut(part))
            }
            Ty::Map(a, b) | Ty::Sum(a, b) | Ty::Function(a, b) => {
                self.reveal_type(Arc::make_mut(a));
                self.reveal_type(Arc::make_mut(b));
            }
            Ty::Unit | Ty::Bool | Ty::Int | Ty::Real | Ty::Str => {}
            Ty::Tok | Ty::Loc | Ty::Msg | Ty::Digest => {}
        }
    }

    fn reveal_locals(&self, locals: &mut [Local]) {
        for local in locals.iter_mut() {
            self.reveal_type(&mut local.ty);
        }
    }

    fn reveal_expr(&self, expr: &mut Expr) {
        visit::each_subexpr_mut(expr, &mut |part| self.reveal_part(part));
    }

    /// Replaces the abstract types in the type of `part`, but not in its subexpressions.
    fn reveal_part(&self, part: &mut Expr) {
        self.reveal_type(&mut part.ty);
    }
}
