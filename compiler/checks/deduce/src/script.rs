//! Terms as commands of SMT-LIB. A script declares each sort and function when it first needs it,
//! together with the axioms.

use std::collections::BTreeMap;
use std::rc::Rc;

use crate::sort::{Kind, Sort};
use crate::term::{Id, Op, Term};
use crate::{axioms, triggers};

/// The greatest length of a closed term that is repeated instead of defined.
const REPEATED_MAX: usize = 60;

/// A part of a script that has a name.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Named {
    Sort(Sort),
    /// A function with the sorts of its arguments and its result.
    Function(Op, Vec<Sort>, Sort),
    /// A closed term.
    Term(Term),
    /// A closed term that a trigger could not contain. It is equal to a constant.
    Constant(Term),
}

/// Commands, which may continue another script.
#[derive(Default)]
pub(crate) struct Script<'o> {
    outer: Option<&'o Script<'o>>,
    text: String,
    names: BTreeMap<Named, Rc<str>>,
    /// The number of names that were made, also in the outer script.
    count: usize,
    /// The axioms that are still to be asserted.
    axioms: Vec<Term>,
}

impl<'o> Script<'o> {
    /// A script whose commands follow those of this one.
    pub(crate) fn continued(&'o self) -> Self {
        Self { outer: Some(self), count: self.count, ..Self::default() }
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    pub(crate) fn assert(&mut self, formula: &Term) {
        self.axioms.push(formula.clone());
        while let Some(formula) = self.axioms.pop() {
            assert!(formula.is_closed(), "a query has no free variable: {formula:?}");
            if !formula.is(true) {
                let formula = self.term(&formula);
                self.command(&format!("assert {formula}"));
            }
        }
    }

    fn command(&mut self, command: &str) {
        self.text.extend(["(", command, ")\n"]);
    }

    fn known(&self, named: &Named) -> Option<Rc<str>> {
        self.names.get(named).cloned().or_else(|| self.outer?.known(named))
    }

    /// The text of a part, which `make` gives when it is first needed.
    fn name(&mut self, named: Named, make: impl FnOnce(&mut Self) -> Rc<str>) -> Rc<str> {
        self.known(&named).unwrap_or_else(|| {
            let name = make(self);
            self.names.insert(named, name.clone());
            name
        })
    }

    fn symbol(&mut self, hint: &str) -> Rc<str> {
        self.count += 1;
        format!("{}!{}", letters(hint), self.count).into()
    }

    fn sort(&mut self, sort: &Sort) -> Rc<str> {
        match sort.kind() {
            Kind::Int => "Int".into(),
            Kind::Bool => "Bool".into(),
            Kind::Instruction | Kind::Code => panic!("the solver has no values of {sort:?}"),
            Kind::Datatype(..) => self.name(Named::Sort(sort.clone()), |this| this.datatype(sort)),
            Kind::Atom | Kind::Map(..) | Kind::List(_) | Kind::Bag(_) => {
                self.name(Named::Sort(sort.clone()), |this| {
                    let name = this.symbol(sort.label());
                    this.command(&format!("declare-sort {name} 0"));
                    name
                })
            }
        }
    }

    fn datatype(&mut self, sort: &Sort) -> Rc<str> {
        let name = self.symbol(sort.label());
        let mut constructors = Vec::new();
        for (variant, own) in sort.variants().iter().enumerate() {
            let mut parts = vec![constructor(&name, sort, variant)];
            for (field, (_, inner)) in own.fields.iter().enumerate() {
                parts.push(format!(
                    "({} {})",
                    selector(&name, sort, variant, field),
                    self.sort(inner)
                ));
            }
            constructors.push(format!("({})", parts.join(" ")));
        }
        self.command(&format!("declare-datatype {name} ({})", constructors.join(" ")));
        name
    }

    fn term(&mut self, term: &Term) -> Rc<str> {
        if !term.is_closed() {
            return self.written(term).into();
        }
        self.name(Named::Term(term.clone()), |this| {
            let text = this.written(term);
            if text.len() <= REPEATED_MAX {
                return text.into();
            }
            let name = this.symbol("term");
            let sort = this.sort(term.sort());
            this.command(&format!("define-fun {name} () {sort} {text}"));
            name
        })
    }

    /// An argument of an uninterpreted function. It becomes a constant if a trigger could not
    /// contain it, or if the solver would not see it before it has instantiated a quantifier.
    fn argument(&mut self, term: &Term, is_quantified: bool) -> Rc<str> {
        let is_hidden = is_quantified && !term.args().is_empty();
        if !term.is_closed() || !(is_hidden || triggers::is_interpreted(term.op())) {
            return self.term(term);
        }
        self.name(Named::Constant(term.clone()), |this| {
            let text = this.term(term);
            let name = this.symbol("let");
            let sort = this.sort(term.sort());
            this.command(&format!("declare-const {name} {sort}"));
            this.command(&format!("assert (= {name} {text})"));
            if is_quantified && *term.sort() == Sort::int() {
                // The solver compares only those sums with each other that are arguments somewhere.
                this.axioms.push(Term::predicate(Op::Using, &[term]));
            }
            name
        })
    }

    fn written(&mut self, term: &Term) -> String {
        let function = match term.op() {
            Op::Bool(value) => return value.to_string(),
            Op::Int(value) if *value < 0 => return format!("(- {})", value.unsigned_abs()),
            Op::Int(value) => return value.to_string(),
            Op::Variable(Id::Bound { height, index }, _) => return format!("v{height}.{index}"),
            Op::Forall => return self.quantifier("forall", term),
            Op::Exists => return self.quantifier("exists", term),
            Op::Have => return self.term(&term.args()[1]).to_string(),
            Op::Induction | Op::Trigger => return self.term(&term.args()[0]).to_string(),
            Op::Variable(..) | Op::State(_) | Op::Invariants | Op::Sequence | Op::Lambda => {
                panic!("{term:?} is no part of a query")
            }
            Op::Not => "not".to_owned(),
            Op::And => "and".to_owned(),
            Op::Or => "or".to_owned(),
            Op::Ite => "ite".to_owned(),
            Op::Equal => "=".to_owned(),
            Op::Less => "<".to_owned(),
            Op::AtMost => "<=".to_owned(),
            Op::Add => "+".to_owned(),
            Op::Multiply => "*".to_owned(),
            Op::Quotient => "div".to_owned(),
            Op::Construct(variant) => constructor(&self.sort(term.sort()), term.sort(), *variant),
            Op::Select { variant, field } => {
                let sort = term.args()[0].sort();
                selector(&self.sort(sort), sort, *variant, *field)
            }
            Op::Test(variant) => {
                let sort = term.args()[0].sort();
                format!("(_ is {})", constructor(&self.sort(sort), sort, *variant))
            }
            _ => self.function(term).to_string(),
        };
        if term.args().is_empty() {
            return function;
        }
        let is_interpreted = triggers::is_interpreted(term.op());
        let mut text = format!("({function}");
        for arg in term.args() {
            text.push(' ');
            text += &if is_interpreted {
                self.term(arg)
            } else {
                self.argument(arg, !term.is_closed())
            };
        }
        text + ")"
    }

    fn quantifier(&mut self, keyword: &str, term: &Term) -> String {
        let declaration = |it: &Term| format!("({} {})", self.written(it), self.sort(it.sort()));
        let variables: String = term.bound().iter().map(declaration).collect();
        let body = self.term(term.body());
        let mut patterns = String::new();
        for trigger in triggers::of(term) {
            let terms: Vec<String> = trigger.iter().map(|it| self.written(it)).collect();
            patterns += &format!(" :pattern ({})", terms.join(" "));
        }
        if patterns.is_empty() {
            return format!("({keyword} ({variables}) {body})");
        }
        format!("({keyword} ({variables}) (! {body}{patterns}))")
    }

    /// The name of the uninterpreted function at the root of a term.
    fn function(&mut self, term: &Term) -> Rc<str> {
        let sorts: Vec<Sort> = term.args().iter().map(|arg| arg.sort().clone()).collect();
        let named = Named::Function(term.op().clone(), sorts.clone(), term.sort().clone());
        self.name(named, |this| {
            let name = match term.op() {
                Op::Function(name) | Op::Group(name) | Op::Literal(name) => this.symbol(name),
                Op::Read => this.symbol(sorts[0].label()),
                Op::Comprehension(_) => this.symbol("Comprehension"),
                Op::Fold(_) => this.symbol("Fold"),
                other => this.symbol(&format!("{other:?}")),
            };
            let domain: Vec<Rc<str>> = sorts.iter().map(|sort| this.sort(sort)).collect();
            let range = this.sort(term.sort());
            this.command(&format!("declare-fun {name} ({}) {range}", domain.join(" ")));
            let params = sorts.iter().map(|sort| Term::variable("given", sort)).collect();
            let application = Term::raw(term.op().clone(), params, term.sort().clone());
            this.axioms.extend(axioms::of(&application));
            if let Op::Literal(_) = term.op() {
                // Different literals get different numbers.
                let number = Term::function("literal", vec![application], &Sort::int());
                let count = i64::try_from(this.count).expect("a script is in memory");
                this.axioms.push(number.equals(&Term::int(count)));
            }
            name
        })
    }
}

fn constructor(datatype: &str, sort: &Sort, variant: usize) -> String {
    format!("{datatype}.{}{variant}", letters(&sort.variants()[variant].name))
}

fn selector(datatype: &str, sort: &Sort, variant: usize, field: usize) -> String {
    let (name, _) = &sort.variants()[variant].fields[field];
    format!("{datatype}.{}{variant}.{field}", letters(name))
}

fn letters(hint: &str) -> String {
    hint.chars().filter(|it| it.is_ascii_alphabetic() || *it == '_').collect()
}
