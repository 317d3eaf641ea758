//! Inserts the comments of the source between the printed tokens, and restores literals to the way
//! that the author wrote them.
//!
//! The printed tokens are those of the source in the same order, except for parentheses and `;;`.
//! Between two tokens that occur in both, a comment keeps its place if the parentheses and `;;`
//! there are the same, which is always true for formatted text; otherwise it moves to the nearest
//! place. So comments are never lost or reordered, and formatting again does not move them.

use evc_base::FileId;

use super::doc::{Comment, Doc, Leaf, Role};
use super::source::{self, Piece, Position, Remark, Sort};
use crate::{lexer, relaxed};

/// Adds to `doc` the comments, empty lines and original literals of the source `text`.
pub(super) fn weave_in_source(doc: &mut Doc, text: &str) {
    let (pieces, remarks) = source::read_tokens_and_comments(text);
    let mut leaves = Vec::new();
    doc.collect_leaves(&mut leaves);
    let places = align_tokens(&mut leaves, &pieces);
    enclose_negative_arguments(&mut leaves);
    attach_comments(&mut leaves, remarks, &places);
    // No token follows the last comments on their line, even if a `;;` did in the source.
    let begins_line = |leaf: &Leaf| leaf.first && leaf.blank || leaf.text.is_empty();
    for leaf in leaves.iter_mut().filter(|leaf| begins_line(leaf)) {
        for comment in &mut leaf.before {
            comment.own_line = true;
        }
    }
}

/// Puts `-1` in parentheses after an operand, where it would be a subtraction.
fn enclose_negative_arguments(leaves: &mut [&mut Leaf]) {
    let mut follows_operand = false;
    let mut follows_op = false;
    for leaf in leaves {
        let digits = leaf.text.strip_prefix('-');
        if follows_operand && digits.is_some_and(|it| it.starts_with(|c: char| c.is_ascii_digit()))
        {
            leaf.text = format!("({})", leaf.text).into();
        }
        let (tokens, _) = lexer::lex(FileId(0), &leaf.text, 0);
        follows_operand =
            follows_op || relaxed::ends_operand(&tokens) || leaf.is_glued && leaf.text != ".";
        follows_op = leaf.text == "op";
    }
}

/// Attaches every comment to a printed token.
fn attach_comments(leaves: &mut [&mut Leaf], remarks: Vec<Remark<'_>>, places: &[Place]) {
    let mut earlier = 0;
    for remark in remarks {
        let (mut at, behind) = comment_anchor(&remark, places, earlier);
        while leaves.get(at + usize::from(behind)).is_some_and(|leaf| leaf.is_glued) {
            at += 1;
        }
        earlier = 2 * at + usize::from(behind);
        if let Some(leaf) = leaves.get_mut(at) {
            let own_line = matches!(remark.position, Position::OwnLine | Position::Documentation)
                || (!behind && remark.position == Position::LineEnd);
            let comment = Comment {
                text: remark.text.to_owned(),
                column: remark.column,
                own_line,
                blank: remark.blank,
            };
            if behind {
                leaf.after.push(comment);
            } else {
                // If a comment has its own line, so do those before it.
                for before in &mut leaf.before {
                    before.own_line |= own_line;
                }
                leaf.before.push(comment);
            }
        }
    }
}

/// The place where a token of the source is printed.
#[derive(Clone, Copy)]
struct Place {
    /// The printed token that follows a comment, if the comment precedes this source token.
    before: usize,
    /// The printed token that precedes such a comment, if the comment ends a line.
    behind: Option<usize>,
    /// The next printed token that is not [`Role::Loose`].
    next: usize,
}

/// Returns the printed token to which the comment `remark` is attached, and whether the comment
/// comes after that token. The result is never before `earlier`, the position of the previous
/// comment. Each token has two positions, before and after it.
fn comment_anchor(remark: &Remark<'_>, places: &[Place], earlier: usize) -> (usize, bool) {
    let Some(place) = places.get(remark.next) else {
        return (earlier.div_ceil(2), false);
    };
    match (remark.position, place.behind) {
        (Position::LineEnd, Some(behind)) if 2 * behind + 1 >= earlier => (behind, true),
        (Position::Documentation, _) => (place.next, false),
        _ => (place.before.max(earlier.div_ceil(2)), false),
    }
}

/// Matches each source token in `pieces` with its printed token in `leaves`, and copies line breaks
/// and the text of literals to the printed tokens.
fn align_tokens(leaves: &mut [&mut Leaf], pieces: &[Piece<'_>]) -> Vec<Place> {
    let mut places = Vec::with_capacity(pieces.len());
    let mut leaf = 0;
    let mut piece = 0;
    while piece < pieces.len() {
        // The loose tokens before the next token that occurs in both texts.
        let loose = |piece: &&Piece<'_>| piece.sort == Sort::Loose;
        let written = pieces.iter().skip(piece).take_while(loose).count();
        let start = leaf;
        while leaves.get(leaf).is_some_and(|leaf| leaf.role == Role::Loose) {
            leaf += 1;
        }
        let printed = leaf - start;
        let fixed = pieces.get(piece + written);
        if let Some(extra) = leaves.get(leaf)
            && extra.role == Role::Extra
            && fixed.is_some_and(|piece| piece.sort != Sort::Integer)
        {
            leaf += 1;
        }
        let slots = match_loose_tokens(
            pieces.get(piece..piece + written).unwrap_or_default(),
            leaves.get(start..leaves.len().min(start + printed)).unwrap_or_default(),
        );
        for slot in slots {
            let before = start + slot;
            places.push(Place { before, behind: before.checked_sub(1), next: leaf });
        }
        piece += written;
        if let (Some(leaf), Some(fixed)) = (leaves.get_mut(leaf), fixed) {
            leaf.blank = fixed.blank;
            leaf.broken = fixed.broken;
            let length = restore_literal_text(leaf, pieces.get(piece..).unwrap_or_default());
            for _ in 1..length {
                places.extend(places.last().copied());
            }
            piece += length;
        } else {
            piece += 1;
        }
        leaf += 1;
    }
    places
}

/// Returns the index in `printed` for each parenthesis or `;;` in `written`, and for the token
/// after them. Equal tokens at the start and at the end correspond. Anything between them is placed
/// before the equal tokens at the end.
fn match_loose_tokens(written: &[Piece<'_>], printed: &[&mut Leaf]) -> Vec<usize> {
    let same = |(piece, leaf): &(&Piece<'_>, &&mut Leaf)| {
        piece.text.chars().next() == leaf.text.chars().next()
    };
    let lead = written.iter().zip(printed).take_while(same).count();
    let rest = written.iter().skip(lead).rev().zip(printed.iter().skip(lead).rev());
    let tail = rest.take_while(same).count();
    let slot = |at: usize| match written.len() - at {
        after if after <= tail => printed.len() - after,
        _ => at.min(lead),
    };
    (0..=written.len()).map(slot).collect()
}

/// Restores the literal `leaf` to the way that it is written at the start of `pieces`. Returns its
/// number of source tokens, because a header may be written as one token list or as a list of
/// tokens.
fn restore_literal_text(leaf: &mut Leaf, pieces: &[Piece<'_>]) -> usize {
    let Some(first) = pieces.first() else { return 1 };
    match first.sort {
        Sort::Integer | Sort::Literal => {
            leaf.text = first.text.replace("\r\n", "\n").into();
            1
        }
        Sort::OpenBracket if leaf.text.starts_with("``") => {
            let inside: Vec<_> = pieces.iter().skip(1).collect();
            let close = inside.iter().position(|piece| piece.sort == Sort::CloseBracket);
            let inside = inside.get(..close.unwrap_or(0)).unwrap_or_default();
            let tokens = inside.iter().filter(|piece| piece.sort == Sort::Literal);
            let tokens: Vec<_> = tokens.map(|piece| piece.text).collect();
            leaf.text = format!("[{}]", tokens.join("; ")).into();
            inside.len() + 2
        }
        Sort::Loose | Sort::OpenBracket | Sort::CloseBracket | Sort::Other | Sort::End => 1,
    }
}
