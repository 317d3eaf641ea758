//! Finds, reads and parses the files that a specification includes.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::{Path, PathBuf};

use evc_base::{Diagnostic, FileId, Label, SourceMap, Span, codes};
use evc_sema::{Includes, NotIncluded};
use evc_spec::BLOCK_FOLDER;
use evc_stdlib::BLOCKS;
use evc_syntax::ast::{self, ItemKind, Program};
use evc_syntax::{Fields, find_tight_cons, format_including, parse_including};

use crate::library;
use crate::loader::{Loader, normalise_path};

/// The extensions that are tried for an included file, in order.
const ENDINGS: &[&str] = &[".evml", ".esh", ".eml"];

/// The capitalised extensions that other systems use. They are tried too, but the error for a
/// missing file does not list them.
const OTHER_ENDINGS: &[&str] = &[".EVML", ".ESH", ".EML", ".Evml", ".Esh", ".Eml"];

/// The error message for a Rust file that refers to other files but is in no package. The name of
/// the Rust file is appended.
pub const NO_PACKAGE: &str = "paths are relative to the folder of the package, but no `Cargo.toml` with `[package]` is above";

/// The files that a specification includes, directly or indirectly.
#[derive(Debug, Default)]
pub struct Included {
    /// The syntax trees of the files, and which file each `include` refers to.
    pub texts: Includes,
    /// The included files, in the order in which they were read.
    pub files: Vec<FileId>,
    /// The field names of the record types in the included files.
    pub fields: Fields,
    /// The parser's diagnostics for the included files and for the specification.
    pub diagnostics: Vec<Diagnostic>,
}

impl Included {
    /// Allows the included files and `others` to use the library without imports, unless they are
    /// EventML files. Returns the files that are allowed to.
    pub fn exempt_from_imports(
        &mut self,
        sources: &SourceMap,
        others: impl IntoIterator<Item = FileId>,
    ) -> BTreeSet<FileId> {
        let mut spared: BTreeSet<_> =
            others.into_iter().chain(self.files.iter().copied()).collect();
        spared.retain(|file| library::needs_no_imports(&sources.source(*file).name));
        for file in &spared {
            self.texts.exempt_from_imports(*file);
        }
        spared
    }
}

/// Parses `file` and every file that it includes or refines.
///
/// Only the syntax tree of a file says what it includes, but the record fields of its includes
/// decide whether a dot is a field access. So a file is parsed again if its includes have records.
pub fn parse_with_includes(
    loader: &dyn Loader,
    sources: &mut SourceMap,
    file: FileId,
) -> (Program, Included) {
    let (mut program, mut diagnostics) = evc_syntax::parse(file, &sources.source(file).text);
    let mut included = load_includes(loader, sources, &program);
    if !included.fields.is_empty() {
        (program, diagnostics) =
            parse_including(&included.fields, file, &sources.source(file).text);
    }
    included.diagnostics.splice(0..0, diagnostics);
    (program, included)
}

/// Returns the record fields that are declared in the files that `program` includes, directly or
/// indirectly.
fn included_fields(texts: &Includes, program: &Program) -> Fields {
    let mut found: BTreeMap<FileId, &Program> = BTreeMap::new();
    let mut left = vec![program];
    while let Some(program) = left.pop() {
        for name in include_names(program) {
            if let Some(Ok(file)) = texts.find(name.span.file, &name.text)
                && let Some(text) = texts.program(*file)
                && found.insert(*file, text).is_none()
            {
                left.push(text);
            }
        }
    }
    Fields::from_programs(found.into_values())
}

/// Formats the source text of `file`. Loads its includes, or its specification if it is a proof,
/// because their record fields affect how dots are parsed.
///
/// # Errors
/// If it has errors, or if the meaning of a dot depends on a file that cannot be read.
pub fn format(
    loader: &dyn Loader,
    sources: &SourceMap,
    file: FileId,
) -> Result<String, Vec<Diagnostic>> {
    if let Some(stem) = sources.source(file).name.strip_suffix(".proof") {
        return format_proof(loader, sources, file, &format!("{stem}.evml"));
    }
    let (program, included) = parse_with_includes(loader, &mut sources.clone(), file);
    let is_read = |name: &&ast::Name| matches!(included.texts.find(file, &name.text), Some(Ok(_)));
    if let Some(missing) = include_names(&program).find(|name| !is_read(name))
        && let Some(dot) = find_tight_cons(&program)
    {
        let message = format!("the included file `{}` cannot be read", missing.text);
        let error = Diagnostic::error(codes::INCLUDE_NOT_FOUND, missing.span, message)
            .label(
                dot,
                "this `.` builds a list, unless the included file has a record with this field",
            )
            .help("format the text in a folder where the included file can be found");
        return Err(vec![error]);
    }
    format_including(&included.fields, file, &sources.source(file).text)
}

/// Formats the proof `file`, using the record fields of its specification at `path`.
fn format_proof(
    loader: &dyn Loader,
    sources: &SourceMap,
    file: FileId,
    path: &str,
) -> Result<String, Vec<Diagnostic>> {
    let text = &sources.source(file).text;
    let Ok(specification) = loader.load(path) else {
        let Some(dot) = find_tight_cons(&evc_syntax::parse(file, text).0) else {
            return evc_syntax::format(file, text);
        };
        let message = format!("this `.` may select a field of `{path}`, which cannot be read");
        let error = Diagnostic::error(codes::INCLUDE_NOT_FOUND, dot, message)
            .help("format the proof beside its specification");
        return Err(vec![error]);
    };
    let mut sources = sources.clone();
    let specification = sources.add(path, specification);
    let (program, included) = parse_with_includes(loader, &mut sources, specification);
    format_including(
        &Fields::from_programs(included.texts.programs().chain([&program])),
        file,
        text,
    )
}

/// Reads and parses every file that `program` includes or refines, directly or indirectly. Each
/// file is read once.
pub fn load_includes(loader: &dyn Loader, sources: &mut SourceMap, program: &Program) -> Included {
    let mut included = Included::default();
    let mut known = BTreeMap::new();
    let mut places = Vec::new();
    let mut left: VecDeque<ast::Name> =
        refined_names(program).chain(include_names(program)).cloned().collect();
    if let Some(root) = left.front().map(|name| name.span.file) {
        known.insert(normalise_path(Path::new(&sources.source(root).name)), root);
    }
    while let Some(name) = left.pop_front() {
        let by = name.span.file;
        let found = locate_and_read_include(loader, sources, &mut known, &name);
        if let Ok((file, true)) = found {
            let program =
                included.parse_included_file(sources, &Fields::default(), file, name.span);
            included.files.push(file);
            places.push((file, name.span));
            left.extend(include_names(&program).cloned());
            included.texts.add_program(file, program);
        }
        included.texts.record_resolution(by, name.text, found.map(|(file, _)| file));
    }
    for (file, place) in places {
        let text = included.texts.program(file).expect("a file that was read has a tree");
        let fields = included_fields(&included.texts, text);
        if !fields.is_empty() {
            included.diagnostics.retain(|finding| finding.primary.span.file != file);
            let again = included.parse_included_file(sources, &fields, file, place);
            included.texts.add_program(file, again);
        }
    }
    included.fields = included_fields(&included.texts, program);
    included
}

/// Returns the file name in each `include` declaration of `program`.
fn include_names(program: &Program) -> impl Iterator<Item = &ast::Name> {
    program.items.iter().filter_map(|item| match &item.kind {
        ItemKind::Include { file, .. } => Some(file),
        _ => None,
    })
}

/// Returns the file name in each `refines` declaration of `program`. The refinements of an included
/// file are checked only when that file is analysed on its own.
fn refined_names(program: &Program) -> impl Iterator<Item = &ast::Name> {
    program.items.iter().filter_map(|item| match &item.kind {
        ItemKind::Refines { file, .. } => Some(file),
        _ => None,
    })
}

/// Finds the file that `include name` refers to, and adds it to `sources` unless it is in `known`.
/// Returns its ID and whether it was newly read.
fn locate_and_read_include(
    loader: &dyn Loader,
    sources: &mut SourceMap,
    known: &mut BTreeMap<PathBuf, FileId>,
    name: &ast::Name,
) -> Result<(FileId, bool), NotIncluded> {
    let including = sources.source(name.span.file);
    let included = ast::Included::parse(&name.text);
    let folder = match including.embedding() {
        Some(_) if matches!(included, ast::Included::Standard(_)) => "",
        Some(embedding) => embedding
            .folder
            .as_deref()
            .ok_or_else(|| NotIncluded::Unreadable(format!("{NO_PACKAGE} `{}`", including.name)))?,
        None => directory_of(&including.name),
    };
    let mut tried = Vec::new();
    for Candidate { path, is_usual } in candidate_paths(folder, &included) {
        let key = normalise_path(Path::new(&path));
        if let Some(file) = known.get(&key) {
            return Ok((*file, false));
        }
        let text = match &included {
            ast::Included::Standard(name) => Ok(building_block_source(name)?.to_owned()),
            ast::Included::Name(_) | ast::Included::Path(_) => loader.load(&path),
        };
        match text {
            Ok(text) => {
                let file = sources.add(path, text);
                known.insert(key, file);
                return Ok((file, true));
            }
            Err(error) if error.is_not_found() => tried.extend(is_usual.then_some(path)),
            Err(error) => return Err(NotIncluded::Unreadable(error.to_string())),
        }
    }
    Err(NotIncluded::Missing(tried))
}

/// A path at which an included file may be.
struct Candidate {
    path: String,
    /// Whether the error for a missing file lists this path.
    is_usual: bool,
}

/// Returns the paths to try, in order, for the file `included` when the including file is in the
/// directory `folder`.
fn candidate_paths(folder: &str, included: &ast::Included) -> Vec<Candidate> {
    let usual = |path| Candidate { path, is_usual: true };
    match included {
        ast::Included::Standard(name) => vec![usual(format!("{BLOCK_FOLDER}{name}.evml"))],
        ast::Included::Path(path) if Path::new(path).has_root() => vec![usual(path.to_string())],
        // The path `-` would be standard input.
        ast::Included::Path(path) if path == "-" => vec![usual(format!("{folder}./-"))],
        ast::Included::Path(path) => vec![usual(format!("{folder}{path}"))],
        // An operator is also a name, but no file has such a name.
        ast::Included::Name(name) if !name.starts_with(char::is_alphabetic) => Vec::new(),
        ast::Included::Name(name) => {
            let beside = |ending: &&str| format!("{folder}{name}{ending}");
            // A specification with configurations is in its own directory.
            let own_folder = format!("{folder}../{name}/{name}.evml");
            let others = OTHER_ENDINGS.iter().map(beside);
            let others = others.map(|path| Candidate { path, is_usual: false });
            ENDINGS.iter().map(beside).chain([own_folder]).map(usual).chain(others).collect()
        }
    }
}

/// Returns the source text of the building block `name`, or an error that lists all blocks.
fn building_block_source(name: &str) -> Result<&'static str, NotIncluded> {
    let names = || BLOCKS.iter().map(|(name, _)| (*name).to_owned()).collect();
    let found = BLOCKS.iter().find(|(known, _)| *known == name);
    found.map(|(_, text)| *text).ok_or_else(|| NotIncluded::NoBlock(names()))
}

/// Returns the directory of the file `path`, with a trailing separator. It is empty, which means
/// the current directory, for a bare file name or standard input.
pub fn directory_of(path: &str) -> &str {
    let end = path.rfind(['/', '\\']).map_or(0, |at| at + 1);
    path.get(..end).unwrap_or("")
}

impl Included {
    /// Parses the included `file` with the record `fields` of its own includes, and labels its
    /// diagnostics with the location of the `include`.
    fn parse_included_file(
        &mut self,
        sources: &SourceMap,
        fields: &Fields,
        file: FileId,
        include: Span,
    ) -> Program {
        let (program, found) = parse_including(fields, file, &sources.source(file).text);
        let label = Label { span: include, text: "included here".to_owned() };
        self.diagnostics.extend(found.into_iter().map(|mut finding| {
            finding.labels.push(label.clone());
            finding
        }));
        program
    }
}
