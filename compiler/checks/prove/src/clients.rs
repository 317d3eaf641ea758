//! Compares the values of a class at a client with those at a process.
//!
//! The theory takes each event for a receipt by a process. But a message to an external location is
//! an event at which only the classes that contain its base class have values. So the parts of a
//! class have fewer values there. A composition then has fewer values too, which only the
//! conclusion of a lemma can notice. But `?`, `??` and `O` may have a value because a part has
//! none, and a class that remembers may reach another state.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_hir::scope::{Scope, reduced, resolved};
use evc_hir::{ClassForm, Component, DefId, Expr, ExprKind, Hir, MessageId};

use crate::claim::Class;
use crate::heard::mentioned;

type Messages = BTreeSet<MessageId>;

/// How the values of a class at a client may differ from those at a process.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Difference {
    /// It may lack some.
    Fewer,
    /// It may have other values. This is its place in a claim.
    Other(Span),
}

/// The differences, by the index of the class and the message of the event.
pub(crate) type Differences = BTreeMap<(usize, evc_ir::MessageId), Difference>;

/// What is known of a class: for each fact, the messages at whose events it holds.
#[derive(Clone, Default)]
struct Facts {
    /// The class contains the base class of the message.
    heard: Messages,
    /// It has no value at a process.
    silent: Messages,
    /// It has the same values at a client as at a process.
    equal: Messages,
    /// Each of its values at a client is one at a process.
    covered: Messages,
}

/// The comparison for some messages that may go to clients.
pub(crate) struct Comparison<'h> {
    hir: &'h Hir,
    all: Messages,
    /// The facts of the named classes so far.
    named: BTreeMap<DefId, Facts>,
}

impl<'h> Comparison<'h> {
    pub(crate) fn new(hir: &'h Hir, all: Messages) -> Self {
        Self { hir, all, named: BTreeMap::new() }
    }

    /// The differences that claims can notice.
    pub(crate) fn differences(&mut self, classes: &[Class]) -> Differences {
        let mut differences = Differences::new();
        for (index, class) in classes.iter().enumerate() {
            let Facts { equal, covered, .. } = self.facts(&class.expr, &Scope::new());
            for id in self.all.difference(&equal) {
                let difference = match covered.contains(id) {
                    false => Difference::Other(class.expr.span),
                    true if class.is_needed => Difference::Fewer,
                    true => continue,
                };
                differences.insert((index, evc_ir::MessageId(id.0)), difference);
            }
        }
        differences
    }

    fn facts(&mut self, class: &Expr, scope: &Scope) -> Facts {
        let name = if let ExprKind::Global(id, _) = class.kind { Some(id) } else { None };
        if let Some(known) = name.and_then(|id| self.named.get(&id)) {
            return known.clone();
        }
        let mut facts = self.of_form(class, scope);
        facts.covered.extend(&self.all - &mentioned(self.hir, &resolved(class, scope)));
        facts.equal.extend(&facts.covered & &facts.silent);
        facts.covered.extend(&facts.equal);
        self.named.extend(name.map(|id| (id, facts.clone())));
        facts
    }

    /// The facts that follow from those of the parts of a class.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn of_form(&mut self, class: &Expr, scope: &Scope) -> Facts {
        match &class.kind {
            ExprKind::Null => Facts { silent: self.all.clone(), ..Facts::default() },
            ExprKind::Component(id, Component::Base | Component::Verify) => {
                let heard = Messages::from([*id]);
                let silent = &self.all - &heard;
                Facts { heard, silent, equal: self.all.clone(), ..Facts::default() }
            }
            ExprKind::At(inner, _) => self.facts(inner, scope),
            ExprKind::Form(ClassForm::OnLoc, function) => self.of_result(function, scope),
            ExprKind::Parallel(one, other) => self.each([&**one, other], scope),
            ExprKind::Compose(_, inputs, own) => {
                let parts: Vec<Facts> = inputs.iter().map(|part| self.facts(part, scope)).collect();
                let silent = parts.iter().flat_map(|part| part.silent.clone()).collect();
                let mut whole = Facts { silent, ..self.joined(&parts) };
                // Without a value of each input, it has none.
                for input in inputs {
                    whole.covered.extend(&self.all - &mentioned(self.hir, &resolved(input, scope)));
                }
                match own {
                    None if !inputs.is_empty() => whole,
                    _ => self.remembering(whole),
                }
            }
            ExprKind::ComposeBags(_, inputs) => filling(self.each(inputs, scope)),
            ExprKind::Default(inner, _) => filling(self.facts(inner, scope)),
            ExprKind::Otherwise(first, second) => {
                let first = self.facts(first, scope);
                let second = self.facts(second, scope);
                Facts { covered: &first.equal & &second.covered, ..self.joined(&[first, second]) }
            }
            ExprKind::State(_, _, pairs) => {
                let inputs = self.each(pairs.iter().map(|(_, input)| input), scope);
                self.remembering(Facts { silent: Messages::new(), ..inputs })
            }
            ExprKind::Form(ClassForm::Prior, inner) => {
                let inner = self.facts(inner, scope);
                self.remembering(Facts { silent: Messages::new(), ..inner })
            }
            ExprKind::Form(ClassForm::Once | ClassForm::Skip, inner) => {
                let inner = self.facts(inner, scope);
                self.remembering(inner)
            }
            ExprKind::Until(inner, end) => {
                let inner = self.facts(inner, scope);
                let end = self.facts(end, scope);
                let silent = inner.silent.clone();
                self.remembering(Facts { silent, ..self.joined(&[inner, end]) })
            }
            ExprKind::Delegate(parent, function) => {
                let parent = self.facts(parent, scope);
                let child = self.of_result(function, scope);
                let silent = child.silent.clone();
                self.remembering(Facts { silent, ..self.joined(&[parent, child]) })
            }
            ExprKind::If(_, yes, no) => {
                Facts { heard: Messages::new(), ..self.each([&**yes, no], scope) }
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
            heard: parts.iter().flat_map(|part| part.heard.clone()).collect(),
            silent: common(|part| &part.silent),
            equal: common(|part| &part.equal),
            covered: common(|part| &part.covered),
        }
    }

    /// The facts of a class whose values depend on those of its parts at all earlier events.
    fn remembering(&self, parts: Facts) -> Facts {
        let equal = if self.all.is_subset(&parts.equal) { &parts.heard } else { &Messages::new() };
        Facts { equal: equal.clone(), covered: parts.silent.clone(), ..parts }
    }
}

/// The facts of a class that may have values where its parts have none.
fn filling(parts: Facts) -> Facts {
    Facts { equal: &parts.equal & &parts.heard, heard: parts.heard, ..Facts::default() }
}
