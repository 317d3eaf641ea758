//! The model of clients: the external locations, at which no process runs.
//!
//! The theory lets a process handle each event. If the event may be at a client instead,
//! [`Clients::adapt_sends`] changes the effects of that process before any other code reads them.
//! An uninterpreted relation says which locations are clients.
//!
//! Clients may receive outputs, and the inputs that a process passes on as a `Msg`. The theory does
//! not model clients that receive internal messages. If a claim can depend on such receipts, the
//! verdict lists the assumption that they do not happen.

use std::collections::{BTreeMap, BTreeSet};
use std::slice::from_ref;

use evc_hir::{Direction, ExprKind, Hir};
use evc_ir::{MessageId, System, Ty, TypeKind};

use self::comparison::{Comparison, Difference, Messages};
use crate::claim::{Class, Translation, Usage};
use crate::logic::context::Context;
use crate::logic::term::Term;
use crate::symbolic::effects::{Send, Sends};

mod comparison;

/// The differences between clients and processes.
#[derive(Default)]
pub(crate) struct Clients {
    /// For each message that a client may receive, the observations that differ there.
    differences: BTreeMap<MessageId, BTreeMap<MessageId, Difference>>,
    /// The number of declared messages. The observations of classes are numbered after them.
    declared: usize,
    /// Whether the theory must omit the messages that a process would send if it ran at a client's
    /// location.
    needs_exact_sends: bool,
    /// Whether a proof holds only if internal messages go only to nodes.
    pub(crate) needs_internal_to_nodes: bool,
}

impl Clients {
    /// Computes how clients differ from processes for `translation`, whose lowered form is
    /// `system`.
    pub(crate) fn new(translation: &Translation, system: &System) -> Self {
        let Translation { hir, classes, .. } = translation;
        let declared = hir.messages.len();
        let received = messages_to_clients(translation, system);
        let mut comparison = Comparison::new(hir, received.clone());
        let mut differences: BTreeMap<_, _> =
            received.iter().map(|id| (MessageId(id.0), BTreeMap::new())).collect();
        for (index, class) in classes.iter().enumerate() {
            if class.usage == Usage::Current {
                continue;
            }
            let observation = MessageId((declared + index) as u32);
            for (id, difference) in relevant_differences(&mut comparison, class) {
                differences.entry(MessageId(id.0)).or_default().insert(observation, difference);
            }
        }
        let needs_internal_to_nodes = depends_on_internal_messages(translation, &received);
        let needs_exact_sends = translation.needs_exact_sends();
        Self { differences, declared, needs_exact_sends, needs_internal_to_nodes }
    }

    /// Whether a client may receive a message.
    pub(crate) fn may_receive(&self, message: MessageId) -> bool {
        self.differences.contains_key(&message)
    }

    /// Adjusts `sends`, the messages and observations of a process that receives `message` at
    /// `loc`, so that they are also correct if `loc` is a client.
    pub(crate) fn adapt_sends(
        &self,
        context: &mut Context<'_>,
        message: MessageId,
        loc: &Term,
        sends: &mut Sends,
    ) {
        let Some(differences) = self.differences.get(&message) else { return };
        let is_client = |context: &mut Context<'_>| {
            Term::apply(context.operation_symbol("client", &[&Ty::Loc], &Ty::Bool), [loc])
        };
        let system = context.system;
        // Extra messages cannot make a false claim true. So the few messages that a process sends
        // on receiving an output are kept, which keeps queries simple, unless an assumption or a
        // ranking reads them.
        let may_send =
            system[message].direction == evc_ir::Direction::Output && !self.needs_exact_sends;
        for send in &mut sends.known {
            let stays = match differences.get(&send.message) {
                None if may_send || send.message.index() >= self.declared => continue,
                Some(Difference::Fewer) => {
                    let name = format!("kept {}", send.message.index());
                    let kept =
                        context.operation_symbol(&name, &[&system[send.message].ty], &Ty::Bool);
                    Term::apply(kept, [&send.body])
                }
                // A client sends no messages. The loop below adds the values that it produces
                // instead.
                None | Some(Difference::Other(_)) => Term::new(false),
            };
            send.guard = send.guard.and(&is_client(context).not().or(&stays));
        }
        for (observation, difference) in differences {
            let Difference::Other(span) = difference else { continue };
            let value = context.fresh_variable("value", &system[*observation].ty);
            let unknown = context.declare_skolem("unknown", from_ref(&value), &Ty::Bool);
            context.symbols.mark_abstracted(&unknown, *span);
            sends.known.push(Send {
                guard: is_client(context).and(&Term::apply(unknown, [&value.name])),
                message: *observation,
                to: loc.clone(),
                body: value.name.clone(),
                variables: vec![value],
                is_once: false,
            });
        }
    }
}

/// Returns the differences of `class` between clients and processes that can affect a claim. Having
/// fewer values is irrelevant if the proof uses the values only as premises.
fn relevant_differences(
    comparison: &mut Comparison<'_>,
    class: &Class,
) -> BTreeMap<evc_hir::MessageId, Difference> {
    let mut differences = comparison.differences(&class.expr);
    if class.usage <= Usage::Premise {
        differences.retain(|_, difference| *difference != Difference::Fewer);
    }
    differences
}

/// Returns whether a verdict may be wrong for a run in which clients receive internal messages in
/// addition to the messages `received`.
fn depends_on_internal_messages(translation: &Translation, received: &Messages) -> bool {
    let Translation { hir, classes, .. } = translation;
    let internal: Messages =
        declared_message_ids(hir).filter(|id| hir[*id].direction == Direction::Internal).collect();
    // A process at a client's location may send messages that the real client would not send.
    if translation.needs_exact_sends() && !internal.is_empty() {
        return true;
    }
    let mut without = Comparison::new(hir, received.clone());
    let mut with = Comparison::new(hir, received | &internal);
    classes.iter().any(|class| {
        let differs =
            relevant_differences(&mut with, class) != relevant_differences(&mut without, class);
        differs
            || class.usage == Usage::Step
                && !internal.is_subset(&with.messages_without_value(&class.expr))
    })
}

fn declared_message_ids(hir: &Hir) -> impl Iterator<Item = evc_hir::MessageId> + use<> {
    (0..hir.messages.len() as u32).map(evc_hir::MessageId)
}

/// Returns the messages that a process may send to a client, except for internal messages.
fn messages_to_clients(translation: &Translation, system: &System) -> Messages {
    let hir = &translation.hir;
    let built = built_messages(hir);
    let gets_any = can_receive_external_msg(translation, system);
    let is_received = |id: &evc_hir::MessageId| match hir[*id].direction {
        Direction::Output => true,
        Direction::Input | Direction::Action => gets_any || built.contains(id),
        Direction::Internal => false,
    };
    declared_message_ids(hir).filter(is_received).collect()
}

/// Returns the messages that are built with `MSG` in the main class or in the classes that enable
/// actions.
fn built_messages(hir: &Hir) -> Messages {
    let roots = || hir.main.iter().chain(hir.enables.iter().map(|enable| &enable.class));
    let definitions = hir.definitions_used_by(roots()).into_iter().map(|id| &hir[id].body);
    let mut built = Messages::new();
    for expr in definitions.chain(roots()) {
        expr.for_each_subexpr(&mut |part| {
            if let ExprKind::Msg(id, _) = part.kind {
                built.insert(id);
            }
        });
    }
    built
}

/// Returns whether a process can receive a `Msg` value that no process has built, as part of an
/// input, an action or a parameter.
fn can_receive_external_msg(translation: &Translation, system: &System) -> bool {
    let declared = translation.hir.messages.iter().zip(&system.messages);
    let from_outside = declared.filter(|(message, _)| {
        matches!(message.direction, Direction::Input | Direction::Action)
            || message.input_of.contains(&None)
    });
    let params = system.params.iter();
    let params = params.filter(|param| !translation.intrinsics.contains_key(&param.name));
    let mut left: Vec<&Ty> =
        from_outside.map(|(_, message)| &message.ty).chain(params.map(|it| &it.ty)).collect();
    let mut visited = BTreeSet::new();
    while let Some(ty) = left.pop() {
        if !visited.insert(ty) {
            continue;
        }
        left.extend(ty.parts());
        let Ty::Named(name) = ty else { continue };
        let def = system.types.iter().find(|def| def.name == *name);
        match &def.expect("a system declares its types").kind {
            TypeKind::Parameter => {}
            TypeKind::Data(constructors) => left.extend(constructors.iter().map(|(_, ty)| ty)),
            TypeKind::Abstract(inner) => left.push(inner),
        }
    }
    visited.contains(&Ty::Msg)
}
