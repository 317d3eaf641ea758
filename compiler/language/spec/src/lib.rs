//! An analysed specification and its configuration.
//!
//! `evc_driver` builds both from files. The crates that run, explore or draw them need only this
//! crate, and not the earlier phases.

mod configuration;
mod fewer_passes;
mod in_place;
mod novelty;
mod silent;
mod version;

use evc_base::{Diagnostic, FileId, SourceMap, Span};
use evc_hir::{Hir, TypeDefKind, valueless};
use evc_ir::System;
use evc_lower::observe::Observation;
use evc_syntax::Fields;
use evc_syntax::ast::Program;

pub use configuration::{
    Client, Configuration, Forgotten, Initial, Override, UNRECOGNISED, Value, toml_key, toml_string,
};
pub use fewer_passes::FewerPasses;
pub use in_place::{kept_records, lower_keeping_functions};
pub use novelty::{Novelty, changed_classes};
pub use silent::Silent;

/// A specification that has been parsed and type-checked, but not lowered.
#[derive(Clone, Debug)]
pub struct Analysis {
    /// The source files that were read.
    pub sources: SourceMap,
    /// The specification's main file.
    pub file: FileId,
    /// The files that the specification includes, directly or indirectly, in the order in which
    /// they were read.
    pub included: Vec<FileId>,
    /// The record fields that all these files declare. They decide what a dot means in the
    /// specification.
    pub fields: Fields,
    /// Its syntax tree.
    pub program: Program,
    /// Its typed tree; complete only if no diagnostic is an error.
    pub hir: Hir,
    /// All diagnostics, in source order.
    pub diagnostics: Vec<Diagnostic>,
}

impl Analysis {
    /// Returns the files that the analysis depends on, except the building blocks that come with
    /// evc: the specification first, then the files that it includes.
    pub fn file_ids(&self) -> impl Iterator<Item = FileId> {
        let files = std::iter::once(&self.file).chain(&self.included).copied();
        files.filter(|file| !self.sources.source(*file).name.starts_with(BLOCK_FOLDER))
    }

    /// Returns the paths of the specification and of the files that it includes, except the
    /// building blocks that come with evc.
    pub fn file_paths(&self) -> impl Iterator<Item = &str> {
        self.file_ids().map(|file| self.sources.source(file).name.as_str())
    }

    /// Returns whether no diagnostic is an error.
    pub fn has_no_errors(&self) -> bool {
        !self.diagnostics.iter().any(Diagnostic::is_error)
    }
}

/// The prefix of the file name by which diagnostics and run-time errors cite a building block of
/// `std`.
pub const BLOCK_FOLDER: &str = "<std>/";

/// Lowers a specification without errors to message automata.
///
/// # Errors
/// The diagnostics of `analysis` if some are errors, otherwise those of lowering: a missing `main`,
/// a name without a value, or a construct that this version does not compile.
pub fn lower(analysis: &Analysis) -> Result<System, Vec<Diagnostic>> {
    check_runnable(analysis)?;
    let source = analysis.sources.source(analysis.file);
    let system = evc_lower::lower(&analysis.hir, base_name(&source.name))?;
    Ok(System { version: version::version_digest(analysis), ..system })
}

/// Lowers a specification like [`lower`], and also lowers the `observed` classes.
///
/// # Errors
/// As [`lower`].
pub fn lower_observed(
    analysis: &Analysis,
    observed: &[Observation<'_>],
) -> Result<System, Vec<Diagnostic>> {
    check_runnable(analysis)?;
    let source = analysis.sources.source(analysis.file);
    evc_lower::observe::lower_observed(&analysis.hir, base_name(&source.name), observed)
}

/// Checks that a specification can be run.
///
/// # Errors
/// The diagnostics of `analysis` if some are errors, otherwise a missing `main` or names without a
/// value.
pub fn check_runnable(analysis: &Analysis) -> Result<(), Vec<Diagnostic>> {
    if !analysis.has_no_errors() {
        return Err(analysis.diagnostics.clone());
    }
    let source = analysis.sources.source(analysis.file);
    if analysis.program.main.is_none() {
        let end = source.text.trim_end().len() as u32;
        return Err(vec![evc_lower::no_main_error(Span::new(analysis.file, end, end))]);
    }
    let missing = valueless::check_runnable(&analysis.hir);
    if missing.is_empty() { Ok(()) } else { Err(missing) }
}

/// Checks, like [`check_runnable`], that a specification can be run, but by the reference
/// interpreter, which needs no IR.
///
/// # Errors
/// As [`check_runnable`]; also volatile state inside `Local`, which only lowering finds.
pub fn check_runnable_by_reference(analysis: &Analysis) -> Result<(), Vec<Diagnostic>> {
    check_runnable(analysis)?;
    if analysis.hir.uses_local_class()
        && let Err(found) = lower(analysis)
        && found.iter().any(|it| it.code == evc_base::codes::BAD_VOLATILE)
    {
        return Err(found);
    }
    Ok(())
}

/// Returns the last component of `path`, which does not depend on where the file is.
fn base_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

/// Returns the names of the constructors of all data types in `hir`, in order of declaration.
/// Values in a configuration may use them.
pub fn constructor_names(hir: &Hir) -> Vec<String> {
    let types = hir.type_defs.iter().filter_map(|def| match &def.kind {
        TypeDefKind::Data(constructors) => Some(constructors),
        _ => None,
    });
    types.flatten().map(|variant| variant.name.to_string()).collect()
}
