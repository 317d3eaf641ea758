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
/// The least distance between neighbours in a layer.
pub const GAP: i32 = 28;
/// The distance between an arrow and its label.
pub const BESIDE: i32 = 7;
/// The least distance between the ends of two arrows at a box.
pub const PORT: i32 = 18;
/// How far a loop extends from its box.
pub const LOOP: i32 = 24;
/// The greatest number of characters on a line.
const COLUMNS_MAX: usize = 88;

/// The size of a rectangle.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Size {
    /// Its width.
    pub width: i32,
    /// Its height.
    pub height: i32,
}

/// A line as it is drawn, shortened if necessary.
pub fn drawn(line: &str) -> String {
    shortened(&printable(line), COLUMNS_MAX)
}

fn width(line: &str) -> i32 {
    columns(&drawn(line)) as i32 * CHARACTER
}

/// The size of a label.
pub fn label(lines: &[String]) -> Size {
    let width = lines.iter().map(|line| width(line)).max().unwrap_or(0);
    Size { width, height: lines.len() as i32 * LINE }
}

/// The size of a box with a number of arrows at one edge.
pub fn block(block: &Block, arrows: usize) -> Size {
    let lines = label(&block.lines);
    let text = lines.width.max(width(&block.title)) + 2 * PADDING;
    Size {
        width: text.max((arrows as i32 - 1) * GAP + 2 * PORT),
        height: lines.height + LINE + 2 * PADDING,
    }
}
