//! Prints the HIR as text: the meaning and the type of each name.

use evc_base::{FileId, Span};

use crate::hir::{
    Constant, ConstantId, Def, DefKind, Direction, ExprKind, Fairness, Hir, Message, Param,
    ParamId, Property, TypeDef, TypeDefKind,
};
use crate::ty::{Con, Scheme, View};

/// Formats the declarations of `file` with their inferred types, in evml syntax, one per line and
/// in source order. It covers parameters, types, constants, messages, the classes that enable
/// actions, definitions, main classes of included specifications, refinements, properties and the
/// main class.
pub fn types(hir: &Hir, file: FileId) -> String {
    let mut lines = Lines { file, found: Vec::new() };
    for (at, def) in hir.type_defs.iter().enumerate() {
        lines.add(def.span, at, format_type_def(hir, def));
    }
    for (at, param) in hir.params.iter().enumerate() {
        lines.add(param.span, at, self::format_param(hir, ParamId(at as u32), param));
    }
    for (at, constant) in hir.constants.iter().enumerate() {
        lines.add(constant.span, at, self::format_constant(hir, ConstantId(at as u32), constant));
    }
    for (at, message) in hir.messages.iter().enumerate() {
        lines.add(message.span, at, Some(self::format_message(hir, message)));
    }
    for (at, enable) in hir.enables.iter().enumerate() {
        let action = &hir[enable.action].name;
        let ty = hir.types.show(enable.class.ty);
        lines.add(enable.span, at, Some(format!("enable {action} : {ty}")));
    }
    for (at, refinement) in hir.refinements.iter().enumerate() {
        lines.add(refinement.span, at, Some(format!("refines {}", refinement.name)));
    }
    for (at, def) in hir.defs.iter().enumerate() {
        lines.add(def.span, at, format_definition(hir, def));
    }
    for (at, property) in hir.properties.iter().enumerate() {
        lines.add(property.span, at, Some(self::format_property(property)));
    }
    let mut out = lines.into_sorted_text();
    if let Some(main) = &hir.main {
        out.push_str(&format!("main : {}\n", hir.types.show(main.ty)));
    }
    out
}

/// The output lines for one file, each with the source location of its declaration.
struct Lines {
    file: FileId,
    found: Vec<(Span, usize, String)>,
}

impl Lines {
    /// Adds `line` for the declaration at `span`, unless `line` is `None` or `span` is in another
    /// file.
    fn add(&mut self, span: Span, at: usize, line: Option<String>) {
        if span.file == self.file
            && let Some(line) = line
        {
            self.found.push((span, at, line));
        }
    }

    /// Joins the lines into one string, ordered by source location.
    fn into_sorted_text(mut self) -> String {
        self.found.sort();
        self.found.into_iter().map(|(_, _, line)| line + "\n").collect()
    }
}

fn format_scheme(hir: &Hir, scheme: &Scheme) -> String {
    hir.types.show(scheme.ty)
}

/// Formats a type declaration, for example `abstype T = Int`. Returns `None` if the declaration has
/// an error.
fn format_type_def(hir: &Hir, def: &TypeDef) -> Option<String> {
    let name = &def.name;
    let applied = match def.arity {
        0 => name.to_string(),
        1 => format!("'a {name}"),
        arity => {
            let variables: Vec<_> = (0..arity).map(type_variable_name).collect();
            format!("({}) {name}", variables.join(", "))
        }
    };
    Some(match &def.kind {
        TypeDefKind::Parameter { decider: None } => format!("parameter {applied} : Type"),
        TypeDefKind::Parameter { decider: Some(decider) } => {
            let decider = &hir[*decider];
            let ty = hir.types.show(decider.ty);
            format!("parameter {applied}, {} : Type * {ty}", decider.name)
        }
        TypeDefKind::Constant { decider: None, .. } => format!("constant {applied} : Type"),
        TypeDefKind::Constant { decider: Some(decider), .. } => {
            let decider = &hir[*decider];
            let ty = format_scheme(hir, &decider.scheme);
            format!("constant {applied}, {} : Type * {ty}", decider.name)
        }
        TypeDefKind::Data(constructors) => {
            let of = |c: &crate::hir::Constructor| {
                if c.is_constant {
                    c.name.to_string()
                } else {
                    format!("{} of {}", c.name, hir.types.show(c.ty))
                }
            };
            let constructors: Vec<_> = constructors.iter().map(of).collect();
            format!("data {name} = {}", constructors.join(" | "))
        }
        TypeDefKind::Abstract(ty) => format!("abstype {name} = {}", hir.types.show(*ty)),
        TypeDefKind::Set { implementation } => match hir.types.view(implementation.ty) {
            View::Con(Con::SetSig, [element]) => {
                format!("[set] {} : {}", parameter_prefix(name), hir.types.show(*element))
            }
            _ => return None,
        },
        TypeDefKind::Map { implementation } => match hir.types.view(implementation.ty) {
            View::Con(Con::MapSig, [key, value]) => {
                let key = hir.types.show(*key);
                let value = hir.types.show(*value);
                format!("[map] {} : {key}, {value}", parameter_prefix(name))
            }
            _ => return None,
        },
        TypeDefKind::Unread => return None,
    })
}

/// Returns the name of the parameter that provides the type `name`: `S` for `S'set`.
fn parameter_prefix(name: &str) -> &str {
    name.rsplit_once('\'').map_or(name, |(prefix, _)| prefix)
}

/// Returns the name of the type variable with index `at`: `'a` to `'z`, then `'a1` and so on.
fn type_variable_name(at: usize) -> String {
    let letter = char::from(b'a' + (at % 26) as u8);
    if at < 26 { format!("'{letter}") } else { format!("'{letter}{}", at / 26) }
}

/// Formats a parameter as `parameter n : Int`. Returns `None` if the parameter is printed as part
/// of a type declaration.
fn format_param(hir: &Hir, id: ParamId, param: &Param) -> Option<String> {
    let with_its_type = hir.type_defs.iter().any(|def| match &def.kind {
        TypeDefKind::Parameter { decider } => *decider == Some(id),
        TypeDefKind::Set { implementation } | TypeDefKind::Map { implementation } => {
            matches!(implementation.kind, ExprKind::Param(other) if other == id)
        }
        _ => false,
    });
    let line = || format!("parameter {} : {}", param.name, hir.types.show(param.ty));
    (!with_its_type).then(line)
}

/// Formats a constant as `constant c : Int`. Returns `None` if the constant belongs to the library
/// or is printed as part of a type declaration.
fn format_constant(hir: &Hir, id: ConstantId, constant: &Constant) -> Option<String> {
    let with_its_type = hir.type_defs.iter().any(
        |def| matches!(def.kind, TypeDefKind::Constant { decider, .. } if decider == Some(id)),
    );
    let line = || format!("constant {} : {}", constant.name, format_scheme(hir, &constant.scheme));
    (!constant.library && !with_its_type).then(line)
}

/// Formats a message declaration with its direction, name, header and body type.
fn format_message(hir: &Hir, message: &Message) -> String {
    let direction = match message.direction {
        Direction::Input => "input",
        Direction::Internal => "internal",
        Direction::Output => "output",
        Direction::Action => match message.fairness {
            None => "action",
            Some(Fairness::Weak) => "fair action",
            Some(Fairness::Strong) => "strongly fair action",
        },
    };
    let name = &message.name;
    let ty = hir.types.show(message.ty);
    match message.header.literal() {
        Some(tokens) => format!("{direction} {name}, ``{}`` : {ty}", tokens.join(" ")),
        // The HIR does not contain the text of a computed header.
        None => format!("{direction} {name}, (…) : {ty}"),
    }
}

/// Formats a definition as `name : type`. Returns `None` for a generated definition, which has no
/// name in the source.
fn format_definition(hir: &Hir, def: &Def) -> Option<String> {
    match def.kind {
        DefKind::Whole | DefKind::Argument => None,
        _ => Some(format!("{} : {}", def.name, format_scheme(hir, &def.scheme))),
    }
}

/// Formats a property with its keyword, its name and the classes that it observes.
fn format_property(property: &Property) -> String {
    let classes: Vec<&str> = property.binders().map(|binder| binder.class_text).collect();
    format!("{} {} in {}", property.kind.keyword(), property.name, classes.join(" and "))
}
