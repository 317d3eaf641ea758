//! Random expressions.

use evc_runtime::rng::Rng;

use crate::types::{Ty, constructors, fields, note_type, q_type};

/// A function of the specification.
#[derive(Clone, Debug)]
pub struct Helper {
    pub name: String,
    pub args: Vec<Ty>,
    pub result: Ty,
}

/// Writes expressions.
pub struct Writer<'r> {
    pub rng: &'r mut Rng,
    pub env: Vec<(String, Ty)>,
    pub helpers: Vec<Helper>,
    /// What can be sent: names and types.
    pub sendable: Vec<(&'static str, Ty)>,
}

const NAMES: [&str; 9] = ["x", "y", "z", "s", "t", "u", "v", "epoch", "next-one"];

impl Writer<'_> {
    pub fn below(&mut self, bound: u64) -> u64 {
        self.rng.below(bound)
    }

    fn coin(&mut self) -> bool {
        self.below(2) == 0
    }

    /// A variable or parameter of a type, if there is one in scope.
    fn variable(&mut self, ty: &Ty) -> Option<String> {
        let mut seen: Vec<&str> = Vec::new();
        let mut found = Vec::new();
        for (name, of) in self.env.iter().rev() {
            if !seen.contains(&name.as_str()) {
                seen.push(name);
                if of == ty {
                    found.push(name.clone());
                }
            }
        }
        let nth = self.rng.below(found.len().max(1) as u64) as usize;
        found.get(nth).cloned()
    }

    /// A pattern for a type; what it binds comes into scope.
    pub fn pat(&mut self, ty: &Ty) -> String {
        let mut bound = Vec::new();
        let text = self.pat_within(ty, &mut bound);
        self.env.extend(bound);
        text
    }

    fn pat_within(&mut self, ty: &Ty, bound: &mut Vec<(String, Ty)>) -> String {
        let choice = self.below(10);
        match ty {
            Ty::Unit if choice < 4 => return "()".to_owned(),
            Ty::Tuple(parts) if choice < 7 => {
                // The last pattern takes all that is left.
                let count = 2 + self.below(parts.len() as u64 - 1) as usize;
                let mut texts = Vec::new();
                for part in &parts[..count - 1] {
                    texts.push(self.pat_within(part, bound));
                }
                texts.push(self.pat_within(&Ty::product(parts[count - 1..].to_vec()), bound));
                return format!("({})", texts.join(", "));
            }
            Ty::Record(record) if choice < 4 => {
                let skipped = self.below(2) as usize;
                let all = fields(record);
                let some = all.iter().skip(skipped.min(all.len() - 1));
                let field =
                    |(name, ty): &(&str, Ty)| format!("{name} := {}", self.pat_within(ty, bound));
                return format!(
                    "({{{}}} : {record})",
                    some.map(field).collect::<Vec<_>>().join("; ")
                );
            }
            _ => {}
        }
        let name = NAMES[self.below(NAMES.len() as u64) as usize];
        if choice == 9 || bound.iter().any(|(other, _)| other == name) {
            return "_".to_owned();
        }
        bound.push((name.to_owned(), ty.clone()));
        name.to_owned()
    }

    /// `write` in a scope of its own.
    pub fn scoped<T>(&mut self, write: impl FnOnce(&mut Self) -> T) -> T {
        let depth = self.env.len();
        let result = write(self);
        self.env.truncate(depth);
        result
    }

    /// An expression of a type, an atom.
    pub fn expr(&mut self, ty: &Ty, depth: u32) -> String {
        if depth == 0 || self.below(5) == 0 {
            return self.variable(ty).unwrap_or_else(|| self.constant(ty));
        }
        let depth = depth - 1;
        match self.below(19) {
            15 | 16 => self.field(ty, depth).unwrap_or_else(|| self.operator(ty, depth)),
            17 | 18 => self.comprehension(ty, depth).unwrap_or_else(|| self.operator(ty, depth)),
            12 => self.case(ty, depth),
            13 | 14 => self.library(ty, depth).unwrap_or_else(|| self.operator(ty, depth)),
            0 => self.conditional(ty, depth),
            1 => self.definition(depth, |this, depth| this.expr(ty, depth)),
            2 => self.application(depth, |this, depth| this.expr(ty, depth)),
            3 => self.projection(ty, depth),
            4 => self.helper(ty, depth).unwrap_or_else(|| self.operator(ty, depth)),
            5 => self.general(ty, depth),
            _ => self.operator(ty, depth),
        }
    }

    pub fn constant(&mut self, ty: &Ty) -> String {
        match ty {
            Ty::Unit => "()".to_owned(),
            Ty::Int => ["0", "1", "2", "3", "(~ 1)", "100", "9223372036854775807"]
                [self.below(7) as usize]
                .to_owned(),
            Ty::Bool => ["true", "false"][self.below(2) as usize].to_owned(),
            Ty::Loc => self.variable(&Ty::Loc).unwrap_or_else(|| "c".to_owned()),
            Ty::Locs => ["ls", "{c}", "({} : Loc Bag)"][self.below(3) as usize].to_owned(),
            Ty::Ints => ["[1; 2]", "([] : Int List)", "[0]"][self.below(3) as usize].to_owned(),
            Ty::Tok => ["`x`", "`t`"][self.below(2) as usize].to_owned(),
            Ty::Sum(left, right) => {
                let (name, of) = if self.coin() { ("inl", left) } else { ("inr", right) };
                format!("({name} {} : {})", self.constant(of), ty.text())
            }
            Ty::Shape => {
                let (name, of) = &constructors()[self.below(3) as usize];
                format!("({name} {})", self.constant(of))
            }
            Ty::Ages => format!("(map-empty : {})", ty.text()),
            Ty::Signed(content) => self.signed(ty, content, 0),
            Ty::Record(record) => self.literal(record, &Self::constant),
            Ty::Digest => ["(digest 1)", "(digest {2; 1})"][self.below(2) as usize].to_owned(),
            Ty::Votes => format!("(set-empty : {})", ty.text()),
            Ty::Tuple(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.constant(part)).collect();
                format!("({})", parts.join(", "))
            }
        }
    }

    /// A signed value. Outside classes nobody can sign.
    fn signed(&mut self, ty: &Ty, content: &Ty, depth: u32) -> String {
        if !self.env.iter().any(|(name, _)| name == "slf") {
            return if *ty == note_type() { "note" } else { "proof" }.to_owned();
        }
        let value = self.expr(content, depth);
        match self.below(8) {
            // The own location is not always what comes out.
            0 => format!("(sign (if p > 0 then slf else c) {value})"),
            1 => format!("(let signing = sign slf in signing {value})"),
            2 => format!("(keep (sign slf {value}) {})", self.expr(&Ty::Int, depth)),
            _ => format!("(sign slf {value})"),
        }
    }

    fn conditional(&mut self, ty: &Ty, depth: u32) -> String {
        let condition = self.expr(&Ty::Bool, depth);
        let yes = self.expr(ty, depth);
        let no = self.expr(ty, depth);
        format!("(if {condition} then {yes} else {no})")
    }

    /// A local definition with a body.
    pub fn definition(
        &mut self,
        depth: u32,
        body: impl FnOnce(&mut Self, u32) -> String,
    ) -> String {
        let ty = Ty::random(self.rng, 2);
        let value = self.expr(&ty, depth);
        self.scoped(|this| {
            let pat = this.pat(&ty);
            format!("(let {pat} = {value} in {})", body(this, depth))
        })
    }

    /// A function with a body, applied.
    pub fn application(
        &mut self,
        depth: u32,
        body: impl FnOnce(&mut Self, u32) -> String,
    ) -> String {
        let ty = Ty::random(self.rng, 2);
        let value = self.expr(&ty, depth);
        let shape = self.below(3);
        self.scoped(|this| {
            let pat = this.pat(&ty);
            let body = body(this, depth);
            match shape {
                0 => format!("((\\{pat}. {body}) {value})"),
                // The name of a function of a definition may hide nothing that its value reads.
                1 => format!("(let local-function {pat} = {body} in local-function {value})"),
                _ => format!("((\\it. (\\{pat}. {body}) it) {value})"),
            }
        })
    }

    fn projection(&mut self, ty: &Ty, depth: u32) -> String {
        let other = Ty::random(self.rng, 1);
        match (self.coin(), ty) {
            (true, ty) => {
                let first = self.expr(ty, depth);
                let second = self.expr(&other, depth);
                format!("(fst ({first}, {second}))")
            }
            (false, Ty::Int) => format!("(fst {})", self.expr(&q_type(), depth)),
            (false, Ty::Bool) => format!("(snd {})", self.expr(&q_type(), depth)),
            (false, ty) => {
                let first = self.expr(&other, depth);
                let second = self.expr(ty, depth);
                format!("(snd ({first}, {second}))")
            }
        }
    }

    fn helper(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        let fitting: Vec<_> =
            self.helpers.iter().filter(|helper| helper.result == *ty).cloned().collect();
        let nth = self.below(fitting.len().max(1) as u64) as usize;
        let helper = fitting.get(nth)?;
        let args: Vec<_> = helper.args.iter().map(|arg| self.expr(arg, depth)).collect();
        if let [first, second] = &args[..]
            && self.coin()
        {
            return Some(format!("(let part = {} {first} in part {second})", helper.name));
        }
        Some(format!("({} {})", helper.name, args.join(" ")))
    }

    /// A use of one of the polymorphic helpers.
    fn general(&mut self, ty: &Ty, depth: u32) -> String {
        let other = Ty::random(self.rng, 1);
        match (self.below(3), ty) {
            (0, Ty::Tuple(parts)) => {
                let rest = self.expr(&Ty::product(parts[1..].to_vec()), depth);
                format!("(swap ({rest}, {}))", self.expr(&parts[0], depth))
            }
            (1, ty) => {
                let first = self.expr(ty, depth);
                let second = self.expr(&other, depth);
                format!("(keep {first} {second})")
            }
            (_, ty) => {
                let argument = self.expr(ty, depth);
                self.scoped(|this| {
                    let pat = this.pat(ty);
                    let body = this.expr(ty, depth);
                    format!("(twice (\\{pat}. {body}) {argument})")
                })
            }
        }
    }

    fn operator(&mut self, ty: &Ty, depth: u32) -> String {
        match ty {
            Ty::Int => match self.below(7) {
                0 => format!("(~ ({}))", self.expr(ty, depth)),
                1 => format!("(f {})", self.expr(ty, depth)),
                n => {
                    let op = ["+", "-", "*", "/", "+"][n as usize - 2];
                    format!("({} {op} {})", self.expr(ty, depth), self.expr(ty, depth))
                }
            },
            Ty::Bool => match self.below(6) {
                0 => format!("({} & {})", self.expr(ty, depth), self.expr(ty, depth)),
                1 => format!("({} or {})", self.expr(ty, depth), self.expr(ty, depth)),
                2 => format!("(!({}))", self.expr(ty, depth)),
                3 => {
                    let op = ["<", "<=", ">", ">="][self.below(4) as usize];
                    let a = self.expr(&Ty::Int, depth);
                    let b = self.expr(&Ty::Int, depth);
                    format!("({a} {op} {b})")
                }
                n => {
                    let op = if n == 4 { "=" } else { "<>" };
                    let of = Ty::random(self.rng, 1);
                    let of = if of.is_comparable() { of } else { Ty::Ints };
                    let a = self.expr(&of, depth);
                    let b = self.expr(&of, depth);
                    format!("(({a} : {}) {op} {b})", of.text())
                }
            },
            Ty::Locs => {
                let parts: Vec<_> =
                    (0..self.below(3)).map(|_| self.expr(&Ty::Loc, depth)).collect();
                format!("({{{}}} : Loc Bag)", parts.join("; "))
            }
            Ty::Ints => {
                let parts: Vec<_> =
                    (0..self.below(3)).map(|_| self.expr(&Ty::Int, depth)).collect();
                format!("([{}] : Int List)", parts.join("; "))
            }
            Ty::Tuple(parts) => {
                let count = 2 + self.below(parts.len() as u64 - 1) as usize;
                let mut texts: Vec<_> =
                    parts[..count - 1].iter().map(|part| self.expr(part, depth)).collect();
                texts.push(self.expr(&Ty::product(parts[count - 1..].to_vec()), depth));
                format!("({})", texts.join(", "))
            }
            Ty::Sum(left, right) => {
                let (name, of) = if self.coin() { ("inl", left) } else { ("inr", right) };
                format!("({name} {} : {})", self.expr(of, depth), ty.text())
            }
            Ty::Shape => {
                let (name, of) = &constructors()[self.below(3) as usize];
                format!("({name} {})", self.expr(of, depth))
            }
            Ty::Signed(content) => self.signed(ty, content, depth),
            Ty::Record(record) => self.record(record, depth),
            Ty::Digest => {
                let of = Ty::random(self.rng, 1);
                let of = if of.is_comparable() { of } else { Ty::Locs };
                format!("(digest {})", self.expr(&of, depth))
            }
            Ty::Unit | Ty::Loc | Ty::Tok | Ty::Ages | Ty::Votes => self.conditional(ty, depth),
        }
    }
}
