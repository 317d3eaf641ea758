//! Random claims about the protocols of `protocols`: as people write them, or with quantifiers in
//! any order, predicates with parameters, `if`, `case`, lambdas and local definitions.

use evc_runtime::rng::Rng;

/// The maximum number of quantifiers over events in a proposition.
const EVENTS_MAX: u32 = 3;

/// What a proposition can observe: classes that produce numbers.
const CLASSES: [&str; 15] = [
    "go'base", "x'base", "x'base", "y'base", "z'base", "out'base", "out'base", "S", "T", "G", "H",
    "N", "Q", "P'state", "Same",
];

/// The variables that a proposition can use.
#[derive(Clone, Default)]
struct Known {
    events: Vec<String>,
    numbers: Vec<String>,
    locations: Vec<String>,
    booleans: Vec<String>,
}

/// Writes claims, and the definitions that they use.
pub(crate) struct Claims<'r> {
    rng: &'r mut Rng,
    /// How many numbers there are in states and messages.
    values: u64,
    /// The number of variables and definitions.
    count: u32,
    /// The number of quantifiers over events in the current claim.
    events: u32,
    lines: Vec<String>,
}

impl<'r> Claims<'r> {
    /// The lines of so many claims. An assumption may come before the last ones. The proposition
    /// `goal` can become true for good, and `avoided` says that it does not.
    pub(crate) fn write(rng: &'r mut Rng, values: u64, count: u64) -> Vec<String> {
        let mut claims = Self { rng, values, count: 0, events: 0, lines: Vec::new() };
        claims.goal();
        let assumed = claims.rng.below(4 * count);
        for number in 0..count {
            claims.events = 0;
            if number == assumed {
                claims.events = EVENTS_MAX - 2;
                let assumption = claims.proposition(2, &Known::default());
                claims
                    .lines
                    .push(format!("let assumed = true /\\ {assumption} ;;\nassume assumed"));
            }
            let name = format!("c{number}");
            let claim = match claims.rng.below(13) {
                0..4 => claims.property(number),
                4..7 => guarantee(&name, &claims.usual()),
                7 => guarantee(&name, &claims.linearizable()),
                _ => {
                    let depth = 2 + claims.rng.below(3) as u32;
                    guarantee(&name, &claims.proposition(depth, &Known::default()))
                }
            };
            claims.lines.push(claim);
        }
        claims.lines
    }

    /// Defines `goal` and `avoided`.
    fn goal(&mut self) {
        let first = self.word(&CLASSES);
        let second = self.word(&CLASSES);
        let relation = self.relation();
        let order = self.word(&["e1 before e2", "e1 l-before e2", "e1 <> e2", "e1 = e2"]);
        self.lines.push(format!(
            "let goal = exists e1 e2 : Event. exists x y : Int. {first} observes x @ e1 /\\ \
             {second} observes y @ e2 /\\ {order} /\\ x {relation} y ;;\nlet avoided = not goal ;;"
        ));
    }

    fn pick(&mut self, all: &[String]) -> Option<String> {
        all.get(self.rng.below(all.len().max(1) as u64) as usize).cloned()
    }

    fn word(&mut self, all: &[&'static str]) -> &'static str {
        all[self.rng.below(all.len() as u64) as usize]
    }

    fn relation(&mut self) -> &'static str {
        self.word(&["=", "=", "<>", "<", "<=", ">="])
    }

    fn name(&mut self, kind: &str) -> String {
        self.count += 1;
        format!("{kind}{}", self.count)
    }

    fn number(&mut self, known: &Known) -> String {
        match self.pick(&known.numbers) {
            Some(name) if self.rng.below(4) > 0 => name,
            _ => self.rng.below(self.values).to_string(),
        }
    }

    fn comparison(&mut self, known: &Known) -> String {
        let comparison =
            format!("{} {} {}", self.number(known), self.relation(), self.number(known));
        match self.pick(&known.booleans) {
            Some(boolean) if self.rng.below(2) == 0 => format!("({comparison}) = {boolean}"),
            _ => comparison,
        }
    }

    /// A class that produces numbers, which may have a known location or boolean as its argument.
    fn class(&mut self, known: &Known) -> String {
        match (self.pick(&known.locations), self.pick(&known.booleans), self.rng.below(4)) {
            (Some(location), _, 0) => format!("(At {location})"),
            (_, Some(boolean), 1) => format!("(Either {boolean})"),
            _ => self.word(&CLASSES).to_owned(),
        }
    }

    fn atom(&mut self, known: &Known) -> String {
        let Some(one) = self.pick(&known.events) else { return self.comparison(known) };
        let other = self.pick(&known.events).filter(|other| *other != one);
        match (self.rng.below(12), other, self.pick(&known.locations)) {
            (0..3, ..) => format!("{} observes {} @ {one}", self.class(known), self.number(known)),
            (3..6, Some(other), _) => format!("{one} before {other}"),
            (6, Some(other), _) => format!("{one} l-before {other}"),
            (7, Some(other), _) => format!("{one} = {other}"),
            (8, Some(other), _) => format!("location {one} = location {other}"),
            (7..10, _, Some(location)) => format!("location {one} = {location}"),
            (9, ..) => format!("location {one} = home"),
            _ => self.comparison(known),
        }
    }

    fn proposition(&mut self, depth: u32, known: &Known) -> String {
        if depth == 0 {
            return self.atom(known);
        }
        if self.rng.below(8) == 0 {
            return self.few(depth, known);
        }
        if self.events < EVENTS_MAX && (known.events.is_empty() || self.rng.below(2) == 0) {
            return self.observation(depth, known);
        }
        let part = |this: &mut Self| this.proposition(depth - 1, known);
        match self.rng.below(13) {
            0 | 1 => format!("({} /\\ {})", part(self), part(self)),
            2 | 3 => format!("({} \\/ {})", part(self), part(self)),
            4 | 5 => format!("({} => {})", part(self), part(self)),
            6 => format!("(not (true /\\ {}))", part(self)),
            7 => format!("({} <=> {})", part(self), part(self)),
            8 => {
                let condition = self.comparison(known);
                format!(
                    "(if {condition} then true /\\ {} else true /\\ {})",
                    part(self),
                    part(self)
                )
            }
            9 | 10 => self.local(depth, known),
            11 => self.predicate(depth, known),
            _ => self.atom(known),
        }
    }

    /// A quantifier over locations or booleans.
    fn few(&mut self, depth: u32, known: &Known) -> String {
        let quantifier = self.word(&["forall", "exists"]);
        let ty = self.word(&["Loc", "Bool"]);
        let name = self.name("v");
        let mut inner = known.clone();
        let variables = if ty == "Loc" { &mut inner.locations } else { &mut inner.booleans };
        variables.push(name.clone());
        format!("({quantifier} {name} : {ty}. {})", self.proposition(depth, &inner))
    }

    /// A class at a new event, with its number or its record as a new variable. The quantifiers are
    /// in any order, and mostly of the same kind.
    fn observation(&mut self, depth: u32, known: &Known) -> String {
        self.events += 1;
        let event = self.name("e");
        let value = self.name("n");
        let is_record = self.rng.below(5) == 0;
        let (class, pattern) = match self.rng.below(10) {
            _ if is_record => (self.word(&["Both", "R'state"]).to_owned(), value.clone()),
            0 => ("Role".to_owned(), format!("(Busy {value})")),
            _ => (self.class(known), value.clone()),
        };
        let ty = if is_record { "Pair" } else { "Int" };
        let kind = self.word(&["forall", "exists"]);
        let other = if self.rng.below(6) == 0 { self.word(&["forall", "exists"]) } else { kind };
        let mut inner = known.clone();
        inner.events.push(event.clone());
        if is_record {
            inner.numbers.extend([format!("{value}.one"), format!("{value}.other")])
        } else {
            inner.numbers.push(value.clone())
        }
        let body = self.proposition(depth - 1, &inner);
        let quantifiers = match self.rng.below(3) {
            0 => format!("{other} {value} : {ty}. {kind} {event} : Event."),
            _ => format!("{kind} {event} : Event. {other} {value} : {ty}."),
        };
        let connective = if kind == "forall" { "=>" } else { "/\\" };
        format!("({quantifiers} {class} observes {pattern} @ {event} {connective} {body})")
    }

    /// A proposition with a new name for a number.
    fn local(&mut self, depth: u32, known: &Known) -> String {
        let name = self.name("m");
        let value = self.number(known);
        let mut inner = known.clone();
        inner.numbers.push(name.clone());
        let body = format!("(true /\\ {})", self.proposition(depth - 1, &inner));
        match self.rng.below(4) {
            0 => format!("(let {name} = {value} in {body})"),
            1 => format!("({body} where {name} = {value})"),
            2 => format!("((\\{name}. {body}) {value})"),
            _ => {
                let condition = self.comparison(known);
                let other = self.atom(known);
                let chosen = format!("if {condition} then inl {value} else inr ()");
                format!("(case {chosen} of inl {name} => {body} of inr _ => (true /\\ {other}))")
            }
        }
    }

    /// A predicate of a number and an event.
    fn predicate(&mut self, depth: u32, known: &Known) -> String {
        let Some(event) = self.pick(&known.events) else { return self.atom(known) };
        let name = self.name("p");
        let argument = self.number(known);
        let inner =
            Known { events: vec!["e".into()], numbers: vec!["n".into()], ..Known::default() };
        let body = self.proposition(depth - 1, &inner);
        self.lines.push(format!("let {name} (n : Int) (e : Event) = true /\\ {body} ;;"));
        format!("({name} {argument} {event})")
    }

    /// A property of one of the six forms. Its body may speak of other events. If it speaks only of
    /// what single nodes receive, its name begins with `local`.
    fn property(&mut self, number: u64) -> String {
        let class = self.word(&[
            "K k", "F k", "x'base", "out'base", "S", "T", "G", "H", "N", "Q", "P'state", "Same",
        ]);
        let state = self.word(&["S", "T", "K k", "P'state", "Same"]);
        let relation = self.relation();
        let bound = self.rng.below(self.values);
        let form = self.rng.below(9);
        let is_unary = matches!(form, 0 | 1 | 7);
        let is_usual = self.rng.below(4) > 0;
        let body = match is_unary {
            true if is_usual => format!("x {relation} {bound}"),
            false if is_usual => format!("x {relation} y"),
            _ => {
                let names = if is_unary { &["x"][..] } else { &["x", "y"] };
                let numbers = names.iter().map(ToString::to_string).collect();
                self.events = EVENTS_MAX - 1;
                self.proposition(2, &Known { numbers, ..Known::default() })
            }
        };
        let is_local = is_usual && form < 7 && class != "out'base";
        let name = format!("{}{number}", if is_local { "local" } else { "c" });
        match form {
            0 | 1 => format!("invariant {name} on x in {class} == {body} ;;"),
            2 => format!("ordering {name} on x then y in {class} == {body} ;;"),
            3 => format!("consistency {name} on x and y in {class} == {body} ;;"),
            4 => format!("memory {name} on x then y in {class} with n in G == n {relation} y ;;"),
            5 | 6 => {
                let condition = self.word(&["true", "n > s", "n = s"]);
                format!(
                    "progress {name} on x then y in {state} with n in H and condition (s). {condition} == {body} ;;"
                )
            }
            7 => format!("convergence {name} on x in {state} == {body} ;;"),
            _ => format!("convergence {name} on x and y in {state} == {body} ;;"),
        }
    }

    /// Something that is seen at an event.
    fn seen(&mut self, value: &str, event: &str) -> String {
        let class = match self.rng.below(8) {
            0 => self.word(&["(K k)", "(F k)"]),
            _ => self.word(&CLASSES),
        };
        format!("{class} observes {value} @ {event}")
    }

    /// A proposition as people write them.
    fn usual(&mut self) -> String {
        let relation = self.relation();
        let first = self.seen("x", "e1");
        let second = self.seen("y", "e2");
        let third = self.seen("x", "e2");
        let order = self.word(&["e2 before e1", "e2 before e1", "e1 before e2", "e2 l-before e1"]);
        let every = format!("forall e1 : Event. forall x : Int. {first} =>");
        let pairs = format!("forall e1 e2 : Event. forall x y : Int. {first} /\\ {second} =>");
        let statement = match self.rng.below(12) {
            0 | 1 => format!("{every} exists e2 : Event. {third} /\\ {order}"),
            2 => format!(
                "{every} forall e3 : Event. forall y : Int. H observes y @ e3 /\\ e1 l-before e3 => \
                 exists e2 : Event. {third} /\\ e1 l-before e2 /\\ e2 l-before e3"
            ),
            3 => format!("{every} exists e2 : Event. {third}"),
            4 => format!("{every} exists e2 : Event. exists y : Int. {second} /\\ x {relation} y"),
            5 => {
                format!("exists e1 e2 : Event. exists x y : Int. {first} /\\ {second} /\\ {order}")
            }
            6 => format!("exists y : Int. {every} x = y"),
            7 => format!("exists l : Loc. {every} location e1 = l"),
            8 => format!("{pairs} x <> y \\/ e1 = e2"),
            9 => format!("{pairs} e1 = e2 \\/ e1 before e2 \\/ e2 before e1"),
            10 => format!("{pairs} {order} => x {relation} y"),
            _ => format!("{pairs} x {relation} y"),
        };
        if statement.contains(" k)") { format!("forall k : Int. {statement}") } else { statement }
    }

    /// That some messages are the calls of an object, and others their answers.
    fn linearizable(&mut self) -> String {
        let requests = self.name("Requests");
        let answers = self.name("Answers");
        let answered = self.word(&["x'base", "y'base", "G", "H"]);
        let result = self.word(&["0", "n", "s"]);
        self.lines.push(format!("class {requests} = (\\slf. \\n. {{(n, n)}}) o go'base ;;"));
        self.lines.push(format!(
            "class {answers} = (\\slf. \\n. \\s. {{(n, {result})}}) o ({answered}, S) ;;"
        ));
        let perform = self.word(&["(0, s)", "(n, s)", "(s, n)", "(s, wrap (s + 1))"]);
        format!("linearizable {requests} {answers} 0 (\\n. \\s. {perform})")
    }
}

fn guarantee(name: &str, proposition: &str) -> String {
    format!("let {name} : Prop = {proposition} ;;\nguarantee {name}")
}
