//! Generates the client in Python. Records, constructors and messages are data classes, and each
//! named type has functions that convert it to and from JSON.

use heck::ToSnakeCase;

use crate::interface::{Alias, Definition, Form, Interface, Member, Shape, Style, Variant};
use crate::names::{Scope, string_literal};

const CLIENT: &str = include_str!("python/client.py");

/// The names that fields must avoid: keywords, and type names that a field would shadow in its
/// class.
const RESERVED: &str = "and as assert async await break class continue def del elif else except \
    finally for from global if import in is lambda nonlocal not or pass raise return try while with \
    yield bool int list object str tuple";

/// The naming and option rules for Python types.
pub const STYLE: Style = Style {
    reserved: "Any Client Exception False GatewayError Input None NoReturn OSError Output Received True \
        TimeoutError TypeAlias TypeError",
    has_options: true,
};

/// Generates the complete Python source file for `interface`.
pub fn generate_file(interface: &Interface) -> String {
    let (imports, client) =
        CLIENT.split_once("\n\n\n").expect("the client begins with its imports");
    let mut parts = vec![format!("# {}\n\n{imports}", interface.generated_file_notice())];
    for Definition { name, form } in &interface.definitions {
        parts.extend(match form {
            Form::Record(fields) => generate_record(name, fields),
            Form::Sum(variants) => generate_sum(name, variants),
        });
    }
    let alias = |Alias { name, target }: &Alias| format!("{name}: TypeAlias = {target}");
    parts.extend(interface.aliases.iter().map(alias));
    parts.extend(generate_sum("Input", &interface.inputs));
    parts.extend(generate_sum("Output", &interface.outputs));
    parts.push(client.to_owned());
    parts.join("\n\n\n")
}

/// Generates the frozen data class `name`, whose body is the lines `fields`.
fn generate_data_class(name: &str, fields: &str) -> String {
    format!("@dataclass(frozen=True)\nclass {name}:{fields}")
}

/// Generates the functions `_encode_name` and `_decode_name` with the bodies `encoding` and
/// `decoding`.
fn generate_conversions(name: &str, encoding: &str, decoding: &str) -> [String; 2] {
    [
        format!("def _encode_{name}(value: {name}) -> Any:{encoding}"),
        format!("def _decode_{name}(data: Any) -> {name}:{decoding}"),
    ]
}

/// Generates the data class for a record, and its functions to and from JSON.
fn generate_record(name: &str, fields: &[Member]) -> Vec<String> {
    let mut scope = Scope::with_reserved(RESERVED);
    let mut declared = String::new();
    let mut encoded = String::new();
    let mut decoded = String::new();
    for Member { key, shape } in fields {
        let field = scope.claim_identifier(&key.to_snake_case(), "field");
        let key = string_literal(key);
        declared += &format!("\n    {field}: {}", type_name(shape));
        encoded += &format!(
            "\n        {key}: {},",
            Way::Encode.generate_conversion(shape, &format!("value.{field}"))
        );
        decoded += &format!(
            "\n        {},",
            Way::Decode.generate_conversion(shape, &format!("data[{key}]"))
        );
    }
    let encoding = format!("\n    return {{{encoded}\n    }}");
    let decoding = format!("\n    return {name}({decoded}\n    )");
    [generate_data_class(name, &declared)]
        .into_iter()
        .chain(generate_conversions(name, &encoding, &decoding))
        .collect()
}

/// Generates a data class for each variant, the union type `name`, and its functions to and from
/// JSON.
fn generate_sum(name: &str, variants: &[Variant]) -> Vec<String> {
    let mut parts = Vec::new();
    let mut encoding = String::new();
    let mut decoding = String::new();
    for Variant { name, member: Member { key, shape } } in variants {
        let key = string_literal(key);
        let default = if *shape == Shape::Unit { " = None" } else { "" };
        parts.push(generate_data_class(
            name,
            &format!("\n    value: {}{default}", type_name(shape)),
        ));
        let encoded = Way::Encode.generate_conversion(shape, "value.value");
        encoding +=
            &format!("\n    if isinstance(value, {name}):\n        return {{{key}: {encoded}}}");
        let decoded = Way::Decode.generate_conversion(shape, &format!("data[{key}]"));
        decoding += &format!("\n    if {key} in data:\n        return {name}({decoded})");
    }
    let names: Vec<&str> = variants.iter().map(|variant| variant.name.as_str()).collect();
    let union = if names.is_empty() { "NoReturn".to_owned() } else { names.join(" | ") };
    parts.push(format!("{name}: TypeAlias = {union}"));
    encoding += &format!("\n    raise TypeError(f\"expected {name}, found {{value!r}}\")");
    decoding += &format!("\n    raise GatewayError(f\"expected {name}, found {{data!r}}\")");
    parts.extend(generate_conversions(name, &encoding, &decoding));
    parts
}

/// Returns the Python type annotation for `shape`, such as `list[int]`.
fn type_name(shape: &Shape) -> String {
    match shape {
        Shape::Unit => "None".to_owned(),
        Shape::Bool => "bool".to_owned(),
        Shape::Int => "int".to_owned(),
        Shape::Text => "str".to_owned(),
        Shape::Opaque => "object".to_owned(),
        Shape::Tuple(parts) => {
            format!("tuple[{}]", parts.iter().map(type_name).collect::<Vec<_>>().join(", "))
        }
        Shape::List(item) => format!("list[{}]", type_name(item)),
        Shape::Option(value) => format!("{} | None", type_name(value)),
        Shape::Defined(name) => name.clone(),
    }
}

/// The direction of a conversion.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Way {
    Encode,
    Decode,
}

impl Way {
    /// Returns the Python expression that encodes or decodes the expression `value`, which has the
    /// given `shape`.
    fn generate_conversion(self, shape: &Shape, value: &str) -> String {
        match shape {
            _ if self.needs_no_conversion(shape) => value.to_owned(),
            Shape::Tuple(parts) => {
                let part =
                    |(index, part)| self.generate_conversion(part, &format!("{value}[{index}]"));
                format!("({})", parts.iter().enumerate().map(part).collect::<Vec<_>>().join(", "))
            }
            Shape::List(item) => {
                format!("[{} for item in {value}]", self.generate_conversion(item, "item"))
            }
            Shape::Option(inner) if self == Self::Encode => {
                let some = self.generate_conversion(inner, value);
                format!("({{\"inr\": None}} if {value} is None else {{\"inl\": {some}}})")
            }
            Shape::Option(inner) => {
                let some = self.generate_conversion(inner, &format!("{value}[\"inl\"]"));
                format!("({some} if \"inl\" in {value} else None)")
            }
            Shape::Defined(name) if self == Self::Encode => format!("_encode_{name}({value})"),
            Shape::Defined(name) => format!("_decode_{name}({value})"),
            _ => unreachable!("all other values are kept"),
        }
    }

    /// Returns whether a value of `shape` needs no conversion in this direction. A tuple is written
    /// as a JSON array, but read back as a list.
    fn needs_no_conversion(self, shape: &Shape) -> bool {
        match shape {
            Shape::Tuple(parts) => {
                self == Self::Encode && parts.iter().all(|it| self.needs_no_conversion(it))
            }
            Shape::List(item) => self.needs_no_conversion(item),
            Shape::Option(_) | Shape::Defined(_) => false,
            Shape::Unit | Shape::Bool | Shape::Int | Shape::Text | Shape::Opaque => true,
        }
    }
}
