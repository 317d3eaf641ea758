//! Evaluates symbols in the states of the runs.
//!
//! Frames evaluate millions of atoms, so values are replaced by codes of two bytes.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_runtime::rng::Rng;
use evc_runtime::{Value, text};
use foldhash::fast::FixedState;
use indexmap::{IndexMap, IndexSet};

use crate::generator::{NODE_COUNT, node_location};
use crate::instance::Instance;
use crate::probes::Probes;
use crate::runs::{self, Effect, Runs};
use crate::sorts::{NODES, SortId, SortKind};
use crate::symbols::{ARITY_MAX, Access, Meaning, Symbol, Vocabulary};

/// A compact encoding of a value within one run. Codes of an ordered sort are ordered like their
/// integers. The code of a node is its index, and the code of a truth value is 0 or 1.
pub(crate) type Code = u16;

/// The arguments of a symbol, followed by zeros.
pub(crate) type Tuple = [Code; ARITY_MAX];

/// The code of the integer 0.
const ZERO: i64 = 1 << 14;

/// The code for an undefined result. Very large integers, and values that appear after all codes
/// are used up, share it. At worst, that makes a guess false.
const UNDEFINED: Code = Code::MAX;

/// The integers that are tried as keys even if no message contains them.
const USUAL_KEYS: std::ops::Range<i64> = 0..3;

/// The number of steps between two samples of a run. Neighbouring states hardly differ, so more
/// runs are worth more than more states of one run.
const SPACING: usize = 3;

/// The index of a probe, and its arguments.
type Call = (usize, Vec<Value>);

/// The states of all runs.
pub(crate) struct Samples {
    probes: Probes,
    instances: Vec<Instance>,
    /// The results of probes in each instance.
    results: Vec<BTreeMap<Call, Option<Value>>>,
    runs: Vec<Run>,
    /// All samples, in a random order, so that each prefix covers all runs and depths.
    pub(crate) all: Vec<Arc<Sample>>,
}

/// The data that the samples of one run share.
struct Run {
    instance: usize,
    /// The values that are not ordered, by their codes.
    values: IndexSet<Value, FixedState>,
    /// The values of state classes.
    states: IndexSet<Value, FixedState>,
    /// For each sort, the codes that a variable without a guard ranges over.
    domains: Vec<Vec<Code>>,
    /// A cache of the results of symbols, keyed by the symbol, the state that it reads, and its
    /// arguments.
    results: IndexMap<(u16, u16, Tuple), Code, FixedState>,
}

/// A state of the system.
#[derive(Clone)]
pub(crate) struct Sample {
    /// The index of the run that the sample comes from.
    pub(crate) run: usize,
    /// For each state class and node, the index of its value in the run. A class that runs on only
    /// one node has the same index for all nodes.
    states: Vec<[u16; NODE_COUNT]>,
    /// For each symbol that is a guard, the argument tuples for which it holds.
    pub(crate) tuples: Vec<Vec<Tuple>>,
}

impl Samples {
    pub(crate) fn new(vocabulary: &Vocabulary, probes: Probes, runs: Runs) -> Self {
        let results = runs.instances.iter().map(|_| BTreeMap::new()).collect();
        let mut samples =
            Self { probes, instances: runs.instances, results, runs: Vec::new(), all: Vec::new() };
        for run in &runs.all {
            samples.add_run(vocabulary, run);
        }
        let rng = &mut Rng::new(0);
        for last in (1..samples.all.len()).rev() {
            samples.all.swap(last, rng.below(last as u64 + 1) as usize);
        }
        samples
    }

    fn add_run(&mut self, vocabulary: &Vocabulary, run: &runs::Run) {
        self.runs.push(Run {
            instance: run.instance,
            values: (0..NODE_COUNT).map(|index| Value::Loc(node_location(index))).collect(),
            states: IndexSet::default(),
            domains: Vec::new(),
            results: IndexMap::default(),
        });
        let mut sample = Sample {
            run: self.runs.len() - 1,
            states: vec![[0; NODE_COUNT]; vocabulary.states.len()],
            tuples: vec![Vec::new(); vocabulary.symbols.len()],
        };
        let mut samples = Vec::new();
        for (step, effects) in run.steps.iter().enumerate() {
            for effect in effects {
                self.apply_effect(vocabulary, effect, &mut sample);
            }
            if (step + sample.run).is_multiple_of(SPACING) {
                samples.push(sample.clone());
            }
        }
        // The guards about states take their keys from the values of the whole run.
        self.runs[sample.run].domains = self.sort_domains(vocabulary, &sample);
        let mut listed = BTreeMap::new();
        for mut sample in samples {
            for (index, symbol) in vocabulary.symbols.iter().enumerate() {
                if symbol.is_any() {
                    let domain = &self.runs[sample.run].domains[symbol.parameters[0].sort];
                    sample.tuples[index] =
                        domain.iter().map(|code| padded_tuple(&[*code])).collect();
                } else if let Some(class) = symbol.state_class()
                    && symbol.is_guard()
                {
                    let tuples = listed.entry((index, sample.states[class]));
                    let tuples = tuples
                        .or_insert_with(|| self.list_guard_tuples(vocabulary, symbol, &sample));
                    sample.tuples[index].clone_from(tuples);
                }
            }
            self.all.push(Arc::new(sample));
        }
    }

    fn apply_effect(&mut self, vocabulary: &Vocabulary, effect: &Effect, sample: &mut Sample) {
        let run = &mut self.runs[sample.run];
        if let Effect::State { class, node, value } = effect {
            let index = run.states.insert_full(value.clone()).0 as u16;
            if vocabulary.states[*class].only_node.is_some() {
                sample.states[*class].fill(index);
            }
            sample.states[*class][*node] = index;
            return;
        }
        for (symbol, tuples) in vocabulary.symbols.iter().zip(&mut sample.tuples) {
            let (location, value, pattern) = match (effect, &symbol.meaning) {
                (Effect::Sent { message, to, body }, Meaning::Sent(own, pattern))
                    if own.0 as usize == *message =>
                {
                    (to, body, pattern)
                }
                (Effect::Observed { class, at, value }, Meaning::Observed(own, pattern))
                    if own == class =>
                {
                    (at, value, pattern)
                }
                _ => continue,
            };
            for mut values in pattern.all_matches(value) {
                values.insert(0, Value::Loc(*location));
                tuples.push(run.encode_arguments(vocabulary, symbol, &values));
            }
        }
    }

    /// Returns the codes to try for each sort: the codes in the `last` sample of a run, and a few
    /// small integers.
    fn sort_domains(&mut self, vocabulary: &Vocabulary, last: &Sample) -> Vec<Vec<Code>> {
        let run = &mut self.runs[last.run];
        let mut domains = vec![Vec::new(); vocabulary.sorts.len()];
        for (id, sort) in vocabulary.sorts.iter().enumerate() {
            if sort.ty == "Int" {
                domains[id]
                    .extend(USUAL_KEYS.map(|key| run.encode(vocabulary, id, &Value::Int(key))));
            }
        }
        for (symbol, tuples) in vocabulary.symbols.iter().zip(&last.tuples) {
            for (position, parameter) in symbol.parameters.iter().enumerate() {
                domains[parameter.sort].extend(tuples.iter().map(|tuple| tuple[position]));
            }
        }
        domains[NODES] = (0..NODE_COUNT as Code).collect();
        for domain in &mut domains {
            domain.sort_unstable();
            domain.dedup();
        }
        domains
    }

    /// Lists the argument tuples for which `symbol`, a guard about a state, holds in `sample`.
    fn list_guard_tuples(
        &mut self,
        vocabulary: &Vocabulary,
        symbol: &Symbol,
        sample: &Sample,
    ) -> Vec<Tuple> {
        let Meaning::Matches { value, inputs, pattern } = &symbol.meaning else {
            panic!("only a pattern makes a guard about a state");
        };
        let run = &self.runs[sample.run];
        let mut all_inputs = vec![Vec::new()];
        for parameter in &symbol.parameters[..*inputs] {
            let values = run.domains[parameter.sort].iter();
            let values = values.filter_map(|code| run.decode(vocabulary, parameter.sort, *code));
            let longer = |value: Value| -> Vec<_> {
                all_inputs.iter().map(|start| [start, &[value.clone()][..]].concat()).collect()
            };
            all_inputs = values.flat_map(longer).collect();
        }
        let mut tuples = Vec::new();
        for inputs in all_inputs {
            let Some(value) = self.evaluate_access(vocabulary, value, sample, &inputs) else {
                continue;
            };
            for outputs in pattern.all_matches(&value) {
                let arguments = [&inputs[..], &outputs].concat();
                tuples.push(self.runs[sample.run].encode_arguments(vocabulary, symbol, &arguments));
            }
        }
        tuples
    }

    /// Evaluates the symbol `index` for `arguments` in `sample`, and returns the code of the
    /// result. Results are cached.
    pub(crate) fn evaluate_symbol(
        &mut self,
        vocabulary: &Vocabulary,
        index: usize,
        sample: &Sample,
        arguments: Tuple,
    ) -> Code {
        let symbol = &vocabulary.symbols[index];
        if let Meaning::Exists(inner) = symbol.meaning {
            let mut tuple = [0; ARITY_MAX];
            tuple[1..].copy_from_slice(&arguments[..ARITY_MAX - 1]);
            if vocabulary.symbols[inner].is_guard() {
                return sample.tuples[inner].iter().any(|own| own[1..] == tuple[1..]).into();
            }
            let holds_at = |node: Code| {
                tuple[0] = node;
                self.evaluate_symbol(vocabulary, inner, sample, tuple) == 1
            };
            return (0..NODE_COUNT as Code).any(holds_at).into();
        }
        if symbol.is_guard() {
            return sample.tuples[index].contains(&arguments).into();
        }
        let node = usize::from(arguments[0]) % NODE_COUNT;
        let key =
            (index as u16, symbol.state_class().map_or(0, |it| sample.states[it][node]), arguments);
        if let Some(code) = self.runs[sample.run].results.get(&key) {
            return *code;
        }
        let undefined = if symbol.result.is_some() { UNDEFINED } else { 0 };
        let code =
            self.evaluate_uncached(vocabulary, symbol, sample, arguments).unwrap_or(undefined);
        self.runs[sample.run].results.insert(key, code);
        code
    }

    /// Evaluates `symbol` for `arguments` in `sample`, without the cache. Returns `None` if the
    /// result is undefined.
    fn evaluate_uncached(
        &mut self,
        vocabulary: &Vocabulary,
        symbol: &Symbol,
        sample: &Sample,
        arguments: Tuple,
    ) -> Option<Code> {
        let run = &self.runs[sample.run];
        let codes = symbol.parameters.iter().zip(arguments);
        let arguments = codes.map(|(parameter, code)| run.decode(vocabulary, parameter.sort, code));
        let arguments: Vec<Value> = arguments.collect::<Option<_>>()?;
        match &symbol.meaning {
            Meaning::Matches { value, inputs, pattern } => {
                let ways = pattern
                    .all_matches(&self.evaluate_access(vocabulary, value, sample, &arguments)?);
                Some(ways.iter().any(|way| way[..] == arguments[*inputs..]).into())
            }
            Meaning::Value(value) => {
                let value = self.evaluate_access(vocabulary, value, sample, &arguments)?;
                Some(match symbol.result {
                    Some(sort) => self.runs[sample.run].encode(vocabulary, sort, &value),
                    None => (value == Value::Bool(true)).into(),
                })
            }
            _ => panic!("the samples list the other symbols"),
        }
    }

    /// Evaluates the expression `access` in `sample`. Returns `None` if it fails at run time.
    fn evaluate_access(
        &mut self,
        vocabulary: &Vocabulary,
        access: &Access,
        sample: &Sample,
        arguments: &[Value],
    ) -> Option<Value> {
        let run = &self.runs[sample.run];
        let instance = run.instance;
        match access {
            Access::Argument(index) => Some(arguments[*index].clone()),
            Access::Integer(value) => Some(Value::Int(*value)),
            Access::Parameter(id) => Some(self.instances[instance].values[id.0 as usize].clone()),
            Access::State(class) => {
                let has_one_node = vocabulary.states[*class].only_node.is_some();
                let node = if has_one_node { 0 } else { run.values.get_index_of(&arguments[0])? };
                run.states.get_index(usize::from(*sample.states[*class].get(node)?)).cloned()
            }
            Access::Component(whole, position) => {
                let whole = self.evaluate_access(vocabulary, whole, sample, arguments)?;
                whole.components()?.get(*position).cloned()
            }
            Access::Call(function, argument) => {
                let function = self.evaluate_access(vocabulary, function, sample, arguments)?;
                let argument = self.evaluate_access(vocabulary, argument, sample, arguments)?;
                text::function(&function)?.call(argument).ok()
            }
            Access::Probe(probe, inner) => {
                let values =
                    inner.iter().map(|it| self.evaluate_access(vocabulary, it, sample, arguments));
                let key = (*probe, values.collect::<Option<_>>()?);
                let reference = &self.instances[instance].reference;
                let evaluate =
                    |(probe, values): &Call| self.probes.evaluate(reference, *probe, values);
                self.results[instance].entry(key).or_insert_with_key(evaluate).clone()
            }
        }
    }
}

impl Run {
    fn encode(&mut self, vocabulary: &Vocabulary, sort: SortId, value: &Value) -> Code {
        let code = match (vocabulary.sorts[sort].kind, value) {
            (SortKind::Ordered, Value::Int(number)) => number.saturating_add(ZERO).max(0) as usize,
            _ => self.values.insert_full(value.clone()).0,
        };
        Code::try_from(code).unwrap_or(UNDEFINED)
    }

    fn decode(&self, vocabulary: &Vocabulary, sort: SortId, code: Code) -> Option<Value> {
        match vocabulary.sorts[sort].kind {
            _ if code == UNDEFINED => None,
            SortKind::Ordered => Some(Value::Int(i64::from(code) - ZERO)),
            SortKind::Unordered | SortKind::Opaque => self.values.get_index(code.into()).cloned(),
        }
    }

    fn encode_arguments(
        &mut self,
        vocabulary: &Vocabulary,
        symbol: &Symbol,
        values: &[Value],
    ) -> Tuple {
        let mut tuple = [0; ARITY_MAX];
        for ((code, parameter), value) in tuple.iter_mut().zip(&symbol.parameters).zip(values) {
            *code = self.encode(vocabulary, parameter.sort, value);
        }
        tuple
    }
}

/// Pads `codes` with zeros to a full tuple.
fn padded_tuple(codes: &[Code]) -> Tuple {
    let mut tuple = [0; ARITY_MAX];
    tuple[..codes.len()].copy_from_slice(codes);
    tuple
}
