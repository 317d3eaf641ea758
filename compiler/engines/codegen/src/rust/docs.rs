//! Generates Rust doc comments from the comments of the specification.

use proc_macro2::TokenStream;
use quote::quote;

/// Generates a `#[doc]` attribute for each of `lines`.
pub fn emit_doc_lines<'t>(lines: impl IntoIterator<Item = &'t str>) -> TokenStream {
    let lines: Vec<String> = lines
        .into_iter()
        .map(|line| if line.is_empty() { String::new() } else { format!(" {line}") })
        .collect();
    quote! { #(#[doc = #lines])* }
}

/// Generates the doc comment of a declaration, followed by its source location `cite`. The text is
/// `doc`, or `otherwise` if the specification has no comment.
pub fn emit_declaration_doc(doc: Option<&str>, otherwise: &str, cite: &str) -> TokenStream {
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
    emit_doc_lines(lines.iter().map(String::as_str))
}

/// Splits `text` into lines in which rustdoc finds no Rust code: each fence is marked `text` and is
/// closed, and no line is indented.
fn without_doctests(text: &str) -> Vec<String> {
    let mut lines = Vec::new();
    let mut open: Option<String> = None;
    for line in text.lines().map(sanitise_comment_text) {
        let line = line.trim();
        match (&open, leading_fence(line)) {
            (Some(opening), Some(fence)) if fence == line && fence.starts_with(opening) => {
                open = None;
                lines.push(line.to_owned());
            }
            (Some(_), _) => lines.push(line.to_owned()),
            (None, Some(fence)) => {
                open = Some(fence.to_owned());
                lines.push(format!("{fence}text"));
            }
            (None, None) => lines.push(escape_nested_code(line)),
        }
    }
    lines.extend(open);
    lines
}

/// Returns the Markdown code fence with which `line` begins, if any: `~~~~` for `~~~~ sh`.
fn leading_fence(line: &str) -> Option<&str> {
    let sign = line.chars().next().filter(|sign| matches!(sign, '`' | '~'))?;
    let language = line.trim_start_matches(sign);
    let is_inline_code = sign == '`' && language.contains('`');
    line.strip_suffix(language).filter(|fence| fence.len() >= 3 && !is_inline_code)
}

/// Escapes a `line` outside a code fence so that it starts no code block. After the marker of a
/// list item, a quotation or a footnote, a fence or several spaces would start one. An HTML block
/// is escaped too, because it would hide the next fence.
fn escape_nested_code(line: &str) -> String {
    if line.starts_with('<') {
        return format!("\\{line}");
    }
    if !is_list_item(line) && !line.starts_with("[^") {
        return line.to_owned();
    }
    let words: Vec<&str> = line.split(' ').filter(|word| !word.is_empty()).collect();
    words.join(" ").replace("```", r"\`\`\`").replace("~~~", r"\~\~\~")
}

/// Removes the characters that a Rust comment may not contain or that would distort it: control
/// characters and those that change the direction of writing. Tabs and carriage returns become
/// spaces.
pub fn sanitise_comment_text(text: &str) -> String {
    let blank = |c: char| if matches!(c, '\t' | '\r') { ' ' } else { c };
    let hidden = |c: &char| {
        let directs = matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}')
            || matches!(c, '\u{2066}'..='\u{2069}');
        c.is_control() || directs
    };
    text.chars().map(blank).filter(|c| !hidden(c)).collect()
}

/// Returns whether text can be appended to `line`, which requires that it is not empty, a heading,
/// a table row or a code fence.
fn is_prose(line: &str) -> bool {
    !line.is_empty() && !line.starts_with(['#', '|', '`', '=', '~'])
}

/// Whether Markdown may read a line as a list item or quotation, and the next line as its badly
/// indented continuation.
fn is_list_item(line: &str) -> bool {
    line.starts_with(['-', '*', '+', '>']) || line.starts_with(|c: char| c.is_ascii_digit())
}
