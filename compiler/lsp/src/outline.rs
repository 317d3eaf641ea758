//! Computes the outline of a document's declarations, and its code lenses.

use std::slice::from_ref;

use evc_base::Span;
use evc_syntax::ast::{
    Binding, Direction, Item, ItemKind, Name, PatternKind, Program, PropertyKind,
};

/// The kind of a declaration, which determines its icon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sort {
    /// The specification's name.
    Specification,
    /// A parameter.
    Parameter,
    /// A message.
    Message,
    /// A type.
    Type,
    /// A constructor of a data type.
    Constructor,
    /// A definition without arguments.
    Value,
    /// A function.
    Function,
    /// An event class.
    Class,
    /// A property.
    Property,
    /// An included specification.
    Include,
}

/// One entry of an outline.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The name.
    pub name: String,
    /// The kind of declaration, as the language calls it.
    pub detail: &'static str,
    /// The kind for the editor.
    pub sort: Sort,
    /// The whole declaration.
    pub span: Span,
    /// The span of its name.
    pub place: Span,
    /// Nested declarations.
    pub inside: Vec<Entry>,
}

/// Returns an outline entry for each declaration of `program`, in source order.
pub fn document_outline(program: &Program) -> Vec<Entry> {
    let mut found = Vec::new();
    if let Some(name) = &program.name {
        found.push(outline_entry((name, name.span), "specification", Sort::Specification));
    }
    for item in program.items.iter().chain(&program.properties) {
        add_item_entries(item, &mut found);
    }
    if let Some(main) = &program.main {
        let place = Span { end: main.span.start, ..main.span };
        let name = Name { text: "main".into(), span: place };
        found.push(outline_entry((&name, main.span), "main", Sort::Class));
    }
    found.sort_by_key(|entry| entry.span);
    found
}

fn outline_entry((name, span): (&Name, Span), detail: &'static str, sort: Sort) -> Entry {
    let place = name.span;
    let name = name.text.to_string();
    Entry { name, detail, sort, span: span.to(place), place, inside: Vec::new() }
}

/// Adds the outline entries for the declaration `item` to `found`.
fn add_item_entries(item: &Item, found: &mut Vec<Entry>) {
    let named = |name, detail, sort| outline_entry((name, item.span), detail, sort);
    match &item.kind {
        ItemKind::Parameter { name, .. }
        | ItemKind::SetParameter { name, .. }
        | ItemKind::MapParameter { name, .. } => {
            found.push(named(name, "parameter", Sort::Parameter));
        }
        ItemKind::TypeParameter { name, .. } => {
            found.push(named(name, "type parameter", Sort::Type));
        }
        ItemKind::Constant { name, ty, .. } if ty.is_type() => {
            found.push(named(name, "type", Sort::Type));
        }
        ItemKind::Constant { name, .. } => found.push(named(name, "constant", Sort::Value)),
        ItemKind::TypeConstant { name, .. } | ItemKind::TypeAlias { name, .. } => {
            found.push(named(name, "type", Sort::Type));
        }
        ItemKind::Data { name, constructors } => {
            let inside = constructors.iter().map(|(name, ty)| {
                outline_entry(
                    (name, ty.as_ref().map_or(name.span, |ty| ty.span)),
                    "constructor",
                    Sort::Constructor,
                )
            });
            found.push(Entry { inside: inside.collect(), ..named(name, "data", Sort::Type) });
        }
        ItemKind::Message { direction, name, .. } => {
            let detail = match direction {
                Direction::Input => "input",
                Direction::Internal => "internal",
                Direction::Output => "output",
                Direction::Action => "action",
            };
            found.push(named(name, detail, Sort::Message));
        }
        ItemKind::Include { file, .. } => found.push(named(file, "include", Sort::Include)),
        ItemKind::Refines { file, .. } => found.push(named(file, "refines", Sort::Include)),
        ItemKind::Let(binding) => add_binding_entries(binding, item.span, "let", found),
        ItemKind::LetRec(binding) => add_binding_entries(binding, item.span, "letrec", found),
        ItemKind::Class { binding, .. } => add_binding_entries(binding, item.span, "class", found),
        ItemKind::Process(process) => found.push(named(&process.name, "process", Sort::Class)),
        ItemKind::ClassRec(binding) => add_binding_entries(binding, item.span, "classrec", found),
        ItemKind::AbsType { name, bindings, .. } => {
            let mut inside = Vec::new();
            for binding in bindings {
                add_binding_entries(binding, binding.span, "let", &mut inside);
            }
            found.push(Entry { inside, ..named(name, "abstype", Sort::Type) });
        }
        ItemKind::Property(property) => {
            found.push(named(&property.name, "property", Sort::Property));
        }
        _ => {}
    }
}

/// Adds an outline entry to `found` for each name that `binding` defines.
fn add_binding_entries(
    binding: &Binding,
    span: Span,
    detail: &'static str,
    found: &mut Vec<Entry>,
) {
    let sort = match detail {
        "class" | "classrec" => Sort::Class,
        _ if binding.args.is_empty() => Sort::Value,
        _ => Sort::Function,
    };
    if let PatternKind::Var(name) = &binding.target.kind {
        return found.push(outline_entry((name, span), detail, sort));
    }
    crate::source::for_each_variable(&binding.target, &mut |name| {
        found.push(outline_entry((name, span), detail, sort));
    });
}

/// A code lens: a command that the editor offers above a part of a document. The editor runs the
/// command, because only the editor knows the configurations and where to show a chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lens {
    /// The part above which it is shown.
    pub span: Span,
    /// The label.
    pub title: &'static str,
    /// The editor's command, which receives the document's URI as its first argument.
    pub command: &'static str,
    /// The further arguments: the names of the claims that the command is about.
    pub claims: Vec<String>,
}

/// Returns the code lenses of `program`: on `main`, and on every property and guarantee.
pub fn code_lenses(program: &Program) -> Vec<Lens> {
    let lens = |span, title, command| Lens { span, title, command, claims: Vec::new() };
    let simulate = |span| lens(span, "Simulate", "evml.simulate");
    let verify = |span| lens(span, "Verify", "evml.verify");
    let prove = |span, claims: &[Name]| Lens {
        claims: claims.iter().map(|name| name.text.to_string()).collect(),
        ..lens(span, "Prove", "evml.prove")
    };
    let mut found = Vec::new();
    if let Some(main) = &program.main {
        found.extend([simulate(main.span), verify(main.span), prove(main.span, &[])]);
    }
    for Item { kind, span, .. } in program.items.iter().chain(&program.properties) {
        match kind {
            // A convergence is a liveness property, which `evc prove` does not handle.
            ItemKind::Property(property) if property.kind.is_convergence() => {
                found.push(verify(*span));
            }
            // A condition claims nothing.
            ItemKind::Property(property) if property.kind == PropertyKind::Condition => {}
            ItemKind::Property(property) => {
                found.extend([verify(*span), prove(*span, from_ref(&property.name))]);
            }
            ItemKind::Guarantee(names) => found.extend([verify(*span), prove(*span, names)]),
            _ => {}
        }
    }
    found
}
