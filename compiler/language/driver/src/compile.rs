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

/// Loads, parses and analyses a specification with all that it includes. The path may name a
/// specification inside a Rust file, as `src/main.rs` and `src/main.rs:lock` do.
///
/// # Errors
/// If the text cannot be loaded. An included text that cannot be loaded is a diagnostic.
pub fn analyse(loader: &dyn Loader, path: &str) -> Result<Analysis, LoadError> {
    Ok(analyse_root(loader, load(loader, path)?, None, needed))
}

/// Like [`analyse`], for a call of `event_class!` in the Rust file `name`. The paths of `loader`
/// are relative to the folder of the package.
///
/// # Errors
/// If the arguments stand for no text of evml.
pub fn analyse_call(
    loader: &dyn Loader,
    name: &str,
    arguments: &Arguments,
) -> Result<Analysis, Vec<Mistake>> {
    Ok(analyse_root(loader, rust::load_call(loader, name, arguments)?, None, needed))
}

/// Like [`analyse`], with the name and the text of a proof. Its declarations follow `main`, and it
/// is the last of the included files, after the proofs that it includes.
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
    Ok(analyse_root(loader, load(loader, path)?, Some(proof), needed))
}

/// Like [`analyse`], but also for a proof file, which is analysed with the specification beside it.
/// The result then has the proof as its own text, and the specification as an included one. Its
/// only warnings are those of [`is_proof_warning`].
///
/// # Errors
/// As [`analyse`], also for the specification of a proof.
pub fn analyse_file(loader: &dyn Loader, path: &str) -> Result<Analysis, LoadError> {
    let Some(specification) = specification_of_proof(loader, path) else {
        return analyse(loader, path);
    };
    let text = loader.load(path)?;
    let root = load(loader, &specification)?;
    Ok(analyse_proof(loader, root, Source { name: path, text: &text }))
}

/// Like [`analyse_file`], but reads every file as evml. An editor needs this, because it takes the
/// offsets in a text for offsets in the file that it changes.
///
/// # Errors
/// As [`analyse_file`].
pub fn analyse_text(loader: &dyn Loader, path: &str) -> Result<Analysis, LoadError> {
    let Some(stem) = path.strip_suffix(".proof") else {
        return Ok(analyse_root(loader, Root::load(loader, path)?, None, needed));
    };
    let text = loader.load(path)?;
    let root = Root::load(loader, &format!("{stem}.evml"))?;
    Ok(analyse_proof(loader, root, Source { name: path, text: &text }))
}

/// Analyses a proof with its specification, and makes the proof the own text of the result.
fn analyse_proof(loader: &dyn Loader, root: Root, proof: Source<'_>) -> Analysis {
    let text = proof.text;
    let mut analysis = analyse_root(loader, root, Some(proof), needed);
    let proof = analysis.included.pop().expect("the proof is the last of the included files");
    analysis.included.insert(0, std::mem::replace(&mut analysis.file, proof));
    let parsed = |file: &FileId| evc_syntax::parse(*file, &analysis.sources.source(*file).text).0;
    let included: Vec<Program> = analysis.included.iter().map(parsed).collect();
    analysis.fields = Fields::of(&included);
    (analysis.program, _) = evc_syntax::parse_including(&analysis.fields, proof, text);
    let Analysis { diagnostics, sources, .. } = &mut analysis;
    diagnostics.retain(|found| found.is_error() || is_proof_warning(sources, found));
    analysis
}

/// Whether a diagnostic is a warning about the meaning of a proof file. The other warnings are
/// about what runs, so they do not apply to a proof.
pub fn is_proof_warning(sources: &SourceMap, found: &Diagnostic) -> bool {
    found.code == codes::HIDDEN_CONSTRUCTOR
        && sources.source(found.primary.span.file).name.ends_with(".proof")
}

/// Like [`analyse`], but with the whole library in the typed tree, for listings of the library.
///
/// # Errors
/// As [`analyse`].
pub fn analyse_with_whole_library(loader: &dyn Loader, path: &str) -> Result<Analysis, LoadError> {
    Ok(analyse_root(loader, load(loader, path)?, None, |first, _, _| library::whole(first)))
}

/// A text that is not loaded.
struct Source<'s> {
    name: &'s str,
    text: &'s str,
}

fn needed(first: FileId, programs: &[&Program], more: &[&'static str]) -> library::Part {
    library::needed(first, programs.iter().copied(), more)
}

fn load(loader: &dyn Loader, path: &str) -> Result<Root, LoadError> {
    match rust::Address::of(path) {
        Some(address) => rust::load(loader, address),
        None => Root::load(loader, path),
    }
}

fn analyse_root(
    loader: &dyn Loader,
    root: Root,
    proof: Option<Source<'_>>,
    library: fn(FileId, &[&Program], &[&'static str]) -> library::Part,
) -> Analysis {
    let Root { mut sources, file, refusals } = root;
    let first = library::add(&mut sources);
    let (mut program, mut included) = include::parse(loader, &mut sources, file);
    let mut reader =
        Reader { loader, sources: &mut sources, included: &mut included, proofs: Vec::new() };
    if let Some(Source { name, text }) = proof {
        let proof = reader.sources.add(name, text);
        reader.append(proof, &mut program, file);
    }
    let Reader { proofs, .. } = reader;
    let spared = included.spare_imports(&sources, [file]);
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
        let mentioned = |file: &FileId| library::mentioned(&sources.source(*file).text);
        let more: Vec<&str> = spared.iter().flat_map(mentioned).collect();
        if !more.is_empty() {
            (hir, found) = analysed(&more);
        }
    }
    diagnostics.extend(found);
    if !diagnostics.iter().any(Diagnostic::is_error) {
        diagnostics.extend(evc_sema::wf::check(&program, &hir));
    }
    if !refusals.is_empty() {
        diagnostics = refusals;
    }
    diagnostics.sort_by_key(|diagnostic| diagnostic.primary.span);
    let Included { files: included, fields, .. } = included;
    Analysis { sources, file, included, fields, program, hir, diagnostics }
}

/// All diagnostics of a specification that is checked but not run: those of `analysis` and, if
/// there is a main class, those of lowering. Constructs that this version cannot run are only
/// warnings, and a missing `main` is accepted, because the text may be meant for inclusion.
pub fn check(analysis: &Analysis) -> Vec<Diagnostic> {
    let mut found = analysis.diagnostics.clone();
    if analysis.is_sound() && analysis.program.main.is_some() {
        let lowered = lower(analysis);
        found.extend(lowered.iter().flat_map(|system| dropped::check(&analysis.hir, system)));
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

/// The warnings of a specification that is about to be run. Reasons why it cannot run are left out,
/// because lowering reports them as errors.
pub fn warnings_to_run(analysis: &Analysis) -> Vec<Diagnostic> {
    let found = analysis.diagnostics.iter();
    found.filter(|finding| finding.code != codes::CANNOT_RUN).cloned().collect()
}
