//! Reads a specification inside a Rust file: the arguments of a call of `event_class!`.
//!
//! The macro gets their tokens from rustc. A command gets the same tokens from `lexer`, and `calls`
//! finds and chooses the call. From there on, both take one way: `form` tells a file, a string and
//! tokens apart, and `translation` writes evml, which the compiler reads like any other text. An
//! [`Embedding`] leads from that text back to the Rust file, and `spelling` words the diagnostics.

mod calls;
mod form;
mod lexer;
mod spelling;
mod string;
#[cfg(test)]
mod tests;
mod token;
mod translation;

use std::collections::BTreeSet;
use std::path::Path;

use evc_base::{Diagnostic, Embedding, FileId, SourceMap, codes};
use evc_config::fields::has_key;
use evc_spec::Analysis;
use evc_syntax::ast::{self, ItemKind};

use crate::include::{self, NO_PACKAGE};
use crate::loader::{LoadError, Loader, normalized};
use crate::root::Root;
use calls::Call;
use form::Form;
pub use spelling::{respelled, respelled_remark};
pub use token::{Arguments, Kind, Mistake, Place, Token};

/// The playground has no Rust files, and its visitors should not download the code that reads them.
const IS_SUPPORTED: bool = !cfg!(target_family = "wasm");

const MANIFEST: &str = "Cargo.toml";

/// The search for a manifest looks into this many folders at most. A loader does not tell where a
/// relative path reaches the root.
const FOLDERS_MAX: usize = 64;

/// A path that names a specification inside a Rust file, such as `src/main.rs:lock`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Address<'p> {
    /// The path of the Rust file.
    pub file: &'p str,
    /// This name chooses among the specifications of the file.
    pub choice: Option<&'p str>,
}

impl<'p> Address<'p> {
    /// Takes a path apart, if it names a Rust file.
    #[inline]
    pub fn of(path: &'p str) -> Option<Self> {
        if !IS_SUPPORTED {
            return None;
        }
        let address = match path.rsplit_once(':') {
            Some((file, name)) if !name.contains(['/', '\\', '.']) => {
                Self { file, choice: Some(name) }
            }
            _ => Self { file: path, choice: None },
        };
        address.file.ends_with(".rs").then_some(address)
    }

    /// Returns the file of any path: `main.rs` for `main.rs:lock`, and `a.evml` for `a.evml`.
    pub fn file_of(path: &'p str) -> &'p str {
        Self::of(path).map_or(path, |address| address.file)
    }
}

/// Tells where the specification of an [`Address`] is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Located {
    /// The call names the file with this path.
    File(String),
    /// The call contains the specification.
    Embedded {
        /// This address has a name exactly if the file has several specifications.
        path: String,
        /// This name chooses the specification.
        name: String,
        /// The package is in this folder, which is empty or ends in a separator.
        package: Option<String>,
    },
}

/// Says why an [`Address`] leads to no specification.
#[derive(Debug)]
pub enum NotLocated {
    /// The Rust file cannot be read.
    Load(LoadError),
    /// The Rust file has these errors.
    Refused(SourceMap, Vec<Diagnostic>),
}

/// Finds the specification of an address, and does not translate it.
///
/// # Errors
/// If the file cannot be read, or the address does not choose exactly one specification.
pub fn locate(loader: &dyn Loader, address: Address<'_>) -> Result<Located, NotLocated> {
    let host = load_host(loader, address.file).map_err(NotLocated::Load)?;
    let located = || {
        let Chosen { call, name, site } = choose(loader, address, &host)?;
        match Form::of(&call.arguments)? {
            Form::File { path, place } => Ok(Located::File(site.resolve(&path, &place)?)),
            Form::Text(_) | Form::Tokens => {
                Ok(Located::Embedded { path: site.path, name, package: site.package })
            }
        }
    };
    located().map_err(|mistakes| {
        let Root { sources, refusals, .. } = refused(address.file, &host, mistakes);
        NotLocated::Refused(sources, refusals)
    })
}

/// Lists the names that choose the specifications of a Rust file. A file that cannot be read as
/// Rust has none.
pub fn specification_names(loader: &dyn Loader, file: &str) -> Vec<String> {
    match load_host(loader, file).map(|host| calls::find(&host)) {
        Ok(Ok(calls)) => calls::distinct_names(&calls).into_iter().flatten().collect(),
        Ok(Err(_)) | Err(_) => Vec::new(),
    }
}

/// Whether a text of Rust may call `event_class!`. A text that is being edited may have no tokens,
/// and then the name of the macro is enough.
pub fn has_specification(text: &str) -> bool {
    calls::find(text).map_or_else(|_| text.contains("event_class"), |calls| !calls.is_empty())
}

/// Returns the path of the manifest from whose folder an embedded specification includes files.
pub fn manifest(analysis: &Analysis) -> Option<String> {
    let package = analysis.sources.source(analysis.file).embedding()?.folder.as_ref()?;
    Some(format!("{package}{MANIFEST}"))
}

/// Loads the specification of an address, for a command.
pub(crate) fn load(loader: &dyn Loader, address: Address<'_>) -> Result<Root, LoadError> {
    let host = load_host(loader, address.file)?;
    let chosen = choose(loader, address, &host);
    let root = chosen.and_then(|Chosen { call, site, .. }| site.load(loader, &call.arguments));
    Ok(root.unwrap_or_else(|mistakes| refused(address.file, &host, mistakes)))
}

/// Loads the specification of a call, for the macro.
pub(crate) fn load_call(
    loader: &dyn Loader,
    file: &str,
    arguments: &Arguments,
) -> Result<Root, Vec<Mistake>> {
    let site = Site { file, path: file.to_owned(), host: None, package: Some(String::new()) };
    site.load(loader, arguments)
}

/// Loads a Rust file as rustc does, which removes the carriage returns even inside strings.
fn load_host(loader: &dyn Loader, file: &str) -> Result<String, LoadError> {
    Ok(loader.load(file)?.trim_start_matches('\u{feff}').replace("\r\n", "\n"))
}

/// The call that an address chooses.
struct Chosen<'h> {
    call: Call,
    name: String,
    site: Site<'h>,
}

fn choose<'h>(
    loader: &dyn Loader,
    address: Address<'h>,
    host: &'h str,
) -> Result<Chosen<'h>, Vec<Mistake>> {
    let file = address.file;
    let mut calls = calls::find(host)?;
    let index = calls::choose(&calls, file, address.choice)?;
    let stem = || ast::Included::Path(file.into()).stem().to_owned();
    let name = calls::distinct_names(&calls).swap_remove(index).unwrap_or_else(stem);
    let path = if calls.len() > 1 { format!("{file}:{name}") } else { file.to_owned() };
    let site = Site { file, path, host: Some(host), package: package_of(loader, file) };
    Ok(Chosen { call: calls.swap_remove(index), name, site })
}

/// Finds the folder that cargo gives to the macro as `CARGO_MANIFEST_DIR`: the nearest one above a
/// file whose manifest has a package.
fn package_of(loader: &dyn Loader, file: &str) -> Option<String> {
    let mut folder = normalized(Path::new(include::folder(file)));
    for _ in 0..FOLDERS_MAX {
        let manifest = folder.join(MANIFEST).display().to_string();
        if loader.load(&manifest).is_ok_and(|text| has_key(&text, "package")) {
            return Some(include::folder(&manifest).to_owned());
        }
        if folder.has_root() && folder.parent().is_none() {
            break;
        }
        folder = normalized(&folder.join(".."));
    }
    None
}

/// Makes an empty specification, with the mistakes of a Rust file as its errors.
fn refused(name: &str, host: &str, mistakes: Vec<Mistake>) -> Root {
    let mut sources = SourceMap::new();
    let file = sources.add(name, "");
    let host = sources.add(name, host);
    let refusals = mistakes.into_iter().map(|it| it.into_diagnostic(&sources, host)).collect();
    Root { sources, file, refusals }
}

/// Tells where a call stands.
struct Site<'h> {
    /// The name of the Rust file.
    file: &'h str,
    /// The address of the call.
    path: String,
    /// The text of the Rust file, which the macro does not have.
    host: Option<&'h str>,
    /// The folder of the package.
    package: Option<String>,
}

impl Site<'_> {
    /// Loads or translates the specification in the arguments of the call.
    fn load(&self, loader: &dyn Loader, arguments: &Arguments) -> Result<Root, Vec<Mistake>> {
        let start = arguments.place.start;
        let mut embedding = Embedding::new(self.path.clone(), self.package.clone(), start);
        let text = match Form::of(arguments)? {
            Form::File { path, place } => {
                let root = Root::load(loader, &self.resolve(&path, &place)?);
                return root.map_err(|error| vec![unreadable(&place, error.to_string())]);
            }
            Form::Text(characters) => translation::of_string(&characters, &mut embedding),
            Form::Tokens => {
                embedding.is_respelled = true;
                let processes = self.included_processes(loader, &arguments.tokens, &embedding)?;
                translation::of_tokens(&arguments.tokens, processes, &mut embedding)?
            }
        };
        let mut sources = SourceMap::new();
        let file = sources.add_embedded(self.file, text, embedding, self.host.map(str::to_owned));
        Ok(Root { sources, file, refusals: Vec::new() })
    }

    /// Returns the path of the file that the call names at a place.
    fn resolve(&self, path: &str, place: &Place) -> Result<String, Vec<Mistake>> {
        match self.package.as_deref() {
            None => Err(vec![unreadable(place, format!("{NO_PACKAGE} `{}`", self.file))]),
            Some(_) if Path::new(path).has_root() => Ok(path.to_owned()),
            // The path `-` would be standard input.
            Some("") if path == "-" => Ok("./-".to_owned()),
            Some(package) => Ok(format!("{package}{path}")),
        }
    }

    /// Lists the processes of the files that some tokens include, by their names in the tokens,
    /// such as `echo_Echo`. Only they tell `echo_Echo::state` from a function with a type argument.
    fn included_processes(
        &self,
        loader: &dyn Loader,
        tokens: &[Token],
        embedding: &Embedding,
    ) -> Result<BTreeSet<String>, Vec<Mistake>> {
        let mut embedding = embedding.clone();
        let draft = translation::of_tokens(tokens, BTreeSet::new(), &mut embedding)?;
        if !draft.contains("::state") {
            return Ok(BTreeSet::new());
        }
        let mut sources = SourceMap::new();
        let file = sources.add_embedded(self.file, draft, embedding, None);
        Ok(processes_of_includes(loader, &mut sources, file))
    }
}

/// Lists the processes that the direct includes of a file declare, each with its prefix.
fn processes_of_includes(
    loader: &dyn Loader,
    sources: &mut SourceMap,
    including: FileId,
) -> BTreeSet<String> {
    let (program, included) = include::parse(loader, sources, including);
    let mut processes = BTreeSet::new();
    for item in &program.items {
        let ItemKind::Include { file, alias, .. } = &item.kind else { continue };
        // The analysis reports a file that is missing.
        let Some(Ok(found)) = included.texts.find(including, &file.text) else { continue };
        let Some(text) = included.texts.program(*found) else { continue };
        let written = ast::Included::of(&file.text);
        let prefix = alias.as_ref().or(text.name.as_ref()).map_or(written.stem(), |it| &it.text);
        for item in &text.items {
            if let ItemKind::Process(process) = &item.kind {
                processes.insert(format!("{prefix}_{}", process.name.text));
            }
        }
    }
    processes
}

/// Makes the error for a file that a call names, but that cannot be read.
fn unreadable(place: &Place, message: String) -> Mistake {
    let help = "give the path from the folder of the package's `Cargo.toml`";
    Mistake::new(codes::INCLUDE_NOT_FOUND, place, message, help)
}
