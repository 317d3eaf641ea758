//! Comprehensions and bounded quantifiers.

use super::{LOOPS_MAX, Origin, Writer};
use crate::types::Ty;

impl Writer<'_> {
    /// A comprehension or a quantifier of a type, if there is one.
    pub fn comprehension(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        if self.loops >= LOOPS_MAX
            || !matches!(ty, Ty::List(_) | Ty::Bag(_) | Ty::Map(..) | Ty::Bool)
        {
            return None;
        }
        let loops = self.loops;
        let text = self.scoped(|this| {
            let clauses = this.clauses(ty, depth);
            let depth = this.one_of(&[0, depth]);
            match ty {
                Ty::List(element) => format!("[{} | {clauses}]", this.expr(element, depth)),
                Ty::Bag(element) => format!("{{{} | {clauses}}}", this.expr(element, depth)),
                Ty::Map(key, value) if **value == Ty::Unit => {
                    format!("{{| {} | {clauses} |}}", this.expr(key, depth))
                }
                Ty::Map(key, value) => {
                    let key = this.expr(key, depth);
                    format!("{{{key} -> {} | {clauses}}}", this.expr(value, depth))
                }
                _ => {
                    let quantifier = this.one_of(&["forall", "exists"]);
                    format!("({quantifier} {clauses} : {})", this.expr(ty, depth))
                }
            }
        });
        self.loops = loops;
        Some(text)
    }

    /// Generators and conditions for a result of a type. Their variables come into scope.
    fn clauses(&mut self, result: &Ty, depth: u32) -> String {
        let mut clauses = Vec::new();
        for _ in 0..self.one_of(&[1, 1, 2, 2, 3]) {
            let is_condition = if clauses.is_empty() {
                *result != Ty::Bool && self.one_in(6)
            } else {
                self.loops >= LOOPS_MAX || !self.one_in(3)
            };
            clauses.push(if is_condition {
                self.expr(&Ty::Bool, depth.clamp(1, 2))
            } else {
                self.generator(result, depth)
            });
        }
        clauses.join(", ")
    }

    fn generator(&mut self, result: &Ty, depth: u32) -> String {
        // A bag has no order, so it cannot make a list, nor choose the last value of a key.
        let takes_bags = matches!(result, Ty::Bag(_) | Ty::Bool)
            || matches!(result, Ty::Map(_, value) if **value == Ty::Unit);
        let fits = |ty: &Ty| ty.element().is_some() && (takes_bags || !matches!(ty, Ty::Bag(_)));
        let element = self.element_type();
        let mut types =
            vec![element.clone().list(), element.bag(), self.data_type(), result.clone()];
        for _ in 0..3 {
            let known = self.known(&|known| known.origin != Origin::Repetition && fits(&known.ty));
            types.extend(known.map(|known| known.ty));
        }
        types.retain(fits);
        let ty = self.one_of(&types);
        let joined = if self.one_in(4) { self.joined(&ty, depth.saturating_sub(1)) } else { None };
        let source = joined.unwrap_or_else(|| self.expr(&ty, depth));
        self.loops += 1;
        // The clauses of a comprehension bind each name once.
        let pattern = match ty.element().expect("it is a collection") {
            record if record.has(&mut |part| matches!(part, Ty::Record(_))) => self.bind(&record),
            element => self.fresh_pattern(&element),
        };
        format!("{pattern} in ({source} : {ty})")
    }
}
