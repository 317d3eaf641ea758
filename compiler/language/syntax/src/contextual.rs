//! Recognises contextual keywords. `action`, `fair`, `strongly`, `enable`, `refines`, `carry`,
//! `volatile`, `convergence` and `process` are reserved only where a declaration begins, and
//! `after`, `from` and `by` only inside such a declaration. Everywhere else they are names, so a
//! specification that uses them as names keeps its meaning.
//!
//! A declaration without `;;` ends where the next one begins. In such a declaration a type can
//! continue with more names, because type application is postfix, as in `input m : T Set`. There, a
//! word is reserved only if it cannot be read as a part of the type.

use crate::lexer::Spanned;
use crate::nesting;
use crate::token::Token;

/// The maximum number of tokens to search for the `from` after `carry`.
const CARRIED_TOKENS_MAX: usize = 32;

/// The maximum number of tokens to search for the `=` after `process`.
const HEAD_TOKENS_MAX: usize = 200;

/// The words that can also continue a declaration without `;;`, whatever follows them.
const AMBIGUOUS: [&str; 4] = ["enable", "carry", "strongly", "volatile"];

/// Turns names into keywords where the context reserves them.
pub(crate) fn reserve_keywords(text: &str, tokens: &mut [Spanned<'_>]) {
    reserve_in_includes(tokens);
    reserve_conditions(tokens);
    let is_used = |token: &Spanned<'_>| match token.1 {
        Token::Ident(name) => contextual_keyword(name).is_some(),
        _ => false,
    };
    if !tokens.iter().any(is_used) {
        return;
    }
    let mut scan = Scan {
        never_names: keyword_only_words(text, tokens),
        declared: AMBIGUOUS.into_iter().filter(|it| is_declared(tokens, it)).collect(),
        place: Place::Between,
        depth: 0,
        previous: Token::Comment,
        decisive: Token::Comment,
        has_equal: false,
    };
    for at in 0..tokens.len() {
        let Some(&(_, token, _)) = tokens.get(at) else { break };
        if token == Token::Comment {
            continue;
        }
        let reserved = scan.keyword_at(text, tokens, at);
        if let (Some(reserved), Some(written)) = (reserved, tokens.get_mut(at)) {
            written.1 = reserved;
        }
        scan.advance(reserved.unwrap_or(token));
    }
}

/// Turns `std`, `/` and `as` into keywords after `include`, where they cannot be names.
fn reserve_in_includes(tokens: &mut [Spanned<'_>]) {
    for at in 0..tokens.len() {
        if tokens.get(at).is_none_or(|(_, token, _)| *token != Token::Include) {
            continue;
        }
        let rest = tokens.iter_mut().skip(at + 1).map(|(_, token, _)| token);
        let mut next: Vec<_> = rest.filter(|token| **token != Token::Comment).take(4).collect();
        let after_file = match &mut next[..] {
            [first @ Token::Ident("std"), second @ Token::Ident("/"), ..] => {
                (**first, **second) = (Token::Standard, Token::Slash);
                3
            }
            _ => 1,
        };
        if let Some(word @ Token::Ident("as")) = next.get_mut(after_file) {
            **word = Token::As;
        }
    }
}

/// Marks each `condition` token that begins a property. A `condition` after `and` continues a
/// `progress`, so it must not end a declaration.
fn reserve_conditions(tokens: &mut [Spanned<'_>]) {
    let mut previous = Token::Comment;
    for (_, token, _) in tokens.iter_mut().filter(|(_, token, _)| *token != Token::Comment) {
        if *token == Token::Condition && previous != Token::And {
            *token = Token::ConditionProperty;
        }
        previous = *token;
    }
}

/// Returns whether `name` is a keyword where a declaration begins.
pub(crate) fn is_contextual_keyword(name: &str) -> bool {
    contextual_keyword(name).is_some()
}

/// Returns the keyword token for `name`, if it is reserved where a declaration begins.
fn contextual_keyword(name: &str) -> Option<Token<'static>> {
    Some(match name {
        "action" => Token::Action,
        "fair" => Token::Fair,
        "strongly" => Token::Strongly,
        "enable" => Token::Enable,
        "refines" => Token::Refines,
        "carry" => Token::Carry,
        "volatile" => Token::Volatile,
        "convergence" => Token::Convergence,
        "process" => Token::Process,
        _ => return None,
    })
}

/// The syntactic context of a token.
#[derive(Clone, Copy, Debug)]
enum Place {
    /// Between two declarations.
    Between,
    /// In a declaration that `;;` ends.
    Terminated,
    /// After `enable` and before the class. `count` is the number of tokens so far outside
    /// brackets.
    Enable { count: usize, is_paced: bool },
    /// After `refines`.
    Refines { is_step: bool },
    /// Between `carry` and `by`: whether `from` has been seen, and whether an operand
    /// has followed the most recent `carry` or `from`.
    Carry { has_from: bool, has_operand: bool },
    /// In a declaration that ends where the next one begins; `is_complete` says whether it could
    /// end here.
    Open { kind: OpenKind, is_complete: bool },
}

/// The kinds of declaration without `;;`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum OpenKind {
    /// A declaration that ends in a type, while its `:` or `=` is still to come.
    Untyped,
    /// A declaration that ends in a type, after its `:` or `=`.
    Typed,
    /// A `[map]`, before the colon.
    Map,
    /// A `[map]`, in the type of the keys, which a comma can follow.
    Key,
    /// A list of names, or an `include`.
    Listed,
    /// The declaration of an operator.
    Fixity,
}

/// The state of one pass over the tokens.
struct Scan<'s> {
    /// The result of [`keyword_only_words`].
    never_names: Vec<&'s str>,
    /// The [`AMBIGUOUS`] words that the source declares as a type or value.
    declared: Vec<&'static str>,
    place: Place,
    /// The number of open brackets.
    depth: usize,
    /// The last token.
    previous: Token<'s>,
    /// The last token that is not a name, a comma or a parenthesis.
    decisive: Token<'s>,
    /// Whether the declaration contains a `=`.
    has_equal: bool,
}

impl<'s> Scan<'s> {
    /// Returns the keyword for the name at index `at`, if the name is reserved in that position.
    fn keyword_at(&self, text: &str, tokens: &[Spanned<'s>], at: usize) -> Option<Token<'s>> {
        let Some(&(_, Token::Ident(name), _)) = tokens.get(at) else { return None };
        match self.place {
            Place::Enable { count: 1, .. } if name == "after" && self.depth == 0 => {
                return Some(Token::After);
            }
            Place::Enable { count: 1, .. } if name == "within" && self.depth == 0 => {
                return Some(Token::Within);
            }
            // `after` takes one operand, which may be named `from`.
            Place::Enable { count, is_paced }
                if name == "from" && self.depth == 0 && count > if is_paced { 2 } else { 0 } =>
            {
                return Some(Token::From);
            }
            Place::Refines { is_step: true } if name == "from" && self.depth == 0 => {
                return Some(Token::From);
            }
            Place::Carry { has_from, has_operand: true } if self.depth == 0 => {
                match (name, has_from) {
                    ("from", false) => return Some(Token::From),
                    ("by", true) => return Some(Token::By),
                    _ => {}
                }
            }
            _ => {}
        }
        let word = contextual_keyword(name)?;
        // `convergence NAME on` can only begin a property.
        if word == Token::Convergence && looks_like_declaration(tokens, at) {
            return Some(word);
        }
        // The name `strongly` can end the declaration before a `fair action`.
        if word == Token::Strongly && matches!(self.place, Place::Open { is_complete: true, .. }) {
            let is_word = begins_line(text, tokens, at) || !self.declared.contains(&name);
            return (is_word && looks_like_declaration(tokens, at) && !ends_line(text, tokens, at))
                .then_some(word);
        }
        let is_unterminated = self.never_names.contains(&name)
            && begins_line(text, tokens, at)
            && self.expects_operand();
        (is_unterminated || self.begins_declaration(tokens, at, name)).then_some(word)
    }

    /// Returns whether the contextual keyword `name` at index `at` begins a declaration.
    fn begins_declaration(&self, tokens: &[Spanned<'_>], at: usize, name: &str) -> bool {
        let begins = |next: Token<'_>| {
            // The name of the property may be missing.
            is_name(&next) || name == "convergence" && next == Token::On
        };
        if self.depth > 0 || !peek_token(tokens, at, 1).is_some_and(begins) {
            return false;
        }
        match self.place {
            _ if self.previous == Token::Strongly => name == "fair",
            _ if self.previous == Token::Fair => name == "action",
            // An ordinary name cannot begin a declaration.
            Place::Between => true,
            // `T action a, V` can be the types of a `[map]`.
            Place::Open { kind: OpenKind::Key, is_complete: true } => {
                looks_like_declaration(tokens, at)
                    && peek_token(tokens, at, 2) != Some(Token::Comma)
            }
            // `T enable a from b` can be a type, and `export f enable a from b` a list of names.
            Place::Open { is_complete: true, .. } => {
                looks_like_declaration(tokens, at) && !self.declared.contains(&name)
            }
            _ => false,
        }
    }

    /// Returns whether a name that comes next must be an operand of an expression, rather than a
    /// new binding.
    fn expects_operand(&self) -> bool {
        match self.decisive {
            // A property has patterns after these words, before its first `=`.
            Token::In | Token::Then => self.has_equal,
            Token::Equal
            | Token::DoubleEqual
            | Token::Else
            | Token::Dot
            | Token::FatArrow
            | Token::Main
            | Token::From
            | Token::CloseBrace
            | Token::CloseBracket
            | Token::Int(_)
            | Token::Str(_)
            | Token::Atom(_)
            | Token::Atoms(_)
            | Token::At
            | Token::Question
            | Token::DoubleQuestion
            | Token::Plus
            | Token::Append
            | Token::Simple
            | Token::General
            | Token::GeneralLong
            | Token::Prior
            | Token::Once
            | Token::OutputForm
            | Token::OnLoc
            | Token::Skip
            | Token::Null => true,
            _ => false,
        }
    }

    /// Updates the state of the scan for the next `token`.
    fn advance(&mut self, token: Token<'s>) {
        if matches!(token, Token::CloseParen | Token::CloseBracket | Token::CloseBrace) {
            self.depth = self.depth.saturating_sub(1);
        }
        let is_reserved = matches!(
            token,
            Token::Action
                | Token::Fair
                | Token::Strongly
                | Token::Enable
                | Token::Refines
                | Token::Carry
                | Token::Volatile
                | Token::Convergence
                | Token::Process
        );
        let is_end = token == Token::Semicolon && self.previous == Token::Semicolon;
        if is_end || is_reserved || matches!(token, Token::Doc(_)) {
            (self.depth, self.has_equal) = (0, false);
            self.place = place_after_first_token(token).unwrap_or(Place::Between);
        } else if self.depth == 0 {
            self.place = self.place_after(token);
        }
        self.has_equal |= matches!(token, Token::Equal | Token::DoubleEqual);
        if matches!(token, Token::OpenParen | Token::OpenBracket | Token::OpenBrace) {
            self.depth += 1;
        }
        self.previous = token;
        let is_part = is_name(&token) || matches!(token, Token::Member(_) | Token::Underscore);
        if !is_part && !matches!(token, Token::Comma | Token::OpenParen | Token::CloseParen) {
            self.decisive = token;
        }
    }

    /// Returns the context after `token`, which is outside all brackets.
    fn place_after(&self, token: Token<'_>) -> Place {
        match self.place {
            Place::Terminated => Place::Terminated,
            Place::Between => place_after_first_token(token).unwrap_or(Place::Between),
            Place::Enable { .. } if token == Token::From => Place::Terminated,
            // Like `after`, it takes one operand.
            Place::Enable { is_paced: true, .. } if token == Token::DoubleDot => {
                Place::Enable { count: 2, is_paced: true }
            }
            Place::Enable { count, is_paced } => {
                let is_paced = is_paced || matches!(token, Token::After | Token::Within);
                Place::Enable { count: count + 1, is_paced }
            }
            Place::Carry { .. } if token == Token::By => Place::Terminated,
            Place::Carry { has_from, .. } => Place::Carry {
                has_from: has_from || token == Token::From,
                has_operand: token != Token::From,
            },
            Place::Refines { .. } => Place::Refines {
                is_step: is_name(&token) && matches!(self.previous, Token::With | Token::And),
            },
            Place::Open { kind, is_complete } => {
                let begun = if is_complete { place_after_first_token(token) } else { None };
                begun.unwrap_or_else(|| self.place_in_open_declaration(kind, token))
            }
        }
    }

    /// Returns the context after `token` inside a declaration without `;;`.
    fn place_in_open_declaration(&self, kind: OpenKind, token: Token<'_>) -> Place {
        let kind = match (kind, token) {
            (OpenKind::Untyped, Token::Colon | Token::Equal) => OpenKind::Typed,
            (OpenKind::Map, Token::Colon) => OpenKind::Key,
            (OpenKind::Key, Token::Comma) => OpenKind::Typed,
            _ => kind,
        };
        let is_complete = match kind {
            OpenKind::Untyped | OpenKind::Map => false,
            OpenKind::Key | OpenKind::Typed | OpenKind::Listed => ends_declaration(&token),
            // The operator can be any name or sign; its precedence may precede it.
            OpenKind::Fixity => {
                !matches!(token, Token::Int(_))
                    && (matches!(self.previous, Token::Int(_)) || is_name(&token))
            }
        };
        Place::Open { kind, is_complete }
    }
}

/// Returns the context after `token` if it begins a declaration, or `None` if it cannot begin one.
fn place_after_first_token(token: Token<'_>) -> Option<Place> {
    let open = |kind| Some(Place::Open { kind, is_complete: false });
    match token {
        Token::Enable => Some(Place::Enable { count: 0, is_paced: false }),
        Token::Refines => Some(Place::Refines { is_step: false }),
        Token::Carry => Some(Place::Carry { has_from: false, has_operand: false }),
        Token::Parameter
        | Token::Constant
        | Token::Data
        | Token::Variable
        | Token::Type
        | Token::InputMessage
        | Token::OutputMessage
        | Token::InternalMessage
        | Token::Action
        | Token::Fair
        | Token::Strongly
        | Token::SetWord => open(OpenKind::Untyped),
        Token::MapWord => open(OpenKind::Map),
        Token::Import
        | Token::Export
        | Token::Assume
        | Token::Guarantee
        | Token::Options
        | Token::Include
        | Token::TypeOf
        | Token::Specification => open(OpenKind::Listed),
        Token::Infix | Token::InfixRight => open(OpenKind::Fixity),
        Token::Doc(_) => None,
        _ => token.begins_item().then_some(Place::Terminated),
    }
}

/// Returns whether the tokens from `at` on look like the start of a declaration. If so, they can be
/// identifiers only if the first one names a type or function.
fn looks_like_declaration(tokens: &[Spanned<'_>], at: usize) -> bool {
    let next = |count| peek_token(tokens, at, count);
    let is_named = |count| next(count).is_some_and(|name| is_name(&name));
    let is_message =
        |count| is_named(count) && matches!(next(count + 1), Some(Token::Colon | Token::Comma));
    match next(0) {
        Some(Token::Ident("action")) => is_message(1),
        Some(Token::Ident("fair")) => next(1) == Some(Token::Ident("action")) && is_message(2),
        Some(Token::Ident("strongly")) => {
            next(1) == Some(Token::Ident("fair"))
                && next(2) == Some(Token::Ident("action"))
                && is_message(3)
        }
        Some(Token::Ident("enable")) => {
            is_named(1) && matches!(next(2), Some(Token::Ident("from" | "after" | "within")))
        }
        Some(Token::Ident("refines")) => {
            is_named(1) && matches!(next(2), Some(Token::Where | Token::With))
        }
        Some(Token::Ident("carry")) => {
            let is_operand = |token: &Token<'_>| {
                is_name(token)
                    || matches!(token, Token::Member(_) | Token::OpenParen | Token::CloseParen)
            };
            let mut operands = (2..CARRIED_TOKENS_MAX).map_while(next).take_while(is_operand);
            is_named(1) && operands.any(|token| token == Token::Ident("from"))
        }
        Some(Token::Ident("volatile")) => {
            let is_end = next(2) == Some(Token::Semicolon) && next(3) == Some(Token::Semicolon);
            let continues = matches!(next(2), Some(Token::Dot | Token::FieldDot | Token::Comma));
            is_named(1) && (is_end || continues)
        }
        Some(Token::Ident("convergence")) => is_named(1) && next(2) == Some(Token::On),
        Some(Token::Ident("process")) => is_named(1) && is_before_equal(tokens, at + 1),
        _ => false,
    }
}

/// Whether only names and brackets lie between `at` and the next `=`, as in the head of a
/// definition.
fn is_before_equal(tokens: &[Spanned<'_>], at: usize) -> bool {
    let mut depth = 0_usize;
    for (_, token, _) in tokens.iter().skip(at).take(HEAD_TOKENS_MAX) {
        match token {
            Token::OpenParen | Token::OpenBrace => depth += 1,
            Token::CloseParen | Token::CloseBrace if depth > 0 => depth -= 1,
            Token::Equal if depth == 0 => return true,
            Token::Underscore | Token::Comment => {}
            _ if depth > 0 || is_name(token) => {}
            _ => return false,
        }
    }
    false
}

/// Returns the contextual keywords that `text` never uses as names: each occurrence begins a line
/// and is followed by the rest of a declaration. Such a word after an expression shows that a `;;`
/// is missing, because as a name it would be undefined.
fn keyword_only_words<'s>(text: &str, tokens: &[Spanned<'s>]) -> Vec<&'s str> {
    let mut names: Vec<&str> = Vec::new();
    let mut others: Vec<&str> = Vec::new();
    let mut is_fair = false;
    for (at, (_, token, _)) in tokens.iter().enumerate() {
        if let Token::Ident(name) = token
            && contextual_keyword(name).is_some()
        {
            let declares =
                is_fair || begins_line(text, tokens, at) && looks_like_declaration(tokens, at);
            let list = if declares { &mut names } else { &mut others };
            if !list.contains(name) {
                list.push(name);
            }
        }
        is_fair = *token == Token::Ident("fair")
            || *token == Token::Ident("strongly") && looks_like_declaration(tokens, at);
    }
    names.retain(|name| !others.contains(name));
    names
}

/// Whether a token is the first on its line and not indented, as declarations usually are.
pub(crate) fn begins_line(text: &str, tokens: &[Spanned<'_>], at: usize) -> bool {
    let start = tokens.get(at).map_or(0, |token| token.0 as usize);
    start == 0 || text.as_bytes().get(start - 1) == Some(&b'\n')
}

/// Whether a token is the last on its line, apart from comments.
fn ends_line(text: &str, tokens: &[Spanned<'_>], at: usize) -> bool {
    let mut rest = tokens.iter().skip(at).filter(|token| token.1 != Token::Comment);
    let between = rest.next().zip(rest.next());
    let between = between.and_then(|(own, next)| text.get(own.0 as usize..next.0 as usize));
    between.is_none_or(|between| between.contains('\n'))
}

/// Returns the `count`-th token after the one at `at`, skipping comments.
fn peek_token<'s>(tokens: &[Spanned<'s>], at: usize, count: usize) -> Option<Token<'s>> {
    let rest = tokens.get(at..)?.iter().map(|token| token.1);
    rest.filter(|token| *token != Token::Comment).nth(count)
}

/// Whether a token can be a declared name.
fn is_name(token: &Token<'_>) -> bool {
    matches!(
        token,
        Token::Ident(_)
            | Token::InputMessage
            | Token::OutputMessage
            | Token::InternalMessage
            | Token::SetWord
            | Token::MapWord
    )
}

/// Whether a token can be the last of a declaration that ends in a type, names or arguments.
fn ends_declaration(token: &Token<'_>) -> bool {
    is_name(token) || nesting::ends_term(token)
}

/// Returns whether `tokens` declare a type or a value called `name`.
fn is_declared(tokens: &[Spanned<'_>], name: &str) -> bool {
    let mut declares = false;
    tokens.iter().any(|(_, token, _)| {
        let found = declares && *token == Token::Ident(name);
        declares = match token {
            // The arguments of a type come before its name.
            Token::TyVar(_) | Token::OpenParen | Token::Comma | Token::CloseParen => declares,
            _ => matches!(
                token,
                Token::Type
                    | Token::Parameter
                    | Token::Constant
                    | Token::Let
                    | Token::LetRec
                    | Token::Class
                    | Token::ClassStar
                    | Token::ClassRec
            ),
        };
        found
    })
}
