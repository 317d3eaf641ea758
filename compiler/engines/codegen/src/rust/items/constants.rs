//! Generates `const` items for the constants of a specification, so that their uses keep their
//! names.

use evc_ir::{Expr, ExprKind};
use proc_macro2::{Literal, TokenStream};
use quote::quote;

use crate::rust::{Context, emit_declaration_doc};

impl Context<'_> {
    /// If `literal` comes from a named constant, generates that name and marks the constant as
    /// used. A string or token constant has the type `&str`.
    pub(crate) fn try_emit_constant_name(&self, literal: &Expr) -> Option<TokenStream> {
        let index =
            self.system.constants.iter().position(|constant| constant.is_used_as(literal))?;
        self.used.constants.borrow_mut().insert(index);
        let name = self.names.constants.get(index).expect("each constant has a name");
        Some(quote!(#name))
    }

    /// Generates a `&str` for a string or token `literal`: the name of its constant if it has one,
    /// and otherwise `text` in quotes.
    pub(crate) fn emit_str_literal(&self, literal: &Expr, text: &str) -> TokenStream {
        self.try_emit_constant_name(literal).unwrap_or_else(|| quote!(#text))
    }

    /// Generates a `const` item for each constant that the code generated so far uses, in source
    /// order.
    pub(crate) fn emit_constants(&self) -> TokenStream {
        let all = self.system.constants.iter().zip(&self.names.constants).enumerate();
        let used = all.filter(|(index, _)| self.used.constants.borrow().contains(index));
        let mut used: Vec<_> = used.map(|(_, named)| named).collect();
        used.sort_by_key(|(constant, _)| constant.value.span);
        let mut items = TokenStream::new();
        for (constant, name) in used {
            let otherwise = format!("The constant `{}`.", constant.name);
            let cite = self.cite_location(constant.value.span);
            items.extend(emit_declaration_doc(constant.doc.as_deref(), &otherwise, &cite));
            items.extend(match &constant.value.kind {
                ExprKind::Int(number) => {
                    let number = Literal::i64_unsuffixed(*number);
                    quote!(const #name: i64 = #number;)
                }
                ExprKind::Str(text) | ExprKind::Tok(text) => {
                    let text = text.as_str();
                    quote!(const #name: &str = #text;)
                }
                _ => panic!("a constant is an integer, a string or a token"),
            });
        }
        items
    }
}
