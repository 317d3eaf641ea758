//! A program with actions in the place of the primary of `examples/counter`.

use std::collections::BTreeMap;

use evc_runtime::rng::Probability;
use evc_runtime::trace::Recovery;
use evc_runtime::{Header, Loc, Schema, Value};
use serde_json::{Value as Json, json};

use super::compile;
use crate::drive::{Coverage, Driver, Environment, Outcome};
use crate::{Model, Setting};

/// The ways in which the program may behave.
#[derive(Clone, Copy, PartialEq)]
enum Behaviour {
    /// It names its action.
    Explicit,
    /// It only sends, and repeats all its open requests at once.
    Implicit,
    /// It repeats requests that are confirmed.
    RepeatsConfirmed,
    /// It does not send a new request.
    OmitsSend,
    /// It keeps its state when it should have lost it.
    Persistent,
}

#[derive(Default)]
struct Primary {
    last: i64,
    open: BTreeMap<i64, i64>,
}

impl Primary {
    fn answer(&mut self, question: &Json, behaviour: Behaviour) -> Json {
        let request =
            |(position, amount): (&i64, &i64)| json!({"position": position, "amount": amount});
        let copy = |value| json!({"to": "b", "header": "copy", "value": value});
        if question["start"].is_string()
            || question["restarts"] == "fresh" && behaviour != Behaviour::Persistent
        {
            *self = Self::default();
        }
        match (question["receives"].as_str(), question["value"].as_i64()) {
            (Some("add"), Some(amount)) => {
                self.last += 1;
                self.open.insert(self.last, amount);
                let sent = (behaviour != Behaviour::OmitsSend)
                    .then(|| copy(request((&self.last, &amount))));
                return json!({"sends": Vec::from_iter(sent)});
            }
            (Some("copied"), Some(upto)) if behaviour != Behaviour::RepeatsConfirmed => {
                self.open.retain(|at, _| *at > upto)
            }
            _ => {}
        }
        let mut open = self.open.iter().map(request).filter(|_| question["time"].is_number());
        match behaviour {
            Behaviour::Explicit if let Some(first) = open.next() => {
                json!({"does": "repeat", "value": first, "sends": [copy(first.clone())]})
            }
            _ => json!({"sends": open.map(copy).collect::<Vec<_>>()}),
        }
    }
}

/// The questions of the shrunk run in which the program differs, if there is one.
fn difference(behaviour: Behaviour) -> Option<Vec<String>> {
    let [p, b, ann] = ["p", "b", "ann"].map(Loc::new);
    let text = include_str!("../../../../../examples/counter/counter.evml");
    let (system, probes, program) = compile(text, |_| [p, b, ann].map(Value::Loc).into());
    let program = program.expect("the parameters are locations");
    let add =
        program.schema().message(&Header::new(["add"]), &Value::Int(5)).expect("it is declared");
    let nodes = [p, b].map(|node| (node, program.at(node).expect("nothing faults"))).into();
    let setting = Setting { nodes, external: vec![ann], boot: true, ..Setting::default() };
    let model = Model::new(&system, probes, program.schema(), setting);
    let rate = Probability::new(0.2).expect("it is one");
    let environment = Environment {
        loss: rate,
        duplication: rate,
        is_ordered: false,
        restarts: 1,
        restarting: vec![(p, Recovery::Fresh), (b, Recovery::Kept)],
        clients: vec![(3, vec![(p, add)])],
    };
    let mut primary = Primary::default();
    let ask = &mut |question: &str| {
        Ok(primary
            .answer(&serde_json::from_str(question).expect("it is JSON"), behaviour)
            .to_string())
    };
    let coverage = Coverage::default();
    let mut driver = Driver { model: &model, node: p, parameters: &[], tick_ms: 50, ask, coverage };
    (0..20).find_map(|seed| match driver.run(&environment, seed, 40).expect("it answers") {
        Outcome::Followed { .. } => None,
        Outcome::Differed(difference) => {
            let difference = driver.shrink(difference).expect("it answers");
            difference.refusal.explanation().trace(&model, None, crate::Places::Needed);
            Some(
                difference
                    .transcript
                    .into_iter()
                    .skip(1)
                    .map(|exchange| exchange.question)
                    .collect(),
            )
        }
    })
}

const ADD: &str = r#"{"receives":"add","value":5}"#;
const TIME: &str = r#"{"time":50}"#;

#[test]
fn a_program_chooses_its_actions() {
    assert_eq!(difference(Behaviour::Explicit), None);
    assert_eq!(difference(Behaviour::Implicit), None);
}

#[test]
fn an_action_that_is_not_offered_is_found() {
    let confirmation = r#"{"receives":"copied","value":1,"from":"b"}"#;
    assert_eq!(difference(Behaviour::RepeatsConfirmed).unwrap(), [ADD, confirmation, TIME]);
}

#[test]
fn a_missing_send_is_found() {
    assert_eq!(difference(Behaviour::OmitsSend).unwrap(), [ADD]);
}

#[test]
fn a_state_that_survives_a_restart_is_found() {
    assert_eq!(difference(Behaviour::Persistent).unwrap()[..2], [ADD, r#"{"restarts":"fresh"}"#]);
}
