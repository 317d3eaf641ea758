//! Expressions with `case`, whose arms are a random partition of the values of a type.

use super::Writer;
use super::exprs::Body;
use crate::types::{Declared, Ty};

/// The most arms of a `case`.
const ARMS_MAX: usize = 4;

/// A pattern with holes for patterns that match every value.
#[derive(Clone)]
struct Arm {
    /// The text, with `$` for each hole.
    text: String,
    holes: Vec<Ty>,
}

impl Arm {
    fn new(text: &str, holes: &[&Ty]) -> Self {
        Self { text: text.to_owned(), holes: holes.iter().map(|ty| (*ty).clone()).collect() }
    }
}

impl<'r> Writer<'r> {
    /// A `case` on a value of any type.
    pub fn case(&mut self, depth: u32, body: Body<'_, 'r>) -> String {
        let ty = match self.any_type() {
            _ if self.one_in(8) => Ty::Declared(Declared::Shape),
            ty @ (Ty::Bag(_) | Ty::Map(..) | Ty::Record(_) | Ty::Loc) => ty.option(),
            ty => ty,
        };
        let value = self.expr(&ty, depth);
        let mut arms = self.partition(&ty, 2);
        let kept = 1 + self.below(ARMS_MAX - 1);
        if kept + 1 < arms.len() {
            arms.truncate(kept);
            arms.push(Arm::new("$", &[&ty]));
        }
        let arms = arms.into_iter().map(|Arm { text, holes }| {
            self.scoped(|this| {
                let fill = |text: String, ty: &Ty| text.replacen('$', &this.fresh_pattern(ty), 1);
                let pattern = holes.iter().fold(text, fill);
                format!("of {pattern} => {}", body(this))
            })
        });
        format!("(case ({value} : {ty}) {})", arms.collect::<Vec<_>>().join(" "))
    }

    /// Patterns that cover a type. Each matches a value that none before it does.
    fn partition(&mut self, ty: &Ty, depth: u32) -> Vec<Arm> {
        let whole = Arm::new("$", &[ty]);
        let literals = |texts: &[&str]| texts.iter().map(|text| Arm::new(text, &[])).collect();
        let with_rest = |texts: &[&str]| [literals(texts), vec![whole.clone()]].concat();
        match ty {
            _ if depth == 0 || depth == 1 && self.one_in(2) => vec![whole],
            Ty::Bool => literals(&["true", "false"]),
            Ty::Int => with_rest(&[self.literal_pattern(["0", "1"]), "2"]),
            Ty::Tok => with_rest(&[self.literal_pattern(["`x`", "`t`"])]),
            Ty::Str => with_rest(&[self.literal_pattern(["\"keep\"", "\"\""])]),
            Ty::List(element) if self.one_in(3) => vec![
                Arm::new("[$]", &[element]),
                Arm::new("($ . $ . $)", &[element, element, ty]),
                Arm::new("[]", &[]),
            ],
            Ty::List(element) => vec![Arm::new("[]", &[]), Arm::new("($ . $)", &[element, ty])],
            Ty::Sum(left, right) if **right == Ty::Unit && self.one_in(2) => {
                [self.constructed("some", left, depth), literals(&["none"])].concat()
            }
            Ty::Sum(left, right) => {
                [self.constructed("inl", left, depth), self.constructed("inr", right, depth)]
                    .concat()
            }
            Ty::Declared(data) if !data.constructors().is_empty() => {
                let constructors = data.constructors().into_iter().rev();
                let arms = constructors.flat_map(|(name, of)| match of {
                    Ty::Unit => vec![Arm::new(&self.constant_constructor(name), &[])],
                    _ => self.constructed(name, &of, depth),
                });
                arms.collect()
            }
            Ty::Pair(first, second) => {
                let firsts = self.partition(first, depth - 1);
                let seconds = self.partition(second, depth - 1);
                let pair = |first: &Arm, second: &Arm| Arm {
                    text: format!("({}, {})", first.text, second.text),
                    holes: [&first.holes[..], &second.holes].concat(),
                };
                let row = |first| seconds.iter().map(move |second| pair(first, second));
                firsts.iter().flat_map(row).collect()
            }
            _ => vec![whole],
        }
    }

    /// The first of two patterns. A specification with near copies draws either, so that copies can
    /// differ in it.
    fn literal_pattern(&mut self, patterns: [&'static str; 2]) -> &'static str {
        if self.mixture.has_copies { self.one_of(&patterns) } else { patterns[0] }
    }

    /// The patterns for the values of a constructor.
    fn constructed(&mut self, name: &str, of: &Ty, depth: u32) -> Vec<Arm> {
        let arms = self.partition(of, depth - 1).into_iter();
        arms.map(|arm| Arm { text: format!("({name} {})", arm.text), ..arm }).collect()
    }
}
