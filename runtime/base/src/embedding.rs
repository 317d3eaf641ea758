//! Maps offsets in an embedded specification back to positions in its *host*, the file from which
//! it was translated. For example, the host of an `event_class!` call is a Rust file.

use std::ops::Range;

use crate::position::Position;

/// A byte range of the translated text, with the position of the token or character in the host
/// file that produced it.
#[derive(Clone, Debug)]
struct Piece {
    bytes: Range<u32>,
    place: Range<Position>,
}

/// A source map from the translated text of a specification to the host file in which it is
/// embedded.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Embedding {
    /// The path with which the specification can be loaded again, such as `src/main.rs:lock`.
    pub path: String,
    /// The directory against which includes are resolved. It is empty or ends in a separator. If it
    /// is `None`, the specification cannot include files.
    pub folder: Option<String>,
    /// Whether the host file uses a different syntax from evml, such as `m::send` for `m'send`.
    pub is_respelled: bool,
    /// Offsets before the first piece have this position.
    start: Position,
    /// The pieces are in the order of their bytes, and only white space lies between them.
    pieces: Vec<Piece>,
}

impl Embedding {
    /// Creates an empty source map for a specification that begins at position `start` of its host
    /// file.
    pub fn new(path: String, folder: Option<String>, start: Position) -> Self {
        Self { path, folder, is_respelled: false, start, pieces: Vec::new() }
    }

    /// Records that `bytes`, the next range of the translated text, comes from `place` in the host
    /// file.
    pub fn push(&mut self, bytes: Range<u32>, place: Range<Position>) {
        self.pieces.push(Piece { bytes, place });
    }

    /// Returns the host position at which the piece that contains `offset` starts. If no piece
    /// contains `offset`, returns the end of the preceding piece.
    pub(crate) fn host_start_position(&self, offset: u32) -> Position {
        match self.last_piece_before(offset.saturating_add(1)) {
            Some(piece) if offset < piece.bytes.end => piece.place.start,
            Some(piece) => piece.place.end,
            None => self.start,
        }
    }

    /// Returns the host position at which the last piece that begins before `offset` ends.
    pub(crate) fn host_end_position(&self, offset: u32) -> Position {
        self.last_piece_before(offset).map_or(self.start, |piece| piece.place.end)
    }

    /// Returns the ranges in the host file of all pieces that overlap `bytes`.
    pub(crate) fn host_ranges(&self, bytes: Range<u32>) -> impl Iterator<Item = &Range<Position>> {
        let first = self.pieces.partition_point(|piece| piece.bytes.end <= bytes.start);
        let pieces = self.pieces.iter().skip(first);
        pieces.take_while(move |piece| piece.bytes.start < bytes.end).map(|piece| &piece.place)
    }

    fn last_piece_before(&self, offset: u32) -> Option<&Piece> {
        let count = self.pieces.partition_point(|piece| piece.bytes.start < offset);
        self.pieces.get(count.checked_sub(1)?)
    }
}
