//! The constants of a specification, whose literals keep their names.

use evc_ir::{Expr, ExprKind};
use proc_macro2::{Literal, TokenStream};
use quote::quote;

use super::{Context, documentation};

impl Context<'_> {
    /// The name of the constant that a literal is. That of a string or a token is a `&str`.
    pub(super) fn constant(&self, literal: &Expr) -> Option<TokenStream> {
        let index = self.system.constants.iter().position(|constant| constant.is(literal))?;
        self.used.constants.borrow_mut().insert(index);
        let name = self.names.constants.get(index).expect("each constant has a name");
        Some(quote!(#name))
    }

    /// The `&str` for the literal of a string or a token with that text.
    pub(super) fn text(&self, literal: &Expr, text: &str) -> TokenStream {
        self.constant(literal).unwrap_or_else(|| quote!(#text))
    }

    /// The constants that the code so far uses, in the order of the text.
    pub(super) fn constants(&self) -> TokenStream {
        let all = self.system.constants.iter().zip(&self.names.constants).enumerate();
        let used = all.filter(|(index, _)| self.used.constants.borrow().contains(index));
        let mut used: Vec<_> = used.map(|(_, named)| named).collect();
        used.sort_by_key(|(constant, _)| constant.value.span);
        let mut items = TokenStream::new();
        for (constant, name) in used {
            let otherwise = format!("The constant `{}`.", constant.name);
            let cite = self.cite(constant.value.span);
            items.extend(documentation(constant.doc.as_deref(), &otherwise, &cite));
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
