//! Changes of a value, as in transitions and in the steps of loops.
//!
//! A change passes the old value on once, so that a compiler can update it in place. Its other
//! operands often read the old value, too.

use super::{Old, Origin, Writer};
use crate::types::{Record, Ty};

impl Writer<'_> {
    /// A change of a variable in scope.
    pub fn changed_variable(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        let text = self.variable(ty)?;
        Some(self.changed(&Old { text, ty: ty.clone(), parts: Vec::new() }, depth + 1))
    }

    /// A value of the type `result`: a change of the old value, or a pair that begins with one.
    pub fn transition(&mut self, old: &Old, result: &Ty, depth: u32) -> String {
        match result {
            _ if *result == old.ty => self.changed(old, depth),
            _ if depth > 1 && self.one_in(3) => {
                self.around(depth - 1, &|this| this.transition(old, result, depth - 1))
            }
            Ty::Pair(_, output) if self.one_in(3) => {
                let changed = self.changed(old, depth);
                self.scoped(|this| {
                    let new = this.bind_accumulator(&old.ty).text;
                    format!("(let {new} = {changed} in ({new}, {}))", this.expr(output, depth))
                })
            }
            Ty::Pair(_, output) => {
                let changed = self.changed(old, depth);
                format!("({changed}, {})", self.expr(output, depth.min(2)))
            }
            _ => panic!("`{result}` does not begin with `{}`", old.ty),
        }
    }

    /// The old value with changes. `depth` limits their number.
    pub fn changed(&mut self, old: &Old, depth: u32) -> String {
        let Some(less) = depth.checked_sub(1) else { return old.text.clone() };
        if self.mixture.is_for_rust
            && self.one_in(3)
            && let Some(text) = self.repeated_call(old)
        {
            return text;
        }
        match (self.below(12), &old.ty) {
            (0, _) => {
                let condition = self.expr(&Ty::Bool, depth.min(2));
                format!("(if {condition} then {} else {})", self.changed(old, depth), old.text)
            }
            (1, _) => self.around(less.min(1), &|this| this.changed(old, less)),
            (2, _) if less > 0 => {
                let first = self.changed(old, less);
                self.scoped(|this| {
                    let next = this.bind_accumulator(&old.ty);
                    format!("(let {} = {first} in {})", next.text, this.changed(&next, less))
                })
            }
            (3..=9, Ty::Record(record)) => self.update(old, record, depth),
            (3..=10, Ty::Pair(first, second)) => {
                let part = |selector: &str, ty: &Ty| Old {
                    text: format!("({selector} {})", old.text),
                    ty: ty.clone(),
                    parts: Vec::new(),
                };
                let selected = [part("fst", first), part("snd", second)];
                let parts = if old.parts.is_empty() { &selected[..] } else { &old.parts };
                let parts = parts.iter().map(|part| {
                    let depth = if self.one_in(4) { 0 } else { depth };
                    self.changed(part, depth)
                });
                format!("({})", parts.collect::<Vec<_>>().join(", "))
            }
            (3..=7, Ty::Int | Ty::Bool | Ty::Loc | Ty::Sum(..)) | (11, _) => {
                self.expr(&old.ty, less)
            }
            _ => self.changing_call(old, less).unwrap_or_else(|| self.expr(&old.ty, less)),
        }
    }

    /// A record with changes of some fields.
    fn update(&mut self, old: &Old, record: &Record, depth: u32) -> String {
        let mut fields = record.fields.clone();
        fields.rotate_left(self.below(record.fields.len()));
        fields.truncate(self.one_of(&[1, 1, 2, 3]));
        let changes = fields.into_iter().map(|(name, ty)| {
            let text = format!("{}.{name}", old.text);
            format!("{name} := {}", self.changed(&Old { text, ty, parts: Vec::new() }, depth))
        });
        format!("{{{} with {}}}", old.text, changes.collect::<Vec<_>>().join("; "))
    }

    /// Whether an operand of a change shall be a [reading](Self::reading).
    pub fn reads_whole(&mut self) -> bool {
        self.below(3) < if self.mixture.is_for_rust { 2 } else { 1 }
    }

    /// A value that depends on a whole record or pair in scope, such as the state.
    pub fn reading(&mut self, ty: &Ty) -> Option<String> {
        if !ty.is_data() {
            return None;
        }
        let readable = std::mem::replace(&mut self.readable, self.scope.len());
        let whole = self.known(&|known| {
            known.origin == Origin::Variable && matches!(known.ty, Ty::Record(_) | Ty::Pair(..))
        });
        self.readable = readable;
        let whole = whole?;
        let number = self.measure(&whole.text, &whole.ty);
        Some(self.derived(ty, &number))
    }
}
