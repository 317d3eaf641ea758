//! Restores a node from what its folder contains, without changing the folder.
//!
//! Only the version that has handled events may replay them. If the node runs another version, its
//! [`Predecessor`] restores the folder, and the node takes over the state that results. The same
//! holds for its own version with other parameters.

use std::sync::Arc;

use evc_runtime::erased::{AnyProcess, AnySchema, AnySpecification};
use evc_runtime::specification::{Instance, Program, Specification};
use evc_runtime::upgrade::{Codec, Table};
use evc_runtime::{Effects, Loc, Process, Schema, text};
use evc_store::{Kept, Note};

use crate::config::{Config, Parameter, Place, words};
use crate::generated::Generated;
use crate::journal::error::DataError;
use crate::journal::head::{self, Head};
use crate::journal::owed_restart;
use crate::journal::replay::{EventCallback, Replay};
use crate::journal::snapshot::Snapshot;
use crate::journal::takeover::{Report, StateOrigin, Successor};
use crate::versions::lineage::{self, ANY, Agreement, Lineage, UNKNOWN};
use crate::versions::renumbering::Renumbering;

/// The earlier code whose state nodes can take over: the version that `--from` names, the nodes'
/// own version with the parameters in their data folders, and the versions of earlier releases.
#[derive(Clone)]
pub struct Predecessor {
    old: Option<Version>,
    own: Option<Version>,
    released: Vec<Version>,
}

/// A version that can be installed with any parameters.
#[derive(Clone)]
struct Version {
    name: String,
    /// The current configuration, with only the parameters of the old version.
    config: Config,
    install: Arc<Install>,
}

/// A function that installs a version at a location. The types of the version are erased, so the
/// code that replays its events is compiled once.
type Install = dyn Fn(&Config, Loc) -> Installation + Send + Sync;

/// The schema of a version, and its process at a location.
type Installation = Result<(AnySchema, Option<AnyProcess>), String>;

impl Predecessor {
    /// Creates the version called `name`. `install` returns its schema and its process at a
    /// location, for the parameters of a configuration, which come either from `config` or from a
    /// data folder.
    pub fn new<P: Process, S: Schema<Msg = P::Msg>>(
        name: &str,
        config: Config,
        install: impl Fn(&Config, Loc) -> Result<(S, Option<P>), String> + Send + Sync + 'static,
    ) -> Self {
        let install = move |config: &Config, at| {
            let (schema, process) = install(config, at)?;
            Ok((AnySchema::new(schema), process.map(AnyProcess::new)))
        };
        Self::from_erased(name, config, Arc::new(install))
    }

    fn from_erased(name: &str, config: Config, install: Arc<Install>) -> Self {
        let version = Version { name: name.to_owned(), config, install };
        Self { old: Some(version), own: None, released: Vec::new() }
    }

    /// Declares that this is the version that the nodes run themselves. A node that was killed can
    /// then start with other parameters: it first replays its events with the old ones.
    #[must_use]
    pub fn own(self) -> Self {
        Self { old: None, own: self.own.or(self.old), ..self }
    }

    /// Declares that this is the version of an earlier release of the program. It replays the
    /// events of a node that was killed while it ran that version. Unlike a version named with
    /// `--from`, it does not limit the versions of peers, and a program can have any number of
    /// released versions.
    #[must_use]
    pub fn released(mut self) -> Self {
        self.released.extend(self.old.take());
        self
    }

    /// Merges the versions of `self` and `other`: the [own](Self::own) version, the
    /// [released](Self::released) versions and the old version. If both have an own or an old
    /// version, `self` wins.
    #[must_use]
    pub fn and(self, other: Option<Self>) -> Self {
        let Some(other) = other else { return self };
        let released = [self.released, other.released].concat();
        Self { old: self.old.or(other.old), own: self.own.or(other.own), released }
    }

    /// Creates a predecessor from the generated module `G`.
    pub fn of<G: Program>(config: &Config) -> Self {
        let config =
            config_for_old_version(&AnySpecification::new(&Generated::<G>::MODULE), config);
        // A function pointer is `'static` even if `G` is not.
        let install: fn(&Config, Loc) -> Installation = |config, at| {
            install_old_version(&AnySpecification::new(&Generated::<G>::MODULE), config, at)
        };
        Self::from_erased(G::NAME, config, Arc::new(install))
    }

    /// Creates a predecessor from a specification that is known only at run time.
    pub(crate) fn from_specification<S>(old: Arc<S>, config: &Config) -> Self
    where
        S: Specification + Send + Sync + 'static,
    {
        let name = old.name().to_owned();
        let config = config_for_old_version(&AnySpecification::new(&*old), config);
        let install = move |config: &Config, at| {
            install_old_version(&AnySpecification::new(&*old), config, at)
        };
        Self::from_erased(&name, config, Arc::new(install))
    }

    /// Returns the digest and the message types of the old version, if there is one, when installed
    /// at `at` with the configured parameters.
    pub(crate) fn old_digest_and_table(&self, at: Loc) -> Option<Result<(u128, Table), DataError>> {
        let old = self.old.as_ref()?;
        let installed = old.install_at(&old.config, at, is_signer(&old.config, at));
        Some(installed.map(|old| (old.version(), old.table())))
    }

    /// Chooses the version that must read the data folder of a node whose current log header is
    /// `now`. `events` is the header of a log that the node cannot replay itself, if there is one.
    fn choose_version_to_read(
        &self,
        events: Option<&Head>,
        now: &Head,
        config: &Config,
        at: Loc,
    ) -> Option<&Version> {
        let Some(stored) = events else { return self.old.as_ref() };
        let is_own = stored.has_same_version(now)
            && !stored.has_same_parameters(now)
            && stored.type_conflict(now).is_none();
        // A version that cannot be installed with the stored parameters has not run with them.
        let has_handled = |version: &&Version| {
            let head =
                version.install_as_logged(stored, config, at).ok().and_then(|old| old.log_head());
            head.is_some_and(|head| stored.replay_difference(&head).is_none())
        };
        let own = if is_own { self.own.as_ref() } else { None };
        own.or_else(|| self.released.iter().find(has_handled)).or(self.old.as_ref())
    }
}

impl Version {
    /// Installs this version at the location `at`, with the parameters of `config`.
    fn install_at(&self, config: &Config, at: Loc, signs: bool) -> Result<Installed, DataError> {
        let failed = |problem| DataError::Predecessor { name: self.name.clone(), problem };
        let (schema, process) = (self.install)(config, at).map_err(failed)?;
        Ok(Installed { schema, process, at, config: config.clone(), signs })
    }

    /// Installs this version at `at` with the parameters recorded in the log header `head`. An
    /// older format has only a digest of the parameters, which may cover all parameters of the
    /// current configuration `now`.
    fn install_as_logged(
        &self,
        head: &Head,
        now: &Config,
        at: Loc,
    ) -> Result<Installed, DataError> {
        let parameters = match &head.details {
            Some(details) => {
                let parameter = |(name, text): &(String, String)| Parameter {
                    name: name.clone(),
                    text: text.clone(),
                    line: 0,
                };
                details.parameters.iter().map(parameter).collect()
            }
            None if head::digest_parameters(&now.parameters, is_signer(now, at))
                == head.parameters =>
            {
                now.parameters.clone()
            }
            None => self.config.parameters.clone(),
        };
        let config = with_former_locations(Config { parameters, ..self.config.clone() });
        let signed = head.details.as_ref().map_or(is_signer(&config, at), |details| details.signs);
        self.install_at(&config, at, signed)
    }
}

/// Adds a location to `config` for each unknown name in its stored parameters, assuming that the
/// location has been removed since. Such a location has no address, because nothing is sent while
/// events are replayed.
fn with_former_locations(mut config: Config) -> Config {
    let parameters = config.parameters.clone();
    for word in parameters.iter().flat_map(|parameter| words(&parameter.text)) {
        let is_parameter = parameters.iter().any(|parameter| parameter.name == word);
        let is_known = is_parameter || text::check(word, &|name| config.meaning(name)).is_ok();
        if !is_known && !word.is_empty() {
            let place = Place { loc: Loc::new(word), address: String::new(), external: false };
            config.places.push(place);
        }
    }
    config
}

/// Returns a copy of `config` with the constructors of the `old` version, and only that version's
/// parameters.
fn config_for_old_version(old: &AnySpecification<'_>, config: &Config) -> Config {
    let mut config = config.clone();
    let parameters = old.parameters();
    config.constructors = old.constructors();
    config.parameters.retain(|parameter| parameters.contains(&parameter.name.as_str()));
    config
}

/// Instantiates the `old` specification with the parameters of `config`, and returns its schema and
/// its process at `at`.
fn install_old_version(old: &AnySpecification<'_>, config: &Config, at: Loc) -> Installation {
    let values = config.values(&old.parameters()).map_err(|error| error.to_string())?;
    let instance = old.instance(values)?;
    Ok((instance.messages(), instance.install(at).map_err(|fault| fault.to_string())?))
}

/// Returns whether the node `at` signs its messages.
pub(super) fn is_signer(config: &Config, at: Loc) -> bool {
    config.signers.iter().any(|signer| signer.loc == at)
}

/// An old version of the specification, installed at one location.
struct Installed {
    schema: AnySchema,
    process: Option<AnyProcess>,
    at: Loc,
    config: Config,
    /// Whether it signs its messages.
    signs: bool,
}

/// The log header of an old version, its encoded state after the replay, and the number of replayed
/// events.
type Replayed = Result<(Head, Vec<u8>, u64), DataError>;

impl Installed {
    fn version(&self) -> u128 {
        self.process.as_ref().map_or(ANY, |process| lineage::version_digest(&process.storage()))
    }

    fn table(&self) -> Table {
        Table::of(&self.schema)
    }

    fn codecs(&self) -> Vec<Codec> {
        let description = self.process.as_ref().and_then(|process| process.storage().description);
        description.map(|description| description.codecs).unwrap_or_default()
    }

    /// Returns the log header that this version would write, if it has a process at its location.
    fn log_head(&self) -> Option<Head> {
        let parameters = &self.config.parameters;
        Some(Head::for_new_process(
            self.at,
            parameters,
            self.signs,
            &self.schema,
            self.process.as_ref()?,
        ))
    }

    /// Restores a data folder with this old version, replaying the events that it handled, and
    /// returns the resulting state.
    fn replay_folder(
        &self,
        folder: &str,
        kept: &Kept,
        on_event: Option<EventCallback<'_>>,
    ) -> Replayed {
        let Self { schema, process, at, config, signs } = self;
        let refused =
            |reason| DataError::Refused { folder: folder.to_owned(), reasons: vec![reason] };
        let absent = || {
            refused("the version named with `--from` has no process at this location".to_owned())
        };
        let process = process.clone().ok_or_else(absent)?;
        let unstorable = |why| refused(format!("in the old version, {why}"));
        process.storage().shape.map_err(unstorable)?;
        let restorer = Restorer { at: *at, config, schema, process, predecessor: None };
        let Restored { snapshot, head, repeated, .. } =
            restorer.restore_as(Role::Predecessor { signs: *signs }, folder, kept, on_event)?;
        Ok((head, snapshot.to_bytes(schema), repeated))
    }
}

/// The inputs for restoring a node from its data folder, including its freshly installed process.
pub(crate) struct Restorer<'a, P, S> {
    pub at: Loc,
    pub config: &'a Config,
    pub schema: &'a S,
    pub process: P,
    pub predecessor: Option<&'a Predecessor>,
}

/// The role in which a version restores a folder.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    /// The version continues to run with the restored state.
    Node,
    /// The version hands the state over to another. `signs` says whether it signed its messages,
    /// regardless of the current configuration.
    Predecessor { signs: bool },
}

/// A node as restored from its folder.
pub(crate) struct Restored<P: Process> {
    pub snapshot: Snapshot<P, P::Msg>,
    /// The header for the node's next log.
    pub head: Head,
    pub lineage: Lineage,
    /// How many events of the log were replayed.
    pub repeated: u64,
    /// The report of the state migration, if there was one. The data folder then needs a new
    /// snapshot.
    pub takeover: Option<Report>,
}

/// The contents of a data folder, with the headers of its logs.
struct Folder<'f> {
    name: &'f str,
    kept: &'f Kept,
    heads: Vec<Head>,
    /// Whether the snapshot still needs the restart message, although the logs are empty.
    owes_restart: bool,
}

impl Folder<'_> {
    /// Returns the header and the batches of each log that contains events.
    fn logs_with_events(&self) -> impl Iterator<Item = (&Head, &[Vec<u8>])> {
        let logs =
            self.heads.iter().zip(&self.kept.logs).map(|(head, log)| (head, &log.batches[..]));
        logs.filter(|(_, batches)| !batches.is_empty())
    }

    /// Returns the log headers of the versions whose code must run before a migration, either to
    /// replay events or to handle a restart.
    fn heads_needing_replay(&self) -> impl Iterator<Item = &Head> {
        self.logs_with_events()
            .map(|(head, _)| head)
            .chain(self.heads.first().filter(|_| self.owes_restart))
    }

    /// Identifies the version that wrote the snapshot. In an older format, the log header does not
    /// describe that version, so it is looked up among `now`, `known` and the folder's headers by
    /// the digest of its source texts.
    fn find_state_origin(
        &self,
        now: &Head,
        known: Option<&Head>,
        has_twins: bool,
    ) -> Result<StateOrigin, DataError> {
        let first = self.heads.first().expect("a state is followed by a log");
        if first.details_with_description().is_some() && now.details_with_description().is_some() {
            let is_same_version = first.has_same_version(now);
            return Ok(StateOrigin {
                head: first.clone(),
                is_same_version,
                knows_parameters: true,
            });
        }
        // Versions with the older format reused a state of the same shape without rewriting it.
        let last = self
            .heads
            .iter()
            .rfind(|head| head.details_with_description().is_none())
            .unwrap_or(first);
        let mut described = [now].into_iter().chain(known).chain(&self.heads);
        let found = described.find(|head| {
            head.details_with_description().is_some()
                && head.behaviour == last.behaviour
                && head.shape == first.shape
        });
        if let Some(head) = found
            && now.details_with_description().is_some()
        {
            let knows_parameters =
                first.has_same_parameters(head) && last.has_same_parameters(head);
            let is_same_version = head.has_same_version(now);
            return Ok(StateOrigin { head: head.clone(), is_same_version, knows_parameters });
        }
        let only = |these: &Head, those: &Head, sign| {
            let lines = these.shape.iter().filter(|line| !those.shape.contains(line));
            lines.map(|line| format!("{sign} {line}")).collect::<Vec<_>>()
        };
        let difference = match [only(first, now, '-'), only(now, first, '+')].concat() {
            lines if !lines.is_empty() => lines.join("\n"),
            _ if first.shape != now.shape => "the parts are in another order".to_owned(),
            _ if has_twins => {
                "the state has several uses of one class, and the folder does not name them"
                    .to_owned()
            }
            _ => {
                let knows_parameters = first.has_same_parameters(now);
                return Ok(StateOrigin {
                    head: now.clone(),
                    is_same_version: false,
                    knows_parameters,
                });
            }
        };
        Err(DataError::Shape { folder: self.name.to_owned(), difference })
    }

    /// Computes the version history of the starting node that `head` describes, and also records it
    /// in `head`. Fails if the node has agreed to reject this version.
    fn compute_lineage(&self, head: &mut Head, named: Option<u128>) -> Result<Lineage, DataError> {
        let version = head.version();
        let details = self.heads.iter().filter_map(|head| head.details.as_ref());
        let older = self.heads.iter().filter(|head| head.details.is_none());
        let mut signed_for: Vec<u128> =
            details.flat_map(|details| details.signed_for.clone()).collect();
        signed_for.extend(older.map(|head| head.messages));
        signed_for.sort_unstable();
        signed_for.dedup();
        let last = self.heads.last();
        let remembered = last.and_then(|last| match last.version() {
            same if same == version => last.details.as_ref().map(|details| details.predecessor),
            other => Some(other),
        });
        let mut predecessors = named.into_iter().chain(remembered);
        let predecessor =
            predecessors.find(|candidate| ![version, ANY].contains(candidate)).unwrap_or(UNKNOWN);
        let agreement = self
            .kept
            .notes
            .get(&Note::Agreement)
            .map(|note| Agreement::from_bytes(note))
            .transpose();
        let agreement = agreement.map_err(|error| DataError::unreadable(self.name, error))?;
        let agreement = agreement.unwrap_or_default();
        if agreement.version != version && agreement.rejected_versions().contains(&version) {
            return Err(DataError::Retired(self.name.to_owned()));
        }
        let details = head.details.as_mut().expect("a node that starts has details");
        details.predecessor = predecessor;
        details.signed_for.clone_from(&signed_for);
        let former = lineage::known_versions_except(
            self.past_versions().chain(named),
            [version, predecessor],
        );
        details.former.clone_from(&former);
        let agreement = agreement.carry_over_to(version, predecessor, &former);
        Ok(Lineage { predecessor, former, agreement, signed_for })
    }

    /// Returns the digests of all versions that the node has run.
    fn past_versions(&self) -> impl Iterator<Item = u128> {
        let details = self.heads.iter().filter_map(|head| head.details.as_ref());
        let before =
            details.flat_map(|details| details.former.iter().chain([&details.predecessor]));
        self.heads.iter().map(Head::version).chain(before.copied())
    }
}

impl<P: Process, S: Schema<Msg = P::Msg>> Restorer<'_, P, S> {
    /// Restores the last snapshot, and replays the events since then. `on_event` is called for each
    /// event.
    pub fn restore(
        self,
        name: &str,
        kept: &Kept,
        on_event: Option<EventCallback<'_>>,
    ) -> Result<Restored<P>, DataError> {
        self.restore_as(Role::Node, name, kept, on_event)
    }

    /// Restores the last snapshot and replays the later events, acting in `role`. Migrates the
    /// state if another version or other parameters wrote it.
    fn restore_as(
        self,
        role: Role,
        name: &str,
        kept: &Kept,
        on_event: Option<EventCallback<'_>>,
    ) -> Result<Restored<P>, DataError> {
        let Self { at, config, schema, process, predecessor } = self;
        let signs = match role {
            Role::Node => is_signer(config, at),
            Role::Predecessor { signs } => signs,
        };
        let unreadable = |error| DataError::unreadable(name, error);
        let heads = Head::read_all(&kept.logs).map_err(unreadable)?;
        if let Some(first) = heads.first().filter(|first| first.at != at.name()) {
            return Err(DataError::Foreign { folder: name.to_owned(), owner: first.at.clone() });
        }
        let owes_restart = owed_restart::is_owed_by_snapshot(kept).map_err(unreadable)?;
        let folder = Folder { name, kept, heads, owes_restart };
        let mut head = Head::for_new_process(at, &config.parameters, signs, schema, &process);
        let other =
            folder.heads_needing_replay().find(|stored| stored.replay_difference(&head).is_some());
        let written = other.or(folder.heads.first());
        let predecessor =
            predecessor.and_then(|known| known.choose_version_to_read(other, &head, config, at));
        let old = match predecessor.zip(written) {
            Some((named, stored)) if stored.replay_difference(&head).is_some() => {
                Some(named.install_as_logged(stored, config, at))
            }
            _ => None,
        };
        // A snapshot describes itself, so only the replay of events needs the old code.
        let old = old.filter(|old| old.is_ok() || other.is_some()).transpose()?;
        let lineage = folder.compute_lineage(&mut head, old.as_ref().map(|old| old.version()))?;
        let codecs = old.as_ref().map(|old| old.codecs()).unwrap_or_default();
        let successor =
            Successor { folder: name, head: &head, schema, drop: &config.drop, codecs: &codecs };
        let report = |origin: &StateOrigin, repeated, report| {
            let is_named = old.as_ref().is_some_and(|old| old.version() == origin.head.version());
            let from = match predecessor {
                _ if origin.is_same_version => "this version with other settings".to_owned(),
                Some(named) if is_named => format!("`{}`", named.name),
                _ => "another version".to_owned(),
            };
            Report { from, repeated, ..report }
        };

        if other.is_some()
            && let Some(old) = old.as_ref()
        {
            let (stored, state, repeated) = old.replay_folder(name, kept, on_event)?;
            let is_same_version = stored.has_same_version(&head);
            let origin = StateOrigin { head: stored, is_same_version, knows_parameters: true };
            let (snapshot, done) = successor.load_state(&origin, &state, process)?;
            let takeover = Some(report(&origin, repeated, done.unwrap_or_default()));
            return Ok(Restored { repeated, snapshot, head, lineage, takeover });
        }
        if let Some(conflict) = other.and_then(|stored| stored.type_conflict(&head)) {
            let reasons = vec![conflict.to_string()];
            return Err(DataError::Refused { folder: name.to_owned(), reasons });
        }
        if let Some(what) = other.and_then(|stored| stored.replay_difference(&head)) {
            return Err(DataError::Changed { folder: name.to_owned(), what });
        }
        let mut takeover = None;
        let snapshot = match &kept.state {
            None => Snapshot::initial(process),
            Some(state) => {
                let layout =
                    process.storage().description.and_then(|described| described.layout().ok());
                let has_twins = layout.is_some_and(|layout| layout.has_twins());
                let known = old.as_ref().and_then(|old| old.log_head());
                let origin = folder.find_state_origin(&head, known.as_ref(), has_twins)?;
                let (snapshot, done) = successor.load_state(&origin, state, process)?;
                takeover = done.map(|done| report(&origin, 0, done));
                snapshot
            }
        };
        let snapshot_events = snapshot.events;
        let run = kept.run.unwrap_or_default();
        let fx = Effects::new();
        let mut replay =
            Replay { at, run, schema, signs, is_reliable: false, snapshot, fx, on_event };
        replay_logs(&folder, config, &mut replay)?;
        let repeated = replay.snapshot.events - snapshot_events;
        // A version also takes over from itself, for example if a Rust type in its state is new.
        let hands_over = role != Role::Node || takeover.is_some();
        if hands_over && folder.heads_needing_replay().next().is_some() {
            owed_restart::handle_owed_restart(&mut replay);
        }
        Ok(Restored { snapshot: replay.snapshot, head, lineage, repeated, takeover })
    }
}

/// Replays all logged events of `folder`, which this version must have handled.
fn replay_logs<P: Process, S: Schema<Msg = P::Msg>>(
    folder: &Folder<'_>,
    config: &Config,
    replay: &mut Replay<'_, '_, P, S>,
) -> Result<(), DataError> {
    for loc in config.external() {
        replay.snapshot.outputs.entry(loc).or_default();
    }
    if config.has_lossy_links {
        replay.snapshot.unacknowledged.clear();
    }
    let table = Table::of(replay.schema);
    for (head, batches) in folder.logs_with_events() {
        replay.is_reliable = !config.has_lossy_links;
        let stored = head.details.as_ref().map(|details| Arc::new(details.table.clone()));
        let numbers =
            stored.and_then(|stored| Renumbering::between(&stored, &table, &table.codecs));
        for batch in batches {
            let repeated = replay.replay_batch(batch, numbers.as_ref());
            repeated.map_err(|problem| DataError::unreadable(folder.name, problem))?;
        }
    }
    Ok(())
}
