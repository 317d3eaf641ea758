//! Finding and reading the texts that a specification includes.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::{Path, PathBuf};

use evc_base::{Diagnostic, FileId, Label, SourceMap, Span, codes};
use evc_sema::{Includes, NotIncluded};
use evc_spec::BLOCK_FOLDER;
use evc_stdlib::BLOCKS;
use evc_syntax::ast::{self, ItemKind, Program};
use evc_syntax::{Fields, format_including, parse_including, tight_cons};

use crate::library;
use crate::loader::{Loader, normalized};

/// The extensions that are tried for an included file, in order.
const ENDINGS: &[&str] = &[".evml", ".esh", ".eml"];

/// The spellings of other systems. The message about a missing file does not list them.
const OTHER_ENDINGS: &[&str] = &[".EVML", ".ESH", ".EML", ".Evml", ".Esh", ".Eml"];

/// The name of a Rust file follows these words, if the file names others but is in no package.
pub const NO_PACKAGE: &str = "paths are relative to the folder of the package, but no `Cargo.toml` with `[package]` is above";

/// The texts that a specification includes.
#[derive(Debug, Default)]
pub struct Included {
    /// Their trees, and what each `include` refers to.
    pub texts: Includes,
    /// The included files, in the order in which they were read.
    pub files: Vec<FileId>,
    /// The fields of their record types.
    pub fields: Fields,
    /// The parser's diagnostics for them, and for the specification.
    pub diagnostics: Vec<Diagnostic>,
}

impl Included {
    /// Lets the included texts and some others use the library without imports, except those of
    /// EventML. Returns the texts that may.
    pub fn spare_imports(
        &mut self,
        sources: &SourceMap,
        others: impl IntoIterator<Item = FileId>,
    ) -> BTreeSet<FileId> {
        let mut spared: BTreeSet<_> =
            others.into_iter().chain(self.files.iter().copied()).collect();
        spared.retain(|file| library::needs_no_imports(&sources.source(*file).name));
        spared.iter().for_each(|file| self.texts.spare_imports(*file));
        spared
    }
}

/// Parses a file, and all that it includes or refines.
///
/// Only the tree of a text says what it includes, but the fields of its includes decide what its
/// dots mean. So a text is parsed again if its includes have records.
pub fn parse(loader: &dyn Loader, sources: &mut SourceMap, file: FileId) -> (Program, Included) {
    let (mut program, mut diagnostics) = evc_syntax::parse(file, &sources.source(file).text);
    let mut included = load(loader, sources, &program);
    if !included.fields.is_empty() {
        (program, diagnostics) =
            parse_including(&included.fields, file, &sources.source(file).text);
    }
    included.diagnostics.splice(0..0, diagnostics);
    (program, included)
}

/// The fields that the includes of a program declare, directly or indirectly.
fn fields(texts: &Includes, program: &Program) -> Fields {
    let mut found: BTreeMap<FileId, &Program> = BTreeMap::new();
    let mut left = vec![program];
    while let Some(program) = left.pop() {
        for name in names(program) {
            if let Some(Ok(file)) = texts.find(name.span.file, &name.text)
                && let Some(text) = texts.program(*file)
                && found.insert(*file, text).is_none()
            {
                left.push(text);
            }
        }
    }
    Fields::of(found.into_values())
}

/// Formats the text of a file, which may use the fields of its includes, or of its specification if
/// it is a proof.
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
    let (program, included) = parse(loader, &mut sources.clone(), file);
    let is_read = |name: &&ast::Name| matches!(included.texts.find(file, &name.text), Some(Ok(_)));
    if let Some(missing) = names(&program).find(|name| !is_read(name))
        && let Some(dot) = tight_cons(&program)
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

/// Formats the proof of the specification at a path.
fn format_proof(
    loader: &dyn Loader,
    sources: &SourceMap,
    file: FileId,
    path: &str,
) -> Result<String, Vec<Diagnostic>> {
    let text = &sources.source(file).text;
    let Ok(specification) = loader.load(path) else {
        let Some(dot) = tight_cons(&evc_syntax::parse(file, text).0) else {
            return evc_syntax::format(file, text);
        };
        let message = format!("this `.` may select a field of `{path}`, which cannot be read");
        let error = Diagnostic::error(codes::INCLUDE_NOT_FOUND, dot, message)
            .help("format the proof beside its specification");
        return Err(vec![error]);
    };
    let mut sources = sources.clone();
    let specification = sources.add(path, specification);
    let (program, included) = parse(loader, &mut sources, specification);
    format_including(&Fields::of(included.texts.programs().chain([&program])), file, text)
}

/// Reads all files that a program includes, directly or indirectly, each once.
pub fn load(loader: &dyn Loader, sources: &mut SourceMap, program: &Program) -> Included {
    let mut included = Included::default();
    let mut known = BTreeMap::new();
    let mut places = Vec::new();
    let mut left: VecDeque<ast::Name> = refined(program).chain(names(program)).cloned().collect();
    if let Some(root) = left.front().map(|name| name.span.file) {
        known.insert(normalized(Path::new(&sources.source(root).name)), root);
    }
    while let Some(name) = left.pop_front() {
        let by = name.span.file;
        let found = find(loader, sources, &mut known, &name);
        if let Ok((file, true)) = found {
            let program = included.parse(sources, &Fields::default(), file, name.span);
            included.files.push(file);
            places.push((file, name.span));
            left.extend(names(&program).cloned());
            included.texts.add(file, program);
        }
        included.texts.name(by, name.text, found.map(|(file, _)| file));
    }
    for (file, place) in places {
        let text = included.texts.program(file).expect("a file that was read has a tree");
        let fields = fields(&included.texts, text);
        if !fields.is_empty() {
            included.diagnostics.retain(|finding| finding.primary.span.file != file);
            let again = included.parse(sources, &fields, file, place);
            included.texts.add(file, again);
        }
    }
    included.fields = fields(&included.texts, program);
    included
}

/// The names that a program includes.
fn names(program: &Program) -> impl Iterator<Item = &ast::Name> {
    program.items.iter().filter_map(|item| match &item.kind {
        ItemKind::Include { file, .. } => Some(file),
        _ => None,
    })
}

/// The names that a program refines. The refinements of an included program are judged only for
/// that program.
fn refined(program: &Program) -> impl Iterator<Item = &ast::Name> {
    program.items.iter().filter_map(|item| match &item.kind {
        ItemKind::Refines { file, .. } => Some(file),
        _ => None,
    })
}

/// The file that an `include` refers to, and whether it was read for the first time.
fn find(
    loader: &dyn Loader,
    sources: &mut SourceMap,
    known: &mut BTreeMap<PathBuf, FileId>,
    name: &ast::Name,
) -> Result<(FileId, bool), NotIncluded> {
    let including = sources.source(name.span.file);
    let included = ast::Included::of(&name.text);
    let folder = match including.embedding() {
        Some(_) if matches!(included, ast::Included::Standard(_)) => "",
        Some(embedding) => embedding
            .folder
            .as_deref()
            .ok_or_else(|| NotIncluded::Unreadable(format!("{NO_PACKAGE} `{}`", including.name)))?,
        None => folder(&including.name),
    };
    let mut tried = Vec::new();
    for Candidate { path, is_usual } in candidates(folder, &included) {
        let key = normalized(Path::new(&path));
        if let Some(file) = known.get(&key) {
            return Ok((*file, false));
        }
        let text = match &included {
            ast::Included::Standard(name) => Ok(block(name)?.to_owned()),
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
    /// Whether the message about a missing file lists it.
    is_usual: bool,
}

/// The paths that are tried for a file that a text in a folder includes, in order.
fn candidates(folder: &str, included: &ast::Included) -> Vec<Candidate> {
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
            // A specification with configurations is in a folder of its own.
            let own_folder = format!("{folder}../{name}/{name}.evml");
            let others = OTHER_ENDINGS.iter().map(beside);
            let others = others.map(|path| Candidate { path, is_usual: false });
            ENDINGS.iter().map(beside).chain([own_folder]).map(usual).chain(others).collect()
        }
    }
}

/// The text of the building block with a name.
fn block(name: &str) -> Result<&'static str, NotIncluded> {
    let names = || BLOCKS.iter().map(|(name, _)| (*name).to_owned()).collect();
    let found = BLOCKS.iter().find(|(known, _)| *known == name);
    found.map(|(_, text)| *text).ok_or_else(|| NotIncluded::NoBlock(names()))
}

/// The folder of a file, with a trailing separator. For a text from standard input it is the
/// current directory.
pub fn folder(path: &str) -> &str {
    let end = path.rfind(['/', '\\']).map_or(0, |at| at + 1);
    path.get(..end).unwrap_or("")
}

impl Included {
    fn parse(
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
