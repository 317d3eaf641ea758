//! How the time of commands grows with their input. Each runs with an input and with four times as
//! much, so a ratio of 4 is linear, and one of 16 is quadratic.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use evc_bench::{children_memory_bytes, children_time, program};

/// How often a short command is run. The least time counts.
const ROUNDS: usize = 3;

/// The time beyond which a command is run once.
const LONG: Duration = Duration::from_secs(3);

/// The trace of a long run, in the folder of the inputs.
const TRACE: &str = "long.jsonl";

/// A command, with its inputs of any size.
struct Case {
    name: &'static str,
    sizes: [usize; 2],
    /// The arguments. The specification follows.
    command: &'static str,
    input: fn(usize) -> Input,
}

/// The texts of `s.evml` after its first line, and of `s.toml`.
struct Input {
    specification: String,
    configuration: String,
}

const CASES: [Case; 8] = [
    Case {
        name: "`evc sim`, events with a list that grows, four times the elements",
        sizes: [800, 1_600],
        command: "sim",
        input: growing_list,
    },
    Case {
        name: "`evc sim`, first messages",
        sizes: [12_500, 50_000],
        command: "sim",
        input: first_messages,
    },
    Case { name: "`evc sim`, locations", sizes: [500, 2_000], command: "sim", input: ring },
    Case { name: "`evc graph`, lines", sizes: [5_000, 20_000], command: "graph", input: classes },
    Case {
        name: "`evc dump --phase ir`, lines",
        sizes: [5_000, 20_000],
        command: "dump --phase ir",
        input: classes,
    },
    Case {
        name: "`evc build --emit rust`, a sum of parameters",
        sizes: [50, 200],
        command: "build --emit rust",
        input: sum,
    },
    Case {
        name: "`evc verify`, a claim with four event variables, messages",
        sizes: [10, 40],
        command: "verify",
        input: four_events,
    },
    Case {
        name: "`evc sim`, the same claim, messages",
        sizes: [100, 400],
        command: "sim",
        input: four_events,
    },
];

fn main() {
    let bench =
        Bench { evc: program(), folder: Path::new(env!("CARGO_TARGET_TMPDIR")).join("growth") };
    fs::create_dir_all(&bench.folder).expect("the folder can be made");
    // The system tells the memory of the largest child so far, so this comes first.
    println!("| `evc sim` | writing | replaying | memory |\n|---|---:|---:|---:|");
    for events in [1_250_000, 5_000_000] {
        bench.write(&counter(events));
        let written = bench.run(&format!("sim --steps {events} --trace {TRACE}")).as_secs_f64();
        let replayed = bench.run(&format!("sim --replay={TRACE}")).as_secs_f64();
        let trace = bench.folder.join(TRACE);
        let megabytes = fs::metadata(&trace).expect("evc has written it").len() / 1_000_000;
        fs::remove_file(trace).expect("it can be removed");
        let mebibytes = children_memory_bytes() >> 20;
        println!(
            "| a trace of {megabytes} MB | {written:.1} s | {replayed:.1} s | {mebibytes} MiB |"
        );
    }
    println!("\n| command and input | sizes | processor time | ratio |\n|---|---:|---:|---:|");
    for case in CASES {
        let [short, long] = case.sizes.map(|size| {
            bench.write(&(case.input)(size));
            bench.fastest(case.command).as_secs_f64()
        });
        let [small, large] = case.sizes;
        let ratio = long / short;
        println!("| {} | {small}, {large} | {short:.2} s, {long:.2} s | {ratio:.1} |", case.name);
    }
}

/// The command, and the folder of its inputs.
struct Bench {
    evc: PathBuf,
    folder: PathBuf,
}

impl Bench {
    fn write(&self, Input { specification, configuration }: &Input) {
        let specification = format!("specification s\n{specification}");
        fs::write(self.folder.join("s.evml"), specification).expect("it can be written");
        fs::write(self.folder.join("s.toml"), configuration).expect("it can be written");
    }

    /// The processor time of a command.
    fn run(&self, arguments: &str) -> Duration {
        let mut command = Command::new(&self.evc);
        command.args(arguments.split(' ')).arg("s.evml").current_dir(&self.folder);
        let before = children_time();
        let ended = command.stdout(Stdio::null()).output().expect("evc starts");
        assert!(ended.status.success(), "{arguments}: {}", String::from_utf8_lossy(&ended.stderr));
        children_time() - before
    }

    fn fastest(&self, arguments: &str) -> Duration {
        let first = self.run(arguments);
        let rounds = if first > LONG { 1 } else { ROUNDS };
        (1..rounds).map(|_| self.run(arguments)).fold(first, Duration::min)
    }
}

/// The pieces of a text for the numbers below a count.
fn repeated(count: usize, piece: impl Fn(usize) -> String) -> String {
    (0..count).map(piece).collect()
}

/// A first message `go` for the node `n0`.
fn go(value: &str) -> String {
    format!("[[messages]]\nto = 'n0'\nheader = 'go'\nvalue = '{value}'\n")
}

/// A system of one node, `n0`, whose process is a class `Main`.
fn alone(declarations: &str, messages: &str) -> Input {
    Input {
        specification: format!("parameter own : Loc\n{declarations}\nmain Main @ {{own}}\n"),
        configuration: format!(
            "[locations]\nn0 = '127.0.0.1:7000'\n[parameters]\nown = 'n0'\n{messages}"
        ),
    }
}

/// A process that counts down by messages to itself.
const COUNTER: &str = r"input go : Int
internal left : Int
class Main = (\slf. \n. if n > 1 then {left'send slf (n - 1)} else {}) o (go'base || left'base) ;;";

fn counter(events: usize) -> Input {
    alone(COUNTER, &go(&events.to_string()))
}

fn four_events(messages: usize) -> Input {
    let claim = r"let falls : Prop =
  forall e1 e2 e3 e4 : Event. forall a b c d : Int.
    left'base observes a @ e1 /\ left'base observes b @ e2
    /\ left'base observes c @ e3 /\ left'base observes d @ e4
    /\ e1 before e2 /\ e3 before e4 /\ b = c => a > d ;;
guarantee falls";
    alone(&format!("{COUNTER}\n{claim}"), &go(&messages.to_string()))
}

fn growing_list(events: usize) -> Input {
    let declarations = r"input go : Int * Int List
internal more : Int * Int List
class Main =
  (\slf. \(n, all). if n > 1 then {more'send slf (n - 1, n . all)} else {})
  o (go'base || more'base) ;;";
    alone(declarations, &go(&format!("({events}, [])")))
}

fn first_messages(count: usize) -> Input {
    alone(COUNTER, &repeated(count, |_| go("1")))
}

/// A message that passes each of so many locations.
fn ring(locations: usize) -> Input {
    let specification = r"parameter nodes : Loc Bag
input go : Loc List
internal pass : Loc List
let forward slf route = if route = [] then {} else {pass'send (hd route) (tl route)} ;;
main (forward o (go'base || pass'base)) @ nodes
";
    let names: Vec<_> = (0..locations).map(|number| format!("n{number}")).collect();
    let addresses = repeated(locations, |n| format!("n{n} = '127.0.0.1:{}'\n", 10_000 + n));
    let nodes = names.join("; ");
    let messages = repeated(locations, |n| {
        let next = (n + 1) % locations;
        format!("[[messages]]\nto = 'n{n}'\nheader = 'go'\nvalue = '[n{next}]'\n")
    });
    Input {
        specification: format!("import hd tl\n{specification}"),
        configuration: format!(
            "[locations]\n{addresses}[parameters]\nnodes = '{{{nodes}}}'\n{messages}"
        ),
    }
}

/// So many lines of messages, each with a class that answers it.
fn classes(lines: usize) -> Input {
    let count = lines / 4;
    let declarations = repeated(count, |n| {
        format!(
            "input ask{n} : Int\noutput tell{n} : Int\n\
             class Sum{n} = State (\\slf. 0, \\slf. \\x. \\sum. sum + x, ask{n}'base) ;;\n\
             class Tell{n} = (\\slf. \\x. \\sum. {{tell{n}'send slf sum}}) \
             o (ask{n}'base, Sum{n}) ;;\n"
        )
    });
    // A chain of that length would be nested too deeply.
    let all = |names: &[String]| format!("({})", names.join(" || "));
    let names: Vec<_> = (0..count).map(|n| format!("Tell{n}")).collect();
    let parts: Vec<_> = names.chunks(100).map(all).collect();
    alone(&format!("{declarations}class Main = {} ;;", all(&parts)), "")
}

fn sum(parameters: usize) -> Input {
    let declarations = repeated(parameters, |n| format!("parameter p{n} : Int\n"));
    let terms = repeated(parameters, |n| format!(" + p{n}"));
    let main = format!("class Main = (\\slf. \\n. {{told'send slf (n{terms})}}) o go'base ;;");
    alone(&format!("{declarations}input go : Int\noutput told : Int\n{main}"), "")
}
