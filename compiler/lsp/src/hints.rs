//! Inlay hints: the types of definitions without annotations, both top-level and local.

use std::ops::Range;

use evc_hir::ty::{Con, View};
use evc_syntax::ast::{Binding, PatternKind};
use evc_syntax::parts::Part;

use crate::documents::Checked;
use crate::names::declared_types;

/// A type that is displayed inside the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint {
    /// The byte offset before which it is displayed.
    pub offset: u32,
    /// The displayed text, such as `: Int`.
    pub label: String,
}

/// The maximum length of a hint in characters. Longer hints would make the source hard to read.
const LABEL_MAX: usize = 60;

/// Returns the type hints, within a byte range of the document, for definitions without a type
/// annotation.
pub fn inlay_hints(checked: &Checked, Range { start, end }: Range<u32>) -> Vec<Hint> {
    let types = declared_types(&checked.analysis);
    let hir = &checked.analysis.hir;
    let mut found = Vec::new();
    let mut hint = |binding: &Binding| {
        let PatternKind::Var(name) = &binding.target.kind else { return };
        if binding.ty.is_some() {
            return;
        }
        let Some(mut ty) = types.get(&name.span).copied() else { return };
        for _ in &binding.args {
            let View::Con(Con::Arrow, [_, to]) = hir.types.view(ty) else { return };
            ty = *to;
        }
        let label = format!(": {}", hir.types.show(ty));
        if label.chars().count() <= LABEL_MAX {
            let offset = binding.args.last().unwrap_or(&binding.target).span.end;
            found.push(Hint { offset, label });
        }
    };
    let parts = checked.analysis.program.parts();
    for part in parts.filter(|part| part.span().start <= end && start <= part.span().end) {
        for_each_binding(part, &mut hint);
    }
    found.retain(|hint| start <= hint.offset && hint.offset <= end);
    found
}

fn for_each_binding<'t>(part: Part<'t>, visit: &mut dyn FnMut(&'t Binding)) {
    if let Part::Binding(binding) = part {
        visit(binding);
    }
    part.for_each_child(&mut |child| for_each_binding(child, visit));
}
