//! The client in Python. Records, constructors and messages are data classes, and each named type
//! has a function to JSON and one from it.

use heck::ToSnakeCase;

use crate::interface::{Alias, Definition, Form, Interface, Member, Shape, Variant};
use crate::names::{Scope, quoted};

const CLIENT: &str = include_str!("python/client.py");

/// The keywords, and the names of types that a field would hide in its class.
const RESERVED: &str = "and as assert async await break class continue def del elif else except \
    finally for from global if import in is lambda nonlocal not or pass raise return try while with \
    yield bool int list object str tuple";

/// The whole file.
pub fn file(interface: &Interface) -> String {
    let (imports, client) =
        CLIENT.split_once("\n\n\n").expect("the client begins with its imports");
    let mut parts = vec![format!("# {}\n\n{imports}", interface.notice())];
    for Definition { name, form } in &interface.definitions {
        parts.extend(match form {
            Form::Record(fields) => record(name, fields),
            Form::Sum(variants) => sum(name, variants),
        });
    }
    let alias = |Alias { name, target }: &Alias| format!("{name}: TypeAlias = {target}");
    parts.extend(interface.aliases.iter().map(alias));
    parts.extend(sum("Input", &interface.inputs));
    parts.extend(sum("Output", &interface.outputs));
    parts.push(client.to_owned());
    parts.join("\n\n\n")
}

/// A data class with these lines for its fields.
fn class(name: &str, fields: &str) -> String {
    format!("@dataclass(frozen=True)\nclass {name}:{fields}")
}

/// The two functions of a named type, with these bodies.
fn conversions(name: &str, encoding: &str, decoding: &str) -> [String; 2] {
    [
        format!("def _encode_{name}(value: {name}) -> Any:{encoding}"),
        format!("def _decode_{name}(data: Any) -> {name}:{decoding}"),
    ]
}

fn record(name: &str, fields: &[Member]) -> Vec<String> {
    let mut scope = Scope::with(RESERVED);
    let mut declared = String::new();
    let mut encoded = String::new();
    let mut decoded = String::new();
    for Member { key, shape } in fields {
        let field = scope.take(&key.to_snake_case(), "field");
        let key = quoted(key);
        declared += &format!("\n    {field}: {}", ty(shape));
        encoded +=
            &format!("\n        {key}: {},", Way::Encode.of(shape, &format!("value.{field}")));
        decoded += &format!("\n        {},", Way::Decode.of(shape, &format!("data[{key}]")));
    }
    let encoding = format!("\n    return {{{encoded}\n    }}");
    let decoding = format!("\n    return {name}({decoded}\n    )");
    [class(name, &declared)].into_iter().chain(conversions(name, &encoding, &decoding)).collect()
}

fn sum(name: &str, variants: &[Variant]) -> Vec<String> {
    let mut parts = Vec::new();
    let mut encoding = String::new();
    let mut decoding = String::new();
    for Variant { name, member: Member { key, shape } } in variants {
        let key = quoted(key);
        let default = if *shape == Shape::Unit { " = None" } else { "" };
        parts.push(class(name, &format!("\n    value: {}{default}", ty(shape))));
        let encoded = Way::Encode.of(shape, "value.value");
        encoding +=
            &format!("\n    if isinstance(value, {name}):\n        return {{{key}: {encoded}}}");
        let decoded = Way::Decode.of(shape, &format!("data[{key}]"));
        decoding += &format!("\n    if {key} in data:\n        return {name}({decoded})");
    }
    let names: Vec<&str> = variants.iter().map(|variant| variant.name.as_str()).collect();
    let union = if names.is_empty() { "NoReturn".to_owned() } else { names.join(" | ") };
    parts.push(format!("{name}: TypeAlias = {union}"));
    encoding += &format!("\n    raise TypeError(f\"expected {name}, found {{value!r}}\")");
    decoding += &format!("\n    raise GatewayError(f\"expected {name}, found {{data!r}}\")");
    parts.extend(conversions(name, &encoding, &decoding));
    parts
}

fn ty(shape: &Shape) -> String {
    match shape {
        Shape::Unit => "None".to_owned(),
        Shape::Bool => "bool".to_owned(),
        Shape::Int => "int".to_owned(),
        Shape::Text => "str".to_owned(),
        Shape::Opaque => "object".to_owned(),
        Shape::Tuple(parts) => {
            format!("tuple[{}]", parts.iter().map(ty).collect::<Vec<_>>().join(", "))
        }
        Shape::List(item) => format!("list[{}]", ty(item)),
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
    /// The expression that converts the expression `value`.
    fn of(self, shape: &Shape, value: &str) -> String {
        match shape {
            _ if self.keeps(shape) => value.to_owned(),
            Shape::Tuple(parts) => {
                let part = |(index, part)| self.of(part, &format!("{value}[{index}]"));
                format!("({})", parts.iter().enumerate().map(part).collect::<Vec<_>>().join(", "))
            }
            Shape::List(item) => format!("[{} for item in {value}]", self.of(item, "item")),
            Shape::Defined(name) if self == Self::Encode => format!("_encode_{name}({value})"),
            Shape::Defined(name) => format!("_decode_{name}({value})"),
            _ => unreachable!("all other values are kept"),
        }
    }

    /// Whether a value needs no conversion. A tuple is written as an array, but read as a list.
    fn keeps(self, shape: &Shape) -> bool {
        match shape {
            Shape::Tuple(parts) => self == Self::Encode && parts.iter().all(|it| self.keeps(it)),
            Shape::List(item) => self.keeps(item),
            Shape::Defined(_) => false,
            Shape::Unit | Shape::Bool | Shape::Int | Shape::Text | Shape::Opaque => true,
        }
    }
}
