//! The phases of the compiler: load, parse, analyse, check, lower.
//!
//! Every phase takes the result of the previous one and returns a value and diagnostics. No phase
//! stops at the first error, and what a phase could not understand is not passed on.

use evc_base::{Diagnostic, FileId, Severity, SourceMap, codes};
use evc_sema::Others;
use evc_spec::{Analysis, lower};
use evc_syntax::Fields;
use evc_syntax::ast::Program;

use crate::include::{self, Included};
use crate::loader::{LoadError, Loader};
use crate::proof::{Reader, specification_of_proof};
use crate::root::Root;
use crate::rust::{self, Arguments, Mistake};
use crate::{dropped, library};

/// Loads, parses and analyses the specification at `path` and everything that it includes. The path
/// may name a specification inside a Rust file, as `src/main.rs` and `src/main.rs:lock` do.
///
/// # Errors
/// If the text cannot be loaded. An included text that cannot be loaded is a diagnostic.
pub fn analyse(loader: &dyn Loader, path: &str) -> Result<Analysis, LoadError> {
    Ok(analyse_root(loader, load_root(loader, path)?, None, needed_library_part))
}

/// Like [`analyse`], but for the `arguments` of an `event_class!` invocation in the Rust file
/// `name`. The paths of `loader` are relative to the package's directory.
///
/// # Errors
/// If the arguments stand for no text of evml.
pub fn analyse_call(
    loader: &dyn Loader,
    name: &str,
    arguments: &Arguments,
) -> Result<Analysis, Vec<Mistake>> {
    Ok(analyse_root(loader, rust::load_call(loader, name, arguments)?, None, needed_library_part))
}

/// Like [`analyse`], but also analyses the proof file `name` with the contents `text`. The proof's
/// declarations follow `main`. It is the last of the included files, after the proofs that it
/// includes.
///
/// # Errors
/// As [`analyse`].
pub fn analyse_with_proof(
    loader: &dyn Loader,
    path: &str,
    name: &str,
    text: &str,
) -> Result<Analysis, LoadError> {
    let proof = Source { name, text };
    Ok(analyse_root(loader, load_root(loader, path)?, Some(proof), needed_library_part))
}

/// Like [`analyse`], but `path` may also be a proof file, which is analysed with the specification
/// beside it. The result then has the proof as its main file and the specification as an included
/// file, and its only warnings are those of [`is_proof_warning`].
///
/// # Errors
/// As [`analyse`], also for the specification of a proof.
pub fn analyse_file(loader: &dyn Loader, path: &str) -> Result<Analysis, LoadError> {
    let Some(specification) = specification_of_proof(loader, path) else {
        return analyse(loader, path);
    };
    let text = loader.load(path)?;
    let root = load_root(loader, &specification)?;
    Ok(analyse_proof(loader, root, Source { name: path, text: &text }))
}

/// Like [`analyse_file`], but reads every file as evml and never extracts a specification from
/// Rust. An editor needs this, because it uses offsets in the analysed source as offsets in the
/// edited file.
///
/// # Errors
/// As [`analyse_file`].
pub fn analyse_text(loader: &dyn Loader, path: &str) -> Result<Analysis, LoadError> {
    let Some(stem) = path.strip_suffix(".proof") else {
        return Ok(analyse_root(loader, Root::load(loader, path)?, None, needed_library_part));
    };
    let text = loader.load(path)?;
    let root = Root::load(loader, &format!("{stem}.evml"))?;
    Ok(analyse_proof(loader, root, Source { name: path, text: &text }))
}

/// Analyses `proof` with its specification `root`, and makes the proof the main file of the result.
fn analyse_proof(loader: &dyn Loader, root: Root, proof: Source<'_>) -> Analysis {
    let text = proof.text;
    let mut analysis = analyse_root(loader, root, Some(proof), needed_library_part);
    let proof = analysis.included.pop().expect("the proof is the last of the included files");
    analysis.included.insert(0, std::mem::replace(&mut analysis.file, proof));
    let parsed = |file: &FileId| evc_syntax::parse(*file, &analysis.sources.source(*file).text).0;
    let included: Vec<Program> = analysis.included.iter().map(parsed).collect();
    analysis.fields = Fields::from_programs(&included);
    (analysis.program, _) = evc_syntax::parse_including(&analysis.fields, proof, text);
    let Analysis { diagnostics, sources, .. } = &mut analysis;
    diagnostics.retain(|found| found.is_error() || is_proof_warning(sources, found));
    analysis
}

/// Returns whether `found` is a warning that applies to a proof file, which only the warning about
/// a shadowed constructor does. The other warnings are about code that runs.
pub fn is_proof_warning(sources: &SourceMap, found: &Diagnostic) -> bool {
    found.code == codes::HIDDEN_CONSTRUCTOR
        && sources.source(found.primary.span.file).name.ends_with(".proof")
}

/// Like [`analyse`], but with the whole library in the typed tree, for listings of the library.
///
/// # Errors
/// As [`analyse`].
pub fn analyse_with_whole_library(loader: &dyn Loader, path: &str) -> Result<Analysis, LoadError> {
    Ok(analyse_root(loader, load_root(loader, path)?, None, |first, _, _| {
        library::parse_whole_library(first)
    }))
}

/// The name and contents of a source file that the caller supplies instead of the loader.
struct Source<'s> {
    name: &'s str,
    text: &'s str,
}

/// Returns the part of the library that `programs` and the names in `more` need.
fn needed_library_part(
    first: FileId,
    programs: &[&Program],
    more: &[&'static str],
) -> library::Part {
    library::parse_needed_part(first, programs.iter().copied(), more)
}

/// Loads the specification at `path`, which is an evml file or names a specification inside a Rust
/// file.
fn load_root(loader: &dyn Loader, path: &str) -> Result<Root, LoadError> {
    match rust::Address::parse(path) {
        Some(address) => rust::load_from_address(loader, address),
        None => Root::load(loader, path),
    }
}

/// Parses and analyses the loaded specification `root` with its includes and the optional `proof`.
/// `library` selects the part of the library that is analysed with it.
fn analyse_root(
    loader: &dyn Loader,
    root: Root,
    proof: Option<Source<'_>>,
    library: fn(FileId, &[&Program], &[&'static str]) -> library::Part,
) -> Analysis {
    let Root { mut sources, file, refusals } = root;
    let first = library::add_to_sources(&mut sources);
    let (mut program, mut included) = include::parse_with_includes(loader, &mut sources, file);
    let mut reader =
        Reader { loader, sources: &mut sources, included: &mut included, proofs: Vec::new() };
    if let Some(Source { name, text }) = proof {
        let proof = reader.sources.add(name, text);
        reader.append_proof(proof, &mut program, file);
    }
    let Reader { proofs, .. } = reader;
    let spared = included.exempt_from_imports(&sources, [file]);
    let mut diagnostics = included.diagnostics;
    let programs = std::iter::once(&program).chain(included.texts.programs()).chain(&proofs);
    let programs: Vec<&Program> = programs.collect();
    let analysed = |more: &[&'static str]| {
        let library = library(first, &programs, more);
        let others = Others { library: library.as_library(), includes: &included.texts };
        evc_sema::analyse_with(&program, others)
    };
    let (mut hir, mut found) = analysed(&[]);
    if found.iter().any(Diagnostic::is_error) {
        let mentioned = |file: &FileId| library::mentioned_names(&sources.source(*file).text);
        let more: Vec<&str> = spared.iter().flat_map(mentioned).collect();
        if !more.is_empty() {
            (hir, found) = analysed(&more);
        }
    }
    diagnostics.extend(found);
    if !diagnostics.iter().any(Diagnostic::is_error) {
        diagnostics.extend(evc_sema::wf::collect_warnings(&program, &hir));
    }
    if !refusals.is_empty() {
        diagnostics = refusals;
    }
    diagnostics.sort_by_key(|diagnostic| diagnostic.primary.span);
    let Included { files: included, fields, .. } = included;
    Analysis { sources, file, included, fields, program, hir, diagnostics }
}

/// Returns all diagnostics of a specification that is checked but not run: those of `analysis` and,
/// if there is a main class, those of lowering. Constructs that this version cannot run are only
/// warnings. A missing `main` is accepted, because the file may be meant for inclusion.
pub fn check(analysis: &Analysis) -> Vec<Diagnostic> {
    let mut found = analysis.diagnostics.clone();
    if analysis.has_no_errors() && analysis.program.main.is_some() {
        let lowered = lower(analysis);
        found.extend(
            lowered.iter().flat_map(|system| dropped::warn_of_dropped_state(&analysis.hir, system)),
        );
        let lowering = lowered.err().into_iter().flatten();
        let lowering = lowering.filter(|finding| finding.code != codes::CANNOT_RUN);
        found.extend(lowering.map(|finding| match finding.code {
            codes::NOT_YET => {
                Diagnostic {
                    severity: Severity::Warning,
                    ..finding.note(
                        "the specification passes the check, but this version cannot run it yet",
                    )
                }
            }
            _ => finding,
        }));
        found.sort_by_key(|finding| finding.primary.span);
    }
    found
}

/// Returns the warnings to show for a specification that is about to be run. It leaves out the
/// reasons why the specification cannot run, because lowering reports those as errors.
pub fn warnings_to_run(analysis: &Analysis) -> Vec<Diagnostic> {
    let found = analysis.diagnostics.iter();
    found.filter(|finding| finding.code != codes::CANNOT_RUN).cloned().collect()
}
