//! Type parameters: a type that a specification leaves open becomes a type parameter of its module.
//!
//! The other sections use only the name of the type. This section analyses the finished items and
//! adds the parameters that they need: to types that contain such a type, directly or indirectly,
//! and to the methods and functions that refer to these. The default is `Value`, the type of values
//! that a configuration sets.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::{Ident, TokenStream, TokenTree};
use quote::{ToTokens, quote};
use syn::visit_mut::{self, VisitMut};
use syn::{Expr, ExprCall, File, Item, ItemFn, PathArguments, Type};

use super::imports;

/// Adds the necessary type parameters to the items of a module.
pub fn generalise(file: &mut File, params: &[Ident]) {
    if params.is_empty() {
        return;
    }
    let mut generic = Generic { params, types: BTreeMap::new(), functions: BTreeMap::new() };
    while generic.learns(file) {}
    while generic.learns_functions(file) {}
    file.items.iter_mut().for_each(|item| generic.item(item));
}

/// Some of the type parameters, by their places in the list of all.
type Needed = BTreeSet<usize>;

struct Generic<'p> {
    params: &'p [Ident],
    /// The generic types of the module, each with the type parameters that it needs: Rust allows no
    /// unused parameters.
    types: BTreeMap<String, Needed>,
    /// The functions that need type parameters which their arguments do not determine, each with
    /// all that it needs. Calls of these functions state them.
    functions: BTreeMap<String, Needed>,
}

impl Generic<'_> {
    /// The type parameters that tokens contain, directly or through a generic type.
    fn needs(&self, tokens: TokenStream) -> Needed {
        let needed = tokens.into_iter().flat_map(|token| match token {
            TokenTree::Group(group) => self.needs(group.stream()),
            TokenTree::Ident(word) => match self.params.iter().position(|param| *param == word) {
                Some(place) => Needed::from([place]),
                None => self.types.get(&word.to_string()).cloned().unwrap_or_default(),
            },
            TokenTree::Punct(_) | TokenTree::Literal(_) => Needed::new(),
        });
        needed.collect()
    }

    /// The names of some parameters, in the order of the list.
    fn names(&self, needed: &Needed) -> Vec<&Ident> {
        let params = self.params.iter().enumerate().filter(|(place, _)| needed.contains(place));
        params.map(|(_, name)| name).collect()
    }

    /// Analyses all types again. Returns whether it found that some need more parameters.
    fn learns(&mut self, file: &File) -> bool {
        let before = self.types.clone();
        for item in &file.items {
            let (name, fields) = match item {
                Item::Struct(item) => (&item.ident, item.fields.to_token_stream()),
                Item::Enum(item) => {
                    let fields = item.variants.iter().map(|variant| &variant.fields);
                    (&item.ident, quote!(#(#fields)*))
                }
                _ => continue,
            };
            let needed = self.needs(fields);
            if !needed.is_empty() {
                self.types.insert(name.to_string(), needed);
            }
        }
        // The schema is declared by a macro.
        if let Some(needed) = self.types.get("Msg") {
            self.types.insert("Messages".to_owned(), needed.clone());
        }
        self.types != before
    }

    /// Analyses all functions again. Returns whether it found that some need more parameters.
    fn learns_functions(&mut self, file: &File) -> bool {
        let before = self.functions.clone();
        for item in &file.items {
            if let Item::Fn(function) = item
                && let needed = self.needed_by(function)
                && needed != self.needs(function.sig.inputs.to_token_stream())
            {
                self.functions.insert(function.sig.ident.to_string(), needed);
            }
        }
        self.functions != before
    }

    /// The type parameters of a function: those in its text, and those that its calls state.
    fn needed_by(&self, function: &ItemFn) -> Needed {
        let text = function.to_token_stream();
        let called = self.functions.iter().filter(|(name, _)| imports::calls(&text, name));
        let stated: Needed = called.flat_map(|(_, needed)| needed).copied().collect();
        &self.needs(text) | &stated
    }

    fn item(&mut self, item: &mut Item) {
        let needed = match item {
            Item::Struct(def) => {
                self.types.get(&def.ident.to_string()).cloned().unwrap_or_default()
            }
            Item::Enum(def) => self.types.get(&def.ident.to_string()).cloned().unwrap_or_default(),
            Item::Impl(block) => self.needs(block.self_ty.to_token_stream()),
            Item::Fn(function) => self.needed_by(function),
            Item::Macro(call) => {
                call.mac.tokens = self.named(call.mac.tokens.clone());
                return;
            }
            _ => Needed::new(),
        };
        let params = self.names(&needed);
        if !params.is_empty() {
            match item {
                Item::Struct(syn::ItemStruct { generics, .. })
                | Item::Enum(syn::ItemEnum { generics, .. }) => {
                    *generics = syn::parse_quote!(<#(#params: Datum = Value),*>);
                }
                Item::Impl(syn::ItemImpl { generics, .. })
                | Item::Fn(ItemFn { sig: syn::Signature { generics, .. }, .. }) => {
                    *generics = syn::parse_quote!(<#(#params: Datum),*>);
                }
                _ => {}
            }
        }
        self.visit_item_mut(item);
    }

    /// Adds the type parameters after the name that a macro declares.
    fn named(&self, tokens: TokenStream) -> TokenStream {
        let mut done = false;
        let tokens: Vec<_> = tokens.into_iter().collect();
        let follows = |place: usize| match tokens.get(place + 1) {
            Some(TokenTree::Punct(next)) => next.as_char() == '<',
            _ => false,
        };
        let tokens = tokens.iter().enumerate().map(|(place, token)| {
            let TokenTree::Ident(word) = token else { return token.to_token_stream() };
            match self.types.get(&word.to_string()) {
                Some(needed) if !done => {
                    done = true;
                    let params = self.names(needed);
                    if follows(place) { quote!(#word) } else { quote!(#word<#(#params),*>) }
                }
                _ => quote!(#word),
            }
        });
        tokens.collect()
    }
}

impl VisitMut for Generic<'_> {
    fn visit_expr_call_mut(&mut self, call: &mut ExprCall) {
        if let Expr::Path(function) = &*call.func
            && let Some(name) = function.path.get_ident()
            && let Some(needed) = self.functions.get(&name.to_string())
        {
            let params = self.names(needed);
            *call.func = syn::parse_quote!(#name::<#(#params),*>);
        }
        visit_mut::visit_expr_call_mut(self, call);
    }

    fn visit_type_mut(&mut self, ty: &mut Type) {
        // A type of the runtime, such as `saved::Storage`, may be named like one of the module.
        if let Type::Path(path) = ty
            && path.path.segments.len() == 1
            && let Some(only) = path.path.segments.last_mut()
            && let Some(needed) = self.types.get(&only.ident.to_string())
            && only.arguments.is_none()
        {
            let params = self.names(needed);
            only.arguments = PathArguments::AngleBracketed(syn::parse_quote!(<#(#params),*>));
        }
        visit_mut::visit_type_mut(self, ty);
    }
}
