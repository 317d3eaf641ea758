//! The words of a text whose meaning comes from the theory.
//!
//! Each becomes a parameter that is a function, so that it is lowered like any other and may stand
//! inside comprehensions and helper functions.

use evc_hir::semantics::parameters;
use evc_hir::ty::{Con, View};
use evc_hir::{DefId, Expr, ExprKind, Param, ParamId, TypeDefKind};
use smol_str::{SmolStr, format_smolstr};

use super::{Built, Translation, refuse};
use evc_base::Span;

/// The meaning of a parameter.
#[derive(Clone, Debug)]
pub(crate) enum Reading {
    /// It decides equality.
    Decider,
    /// It says something of the observed class with this index, at the current moment.
    Moment { relation: Relation, class: usize, span: Span },
    /// `first-observed`, for the observed class with this index.
    First { class: usize },
    /// It says something of an instance of the spawned machine with this name, at that moment.
    Instance { aspect: InstanceAspect, machine: SmolStr, span: Span },
    /// It is the variable or function of the refined specification with this name.
    Refined { name: SmolStr, span: Span },
    /// `subset-size`.
    SubsetSize,
    /// `subset-has`.
    SubsetHas,
    /// `is-subset`.
    IsSubset,
}

/// The vocabulary for spawned machines.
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

/// The vocabulary for classes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Relation {
    /// `was-sent`.
    Sent,
    /// `was-observed`.
    Observed,
    /// `value-at`.
    Value,
}

impl Translation {
    /// Finds the meanings, and replaces the words of proofs by parameters. `is_vocabulary` says
    /// whether a place belongs to the declarations of these words.
    pub(crate) fn read(&mut self, is_vocabulary: &dyn Fn(Span) -> bool) -> Built<()> {
        for param in &self.hir.params {
            if let View::Con(Con::Deq, _) = self.hir.types.view(param.ty) {
                self.readings.insert(param.name.clone(), Reading::Decider);
            }
        }
        // So `=` needs no decider, also inside lists and maps.
        for def in &mut self.hir.type_defs {
            if let TypeDefKind::Parameter { decider } = &mut def.kind {
                *decider = None;
            }
        }
        let word = |name: &str| {
            let defs = (0..).map(DefId).zip(&self.hir.defs);
            let words = defs.filter(|(_, def)| def.name == name && is_vocabulary(def.span));
            words.map(|(id, _)| id).collect()
        };
        [self.stable, self.ensures] = ["stable", "ensures"].map(word);
        for at in 0..self.hir.defs.len() {
            let mut body = self.hir.defs[at].body.clone();
            if at < self.hir.library && self.hir.defs[at].name == "ring-position" {
                // Proofs need only that `ring-position` is a function: `is-ring` says the rest.
                self.parameterise(&mut body);
            }
            self.replace(&mut body, is_vocabulary)?;
            self.hir.defs[at].body = body;
        }
        for at in 0..self.hir.properties.len() {
            let mut body = self.hir.properties[at].body.clone();
            self.replace(&mut body, is_vocabulary)?;
            self.hir.properties[at].body = body;
        }
        Ok(())
    }

    fn replace(&mut self, whole: &mut Expr, is_vocabulary: &dyn Fn(Span) -> bool) -> Built<()> {
        let mut result = Ok(());
        whole.each_mut(&mut |expr| {
            if let ExprKind::Constant(id, _) = expr.kind
                && is_vocabulary(self.hir[id].span)
                && let Some(reading) = of_subsets(&self.hir[id].name)
            {
                let id = self.parameterise(expr);
                self.readings.insert(self.hir[id].name.clone(), reading);
            } else if let ExprKind::Apply(function, subject) = &expr.kind
                && let ExprKind::Constant(id, _) = function.kind
                && is_vocabulary(self.hir[id].span)
                && of_subsets(&self.hir[id].name).is_none()
            {
                let name = self.hir[id].name.clone();
                match self.check_types(expr).and_then(|()| self.reading(&name, subject)) {
                    Ok(reading) => {
                        let id = self.parameterise(expr);
                        self.readings.insert(self.hir[id].name.clone(), reading);
                    }
                    Err(refusal) => result = Err(refusal),
                }
            }
        });
        result
    }

    /// The meaning of a word with its first argument.
    fn reading(&mut self, word: &str, subject: &Expr) -> Built<Reading> {
        match word {
            "was-sent" => self.of_class(Relation::Sent, subject),
            "was-observed" => self.of_class(Relation::Observed, subject),
            "value-at" => self.of_class(Relation::Value, subject),
            "first-observed" => {
                let class = self.class(subject, false, false)?;
                self.classes[class].has_past = true;
                Ok(Reading::First { class })
            }
            "refined" => Ok(Reading::Refined { name: quoted(subject)?.into(), span: subject.span }),
            _ => of_instance(word, subject),
        }
    }

    fn of_class(&mut self, relation: Relation, class: &Expr) -> Built<Reading> {
        let span = class.span;
        let class = self.class(class, false, false)?;
        self.classes[class].has_past |= relation == Relation::Observed;
        if relation == Relation::Sent && self.classes[class].base().is_none() {
            return refuse(span, "`was-sent` needs the class of a message, such as `vote'base`");
        }
        Ok(Reading::Moment { relation, class, span })
    }

    /// Whether an expression uses none of the words of proofs, once they are replaced.
    pub(crate) fn is_about_runs(&self, expr: &Expr) -> bool {
        self.readings_in(expr).all(|reading| matches!(reading, Reading::Decider))
    }

    /// Whether the words of proofs in an expression mean the same at each moment.
    pub(super) fn is_timeless(&self, expr: &Expr) -> bool {
        self.readings_in(expr).all(|it| matches!(it, Reading::Decider | Reading::First { .. }))
    }

    fn readings_in(&self, expr: &Expr) -> impl Iterator<Item = &Reading> {
        let used = parameters(&self.hir, [expr]).into_iter();
        used.filter_map(|id| self.readings.get(&self.hir[id].name))
    }

    /// Whether a parameter stands for a word that holds only of values that have occurred.
    pub(super) fn is_relation(&self, id: ParamId) -> bool {
        match self.readings.get(&self.hir[id].name) {
            Some(Reading::Moment { relation, .. }) => *relation != Relation::Value,
            Some(Reading::Instance { aspect, .. }) => {
                !matches!(aspect, InstanceAspect::Variable(_) | InstanceAspect::All)
            }
            _ => false,
        }
    }

    /// Replaces an expression by a new parameter.
    fn parameterise(&mut self, expr: &mut Expr) -> ParamId {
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

/// The meaning of a word for subsets.
fn of_subsets(word: &str) -> Option<Reading> {
    match word {
        "subset-size" => Some(Reading::SubsetSize),
        "subset-has" => Some(Reading::SubsetHas),
        "is-subset" => Some(Reading::IsSubset),
        _ => None,
    }
}

/// The meaning of a word for spawned machines, applied to the name of a machine.
fn of_instance(word: &str, name: &Expr) -> Built<Reading> {
    let span = name.span;
    let name = quoted(name)?;
    let (machine, aspect) = match (word, name.split_once('.')) {
        ("instances", _) => (name, InstanceAspect::All),
        ("was-spawned", _) => (name, InstanceAspect::Spawned),
        ("was-spawned-twice", _) => (name, InstanceAspect::SpawnedTwice),
        ("has-halted", _) => (name, InstanceAspect::Halted),
        ("variable-at", Some((machine, variable))) => {
            (machine, InstanceAspect::Variable(variable.into()))
        }
        ("variable-at", None) => {
            return refuse(span, "`variable-at` needs a name such as \"Machine.variable\"");
        }
        (other, _) => panic!("`{other}` is no word of proofs"),
    };
    Ok(Reading::Instance { aspect, machine: machine.into(), span })
}

fn quoted(name: &Expr) -> Built<&str> {
    match &name.kind {
        ExprKind::Str(name) => Ok(name),
        _ => refuse(name.span, "this name is computed: write it in quotes"),
    }
}
