//! Near copies: functions, classes and processes that differ from another one in one word.
//!
//! A compiler that shares equivalent code must not share these. A copy is drawn with the random
//! choices of its original, except for one. So it is well typed, and each word that the generator
//! chooses can be the one that differs.

use std::collections::BTreeSet;

use super::{Detour, Direction, Message, Origin, Size, Writer};
use crate::types::{Declared, Ty};

/// The number of originals in a specification.
const ORIGINALS: usize = 3;

/// The maximum number of near copies of one original.
const COPIES_MAX: usize = 4;

/// The number of attempts to draw them. Most changed choices change more than one word.
const ATTEMPTS: usize = 40;

/// The declarations of an original and its near copies, and the classes that show their values.
#[derive(Default)]
struct Family {
    lines: Vec<String>,
    main: Vec<String>,
}

impl Writer<'_> {
    /// The whole text of a specification with near copies.
    pub fn near_copies(mut self) -> String {
        // A fault in one copy would hide the results of all.
        self.mixture.faults = 0;
        self.mixture.has_copies = true;
        let mut lines = self.types_and_parameters();
        lines.extend(self.messages(Size::Small));
        lines.extend(self.alternatives());
        lines.extend(self.enables());
        let mut main = Vec::new();
        for number in 0..ORIGINALS {
            let mut inputs = self.messages.clone();
            inputs.retain(|message| message.direction == Direction::Input);
            let input = self.one_of(&inputs);
            let any = self.data_type();
            let element = self.element_type();
            let ty = self.one_of(&[Ty::Bool, Ty::Int, couple(), input.ty.clone(), element, any]);
            let name = format!("copy{number}");
            lines.push(format!("output {name} : {ty}"));
            let family = match self.below(6) {
                0 => self.copied_functions(&name, &input, &ty),
                1 => self.copied_arguments(&name, &input, &ty),
                2 => self.copied_processes(&name, &input, &ty),
                3 => self.copied_spawned_classes(&name, &input, &ty),
                _ => self.copied_classes(&name, &ty),
            };
            lines.extend(family.lines);
            main.extend(family.main);
        }
        // An input has no component that sends it.
        if self.one_in(4) {
            main.push("((\\slf. \\it. {(0, c, MSG (``in0``, it))}) o in0'base)".to_owned());
        }
        lines.push(format!("main {}\n", main.join("\n  || ")));
        self.with_head(&lines.join("\n"))
    }

    /// Declares parameters, fields and inputs of equal or rare types, so that a copy can name
    /// another one than its original.
    fn alternatives(&mut self) -> Vec<String> {
        let rare = self.one_of(&[Ty::Tok, Ty::Str, Ty::Real, Ty::Declared(Declared::Shape)]);
        let mut lines = vec!["type Couple = {one : Int; other : Int}".to_owned()];
        for name in ["least", "most"] {
            lines.push(format!("parameter {name} : Int"));
            self.declare(name, &Ty::Int, Origin::Part);
        }
        for (name, ty) in [("in2", couple()), ("in3", rare)] {
            lines.push(format!("input {name} : {ty}"));
            self.mixture.data.push(ty.clone());
            self.messages.push(Message { direction: Direction::Input, name: name.into(), ty });
        }
        lines
    }

    /// Functions that are applied twice, so that a large `let` is not inlined. A `letrec` never is.
    fn copied_functions(&mut self, output: &str, input: &Message, ty: &Ty) -> Family {
        let keyword = self.one_of(&["let", "letrec"]);
        let texts = self.with_near_copies(|this| {
            let first = this.parameter(&input.ty);
            let second = this.parameter(&Ty::Int);
            format!("{first} {second} : {ty} = {}", this.expr(ty, 2))
        });
        let mut family = Family::default();
        for (number, text) in texts.iter().enumerate() {
            let name = format!("{output}_{number}");
            family.lines.push(format!("{keyword} {name} {text} ;;"));
            let sends = format!("{output}'send c ({name} it 1); {output}'send c ({name} it p)");
            family.main.push(format!("((\\slf. \\it. {{{sends}}}) o {}'base)", input.name));
        }
        family
    }

    /// Functions and values as the arguments of one class.
    fn copied_arguments(&mut self, output: &str, input: &Message, ty: &Ty) -> Family {
        let Message { name, ty: of, .. } = input;
        let texts = self.with_near_copies(|this| {
            let value = this.constant(ty);
            format!("{value} (\\{}. {})", this.parameter(of), this.expr(ty, 2))
        });
        let sends = format!("{output}'send c value; {output}'send c (function it)");
        let class = format!(
            "class Apply_{output} (value : {ty}) (function : {of} -> {ty}) = \
             (\\slf. \\it. {{{sends}}}) o {name}'base ;;"
        );
        let main = texts.iter().map(|text| format!("(Apply_{output} {text})")).collect();
        Family { lines: vec![class], main }
    }

    fn copied_classes(&mut self, output: &str, ty: &Ty) -> Family {
        let texts = self.with_near_copies(|this| match this.below(3) {
            0 => {
                let kind = this.one_of(&["State", "Memory"]);
                this.state(kind, ty, 0)
            }
            1 => {
                let class = this.class_of(ty, 0);
                this.restricted(&class, ty, 0)
            }
            _ => this.class_of(ty, 1),
        });
        let mut family = Family::default();
        for (number, text) in texts.iter().enumerate() {
            family.lines.push(format!("class Class_{output}_{number} = {text} ;;"));
            family.main.push(shown(output, &format!("Class_{output}_{number}")));
        }
        family
    }

    fn copied_spawned_classes(&mut self, output: &str, input: &Message, ty: &Ty) -> Family {
        let texts = self.with_near_copies(|this| {
            format!("{} = {}", this.parameter(&input.ty), this.class_of(ty, 1))
        });
        let mut family = Family::default();
        for (number, text) in texts.iter().enumerate() {
            let name = format!("Child_{output}_{number}");
            family.lines.push(format!("class {name} {text} ;;"));
            family.main.push(shown(output, &format!("Once({}'base) >>= {name}", input.name)));
        }
        family
    }

    fn copied_processes(&mut self, output: &str, input: &Message, ty: &Ty) -> Family {
        let texts = self.with_near_copies(|this| {
            let first = this.of_location(ty, 0);
            format!("{first}\n{}", this.handler(&input.name, &input.ty, ty, true))
        });
        let mut family = Family::default();
        for (number, text) in texts.iter().enumerate() {
            let name = format!("Server_{output}_{number}");
            let show = format!("on out0 slf _ s = {{{output}'send c s}}");
            family.lines.push(format!("process {name} = {text}\n  {show} ;;"));
            family.main.push(shown(output, &format!("{name}'state")));
            family.main.push(name);
        }
        family
    }

    /// A text, followed by near copies of it. No two of these make the same change.
    fn with_near_copies(&mut self, write: impl Fn(&mut Self) -> String) -> Vec<String> {
        let start = self.rng.clone();
        let names = self.names;
        self.choices = 0;
        let original = self.scoped(&write);
        let choices = self.choices;
        let mut rng = self.rng.clone();
        let mut changes = BTreeSet::new();
        let mut copies = Vec::new();
        for _ in 0..ATTEMPTS {
            if copies.len() == COPIES_MAX {
                break;
            }
            *self.rng = start.clone();
            self.names = names;
            self.choices = 0;
            self.detour = Some(Detour { choice: rng.below(choices), shift: rng.below(64) });
            let copy = self.scoped(&write);
            if change(&original, &copy).is_some_and(|change| changes.insert(change)) {
                copies.push(copy);
            }
        }
        self.detour = None;
        *self.rng = rng;
        [vec![original], copies].concat()
    }
}

/// A record whose fields have one type.
fn couple() -> Ty {
    Ty::record("Couple", [("one", Ty::Int), ("other", Ty::Int)])
}

/// The class that sends the values of another one as an output.
fn shown(output: &str, class: &str) -> String {
    format!("((\\slf. \\it. {{{output}'send c it}}) o ({class}))")
}

/// The old and the new word, if a copy differs only in occurrences of one word.
fn change(original: &str, copy: &str) -> Option<(String, String)> {
    let words = |text: &str| -> Vec<String> {
        text.split(|it: char| " \n()[]{},;".contains(it)).map(str::to_owned).collect()
    };
    let old = words(original);
    let new = words(copy);
    if old.len() != new.len() {
        return None;
    }
    let mut changes = old.into_iter().zip(new).filter(|(old, new)| old != new);
    let first = changes.next()?;
    changes.all(|other| other == first).then_some(first)
}
