//! Searches the syntax tree of a text for places.

use evc_base::{FileId, SourceMap, Span};
use evc_syntax::ast::{ExprKind, Item, ItemKind, LetKind, Name, Pattern, PatternKind, Program};
use evc_syntax::parts::Part;

/// A declaration, found by the place of a name that it declares.
pub struct Declaration {
    /// The declaration.
    pub item: Item,
    /// Its text, up to the `=` of a definition.
    pub head: String,
}

/// The declaration around a place in any text of an analysis, including the library.
pub fn declaration(sources: &SourceMap, place: Span) -> Option<Declaration> {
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

/// Visits the variables of a pattern.
pub fn each_variable<'t>(pattern: &'t Pattern, visit: &mut dyn FnMut(&'t Name)) {
    if let PatternKind::Var(name) = &pattern.kind {
        visit(name);
    }
    Part::Pattern(pattern).each_child(&mut |part| {
        if let Part::Pattern(inner) = part {
            each_variable(inner, visit);
        }
    });
}

/// Whether a definition is in scope in its own body.
fn is_recursive(part: Part<'_>) -> bool {
    match part {
        Part::Item(item) => matches!(item.kind, ItemKind::LetRec(_) | ItemKind::ClassRec(_)),
        Part::Expr(expr) => matches!(expr.kind, ExprKind::Let(LetKind::LetRec, ..)),
        _ => false,
    }
}

/// The local variables in scope at a place, innermost first.
pub fn locals(program: &Program, offset: u32) -> Vec<&Name> {
    let around = |part: &Part<'_>| {
        let span = part.span();
        span.start <= offset && offset <= span.end
    };
    let Some(top) = program.parts().filter(around).last() else { return Vec::new() };
    let mut found = Vec::new();
    let path = top.path(offset);
    for pair in path.windows(2) {
        let [outer, inner] = pair else { continue };
        let here = inner.span();
        let mut before = true;
        if let (true, Part::Binding(binding)) = (is_recursive(*outer), inner) {
            each_variable(&binding.target, &mut |name| found.push(name));
        }
        let mut is_target = matches!(outer, Part::Binding(_));
        outer.each_child(&mut |part| {
            before &= part.span() != here;
            match part {
                _ if !before => {}
                // A non-recursive definition is not in scope in its own body.
                _ if std::mem::take(&mut is_target) => {}
                Part::Pattern(pattern) => each_variable(pattern, &mut |name| found.push(name)),
                Part::Name(name) => found.push(name),
                // A local definition is in scope in what follows it.
                Part::Binding(binding) => {
                    each_variable(&binding.target, &mut |name| found.push(name));
                }
                _ => {}
            }
        });
    }
    found.reverse();
    found
}

/// The tokens of a text with their kinds, as `evc dump --phase tokens` shows them.
pub fn tokens(text: &str) -> Vec<(std::ops::Range<usize>, &'static str)> {
    let (tokens, _) = evc_syntax::tokens(FileId(0), text);
    let place = |(span, sort): (Span, _)| (span.start as usize..span.end as usize, sort);
    tokens.into_iter().map(place).collect()
}
