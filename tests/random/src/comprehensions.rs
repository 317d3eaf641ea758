//! Random comprehensions and bounded quantifiers.

use crate::exprs::Writer;
use crate::types::{Ty, note_type};

impl Writer<'_> {
    /// A comprehension or a quantifier of a type, if there is one.
    pub fn comprehension(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        if *ty == Ty::Ages && self.below(2) == 0 {
            return Some(self.selection(depth));
        }
        self.scoped(|this| {
            let clauses = this.clauses(*ty == Ty::Ints, depth);
            Some(match ty {
                Ty::Ints => format!("[{} | {clauses}]", this.expr(&Ty::Int, depth)),
                Ty::Locs => format!("{{{} | {clauses}}}", this.expr(&Ty::Loc, depth)),
                Ty::Votes => format!("{{| {} | {clauses} |}}", this.expr(&note_type(), depth)),
                Ty::Ages => {
                    let key = this.expr(&Ty::Int, depth);
                    format!("{{{key} -> {} | {clauses}}}", this.expr(&Ty::Loc, depth))
                }
                Ty::Bool => {
                    let quantifier = ["forall", "exists"][this.below(2) as usize];
                    format!("({quantifier} {clauses} : {})", this.expr(ty, depth))
                }
                _ => return None,
            })
        })
    }

    /// Some entries of a map.
    fn selection(&mut self, depth: u32) -> String {
        let map = self.expr(&Ty::Ages, depth);
        let condition = self.scoped(|this| {
            this.env.extend([("age".to_owned(), Ty::Int), ("whose".to_owned(), Ty::Loc)]);
            this.expr(&Ty::Bool, depth)
        });
        format!("{{age -> whose | (age, whose) in ({map} : {}), {condition}}}", Ty::Ages.text())
    }

    /// A generator, and more generators and conditions. Their variables come into scope.
    pub fn clauses(&mut self, needs_order: bool, depth: u32) -> String {
        let mut clauses = vec![self.generator(needs_order, depth)];
        for _ in 0..self.below(3) {
            clauses.push(match self.below(3) {
                0 => self.generator(needs_order, depth),
                _ => self.expr(&Ty::Bool, depth),
            });
        }
        clauses.join(", ")
    }

    fn generator(&mut self, needs_order: bool, depth: u32) -> String {
        let (collection, element) = match self.below(if needs_order { 4 } else { 5 }) {
            0 => (Ty::Ints, Ty::Int),
            1 => (Ty::Ages, Ty::Tuple(vec![Ty::Int, Ty::Loc])),
            2 => (Ty::Votes, note_type()),
            3 => (Ty::Sum(Ty::Int.into(), Ty::Unit.into()), Ty::Int),
            _ => (Ty::Locs, Ty::Loc),
        };
        let source = self.expr(&collection, depth);
        // Clauses bind each name once.
        let name = format!("each{}", self.env.len());
        self.env.push((name.clone(), element));
        format!("{name} in ({source} : {})", collection.text())
    }
}
