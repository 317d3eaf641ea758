//! Generates the client in TypeScript. Its types describe the gateway's JSON directly, so values
//! need no conversion.

use crate::interface::{Alias, Definition, Form, Interface, Member, Shape, Style, Variant};
use crate::names::string_literal;

const CLIENT: &str = include_str!("typescript/client.ts");

/// The naming and option rules for TypeScript types.
pub const STYLE: Style = Style {
    reserved: "Client Error GatewayError Input Number Object Output Promise Received Socket",
    has_options: false,
};

/// Generates the complete TypeScript source file for `interface`.
pub fn generate_file(interface: &Interface) -> String {
    let (imports, client) = CLIENT.split_once("\n\n").expect("the client begins with its imports");
    let mut parts = vec![format!("// {}", interface.generated_file_notice()), imports.to_owned()];
    parts.extend(interface.definitions.iter().map(generate_definition));
    let alias = |Alias { name, target }: &Alias| format!("export type {name} = {target};");
    parts.extend(interface.aliases.iter().map(alias));
    parts.push(generate_message_union("Input", "A message to a node.", &interface.inputs));
    parts.push(generate_message_union("Output", "A message from a node.", &interface.outputs));
    let headers: Vec<_> =
        interface.outputs.iter().map(|it| string_literal(&it.member.key)).collect();
    parts.push(format!("const OUTPUTS: string[] = [{}];", headers.join(", ")));
    parts.push(client.to_owned());
    parts.join("\n\n")
}

/// Generates `export type` for a record, as an object type, or for a sum, as a union.
fn generate_definition(Definition { name, form }: &Definition) -> String {
    match form {
        Form::Record(fields) => {
            let fields: String =
                fields.iter().map(|it| format!("  {};\n", generate_property(it))).collect();
            format!("export type {name} = {{\n{fields}}};")
        }
        Form::Sum(variants) => generate_union(
            name,
            variants.iter().map(|variant| generate_property(&variant.member)).collect(),
        ),
    }
}

/// Generates the union type `name`, with a `{ header, value }` object for each of `messages`.
fn generate_message_union(name: &str, comment: &str, messages: &[Variant]) -> String {
    let members = messages.iter().map(|Variant { member: Member { key, shape }, .. }| {
        format!("header: {}; value: {}", string_literal(key), type_name(shape))
    });
    format!("/** {comment} */\n{}", generate_union(name, members.collect()))
}

/// Generates `export type name = | { … } | { … };` from the fields of each object, or `never` if
/// there are no objects.
fn generate_union(name: &str, objects: Vec<String>) -> String {
    let cases: String = objects.iter().map(|members| format!("\n  | {{ {members} }}")).collect();
    format!("export type {name} ={};", if objects.is_empty() { " never" } else { &cases })
}

/// Generates `key: type` for an object type, and quotes the key if necessary.
fn generate_property(Member { key, shape }: &Member) -> String {
    let is_plain = key.starts_with(char::is_alphabetic)
        && key.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    format!("{}: {}", if is_plain { key.clone() } else { string_literal(key) }, type_name(shape))
}

/// Returns the TypeScript type for `shape`, such as `number[]`.
fn type_name(shape: &Shape) -> String {
    match shape {
        Shape::Unit => "null".to_owned(),
        Shape::Bool => "boolean".to_owned(),
        Shape::Int => "number".to_owned(),
        Shape::Text => "string".to_owned(),
        Shape::Opaque => "unknown".to_owned(),
        Shape::Tuple(parts) => {
            format!("[{}]", parts.iter().map(type_name).collect::<Vec<_>>().join(", "))
        }
        Shape::List(item) => format!("{}[]", type_name(item)),
        Shape::Option(_) => unreachable!("an option is a sum, as in JSON"),
        Shape::Defined(name) => name.clone(),
    }
}
