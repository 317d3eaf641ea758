//! Arithmetic, also near the limits of 64 bits, where a compiler must not leave out a check.

use super::{LOOPS_MAX, Writer};
use crate::types::Ty;

/// The number of operands of a chain of operators that the parser keeps flat.
const ROW: usize = 70;

/// Integers that are near the limit, and some that are not.
const EXTREMES: [i64; 4] = [i64::MAX, 1 << 62, 1 << 62, 1];

impl Writer<'_> {
    /// An integer literal, usually a small one.
    pub fn integer(&mut self) -> String {
        if self.risks(8) {
            return self.large_integer();
        }
        match self.one_of(&[0, 0, 1, 1, 2, 3, 5, -1_i64, 100]) {
            100 => "cap".to_owned(),
            number @ 0.. => number.to_string(),
            number => self.negative(number.unsigned_abs()),
        }
    }

    /// A literal near a power of two.
    fn large_integer(&mut self) -> String {
        let power = 1_u64 << self.one_of(&[10, 31, 32, 48, 59, 60, 61, 62, 62, 63, 63]);
        let number = (power - self.below(2) as u64).min(i64::MAX.unsigned_abs());
        if self.one_in(4) { self.negative(number) } else { number.to_string() }
    }

    /// A calculation, if the type is `Int`.
    pub fn calculation(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        if *ty != Ty::Int || self.mixture.faults == 0 {
            return None;
        }
        if self.one_in(25) {
            let operands = [self.leaf(ty), "1".to_owned(), "2".to_owned()];
            let row = (0..ROW).map(|_| self.one_of(&operands));
            return Some(format!("({})", row.collect::<Vec<_>>().join(" + ")));
        }
        let operands = [self.expr(ty, depth), self.expr(ty, depth)];
        Some(self.arithmetic(&operands))
    }

    /// One operation on some of the operands, or on one of them and a literal.
    fn arithmetic(&mut self, operands: &[String]) -> String {
        let left = self.one_of(operands);
        let small = self.one_of(&["1", "2", "2", "4", "7", "kilo"]);
        match self.below(12) {
            0 => format!("(~({left}))"),
            1..=4 => format!("({left} {} {small})", self.one_of(&["+", "-", "*", "*", "/"])),
            5 => format!("({} {} {left})", self.integer(), self.one_of(&["+", "-", "*"])),
            _ => {
                let operator = self.one_of(&["+", "+", "+", "-", "-", "*", "/"]);
                format!("({left} {operator} {})", self.one_of(operands))
            }
        }
    }

    /// A value that depends on a calculation with the result of a fold, whose state is a few
    /// integers that depend on each other.
    pub fn numeric_loop(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        if self.mixture.faults == 0 || self.loops >= LOOPS_MAX || !ty.is_data() {
            return None;
        }
        // A bound that is too small shows if a component is large, and is then multiplied.
        let is_extreme = self.mixture.is_for_rust && !self.one_in(3);
        let list = match self.below(4) {
            0 => format!("(from-upto 0 {})", self.one_of(&[30, 62, 90])),
            1 => self.expr(&Ty::Int.list(), depth),
            _ => {
                let elements = (0..2 + self.below(3)).map(|_| match self.one_in(3) {
                    true => self.large_integer(),
                    false if is_extreme => self.one_of(&EXTREMES).to_string(),
                    false => self.leaf(&Ty::Int),
                });
                let elements = elements.collect::<Vec<_>>().join("; ");
                format!("({} ++ [{elements}])", self.leaf(&Ty::Int.list()))
            }
        };
        let names: Vec<_> = (0..self.one_of(&[1, 2, 2, 3])).map(|_| self.fresh()).collect();
        let element = self.fresh();
        let operands = [&names[..], std::slice::from_ref(&element)].concat();
        let start: Vec<_> = names.iter().map(|_| self.integer()).collect();
        let next: Vec<_> = names.iter().map(|_| self.next_number(&operands)).collect();
        let [state, start, next] = [&names, &start, &next].map(|parts| parts.join(", "));
        let fold = if self.one_in(4) {
            format!("reduce (\\{element}. \\({state}). ({next}))")
        } else {
            format!("list_accum (\\({state}). \\{element}. ({next}))")
        };
        let result = if is_extreme {
            format!("{} * {}", self.one_of(&names), self.one_of(&[2, 4, 7]))
        } else {
            self.arithmetic(&names)
        };
        let number = format!("(let ({state}) = {fold} ({start}) {list} in {result})");
        Some(self.derived(ty, &number))
    }

    /// The next value of one integer of a fold.
    fn next_number(&mut self, operands: &[String]) -> String {
        let [one, other] = [(); 2].map(|()| self.one_of(operands));
        match self.below(8) {
            0..=2 => one,
            3 => format!("{one} + 1"),
            4 => format!("(if {one} < {other} then {} else {one})", self.arithmetic(operands)),
            _ => self.arithmetic(operands),
        }
    }
}
