//! The measured runs: commands that are decided, a few of them outstanding at any time.

use evc_runtime::{Loc, Process, Schema};

use crate::queue::Queue;
use crate::systems::{ByHand, System};

/// How many commands are outstanding.
const OUTSTANDING: i64 = 64;

/// What came of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Done {
    /// The commands in the order in which the client learned of their slots.
    pub decided: Vec<(i64, i64)>,
    /// How many messages the processes have handled.
    pub messages: u64,
}

/// Is told after each decision how many there have been.
pub type Watch<'w> = &'w mut dyn FnMut(usize);

/// A run that decides so many commands.
type Work<'r> = Box<dyn Fn(i64, Watch<'_>) -> Done + 'r>;

/// One way to run a protocol: its name, and its runs.
pub type Engine<'r> = (&'static str, Work<'r>);

/// A protocol that decides commands.
pub trait Run {
    /// All ways to run it, with the yardstick first.
    fn engines(&self) -> Vec<Engine<'_>>;
}

impl<S: ByHand> Run for S {
    fn engines(&self) -> Vec<Engine<'_>> {
        vec![
            ("Rust by hand, maps", compiled(self, |own| self.maps(own))),
            ("Rust by hand, vectors", compiled(self, |own| self.vectors(own))),
            ("generated Rust", compiled(self, |own| self.generated(own))),
            ("interpreter", interpreted(self)),
        ]
    }
}

fn compiled<'r, S: System, P: Process<Msg = S::Msg>>(
    system: &'r S,
    at: impl Fn(Loc) -> P + 'r,
) -> Work<'r> {
    let schema = system.schema();
    Box::new(move |commands, watch| {
        let queue = Queue::new(system.example().config.internal(), &at, &schema.boot());
        decide(queue, commands, watch, &|cmd, send| system.ask(cmd, send), &S::told)
    })
}

fn interpreted<S: System>(system: &S) -> Work<'_> {
    let schema = system.schema();
    let program = system.example().program();
    let dynamic = program.schema();
    Box::new(move |commands, watch| {
        let at = |own| program.at(own).expect("no fault").expect("placed there");
        let queue = Queue::new(system.example().config.internal(), at, &dynamic.boot());
        // Those who ask and are told have the messages of generated Rust.
        let ask = |cmd, send: &mut dyn FnMut(Loc, _)| {
            system.ask(cmd, &mut |to, msg| {
                let msg = dynamic.message(schema.header(&msg), &schema.body(&msg));
                send(to, msg.expect("well typed"));
            });
        };
        let told = |msg: &_| {
            let msg = schema.message(dynamic.header(msg), &dynamic.body(msg));
            S::told(&msg.expect("well typed"))
        };
        decide(queue, commands, watch, &ask, &told)
    })
}

/// Sends what asks for a command.
type Ask<'a, M> = &'a dyn Fn(i64, &mut dyn FnMut(Loc, M));

/// Decides commands; `told` reads what the client gets.
fn decide<P: Process>(
    mut queue: Queue<P>,
    commands: i64,
    watch: Watch<'_>,
    ask: Ask<'_, P::Msg>,
    told: &dyn Fn(&P::Msg) -> (i64, i64),
) -> Done {
    assert_eq!(queue.output(), None, "nothing is decided yet");
    let mut asked = OUTSTANDING.min(commands);
    for cmd in 1..=asked {
        ask(cmd, &mut |to, msg| queue.send(to, msg));
    }
    let mut decided: Vec<(i64, i64)> = Vec::with_capacity(commands as usize);
    while let Some(msg) = queue.output() {
        let (slot, cmd) = told(&msg);
        // Each process tells the client, in the order of the slots.
        if slot as usize > decided.len() {
            decided.push((slot, cmd));
            watch(decided.len());
            if asked < commands {
                asked += 1;
                ask(asked, &mut |to, msg| queue.send(to, msg));
            }
        }
    }
    Done { decided, messages: queue.messages }
}
