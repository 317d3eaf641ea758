//! Distinguishes the three forms of an `event_class!` invocation.

use evc_base::codes;

use super::string::{self, Character};
use super::token::{Arguments, Kind, Mistake, Place, begins_with};

const FORMS: &str = "write `event_class!(file = \"spec.evml\")`, with a path from the package's \
                     folder; `event_class!(\"…\")`, with the text of a specification; or \
                     `event_class! { specification … main … }`";

/// How an `event_class!` invocation supplies its specification.
pub enum Form {
    /// As the `path` of a file, which is written at `place`.
    File { path: String, place: Place },
    /// As a string literal with these characters.
    Text(Vec<Character>),
    /// Directly as the macro's tokens.
    Tokens,
}

impl Form {
    /// Determines whether the macro `arguments` are `file = "…"`, a string literal, or the
    /// specification's tokens.
    ///
    /// # Errors
    /// If they begin like a file or a string, but are neither.
    pub fn from_arguments(arguments: &Arguments) -> Result<Self, Vec<Mistake>> {
        let tokens = arguments.tokens.as_slice();
        if let [first, rest @ ..] = tokens {
            let is_keyed = first.kind == Kind::Name && begins_with(rest, &["="]);
            if first.kind != Kind::Literal && first.text != "file" && !is_keyed {
                return Ok(Self::Tokens);
            }
        }
        let without_comma = match tokens {
            [before @ .., last] if last.text == "," => before,
            all => all,
        };
        let form = match without_comma {
            [text] => string::decode_with_positions(text).map(Self::Text),
            [_, _, file] if begins_with(tokens, &["file", "="]) => string::decode_literal(file)
                .map(|path| Self::File { path, place: file.place.clone() }),
            _ => None,
        };
        form.ok_or_else(|| {
            let place = tokens.first().map_or(&arguments.place, |first| &first.place);
            let message = "expected one of the three forms of `event_class!`";
            vec![Mistake::new(codes::BAD_MACRO_CALL, place, message, FORMS)]
        })
    }
}
