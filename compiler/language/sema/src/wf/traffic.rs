//! Messages that are sent and never received, or received and never sent, signatures that no class
//! checks, and actions that never happen.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, Span};

use super::mentions::Mentions;
use super::own_defs;
use crate::hir::{Component, DefId, Direction, Expr, ExprKind, Hir, Message, MessageId};
use crate::problems;
use crate::ty::{Con, View};

/// Compares the messages that the main class sends and receives with the declarations. Unused
/// definitions count too, because they are reported themselves. A message that a claim observes has
/// a purpose even if no class handles it.
pub(super) fn check(hir: &Hir, mentions: &Mentions) -> Vec<Diagnostic> {
    let Some(main) = &hir.main else { return Vec::new() };
    let mut traffic = Traffic::default();
    traffic.expr(hir, main);
    hir.enables.iter().for_each(|enable| traffic.expr(hir, &enable.class));
    let unused = own_defs(hir).filter(|(id, _)| !mentions.defs.contains(id));
    unused.for_each(|(_, def)| traffic.expr(hir, &def.body));
    let observed = observed(hir);
    let messages = hir.messages.iter().enumerate();
    let ignored = messages.clone().filter_map(|(at, message)| {
        let base = traffic.unsigned_reading(MessageId(at as u32))?;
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
                return action(hir, mentions, id);
            }
            if !mentions.message(id) {
                return None;
            }
            match message.direction {
                Direction::Action => None,
                Direction::Input => (!received).then(|| problems::never_received(message)),
                Direction::Output => (!sent).then(|| problems::never_sent(message)),
                Direction::Internal if !sent => Some(problems::never_sent(message)),
                Direction::Internal => (!received).then(|| internal_never_received(hir, message)),
            }
        })
        .chain(ignored)
        .collect()
}

/// The warning for an internal message that no class handles. It may be meant as an included input.
fn internal_never_received(hir: &Hir, message: &Message) -> Diagnostic {
    let is_namesake =
        |other: &&Message| other.direction == Direction::Input && other.name == message.name;
    let mut inputs = hir.messages.iter().filter(is_namesake);
    inputs
        .find_map(|input| problems::namesake_is_never_received(hir, message, input))
        .unwrap_or_else(|| problems::never_received(message))
}

/// The messages whose receipt a claim observes.
fn observed(hir: &Hir) -> BTreeSet<MessageId> {
    let properties = hir.properties.iter().flat_map(|property| {
        let with = property.with.iter().map(|with| &with.class);
        let classes = property.state_binders().map(|binder| binder.class);
        classes.chain([&property.body]).chain(with)
    });
    let steps = hir.refinements.iter().flat_map(|refinement| &refinement.steps);
    let mut traffic = Traffic::default();
    let guarantees = hir.guarantees.iter().map(|guarantee| &guarantee.proposition);
    for claim in properties.chain(guarantees).chain(steps.map(|step| &step.class)) {
        traffic.expr(hir, claim);
    }
    traffic.received
}

/// Reports an action that happens without effect, or never.
fn action(hir: &Hir, mentions: &Mentions, id: MessageId) -> Option<Diagnostic> {
    match (hir.is_enabled(id), mentions.message(id)) {
        (true, false) => Some(problems::without_effect(&hir[id])),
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
    /// The messages whose signatures matter to a class.
    verified: BTreeSet<MessageId>,
    /// Where messages are first recognised with and without a signature.
    read: BTreeMap<MessageId, Span>,
    seen: BTreeSet<DefId>,
}

impl Traffic {
    /// Where a class recognises a message with or without a signature, although processes always
    /// sign it and no class checks the signature.
    fn unsigned_reading(&self, id: MessageId) -> Option<Span> {
        let always = self.signed.contains(&id) && !self.unsigned.contains(&id);
        self.read.get(&id).copied().filter(|_| always && !self.verified.contains(&id))
    }

    fn expr(&mut self, hir: &Hir, root: &Expr) {
        root.each(&mut |expr| match &expr.kind {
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
            // The header of `Local` is any expression, so it may be that of any such message.
            ExprKind::Simulated(..) => {
                let all = (0..hir.messages.len() as u32).map(MessageId);
                self.received.extend(all.filter(|id| encloses_message(hir, *id)));
            }
            ExprKind::Msg(id, _) => {
                self.sent.insert(*id);
                self.unsigned.insert(*id);
            }
            ExprKind::Global(id, _) if self.seen.insert(*id) => self.expr(hir, &hir[*id].body),
            _ => {}
        });
    }
}

/// Whether the body of a message has the type `Loc * Msg`.
fn encloses_message(hir: &Hir, id: MessageId) -> bool {
    let components = hir.types.components(hir[id].ty);
    let views: Vec<_> = components.iter().map(|ty| hir.types.view(*ty)).collect();
    matches!(views[..], [View::Con(Con::Loc, _), View::Con(Con::Msg, _)])
}
