//! From the arguments to the items of the module, or to errors.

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
    /// The folder that paths are relative to, if the package is built by cargo.
    pub root: Option<&'c Path>,
    /// The name of the Rust file.
    pub file: &'c str,
    /// Tells where a token is in it.
    pub place_of: fn(Span) -> Place,
}

/// The expansion of the macro.
pub fn expand(stream: TokenStream, call: Call<'_>) -> TokenStream {
    module(&Tokens::new(stream, call.place_of), call).unwrap_or_else(|errors| {
        assert!(!errors.is_empty(), "the compiler says why it refuses a specification");
        errors.into_iter().map(syn::Error::into_compile_error).collect()
    })
}

/// Analyses the specification of a call.
pub fn analyse(tokens: &Tokens, call: Call<'_>) -> Result<Analysis, Vec<Mistake>> {
    evc_driver::analyse_call(&Files { root: call.root }, call.file, &tokens.arguments)
}

fn module(tokens: &Tokens, call: Call<'_>) -> Result<TokenStream, Vec<syn::Error>> {
    let untranslatable = |Mistake { code, place, message, help, .. }| {
        tokens.error_at(&place, format!("{message} [{code}]\n  help: {help}"))
    };
    let analysis = analyse(tokens, call)
        .map_err(|mistakes| mistakes.into_iter().map(untranslatable).collect::<Vec<_>>())?;
    let refused = |found: Vec<Diagnostic>| -> Vec<syn::Error> {
        let errors = found.iter().filter(|found| found.is_error());
        errors.map(|found| error(found, &analysis, tokens)).collect()
    };
    let system = evc_driver::lower(&analysis).map_err(refused)?;
    let items = evc_codegen::generate(&system, &analysis.sources)
        .map_err(refused)?
        .in_place(|usual| evc_driver::as_written(&analysis, usual))
        .tokens();
    // The compiler only looks again at files that it has read itself.
    let is_embedded = analysis.sources.source(analysis.file).embedding().is_some();
    let files = Files { root: call.root };
    let read = analysis.files().skip(usize::from(is_embedded));
    let read = read.map(|file| files.path(file).expect("the file was read from this path"));
    Ok(quote! {
        #(const _: &[u8] = ::core::include_bytes!(#read);)*
        #items
    })
}

/// Converts a finding to an error at its place. What is wrong with an included text is shown where
/// it is included.
fn error(found: &Diagnostic, analysis: &Analysis, tokens: &Tokens) -> syn::Error {
    let sources = &analysis.sources;
    let short = render(sources, std::slice::from_ref(found), Format::Short, false);
    let found = respelled(sources, found);
    let with_position = message(short.trim_end(), &found, sources);
    if !sources.source(analysis.file).embedding().is_some_and(|it| it.is_respelled) {
        return tokens.error_at_literal(with_position);
    }
    if found.primary.span.file == analysis.file {
        let head = format!("{} [{}]", found.message, found.code);
        let place = sources.place(found.primary.span);
        return tokens.error_at(&place, message(&head, &found, sources));
    }
    match found.labels.iter().find(|label| label.span.file == analysis.file) {
        Some(include) => tokens.error_at(&sources.place(include.span), with_position),
        None => syn::Error::new(Span::call_site(), with_position),
    }
}

/// All that a finding says: `head`, then lines that explain it.
fn message(head: &str, found: &Diagnostic, sources: &SourceMap) -> String {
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

/// The files under the package's folder, named relative to it.
struct Files<'f> {
    root: Option<&'f Path>,
}

impl Files<'_> {
    /// The whole path of a file.
    fn path(&self, path: &str) -> Result<String, LoadError> {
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
        Disk.load(&self.path(path)?)
    }
}
