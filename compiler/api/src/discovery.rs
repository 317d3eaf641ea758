//! Finds the configurations beside a specification, and the specifications in a folder.
//!
//! For a specification inside a Rust file, the configurations are beside that file or in the folder
//! of its package.

mod role;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use evc_base::FileId;
use evc_driver::Files;
use evc_driver::rust::{self, Address, Located};

use crate::error::{Error, Result, not_located};
pub(crate) use role::Role;

/// The folders of a package in which cargo looks for Rust files.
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

/// The configurations that `evc verify` checks for a specification or a folder: the configuration
/// that is named, or else all with a section `[verify]`, or else [the usual one](usual).
///
/// A configuration with a syntax error or an unknown table counts as one with `[verify]`, so that
/// the caller reports its error. [`skipped_files`](crate::verify::skipped_files) names the rest.
pub fn to_verify(files: &dyn Files, path: &Path, named: Option<&Path>) -> Result<Vec<Pair>> {
    let is_rust = Address::of(&path.to_string_lossy()).is_some();
    let path = &if is_rust { specification(files, path)? } else { path.to_owned() };
    if named.is_none()
        && let Some(surroundings) = Surroundings::of_embedded(files, path)?
    {
        let configurations = surroundings.with_role(files, Role::may_be_verified)?;
        if configurations.is_empty() {
            return Ok(vec![usual(files, path, None)?]);
        }
        return Ok(configurations.into_iter().map(|config| Pair::new(path, config)).collect());
    }
    let configurations = match named {
        Some(_) => Vec::new(),
        None => with_role(files, folder(files, path), Role::may_be_verified)?,
    };
    if configurations.is_empty() {
        return Ok(vec![usual(files, path, named)?]);
    }
    let specifications = with_ending(files, folder(files, path), "evml")?;
    if files.is_folder(path) && specifications.len() > 1 {
        let main = named_like(files, path, &specifications);
        let pair = |config: PathBuf| match owner(&config, &specifications).or(main) {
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
    // As for the whole folder, configurations without an owner belong to the specification that is
    // named after the folder.
    let has_owner = |config: &PathBuf| owner(config, &specifications).is_some();
    if has_other_main(files, &file, &specifications) && belonging.iter().any(has_owner) {
        belonging.retain(has_owner);
    }
    if belonging.is_empty() && namesake(files, &file, "").is_none() {
        belonging = with_role(files, folder(files, path), |role| role == Role::Verified)?;
    }
    if belonging.is_empty() {
        return Ok(vec![usual(files, &file, None)?]);
    }
    Ok(belonging.into_iter().map(|config| Pair::new(&file, config)).collect())
}

/// The specification at `path`, which may be its folder, with the configuration `named`. The
/// default is the configuration with the specification's name, or else the only configuration
/// beside the specification.
pub fn usual(files: &dyn Files, path: &Path, named: Option<&Path>) -> Result<Pair> {
    let file = specification(files, path)?;
    if let Some(named) = named {
        return Ok(Pair::new(&file, named.to_owned()));
    }
    if let Some(config) = namesake(files, &file, "") {
        return Ok(Pair::new(&file, config));
    }
    if file == Path::new("-") {
        let message = "a specification on standard input has no configuration beside it";
        return Err(Error::environment(message).help("name one with `--config`"));
    }
    // If the specification is missing, that is the error.
    files.load(Address::file_of(&file.to_string_lossy()))?;
    let surroundings = Surroundings::of(files, &file)?;
    match &surroundings.with_role(files, Role::is_configuration)?[..] {
        [only] => Ok(Pair::new(&file, only.clone())),
        [] => {
            let message = format!("there is no configuration beside `{}`", file.display());
            let proposed = surroundings.namesakes("").next().unwrap_or_default();
            Err(Error::environment(message)
                .help(format!("write `{}`, or name one with `--config`", proposed.display())))
        }
        several => {
            let names: Vec<_> = several.iter().map(|path| path.to_string_lossy()).collect();
            Err(Error::environment(format!(
                "there are several configurations beside `{}`",
                file.display()
            ))
            .help(format!("name one of {} with `--config`", evc_base::listed(&names))))
        }
    }
}

/// The [usual] configuration of a specification. Of several, it is the first with a section
/// `[verify]`, or else the first.
pub fn first(files: &dyn Files, file: &Path) -> Option<PathBuf> {
    let surroundings = Surroundings::of(files, file).ok()?;
    let with = |is_wanted: fn(Role) -> bool| {
        surroundings.with_role(files, is_wanted).ok()?.into_iter().next()
    };
    let usual = usual(files, file, None).ok().map(|pair| pair.configuration);
    usual.or_else(|| with(|role| role == Role::Verified)).or_else(|| with(Role::is_configuration))
}

/// The TOML files beside a specification that may be its configurations, the one with its name
/// first. There are none if the folder cannot be listed.
pub fn beside(files: &dyn Files, file: &Path) -> Vec<PathBuf> {
    if !files.is_file(Path::new(Address::file_of(&file.to_string_lossy()))) {
        return Vec::new();
    }
    let Ok(surroundings) = Surroundings::of(files, file) else { return Vec::new() };
    let all = surroundings.configurations(files, |folder| with_ending(files, folder, "toml"));
    let mut found = all.unwrap_or_default();
    found.sort_by_key(|config| !surroundings.is_own_name(config));
    found
}

/// Lists the files of any kind beside a specification, except those whose names say that they
/// belong to another specification.
pub(crate) fn neighbours(files: &dyn Files, file: &Path) -> Result<Vec<PathBuf>> {
    let surroundings = Surroundings::of(files, file)?;
    let list = |folder: &Path| entries(files, folder);
    // A text without `main` is never verified, so nobody else would name its configurations.
    let mut found = surroundings.owned_files(files, list, |owner| has_main(files, owner))?;
    let specifications = with_ending(files, folder(files, file), "evml")?;
    if has_ending(file, "evml") && has_other_main(files, file, &specifications) {
        found.retain(|path| owner(path, &specifications).is_some());
    }
    Ok(found)
}

/// Finds the configuration whose name is that of a specification and a suffix, such as
/// `ring-trial.toml` for `ring.evml` and `-trial`.
pub(crate) fn namesake(files: &dyn Files, file: &Path, suffix: &str) -> Option<PathBuf> {
    Surroundings::of(files, file).ok()?.namesakes(suffix).find(|config| files.is_file(config))
}

/// Tells where the configurations of a specification are, and how they are named.
struct Surroundings {
    /// The configurations are looked for and named as if the specification were in these files.
    own: Vec<PathBuf>,
    /// These files stand for the specifications in the Rust files beside an embedded one, and in
    /// the rest of its package.
    embedded: Vec<PathBuf>,
}

impl Surroundings {
    fn of(files: &dyn Files, file: &Path) -> Result<Self> {
        let of_evml = || Self { own: vec![file.to_owned()], embedded: Vec::new() };
        Ok(Self::of_embedded(files, file)?.unwrap_or_else(of_evml))
    }

    /// Returns the surroundings of a specification inside a Rust file, and `None` for any other.
    fn of_embedded(files: &dyn Files, path: &Path) -> Result<Option<Self>> {
        let path = path.to_string_lossy();
        let Some(address) = Address::of(&path) else { return Ok(None) };
        let located = rust::locate(files, address).map_err(not_located)?;
        let Located::Embedded { path, name, package } = located else { return Ok(None) };
        let host = Path::new(address.file);
        let as_file = |name: &str| format!("{name}.evml");
        let in_package = package.as_ref().map(|folder| Path::new(folder).join(as_file(&name)));
        let mut own: Vec<_> = in_package.into_iter().collect();
        own.push(host.with_file_name(as_file(&name)));
        let mut embedded = Vec::new();
        for file in with_ending(files, folder(files, host), "rs")? {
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

    /// Lists the paths of the configurations with the specification's name and a suffix.
    fn namesakes(&self, suffix: &str) -> impl Iterator<Item = PathBuf> {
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

    /// Lists the TOML files that have a wanted role.
    fn with_role(&self, files: &dyn Files, is_wanted: fn(Role) -> bool) -> Result<Vec<PathBuf>> {
        self.configurations(files, |folder| with_role(files, folder, is_wanted))
    }

    /// Lists the files of each folder with `list`, and leaves out those of other specifications.
    fn configurations(
        &self,
        files: &dyn Files,
        list: impl Fn(&Path) -> Result<Vec<PathBuf>>,
    ) -> Result<Vec<PathBuf>> {
        self.owned_files(files, list, |_| true)
    }

    /// Like [`Self::configurations`], if only the evml files that `can_own` are specifications.
    fn owned_files(
        &self,
        files: &dyn Files,
        list: impl Fn(&Path) -> Result<Vec<PathBuf>>,
        can_own: impl Fn(&Path) -> bool,
    ) -> Result<Vec<PathBuf>> {
        let mut found = Vec::new();
        for folder in self.own.iter().map(|file| folder(files, file)) {
            let mut specifications = with_ending(files, folder, "evml")?;
            specifications.retain(|file| can_own(file));
            specifications.extend(self.embedded.iter().cloned());
            for config in list(folder)? {
                let owner = owner(&config, &specifications);
                if owner.is_none_or(|owner| self.is_own_name(owner)) && !found.contains(&config) {
                    found.push(config);
                }
            }
        }
        Ok(found)
    }
}

/// Lists the Rust files in the usual source folders of a package, and in their subfolders.
fn rust_files_of_package(files: &dyn Files, package: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    let mut open = SOURCE_FOLDERS.map(|name| package.join(name)).to_vec();
    let mut visited = BTreeSet::new();
    while let Some(folder) = open.pop() {
        // A link may lead back to a folder above.
        if files.is_folder(&folder) && files.canonical(&folder).is_ok_and(|it| visited.insert(it)) {
            let (sources, others): (Vec<_>, Vec<_>) =
                entries(files, &folder)?.into_iter().partition(|path| has_ending(path, "rs"));
            found.extend(sources);
            open.extend(others);
        }
    }
    Ok(found)
}

/// Whether an evml file may have a `main`. Without one, it can only be included.
pub(crate) fn has_main(files: &dyn Files, file: &Path) -> bool {
    !files.text(file).is_ok_and(|text| !tokens(&text).contains(&"main"))
}

/// Splits an evml text into its tokens, without the comments.
pub(crate) fn tokens(text: &str) -> Vec<&str> {
    let (tokens, _) = evc_syntax::tokens(FileId(0), text);
    tokens.iter().filter_map(|(span, _)| text.get(span.start as usize..span.end as usize)).collect()
}

/// The path itself if it is a folder, otherwise the folder that contains the file.
fn folder<'p>(files: &dyn Files, path: &'p Path) -> &'p Path {
    let parent = path.parent().filter(|folder| !folder.as_os_str().is_empty());
    if files.is_folder(path) { path } else { parent.unwrap_or(Path::new(".")) }
}

/// Lists the files and subfolders of a folder, sorted.
pub(crate) fn entries(files: &dyn Files, folder: &Path) -> Result<Vec<PathBuf>> {
    let failed = |error| Error::environment(format!("cannot read `{}`: {error}", folder.display()));
    let mut found = files.entries(folder).map_err(failed)?;
    found.sort();
    let shown = |path: PathBuf| path.strip_prefix(".").map_or(path.clone(), Path::to_owned);
    Ok(found.into_iter().map(shown).collect())
}

/// Whether a path has an extension, in upper or lower case.
pub(crate) fn has_ending(path: &Path, ending: &str) -> bool {
    path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case(ending))
}

/// The files of a folder with the given extension, sorted.
fn with_ending(files: &dyn Files, folder: &Path, ending: &str) -> Result<Vec<PathBuf>> {
    let mut found = entries(files, folder)?;
    found.retain(|path| has_ending(path, ending));
    Ok(found)
}

/// Lists the TOML files of a folder that have a wanted role.
pub(crate) fn with_role(
    files: &dyn Files,
    folder: &Path,
    is_wanted: fn(Role) -> bool,
) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for path in with_ending(files, folder, "toml")? {
        if is_wanted(Role::of(&files.text(&path)?)) {
            found.push(path);
        }
    }
    Ok(found)
}

/// Whether another specification than `file` has the name of their folder.
fn has_other_main(files: &dyn Files, file: &Path, specifications: &[PathBuf]) -> bool {
    let main = named_like(files, folder(files, file), specifications);
    main.is_some_and(|main| main.file_name() != file.file_name())
}

/// Whether a configuration belongs to a specification, or to none of the others.
fn may_belong(config: &Path, file: &Path, specifications: &[PathBuf]) -> bool {
    owner(config, specifications).is_none_or(|owner| owner.file_name() == file.file_name())
}

/// The specification to which a configuration belongs, if there are several: the one whose name is
/// a prefix of the configuration's name, such as `ring.evml` for `ring-lossy.toml`.
fn owner<'f>(config: &Path, specifications: &'f [PathBuf]) -> Option<&'f PathBuf> {
    let config = config.file_stem()?.to_string_lossy();
    let begins = |file: &&PathBuf| {
        let rest = file.file_stem().and_then(|stem| config.strip_prefix(&*stem.to_string_lossy()));
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
    };
    let several = specifications.iter().filter(|_| specifications.len() > 1);
    several.filter(begins).max_by_key(|file| file.as_os_str().len())
}

/// The specification that has the name of its folder.
fn named_like<'f>(
    files: &dyn Files,
    folder: &Path,
    specifications: &'f [PathBuf],
) -> Option<&'f PathBuf> {
    let folder = files.canonical(folder).ok()?;
    specifications.iter().find(|file| file.file_stem() == folder.file_name())
}

/// The path itself if it is a file. For a folder, its only specification, or the one that is named
/// after the folder. For a Rust file whose `event_class!` names a file, that file.
pub fn specification(files: &dyn Files, path: &Path) -> Result<PathBuf> {
    if !files.is_folder(path) {
        let text = path.to_string_lossy();
        let Some(address) = Address::of(&text) else { return Ok(path.to_owned()) };
        let (Located::File(path) | Located::Embedded { path, .. }) =
            rust::locate(files, address).map_err(not_located)?;
        return Ok(path.into());
    }
    match &with_ending(files, path, "evml")?[..] {
        [only] => Ok(only.clone()),
        [] => {
            let error =
                Error::environment(format!("there is no specification in `{}`", path.display()));
            if files.is_file(&path.join("Cargo.toml")) {
                return Err(error.help("name the Rust file that calls `event_class!`"));
            }
            Err(error)
        }
        several if let Some(main) = named_like(files, path, several) => Ok(main.clone()),
        _ => Err(Error::environment(format!(
            "there are several specifications in `{}`: name one of them",
            path.display()
        ))),
    }
}
