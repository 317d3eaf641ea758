//! Finds the calls of `event_class!` in a Rust file, and chooses one of them by a name.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Embedding, FileId, Position, codes, quoted_list};
use evc_syntax::ast::Included;

use super::form::Form;
use super::token::{Arguments, Kind, Mistake, Token, begins_with, tree_lengths};
use super::{lexer, translation};

const MACRO: &str = "event_class";

/// A call of the macro.
#[derive(Debug)]
pub struct Call {
    pub arguments: Arguments,
    /// The names that select this invocation: that of its specification, then that of its module.
    names: Vec<String>,
    /// Whether it is in a `macro_rules!`, so that only rustc knows its final tokens.
    is_template: bool,
}

/// The syntactic context of a token in a Rust file.
#[derive(Clone, Copy, Default)]
struct Scope<'t> {
    /// The name of the innermost enclosing `mod`.
    module: Option<&'t str>,
    is_template: bool,
}

/// Finds all `event_class!` invocations in the Rust source `text`, in order.
///
/// # Errors
/// If the text cannot be split into tokens.
pub fn find_invocations(text: &str) -> Result<Vec<Call>, Vec<Mistake>> {
    let tokens = lexer::lex(text)?;
    let lengths = tree_lengths(&tokens);
    // `use evc_macros::event_class as spec` gives the macro another name.
    let renamings = tokens.windows(3).filter(|three| begins_with(three, &[MACRO, "as"]));
    let aliases = renamings.filter_map(<[Token]>::last).map(|alias| alias.text.as_str());
    let macros: BTreeSet<&str> = aliases.chain([MACRO]).collect();

    let mut calls = Vec::new();
    let mut scope = Scope::default();
    let mut outer_scopes = Vec::new();
    let mut index = 0;
    while let Some((token, length)) = tokens.get(index).zip(lengths.get(index)) {
        let (before, rest) = tokens.split_at(index);
        index += 1;
        if token.kind == Kind::Close {
            scope = outer_scopes.pop().expect("the brackets are balanced");
        }
        if token.kind != Kind::Open {
            continue;
        }
        if let [.., name, mark] = before
            && macros.contains(name.text.as_str())
            && mark.text == "!"
        {
            let tokens = rest.get(1..length - 1).expect("a group has two brackets").to_vec();
            calls.push(Call::new(
                Arguments { tokens, place: name.place.start..mark.place.end },
                scope,
            ));
            index += length - 1;
            continue;
        }
        outer_scopes.push(scope);
        if let [.., keyword, name] = before
            && keyword.text == "mod"
        {
            scope.module = Some(name.text.trim_start_matches("r#"));
        }
        scope.is_template |= matches!(before, [.., keyword, _, _] if keyword.text == "macro_rules");
    }
    Ok(calls)
}

impl Call {
    fn new(arguments: Arguments, scope: Scope<'_>) -> Self {
        let module = scope.module.map(str::to_owned);
        let mut names: Vec<_> = specification_name(&arguments).into_iter().chain(module).collect();
        names.dedup();
        Self { arguments, names, is_template: scope.is_template }
    }
}

/// Returns the name after `specification` in the macro `arguments`, or the stem of the file that
/// they name.
fn specification_name(arguments: &Arguments) -> Option<String> {
    let mut embedding = Embedding::new(String::new(), None, arguments.place.start);
    let text = match Form::from_arguments(arguments).ok()? {
        Form::File { path, .. } => return Some(Included::Path(path.into()).stem().to_owned()),
        Form::Text(characters) => translation::translate_string(&characters, &mut embedding),
        Form::Tokens => translation::translate_valid_tokens(&arguments.tokens, &mut embedding),
    };
    let (program, _) = evc_syntax::parse(FileId(0), &text);
    program.name.map(|name| name.text.to_string())
}

/// Returns for each call the first of its names that no other call has.
pub fn distinct_names(calls: &[Call]) -> Vec<Option<String>> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for name in calls.iter().flat_map(|call| &call.names) {
        *counts.entry(name).or_default() += 1;
    }
    let is_distinct = |name: &&String| counts.get(name.as_str()) == Some(&1);
    calls.iter().map(|call| call.names.iter().find(is_distinct).cloned()).collect()
}

/// Returns the index of the invocation in `calls` that has the given `name` or, without a name, of
/// the only invocation.
///
/// # Errors
/// If there is not exactly one such call, or it is in a `macro_rules!`.
pub fn select_by_name(
    calls: &[Call],
    file: &str,
    name: Option<&str>,
) -> Result<usize, Vec<Mistake>> {
    let is_chosen = |call: &Call| name.is_none_or(|name| call.names.iter().any(|own| own == name));
    let chosen: Vec<_> = calls.iter().enumerate().filter(|(_, call)| is_chosen(call)).collect();
    let message = match (&chosen[..], name) {
        ([(_, call)], _) if call.is_template => return Err(vec![macro_rules_error(call)]),
        ([(index, _)], _) => return Ok(*index),
        ([], None) => format!("`{file}` has no specification"),
        ([], Some(name)) => format!("`{file}` has no specification `{name}`"),
        (several, None) => format!("`{file}` has {} specifications", several.len()),
        (several, Some(name)) => format!("`{name}` names {} specifications", several.len()),
    };
    Err(vec![selection_error(calls, file, message)])
}

/// Builds the error for an invocation inside `macro_rules!`, whose final tokens only rustc knows.
fn macro_rules_error(call: &Call) -> Mistake {
    let message = "evc cannot read a call of `event_class!` inside `macro_rules!`";
    let help = "move the specification out of that macro, or into a file of evml";
    Mistake::new(codes::BAD_MACRO_CALL, &call.arguments.place, message, help)
}

/// Builds the error for a path that does not select exactly one invocation. It labels all `calls`
/// of the file and lists the paths that select them.
fn selection_error(calls: &[Call], file: &str, message: String) -> Mistake {
    let Some(first) = calls.first() else {
        let start = Position { line: 1, column: 1 };
        let help = "name the Rust file that calls `event_class!`, or a file of evml";
        return Mistake::new(codes::NOT_ONE_SPECIFICATION, &(start..start), message, help);
    };
    let mut paths = Vec::new();
    let mut labels = Vec::new();
    for (call, name) in calls.iter().zip(distinct_names(calls)) {
        let label = match name {
            _ if call.is_template => "this one is inside `macro_rules!`".to_owned(),
            None if calls.len() == 1 => {
                paths.push(file.to_owned());
                "this one has no name".to_owned()
            }
            None => "this one has no name of its own".to_owned(),
            Some(name) => {
                paths.push(format!("{file}:{name}"));
                format!("this is `{name}`")
            }
        };
        labels.push((call.arguments.place.clone(), label));
    }
    let help = match &paths[..] {
        [] => "give each specification its own name or module, outside `macro_rules!`".to_owned(),
        [only] => format!("write `{only}`"),
        several => format!("write one of {}", quoted_list(several)),
    };
    let place = &first.arguments.place;
    Mistake { labels, ..Mistake::new(codes::NOT_ONE_SPECIFICATION, place, message, help) }
}
