//! A probe finds an action just if the list of all offers has it, and faults just if that does.

use evc_interp::{Machine, Message};
use evc_ir::{MessageId, Ty};
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Loc, Process, Value};

use super::compile;
use crate::Probes;
use crate::pattern::Pattern;
use crate::summary::Summary;

/// Compares the probes of a process with its offers, which it returns, and with further actions.
fn compare(probes: &Probes, machine: &Machine, others: &[Message], text: &str) -> Vec<Message> {
    let mut fx = Effects::new();
    let fault = machine.offer(&mut fx).is_err();
    let offers: Vec<Message> =
        if fault { Vec::new() } else { fx.drain().map(|send| send.msg).collect() };
    assert_eq!(probes.probe_offers(machine, None, &mut Effects::new()).is_err(), fault, "{text}");
    for action in offers.iter().chain(others) {
        let mut fx = Effects::new();
        assert_eq!(probes.probe_offers(machine, Some(action), &mut fx).is_err(), fault, "{text}");
        let is_found = !fault && fx.drain().any(|send| send.msg == *action);
        assert_eq!(is_found, offers.contains(action), "{action:?}\n{text}");
    }
    offers
}

#[test]
fn on_random_specifications() {
    let mut count = 0;
    for seed in 0..150 {
        let rng = &mut Rng::new(seed);
        let text = evc_random::specification(rng);
        if !text.contains("\nenable ") {
            continue;
        }
        let (system, probes, program) = compile(&text, |it| evc_random::parameters(it, rng));
        let Some(Ok(Some(mut machine))) = program.map(|it| it.at(Loc::new("n"))) else { continue };
        let mut seen = Vec::new();
        for _ in 0..10 {
            seen.extend(compare(&probes, &machine, &seen, &text));
            seen.truncate(20);
            // A step that faults leaves the state.
            let _ = machine.step(evc_random::message(&system, rng), &mut Effects::new());
        }
        count += seen.len();
    }
    assert!(count > 100, "{count}");
}

#[test]
fn on_ranges() {
    let offers = [
        "(m, i) | m in [0; 2], i in from-upto m 4",
        "(i, j) | i in from-upto 0 3, j in from-upto i 4, i <> 1",
        "(i, i) | i in from-upto 1 3",
        "(i + 1, 2) | i in from-upto 1 3",
        "(i, 6 / (i - 3)) | i in from-upto 0 5",
        "(1, 1) | i in from-upto 0 (9 / s)",
        "(i, 1) | i in from-upto (20000000 * (s - 1)) 3",
    ];
    let action = |n: i64| {
        let body = Value::tuple([n / 7 - 1, n % 7 - 1].map(Value::Int));
        Message { index: Some(0), body, authentic: false }
    };
    let actions: Vec<Message> = (0..49).map(action).collect();
    for offers in offers {
        let text = format!(
            "specification s\nimport from-upto\naction act : Int * Int\n\
             process P = \\slf. 1 on act slf _ s = 0 ;;\n\
             enable act from (\\slf. \\s. {{{offers}}}) o P'memory ;;\nmain P\n"
        );
        let (_, probes, program) = compile(&text, |_| Vec::new());
        let Ok(Some(mut machine)) = program.unwrap().at(Loc::new("n")) else {
            assert!(offers.contains("6 /"), "{offers}");
            continue;
        };
        assert!(!compare(&probes, &machine, &actions, &text).is_empty());
        machine.step(action(0), &mut Effects::new()).unwrap();
        compare(&probes, &machine, &actions, &text);
    }
}

/// A send with a determined action needs one probe, and no list of the offers.
#[test]
fn an_action_without_a_value_is_determined_whatever_it_sends() {
    let text = r"specification s
import cons-bag
parameter all : Loc Bag
internal ask : Int
action begin : Unit
process P = \slf. 0 on begin slf () s = cons-bag (ask'send slf s) {ask'send m s | m in all} ;;
enable begin from (\slf. \s. {()}) o P'memory ;;
main P
";
    let (system, ..) = compile(text, |_| Vec::new());
    let summary = Summary::from_handler(system[system.root].action_for_message(MessageId(1)));
    assert!(summary.may_send_kind(7), "the handler is opaque");
    assert_eq!(summary.infer_action_body(&Ty::Unit, 0, None, &Pattern::Any), Some(Value::Unit));
}
