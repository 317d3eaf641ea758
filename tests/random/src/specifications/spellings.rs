//! The forms that have a short spelling and a long one. The same random choices give both.

use std::collections::BTreeSet;

use evc_runtime::text::RESERVED;

use super::{Old, Spelling, Writer};
use crate::prelude::{PRELUDE, SYNONYMS, words};
use crate::signatures::SIGNATURES;
use crate::types::Ty;

impl Writer<'_> {
    /// The literal of a negative number.
    pub fn negative(&self, magnitude: u64) -> String {
        match self.spelling {
            Spelling::Short => format!("(-{magnitude})"),
            Spelling::Long => format!("(~{magnitude})"),
        }
    }

    /// A constructor that is declared without `of`, as an expression or a pattern.
    pub fn constant_constructor(&self, name: &str) -> String {
        match self.spelling {
            Spelling::Short => name.to_owned(),
            Spelling::Long => format!("({name} ())"),
        }
    }

    /// Now and then, a record whose values are bound to variables with the names of its fields. In
    /// the short spelling, only one field has its `:=`.
    pub fn short_record(&mut self, names: &[&str], values: &[String]) -> Option<String> {
        if names.iter().any(|name| RESERVED.contains(name)) || !self.one_in(4) {
            return None;
        }
        let assigned = self.below(names.len());
        let field = |(at, name): (usize, &&str)| match self.spelling {
            Spelling::Short if at != assigned => (*name).to_owned(),
            _ => format!("{name} := {name}"),
        };
        let fields = names.iter().enumerate().map(field).collect::<Vec<_>>().join("; ");
        Some(format!("(let ({}) = ({}) in {{{fields}}})", names.join(", "), values.join(", ")))
    }

    /// The body of a handler whose branches give a state, messages, or both.
    pub fn mixed_branches(&mut self, old: &Old, depth: u32) -> String {
        let sends = Ty::Instruction.bag();
        let (short, long) = match self.below(if depth == 0 { 3 } else { 9 }) {
            0 => {
                let messages = format!("({} : {sends})", self.expr(&sends, 2));
                (messages.clone(), format!("({}, {messages})", old.text))
            }
            1 => {
                let state = format!("({} : {})", self.changed(old, 2), old.ty);
                (state.clone(), format!("({state}, {{}})"))
            }
            2 => {
                let both = old.ty.clone().and(sends);
                return format!("({} : {both})", self.transition(old, &both, 1));
            }
            3 | 4 => return self.case(1, &|this| this.mixed_branches(old, 0)),
            _ => {
                let condition = self.expr(&Ty::Bool, 2);
                let yes = self.mixed_branches(old, depth - 1);
                let no = self.mixed_branches(old, depth - 1);
                return format!("(if {condition} then {yes} else {no})");
            }
        };
        match self.spelling {
            Spelling::Short => short,
            Spelling::Long => long,
        }
    }

    /// The end of the process `Server`, whose state a restart resets, as a whole or in one field.
    /// `first` is its function for the first state. The process may also handle the restart.
    /// Only if it `has_twin`, the long spelling resets the state in that handler.
    pub fn volatile(&mut self, first: &str, state: &Ty, has_twin: bool) -> String {
        let fields = match state {
            Ty::Record(record) => record.fields.iter().map(|(name, _)| name.to_string()).collect(),
            _ => Vec::new(),
        };
        let (part, reset) = match self.any_of(&fields).filter(|_| !self.one_in(3)) {
            Some(field) => (
                format!(".{field}"),
                format!("{{kept with {field} := (({first}) slf : {state}).{field}}}"),
            ),
            None => (String::new(), format!("({first}) slf")),
        };
        let handler = self.one_in(2).then(|| {
            self.scoped(|this| {
                this.bind_location();
                let old = this.bind_old(state);
                let both = state.clone().and(Ty::Instruction.bag());
                (format!("({} : {state})", old.text), this.transition(&old, &both, 2))
            })
        });
        let head = "  on restarted slf _";
        let spelling = if has_twin { self.spelling } else { Spelling::Short };
        match (spelling, handler) {
            (Spelling::Short, None) => format!("  ;;\nvolatile Server{part} ;;"),
            (Spelling::Short, Some((old, body))) => {
                format!("{head} {old} = {body} ;;\nvolatile Server{part} ;;")
            }
            (Spelling::Long, None) => format!("{head} (kept : {state}) = ({reset} : {state}) ;;"),
            (Spelling::Long, Some((old, body))) => {
                format!("{head} (kept : {state}) = let {old} = {reset} in {body} ;;")
            }
        }
    }

    /// A specification with these declarations, after the imports and the prelude that they need.
    pub fn with_head(&self, declarations: &str) -> String {
        let mut used: BTreeSet<&str> = words(declarations).collect();
        let mut prelude = String::new();
        for (names, declaration) in PRELUDE.iter().chain(SYNONYMS).rev() {
            if names.iter().any(|name| used.contains(name)) {
                used.extend(words(declaration));
                prelude = format!("{declaration}\n{prelude}");
            }
        }
        used.insert("imax");
        used.retain(|word| SIGNATURES.library.contains(*word));
        let names = used.into_iter().collect::<Vec<_>>().join(" ");
        let imports = match self.spelling {
            Spelling::Short => String::new(),
            Spelling::Long => format!("import {names}\nimport type Digest Map Set Signed\n"),
        };
        format!("specification random\n{imports}{prelude}{declarations}")
    }
}
