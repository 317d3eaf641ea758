//! The arguments of the macro.

use proc_macro2::TokenStream;
use syn::parse::{Parse, ParseStream};
use syn::{Ident, Lit, LitStr, Token};

/// The error message for arguments that have none of the forms.
const FORMS: &str = "expected one of the three forms of `event_class!`:\n  \
                     `event_class!(file = \"spec.evml\")`, with a path relative to the package's \
                     folder\n  \
                     `event_class!(\"…\")`, with the text of a specification\n  \
                     `event_class! { specification … main … }`, with the specification itself";

/// Where the specification is.
pub enum Input {
    /// In a file, whose path is given.
    File(LitStr),
    /// In a string.
    Text(LitStr),
    /// Here, as tokens of Rust.
    Inline(TokenStream),
}

impl Parse for Input {
    fn parse(tokens: ParseStream<'_>) -> syn::Result<Self> {
        let is_keyed = tokens.peek(Ident) && tokens.peek2(Token![=]);
        let names_file = tokens.fork().parse::<Ident>().is_ok_and(|first| first == "file");
        if !tokens.is_empty() && !tokens.peek(Lit) && !is_keyed && !names_file {
            return Ok(Self::Inline(tokens.parse()?));
        }
        let input = literal(tokens).map_err(|error| syn::Error::new(error.span(), FORMS))?;
        tokens.parse::<Option<Token![,]>>()?;
        if tokens.is_empty() { Ok(input) } else { Err(tokens.error(FORMS)) }
    }
}

/// The two forms that consist of a literal.
fn literal(tokens: ParseStream<'_>) -> syn::Result<Input> {
    if tokens.peek(LitStr) {
        return Ok(Input::Text(tokens.parse()?));
    }
    let key: Ident = tokens.parse()?;
    if key != "file" {
        return Err(syn::Error::new(key.span(), FORMS));
    }
    tokens.parse::<Token![=]>()?;
    Ok(Input::File(tokens.parse()?))
}
