//! Documentation comments, from those of the specification.

use proc_macro2::TokenStream;
use quote::quote;

/// Documentation attributes, one for each line.
pub fn docs<'t>(lines: impl IntoIterator<Item = &'t str>) -> TokenStream {
    let lines: Vec<String> = lines
        .into_iter()
        .map(|line| if line.is_empty() { String::new() } else { format!(" {line}") })
        .collect();
    quote! { #(#[doc = #lines])* }
}

/// The documentation of a declaration with its source location. `otherwise` is used if the
/// specification has none.
pub fn documentation(doc: Option<&str>, otherwise: &str, cite: &str) -> TokenStream {
    let text = doc.map_or(otherwise, str::trim);
    let mut lines = without_doctests(text);
    let has_list = lines.iter().any(|line| is_list_item(line));
    match lines.last_mut() {
        Some(last) if !has_list && is_prose(last) => {
            // The limit leaves room for the parentheses and the indentation.
            if last.len() + cite.len() < 90 {
                *last = format!("{last} ({cite})");
            } else {
                lines.push(format!("({cite})"));
            }
        }
        _ => lines.extend([String::new(), format!("From {cite}.")]),
    }
    docs(lines.iter().map(String::as_str))
}

/// The lines of a comment, such that rustdoc finds no Rust code in them: each fence is marked
/// `text` and is closed, and no line is indented.
fn without_doctests(text: &str) -> Vec<String> {
    let mut lines = Vec::new();
    let mut open: Option<String> = None;
    for line in text.lines().map(printable) {
        let line = line.trim();
        match (&open, fence_of(line)) {
            (Some(opening), Some(fence)) if fence == line && fence.starts_with(opening) => {
                open = None;
                lines.push(line.to_owned());
            }
            (Some(_), _) => lines.push(line.to_owned()),
            (None, Some(fence)) => {
                open = Some(fence.to_owned());
                lines.push(format!("{fence}text"));
            }
            (None, None) => lines.push(without_nested_code(line)),
        }
    }
    lines.extend(open);
    lines
}

/// The signs of the fence with which a line begins: `~~~~` for `~~~~ sh`.
fn fence_of(line: &str) -> Option<&str> {
    let sign = line.chars().next().filter(|sign| matches!(sign, '`' | '~'))?;
    let language = line.trim_start_matches(sign);
    let is_inline_code = sign == '`' && language.contains('`');
    line.strip_suffix(language).filter(|fence| fence.len() >= 3 && !is_inline_code)
}

/// A line outside a fence. Behind the mark of a list item, a quotation or a footnote, a fence or
/// several spaces would begin a block of code. A block of HTML would hide the next fence.
fn without_nested_code(line: &str) -> String {
    if line.starts_with('<') {
        return format!("\\{line}");
    }
    if !is_list_item(line) && !line.starts_with("[^") {
        return line.to_owned();
    }
    let words: Vec<&str> = line.split(' ').filter(|word| !word.is_empty()).collect();
    words.join(" ").replace("```", r"\`\`\`").replace("~~~", r"\~\~\~")
}

/// Text without characters that a Rust comment may not contain or that would distort it: control
/// characters and those that change the direction of writing.
pub fn printable(text: &str) -> String {
    let blank = |c: char| if matches!(c, '\t' | '\r') { ' ' } else { c };
    let hidden = |c: &char| {
        let directs = matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}')
            || matches!(c, '\u{2066}'..='\u{2069}');
        c.is_control() || directs
    };
    text.chars().map(blank).filter(|c| !hidden(c)).collect()
}

/// Whether text can be appended to a line: it is not a heading, a table row or a code fence.
fn is_prose(line: &str) -> bool {
    !line.is_empty() && !line.starts_with(['#', '|', '`', '=', '~'])
}

/// Whether Markdown may read a line as a list item or quotation, and the next line as its badly
/// indented continuation.
fn is_list_item(line: &str) -> bool {
    line.starts_with(['-', '*', '+', '>']) || line.starts_with(|c: char| c.is_ascii_digit())
}
