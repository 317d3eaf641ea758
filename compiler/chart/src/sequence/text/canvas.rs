//! A line of characters that can be written at any column.

use anstyle::Style;

use super::char_columns;

/// A line. Each cell is one column of the terminal.
#[derive(Default)]
pub(super) struct Line {
    cells: Vec<Cell>,
    /// The style of the text that is written next.
    pub(super) pen: Style,
}

#[derive(Clone, Default)]
struct Cell {
    /// The character; `None` in the second column of a wide one.
    base: Option<char>,
    /// Combining marks, which take no column.
    marks: String,
    style: Style,
}

impl Line {
    /// Returns the line with `pen` as the style for the text that is written next.
    pub(super) fn with_pen(mut self, pen: Style) -> Self {
        self.pen = pen;
        self
    }

    /// Writes a text at a column, in the given style.
    pub(super) fn put_styled_text(&mut self, x: usize, text: &str, pen: Style) {
        let previous = std::mem::replace(&mut self.pen, pen);
        self.put_text(x, text);
        self.pen = previous;
    }

    /// Writes a character that is one column wide.
    pub(super) fn put_char(&mut self, x: usize, c: char) {
        self.set_cell(x, Cell { base: Some(c), marks: String::new(), style: self.pen });
    }

    /// Writes `text` at column `x`, in the current style.
    pub(super) fn put_text(&mut self, x: usize, text: &str) {
        let mut next = x;
        for c in text.chars() {
            let columns = char_columns(c);
            if columns == 0 {
                let last = next.checked_sub(1).and_then(|last| self.cells.get_mut(last));
                if let Some(cell) = last {
                    cell.marks.push(c);
                }
                continue;
            }
            self.put_char(next, c);
            for second in 1..columns {
                self.set_cell(next + second, Cell { style: self.pen, ..Cell::default() });
            }
            next += columns;
        }
    }

    /// Appends the line to `out`, without trailing blanks.
    pub(super) fn write(&self, out: &mut String) {
        let is_blank = |cell: &&Cell| cell.base == Some(' ') && cell.marks.is_empty();
        let blanks = self.cells.iter().rev().take_while(is_blank).count();
        let mut style = Style::new();
        for cell in self.cells.iter().take(self.cells.len() - blanks) {
            if cell.style != style {
                out.push_str(&format!("{style:#}{}", cell.style));
                style = cell.style;
            }
            out.extend(cell.base);
            out.push_str(&cell.marks);
        }
        out.push_str(&format!("{style:#}\n"));
    }

    /// Stores `cell` at column `x`, and pads the line with blanks if it is shorter.
    fn set_cell(&mut self, x: usize, cell: Cell) {
        while self.cells.len() <= x {
            self.cells.push(Cell { base: Some(' '), ..Cell::default() });
        }
        if let Some(place) = self.cells.get_mut(x) {
            *place = cell;
        }
    }
}
