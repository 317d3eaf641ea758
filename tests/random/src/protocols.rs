//! Small random protocols, each with a configuration, claims, and what the environment may do: for
//! tests that compare searches with each other.

use evc_runtime::rng::Rng;

use crate::bodies::Body;
use crate::claims::Claims;

pub mod additions;
pub mod bare;
pub mod bounded;
pub mod flow;
pub mod keyed;
pub mod leases;
pub mod located;
pub mod reducible;
pub mod restarting;
pub mod stateful;

/// What `evc verify` is given.
#[derive(Clone)]
pub struct Protocol {
    /// The text of the specification.
    pub specification: String,
    /// The text of the specification `g` that it includes or may refine, if there is one.
    pub refined: Option<String>,
    /// The text of the configuration.
    pub configuration: String,
    /// The options that say what the environment may do.
    pub options: Vec<String>,
    /// Whether each claim holds in all complete runs, if the generator knows.
    pub truths: Option<Vec<bool>>,
    /// The texts of its proofs by their files, that of the specification first.
    pub proofs: Vec<(&'static str, String)>,
}

impl Protocol {
    /// Adds declarations before the main class, and a part of that class at all nodes.
    fn add(&mut self, declarations: &str, part: &str) {
        let (head, main) = self.specification.rsplit_once("main ").expect("it has a main class");
        let main = main.trim_end();
        self.specification = format!("{head}{declarations}main ({main}) || {part} @ nodes\n");
    }
}

fn pick<'a>(all: &[&'a str], rng: &mut Rng) -> &'a str {
    all[rng.below(all.len() as u64) as usize]
}

/// The messages, in an order in which each leads to later ones if every run is to end.
const MESSAGES: [&str; 4] = ["go", "x", "y", "z"];

/// The number of claims about a protocol, besides a refinement.
const CLAIMS: u64 = 8;

/// A random protocol.
pub fn protocol(rng: &mut Rng) -> Protocol {
    let nodes = if rng.below(3) == 0 { 3 } else { 2 };
    let values = 2 + rng.below(2);
    let goes_on = rng.below(6) == 0;
    let has_home = rng.below(2) == 0;
    let body = Body::draw(rng);
    let has_faults = rng.below(10) == 0;
    let mut writer = Writer { rng, values, goes_on, has_home, body, has_faults };
    let options = writer.options();
    let is_timed = options.contains(&"timed".to_owned());
    let mut specification = writer.specification(is_timed);
    let configuration = writer.configuration(nodes, is_timed);
    let refined = writer.once_in(3).then(|| {
        let step = writer.step();
        let main = specification.rfind("main ").expect("it has a main class");
        specification.insert_str(main, &format!("refines g with step from {step} ;;\n"));
        writer.refined()
    });
    Protocol { specification, refined, configuration, options, truths: None, proofs: Vec::new() }
}

struct Writer<'r> {
    rng: &'r mut Rng,
    /// How many numbers there are in states and messages.
    values: u64,
    /// Whether messages may lead to those that led to them.
    goes_on: bool,
    /// Whether one of the nodes is special.
    has_home: bool,
    /// The body of the message `note`.
    body: &'static Body,
    /// Whether handlers may fault.
    has_faults: bool,
}

impl Writer<'_> {
    /// True once in so many times.
    fn once_in(&mut self, times: u64) -> bool {
        self.rng.below(times) == 0
    }

    fn pick<'a>(&mut self, all: &[&'a str]) -> &'a str {
        pick(all, self.rng)
    }

    fn options(&mut self) -> Vec<String> {
        let mut options = Vec::new();
        let mut add = |option: &str, value: String| options.extend([option.to_owned(), value]);
        if self.once_in(4) {
            add("--links", "fifo".to_owned());
        }
        let is_timed = self.once_in(4);
        if is_timed {
            add("--delays", "timed".to_owned());
        }
        if self.once_in(3) {
            add("--drop", "1".to_owned());
        }
        if self.once_in(4) {
            add(
                "--dup",
                self.pick(&["1", "1", "2", if is_timed { "1" } else { "any" }]).to_owned(),
            );
        }
        if !is_timed && self.once_in(8) {
            add("--byzantine", "b".to_owned());
            add("--lies", self.pick(&["1", "1", "2", "any"]).to_owned());
        }
        if !is_timed && self.once_in(6) {
            add("--crashes", self.pick(&["1", "1", "a", "1 of b"]).to_owned());
            add("--recovery", self.pick(&["fresh", "kept", "a=kept"]).to_owned());
        }
        if !is_timed && self.once_in(6) {
            add("--stops", self.pick(&["1", "1", "a", "a,b"]).to_owned());
        }
        if self.once_in(8) {
            add("--cuts", "a:b".to_owned());
        }
        if self.goes_on || self.once_in(8) {
            add("--copies", (1 + self.rng.below(2)).to_string());
        }
        if self.once_in(8) {
            add("--promises", "possible".to_owned());
        }
        if self.once_in(12) {
            add("--search", self.pick(&["depth", "swarm"]).to_owned());
        }
        if self.once_in(12) {
            add("--threads", "2".to_owned());
        }
        if self.has_faults && !self.once_in(4) {
            options.push("--allow-faults".to_owned());
        }
        options
    }

    /// A condition on the number of a message and that of a state.
    fn condition(&mut self) -> String {
        match self.rng.below(8) {
            0 => format!("({} & {})", self.condition(), self.condition()),
            1 => format!("({} or {})", self.condition(), self.condition()),
            2 | 3 => "n = s".to_owned(),
            4 => format!("n = {}", self.rng.below(self.values)),
            5 => format!("s <> {}", self.rng.below(self.values)),
            _ => self.pick(&["n > s", "n < s", "n <> s", "true"]).to_owned(),
        }
    }

    /// A number below that of values, made of that of a message and that of a state.
    fn number(&mut self) -> String {
        match self.rng.below(9) {
            0 => format!("(if {} then {} else {})", self.condition(), self.number(), self.number()),
            1 => format!("wrap ({} + {})", self.number(), self.number()),
            2 => self.rng.below(self.values).to_string(),
            3 | 4 => "wrap (s + 1)".to_owned(),
            5 | 6 => "s".to_owned(),
            _ => "n".to_owned(),
        }
    }

    fn message(&mut self) -> &'static str {
        self.pick(&MESSAGES)
    }

    fn base(&mut self) -> String {
        format!("{}'base", self.message())
    }

    /// A class with a number as its state.
    fn state(&mut self, argument: Option<&str>) -> String {
        let kind = self.pick(&["State", "Memory"]);
        let begin =
            if self.has_home { self.pick(&["0", "0", "if slf = home then 1 else 0"]) } else { "0" };
        let mut transitions = String::new();
        let first = self.rng.below(MESSAGES.len() as u64) as usize;
        for at in 0..1 + self.rng.below(2) as usize {
            let message = MESSAGES[(first + at) % MESSAGES.len()];
            let change = self.number();
            let change = match argument {
                Some(argument) => format!("if n = {argument} then {change} else s"),
                None => change,
            };
            transitions.push_str(&format!(", \\slf. \\n. \\s. {change}, {message}'base"));
        }
        format!("{kind} (\\slf. {begin}{transitions})")
    }

    fn place(&mut self) -> &'static str {
        if self.has_home {
            self.pick(&["slf", "home", "(next slf)", "(next home)"])
        } else {
            self.pick(&["slf", "(next slf)", "(next slf)"])
        }
    }

    /// What a node sends when it handles the message of that place.
    fn sends(&mut self, at: usize) -> String {
        let first = if self.goes_on && !self.once_in(3) { 1 } else { at + 1 };
        let Some(messages) = MESSAGES.get(first..).filter(|left| !left.is_empty()) else {
            return format!("{{{}}}", self.output());
        };
        if self.once_in(5) {
            return format!("{}'broadcast nodes ({})", self.pick(messages), self.number());
        }
        let count = 1 + usize::from(self.once_in(4));
        let mut sends = Vec::new();
        for _ in 0..count {
            let message = self.pick(messages);
            let place = self.place();
            let number = self.number();
            sends.push(match self.rng.below(7) {
                5 => self.output(),
                6 if at < 2 => self.body.send(place, &number),
                0 => format!("{message}''send {} {place} ({number})", self.pick(&["10", "20"])),
                _ => format!("{message}'send {place} ({number})"),
            });
        }
        format!("{{{}}}", sends.join("; "))
    }

    /// One or two outputs.
    fn output(&mut self) -> String {
        let send = self.pick(&["out'send", "out'send", "out'send", "out''send 10"]);
        let output = format!("{send} {} ({})", self.pick(&["ann", "ann", "bob"]), self.number());
        if self.once_in(4) { format!("{output}; {}", self.output()) } else { output }
    }

    /// What a node does with the message of that place.
    fn handler(&mut self, at: usize) -> String {
        // Hardly anything would happen if the first messages did nothing.
        let condition = if at == 0 { "true".to_owned() } else { self.condition() };
        let sends = self.sends(at);
        let other = match self.rng.below(4) {
            0 => self.sends(at),
            1 | 2 if self.has_faults => "{out'send ann (0 / n)}".to_owned(),
            _ => "{}".to_owned(),
        };
        let state = self.pick(&["S", "S", "S", "T", "T", "Same"]);
        let message = MESSAGES[at];
        format!(
            "(\\slf. \\n. \\s. if {condition} then {sends} else {other}) o ({message}'base, {state})"
        )
    }

    /// The text of the specification. With timed delays, it has no actions.
    fn specification(&mut self, is_timed: bool) -> String {
        let values = self.values;
        let mut lines = vec![
            "specification f".to_owned(),
            "import linearizable content sign signer".to_owned(),
            "import type Signed".to_owned(),
            "type Pair = {one : Int; other : Int}".to_owned(),
            "data Mode = Idle of Unit | Busy of Int".to_owned(),
            "parameter nodes : Loc Bag".to_owned(),
            "parameter home : Loc".to_owned(),
            "parameter next : Loc -> Loc".to_owned(),
            "parameter ann : Loc".to_owned(),
            "parameter bob : Loc".to_owned(),
            "input go : Int".to_owned(),
            "output out : Int".to_owned(),
        ];
        lines.extend(MESSAGES.iter().skip(1).map(|message| format!("internal {message} : Int")));
        lines.push(format!("let wrap n = if n >= {values} then n - {values} else n ;;"));
        lines.push(format!("class S = {} ;;", self.state(None)));
        lines.push(format!("class T = {} ;;", self.state(None)));
        lines.push(format!("class K k = {} ;;", self.state(Some("k"))));
        lines.extend(self.body.declarations());
        let mut parts: Vec<String> = Vec::new();
        self.processes(&mut lines, &mut parts);
        lines.push(format!("class Same = {} ;;", self.pick(&["S", "T", "P'state", "P'memory"])));
        lines.push(self.quotient());
        lines.push(
            "class Role = (\\slf. \\s. {if s = 0 then Idle () else Busy s}) o T ;;".to_owned(),
        );
        let filters = [("F k", "n = k", "S"), ("G", "true", "T"), ("H", "true", "S")];
        for (name, condition, state) in filters {
            let own = self.condition();
            let number = self.number();
            let base = self.base();
            lines.push(format!(
                "class {name} = (\\slf. \\n. \\s. if {condition} & {own} then {{{number}}} else \
                 {{}}) o ({base}, {state}) ;;"
            ));
        }
        lines.push(
            "class At l = (\\slf. \\n. if next slf = l then {n} else {}) o x'base ;;".to_owned(),
        );
        lines.push(
            "class Either b = (\\slf. \\n. if (n > 0) = b then {n} else {}) o go'base ;;"
                .to_owned(),
        );
        lines.push(
            "class Both = (\\slf. \\s. \\t. {{one := s; other := t}}) o (S, T) ;;".to_owned(),
        );
        parts.push(format!("((\\slf. \\n. \\s. {}) o (N, S))", self.sends(2)));
        for at in 0..MESSAGES.len() {
            let handler = self.handler(at);
            lines.push(format!("class H{at} = {handler} ;;"));
            parts.push(format!("H{at}"));
        }
        if self.once_in(8) {
            lines.push(self.sub_process());
            let begin = self.pick(&["go'base", "H", "G"]);
            let begin = if self.goes_on { "go'base" } else { begin };
            parts.push(format!("({begin} >>= Sub)"));
        }
        lines.extend(Claims::write(self.rng, values, CLAIMS));
        if !is_timed && self.once_in(5) {
            parts.push(self.action(&mut lines));
        }
        lines.push(self.main(&parts));
        lines.join("\n") + "\n"
    }

    /// Declares the process `P` with a number as its state, and `R` with a record. The main class
    /// may have them as parts.
    fn processes(&mut self, lines: &mut Vec<String>, parts: &mut Vec<String>) {
        let at = 1 + self.rng.below(3) as usize;
        let first = self.number();
        let second = self.number();
        let sends = if self.once_in(2) { self.sends(at) } else { "{}".to_owned() };
        lines.push(format!(
            "process P = \\slf. 0 on go slf n s = {first} on {} slf n s = ({second}, {sends}) ;;",
            MESSAGES[at]
        ));
        lines.push(format!(
            "process R = \\slf. {{one := 0; other := 0}} on {} slf n r = let s = r.other in \
             {{one := s; other := {}}} ;;",
            self.message(),
            self.number()
        ));
        parts.extend(["P", "R"].into_iter().filter(|_| self.once_in(3)).map(str::to_owned));
    }

    /// The class `Q`, which only claims observe. In some protocols it faults for some numbers.
    fn quotient(&mut self) -> String {
        let divisor = self.pick(&["(s + 1)", "(n + 1)", "(n + s + 1)", "(n - s)", "s", "n"]);
        let base = self.base();
        format!("class Q = (\\slf. \\n. \\s. {{n + 0 / {divisor}}}) o ({base}, S) ;;")
    }

    /// Declares an action that may happen once, and returns what a node does then.
    fn action(&mut self, lines: &mut Vec<String>) -> String {
        let fair = self.pick(&["fair ", "strongly fair ", "", ""]);
        lines.push(format!("{fair}action act : Int"));
        lines.push(
            "class Done = Memory (\\slf. false, \\slf. \\n. \\s. true, act'base) ;;".to_owned(),
        );
        let number = self.rng.below(self.values);
        let offers = format!("\\slf. \\done. if done then {{}} else {{{number}; 0}}");
        lines.push(format!("enable act from ({offers}) o Done ;;"));
        let sends = self.sends(0);
        format!("((\\slf. \\n. \\s. {sends}) o (act'base, S))")
    }

    /// The main class. At some nodes there may be no process, or one that halts.
    fn main(&mut self, parts: &[String]) -> String {
        let all = parts.join(" || ");
        let (last, others) = parts.split_last().expect("there is a class for each message");
        match self.rng.below(if self.has_home { 10 } else { 8 }) {
            0 => format!("main (Once ({all})) @ nodes"),
            1 => format!("main (({all}) until G) @ nodes"),
            8 => format!("main ({all}) @ {{home}}"),
            9 => format!("main ({}) @ nodes || ({last}) @ {{home}}", others.join(" || ")),
            _ => format!("main ({all}) @ nodes"),
        }
    }

    /// The class whose values are steps of the refined specification.
    fn step(&mut self) -> String {
        match self.rng.below(4) {
            0 => self.base(),
            1 => "out'base".to_owned(),
            _ => self.pick(&["G", "H", "G", "H", "N", "Q"]).to_owned(),
        }
    }

    /// A specification with one kind of step, which is possible in most states.
    fn refined(&mut self) -> String {
        let values = self.values;
        let change = self.number();
        let one = self.condition();
        let other = self.condition();
        let all: Vec<_> = (0..values).map(|value| value.to_string()).collect();
        let all = all.join("; ");
        format!(
            "specification g\nimport bag-filter\naction step : Int\n\
             let wrap n = if n >= {values} then n - {values} else n ;;\n\
             class A = Memory (\\slf. 0, \\slf. \\n. \\s. {change}, step'base) ;;\n\
             enable step from (\\slf. \\s. bag-filter {{{all}}} (\\n. {one} or {other})) o A ;;\n\
             main Null\n"
        )
    }

    /// The class of a sub-process.
    fn sub_process(&mut self) -> String {
        let at = 1 + self.rng.below(2) as usize;
        let condition = self.condition();
        let sends = self.sends(at);
        let message = MESSAGES[at];
        let class = format!(
            "(\\slf. \\n. \\s. if n = k or {condition} then {sends} else {{}}) o ({message}'base, S)"
        );
        match self.pick(&["always", "once", "until"]) {
            "once" => format!("class Sub k = Once ({class}) ;;"),
            "until" => format!("class Sub k = ({class}) until (F k) ;;"),
            _ => format!("class Sub k = {class} ;;"),
        }
    }

    fn configuration(&mut self, nodes: usize, is_timed: bool) -> String {
        let names = &["a", "b", "c"][..nodes];
        let next = if nodes == 2 { "b else a" } else { "b else if l = b then c else a" };
        let boot = self.once_in(4);
        let mut text = format!("boot = {boot}\n[locations]\n");
        for (at, name) in names.iter().enumerate() {
            text.push_str(&format!("{name} = \"127.0.0.1:{}\"\n", 7001 + at));
        }
        text.push_str("ann = \"127.0.0.1:7011\"\nbob = \"127.0.0.1:7012\"\n");
        text.push_str("[groups]\nexternal = [\"ann\", \"bob\"]\n");
        text.push_str("[parameters]\nhome = \"a\"\nann = \"ann\"\nbob = \"bob\"\n");
        text.push_str(&format!(
            "nodes = \"{{{}}}\"\nnext = '\\l. if l = a then {next}'\n",
            names.join("; ")
        ));
        let has_client = !is_timed && self.once_in(5);
        for _ in usize::from(has_client)..[1, 2, 2, 2, 3][self.rng.below(5) as usize] {
            let to = self.pick(names);
            let value = self.rng.below(self.values);
            text.push_str(&format!(
                "[[messages]]\nto = \"{to}\"\nheader = \"go\"\nvalue = \"{value}\"\n"
            ));
            if is_timed && self.once_in(4) {
                text.push_str(&format!("at = {}\n", self.pick(&["5", "10", "15"])));
            }
        }
        if has_client {
            let to = self.pick(&["'a'", "'b'", "['a', 'b']"]);
            let values = self.pick(&["['0']", "['1']", "['0', '1']"]);
            let times = self.pick(&["1", "1", "2", "'any'"]);
            text.push_str(&format!(
                "[[clients]]\nto = {to}\nheader = 'go'\nvalues = {values}\ntimes = {times}\n"
            ));
        }
        text.push_str("[verify]\n");
        text
    }
}
