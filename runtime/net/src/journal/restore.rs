//! Restores a node from what its folder contains, without changing the folder.
//!
//! Only the version that has handled events may replay them. If the node runs another version, its
//! [`Predecessor`] restores the folder, and the node takes over the state that results. The same
//! holds for its own version with other parameters.

use std::sync::Arc;

use evc_runtime::specification::{Instance, Program, Specification};
use evc_runtime::upgrade::{Codec, Table};
use evc_runtime::{Effects, Loc, Process, Schema, text};
use evc_store::{Kept, Note};

use crate::config::{Config, Parameter, Place, words};
use crate::erased::{AnyProcess, AnySchema, AnySpecification};
use crate::generated::Generated;
use crate::journal::error::DataError;
use crate::journal::head::{self, Head};
use crate::journal::owed_restart;
use crate::journal::replay::{EventCallback, Replay};
use crate::journal::snapshot::Snapshot;
use crate::journal::takeover::{Report, StateOrigin, Successor};
use crate::versions::lineage::{self, ANY, Agreement, Lineage, UNKNOWN};
use crate::versions::renumbering::Renumbering;

/// The code that nodes take over from: the version that `--from` names, their own version with the
/// parameters in their data folders, and the versions of earlier releases.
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
    /// Creates the version called `name`. `install` gives its schema and its process at a location,
    /// for the parameters of a configuration: those of `config`, or those that a data folder has
    /// kept.
    pub fn new<P: Process, S: Schema<Msg = P::Msg>>(
        name: &str,
        config: Config,
        install: impl Fn(&Config, Loc) -> Result<(S, Option<P>), String> + Send + Sync + 'static,
    ) -> Self {
        let install = move |config: &Config, at| {
            let (schema, process) = install(config, at)?;
            Ok((AnySchema::new(schema), process.map(AnyProcess::new)))
        };
        Self::erased(name, config, Arc::new(install))
    }

    fn erased(name: &str, config: Config, install: Arc<Install>) -> Self {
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
    /// events of a node that was killed while it ran that version. Unlike a version after `--from`,
    /// it does not limit the versions of peers, and a program can have any number of them.
    #[must_use]
    pub fn released(mut self) -> Self {
        self.released.extend(self.old.take());
        self
    }

    /// Combines the [own](Self::own) version, [released](Self::released) ones and an old one.
    #[must_use]
    pub fn and(self, other: Option<Self>) -> Self {
        let Some(other) = other else { return self };
        let released = [self.released, other.released].concat();
        Self { old: self.old.or(other.old), own: self.own.or(other.own), released }
    }

    /// The version of a generated module.
    pub fn of<G: Program>(config: &Config) -> Self {
        let config = own_config(&AnySpecification::new(&Generated::<G>::MODULE), config);
        // A pointer is `'static` even if `G` is not.
        let install: fn(&Config, Loc) -> Installation =
            |config, at| install(&AnySpecification::new(&Generated::<G>::MODULE), config, at);
        Self::erased(G::NAME, config, Arc::new(install))
    }

    /// The version of a specification that is known only at run time.
    pub(crate) fn of_specification<S>(old: Arc<S>, config: &Config) -> Self
    where
        S: Specification + Send + Sync + 'static,
    {
        let name = old.name().to_owned();
        let config = own_config(&AnySpecification::new(&*old), config);
        let install = move |config: &Config, at| install(&AnySpecification::new(&*old), config, at);
        Self::erased(&name, config, Arc::new(install))
    }

    /// The digest and the messages of the old version, if there is one, with the parameters of the
    /// configuration.
    pub(crate) fn identity(&self, at: Loc) -> Option<Result<(u128, Table), DataError>> {
        let old = self.old.as_ref()?;
        let installed = old.installed(&old.config, at, signs(&old.config, at));
        Some(installed.map(|old| (old.version(), old.table())))
    }

    /// The version that has to read the folder of the node with the head `now`. `events` is the
    /// head of a log that the node cannot replay itself, if there is one.
    fn version_for(
        &self,
        events: Option<&Head>,
        now: &Head,
        config: &Config,
        at: Loc,
    ) -> Option<&Version> {
        let Some(stored) = events else { return self.old.as_ref() };
        let is_own = stored.is_version_of(now)
            && !stored.has_parameters_of(now)
            && stored.type_conflict(now).is_none();
        // A version that cannot be installed with the stored parameters has not run with them.
        let has_handled = |version: &&Version| {
            let head = version.as_in(stored, config, at).ok().and_then(|old| old.head());
            head.is_some_and(|head| stored.difference(&head).is_none())
        };
        let own = self.own.as_ref().filter(|_| is_own);
        own.or_else(|| self.released.iter().find(has_handled)).or(self.old.as_ref())
    }
}

impl Version {
    fn installed(&self, config: &Config, at: Loc, signs: bool) -> Result<Installed, DataError> {
        let failed = |problem| DataError::Predecessor { name: self.name.clone(), problem };
        let (schema, process) = (self.install)(config, at).map_err(failed)?;
        Ok(Installed { schema, process, at, config: config.clone(), signs })
    }

    /// The old node with the parameters of a log. An older format has only a digest of the
    /// parameters, which may cover all parameters of the configuration `now`.
    fn as_in(&self, head: &Head, now: &Config, at: Loc) -> Result<Installed, DataError> {
        let parameters = match &head.details {
            Some(details) => {
                let parameter = |(name, text): &(String, String)| Parameter {
                    name: name.clone(),
                    text: text.clone(),
                    line: 0,
                };
                details.parameters.iter().map(parameter).collect()
            }
            None if head::digest(&now.parameters, signs(now, at)) == head.parameters => {
                now.parameters.clone()
            }
            None => self.config.parameters.clone(),
        };
        let config = with_former_locations(Config { parameters, ..self.config.clone() });
        let signed = head.details.as_ref().map_or(signs(&config, at), |details| details.signs);
        self.installed(&config, at, signed)
    }
}

/// A configuration with stored parameters, in which each unknown name is taken for a location that
/// has been removed since. Such a location has no address: nothing is sent while events are
/// replayed.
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

/// A configuration with the constructors of an old version, and only that version's parameters.
fn own_config(old: &AnySpecification<'_>, config: &Config) -> Config {
    let mut config = config.clone();
    let parameters = old.parameters();
    config.constructors = old.constructors();
    config.parameters.retain(|parameter| parameters.contains(&parameter.name.as_str()));
    config
}

fn install(old: &AnySpecification<'_>, config: &Config, at: Loc) -> Installation {
    let values = config.values(&old.parameters()).map_err(|error| error.to_string())?;
    let instance = old.instance(values)?;
    Ok((instance.messages(), instance.install(at).map_err(|fault| fault.to_string())?))
}

/// Whether the node at a location signs its messages.
pub(super) fn signs(config: &Config, at: Loc) -> bool {
    config.signers.iter().any(|signer| signer.loc == at)
}

/// An old version at a location.
struct Installed {
    schema: AnySchema,
    process: Option<AnyProcess>,
    at: Loc,
    config: Config,
    /// Whether it signs its messages.
    signs: bool,
}

/// The head of an old node, its state after its events, and how many it has replayed.
type Replayed = Result<(Head, Vec<u8>, u64), DataError>;

impl Installed {
    fn version(&self) -> u128 {
        self.process.as_ref().map_or(ANY, |process| lineage::version(&process.storage()))
    }

    fn table(&self) -> Table {
        Table::of(&self.schema)
    }

    fn codecs(&self) -> Vec<Codec> {
        let description = self.process.as_ref().and_then(|process| process.storage().description);
        description.map(|description| description.codecs).unwrap_or_default()
    }

    /// The description of its node, if there is one.
    fn head(&self) -> Option<Head> {
        let parameters = &self.config.parameters;
        Some(Head::of(self.at, parameters, self.signs, &self.schema, self.process.as_ref()?))
    }

    /// Restores a folder whose events it has handled.
    fn repeat(&self, folder: &str, kept: &Kept, on_event: Option<EventCallback<'_>>) -> Replayed {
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
        Ok((head, snapshot.save(schema), repeated))
    }
}

/// A node whose process was just installed.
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
    /// It goes on with the state.
    Node,
    /// It hands the state over. It has signed its messages or not, whatever the configuration says.
    Predecessor { signs: bool },
}

/// A node as restored from its folder.
pub(crate) struct Restored<P: Process> {
    pub snapshot: Snapshot<P, P::Msg>,
    /// The head of its next log.
    pub head: Head,
    pub lineage: Lineage,
    /// How many events of the log were replayed.
    pub repeated: u64,
    /// The takeover, if there was one. Then the folder needs a new state.
    pub takeover: Option<Report>,
}

/// The contents of a folder, with the heads of its logs.
struct Folder<'f> {
    name: &'f str,
    kept: &'f Kept,
    heads: Vec<Head>,
    /// Whether its state owes a restart, although its logs are empty.
    owes_restart: bool,
}

impl Folder<'_> {
    /// The logs that contain events, with their heads.
    fn events(&self) -> impl Iterator<Item = (&Head, &[Vec<u8>])> {
        let logs =
            self.heads.iter().zip(&self.kept.logs).map(|(head, log)| (head, &log.batches[..]));
        logs.filter(|(_, batches)| !batches.is_empty())
    }

    /// The nodes whose code has to run before a takeover: to replay events, or to handle a restart.
    fn unfinished(&self) -> impl Iterator<Item = &Head> {
        self.events().map(|(head, _)| head).chain(self.heads.first().filter(|_| self.owes_restart))
    }

    /// The node that has written the state. In an older format, the head does not describe that
    /// node, so it is looked up among `known` by the digest of its specification's texts.
    fn origin(
        &self,
        now: &Head,
        known: Option<&Head>,
        has_twins: bool,
    ) -> Result<StateOrigin, DataError> {
        let first = self.heads.first().expect("a state is followed by a log");
        if first.described().is_some() && now.described().is_some() {
            let is_same_version = first.is_version_of(now);
            return Ok(StateOrigin {
                head: first.clone(),
                is_same_version,
                knows_parameters: true,
            });
        }
        // Versions with the older format reused a state of the same shape without rewriting it.
        let last = self.heads.iter().rfind(|head| head.described().is_none()).unwrap_or(first);
        let mut described = [now].into_iter().chain(known).chain(&self.heads);
        let found = described.find(|head| {
            head.described().is_some()
                && head.behaviour == last.behaviour
                && head.shape == first.shape
        });
        if let Some(head) = found.filter(|_| now.described().is_some()) {
            let knows_parameters = first.has_parameters_of(head) && last.has_parameters_of(head);
            let is_same_version = head.is_version_of(now);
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
                let knows_parameters = first.has_parameters_of(now);
                return Ok(StateOrigin {
                    head: now.clone(),
                    is_same_version: false,
                    knows_parameters,
                });
            }
        };
        Err(DataError::Shape { folder: self.name.to_owned(), difference })
    }

    /// The earlier versions of the starting node, which `head` describes. Also records them in
    /// `head`.
    fn lineage(&self, head: &mut Head, named: Option<u128>) -> Result<Lineage, DataError> {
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
        let agreement =
            self.kept.notes.get(&Note::Agreement).map(|note| Agreement::read(note)).transpose();
        let agreement = agreement.map_err(|error| DataError::unreadable(self.name, error))?;
        let agreement = agreement.unwrap_or_default();
        if agreement.version != version && agreement.refused().contains(&version) {
            return Err(DataError::Retired(self.name.to_owned()));
        }
        let details = head.details.as_mut().expect("a node that starts has details");
        details.predecessor = predecessor;
        details.signed_for.clone_from(&signed_for);
        let former = lineage::others(self.versions().chain(named), [version, predecessor]);
        details.former.clone_from(&former);
        let older_evc = last.filter(|last| last.details.is_none()).map(|last| last.messages);
        let agreement = agreement.inherited(version, predecessor, &former);
        Ok(Lineage { predecessor, former, agreement, signed_for, older_evc })
    }

    /// The versions that the node has run.
    fn versions(&self) -> impl Iterator<Item = u128> {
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

    /// Does the same in any role.
    fn restore_as(
        self,
        role: Role,
        name: &str,
        kept: &Kept,
        on_event: Option<EventCallback<'_>>,
    ) -> Result<Restored<P>, DataError> {
        let Self { at, config, schema, process, predecessor } = self;
        let signs = match role {
            Role::Node => signs(config, at),
            Role::Predecessor { signs } => signs,
        };
        let unreadable = |error| DataError::unreadable(name, error);
        let heads = Head::read_all(&kept.logs).map_err(unreadable)?;
        if let Some(first) = heads.first().filter(|first| first.at != at.name()) {
            return Err(DataError::Foreign { folder: name.to_owned(), owner: first.at.clone() });
        }
        let owes_restart = owed_restart::is_owed_by_state(kept).map_err(unreadable)?;
        let folder = Folder { name, kept, heads, owes_restart };
        let mut head = Head::of(at, &config.parameters, signs, schema, &process);
        let other = folder.unfinished().find(|stored| stored.difference(&head).is_some());
        let written = other.or(folder.heads.first());
        let predecessor = predecessor.and_then(|known| known.version_for(other, &head, config, at));
        let old = match predecessor.zip(written) {
            Some((named, stored)) if stored.difference(&head).is_some() => {
                Some(named.as_in(stored, config, at))
            }
            _ => None,
        };
        // A snapshot describes itself, so only the replay of events needs the old code.
        let old = old.filter(|old| old.is_ok() || other.is_some()).transpose()?;
        let lineage = folder.lineage(&mut head, old.as_ref().map(|old| old.version()))?;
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

        if let Some(old) = old.as_ref().filter(|_| other.is_some()) {
            let (stored, state, repeated) = old.repeat(name, kept, on_event)?;
            let is_same_version = stored.is_version_of(&head);
            let origin = StateOrigin { head: stored, is_same_version, knows_parameters: true };
            let (snapshot, done) = successor.load_state(&origin, &state, process)?;
            let takeover = Some(report(&origin, repeated, done.unwrap_or_default()));
            return Ok(Restored { repeated, snapshot, head, lineage, takeover });
        }
        if let Some(conflict) = other.and_then(|stored| stored.type_conflict(&head)) {
            let reasons = vec![conflict.to_string()];
            return Err(DataError::Refused { folder: name.to_owned(), reasons });
        }
        if let Some(what) = other.and_then(|stored| stored.difference(&head)) {
            return Err(DataError::Changed { folder: name.to_owned(), what });
        }
        let mut takeover = None;
        let snapshot = match &kept.state {
            None => Snapshot::initial(process),
            Some(state) => {
                let layout =
                    process.storage().description.and_then(|described| described.layout().ok());
                let has_twins = layout.is_some_and(|layout| layout.has_twins());
                let known = old.as_ref().and_then(|old| old.head());
                let origin = folder.origin(&head, known.as_ref(), has_twins)?;
                let (snapshot, done) = successor.load_state(&origin, state, process)?;
                takeover = done.map(|done| report(&origin, 0, done));
                snapshot
            }
        };
        let snapshot_events = snapshot.events;
        let run = kept.run.unwrap_or_default();
        let mut replay = Replay { at, run, schema, signs, snapshot, fx: Effects::new(), on_event };
        repeat(&folder, config, &mut replay)?;
        let repeated = replay.snapshot.events - snapshot_events;
        // A version also takes over from itself, for example if a Rust type in its state is new.
        let hands_over = role != Role::Node || takeover.is_some();
        if hands_over && folder.unfinished().next().is_some() {
            owed_restart::settle(&mut replay);
        }
        Ok(Restored { snapshot: replay.snapshot, head, lineage, repeated, takeover })
    }
}

/// Replays the events of a folder, which this version has handled.
fn repeat<P: Process, S: Schema<Msg = P::Msg>>(
    folder: &Folder<'_>,
    config: &Config,
    replay: &mut Replay<'_, '_, P, S>,
) -> Result<(), DataError> {
    for loc in config.external() {
        replay.snapshot.outputs.entry(loc).or_default();
    }
    let table = Table::of(replay.schema);
    for (head, batches) in folder.events() {
        let stored = head.details.as_ref().map(|details| Arc::new(details.table.clone()));
        let numbers =
            stored.and_then(|stored| Renumbering::between(&stored, &table, &table.codecs));
        for batch in batches {
            let repeated = replay.batch(batch, numbers.as_ref());
            repeated.map_err(|problem| DataError::unreadable(folder.name, problem))?;
        }
    }
    Ok(())
}
