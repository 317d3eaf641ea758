//! Generates the client in Go. A sum is a struct with one pointer for each constructor, exactly one
//! of which is set. Each struct has its own JSON methods, because a struct tag cannot express every
//! field name.

use std::collections::BTreeSet;

use heck::{ToSnakeCase, ToUpperCamelCase};

use crate::interface::{Alias, Definition, Form, Interface, Member, Shape, Style, Variant};
use crate::names::{Scope, string_literal};

const CLIENT: &str = include_str!("go/client.go");

/// The method names of the generated structs, which fields must avoid.
const METHODS: &str = "MarshalJSON UnmarshalJSON";

/// The names that a package cannot have.
const KEYWORDS: &str = "break case chan const continue default defer else fallthrough for func go \
    goto if import interface main map package range return select struct switch type var";

/// The naming and option rules for Go types.
pub const STYLE: Style = Style {
    reserved: "Client Connect ConnectUnix GatewayError Input List Output Received Unit \
        Tuple2 Tuple3 Tuple4 Tuple5 Tuple6 Tuple7 Tuple8 Tuple9",
    has_options: false,
};

/// Generates the complete Go source file for `interface`.
pub fn generate_file(interface: &Interface) -> String {
    let (imports, client) = CLIENT.split_once("\n\n").expect("the client begins with its imports");
    let package = interface.name.to_snake_case().replace('_', "");
    let package = Scope::with_reserved(KEYWORDS).claim_identifier(&package, "spec");
    let mut writer = Writer::default();
    writer.parts.push(format!(
        "// {}\n\npackage {package}\n\n{imports}",
        interface.generated_file_notice()
    ));
    for Definition { name, form } in &interface.definitions {
        match form {
            Form::Record(fields) => writer.add_record(name, fields),
            Form::Sum(variants) => writer.add_sum(name, variants),
        }
        if let Some(value) = form.option_content() {
            writer.add_option_getter(name, value);
        }
    }
    let alias = |Alias { name, target }: &Alias| format!("type {name} = {target}");
    writer.parts.extend(interface.aliases.iter().map(alias));
    writer.add_inputs(&interface.inputs);
    writer.add_outputs(&interface.outputs);
    let Writer { mut parts, arities } = writer;
    parts.extend(arities.into_iter().map(generate_tuple_type));
    parts.push(client.to_owned());
    parts.join("\n\n")
}

/// A field of a struct.
struct Field {
    name: String,
    ty: String,
    /// The JSON key of the field, as a Go string literal.
    key: String,
}

/// Collects the generated declarations, and the tuple arities that they use.
#[derive(Default)]
struct Writer {
    parts: Vec<String>,
    arities: BTreeSet<usize>,
}

impl Writer {
    /// Returns the Go type for `shape`, and records the tuple arities that it uses.
    fn type_name(&mut self, shape: &Shape) -> String {
        match shape {
            Shape::Unit => "Unit".to_owned(),
            Shape::Bool => "bool".to_owned(),
            Shape::Int => "int64".to_owned(),
            Shape::Text => "string".to_owned(),
            Shape::Opaque => "json.RawMessage".to_owned(),
            Shape::Tuple(parts) => {
                self.arities.insert(parts.len());
                let types: Vec<String> = parts.iter().map(|part| self.type_name(part)).collect();
                format!("Tuple{}[{}]", parts.len(), types.join(", "))
            }
            Shape::List(item) => format!("List[{}]", self.type_name(item)),
            Shape::Option(_) => unreachable!("an option is a sum, as in JSON"),
            Shape::Defined(name) => name.clone(),
        }
    }

    /// Returns a struct field with a unique Go name for each of `members`.
    fn struct_fields<'m>(&mut self, members: impl Iterator<Item = &'m Member>) -> Vec<Field> {
        let mut scope = Scope::with_reserved(METHODS);
        let field = |Member { key, shape }: &Member| Field {
            name: scope.claim_identifier(&key.to_upper_camel_case(), "Field"),
            ty: self.type_name(shape),
            key: string_literal(key),
        };
        members.map(field).collect()
    }

    /// Adds the struct `name`, whose field types are prefixed with `pointer`. `to` and `from` are
    /// the bodies of its `MarshalJSON` and `UnmarshalJSON` methods.
    fn add_struct(&mut self, name: &str, fields: &[Field], pointer: &str, to: &str, from: &str) {
        let width = fields.iter().map(|field| field.name.len()).fold(0, usize::max);
        let line = |Field { name, ty, .. }: &Field| format!("\t{name:width$} {pointer}{ty}\n");
        let lines: String = fields.iter().map(line).collect();
        self.parts.extend([
            format!("type {name} struct {{\n{lines}}}"),
            format!("func (v {name}) MarshalJSON() ([]byte, error) {{\n{to}}}"),
            format!("func (v *{name}) UnmarshalJSON(data []byte) error {{\n{from}}}"),
        ]);
    }

    /// Adds the struct for a record, with its JSON methods.
    fn add_record(&mut self, name: &str, members: &[Member]) {
        let fields = self.struct_fields(members.iter());
        let places = fields.iter().map(|Field { name, key, .. }| format!("{key}: &v.{name}"));
        let places = format!("map[string]any{{{}}}", places.collect::<Vec<_>>().join(", "));
        let to = format!("\treturn json.Marshal({places})\n");
        self.add_struct(name, &fields, "", &to, &format!("\treturn readMembers(data, {places})\n"));
    }

    /// Adds the struct for a sum, with one pointer for each variant, and its JSON methods.
    fn add_sum(&mut self, name: &str, variants: &[Variant]) {
        let fields = self.struct_fields(variants.iter().map(|variant| &variant.member));
        let mut set = String::new();
        let mut cases = String::new();
        for Field { name, ty, key } in &fields {
            set += &format!("\tif v.{name} != nil {{\n\t\tset[{key}] = v.{name}\n\t}}\n");
            cases += &format!(
                "\tcase {key}:\n\t\tv.{name} = new({ty})\n\t\treturn json.Unmarshal(value, v.{name})\n"
            );
        }
        let to =
            format!("\tset := map[string]any{{}}\n{set}\treturn writeVariant(\"{name}\", set)\n");
        let from = format!(
            "\t*v = {name}{{}}\n\tswitch key, value := readVariant(data); key {{\n{cases}\t}}\n\
             \treturn fmt.Errorf(\"expected {name}, found %s\", data)\n"
        );
        self.add_struct(name, &fields, "*", &to, &from);
    }

    /// Adds the method `Get` to the option type `name`, whose content has the shape `value`.
    fn add_option_getter(&mut self, name: &str, value: &Shape) {
        let ty = self.type_name(value);
        self.parts.push(format!(
            "// Get returns the value of the option, and whether it has one.\n\
             func (v {name}) Get() (value {ty}, ok bool) {{\n\
             \tif v.Inl == nil {{\n\t\treturn value, false\n\t}}\n\treturn *v.Inl, true\n}}"
        ));
    }

    /// Adds the struct for a message, whose field `Value` holds the body.
    fn add_message_struct(&mut self, Variant { name, member }: &Variant) {
        let ty = self.type_name(&member.shape);
        self.parts.push(format!("type {name} struct{{ Value {ty} }}"));
    }

    /// Adds a struct for each input message, with the method `input` that returns its header and
    /// body.
    fn add_inputs(&mut self, inputs: &[Variant]) {
        for input @ Variant { name, member } in inputs {
            self.add_message_struct(input);
            let key = string_literal(&member.key);
            self.parts
                .push(format!("func (m {name}) input() (string, any) {{ return {key}, m.Value }}"));
        }
    }

    /// Adds a struct for each output message, and the function `readOutput` that decodes them.
    fn add_outputs(&mut self, outputs: &[Variant]) {
        let mut cases = String::new();
        for output @ Variant { name, member } in outputs {
            self.add_message_struct(output);
            self.parts.push(format!("func ({name}) output() {{}}"));
            cases += &format!(
                "\tcase {}:\n\t\tvar m {name}\n\t\terr := json.Unmarshal(value, &m.Value)\n\t\treturn m, err\n",
                string_literal(&member.key)
            );
        }
        self.parts.push(format!(
            "func readOutput(header string, value []byte) (Output, error) {{\n\tswitch header {{\n\
             {cases}\t}}\n\treturn nil, &GatewayError{{Reason: header + \" is no output\"}}\n}}"
        ));
    }
}

/// Generates the generic struct for tuples with `arity` components, such as `Tuple2[T1, T2]`, which
/// is an array in JSON.
fn generate_tuple_type(arity: usize) -> String {
    let each = |part: fn(usize) -> String| (1..=arity).map(part).collect::<Vec<_>>();
    let types = each(|at| format!("T{at}")).join(", ");
    let fields = each(|at| format!("\tV{at} T{at}\n")).concat();
    let places = each(|at| format!("&v.V{at}")).join(", ");
    format!(
        "type Tuple{arity}[{types} any] struct {{\n{fields}}}\n\n\
         func (v Tuple{arity}[{types}]) MarshalJSON() ([]byte, error) {{\n\
         \treturn json.Marshal([]any{{{places}}})\n}}\n\n\
         func (v *Tuple{arity}[{types}]) UnmarshalJSON(data []byte) error {{\n\
         \treturn readComponents(data, {places})\n}}"
    )
}
