//! Random propositions about the events of a run: quantifiers in any order, predicates with
//! parameters, `if`, and local definitions.

use evc_runtime::rng::Rng;

/// The maximum number of quantifiers over events in a proposition.
const EVENTS_MAX: u32 = 3;

/// What a proposition can observe: classes that produce numbers.
const CLASSES: [&str; 9] = ["go'base", "x'base", "x'base", "y'base", "z'base", "S", "T", "G", "H"];

/// The variables that a proposition can use.
#[derive(Clone, Default)]
struct Known {
    events: Vec<String>,
    numbers: Vec<String>,
}

/// Writes propositions, and the predicates that they use.
pub(crate) struct Claims<'r> {
    rng: &'r mut Rng,
    /// How many numbers there are in states and messages.
    values: u64,
    /// The number of variables and predicates.
    count: u32,
    /// The number of quantifiers over events.
    events: u32,
    predicates: Vec<String>,
}

impl<'r> Claims<'r> {
    /// A proposition, after the predicates that it uses. All names begin with `prefix`.
    pub(crate) fn write(rng: &'r mut Rng, values: u64, prefix: &str) -> (Vec<String>, String) {
        let mut claims = Self { rng, values, count: 0, events: 0, predicates: Vec::new() };
        let depth = 2 + claims.rng.below(3) as u32;
        let proposition = claims.proposition(depth, &Known::default(), prefix);
        (claims.predicates, proposition)
    }

    fn pick<'a>(&mut self, all: &'a [String]) -> Option<&'a str> {
        let place = self.rng.below(all.len().max(1) as u64) as usize;
        all.get(place).map(String::as_str)
    }

    fn word(&mut self, all: &[&'static str]) -> &'static str {
        all[self.rng.below(all.len() as u64) as usize]
    }

    fn name(&mut self, kind: &str) -> String {
        self.count += 1;
        format!("{kind}{}", self.count)
    }

    fn number(&mut self, known: &Known) -> String {
        match self.pick(&known.numbers) {
            Some(name) if self.rng.below(4) > 0 => name.to_owned(),
            _ => self.rng.below(self.values).to_string(),
        }
    }

    fn comparison(&mut self, known: &Known) -> String {
        let (one, other) = (self.number(known), self.number(known));
        format!("{one} {} {other}", self.word(&["=", "=", "<>", "<", "<="]))
    }

    fn atom(&mut self, known: &Known) -> String {
        let (Some(one), Some(other)) =
            (self.pick(&known.events).map(str::to_owned), self.pick(&known.events))
        else {
            return self.comparison(known);
        };
        match self.rng.below(9) {
            0..3 => {
                let (class, number) = (self.word(&CLASSES), self.number(known));
                format!("{class} observes {number} @ {one}")
            }
            3 | 4 if one != other => format!("{one} before {other}"),
            5 if one != other => format!("{one} l-before {other}"),
            6 if one != other => format!("{one} = {other}"),
            7 => format!("location {one} = home"),
            _ => self.comparison(known),
        }
    }

    fn proposition(&mut self, depth: u32, known: &Known, prefix: &str) -> String {
        if depth == 0 {
            return self.atom(known);
        }
        if self.events < EVENTS_MAX && (known.events.is_empty() || self.rng.below(2) == 0) {
            return self.observation(depth, known, prefix);
        }
        let part = |this: &mut Self| this.proposition(depth - 1, known, prefix);
        match self.rng.below(11) {
            0 | 1 => format!("({} /\\ {})", part(self), part(self)),
            2 | 3 => format!("({} \\/ {})", part(self), part(self)),
            4 | 5 => format!("({} => {})", part(self), part(self)),
            6 => format!("(not (true /\\ {}))", part(self)),
            7 => {
                let condition = self.comparison(known);
                format!("(if {condition} then {} else {})", part(self), part(self))
            }
            8 => self.local(depth, known, prefix),
            9 => self.predicate(depth, known, prefix),
            _ => self.atom(known),
        }
    }

    /// A class at a new event, with its value as a new variable. The quantifiers are in any order,
    /// and mostly of the same kind.
    fn observation(&mut self, depth: u32, known: &Known, prefix: &str) -> String {
        self.events += 1;
        let (event, number, class) = (self.name("e"), self.name("n"), self.word(&CLASSES));
        let kind = self.word(&["forall", "exists"]);
        let other = if self.rng.below(6) == 0 { self.word(&["forall", "exists"]) } else { kind };
        let mut inner = known.clone();
        inner.events.push(event.clone());
        inner.numbers.push(number.clone());
        let body = self.proposition(depth - 1, &inner, prefix);
        let quantifiers = match self.rng.below(3) {
            0 => format!("{other} {number} : Int. {kind} {event} : Event."),
            _ => format!("{kind} {event} : Event. {other} {number} : Int."),
        };
        let connective = if kind == "forall" { "=>" } else { "/\\" };
        format!("({quantifiers} {class} observes {number} @ {event} {connective} {body})")
    }

    fn local(&mut self, depth: u32, known: &Known, prefix: &str) -> String {
        let (name, value) = (self.name("m"), self.number(known));
        let mut inner = known.clone();
        inner.numbers.push(name.clone());
        format!("(let {name} = {value} in {})", self.proposition(depth - 1, &inner, prefix))
    }

    /// A predicate of a number and an event.
    fn predicate(&mut self, depth: u32, known: &Known, prefix: &str) -> String {
        let Some(event) = self.pick(&known.events).map(str::to_owned) else {
            return self.atom(known);
        };
        let (name, argument) = (format!("{prefix}-{}", self.name("p")), self.number(known));
        let inner = Known { events: vec!["e".to_owned()], numbers: vec!["n".to_owned()] };
        let body = self.proposition(depth - 1, &inner, prefix);
        self.predicates.push(format!("let {name} (n : Int) (e : Event) = true /\\ {body} ;;"));
        format!("({name} {argument} {event})")
    }
}
