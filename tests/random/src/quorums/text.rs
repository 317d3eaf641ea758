//! Writes a model and its claims as evml, with a configuration and options.

use super::claims::{Allowed, Claim, Events, View};
use super::model::{
    Duplicates, Effect, Field, Kind, Local, Model, NODES_MAX, Rule, Target, Term, Test,
};
use crate::Protocol;

/// The locations of the nodes. The parameter `node_a` has the value `a`.
const NODES: [&str; NODES_MAX] = ["a", "b", "c", "d"];

const DECLARATIONS: &str = "\
type Node = {round : Int; phase : Int; mark : Int; votes : (Int, Loc Set) Map}
input start : Int
input poke : Int
internal ask : Int * Loc
internal vote : Int * Loc
internal commit : Int * Loc
internal note : Int * Loc
output decided : Int
output told : Int
let next n = if n < 3 then n + 1 else 3 ;;
let voters n (s : Node) = map-get {| |} n s.votes ;;
";

/// The specification that [`Claim::Refines`] is about.
const REFINED: &str = r"specification g
parameter place : Loc
action step : Int
process Least = \slf. 0
  on step slf n least = n + 1 ;;
enable step from (\slf. \least. {n | n in [0; 1; 2; 3], least <= n}) o Least'memory ;;
main Least @ {place}
";

/// The protocol of a model. A process has an output for each of the `shown` states that it enters.
pub fn protocol(model: &Model, claims: &[Claim], shown: &[Local]) -> Protocol {
    let mut text = "specification f\nparameter nodes : Loc Bag\nparameter user : Loc\n".to_owned();
    for node in &NODES[..model.nodes] {
        text += &format!("parameter node_{node} : Loc\n");
    }
    text += DECLARATIONS;
    text += &code(model);
    text += &process(model);
    text.extend(claims.iter().enumerate().map(|(number, it)| claim(&claim_name(number, it), it)));
    if shown.is_empty() {
        text += "main P @ nodes\n";
    } else {
        text += &showing(shown);
        text += "main (P || Shown) @ nodes\n";
    }
    let refines = claims.iter().any(|claim| matches!(claim, Claim::Refines(_)));
    Protocol {
        specification: text,
        refined: refines.then(|| REFINED.to_owned()),
        configuration: configuration(model),
        options: options(model).split_whitespace().map(str::to_owned).collect(),
        truths: None,
        proofs: Vec::new(),
    }
}

pub fn claim_name(number: usize, claim: &Claim) -> String {
    if matches!(claim, Claim::Refines(_)) { "g".to_owned() } else { format!("claim{number}") }
}

/// The name of the output that shows a state.
pub fn output_name(state: &Local) -> String {
    format!("entered{}", state.code())
}

fn join<T>(all: impl IntoIterator<Item = T>, gap: &str, text: impl Fn(T) -> String) -> String {
    all.into_iter().map(text).collect::<Vec<_>>().join(gap)
}

fn parameter(node: usize) -> String {
    format!("node_{}", NODES[node])
}

/// The function that computes [`Local::code`].
fn code(model: &Model) -> String {
    let bit = |node| format!("(if set-has {} all then {} else 0)", parameter(node), 1 << node);
    format!(
        "let bits (all : Loc Set) = {} ;;\n\
         let weight n =\n  \
         if n = 0 then 64 else if n = 1 then 1024 else if n = 2 then 16384 else 262144 ;;\n\
         let code (s : Node) =\n  \
         map-fold (\\sum. \\n. \\all. sum + weight n * bits all) \
         (s.round + 4 * s.phase + 16 * s.mark) s.votes ;;\n",
        join(0..model.nodes, " + ", bit)
    )
}

/// The process `P`, with its timer and its volatile state.
fn process(model: &Model) -> String {
    let mut text = String::new();
    let mut kinds = [&[Kind::Start, Kind::Poke][..], &Kind::INTERNAL].concat();
    if model.timer.is_some() {
        text += "action tick : Int\n";
        kinds.push(Kind::Tick);
    }
    if model.notices_restarts {
        text += "input restarted, ``evc restarted`` : Unit\n";
        kinds.push(Kind::Restarted);
    }
    text += "process P = \\slf. {round := 0; phase := 0; mark := 0; votes := {->}}";
    for kind in kinds {
        text += &format!("\n  on {} slf {} (s : Node) =\n    ", kind.name(), pattern(kind));
        if kind == Kind::Restarted {
            text += "let n = 0 in ";
        }
        if !Kind::INTERNAL.contains(&kind) {
            text += "let peer = slf in\n    ";
        }
        for rule in model.rules.iter().filter(|rule| rule.kind == kind) {
            text += &format!("if {} then {}\n    else ", guard(&rule.guard), result(rule));
        }
        text += "(s, {})";
    }
    text += " ;;\n";
    if let Some(tests) = &model.timer {
        let offered = format!("\\slf. \\s : Node. {{s.round | {}}}", guard(tests));
        text += &format!("enable tick after 100 from ({offered}) o P'memory ;;\n");
    }
    let votes = model.has_volatile_votes.then_some("votes");
    for name in model.volatile.iter().map(|it| field(*it)).chain(votes) {
        text += &format!("volatile P.{name} ;;\n");
    }
    text
}

fn pattern(kind: Kind) -> &'static str {
    match kind {
        Kind::Restarted => "()",
        _ if Kind::INTERNAL.contains(&kind) => "(n, peer)",
        _ => "n",
    }
}

fn field(field: Field) -> &'static str {
    match field {
        Field::Round => "round",
        Field::Phase => "phase",
        Field::Mark => "mark",
    }
}

fn term(term: Term) -> String {
    match term {
        Term::Constant(value) => value.to_string(),
        Term::Number => "n".to_owned(),
        Term::Field(it) => format!("s.{}", field(it)),
        Term::Next(it) => format!("(next s.{})", field(it)),
        Term::Voters => "(set-size (set-add peer (voters n s)))".to_owned(),
    }
}

fn guard(tests: &[Test]) -> String {
    if tests.is_empty() {
        return "true".to_owned();
    }
    join(tests, " & ", |test| match *test {
        Test::Equal(left, right) => format!("{} = {}", term(left), term(right)),
        Test::Less(left, right) => format!("{} < {}", term(left), term(right)),
        Test::AtMost(left, right) => format!("{} <= {}", term(left), term(right)),
        Test::At(node) => format!("slf = {}", parameter(node)),
        Test::NotAt(node) => format!("slf <> {}", parameter(node)),
    })
}

/// The next state and the messages of a rule.
fn result(rule: &Rule) -> String {
    let mut changes = Vec::new();
    let mut bags = Vec::new();
    for effect in &rule.effects {
        match *effect {
            Effect::Set(it, value) => changes.push(format!("{} := {}", field(it), term(value))),
            Effect::AddVote => {
                changes.push("votes := map-put n (set-add peer (voters n s)) s.votes".to_owned());
            }
            Effect::ClearVotes => changes.push("votes := {->}".to_owned()),
            Effect::Send { kind, to, number, names_sender } => {
                let name = kind.name();
                let peer = if names_sender { "slf" } else { "node_a" };
                let body = format!("({}, {peer})", term(number));
                bags.push(match to {
                    Target::All => format!("({name}'broadcast nodes {body})"),
                    Target::Others => format!("{{{name}'send l {body} | l in nodes, l <> slf}}"),
                    Target::Leader => format!("{{{name}'send node_a {body}}}"),
                    Target::Peer => format!("{{{name}'send peer {body}}}"),
                    Target::Own => format!("{{{name}''send 10 slf {body}}}"),
                });
            }
            Effect::Output(kind, it) => {
                bags.push(format!("{{{}'send user {}}}", kind.name(), term(it)));
            }
            Effect::Fault => bags.push("{note'send slf (1 / (n / 4), slf)}".to_owned()),
        }
    }
    let state = if changes.is_empty() {
        "s".to_owned()
    } else {
        format!("{{s with {}}}", changes.join("; "))
    };
    let sent = bags.into_iter().reduce(|all, bag| format!("(bag-append {all} {bag})"));
    format!("({state}, {})", sent.as_deref().unwrap_or("{}"))
}

/// The class `Shown`, with its outputs.
fn showing(shown: &[Local]) -> String {
    let outputs = join(shown, "", |state| format!("output {} : Unit\n", output_name(state)));
    let branches = join(shown, "", |state| {
        format!("  else if new = {} then {{{}'send user ()}}\n", state.code(), output_name(state))
    });
    format!(
        "{outputs}let show old new =\n  if old = new then {{}}\n{branches}  else {{}} ;;\n\
         class Shown = (\\slf. \\old. \\new. show (code old) (code new)) o (P'memory, P'state) ;;\n"
    )
}

fn view(View(part): View, state: &str) -> String {
    part.map_or_else(|| format!("code {state}"), |it| format!("{state}.{}", field(it)))
}

/// The condition that `value` is allowed.
fn allows<T>(allowed: &Allowed<T>, value: &str, text: impl Fn(&T) -> String) -> String {
    let listed =
        allowed.listed.iter().map(|all| format!("set-has v {{| {} |}}", join(all, "; ", &text)));
    let except = allowed.except.iter().map(|it| format!("v <> {}", text(it)));
    let conditions: Vec<String> = listed.chain(except).collect();
    let condition = if conditions.is_empty() { "true".to_owned() } else { conditions.join(" & ") };
    format!("let v = {value} in {condition}")
}

/// The class with a name that produces the numbers of some events.
fn class(name: &str, events: &Events) -> String {
    match events {
        Events::Output(kind) => format!("class {name} = {}'base ;;\n", kind.name()),
        Events::Received(kind, tests) if tests.is_empty() => {
            let number = format!("\\slf. \\{}. {{n}}", pattern(*kind));
            format!("class {name} = ({number}) o {}'base ;;\n", kind.name())
        }
        Events::Received(kind, tests) => {
            let number =
                format!("\\slf. \\{}. \\s : Node. {{n | {}}}", pattern(*kind), guard(tests));
            format!("class {name} = ({number}) o ({}'base, P'memory) ;;\n", kind.name())
        }
    }
}

fn claim(name: &str, claim: &Claim) -> String {
    let first = format!("First_{name}");
    let second = format!("Second_{name}");
    let guarantee = |formula: String| format!("let {name} =\n  {formula} ;;\nguarantee {name}\n");
    let about_two = |[one, other]: &[Events; 2], formula: String| {
        class(&first, one) + &class(&second, other) + &guarantee(formula)
    };
    let both = format!(
        "forall e1 e2 : Event. forall n1 n2 : Int.\n  \
         {first} observes n1 @ e1 /\\ {second} observes n2 @ e2"
    );
    match claim {
        Claim::Vectors { nodes, view: part, allowed } => {
            let values = join(nodes, "; ", |node| format!("map-get 0 {} m", parameter(*node)));
            let list = |values: &Vec<u32>| format!("[{}]", join(values, "; ", u32::to_string));
            format!(
                "class {first} = (\\slf. \\s : Node. {{{}}}) o P'state ;;\n\
                 invariant {name} on all m in {first} @ {{{}}} ==\n  {} ;;\n",
                view(*part, "s"),
                join(nodes, "; ", |node| parameter(*node)),
                allows(allowed, &format!("[{values}]"), list)
            )
        }
        Claim::Pair { views: [one, other], values: [of_one, of_other] } => format!(
            "invariant {name} on x and y in P'state == !({} = {of_one} & {} = {of_other}) ;;\n",
            view(*one, "x"),
            view(*other, "y")
        ),
        Claim::States { node, view: part, allowed } => format!(
            "class {first} = (\\slf. \\s : Node. {{{} | {}}}) o P'state ;;\n\
             invariant {name} on x in {first} ==\n  {} ;;\n",
            view(*part, "s"),
            guard(node.map(Test::At).as_slice()),
            allows(allowed, "x", u32::to_string)
        ),
        Claim::Never(events, number) => {
            let formula = format!(
                "forall e : Event. forall n : Int. {first} observes n @ e => n <> {number}"
            );
            class(&first, events) + &guarantee(formula)
        }
        Claim::Preceded(events) => about_two(
            events,
            format!(
                "forall e2 : Event. forall n2 : Int. {second} observes n2 @ e2\n  \
                 => exists e1 : Event. exists n1 : Int. e1 before e2 /\\ {first} observes n1 @ e1"
            ),
        ),
        Claim::Agree(events) => about_two(events, format!("{both} => n1 = n2")),
        Claim::Ordered(events) => about_two(
            events,
            format!("{both}\n  /\\ location e1 = location e2 /\\ e1 before e2 => n1 < n2"),
        ),
        Claim::Refines(events) => {
            let refines = format!("refines g where place = node_a with step from {first} ;;\n");
            class(&first, events) + &refines
        }
    }
}

fn configuration(model: &Model) -> String {
    let nodes = &NODES[..model.nodes];
    let mut text = format!("boot = {}\n[locations]\nuser = \"127.0.0.1:7000\"\n", model.boots);
    for (node, port) in nodes.iter().zip(7001..) {
        text += &format!("{node} = \"127.0.0.1:{port}\"\n");
    }
    text += "[groups]\nexternal = [\"user\"]\n[parameters]\nuser = \"LOC(user)\"\n";
    text += &format!("nodes = \"{{{}}}\"\n", nodes.join("; "));
    text.extend(nodes.iter().map(|node| format!("node_{node} = \"{node}\"\n")));
    for message in &model.first {
        let is_internal = Kind::INTERNAL.contains(&message.kind);
        let value = if is_internal {
            format!("({}, {})", message.number, NODES[message.peer])
        } else {
            message.number.to_string()
        };
        let to = NODES[message.to];
        let header = format!("{}{}", if is_internal { "f " } else { "" }, message.kind.name());
        text +=
            &format!("[[messages]]\nto = \"{to}\"\nheader = \"{header}\"\nvalue = \"{value}\"\n");
    }
    for client in &model.clients {
        text += &format!(
            "[[clients]]\nto = [{}]\nheader = \"{}\"\nvalues = [{}]\n",
            join(&client.nodes, ", ", |node| format!("\"{}\"", NODES[*node])),
            client.kind.name(),
            join(&client.numbers, ", ", |number| format!("\"{number}\""))
        );
        text.extend(client.times.map(|times| format!("times = {times}\n")));
    }
    if model.crashes > 0 {
        let crashing = join(&model.crashing, ",", |node| NODES[*node].to_owned());
        text += &format!("[environment]\ncrashes = \"{} of {crashing}\"\n", model.crashes);
        let kept = join(&model.kept, "", |node| format!(",{}=kept", NODES[*node]));
        text += &format!("recovery = \"fresh{kept}\"\n");
    }
    text
}

fn options(model: &Model) -> String {
    let duplicates = match model.duplicates {
        Duplicates::AtMost(0) => String::new(),
        Duplicates::AtMost(most) => format!("--dup {most}"),
        Duplicates::Any => "--dup any".to_owned(),
    };
    let copies = model.copies.map_or_else(String::new, |copies| format!("--copies {copies}"));
    format!("{duplicates} {copies} {}", model.losses.join(" "))
}
