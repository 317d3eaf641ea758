//! Source text of expressions with holes, which are written `$0`, `$1` and so on.

/// Fills the holes of a text: `f $1 + $0` with `n` and `s.x - 1` gives `f (s.x - 1) + n`.
pub(crate) fn fill_holes(text: &str, arguments: &[String]) -> String {
    let mut pieces = text.split('$');
    let mut filled = pieces.next().expect("a text has a first piece").to_owned();
    for piece in pieces {
        let digits = piece.find(|c: char| !c.is_ascii_digit()).unwrap_or(piece.len());
        let (number, rest) = piece.split_at(digits);
        match number.parse::<usize>().ok().and_then(|number| arguments.get(number)) {
            Some(argument) => filled += &as_operand(argument),
            // A string of the specification can have a `$` of its own.
            None => filled += &format!("${number}"),
        }
        filled += rest;
    }
    filled
}

/// Puts `text` in parentheses if it has a space outside brackets: `f x` gives `(f x)`, but
/// `(f x).y` stays.
pub(crate) fn as_operand(text: &str) -> String {
    let mut depth = 0;
    for character in text.chars() {
        match character {
            '(' | '{' | '[' => depth += 1,
            ')' | '}' | ']' => depth -= 1,
            ' ' if depth == 0 => return format!("({text})"),
            _ => {}
        }
    }
    text.to_owned()
}

/// Returns the names of the holes with `numbers`: `1..3` gives `$1` and `$2`.
pub(crate) fn hole_names(numbers: std::ops::Range<usize>) -> Vec<String> {
    numbers.map(|number| format!("${number}")).collect()
}
