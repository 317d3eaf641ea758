//! Observations: expressions that pass information from a value of any type to one of any other.
//!
//! Without them, most values of rare types would have no effect on the messages of a run.

use super::{Origin, Writer};
use crate::types::{Declared, Ty, ballot};

impl Writer<'_> {
    /// A value that depends on a variable.
    pub fn observation(&mut self, ty: &Ty, _depth: u32) -> Option<String> {
        let known = self.known(&|known| known.origin != Origin::Parameter && known.ty.is_data())?;
        let number = self.measure(&known.text, &known.ty);
        Some(self.derived(ty, &number))
    }

    /// An integer that depends on a value. Only a function of the specification in it may fault.
    pub fn measure(&mut self, value: &str, ty: &Ty) -> String {
        let mut helpers = self.helpers.clone();
        helpers.retain(|helper| helper.params == [ty.clone()] && helper.result == Ty::Int);
        match ty {
            Ty::Int => value.to_owned(),
            _ if let Some(helper) = self.any_of(&helpers).filter(|_| !self.one_in(3)) => {
                format!("({} {value})", helper.name)
            }
            _ if ty.has_equality() && self.one_in(4) => self.comparison_with_constant(value, ty),
            Ty::Bool => format!("(if {value} then 1 else 0)"),
            Ty::List(element) if self.one_in(2) => self.first_measure(value, element),
            Ty::List(_) => format!("(length {value})"),
            Ty::Bag(_) => format!("(bag-size {value})"),
            Ty::Map(key, _) if self.one_in(3) => {
                self.first_measure(&format!("(map-keys {value})"), key)
            }
            Ty::Map(..) => format!("(map-size {value})"),
            Ty::Signed(content) => self.measure(&format!("(content {value})"), content),
            Ty::Pair(first, _) if self.one_in(2) => self.measure(&format!("(fst {value})"), first),
            Ty::Pair(_, second) => self.measure(&format!("(snd {value})"), second),
            Ty::Record(record) => {
                let (name, ty) = self.one_of(&record.fields);
                self.measure(&format!("{value}.{name}"), &ty)
            }
            Ty::Sum(left, _) => {
                let name = self.fresh();
                let inner = self.measure(&name, left);
                format!("(case {value} of inl {name} => {inner} of inr _ => 2)")
            }
            Ty::Declared(Declared::Shape) => format!("(if is_Line {value} then 1 else 0)"),
            Ty::Declared(Declared::Role) => format!("(if {value} = Leader then 1 else 0)"),
            Ty::Declared(Declared::Post) => {
                let name = self.fresh();
                let inner = self.measure(&name, &ballot());
                format!("(case {value} of Held {name} => {inner} of _ => 2)")
            }
            Ty::Declared(Declared::Tree) => format!("(heaviest {value})"),
            Ty::Declared(Declared::Stamp) => format!("(stamped {value})"),
            _ if ty.has_equality() => self.comparison_with_constant(value, ty),
            _ => format!("(length [{value}])"),
        }
    }

    fn comparison_with_constant(&mut self, value: &str, ty: &Ty) -> String {
        let named = self.known(&|known| known.origin == Origin::Parameter && known.ty == *ty);
        let constant = named.map_or_else(|| self.constant(ty), |known| known.text);
        format!("(if ({value} : {ty}) = {constant} then 1 else 0)")
    }

    /// The measure of the first element of a list.
    fn first_measure(&mut self, list: &str, element: &Ty) -> String {
        let name = self.fresh();
        let inner = self.measure(&name, element);
        format!("(case {list} of [] => 0 of {name} . _ => {inner})")
    }

    /// A value that depends on an integer.
    pub fn derived(&mut self, ty: &Ty, number: &str) -> String {
        match ty {
            Ty::Int => number.to_owned(),
            Ty::Bool => format!("({number} > {})", self.below(3)),
            Ty::List(element) => format!("[{}]", self.derived(element, number)),
            Ty::Bag(element) => format!("{{{}}}", self.derived(element, number)),
            Ty::Map(key, value) => {
                let key = self.derived(key, number);
                format!("{{{key} -> {}}}", self.leaf(value))
            }
            Ty::Pair(first, second) => {
                let first = self.derived(first, number);
                format!("({first}, {})", self.leaf(second))
            }
            Ty::Record(_) | Ty::Sum(..) | Ty::Instruction if number.len() < 40 => {
                self.literal(ty, &|this, part| match part {
                    Ty::Int => number.to_owned(),
                    _ => this.leaf(part),
                })
            }
            _ => {
                let condition = self.derived(&Ty::Bool, number);
                let yes = self.leaf(ty);
                format!("(if {condition} then {yes} else {})", self.leaf(ty))
            }
        }
    }
}
