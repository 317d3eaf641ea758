//! The process of a node that switches from the old version to the new version by taking an action.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::sync::Arc;

use evc_interp::{Machine, Message};
use evc_reference::upgrade::States;
use evc_runtime::takeover::Takeover;
use evc_runtime::upgrade::Plan;
use evc_runtime::{Effects, Fault, FaultKind, Fixed, Loc, Process, Send, Site, Tok, Value};
use evc_search::Faults;

use super::numbering::Numbering;
use super::shadow::Shadow;
use super::versions::Upgrade;

/// A node in an upgrade.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct UpgradingNode {
    shared: Fixed<Shared>,
    /// Its location, which tells nodes apart even if they have no process.
    loc: Loc,
    stage: Stage,
    /// The process of the node's current version, or `None` if that version runs no process here.
    machine: Option<Machine>,
    shadow: Option<Machine>,
    token: Token,
    /// Messages of the old version that wait at the node, and that the new version cannot read.
    /// They prevent the takeover.
    unreadable: BTreeSet<(Loc, Message)>,
}

struct Shared {
    upgrade: Arc<Upgrade>,
    shadow: Option<Arc<Shadow>>,
    faults: Faults,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Stage {
    /// The node runs the old version but has handled nothing, so there is no state to take over.
    Unused,
    Old,
    New,
}

/// Where the token of a `Switch` is, as far as this node knows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Token {
    Awaited,
    Here,
    Passed,
}

/// The result of a node's step.
#[derive(Default)]
pub(super) struct Handled {
    /// Whether the step was an event of the node's version.
    pub is_event: bool,
    /// The states of the new version before the event, if the node has switched to that version in
    /// this step.
    pub states: Option<States>,
}

impl UpgradingNode {
    /// Creates the node at `loc`, running the old version. With a `shadow`, it also sends
    /// observations.
    pub(crate) fn at(
        upgrade: &Arc<Upgrade>,
        loc: Loc,
        shadow: Option<&Arc<Shadow>>,
        faults: Faults,
    ) -> Result<Self, Fault> {
        let is_first =
            upgrade.switch.as_ref().is_some_and(|switch| switch.nodes.first() == Some(&loc));
        Ok(Self {
            stage: Stage::Unused,
            machine: upgrade.old.program.at(loc)?,
            shadow: shadow.map(|shadow| shadow.program.at(loc)).transpose()?.flatten(),
            token: if is_first { Token::Here } else { Token::Awaited },
            unreadable: BTreeSet::new(),
            shared: Fixed::new(Shared {
                upgrade: Arc::clone(upgrade),
                shadow: shadow.cloned(),
                faults,
            }),
            loc,
        })
    }

    /// Handles `msg`, and returns whether it was an event. If the step fails at run time, the node
    /// stays unchanged.
    pub(crate) fn try_handle(
        &mut self,
        msg: Message,
        fx: &mut Effects<Message>,
    ) -> Result<bool, Fault> {
        let mut next = self.clone();
        let handled = next.handle_in_place(msg, fx)?;
        *self = next;
        Ok(handled.is_event)
    }

    /// Handles `msg`. After a run-time error, the node must not be used again.
    pub(super) fn handle_in_place(
        &mut self,
        msg: Message,
        fx: &mut Effects<Message>,
    ) -> Result<Handled, Fault> {
        let upgrade = Arc::clone(&self.shared.upgrade);
        let mut handled = Handled::default();
        let mut is_for_process = true;
        if msg == upgrade.upgraded && self.stage != Stage::New {
            is_for_process = self.stage == Stage::Old && self.machine.is_some();
            handled.states = Some(self.take_over(is_for_process)?);
        } else if upgrade.switch.as_ref().is_some_and(|switch| switch.token == msg) {
            self.token = self.token.max(Token::Here);
            is_for_process = false;
        }
        if is_for_process && let Some(received) = self.numbering().to_version_message(&msg) {
            self.deliver_event(received, msg, fx)?;
            handled.is_event = true;
        }
        self.pass_token(fx);
        Ok(handled)
    }

    /// Adds the enabled actions of the node's version to `fx`, and the takeover if the node is
    /// still old.
    pub(crate) fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        // No version takes over from a process that has halted.
        if self.machine.as_ref().is_some_and(Process::halted) {
            return Ok(());
        }
        let mut offered = Effects::new();
        self.machine.iter().try_for_each(|machine| machine.offer(&mut offered))?;
        self.forward_sends(offered, fx);
        if self.stage != Stage::New {
            fx.send(self.loc, self.shared.upgrade.upgraded.clone());
        }
        Ok(())
    }

    /// Returns a variable `version` (`old` or `new`), followed by the state variables of that
    /// version.
    pub(crate) fn state(&self) -> Vec<(String, Value)> {
        let version = Tok::new(if self.stage == Stage::New { "new" } else { "old" });
        let variables = self.machine.iter().flat_map(Process::state);
        [("version".to_owned(), Value::Tok(version))].into_iter().chain(variables).collect()
    }

    /// Returns the mapping between the messages of the node's current version and the common table.
    fn numbering(&self) -> &Numbering {
        let Upgrade { old, new, .. } = &*self.shared.upgrade;
        if self.stage == Stage::New { &new.numbering } else { &old.numbering }
    }

    /// Adds the messages or offers in `sent` to `fx`, translated into the common table.
    fn forward_sends(&self, mut sent: Effects<Message>, fx: &mut Effects<Message>) {
        for Send { delay_ms, to, msg } in sent.drain() {
            fx.send_after(delay_ms, to, self.numbering().to_common_message(msg));
        }
    }

    /// Delivers an event: the process handles `received`, its own form of the message, and the
    /// shadow handles the common form `msg`.
    fn deliver_event(
        &mut self,
        received: Message,
        msg: Message,
        fx: &mut Effects<Message>,
    ) -> Result<(), Fault> {
        self.stage = self.stage.max(Stage::Old);
        // An action is never sent, but it may also be a twin.
        let upgrade = &self.shared.upgrade;
        if upgrade.new.numbering.to_version_message(&msg).is_none() {
            upgrade.record_twin_use(&msg);
        }
        if let Some(machine) = self.machine.as_mut().filter(|machine| !machine.halted()) {
            let mut sent = Effects::new();
            machine.step(received, &mut sent)?;
            let first = fx.sends().len();
            self.forward_sends(sent, fx);
            self.update_unreadable(&msg, &fx.sends()[first..]);
        }
        let (Some(machine), Some(shadow)) = (&mut self.shadow, &self.shared.shadow) else {
            return Ok(());
        };
        let is_new = self.stage == Stage::New;
        let is_boot = msg.index.is_none();
        let mut observations = Effects::new();
        machine.step(msg, &mut observations)?;
        let counted = observations
            .drain()
            .filter(|send| is_new || shadow.counts_at_old_node(&send.msg, is_boot));
        for Send { delay_ms, to, msg } in counted {
            fx.send_after(delay_ms, to, msg);
        }
        Ok(())
    }

    /// Updates the waiting messages that the new version cannot read, after an event.
    ///
    /// A real node rejects the takeover as long as one of them waits there, as a timer or as a
    /// message to itself. This node forgets a message as soon as it may be gone, which only adds
    /// runs. It does not see when a timer for another node leaves. Such a timer therefore counts
    /// until the next event, and not at all if run-time errors are allowed, because some takeover
    /// has to succeed then.
    fn update_unreadable(&mut self, handled: &Message, sends: &[Send<Message>]) {
        let Shared { upgrade, faults, .. } = &*self.shared;
        let mut waiting = std::mem::take(&mut self.unreadable);
        waiting.retain(|(to, msg)| *to == self.loc && msg != handled);
        for Send { delay_ms, to, msg } in sends {
            if self.stage == Stage::New || upgrade.new.numbering.to_version_message(msg).is_some() {
                continue;
            }
            upgrade.record_twin_use(msg);
            if *to == self.loc || *delay_ms > 0 && *faults == Faults::Violations {
                waiting.insert((*to, msg.clone()));
            }
        }
        if *faults == Faults::Allowed {
            // A step that fails at run time consumes its message, but cannot change the node.
            waiting.retain(|(_, msg)| !self.faults_on(msg));
        }
        self.unreadable = waiting;
    }

    /// Returns whether the process would fail at run time if it handled `msg`.
    fn faults_on(&self, msg: &Message) -> bool {
        let both = self.machine.clone().zip(self.numbering().to_version_message(msg));
        both.is_some_and(|(mut machine, msg)| machine.step(msg, &mut Effects::new()).is_err())
    }

    /// Switches to the new version, which takes over the old state if `has_state` is set. Returns
    /// the values that the reference interpreter has to give its states.
    fn take_over(&mut self, has_state: bool) -> Result<States, Fault> {
        let Shared { upgrade, shadow, .. } = &*self.shared;
        if let Some((_, msg)) = self.unreadable.first() {
            let header = upgrade.old_header(msg);
            return Err(takeover_refusal(format_args!(
                "the new version cannot read a `{header}` message that is pending at the node; \
                 keep that message's type unchanged for one more version"
            )));
        }
        let installed = upgrade.new.program.at(self.loc)?;
        let mut new = installed.clone();
        if let (Some(old), Some(new), true) = (&self.machine, &mut new, has_state) {
            let mut state = Vec::new();
            let mut initial = Vec::new();
            old.save(&mut state);
            if let Some(old) = &upgrade.old.program.at(self.loc)? {
                old.save(&mut initial);
            }
            let plan = Plan::new(&upgrade.old.layout, &upgrade.new.layout, &upgrade.drop);
            let takeover =
                Takeover { plan: &plan, initial: Some(&initial), is_unchanged: &|_| true };
            takeover.apply(&state, new).map_err(|refusals| takeover_refusal(&refusals[0]))?;
        }
        let loc = self.loc;
        // A class also has values where no process updates it.
        let values = new.iter().zip(&installed).flat_map(|(new, installed)| {
            upgrade.variables.iter().filter_map(move |variable| {
                let [value, initial] =
                    [new, installed].map(|machine| &machine.variables()[variable.id.index()]);
                let is_new = !variable.is_unchanged || variable.started.contains(&loc);
                (is_new || value != initial).then_some((variable, value))
            })
        });
        let values: Vec<_> = values.collect();
        if let (Some(machine), Some(shadow)) = (&mut self.shadow, shadow) {
            shadow
                .take_over(machine, &values)
                .unwrap_or_else(|reason| upgrade.record_doubt(reason));
        }
        let placed = values.into_iter().filter(|(variable, _)| variable.is_placed);
        let states = placed.map(|(variable, value)| (variable.span, value.clone())).collect();
        (self.stage, self.machine) = (Stage::New, new);
        Ok(Arc::new(states))
    }

    /// Passes the token of the switch on, if the node has it and runs the new version. The delay
    /// exempts the token from link ordering, just as the messages of a client are exempt.
    fn pass_token(&mut self, fx: &mut Effects<Message>) {
        let Some(switch) = &self.shared.upgrade.switch else { return };
        if (self.stage, self.token) != (Stage::New, Token::Here) {
            return;
        }
        self.token = Token::Passed;
        match switch.nodes.iter().skip_while(|node| **node != self.loc).nth(1) {
            Some(next) => fx.send_after(1, *next, switch.token.clone()),
            None => {
                for (to, msg) in &switch.messages {
                    fx.send_after(1, *to, msg.clone());
                }
            }
        }
    }
}

/// Returns the run-time error with which a node rejects a takeover.
fn takeover_refusal(reason: impl Display) -> Fault {
    Fault::new(FaultKind::Raised(format!("the upgrade is refused: {reason}")), Site::UNKNOWN)
}
