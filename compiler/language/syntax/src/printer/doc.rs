//! Documents: texts with possible line breaks.
//!
//! Each leaf is a single token, because comments are inserted between the tokens that surrounded
//! them in the source.

use smol_str::SmolStr;

/// A comment that is printed next to a token.
#[derive(Clone, Debug)]
pub(super) struct Comment {
    /// The text as written, delimiters included.
    pub(super) text: String,
    /// The column of its first character in the source, from 0.
    pub(super) column: usize,
    /// Whether no token shares its lines.
    pub(super) own_line: bool,
    /// Whether an empty line comes before it.
    pub(super) blank: bool,
}

/// How a printed token corresponds to the source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// The source has the same token in the same order.
    Fixed,
    /// A parenthesis or `;;`, of which the source may have more or fewer.
    Loose,
    /// A token that may be missing in the source.
    Extra,
}

/// One token.
#[derive(Debug)]
pub(super) struct Leaf {
    /// Its characters.
    pub(super) text: SmolStr,
    /// How it corresponds to the source.
    pub(super) role: Role,
    /// Whether it is the first token of a declaration. An empty line before such a token is
    /// preserved.
    pub(super) first: bool,
    /// Whether a line break after it is preserved, as after the `=` before a body.
    pub(super) opens: bool,
    /// Whether it is a name, even if it is written like a reserved word.
    pub(super) is_name: bool,
    /// Whether it must touch the token before it, as the dot and the name of a field do.
    pub(super) is_glued: bool,
    /// Whether an empty line precedes it in the source.
    pub(super) blank: bool,
    /// Whether a line break follows it in the source.
    pub(super) broken: bool,
    /// The comments before it.
    pub(super) before: Vec<Comment>,
    /// The comments after it; a line break follows them.
    pub(super) after: Vec<Comment>,
}

/// A text with possible line breaks.
#[derive(Debug)]
pub(super) enum Doc {
    /// A token.
    Leaf(Box<Leaf>),
    /// A space.
    Space,
    /// A space, or a line break if its group is broken.
    Line,
    /// A space, or a line break if its group is broken and what follows does not fit.
    Fill,
    /// A line break.
    Hard,
    /// A document indented by this many additional columns.
    Nest(usize, Box<Doc>),
    /// A document indented to the column where it begins.
    Align(Box<Doc>),
    /// A document printed on one line if it fits, and broken otherwise.
    Group(Box<Doc>),
    /// A sequence of documents.
    Concat(Vec<Doc>),
}

fn leaf(text: SmolStr, role: Role) -> Doc {
    Doc::Leaf(Box::new(Leaf {
        text,
        role,
        first: false,
        opens: false,
        is_name: false,
        is_glued: false,
        blank: false,
        broken: false,
        before: Vec::new(),
        after: Vec::new(),
    }))
}

/// Returns the document for one token. Parentheses and `;;` get the role `Loose`.
pub(super) fn token(text: &str) -> Doc {
    let role = if matches!(text, "(" | ")" | ";;") { Role::Loose } else { Role::Fixed };
    leaf(text.into(), role)
}

/// Returns the document for a token that may be missing in the source.
pub(super) fn optional_token(text: &str) -> Doc {
    leaf(text.into(), Role::Extra)
}

/// Returns the document for a token that precedes a body. A line break that the author put after it
/// is preserved.
pub(super) fn body_opening_token(text: &str) -> Doc {
    match token(text) {
        Doc::Leaf(mut leaf) => {
            leaf.opens = true;
            Doc::Leaf(leaf)
        }
        other => other,
    }
}

/// Returns the document for a token that must follow the previous token without a space.
pub(super) fn glued_token(text: &str) -> Doc {
    let mut doc = token(text);
    if let Doc::Leaf(leaf) = &mut doc {
        leaf.is_glued = true;
    }
    doc
}

/// Returns the document for a token that is a name.
pub(super) fn identifier(text: &str) -> Doc {
    let mut doc = token(text);
    if let Doc::Leaf(leaf) = &mut doc {
        leaf.is_name = true;
    }
    doc
}

/// Returns the empty token that ends the file. The last comments are attached to it.
pub(super) fn end_of_file_token() -> Doc {
    token("")
}

/// Concatenates `docs`.
pub(super) fn concat(docs: impl IntoIterator<Item = Doc>) -> Doc {
    Doc::Concat(docs.into_iter().collect())
}

/// Groups `docs`, so that they are printed on one line if they fit.
pub(super) fn group(docs: impl IntoIterator<Item = Doc>) -> Doc {
    Doc::Group(Box::new(concat(docs)))
}

/// Indents `docs` by `columns` additional columns.
pub(super) fn nest(columns: usize, docs: impl IntoIterator<Item = Doc>) -> Doc {
    Doc::Nest(columns, Box::new(concat(docs)))
}

/// Indents `docs` to the column where they begin.
pub(super) fn align(docs: impl IntoIterator<Item = Doc>) -> Doc {
    Doc::Align(Box::new(concat(docs)))
}

impl Doc {
    /// Collects all tokens in `found`, in order.
    pub(super) fn collect_leaves<'a>(&'a mut self, found: &mut Vec<&'a mut Leaf>) {
        match self {
            Self::Leaf(leaf) => found.push(leaf),
            Self::Space | Self::Line | Self::Fill | Self::Hard => {}
            Self::Nest(_, inner) | Self::Align(inner) | Self::Group(inner) => {
                inner.collect_leaves(found)
            }
            Self::Concat(docs) => {
                for doc in docs.iter_mut() {
                    doc.collect_leaves(found);
                }
            }
        }
    }

    /// Marks the first token as the first of a declaration.
    pub(super) fn starting_declaration(mut self) -> Self {
        self.mark_first_token();
        self
    }

    /// Marks the first token as the first of a declaration, and returns whether there is a token.
    fn mark_first_token(&mut self) -> bool {
        match self {
            Self::Leaf(leaf) => {
                leaf.first = true;
                true
            }
            Self::Space | Self::Line | Self::Fill | Self::Hard => false,
            Self::Nest(_, inner) | Self::Align(inner) | Self::Group(inner) => {
                inner.mark_first_token()
            }
            Self::Concat(docs) => docs.iter_mut().any(Self::mark_first_token),
        }
    }
}
