//! The two versions of an upgrade, with one table of messages for both.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use evc_base::Span;
use evc_deployment::Deployment;
use evc_hir::ty::Con;
use evc_hir::{self as hir, DefId, Direction, ExprKind, Hir, TypeDef, TypeDefId, TypeDefKind};
use evc_interp::{Message, Messages, Program};
use evc_ir::storage::{Storage, changed_variables};
use evc_ir::{PartName, StateVar, System, Ty, VarId};
use evc_reference::Reference;
use evc_runtime::upgrade::{Change, Description, Layout, Plan, Table};
use evc_runtime::{Header, Loc, Schema, Value};
use evc_spec::Novelty;

use super::continuity::{Cause, Discontinuity, StateComparison};
use super::numbering::{Entry, Grown, Numbering};
use crate::error::{Conflict, Outcome, VerifyError, other_error};

/// An upgrade from an older version of a specification.
pub struct Upgrade {
    pub(super) old: Version,
    pub(super) new: Version,
    /// The parts of the old state that the takeover may drop.
    pub(super) drop: Vec<String>,
    /// The action with which a node switches to the new version.
    pub(super) upgraded: Message,
    /// The messages that wait until all nodes are new.
    pub(super) switch: Option<Switch>,
    pub(super) novelties: BTreeMap<DefId, Novelty>,
    /// The variables of the new version that record events.
    pub(super) variables: Vec<Variable>,
    /// The states of the new specification that a global invariant or a convergence cannot follow
    /// through a takeover.
    pub(super) discontinuities: Vec<Discontinuity>,
    /// Why observations cannot be trusted, if a step has found a reason.
    doubt: Mutex<Option<String>>,
    /// The header of each twin, mapped to the header of the message that it stands for.
    pub(super) twins: BTreeMap<Header, Header>,
    /// The twins that some computed step sends or handles.
    pub(super) sent_twins: Mutex<BTreeSet<Header>>,
}

/// One of the versions.
pub(crate) struct Version {
    pub program: Program,
    pub reference: Reference,
    pub layout: Layout,
    pub numbering: Numbering,
}

/// Messages that a client sends when all nodes are new. A token travels along `nodes`: each node
/// passes it on once the node is new, and the last node sends the messages.
pub(super) struct Switch {
    pub nodes: Vec<Loc>,
    pub token: Message,
    pub messages: Vec<(Loc, Message)>,
}

/// A variable of the new version's machine.
pub(super) struct Variable {
    pub id: VarId,
    pub names: Vec<PartName>,
    pub ty: Ty,
    pub span: Span,
    /// Whether the reference interpreter can identify the variable by its span alone.
    pub is_placed: bool,
    /// The variable of the old version that has one of its names, if there is one.
    namesake: Option<VarId>,
    /// Whether the old version has it with the same definition, and the takeover keeps its value.
    pub is_unchanged: bool,
    /// The nodes at which the new version runs an instance of the variable that the old version
    /// lacks.
    pub started: BTreeSet<Loc>,
}

impl Variable {
    /// Whether a variable of the old version has one of the names of this variable.
    fn shares_name_with(&self, old: &StateVar) -> bool {
        old.parts.iter().any(|name| self.names.contains(name))
    }
}

impl Upgrade {
    /// Prepares the upgrade from `old` to `new`, whose states must be storable. Adds to `new` the
    /// messages that only the old version has, and those of the upgrade itself. The initial
    /// messages of `new` with the header `held` are sent when all nodes are new.
    ///
    /// # Errors
    /// If a version cannot run, or if no initial message has the header `held` and no message with
    /// that header can have the body `()`.
    pub fn new(
        old: &Deployment,
        new: &mut Deployment,
        held: Option<&Header>,
    ) -> Outcome<Arc<Self>> {
        let novelties = evc_spec::changed_classes(&old.analysis, &new.analysis);
        let (mut before, old_system) = Version::compile(old)?;
        let old_table = Table::of(&before.program.schema());
        let new_table = Table::of(&Version::compile(new)?.0.program.schema());
        let declared = new.analysis.hir.messages.len() as u32;
        let mut headers = new.headers();
        let hir = &mut new.analysis.hir;
        let mut number = |header: &Header, like: Option<&hir::Message>| {
            if !headers.contains(header) {
                declare_unhandled_message(hir, header, like);
                headers.push(header.clone());
            }
            headers.iter().position(|known| known == header).expect("it is declared") as u32
        };
        let mut entries = Vec::new();
        let mut twins = BTreeMap::new();
        for (own, message) in old_table.messages.iter().zip(&old.analysis.hir.messages) {
            let header = &own.header;
            let is_changed = new_table.find(header).is_some_and(|other| other != own);
            let crossings = if is_changed {
                old_table.crossing(header, &new_table).zip(new_table.crossing(header, &old_table))
            } else {
                None
            };
            let grown = crossings.map(|(to_common, from_common)| {
                let tokens = header.tokens().iter().map(|token| token.as_str());
                let twin = Header::new(["evc", "old"].into_iter().chain(tokens));
                let is_lossy = !to_common.growth().missing.is_empty();
                if is_lossy {
                    twins.insert(twin.clone(), header.clone());
                }
                Grown {
                    to_common,
                    from_common,
                    twin: is_lossy.then(|| number(&twin, Some(message))),
                }
            });
            entries.push(Entry { number: number(header, Some(message)), grown });
        }
        let unit = |index| Message { index: Some(index), body: Value::Unit, authentic: false };
        let upgraded = unit(number(&Header::upgraded(), None));
        let token = held.map(|_| unit(number(&Header::new(["evc", "agreed"]), None)));
        let is_alike = |(id, Entry { number, grown }): (u32, &Entry)| {
            let mut numbers = grown.iter().filter_map(|grown| grown.twin).chain([*number]);
            let was_deadline = old.analysis.hir.is_deadline(hir::MessageId(id));
            numbers.all(|it| new.analysis.hir.is_deadline(hir::MessageId(it)) == was_deadline)
        };
        if !(0..).zip(&entries).all(is_alike) {
            return Err(Conflict::ChangedDeadline.into());
        }
        before.numbering = Numbering(entries);

        let (mut after, system) = Version::compile(new)?;
        after.numbering = Numbering::identity(declared);
        let switch = held
            .zip(token)
            .map(|(held, token)| Switch::take_held_messages(new, &after, held, token));
        let switch = switch.transpose()?;
        // States are shown as variables, because the two versions have different ones.
        new.remembered = Arc::new(new.remembered().without_names()).into();
        let drop = new.config.drop.clone();
        let changes = Plan::new(&before.layout, &after.layout, &drop).changes();
        let mut variables =
            recording_variables(&new.analysis.hir, &old_system, &system, &changes, &novelties);
        let nodes: Vec<Loc> = new.config.internal().collect();
        let comparison = StateComparison { old: &before.reference, new: &after.reference, nodes };
        let old_variables = &old_system[old_system.root].vars;
        let mut discontinuities = Vec::new();
        for variable in &mut variables {
            if let Some(was) = variable.namesake.map(|id| &old_variables[id.index()]) {
                let moves = comparison.find_moves(was.span, variable.span).map_err(other_error)?;
                discontinuities.extend(moves.discontinuity(variable.span));
                variable.started = moves.started;
            }
            if !variable.is_unchanged {
                discontinuities.push(Discontinuity { place: variable.span, cause: Cause::NotKept });
            }
        }
        // If no class of the new version reads a state, then only the old version stores it.
        for was in old_variables.iter().filter(|old| !old.parts.is_empty()) {
            if !variables.iter().any(|variable| variable.shares_name_with(was)) {
                discontinuities
                    .extend(comparison.of_unstored_state(was.span).map_err(other_error)?);
            }
        }
        Ok(Arc::new(Self {
            old: before,
            new: after,
            drop,
            upgraded,
            switch,
            novelties,
            variables,
            discontinuities,
            doubt: Mutex::default(),
            twins,
            sent_twins: Mutex::default(),
        }))
    }

    /// The messages of both versions.
    pub(crate) fn schema(&self) -> Messages {
        self.new.program.schema()
    }

    /// Returns the action by which a node switches to the new version.
    pub(crate) fn takeover_action(&self) -> Message {
        self.upgraded.clone()
    }

    /// Records that an old node has used `msg`, which new nodes cannot read, if it is a twin.
    pub(super) fn record_twin_use(&self, msg: &Message) {
        let header = self.schema().header(msg).clone();
        if self.twins.contains_key(&header) {
            self.sent_twins.lock().unwrap_or_else(PoisonError::into_inner).insert(header);
        }
    }

    /// The header that the old version gives a message.
    pub(super) fn old_header(&self, msg: &Message) -> Header {
        let header = self.schema().header(msg).clone();
        self.twins.get(&header).cloned().unwrap_or(header)
    }

    /// Records `reason` as the reason why observations cannot be trusted, unless one is already
    /// recorded.
    pub(super) fn record_doubt(&self, reason: String) {
        self.doubt.lock().unwrap_or_else(PoisonError::into_inner).get_or_insert(reason);
    }

    /// Returns why observations cannot be trusted, if a step has found a reason.
    pub(crate) fn reason_for_doubt(&self) -> Option<String> {
        self.doubt.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl Version {
    /// Compiles `deployment` as one version of an upgrade. Also returns its lowered system.
    fn compile(deployment: &Deployment) -> Outcome<(Self, System)> {
        let sources = &deployment.analysis.sources;
        let system = evc_spec::lower(&deployment.analysis).map_err(VerifyError::NotLowered)?;
        let description = Description::new(&Storage::describe(&system, sources).description, &[]);
        let program = deployment.counting_program(&system)?.with_storage(&system, sources);
        let reference = deployment.reference().map_err(other_error)?;
        let layout = description.layout().map_err(other_error)?;
        let numbering = Numbering::identity(system.messages.len() as u32);
        Ok((Self { program, reference, layout, numbering }, system))
    }
}

impl Switch {
    /// Removes the initial messages with the header `held` from the deployment `new`, and returns a
    /// switch that sends them. If there are none, the switch sends each node such a message with
    /// the body `()`.
    fn take_held_messages(
        new: &mut Deployment,
        version: &Version,
        held: &Header,
        token: Message,
    ) -> Outcome<Self> {
        let schema = version.program.schema();
        let nodes: Vec<Loc> = new.config.internal().collect();
        let mut messages = new.messages(&schema)?;
        messages.retain(|(_, msg)| schema.header(msg) == held);
        new.config.messages.retain(|initial| initial.header != *held);
        if messages.is_empty() {
            let msg = schema.message(held, &Value::Unit).map_err(other_error)?;
            messages = nodes.iter().map(|to| (*to, msg.clone())).collect();
        }
        Ok(Self { nodes, token, messages })
    }
}

/// Declares in `hir` a message with `header` that no class of the new version handles. It copies
/// the direction and fairness of the old message `like`, and has an opaque body. Without `like`, it
/// is an action with the body `()`.
fn declare_unhandled_message(hir: &mut Hir, header: &Header, like: Option<&hir::Message>) {
    let span = hir.main.as_ref().expect("a deployment has a main class").span;
    let name = header.tokens().last().map_or("message", |token| token.as_str());
    let id = TypeDefId(hir.type_defs.len() as u32);
    let kind = TypeDefKind::Parameter { decider: None };
    hir.type_defs.push(TypeDef { name: "Old".into(), arity: 0, kind, doc: None, span });
    let ty = hir.types.atom(if like.is_some() { Con::Named(id, "Old".into()) } else { Con::Unit });
    hir.messages.push(hir::Message {
        name: name.into(),
        direction: like.map_or(Direction::Action, |message| message.direction),
        input_of: Vec::new(),
        header: hir::Header::Literal(header.tokens().iter().map(|it| it.as_str().into()).collect()),
        fairness: like.and_then(|message| message.fairness),
        ty,
        include: None,
        doc: None,
        span,
    });
}

/// Returns the variable of the root machine of `old` that has a name of the new variable `var`.
/// States that one definition writes alike share their name, so the ID decides among them.
fn find_namesake(old: &System, id: VarId, var: &StateVar) -> Option<VarId> {
    let all = old[old.root].vars.iter().zip((0..).map(VarId));
    let namesakes = all.filter(|(old, _)| old.parts.iter().any(|name| var.parts.contains(name)));
    namesakes.map(|(_, old_id)| old_id).min_by_key(|old_id| *old_id != id)
}

/// Returns the variables of the root machine of `system` that record events. `changes` are those of
/// the takeover from `old`.
fn recording_variables(
    hir: &Hir,
    old: &System,
    system: &System,
    changes: &[Change],
    novelties: &BTreeMap<DefId, Novelty>,
) -> Vec<Variable> {
    // All `State` classes, and those with several transitions, which may yield several values.
    let mut states = BTreeSet::new();
    let mut crowded = BTreeSet::new();
    for expr in hir.defs.iter().skip(hir.library).map(|def| &def.body).chain(&hir.main) {
        expr.for_each_subexpr(&mut |part| {
            if let ExprKind::State(_, _, transitions, reset) = &part.kind {
                states.insert(part.span);
                let resets = reset.iter().filter(|reset| reset.counts_in_layout).count();
                crowded.extend((transitions.len() + resets > 1).then_some(part.span));
            }
        });
    }
    let all = &system[system.root].vars;
    let [old_changing, changing] = [old, system].map(|it| changed_variables(it, &it[it.root]));
    let vars = all.iter().zip((0..).map(VarId)).filter(|(var, _)| !var.parts.is_empty());
    let variables = vars.map(|(var, id)| {
        let is_bag = matches!(var.ty, Ty::Bag(_)) && crowded.contains(&var.span);
        let is_alone = all.iter().filter(|other| other.span == var.span).count() == 1;
        let mut names = var.parts.iter().flat_map(|name| [&name.short, &name.long]);
        let namesake = find_namesake(old, id, var);
        // A takeover computes a constant anew, so `changes` does not mention it.
        let is_constant =
            namesake.is_some_and(|was| !old_changing.contains(&was) && !changing.contains(&id));
        // `changes` numbers the states that share a name. Only the same version keeps those.
        let is_same_version = namesake.is_some() && old.version == system.version;
        let is_kept = is_constant
            || is_same_version
            || names.any(|name| changes.contains(&Change::Kept(name.to_string())));
        Variable {
            id,
            namesake,
            names: var.parts.clone(),
            ty: var.ty.clone(),
            span: var.span,
            is_placed: states.contains(&var.span) && is_alone && var.parts.len() == 1 && !is_bag,
            is_unchanged: is_kept
                && !novelties.keys().any(|id| hir[*id].body.span.contains(var.span)),
            started: BTreeSet::new(),
        }
    });
    variables.collect()
}
