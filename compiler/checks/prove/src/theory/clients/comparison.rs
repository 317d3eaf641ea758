//! Compares the values of a class at a client with those at a process.
//!
//! When a client receives a message, only the classes that contain the message's base class have
//! values. Most combinators are monotone, so they too have fewer values at a client. The exceptions
//! are `?`, `??` and `O`, which may have a value because an operand has none, and stateful classes,
//! which may reach another state.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_hir::scope::{Scope, apply_scope, reduce_application};
use evc_hir::{
    ClassForm, Component, DefId, Expr, ExprKind, Hir, MessageId, aggregate, conversion,
    global_name, literal, logical_form,
};

use crate::claim::base_classes::base_messages;

pub(super) type Messages = BTreeSet<MessageId>;

/// How the values of a class at a client may differ from those at a process.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Difference {
    /// The class may lack some of its values.
    Fewer,
    /// The class may have other values. The span is that of the class in a claim.
    Other(Span),
}

/// The result of the analysis for one class. Each field lists the messages on whose receipt the
/// described fact holds.
#[derive(Clone, Default)]
struct Facts {
    /// The class contains the base class of the message.
    contained: Messages,
    /// The class has no value at a process.
    empty: Messages,
    /// The class has the same values at a client as at a process.
    equal: Messages,
    /// The values of the class at a client are a subset of its values at a process.
    subset: Messages,
}

/// The analysis that compares classes at clients and at processes. `all` contains the messages that
/// clients may receive.
pub(super) struct Comparison<'h> {
    hir: &'h Hir,
    all: Messages,
    /// A cache of the facts for named classes.
    named: BTreeMap<DefId, Facts>,
}

impl<'h> Comparison<'h> {
    pub(super) fn new(hir: &'h Hir, all: Messages) -> Self {
        Self { hir, all, named: BTreeMap::new() }
    }

    /// Returns how `class` differs between a client and a process, for each message on whose
    /// receipt it may differ.
    pub(super) fn differences(&mut self, class: &Expr) -> BTreeMap<MessageId, Difference> {
        let Facts { equal, subset, .. } = self.analyse_class(class, &Scope::new());
        let difference = |id: &MessageId| {
            if subset.contains(id) { Difference::Fewer } else { Difference::Other(class.span) }
        };
        self.all.difference(&equal).map(|id| (*id, difference(id))).collect()
    }

    /// Returns the messages on whose receipt `class` has no value at a process.
    pub(super) fn messages_without_value(&mut self, class: &Expr) -> Messages {
        self.analyse_class(class, &Scope::new()).empty
    }

    /// Computes the facts for `class`, and caches them if the class has a name.
    fn analyse_class(&mut self, class: &Expr, scope: &Scope) -> Facts {
        let name = if let ExprKind::Global(id, _) = class.kind { Some(id) } else { None };
        if let Some(known) = name.and_then(|id| self.named.get(&id)) {
            return known.clone();
        }
        let mut facts = self.analyse_combinator(class, scope);
        facts.subset.extend(&self.all - &base_messages(self.hir, &apply_scope(class, scope)));
        facts.equal.extend(&facts.subset & &facts.empty);
        facts.subset.extend(&facts.equal);
        self.named.extend(name.map(|id| (id, facts.clone())));
        facts
    }

    /// Derives the facts for `class` from its outermost combinator and the facts for its operands.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn analyse_combinator(&mut self, class: &Expr, scope: &Scope) -> Facts {
        match &class.kind {
            ExprKind::Null => Facts { empty: self.all.clone(), ..Facts::default() },
            ExprKind::Component(id, Component::Base | Component::Verify) => {
                let contained = Messages::from([*id]);
                let empty = &self.all - &contained;
                Facts { contained, empty, equal: self.all.clone(), ..Facts::default() }
            }
            ExprKind::At(inner, _) => self.analyse_class(inner, scope),
            ExprKind::Form(ClassForm::OnLoc, function) => {
                self.analyse_function_result(function, scope)
            }
            ExprKind::Parallel(one, other) => self.analyse_union([&**one, other], scope),
            ExprKind::Compose(_, inputs, own) => {
                let parts: Vec<Facts> =
                    inputs.iter().map(|part| self.analyse_class(part, scope)).collect();
                let empty = parts.iter().flat_map(|part| part.empty.clone()).collect();
                let mut whole = Facts { empty, ..self.union_facts(&parts) };
                // A composition has no value unless each input has one.
                for input in inputs {
                    whole
                        .subset
                        .extend(&self.all - &base_messages(self.hir, &apply_scope(input, scope)));
                }
                match own {
                    None if !inputs.is_empty() => whole,
                    _ => self.stateful_facts(whole),
                }
            }
            ExprKind::ComposeBags(_, inputs) => {
                non_monotone_facts(self.analyse_union(inputs, scope))
            }
            ExprKind::Default(inner, _) => non_monotone_facts(self.analyse_class(inner, scope)),
            ExprKind::Otherwise(first, second) => {
                let first = self.analyse_class(first, scope);
                let second = self.analyse_class(second, scope);
                Facts {
                    subset: &first.equal & &second.subset,
                    ..self.union_facts(&[first, second])
                }
            }
            ExprKind::State(_, _, pairs, _) => {
                let inputs = self.analyse_union(pairs.iter().map(|(_, input)| input), scope);
                self.stateful_facts(Facts { empty: Messages::new(), ..inputs })
            }
            ExprKind::Form(ClassForm::Prior, inner) => {
                let inner = self.analyse_class(inner, scope);
                self.stateful_facts(Facts { empty: Messages::new(), ..inner })
            }
            ExprKind::Form(ClassForm::Once | ClassForm::Skip, inner) => {
                let inner = self.analyse_class(inner, scope);
                self.stateful_facts(inner)
            }
            ExprKind::Until(inner, end) => {
                let inner = self.analyse_class(inner, scope);
                let end = self.analyse_class(end, scope);
                let empty = inner.empty.clone();
                self.stateful_facts(Facts { empty, ..self.union_facts(&[inner, end]) })
            }
            ExprKind::Delegate(parent, function) => {
                let parent = self.analyse_class(parent, scope);
                let child = self.analyse_function_result(function, scope);
                let empty = child.empty.clone();
                self.stateful_facts(Facts { empty, ..self.union_facts(&[parent, child]) })
            }
            ExprKind::If(_, yes, no) => {
                Facts { contained: Messages::new(), ..self.analyse_union([&**yes, no], scope) }
            }
            ExprKind::Local(..)
            | global_name!()
            | ExprKind::Operation(..)
            | literal!()
            | ExprKind::Type(_)
            | aggregate!()
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | conversion!()
            | ExprKind::Member(..)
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
            | logical_form!()
            | ExprKind::Error => match reduce_application(self.hir, class, Vec::new(), scope) {
                Some((body, scope)) => self.analyse_class(&body, &scope),
                None => Facts::default(),
            },
        }
    }

    /// Computes the facts for the class that `function` returns, whatever its argument is.
    fn analyse_function_result(&mut self, function: &Expr, scope: &Scope) -> Facts {
        let argument = Expr { kind: ExprKind::Error, ..*function };
        match reduce_application(self.hir, function, vec![argument], scope) {
            Some((body, scope)) => self.analyse_class(&body, &scope),
            None => Facts::default(),
        }
    }

    /// Computes the facts for the parallel composition of `parts`.
    fn analyse_union<'e>(
        &mut self,
        parts: impl IntoIterator<Item = &'e Expr>,
        scope: &Scope,
    ) -> Facts {
        let parts: Vec<Facts> =
            parts.into_iter().map(|part| self.analyse_class(part, scope)).collect();
        self.union_facts(&parts)
    }

    /// Combines the facts `parts` into the facts for a class that produces the values of all those
    /// parts.
    fn union_facts(&self, parts: &[Facts]) -> Facts {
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

    /// Returns the facts for a stateful class, whose values depend on the values of its operands at
    /// all earlier events. `parts` contains the combined facts for the operands.
    fn stateful_facts(&self, parts: Facts) -> Facts {
        let equal =
            if self.all.is_subset(&parts.equal) { &parts.contained } else { &Messages::new() };
        Facts { equal: equal.clone(), subset: parts.empty.clone(), ..parts }
    }
}

/// Returns the facts for a class that may have values even when its operands have none. `parts`
/// contains the combined facts for the operands.
fn non_monotone_facts(parts: Facts) -> Facts {
    Facts { equal: &parts.equal & &parts.contained, contained: parts.contained, ..Facts::default() }
}
