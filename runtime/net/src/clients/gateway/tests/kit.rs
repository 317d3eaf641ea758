//! The specification of the tests of gateways.

use std::collections::BTreeMap;

use evc_runtime::{Effects, Fault, Loc, Process, Value};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    Boot,
    Add(i64),
    Sum(i64),
    Burst(i64, i64),
    Part(i64, String),
    Tick,
    Units(Vec<()>),
    Atoms(Value),
    Nest(Value),
    Tree(Value),
    Vouch(Value),
    Open(Value),
    Hidden(Value),
}

evc_runtime::schema! {
    /// The messages. Those that contain a `Value` accept any, so only the gateway checks types.
    pub struct Messages of Msg actions(Tick);
    0 add ["add"] "Int" => Add(n),
    1 sum ["sum"] "Int" => Sum(n),
    2 burst ["burst"] "Int * Int" => Burst(count, length),
    3 part ["part"] "Int * String" => Part(number, text),
    4 tick ["tick"] "Unit" => Tick,
    5 units ["units"] "Unit List" => Units(units),
    6 atoms ["all", "atoms"] "Unit * Bool * Real * String * Tok * Loc" => Atoms(value),
    7 nest ["nest"] "(Tok, Int List * Loc Bag) Map + Unit" => Nest(value),
    8 tree ["tree"] "tree; tree = Leaf of Unit Node of tree * Int * tree" => Tree(value),
    9 vouch ["vouch"] "Digest Signed" => Vouch(value),
    10 open ["open"] "Int * Cmd" => Open(value),
    11 hidden ["hidden"] "secret List" => Hidden(value),
}

/// The types of the type parameters.
pub fn type_parameters() -> BTreeMap<String, String> {
    BTreeMap::from([("Cmd".to_owned(), "Tok*(Int * tree)".to_owned())])
}

/// A process that adds numbers, and sends bursts of long messages.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Adder(i64);

impl Process for Adder {
    type Msg = Msg;

    fn step(&mut self, msg: Msg, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        let client = Loc::new("client");
        match msg {
            Msg::Add(n) => {
                self.0 += n;
                fx.send(client, Msg::Sum(self.0));
            }
            Msg::Burst(count, length) => {
                let text = "x".repeat(length as usize);
                for number in 1..=count {
                    fx.send(client, Msg::Part(number, text.clone()));
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        vec![("sum".to_owned(), Value::Int(self.0))]
    }
}
