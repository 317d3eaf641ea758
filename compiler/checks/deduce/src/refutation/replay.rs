//! Replays one run, and updates its ghost state as the theory does. It checks contracts, loop
//! invariants and hints at their calls.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::slice::from_ref;

use evc_hir::{DefId, Direction, MessageId};
use evc_reference::observing::Fuel;
use evc_reference::probing::{Note, Noted, Probing};
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Map, Value};

use super::falsity::{Instance, find_false_instance};
use super::rules::Rules;
use super::world::{Bindings, Region, Universe, Version, World};
use crate::evaluation::Update;
use crate::evaluation::templates::{Effect, Promise};
use crate::model::Model;
use crate::model::values::{each_part, expect_elements, fits_sort, select_field};
use crate::outline::Cause;
use crate::sort::{Shape, Sort};
use crate::term::Term;
use crate::theory::{Observed, Origin};

/// The work limit for one event, in evaluated expressions.
const EVENT_FUEL: u64 = 2_000_000;

/// The work limit for one update or one condition, in evaluated terms.
const CONDITION_FUEL: u64 = 20_000;

/// The maximum number of values of one sort that are collected from a run as guesses for variables.
const SEEN_MAX: usize = 64;

/// The reason why the replay of a run stops.
pub(super) enum Halt {
    /// The theory does not cover the event, or the run does not determine the ghost state.
    Unknown,
    /// A condition inside the event is false.
    False(Box<FalseCondition>),
}

/// A condition of a contract, a loop or a hook that is false.
pub(super) struct FalseCondition {
    pub(super) lemma: usize,
    /// The index of the conjunct, if the condition has several.
    pub(super) conjunct: Option<usize>,
    /// A description of the point inside the event, for reports.
    pub(super) place: String,
    pub(super) instance: Instance,
}

/// The state of the replay of one run.
pub(super) struct Replay<'r> {
    rules: &'r Rules,
    pub(super) universe: Universe<'r>,
    pub(super) world: World,
    locations: BTreeMap<Loc, Probing>,
    /// The location of the current event.
    here: Value,
    /// The values that the current event has signed but not yet recorded in the ghost state.
    signed: Vec<Value>,
    /// The signed values in the messages and the new states of the event, each with the index of
    /// the ghost relation that records it.
    kept: BTreeSet<(usize, Value)>,
    /// The indices of the hooks that have run in the event, with their arguments.
    fired: BTreeSet<(usize, Vec<Value>)>,
    /// The calls that have returned in the current event. The theory may evaluate a repeated call
    /// only once, so the ghost state at a repetition proves nothing.
    returned: BTreeSet<(DefId, Vec<Value>)>,
}

impl<'r> Replay<'r> {
    /// Creates a replay in the initial state of `locations`. Returns `None` if an initial value is
    /// not determined.
    pub(super) fn new(rules: &'r Rules, universe: Universe<'r>, locations: &[Loc]) -> Option<Self> {
        let world = World { history: Vec::new(), states: Map::default() };
        let mut replay = Self {
            rules,
            universe,
            world,
            locations: BTreeMap::new(),
            here: Value::Unit,
            signed: Vec::new(),
            kept: BTreeSet::new(),
            fired: BTreeSet::new(),
            returned: BTreeSet::new(),
        };
        for loc in locations {
            let probing = Probing::new(&rules.reference, *loc);
            replay.set_states(*loc, probing.initial_states(&rules.machines).ok()?).ok()?;
            replay.locations.insert(*loc, probing);
        }
        for (at, (ghost, first)) in rules.ghosts.iter().zip(&rules.first_states).enumerate() {
            let mut version = Version::default();
            if ghost.is_relation() {
                let update = Update::adding_where(at, &first.0, &first.1);
                replay.apply_update(&update, &Bindings::default(), &mut version).ok()?;
            } else {
                version.first = Some(first.clone());
            }
            let index = replay.universe.add_version(version);
            replay.world.history.push(index);
        }
        Some(replay)
    }

    /// Binds each ghost variable to its version in `history`.
    pub(super) fn ghost_bindings(&self, history: &[Value]) -> Bindings {
        let variables = self.rules.ghosts.iter().map(|ghost| ghost.variable.clone()).collect();
        Bindings { variables, values: history.to_vec() }
    }

    /// Binds the ghost variables to their current versions, and the location variable to the
    /// current location.
    fn current_bindings(&self) -> Bindings {
        self.ghost_bindings(&self.world.history)
            .extended_with(from_ref(&self.rules.node.location), from_ref(&self.here))
    }

    /// Stores the state of each state machine at `loc`. Fails unless each machine has exactly one
    /// state.
    fn set_states(&mut self, loc: Loc, states: Vec<Vec<Value>>) -> Result<(), Halt> {
        let single = |states| <[Value; 1]>::try_from(states).map(|[state]| state);
        let states: Result<Vec<Value>, _> = states.into_iter().map(single).collect();
        let states = states.map_err(|_| Halt::Unknown)?;
        for (variable, state) in self.rules.node.states.iter().zip(&states) {
            self.collect_guesses(variable.sort(), state);
        }
        self.world.states.insert(loc, states);
        Ok(())
    }

    /// Collects `value` and its parts as guesses for quantified variables.
    fn collect_guesses(&mut self, sort: &Sort, value: &Value) {
        each_part(sort, value, &mut |sort, part| {
            if let Some(seen) = self.universe.seen.get_mut(sort)
                && seen.len() < SEEN_MAX
                && !seen.contains(part)
            {
                seen.push(part.clone());
            }
        });
    }

    /// Returns whether the theory lets the message `id` arrive with `body`. `has_sender` is true if
    /// a process has sent the message, or if it is an action.
    pub(super) fn may_arrive(&self, id: MessageId, body: &Value, has_sender: bool) -> bool {
        let message = &self.rules.reference.hir()[id];
        let is_input = message.direction == Direction::Input || message.input_of.contains(&None);
        let mut is_authentic = true;
        self.each_signed(&self.rules.bodies[id.0 as usize], body, &mut |ghost, signed| {
            let version = self.universe.version(&self.world.history[ghost]);
            is_authentic &= version.entries.contains_key(&Value::list([signed.clone()]));
        });
        is_authentic && (has_sender || is_input || self.universe.honest.is_some())
    }

    /// Calls `visit` for each part of `value` that an honest node has signed and whose sort a ghost
    /// relation records. It passes the index of that relation.
    fn each_signed(
        &self,
        sort: &Option<Sort>,
        value: &Value,
        visit: &mut dyn FnMut(usize, &Value),
    ) {
        let (Some(sort), Some(honest)) = (sort, &self.universe.honest) else { return };
        each_part(sort, value, &mut |sort, part| {
            if sort.shape() == Some(Shape::Signed)
                && let Some(ghost) = self.rules.ghost_index(&Origin::Signed(sort.clone()))
                && matches!(select_field(sort, part, 0, 0), Value::Loc(signer)
                    if honest.contains(&signer))
            {
                visit(ghost, part);
            }
        });
    }

    /// Replays the receipt of `msg` at `loc`. Does nothing if the replay does not track `loc`.
    pub(super) fn replay_receipt(
        &mut self,
        loc: Loc,
        id: Option<MessageId>,
        msg: Msg,
    ) -> Result<(), Halt> {
        let rules = self.rules;
        let Some(probing) = self.locations.get_mut(&loc) else { return Ok(()) };
        let body = msg.body.clone();
        let noted =
            probing.receive(msg, &rules.machines, &rules.observed_classes, &mut Fuel(EVENT_FUEL));
        // The real event did not fail, so an error comes from a class that only the proof has.
        let Noted { notes, states, values } = noted.map_err(|_| Halt::Unknown)?;
        self.here = Value::Loc(loc);
        self.fired.clear();
        self.returned.clear();
        self.set_states(loc, states)?;
        self.find_kept_signed(loc, &notes);
        if let Some(id) = id {
            if let Some(sort) = &rules.bodies[id.0 as usize] {
                self.collect_guesses(sort, &body);
            }
            if let Some(ghost) = rules.ghost_index(&Origin::Observed(Observed::Base(id))) {
                self.extend_relation(ghost, [self.here.clone(), body]);
            }
        }
        self.record_observations(&values, false);
        // A handler is evaluated for two classes, and for a third as its probe. All three begin at
        // the same source location, so duplicates are skipped.
        let mut handlers = Vec::new();
        for notes in notes.chunk_by(|_, next| !matches!(next, Note::Handler(_))) {
            let (start, notes) = match notes {
                [Note::Handler(place), rest @ ..] => (Some((place.file, place.start)), rest),
                _ => (None, notes),
            };
            if !handlers.contains(&(start, notes)) {
                handlers.push((start, notes));
                self.replay_handler(notes)?;
            }
        }
        self.record_signed();
        self.record_observations(&values, true);
        Ok(())
    }

    /// Sets `kept` to the signed values in the new states of `loc` and in the messages of `notes`.
    fn find_kept_signed(&mut self, loc: Loc, notes: &[Note]) {
        let mut kept = BTreeSet::new();
        let mut keep = |ghost, signed: &Value| _ = kept.insert((ghost, signed.clone()));
        let states = self.world.states.get(&loc).expect("the location has taken a step");
        for (variable, state) in self.rules.node.states.iter().zip(states) {
            self.each_signed(&Some(variable.sort().clone()), state, &mut keep);
        }
        for note in notes {
            if let Note::Send(id, _, body) = note {
                self.each_signed(&self.rules.bodies[id.0 as usize], body, &mut keep);
            }
        }
        self.kept = kept;
    }

    /// Records `values` in the ghost relations of the observed classes: of those that read a new
    /// state if `reads_new_state` is set, and otherwise of the rest.
    fn record_observations(&mut self, values: &[Vec<Value>], reads_new_state: bool) {
        for (observed, values) in self.rules.observed.iter().zip(values) {
            if observed.reads_new_state == reads_new_state {
                for value in values {
                    self.extend_relation(observed.ghost, [self.here.clone(), value.clone()]);
                }
            }
        }
    }

    /// Adds the tuple `keys` to the ghost relation `ghost`.
    fn extend_relation<const N: usize>(&mut self, ghost: usize, keys: [Value; N]) {
        self.update_ghost(ghost, |version| {
            _ = version.entries.insert(Value::list(keys), Some(Value::Bool(true)))
        });
    }

    /// Gives the ghost variable `ghost` a new version: a copy of its current version, modified by
    /// `change`.
    fn update_ghost(&mut self, ghost: usize, change: impl FnOnce(&mut Version)) {
        let mut version = self.universe.version(&self.world.history[ghost]).clone();
        change(&mut version);
        self.world.history[ghost] = self.universe.add_version(version);
    }

    /// Records a sent message in the relation `ghost`. If `main` does not send the message at this
    /// location, it is marked as undecided, since the prover may or may not count it.
    fn record_sent(&mut self, ghost: usize, keys: [Value; 2]) {
        let is_sender = self.rules.senders.get(&ghost).is_none_or(|is_sender| {
            let fuel = &mut { CONDITION_FUEL };
            find_false_instance(&self.universe, &self.current_bindings(), &is_sender.not(), fuel)
                .is_some()
        });
        if is_sender {
            self.extend_relation(ghost, keys);
        } else {
            self.update_ghost(ghost, |version| _ = version.undecided.insert(Value::list(keys), ()));
        }
    }

    /// Adds the values signed so far to the ghost state. A value that the event drops is marked as
    /// undecided.
    fn record_signed(&mut self) {
        for signed in std::mem::take(&mut self.signed) {
            let is_kept = self.kept.iter().any(|(_, kept)| *kept == signed);
            for (at, ghost) in self.rules.ghosts.iter().enumerate() {
                if self.kept.contains(&(at, signed.clone())) {
                    self.extend_relation(at, [signed.clone()]);
                } else if !is_kept && matches!(ghost.origin, Origin::Signed(_)) {
                    self.update_ghost(at, |version| {
                        _ = version.undecided.insert(Value::list([signed.clone()]), ())
                    });
                }
            }
        }
    }

    /// Replays the calls, sends and folds that one handler has logged in `notes`, running hooks and
    /// checking contracts.
    fn replay_handler(&mut self, notes: &[Note]) -> Result<(), Halt> {
        let rules = self.rules;
        let mut calls: Vec<(DefId, Vec<Value>)> = Vec::new();
        for note in notes {
            match note {
                Note::Handler(_) => unreachable!("such a note ends a handler"),
                Note::Sign(signed) => self.signed.push(signed.clone()),
                Note::Send(id, to, body) => {
                    let args = [Value::Loc(*to), body.clone()];
                    if let Some(ghost) = rules.ghost_index(&Origin::Sent(*id)) {
                        self.record_sent(ghost, args.clone());
                    }
                    self.run_hooks(Cause::Send(*id), &args)?;
                }
                Note::Call(id, args) => {
                    let args: Vec<Value> =
                        args.iter().cloned().collect::<Option<_>>().ok_or(Halt::Unknown)?;
                    self.run_hooks(Cause::Call(*id), &args)?;
                    for promise in rules.contracts_of(*id).filter(|promise| promise.is_cut) {
                        self.check_contract(
                            promise,
                            "before the call of",
                            &promise.requires,
                            &args,
                            &[],
                        )?;
                    }
                    calls.push((*id, args));
                }
                Note::Return(result) => {
                    let (id, args) = calls.pop().expect("a call has begun");
                    for promise in rules.contracts_of(id) {
                        let formula = if promise.is_cut {
                            promise.ensures.clone()
                        } else {
                            promise.requires.implies(&promise.ensures)
                        };
                        self.check_contract(
                            promise,
                            "after the call of",
                            &formula,
                            &args,
                            from_ref(result),
                        )?;
                    }
                    self.returned.insert((id, args));
                }
                Note::Fold { place, state, done } => {
                    let is_about =
                        |it: &&Promise| it.folds.iter().any(|folds| folds.contains(place));
                    let promise =
                        rules.promises.iter().find(is_about).expect("the fold has a probe");
                    // A function can return a closure that contains its fold, so the call may have
                    // returned already.
                    if let Some((_, args)) = calls.iter().rfind(|(id, _)| *id == promise.function) {
                        let results = [state.clone(), done.clone()];
                        self.check_contract(
                            promise,
                            "in the loop of",
                            &promise.ensures,
                            args,
                            &results,
                        )?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Checks `formula`, a part of the contract or loop invariant `promise`, for one call with
    /// `args` and `results`.
    fn check_contract(
        &mut self,
        promise: &Promise,
        place: &str,
        formula: &Term,
        args: &[Value],
        results: &[Option<Value>],
    ) -> Result<(), Halt> {
        if !all_fit_sorts(&promise.args, args)
            || self.returned.contains(&(promise.function, args.to_vec()))
        {
            return Ok(());
        }
        if promise.is_cut {
            self.record_signed();
        }
        let mut parts = Vec::new();
        for (sort, result) in promise.sorts.iter().zip(results) {
            add_result_parts(sort, result.as_ref().ok_or(Halt::Unknown)?, &mut parts);
        }
        let own = Bindings::default()
            .extended_with(&promise.args, args)
            .extended_with(&promise.parts[..parts.len()], &parts);
        let name = &self.rules.reference.hir()[promise.function].name;
        self.check_condition(promise.lemma, &format!("{place} `{name}`"), formula, &own)
    }

    /// Checks each conjunct of `formula` in the current ghost state, with the further bindings
    /// `own`. Fails at the first conjunct that is found to be false.
    fn check_condition(
        &self,
        lemma: usize,
        place: &str,
        formula: &Term,
        own: &Bindings,
    ) -> Result<(), Halt> {
        if !self.rules.tried.contains(&lemma) || formula.is_literal(true) {
            return Ok(());
        }
        let bindings = self.current_bindings().extended_with(&own.variables, &own.values);
        let conjuncts = formula.conjuncts();
        for (at, conjunct) in conjuncts.iter().enumerate() {
            if let Some(inner) =
                find_false_instance(&self.universe, &bindings, conjunct, &mut { CONDITION_FUEL })
            {
                let all = own.variables.iter().zip(&own.values);
                let used = all.filter(|(variable, _)| conjunct.mentions(variable));
                let used = used
                    .map(|(variable, value)| (variable.variable_name().to_owned(), value.clone()));
                return Err(Halt::False(Box::new(FalseCondition {
                    lemma,
                    conjunct: (conjuncts.len() > 1).then_some(at),
                    place: place.to_owned(),
                    instance: used.chain(inner).collect(),
                })));
            }
        }
        Ok(())
    }

    /// Runs the `writes` hooks for `cause`, which is a call or a sent message with the arguments
    /// `args`.
    fn run_hooks(&mut self, cause: Cause, args: &[Value]) -> Result<(), Halt> {
        let rules = self.rules;
        let is_caused =
            |(_, it): &(usize, &Effect)| it.cause == cause && all_fit_sorts(&it.args, args);
        for (at, effect) in rules.effects.iter().enumerate().filter(is_caused) {
            let own = Bindings::default().extended_with(&effect.args, args);
            let is_first = self.fired.insert((at, args.to_vec()));
            if is_first {
                for hint in &effect.hints {
                    self.check_condition(effect.lemma, "in its hint", hint, &own)?;
                }
            }
            for (ghost, version) in self.versions_after_hook(effect, &own)? {
                // The theory runs a hook once for equal terms, but twice for different terms with
                // equal values. A run cannot distinguish these cases.
                if is_first {
                    self.world.history[ghost] = self.universe.add_version(version);
                } else if version.entries
                    != self.universe.version(&self.world.history[ghost]).entries
                {
                    return Err(Halt::Unknown);
                }
            }
        }
        Ok(())
    }

    /// Returns the new versions of the ghost variables that `effect` writes. All its updates read
    /// the ghost state as it was before the hook.
    fn versions_after_hook(
        &self,
        effect: &Effect,
        own: &Bindings,
    ) -> Result<BTreeMap<usize, Version>, Halt> {
        let bindings = self.current_bindings().extended_with(&own.variables, &own.values);
        let mut versions = BTreeMap::new();
        for update in &effect.updates {
            let old = || self.universe.version(&self.world.history[update.ghost]).clone();
            self.apply_update(update, &bindings, versions.entry(update.ghost).or_insert_with(old))?;
        }
        Ok(versions)
    }

    /// Applies `update` to `version`. Fails if the run does not determine which keys are written.
    fn apply_update(
        &self,
        update: &Update,
        bindings: &Bindings,
        version: &mut Version,
    ) -> Result<(), Halt> {
        let Update { ghost, keys: clause, value } = update;
        let model = || {
            let mut model = Model::new(&self.universe, Vec::new());
            model.fuel = CONDITION_FUEL;
            model
        };
        let variables = clause.variables();
        let mut search = model();
        let mut tuples = Vec::new();
        bindings.run_in_model(&mut search, |model| {
            model.visit_solutions(&variables, &clause.guard, true, &mut |model| {
                tuples.push(model.evaluate(&clause.element));
                false
            })
        });
        if search.is_arbitrary || search.is_incomplete && (value.is_some() || variables.is_empty())
        {
            return Err(Halt::Unknown);
        }
        let written = value.as_ref().map_or(Some(Value::Bool(true)), |value| {
            let mut model = model();
            let written = bindings.run_in_model(&mut model, |model| model.evaluate(value));
            let has_order =
                model.has_chosen() && value.sort().has_part(&|it| it.element().is_some());
            (!model.is_doubtful() && !has_order).then_some(written)
        });
        if !search.is_incomplete {
            version.entries.extend(tuples.into_iter().map(|tuple| (tuple, written.clone())));
            return Ok(());
        }
        // The relation gets infinitely many tuples. Those that were found serve as guesses.
        let keys = self.rules.ghosts[*ghost].key_variables();
        let matching = clause.clone().where_equal(&clause.element, &Term::sequence(keys.clone()));
        let formula = Term::exists(&matching.variables(), &matching.guard);
        let mut model = model();
        let mut shared = Vec::new();
        bindings.run_in_model(&mut model, |model| {
            tuples.retain(|tuple| {
                model.is_incomplete = false;
                model.with_bindings(&keys, expect_elements(tuple), |model| model.holds(&formula))
                    && !model.is_incomplete
            });
            let fixed = |key: &Term| (!key.mentions_any(&variables)).then(|| model.evaluate(key));
            shared = clause.element.args().iter().map(fixed).collect();
        });
        version.entries.extend(tuples.into_iter().map(|tuple| (tuple, written.clone())));
        version.regions.push(Rc::new(Region { shared, keys, formula, bindings: bindings.clone() }));
        Ok(())
    }
}

/// Returns whether `args` have the sorts of `variables`. A lemma about a generic function applies
/// to only one choice of types.
fn all_fit_sorts(variables: &[Term], args: &[Value]) -> bool {
    variables.iter().zip(args).all(|(variable, arg)| fits_sort(variable.sort(), arg))
}

/// Splits the result `value` into values for the variables of a contract, and appends them to
/// `parts`. Data stays as it is, and each bag of messages becomes the set of its positions.
fn add_result_parts(sort: &Sort, value: &Value, parts: &mut Vec<Value>) {
    if sort.is_data() {
        parts.push(value.clone());
    } else if let Some(fields) = sort.fields() {
        for (at, (_, field)) in fields.iter().enumerate() {
            add_result_parts(field, &select_field(sort, value, 0, at), parts);
        }
    } else {
        let places =
            (0..expect_elements(value).len() as i64).map(|at| (Value::Int(at), Value::Unit));
        parts.push(Value::Map(places.collect()));
    }
}
