//! An analysed specification and its configuration.
//!
//! `evc_driver` makes both from files. The crates that run, explore or draw them need only this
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
    Client, Configuration, Forgotten, Initial, Override, UNRECOGNISED, Value, key, string,
};
pub use fewer_passes::FewerPasses;
pub use in_place::{as_written, kept_records};
pub use novelty::{Novelty, novelties};
pub use silent::Silent;

/// An analysed source text that has not been lowered.
#[derive(Clone, Debug)]
pub struct Analysis {
    /// The texts that were read.
    pub sources: SourceMap,
    /// The specification's own text.
    pub file: FileId,
    /// The texts that it includes, directly or not, in the order in which they were read.
    pub included: Vec<FileId>,
    /// The fields that these texts declare. They decide what a dot means in the specification.
    pub fields: Fields,
    /// Its syntax tree.
    pub program: Program,
    /// Its typed tree; complete only if no diagnostic is an error.
    pub hir: Hir,
    /// All diagnostics, in the order of their places.
    pub diagnostics: Vec<Diagnostic>,
}

impl Analysis {
    /// The files that the analysis depends on, except the texts that come with evc: the
    /// specification first, then the files that it includes.
    pub fn file_ids(&self) -> impl Iterator<Item = FileId> {
        let files = std::iter::once(&self.file).chain(&self.included).copied();
        files.filter(|file| !self.sources.source(*file).name.starts_with(BLOCK_FOLDER))
    }

    /// The paths of these files.
    pub fn files(&self) -> impl Iterator<Item = &str> {
        self.file_ids().map(|file| self.sources.source(file).name.as_str())
    }

    /// Whether no diagnostic is an error.
    pub fn is_sound(&self) -> bool {
        !self.diagnostics.iter().any(Diagnostic::is_error)
    }
}

/// The beginning of the name by which diagnostics and faults cite a building block of `std`.
pub const BLOCK_FOLDER: &str = "<std>/";

/// Lowers a sound specification to message automata.
///
/// # Errors
/// The diagnostics of `analysis` if some are errors, otherwise those of lowering: a missing `main`,
/// a name without a value, or a construct that this version does not compile.
pub fn lower(analysis: &Analysis) -> Result<System, Vec<Diagnostic>> {
    runnable(analysis)?;
    let source = analysis.sources.source(analysis.file);
    let system = evc_lower::lower(&analysis.hir, base_name(&source.name))?;
    Ok(System { version: version::version(analysis), ..system })
}

/// Like [`lower`], but also lowers the observed classes.
///
/// # Errors
/// As [`lower`].
pub fn lower_observed(
    analysis: &Analysis,
    observed: &[Observation<'_>],
) -> Result<System, Vec<Diagnostic>> {
    runnable(analysis)?;
    let source = analysis.sources.source(analysis.file);
    evc_lower::observe::lower_observed(&analysis.hir, base_name(&source.name), observed)
}

/// Checks that a specification can be run.
///
/// # Errors
/// The diagnostics of `analysis` if some are errors, otherwise a missing `main` or names without a
/// value.
pub fn runnable(analysis: &Analysis) -> Result<(), Vec<Diagnostic>> {
    if !analysis.is_sound() {
        return Err(analysis.diagnostics.clone());
    }
    let source = analysis.sources.source(analysis.file);
    if analysis.program.main.is_none() {
        let end = source.text.trim_end().len() as u32;
        return Err(vec![evc_lower::no_main(Span::new(analysis.file, end, end))]);
    }
    let missing = valueless::check(&analysis.hir);
    if missing.is_empty() { Ok(()) } else { Err(missing) }
}

/// Like [`runnable`], for a run by the definition of the language, which needs no IR.
///
/// # Errors
/// As [`runnable`]; also volatile state inside `Local`, which only lowering finds.
pub fn runnable_by_definition(analysis: &Analysis) -> Result<(), Vec<Diagnostic>> {
    runnable(analysis)?;
    if analysis.hir.has_local()
        && let Err(found) = lower(analysis)
        && found.iter().any(|it| it.code == evc_base::codes::BAD_VOLATILE)
    {
        return Err(found);
    }
    Ok(())
}

/// The last component of a path, which does not depend on where the file is.
fn base_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

/// The constructors of the data types of a specification, in order of declaration. Values in a
/// configuration may use them.
pub fn constructors(hir: &Hir) -> Vec<String> {
    let types = hir.type_defs.iter().filter_map(|def| match &def.kind {
        TypeDefKind::Data(constructors) => Some(constructors),
        _ => None,
    });
    types.flatten().map(|variant| variant.name.to_string()).collect()
}
