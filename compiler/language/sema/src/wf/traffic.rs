//! Warns about messages that are sent but never received, or received but never sent, about
//! signatures that no class checks, and about actions that never happen.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, Span};

use super::mentions::Mentions;
use super::own_defs;
use crate::hir::{Component, DefId, Direction, Expr, ExprKind, Hir, Message, MessageId};
use crate::problems;
use crate::ty::{Con, View};

/// Returns warnings for the declared messages that the main class does not both send and receive as
/// their direction requires. Uses in unused definitions count too, because those definitions get
/// their own warning. A message that a claim observes counts as received.
pub(super) fn collect_warnings(hir: &Hir, mentions: &Mentions) -> Vec<Diagnostic> {
    let Some(main) = &hir.main else { return Vec::new() };
    let mut traffic = Traffic::default();
    traffic.visit_expr(hir, main);
    for enable in &hir.enables {
        traffic.visit_expr(hir, &enable.class);
    }
    let unused = own_defs(hir).filter(|(id, _)| !mentions.defs.contains(id));
    for (_, def) in unused {
        traffic.visit_expr(hir, &def.body);
    }
    let observed = messages_observed_by_claims(hir);
    let messages = hir.messages.iter().enumerate();
    let ignored = messages.clone().filter_map(|(at, message)| {
        let base = traffic.find_ignored_signature(MessageId(at as u32))?;
        message.include.is_none().then(|| problems::signature_ignored(message, base))
    });
    let ignored: Vec<_> = ignored.collect();
    messages
        .filter(|(_, message)| message.include.is_none())
        .filter_map(|(at, message)| {
            let id = MessageId(at as u32);
            let sent = traffic.sent.contains(&id);
            let received = traffic.received.contains(&id) || observed.contains(&id);
            if message.direction == Direction::Action {
                return diagnose_action(hir, mentions, id);
            }
            if !mentions.uses_message(id) {
                return None;
            }
            match message.direction {
                Direction::Action => None,
                Direction::Input => (!received).then(|| problems::never_received(message)),
                Direction::Output => (!sent).then(|| problems::never_sent(message)),
                Direction::Internal if !sent => Some(problems::never_sent(message)),
                Direction::Internal if is_for_the_node(message) => None,
                Direction::Internal => (!received).then(|| internal_never_received(hir, message)),
            }
        })
        .chain(ignored)
        .collect()
}

/// Returns whether `message` tells the sender's node that its process is left behind.
fn is_for_the_node(message: &Message) -> bool {
    message.header.literal().is_some_and(|tokens| tokens == ["evc", "behind"])
}

/// Builds the warning for an internal `message` that no class handles. If an included file has an
/// input of the same name, the warning suggests that this input is meant.
fn internal_never_received(hir: &Hir, message: &Message) -> Diagnostic {
    let is_namesake =
        |other: &&Message| other.direction == Direction::Input && other.name == message.name;
    let mut inputs = hir.messages.iter().filter(is_namesake);
    inputs
        .find_map(|input| problems::namesake_is_never_received(hir, message, input))
        .unwrap_or_else(|| problems::never_received(message))
}

/// Returns the messages whose receipt a property, guarantee or refinement observes.
fn messages_observed_by_claims(hir: &Hir) -> BTreeSet<MessageId> {
    let properties = hir.properties.iter().flat_map(|property| {
        let with = property.with.iter().map(|with| &with.class);
        let classes = property.state_binders().map(|binder| binder.class);
        classes.chain([&property.body]).chain(with)
    });
    let steps = hir.refinements.iter().flat_map(|refinement| &refinement.steps);
    let mut traffic = Traffic::default();
    let guarantees = hir.guarantees.iter().map(|guarantee| &guarantee.proposition);
    for claim in properties.chain(guarantees).chain(steps.map(|step| &step.class)) {
        traffic.visit_expr(hir, claim);
    }
    traffic.received
}

/// Returns a warning if the action `id` is enabled but never observed, or observed but never
/// enabled.
fn diagnose_action(hir: &Hir, mentions: &Mentions, id: MessageId) -> Option<Diagnostic> {
    match (hir.has_enable(id), mentions.uses_message(id)) {
        (true, false) => Some(problems::action_without_effect(&hir[id])),
        (false, true) => Some(problems::never_enabled(&hir[id])),
        _ => None,
    }
}

/// The messages that some expressions send and receive, directly or through definitions.
#[derive(Default)]
struct Traffic {
    sent: BTreeSet<MessageId>,
    received: BTreeSet<MessageId>,
    /// The messages that are sent signed, and those that are sent without a signature.
    signed: BTreeSet<MessageId>,
    unsigned: BTreeSet<MessageId>,
    /// The messages whose signature some class checks with `'verify`.
    verified: BTreeSet<MessageId>,
    /// For each message, the first place where a class receives it with `'base`, which ignores
    /// signatures.
    read: BTreeMap<MessageId, Span>,
    seen: BTreeSet<DefId>,
}

impl Traffic {
    /// Returns where a class receives the message `id` without checking its signature, if processes
    /// always sign it and no class checks the signature.
    fn find_ignored_signature(&self, id: MessageId) -> Option<Span> {
        let always = self.signed.contains(&id) && !self.unsigned.contains(&id);
        if always && !self.verified.contains(&id) { self.read.get(&id).copied() } else { None }
    }

    /// Records the messages that `root` sends and receives, directly or through definitions.
    fn visit_expr(&mut self, hir: &Hir, root: &Expr) {
        root.for_each_subexpr(&mut |expr| match &expr.kind {
            ExprKind::Component(id, component @ (Component::Base | Component::Verify)) => {
                self.received.insert(*id);
                if *component == Component::Verify {
                    self.verified.insert(*id);
                } else {
                    self.read.entry(*id).or_insert(expr.span);
                }
            }
            ExprKind::Component(id, component) => {
                self.sent.insert(*id);
                let signs = matches!(component, Component::Sign | Component::SignAll);
                (if signs { &mut self.signed } else { &mut self.unsigned }).insert(*id);
            }
            // The header of `Local` can be any expression, so every message that encloses another
            // message counts as received.
            ExprKind::Simulated(..) => {
                let all = (0..hir.messages.len() as u32).map(MessageId);
                self.received.extend(all.filter(|id| encloses_message(hir, *id)));
            }
            ExprKind::Msg(id, _) => {
                self.sent.insert(*id);
                self.unsigned.insert(*id);
            }
            ExprKind::Global(id, _) if self.seen.insert(*id) => {
                self.visit_expr(hir, &hir[*id].body)
            }
            _ => {}
        });
    }
}

/// Whether the body of a message has the type `Loc * Msg`.
fn encloses_message(hir: &Hir, id: MessageId) -> bool {
    let components = hir.types.product_components(hir[id].ty);
    let views: Vec<_> = components.iter().map(|ty| hir.types.view(*ty)).collect();
    matches!(views[..], [View::Con(Con::Loc, _), View::Con(Con::Msg, _)])
}
