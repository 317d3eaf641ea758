//! A verification confirms the programs that it has searched.
//!
//! Each text has a hole. The search compiles the text with `1` there, and the definition gets it
//! with `2`, which has the effect of a miscompilation.

use evc_driver::Memory;
use evc_search::Strategy;
use evc_verify::{Conclusion, Confirmed, Findings, Shortcut, Status};
use expect_test::{Expect, expect};

use super::search::find;
use super::settings::{Engine, Settings};
use crate::host::{Host, Plain};
use crate::specification::Specification;

const CONFIGURATION: &str = r#"boot = false
[locations]
n = "127.0.0.1:7001"
c = "127.0.0.1:7002"
[groups]
external = ["c"]
[parameters]
node = "n"
client = "c"
[[clients]]
to = "n"
header = "go"
values = ["1"]
"#;

const HEAD: &str = "specification f
parameter node : Loc
parameter client : Loc
input go : Int
output told : Int
";

/// A specification that is refined.
const REFINED: &str = r"specification g
action pick : Int
class Picked = Memory (\slf. 0, \slf. \v. \last. v, pick'base) ;;
enable pick from (\slf. \last. {1; HOLE}) o Picked ;;
main Null
";

/// A host with a number of threads.
struct Threads(usize);

impl Host for Threads {
    fn threads(&self) -> usize {
        self.0
    }
}

/// The findings for a text whose definition has `defined` in its hole.
fn findings_with(text: &str, defined: &str, settings: &Settings, host: &dyn Host) -> Findings {
    let scope = |hole: &str| {
        let texts =
            [("g.evml", REFINED), ("f.evml", &[HEAD, text].concat()), ("f.toml", CONFIGURATION)];
        let files = Memory::from_iter(texts.map(|(name, text)| (name, text.replace("HOLE", hole))));
        let deployment = Specification::load(files, "f.evml").and_then(|it| it.configure("f.toml"));
        settings.resolve(&deployment.unwrap(), host).unwrap().scope
    };
    let reference = &scope(defined).deployment.reference().unwrap();
    find(&scope("1"), reference, &reference.claims(), Engine::Interp, &Plain, host).unwrap()
}

fn findings(text: &str, defined: &str) -> Findings {
    findings_with(text, defined, &Settings::default(), &Plain)
}

/// The extent to which a text is confirmed if it is compiled correctly.
fn confirmed(text: &str, settings: &Settings, host: &dyn Host) -> Confirmed {
    let findings = findings_with(text, "1", settings, host);
    let confirmation = findings.confirmation.expect("a verdict needs it");
    confirmation.unwrap_or_else(|miscompilation| panic!("{miscompilation}"))
}

/// Checks that the difference takes back every verdict, and shows the last message and both sides.
fn differs(text: &str, expected: &Expect) {
    confirmed(text, &Settings::default(), &Plain);
    let findings = findings(text, "2");
    assert_eq!(findings.conclusion(), Conclusion::Miscompiled);
    assert!(findings.found.is_none());
    assert!(findings.claims.iter().all(|it| matches!(it.status, Status::NotEvaluated(_))));
    let Some(Err(found)) = findings.confirmation else { panic!("the conclusion has a reason") };
    let last = found.received.last().map(|msg| format!("{} {}", msg.header, msg.body));
    let sides = [found.difference.compiled, found.difference.defined];
    expected.assert_eq(&format!("{}: {}", last.unwrap_or_default(), sides.join(" / ")));
}

#[test]
fn a_small_system_is_confirmed_in_all_local_transitions() {
    let text = r"process P = \slf. 0 on go slf n count = if count < 4 then count + n else 0 ;;
        invariant small on count in P'state == count < 5 ;;
        main P @ {node}";
    let mut plain = Settings::default();
    plain.search.without = Shortcut::optional();
    let mut deep = Settings::default();
    deep.search.route = Some((Strategy::Depth, 0));
    for settings in [Settings::default(), plain, deep] {
        assert_eq!(
            confirmed(text, &settings, &Plain),
            Confirmed { transitions: 5, is_whole: true }
        );
    }
}

#[test]
fn a_wrong_message_is_found() {
    let text = r"main ((\slf. \n. {told'send client HOLE}) o go'base) @ {node}";
    differs(text, &expect!["go 1: sends `told 1 to c` / sends `told 2 to c`"]);
}

#[test]
fn a_wrong_value_of_an_observed_class_is_found() {
    let text = r"class Last = State (\slf. 0, \slf. \n. \last. HOLE, go'base) ;;
        invariant small on last in Last == last < 3 ;;
        main Null";
    differs(
        text,
        &expect![
            "go 1: lets the class at f.evml:7:36 produce `1` / lets the class at f.evml:7:36 produce `2`"
        ],
    );
}

#[test]
fn a_wrong_offer_is_found() {
    let text = r"action act : Int
        class Last = Memory (\slf. 0, \slf. \n. \last. n, go'base) ;;
        enable act from (\slf. \last. if last = HOLE then {} else {last}) o Last ;;
        main ((\slf. \n. {told'send client n}) o act'base) @ {node}";
    differs(text, &expect!["go 1: then offers nothing / then offers `f act 1 to n`"]);
}

#[test]
fn a_fault_that_the_definition_lacks_is_no_violation() {
    let text = r"main ((\slf. \n. {told'send client (6 / (HOLE - n))}) o go'base) @ {node}";
    let findings = findings(text, "2");
    assert_eq!(findings.conclusion(), Conclusion::Miscompiled);
}

#[test]
fn a_counterexample_that_the_definition_does_not_take_is_no_violation() {
    let text = r"let high = forall e : Event. forall n : Int. told'base observes n @ e => n > 1 ;;
        guarantee high
        main ((\slf. \n. {told'send client HOLE}) o go'base) @ {node}";
    assert_eq!(findings(text, "1").conclusion(), Conclusion::Violated);
    assert_eq!(findings(text, "2").conclusion(), Conclusion::Miscompiled);
}

/// The compiled process has one state, and its only step sends the right message.
#[test]
fn a_lost_update_is_found() {
    let text = r"process P = \slf. 1 on go slf n last = (HOLE, {told'send client last}) ;;
        main P @ {node}";
    differs(text, &expect!["go 1: sends `told 1 to c` / sends `told 2 to c`"]);
}

#[test]
fn a_refined_specification_is_confirmed_too() {
    let text = r"refines g with pick from go'base ;;
        main Null";
    differs(
        text,
        &expect![
            ": then offers `g pick 1 to g; g pick 1 to g` / then offers `g pick 1 to g; g pick 2 to g`"
        ],
    );
}

/// One of 65,535 steps takes the branch, and the sample has some hundred.
#[test]
fn a_rare_branch_is_found_beyond_the_sample() {
    let text = r"action grow : Int
        process P = \slf. 1
          on grow slf bit n = (2 * n + bit, if 2 * n + bit = 54321 then {told'send client HOLE} else {}) ;;
        enable grow from (\slf. \n. if n < 32768 then {0; 1} else {}) o P'memory ;;
        main P @ {node}";
    let one_thread = confirmed(text, &Settings::default(), &Threads(1));
    assert!(!one_thread.is_whole && one_thread.transitions < 10_000, "{one_thread}");
    assert_eq!(confirmed(text, &Settings::default(), &Threads(3)), one_thread);
    differs(text, &expect!["f grow 1: sends `told 1 to c` / sends `told 2 to c`"]);
}
