//! Expands the macro's arguments to the items of the module, or to compile errors.

use std::path::Path;

use evc_base::{Diagnostic, Label, SourceMap};
use evc_driver::render::{Format, render};
use evc_driver::rust::{Mistake, Place, respelled};
use evc_driver::{Analysis, Disk, LoadError, Loader};
use proc_macro2::{Span, TokenStream};
use quote::quote;

use crate::tokens::Tokens;

/// Where the macro is used.
#[derive(Clone, Copy)]
pub struct Call<'c> {
    /// The directory to which paths are relative, if the package is built by cargo.
    pub root: Option<&'c Path>,
    /// The name of the Rust file.
    pub file: &'c str,
    /// Returns the position of a token in the Rust file.
    pub place_of: fn(Span) -> Place,
}

/// Expands the macro's arguments `stream` to the module's items, or to `compile_error!` calls.
pub fn expand(stream: TokenStream, call: Call<'_>) -> TokenStream {
    generate_module_items(&Tokens::new(stream, call.place_of), call).unwrap_or_else(|errors| {
        assert!(!errors.is_empty(), "the compiler says why it refuses a specification");
        errors.into_iter().map(syn::Error::into_compile_error).collect()
    })
}

/// Analyses the specification of a call.
pub fn analyse(tokens: &Tokens, call: Call<'_>) -> Result<Analysis, Vec<Mistake>> {
    evc_driver::analyse_call(&Files { root: call.root }, call.file, &tokens.arguments)
}

/// Compiles the specification in `tokens` to the items of its Rust module.
fn generate_module_items(tokens: &Tokens, call: Call<'_>) -> Result<TokenStream, Vec<syn::Error>> {
    let untranslatable = |Mistake { code, place, message, help, .. }| {
        tokens.error_at(&place, format!("{message} [{code}]\n  help: {help}"))
    };
    let analysis = analyse(tokens, call)
        .map_err(|mistakes| mistakes.into_iter().map(untranslatable).collect::<Vec<_>>())?;
    let refused = |found: Vec<Diagnostic>| -> Vec<syn::Error> {
        let errors = found.iter().filter(|found| found.is_error());
        errors.map(|found| to_compile_error(found, &analysis, tokens)).collect()
    };
    let system = evc_driver::lower(&analysis).map_err(refused)?;
    let items = evc_codegen::generate(&system, &analysis.sources)
        .map_err(refused)?
        .in_place(|usual| evc_driver::lower_keeping_functions(&analysis, usual))
        .tokens();
    // rustc tracks only the files that it reads itself, so each file is passed to `include_bytes!`
    // to trigger a rebuild when it changes.
    let is_embedded = analysis.sources.source(analysis.file).embedding().is_some();
    let files = Files { root: call.root };
    let read = analysis.file_paths().skip(usize::from(is_embedded));
    let read = read.map(|file| files.full_path(file).expect("the file was read from this path"));
    Ok(quote! {
        #(const _: &[u8] = ::core::include_bytes!(#read);)*
        #items
    })
}

/// Converts the diagnostic `found` to a compile error at its source location. An error in an
/// included file is shown at the `include`.
fn to_compile_error(found: &Diagnostic, analysis: &Analysis, tokens: &Tokens) -> syn::Error {
    let sources = &analysis.sources;
    let short = render(sources, std::slice::from_ref(found), Format::Short, false);
    let found = respelled(sources, found);
    let with_position = format_diagnostic(short.trim_end(), &found, sources);
    if !sources.source(analysis.file).embedding().is_some_and(|it| it.is_respelled) {
        return tokens.error_at_literal(with_position);
    }
    if found.primary.span.file == analysis.file {
        let head = format!("{} [{}]", found.message, found.code);
        let place = sources.position_range(found.primary.span);
        return tokens.error_at(&place, format_diagnostic(&head, &found, sources));
    }
    match found.labels.iter().find(|label| label.span.file == analysis.file) {
        Some(include) => tokens.error_at(&sources.position_range(include.span), with_position),
        None => syn::Error::new(Span::call_site(), with_position),
    }
}

/// Formats the diagnostic `found` as `head`, followed by lines for its labels, notes and help.
fn format_diagnostic(head: &str, found: &Diagnostic, sources: &SourceMap) -> String {
    let mut lines = vec![head.to_owned()];
    lines.extend(Some(&found.primary.text).filter(|text| !text.is_empty()).cloned());
    lines.extend(found.notes.iter().cloned());
    for Label { span, text } in &found.labels {
        let name = &sources.source(span.file).name;
        let at = sources.position(*span);
        lines.push(format!("{name}:{}:{}: {text}", at.line, at.column));
    }
    lines.extend(found.help.iter().map(|help| format!("help: {help}")));
    lines.join("\n  ")
}

/// Loads files by paths that are relative to the package's directory.
struct Files<'f> {
    root: Option<&'f Path>,
}

impl Files<'_> {
    /// Resolves `path` against the package's directory.
    fn full_path(&self, path: &str) -> Result<String, LoadError> {
        let failed = |kind, why| {
            let source = std::io::Error::new(kind, why);
            LoadError::Io { path: path.to_owned(), source }
        };
        let unknown =
            "the path is relative to CARGO_MANIFEST_DIR, which is not set: build with cargo";
        let root = self.root.ok_or_else(|| failed(std::io::ErrorKind::Other, unknown))?;
        let whole = root.join(path);
        let no_text = || failed(std::io::ErrorKind::InvalidFilename, "the path is not UTF-8 text");
        whole.to_str().map(str::to_owned).ok_or_else(no_text)
    }
}

impl Loader for Files<'_> {
    fn load(&self, path: &str) -> Result<String, LoadError> {
        Disk.load(&self.full_path(path)?)
    }
}
