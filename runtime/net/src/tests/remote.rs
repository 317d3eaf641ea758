//! Remote processes: both ends, over pipes within one program.

use std::io::{BufReader, pipe};
use std::thread::{JoinHandle, spawn};

use evc_runtime::remote::{Remote, RemoteState, serve};
use evc_runtime::rng::Probability;
use evc_runtime::sim::{Crash, Delay, Effect, Network, Options, Recovery, Schedule, When, World};
use evc_runtime::wire::Reader;
use evc_runtime::{
    Effects, Fault, FaultKind, Header, Loc, Process, Schema, SchemaError, Site, Value,
};

use crate::Program;
use crate::tests::kit::{Msg, Player, msg};
use crate::tests::{Messages, Players, player};

/// A program of another thread, which ends with the pipes.
fn remote() -> (Remote, JoinHandle<()>) {
    remote_of(Players)
}

fn remote_of(program: impl Program + Send + 'static) -> (Remote, JoinHandle<()>) {
    let (questions, asking) = pipe().unwrap();
    let (answers, answering) = pipe().unwrap();
    let program = spawn(move || serve(&program, BufReader::new(questions), answering).unwrap());
    (Remote::new(answers, asking), program)
}

/// A player that also takes steps by itself.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Active(Player, i64);

impl Process for Active {
    type Msg = Msg;

    fn step(&mut self, received: Msg, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        self.0.step(received, fx)?;
        self.1 += 1;
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        let count = if self.0.halted() { 0 } else { self.1 % 4 };
        for n in 0..count {
            fx.send_after(n as u64, Loc::new("a"), msg("again", n));
        }
        match self.1 % 5 {
            4 => Err(Fault::new(FaultKind::DivisionByZero, Site::new("odd.evml", 4, 8))),
            _ => Ok(()),
        }
    }

    fn halted(&self) -> bool {
        self.0.halted()
    }

    fn state(&self) -> Vec<(String, Value)> {
        vec![("steps".into(), Value::Int(self.1))]
    }
}

/// A program of such players.
struct Actives;

impl Program for Actives {
    type Process = Active;
    type Schema = Messages;

    const NAME: &'static str = "actives";
    const PARAMETERS: &'static [&'static str] = &[];

    fn new(_: Vec<Value>) -> Result<Self, String> {
        Ok(Self)
    }

    fn schema(&self) -> Messages {
        Messages::new()
    }

    fn at(&self, loc: Loc) -> Result<Option<Active>, Fault> {
        Ok(player(loc.name()).1.map(|player| Active(player, 1)))
    }
}

#[test]
fn processes_of_another_program_take_the_same_steps_by_themselves() {
    let mut all = String::new();
    for seed in 0..20 {
        let (remote, _) = remote_of(Actives);
        let names = ["a", "b"].map(Loc::new);
        let there = names.map(|loc| (loc, remote.at(loc).unwrap()));
        let there = run(remote.schema(), there.into(), seed);
        let here = names.map(|loc| (loc, Actives.at(loc).unwrap()));
        assert_eq!(there, run(Messages::new(), here.into(), seed));
        all.push_str(&there);
        // The same as a state of a search.
        let process = remote.at(Loc::new("a")).unwrap().unwrap();
        let mut state = RemoteState::of(&process).unwrap();
        let mut process = process;
        let again = remote.schema().message(&Header::new(["again"]), &Value::Int(1)).unwrap();
        for _ in 0..6 {
            let mut fx = Effects::new();
            let mut expected = Effects::new();
            assert_eq!(state.offer(&mut fx), process.offer(&mut expected));
            assert_eq!(fx, expected);
            state.step(again.clone(), &mut fx).unwrap();
            process.step(again.clone(), &mut expected).unwrap();
        }
    }
    assert!(all.contains("\"action\":") && all.contains("\"offering\":\"odd.evml:4:8: "));
}

/// The trace of a run on a bad network, in which nodes fault, halt, crash and recover.
fn run<P: Process, S: Schema<Msg = P::Msg>>(
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    seed: u64,
) -> String {
    let often = "0.2".parse::<Probability>().unwrap();
    let network = Network::PERFECT
        .with(Effect::Delay(Delay::Uniform(1, 9)))
        .with(Effect::Loss(often))
        .with(Effect::Duplication(often));
    let b = Loc::new("b");
    let fresh = Some((5, Recovery::Fresh));
    let crashes = vec![Crash { loc: b, when: When::Step(6), recovery: fresh }];
    let posts = [("start", 1), ("again", 4), ("later", 2), ("odd", 0), ("burst", 3), ("odd", -1)];
    let posts = posts.map(|(header, n)| {
        let sent = schema.message(&Header::new([header]), &Value::Int(n));
        ["a", "b"].map(|to| (Loc::new(to), sent.clone().unwrap()))
    });
    let options = Options { seed, schedule: Schedule::Timed, network, crashes, boot: true };
    let mut world = World::new(schema, nodes, vec![Loc::new("client")], options);
    for (to, msg) in posts.into_iter().flatten() {
        assert!(world.post(to, msg));
    }
    let trace = world.run(1_000).to_json_lines();
    format!("{trace}{:?}", world.states())
}

#[test]
fn a_world_cannot_tell_where_its_processes_are() {
    let mut all = String::new();
    for seed in 0..20 {
        let (remote, program) = remote();
        let there = ["a", "b"].map(|name| (Loc::new(name), remote.at(Loc::new(name)).unwrap()));
        let there = run(remote.schema(), there.into(), seed);
        let here = run(Messages::new(), ["a", "b"].map(player).into(), seed);
        assert_eq!(there, here);
        all.push_str(&here);
        assert_eq!(remote.failure(), None);
        drop(remote);
        program.join().unwrap();
    }
    for happened in ["division by zero", "halted", "lost", "duplicated", "recovered"] {
        assert!(all.contains(&format!("{happened}\"")), "{happened}");
    }
}

#[test]
fn messages_are_judged_by_their_program() {
    let (remote, _) = remote();
    let schema = remote.schema();
    let ping = Header::new(["ping"]);
    let sent = schema.message(&ping, &Value::Int(3)).unwrap();
    assert_eq!(sent, schema.message(&ping, &Value::Int(3)).unwrap());
    assert_eq!((schema.header(&sent), schema.body(&sent)), (&ping, Value::Int(3)));
    let unknown = Header::new(["what"]);
    let refused = schema.message(&unknown, &Value::Unit);
    assert_eq!(refused, Err(SchemaError::UnknownHeader(unknown)));
    let refused = schema.message(&ping, &Value::Unit);
    assert_eq!(refused, Err(SchemaError::BodyType { header: ping, expected: "Int".into() }));
    let mut bytes = Vec::new();
    schema.encode(&sent, &mut bytes);
    let mut input = Reader::new(&bytes);
    assert_eq!(schema.decode(&mut input).unwrap(), sent);
    input.finish().unwrap();
}

#[test]
fn processes_are_compared_by_what_they_show() {
    let (remote, _) = remote();
    let [a, b] = ["a", "b"].map(|name| remote.at(Loc::new(name)).unwrap().unwrap());
    assert!(a == a.clone() && a < b);
    let mut halted = a.clone();
    let mut fx = evc_runtime::Effects::new();
    let odd = remote.schema().message(&Header::new(["odd"]), &Value::Int(-1)).unwrap();
    halted.step(odd, &mut fx).unwrap();
    assert!(halted.halted() && !a.halted() && halted != a);
    assert_eq!(halted.state(), [("halted".to_owned(), Value::Bool(true))]);
}

#[test]
fn a_program_that_has_ended_is_noticed() {
    let (answers, _) = pipe().unwrap();
    let remote = Remote::new(answers, std::io::sink());
    let fault = remote.at(Loc::new("a")).map(|_| ()).unwrap_err();
    assert!(fault.to_string().contains("does not answer"), "{fault}");
    assert_eq!(remote.failure().as_deref(), Some("it has ended"));
    assert!(remote.schema().message(&Header::new(["ping"]), &Value::Int(1)).is_err());
}

#[test]
fn equal_states_have_one_number_whatever_leads_there() {
    let (remote, _) = remote();
    let schema = remote.schema();
    let messages = [("start", 1), ("again", 2), ("odd", 0), ("burst", 1), ("odd", -1)];
    let messages =
        messages.map(|(name, n)| schema.message(&Header::new([name]), &Value::Int(n)).unwrap());
    let origin = remote.at(Loc::new("a")).unwrap().unwrap();
    let start = (RemoteState::of(&origin).unwrap(), origin);
    let mut known = vec![start];
    let mut at = 0;
    while let Some((state, process)) = known.get(at).cloned() {
        at += 1;
        if known.len() >= 60 || process.halted() {
            continue;
        }
        for msg in &messages {
            let mut state = state.clone();
            let mut process = process.clone();
            let mut fx = Effects::new();
            let mut expected = Effects::new();
            let done = state.step(msg.clone(), &mut fx);
            assert_eq!(done, process.step(msg.clone(), &mut expected));
            assert_eq!(fx, expected);
            assert_eq!((state.halted(), state.state()), (process.halted(), process.state()));
            known.push((state, process));
        }
    }
    for (state, process) in &known {
        let equal = known.iter().filter(|(_, other)| other == process);
        assert!(equal.into_iter().all(|(other, _)| other == state));
    }
    let mut different: Vec<_> = known.iter().map(|(state, _)| state).collect();
    different.sort();
    different.dedup();
    assert_eq!(different.len(), 2, "a player has halted or not");
    assert_eq!(remote.failure(), None);
}
