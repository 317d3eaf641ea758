//! Reads a specification inside a Rust file: the arguments of a call of `event_class!`.
//!
//! The macro receives these tokens from rustc. A command obtains the same tokens from `lexer`, and
//! `calls` finds and chooses the invocation. From there on, both take the same path: `form`
//! distinguishes a file, a string and tokens, and `translation` writes evml, which the compiler
//! reads like any other source. An [`Embedding`] maps that source back to the Rust file, and
//! `spelling` rewrites diagnostics in the macro's syntax.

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
use crate::loader::{LoadError, Loader, normalise_path};
use crate::root::Root;
use calls::Call;
use form::Form;
pub use spelling::{respelled, respelled_remark};
pub use token::{Arguments, Kind, Mistake, Place, Token};

/// Whether specifications inside Rust files are supported. The playground has no Rust files, and
/// its visitors should not download the code that reads them.
const IS_SUPPORTED: bool = !cfg!(target_family = "wasm");

const MANIFEST: &str = "Cargo.toml";

/// The maximum number of directories that are searched for a manifest. A limit is needed because a
/// loader does not report when a relative path reaches the root.
const FOLDERS_MAX: usize = 64;

/// A path that names a specification inside a Rust file, such as `src/main.rs:lock`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Address<'p> {
    /// The path of the Rust file.
    pub file: &'p str,
    /// The name after the colon, which selects one of the file's specifications.
    pub choice: Option<&'p str>,
}

impl<'p> Address<'p> {
    /// Splits `path` into a Rust file and an optional specification name, as in `src/main.rs:lock`.
    /// Returns `None` if the file does not end in `.rs`.
    #[inline]
    pub fn parse(path: &'p str) -> Option<Self> {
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
        Self::parse(path).map_or(path, |address| address.file)
    }
}

/// Where the specification that an [`Address`] names is stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Located {
    /// In the evml file with this path, which the macro invocation names.
    File(String),
    /// In the macro invocation itself.
    Embedded {
        /// The address of the specification. It includes `:name` exactly if the file has several
        /// specifications.
        path: String,
        /// The name that selects the specification in its file.
        name: String,
        /// The directory of the package, which is empty or ends in a separator.
        package: Option<String>,
    },
}

/// Why an [`Address`] does not lead to a specification.
#[derive(Debug)]
pub enum NotLocated {
    /// The Rust file cannot be read.
    Load(LoadError),
    /// The Rust file has these errors.
    Refused(SourceMap, Vec<Diagnostic>),
}

/// Finds where the specification that `address` names is stored, without translating it.
///
/// # Errors
/// If the file cannot be read, or the address does not choose exactly one specification.
pub fn locate(loader: &dyn Loader, address: Address<'_>) -> Result<Located, NotLocated> {
    let host = load_rust_file(loader, address.file).map_err(NotLocated::Load)?;
    let located = || {
        let Chosen { call, name, site } = select_invocation(loader, address, &host)?;
        match Form::from_arguments(&call.arguments)? {
            Form::File { path, place } => Ok(Located::File(site.resolve_path(&path, &place)?)),
            Form::Text(_) | Form::Tokens => {
                Ok(Located::Embedded { path: site.path, name, package: site.package })
            }
        }
    };
    located().map_err(|mistakes| {
        let Root { sources, refusals, .. } = root_with_errors(address.file, &host, mistakes);
        NotLocated::Refused(sources, refusals)
    })
}

/// Returns the names by which the specifications in the Rust `file` can be selected. A file that
/// cannot be read as Rust has none.
pub fn specification_names(loader: &dyn Loader, file: &str) -> Vec<String> {
    match load_rust_file(loader, file).map(|host| calls::find_invocations(&host)) {
        Ok(Ok(calls)) => calls::distinct_names(&calls).into_iter().flatten().collect(),
        Ok(Err(_)) | Err(_) => Vec::new(),
    }
}

/// Returns whether the Rust source `text` may invoke `event_class!`. If it cannot be tokenised, as
/// may happen during editing, any occurrence of the macro's name counts.
pub fn has_specification(text: &str) -> bool {
    calls::find_invocations(text)
        .map_or_else(|_| text.contains("event_class"), |calls| !calls.is_empty())
}

/// If the analysed specification is embedded in Rust, returns the path of the `Cargo.toml` from
/// whose directory it includes files.
pub fn manifest_path(analysis: &Analysis) -> Option<String> {
    let package = analysis.sources.source(analysis.file).embedding()?.folder.as_ref()?;
    Some(format!("{package}{MANIFEST}"))
}

/// Loads the specification that `address` names in a Rust file, for a command. Errors in the Rust
/// file are returned in the `refusals` of the result.
pub(crate) fn load_from_address(
    loader: &dyn Loader,
    address: Address<'_>,
) -> Result<Root, LoadError> {
    let host = load_rust_file(loader, address.file)?;
    let chosen = select_invocation(loader, address, &host);
    let root = chosen
        .and_then(|Chosen { call, site, .. }| site.load_specification(loader, &call.arguments));
    Ok(root.unwrap_or_else(|mistakes| root_with_errors(address.file, &host, mistakes)))
}

/// Loads the specification from the `arguments` of an `event_class!` invocation, for the macro
/// itself.
pub(crate) fn load_call(
    loader: &dyn Loader,
    file: &str,
    arguments: &Arguments,
) -> Result<Root, Vec<Mistake>> {
    let site = Site { file, path: file.to_owned(), host: None, package: Some(String::new()) };
    site.load_specification(loader, arguments)
}

/// Loads the Rust `file` as rustc does: with `\r\n` replaced by `\n`, even inside strings.
fn load_rust_file(loader: &dyn Loader, file: &str) -> Result<String, LoadError> {
    Ok(loader.load(file)?.replace("\r\n", "\n"))
}

/// The macro invocation that an address selects.
struct Chosen<'h> {
    call: Call,
    name: String,
    site: Site<'h>,
}

/// Finds the `event_class!` invocation that `address` selects in the Rust source `host`.
fn select_invocation<'h>(
    loader: &dyn Loader,
    address: Address<'h>,
    host: &'h str,
) -> Result<Chosen<'h>, Vec<Mistake>> {
    let file = address.file;
    let mut calls = calls::find_invocations(host)?;
    let index = calls::select_by_name(&calls, file, address.choice)?;
    let stem = || ast::Included::Path(file.into()).stem().to_owned();
    let name = calls::distinct_names(&calls).swap_remove(index).unwrap_or_else(stem);
    let path = if calls.len() > 1 { format!("{file}:{name}") } else { file.to_owned() };
    let site = Site { file, path, host: Some(host), package: find_package_directory(loader, file) };
    Ok(Chosen { call: calls.swap_remove(index), name, site })
}

/// Returns the directory that cargo passes to the macro as `CARGO_MANIFEST_DIR`: the nearest one
/// above `file` whose `Cargo.toml` declares a package.
fn find_package_directory(loader: &dyn Loader, file: &str) -> Option<String> {
    let mut folder = normalise_path(Path::new(include::directory_of(file)));
    for _ in 0..FOLDERS_MAX {
        let manifest = folder.join(MANIFEST).display().to_string();
        if loader.load(&manifest).is_ok_and(|text| has_key(&text, "package")) {
            return Some(include::directory_of(&manifest).to_owned());
        }
        if folder.has_root() && folder.parent().is_none() {
            break;
        }
        folder = normalise_path(&folder.join(".."));
    }
    None
}

/// Creates an empty specification whose errors are the `mistakes` found in the Rust source `host`.
fn root_with_errors(name: &str, host: &str, mistakes: Vec<Mistake>) -> Root {
    let mut sources = SourceMap::new();
    let file = sources.add(name, "");
    let host = sources.add(name, host);
    let refusals = mistakes.into_iter().map(|it| it.into_diagnostic(&sources, host)).collect();
    Root { sources, file, refusals }
}

/// The Rust file and the package in which a macro invocation appears.
struct Site<'h> {
    /// The name of the Rust file.
    file: &'h str,
    /// The address of the call.
    path: String,
    /// The source text of the Rust file. It is `None` inside the macro, which has no access to it.
    host: Option<&'h str>,
    /// The directory of the package.
    package: Option<String>,
}

impl Site<'_> {
    /// Loads the file that the macro `arguments` name, or translates the specification that they
    /// contain to evml.
    fn load_specification(
        &self,
        loader: &dyn Loader,
        arguments: &Arguments,
    ) -> Result<Root, Vec<Mistake>> {
        let start = arguments.place.start;
        let mut embedding = Embedding::new(self.path.clone(), self.package.clone(), start);
        let text = match Form::from_arguments(arguments)? {
            Form::File { path, place } => {
                let root = Root::load(loader, &self.resolve_path(&path, &place)?);
                return root
                    .map_err(|error| vec![unreadable_file_error(&place, error.to_string())]);
            }
            Form::Text(characters) => translation::translate_string(&characters, &mut embedding),
            Form::Tokens => {
                embedding.is_respelled = true;
                let processes = self.included_processes(loader, &arguments.tokens, &embedding)?;
                translation::translate_tokens(&arguments.tokens, processes, &mut embedding)?
            }
        };
        let mut sources = SourceMap::new();
        let file = sources.add_embedded(self.file, text, embedding, self.host.map(str::to_owned));
        Ok(Root { sources, file, refusals: Vec::new() })
    }

    /// Resolves `path`, which the macro invocation names at `place`, relative to the package's
    /// directory.
    fn resolve_path(&self, path: &str, place: &Place) -> Result<String, Vec<Mistake>> {
        match self.package.as_deref() {
            None => {
                Err(vec![unreadable_file_error(place, format!("{NO_PACKAGE} `{}`", self.file))])
            }
            Some(_) if Path::new(path).has_root() => Ok(path.to_owned()),
            // The path `-` would be standard input.
            Some("") if path == "-" => Ok("./-".to_owned()),
            Some(package) => Ok(format!("{package}{path}")),
        }
    }

    /// Returns the prefixed names, such as `echo_Echo`, of the processes in the files that `tokens`
    /// include. They are needed to distinguish `echo_Echo::state` from a function with a type
    /// argument.
    fn included_processes(
        &self,
        loader: &dyn Loader,
        tokens: &[Token],
        embedding: &Embedding,
    ) -> Result<BTreeSet<String>, Vec<Mistake>> {
        let mut embedding = embedding.clone();
        let draft = translation::translate_tokens(tokens, BTreeSet::new(), &mut embedding)?;
        if !draft.contains("::state") {
            return Ok(BTreeSet::new());
        }
        let mut sources = SourceMap::new();
        let file = sources.add_embedded(self.file, draft, embedding, None);
        Ok(processes_of_includes(loader, &mut sources, file))
    }
}

/// Returns the prefixed names of the processes that are declared in the direct includes of the file
/// `including`.
fn processes_of_includes(
    loader: &dyn Loader,
    sources: &mut SourceMap,
    including: FileId,
) -> BTreeSet<String> {
    let (program, included) = include::parse_with_includes(loader, sources, including);
    let mut processes = BTreeSet::new();
    for item in &program.items {
        let ItemKind::Include { file, alias, .. } = &item.kind else { continue };
        // The analysis reports a file that is missing.
        let Some(Ok(found)) = included.texts.find(including, &file.text) else { continue };
        let Some(text) = included.texts.program(*found) else { continue };
        let written = ast::Included::parse(&file.text);
        let prefix = alias.as_ref().or(text.name.as_ref()).map_or(written.stem(), |it| &it.text);
        for item in &text.items {
            if let ItemKind::Process(process) = &item.kind {
                processes.insert(format!("{prefix}_{}", process.name.text));
            }
        }
    }
    processes
}

/// Builds the error for a file that a macro invocation names but that cannot be read.
fn unreadable_file_error(place: &Place, message: String) -> Mistake {
    let help = "give the path from the folder of the package's `Cargo.toml`";
    Mistake::new(codes::INCLUDE_NOT_FOUND, place, message, help)
}
