//! Extracts from the source text what the syntax tree lacks: tokens as written, comments and empty
//! lines.
//!
//! The lexer drops only comments and white space, so nothing else lies between two tokens.

use crate::token::{Token, comment_length};
use crate::{lexer, relaxed};

/// The kind of a source token, as far as the printer needs it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sort {
    /// A parenthesis or `;;`, of which the printed text may have more or fewer.
    Loose,
    /// An integer.
    Integer,
    /// Any other literal.
    Literal,
    /// `[`
    OpenBracket,
    /// `]`
    CloseBracket,
    /// Anything else.
    Other,
    /// The end of the text.
    End,
}

/// One token of the source.
#[derive(Debug)]
pub(super) struct Piece<'s> {
    /// Its characters.
    pub(super) text: &'s str,
    /// Its kind.
    pub(super) sort: Sort,
    /// Whether an empty line comes before it.
    pub(super) blank: bool,
    /// Whether a line break comes directly after it.
    pub(super) broken: bool,
}

/// The position of a comment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Position {
    /// On lines of its own.
    OwnLine,
    /// After a token, at the end of a line.
    LineEnd,
    /// Before a token on the same line.
    Inline,
    /// Between declarations, as documentation.
    Documentation,
}

/// A comment of the source.
#[derive(Debug)]
pub(super) struct Remark<'s> {
    /// Its characters, delimiters included.
    pub(super) text: &'s str,
    /// The column of its first character, from 0.
    pub(super) column: usize,
    /// Its position relative to the tokens and lines around it.
    pub(super) position: Position,
    /// Whether an empty line comes before it.
    pub(super) blank: bool,
    /// The index of the token after it.
    pub(super) next: usize,
}

/// Returns the tokens of the error-free `text`, followed by [`Sort::End`], and its comments in
/// order.
pub(super) fn read_tokens_and_comments(text: &str) -> (Vec<Piece<'_>>, Vec<Remark<'_>>) {
    let (mut tokens, _) = lexer::lex(evc_base::FileId(0), text, 0);
    relaxed::merge_negative_numbers(text, &mut tokens);
    let mut tokens = tokens.into_iter().peekable();
    let mut reader = Reader { text, at: 0, pieces: Vec::new(), remarks: Vec::new() };
    let mut gap = Gap::default();
    while let Some((start, token, mut end)) = tokens.next() {
        reader.scan_comments(&mut gap, start as usize);
        let sort = match token {
            Token::Doc(_) => {
                gap.found.push(Found { start: start as usize, end: end as usize, doc: true });
                reader.at = end as usize;
                continue;
            }
            Token::OpenParen | Token::CloseParen => Sort::Loose,
            Token::Semicolon => match tokens.next_if(|next| next.1 == Token::Semicolon) {
                Some(second) => {
                    // Comments between the two tokens are moved after them.
                    reader.at = end as usize;
                    reader.scan_comments(&mut gap, second.0 as usize);
                    end = second.2;
                    Sort::Loose
                }
                None => Sort::Other,
            },
            Token::Int(_) => Sort::Integer,
            Token::Real(_) | Token::Str(_) | Token::Atom(_) | Token::Atoms(_) => Sort::Literal,
            Token::OpenBracket => Sort::OpenBracket,
            Token::CloseBracket => Sort::CloseBracket,
            _ => Sort::Other,
        };
        reader.push_token(&mut gap, start as usize, end as usize, sort);
    }
    reader.scan_comments(&mut gap, text.len());
    reader.push_token(&mut gap, text.len(), text.len(), Sort::End);
    (reader.pieces, reader.remarks)
}

/// A comment between two tokens.
#[derive(Clone, Copy)]
struct Found {
    start: usize,
    end: usize,
    doc: bool,
}

/// The text between two tokens.
#[derive(Default)]
struct Gap {
    start: usize,
    found: Vec<Found>,
}

struct Reader<'s> {
    text: &'s str,
    /// The offset up to which the text was read.
    at: usize,
    pieces: Vec<Piece<'s>>,
    remarks: Vec<Remark<'s>>,
}

impl<'s> Reader<'s> {
    fn slice(&self, start: usize, end: usize) -> &'s str {
        self.text.get(start..end).unwrap_or("")
    }

    /// Returns the number of line breaks between the offsets `start` and `end`.
    fn count_line_breaks(&self, start: usize, end: usize) -> usize {
        self.slice(start, end).bytes().filter(|byte| *byte == b'\n').count()
    }

    /// Adds to `gap` the comments between the current offset and `end`.
    fn scan_comments(&mut self, gap: &mut Gap, end: usize) {
        while let Some(open) = self.slice(self.at, end).find("(*") {
            let start = self.at + open;
            let inside = comment_length(self.slice(start + 2, end));
            let close = inside.map_or(end, |length| start + 2 + length);
            gap.found.push(Found { start, end: close, doc: false });
            self.at = close;
        }
        self.at = end;
    }

    /// Records the comments of `gap`, and then the token from `start` to `end` that follows them.
    fn push_token(&mut self, gap: &mut Gap, start: usize, end: usize, sort: Sort) {
        let found = std::mem::take(&mut gap.found);
        let next = self.pieces.len();
        let first = found.first().map_or(start, |comment| comment.start);
        let broken = self.count_line_breaks(gap.start, first) > 0;
        let mut before = gap.start;
        for (at, comment) in found.iter().enumerate() {
            let remark = Remark {
                text: self.slice(comment.start, comment.end),
                column: self.column_at(comment.start),
                position: self.comment_position(
                    gap.start,
                    found.get(at..).unwrap_or_default(),
                    start,
                ),
                blank: before > 0 && self.count_line_breaks(before, comment.start) > 1,
                next,
            };
            // A comment at a line's end belongs to the preceding token only if all earlier comments
            // after that token do too.
            let led = self.remarks.last().filter(|last| last.next == next);
            let leads = led.is_some_and(|last| last.position != Position::LineEnd);
            let position = match remark.position {
                Position::LineEnd if leads => Position::OwnLine,
                position => position,
            };
            self.remarks.push(Remark { position, ..remark });
            before = comment.end;
        }
        let blank = before > 0 && self.count_line_breaks(before, start) > 1;
        if let Some(last) = self.pieces.last_mut() {
            last.broken = broken;
        }
        let text = self.slice(start, end);
        self.pieces.push(Piece { text, sort, blank, broken: false });
        (gap.start, self.at) = (end, end);
    }

    /// Returns the zero-based column of the offset `at`.
    fn column_at(&self, at: usize) -> usize {
        let before = self.slice(0, at);
        let line = before.rfind('\n').map_or(0, |newline| newline + 1);
        self.slice(line, at).chars().count()
    }

    /// Classifies the position of the first of `comments`, which lie between the offsets `token`
    /// (the end of a token, or 0) and `next` (the start of the next token). Comments on one line
    /// have the position of the last of them.
    fn comment_position(&self, token: usize, comments: &[Found], next: usize) -> Position {
        let Some(first) = comments.first() else { return Position::Inline };
        if first.doc {
            return Position::Documentation;
        }
        let mut end = first.end;
        for comment in comments.iter().skip(1) {
            if self.count_line_breaks(end, comment.start) > 0 {
                break;
            }
            end = comment.end;
        }
        let after = self.slice(end, next.max(end));
        let last = comments.iter().find(|comment| comment.start >= end);
        let stop = last.map_or(after.len(), |comment| comment.start - end);
        let ends = after.get(..stop).unwrap_or("").contains('\n') || next == self.text.len();
        let begins = token == 0 || self.count_line_breaks(token, first.start) > 0;
        match (begins, ends) {
            (_, false) => Position::Inline,
            (true, true) => Position::OwnLine,
            (false, true) => Position::LineEnd,
        }
    }
}
