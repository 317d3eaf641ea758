//! Single definitions, and classes watched event by event.

use evc_hir::DefId;
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Header, Loc, Value};

use super::kit::{analyse, int, loc};
use crate::watch::Values;
use crate::{Reference, Seen, StateValues, Watch};

const TEXT: &str = r"
    parameter c : Loc
    input a : Int
    input b : Int
    let half n = 12 / n ;;
    let quarter = half 2 / 2 ;;
    class Sum = State (\l. 0, \l. \n. \sum. sum + half n, a'base) ;;
    class Before = Memory (\l. 1, \l. \n. \last. n, b'base) ;;
    class Both = (\l. \s. \m. {(s, m)}) o (Sum, Before) ;;
    class Child n = State (\l. n, \l. \more. \all. all + more, b'base) ;;
    class Children = a'base >>= Child ;;
    class Some = Both until b'base ;;";

/// The definitions of the text, whose parameter has no value, and the one of that name.
fn definition(name: &str) -> (Reference, DefId) {
    let (sources, hir) = analyse(TEXT).unwrap_or_else(|found| panic!("{found:#?}"));
    let at = hir.defs.iter().rposition(|def| def.name == name).expect("it is defined");
    let reference = Reference::definitions(&hir, &sources, &[None]).expect("nothing is ill typed");
    (reference, DefId(at as u32))
}

fn watch(name: &str) -> (Watch, Vec<StateValues>) {
    let (reference, id) = definition(name);
    reference.watch(id, Loc::new("n"), false).expect("no fault").expect("it is a class")
}

fn receive(watch: &mut Watch, header: &str, body: i64) -> Result<Seen, Fault> {
    watch.receive(Msg { header: Header::new([header]), body: int(body), authentic: false })
}

fn texts(values: &Values) -> String {
    let texts = values.iter().map(|value| value.as_ref().map_or("-".into(), Value::to_string));
    texts.collect::<Vec<_>>().join(" ")
}

fn shown(states: &[StateValues]) -> Vec<String> {
    let name = |state: &StateValues| state.name.clone().unwrap_or_default();
    states.iter().map(|state| format!("{} = {}", name(state), texts(&state.values))).collect()
}

#[test]
fn definitions_have_values_and_classes_have_none() {
    let value = |name| {
        let (reference, id) = definition(name);
        reference.value(id)
    };
    assert_eq!(value("quarter"), Ok(Some(int(3))));
    assert_eq!(value("Sum"), Ok(None));
    assert!(matches!(value("half"), Ok(Some(Value::Function(_)))));
}

#[test]
fn a_class_shows_its_bag_and_the_states_it_is_made_of() {
    let (mut watch, states) = watch("Both");
    assert_eq!(shown(&states), ["Sum = 0", "Before = 1"]);
    let seen = receive(&mut watch, "a", 4).expect("no fault");
    assert_eq!(
        (&*texts(&seen.bag), shown(&seen.states)),
        ("(3, 1)", vec!["Sum = 3".into(), "Before = 1".into()])
    );
    let seen = receive(&mut watch, "b", 7).expect("no fault");
    assert_eq!(
        (&*texts(&seen.bag), shown(&seen.states)),
        ("(3, 1)", vec!["Sum = 3".into(), "Before = 7".into()])
    );
}

#[test]
fn an_event_that_faults_has_no_effect() {
    let (mut watch, _) = watch("Sum");
    receive(&mut watch, "a", 4).expect("no fault");
    let fault = receive(&mut watch, "a", 0).expect_err("zero divides nothing");
    assert_eq!(fault.to_string(), "test.evml:5:18: division by zero");
    let seen = receive(&mut watch, "b", 0).expect("no fault");
    assert_eq!((&*texts(&seen.bag), shown(&seen.states)), ("3", vec!["Sum = 3".into()]));
}

#[test]
fn classes_that_were_started_show_their_states_and_halted_ones_do_not() {
    let (mut watch, states) = watch("Children");
    assert_eq!(states, []);
    receive(&mut watch, "a", 1).expect("no fault");
    receive(&mut watch, "a", 5).expect("no fault");
    let seen = receive(&mut watch, "b", 10).expect("no fault");
    assert_eq!(shown(&seen.states), ["Child = 11", "Child = 15"]);
    let (mut watch, _) = self::watch("Some");
    let seen = receive(&mut watch, "b", 1).expect("no fault");
    assert_eq!(shown(&seen.states), ["Sum = 0", "Before = 1"]);
    let seen = receive(&mut watch, "a", 1).expect("no fault");
    assert_eq!((&*texts(&seen.bag), shown(&seen.states)), ("", vec![]));
}

#[test]
fn a_value_of_the_wrong_type_is_refused() {
    let (sources, hir) = analyse(TEXT).unwrap_or_else(|found| panic!("{found:#?}"));
    assert!(Reference::definitions(&hir, &sources, &[Some(int(1))]).is_err());
    assert!(Reference::definitions(&hir, &sources, &[Some(loc("c"))]).is_ok());
    assert!(Reference::definitions(&hir, &sources, &[]).is_err());
}
