//! The declarations of a specification.

use super::mixture::{entry, parameters};
use super::{Class, Direction, Message, Origin, Size, Writer, temporaries};
use crate::signatures::{Function, Source};
use crate::types::{Ty, ballot};

impl Writer<'_> {
    /// The whole text.
    pub fn specification(mut self, size: Size) -> String {
        let mut lines = self.types_and_parameters();
        let has_process = size == Size::Large || !self.one_in(3);
        let state = match self.below(6) {
            0 => self.data_type(),
            1 => self.data_type().and(self.data_type()),
            _ => self.mixture.store.clone(),
        };
        lines.extend(self.messages(size));
        if has_process {
            lines.push(format!("let first : {state} = {} ;;", self.constant(&state)));
            self.declare_parameter("first", &state);
        }
        let helpers = if size == Size::Large { 4 } else { self.below(3) };
        lines.extend((0..helpers).map(|number| self.helper(number, &state)));
        if size == Size::Large || has_process && self.one_in(2) {
            lines.push(self.measuring_helper(&state));
        }
        if self.one_in(6) {
            lines.push(self.recursive_class());
        }
        let classes = if has_process { self.one_of(&[0, 0, 1]) } else { 1 + self.below(3) };
        lines.extend((0..classes).map(|number| self.class(number)));
        let mut main = Vec::new();
        if has_process {
            lines.push(format!("output shown : {state}"));
            // `Local` has this message, and refuses volatile state.
            let has_local = self.messages.iter().any(|message| message.name == "step");
            let is_volatile = size == Size::Small && self.one_in(5) && !has_local;
            if is_volatile {
                lines.push("input restarted, ``evc restarted`` : Unit".to_owned());
            }
            let (declaration, class) = self.process(&state, is_volatile);
            lines.push(declaration);
            main.push(if is_volatile && self.one_in(3) {
                format!("(Once(go'base) >> _ >> {class})")
            } else {
                class
            });
        }
        if size == Size::Large && self.one_in(2) {
            lines.push(self.second_process());
            if self.one_in(3) {
                main[0] = format!("({} @ (cons-bag c ls))", main[0]);
            }
            main.push(format!("(Second @ {})", self.one_of(&["{c}", "(cons-bag c ls)"])));
        }
        lines.extend(self.enables());
        // The code of a class that produces at every event is repeated for each message.
        if !has_process || self.one_in(if size == Size::Large { 6 } else { 2 }) {
            main.push(self.class_of(&Ty::Instruction, if has_process { 2 } else { 3 }));
        }
        // Each class has an effect on the messages.
        for (number, class) in self.classes.clone().into_iter().enumerate() {
            if !class.is_memory || !has_process {
                lines.push(format!("output seen{number} : {}", class.ty));
                let argument = class.argument.map(|ty| self.constant(&ty)).unwrap_or_default();
                let send = format!("{{seen{number}'send c it}}");
                let class = format!("{} {argument}", class.name);
                main.push(match size {
                    Size::Small => format!("((\\slf. \\it. {send}) o ({class}))"),
                    Size::Large => format!("((\\slf. \\_. \\it. {send}) o (go'base, {class}))"),
                });
            }
        }
        lines.push(format!("main {}\n", main.join("\n  || ")));
        self.with_head(&lines.join("\n"))
    }

    /// The declarations that every specification has.
    pub fn types_and_parameters(&mut self) -> Vec<String> {
        let mut lines = vec![entry().declaration(), ballot().declaration()];
        if self.mixture.has_temporaries {
            lines.extend(temporaries::declarations());
        }
        lines.push(self.mixture.store.declaration());
        for (name, ty) in parameters() {
            lines.push(format!("parameter {name} : {ty}"));
            self.declare_parameter(name, &ty);
        }
        lines
    }

    pub fn messages(&mut self, size: Size) -> Vec<String> {
        let inputs = if size == Size::Large { 23 } else { 2 };
        let mut messages: Vec<_> =
            (0..inputs).map(|n| (Direction::Input, format!("in{n}"))).collect();
        messages.push((Direction::Internal, "go".to_owned()));
        messages.extend((0..2).map(|number| (Direction::Output, format!("out{number}"))));
        if self.one_in(3) {
            messages.push((Direction::Action, "act".to_owned()));
        }
        for (direction, name) in messages {
            let ty = match self.below(6) {
                _ if name == "out0" => Ty::Int,
                0 | 1 => self.element_type(),
                2 | 3 => self.element_type().and(self.data_type()),
                _ => self.data_type(),
            };
            self.messages.push(Message { direction, name, ty });
        }
        if self.one_in(8) {
            let ty = Ty::Loc.and(Ty::Msg);
            self.messages.push(Message { direction: Direction::Internal, name: "step".into(), ty });
        }
        let messages = self.messages.clone();
        let strongly = if messages.len().is_multiple_of(2) { "strongly " } else { "" };
        let declaration = |Message { direction, name, ty }: Message| match direction {
            Direction::Input => format!("input {name} : {ty}"),
            Direction::Internal if name == "step" => format!("internal step, ``step`` : {ty}"),
            Direction::Internal => format!("internal {name} : {ty}"),
            Direction::Output => format!("output {name} : {ty}"),
            Direction::Action if self.one_in(4) => format!("{strongly}fair action {name} : {ty}"),
            Direction::Action => format!("action {name} : {ty}"),
        };
        messages.into_iter().map(declaration).collect()
    }

    /// A function, which often takes the state of the process.
    fn helper(&mut self, number: usize, state: &Ty) -> String {
        let name = format!("helper{number}");
        let other = self.any_type();
        let result = match self.below(6) {
            0 | 1 => state.clone(),
            2 => Ty::Instruction.bag(),
            3 => Ty::Bool,
            _ => self.any_type(),
        };
        let (text, params) = if self.one_in(4) {
            let (definition, params) = self.recursive_function(&name, &result, 2);
            (format!("letrec {definition} ;;"), params.to_vec())
        } else {
            let params = vec![other, state.clone()];
            let text = self.looped(|this| {
                let first = this.parameter(&params[0]);
                // A loop may pass its state on by a function that gives a value of its type.
                let old = if params.contains(&result) {
                    this.bind_accumulator(state)
                } else {
                    this.bind_old(state)
                };
                let body =
                    if result == *state { this.changed(&old, 2) } else { this.expr(&result, 2) };
                format!("let {name} {first} ({} : {state}) : {result} = {body} ;;", old.text)
            });
            (text, params)
        };
        self.helpers.push(Function {
            name,
            params,
            result,
            is_partial: false,
            source: Source::Random,
        });
        text
    }

    /// A function that reads the parts of a state. It does not fault, and it is often too large to
    /// be inlined.
    fn measuring_helper(&mut self, state: &Ty) -> String {
        let terms = self.scoped(|this| {
            this.declare("s", state, Origin::Variable);
            let terms = (0..this.one_of(&[3, 12, 16])).map(|_| {
                let part = this.known(&|known| known.origin != Origin::Parameter);
                let part = part.expect("the state is in scope");
                match &part.ty {
                    Ty::List(_) => format!("length {}", part.text),
                    Ty::Map(..) => format!("map-size {}", part.text),
                    ty => {
                        let number = this.measure(&part.text, ty);
                        format!("(if {} then 2 else 0)", this.derived(&Ty::Bool, &number))
                    }
                }
            });
            terms.collect::<Vec<_>>()
        });
        let name = "summary".to_owned();
        let params = vec![state.clone()];
        self.helpers.push(Function {
            name,
            params,
            result: Ty::Int,
            is_partial: false,
            source: Source::Random,
        });
        format!("let summary (s : {state}) : Int = {} ;;", terms.join(" + "))
    }

    /// `classrec Again p = X || Y >>= Again`
    fn recursive_class(&mut self) -> String {
        let argument = self.element_type();
        let ty = self.element_type();
        let text = self.scoped(|this| {
            let parameter = this.parameter(&argument);
            let class = this.composition(&ty, 0);
            let starter = this.composition(&argument, 0);
            format!("classrec Again {parameter} = {class} || {starter} >>= Again ;;")
        });
        let name = "Again".to_owned();
        self.classes.push(Class { name, argument: Some(argument), ty, is_memory: false });
        text
    }

    fn class(&mut self, number: usize) -> String {
        let name = format!("Class{number}");
        let argument = self.one_in(4).then(|| self.any_type());
        let keyword = if self.one_in(8) { "class*" } else { "class" };
        let (parameter, (class, ty)) = self.scoped(|this| {
            let parameter = argument.as_ref().map(|ty| this.parameter(ty)).unwrap_or_default();
            let ty = this.any_type();
            let kind = this.one_of(&["State", "Memory"]);
            let of_library =
                if this.one_in(4) { this.call(&Ty::Class(ty.clone().into()), 1) } else { None };
            let class = match of_library {
                Some(class) => (class, ty),
                None if this.one_in(2) => this.any_class(2),
                None => (this.state(kind, &ty, 1), ty),
            };
            (parameter, class)
        });
        let text = format!("{keyword} {name} {parameter} = {class} ;;");
        self.classes.push(Class { name, argument, ty, is_memory: class.starts_with("Memory(") });
        text
    }

    /// The declaration of a process, and the class of its instructions.
    fn process(&mut self, state: &Ty, is_volatile: bool) -> (String, String) {
        let argument = self.one_in(6).then(|| self.element_type());
        // A handler can stand for `volatile` only if nothing else reads the memory at a restart.
        let has_twin = is_volatile && self.one_in(2);
        let mut messages = self.messages.clone();
        messages.retain(|message| message.direction != Direction::Output);
        let text = self.scoped(|this| {
            let parameter = argument.as_ref().map(|ty| this.parameter(ty)).unwrap_or_default();
            let first =
                if this.one_in(4) { this.of_location(state, 1) } else { "\\slf. first".to_owned() };
            let mut lines = vec![format!("process Server {parameter} = {first}")];
            for Message { name, ty, .. } in &messages {
                lines.push(this.handler(name, ty, state, true));
            }
            if is_volatile && !has_twin {
                let inputs = [("restarted'base".to_owned(), Ty::Unit), this.any_class(1)];
                let class = match this.below(4) {
                    0 => "Once(restarted'base)".to_owned(),
                    1 => "Output(\\slf. {()})".to_owned(),
                    _ => this.composed(&inputs, &Ty::Unit, 1),
                };
                lines.push(this.handler(&format!("({class})"), &Ty::Unit, state, true));
            }
            if this.one_in(6) && !has_twin {
                let (class, ty) = this.any_class(1);
                lines.push(this.handler(&format!("({class})"), &ty, state, false));
            }
            lines.push("  on out0 slf _ s = {shown'send c s}".to_owned());
            lines.push(if is_volatile {
                this.volatile(&first, state, has_twin)
            } else {
                "  ;;".to_owned()
            });
            lines.join("\n")
        });
        let class = match &argument {
            Some(ty) => format!("(Server {})", self.constant(ty)),
            None => "Server".to_owned(),
        };
        for (name, is_memory) in [("Server'memory", true), ("Server'state", false)] {
            let is_used = if is_memory { !has_twin } else { self.one_in(2) };
            if is_used {
                let argument = argument.clone();
                self.classes.push(Class {
                    name: name.into(),
                    argument,
                    ty: state.clone(),
                    is_memory,
                });
            }
        }
        (text, class)
    }

    /// The declaration of a process that handles some of the same messages as the first one.
    fn second_process(&mut self) -> String {
        let state = if self.one_in(2) { ballot() } else { self.data_type() };
        let mut lines = vec![format!("process Second = \\slf. {}", self.constant(&state))];
        for Message { name, ty, .. } in self.messages.clone().iter().take(4) {
            lines.push(self.handler(name, ty, &state, true));
        }
        lines.join("\n") + " ;;"
    }

    /// A handler for a class with values of the type `ty`.
    pub fn handler(&mut self, class: &str, ty: &Ty, state: &Ty, may_change: bool) -> String {
        let sends = Ty::Instruction.bag();
        self.scoped(|this| {
            this.bind_location();
            let message = this.parameter(ty);
            let old = this.bind_old(state);
            let depth = this.one_of(&[2, 2, 3]);
            let body = match if may_change { this.below(5) } else { 0 } {
                0 => format!("({} : {sends})", this.expr(&sends, 3)),
                1 | 2 => format!("({} : {state})", this.changed(&old, depth)),
                3 => this.mixed_branches(&old, 2),
                _ => this.transition(&old, &state.clone().and(sends), depth),
            };
            format!("  on {class} slf {message} ({} : {state}) = {body}", old.text)
        })
    }

    /// `enable act from X`, if there is an action.
    pub fn enables(&mut self) -> Vec<String> {
        let action = self.messages.iter().find(|message| message.direction == Direction::Action);
        let Some(Message { name, ty, .. }) = action.cloned() else { return Vec::new() };
        let count = self.one_of(&[1, 1, 2]);
        let enables = (0..count).map(|_| {
            let pace = match self.one_in(4).then(|| self.delay()) {
                // The second end may be the smaller one.
                Some(pace) if pace != "0" && self.one_in(2) => format!("after {pace}..7 "),
                // A deadline has only one `enable`.
                Some(pace) if count == 1 && self.one_in(2) => format!("within {pace} "),
                Some(pace) => format!("after {pace} "),
                None => String::new(),
            };
            let depth = self.one_of(&[1, 1, 2]);
            format!("enable {name} {pace}from {} ;;", self.earlier(&ty, depth))
        });
        enables.collect()
    }
}
