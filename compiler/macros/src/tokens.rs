//! Converts rustc's tokens to those of `evc_driver::rust`, and source locations back to spans.

use evc_driver::rust::{Arguments, Kind, Place, Token};
use proc_macro2::{Delimiter, Spacing, Span, TokenStream, TokenTree};
use quote::{quote, quote_spanned};

/// The arguments of the macro, with the span of each token.
pub struct Tokens {
    pub arguments: Arguments,
    spans: Vec<Span>,
    place_of: fn(Span) -> Place,
}

impl Tokens {
    /// Converts the macro's arguments `stream`. `place_of` returns the position of a token in the
    /// Rust file.
    pub fn new(stream: TokenStream, place_of: fn(Span) -> Place) -> Self {
        let arguments = Arguments { tokens: Vec::new(), place: place_of(Span::call_site()) };
        let mut tokens = Self { arguments, spans: Vec::new(), place_of };
        tokens.extend(stream);
        tokens
    }

    /// Appends the tokens of `stream`, with each group flattened into its delimiters and contents.
    fn extend(&mut self, stream: TokenStream) {
        for tree in stream {
            match tree {
                TokenTree::Ident(name) => self.push(Kind::Name, &name, name.span()),
                TokenTree::Literal(literal) => self.push(Kind::Literal, &literal, literal.span()),
                TokenTree::Punct(sign) => {
                    let is_joint = sign.spacing() == Spacing::Joint;
                    self.push(Kind::Sign { is_joint }, &sign, sign.span());
                }
                TokenTree::Group(group) => {
                    let (open, close) = match group.delimiter() {
                        Delimiter::Parenthesis => ('(', ')'),
                        Delimiter::Bracket => ('[', ']'),
                        Delimiter::Brace => ('{', '}'),
                        Delimiter::None => {
                            self.extend_with_fragment(group.stream());
                            continue;
                        }
                    };
                    self.push(Kind::Open, &open, group.span_open());
                    self.extend(group.stream());
                    self.push(Kind::Close, &close, group.span_close());
                }
            }
        }
    }

    /// Adds the tokens that `macro_rules!` has inserted for a variable such as `$value:expr`.
    fn extend_with_fragment(&mut self, stream: TokenStream) {
        self.extend(stream);
        if let Some(last) = self.arguments.tokens.last_mut() {
            last.ends_fragment = true;
        }
    }

    fn push(&mut self, kind: Kind, text: &dyn ToString, span: Span) {
        self.arguments.tokens.push(Token::new(kind, text.to_string(), (self.place_of)(span)));
        self.spans.push(span);
    }

    /// Returns the spans of the first and the last token in the source range `place`. An empty
    /// range means that something is missing, which is reported at the preceding token.
    fn spans_at(&self, place: &Place) -> Option<(Span, Span)> {
        let find = |is_wanted: &dyn Fn(&Place) -> bool| {
            let mut tokens = self.arguments.tokens.iter().zip(&self.spans);
            tokens.find(|(token, _)| is_wanted(&token.place)).map(|(_, span)| *span)
        };
        let first = find(&|own| own.start == place.start);
        let last = find(&|own| own.end == place.end).or(first)?;
        if place.is_empty() { Some((last, last)) } else { Some((first.unwrap_or(last), last)) }
    }

    /// Creates an error at the tokens in the source range `place`, or at the whole macro call if
    /// there are none.
    pub fn error_at(&self, place: &Place, message: String) -> syn::Error {
        let Some((first, last)) = self.spans_at(place) else {
            return syn::Error::new(Span::call_site(), message);
        };
        let first = quote_spanned!(first => _);
        let last = quote_spanned!(last => _);
        syn::Error::new_spanned(quote!(#first #last), message)
    }

    /// Creates an error at the string literal of the macro call, which holds the specification or
    /// its path.
    pub fn error_at_literal(&self, message: String) -> syn::Error {
        let mut tokens = self.arguments.tokens.iter().zip(&self.spans);
        let (_, span) =
            tokens.find(|(token, _)| token.kind == Kind::Literal).expect("this form has a literal");
        syn::Error::new(*span, message)
    }
}
