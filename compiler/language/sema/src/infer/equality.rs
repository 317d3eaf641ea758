//! Determines which types have equality, and where values are compared (`types.md` of the manual).
//!
//! The equality decider of a comparison is derived from the operand type at that point in the
//! source. That type must therefore be known: it may not contain a variable over which the
//! definition is generalised.

use std::collections::BTreeSet;

use evc_base::{Span, codes};
use smol_str::SmolStr;

use super::Infer;
use crate::hir::{Def, DefId, ExprKind, TypeDef, TypeDefId, TypeDefKind};
use crate::problems::{self, Lack};
use crate::ty::{Con, TyId, View};

/// The pending checks that a type has equality, each with its source location.
#[derive(Debug, Default)]
pub(super) struct Equality {
    /// The types that instantiate equality variables such as `''a` in the current declaration.
    demands: Vec<(TyId, Span)>,
    /// Comparisons whose type is determined only by the whole program.
    undecided: Vec<(TyId, Span)>,
    /// The instances of equality variables whose type is determined only by the whole program.
    undecided_demands: Vec<(TyId, Span)>,
    /// The comparisons that have been reported because their operand type is unknown.
    reported: Vec<NotGround>,
}

/// A comparison whose operand type still contains type variables.
#[derive(Debug)]
struct NotGround {
    span: Span,
    /// The local variables whose types are not fully known, each with its formatted type.
    open: Vec<(SmolStr, String)>,
    /// The type of the first variable in `open`.
    first: Option<TyId>,
}

impl Infer {
    /// Records that `ty` must have equality, because it instantiates an equality variable at
    /// `span`.
    pub(super) fn demand_equality(&mut self, span: Span, ty: TyId) {
        self.equality.demands.push((ty, span));
    }

    /// Checks that each comparison in the current declaration has a known operand type with
    /// equality. Must run after the declaration is generalised.
    pub(super) fn check_pending_comparisons(&mut self) {
        self.finish_postponed_uses();
        // An existing error may be the reason why a type is unknown.
        let sound = self.is_error_free();
        let mut comparisons = std::mem::take(&mut self.comparisons);
        comparisons.dedup();
        for (ty, span) in comparisons {
            if self.check_has_equality(ty, span) && self.has_type_variables(ty) {
                if !self.can_be_determined_later(ty) {
                    self.report_unknown_compared_type(ty, span, sound);
                } else if sound {
                    self.equality.undecided.push((ty, span));
                }
            }
        }
        for (ty, span) in std::mem::take(&mut self.equality.demands) {
            self.check_equality_demand(ty, span);
        }
    }

    /// Checks the comparisons that were postponed because only the whole program determines their
    /// type.
    pub(super) fn check_postponed_comparisons(&mut self, sound: bool) {
        for (ty, span) in std::mem::take(&mut self.equality.undecided) {
            if self.check_has_equality(ty, span) && self.has_type_variables(ty) {
                self.report_unknown_compared_type(ty, span, sound);
            }
        }
        for (ty, span) in std::mem::take(&mut self.equality.undecided_demands) {
            self.check_has_equality(ty, span);
        }
    }

    /// Reports that the comparison at `span` has the unknown type `ty`. Does nothing unless
    /// `sound`, since an earlier error may be the cause.
    fn report_unknown_compared_type(&mut self, ty: TyId, span: Span, sound: bool) {
        if sound {
            let text = self.hir.types.show(ty);
            let open = self.locals_sharing_generics(ty);
            let first = open.first().map(|(_, _, ty)| *ty);
            let open: Vec<_> = open.into_iter().map(|(name, shown, _)| (name, shown)).collect();
            let help = problems::type_annotation_help(&open, None);
            self.report(problems::equality_not_ground(span, &text).help(help));
            self.equality.reported.push(NotGround { span, open, first });
        }
    }

    /// Suggests a type annotation in each error about a comparison of an unknown type, if all uses
    /// of the enclosing definition agree on that type.
    pub(super) fn suggest_compared_types(&mut self) {
        for NotGround { span, open, first } in std::mem::take(&mut self.equality.reported) {
            let Some(used) = first.and_then(|ty| self.common_type_of_uses(span, ty)) else {
                continue;
            };
            let mut found = self.diagnostics.iter_mut();
            let diagnostic = found.find(|found| {
                found.code == codes::EQUALITY_NOT_GROUND && found.primary.span == span
            });
            if let Some(diagnostic) = diagnostic {
                diagnostic.help = Some(problems::type_annotation_help(&open, Some(&used)));
            }
        }
    }

    /// Returns the formatted type that `ty` is instantiated to in all uses of the definition that
    /// contains `place`. Returns `None` if the uses disagree or leave the type unknown.
    fn common_type_of_uses(&mut self, place: Span, ty: TyId) -> Option<String> {
        let is_around = |def: &&Def| {
            let span = def.body.span;
            span.file == place.file && span.start <= place.start && place.end <= span.end
        };
        let at = self.hir.defs.iter().position(|def| is_around(&def))?;
        let id = DefId(at as u32);
        let generics = self.hir.defs.get(at)?.scheme.generics.clone();
        let mut uses: Vec<Vec<TyId>> = Vec::new();
        for body in self.hir.defs.iter().map(|def| &def.body).chain(&self.hir.main) {
            body.for_each_subexpr(&mut |part| match &part.kind {
                ExprKind::Global(used, args) if *used == id => uses.push(args.clone()),
                _ => {}
            });
        }
        let mut shown = None;
        for args in uses {
            let by = generics.iter().copied().zip(args).collect();
            let used = self.hir.types.substitute(ty, &by);
            let used = (!self.has_type_variables(used)).then(|| self.hir.types.show(used))?;
            if shown.get_or_insert_with(|| used.clone()) != &used {
                return None;
            }
        }
        shown
    }

    /// Returns the local variables of the current declaration whose types share a generic variable
    /// with `compared`, except functions. Each comes with its formatted type and its type.
    fn locals_sharing_generics(&self, compared: TyId) -> Vec<(SmolStr, String, TyId)> {
        let mut variables = Vec::new();
        self.collect_generics(compared, &mut variables);
        let shares = |view: View<'_>| match view {
            View::Generic(generic) => variables.contains(&generic),
            View::Con(..) | View::Var => false,
        };
        let mut found: Vec<(SmolStr, String, TyId)> = Vec::new();
        for local in self.hir.locals.iter().skip(self.locals_before) {
            let ty = local.scheme.ty;
            let general = !matches!(self.hir.types.view(ty), View::Con(Con::Arrow, _));
            if general
                && self.hir.types.any_part(ty, &shares)
                && found.iter().all(|(name, ..)| *name != local.name)
            {
                found.push((local.name.clone(), self.hir.types.show(ty), ty));
            }
        }
        found
    }

    /// Checks that `ty`, the instance of an equality variable, has equality. Its generalised
    /// variables become equality variables.
    fn check_equality_demand(&mut self, ty: TyId, span: Span) {
        if !self.check_has_equality(ty, span) {
            return;
        }
        if self.can_be_determined_later(ty) {
            self.equality.undecided_demands.push((ty, span));
        }
        let mut generics = Vec::new();
        self.collect_generics(ty, &mut generics);
        for generic in generics {
            match self.hir.types.explicit_name(generic) {
                Some(name) if !self.hir.types.needs_equality(generic) => {
                    let found = problems::variable_without_equality(span, name);
                    self.report(found);
                }
                Some(_) => {}
                None => self.hir.types.require_equality(generic),
            }
        }
    }

    /// Adds the generic type variables that occur in `ty` to `found`.
    pub(super) fn collect_generics(&self, ty: TyId, found: &mut Vec<crate::ty::GenericId>) {
        match self.hir.types.view(ty) {
            View::Generic(generic) => found.push(generic),
            View::Con(_, args) => {
                for arg in args {
                    self.collect_generics(*arg, found);
                }
            }
            View::Var => {}
        }
    }

    /// Reports an error and returns `true` if the type `operand` has no equality. The comparison at
    /// `operator` is then not checked again.
    pub(super) fn reject_incomparable(&mut self, operator: Span, operand: TyId) -> bool {
        if self.check_has_equality(operand, operator) {
            return false;
        }
        self.comparisons.retain(|(_, place)| *place != operator);
        true
    }

    /// Returns whether `ty` contains type variables.
    pub(super) fn has_type_variables(&self, ty: TyId) -> bool {
        self.hir.types.any_part(ty, &|view| matches!(view, View::Var | View::Generic(_)))
    }

    /// Returns whether later declarations can still determine all variables of `ty`, because none
    /// of them belongs to a binding.
    fn can_be_determined_later(&self, ty: TyId) -> bool {
        match self.hir.types.view(ty) {
            View::Var => self.hir.types.variable_level(ty) == Some(0),
            View::Generic(_) => false,
            View::Con(_, args) => args.iter().all(|arg| self.can_be_determined_later(*arg)),
        }
    }

    /// Returns whether values of `ty` can be compared, as far as the type is known. Reports an
    /// error at `span` if they cannot.
    fn check_has_equality(&mut self, ty: TyId, span: Span) -> bool {
        let Some(part) = self.part_without_equality(ty, span, &mut BTreeSet::new()) else {
            return true;
        };
        let whole = self.hir.types.show(ty);
        let text = self.hir.types.show(part);
        let lack = self.no_equality_reason(part);
        self.report(problems::no_equality(span, &whole, &text, &lack));
        false
    }

    /// Returns the first component of `ty` that has no equality at `span`. `seen` contains the data
    /// types already visited: a recursive type has equality if its other components do.
    fn part_without_equality(
        &mut self,
        ty: TyId,
        span: Span,
        seen: &mut BTreeSet<TypeDefId>,
    ) -> Option<TyId> {
        let View::Con(con, args) = self.hir.types.view(ty) else { return None };
        let by_parts = match con {
            Con::Arrow
            | Con::Class
            | Con::Deq
            | Con::Msg
            | Con::Real
            | Con::Type
            | Con::Prop
            | Con::SetSig
            | Con::MapSig => false,
            Con::Named(id, _) => match &self.hir[*id].kind {
                TypeDefKind::Parameter { decider: Some(decider) } => {
                    let decider = self.hir[*decider].ty;
                    return (!self.unify_decided_type(decider, ty)).then_some(ty);
                }
                TypeDefKind::Constant { decider: Some(_), .. } | TypeDefKind::Unread => {
                    return None;
                }
                TypeDefKind::Data(_) if !seen.insert(*id) => return None,
                TypeDefKind::Data(constructors) => {
                    let contents: Vec<TyId> = constructors.iter().map(|it| it.ty).collect();
                    let is_unit =
                        |ty: &TyId| matches!(self.hir.types.view(*ty), View::Con(Con::Unit, _));
                    if self.follows_eventml_rules(span) && !contents.iter().all(is_unit) {
                        return Some(ty);
                    }
                    let mut contents = contents.into_iter();
                    return contents.find_map(|part| self.part_without_equality(part, span, seen));
                }
                TypeDefKind::Constant { library, .. } => library.is_some(),
                TypeDefKind::Parameter { .. }
                | TypeDefKind::Abstract(_)
                | TypeDefKind::Set { .. }
                | TypeDefKind::Map { .. } => false,
            },
            _ => true,
        };
        if !by_parts {
            return Some(ty);
        }
        let args = args.to_vec();
        args.into_iter().find_map(|arg| self.part_without_equality(arg, span, seen))
    }

    /// Returns whether the decider type `decider` can compare values of `ty`. This unifies the
    /// types, so it may determine the arguments of `ty`.
    fn unify_decided_type(&mut self, decider: TyId, ty: TyId) -> bool {
        match self.hir.types.view(decider) {
            View::Con(Con::Deq, [decided]) => {
                let decided = *decided;
                self.hir.types.unify(decided, ty).is_ok()
            }
            _ => true,
        }
    }

    /// Returns the reason why `ty` has no equality, for a diagnostic.
    fn no_equality_reason(&self, ty: TyId) -> Lack {
        let plural = |text| Lack::Built(text);
        match self.hir.types.view(ty) {
            View::Con(Con::Named(id, _), _) => declared_no_equality_reason(&self.hir[*id]),
            View::Con(Con::Arrow, _) => plural("functions"),
            View::Con(Con::Class, _) => plural("event classes"),
            View::Con(Con::Deq, _) => plural("deciders"),
            View::Con(Con::Msg, _) => plural("messages"),
            View::Con(Con::Real, _) => plural("real numbers"),
            View::Con(Con::Type, _) => plural("types"),
            View::Con(Con::Prop, _) => plural("propositions"),
            View::Con(..) | View::Var | View::Generic(_) => plural("implementations"),
        }
    }
}

/// Returns the reason why the declared type `def` has no equality.
fn declared_no_equality_reason(def: &TypeDef) -> Lack {
    match &def.kind {
        TypeDefKind::Parameter { decider: Some(_) } => Lack::OtherDecider(def.span),
        TypeDefKind::Data(_) => Lack::Data(def.span),
        TypeDefKind::Abstract(_) => Lack::Abstract(def.span),
        TypeDefKind::Set { .. } | TypeDefKind::Map { .. } => Lack::Collection(def.span),
        TypeDefKind::Constant { .. } => Lack::NoDecider(def.span, "constant"),
        TypeDefKind::Parameter { .. } | TypeDefKind::Unread => {
            Lack::NoDecider(def.span, "parameter")
        }
    }
}
