//! Converts documents to text, with an algorithm in the style of Wadler and Lindig.
//!
//! A group is printed on one line if everything up to the next possible line break fits. Otherwise
//! the line breaks of the group are taken, and the groups inside it are tried in turn. White space
//! is written only when a token follows, so no line ends in spaces. A comment that ends its line,
//! or is on its own line, breaks every group that has tokens on both sides of it.
//!
//! Spaces are added between tokens that would otherwise be read as one.

use super::doc::{Comment, Doc, Leaf};

/// The preferred maximum line width, in characters.
const WIDTH: usize = 100;

/// A document that has not been printed yet.
#[derive(Clone, Copy)]
struct Frame<'d> {
    indent: usize,
    flat: bool,
    doc: &'d Doc,
}

/// Lays out `doc` as text. The result ends in a line break unless it is empty.
pub(super) fn render(doc: &Doc) -> String {
    let mut writer = Writer { out: String::new(), column: 0, pending: Pending::Nothing };
    let mut stack = vec![Frame { indent: 0, flat: false, doc }];
    while let Some(Frame { indent, flat, doc }) = stack.pop() {
        match doc {
            Doc::Leaf(leaf) => writer.write_leaf(leaf, indent),
            Doc::Space => writer.request_space(),
            Doc::Line if flat => writer.request_space(),
            Doc::Line | Doc::Hard => writer.request_newline(indent, false),
            Doc::Fill => {
                writer.request_space();
                if !flat && !fits_on_line(None, &stack, writer.next_column(), indent) {
                    writer.request_newline(indent, false);
                }
            }
            Doc::Nest(columns, inner) => {
                stack.push(Frame { indent: indent + columns, flat, doc: inner });
            }
            Doc::Align(inner) => {
                stack.push(Frame { indent: writer.next_column(), flat, doc: inner });
            }
            Doc::Group(inner) => {
                let flat = flat || fits_on_line(Some(inner), &stack, writer.next_column(), indent);
                stack.push(Frame { indent, flat, doc: inner });
            }
            Doc::Concat(docs) => {
                stack.extend(docs.iter().rev().map(|doc| Frame { indent, flat, doc }));
            }
        }
    }
    if !writer.out.is_empty() {
        writer.out.push('\n');
    }
    writer.out
}

/// A document whose width is being measured.
#[derive(Clone, Copy)]
struct Measured<'d> {
    doc: &'d Doc,
    flat: bool,
    /// Whether it belongs to the group itself, and not to the text after it.
    own: bool,
}

/// Returns whether the text from `column` up to the next possible line break fits on the line. The
/// text begins with `group` on one line, if there is a group, and continues with `rest`.
fn fits_on_line(group: Option<&Doc>, rest: &[Frame<'_>], column: usize, indent: usize) -> bool {
    let mut rest = rest.iter().rev();
    let mut stack: Vec<Measured<'_>> =
        group.iter().map(|doc| Measured { doc, flat: true, own: true }).collect();
    let mut used = column;
    // `inside` says whether a token of the group was measured, and `ended` whether the last token
    // must end its line.
    let mut inside = false;
    let mut ended = false;
    loop {
        let Some(Measured { doc, flat, own }) = stack.pop().or_else(|| {
            rest.next().map(|frame| Measured { doc: frame.doc, flat: frame.flat, own: false })
        }) else {
            return true;
        };
        match doc {
            Doc::Leaf(leaf) => {
                let breaks = leaf.before.iter().any(|comment| comment.own_line);
                if ended || (breaks && (inside || !own)) {
                    return !flat;
                }
                if breaks {
                    used = indent;
                }
                let inline = leaf.before.iter().filter(|comment| !comment.own_line);
                used += inline.map(|comment| first_line_width(&comment.text) + 1).sum::<usize>();
                used += first_line_width(&leaf.text);
                if used > WIDTH || (flat && leaf.opens && leaf.broken) {
                    return false;
                }
                if leaf.text.contains('\n') {
                    return true;
                }
                inside |= own;
                ended = !leaf.after.is_empty();
            }
            Doc::Line | Doc::Fill if !flat => return true,
            Doc::Space | Doc::Line | Doc::Fill => used += 1,
            Doc::Hard => return !flat,
            Doc::Group(inner) => stack.push(Measured { doc: inner, flat: true, own }),
            Doc::Nest(_, doc) | Doc::Align(doc) => stack.push(Measured { doc, flat, own }),
            Doc::Concat(docs) => {
                stack.extend(docs.iter().rev().map(|doc| Measured { doc, flat, own }));
            }
        }
    }
}

fn first_line_width(text: &str) -> usize {
    text.lines().next().unwrap_or("").chars().count()
}

/// White space that is written when a token follows.
#[derive(Clone, Copy)]
enum Pending {
    Nothing,
    Space,
    /// A line break. If a comment forces it, the next token determines the indentation.
    Newline {
        indent: usize,
        blank: bool,
        forced: bool,
    },
}

struct Writer {
    out: String,
    /// The column after the last character, from 0.
    column: usize,
    pending: Pending,
}

impl Writer {
    /// Requests a space before the next token, unless white space is already pending or nothing has
    /// been written.
    fn request_space(&mut self) {
        if matches!(self.pending, Pending::Nothing) && !self.out.is_empty() {
            self.pending = Pending::Space;
        }
    }

    /// Requests a line break before the next token, with an empty line if `blank` is set. The last
    /// requested indentation applies.
    fn request_newline(&mut self, indent: usize, blank: bool) {
        let blank = blank || matches!(self.pending, Pending::Newline { blank: true, .. });
        self.pending = Pending::Newline { indent, blank, forced: false };
    }

    /// The column of the next character.
    fn next_column(&self) -> usize {
        match self.pending {
            Pending::Nothing => self.column,
            Pending::Space => self.column + 1,
            Pending::Newline { indent, .. } => indent,
        }
    }

    /// Writes the token `leaf` with the comments before and after it.
    fn write_leaf(&mut self, leaf: &Leaf, indent: usize) {
        if leaf.is_glued {
            self.pending = Pending::Nothing;
        }
        if let Pending::Newline { forced: true, .. } = self.pending {
            self.request_newline(indent, false);
        }
        for comment in &leaf.before {
            if comment.own_line {
                self.request_newline(indent, comment.blank);
                self.write_comment(comment);
                self.request_newline(indent, false);
            } else {
                if leaf.first && comment.blank {
                    self.request_newline(indent, true);
                }
                self.write_comment(comment);
                if !matches!(leaf.text.as_str(), ")" | "]" | "}") {
                    self.request_space();
                }
            }
        }
        if leaf.first && leaf.blank {
            self.request_newline(indent, true);
        }
        if !leaf.text.is_empty() {
            self.write_text(&leaf.text);
        }
        for comment in &leaf.after {
            self.request_space();
            self.write_comment(comment);
        }
        if !leaf.after.is_empty() {
            self.pending = Pending::Newline { indent, blank: false, forced: true };
        }
    }

    /// Writes a comment. Its lines keep their indentation relative to its beginning, as far as the
    /// left margin allows.
    fn write_comment(&mut self, comment: &Comment) {
        let blanks = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
        let lines = || comment.text.lines().skip(1).map(str::trim_end);
        let least = lines().filter(|line| !line.is_empty()).map(blanks).min().unwrap_or(0);
        let column = self.next_column();
        self.write_text(comment.text.lines().next().unwrap_or("").trim_end());
        for line in lines() {
            self.out.push('\n');
            self.column = 0;
            if line.is_empty() {
                continue;
            }
            let more = column.saturating_sub(comment.column);
            let less = comment.column.saturating_sub(column);
            let moved = line.get(less.min(least)..).unwrap_or(line);
            self.out.extend(std::iter::repeat_n(' ', more));
            self.out.push_str(moved);
            self.column = more + moved.chars().count();
        }
    }

    /// Writes the pending white space and then `text`, and updates the column.
    fn write_text(&mut self, text: &str) {
        let last = self.out.chars().next_back();
        let first = text.chars().next();
        match self.pending {
            _ if self.out.is_empty() => {}
            // At the beginning of a line, `##` would look like a comment of another language.
            Pending::Newline { blank: false, forced: false, .. } if text.starts_with("##") => {
                self.out.push(' ');
                self.column += 1;
            }
            Pending::Nothing => {
                if last.zip(first).is_some_and(|(last, first)| tokens_would_merge(last, first)) {
                    self.out.push(' ');
                    self.column += 1;
                }
            }
            Pending::Space => {
                self.out.push(' ');
                self.column += 1;
            }
            Pending::Newline { indent, blank, .. } => {
                self.out.push_str(if blank { "\n\n" } else { "\n" });
                self.out.extend(std::iter::repeat_n(' ', indent));
                self.column = indent;
            }
        }
        self.pending = Pending::Nothing;
        self.out.push_str(text);
        self.column = match text.rsplit_once('\n') {
            Some((_, tail)) => tail.chars().count(),
            None => self.column + text.chars().count(),
        };
    }
}

/// Returns whether two tokens would be read differently without a space between them. `last` ends
/// the first token, and `first` begins the second.
fn tokens_would_merge(last: char, first: char) -> bool {
    let symbol = |c: char| ":+@!%&$#/<=?\\~^|>-*".contains(c);
    let word = |c: char| c.is_ascii_alphanumeric() || "_'-".contains(c);
    (symbol(last) && symbol(first))
        || (word(last) && word(first))
        || (last == '~' && first.is_ascii_digit())
        || matches!((last, first), ('(', '*') | ('*', ')') | ('`', '`'))
}
