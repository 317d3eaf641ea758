//! Follows one run, and writes its history as the theory does. It checks contracts, loops and hints
//! at their calls.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::slice::from_ref;

use evc_hir::{DefId, Direction, MessageId};
use evc_reference::observing::Fuel;
use evc_reference::probing::{Note, Noted, Probing};
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Map, Value};

use super::falsity::{Instance, false_instance};
use super::rules::Rules;
use super::world::{Bindings, Region, Universe, Version, World};
use crate::evaluation::Update;
use crate::evaluation::templates::{Effect, Promise};
use crate::model::Model;
use crate::model::values::{each_part, elements, fits, select};
use crate::outline::Cause;
use crate::sort::{Shape, Sort};
use crate::term::Term;
use crate::theory::{Observed, Origin};

/// The work for one event, in evaluated expressions.
const EVENT_FUEL: u64 = 2_000_000;

/// The work for one update or one condition, in evaluated terms.
const CONDITION_FUEL: u64 = 20_000;

/// The number of the values of one sort that a run keeps for guesses.
const SEEN_MAX: usize = 64;

/// Why a run is not followed any further.
pub(super) enum Halt {
    /// The theory does not cover the event, or the run does not determine its history.
    Unknown,
    /// A condition inside the event is false.
    False(Box<FalseCondition>),
}

/// A condition of a contract, a loop or a hook that is false.
pub(super) struct FalseCondition {
    pub(super) lemma: usize,
    /// The index of the conjunct, if the condition has several.
    pub(super) conjunct: Option<usize>,
    /// The place in the event, in words.
    pub(super) place: String,
    pub(super) instance: Instance,
}

/// A run, as far as it has been followed.
pub(super) struct Replay<'r> {
    rules: &'r Rules,
    pub(super) universe: Universe<'r>,
    pub(super) world: World,
    locations: BTreeMap<Loc, Probing>,
    /// The location of the current event.
    here: Value,
    /// The signed values that the event has made, and the history lacks so far.
    signed: Vec<Value>,
    /// The signed values in the messages and the new states of the event, each with its ghost.
    kept: BTreeSet<(usize, Value)>,
    /// The indices of the hooks that have run in the event, with their arguments.
    fired: BTreeSet<(usize, Vec<Value>)>,
    /// The calls of the event that have returned. The theory may not repeat one, so the history at
    /// a repetition says nothing.
    returned: BTreeSet<(DefId, Vec<Value>)>,
}

impl<'r> Replay<'r> {
    /// A run before any event at some locations; `None` if a first value is not determined.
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
            let probing = Probing::at(&rules.reference, *loc);
            replay.set_states(*loc, probing.first_states(&rules.machines).ok()?).ok()?;
            replay.locations.insert(*loc, probing);
        }
        for (at, (ghost, first)) in rules.ghosts.iter().zip(&rules.first_states).enumerate() {
            let mut version = Version::default();
            if ghost.is_relation() {
                let update = Update::wherever(at, &first.0, &first.1);
                replay.apply(&update, &Bindings::default(), &mut version).ok()?;
            } else {
                version.first = Some(first.clone());
            }
            let index = replay.universe.add(version);
            replay.world.history.push(index);
        }
        Some(replay)
    }

    /// The values of the ghosts in a history.
    pub(super) fn bindings(&self, history: &[Value]) -> Bindings {
        let variables = self.rules.ghosts.iter().map(|ghost| ghost.variable.clone()).collect();
        Bindings { variables, values: history.to_vec() }
    }

    /// The values of the ghosts and the location, now.
    fn current(&self) -> Bindings {
        self.bindings(&self.world.history)
            .and(from_ref(&self.rules.node.location), from_ref(&self.here))
    }

    fn set_states(&mut self, loc: Loc, states: Vec<Vec<Value>>) -> Result<(), Halt> {
        let single = |states| <[Value; 1]>::try_from(states).map(|[state]| state);
        let states: Result<Vec<Value>, _> = states.into_iter().map(single).collect();
        let states = states.map_err(|_| Halt::Unknown)?;
        for (variable, state) in self.rules.node.states.iter().zip(&states) {
            self.see(variable.sort(), state);
        }
        self.world.states.insert(loc, states);
        Ok(())
    }

    /// Keeps the parts of a value for guesses.
    fn see(&mut self, sort: &Sort, value: &Value) {
        each_part(sort, value, &mut |sort, part| {
            if let Some(seen) = self.universe.seen.get_mut(sort)
                && seen.len() < SEEN_MAX
                && !seen.contains(part)
            {
                seen.push(part.clone());
            }
        });
    }

    /// Whether the theory lets a message arrive at a location. `has_sender` says whether a process
    /// has sent it, or it is an action.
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

    /// Visits the parts of a value that have the signature of a node that does not lie, and a
    /// ghost.
    fn each_signed(
        &self,
        sort: &Option<Sort>,
        value: &Value,
        visit: &mut dyn FnMut(usize, &Value),
    ) {
        let (Some(sort), Some(honest)) = (sort, &self.universe.honest) else { return };
        each_part(sort, value, &mut |sort, part| {
            if sort.shape() == Some(Shape::Signed)
                && let Some(ghost) = self.rules.ghost(&Origin::Signed(sort.clone()))
                && matches!(select(sort, part, 0, 0), Value::Loc(signer) if honest.contains(&signer))
            {
                visit(ghost, part);
            }
        });
    }

    /// Takes an event. A location that the run does not follow ignores it.
    pub(super) fn receive(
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
        // The real event has not faulted, so the fault is one of a class that only the proof has.
        let Noted { notes, states, values } = noted.map_err(|_| Halt::Unknown)?;
        self.here = Value::Loc(loc);
        self.fired.clear();
        self.returned.clear();
        self.set_states(loc, states)?;
        self.find_kept(loc, &notes);
        if let Some(id) = id {
            rules.bodies[id.0 as usize].iter().for_each(|sort| self.see(sort, &body));
            if let Some(ghost) = rules.ghost(&Origin::Observed(Observed::Base(id))) {
                self.extend(ghost, [self.here.clone(), body]);
            }
        }
        self.observe(&values, false);
        // A handler belongs to two classes, and its probe to a third. These begin at one place.
        let mut handlers = Vec::new();
        for notes in notes.chunk_by(|_, next| !matches!(next, Note::Handler(_))) {
            let (start, notes) = match notes {
                [Note::Handler(place), rest @ ..] => (Some((place.file, place.start)), rest),
                _ => (None, notes),
            };
            if !handlers.contains(&(start, notes)) {
                handlers.push((start, notes));
                self.follow(notes)?;
            }
        }
        self.record_signed();
        self.observe(&values, true);
        Ok(())
    }

    fn find_kept(&mut self, loc: Loc, notes: &[Note]) {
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

    /// Records the values of the observed classes that read a new state, or of the others.
    fn observe(&mut self, values: &[Vec<Value>], reads_new_state: bool) {
        for (observed, values) in self.rules.observed.iter().zip(values) {
            for value in values.iter().filter(|_| observed.reads_new_state == reads_new_state) {
                self.extend(observed.ghost, [self.here.clone(), value.clone()]);
            }
        }
    }

    fn extend<const N: usize>(&mut self, ghost: usize, keys: [Value; N]) {
        self.change(ghost, |version| {
            _ = version.entries.insert(Value::list(keys), Some(Value::Bool(true)))
        });
    }

    fn change(&mut self, ghost: usize, change: impl FnOnce(&mut Version)) {
        let mut version = self.universe.version(&self.world.history[ghost]).clone();
        change(&mut version);
        self.world.history[ghost] = self.universe.add(version);
    }

    /// Records a message. If `main` does not send it here, the prover may count it or not.
    fn record_sent(&mut self, ghost: usize, keys: [Value; 2]) {
        let is_sender = self.rules.senders.get(&ghost).is_none_or(|is_sender| {
            let fuel = &mut { CONDITION_FUEL };
            false_instance(&self.universe, &self.current(), &is_sender.not(), fuel).is_some()
        });
        if is_sender {
            self.extend(ghost, keys);
        } else {
            self.change(ghost, |version| _ = version.undecided.insert(Value::list(keys), ()));
        }
    }

    fn record_signed(&mut self) {
        for signed in std::mem::take(&mut self.signed) {
            let is_kept = self.kept.iter().any(|(_, kept)| *kept == signed);
            for (at, ghost) in self.rules.ghosts.iter().enumerate() {
                if self.kept.contains(&(at, signed.clone())) {
                    self.extend(at, [signed.clone()]);
                } else if !is_kept && matches!(ghost.origin, Origin::Signed(_)) {
                    self.change(at, |version| {
                        _ = version.undecided.insert(Value::list([signed.clone()]), ())
                    });
                }
            }
        }
    }

    /// Follows the notes of one handler.
    fn follow(&mut self, notes: &[Note]) -> Result<(), Halt> {
        let rules = self.rules;
        let mut calls: Vec<(DefId, Vec<Value>)> = Vec::new();
        for note in notes {
            match note {
                Note::Handler(_) => unreachable!("such a note ends a handler"),
                Note::Sign(signed) => self.signed.push(signed.clone()),
                Note::Send(id, to, body) => {
                    let args = [Value::Loc(*to), body.clone()];
                    if let Some(ghost) = rules.ghost(&Origin::Sent(*id)) {
                        self.record_sent(ghost, args.clone());
                    }
                    self.fire(Cause::Send(*id), &args)?;
                }
                Note::Call(id, args) => {
                    let args: Vec<Value> =
                        args.iter().cloned().collect::<Option<_>>().ok_or(Halt::Unknown)?;
                    self.fire(Cause::Call(*id), &args)?;
                    for promise in rules.contracts(*id).filter(|promise| promise.is_cut) {
                        self.check(promise, "before the call of", &promise.requires, &args, &[])?;
                    }
                    calls.push((*id, args));
                }
                Note::Return(result) => {
                    let (id, args) = calls.pop().expect("a call has begun");
                    for promise in rules.contracts(id) {
                        let formula = if promise.is_cut {
                            promise.ensures.clone()
                        } else {
                            promise.requires.implies(&promise.ensures)
                        };
                        self.check(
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
                    // A function can return a closure with its fold, and is then no longer open.
                    if let Some((_, args)) = calls.iter().rfind(|(id, _)| *id == promise.function) {
                        let results = [state.clone(), done.clone()];
                        self.check(promise, "in the loop of", &promise.ensures, args, &results)?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Checks a formula of a contract or a loop for one call.
    fn check(
        &mut self,
        promise: &Promise,
        place: &str,
        formula: &Term,
        args: &[Value],
        results: &[Option<Value>],
    ) -> Result<(), Halt> {
        if !all_fit(&promise.args, args)
            || self.returned.contains(&(promise.function, args.to_vec()))
        {
            return Ok(());
        }
        if promise.is_cut {
            self.record_signed();
        }
        let mut parts = Vec::new();
        for (sort, result) in promise.sorts.iter().zip(results) {
            add_parts(sort, result.as_ref().ok_or(Halt::Unknown)?, &mut parts);
        }
        let own =
            Bindings::default().and(&promise.args, args).and(&promise.parts[..parts.len()], &parts);
        let name = &self.rules.reference.hir()[promise.function].name;
        self.require(promise.lemma, &format!("{place} `{name}`"), formula, &own)
    }

    /// Checks each conjunct of a condition, whose variables `own` binds.
    fn require(
        &self,
        lemma: usize,
        place: &str,
        formula: &Term,
        own: &Bindings,
    ) -> Result<(), Halt> {
        if !self.rules.tried.contains(&lemma) || formula.is(true) {
            return Ok(());
        }
        let bindings = self.current().and(&own.variables, &own.values);
        let conjuncts = formula.conjuncts();
        for (at, conjunct) in conjuncts.iter().enumerate() {
            if let Some(inner) =
                false_instance(&self.universe, &bindings, conjunct, &mut { CONDITION_FUEL })
            {
                let all = own.variables.iter().zip(&own.values);
                let used = all.filter(|(variable, _)| conjunct.mentions(variable));
                let used =
                    used.map(|(variable, value)| (variable.hint().to_owned(), value.clone()));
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

    /// Runs the hooks for a call or a message.
    fn fire(&mut self, cause: Cause, args: &[Value]) -> Result<(), Halt> {
        let rules = self.rules;
        let is_caused = |(_, it): &(usize, &Effect)| it.cause == cause && all_fit(&it.args, args);
        for (at, effect) in rules.effects.iter().enumerate().filter(is_caused) {
            let own = Bindings::default().and(&effect.args, args);
            let is_first = self.fired.insert((at, args.to_vec()));
            for hint in effect.hints.iter().filter(|_| is_first) {
                self.require(effect.lemma, "in its hint", hint, &own)?;
            }
            for (ghost, version) in self.updated(effect, &own)? {
                // The theory runs a hook once for equal terms, but twice for other terms with
                // equal values. The run cannot tell these apart.
                if is_first {
                    self.world.history[ghost] = self.universe.add(version);
                } else if version.entries
                    != self.universe.version(&self.world.history[ghost]).entries
                {
                    return Err(Halt::Unknown);
                }
            }
        }
        Ok(())
    }

    /// The new versions after a hook. All its updates read the history as it is before them.
    fn updated(&self, effect: &Effect, own: &Bindings) -> Result<BTreeMap<usize, Version>, Halt> {
        let bindings = self.current().and(&own.variables, &own.values);
        let mut versions = BTreeMap::new();
        for update in &effect.updates {
            let old = || self.universe.version(&self.world.history[update.ghost]).clone();
            self.apply(update, &bindings, versions.entry(update.ghost).or_insert_with(old))?;
        }
        Ok(versions)
    }

    fn apply(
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
        bindings.around(&mut search, |model| {
            model.solve(&variables, &clause.guard, true, &mut |model| {
                tuples.push(model.value(&clause.element));
                false
            })
        });
        if search.is_arbitrary || search.is_incomplete && (value.is_some() || variables.is_empty())
        {
            return Err(Halt::Unknown);
        }
        let written = value.as_ref().map_or(Some(Value::Bool(true)), |value| {
            let mut model = model();
            let written = bindings.around(&mut model, |model| model.value(value));
            let has_order = model.has_chosen() && value.sort().any(&|it| it.element().is_some());
            (!model.is_doubtful() && !has_order).then_some(written)
        });
        if !search.is_incomplete {
            version.entries.extend(tuples.into_iter().map(|tuple| (tuple, written.clone())));
            return Ok(());
        }
        // The relation gets infinitely many tuples. Those that were found serve as guesses.
        let keys = self.rules.ghosts[*ghost].key_variables();
        let matching = clause.clone().matching(&clause.element, &Term::sequence(keys.clone()));
        let formula = Term::exists(&matching.variables(), &matching.guard);
        let mut model = model();
        let mut shared = Vec::new();
        bindings.around(&mut model, |model| {
            tuples.retain(|tuple| {
                model.is_incomplete = false;
                model.with(&keys, elements(tuple), |model| model.holds(&formula))
                    && !model.is_incomplete
            });
            let fixed = |key: &Term| (!key.mentions_any(&variables)).then(|| model.value(key));
            shared = clause.element.args().iter().map(fixed).collect();
        });
        version.entries.extend(tuples.into_iter().map(|tuple| (tuple, written.clone())));
        version.regions.push(Rc::new(Region { shared, keys, formula, bindings: bindings.clone() }));
        Ok(())
    }
}

/// Whether the arguments of a call have the sorts of some variables. A lemma about a generic
/// function is about one choice of types.
fn all_fit(variables: &[Term], args: &[Value]) -> bool {
    variables.iter().zip(args).all(|(variable, arg)| fits(variable.sort(), arg))
}

/// Adds the values for the variables of a result: its data, and a set for each bag of messages.
fn add_parts(sort: &Sort, value: &Value, parts: &mut Vec<Value>) {
    if sort.is_data() {
        parts.push(value.clone());
    } else if let Some(fields) = sort.fields() {
        for (at, (_, field)) in fields.iter().enumerate() {
            add_parts(field, &select(sort, value, 0, at), parts);
        }
    } else {
        let places = (0..elements(value).len() as i64).map(|at| (Value::Int(at), Value::Unit));
        parts.push(Value::Map(places.collect()));
    }
}
