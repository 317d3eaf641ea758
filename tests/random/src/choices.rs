//! Random expressions over sums, data, lists and maps: what makes them and what takes them apart.

use crate::exprs::Writer;
use crate::types::{Ty, constructors, note_type};

impl Writer<'_> {
    /// A `case` with results of a type.
    pub fn case(&mut self, ty: &Ty, depth: u32) -> String {
        match self.below(3) {
            0 => {
                let sum = Ty::random_sum(self.rng);
                let Ty::Sum(left, right) = &sum else { unreachable!("a sum is a sum") };
                let subject = self.expr(&sum, depth);
                let arms = [("inl", &**left), ("inr", &**right)];
                let arms = arms.map(|(name, of)| self.arm(name, of, ty, depth));
                format!("(case {subject} {})", arms.join(" "))
            }
            1 => {
                let subject = self.expr(&Ty::Shape, depth);
                // The last arm may take all that is left.
                let named = 1 + self.below(3) as usize;
                let all = constructors();
                let mut arms: Vec<_> =
                    all[..named].iter().map(|(name, of)| self.arm(name, of, ty, depth)).collect();
                if named < all.len() {
                    arms.push(format!("of _ => {}", self.expr(ty, depth)));
                }
                format!("(case {subject} {})", arms.join(" "))
            }
            _ => {
                let subject = self.expr(&Ty::Ints, depth);
                let none = self.expr(ty, depth);
                let some = self.scoped(|this| {
                    this.env.extend([("head".to_owned(), Ty::Int), ("rest".to_owned(), Ty::Ints)]);
                    this.expr(ty, depth)
                });
                format!("(case {subject} of [] => {none} of head . rest => {some})")
            }
        }
    }

    /// An arm for a constructor, whose pattern takes everything.
    fn arm(&mut self, name: &str, of: &Ty, ty: &Ty, depth: u32) -> String {
        self.scoped(|this| {
            let pat = this.pat(of);
            format!("of {name} {pat} => {}", this.expr(ty, depth))
        })
    }

    /// A function of the library with a result of a type, if there is one.
    pub fn library(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        let list = |this: &mut Self| this.expr(&Ty::Ints, depth);
        Some(match ty {
            Ty::Int => match self.below(6) {
                4 => format!("(content {})", self.expr(&note_type(), depth)),
                5 => format!("(set-size {})", self.expr(&Ty::Votes, depth)),
                0 => format!("(length {})", list(self)),
                1 => format!("(hd {})", list(self)),
                2 => format!("(map-size {})", self.expr(&Ty::Ages, depth)),
                _ => self.accumulation(ty, depth),
            },
            Ty::Ints => match self.below(4) {
                0 => format!("(tl {})", list(self)),
                1 => format!("({} . {})", self.expr(&Ty::Int, depth), list(self)),
                2 => format!("(map {} {})", self.on_elements(&Ty::Int, depth), list(self)),
                _ => format!("(filter {} {})", self.on_elements(&Ty::Bool, depth), list(self)),
            },
            Ty::Ages => {
                let key = self.expr(&Ty::Int, depth);
                let ages = self.expr(&Ty::Ages, depth);
                match self.below(3) {
                    0 => format!("(map-remove {key} {ages})"),
                    _ => format!("(map-put {key} {} {ages})", self.expr(&Ty::Loc, depth)),
                }
            }
            Ty::Votes => {
                let note = self.expr(&note_type(), depth);
                let votes = self.expr(ty, depth);
                format!("(set-add {note} {votes})")
            }
            Ty::Bool => match self.below(3) {
                1 => {
                    let note = self.expr(&note_type(), depth);
                    let votes = self.expr(&Ty::Votes, depth);
                    format!("(set-has {note} {votes})")
                }
                0 => format!("(bl-exists {} {})", list(self), self.on_elements(ty, depth)),
                _ => {
                    let key = self.expr(&Ty::Int, depth);
                    let ages = self.expr(&Ty::Ages, depth);
                    format!("(map-has {key} {ages})")
                }
            },
            Ty::Loc if self.below(2) == 0 => format!("(signer {})", self.expr(&note_type(), depth)),
            Ty::Loc => {
                let key = self.expr(&Ty::Int, depth);
                let ages = self.expr(&Ty::Ages, depth);
                let otherwise = self.expr(ty, depth);
                format!("(case map-find {key} {ages} of inl l => l of inr () => {otherwise})")
            }
            Ty::Tuple(_) | Ty::Record(_) | Ty::Shape | Ty::Sum(..) | Ty::Signed(_) => {
                self.accumulation(ty, depth)
            }
            Ty::Unit | Ty::Tok | Ty::Locs | Ty::Digest => return None,
        })
    }

    /// A fold over a list.
    fn accumulation(&mut self, ty: &Ty, depth: u32) -> String {
        let first = self.expr(ty, depth);
        let list = self.expr(&Ty::Ints, depth);
        let step = self.scoped(|this| {
            let state = this.pat(ty);
            let element = this.pat(&Ty::Int);
            format!("(\\{state}. \\{element}. {})", this.expr(ty, depth))
        });
        format!("(list_accum {step} {first} {list})")
    }

    /// A function on the elements of a list.
    fn on_elements(&mut self, to: &Ty, depth: u32) -> String {
        self.scoped(|this| format!("(\\{}. {})", this.pat(&Ty::Int), this.expr(to, depth)))
    }
}
