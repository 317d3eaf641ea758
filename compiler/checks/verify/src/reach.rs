//! Reachability as a claim: the claim says that a goal is never reached, so its counterexample is a
//! run to the goal.

use evc_hir::ty::{Con, Scheme, TyId, View};
use evc_hir::{
    Builtin, Component, DefId, Expr, ExprKind, Guarantee, Hir, Local, LocalId, MessageId,
    Quantifier,
};
use evc_reference::Claim;

/// Why a name is not a goal.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoGoal {
    /// Nothing in the specification has this name.
    #[error("there is no condition, proposition, class or message `{name}`")]
    Unknown {
        /// The name.
        name: String,
        /// The names of all goals.
        known: Vec<String>,
    },
    /// The name refers to a property of all runs.
    #[error("`{0}` is a property of all runs, not something that happens in one")]
    Property(String),
    /// The name refers to something that is neither a proposition nor a class.
    #[error("`{name}` is neither a proposition nor a class: its type is `{ty}`")]
    Other {
        /// The name.
        name: String,
        /// Its type.
        ty: String,
    },
}

/// Adds the claim that the goal `name` never happens: that a condition is never true, that a
/// proposition is false in every run, that a class never produces a value, or that a message is
/// never received.
///
/// # Errors
/// If the name is none of these.
pub fn add_never_claim(hir: &mut Hir, name: &str) -> Result<Claim, NoGoal> {
    // As a claim, a condition already says that no run reaches it.
    if let Some(condition) = hir.find_condition(name) {
        return Ok(Claim::Property(condition));
    }
    let happens = goal_proposition(hir, name)?;
    let proposition = negate_goal(hir, happens);
    hir.guarantees.push(Guarantee { proposition, assumptions: Vec::new() });
    Ok(Claim::Guarantee(hir.guarantees.len() as u32 - 1))
}

/// Negates `happens`, turning its leading existential quantifiers into universal quantifiers, so
/// that a violation shows their values. For example, "there is an x with p" becomes "for all x, not
/// p".
fn negate_goal(hir: &mut Hir, happens: Expr) -> Expr {
    let Expr { kind, ty, span } = happens;
    if let ExprKind::Quantified(Quantifier::Exists, variables, body) = kind {
        let kind =
            ExprKind::Quantified(Quantifier::Forall, variables, negate_goal(hir, *body).into());
        return Expr { kind, ty, span };
    }
    let happens = Expr { kind, ty, span };
    let not =
        Expr { kind: ExprKind::Builtin(Builtin::Negation), ty: hir.types.arrow(ty, ty), span };
    let kind = ExprKind::Apply(not.into(), happens.into());
    Expr { kind, ty, span }
}

/// Looks up the goal `name`, and returns the proposition that it is reached.
fn goal_proposition(hir: &mut Hir, name: &str) -> Result<Expr, NoGoal> {
    let base = name.strip_suffix("'base").unwrap_or(name);
    let defs = (0..).map(DefId).zip(&hir.defs).skip(hir.library);
    // A later definition shadows earlier definitions with the same name.
    let latest = defs.filter(|(_, def)| def.include.is_none() && def.name == name).last();
    if let Some((id, def)) = latest {
        let ty = def.scheme.ty;
        let span = def.span;
        let expr = |kind| Expr { kind, ty, span };
        return match hir.types.view(ty) {
            View::Con(Con::Prop, _) => Ok(def.body.clone()),
            View::Con(Con::Class, [value]) if def.scheme.generics.is_empty() => {
                let value = *value;
                Ok(produces_some_value(hir, expr(ExprKind::Global(id, Vec::new())), value))
            }
            _ => Err(NoGoal::Other { name: name.to_owned(), ty: hir.types.show(ty) }),
        };
    }
    let mut messages = (0..).map(MessageId).zip(&hir.messages);
    if let Some((id, message)) =
        messages.find(|(_, message)| message.include.is_none() && message.name == base)
    {
        let value = message.ty;
        let span = message.span;
        let ty = hir.types.con(Con::Class, [value]);
        let kind = ExprKind::Component(id, Component::Base);
        return Ok(produces_some_value(hir, Expr { kind, ty, span }, value));
    }
    if hir.properties.iter().any(|property| property.include.is_none() && property.name == name) {
        return Err(NoGoal::Property(name.to_owned()));
    }
    let is_goal = |ty| matches!(hir.types.view(ty), View::Con(Con::Prop | Con::Class, _));
    let defs = hir.defs.iter().skip(hir.library);
    let defs = defs.filter(|def| def.include.is_none() && is_goal(def.scheme.ty));
    let messages = hir.messages.iter().filter(|message| message.include.is_none());
    let known = defs.map(|def| &def.name).chain(messages.map(|message| &message.name));
    let known = known.map(ToString::to_string).chain(hir.conditions().map(|(name, _)| name));
    Err(NoGoal::Unknown { name: name.to_owned(), known: known.collect() })
}

/// Builds the proposition that `class` produces some value of type `value` at some event.
fn produces_some_value(hir: &mut Hir, class: Expr, value: TyId) -> Expr {
    let prop = hir.types.atom(Con::Prop);
    let span = class.span;
    let event = hir.types.atom(Con::Event);
    let mut variable = |name: &str, ty| {
        let scheme = Scheme { generics: Vec::new(), ty };
        hir.locals.push(Local { name: name.into(), scheme, span });
        let id = LocalId(hir.locals.len() as u32 - 1);
        (id, Expr { kind: ExprKind::Local(id, Vec::new()), ty, span })
    };
    let [(value, is), (event, at)] = [variable("value", value), variable("event", event)];
    let kind = ExprKind::Observes(class.into(), is.into(), at.into());
    [value, event].into_iter().fold(Expr { kind, ty: prop, span }, |body, local| {
        let kind = ExprKind::Quantified(Quantifier::Exists, vec![local], body.into());
        Expr { kind, ty: prop, span }
    })
}
