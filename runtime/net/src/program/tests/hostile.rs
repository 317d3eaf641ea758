//! The exported macros of the runtime, in a module where no name of the prelude has its usual
//! meaning.

use evc_runtime::wire::Reader;
use evc_runtime::{
    Datum, Effects, Fault, Fixed, Header, Loc, Parameter, Process, Schema, Tok, Value, shown, value,
};

use crate::Program;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Vote<T> {
    term: i64,
    cmd: T,
}

pub struct Rules {
    limit: i64,
}

pub struct Ring {
    epoch: i64,
    is_leader: bool,
}

pub struct Params {
    header: Vec<Tok>,
}

impl Params {
    const CONSTRUCTORS: &[&str] = &["Nop"];
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    Boot,
    Ping(i64),
}

#[derive(Clone, Debug, PartialEq)]
pub enum OpenMsg<T> {
    Boot,
    Foreign(Box<value::Msg>),
    Signed(Box<OpenMsg<T>>),
    Tick,
    Put(i64, T),
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Node;

impl Process for Node {
    type Msg = Msg;

    fn step(&mut self, _: Msg, _: &mut Effects<Msg>) -> Result<(), Fault> {
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

/// The items that `program!` needs of a generated module.
mod spec {
    pub use super::macros::Messages;
    use super::{Fault, Fixed, Loc};
    pub use super::{Node, Params};

    pub trait ForTypeParameters {
        type Params;
        type Messages;
        type Node;
    }

    impl<T> ForTypeParameters for (T,) {
        type Params = Params;
        type Messages = Messages;
        type Node = Node;
    }

    pub fn at(_: &Fixed<Params>, _: Loc) -> Result<Option<Node>, Fault> {
        Ok(Some(Node))
    }
}

#[no_implicit_prelude]
#[allow(dead_code, unused_macros, reason = "these items only hide others")]
#[allow(non_camel_case_types, reason = "they have the names of primitive types")]
mod macros {
    use super::{Msg, OpenMsg, Params, Ring, Rules, Vote, spec};

    macro_rules! hide {
        ($($Type:ident)*) => { $(struct $Type;)* };
    }

    hide! {
        Box Clone Debug Default Err Iterator None Ok Option Result Some String Vec
        bool str u8 u32 u128 usize core std evc_net evc_runtime
    }

    macro_rules! matches {
        (never) => {};
    }

    macro_rules! stringify {
        (never) => {};
    }

    macro_rules! vec {
        (never) => {};
    }

    ::evc_runtime::record!(Vote<T> { term, cmd as "the-cmd" });
    ::evc_runtime::record!(parameter Rules { limit });
    ::evc_runtime::tuple!(Ring { epoch, is_leader });
    ::evc_runtime::params! { Params; header: "Tok List", }

    ::evc_runtime::schema! {
        pub struct Messages of Msg with params: Params;
        0 ping { ::core::clone::Clone::clone(&params.header) } "Int" => Ping(a),
    }

    ::evc_runtime::schema! {
        pub struct OpenMessages<T> of OpenMsg foreign Foreign signed Signed actions(Tick)
            ranges(Tick) deadlines(Tick) inputs(put) naturals(put "Nat * T") types(T "T");
        0 tick ["tick"] "Unit" => Tick,
        1 put ["put"] "Int * T" => Put(a, b),
    }

    crate::program!(Private, "private", spec);
    crate::program!(pub Plain, "plain", spec);
    crate::program!(pub(crate) Typed, "typed", spec<i64>);
}

#[test]
fn records_and_tuples_are_converted() {
    let vote = Vote { term: 2, cmd: true };
    assert_eq!(vote.to_value().to_string(), "{term := 2; the-cmd := true}");
    assert_eq!(<Vote<bool> as Datum>::from_value(&vote.to_value()), Some(vote));
    let rules = Rules::from_value(&Rules { limit: 3 }.into_value());
    assert_eq!(rules.map(|rules| rules.limit), Some(3));
    let [(_, ring)] = &shown::state([("ring", &Ring { epoch: 1, is_leader: false })])[..] else {
        panic!("the state has one part")
    };
    assert_eq!(ring.to_string(), "(1, false)");
}

#[test]
fn messages_are_encoded() {
    let schema = macros::OpenMessages::<bool>::new();
    let mut bytes = Vec::new();
    schema.encode(&schema.mark(OpenMsg::Put(1, true), true), &mut bytes);
    assert_eq!(schema.decode(&mut Reader::new(&bytes)), Ok(OpenMsg::Put(1, true)));
    let foreign = value::Msg { header: Header::new(["x"]), body: Value::Int(1), authentic: false };
    assert_eq!(schema.body(&OpenMsg::Foreign(foreign.into())), Value::Int(1));
}

#[test]
fn programs_are_visible_outside_their_module() {
    let program = macros::Plain::new(vec![Value::list([Value::Tok(Tok::new("ping"))])]);
    let schema = program.expect("the header is a list of tokens").schema();
    assert_eq!(schema.header(&Msg::Ping(1)), &Header::new(["ping"]));
    let refused = macros::Typed::new(Vec::new()).err();
    assert_eq!(refused.as_deref(), Some("`header` must be of type `Tok List`"));
    assert_eq!(macros::Plain::CONSTRUCTORS, ["Nop"]);
}
