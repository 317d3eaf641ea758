//! Features: coarse descriptions of a step, by which a corpus recognises that a run is unusual.
//!
//! Terms, ballots and indices grow without end, so each run has new values. But protocols only
//! compare them. So a feature has the *rank* of such a number among those of the other nodes, for
//! example "two terms behind". Features name no node, so symmetric steps have the same ones.
//!
//! Ranks do not show how much work a system has done. So the features of a patient run also have
//! the number of its requests so far. They are coarser otherwise, so that they stay few.

use std::cmp::Ordering;

use evc_interp::Branches;
use evc_runtime::Value;
use foldhash::fast::FixedState;
use indexmap::IndexMap;

use super::policy::{HeaderId, Mode, mix};

/// The hash of a feature.
pub(super) type Feature = u64;

/// The hash of the path from a state to one of its numbers.
type Path = u64;

/// The depth below which the parts of a state are ignored, because a recursive value has ever new
/// paths.
const DEPTH_MAX: u32 = 8;

/// The greatest number of fields of a step. Its features are pairs of them.
const FIELDS_MAX: usize = 128;

/// The number of features after which a run has no further ones, to limit its memory.
const FEATURES_MAX: usize = 1 << 18;

/// The greatest number of requests that the features of a patient run tell apart.
const REQUESTS_MAX: u32 = 8;

/// The steps of a run of which a configuration usually allows only a few.
#[derive(Clone, Copy, Default)]
pub(super) struct Spent {
    /// The number of messages from outside.
    pub(super) requests: u32,
    /// The number of timers and actions.
    pub(super) timers: u32,
}

/// The prefix of a run that ends with the step of a feature. Of two prefixes, the lesser is better.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Prefix {
    /// Its length, because a short prefix is replayed sooner, and leaves more failures for later.
    /// In a patient run, it grows with the timers instead: each may use up a term or a ballot.
    pub(super) cost: u32,
    /// The number of its operations.
    pub(super) length: u32,
}

/// A number in the state of a node, after a step.
struct Field {
    path: Path,
    /// Its distances to the greatest and the least number of all nodes, each up to 2, and whether
    /// several nodes have the greatest.
    rank: u64,
    /// Its order to the number before the step.
    change: Ordering,
}

/// The extractor of the features of one run.
pub(super) struct Extractor {
    /// The branches of the handlers, and of the classes that claims observe.
    branches: Option<Branches>,
    nodes: usize,
    mode: Mode,
    /// The latest number at each path, for each node.
    numbers: IndexMap<Path, Vec<Option<i64>>, FixedState>,
    /// The numbers of the node that has taken the last step.
    fields: Vec<Field>,
    /// The features so far, each with its prefix.
    pub(super) features: Vec<(Feature, Prefix)>,
}

impl Extractor {
    pub(super) fn new(branches: Option<Branches>, nodes: usize, mode: Mode) -> Self {
        let numbers = IndexMap::default();
        Self { branches, nodes, mode, numbers, fields: Vec::new(), features: Vec::new() }
    }

    /// The hash of the branches that have run since the last call.
    pub(super) fn take_branches(&self) -> u64 {
        self.branches.as_ref().map_or(0, Branches::take)
    }

    /// Reads the variables of a node.
    pub(super) fn read(&mut self, node: usize, variables: &[Value]) {
        self.fields.clear();
        self.read_parts(node, variables, 0, 0);
    }

    /// Adds the features of a step at the node that was read last, after `length` operations.
    pub(super) fn extract(&mut self, header: HeaderId, length: u32, spent: Spent) {
        if self.features.len() >= FEATURES_MAX {
            return;
        }
        match self.mode {
            Mode::Usual | Mode::Calm => self.extract_ranks(header, Prefix { cost: length, length }),
            Mode::Patient => {
                let prefix = Prefix { cost: (spent.timers + 1).saturating_pow(2), length };
                self.extract_ties(header, spent.requests.min(REQUESTS_MAX), prefix);
            }
        }
    }

    /// Adds the set of branches of a step, and each change of a number together with the requests
    /// so far and with the ties among the nodes, such as "two are behind, and three are ahead".
    fn extract_ties(&mut self, header: HeaderId, requests: u32, prefix: Prefix) {
        self.features.push((self.take_branches(), prefix));
        for field in self.fields.iter().filter(|field| field.change.is_ne()) {
            let mut numbers: Vec<i64> =
                self.numbers[&field.path].iter().flatten().copied().collect();
            numbers.sort_unstable();
            let change = mix(mix(header.into(), requests.into()), field.path ^ field.change as u64);
            let ties = numbers.chunk_by(i64::eq).map(|tie| tie.len() as u64);
            self.features.push((ties.fold(change, mix), prefix));
        }
    }

    /// Adds the set of branches of a step, and each rank together with that set, with each change
    /// of a number, and with all these changes.
    fn extract_ranks(&mut self, header: HeaderId, prefix: Prefix) {
        let branches = self.take_branches();
        self.features.push((branches, prefix));
        let changed = self.fields.iter().filter(|field| field.change.is_ne());
        let changes = changed.map(|field| mix(header.into(), field.path ^ field.change as u64));
        let together = changes.clone().reduce(mix).map(|hash| !hash);
        for change in [branches].into_iter().chain(changes).chain(together) {
            let feature = |field: &Field| (mix(change, field.path ^ field.rank), prefix);
            self.features.extend(self.fields.iter().map(feature));
        }
    }

    fn read_parts(&mut self, node: usize, parts: &[Value], path: Path, depth: u32) {
        for (place, part) in (1..).zip(parts) {
            self.read_value(node, part, mix(path, place), depth + 1);
        }
    }

    /// Reads the integers, Booleans and constructors in a value, and the sizes of its collections.
    /// A list, or a map with integer keys, is usually a log, so its last entry counts, too.
    fn read_value(&mut self, node: usize, value: &Value, path: Path, depth: u32) {
        let is_full = depth > DEPTH_MAX || self.fields.len() >= FIELDS_MAX;
        let mut read_variant = |tag: u64, inner: &Value| {
            self.read_number(node, 0, mix(path, tag));
            self.read_number(node, tag.cast_signed(), path);
            self.read_value(node, inner, mix(!path, tag), depth + 1);
        };
        match value {
            _ if is_full => {}
            Value::Inl(inner) => read_variant(1, inner),
            Value::Inr(inner) => read_variant(2, inner),
            Value::Data(name, inner) => {
                read_variant(name.as_str().bytes().map(u64::from).fold(0, mix), inner);
            }
            Value::Int(number) => self.read_number(node, *number, path),
            Value::Bool(truth) => self.read_number(node, i64::from(*truth), path),
            Value::Tuple(parts) => self.read_parts(node, parts, path, depth),
            Value::Record(record) => self.read_parts(node, record.values(), path, depth),
            Value::Bag(all) => self.read_number(node, all.len() as i64, path),
            Value::List(all) => {
                self.read_number(node, all.len() as i64, path);
                if let Some(entry) = all.iter().next_back() {
                    self.read_value(node, entry, mix(path, 2), depth + 1);
                }
            }
            Value::Map(map) => {
                self.read_number(node, map.len() as i64, path);
                if let Some((Value::Int(key), entry)) = map.iter().last() {
                    self.read_number(node, *key, mix(path, 1));
                    self.read_value(node, entry, mix(path, 2), depth + 1);
                }
            }
            Value::Unit
            | Value::Tok(_)
            | Value::Loc(_)
            | Value::Str(_)
            | Value::Real(_)
            | Value::Msg(_)
            | Value::Function(_)
            | Value::Signed(_)
            | Value::Digest(_) => {}
        }
    }

    fn read_number(&mut self, node: usize, number: i64, path: Path) {
        let all = self.numbers.entry(path).or_insert_with(|| vec![None; self.nodes]);
        let change = Some(number).cmp(&all[node].replace(number));
        let others = || all.iter().flatten().copied();
        let greatest = others().fold(number, i64::max);
        let lag = greatest.abs_diff(number).min(2);
        let lead = others().fold(number, i64::min).abs_diff(number).min(2);
        let is_shared = others().filter(|other| *other == greatest).count() > 1;
        self.fields.push(Field { path, rank: 9 * u64::from(is_shared) + 3 * lag + lead, change });
    }
}
