//! The scope: patterns that bind variables, and the choice of variables and types.

use super::{Known, Old, Origin, Writer};
use crate::types::Ty;

/// The length of the longest expression that is repeated.
const REPEATED_MAX: usize = 120;

impl Writer<'_> {
    /// A name that no variable has yet.
    pub fn fresh(&mut self) -> String {
        self.names += 1;
        format!("v{}", self.names)
    }

    /// Brings a value into scope, with its fields and components.
    pub fn declare(&mut self, text: &str, ty: &Ty, origin: Origin) {
        let content = if let Ty::Signed(content) = ty { content } else { ty };
        if let Ty::Record(record) = content {
            for (field, ty) in &record.fields {
                self.declare(&format!("{text}.{field}"), ty, Origin::Part);
            }
        }
        let mut known = |text, ty: &Ty, origin| {
            self.scope.push(Known { text, ty: ty.clone(), origin, is_accumulator: false });
        };
        if let Ty::Pair(first, second) = ty {
            known(format!("(fst {text})"), first, Origin::Part);
            known(format!("(snd {text})"), second, Origin::Part);
        }
        known(text.to_owned(), ty, origin);
    }

    /// Brings a parameter or a constant into scope, with its fields and components.
    pub fn declare_parameter(&mut self, name: &str, ty: &Ty) {
        let start = self.scope.len();
        self.declare(name, ty, Origin::Parameter);
        for known in &mut self.scope[start..] {
            known.origin = Origin::Parameter;
        }
    }

    /// A new variable in scope.
    pub fn bind(&mut self, ty: &Ty) -> String {
        let name = self.fresh();
        self.declare(&name, ty, Origin::Variable);
        name
    }

    /// Brings the location of the process into scope, as `slf`.
    pub fn bind_location(&mut self) {
        self.declare("slf", &Ty::Loc, Origin::Part);
    }

    /// Whether `slf` is in scope.
    pub fn has_location(&self) -> bool {
        self.scope.iter().any(|known| known.text == "slf")
    }

    /// Keeps an expression in scope, so that it can be repeated.
    pub fn remember(&mut self, text: &str, ty: &Ty) {
        if text.len() <= REPEATED_MAX {
            // It may have an accumulator as a part.
            let is_accumulator =
                !ty.is_bounded() && self.scope.iter().any(|known| known.is_accumulator);
            let origin = Origin::Repetition;
            let known = Known { text: text.to_owned(), ty: ty.clone(), origin, is_accumulator };
            self.scope.push(known);
        }
    }

    /// A visible entry that meets a condition. Later entries are more likely, parameters less.
    pub fn known(&mut self, fits: &dyn Fn(&Known) -> bool) -> Option<Known> {
        let weight = |(index, known): (usize, &Known)| match known.origin {
            _ if known.is_accumulator && index >= self.readable || !fits(known) => 0,
            Origin::Parameter => 1,
            _ if index + 4 >= self.scope.len() => 8,
            _ => 4,
        };
        let weights: Vec<usize> = self.scope.iter().enumerate().map(weight).collect();
        self.weighted(&weights).map(|index| self.scope[index].clone())
    }

    /// A variable of a type, or a part of one.
    pub fn variable(&mut self, ty: &Ty) -> Option<String> {
        let known = self.known(&|known| known.origin != Origin::Repetition && known.ty == *ty);
        known.map(|known| known.text)
    }

    /// A type of data, often that of a value in scope.
    pub fn any_type(&mut self) -> Ty {
        match self.known(&|known| known.origin != Origin::Parameter && known.ty.is_data()) {
            Some(known) if self.one_in(2) => known.ty,
            _ if self.one_in(3) => self.element_type(),
            _ => self.data_type(),
        }
    }

    pub fn data_type(&mut self) -> Ty {
        let index = self.below(self.mixture.data.len());
        self.mixture.data[index].clone()
    }

    pub fn element_type(&mut self) -> Ty {
        let index = self.below(self.mixture.elements.len());
        self.mixture.elements[index].clone()
    }

    /// A pattern for all values of a type, with the type. Its variables come into scope.
    pub fn parameter(&mut self, ty: &Ty) -> String {
        format!("({} : {ty})", self.pattern(ty))
    }

    /// A pattern for all values of a type. Its variables come into scope.
    pub fn pattern(&mut self, ty: &Ty) -> String {
        // A variable hides only one of its type, so that the entries of the scope keep theirs.
        let is_hidable = |known: &Known| {
            known.origin == Origin::Variable && !known.is_accumulator && known.ty == *ty
        };
        match self.one_in(8).then(|| self.known(&is_hidable)).flatten() {
            Some(hidden) => hidden.text,
            None => self.fresh_pattern(ty),
        }
    }

    /// Like [`Self::pattern`], but it hides no variable.
    pub fn fresh_pattern(&mut self, ty: &Ty) -> String {
        match ty {
            Ty::Unit if self.one_in(2) => "()".to_owned(),
            Ty::Pair(first, second) if !self.one_in(3) => {
                let first = self.fresh_pattern(first);
                let rest = self.fresh_pattern(second);
                let is_flat = matches!(**second, Ty::Pair(..)) && rest.starts_with('(');
                if is_flat {
                    format!("({first}, {}", &rest[1..])
                } else {
                    format!("({first}, {rest})")
                }
            }
            Ty::Record(record) if self.one_in(4) => {
                let skipped = self.below(record.fields.len());
                let fields = record.fields.iter().skip(skipped);
                let fields =
                    fields.map(|(name, ty)| format!("{name} := {}", self.fresh_pattern(ty)));
                format!("{{{}}}", fields.collect::<Vec<_>>().join("; "))
            }
            _ if self.one_in(16) => "_".to_owned(),
            _ => self.bind(ty),
        }
    }

    /// A value to change, whose text is also the pattern that binds it.
    pub fn bind_old(&mut self, ty: &Ty) -> Old {
        match ty {
            Ty::Pair(first, second) if !self.one_in(4) => {
                let parts = vec![self.bind_old(first), self.bind_old(second)];
                let text = format!("({}, {})", parts[0].text, parts[1].text);
                Old { text, ty: ty.clone(), parts }
            }
            _ => Old { text: self.bind(ty), ty: ty.clone(), parts: Vec::new() },
        }
    }

    /// Like [`Self::bind_old`], for the state of a loop.
    pub fn bind_accumulator(&mut self, ty: &Ty) -> Old {
        let start = self.scope.len();
        let old = self.bind_old(ty);
        for known in &mut self.scope[start..] {
            known.is_accumulator = !known.ty.is_bounded();
        }
        old
    }
}
