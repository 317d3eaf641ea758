//! Searches the syntax tree of a source file by position.

use evc_base::{FileId, SourceMap, Span};
use evc_syntax::ast::{ExprKind, Item, ItemKind, LetKind, Name, Pattern, PatternKind, Program};
use evc_syntax::parts::Part;

/// A declaration, found from the source location of a name that it declares.
pub struct Declaration {
    /// The declaration.
    pub item: Item,
    /// Its text, up to the `=` of a definition.
    pub head: String,
}

/// Returns the top-level declaration that contains `place`, in any source file of an analysis,
/// including the library.
pub fn enclosing_declaration(sources: &SourceMap, place: Span) -> Option<Declaration> {
    let text = &sources.source(place.file).text;
    let (program, _) = evc_syntax::parse(place.file, text);
    let around = |item: &Item| item.span.start <= place.start && place.end <= item.span.end;
    let items = program.items.into_iter().chain(program.properties);
    let item = items.into_iter().find(around)?;
    let end = match &item.kind {
        ItemKind::Let(binding)
        | ItemKind::LetRec(binding)
        | ItemKind::Class { binding, .. }
        | ItemKind::ClassRec(binding) => {
            let last = binding.args.last().unwrap_or(&binding.target).span.end;
            binding.ty.as_ref().map_or(last, |ty| ty.span.end)
        }
        ItemKind::Process(process) => {
            process.args.last().map_or(process.name.span, |it| it.span).end
        }
        _ => item.span.end,
    };
    let head = text.get(item.span.start as usize..end as usize).unwrap_or("").to_owned();
    Some(Declaration { item, head })
}

/// Calls `visit` for each variable that `pattern` binds.
pub fn for_each_variable<'t>(pattern: &'t Pattern, visit: &mut dyn FnMut(&'t Name)) {
    if let PatternKind::Var(name) = &pattern.kind {
        visit(name);
    }
    Part::Pattern(pattern).for_each_child(&mut |part| {
        if let Part::Pattern(inner) = part {
            for_each_variable(inner, visit);
        }
    });
}

/// Returns whether `part` is a recursive definition, which is in scope in its own body.
fn is_recursive(part: Part<'_>) -> bool {
    match part {
        Part::Item(item) => matches!(item.kind, ItemKind::LetRec(_) | ItemKind::ClassRec(_)),
        Part::Expr(expr) => matches!(expr.kind, ExprKind::Let(LetKind::LetRec, ..)),
        _ => false,
    }
}

/// Returns the local variables in scope at `offset`, innermost first.
pub fn locals_in_scope(program: &Program, offset: u32) -> Vec<&Name> {
    let around = |part: &Part<'_>| {
        let span = part.span();
        span.start <= offset && offset <= span.end
    };
    let Some(top) = program.parts().filter(around).last() else { return Vec::new() };
    let mut found = Vec::new();
    let path = top.path_to_offset(offset);
    for pair in path.windows(2) {
        let [outer, inner] = pair else { continue };
        let here = inner.span();
        let mut before = true;
        if let (true, Part::Binding(binding)) = (is_recursive(*outer), inner) {
            for_each_variable(&binding.target, &mut |name| found.push(name));
        }
        let mut is_target = matches!(outer, Part::Binding(_));
        outer.for_each_child(&mut |part| {
            before &= part.span() != here;
            match part {
                _ if !before => {}
                // A non-recursive definition is not in scope in its own body.
                _ if std::mem::take(&mut is_target) => {}
                Part::Pattern(pattern) => for_each_variable(pattern, &mut |name| found.push(name)),
                Part::Name(name) => found.push(name),
                // A local definition is in scope in what follows it.
                Part::Binding(binding) => {
                    for_each_variable(&binding.target, &mut |name| found.push(name));
                }
                _ => {}
            }
        });
    }
    found.reverse();
    found
}

/// Returns the byte range and the kind of each token of `text`, as `evc dump --phase tokens` shows
/// them.
pub fn tokens(text: &str) -> Vec<(std::ops::Range<usize>, &'static str)> {
    let (tokens, _) = evc_syntax::classify_tokens(FileId(0), text);
    let place = |(span, sort): (Span, _)| (span.start as usize..span.end as usize, sort);
    tokens.into_iter().map(place).collect()
}
