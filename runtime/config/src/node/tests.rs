//! Valid and invalid configurations.

use std::path::Path;

use evc_runtime::{Header, Loc, Value};

use super::{Config, ConfigError, Initial, Parameter, Place, PublicKey};

const WHOLE: &str = r#"boot = false
# Whatever their order, locations come first.
[[messages]]
to = "p"
header = "start now"
value = "client"

[parameters]
first = "p"
size = "3"
pair = """
  (first,
   size)"""
Cmd = "Int * Tok"

[groups]
external = ["client"]

[locations]
p = "127.0.0.1:7001"
a = "localhost:7002"
client = "[::1]:7100"
"#;

fn place(name: &str, address: &str, external: bool) -> Place {
    Place { loc: Loc::new(name), address: address.into(), external }
}

fn parameter(name: &str, text: &str, line: usize) -> Parameter {
    Parameter { name: name.into(), text: text.into(), line }
}

fn error(text: &str) -> String {
    Config::parse("c.toml", text).unwrap_err().to_string()
}

#[test]
fn a_whole_configuration() {
    let config = Config::parse("c.toml", WHOLE).unwrap();
    assert!(!config.boot);
    let places = [
        place("p", "127.0.0.1:7001", false),
        place("a", "localhost:7002", false),
        place("client", "[::1]:7100", true),
    ];
    assert_eq!(config.places, places);
    assert_eq!(config.internal().collect::<Vec<_>>(), [Loc::new("p"), Loc::new("a")]);
    assert_eq!(config.external().collect::<Vec<_>>(), [Loc::new("client")]);
    let parameters = [
        parameter("first", "p", 9),
        parameter("size", "3", 10),
        parameter("pair", "  (first,\n   size)", 12),
        parameter("Cmd", "Int * Tok", 14),
    ];
    assert_eq!(config.parameters, parameters);
    let header = Header::new(["start", "now"]);
    let message =
        Initial { to: Loc::new("p"), header, text: "client".into(), signed: false, line: 6 };
    assert_eq!(config.messages, [message]);
}

#[test]
fn an_empty_configuration() {
    let config = Config::parse("c.toml", "").unwrap();
    assert!(config.boot);
    assert!(config.places.is_empty());
}

#[test]
fn values_may_refer_to_locations_and_earlier_parameters() {
    let config = Config::parse("c.toml", WHOLE).unwrap();
    let first = Value::Loc(Loc::new("p"));
    let pair = Value::tuple([first.clone(), Value::Int(3)]);
    // The values have the order of the names. The type of a type parameter is ignored.
    let values = config.values(&["pair", "first", "size"]).unwrap();
    assert_eq!(values, [pair, first, Value::Int(3)]);
}

#[test]
fn missing_and_wrong_values_are_named() {
    let config = Config::parse("c.toml", "[parameters]\nx = '1 +'\n\ny = 'z'\nz = '1'").unwrap();
    let text = |names: &[&str]| config.values(names).unwrap_err().to_string();
    let missing = "c.toml: no value for the parameter `w`; add `w = \"…\"` to [parameters]";
    assert_eq!(text(&["w"]), missing);
    let wrong = text(&["x"]);
    assert!(wrong.starts_with("c.toml:2: in the value of the parameter `x`: "), "{wrong}");
    assert_eq!(text(&["w", "x"]), format!("{wrong}\n{missing}"));
    let late = text(&["y", "z"]);
    assert!(late.starts_with("c.toml:4: in the value of the parameter `y`: "), "{late}");
    assert!(late.ends_with(" (column 1 of the value)"), "{late}");
}

#[test]
fn what_only_depends_on_a_wrong_value_is_not_reported() {
    let text = "[parameters]\na = '1 +'\nb = '(a, 2)'\nc = 'b'\nd = 'nobody'";
    let config = Config::parse("c.toml", text).unwrap();
    let ConfigError::Several(wrong) = config.values(&["a", "b", "c", "d"]).unwrap_err() else {
        panic!("two values are wrong")
    };
    let lines = wrong.iter().map(|error| match error {
        ConfigError::At { line, .. } => *line,
        error => panic!("{error}"),
    });
    assert_eq!(lines.collect::<Vec<_>>(), [2, 5]);
}

/// The rules of the format are tested with the compiler, which has the same reader.
#[test]
fn everything_that_is_wrong_is_reported_with_its_line() {
    let text = "booot = true
restart = 'yes'
[locations]
p = 'h:1'
q = 'h:1'
r = 3
[groups]
internal = []
external = ['pp', 'nobody']
[[messages]]
to = 'p'
header = 'x'
[tls]
folder = 'certs'
";
    let expected = [
        "1: unknown key `booot` in a configuration; did you mean `boot`?",
        "2: `restart` has the wrong form: expected `true` or `false`, found a string; write \
         `restart = true` or `restart = false`",
        "5: two locations have the address `h:1`; give one of the two another port",
        "6: the address of `r` cannot be read; an address is a host and a port, as in \
         \"127.0.0.1:7001\"",
        "8: there is no group `internal`; the groups are `external` and `guests`",
        "9: unknown location `pp`; did you mean `p`?",
        "9: unknown location `nobody`; add it under `[locations]`, as in `nobody = \
         \"127.0.0.1:7000\"`",
        "10: a message needs `value`; add `value = \"…\"`",
        "14: unknown key `folder` in `[tls]`; the keys are `authority`, `certificate`, `key`",
    ];
    assert_eq!(error(text), expected.map(|line| format!("c.toml:{line}")).join("\n"));
    let text = error("[locations]\np = 'h:1'\np = 'h:2'");
    assert!(text.starts_with("c.toml:3: this is not TOML: duplicate key"), "{text}");
}

/// A program need not be built again for new options of `evc verify`.
#[test]
fn options_of_the_checker_are_ignored() {
    let text = "[verify]\nnew-in-a-later-version = [1]\n[verify.only]\nx = 3";
    assert!(Config::parse("c.toml", text).is_ok());
    let wrong = error("verify = 3");
    assert!(
        wrong.starts_with("c.toml:1: `verify` has the wrong form: expected a table"),
        "{wrong}"
    );
}

/// A syntactically valid public key.
const KEY: &str = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";

#[test]
fn signers_have_keys() {
    let places = "[locations]\np = 'h:1'\nq = 'h:2'\n[groups]\nexternal = ['q']\n";
    let message = "[[messages]]\nto = 'p'\nheader = 'x'\nvalue = '1'\nsigned = true\n";
    let text = format!("keys = 'k/{{name}}'\n{places}{message}[signers]\nq = '{KEY}'");
    let config = Config::parse("some/c.toml", &text).unwrap();
    assert_eq!(config.keys, Path::new("some/k/{name}"));
    let signer = config.signers.first().unwrap();
    assert_eq!((signer.loc, PublicKey::write(&signer.bytes)), (Loc::new("q"), KEY.to_owned()));
    assert!(config.messages.first().unwrap().signed);

    let bad =
        "c.toml:7: the key of `p` cannot be read; `evc keys` makes keys and prints this table";
    let [long, foreign] = [format!("{KEY}0"), KEY.replace('d', "\u{e9}")];
    for key in ["", "12", &long, &foreign] {
        assert_eq!(error(&format!("{places}[signers]\np = '{key}'")), bad);
    }
    let nobody = error(&format!("{places}{message}[signers]\np = '{KEY}'"));
    let expected = "c.toml:10: no location could have signed this message; make a key for ";
    assert!(nobody.starts_with(expected), "{nobody}");
    let unknown = error(&format!("{places}[signers]\nr = '{KEY}'"));
    assert!(unknown.starts_with("c.toml:7: unknown location `r`; "), "{unknown}");
    // A simulation needs no keys.
    assert!(Config::parse("c.toml", &format!("{places}{message}")).is_ok());
}

#[test]
fn files_are_read() {
    let error = Config::read(Path::new("/no/such/file.toml")).unwrap_err();
    assert!(matches!(error, ConfigError::Read { .. }));
    let text = error.to_string();
    assert!(text.starts_with("cannot read the configuration `/no/such/file.toml`: "), "{text}");
}

#[test]
fn a_location_is_meant_where_a_parameter_has_its_name() {
    let text = "[locations]\np = 'a:1'\nq = 'a:2'\n[parameters]\np = 'q'\nboth = '(p, LOC(p))'";
    let values = Config::parse("c.toml", text).unwrap().values(&["p", "both"]).unwrap();
    let both = Value::tuple([Value::Loc(Loc::new("q")), Value::Loc(Loc::new("p"))]);
    assert_eq!(values, [Value::Loc(Loc::new("q")), both]);
}

#[test]
fn a_configuration_for_the_compiler_is_refused() {
    let error = Config::read(Path::new("somewhere/world.emlc")).unwrap_err();
    assert_eq!(
        error.to_string(),
        "`somewhere/world.emlc` is a configuration of EventML, which a node cannot read; run the \
         node with `evc run`, or write the configuration in TOML"
    );
}

#[test]
fn a_file_is_read_however_it_was_saved() {
    let path = std::env::temp_dir().join(format!("evc-config-{}.Toml", std::process::id()));
    let file = path.display().to_string();
    let wanted = Config::parse(&file, WHOLE).unwrap();
    assert_eq!(Config::parse(&file, &format!("\u{feff}{WHOLE}")).unwrap(), wanted, "included");
    let marked = format!("\u{feff}{WHOLE}");
    let utf16 = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [marked.into_bytes(), utf16] {
        std::fs::write(&path, bytes).unwrap();
        assert_eq!(Config::read(&path).unwrap(), wanted);
    }
    std::fs::write(&path, b"boot = true\n# gr\xf6\xdfer").unwrap();
    let refused = Config::read(&path).unwrap_err().to_string();
    std::fs::remove_file(&path).unwrap();
    let why = "line 2, column 5 is not UTF-8; save the file as UTF-8";
    assert_eq!(refused, format!("cannot read the configuration `{file}`: {why}"));
    assert!(matches!(Config::read(Path::new("a.EMLC")), Err(ConfigError::Format { .. })));
}
