//! Maps the places of a text that was translated from a part of another file, its host, back to
//! that file. A specification inside a Rust file is such a text.

use std::ops::Range;

use crate::position::Position;

/// A piece of a translated text, which comes from one token or one character of the host.
#[derive(Clone, Debug)]
struct Piece {
    bytes: Range<u32>,
    place: Range<Position>,
}

/// Tells where a translated text comes from.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Embedding {
    /// This path loads the text again, as `src/main.rs:lock` does.
    pub path: String,
    /// Includes are found from this folder, which is empty or ends in a separator. Without a
    /// folder, the text can include no file.
    pub folder: Option<String>,
    /// Whether the host spells the text in another way, as `m::send` for `m'send`.
    pub is_respelled: bool,
    /// Offsets before the first piece have this position.
    start: Position,
    /// The pieces are in the order of their bytes, and only white space lies between them.
    pieces: Vec<Piece>,
}

impl Embedding {
    /// Begins the embedding of a text at a position of its host.
    pub fn new(path: String, folder: Option<String>, start: Position) -> Self {
        Self { path, folder, is_respelled: false, start, pieces: Vec::new() }
    }

    /// Records that the next bytes of the text come from a place in the host.
    pub fn push(&mut self, bytes: Range<u32>, place: Range<Position>) {
        self.pieces.push(Piece { bytes, place });
    }

    /// Finds the start of the piece that contains an offset, or else the end of the piece before.
    pub(crate) fn start_of(&self, offset: u32) -> Position {
        match self.last_piece_before(offset.saturating_add(1)) {
            Some(piece) if offset < piece.bytes.end => piece.place.start,
            Some(piece) => piece.place.end,
            None => self.start,
        }
    }

    /// Finds the end of the last piece that begins before an offset.
    pub(crate) fn end_of(&self, offset: u32) -> Position {
        self.last_piece_before(offset).map_or(self.start, |piece| piece.place.end)
    }

    /// Lists the places of the pieces that have some of these bytes.
    pub(crate) fn places_of(&self, bytes: Range<u32>) -> impl Iterator<Item = &Range<Position>> {
        let first = self.pieces.partition_point(|piece| piece.bytes.end <= bytes.start);
        let pieces = self.pieces.iter().skip(first);
        pieces.take_while(move |piece| piece.bytes.start < bytes.end).map(|piece| &piece.place)
    }

    fn last_piece_before(&self, offset: u32) -> Option<&Piece> {
        let count = self.pieces.partition_point(|piece| piece.bytes.start < offset);
        self.pieces.get(count.checked_sub(1)?)
    }
}
