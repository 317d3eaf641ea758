//! Random conditions that leave few values for a variable, and quantifiers over quorums.

use super::domain::{BETWEEN, CONSTANTS, INPUTS, Ty, Value};
use super::term::{Term, Variable};
use super::{Formula, Generator};

/// The declarations that these conditions use. At an event with the number `n`, `Lists` produces
/// `[n]` and `[n; 2; 0]`, and `Sends` sends `n` to `a`, and with a delay to `b`.
pub(super) const DECLARATIONS: &str = r"internal tell : Int
class Lists = (\slf. \n. {[n]; [n; 2; 0]}) o Go ;;
class Sends = (\slf. \n. {tell'send a n; tell''send 2 b n}) o Go ;;
let below (m : Int) n = m < n ;;
let pairs (m : Int) n = map-put m 0 (map-put n 0 {->}) ;;
";

impl Generator<'_> {
    /// A number that a comparison may name.
    fn bound(&mut self) -> i64 {
        self.pick(&[&CONSTANTS[..], &BETWEEN].concat())
    }

    /// A condition that only a few numbers satisfy.
    pub(super) fn guard(&mut self, number: Term, scope: &[Variable]) -> Formula {
        match self.rng.below(4) {
            0 => self.interval(number),
            1 => self.equation(number),
            2 => self.membership(number, scope),
            _ => self.pattern(number, scope),
        }
    }

    /// A comparison of a number with a literal.
    pub(super) fn comparison(&mut self, number: Term) -> Term<bool> {
        let bound = self.bound();
        let shown = Value::Int(bound);
        let (text, holds): (String, fn(&i64, &i64) -> bool) = match self.rng.below(8) {
            0 => (format!("($1 < {shown})"), i64::lt),
            1 => (format!("($1 <= {shown})"), i64::le),
            2 => (format!("($1 > {shown})"), i64::gt),
            3 => (format!("($1 >= {shown})"), i64::ge),
            4 => (format!("({shown} < $1)"), i64::gt),
            5 => (format!("($1 + 1 <= {shown})"), i64::lt),
            6 => (format!("({shown} <= $1 - 1)"), i64::gt),
            _ => (format!("(below $1 {shown})"), i64::lt),
        };
        number.map(&text, move |number| holds(&number.int(), &bound))
    }

    /// That a number lies between two others.
    fn interval(&mut self, number: Term) -> Formula {
        let low = self.bound();
        let high = self.bound();
        let from = Value::Int(low);
        let to = Value::Int(high);
        let j = self.name("j");
        let text = match self.rng.below(6) {
            0 => format!("({from} <= $1 /\\ $1 <= {to})"),
            1 => format!("(true /\\ ($1 + 1 > {from} & !($1 > {to})))"),
            2 => format!("(not ($1 < {from} \\/ below {to} $1))"),
            3 => format!("(exists {j} : Int. {from} <= $1 /\\ $1 < {j} /\\ {j} - 1 <= {to})"),
            4 => format!("(exists {j} : Int. {j} >= {from} /\\ {j} <= {to} /\\ {j} = $1)"),
            _ => {
                let other = self.comparison(number.clone());
                return self.comparison(number).zip(other, "($1 /\\ $2)", |a, b| a && b);
            }
        };
        number.map(&text, move |number| (low..=high).contains(&number.int()))
    }

    /// That a number is computed from a variable that is bound later.
    fn equation(&mut self, number: Term) -> Formula {
        let m = self.name("m");
        let e = self.name("e");
        let (text, solutions): (String, &[i64]) = match self.rng.below(4) {
            0 => (format!("(exists {m} : Int. seen Go {m} /\\ $1 = {m} + 2)"), &[1, 3, 4]),
            1 => {
                let body = format!("{m} * {m} = $1 /\\ Go observes {m} @ {e}");
                (format!("(exists {m} : Int. exists {e} : Event. {body})"), &[1, 4])
            }
            2 => (format!("(exists {m} : Nat. {m} < 2 /\\ $1 = 3 * {m} + 1)"), &[1, 4]),
            _ => (format!("(exists {m} : Int List. seen Lists {m} /\\ $1 = length {m})"), &[1, 3]),
        };
        number.map(&text, move |number| solutions.contains(&number.int()))
    }

    /// That a number is in a collection with two elements.
    fn membership(&mut self, number: Term, scope: &[Variable]) -> Formula {
        let literal = Value::Int(self.bound());
        let w = self.name("w");
        let text = match self.rng.below(8) {
            0 => format!("(l_member $1 [{literal}; $2] ::Int)"),
            1 => format!("(bag-member ::Int $1 {{{literal}; $2}})"),
            2 => format!("(true /\\ set-has $1 {{|{literal}; $2|}})"),
            3 => format!("(true /\\ deq-member (op =) $1 [{literal}; $2])"),
            4 => format!("(exists {w} : Int. map-find $1 (pairs {literal} $2) = inl {w})"),
            5 => format!("(true /\\ map-find $1 (pairs {literal} $2) <> inr ())"),
            6 => format!(
                "(case map-find $1 (pairs {literal} $2) of inl _ => true /\\ true of _ => false)"
            ),
            _ => {
                let text = "(true /\\ nth $1 [true; false; false; true] = inl true)";
                return number.map(text, |number| [0, 3].contains(&number.int()));
            }
        };
        let element = self.term(Ty::Int, scope).map("($1 : Int)", |value| value);
        number.zip(element, &text, move |number, element| [literal, element].contains(&number))
    }

    /// That a class produces a value with a number under constructors.
    fn pattern(&mut self, number: Term, scope: &[Variable]) -> Formula {
        let rest = self.name("r");
        let (class, value, is_match): (_, _, fn(i64, i64) -> bool) = match self.rng.below(7) {
            0 => ("Lists", "[$1]".to_owned(), |number, n| number == n),
            1 => ("Lists", "[1; $1; 0]".to_owned(), |number, n| number == 2 && n == 1),
            2 => ("Lists", format!("($1 . {rest})"), |number, n| number == n),
            3 => ("Sends", "(tell'send a $1)".to_owned(), |number, n| number == n),
            4 => ("Sends", "(tell'send b $1)".to_owned(), |_, _| false),
            5 => ("Sends", "(tell''send $1 b 1)".to_owned(), |number, n| number == 2 && n == 1),
            _ => ("Go", "($1 - 2)".to_owned(), |number, n| number - 2 == n),
        };
        let event = self.variable(Ty::Event, scope);
        let mut text = match &event {
            Some(event) => format!("({class} observes {value} @ {})", event.text),
            None => format!("(seen {class} {value})"),
        };
        if value.contains(&rest) {
            text = format!("(exists {rest} : Int List. {text} /\\ length {rest} = 2)");
        }
        Term::new(text.replace("$1", &number.text), move |env| {
            let at = event.as_ref().map(|event| event.eval(env).event());
            let mut events = (0..INPUTS.len()).filter(|other| at.is_none_or(|at| at == *other));
            events.any(|at| is_match(number.eval(env).int(), INPUTS[at].1))
        })
    }

    /// That a formula is true for enough locations, with a set or a bag of them.
    pub(super) fn quorum(&mut self, depth: u64, scope: &[Variable]) -> Formula {
        let (name, inner) = self.extended(scope, Ty::Loc);
        let body = self.formula(depth, &inner);
        let size = self.rng.below(4) as usize;
        let q = self.name("q");
        let (ty, guard, members): (_, _, &[&str]) = if self.once_in(2) {
            ("Loc Set", format!("set-size {q} >= {size}"), &["a", "b"])
        } else {
            let guard = format!("sub-bag ::Loc {q} {{a; b; a}} /\\ bag-size {q} >= {size}");
            ("Loc Bag", guard, &["a", "b", "a"])
        };
        let text = if self.once_in(2) {
            format!("(exists {q} : {ty}. {guard} /\\ (forall {name} in {q} : {}))", body.text)
        } else {
            format!(
                "(not (forall {q} : {ty}. {guard} => (exists {name} in {q} : not {})))",
                body.text
            )
        };
        Term::new(text, move |env| {
            members.iter().filter(|loc| body.eval(&env.with(Value::Loc(loc)))).count() >= size
        })
    }
}
