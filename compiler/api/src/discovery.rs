//! Finds the configurations beside a specification, and the specifications in a folder.

use std::path::{Path, PathBuf};

use evc_base::{FileId, similar};
use evc_config::fields::{File, has_key};
use evc_driver::Files;

use crate::error::{Error, Result};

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
pub fn to_verify(files: &dyn Files, path: &Path, named: Option<&Path>) -> Result<Vec<Pair>> {
    let configurations = match named {
        Some(_) => Vec::new(),
        None => with_table(files, folder(files, path), "verify")?,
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
    let (mut belonging, others): (Vec<_>, Vec<_>) =
        configurations.into_iter().partition(|config| may_belong(config, &file, &specifications));
    // As for the whole folder, configurations without an owner belong to the specification that is
    // named after the folder.
    let main = named_like(files, folder(files, path), &specifications);
    let has_owner = |config: &PathBuf| owner(config, &specifications).is_some();
    if main.is_some_and(|main| main.file_name() != file.file_name())
        && belonging.iter().any(has_owner)
    {
        belonging.retain(has_owner);
    }
    let used = match belonging.is_empty() {
        true if files.is_file(&namesake(&file)) => vec![namesake(&file)],
        true => others,
        false => belonging,
    };
    Ok(used.into_iter().map(|config| Pair::new(&file, config)).collect())
}

/// The specification at `path`, which may be its folder, with the configuration `named`. The
/// default is the configuration with the specification's name, or else the only configuration
/// beside the specification.
pub fn usual(files: &dyn Files, path: &Path, named: Option<&Path>) -> Result<Pair> {
    let file = specification(files, path)?;
    if let Some(named) = named {
        return Ok(Pair::new(&file, named.to_owned()));
    }
    if files.is_file(&namesake(&file)) {
        return Ok(Pair::new(&file, namesake(&file)));
    }
    if file == Path::new("-") {
        let message = "a specification on standard input has no configuration beside it";
        return Err(Error::environment(message).help("name one with `--config`"));
    }
    // If the specification is missing, that is the error.
    files.load(&file.to_string_lossy())?;
    let specifications = with_ending(files, folder(files, &file), "evml")?;
    let mut found = with_table(files, folder(files, &file), "locations")?;
    found.retain(|config| may_belong(config, &file, &specifications));
    match &found[..] {
        [only] => Ok(Pair::new(&file, only.clone())),
        [] => Err(Error::environment(format!(
            "there is no configuration beside `{}`",
            file.display()
        ))
        .help(format!("write `{}`, or name one with `--config`", namesake(&file).display()))),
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
    let specifications = with_ending(files, folder(files, file), "evml").unwrap_or_default();
    let with = |table| {
        let found = with_table(files, folder(files, file), table).ok()?;
        found.into_iter().find(|config| may_belong(config, file, &specifications))
    };
    let usual = usual(files, file, None).ok().map(|pair| pair.configuration);
    usual.or_else(|| with("verify")).or_else(|| with("locations"))
}

/// The TOML files beside a specification that may be its configurations, the one with its name
/// first. There are none if the folder cannot be listed.
pub fn beside(files: &dyn Files, file: &Path) -> Vec<PathBuf> {
    let listed = |ending| with_ending(files, folder(files, file), ending).unwrap_or_default();
    let specifications = listed("evml");
    let mut found = listed("toml");
    found.retain(|config| files.is_file(file) && may_belong(config, file, &specifications));
    found.sort_by_key(|config| config.file_stem() != file.file_stem());
    found
}

/// The path itself if it is a folder, otherwise the folder that contains the file.
fn folder<'p>(files: &dyn Files, path: &'p Path) -> &'p Path {
    let parent = path.parent().filter(|folder| !folder.as_os_str().is_empty());
    if files.is_folder(path) { path } else { parent.unwrap_or(Path::new(".")) }
}

/// The configuration with the name of a specification.
fn namesake(specification: &Path) -> PathBuf {
    specification.with_extension("toml")
}

/// The files of a folder with the given extension, sorted.
fn with_ending(files: &dyn Files, folder: &Path, ending: &str) -> Result<Vec<PathBuf>> {
    let failed = |error| Error::environment(format!("cannot read `{}`: {error}", folder.display()));
    let mut found = files.entries(folder).map_err(failed)?;
    found.retain(|path| {
        path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case(ending))
    });
    found.sort();
    let shown = |path: PathBuf| path.strip_prefix(".").map_or(path.clone(), Path::to_owned);
    Ok(found.into_iter().map(shown).collect())
}

/// The TOML files of a folder that have a table with a name.
fn with_table(files: &dyn Files, folder: &Path, name: &str) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for path in with_ending(files, folder, "toml")? {
        let text = files.text(&path)?;
        // An invalid TOML file is reported only if it is the requested configuration.
        if has_key(&text, name) || misspells(&text, name) {
            found.push(path);
        }
    }
    Ok(found)
}

/// Whether a text is a configuration with a table whose name resembles `name`. It has to be read,
/// so that its author gets an error, and not a success without it.
fn misspells(text: &str, name: &str) -> bool {
    let Ok(file) = File::parse(FileId(0), text, "") else { return false };
    let table = file.table();
    // The beginning of a long key counts, as that of `verification` does.
    let keys = table.fields.iter().map(|field| field.key.get(..name.len()).unwrap_or(field.key));
    let resembles = keys.clone().any(|key| key == name) || similar(name, keys).is_some();
    table.get("locations").is_some() && resembles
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
/// after the folder.
pub fn specification(files: &dyn Files, path: &Path) -> Result<PathBuf> {
    if !files.is_folder(path) {
        return Ok(path.to_owned());
    }
    match &with_ending(files, path, "evml")?[..] {
        [only] => Ok(only.clone()),
        [] => Err(Error::environment(format!("there is no specification in `{}`", path.display()))),
        several if let Some(main) = named_like(files, path, several) => Ok(main.clone()),
        _ => Err(Error::environment(format!(
            "there are several specifications in `{}`: name one of them",
            path.display()
        ))),
    }
}
