//! Features: coarse descriptions of a step, by which a corpus recognises that a run is unusual.
//!
//! Terms, ballots and indices grow without bound, so each run has new values. But protocols only
//! compare them. A feature therefore records the *rank* of such a number relative to the other
//! nodes, for example "two terms behind". Features name no node, so symmetric steps have the same
//! features.
//!
//! Ranks do not show how much work a system has done. The features of a patient run therefore also
//! include the number of requests so far. In other respects they are coarser, to keep their number
//! small.

use std::cmp::Ordering;

use evc_interp::Branches;
use evc_runtime::Value;
use foldhash::fast::FixedState;
use indexmap::IndexMap;

use super::policy::{HeaderId, Mode, hash_pair};

/// The hash of a feature.
pub(super) type Feature = u64;

/// The hash of the path from a state to one of its numbers.
type Path = u64;

/// The depth below which the parts of a state are ignored, because a recursive value keeps
/// producing new paths.
const DEPTH_MAX: u32 = 8;

/// The maximum number of fields that are read for a step. The features of a step are pairs of
/// fields.
const FIELDS_MAX: usize = 128;

/// The maximum number of features that a run collects, to limit its memory.
const FEATURES_MAX: usize = 1 << 18;

/// The highest request count that the features of a patient run distinguish.
const REQUESTS_MAX: u32 = 8;

/// Counts the kinds of steps that a configuration usually allows only a few times in a run.
#[derive(Clone, Copy, Default)]
pub(super) struct Spent {
    /// The number of messages from outside.
    pub(super) requests: u32,
    /// The number of timers and actions.
    pub(super) timers: u32,
}

/// The prefix of a run that ends with the step that produced a feature. A prefix that compares as
/// smaller is better.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Prefix {
    /// Usually the length, because a short prefix is replayed faster and leaves more failures for
    /// later. In a patient run, the cost grows with the timers instead, because each may use up a
    /// term or a ballot.
    pub(super) cost: u32,
    /// The number of its operations.
    pub(super) length: u32,
}

/// A number in the state of a node, after a step.
struct Field {
    path: Path,
    /// Encodes the distances to the maximum and the minimum over all nodes, each capped at 2, and
    /// whether several nodes have the maximum.
    rank: u64,
    /// How the number compares with its value before the step.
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
        self.branches.as_ref().map_or(0, Branches::take_hash)
    }

    /// Reads the state `variables` of `node`, replacing the fields of the previous step.
    pub(super) fn read_variables(&mut self, node: usize, variables: &[Value]) {
        self.fields.clear();
        self.read_parts(node, variables, 0, 0);
    }

    /// Adds the features of a step at the node that was read last, after `length` operations.
    pub(super) fn extract_features(&mut self, header: HeaderId, length: u32, spent: Spent) {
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

    /// Adds the features of a step in a patient run. One is the set of branches taken. Each changed
    /// number adds another, combined with `requests` and with the ties among the nodes, such as
    /// "two are behind, and three are ahead".
    fn extract_ties(&mut self, header: HeaderId, requests: u32, prefix: Prefix) {
        self.features.push((self.take_branches(), prefix));
        for field in self.fields.iter().filter(|field| field.change.is_ne()) {
            let mut numbers: Vec<i64> =
                self.numbers[&field.path].iter().flatten().copied().collect();
            numbers.sort_unstable();
            let change = hash_pair(
                hash_pair(header.into(), requests.into()),
                field.path ^ field.change as u64,
            );
            let ties = numbers.chunk_by(i64::eq).map(|tie| tie.len() as u64);
            self.features.push((ties.fold(change, hash_pair), prefix));
        }
    }

    /// Adds the set of branches taken as a feature. Then pairs the rank of each field with that
    /// set, with each changed number, and with all changes together.
    fn extract_ranks(&mut self, header: HeaderId, prefix: Prefix) {
        let branches = self.take_branches();
        self.features.push((branches, prefix));
        let changed = self.fields.iter().filter(|field| field.change.is_ne());
        let changes =
            changed.map(|field| hash_pair(header.into(), field.path ^ field.change as u64));
        let together = changes.clone().reduce(hash_pair).map(|hash| !hash);
        for change in [branches].into_iter().chain(changes).chain(together) {
            let feature = |field: &Field| (hash_pair(change, field.path ^ field.rank), prefix);
            self.features.extend(self.fields.iter().map(feature));
        }
    }

    fn read_parts(&mut self, node: usize, parts: &[Value], path: Path, depth: u32) {
        for (place, part) in (1..).zip(parts) {
            self.read_value(node, part, hash_pair(path, place), depth + 1);
        }
    }

    /// Reads the integers, Booleans and constructors in a value, and the sizes of its collections.
    /// A list, or a map with integer keys, is usually a log, so its last entry counts, too.
    fn read_value(&mut self, node: usize, value: &Value, path: Path, depth: u32) {
        let is_full = depth > DEPTH_MAX || self.fields.len() >= FIELDS_MAX;
        let mut read_variant = |tag: u64, inner: &Value| {
            self.read_number(node, 0, hash_pair(path, tag));
            self.read_number(node, tag.cast_signed(), path);
            self.read_value(node, inner, hash_pair(!path, tag), depth + 1);
        };
        match value {
            _ if is_full => {}
            Value::Inl(inner) => read_variant(1, inner),
            Value::Inr(inner) => read_variant(2, inner),
            Value::Data(name, inner) => {
                read_variant(name.as_str().bytes().map(u64::from).fold(0, hash_pair), inner);
            }
            Value::Int(number) => self.read_number(node, *number, path),
            Value::Bool(truth) => self.read_number(node, i64::from(*truth), path),
            Value::Tuple(parts) => self.read_parts(node, parts, path, depth),
            Value::Record(record) => self.read_parts(node, record.values(), path, depth),
            Value::Bag(all) => self.read_number(node, all.len() as i64, path),
            Value::List(all) => {
                self.read_number(node, all.len() as i64, path);
                if let Some(entry) = all.iter().next_back() {
                    self.read_value(node, entry, hash_pair(path, 2), depth + 1);
                }
            }
            Value::Map(map) => {
                self.read_number(node, map.len() as i64, path);
                if let Some((Value::Int(key), entry)) = map.iter().last() {
                    self.read_number(node, *key, hash_pair(path, 1));
                    self.read_value(node, entry, hash_pair(path, 2), depth + 1);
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

    /// Stores `number` as the value of `node` at `path`, and adds a field with its rank among the
    /// nodes.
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
