//! A machine at a location, with its state.
//!
//! An event is atomic: it changes the states of a machine and of its spawned machines together or,
//! if anything fails, changes none of them. So every machine except the root keeps its old state
//! until the event is over.

pub(crate) mod group;

use evc_runtime::dynamic::Message;
use evc_runtime::{Effects, Fault, Loc, Value};

use super::compiled::Action;
use super::{Event, Frame, Out, Pool};
use group::Group;

/// A machine.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Instance {
    pub kind: usize,
    pub loc: Loc,
    pub vars: Vec<Value>,
    pub groups: Vec<Group>,
    /// Whether it has halted.
    pub stopped: bool,
    /// The old values of variables that the current event has changed; empty between events.
    before: Vec<(usize, Value)>,
}

impl Instance {
    /// Creates a machine with its arguments. Returns `None` if its placement does not hold.
    ///
    /// # Errors
    /// If its placement or an initial value fails to evaluate.
    pub fn new(
        kind: usize,
        loc: Loc,
        args: Vec<Value>,
        event: Event<'_>,
        pool: &mut Pool,
    ) -> Result<Option<Self>, Fault> {
        let machine = event.compiled.kind(kind);
        let scratch = pool.take(machine.locals, 0);
        let mut frame = Frame::without_effects(event, loc, &args, scratch, pool);
        if !(machine.placement)(&mut frame)? {
            return Ok(None);
        }
        let mut scratch = frame.scratch;
        let mut vars = args;
        vars.reserve_exact(machine.vars.len().saturating_sub(vars.len()));
        for (_, init) in &machine.vars {
            let Some(init) = init else { continue };
            let mut frame = Frame::without_effects(event, loc, &vars, scratch, pool);
            let value = init(&mut frame)?;
            scratch = frame.scratch;
            vars.push(value);
        }
        pool.recycle(scratch);
        let groups = machine.groups.iter().map(Group::new).collect();
        Ok(Some(Self { kind, loc, vars, groups, stopped: false, before: Vec::new() }))
    }

    /// A machine without variables and groups, to be filled.
    pub fn empty(kind: usize, loc: Loc) -> Self {
        let vars = Vec::new();
        let groups = Vec::new();
        let before = Vec::new();
        Self { kind, loc, vars, groups, stopped: false, before }
    }

    /// Handles `event`, and returns whether the machine has an action for it. If `undoable` is set,
    /// keeps the old state for a rollback.
    ///
    /// # Errors
    /// If the event fails at run time. The machine's variables then have their old values; machines
    /// that it spawned may not, until [`Self::roll_back`].
    pub fn handle_event(
        &mut self,
        event: Event<'_>,
        undoable: bool,
        out: Out<'_>,
        pool: &mut Pool,
    ) -> Result<bool, Fault> {
        if self.stopped {
            return Ok(false);
        }
        let kind = event.compiled.kind(self.kind);
        let Some(action) = kind.action_for(event.message) else { return Ok(false) };
        self.run_action(action, event, undoable, out, pool)?;
        Ok(true)
    }

    /// Adds the currently enabled actions to `fx`, each as a send to the machine's own location.
    ///
    /// # Errors
    /// If the code that computes the offers fails.
    pub fn offer(&self, event: Event<'_>, fx: &mut Effects<Message>) -> Result<(), Fault> {
        if self.stopped {
            return Ok(());
        }
        let Some(action) = &event.compiled.kind(self.kind).offers else { return Ok(()) };
        Pool::with(|pool| {
            let scratch = pool.take(action.locals, 0);
            let frame = Frame::without_effects(event, self.loc, &self.vars, scratch, pool);
            let mut frame = Frame { out: Out::Sends(fx), ..frame };
            let offers = action.guard.as_ref().map_or(Ok(true), |guard| guard(&mut frame))?;
            let offered = if offers { (action.body)(&mut frame) } else { Ok(()) };
            let scratch = frame.scratch;
            pool.recycle(scratch);
            offered
        })
    }

    /// Runs `action` if its guard holds, and then stores the new values of the variables. If
    /// `undoable` is set, saves the old values.
    fn run_action(
        &mut self,
        action: &Action,
        event: Event<'_>,
        undoable: bool,
        out: Out<'_>,
        pool: &mut Pool,
    ) -> Result<(), Fault> {
        let scratch = pool.take(action.locals, self.vars.len());
        let kind = self.kind;
        let loc = self.loc;
        let when = &self.vars[..];
        let groups = &mut self.groups;
        let mut frame = Frame { event, kind, loc, when, groups, out, pool, scratch, stops: false };
        frame.bind(&action.pattern, &event.message.body);
        if let Some(guard) = &action.guard
            && !guard(&mut frame)?
        {
            let scratch = frame.scratch;
            pool.recycle(scratch);
            return Ok(());
        }
        (action.body)(&mut frame)?;
        let Frame { mut scratch, stops, .. } = frame;
        self.stopped = stops;
        for (index, (var, after)) in self.vars.iter_mut().zip(&mut scratch.after).enumerate() {
            if let Some(after) = after.take() {
                let before = std::mem::replace(var, after);
                if undoable {
                    self.before.push((index, before));
                }
            }
        }
        scratch.release_locals();
        for edit in scratch.edits.drain(..) {
            let var = self.vars.get_mut(edit.target.var.index());
            edit.apply(var.expect("verified IR sets variables of its machine"));
        }
        pool.recycle(scratch);
        Ok(())
    }

    /// Commits the current event in this machine and its spawned machines. Call it only if no
    /// machine has failed.
    pub fn commit(&mut self) {
        self.before.clear();
        self.groups.iter_mut().for_each(Group::commit);
    }

    /// Rolls back the current event in this machine and its spawned machines.
    pub fn roll_back(&mut self) {
        for (index, before) in self.before.drain(..).rev() {
            if let Some(var) = self.vars.get_mut(index) {
                *var = before;
            }
        }
        self.stopped = false;
        self.groups.iter_mut().for_each(Group::roll_back);
    }
}
