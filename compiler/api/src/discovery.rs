//! Finds the configurations beside a specification, and the specifications in a directory.
//!
//! For a specification inside a Rust file, the configurations are beside that file or in the
//! directory of its package.

mod role;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use evc_base::FileId;
use evc_driver::Files;
use evc_driver::rust::{self, Address, Located};

use crate::error::{Error, Result, not_located_error};
pub(crate) use role::Role;

/// The directories of a package in which cargo looks for Rust files.
const SOURCE_FOLDERS: [&str; 4] = ["src", "tests", "examples", "benches"];

/// A specification with one of its configurations.
pub struct Pair {
    /// The path of the specification.
    pub specification: String,
    /// The path of the configuration.
    pub configuration: PathBuf,
}

impl Pair {
    fn new(specification: &Path, configuration: PathBuf) -> Self {
        Self { specification: specification.to_string_lossy().into_owned(), configuration }
    }
}

/// Returns the configurations that `evc verify` checks for the specification or directory `path`,
/// each with its specification. The result is `named` if given, or else all configurations with a
/// `[verify]` section, or else [the default configuration](usual).
///
/// A configuration with a syntax error or an unknown table is treated as having `[verify]`, so that
/// the caller reports its error. [`skipped_files`](crate::verify::skipped_files) lists the files
/// that are not checked.
pub fn to_verify(files: &dyn Files, path: &Path, named: Option<&Path>) -> Result<Vec<Pair>> {
    let is_rust = Address::parse(&path.to_string_lossy()).is_some();
    let path = &if is_rust { specification(files, path)? } else { path.to_owned() };
    if named.is_none()
        && let Some(surroundings) = Surroundings::for_embedded(files, path)?
    {
        let configurations = surroundings.configs_with_role(files, Role::may_be_verified)?;
        if configurations.is_empty() {
            return Ok(vec![usual(files, path, None)?]);
        }
        return Ok(configurations.into_iter().map(|config| Pair::new(path, config)).collect());
    }
    let configurations = match named {
        Some(_) => Vec::new(),
        None => toml_files_with_role(files, directory_of(files, path), Role::may_be_verified)?,
    };
    if configurations.is_empty() {
        return Ok(vec![usual(files, path, named)?]);
    }
    let specifications = files_with_extension(files, directory_of(files, path), "evml")?;
    if files.is_folder(path) && specifications.len() > 1 {
        let main = named_after_directory(files, path, &specifications);
        let pair = |config: PathBuf| match owning_specification(&config, &specifications).or(main) {
            Some(file) => Ok(Pair::new(file, config)),
            None => Err(Error::environment(format!(
                "`{}` belongs to none of the specifications beside it: begin its name with the \
                 name of its specification",
                config.display()
            ))),
        };
        return configurations.into_iter().map(pair).collect();
    }
    let file = specification(files, path)?;
    let mut belonging = configurations;
    belonging.retain(|config| may_belong(config, &file, &specifications));
    // A configuration without an owner belongs to the specification named after the directory, just
    // as when the whole directory is verified.
    let has_owner = |config: &PathBuf| owning_specification(config, &specifications).is_some();
    if has_other_main(files, &file, &specifications) && belonging.iter().any(has_owner) {
        belonging.retain(has_owner);
    }
    if belonging.is_empty() && find_config_by_name(files, &file, "").is_none() {
        belonging =
            toml_files_with_role(files, directory_of(files, path), |role| role == Role::Verified)?;
    }
    if belonging.is_empty() {
        return Ok(vec![usual(files, &file, None)?]);
    }
    Ok(belonging.into_iter().map(|config| Pair::new(&file, config)).collect())
}

/// Pairs the specification at `path`, which may be its directory, with the configuration `named`.
/// The default is the configuration with the specification's name, or else the only configuration
/// beside the specification.
pub fn usual(files: &dyn Files, path: &Path, named: Option<&Path>) -> Result<Pair> {
    let file = specification(files, path)?;
    if let Some(named) = named {
        return Ok(Pair::new(&file, named.to_owned()));
    }
    if let Some(config) = find_config_by_name(files, &file, "") {
        return Ok(Pair::new(&file, config));
    }
    if file == Path::new("-") {
        let message = "a specification on standard input has no configuration beside it";
        return Err(Error::environment(message).help("name one with `--config`"));
    }
    // Report a missing specification rather than a missing configuration.
    files.load(Address::file_of(&file.to_string_lossy()))?;
    let surroundings = Surroundings::for_specification(files, &file)?;
    match &surroundings.configs_with_role(files, Role::is_configuration)?[..] {
        [only] => Ok(Pair::new(&file, only.clone())),
        [] => {
            let message = format!("there is no configuration beside `{}`", file.display());
            let proposed = surroundings.config_paths_with_suffix("").next().unwrap_or_default();
            Err(Error::environment(message)
                .help(format!("write `{}`, or name one with `--config`", proposed.display())))
        }
        several => {
            let names: Vec<_> = several.iter().map(|path| path.to_string_lossy()).collect();
            Err(Error::environment(format!(
                "there are several configurations beside `{}`",
                file.display()
            ))
            .help(format!("name one of {} with `--config`", evc_base::quoted_list(&names))))
        }
    }
}

/// Returns the [usual] configuration of the specification `file`. If there are several candidates,
/// returns the first with a `[verify]` section, or else the first of all.
pub fn first(files: &dyn Files, file: &Path) -> Option<PathBuf> {
    let surroundings = Surroundings::for_specification(files, file).ok()?;
    let with = |is_wanted: fn(Role) -> bool| {
        surroundings.configs_with_role(files, is_wanted).ok()?.into_iter().next()
    };
    let usual = usual(files, file, None).ok().map(|pair| pair.configuration);
    usual.or_else(|| with(|role| role == Role::Verified)).or_else(|| with(Role::is_configuration))
}

/// Lists the TOML files beside the specification `file` that may be its configurations. The file
/// with the specification's name comes first. The list is empty if the directory cannot be read.
pub fn beside(files: &dyn Files, file: &Path) -> Vec<PathBuf> {
    if !files.is_file(Path::new(Address::file_of(&file.to_string_lossy()))) {
        return Vec::new();
    }
    let Ok(surroundings) = Surroundings::for_specification(files, file) else { return Vec::new() };
    let all =
        surroundings.candidate_files(files, |folder| files_with_extension(files, folder, "toml"));
    let mut found = all.unwrap_or_default();
    found.sort_by_key(|config| !surroundings.is_own_name(config));
    found
}

/// Lists the files of any kind beside a specification, except those whose names say that they
/// belong to another specification.
pub(crate) fn neighbouring_files(files: &dyn Files, file: &Path) -> Result<Vec<PathBuf>> {
    let surroundings = Surroundings::for_specification(files, file)?;
    let list = |folder: &Path| sorted_entries(files, folder);
    // A file without `main` is never verified, so no other report would mention its configurations.
    let mut found = surroundings.owned_files(files, list, |owner| has_main(files, owner))?;
    let specifications = files_with_extension(files, directory_of(files, file), "evml")?;
    if has_extension(file, "evml") && has_other_main(files, file, &specifications) {
        found.retain(|path| owning_specification(path, &specifications).is_some());
    }
    Ok(found)
}

/// Finds the configuration named after the specification `file` plus `suffix`, such as
/// `ring-trial.toml` for `ring.evml` and `-trial`.
pub(crate) fn find_config_by_name(files: &dyn Files, file: &Path, suffix: &str) -> Option<PathBuf> {
    Surroundings::for_specification(files, file)
        .ok()?
        .config_paths_with_suffix(suffix)
        .find(|config| files.is_file(config))
}

/// Determines where the configurations of a specification are, and how they are named.
struct Surroundings {
    /// The paths at which the specification is taken to be when its configurations are located and
    /// named.
    own: Vec<PathBuf>,
    /// For an embedded specification, paths that represent the specifications in the neighbouring
    /// Rust files and in the rest of its package.
    embedded: Vec<PathBuf>,
}

impl Surroundings {
    /// Determines where to look for the configurations of the specification `file`.
    fn for_specification(files: &dyn Files, file: &Path) -> Result<Self> {
        let of_evml = || Self { own: vec![file.to_owned()], embedded: Vec::new() };
        Ok(Self::for_embedded(files, file)?.unwrap_or_else(of_evml))
    }

    /// Determines where to look for the configurations of a specification inside a Rust file.
    /// Returns `None` for any other specification.
    fn for_embedded(files: &dyn Files, path: &Path) -> Result<Option<Self>> {
        let path = path.to_string_lossy();
        let Some(address) = Address::parse(&path) else { return Ok(None) };
        let located = rust::locate(files, address).map_err(not_located_error)?;
        let Located::Embedded { path, name, package } = located else { return Ok(None) };
        let host = Path::new(address.file);
        let as_file = |name: &str| format!("{name}.evml");
        let in_package = package.as_ref().map(|folder| Path::new(folder).join(as_file(&name)));
        let mut own: Vec<_> = in_package.into_iter().collect();
        own.push(host.with_file_name(as_file(&name)));
        let mut embedded = Vec::new();
        for file in files_with_extension(files, directory_of(files, host), "rs")? {
            let names = rust::specification_names(files, &file.to_string_lossy());
            embedded.extend(names.iter().map(|name| PathBuf::from(as_file(name))));
            // `main.toml` belongs to `main.rs`, unless that file has several specifications.
            if names.len() == 1 {
                embedded.push(file);
            }
        }
        if let Some(package) = &package {
            for file in rust_files_of_package(files, Path::new(package))? {
                let names = rust::specification_names(files, &file.to_string_lossy());
                embedded.extend(names.iter().map(|name| PathBuf::from(as_file(name))));
            }
        }
        embedded.sort();
        embedded.dedup();
        if path == address.file {
            own.push(host.to_owned());
        }
        Ok(Some(Self { own, embedded }))
    }

    /// Lists the possible paths of a configuration named after the specification plus `suffix`. The
    /// files need not exist.
    fn config_paths_with_suffix(&self, suffix: &str) -> impl Iterator<Item = PathBuf> {
        self.own.iter().filter_map(move |file| {
            let mut name = file.file_stem()?.to_owned();
            name.push(format!("{suffix}.toml"));
            Some(file.with_file_name(name))
        })
    }

    /// Whether a file has the name of the specification, apart from its extension.
    fn is_own_name(&self, file: &Path) -> bool {
        self.own.iter().any(|own| own.file_stem() == file.file_stem())
    }

    /// Lists the specification's TOML files whose role satisfies `is_wanted`.
    fn configs_with_role(
        &self,
        files: &dyn Files,
        is_wanted: fn(Role) -> bool,
    ) -> Result<Vec<PathBuf>> {
        self.candidate_files(files, |folder| toml_files_with_role(files, folder, is_wanted))
    }

    /// Lists the files of the specification's directories with `list`, and drops the files that
    /// belong to other specifications.
    fn candidate_files(
        &self,
        files: &dyn Files,
        list: impl Fn(&Path) -> Result<Vec<PathBuf>>,
    ) -> Result<Vec<PathBuf>> {
        self.owned_files(files, list, |_| true)
    }

    /// Lists files like [`Self::candidate_files`], but counts an evml file as a specification only
    /// if `can_own` accepts it.
    fn owned_files(
        &self,
        files: &dyn Files,
        list: impl Fn(&Path) -> Result<Vec<PathBuf>>,
        can_own: impl Fn(&Path) -> bool,
    ) -> Result<Vec<PathBuf>> {
        let mut found = Vec::new();
        for folder in self.own.iter().map(|file| directory_of(files, file)) {
            let mut specifications = files_with_extension(files, folder, "evml")?;
            specifications.retain(|file| can_own(file));
            specifications.extend(self.embedded.iter().cloned());
            for config in list(folder)? {
                let owner = owning_specification(&config, &specifications);
                if owner.is_none_or(|owner| self.is_own_name(owner)) && !found.contains(&config) {
                    found.push(config);
                }
            }
        }
        Ok(found)
    }
}

/// Lists the Rust files in the standard source directories of `package`, recursively.
fn rust_files_of_package(files: &dyn Files, package: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    let mut open = SOURCE_FOLDERS.map(|name| package.join(name)).to_vec();
    let mut visited = BTreeSet::new();
    while let Some(folder) = open.pop() {
        // A symbolic link may lead back to a parent directory.
        if files.is_folder(&folder) && files.canonical(&folder).is_ok_and(|it| visited.insert(it)) {
            let (sources, others): (Vec<_>, Vec<_>) = sorted_entries(files, &folder)?
                .into_iter()
                .partition(|path| has_extension(path, "rs"));
            found.extend(sources);
            open.extend(others);
        }
    }
    Ok(found)
}

/// Whether an evml file may have a `main`. Without one, it can only be included.
pub(crate) fn has_main(files: &dyn Files, file: &Path) -> bool {
    !files.text(file).is_ok_and(|text| !token_texts(&text).contains(&"main"))
}

/// Splits the evml source `text` into its tokens, without the comments.
pub(crate) fn token_texts(text: &str) -> Vec<&str> {
    let (tokens, _) = evc_syntax::classify_tokens(FileId(0), text);
    tokens.iter().filter_map(|(span, _)| text.get(span.start as usize..span.end as usize)).collect()
}

/// Returns `path` if it is a directory, and otherwise the directory that contains it.
fn directory_of<'p>(files: &dyn Files, path: &'p Path) -> &'p Path {
    let parent = path.parent().filter(|folder| !folder.as_os_str().is_empty());
    if files.is_folder(path) { path } else { parent.unwrap_or(Path::new(".")) }
}

/// Lists the files and subdirectories of `folder`, sorted.
pub(crate) fn sorted_entries(files: &dyn Files, folder: &Path) -> Result<Vec<PathBuf>> {
    let failed = |error| Error::environment(format!("cannot read `{}`: {error}", folder.display()));
    let mut found = files.entries(folder).map_err(failed)?;
    found.sort();
    let shown = |path: PathBuf| path.strip_prefix(".").map_or(path.clone(), Path::to_owned);
    Ok(found.into_iter().map(shown).collect())
}

/// Returns whether `path` has the extension `ending`, ignoring case.
pub(crate) fn has_extension(path: &Path, ending: &str) -> bool {
    path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case(ending))
}

/// Lists the files in `folder` that have the extension `ending`, sorted.
fn files_with_extension(files: &dyn Files, folder: &Path, ending: &str) -> Result<Vec<PathBuf>> {
    let mut found = sorted_entries(files, folder)?;
    found.retain(|path| has_extension(path, ending));
    Ok(found)
}

/// Lists the TOML files in `folder` whose role satisfies `is_wanted`.
pub(crate) fn toml_files_with_role(
    files: &dyn Files,
    folder: &Path,
    is_wanted: fn(Role) -> bool,
) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for path in files_with_extension(files, folder, "toml")? {
        if is_wanted(Role::classify(&files.text(&path)?)) {
            found.push(path);
        }
    }
    Ok(found)
}

/// Returns whether a specification other than `file` is named after the directory that contains
/// both.
fn has_other_main(files: &dyn Files, file: &Path, specifications: &[PathBuf]) -> bool {
    let main = named_after_directory(files, directory_of(files, file), specifications);
    main.is_some_and(|main| main.file_name() != file.file_name())
}

/// Returns whether `config` belongs to the specification `file`, or has no owner among
/// `specifications`.
fn may_belong(config: &Path, file: &Path, specifications: &[PathBuf]) -> bool {
    owning_specification(config, specifications)
        .is_none_or(|owner| owner.file_name() == file.file_name())
}

/// Returns the specification whose name is the longest prefix of the name of `config`, such as
/// `ring.evml` for `ring-lossy.toml`. Returns `None` unless there are several `specifications`.
fn owning_specification<'f>(config: &Path, specifications: &'f [PathBuf]) -> Option<&'f PathBuf> {
    if specifications.len() < 2 {
        return None;
    }
    let config = config.file_stem()?.to_string_lossy();
    let begins = |file: &&PathBuf| {
        let rest = file.file_stem().and_then(|stem| config.strip_prefix(&*stem.to_string_lossy()));
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
    };
    specifications.iter().filter(begins).max_by_key(|file| file.as_os_str().len())
}

/// Finds the specification that has the same name as `folder`.
fn named_after_directory<'f>(
    files: &dyn Files,
    folder: &Path,
    specifications: &'f [PathBuf],
) -> Option<&'f PathBuf> {
    let folder = files.canonical(folder).ok()?;
    specifications.iter().find(|file| file.file_stem() == folder.file_name())
}

/// Resolves `path` to a specification. A file resolves to itself. A directory resolves to its only
/// specification, or to the one named after the directory. If the `event_class!` of a Rust file
/// names a file, the Rust file resolves to that file.
pub fn specification(files: &dyn Files, path: &Path) -> Result<PathBuf> {
    if !files.is_folder(path) {
        let text = path.to_string_lossy();
        let Some(address) = Address::parse(&text) else { return Ok(path.to_owned()) };
        let (Located::File(path) | Located::Embedded { path, .. }) =
            rust::locate(files, address).map_err(not_located_error)?;
        return Ok(path.into());
    }
    match &files_with_extension(files, path, "evml")?[..] {
        [only] => Ok(only.clone()),
        [] => {
            let error =
                Error::environment(format!("there is no specification in `{}`", path.display()));
            if files.is_file(&path.join("Cargo.toml")) {
                return Err(error.help("name the Rust file that calls `event_class!`"));
            }
            Err(error)
        }
        several if let Some(main) = named_after_directory(files, path, several) => Ok(main.clone()),
        _ => Err(Error::environment(format!(
            "there are several specifications in `{}`: name one of them",
            path.display()
        ))),
    }
}
