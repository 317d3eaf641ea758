//! Diagnostics about equality.

use evc_base::{Diagnostic, Span, codes};
use smol_str::SmolStr;

/// Why a type has no equality. Each span is the location of the type's declaration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lack {
    /// A built-in type. Contains the plural noun for its values, such as "functions".
    Built(&'static str),
    /// A type parameter or type constant without a decider. The string is its keyword, `parameter`
    /// or `constant`.
    NoDecider(Span, &'static str),
    /// A type parameter whose decider is declared for other type arguments.
    OtherDecider(Span),
    /// A data type whose constructors have payloads, in a file that follows the rules of EventML.
    Data(Span),
    /// An abstract type.
    Abstract(Span),
    /// The set or map type of a `[set]` or `[map]` parameter.
    Collection(Span),
}

/// Builds the error for comparing values of the type `whole`, whose component `part` has no
/// equality.
pub fn no_equality(span: Span, whole: &str, part: &str, lack: &Lack) -> Diagnostic {
    let title = format!("values of type `{whole}` cannot be compared");
    let mut error = Diagnostic::error(codes::NO_EQUALITY, span, title);
    let inside =
        if part == whole { String::new() } else { format!("the type contains `{part}`: ") };
    error = match lack {
        Lack::Built(values) => error.here(format!("{inside}{values} have no equality")),
        Lack::NoDecider(..) => error.here(format!("`{part}` is declared without a decider")),
        Lack::OtherDecider(_) => {
            error.here(format!("the declared decider does not apply to `{part}`"))
        }
        Lack::Data(_) => {
            error.here(format!("{inside}in EventML, data types with contents have no equality"))
        }
        Lack::Abstract(_) => error.here(format!("{inside}abstract types have no equality")),
        Lack::Collection(_) => error.here(format!("{inside}sets and maps have no equality")),
    };
    let place = match lack {
        Lack::Built(_) => None,
        Lack::NoDecider(place, _)
        | Lack::OtherDecider(place)
        | Lack::Data(place)
        | Lack::Abstract(place)
        | Lack::Collection(place) => Some(*place),
    };
    if let Some(place) = place {
        error = error.label(place, "declared here");
    }
    error.help(match lack {
        Lack::Built("event classes") => {
            "a class is not a value: its values reach a function by composition, as in `f o (X)`"
                .to_owned()
        }
        Lack::Built(_) => {
            "compare parts that have equality, such as numbers, locations or tokens".to_owned()
        }
        Lack::NoDecider(_, kind) => {
            format!("declare it with a decider, as in `{kind} {part}, eq : Type * {part} Deq`")
        }
        Lack::OtherDecider(_) => "take a decider as an argument and apply `eqof` to it".to_owned(),
        Lack::Data(_) => "compare with `case`, or give the file the ending `.evml`".to_owned(),
        Lack::Abstract(_) => {
            format!(
                "compare the results of `rep_{part}`, in a binding of the `abstype` declaration"
            )
        }
        Lack::Collection(_) => {
            "compare elements, or the results of operations on the set or map".to_owned()
        }
    })
}

/// Builds the error for a comparison whose operand type `ty` still contains type variables.
pub fn equality_not_ground(span: Span, ty: &str) -> Diagnostic {
    let title = "the type that is compared here is not known";
    Diagnostic::error(codes::EQUALITY_NOT_GROUND, span, title)
        .here(format!("compares values of type `{ty}`"))
}

/// Returns the help text that suggests a type annotation for a comparison of an unknown type.
/// `open` contains the surrounding variables of unknown type, each with its type. `used` is the
/// type that the first of them has in all uses of the definition.
pub fn type_annotation_help(open: &[(SmolStr, String)], used: Option<&str>) -> String {
    let Some((name, ty)) = open.first() else {
        return "write the type of the operands, as in `(x : Int)` or `((op =) : Int Deq)`"
            .to_owned();
    };
    let names: Vec<_> = open.iter().map(|(name, _)| format!("`{name}`")).collect();
    let names = match names.split_last() {
        Some((last, rest)) if !rest.is_empty() => format!("{} and {last}", rest.join(", ")),
        _ => format!("`{name}`"),
    };
    let meant = if LOCATIONS.contains(&name.as_str()) { "Loc" } else { "Int" };
    let written = used.map_or_else(|| replace_type_variables(ty, meant), str::to_owned);
    format!(
        "{names} can be of any type here: write the type that is meant, as in `({name} : {written})`"
    )
}

/// Variable names that conventionally denote locations.
const LOCATIONS: &[&str] = &["slf", "loc", "l", "sender", "src", "dst"];

/// Replaces each type variable in the formatted type `ty` by `meant`. For example, `'a List`
/// becomes `Int List`.
fn replace_type_variables(ty: &str, meant: &str) -> String {
    let mut out = String::new();
    let mut rest = ty;
    while let Some(at) = rest.find('\'') {
        let (before, variable) = rest.split_at(at);
        let end = variable
            .find(|c: char| !(c.is_ascii_alphanumeric() || c == '\''))
            .unwrap_or(variable.len());
        out.push_str(before);
        out.push_str(meant);
        rest = variable.get(end..).unwrap_or("");
    }
    out + rest
}

/// Builds the error for requiring equality of the written type variable `name`, which stands for
/// every type.
pub fn variable_without_equality(span: Span, name: &str) -> Diagnostic {
    let title = format!("values of type `{name}` cannot be compared");
    Diagnostic::error(codes::NO_EQUALITY, span, title)
        .here(format!("needs a type with equality, and `{name}` stands for every type"))
        .help(format!("write `'{name}`, which stands for types with equality only"))
}
