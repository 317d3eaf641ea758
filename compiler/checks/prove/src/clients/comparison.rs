//! Compares the values of a class at a client with those at a process.
//!
//! When a client receives a message, only the classes that contain the message's base class have
//! values. Most combinators are monotone, so they too have fewer values at a client. The exceptions
//! are `?`, `??` and `O`, which may have a value because an operand has none, and stateful classes,
//! which may reach another state.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_hir::scope::{Scope, reduced, resolved};
use evc_hir::{ClassForm, Component, DefId, Expr, ExprKind, Hir, MessageId};

use crate::base_classes::base_messages;

pub(super) type Messages = BTreeSet<MessageId>;

/// How the values of a class at a client may differ from those at a process.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Difference {
    /// The class may lack some of its values.
    Fewer,
    /// The class may have other values. The span is that of the class in a claim.
    Other(Span),
}

/// The result of the analysis for one class. Each field has the messages at whose events its fact
/// holds.
#[derive(Clone, Default)]
struct Facts {
    /// The class contains the base class of the message.
    contained: Messages,
    /// It has no value at a process.
    empty: Messages,
    /// It has the same values at a client as at a process.
    equal: Messages,
    /// Its values at a client are a subset of those at a process.
    subset: Messages,
}

/// The analysis, for the messages `all` that may go to clients.
pub(super) struct Comparison<'h> {
    hir: &'h Hir,
    all: Messages,
    /// The facts of the named classes so far.
    named: BTreeMap<DefId, Facts>,
}

impl<'h> Comparison<'h> {
    pub(super) fn new(hir: &'h Hir, all: Messages) -> Self {
        Self { hir, all, named: BTreeMap::new() }
    }

    /// The differences of a class, by the message of the event.
    pub(super) fn differences(&mut self, class: &Expr) -> BTreeMap<MessageId, Difference> {
        let Facts { equal, subset, .. } = self.facts(class, &Scope::new());
        let difference = |id: &MessageId| {
            if subset.contains(id) { Difference::Fewer } else { Difference::Other(class.span) }
        };
        self.all.difference(&equal).map(|id| (*id, difference(id))).collect()
    }

    /// The messages at whose events a class has no value at a process.
    pub(super) fn empty(&mut self, class: &Expr) -> Messages {
        self.facts(class, &Scope::new()).empty
    }

    fn facts(&mut self, class: &Expr, scope: &Scope) -> Facts {
        let name = if let ExprKind::Global(id, _) = class.kind { Some(id) } else { None };
        if let Some(known) = name.and_then(|id| self.named.get(&id)) {
            return known.clone();
        }
        let mut facts = self.of_form(class, scope);
        facts.subset.extend(&self.all - &base_messages(self.hir, &resolved(class, scope)));
        facts.equal.extend(&facts.subset & &facts.empty);
        facts.subset.extend(&facts.equal);
        self.named.extend(name.map(|id| (id, facts.clone())));
        facts
    }

    /// The facts that follow from those of the parts of a class.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn of_form(&mut self, class: &Expr, scope: &Scope) -> Facts {
        match &class.kind {
            ExprKind::Null => Facts { empty: self.all.clone(), ..Facts::default() },
            ExprKind::Component(id, Component::Base | Component::Verify) => {
                let contained = Messages::from([*id]);
                let empty = &self.all - &contained;
                Facts { contained, empty, equal: self.all.clone(), ..Facts::default() }
            }
            ExprKind::At(inner, _) => self.facts(inner, scope),
            ExprKind::Form(ClassForm::OnLoc, function) => self.of_result(function, scope),
            ExprKind::Parallel(one, other) => self.each([&**one, other], scope),
            ExprKind::Compose(_, inputs, own) => {
                let parts: Vec<Facts> = inputs.iter().map(|part| self.facts(part, scope)).collect();
                let empty = parts.iter().flat_map(|part| part.empty.clone()).collect();
                let mut whole = Facts { empty, ..self.joined(&parts) };
                // A composition has no value unless each input has one.
                for input in inputs {
                    whole
                        .subset
                        .extend(&self.all - &base_messages(self.hir, &resolved(input, scope)));
                }
                match own {
                    None if !inputs.is_empty() => whole,
                    _ => self.stateful(whole),
                }
            }
            ExprKind::ComposeBags(_, inputs) => non_monotone(self.each(inputs, scope)),
            ExprKind::Default(inner, _) => non_monotone(self.facts(inner, scope)),
            ExprKind::Otherwise(first, second) => {
                let first = self.facts(first, scope);
                let second = self.facts(second, scope);
                Facts { subset: &first.equal & &second.subset, ..self.joined(&[first, second]) }
            }
            ExprKind::State(_, _, pairs, _) => {
                let inputs = self.each(pairs.iter().map(|(_, input)| input), scope);
                self.stateful(Facts { empty: Messages::new(), ..inputs })
            }
            ExprKind::Form(ClassForm::Prior, inner) => {
                let inner = self.facts(inner, scope);
                self.stateful(Facts { empty: Messages::new(), ..inner })
            }
            ExprKind::Form(ClassForm::Once | ClassForm::Skip, inner) => {
                let inner = self.facts(inner, scope);
                self.stateful(inner)
            }
            ExprKind::Until(inner, end) => {
                let inner = self.facts(inner, scope);
                let end = self.facts(end, scope);
                let empty = inner.empty.clone();
                self.stateful(Facts { empty, ..self.joined(&[inner, end]) })
            }
            ExprKind::Delegate(parent, function) => {
                let parent = self.facts(parent, scope);
                let child = self.of_result(function, scope);
                let empty = child.empty.clone();
                self.stateful(Facts { empty, ..self.joined(&[parent, child]) })
            }
            ExprKind::If(_, yes, no) => {
                Facts { contained: Messages::new(), ..self.each([&**yes, no], scope) }
            }
            ExprKind::Local(..)
            | ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Constant(..)
            | ExprKind::Builtin(_)
            | ExprKind::Component(..)
            | ExprKind::Data(..)
            | ExprKind::Abstract(..)
            | ExprKind::Operation(..)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Bool(_)
            | ExprKind::Unit
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Type(_)
            | ExprKind::Tuple(_)
            | ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | ExprKind::Elements(_)
            | ExprKind::Member(..)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::ToBag(_)
            | ExprKind::ToInt(_)
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::Case(..)
            | ExprKind::Form(..)
            | ExprKind::Simulated(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Quantified(..)
            | ExprKind::Observes(..)
            | ExprKind::Error => match reduced(self.hir, class, Vec::new(), scope) {
                Some((body, scope)) => self.facts(&body, &scope),
                None => Facts::default(),
            },
        }
    }

    /// The facts of the class that a function returns for any argument.
    fn of_result(&mut self, function: &Expr, scope: &Scope) -> Facts {
        let argument = Expr { kind: ExprKind::Error, ..*function };
        match reduced(self.hir, function, vec![argument], scope) {
            Some((body, scope)) => self.facts(&body, &scope),
            None => Facts::default(),
        }
    }

    fn each<'e>(&mut self, parts: impl IntoIterator<Item = &'e Expr>, scope: &Scope) -> Facts {
        let parts: Vec<Facts> = parts.into_iter().map(|part| self.facts(part, scope)).collect();
        self.joined(&parts)
    }

    /// The facts of a class that has the values of all its parts.
    fn joined(&self, parts: &[Facts]) -> Facts {
        let common = |fact: fn(&Facts) -> &Messages| {
            parts.iter().fold(self.all.clone(), |common, part| &common & fact(part))
        };
        Facts {
            contained: parts.iter().flat_map(|part| part.contained.clone()).collect(),
            empty: common(|part| &part.empty),
            equal: common(|part| &part.equal),
            subset: common(|part| &part.subset),
        }
    }

    /// The facts of a class whose values depend on those of its parts at all earlier events.
    fn stateful(&self, parts: Facts) -> Facts {
        let equal =
            if self.all.is_subset(&parts.equal) { &parts.contained } else { &Messages::new() };
        Facts { equal: equal.clone(), subset: parts.empty.clone(), ..parts }
    }
}

/// The facts of a class that may have values where its parts have none.
fn non_monotone(parts: Facts) -> Facts {
    Facts { equal: &parts.equal & &parts.contained, contained: parts.contained, ..Facts::default() }
}
