//! The sizes of boxes and labels, in pixels.

use super::Block;
use evc_deployment::columns::{columns, printable};
use evc_deployment::contrast::shortened;

/// The width of a character.
const CHARACTER: i32 = 8;
/// The height of a line.
pub const LINE: i32 = 17;
/// The padding around the text of a box.
pub const PADDING: i32 = 10;
/// The minimum distance between neighbours in a layer.
pub const GAP: i32 = 28;
/// The distance between an arrow and its label.
pub const BESIDE: i32 = 7;
/// The minimum distance between the ends of two arrows at a box.
pub const PORT: i32 = 18;
/// How far a loop extends from its box.
pub const LOOP: i32 = 24;
/// The maximum number of characters on a line.
const COLUMNS_MAX: usize = 88;

/// The size of a rectangle.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Size {
    /// Its width.
    pub width: i32,
    /// Its height.
    pub height: i32,
}

/// Returns `line` as it is drawn: made printable, and shortened if it is too long.
pub fn displayed_text(line: &str) -> String {
    shortened(&printable(line), COLUMNS_MAX)
}

fn text_width(line: &str) -> i32 {
    columns(&displayed_text(line)) as i32 * CHARACTER
}

/// Returns the size of a label with the text `lines`.
pub fn label_size(lines: &[String]) -> Size {
    let width = lines.iter().map(|line| text_width(line)).max().unwrap_or(0);
    Size { width, height: lines.len() as i32 * LINE }
}

/// Returns the size of `block`, which is wide enough for its text and for `arrows` arrows at one
/// edge.
pub fn box_size(block: &Block, arrows: usize) -> Size {
    let lines = label_size(&block.lines);
    let text = lines.width.max(text_width(&block.title)) + 2 * PADDING;
    Size {
        width: text.max((arrows as i32 - 1) * GAP + 2 * PORT),
        height: lines.height + LINE + 2 * PADDING,
    }
}
