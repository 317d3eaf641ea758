//! Conditions: comparisons, and formulas in which atoms recur and guards protect from faults.

use super::{Origin, Writer};
use crate::types::Ty;

impl Writer<'_> {
    /// A condition, if the type is `Bool`.
    pub fn condition(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        (*ty == Ty::Bool).then(|| match self.below(6) {
            0 | 1 => {
                let ty = Some(self.any_type()).filter(Ty::has_equality).unwrap_or(Ty::Int);
                let operator = self.one_of(&["=", "<>"]);
                let left = self.expr(&ty, depth);
                format!("(({left} : {ty}) {operator} {})", self.expr(&ty, depth))
            }
            2 | 3 if self.mixture.faults > 0 => self.guarded_formula(),
            _ => {
                let atoms: Vec<_> =
                    (0..3).map(|_| self.expr(ty, depth.saturating_sub(1))).collect();
                let first = self.one_of(&atoms);
                self.formula(first, &atoms)
            }
        })
    }

    /// A small condition on a variable, which does not fault.
    pub fn atom(&mut self) -> String {
        let known = self.known(&|known| match known.origin {
            Origin::Repetition => false,
            _ => known.ty == Ty::Int || known.origin != Origin::Parameter && known.ty.is_data(),
        });
        let known = known.expect("the parameter `p` is in scope");
        match &known.ty {
            Ty::Bool => known.text,
            Ty::Int => {
                let operator = self.one_of(&["<", "<=", ">", ">=", "=", "<>"]);
                format!("({} {operator} {})", known.text, self.leaf(&Ty::Int))
            }
            ty => {
                let number = self.measure(&known.text, ty);
                self.derived(&Ty::Bool, &number)
            }
        }
    }

    /// A formula that extends `first` by some of the atoms, or by their negations.
    fn formula(&mut self, first: String, atoms: &[String]) -> String {
        let mut text = first;
        for _ in 0..self.one_of(&[1, 1, 2, 3]) {
            let mut other = self.one_of(atoms);
            if self.one_in(5) {
                other = format!("(!{})", parenthesised(&other));
            }
            if self.one_in(5) {
                other = format!("({other} {} {})", self.one_of(&["&", "or"]), self.one_of(atoms));
            }
            let connective = self.one_of(&["&", "or"]);
            text = match self.below(8) {
                0 => format!("(!({text} {connective} {other}))"),
                1 | 2 => format!("({other} {connective} {text})"),
                _ => format!("({text} {connective} {other})"),
            };
        }
        text
    }

    /// A formula with a part that faults unless a guard protects it. The guard may occur again.
    fn guarded_formula(&mut self) -> String {
        let (guard, partial) = self.guard();
        let first = if self.one_in(3) {
            format!("((!{}) & {partial})", parenthesised(&guard))
        } else {
            format!("({guard} or {partial})")
        };
        self.remember(&guard, &Ty::Bool);
        self.remember(&first, &Ty::Bool);
        let atoms = [guard.clone(), guard, self.atom()];
        self.formula(first, &atoms)
    }

    /// A condition, and another one that faults if the first holds.
    fn guard(&mut self) -> (String, String) {
        let known = self.known(&|known| {
            known.origin != Origin::Parameter
                && matches!(known.ty, Ty::List(_) | Ty::Sum(..) | Ty::Int)
        });
        let (guard, value, ty) = match known.as_ref().map(|known| (&known.text, &known.ty)) {
            Some((list, Ty::List(element))) => {
                (format!("(null {list})"), format!("(hd {list})"), &**element)
            }
            Some((sum, Ty::Sum(left, _))) => {
                (format!("(isr {sum})"), format!("(outl {sum})"), &**left)
            }
            Some((number, _)) if self.one_in(2) => {
                (format!("({number} < 1)"), format!("(6 / imax 0 {number})"), &Ty::Int)
            }
            _ => {
                let guard = self.atom();
                let number = self.leaf(&Ty::Int);
                let value = format!("(if {guard} then fault \"unguarded\" else {number})");
                (guard, value, &Ty::Int)
            }
        };
        let number = self.measure(&value, ty);
        (guard, self.derived(&Ty::Bool, &number))
    }
}

/// An atom that does not continue an operator before it.
fn parenthesised(atom: &str) -> String {
    if atom.starts_with('(') { atom.to_owned() } else { format!("({atom})") }
}
