//! Literals: constants, and values that are written out with expressions as their parts.

use super::mixture::parameters;
use super::{Direction, Writer};
use crate::types::{Declared, Ty};

/// Writes the parts of a literal.
pub type Part<'p, 'r> = &'p dyn Fn(&mut Writer<'r>, &Ty) -> String;

impl<'r> Writer<'r> {
    /// An expression without local variables, which does not fault.
    pub fn constant(&mut self, ty: &Ty) -> String {
        match ty {
            Ty::Signed(_) => {
                let parameter = parameters().into_iter().find(|(_, own)| own == ty);
                parameter.expect("a parameter has each signed type").0.to_owned()
            }
            Ty::Declared(Declared::Tree) => format!("(Leaf {})", self.integer()),
            _ => self.literal(ty, &Self::constant),
        }
    }

    /// A value of a type, with its outermost constructor written out.
    pub fn literal(&mut self, ty: &Ty, part: Part<'_, 'r>) -> String {
        match ty {
            Ty::Unit => "()".to_owned(),
            Ty::Int => self.integer(),
            Ty::Bool => self.one_of(&["true", "false"]).to_owned(),
            Ty::Loc => "c".to_owned(),
            Ty::Tok => self.one_of(&["`x`", "tag"]).to_owned(),
            Ty::Str => self.one_of(&["\"\"", "saying", "\"a\\n{}\""]).to_owned(),
            Ty::Real => self.one_of(&["0.5", "2.25"]).to_owned(),
            Ty::Type => "(::Int)".to_owned(),
            Ty::Digest => self.one_of(&["(digest 1)", "(digest {2; 1})"]).to_owned(),
            Ty::Msg => {
                let message = self.messages[0].clone();
                format!("(MSG (``{}``, {}))", message.name, part(self, &message.ty))
            }
            Ty::Instruction => self.instruction(part),
            Ty::Declared(Declared::Item) => "item".to_owned(),
            Ty::Declared(Declared::Stamp) => format!("(stamp {})", part(self, &Ty::Int)),
            Ty::Declared(data) => {
                let (name, of) = self.one_of(&data.constructors());
                match of {
                    Ty::Unit => self.constant_constructor(name),
                    _ => format!("({name} {})", part(self, &of)),
                }
            }
            Ty::Record(record) => {
                let mut fields = record.fields.clone();
                fields.rotate_left(self.below(record.fields.len()));
                let (names, values): (Vec<_>, Vec<_>) =
                    fields.iter().map(|(name, ty)| (name.as_str(), part(self, ty))).unzip();
                if let Some(short) = self.short_record(&names, &values) {
                    return short;
                }
                let fields = names.iter().zip(values).map(|(name, it)| format!("{name} := {it}"));
                format!("{{{}}}", fields.collect::<Vec<_>>().join("; "))
            }
            Ty::List(element) if **element == Ty::Tok && self.one_in(2) => "``x t``".to_owned(),
            Ty::Bag(element) if **element == Ty::Instruction && self.one_in(4) => {
                self.broadcast(part)
            }
            Ty::List(_) | Ty::Bag(_) | Ty::Map(..) => self.collection(ty, part),
            Ty::Signed(content) if self.has_location() => {
                // The signer is not always the process.
                let signer = if self.risks(4) { "(if p > 0 then slf else c)" } else { "slf" };
                format!("(sign {signer} {})", part(self, content))
            }
            Ty::Signed(_) => self.constant(ty),
            Ty::Deq(_) => format!("((op =) : {ty})"),
            Ty::Pair(first, second) => {
                let first = part(self, first);
                match **second {
                    Ty::Pair(..) if self.one_in(2) => {
                        format!("({first}, {}", &self.literal(second, part)[1..])
                    }
                    _ => format!("({first}, {})", part(self, second)),
                }
            }
            Ty::Sum(left, right) => {
                let (name, of) = self.one_of(&[("inl", left), ("inr", right)]);
                format!("({name} {} : {ty})", part(self, of))
            }
            Ty::Function(from, to) => self.looped(|this| {
                let parameter = this.parameter(from);
                format!("(\\{parameter}. {})", part(this, to))
            }),
            Ty::Class(_) | Ty::Variable(_) => panic!("`{ty}` has no literals"),
        }
    }

    /// The empty list, bag, set or map.
    pub fn empty(ty: &Ty) -> Option<String> {
        let text = match ty {
            Ty::List(_) => "[]",
            Ty::Bag(_) => "{}",
            Ty::Map(_, value) if **value == Ty::Unit => "{| |}",
            Ty::Map(..) => "{->}",
            _ => return None,
        };
        Some(format!("({text} : {ty})"))
    }

    fn collection(&mut self, ty: &Ty, part: Part<'_, 'r>) -> String {
        let count = self.one_of(if ty.size() > 3 { &[0, 1, 1] } else { &[0, 1, 1, 1, 2, 2, 3] });
        let mut several = |of: &Ty| (0..count).map(|_| part(self, of)).collect::<Vec<_>>();
        match ty {
            _ if count == 0 => Self::empty(ty).expect("it is a collection"),
            Ty::List(element) => format!("[{}]", several(element).join("; ")),
            Ty::Bag(element) => format!("{{{}}}", several(element).join("; ")),
            Ty::Map(key, value) => {
                // The compiler refuses a literal with one key twice.
                let mut keys = Vec::new();
                for key in several(key) {
                    if !keys.contains(&key) {
                        keys.push(key);
                    }
                }
                if **value == Ty::Unit {
                    return format!("{{| {} |}}", keys.join("; "));
                }
                let entries = keys.iter().map(|key| format!("{key} -> {}", part(self, value)));
                format!("{{{}}}", entries.collect::<Vec<_>>().join("; "))
            }
            _ => panic!("`{ty}` is no collection"),
        }
    }

    fn instruction(&mut self, part: Part<'_, 'r>) -> String {
        let (name, body) = self.sent(part);
        let to = part(self, &Ty::Loc);
        match self.below(12) {
            0 | 1 => format!("({name}''send {} {to} {body})", self.delay()),
            2 => format!("(let send-it = {name}'send {to} in send-it {body})"),
            3 => format!("({name}'sign {to} {body})"),
            _ => format!("({name}'send {to} {body})"),
        }
    }

    fn broadcast(&mut self, part: Part<'_, 'r>) -> String {
        let (name, body) = self.sent(part);
        let to = part(self, &Ty::Loc.bag());
        match self.below(6) {
            0 => format!("({name}''broadcast {} {to} {body})", self.delay()),
            1 => format!("({name}'bsign {to} {body})"),
            _ => format!("({name}'broadcast {to} {body})"),
        }
    }

    /// The name of a message that processes can send, and a body for it.
    fn sent(&mut self, part: Part<'_, 'r>) -> (String, String) {
        let mut messages = self.messages.clone();
        messages.retain(|it| matches!(it.direction, Direction::Internal | Direction::Output));
        let message = self.one_of(&messages);
        (message.name, part(self, &message.ty))
    }

    /// A delay. A negative one is a fault.
    pub fn delay(&mut self) -> String {
        let variable = self.variable(&Ty::Int).filter(|_| self.risks(1));
        variable.unwrap_or_else(|| self.one_of(&["0", "5", "(imax 0 p)"]).to_owned())
    }
}
