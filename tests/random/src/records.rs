//! Random expressions that make records and read their fields.

use crate::exprs::Writer;
use crate::types::{RECORDS, Ty, fields};

/// The declarations of the record types.
pub fn declarations() -> String {
    let declaration = |record: &&str| {
        let field = |(name, ty): (&str, Ty)| format!("{name} : {}", ty.text());
        let fields: Vec<_> = fields(record).into_iter().map(field).collect();
        format!("type {record} = {{{}}}\n", fields.join("; "))
    };
    RECORDS.iter().map(declaration).collect()
}

impl Writer<'_> {
    /// A record, with its fields in some order. `value` writes their values.
    pub fn literal(&mut self, record: &str, value: &dyn Fn(&mut Self, &Ty) -> String) -> String {
        let mut fields = fields(record);
        let first = self.below(fields.len() as u64) as usize;
        fields.rotate_left(first);
        let field = |(name, ty): &(&str, Ty)| format!("{name} := {}", value(self, ty));
        let fields: Vec<_> = fields.iter().map(field).collect();
        format!("{{{}}}", fields.join("; "))
    }

    /// A record that is written out, or another one with new values for some fields.
    pub fn record(&mut self, record: &'static str, depth: u32) -> String {
        if self.below(3) == 0 {
            return self.literal(record, &|this, ty| this.expr(ty, depth));
        }
        let old = self.expr(&Ty::Record(record), depth);
        // No inner name hides it, so its fields stay in scope.
        let name = format!("old{}", self.env.len());
        let fields = fields(record);
        let first = self.below(fields.len() as u64) as usize;
        let changed = fields.iter().skip(first).take(1 + self.below(2) as usize);
        let changes = self.scoped(|this| {
            this.env.push((name.clone(), Ty::Record(record)));
            this.env.extend(fields.iter().map(|(own, ty)| (format!("{name}.{own}"), ty.clone())));
            let change = |(name, ty): &(&str, Ty)| format!("{name} := {}", this.expr(ty, depth));
            changed.map(change).collect::<Vec<_>>().join("; ")
        });
        format!("(let ({name} : {record}) = {old} in {{{name} with {changes}}})")
    }

    /// A field of a type, if a record has one.
    pub fn field(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        let of = |record: &'static str| fields(record).into_iter().map(move |it| (record, it));
        let all = RECORDS.into_iter().flat_map(of);
        let fitting: Vec<_> = all.filter(|(_, (_, own))| own == ty).collect();
        let (record, (name, _)) = fitting.get(self.below(fitting.len().max(1) as u64) as usize)?;
        Some(format!("({} : {record}).{name}", self.expr(&Ty::Record(record), depth)))
    }
}
