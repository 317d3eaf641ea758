//! Intrinsics: the functions that the prover interprets itself, such as `was-sent`.
//!
//! Each use of an intrinsic becomes a parameter of a function type. It is therefore lowered like
//! any other parameter, and may appear inside comprehensions and helper functions.

use evc_hir::semantics::parameters_used_by;
use evc_hir::ty::{Con, View};
use evc_hir::{DefId, Expr, ExprKind, Param, ParamId, Property, TypeDefKind};
use smol_str::{SmolStr, format_smolstr};

use super::{Translated, Translation, Usage, reject_claim};
use evc_base::Span;

/// A function that the prover interprets itself. If it takes a class or a name as its first
/// argument, the variant already contains that argument.
#[derive(Clone, Debug)]
pub(crate) enum Intrinsic {
    /// A parameter that decides equality.
    Decider,
    /// A relation of the observed class with this index, in the current state.
    Class { relation: Relation, class: usize, span: Span },
    /// `first-observed`, for the observed class with this index.
    First { class: usize },
    /// An accessor for the spawned machine with this name, in the current state.
    Instance { aspect: InstanceAspect, machine: SmolStr, span: Span },
    /// The variable or function of the refined specification with this name.
    Refined { name: SmolStr, span: Span },
    /// `subset-size`.
    SubsetSize,
    /// `subset-has`.
    SubsetHas,
    /// `is-subset`.
    IsSubset,
}

/// The intrinsics for spawned machines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum InstanceAspect {
    /// `instances`.
    All,
    /// `was-spawned`.
    Spawned,
    /// `was-spawned-twice`.
    SpawnedTwice,
    /// `has-halted`.
    Halted,
    /// `variable-at`, with the name of the variable.
    Variable(SmolStr),
}

/// The intrinsics for classes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Relation {
    /// `was-sent`.
    Sent,
    /// `was-observed`.
    Observed,
    /// `value-at`.
    Value,
}

impl Intrinsic {
    /// Returns the name of the intrinsic in a proof file.
    pub(super) fn name(&self) -> &'static str {
        match self {
            Self::Decider => "=",
            Self::Class { relation: Relation::Sent, .. } => "was-sent",
            Self::Class { relation: Relation::Observed, .. } => "was-observed",
            Self::Class { relation: Relation::Value, .. } => "value-at",
            Self::First { .. } => "first-observed",
            Self::Instance { aspect, .. } => match aspect {
                InstanceAspect::All => "instances",
                InstanceAspect::Spawned => "was-spawned",
                InstanceAspect::SpawnedTwice => "was-spawned-twice",
                InstanceAspect::Halted => "has-halted",
                InstanceAspect::Variable(_) => "variable-at",
            },
            Self::Refined { .. } => "refined",
            Self::SubsetSize => "subset-size",
            Self::SubsetHas => "subset-has",
            Self::IsSubset => "is-subset",
        }
    }
}

impl Translation {
    /// Replaces each use of an intrinsic with a new parameter, and records which intrinsic that
    /// parameter represents. `declares_intrinsic` returns whether a span lies in the library file
    /// that declares the intrinsics.
    pub(crate) fn resolve_intrinsics(
        &mut self,
        declares_intrinsic: &dyn Fn(Span) -> bool,
    ) -> Translated<()> {
        for param in &self.hir.params {
            if let View::Con(Con::Deq, _) = self.hir.types.view(param.ty) {
                self.intrinsics.insert(param.name.clone(), Intrinsic::Decider);
            }
        }
        // Without a decider, `=` on a type parameter is the solver's equality, also inside lists
        // and maps.
        for def in &mut self.hir.type_defs {
            if let TypeDefKind::Parameter { decider } = &mut def.kind {
                *decider = None;
            }
        }
        let definitions = |name: &str| {
            let defs = (0..).map(DefId).zip(&self.hir.defs);
            let found = defs.filter(|(_, def)| def.name == name && declares_intrinsic(def.span));
            found.map(|(id, _)| id).collect()
        };
        [self.stable, self.ensures, self.ranking] =
            ["stable", "ensures", "ranking"].map(definitions);
        for at in 0..self.hir.defs.len() {
            let mut body = self.hir.defs[at].body.clone();
            if at < self.hir.library && self.hir.defs[at].name == "ring-position" {
                // Proofs only need `ring-position` to be a function: `is-ring` states its other
                // properties.
                self.replace_with_parameter(&mut body);
            }
            self.replace_intrinsics(&mut body, declares_intrinsic)?;
            self.hir.defs[at].body = body;
        }
        for at in 0..self.hir.properties.len() {
            let mut body = self.hir.properties[at].body.clone();
            self.replace_intrinsics(&mut body, declares_intrinsic)?;
            self.hir.properties[at].body = body;
        }
        for at in 0..self.hir.params.len() {
            let Some(mut constraint) = self.hir.params[at].constraint.clone() else { continue };
            self.replace_intrinsics(&mut constraint, declares_intrinsic)?;
            self.hir.params[at].constraint = Some(constraint);
        }
        Ok(())
    }

    /// Replaces each use of an intrinsic in `whole` with a new parameter.
    fn replace_intrinsics(
        &mut self,
        whole: &mut Expr,
        declares_intrinsic: &dyn Fn(Span) -> bool,
    ) -> Translated<()> {
        let mut result = Ok(());
        whole.for_each_subexpr_mut(&mut |expr| {
            if let ExprKind::Constant(id, _) = expr.kind
                && declares_intrinsic(self.hir[id].span)
                && let Some(intrinsic) = subset_intrinsic(&self.hir[id].name)
            {
                let id = self.replace_with_parameter(expr);
                self.intrinsics.insert(self.hir[id].name.clone(), intrinsic);
            } else if let ExprKind::Apply(function, subject) = &expr.kind
                && let ExprKind::Constant(id, _) = function.kind
                && declares_intrinsic(self.hir[id].span)
                && subset_intrinsic(&self.hir[id].name).is_none()
                && self.hir[id].name != "only-searched"
            {
                let name = self.hir[id].name.clone();
                match self
                    .check_not_generic(expr)
                    .and_then(|()| self.resolve_applied_intrinsic(&name, subject))
                {
                    Ok(intrinsic) => {
                        let id = self.replace_with_parameter(expr);
                        self.intrinsics.insert(self.hir[id].name.clone(), intrinsic);
                    }
                    Err(refusal) => result = Err(refusal),
                }
            }
        });
        result
    }

    /// Resolves the intrinsic called `name`, applied to its first argument `subject`.
    fn resolve_applied_intrinsic(&mut self, name: &str, subject: &Expr) -> Translated<Intrinsic> {
        match name {
            "was-sent" => self.class_intrinsic(Relation::Sent, subject),
            "was-observed" => self.class_intrinsic(Relation::Observed, subject),
            "value-at" => self.class_intrinsic(Relation::Value, subject),
            "first-observed" => {
                let class = self.register_class(subject, false, Usage::Any)?;
                self.classes[class].has_history = true;
                Ok(Intrinsic::First { class })
            }
            "refined" => Ok(Intrinsic::Refined {
                name: expect_string_literal(subject)?.into(),
                span: subject.span,
            }),
            _ => instance_intrinsic(name, subject),
        }
    }

    /// Registers `class` as observed, and returns the intrinsic for `relation` on it. Rejects
    /// `was-sent` of a class that is not a base class.
    fn class_intrinsic(&mut self, relation: Relation, class: &Expr) -> Translated<Intrinsic> {
        let span = class.span;
        let usage = if relation == Relation::Observed { Usage::Any } else { Usage::Current };
        let class = self.register_class(class, false, usage)?;
        self.classes[class].has_history |= relation == Relation::Observed;
        if relation == Relation::Sent && self.classes[class].base_message().is_none() {
            return reject_claim(
                span,
                "`was-sent` needs the class of a message, such as `vote'base`",
            );
        }
        Ok(Intrinsic::Class { relation, class, span })
    }

    /// Returns a function that maps a location to the state it stores for the class of `property`.
    /// This is the state before the next event, because even an event without a message may change
    /// a `State`.
    pub(super) fn stored_state_function(&mut self, property: &Property) -> Translated<Expr> {
        let class = &property.class;
        let index = self.register_class(class, property.is_state, Usage::Current)?;
        let intrinsic =
            Intrinsic::Class { relation: Relation::Value, class: index, span: class.span };
        let loc = self.hir.types.atom(Con::Loc);
        let value = self.hir.value_type(class);
        let mut function = Expr { ty: self.hir.types.arrow(loc, value), ..class.clone() };
        let id = self.replace_with_parameter(&mut function);
        self.intrinsics.insert(self.hir[id].name.clone(), intrinsic);
        Ok(function)
    }

    /// Returns whether `expr` uses no intrinsics other than equality deciders. Call it after
    /// [`Self::resolve_intrinsics`].
    pub(crate) fn is_free_of_intrinsics(&self, expr: &Expr) -> bool {
        self.intrinsics_in(expr).all(|intrinsic| matches!(intrinsic, Intrinsic::Decider))
    }

    /// Returns the first intrinsic in `expr` that a contract may not use.
    pub(super) fn forbidden_in_contract(&self, expr: &Expr) -> Option<&Intrinsic> {
        self.intrinsics_in(expr)
            .find(|it| !matches!(it, Intrinsic::Decider | Intrinsic::First { .. }))
    }

    fn intrinsics_in(&self, expr: &Expr) -> impl Iterator<Item = &Intrinsic> {
        let used = parameters_used_by(&self.hir, [expr]).into_iter();
        used.filter_map(|id| self.intrinsics.get(&self.hir[id].name))
    }

    /// Returns whether the parameter `id` is an intrinsic relation that holds only for values that
    /// have occurred in the run, such as `was-sent`.
    pub(super) fn is_history_relation(&self, id: ParamId) -> bool {
        match self.intrinsics.get(&self.hir[id].name) {
            Some(Intrinsic::Class { relation, .. }) => *relation != Relation::Value,
            Some(Intrinsic::Instance { aspect, .. }) => {
                !matches!(aspect, InstanceAspect::Variable(_) | InstanceAspect::All)
            }
            _ => false,
        }
    }

    /// Replaces `expr` with a new parameter of the same type, and returns the parameter's ID.
    fn replace_with_parameter(&mut self, expr: &mut Expr) -> ParamId {
        let id = ParamId(self.hir.params.len() as u32);
        // Names in specifications cannot contain spaces, so this name is unique.
        let name = format_smolstr!("reading {}", id.0);
        self.hir.params.push(Param {
            name,
            ty: expr.ty,
            constraint: None,
            doc: None,
            span: expr.span,
        });
        expr.kind = ExprKind::Param(id);
        id
    }
}

/// Returns the subset intrinsic called `name`, if there is one.
fn subset_intrinsic(name: &str) -> Option<Intrinsic> {
    match name {
        "subset-size" => Some(Intrinsic::SubsetSize),
        "subset-has" => Some(Intrinsic::SubsetHas),
        "is-subset" => Some(Intrinsic::IsSubset),
        _ => None,
    }
}

/// Resolves an intrinsic for spawned machines that is applied to the string literal `name`, as in
/// `has-halted "M"` or `variable-at "M.v"`.
fn instance_intrinsic(intrinsic: &str, name: &Expr) -> Translated<Intrinsic> {
    let span = name.span;
    let name = expect_string_literal(name)?;
    let (machine, aspect) = match (intrinsic, name.split_once('.')) {
        ("instances", _) => (name, InstanceAspect::All),
        ("was-spawned", _) => (name, InstanceAspect::Spawned),
        ("was-spawned-twice", _) => (name, InstanceAspect::SpawnedTwice),
        ("has-halted", _) => (name, InstanceAspect::Halted),
        ("variable-at", Some((machine, variable))) => {
            (machine, InstanceAspect::Variable(variable.into()))
        }
        ("variable-at", None) => {
            return reject_claim(span, "`variable-at` needs a name such as \"Machine.variable\"");
        }
        (other, _) => panic!("`{other}` is no intrinsic"),
    };
    Ok(Intrinsic::Instance { aspect, machine: machine.into(), span })
}

/// Returns the contents of the string literal `name`. Rejects any other expression.
fn expect_string_literal(name: &Expr) -> Translated<&str> {
    match &name.kind {
        ExprKind::Str(name) => Ok(name),
        _ => reject_claim(name.span, "this name must be a literal: write it in quotes"),
    }
}
