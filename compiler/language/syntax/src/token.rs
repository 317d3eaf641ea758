//! The tokens of evml (`types.md` of the manual), and their names in messages.
//!
//! The longest match wins; of two matches of equal length, the reserved word wins. Nested comments
//! and escapes, which regular expressions cannot describe, are read by the callbacks below. They
//! record errors in the lexer's extras and still return a token, so that the parser can continue.

use logos::{Filter, Lexer, Logos, Skip};

use crate::literal;

/// An error inside a token. Its offsets are byte offsets in the source text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The offset of its first byte.
    pub start: usize,
    /// The offset after its last byte.
    pub end: usize,
    /// The kind of error.
    pub kind: ProblemKind,
}

/// The kinds of error inside a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProblemKind {
    /// `(*` without its `*)`.
    UnclosedComment,
    /// `*)` without its `(*`.
    StrayCommentEnd,
    /// A string, token or token list that is not closed on its line.
    Unclosed(&'static str),
    /// An empty token, `` ` ` ``.
    EmptyToken,
    /// An invalid escape.
    BadEscape,
    /// A word literal such as `0w12`. EventML has this token, but no type contains it.
    Word,
}

/// A token. Its payload is the text as written, without delimiters.
#[derive(Logos, Clone, Copy, Debug, PartialEq, Eq)]
#[logos(skip r"[ \t\r\n\u{feff}]+")]
#[logos(extras = Vec<Problem>)]
pub enum Token<'s> {
    /// An identifier, alphanumeric or symbolic, that is not reserved.
    #[regex(r"[a-zA-Z][a-zA-Z0-9_'\-]*", |lex| lex.slice(), priority = 1)]
    #[regex(r"[:+@!%&$#/<=?\\~^|>*\-]+", |lex| lex.slice(), priority = 1)]
    Ident(&'s str),
    /// `m::base`, which means `m'base`. Constructed by [`lexer`](crate::lexer), not by a rule.
    Member(&'s str),
    /// `'a`, with its quote or quotes.
    #[regex(r"'[a-zA-Z0-9_'\-]*", |lex| lex.slice())]
    TyVar(&'s str),
    /// A decimal or hexadecimal integer, `~5` included.
    #[regex(r"~?[0-9]+", |lex| lex.slice())]
    #[regex(r"~?0x[0-9a-fA-F]+", |lex| lex.slice())]
    #[regex(r"0wx?[0-9a-fA-F]+", word)]
    Int(&'s str),
    /// A real.
    #[regex(r"~?[0-9]+\.[0-9]+([eE][~+\-]?[0-9]+)?", |lex| lex.slice())]
    Real(&'s str),
    /// A string.
    #[token("\"", string)]
    Str(&'s str),
    /// `` `abc` ``
    #[token("`", atom)]
    Atom(&'s str),
    /// ``` ``a b c`` ```
    #[token("``", atoms)]
    Atoms(&'s str),
    /// A documentation comment.
    #[token("(**", doc)]
    Doc(&'s str),
    /// An ordinary comment; the lexer drops it.
    #[token("(*", comment)]
    Comment,
    /// Characters that begin no token, which the lexer has reported.
    #[token("*)", stray)]
    Error,
    /// An artificial first token that makes the generated parser read a whole text.
    StartProgram,
    /// The start symbol for the properties after `main`.
    StartProperties,
    /// The start symbol for one expression.
    StartExpr,
    /// The start symbol for one type.
    StartType,
    /// `action`, where a declaration begins. Like the next six, constructed by
    /// [`contextual`](crate::contextual), not by a rule.
    Action,
    /// `fair`, where a declaration begins.
    Fair,
    /// `strongly`, where a declaration begins.
    Strongly,
    /// `enable`, where a declaration begins.
    Enable,
    /// `refines`, where a declaration begins.
    Refines,
    /// `carry`, where a declaration begins.
    Carry,
    /// `volatile`, where a declaration begins.
    Volatile,
    /// `by` in a `carry`.
    By,
    /// `condition`, where a property begins.
    ConditionProperty,
    /// `convergence`, where a property begins.
    Convergence,
    /// `after` in an `enable`.
    After,
    /// `within` in an `enable`.
    Within,
    /// `as` in an `include`.
    As,
    /// `std` in `include std/NAME`.
    Standard,
    /// `/` in `include std/NAME`.
    Slash,
    /// `from` in an `enable`, a `refines` or a `carry`.
    From,
    /// `process` where a declaration begins.
    Process,
    /// `:=` after the name of a field.
    Becomes,
    /// The dot before the name of a field.
    FieldDot,
    /// A handler or an initial state that was skipped because of a syntax error.
    Skipped,
    /// `abstype`
    #[token("abstype")]
    AbsType,
    /// `and`
    #[token("and")]
    And,
    /// `any`
    #[token("any")]
    Any,
    /// `assume`
    #[token("assume")]
    Assume,
    /// `case`
    #[token("case")]
    Case,
    /// `class`
    #[token("class")]
    Class,
    /// `class*`
    #[token("class*")]
    ClassStar,
    /// `classrec`
    #[token("classrec")]
    ClassRec,
    /// `condition`
    #[token("condition")]
    Condition,
    /// `consistency`
    #[token("consistency")]
    Consistency,
    /// `constant`
    #[token("constant")]
    Constant,
    /// `data`
    #[token("data")]
    Data,
    /// `else`
    #[token("else")]
    Else,
    /// `exists`
    #[token("exists")]
    Exists,
    /// `export`
    #[token("export")]
    Export,
    /// `fn`
    #[token("fn")]
    Fn,
    /// `forall`
    #[token("forall")]
    Forall,
    /// `guarantee`
    #[token("guarantee")]
    Guarantee,
    /// `if`
    #[token("if")]
    If,
    /// `import`
    #[token("import")]
    Import,
    /// `in`
    #[token("in")]
    In,
    /// `include`
    #[token("include")]
    Include,
    /// `infix`
    #[token("infix")]
    Infix,
    /// `infixr`
    #[token("infixr")]
    InfixRight,
    /// `input`
    #[token("input")]
    InputMessage,
    /// `interface`
    #[token("interface")]
    Interface,
    /// `internal`
    #[token("internal")]
    InternalMessage,
    /// `invariant`
    #[token("invariant")]
    Invariant,
    /// `let`
    #[token("let")]
    Let,
    /// `letrec`
    #[token("letrec")]
    LetRec,
    /// `Local`
    #[token("Local")]
    Local,
    /// `main`
    #[token("main")]
    Main,
    /// `memory`
    #[token("memory")]
    MemoryProperty,
    /// `Memory`
    #[token("Memory")]
    Memory,
    /// `MSG`
    #[token("MSG")]
    Msg,
    /// `Null`
    #[token("Null")]
    Null,
    /// `o`
    #[token("o")]
    Simple,
    /// `O`
    #[token("O")]
    General,
    /// `observes`
    #[token("observes")]
    Observes,
    /// `of`
    #[token("of")]
    Of,
    /// `on`
    #[token("on")]
    On,
    /// `Once`
    #[token("Once")]
    Once,
    /// `OnLoc`
    #[token("OnLoc")]
    OnLoc,
    /// `oo`
    #[token("oo")]
    GeneralLong,
    /// `op`
    #[token("op")]
    Op,
    /// `options`
    #[token("options")]
    Options,
    /// `or`
    #[token("or")]
    Or,
    /// `ordering`
    #[token("ordering")]
    Ordering,
    /// `output`
    #[token("output")]
    OutputMessage,
    /// `Output`
    #[token("Output")]
    OutputForm,
    /// `overload`
    #[token("overload")]
    Overload,
    /// `parameter`
    #[token("parameter")]
    Parameter,
    /// `Prior`
    #[token("Prior")]
    Prior,
    /// `progress`
    #[token("progress")]
    Progress,
    /// `self`
    #[token("self")]
    SelfWord,
    /// `Skip`
    #[token("Skip")]
    Skip,
    /// `specification`
    #[token("specification")]
    Specification,
    /// `State`
    #[token("State")]
    State,
    /// `struct`
    #[token("struct")]
    Struct,
    /// `then`
    #[token("then")]
    Then,
    /// `type`
    #[token("type")]
    Type,
    /// `typeof`
    #[token("typeof")]
    TypeOf,
    /// `variable`
    #[token("variable")]
    Variable,
    /// `wait`
    #[token("wait")]
    Wait,
    /// `where`
    #[token("where")]
    Where,
    /// `with`
    #[token("with")]
    With,
    /// `(`
    #[token("(")]
    OpenParen,
    /// `)`
    #[token(")")]
    CloseParen,
    /// `[`
    #[token("[")]
    OpenBracket,
    /// `]`
    #[token("]")]
    CloseBracket,
    /// `{`
    #[token("{")]
    OpenBrace,
    /// `}`
    #[token("}")]
    CloseBrace,
    /// `,`
    #[token(",")]
    Comma,
    /// `;`
    #[token(";")]
    Semicolon,
    /// `:`
    #[token(":")]
    Colon,
    /// `::`
    #[token("::")]
    DoubleColon,
    /// `.`
    #[token(".")]
    Dot,
    /// `..`
    #[token("..")]
    DoubleDot,
    /// `=`
    #[token("=")]
    Equal,
    /// `==`
    #[token("==")]
    DoubleEqual,
    /// `->`
    #[token("->")]
    Arrow,
    /// `<-`
    #[token("<-")]
    BackArrow,
    /// `=>`
    #[token("=>")]
    FatArrow,
    /// `<=>`
    #[token("<=>")]
    Iff,
    /// `\`
    #[token("\\")]
    Backslash,
    /// `|`
    #[token("|")]
    Bar,
    /// `&`
    #[token("&")]
    Ampersand,
    /// `\/`
    #[token("\\/")]
    Disj,
    /// `/\`
    #[token("/\\")]
    Conj,
    /// `@`
    #[token("@")]
    At,
    /// `++`
    #[token("++")]
    Append,
    /// `+`
    #[token("+")]
    Plus,
    /// `*`
    #[token("*")]
    Star,
    /// `~`
    #[token("~")]
    Tilde,
    /// `#`
    #[token("#")]
    Hash,
    /// `/~`
    #[token("/~")]
    ToBag,
    /// `?`
    #[token("?")]
    Question,
    /// `??`
    #[token("??")]
    DoubleQuestion,
    /// `>>`
    #[token(">>")]
    Delegate,
    /// `[set]`
    #[token("[set]")]
    SetWord,
    /// `[map]`
    #[token("[map]")]
    MapWord,
    /// `_`
    #[token("_")]
    Underscore,
}

impl Token<'_> {
    /// The kind of the token, as `evc dump --phase tokens` shows it.
    pub fn kind(&self, text: &str) -> &'static str {
        match self {
            Self::Ident(_) | Self::Member(_) => "name",
            Self::TyVar(_) => "type-variable",
            Self::Int(_) => "integer",
            Self::Real(_) => "real",
            Self::Str(_) => "string",
            Self::Atom(_) => "token",
            Self::Atoms(_) => "token-list",
            Self::Doc(_) => "doc",
            Self::Error => "error",
            _ if text.starts_with(|c: char| c.is_ascii_alphabetic()) => "word",
            _ => "symbol",
        }
    }

    /// Describes this token, written as `text`, for an error message about an unexpected token, as
    /// in "a string".
    pub fn describe_for_error(&self, text: &str) -> String {
        let sort = match self {
            Self::Ident(_) | Self::Member(_) => "the name ",
            Self::TyVar(_) => "the type variable ",
            Self::Int(_) | Self::Real(_) => "the number ",
            Self::Str(_) => return "a string".into(),
            Self::Atom(_) => return "a token".into(),
            Self::Atoms(_) => return "a token list".into(),
            Self::Doc(_) => return "a documentation comment".into(),
            _ => "",
        };
        format!("{sort}`{text}`")
    }

    /// Whether the token can only begin a declaration: no expression, pattern or type contains it.
    /// This excludes `type`, which also occurs in `include` and `import`, and words such as `let`,
    /// which also begin expressions.
    pub fn begins_declaration(&self) -> bool {
        matches!(
            self,
            Self::Parameter
                | Self::Constant
                | Self::Data
                | Self::Variable
                | Self::Import
                | Self::Export
                | Self::Assume
                | Self::Guarantee
                | Self::Options
                | Self::Include
                | Self::TypeOf
                | Self::ClassStar
                | Self::ClassRec
                | Self::AbsType
                | Self::Action
                | Self::Fair
                | Self::Strongly
                | Self::Enable
                | Self::Refines
                | Self::Carry
                | Self::Volatile
                | Self::Process
                | Self::Specification
                | Self::Main
        ) || self.begins_property()
    }

    /// Whether the token can begin a declaration.
    pub fn begins_item(&self) -> bool {
        self.begins_declaration()
            || matches!(
                self,
                Self::Let
                    | Self::LetRec
                    | Self::Class
                    | Self::Type
                    | Self::Infix
                    | Self::InfixRight
                    | Self::InputMessage
                    | Self::OutputMessage
                    | Self::InternalMessage
                    | Self::SetWord
                    | Self::MapWord
                    | Self::Doc(_)
            )
    }

    /// Whether the token begins a property.
    pub fn begins_property(&self) -> bool {
        matches!(
            self,
            Self::Invariant
                | Self::Ordering
                | Self::Consistency
                | Self::ConditionProperty
                | Self::Convergence
                | Self::Progress
                | Self::MemoryProperty
        )
    }
}

/// Records an error in the part of the token that has been read.
fn record_problem<'s>(lex: &mut Lexer<'s, Token<'s>>, kind: ProblemKind) {
    let span = lex.span();
    lex.extras.push(Problem { start: span.start, end: span.end, kind });
}

/// Lexer callback that reports a word literal such as `0w12`, and returns `0` in its place.
fn word<'s>(lex: &mut Lexer<'s, Token<'s>>) -> &'s str {
    record_problem(lex, ProblemKind::Word);
    "0"
}

/// Lexer callback that reports a `*)` outside any comment.
fn stray<'s>(lex: &mut Lexer<'s, Token<'s>>) {
    record_problem(lex, ProblemKind::StrayCommentEnd);
}

/// Returns the length of a possibly nested comment in `rest`, which follows its `(*`, including the
/// `*)`. Returns `None` if it is not closed.
pub(crate) fn comment_length(rest: &str) -> Option<usize> {
    let bytes = rest.as_bytes();
    let mut depth = 1usize;
    let mut at = 0usize;
    loop {
        match (bytes.get(at)?, bytes.get(at + 1)) {
            (b'(', Some(b'*')) => {
                depth += 1;
                at += 2;
            }
            (b'*', Some(b')')) => {
                depth -= 1;
                at += 2;
                if depth == 0 {
                    return Some(at);
                }
            }
            _ => at += 1,
        }
    }
}

/// Consumes the rest of a comment and returns its text.
fn skip_comment<'s>(lex: &mut Lexer<'s, Token<'s>>) -> &'s str {
    let rest = lex.remainder();
    if let Some(length) = comment_length(rest) {
        lex.bump(length);
        rest.get(..length.saturating_sub(2)).unwrap_or("")
    } else {
        record_problem(lex, ProblemKind::UnclosedComment);
        lex.bump(rest.len());
        rest
    }
}

/// Lexer callback that skips an ordinary comment.
fn comment<'s>(lex: &mut Lexer<'s, Token<'s>>) -> Skip {
    skip_comment(lex);
    Skip
}

/// Lexer callback that reads a documentation comment. `(**)` is an empty ordinary comment, and
/// `(***)` is an empty documentation comment.
fn doc<'s>(lex: &mut Lexer<'s, Token<'s>>) -> Filter<&'s str> {
    if lex.remainder().starts_with(')') {
        lex.bump(1);
        return Filter::Skip;
    }
    Filter::Emit(skip_comment(lex))
}

/// Consumes a literal up to and including the delimiter `close`, records its errors, and returns
/// its content. `what` names the literal in errors, and `lines` allows line breaks.
fn lex_delimited_literal<'s>(
    lex: &mut Lexer<'s, Token<'s>>,
    close: &str,
    what: &'static str,
    lines: bool,
) -> &'s str {
    let rest = lex.remainder();
    let start = lex.span().end;
    let scanned = literal::scan_literal(rest, close, lines);
    for (from, to) in scanned.bad_escapes {
        let end = start + to;
        let start = start + from;
        lex.extras.push(Problem { start, end, kind: ProblemKind::BadEscape });
    }
    lex.bump(scanned.length);
    if scanned.closed {
        lex.bump(close.len());
    } else {
        record_problem(lex, ProblemKind::Unclosed(what));
    }
    rest.get(..scanned.length).unwrap_or("")
}

/// Lexer callback that reads a string, and returns its content.
fn string<'s>(lex: &mut Lexer<'s, Token<'s>>) -> &'s str {
    lex_delimited_literal(lex, "\"", "string", false)
}

/// Lexer callback that reads a token literal, and returns its content. An empty token is an error.
fn atom<'s>(lex: &mut Lexer<'s, Token<'s>>) -> &'s str {
    let text = lex_delimited_literal(lex, "`", "token", false);
    if text.is_empty() {
        record_problem(lex, ProblemKind::EmptyToken);
    }
    text
}

/// Lexer callback that reads a token list, which may span several lines, and returns its content.
fn atoms<'s>(lex: &mut Lexer<'s, Token<'s>>) -> &'s str {
    lex_delimited_literal(lex, "``", "token list", true)
}
