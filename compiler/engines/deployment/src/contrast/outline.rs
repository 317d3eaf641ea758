//! Parses the structure of a text: its brackets, the items between them, and its words.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::Range;

use crate::columns::{char_columns, columns};

/// Stands for omitted parts.
pub(super) const GAP: &str = "…";

/// The maximum width of a word. A longer run of letters, such as a digest, can be cut anywhere.
const WORD_COLUMNS_MAX: usize = 32;

/// The maximum width of the punctuation between two parts. In a longer run, each character is a
/// part.
const SEPARATOR_COLUMNS_MAX: usize = 6;

/// The maximum width of an item's label, such as `entry := some `, and of the label of a whole
/// text.
const ITEM_LABEL_COLUMNS_MAX: usize = 40;
const TEXT_LABEL_COLUMNS_MAX: usize = 20;

/// The maximum nesting depth of brackets. Deeper brackets count as punctuation, which limits the
/// recursion.
const DEPTH_MAX: usize = 24;

/// How much of a part an excerpt shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Visibility {
    Hidden,
    /// The label and the brackets are shown, and each inner part has its own visibility.
    Opened,
    Whole,
}

/// A word, or a sequence of parts. Both may have a label, as in `log := [1; 2]`.
pub(super) struct Part<'t> {
    /// The whole text, and the byte range of this part in it.
    source: &'t str,
    range: Range<usize>,
    pub(super) parts: Vec<Part<'t>>,
    pub(super) visibility: Cell<Visibility>,
}

/// The path to a part: the parts that enclose it, outermost first, followed by the part itself.
pub(super) type Path<'p> = Vec<&'p Part<'p>>;

impl<'t> Part<'t> {
    /// Parses `text` into a tree of parts, all of which are hidden at first.
    pub(super) fn parse(text: &'t str) -> Self {
        let parser = Parser { text, closers: match_delimiters(text) };
        let mut atoms = parser.parse_atoms(0..text.len(), 0);
        let is_labelled = |last: &mut Self| {
            !last.parts.is_empty()
                && last.range.end == text.len()
                && columns(&text[..last.range.start]) <= TEXT_LABEL_COLUMNS_MAX
        };
        let parts = atoms.pop_if(is_labelled).map_or(atoms, |last| last.parts);
        parser.new_part(0..text.len(), parts)
    }

    pub(super) fn text(&self) -> &'t str {
        &self.source[self.range.clone()]
    }

    /// Returns the label and the opening bracket of a sequence, or the whole text of a word.
    pub(super) fn opening(&self) -> &'t str {
        let end = self.parts.first().map_or(self.range.end, |first| first.range.start);
        &self.source[self.range.start..end]
    }

    /// Returns the text after the label and the opening bracket.
    pub(super) fn content(&self) -> &'t str {
        &self.text()[self.opening().len()..]
    }

    /// The text after the last inner part.
    pub(super) fn closing(&self) -> &'t str {
        let start = self.parts.last().map_or(self.range.end, |last| last.range.end);
        &self.source[start..self.range.end]
    }

    /// Returns the punctuation and spaces between this part and `next`.
    pub(super) fn separator(&self, next: &Self) -> &'t str {
        &self.source[self.range.end..next.range.start]
    }

    /// Returns whether this part is a record, a map, a set or a bag, whose items are not identified
    /// by position.
    pub(super) fn has_braces(&self) -> bool {
        self.opening().trim_end_matches([' ', '|']).ends_with('{')
    }

    /// Whether it is a list, a map, a set or a bag.
    pub(super) fn is_collection(&self) -> bool {
        let is_field = |part: &Self| part.opening().contains(" := ");
        self.opening().ends_with('[')
            || self.has_braces() && !self.parts.first().is_some_and(is_field)
    }
}

struct Parser<'t> {
    text: &'t str,
    /// Maps the byte offset of each opening bracket or quote to the offset of its closing partner,
    /// if it has one.
    closers: BTreeMap<usize, usize>,
}

impl<'t> Parser<'t> {
    /// Creates a hidden part that covers `range` and contains `parts`.
    fn new_part(&self, range: Range<usize>, parts: Vec<Part<'t>>) -> Part<'t> {
        Part { source: self.text, range, parts, visibility: Cell::new(Visibility::Hidden) }
    }

    /// Parses `range` into atoms: words, and groups in brackets or quotes.
    fn parse_atoms(&self, range: Range<usize>, depth: usize) -> Vec<Part<'t>> {
        let mut atoms = Vec::new();
        let mut signs = range.start..range.start;
        while let Some(next) = self.text[signs.end..range.end].chars().next() {
            let Some(atom) = self.parse_atom(signs.end..range.end, depth) else {
                signs.end += next.len_utf8();
                continue;
            };
            atoms.extend(self.characters_if_wider(signs, SEPARATOR_COLUMNS_MAX));
            signs = atom.range.end..atom.range.end;
            atoms.push(atom);
        }
        atoms.extend(self.characters_if_wider(signs, SEPARATOR_COLUMNS_MAX));
        atoms
    }

    /// Parses the word or the bracketed or quoted group at the start of `range`. Returns `None` if
    /// the range starts with punctuation.
    fn parse_atom(&self, range: Range<usize>, depth: usize) -> Option<Part<'t>> {
        let start = range.start;
        let rest = &self.text[range];
        if depth < DEPTH_MAX
            && let Some(&closer) = self.closers.get(&start)
        {
            let atoms = self.parse_atoms(start + 1..closer, depth + 1);
            let parts = if rest.starts_with(QUOTES) { atoms } else { self.group_into_items(atoms) };
            return Some(self.new_part(start..closer + 1, parts));
        }
        let length = if rest.starts_with(GAP) { GAP.len() } else { word_length(rest) };
        let word = start..start + length;
        let characters = self.characters_if_wider(word.clone(), WORD_COLUMNS_MAX);
        (length > 0).then(|| self.new_part(word, characters))
    }

    /// Returns a part for each character in `range` if the range is wider than `columns_max`, and
    /// otherwise no parts.
    fn characters_if_wider(&self, range: Range<usize>, columns_max: usize) -> Vec<Part<'t>> {
        let text = &self.text[range.clone()];
        if columns(text) <= columns_max {
            return Vec::new();
        }
        let character = |(offset, character): (usize, char)| {
            let start = range.start + offset;
            self.new_part(start..start + character.len_utf8(), Vec::new())
        };
        text.char_indices().map(character).collect()
    }

    /// Groups `atoms` into items, which commas or semicolons separate.
    fn group_into_items(&self, atoms: Vec<Part<'t>>) -> Vec<Part<'t>> {
        let mut items = Vec::new();
        let mut item: Vec<Part<'t>> = Vec::new();
        for atom in atoms {
            if item.last().is_some_and(|last| last.separator(&atom).contains([',', ';'])) {
                items.extend(self.merge_into_item(std::mem::take(&mut item)));
            }
            item.push(atom);
        }
        items.extend(self.merge_into_item(item));
        items
    }

    /// Combines `atoms` into one item. All atoms but the last form its label, unless they are too
    /// wide.
    fn merge_into_item(&self, mut atoms: Vec<Part<'t>>) -> Option<Part<'t>> {
        let range = atoms.first()?.range.start..atoms.last()?.range.end;
        let is_labelled = |last: &mut Part<'t>| {
            columns(&self.text[range.start..last.range.start]) <= ITEM_LABEL_COLUMNS_MAX
        };
        let parts = atoms.pop_if(is_labelled).map_or(atoms, |last| last.parts);
        Some(self.new_part(range, parts))
    }
}

const QUOTES: [char; 2] = ['"', '`'];

/// Maps the offset of each opening bracket or quote in `text` to that of its closing partner.
/// Brackets and other quotes inside quotes are ignored.
fn match_delimiters(text: &str) -> BTreeMap<usize, usize> {
    let mut closers = BTreeMap::new();
    let mut open: Vec<(usize, char)> = Vec::new();
    let mut characters = text.char_indices();
    while let Some((at, character)) = characters.next() {
        let innermost = open.last().copied();
        match character {
            '\\' => drop(characters.next()),
            _ if let Some((start, closer)) = innermost
                && closer == character =>
            {
                closers.insert(start, at);
                open.pop();
            }
            _ if innermost.is_some_and(|(_, closer)| QUOTES.contains(&closer)) => {}
            '(' => open.push((at, ')')),
            '[' => open.push((at, ']')),
            '{' => open.push((at, '}')),
            '"' | '`' => open.push((at, character)),
            _ => {}
        }
    }
    closers
}

/// The length in bytes of the word at the start of a text. Each of `map-put`, `vote'send`, `~1.5`
/// and `a\"b` is one word.
fn word_length(text: &str) -> usize {
    let mut characters = text.char_indices().peekable();
    while let Some((at, character)) = characters.next() {
        let next = characters.peek().map(|(_, next)| *next);
        let continues = match character {
            '\\' => characters.next().is_some(),
            '_' | '\'' => true,
            '-' | '~' => next.is_some_and(char::is_alphanumeric),
            '.' => at > 0 && next.is_some_and(char::is_numeric),
            _ => character.is_alphanumeric() || char_columns(character) == 0,
        };
        if !continues {
            return at;
        }
    }
    text.len()
}
