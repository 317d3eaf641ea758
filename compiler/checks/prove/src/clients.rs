//! The model of clients: the external locations, at which no process runs.
//!
//! The theory lets a process handle each event. If the event may be at a client instead,
//! [`Clients::adapt`] changes the effects of that process before any other code reads them. An
//! uninterpreted relation says which locations are clients.
//!
//! Clients may receive outputs, and the inputs that a process passes on as a `Msg`. The theory
//! leaves out their receipts of internal messages. If a claim can depend on these, the verdict
//! lists the assumption that there are none.

use std::collections::{BTreeMap, BTreeSet};
use std::slice::from_ref;

use evc_hir::{Direction, ExprKind, Hir};
use evc_ir::{MessageId, System, Ty, TypeKind};

use self::comparison::{Comparison, Difference, Messages};
use crate::claim::{Class, Translation, Usage};
use crate::context::Context;
use crate::effects::{Send, Sends};
use crate::term::Term;

mod comparison;

/// The differences between clients and processes.
#[derive(Default)]
pub(crate) struct Clients {
    /// For each message that a client may receive, the observations that differ there.
    differences: BTreeMap<MessageId, BTreeMap<MessageId, Difference>>,
    /// The number of declared messages. The observations of classes are numbered after them.
    declared: usize,
    /// Whether the theory has to leave out what a process would send in the place of a client.
    needs_exact_sends: bool,
    /// Whether a proof holds only if internal messages go only to nodes.
    pub(crate) needs_internal_to_nodes: bool,
}

impl Clients {
    /// The clients of a translated specification, which is lowered as `system`.
    pub(crate) fn new(translation: &Translation, system: &System) -> Self {
        let Translation { hir, classes, .. } = translation;
        let declared = hir.messages.len();
        let received = received(translation, system);
        let mut comparison = Comparison::new(hir, received.clone());
        let mut differences: BTreeMap<_, _> =
            received.iter().map(|id| (MessageId(id.0), BTreeMap::new())).collect();
        for (index, class) in classes.iter().enumerate() {
            if class.usage == Usage::Current {
                continue;
            }
            let observation = MessageId((declared + index) as u32);
            for (id, difference) in relevant(&mut comparison, class) {
                differences.entry(MessageId(id.0)).or_default().insert(observation, difference);
            }
        }
        let needs_internal_to_nodes = depends_on_internal(translation, &received);
        let needs_exact_sends = translation.needs_exact_sends();
        Self { differences, declared, needs_exact_sends, needs_internal_to_nodes }
    }

    /// Whether a client may receive a message.
    pub(crate) fn may_receive(&self, message: MessageId) -> bool {
        self.differences.contains_key(&message)
    }

    /// Changes the messages and observations of a process that receives `message` at `loc`, so that
    /// they are also right if `loc` is a client.
    pub(crate) fn adapt(
        &self,
        context: &mut Context<'_>,
        message: MessageId,
        loc: &Term,
        sends: &mut Sends,
    ) {
        let Some(differences) = self.differences.get(&message) else { return };
        let is_client = |context: &mut Context<'_>| {
            Term::apply(context.operation("client", &[&Ty::Loc], &Ty::Bool), [loc])
        };
        let system = context.system;
        // Further messages cannot make a false claim true. So the few that a process sends at an
        // output stay, which keeps queries simple, unless an assumption or a ranking reads them.
        let may_send =
            system[message].direction == evc_ir::Direction::Output && !self.needs_exact_sends;
        for send in &mut sends.known {
            let stays = match differences.get(&send.message) {
                None if may_send || send.message.index() >= self.declared => continue,
                Some(Difference::Fewer) => {
                    let name = format!("kept {}", send.message.index());
                    let kept = context.operation(&name, &[&system[send.message].ty], &Ty::Bool);
                    Term::apply(kept, [&send.body])
                }
                // A client sends no message, and gets its other values below.
                None | Some(Difference::Other(_)) => Term::new(false),
            };
            send.guard = send.guard.and(&is_client(context).not().or(&stays));
        }
        for (observation, difference) in differences {
            let Difference::Other(span) = difference else { continue };
            let value = context.variable("value", &system[*observation].ty);
            let unknown = context.skolem("unknown", from_ref(&value), &Ty::Bool);
            context.symbols.abstracted(&unknown, *span);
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

/// The differences of a class that can make a true claim false. Fewer values cannot, if all that a
/// proof reads of them are premises.
fn relevant(
    comparison: &mut Comparison<'_>,
    class: &Class,
) -> BTreeMap<evc_hir::MessageId, Difference> {
    let mut differences = comparison.differences(&class.expr);
    if class.usage <= Usage::Premise {
        differences.retain(|_, difference| *difference != Difference::Fewer);
    }
    differences
}

/// Whether a verdict may be false of a run in which a client receives an internal message, besides
/// the messages `received`.
fn depends_on_internal(translation: &Translation, received: &Messages) -> bool {
    let Translation { hir, classes, .. } = translation;
    let internal: Messages =
        messages(hir).filter(|id| hir[*id].direction == Direction::Internal).collect();
    // A process in the place of a client may send messages, which the client does not.
    if translation.needs_exact_sends() && !internal.is_empty() {
        return true;
    }
    let mut without = Comparison::new(hir, received.clone());
    let mut with = Comparison::new(hir, received | &internal);
    classes.iter().any(|class| {
        let differs = relevant(&mut with, class) != relevant(&mut without, class);
        differs || class.usage == Usage::Step && !internal.is_subset(&with.empty(&class.expr))
    })
}

fn messages(hir: &Hir) -> impl Iterator<Item = evc_hir::MessageId> + use<> {
    (0..hir.messages.len() as u32).map(evc_hir::MessageId)
}

/// The messages that a process may send to a client, except internal ones.
fn received(translation: &Translation, system: &System) -> Messages {
    let hir = &translation.hir;
    let built = built_messages(hir);
    let gets_any = gets_any_message(translation, system);
    let is_received = |id: &evc_hir::MessageId| match hir[*id].direction {
        Direction::Output => true,
        Direction::Input | Direction::Action => gets_any || built.contains(id),
        Direction::Internal => false,
    };
    messages(hir).filter(is_received).collect()
}

/// The messages that the main class and the offers of actions build with `MSG`.
fn built_messages(hir: &Hir) -> Messages {
    let roots = || hir.main.iter().chain(hir.enables.iter().map(|enable| &enable.class));
    let definitions = hir.definitions_in(roots()).into_iter().map(|id| &hir[id].body);
    let mut built = Messages::new();
    for expr in definitions.chain(roots()) {
        expr.each(&mut |part| {
            if let ExprKind::Msg(id, _) = part.kind {
                built.insert(id);
            }
        });
    }
    built
}

/// Whether a process can get a `Msg` that no process has built: in an input, an action or a
/// parameter.
fn gets_any_message(translation: &Translation, system: &System) -> bool {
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
