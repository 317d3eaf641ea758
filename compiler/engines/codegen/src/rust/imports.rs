//! Imports: the runtime's items that a module refers to.

use std::collections::BTreeSet;

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use quote::{format_ident, quote};

/// The runtime's types and traits that generated code may refer to. Types of a specification never
/// get these names.
pub const TYPES: &[&str] = &[
    "Bag",
    "Concerned",
    "Constant",
    "Datum",
    "Digest",
    "Effects",
    "Fault",
    "FaultKind",
    "Fixed",
    "Function",
    "Group",
    "Header",
    "Loc",
    "Map",
    "Parameter",
    "Process",
    "Real",
    "Risk",
    "Schema",
    "SchemaError",
    "Signed",
    "Site",
    "Spawned",
    "Sum",
    "Tok",
    "Value",
    "Values",
];

/// The runtime's modules whose functions generated code may call.
const MODULES: &[&str] =
    &["depth", "fault", "list", "map", "num", "saved", "schema", "shown", "upgrade", "wire"];

/// The imports of a module with these items.
pub fn of(items: &TokenStream) -> TokenStream {
    let mut found = Found::default();
    found.look(items.clone());
    // Modules that call `site` contain this function, which returns a `Site`.
    let site = found.calls.contains("site").then_some("Site");
    // Calls of the methods of `Datum` do not name the trait.
    let datum = found.methods.contains("to_value").then_some("Datum");
    let is_named = |name: &&str| found.words.contains(*name) || found.paths.contains(*name);
    let types = TYPES.iter().copied().filter(is_named).chain(site).chain(datum);
    let modules = MODULES.iter().copied().filter(|name| found.paths.contains(*name));
    let names: BTreeSet<&str> = types.chain(modules).collect();
    let names = names.into_iter().map(|name| format_ident!("{name}"));
    let wire = ["Reader", "WireError"];
    let wire = wire.into_iter().filter(is_named).map(|name| format_ident!("{name}"));
    let wire: Vec<_> = wire.collect();
    let wire = (!wire.is_empty()).then(|| quote!(use evc_runtime::wire::{#(#wire),*};));
    quote! {
        #wire
        use evc_runtime::{#(#names),*};
    }
}

/// Whether items call a function.
pub fn calls(items: &TokenStream, function: &str) -> bool {
    let mut found = Found::default();
    found.look(items.clone());
    found.calls.contains(function)
}

/// Whether items call a method or read a field of that name.
pub fn has_method(items: &TokenStream, name: &str) -> bool {
    let mut found = Found::default();
    found.look(items.clone());
    found.methods.contains(name)
}

/// Whether code contains an identifier on its own, such as a variable.
pub fn mentions(items: &TokenStream, word: &str) -> bool {
    let mut found = Found::default();
    found.look(items.clone());
    found.words.contains(word)
}

/// The identifiers in some code.
#[derive(Default)]
struct Found {
    /// Those that stand alone.
    words: BTreeSet<String>,
    /// Those before `::` in a path.
    paths: BTreeSet<String>,
    /// Functions that are called.
    calls: BTreeSet<String>,
    /// Methods and fields: those after a `.`.
    methods: BTreeSet<String>,
}

impl Found {
    fn look(&mut self, tokens: TokenStream) {
        let tokens: Vec<_> = tokens.into_iter().collect();
        for (index, token) in tokens.iter().enumerate() {
            match token {
                TokenTree::Group(group) => self.look(group.stream()),
                TokenTree::Ident(word) => {
                    let before = |back: usize| tokens.get(index.checked_sub(back)?);
                    let next = (tokens.get(index + 1), tokens.get(index + 2));
                    let called = match next.0 {
                        Some(TokenTree::Group(group)) => {
                            group.delimiter() == Delimiter::Parenthesis
                        }
                        _ => false,
                    };
                    let words = if is(before(1), '.') && !is(before(2), '.') {
                        &mut self.methods
                    } else if is(before(1), ':') && is(before(2), ':') {
                        continue;
                    } else if is(next.0, ':') && is(next.1, ':') {
                        &mut self.paths
                    } else if called {
                        // The declaration of a variant also looks like a call; a type never does.
                        &mut self.calls
                    } else {
                        &mut self.words
                    };
                    words.insert(word.to_string());
                }
                TokenTree::Punct(_) | TokenTree::Literal(_) => {}
            }
        }
    }
}

/// Whether a token is that punctuation character.
pub fn is(token: Option<&TokenTree>, sign: char) -> bool {
    match token {
        Some(TokenTree::Punct(found)) => found.as_char() == sign,
        _ => false,
    }
}
