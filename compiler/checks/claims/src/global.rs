//! A global invariant as a deterministic automaton over the steps of a run.
//!
//! A state of the automaton has the current values of the nodes, as far as the invariant reads
//! them. A step that changes none of these is invisible, so a search can reorder it. An invariant
//! about two nodes does not depend on which node has which value. Its states then name no nodes,
//! so that a search can still swap these.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{Expr, ExprKind, Hir, LocalId, Pat, PatKind, Property, PropertyKind};
use evc_reference::judge::{Obstacle, Sample};
use evc_reference::{Claim, Reference, Verdict};
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Value};

use crate::decision::Samples;
use crate::normal::ARGUMENTS;
use crate::refused::Refused;
use crate::step::{Observed, Seen};

/// Why the values of the nodes do not decide an invariant.
const ABOUT_EVENTS: &str = "its body is about events, but a search knows only states: keep the \
                            values that the body needs in the observed class";

/// Why a step begins with values that no node has.
const UNOBSERVED: &str = "its class changes between two events, as it can in a takeover";

/// The values of a class at each node, in order.
type State = Vec<(Loc, Vec<Value>)>;

/// The parts of steps that can change the truth of a global invariant.
#[derive(Clone)]
pub struct Changes {
    /// The nodes of the invariant.
    nodes: BTreeSet<Loc>,
    /// The fields that the invariant does not read, each with its index and a value that stands for
    /// all others.
    unread: Vec<(usize, Value)>,
    /// Whether a node can lose its state. Its boot then changes its values from unknown ones.
    resets: bool,
    /// Whether all nodes count as one location.
    is_anonymous: bool,
}

impl Changes {
    /// Reduces a step to the values of its node afterwards, and those before if they are observed.
    /// Returns whether they may differ.
    pub fn reduce(&self, seen: &mut Seen, is_boot: bool) -> bool {
        let is_counted = self.nodes.contains(&seen.loc);
        seen.outputs.clear();
        seen.loc = self.name(seen.loc);
        seen.values.iter_mut().for_each(|values| self.normalise(values));
        let is_same = matches!(&seen.values[..], [after, before] if after == before);
        is_counted && (!is_same || self.resets && is_boot)
    }

    /// The location that stands for a node.
    fn name(&self, node: Loc) -> Loc {
        self.nodes.first().copied().filter(|_| self.is_anonymous).unwrap_or(node)
    }

    /// Replaces the unread fields of a node's values, and sorts the distinct values.
    fn normalise(&self, values: &mut Vec<Value>) {
        for value in values.iter_mut().filter(|_| !self.unread.is_empty()) {
            let Value::Record(record) = &*value else { panic!("only records have fields") };
            let mut fields = record.values().to_vec();
            self.unread.iter().for_each(|(index, filler)| fields[*index] = filler.clone());
            *value = record.fields().with(fields);
        }
        values.sort();
        values.dedup();
    }
}

/// The values that the nodes have together in runs, as states. The first state has the number 0.
pub struct GlobalInvariant {
    reference: Reference,
    claim: Claim,
    /// The messages whose values are tried if the claim is about all values of a type.
    messages: Vec<Msg>,
    /// The parts of steps that it follows.
    pub changes: Changes,
    states: Vec<State>,
    /// The number of each state; `None` if it violates the invariant.
    numbers: BTreeMap<State, Option<u32>>,
    /// Whether the invariant applies to some state.
    pub applies: bool,
    /// The types of which only the occurring values were tried, with their maximum number.
    pub samples: Samples,
}

impl GlobalInvariant {
    /// The class of a global invariant after each event and, if it is one state, before the event.
    ///
    /// # Errors
    /// If the arguments of the class have variables.
    pub fn observed(reference: &Reference, claim: Claim) -> Result<Vec<Observed>, Refused> {
        let hir = reference.hir();
        let property = property(hir, claim);
        if !property.variables.is_empty() {
            return Err(Refused::at(reference, property.class.span, ARGUMENTS));
        }
        let class = hir.state_of_memory(&property.class).unwrap_or_else(|| property.class.clone());
        let after = Observed::whole(reference.adopt(class));
        let before =
            is_one_state(hir, property).then(|| Observed { before: true, ..after.clone() });
        Ok([after].into_iter().chain(before).collect())
    }

    /// The automaton of a global invariant whose nodes have the values `first` before any event.
    /// `resets` says whether a node can lose its state.
    pub fn new(
        reference: &Reference,
        claim: Claim,
        mut first: Vec<(Loc, Vec<Value>)>,
        messages: Vec<Msg>,
        resets: bool,
    ) -> Self {
        let hir = reference.hir();
        let property = property(hir, claim);
        let is_pair = property.kind == PropertyKind::PairInvariant;
        let example = first.iter().flat_map(|(_, values)| values).next();
        let changes = Changes {
            nodes: first.iter().map(|(node, _)| *node).collect(),
            unread: example
                .filter(|_| is_pair)
                .map_or_else(Vec::new, |it| unread(hir, property, it)),
            resets,
            is_anonymous: is_pair && is_one_state(hir, property) && !resets,
        };
        for (node, values) in &mut first {
            *node = changes.name(*node);
            changes.normalise(values);
        }
        first.sort();
        Self {
            reference: reference.clone(),
            claim,
            messages,
            changes,
            states: vec![first.clone()],
            numbers: [(first, Some(0))].into(),
            applies: false,
            samples: Samples::new(),
        }
    }

    /// Whether the first state satisfies the invariant.
    ///
    /// # Errors
    /// If its values do not decide that.
    pub fn holds_initially(&mut self) -> Result<bool, Refused> {
        self.holds(&self.states[0].clone())
    }

    /// The state after a [reduced](Changes::reduce) step; `None` if it violates the invariant. A
    /// step without observations changes nothing.
    ///
    /// # Errors
    /// If the values of that state are unknown, or do not decide the invariant.
    pub fn after(&mut self, number: u32, seen: &Seen) -> Result<Option<u32>, Refused> {
        let mut state = self.states[number as usize].clone();
        let is_source = |(node, values): &&mut (Loc, Vec<Value>)| match self.changes.is_anonymous {
            true => Some(values) == seen.values.get(1),
            false => *node == seen.loc,
        };
        let Some(after) = seen.values.first() else { return Ok(Some(number)) };
        let source = state.iter_mut().find(is_source);
        let (_, values) = source.ok_or_else(|| Refused::new(UNOBSERVED))?;
        values.clone_from(after);
        state.sort();
        if let Some(known) = self.numbers.get(&state) {
            return Ok(*known);
        }
        let number = self.holds(&state)?.then_some(self.states.len() as u32);
        self.states.extend(number.map(|_| state.clone()));
        self.numbers.insert(state, number);
        Ok(number)
    }

    /// Lets the definition of the language judge a state.
    fn holds(&mut self, state: &State) -> Result<bool, Refused> {
        let nodes = self.changes.nodes.iter().copied();
        let values: State = nodes.zip(state.iter().map(|(_, values)| values.clone())).collect();
        match self.reference.judge_states(self.claim, &values, &self.messages) {
            Verdict::Held(samples) => {
                self.applies = true;
                for Sample { ty, values } in samples {
                    let known = self.samples.entry(ty).or_default();
                    *known = values.max(*known);
                }
                Ok(true)
            }
            Verdict::Vacuous(_) => Ok(true),
            Verdict::Violated(_) => Ok(false),
            Verdict::NotEvaluated(Obstacle::Unknown) => Err(Refused::new(ABOUT_EVENTS)),
            Verdict::NotEvaluated(obstacle) => Err(Refused::new(obstacle)),
        }
    }
}

fn property(hir: &Hir, claim: Claim) -> &Property {
    let Claim::Property(id) = claim else { panic!("an invariant is a property") };
    &hir[id]
}

/// Whether the class of a property is one `State` or `Memory`, rather than a composition.
fn is_one_state(hir: &Hir, property: &Property) -> bool {
    property.is_state || hir.state_of_memory(&property.class).is_some()
}

/// The fields of a value that an invariant about two nodes does not read, with their indices.
fn unread(hir: &Hir, property: &Property, value: &Value) -> Vec<(usize, Value)> {
    let Value::Record(record) = value else { return Vec::new() };
    let mut read = BTreeSet::new();
    for pat in [&property.first].into_iter().chain(&property.second) {
        let Some(fields) = read_fields(pat, &property.body) else { return Vec::new() };
        read.extend(fields.into_iter().map(|field| hir.position(pat.ty, field)));
    }
    let all = record.values().iter().cloned().enumerate();
    all.filter(|(index, _)| !read.contains(index)).collect()
}

fn is_variable(expr: &Expr, variable: LocalId) -> bool {
    matches!(expr.kind, ExprKind::Local(id, _) if id == variable)
}

/// The fields that a body reads of the record that a pattern matches; `None` if it uses the whole
/// record.
fn read_fields<'h>(pat: &'h Pat, body: &'h Expr) -> Option<Vec<&'h str>> {
    match &pat.kind {
        PatKind::Wild => Some(Vec::new()),
        PatKind::Record(fields) => Some(fields.iter().map(|(field, _)| field.as_str()).collect()),
        PatKind::Var(variable) => {
            let mut uses = 0;
            let mut fields = Vec::new();
            body.each(&mut |part| match &part.kind {
                ExprKind::Access(record, field) if is_variable(record, *variable) => {
                    fields.push(field.as_str());
                }
                _ => uses += usize::from(is_variable(part, *variable)),
            });
            (uses == fields.len()).then_some(fields)
        }
        _ => None,
    }
}
