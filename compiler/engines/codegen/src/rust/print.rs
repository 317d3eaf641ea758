//! Formats tokens as source text. No other module of this crate does so.

use proc_macro2::TokenStream;
use syn::visit_mut::{self, VisitMut};
use syn::{Expr, Stmt};

/// The maximum length of a line.
const WIDTH: usize = 100;

/// Formats `file` as source text. Each of the `tables` has the name of a macro and its rows, which
/// are printed one to a line.
pub fn format_module(mut file: syn::File, tables: &[(&str, Vec<String>)]) -> String {
    ElseIf.visit_file_mut(&mut file);
    let text = prettyplease::unparse(&file);
    let lines = refill_lines(text.lines().map(str::to_owned).collect());
    join_with_blank_lines(&lay_out_macro_tables(lines, tables))
}

/// A visitor that rewrites `else { if … }` to `else if …`.
struct ElseIf;

impl VisitMut for ElseIf {
    fn visit_expr_if_mut(&mut self, conditional: &mut syn::ExprIf) {
        if let Some((_, otherwise)) = &mut conditional.else_branch
            && let Expr::Block(braces) = &mut **otherwise
            && let [Stmt::Expr(inner @ Expr::If(_), None)] = &mut braces.block.stmts[..]
        {
            **otherwise = std::mem::replace(inner, Expr::PLACEHOLDER);
        }
        visit_mut::visit_expr_if_mut(self, conditional);
    }
}

/// Parses tokens as items.
///
/// # Panics
/// If the tokens are not valid Rust, which would be an error in this crate.
pub fn parse_items(tokens: TokenStream) -> syn::File {
    match syn::parse2(tokens.clone()) {
        Ok(file) => file,
        Err(error) => panic!("generated tokens are Rust: {error}\n{tokens}"),
    }
}

/// Formats an expression on one line.
///
/// # Panics
/// If the tokens are not a valid Rust expression.
pub fn format_expression(tokens: TokenStream) -> String {
    let file: syn::File = syn::parse_quote!(const IT: () = #tokens;);
    let text = prettyplease::unparse(&file);
    let text = text.lines().map(str::trim).collect::<Vec<_>>().join(" ");
    let text = text.strip_prefix("const IT: () = ").unwrap_or(&text);
    text.strip_suffix(';').unwrap_or(text).to_owned()
}

/// Joins argument lists, method chains and short blocks onto fewer lines where they fit, because
/// the formatter uses a shorter line length.
fn refill_lines(mut lines: Vec<String>) -> Vec<String> {
    for start in (0..lines.len()).rev() {
        attach_call_to_receiver(&mut lines, start);
    }
    // Go backward, so that inner lists are joined first.
    for start in (0..lines.len()).rev() {
        for join in [
            join_list,
            join_method_chain,
            join_field_accesses,
            join_continuation,
            join_if_else,
            join_match_arm,
            join_short_function,
        ] {
            if let Some((count, line)) = lines.get(start..).and_then(join) {
                lines.splice(start..start + count, [line]);
            }
        }
        if let Some((count, line)) = lines.get(start..).and_then(join_list_items) {
            lines.splice(start + 1..start + 1 + count, [line]);
        } else if let Some((count, some)) = lines.get(start..).and_then(pack_parameters) {
            lines.splice(start + 1..start + 1 + count, some);
        }
        unwrap_nested_match(&mut lines, start);
    }
    lines
}

/// Moves the method chain after line `start` onto the line of its receiver, if the chain ends in a
/// call whose arguments have their own lines.
fn attach_call_to_receiver(lines: &mut Vec<String>, start: usize) {
    let Some((first, rest)) = lines.get(start..).and_then(<[_]>::split_first) else { return };
    let count = rest.iter().take_while(|line| without_indentation(line).starts_with('.')).count();
    let (links @ [.., method], rest) = rest.split_at(count) else { return };
    let head = links.iter().fold(first.clone(), |head, link| head + without_indentation(link));
    if without_indentation(first).starts_with(['.', '/', ')'])
        || !method.ends_with('(')
        || head.len() > WIDTH
    {
        return;
    }
    let Some(end) =
        rest.iter().position(|line| indentation_width(line) <= indentation_width(method))
    else {
        return;
    };
    if rest.get(end + 1).is_none_or(|next| !without_indentation(next).starts_with('.')) {
        let arguments = rest.iter().take(end + 1).map(|line| line.replacen("    ", "", 1));
        let attached: Vec<_> = std::iter::once(head).chain(arguments).collect();
        lines.splice(start..start + count + end + 2, attached);
    }
}

/// Joins a method chain at the start of `lines`, which the formatter prints with one call per line.
/// Returns the number of lines replaced and the joined line.
fn join_method_chain(lines: &[String]) -> Option<(usize, String)> {
    let (first, rest) = lines.split_first()?;
    let links = rest.iter().take_while(|line| without_indentation(line).starts_with('.'));
    let links: Vec<_> = links.map(|line| without_indentation(line)).collect();
    let line = format!("{first}{}", links.concat());
    let starts = !without_indentation(first).starts_with(['.', '/']);
    (links.len() > 1 && starts && line.len() <= WIDTH).then_some((links.len() + 1, line))
}

/// Joins the field accesses at the start of a long chain to their variable, as in `self.a.b`.
/// Returns the number of lines replaced and the joined line.
fn join_field_accesses(lines: &[String]) -> Option<(usize, String)> {
    let is_letter = |sign: char| sign.is_alphanumeric() || sign == '_';
    let is_field = |link: &&str| link.strip_prefix('.').is_some_and(|it| it.chars().all(is_letter));
    let (first, rest) = lines.split_first()?;
    let fields: Vec<_> =
        rest.iter().map(|line| without_indentation(line)).take_while(is_field).collect();
    if fields.is_empty()
        || without_indentation(first).starts_with(['.', '/'])
        || !first.ends_with(is_letter)
    {
        return None;
    }
    let line = format!("{first}{}", fields.concat());
    (line.len() <= WIDTH).then_some((fields.len() + 1, line))
}

/// Joins the first line with the second, if that is an opening brace or a final method call.
/// Returns the number of lines replaced and the joined line.
fn join_continuation(lines: &[String]) -> Option<(usize, String)> {
    let first = lines.first()?;
    let second = without_indentation(lines.get(1)?);
    let line = match second {
        "{" => format!("{first} {{"),
        // A chain that needs several lines has one for each call.
        _ if without_indentation(first).starts_with('.') => return None,
        _ if second.starts_with('.') && second.ends_with(';') => format!("{first}{second}"),
        _ => return None,
    };
    (line.len() <= WIDTH && !without_indentation(first).starts_with("//")).then_some((2, line))
}

/// Joins an `if` and `else` whose branches are single expressions. Returns the number of lines
/// replaced and the joined line.
fn join_if_else(lines: &[String]) -> Option<(usize, String)> {
    let [first, yes, between, no, last, ..] = lines else { return None };
    let is_chosen = (first.contains(" if ") && first.ends_with('{'))
        && !without_indentation(first).starts_with('}')
        && without_indentation(between) == "} else {"
        && without_indentation(last).starts_with('}')
        && [yes, no].into_iter().all(|line| is_expression(line));
    let [yes, no, last] = [yes, no, last].map(|line| without_indentation(line));
    let line = format!("{first} {yes} }} else {{ {no} {last}");
    (is_chosen && line.len() <= WIDTH).then_some((5, line))
}

/// Joins a match arm whose body is a single expression, and drops its braces. Returns the number of
/// lines replaced and the joined line.
fn join_match_arm(lines: &[String]) -> Option<(usize, String)> {
    let [first, value, last, ..] = lines else { return None };
    let arm = first.strip_suffix("=> {")?;
    let line = format!("{arm}=> {},", without_indentation(value));
    let is_answer = without_indentation(last) == "}" && is_expression(value);
    (is_answer && line.len() <= WIDTH).then_some((3, line))
}

/// Joins a function whose body is a single expression. Returns the number of lines replaced and the
/// joined line.
fn join_short_function(lines: &[String]) -> Option<(usize, String)> {
    let [first, value, last, ..] = lines else { return None };
    let starts =
        ["fn ", "pub fn "].into_iter().any(|start| without_indentation(first).starts_with(start));
    let line = format!("{first} {} }}", without_indentation(value));
    let is_function = starts && first.ends_with('{') && without_indentation(last) == "}";
    (is_function && is_expression(value) && line.len() <= WIDTH).then_some((3, line))
}

/// Whether a line is a complete expression, judging by its beginning and end.
fn is_expression(line: &str) -> bool {
    let ends = [';', '{', ',', '(', '['];
    !line.ends_with(ends) && !without_indentation(line).starts_with(['/', '#', '}', '.', '&', '|'])
}

/// Removes the braces of the match arm at line `start`, if it contains only a `match`.
fn unwrap_nested_match(lines: &mut Vec<String>, start: usize) {
    let Some([first, inner, rest @ ..]) = lines.get(start..) else { return };
    let Some(arm) = first.strip_suffix('{').filter(|arm| arm.ends_with("=> ")) else { return };
    let end = rest.iter().position(|line| indentation_width(line) <= indentation_width(inner));
    let closes = |at: usize| rest.get(at).is_some_and(|line| without_indentation(line) == "}");
    let Some(end) = end.filter(|end| closes(*end) && closes(end + 1)) else { return };
    if !without_indentation(inner).starts_with("match ") {
        return;
    }
    let head = format!("{arm}{}", without_indentation(inner));
    let within = rest.iter().take(end + 1).map(|line| line.replacen("    ", "", 1));
    let lines_then: Vec<_> = std::iter::once(head).chain(within).collect();
    lines.splice(start..start + end + 4, lines_then);
}

/// Joins a bracketed list that begins in the first line, if it fits on one line. Returns the number
/// of lines replaced and the joined line.
fn join_list(lines: &[String]) -> Option<(usize, String)> {
    let List { first, parts, last, blank } = List::parse(lines)?;
    let inner = join_trimmed(parts);
    // A tuple of one component needs its comma.
    let is_single = parts.len() == 1 && ["((", " (", "<("].iter().any(|end| first.ends_with(end));
    let inner = if is_single { inner.as_str() } else { inner.strip_suffix(',').unwrap_or(&inner) };
    let line = format!("{first}{blank}{inner}{blank}{}", without_indentation(last));
    (line.len() <= WIDTH).then_some((parts.len() + 2, line))
}

/// Packs the parameters of a function, or more than three arguments, into as few lines as possible.
/// Returns the number of lines replaced and the new lines.
fn pack_parameters(lines: &[String]) -> Option<(usize, Vec<String>)> {
    let List { first, parts, blank: "", .. } = List::parse(lines)? else { return None };
    let declares =
        ["fn ", "pub fn "].into_iter().any(|word| without_indentation(first).starts_with(word));
    let are_short = parts.len() > 3
        && first.ends_with('(')
        && parts.iter().all(|part| {
            part.ends_with(',') && indentation_width(part) == indentation_width(first) + 4
        });
    let (true, [part, _, ..]) = (declares || are_short, parts) else { return None };
    let margin = " ".repeat(indentation_width(part));
    let mut filled: Vec<String> = Vec::new();
    for part in parts.iter().map(|part| part.trim()) {
        match filled.last_mut().filter(|last| last.len() + 1 + part.len() <= WIDTH) {
            Some(last) => last.extend([" ", part]),
            None => filled.push(format!("{margin}{part}")),
        }
    }
    Some((parts.len(), filled))
}

/// Joins the items of a list onto one line between the lines of its brackets, for a list that is
/// too long for a single line. Returns the number of lines replaced and the joined line.
fn join_list_items(lines: &[String]) -> Option<(usize, String)> {
    let List { parts, blank: "", .. } = List::parse(lines)? else { return None };
    let [part, _, ..] = parts else { return None };
    let line = format!("{}{}", " ".repeat(indentation_width(part)), join_trimmed(parts));
    (line.len() <= WIDTH).then_some((parts.len(), line))
}

fn indentation_width(line: &str) -> usize {
    line.bytes().position(|byte| byte != b' ').unwrap_or(line.len())
}

/// A line without its indentation.
fn without_indentation(line: &str) -> &str {
    line.get(indentation_width(line)..).expect("each space is one byte")
}

/// Trims each of `parts`, and joins them with spaces.
fn join_trimmed(parts: &[String]) -> String {
    parts.iter().map(|line| line.trim()).collect::<Vec<_>>().join(" ")
}

/// A list of arguments, elements or fields on several lines, without blocks and comments.
struct List<'l> {
    first: &'l str,
    parts: &'l [String],
    last: &'l str,
    /// The space inside its brackets when it is on one line.
    blank: &'static str,
}

impl<'l> List<'l> {
    /// Parses the list whose opening bracket ends the first of `lines`, if there is one.
    fn parse(lines: &'l [String]) -> Option<Self> {
        // Nothing fits on a line that is indented this far, and each level would rescan all deeper
        // levels.
        let (first, rest) =
            lines.split_first().filter(|(first, _)| indentation_width(first) < WIDTH)?;
        let (close, blank) = match first.chars().last()? {
            '(' => (')', ""),
            '[' => (']', ""),
            '{' if opens_struct_literal(first) => ('}', " "),
            _ => return None,
        };
        let end =
            rest.iter().position(|line| indentation_width(line) <= indentation_width(first))?;
        let last = rest.get(end).filter(|line| without_indentation(line).starts_with(close))?;
        let parts = rest.get(..end)?;
        let plain = |line: &String| {
            !without_indentation(line).starts_with(['/', '#'])
                && (blank.is_empty()
                    || line.ends_with(',')
                    || without_indentation(line).starts_with(".."))
                && !line.ends_with('{')
        };
        parts.iter().all(plain).then_some(Self { first, parts, last, blank })
    }
}

/// Whether a struct literal or pattern begins at the end of a line.
fn opens_struct_literal(line: &str) -> bool {
    let before = line.trim_end_matches('{').trim_end();
    let name = before.rsplit([' ', '(']).next().unwrap_or(before);
    let declares = ["enum ", "impl ", "match ", "for ", "->"];
    name.starts_with(char::is_uppercase) && !declares.iter().any(|word| line.contains(word))
}

/// Replaces the body of each macro in `tables` by its rows, one to a line, because the formatter
/// cannot lay out these macros.
fn lay_out_macro_tables(lines: Vec<String>, tables: &[(&str, Vec<String>)]) -> Vec<String> {
    let mut out = Vec::new();
    let mut lines = lines.into_iter();
    while let Some(line) = lines.next() {
        let named = line.strip_prefix("evc_runtime::").and_then(|line| line.strip_suffix("! {"));
        let table = tables.iter().find(|(name, _)| named == Some(*name));
        out.push(line);
        if let Some((_, table)) = table {
            out.extend(table.iter().map(|row| format!("    {row}")));
            out.extend(lines.by_ref().find(|line| line == "}"));
        }
    }
    out
}

/// Removes spaces that the formatter inserts around types in macros, and before a block that is an
/// argument.
fn remove_stray_spaces(line: &str) -> String {
    match (
        line.starts_with("evc_runtime::tuple!(") || line.starts_with("evc_runtime::record!("),
        line.strip_suffix("( {"),
    ) {
        (true, _) => line.replace(" < ", "<").replace(" > ", "> "),
        (false, Some(call)) => format!("{call}({{"),
        (false, None) => line.to_owned(),
    }
}

/// Joins `lines` into one text, and inserts a blank line between items, which the formatter omits.
fn join_with_blank_lines(lines: &[String]) -> String {
    let mut out = String::new();
    let mut previous = String::new();
    for line in lines {
        let line = &remove_stray_spaces(line);
        let starts_item = line.starts_with("///")
            || line.starts_with("#[")
            || line.starts_with("impl")
            || line.starts_with("pub ")
            || line.starts_with("evc_runtime::schema!")
            || line.starts_with("evc_runtime::params!")
            || line.starts_with("    ///")
            || line.starts_with("    #[")
            || line.starts_with("    fn ")
            || line.starts_with("    pub ");
        let ends_item = matches!(&*previous, "}" | "    }" | "};" | ");" | "    ];")
            || previous.ends_with(" {}")
            || ["fn ", "pub fn ", "struct "]
                .into_iter()
                .any(|item| without_indentation(&previous).starts_with(item))
                && previous.ends_with(['}', ';'])
            || previous.starts_with("use ")
            || previous.starts_with("evc_runtime::")
            || without_indentation(&previous).starts_with("type ")
            || previous.starts_with("pub type ")
            || previous.starts_with("    pub const ");
        let is_first = previous.ends_with('{');
        if starts_item && ends_item && !is_first && !line.starts_with("use ") {
            out.push('\n');
        }
        out.push_str(line);
        out.push('\n');
        previous = line.clone();
    }
    out
}
