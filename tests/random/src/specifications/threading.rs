//! State threading: one record is the state, and small functions return its next version, with or
//! without instructions. Generated Rust updates such a record in place.
//!
//! All earlier versions stay in scope, so that code often reads a field after it has changed.
//! Instructions are sent in any order, twice, or not at all. Changes reach into the payloads and
//! entries of the record.

use super::{Direction, LOOPS_MAX, Message, Old, Origin, Size, Writer};
use crate::signatures::{Function, Source};
use crate::types::{Declared, Ty, ballot};

/// The number of functions of a specification, and of its inputs beyond the usual ones.
const FUNCTIONS: usize = 6;
const INPUTS: usize = 3;

/// The type of a step: the next version of a record, and instructions.
fn step(state: &Ty) -> Ty {
    state.clone().and(Ty::Instruction.bag())
}

fn field<'t>(ty: &'t Ty, name: &str) -> Option<&'t Ty> {
    let Ty::Record(record) = ty else { return None };
    record.fields.iter().find(|(field, _)| field == name).map(|(_, ty)| ty)
}

fn whole(text: String, ty: &Ty) -> Old {
    Old { text, ty: ty.clone(), parts: Vec::new() }
}

impl Writer<'_> {
    /// The whole text of such a specification.
    pub fn threading(mut self) -> String {
        let key = if self.one_in(4) { Ty::Int.list() } else { Ty::Int };
        let fields = [
            ("term", Ty::Int),
            ("entries", key.map(self.element_type())),
            ("nest", self.container(2)),
            ("other", self.data_type()),
            ("post", Ty::Declared(Declared::Post)),
            ("promised", ballot()),
            ("accepted", ballot()),
        ];
        let state = &Ty::record("Store", fields.into_iter().take(self.one_of(&[3, 5, 5, 6, 7])));
        self.mixture.store = state.clone();
        let mut lines = self.types_and_parameters();
        lines.insert(2, "data Post = Vacant | Held of Ballot | Sought of Int Set".to_owned());
        lines.extend(self.messages(Size::Small));
        for number in 0..INPUTS {
            let name = format!("more{number}");
            let ty = if self.one_in(3) { ballot() } else { Ty::Int.and(self.data_type()) };
            lines.push(format!("input {name} : {ty}"));
            self.messages.push(Message { direction: Direction::Input, name, ty });
        }
        lines.push(format!("let first : {state} = {} ;;", self.constant(state)));
        self.declare_parameter("first", state);
        lines.extend(self.accessors(state));
        lines.extend((0..FUNCTIONS).map(|number| self.threading_function(number, state)));
        lines.push(format!("output shown : {state}"));
        lines.push("process Server = \\slf. first".to_owned());
        for Message { direction, name, ty } in self.messages.clone() {
            if direction != Direction::Output {
                lines.push(self.scoped(|this| {
                    this.bind_location();
                    let message = this.parameter(&ty);
                    let old = this.bind_old(state);
                    let body = this.step_from(&old, &[], 3);
                    format!("  on {name} slf {message} ({} : {state}) = {body}", old.text)
                }));
            }
        }
        lines.push("  on out0 slf _ s = {shown'send c s} ;;".to_owned());
        lines.extend(self.enables());
        // Another class reads the state before or after the event.
        let reader = self.one_of(&["", "", "memory", "state"]);
        lines.push(match reader {
            "" => "main Server\n".to_owned(),
            _ => format!(
                "main Server || ((\\slf. \\_. \\s. {{shown'send c s}}) o (go'base, Server'{reader}))\n"
            ),
        });
        self.with_head(&lines.join("\n"))
    }

    /// A type with a ballot or a list in a payload or an entry, at most `depth` levels further in.
    fn container(&mut self, depth: u32) -> Ty {
        let content = match self.below(7) {
            0 | 1 if depth > 0 => self.container(depth - 1),
            2 => Ty::Declared(Declared::Post),
            3 => Ty::Int.list(),
            _ => ballot(),
        };
        match self.below(7) {
            0 => content.option(),
            1 => Ty::Int.or(content),
            2 => Ty::Str.map(content),
            _ => Ty::Int.map(content),
        }
    }

    /// Functions that read and store the entries of the field `nest`, and the payload of `post`.
    fn accessors(&mut self, state: &Ty) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(Ty::Map(_, value)) = field(state, "nest") {
            let default = self.constant(value);
            let size = self.measure("it", value);
            lines.push(format!("let nested key (s : {state}) = map-get {default} key s.nest ;;"));
            lines.push(format!(
                "let set_nested key (it : {value}) (s : {state}) = {{s with nest := \
                 if {size} = 2 then map-remove key s.nest else map-put key it s.nest}} ;;"
            ));
        }
        if field(state, "post").is_some() {
            lines.push(self.looped(|this| {
                let held = this.bind_accumulator(&ballot());
                let stored = format!("{{s with post := Held {}}}", this.version(&held, 0));
                let next = this.bind_accumulator(state);
                let changed = this.changed(&next, 1);
                let head = format!("hold ({} : Ballot) (s : {state})", held.text);
                format!("let {head} = let {} = {stored} in {changed} ;;", next.text)
            }));
        }
        lines
    }

    /// A function of some value and a record. The first ones mostly read, and the last ones step.
    fn threading_function(&mut self, number: usize, state: &Ty) -> String {
        let name = format!("helper{number}");
        let record = &if self.one_in(5) { ballot() } else { state.clone() };
        let result = match number + self.below(3) {
            0 | 1 => self.any_type(),
            2 => Ty::Instruction.bag(),
            3 | 4 => record.clone(),
            _ => step(record),
        };
        let is_recursive = result == step(record) && self.one_in(5);
        let other = match self.below(8) {
            _ if is_recursive => Ty::Int,
            0 => record.clone(),
            1 => ballot(),
            _ => self.any_type(),
        };
        let text = self.looped(|this| {
            let first = this.bind_accumulator(&other).text;
            let old = this.bind_accumulator(record);
            let head = format!("{name} ({first} : {other}) ({} : {record}) : {result}", old.text);
            if is_recursive {
                let call = format!("{name} (imin {first} 3 - 1) {}", this.version(&old, 1));
                let rest = this.after_step(&call, record, &[], 1);
                return format!(
                    "letrec {head} = if {first} <= 0 then ({}, {{}}) else {rest} ;;",
                    old.text
                );
            }
            let body = match &result {
                _ if result == *record => this.version(&old, 2),
                _ if result == step(record) => this.step_from(&old, &[], 2),
                _ => this.expr(&result, 2),
            };
            format!("let {head} = {body} ;;")
        });
        let params = vec![other, record.clone()];
        self.helpers.push(Function {
            name,
            params,
            result,
            is_partial: false,
            source: Source::Random,
        });
        text
    }

    /// A call of a function with that result on a record.
    fn call_on(&mut self, old: &Old, result: &Ty) -> Option<String> {
        let mut functions = self.helpers.clone();
        functions.retain(|it| it.result == *result && it.params[1] == old.ty);
        let Function { name, params, .. } = self.any_of(&functions)?;
        Some(format!("({name} {} {})", self.expr(&params[0], 1), old.text))
    }

    /// A later version of a value.
    fn version(&mut self, old: &Old, depth: u32) -> String {
        let Old { text, ty, .. } = old;
        let less = depth.saturating_sub(1);
        match (self.below(10), ty) {
            (0..=2, _) if let Some(call) = self.call_on(old, ty) => call,
            (3, _) if depth > 0 => self.around(1, &|this| this.version(old, less)),
            (4, _) if depth > 0 => {
                let first = self.version(old, less);
                self.scoped(|this| {
                    let next = this.bind_accumulator(ty);
                    format!("(let {} = {first} in {})", next.text, this.version(&next, less))
                })
            }
            (5, _) if field(ty, "post").is_some() && self.one_in(3) => self.scoped(|this| {
                let held = this.bind_accumulator(&ballot());
                let call = format!("hold {} {text}", this.version(&held, less));
                format!("(case {text}.post of Held {} => {call} of _ => {text})", held.text)
            }),
            (6, _)
                if let Some(Ty::Map(key, value)) = field(ty, "nest")
                    && self.one_in(2) =>
            {
                let [read, written] = self.keys(key);
                let store = |new: &str| format!("(set_nested {written} {new} {text})");
                self.found_version(&format!("nested {read} {text}"), value, text, &store)
            }
            (choice @ (0 | 5 | 6), _)
                if let name = if choice == 5 { "post" } else { "nest" }
                    && let Some(container) = field(ty, name) =>
            {
                let container = whole(format!("{text}.{name}"), container);
                self.inner_version(&container, &|new| format!("{{{text} with {name} := {new}}}"))
            }
            (0..=8, Ty::Record(record)) => {
                let mut fields = record.fields.clone();
                fields.rotate_left(self.below(record.fields.len()));
                fields.truncate(self.one_of(&[1, 2, 2, 3]));
                let changes = fields.iter().map(|(name, ty)| {
                    format!(
                        "{name} := {}",
                        self.version(&whole(format!("{text}.{name}"), ty), less)
                    )
                });
                format!("{{{text} with {}}}", changes.collect::<Vec<_>>().join("; "))
            }
            (0..=6, Ty::Declared(Declared::Post) | Ty::Map(..) | Ty::Sum(..))
                if !ty.is_bounded() =>
            {
                self.inner_version(old, &str::to_owned)
            }
            _ => self.changed(old, 1),
        }
    }

    /// A change of a payload or an entry, and the code that will `store` its container.
    fn inner_version(&mut self, old: &Old, store: &dyn Fn(&str) -> String) -> String {
        let constructors = match &old.ty {
            Ty::Map(key, value) => return self.entry_version(&old.text, key, value, store),
            Ty::Sum(left, right) => vec![("inl", Ty::clone(left)), ("inr", Ty::clone(right))],
            _ => Declared::Post.constructors(),
        };
        let arms = constructors.into_iter().map(|(name, ty)| {
            self.scoped(|this| {
                if ty == Ty::Unit {
                    return format!("of {name} _ => {}", store(&this.constant(&old.ty)));
                }
                let payload = this.bind_accumulator(&ty);
                let depth = this.one_of(&[0, 0, 1]);
                let new = format!("({name} {})", this.version(&payload, depth));
                format!("of {name} {} => {}", payload.text, store(&new))
            })
        });
        format!("(case {} {})", old.text, arms.collect::<Vec<_>>().join(" "))
    }

    fn entry_version(
        &mut self,
        map: &str,
        key: &Ty,
        value: &Ty,
        store: &dyn Fn(&str) -> String,
    ) -> String {
        let [read, written] = self.keys(key);
        let default = self.constant(value);
        let put = |new: &str| store(&format!("(map-put {written} {new} {map})"));
        let found = match self.below(9) {
            0 => format!("outl (map-find {read} {map})"),
            1..=4 => format!("map-get {default} {read} {map}"),
            _ => {
                return self.scoped(|this| {
                    let old = this.bind_accumulator(value);
                    let [present, absent] = [this.version(&old, 0), default].map(|new| put(&new));
                    let arms = format!("of inl {} => {present} of inr _ => {absent}", old.text);
                    format!("(case map-find {read} {map} {arms})")
                });
            }
        };
        self.found_version(&found, value, &store(map), &put)
    }

    /// Code that will `store` a version of a value that it has found, or else gives `unchanged`.
    fn found_version(
        &mut self,
        found: &str,
        ty: &Ty,
        unchanged: &str,
        store: &dyn Fn(&str) -> String,
    ) -> String {
        self.scoped(|this| {
            let old = this.bind_accumulator(ty);
            let depth = this.one_of(&[0, 0, 1]);
            let mut stored = store(&this.version(&old, depth));
            if this.one_in(3) {
                stored = format!("if {} then {stored} else {unchanged}", this.expr(&Ty::Bool, 1));
            }
            format!("(let {} = {found} in {stored})", old.text)
        })
    }

    /// The key that a change reads and the one that it writes, which are mostly the same.
    fn keys(&mut self, ty: &Ty) -> [String; 2] {
        let depth = self.one_of(&[0, 0, 1]);
        let read = self.expr(ty, depth);
        let written = if self.one_in(8) { self.expr(ty, 0) } else { read.clone() };
        [read, written]
    }

    /// A step from a record. `bags` are the names of the instructions so far.
    fn step_from(&mut self, old: &Old, bags: &[String], depth: u32) -> String {
        let Some(less) = depth.checked_sub(1) else { return self.last_step(old, bags) };
        let ty = &old.ty;
        match self.below(12) {
            0..=3 if let Some(call) = self.call_on(old, &step(ty)) => {
                if bags.is_empty() && self.one_in(3) {
                    call
                } else {
                    self.after_step(&call, ty, bags, less)
                }
            }
            4 | 5 => self.around(1, &|this| this.step_from(old, bags, less)),
            6 => {
                let value = self.instructions(old);
                let bag = self.fresh();
                let bags = [bags, std::slice::from_ref(&bag)].concat();
                format!("(let {bag} = {value} in {})", self.step_from(old, &bags, less))
            }
            7 if self.loops < LOOPS_MAX => {
                let fold = self.fold_of_steps(old);
                self.after_step(&fold, ty, bags, less)
            }
            8 => {
                let first = self.step_from(old, &[], less.min(1));
                self.after_step(&first, ty, bags, less)
            }
            _ => {
                let value = self.version(old, 1);
                self.scoped(|this| {
                    let next = this.bind_accumulator(ty);
                    let from = if this.one_in(12) { old } else { &next };
                    format!("(let {} = {value} in {})", next.text, this.step_from(from, bags, less))
                })
            }
        }
    }

    /// A step that goes on from the result of another one.
    fn after_step(&mut self, first: &str, ty: &Ty, bags: &[String], depth: u32) -> String {
        self.scoped(|this| {
            let next = this.bind_accumulator(ty);
            let bag = this.fresh();
            if this.one_in(6) {
                this.declare(&format!("(bag-size {bag})"), &Ty::Int, Origin::Part);
            }
            let rest = this.step_from(&next, &[bags, std::slice::from_ref(&bag)].concat(), depth);
            format!("(let ({}, {bag}) = {first} in {rest})", next.text)
        })
    }

    /// A step for each of the first elements of a list.
    fn fold_of_steps(&mut self, old: &Old) -> String {
        let element = self.element_type();
        let list = match self.variable(&element.clone().list()) {
            Some(list) if self.loops == 0 => list,
            _ => format!("(prefix 3 {})", self.expr(&element.clone().list(), 1)),
        };
        self.looped(|this| {
            let state = this.bind_accumulator(&old.ty);
            let bag = this.fresh();
            let pattern = format!("(({}, {bag}) : {})", state.text, step(&old.ty));
            let element = this.parameter(&element);
            let body = this.step_from(&state, &[bag], 1);
            format!("(list_accum (\\{pattern}. \\{element}. {body}) ({}, {{}}) {list})", old.text)
        })
    }

    fn last_step(&mut self, old: &Old, bags: &[String]) -> String {
        let state = if self.one_in(2) { self.version(old, 0) } else { old.text.clone() };
        let mut bags = bags.to_vec();
        if bags.is_empty() || self.one_in(2) {
            bags.push(self.instructions(old));
        }
        match self.below(12) {
            0 | 1 => bags.rotate_right(1),
            2 if bags.len() > 1 => drop(bags.remove(0)),
            3 if self.loops == 0 => bags.push(bags[0].clone()),
            _ => {}
        }
        let sent = bags.into_iter().reduce(|all, next| format!("(bag-append {all} {next})"));
        format!("({state}, {})", sent.expect("there is a bag"))
    }

    /// Instructions, which may have parts of any version.
    fn instructions(&mut self, old: &Old) -> String {
        let ty = Ty::Instruction.bag();
        let readable = std::mem::replace(&mut self.readable, self.scope.len());
        let call = self.one_in(3).then(|| self.call_on(old, &ty)).flatten();
        let bag = call.unwrap_or_else(|| match self.reading(&Ty::Int).filter(|_| self.one_in(2)) {
            Some(number) => format!("{{out0'send c {number}}}"),
            None => self.expr(&ty, 1),
        });
        self.readable = readable;
        format!("({bag} : {ty})")
    }
}
