//! Prints types as evml text.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use smol_str::{SmolStr, format_smolstr};

use super::{Con, FOREVER, Moment, TyId, Types, View};

/// The maximum number of nodes of a type that are printed. The rest is omitted.
const SHOWN_MAX: usize = 500;

impl Types {
    /// Formats `ty` as evml text. Explicit variables keep their names, and other variables are
    /// named `'a`, `'b` in order of appearance. The rest of a large type is printed as `…`.
    pub fn show(&self, ty: TyId) -> String {
        self.show_all(&[ty]).pop().unwrap_or_default()
    }

    /// Formats the types `tys` so that a variable has the same name in all of them.
    pub fn show_all(&self, tys: &[TyId]) -> Vec<String> {
        self.show_all_at(tys, FOREVER)
    }

    /// Formats `ty` as it was at `moment`, ignoring variables that were solved later.
    pub fn show_at(&self, ty: TyId, moment: Moment) -> String {
        self.show_all_at(&[ty], moment).pop().unwrap_or_default()
    }

    /// Formats the types `tys` as they were at `moment`, with shared variable names.
    fn show_all_at(&self, tys: &[TyId], moment: Moment) -> Vec<String> {
        let mut printer = Printer {
            types: self,
            moment,
            names: BTreeMap::new(),
            taken: BTreeSet::new(),
            tried: 0,
            left: 0,
        };
        if !self.names.is_empty() {
            for ty in tys {
                printer.reserve_explicit_names(*ty, &mut { SHOWN_MAX });
            }
        }
        let shown = |ty: &TyId| {
            printer.left = SHOWN_MAX;
            printer.format_type(*ty, Precedence::Arrow)
        };
        tys.iter().map(shown).collect()
    }
}

/// The precedence of a position in a type.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Precedence {
    Arrow,
    Sum,
    Product,
    Atom,
}

struct Printer<'a> {
    types: &'a Types,
    /// The moment as of which types are printed.
    moment: Moment,
    /// The names given to variables so far.
    names: BTreeMap<TyId, SmolStr>,
    /// The names that are taken.
    taken: BTreeSet<SmolStr>,
    /// How many letters have been tried as names.
    tried: usize,
    /// How many more nodes of the current type may be printed.
    left: usize,
}

impl Printer<'_> {
    /// Formats `ty`, in parentheses if it binds less tightly than the precedence `at`.
    fn format_type(&mut self, ty: TyId, at: Precedence) -> String {
        let Some(left) = self.left.checked_sub(1) else {
            return "…".to_owned();
        };
        self.left = left;
        let ty = self.types.follow_links_at(ty, self.moment);
        if self.types.is_interface_at(ty, self.moment) {
            return "Interface".to_owned();
        }
        let (text, precedence) = match self.types.view_at(ty, self.moment) {
            View::Var | View::Generic(_) => (self.variable_name(ty), Precedence::Atom),
            View::Con(Con::Arrow, [from, to]) => {
                // `A + B -> C` would read `A + (B -> C)`.
                let from = self.format_type(*from, Precedence::Product);
                (
                    format!("{from} -> {}", self.format_type(*to, Precedence::Arrow)),
                    Precedence::Arrow,
                )
            }
            View::Con(Con::Sum, [left, right]) => {
                let left = self.format_type(*left, Precedence::Product);
                (
                    format!("{left} + {}", self.format_type(*right, Precedence::Product)),
                    Precedence::Sum,
                )
            }
            View::Con(Con::Product, _) => {
                let components = self.types.product_components_at(ty, self.moment);
                let shown = components.len().min(self.left + 1);
                let texts: Vec<_> = components
                    .iter()
                    .take(shown)
                    .map(|component| self.format_type(*component, Precedence::Atom))
                    .collect();
                (texts.join(" * "), Precedence::Product)
            }
            View::Con(Con::Record(fields), types) => {
                (self.format_record(ty, fields, types), Precedence::Atom)
            }
            View::Con(con, args) => {
                let mut text = String::new();
                let several = args.len() > 1;
                for (at, arg) in args.iter().enumerate() {
                    let open = if !several {
                        ""
                    } else if at == 0 {
                        "("
                    } else {
                        ", "
                    };
                    let within = if several { Precedence::Arrow } else { Precedence::Atom };
                    let _ = write!(text, "{open}{}", self.format_type(*arg, within));
                }
                text.push_str(if several {
                    ") "
                } else if args.is_empty() {
                    ""
                } else {
                    " "
                });
                text.push_str(con.name().unwrap_or("?"));
                (text, Precedence::Atom)
            }
        };
        if precedence < at { format!("({text})") } else { text }
    }

    /// Formats the record type `ty` as its alias if it has one, and otherwise as
    /// `{a : Int; b : Bool}`.
    fn format_record(&mut self, ty: TyId, fields: &[SmolStr], types: &[TyId]) -> String {
        if let Some(alias) = self.types.record_alias(ty) {
            return alias.to_string();
        }
        let shown = fields.iter().zip(types).take(self.left + 1);
        let shown: Vec<_> = shown
            .map(|(field, ty)| format!("{field} : {}", self.format_type(*ty, Precedence::Arrow)))
            .collect();
        format!("{{{}}}", shown.join("; "))
    }

    /// Reserves the declared names of the explicit variables in `ty`. If two variables have the
    /// same name, only the first keeps it. `left` limits the number of nodes visited.
    fn reserve_explicit_names(&mut self, ty: TyId, left: &mut usize) {
        let Some(rest) = left.checked_sub(1) else { return };
        *left = rest;
        let ty = self.types.follow_links_at(ty, self.moment);
        match self.types.view_at(ty, self.moment) {
            View::Var => {}
            View::Generic(generic) => {
                if let Some(name) = self.types.explicit_name(generic)
                    && !self.names.contains_key(&ty)
                    && self.taken.insert(name.clone())
                {
                    self.names.insert(ty, name.clone());
                }
            }
            View::Con(_, args) => {
                for arg in args {
                    self.reserve_explicit_names(*arg, left);
                }
            }
        }
    }

    /// Returns the name of the variable `ty`, and assigns the next unused name if it has none.
    fn variable_name(&mut self, ty: TyId) -> String {
        if let Some(name) = self.names.get(&ty) {
            return name.to_string();
        }
        let name = loop {
            let name = nth_variable_name(self.tried);
            self.tried += 1;
            let with_equality = format_smolstr!("'{name}");
            if !self.taken.contains(&with_equality) && self.taken.insert(name.clone()) {
                break name;
            }
        };
        self.names.insert(ty, name.clone());
        name.to_string()
    }
}

/// Returns the name at index `at` in the sequence `'a` to `'z`, `'a1` to `'z1`, and so on.
fn nth_variable_name(at: usize) -> SmolStr {
    let letter = char::from(b'a' + (at % 26) as u8);
    match at / 26 {
        0 => format_smolstr!("'{letter}"),
        round => format_smolstr!("'{letter}{round}"),
    }
}
