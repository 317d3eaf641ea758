//! Infinite runs under weak and strong fairness. Each node runs a random table of actions, and the
//! oracle tries every set of states in which a run could stay for ever. It reads only the table.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::Fairness;
use evc_random::Protocol;
use evc_runtime::Value;
use evc_runtime::rng::Rng;
use evc_search::Choice;
use evc_verify::{End, Found, Status};

use super::case::{Case, Compared};
use super::laws::Relation;
use super::relations::compare;
use super::verification::Verification;

/// The names of the nodes.
const NODES: [&str; 2] = ["a", "b"];

/// The number of actions, and of the values of each.
const ACTIONS: usize = 3;
const VALUES: usize = 2;

/// The state of a node that violates the convergence.
const WRONG: usize = 1;

/// The number in the state of each node.
type State = Vec<usize>;

/// An action with a value at a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Act {
    node: usize,
    action: usize,
    value: usize,
}

/// A random system.
#[derive(Clone)]
struct Table {
    nodes: usize,
    /// For each state of a node, each action and each value, the next state, if it is enabled.
    next: Vec<[[Option<usize>; VALUES]; ACTIONS]>,
    fairness: [Option<Fairness>; ACTIONS],
    /// Whether one node may stop for good.
    may_stop: bool,
}

/// The claims of each specification.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wish {
    /// Some node reaches the last state.
    Goal,
    /// From some time on, no node that goes on is in the state [`WRONG`].
    Calm,
}

impl Table {
    fn draw(rng: &mut Rng) -> Self {
        let nodes = 1 + rng.below(2) as usize;
        let states = if nodes == 1 { 4 + rng.below(2) } else { 3 };
        let kinds = [None, Some(Fairness::Weak), Some(Fairness::Strong), Some(Fairness::Strong)];
        let fairness = [(); ACTIONS].map(|()| kinds[rng.below(4) as usize]);
        let may_stop = nodes > 1 && rng.below(3) == 0;
        let mut step = |state: u64| {
            // The goal has no steps, so it is a way out of the cycles.
            let is_enabled = state + 1 < states && rng.below(5) < 2;
            is_enabled.then(|| rng.below(states) as usize)
        };
        let row = |state| [(); ACTIONS].map(|()| [(); VALUES].map(|()| step(state)));
        Self { nodes, next: (0..states).map(row).collect(), fairness, may_stop }
    }

    fn goal(&self) -> usize {
        self.next.len() - 1
    }

    fn protocol(&self) -> Protocol {
        let mut declarations = String::new();
        let mut handlers = String::new();
        let mut enables = String::new();
        for (action, fairness) in self.fairness.iter().enumerate() {
            let words = match fairness {
                None => "",
                Some(Fairness::Weak) => "fair ",
                Some(Fairness::Strong) => "strongly fair ",
            };
            let mut changes = String::new();
            let mut conditions = String::new();
            for (state, row) in self.next.iter().enumerate() {
                for (value, next) in row[action].iter().enumerate() {
                    let Some(next) = next else { continue };
                    changes.push_str(&format!("if s = {state} & v = {value} then {next} else "));
                    conditions.push_str(&format!("s = {state} & v = {value} or "));
                }
            }
            declarations.push_str(&format!("{words}action act{action} : Int\n"));
            handlers.push_str(&format!("  on act{action} slf v s = {changes}s\n"));
            enables.push_str(&format!(
                "enable act{action} from (\\slf. \\s. {{v | v in [0; 1], {conditions}s < 0}}) o \
                 P'memory ;;\n"
            ));
        }
        let specification = format!(
            "specification f\nparameter nodes : Loc Bag\n{declarations}\
             process P = \\slf. 0\n{handlers};;\n{enables}\
             convergence calm on s in P'state == s <> {WRONG} ;;\n\
             let goal = exists e : Event. P'state observes {} @ e ;;\n\
             guarantee goal\nmain P @ nodes\n",
            self.goal()
        );
        let names = &NODES[..self.nodes];
        let place = |(at, name)| format!("{name} = \"127.0.0.1:{}\"\n", 7001 + at);
        let configuration = format!(
            "boot = false\n[locations]\n{}[parameters]\nnodes = \"{{{}}}\"\n",
            names.iter().enumerate().map(place).collect::<String>(),
            names.join("; ")
        );
        let options = ["--stops", if self.may_stop { "1" } else { "0" }].map(str::to_owned).into();
        Protocol {
            specification,
            refined: None,
            configuration,
            options,
            truths: None,
            proofs: Vec::new(),
        }
    }

    /// The steps from a state, each with the next state. A stopped node takes none.
    fn steps(&self, state: &State, stopped: Option<usize>) -> Vec<(Act, State)> {
        let mut steps = Vec::new();
        for node in (0..self.nodes).filter(|node| Some(*node) != stopped) {
            for (action, values) in self.next[state[node]].iter().enumerate() {
                for (value, next) in values.iter().enumerate() {
                    let Some(next) = next else { continue };
                    let mut after = state.clone();
                    after[node] = *next;
                    steps.push((Act { node, action, value }, after));
                }
            }
        }
        steps
    }

    /// The states that can be reached from one, which is included, through allowed ones.
    fn reached(
        &self,
        start: &State,
        stopped: Option<usize>,
        is_allowed: impl Fn(&State) -> bool,
    ) -> BTreeSet<State> {
        let mut found = BTreeSet::from([start.clone()]);
        let mut left = vec![start.clone()];
        while let Some(state) = left.pop() {
            let next = self.steps(&state, stopped).into_iter().map(|(_, next)| next);
            left.extend(next.filter(|next| is_allowed(next) && found.insert(next.clone())));
        }
        found
    }

    /// Whether a run is fair that visits these states, and takes these actions, again and again.
    /// A run that ends has one such state, and no such action.
    fn is_fair(&self, states: &BTreeSet<State>, taken: &[Act], stopped: Option<usize>) -> bool {
        let enabled = |state| self.steps(state, stopped).into_iter().map(|(act, _)| act);
        let stays = |act| states.iter().all(|state| enabled(state).any(|own| own == act));
        let mut starved = states.iter().flat_map(enabled).filter(|act| !taken.contains(act));
        starved.all(|act| match self.fairness[act.action] {
            None => true,
            Some(Fairness::Weak) => !stays(act),
            Some(Fairness::Strong) => false,
        })
    }

    /// Whether a run may pass a state, and still violate a wish.
    fn may_pass(&self, wish: Wish, state: &State) -> bool {
        wish == Wish::Calm || !state.contains(&self.goal())
    }

    /// Whether a run that stays in these states violates a wish.
    fn violates(wish: Wish, states: &BTreeSet<State>, stopped: Option<usize>) -> bool {
        let mut nodes = states.iter().flat_map(|state| state.iter().enumerate());
        wish == Wish::Goal || nodes.any(|(node, own)| Some(node) != stopped && *own == WRONG)
    }

    /// Whether some fair run violates a wish.
    fn is_violated(&self, wish: Wish) -> bool {
        let all = self.reached(&vec![0; self.nodes], None, |state| self.may_pass(wish, state));
        let ahead = |state| (state, self.reached(state, None, |own| all.contains(own)));
        let ahead: BTreeMap<&State, BTreeSet<State>> = all.iter().map(ahead).collect();
        // Only states that lead to each other can all be visited again and again.
        let fellows = |state: &State| -> Vec<&State> {
            ahead[state].iter().filter(|other| ahead[other].contains(state)).collect()
        };
        let mut sets = Vec::new();
        for fellows in all.iter().map(fellows).collect::<BTreeSet<_>>() {
            for bits in 1..1_u32 << fellows.len() {
                let members = fellows.iter().enumerate().filter(|(at, _)| bits >> at & 1 == 1);
                sets.push(members.map(|(_, state)| State::clone(state)).collect());
            }
        }
        let is_home = |states: &BTreeSet<State>, stopped| {
            let steps = states.iter().flat_map(|state| self.steps(state, stopped));
            let inside = steps.filter(|(_, next)| states.contains(next));
            let taken: Vec<Act> = inside.map(|(act, _)| act).collect();
            let reaches_all =
                |state| self.reached(state, stopped, |own| states.contains(own)) == *states;
            Self::violates(wish, states, stopped)
                && self.is_fair(states, &taken, stopped)
                && states.iter().all(reaches_all)
        };
        let stoppable = if self.may_stop { self.nodes } else { 0 };
        let mut stops = (0..stoppable).map(Some).chain([None]);
        stops.any(|stopped| sets.iter().any(|states| is_home(states, stopped)))
    }

    /// Whether a counterexample is a fair run that violates a wish.
    fn confirms(&self, wish: Wish, found: &Found) -> bool {
        let number = |name: &str| NODES.iter().position(|own| *own == name).expect("it is a node");
        let stopped = found.stopped.first().map(|loc| number(loc.name()));
        let mut states = vec![vec![0; self.nodes]];
        let mut acts = Vec::new();
        for choice in &found.choices {
            let Choice::Act(loc, message) = choice else { return false };
            let Value::Int(value) = message.body else { return false };
            let action = message.index.expect("it is declared") as usize;
            let act = Act { node: number(loc.name()), action, value: value as usize };
            let mut steps = self.steps(&states[acts.len()], None).into_iter();
            let Some((_, next)) = steps.find(|(own, _)| *own == act) else { return false };
            states.push(next);
            acts.push(act);
        }
        let repeated = if let End::Repeated { steps, .. } = found.end { steps } else { 0 };
        let first = acts.len() - repeated;
        let home = states[first..].iter().cloned().collect();
        states[first] == states[acts.len()]
            && states.iter().all(|state| self.may_pass(wish, state))
            && acts[first..].iter().all(|act| Some(act.node) != stopped)
            && Self::violates(wish, &home, stopped)
            && self.is_fair(&home, &acts[first..], stopped)
    }
}

/// The protocol of a random table.
pub fn protocol(rng: &mut Rng) -> Protocol {
    Table::draw(rng).protocol()
}

/// Compares the verdicts on the protocol of a table with those that it gets beside a deadline and a
/// timer that change nothing. The timer of one node makes the deadline of the other due.
pub fn beside_deadlines(case: &Case) -> Compared<Vec<String>> {
    let unrelated = "action beat : Unit\naction check : Unit\n\
                     enable beat within 100 from (\\slf. \\s. {()}) o P'memory ;;\n\
                     enable check after 1000 from (\\slf. \\s. {()}) o P'memory ;;\nmain ";
    let text = case.input.protocol.specification.replace("main ", unrelated);
    let second = case.variant(case.input.with_text(text), "deadlines");
    Ok(compare(case, &second, Relation::Same)?.into_iter().map(str::to_owned).collect())
}

/// The word for a claim that holds, and would not if all fairness were weak.
pub const NEEDS_STRONG: &str = "held by strong fairness";

/// The word for a counterexample with a cycle, in a table with a strongly fair action.
pub const STRONG_CYCLE: &str = "violated by a strongly fair cycle";

/// Compares the verdicts on the protocol of a table with those of the oracle, and returns them.
pub fn verdicts(case: &Case) -> Compared<Vec<String>> {
    let table = Table::draw(&mut Rng::new(case.seed));
    let fairness = table.fairness.map(|own| own.and(Some(Fairness::Weak)));
    let weak = Table { fairness, ..table.clone() };
    let verification = Verification::new(case, &[])?;
    let mut words = Vec::new();
    for (name, wish) in [("goal", Wish::Goal), ("calm", Wish::Calm)] {
        let claim = verification.reference.claim(name).expect("it is declared");
        let findings = verification.search(&[claim])?;
        let word = match (&findings.claims[0].status, &findings.found) {
            (Status::Held(_), _) if table.is_violated(wish) => {
                return Err(format!("{name} has held, but a fair run violates it"));
            }
            (Status::Held(_), _) if weak.is_violated(wish) => NEEDS_STRONG,
            (Status::Held(_), _) => "held",
            (Status::Violated, Some(found)) if table.confirms(wish, found) => {
                let is_cycle = matches!(found.end, End::Repeated { .. });
                if is_cycle && table.fairness != fairness { STRONG_CYCLE } else { "violated" }
            }
            (status, _) => return Err(format!("{name} is {status:?}, without a fair run for it")),
        };
        words.push(word.to_owned());
    }
    Ok(words)
}
