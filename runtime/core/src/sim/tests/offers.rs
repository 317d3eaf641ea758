//! Worlds whose nodes take steps by themselves.

use proptest::prelude::*;

use super::random::options;
use super::*;
use crate::trace::{Choice, Written};

/// A node that may call numbers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Caller {
    own: Loc,
    /// Who is told about a number that may be called again.
    to: Loc,
    /// The numbers; the last one faults if it is odd.
    numbers: Vec<i64>,
    /// Whether a called number may be called again.
    again: bool,
    wait_ms: u64,
}

impl Process for Caller {
    type Msg = Msg;

    fn step(&mut self, msg: Msg, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        match msg {
            Msg::Ball(number) if number < 0 => return Err(odd()),
            Msg::Ball(number) if !self.again => self.numbers.retain(|own| *own != number),
            Msg::Ball(number) => fx.send_after(self.wait_ms, self.to, Msg::Serve(number, number)),
            Msg::Serve(first, second) => self.numbers = vec![first, second, first],
            Msg::Stop => self.numbers.clear(),
            Msg::Boot => {}
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        for number in &self.numbers {
            fx.send_after(self.wait_ms, self.own, Msg::Ball(*number));
        }
        if self.numbers.last() == Some(&7) { Err(odd()) } else { Ok(()) }
    }

    fn state(&self) -> Vec<(String, Value)> {
        vec![("numbers".to_owned(), Value::list(self.numbers.iter().copied().map(Value::Int)))]
    }
}

fn odd() -> Fault {
    Fault::new(FaultKind::Overflow, Site::new("call.evml", 3, 4))
}

fn caller(numbers: &[i64]) -> Caller {
    let a = Loc::new("a");
    Caller { own: a, to: a, numbers: numbers.to_vec(), again: false, wait_ms: 0 }
}

fn calling(caller: Caller, schedule: Schedule) -> World<Caller, Tennis> {
    let b = Loc::new("b");
    let other = Caller { own: b, ..super::offers::caller(&[]) };
    let nodes = vec![(caller.own, Some(caller)), (b, Some(other))];
    World::new(Tennis::new(), nodes, Vec::new(), Options { schedule, ..FIFO })
}

/// The actions on offer: place, number and time.
fn offered(world: &World<Caller, Tennis>) -> Vec<(usize, String, u64)> {
    let all = world.offered().into_iter();
    all.map(|offer| (offer.place, offer.value.to_string(), offer.due_ms)).collect()
}

/// The actions that happened: time and number.
fn called(trace: &Trace) -> Vec<(u64, i64)> {
    let actions = trace.records().iter().filter(|record| record.action.is_some());
    let number = |record: &Record| match record.value {
        Value::Int(number) => (record.time_ms, number),
        _ => panic!("only balls are called"),
    };
    actions.map(number).collect()
}

#[test]
fn actions_come_after_messages_one_in_a_millisecond() {
    let mut world = calling(caller(&[4, 2, 4, 6]), Schedule::Timed);
    let a = Loc::new("a");
    world.post(a, Msg::Ball(2));
    assert_eq!(world.summary().pending, 1, "an action is no message in flight");
    let trace = world.run(100);
    expect_test::expect![[r#"
        {"trace":{"version":5}}
        {"step":0,"time":0,"event":0,"loc":"a","message":0,"cause":null,"header":["ball"],"value":2,"sends":[]}
        {"step":1,"time":0,"event":1,"loc":"a","message":1,"cause":null,"action":1,"header":["ball"],"value":6,"sends":[]}
        {"step":2,"time":1,"event":2,"loc":"a","message":2,"cause":null,"action":0,"header":["ball"],"value":4,"sends":[]}
        {"summary":{"events":3,"outputs":0,"pending":0,"faults":0,"lost":0,"duplicated":0,"crashed":0,"recovered":0}}
    "#]].assert_eq(&trace.to_json_lines());
}

#[test]
fn time_goes_on_where_a_process_can_always_act() {
    let always = Caller { again: true, ..caller(&[2]) };
    let mut world = calling(always.clone(), Schedule::Timed);
    let b = Loc::new("b");
    world.post(b, Msg::Ball(1));
    // Each call also serves the number again at the same time.
    assert_eq!(called(&world.run(7)), [(0, 2), (1, 2), (2, 2)]);

    let mut world = calling(Caller { wait_ms: 500, ..always }, Schedule::Timed);
    assert_eq!(offered(&world), [(0, "2".to_owned(), 500)]);
    assert_eq!(called(&world.run(5)), [(500, 2), (1000, 2), (1500, 2)]);
}

#[test]
fn an_action_keeps_its_time_while_it_is_offered() {
    let slow = Caller { wait_ms: 50, ..caller(&[2, 4]) };
    let mut world = calling(slow, Schedule::Timed);
    let a = Loc::new("a");
    world.post(a, Msg::Serve(6, 4));
    world.now_ms = 20;
    world.step().unwrap();
    assert_eq!(offered(&world), [(0, "6".to_owned(), 70), (1, "4".to_owned(), 50)]);
    assert_eq!(called(&world.run(100)), [(50, 4), (70, 6)]);
}

#[test]
fn a_node_with_a_thousand_actions_delays_no_message() {
    let many: Vec<i64> = (0..1000).map(|number| 2 * number).collect();
    let mut first = 0;
    for seed in 0..200 {
        let options = Options { seed, schedule: Schedule::Random, ..FIFO };
        let nodes = vec![(Loc::new("a"), Some(caller(&many)))];
        let mut world = World::new(Tennis::new(), nodes, Vec::new(), options);
        world.post(Loc::new("a"), Msg::Stop);
        let trace = world.run(2000);
        first += u64::from(trace.records()[0].action.is_none());
        assert!(trace.records().last().unwrap().header == Header::new(["stop"]));
    }
    assert!((70..130).contains(&first), "{first}");
}

#[test]
fn fifo_is_the_order_of_offering() {
    let mut world = calling(caller(&[2, 4]), Schedule::Fifo);
    let a = Loc::new("a");
    world.post(a, Msg::Ball(0));
    world.step().unwrap();
    // A message from now on is younger than both, but a node takes one after the other.
    world.post(a, Msg::Serve(4, 8));
    let trace = world.run(100);
    let values: Vec<String> = trace.records().iter().map(|it| it.value.to_string()).collect();
    assert_eq!(values, ["2", "(4, 8)", "4", "8"], "one action, then the message");
}

#[test]
fn actions_are_chosen_by_place() {
    let mut world = calling(caller(&[2, 4, 2, 6]), Schedule::Fifo);
    let a = Loc::new("a");
    let audience = Loc::new("audience");
    for (choice, refusal) in [
        (Choice::Act(a, 3), Refusal::NotOffered(a, 3)),
        (Choice::Act(Loc::new("b"), 0), Refusal::NotOffered(Loc::new("b"), 0)),
        (Choice::Act(audience, 0), Refusal::NoNode(audience)),
    ] {
        assert_eq!(world.choose(choice), Err(refusal));
    }
    let Ok(Step::Event(record)) = world.choose(Choice::Act(a, 1)) else { panic!("an event") };
    assert_eq!((record.value.clone(), record.choice()), (Value::Int(4), Choice::Act(a, 1)));
    assert_eq!(offered(&world).len(), 2);
}

#[test]
fn runs_with_actions_are_replayed() {
    for schedule in [Schedule::Timed, Schedule::Random, Schedule::Fifo] {
        let start = || {
            let mut world = calling(caller(&[2, 4, 6, 8]), schedule);
            let a = Loc::new("a");
            assert!([Msg::Ball(4), Msg::Serve(10, 12)].into_iter().all(|msg| world.post(a, msg)));
            world
        };
        let trace = start().run(100);
        let text = trace.to_json_lines();
        let written = Written::read(&text).unwrap();
        assert_eq!(start().replay(&written), Ok(trace));
        let other = text.replace("\"action\":1", "\"action\":5");
        let diverged = start().replay(&Written::read(&other).unwrap());
        assert_eq!(diverged.is_err(), text != other);
    }
}

#[test]
fn a_crashed_node_offers_nothing_until_it_recovers() {
    let mut world = calling(caller(&[2, 4]), Schedule::Timed);
    let a = Loc::new("a");
    world.choose(Choice::Act(a, 0)).unwrap();
    world.choose(Choice::Crash(a)).unwrap();
    assert!(world.offered().is_empty());
    assert_eq!(world.step(), None);
    world.choose(Choice::Recover(a, Recovery::Kept)).unwrap();
    assert_eq!(offered(&world), [(0, "4".to_owned(), 0)]);
    world.choose(Choice::Crash(a)).unwrap();
    world.choose(Choice::Recover(a, Recovery::Fresh)).unwrap();
    assert_eq!(offered(&world).len(), 2);
}

#[test]
fn a_fault_while_offering_is_told_and_the_node_goes_on() {
    let mut world = calling(caller(&[2]), Schedule::Timed);
    let a = Loc::new("a");
    assert!([Msg::Serve(7, 2), Msg::Ball(7)].into_iter().all(|msg| world.post(a, msg)));
    let trace = world.run(100);
    let [first, second, third] = trace.records() else { panic!("{}", trace.to_json_lines()) };
    assert_eq!((&first.offer_fault, &first.fault), (&Some(odd()), &None));
    assert_eq!((&second.offer_fault, third.action), (&None, Some(0)));
    assert_eq!(trace.summary().faults, 1);
    let text = trace.to_json_lines();
    assert!(text.contains(",\"offering\":\"call.evml:3:4: integer overflow\"}\n"), "{text}");
}

/// The state is as before, so the action would fault for ever.
#[test]
fn an_action_that_faults_waits_for_another_event() {
    let mut world = calling(caller(&[-1, 2]), Schedule::Fifo);
    let trace = world.run(100);
    let faults: Vec<bool> = trace.records().iter().map(|record| record.fault.is_some()).collect();
    assert_eq!(faults, [true, false, true], "the second action leads to another state");
    assert_eq!(called(&trace), [(0, -1), (1, 2), (2, -1)]);
}

/// Two nodes that tell each other what to call.
fn partners(options: Options) -> World<Caller, Tennis> {
    let [a, b, _] = locs();
    let partner = |own, to, wait_ms| Caller { own, to, again: true, wait_ms, ..caller(&[2, 7, 4]) };
    let nodes = vec![(a, Some(partner(a, b, 0))), (b, Some(partner(b, a, 9)))];
    let mut world = World::new(Tennis::new(), nodes, Vec::new(), options);
    assert!(world.post(a, Msg::Serve(6, 7)) && world.post(b, Msg::Ball(-1)));
    world
}

proptest! {
    #[test]
    fn in_any_environment_a_replay_takes_the_same_actions(options in options()) {
        let mut world = partners(options.clone());
        let trace = world.run(200);
        prop_assert!(trace.records().is_sorted_by_key(|record| record.time_ms));
        let text = trace.to_json_lines();
        let mut again = partners(Options::calm(options.boot));
        prop_assert_eq!(again.replay(&Written::read(&text).unwrap()), Ok(trace));
        let places = |world: &World<Caller, Tennis>| -> Vec<_> {
            world.offered().into_iter().map(|offer| (offer.at, offer.place, offer.value)).collect()
        };
        prop_assert_eq!(places(&again), places(&world));
    }
}
