use std::sync::Arc;

use evc_runtime::value::Msg as Carried;
use evc_runtime::{Header, Loc, Schema, Signed, Tok, Value};

use super::{InputError, InputRule};
use crate::Config;

#[derive(Clone, Debug)]
enum Msg {
    Boot,
    Count(Value),
    Pair(Value),
    Entry(Value),
    Nest(Value),
    Tree(Value),
    Vouch(Value),
    Open(Value),
    Wrap(Value),
    Plain(Value),
    Reset(Value),
}

evc_runtime::schema! {
    /// The messages. Each accepts any value as its body.
    struct Messages of Msg inputs(count, pair, entry, nest, tree, vouch, open, wrap, plain)
        naturals(
            count "Nat",
            pair "(Nat * Int) * Int * (Int * Nat)",
            entry "{size : Nat; change : Int}",
            nest "(Nat, Int List * Nat Bag) Map + Nat List",
            tree "tree; tree = Leaf of Nat Node of tree * Int * tree",
            vouch "Nat Signed",
            reset "Nat"
        );
    0 count ["count"] "Int" => Count(value),
    1 pair ["pair"] "(Int * Int) * Int * (Int * Int)" => Pair(value),
    2 entry ["entry"] "{size : Int; change : Int}" => Entry(value),
    3 nest ["nest"] "(Int, Int List * Int Bag) Map + Int List" => Nest(value),
    4 tree ["tree"] "tree; tree = Leaf of Int Node of tree * Int * tree" => Tree(value),
    5 vouch ["vouch"] "Int Signed" => Vouch(value),
    6 open ["open"] "Int * Job" => Open(value),
    7 wrap ["wrap"] "Msg List" => Wrap(value),
    8 plain ["plain"] "Int" => Plain(value),
    9 reset ["reset"] "Int" => Reset(value),
}

/// A configuration with a key at its top. `tree` is a value parameter and a data type.
fn config(key: &str) -> Config {
    let parameters = "[parameters]\nSize = 'Nat'\nJob = 'Size*tree'\ntree = 'Int'\na = 'a'";
    let text = format!("{key}\n[locations]\na = '127.0.0.1:1'\n{parameters}");
    let config = Config::parse("test.toml", &text).unwrap();
    Config { constructors: vec!["Leaf".into(), "Node".into()], ..config }
}

fn message(header: &str, body: &Value) -> Msg {
    Messages::new().message(&Header::new([header]), body).unwrap()
}

/// The negative number that the rule finds in an input.
fn negative(header: &str, body: &Value) -> Option<i64> {
    let rule = InputRule::from_config(&config("only-inputs = true"), &Messages::new()).unwrap();
    match rule.enforce(&Messages::new(), &message(header, body)) {
        Ok(()) => None,
        Err(InputError::Negative { number, .. }) => Some(number),
        Err(other) => panic!("{other}"),
    }
}

/// In each body, `#` stands for a `Nat`. The other negative numbers are integers.
#[test]
fn a_negative_number_is_refused_exactly_where_the_type_has_a_nat() {
    let config = config("");
    for (header, text) in [
        ("count", "#"),
        ("pair", "((#, ~1), ~1, ~1, #)"),
        ("entry", "{size := #; change := ~1}"),
        ("entry", "{change := ~1; size := #}"),
        ("nest", "inl {# -> ([~1], {1; #})}"),
        ("nest", "inr [#; 1; #]"),
        ("tree", "Node (Leaf #, ~1, Node (Leaf #, ~1, Leaf #))"),
        ("open", "(~1, #, Leaf #)"),
    ] {
        let found = |text: &str| {
            let body = evc_runtime::text::eval(text, &|name: &str| config.meaning(name));
            negative(header, &body.unwrap())
        };
        assert_eq!(found(&text.replace('#', "0")), None, "{text}");
        for (at, _) in text.match_indices('#') {
            let text = format!("{}(~7){}", &text[..at], &text[at + 1..]).replace('#', "0");
            assert_eq!(found(&text), Some(-7), "{text}");
        }
    }
    assert_eq!(negative("plain", &Value::Int(-7)), None);
}

#[test]
fn signed_values_carried_messages_and_nested_tuples_are_searched() {
    let signed = |number| Value::Signed(Signed::new(Loc::new("client"), Value::Int(number)));
    assert_eq!(negative("vouch", &signed(0)), None);
    assert_eq!(negative("vouch", &signed(i64::MIN)), Some(i64::MIN));
    let carried = |header: &str| {
        let header = Header::new([header]);
        let carried = Carried { header, body: Value::Int(-2), authentic: false };
        Value::list([Value::Msg(Arc::new(carried))])
    };
    assert_eq!(negative("wrap", &carried("reset")), Some(-2));
    assert_eq!(negative("wrap", &carried("plain")), None);
    assert_eq!(negative("wrap", &carried("unknown")), None);
    let job = Value::tuple([Value::Int(-3), leaf(0)]);
    assert_eq!(negative("open", &Value::tuple([Value::Int(-1), job])), Some(-3));
}

fn leaf(number: i64) -> Value {
    Value::Data(Tok::new("Leaf"), Arc::new(Value::Int(number)))
}

#[test]
fn the_depth_of_a_value_needs_no_stack() {
    let node =
        |left| Value::Data(Tok::new("Node"), Value::tuple([left, Value::Int(-1), leaf(0)]).into());
    let deep = (0..50_000).fold(leaf(-4), |left, _| node(left));
    assert_eq!(negative("tree", &deep), Some(-4));
    // Dropping it would need the stack.
    std::mem::forget(deep);
}

#[test]
fn other_messages_are_refused_unless_the_key_allows_them() {
    let schema = Messages::new();
    for key in ["", "only-inputs = false", "only-inputs = true"] {
        let rule = InputRule::from_config(&config(key), &schema).unwrap();
        for msg in [message("reset", &Value::Int(1)), message("count", &Value::Int(-1))] {
            assert_eq!(rule.enforce(&schema, &msg).is_err(), !key.ends_with("false"));
        }
        assert_eq!(rule.enforce(&schema, &message("count", &Value::Int(0))), Ok(()));
    }
}

#[test]
fn a_schema_without_inputs_cannot_keep_the_promise_of_the_key() {
    #[derive(Clone, Debug)]
    enum Old {
        Boot,
        Add(i64),
    }
    evc_runtime::schema! {
        /// The messages.
        struct OldMessages of Old;
        0 add ["add"] "Int" => Add(n),
    }
    let schema = OldMessages::new();
    let error = InputRule::from_config(&config(""), &schema).err().unwrap().to_string();
    assert!(error.contains("with `only-inputs = false`"), "{error}");
    let rule = InputRule::from_config(&config("only-inputs = false"), &schema).unwrap();
    assert_eq!(rule.enforce(&schema, &Old::Add(-1)), Ok(()));
}
