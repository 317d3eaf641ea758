//! Classes.

use super::{Direction, Message, Writer};
use crate::types::Ty;

/// The text of a class, and the type of its values.
pub type Typed = (String, Ty);

impl Writer<'_> {
    /// A class of any type.
    pub fn any_class(&mut self, depth: u32) -> Typed {
        if let Some(class) = self.any_of(&self.classes.clone()).filter(|_| self.one_in(2)) {
            let text = match &class.argument {
                Some(argument) => format!("({} {})", class.name, self.expr(argument, 1)),
                None => class.name,
            };
            return (text, class.ty);
        }
        if depth == 0 || self.one_in(3) {
            let message = self.one_of(&self.messages.clone());
            return self.base(&message);
        }
        if self.one_in(3) {
            let (class, ty) = self.any_class(depth - 1);
            return (self.restricted(&class, &ty, depth - 1), ty);
        }
        let ty = self.any_type();
        (self.class_of(&ty, depth - 1), ty)
    }

    /// The class of a message or an action.
    fn base(&mut self, message: &Message) -> Typed {
        let is_signed = message.direction != Direction::Action && self.one_in(8);
        let component = if is_signed { "verify" } else { "base" };
        (format!("{}'{component}", message.name), message.ty.clone())
    }

    /// A class with values of a type.
    pub fn class_of(&mut self, ty: &Ty, depth: u32) -> String {
        let mut messages = self.messages.clone();
        messages.retain(|message| message.ty == *ty);
        if let Some(message) = self.any_of(&messages).filter(|_| depth == 0 || self.one_in(3)) {
            return self.base(&message).0;
        }
        let Some(less) = depth.checked_sub(1) else { return self.composition(ty, 0) };
        match self.below(18) {
            0 | 1 if ty.is_data() => {
                let kind = self.one_of(&["State", "Memory"]);
                self.state(kind, ty, less)
            }
            2..=4 => {
                let operator = self.one_of(&["||", "||", "??"]);
                let left = self.class_of(ty, less);
                format!("({left} {operator} {})", self.class_of(ty, less))
            }
            5 => format!("Output({})", self.of_location(&ty.clone().bag(), 2)),
            6 if self.one_in(2) => format!("(Null : {ty} Class)"),
            7 | 8 => self.delegation(ty, less),
            9 if ty.is_data() => self.feedback(ty, less),
            10 => {
                let (class, of) = self.any_class(less);
                let function = self.of_values(&[of.bag()], ty, 1);
                format!("({function} O ({class}))")
            }
            11 => {
                let condition = self.expr(&Ty::Bool, 1);
                let yes = self.class_of(ty, less);
                format!("(if {condition} then {yes} else {})", self.class_of(ty, less))
            }
            12 | 13 => {
                let class = self.class_of(ty, less);
                self.restricted(&class, ty, less)
            }
            14 => {
                let name = self.fresh();
                let (class, of) = self.any_class(less);
                format!(
                    "(class {name} = {class} in {})",
                    self.composed(&[(name.clone(), of)], ty, 2)
                )
            }
            15 if let Some(class) = self.call(&Ty::Class(ty.clone().into()), 1) => class,
            _ => self.composition(ty, less),
        }
    }

    /// A class with some of the values of another, or with those of other events.
    pub fn restricted(&mut self, class: &str, ty: &Ty, depth: u32) -> String {
        match self.below(9) {
            0 => format!("({class} @ {})", self.expr(&Ty::Loc.bag(), 1)),
            1 | 2 => format!("Once({class})"),
            3 => format!("({class} until {})", self.any_class(depth).0),
            4 if ty.is_data() => format!("Prior({class})"),
            5 => format!("Skip({class})"),
            6 => format!("({class} ? {})", self.of_location(&ty.clone().bag(), 1)),
            _ if self.messages.iter().any(|message| message.name == "step") => {
                format!("Local({class}, c, ``step``)")
            }
            _ => format!("OnLoc(\\slf. if slf = c then {} else {class})", self.class_of(ty, depth)),
        }
    }

    /// A class with values of a type that sees only what was before an event.
    pub fn earlier(&mut self, ty: &Ty, depth: u32) -> String {
        let less = depth.saturating_sub(1);
        match self.below(if depth == 0 { 2 } else { 9 }) {
            0 | 1 if *ty == Ty::Bool && self.one_in(2) => {
                format!("(Flips ({}))", self.class_of(&Ty::Int, less))
            }
            0 => format!("Prior({})", self.class_of(ty, less)),
            1 => self.state("Memory", ty, less),
            2 => format!("({} || {})", self.earlier(ty, less), self.earlier(ty, less)),
            3 => format!("({} ?? {})", self.earlier(ty, less), self.earlier(ty, less)),
            4 => format!("({} @ {})", self.earlier(ty, less), self.expr(&Ty::Loc.bag(), 1)),
            5 => {
                format!("({} ? {})", self.earlier(ty, less), self.of_location(&ty.clone().bag(), 1))
            }
            _ => {
                let inputs: Vec<_> = (0..=self.below(2)).map(|_| self.any_earlier(less)).collect();
                self.composed(&inputs, ty, 2)
            }
        }
    }

    /// Like [`Self::earlier`], with values of any type.
    fn any_earlier(&mut self, depth: u32) -> Typed {
        let mut memories = self.classes.clone();
        memories.retain(|class| class.is_memory && class.argument.is_none());
        if let Some(class) = self.any_of(&memories).filter(|_| !self.one_in(3)) {
            return (class.name, class.ty);
        }
        let ty = self.any_type();
        (self.earlier(&ty, depth), ty)
    }

    /// A function of the location.
    pub fn of_location(&mut self, ty: &Ty, depth: u32) -> String {
        self.scoped(|this| {
            this.bind_location();
            format!("(\\slf. {})", this.expr(ty, depth))
        })
    }

    /// A function from the location and values of some types to a bag.
    fn of_values(&mut self, params: &[Ty], ty: &Ty, depth: u32) -> String {
        self.scoped(|this| {
            this.bind_location();
            let params: String =
                params.iter().map(|ty| format!("\\{}. ", this.parameter(ty))).collect();
            format!("(\\slf. {params}{})", this.expr(&ty.clone().bag(), depth))
        })
    }

    /// `X >>= F`, or `X >> p >> Y`
    fn delegation(&mut self, ty: &Ty, depth: u32) -> String {
        let (source, of) = self.any_class(depth);
        let mut classes = self.classes.iter();
        if let Some(class) = classes.find(|it| it.ty == *ty && it.argument.as_ref() == Some(&of)) {
            return format!("({source} >>= {})", class.name);
        }
        self.scoped(|this| {
            let parameter = this.parameter(&of);
            let class = this.class_of(ty, depth);
            if this.one_in(3) {
                format!("({source} >> {parameter} >> {class})")
            } else {
                format!("({source} >>= (\\{parameter}. {class}))")
            }
        })
    }

    /// `f o (X, Prior(self))`
    fn feedback(&mut self, ty: &Ty, depth: u32) -> String {
        let (source, of) = self.any_class(depth);
        let function = self.of_values(&[of, ty.clone()], ty, 1);
        let default = if self.one_in(4) {
            String::new()
        } else {
            format!(" ? {}", self.of_location(&ty.clone().bag(), 1))
        };
        format!("({function} o ({source}, Prior(self){default}))")
    }

    /// `State` or `Memory`.
    pub fn state(&mut self, kind: &str, ty: &Ty, depth: u32) -> String {
        let first = self.below(2) as u32;
        let mut parts = vec![self.of_location(ty, first)];
        let mut messages = self.messages.clone();
        messages.retain(|message| message.direction != Direction::Output);
        for _ in 0..=self.below(2) {
            // Transitions that fire together make several states, which many events multiply.
            let (class, of) = if self.one_in(4) {
                self.any_class(depth)
            } else {
                let message = messages.swap_remove(self.below(messages.len()));
                self.base(&message)
            };
            parts.push(self.scoped(|this| {
                this.bind_location();
                let value = this.parameter(&of);
                let old = this.bind_old(ty);
                format!("(\\slf. \\{value}. \\({} : {ty}). {})", old.text, this.changed(&old, 2))
            }));
            parts.push(class);
        }
        format!("{kind}({})", parts.join(", "))
    }

    /// A composition of any classes. Two messages never arrive together, so it has at most one.
    pub fn composition(&mut self, ty: &Ty, depth: u32) -> String {
        let mut inputs: Vec<Typed> = Vec::new();
        for _ in 0..self.one_of(&[1, 1, 2, 2, 3]) {
            let input = self.any_class(depth);
            let is_base = |(text, _): &Typed| !text.contains('(') && text.ends_with("'base");
            if !is_base(&input) || !inputs.iter().any(is_base) || self.one_in(8) {
                inputs.push(input);
            }
        }
        self.composed(&inputs, ty, if *ty == Ty::Instruction { 2 } else { 1 })
    }

    pub fn composed(&mut self, inputs: &[Typed], ty: &Ty, depth: u32) -> String {
        let (classes, types): (Vec<_>, Vec<_>) = inputs.iter().cloned().unzip();
        format!("({} o ({}))", self.of_values(&types, ty, depth), classes.join(", "))
    }
}
