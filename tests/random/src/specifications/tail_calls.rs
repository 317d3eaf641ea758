//! Recursions that are longer than calls can nest. They have a value only if their calls are tail
//! calls, so engines must agree on which calls those are.

use evc_runtime::depth::CALLS_MAX;

use super::Writer;
use crate::types::Ty;

/// The number of calls of such a recursion.
const CALLS: u32 = CALLS_MAX + 50;

/// A function that counts down, with the names in its body.
struct Countdown {
    name: String,
    counter: String,
    sum: String,
    /// `Int` or `Bool`.
    result: Ty,
    /// The result of the last call.
    end: String,
}

impl Writer<'_> {
    /// A value of a data type that depends on a long recursion.
    pub fn long_recursion(&mut self, ty: &Ty) -> String {
        let [name, counter, sum] = [(); 3].map(|()| self.fresh());
        let result = self.one_of(&[Ty::Int, Ty::Bool]);
        let end = if result == Ty::Int { sum.clone() } else { format!("({sum} > {CALLS})") };
        let function = Countdown { name, counter, sum, result, end };
        let Countdown { name, counter, sum, result, end } = &function;
        let mut step = format!("({name} ({counter} - 1) ({sum} + {}))", self.below(3));
        for _ in 0..self.below(4) {
            step = if self.risks(3) {
                self.nesting(&function, &step)
            } else {
                self.ending(&function, &step)
            };
        }
        let call = format!(
            "(letrec {name} ({counter} : Int) ({sum} : Int) : {result} = \
             (if {counter} <= 0 then {end} else {step}) in {name} {CALLS} 0)"
        );
        let number = if *result == Ty::Int { call } else { format!("(if {call} then 3 else 0)") };
        self.derived(ty, &number)
    }

    /// An expression that ends with `step`, so that tail calls in it remain tail calls.
    fn ending(&mut self, function: &Countdown, step: &str) -> String {
        let Countdown { name, counter, sum, result, end } = function;
        let local = self.fresh();
        match self.below(if *result == Ty::Bool { 8 } else { 6 }) {
            0 => format!("(let {local} = {sum} / {counter} in {step})"),
            1 => format!("(if {counter} > 5 then {step} else {end})"),
            2 => format!("(if {counter} = {counter} then {step} else {end})"),
            3 => format!(
                "(case [{counter} | {counter} > 2] of [] => {end} of {local} . _ => {step})"
            ),
            4 => format!("(case {counter} of 1 => {end} of {local} => {step})"),
            5 => {
                format!("(let {local} = if {counter} = 9 then {name} 2 {sum} else {end} in {step})")
            }
            6 => format!("({counter} > 1 & {step})"),
            _ => format!("({counter} = 1 or {step})"),
        }
    }

    /// An expression with the value of `step`. The calls in it nest, although a compiler may
    /// simplify it to `step`.
    fn nesting(&mut self, function: &Countdown, step: &str) -> String {
        let local = self.fresh();
        match self.below(if function.result == Ty::Bool { 5 } else { 3 }) {
            0 => format!("(let {local} = {step} in {local})"),
            1 => format!("((\\{local}. {local}) {step})"),
            2 => format!("(fst ({step}, 0))"),
            3 => format!("({step} & true)"),
            _ => format!("(!(!{step}))"),
        }
    }
}
