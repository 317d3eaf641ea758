//! Writes terms as SMT-LIB commands. A script declares each sort and function on first use,
//! together with its axioms.

use std::collections::BTreeMap;
use std::rc::Rc;

use crate::sort::{Kind, Sort};
use crate::term::{Id, Op, Term};
use crate::{axioms, triggers};

/// The maximum length of a closed term that is written out at each use. A longer term gets a
/// `define-fun`.
const REPEATED_MAX: usize = 60;

/// A part of a script that has a name.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Named {
    Sort(Sort),
    /// A function with the sorts of its arguments and its result.
    Function(Op, Vec<Sort>, Sort),
    /// A closed term.
    Term(Term),
    /// A closed term that cannot appear in a trigger, and is replaced by a constant that equals it.
    Constant(Term),
}

/// A sequence of SMT-LIB commands, which may continue another script and use its declarations.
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
    /// Returns an empty script that continues this one and reuses its declarations.
    pub(crate) fn continuation(&'o self) -> Self {
        Self { outer: Some(self), count: self.count, ..Self::default() }
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    /// Writes `(assert formula)`, with the declarations and axioms that the closed `formula` needs.
    pub(crate) fn assert(&mut self, formula: &Term) {
        self.axioms.push(formula.clone());
        while let Some(formula) = self.axioms.pop() {
            assert!(formula.is_closed(), "a query has no free variable: {formula:?}");
            if !formula.is_literal(true) {
                let formula = self.term_text(&formula);
                self.write_command(&format!("assert {formula}"));
            }
        }
    }

    fn write_command(&mut self, command: &str) {
        self.text.extend(["(", command, ")\n"]);
    }

    /// Returns the text for `named`, if this script or an outer script has it already.
    fn lookup_name(&self, named: &Named) -> Option<Rc<str>> {
        self.names.get(named).cloned().or_else(|| self.outer?.lookup_name(named))
    }

    /// Returns the text that refers to `named`, calling `make` to create it on first use.
    fn name_or_declare(
        &mut self,
        named: Named,
        make: impl FnOnce(&mut Self) -> Rc<str>,
    ) -> Rc<str> {
        self.lookup_name(&named).unwrap_or_else(|| {
            let name = make(self);
            self.names.insert(named, name.clone());
            name
        })
    }

    /// Returns a new SMT-LIB symbol that begins with the letters of `hint`, such as `term!7`.
    fn fresh_symbol(&mut self, hint: &str) -> Rc<str> {
        self.count += 1;
        format!("{}!{}", keep_letters(hint), self.count).into()
    }

    /// Returns the SMT-LIB name of `sort`, and declares the sort on first use.
    fn sort_name(&mut self, sort: &Sort) -> Rc<str> {
        match sort.kind() {
            Kind::Int => "Int".into(),
            Kind::Bool => "Bool".into(),
            Kind::Instruction | Kind::Code => panic!("the solver has no values of {sort:?}"),
            Kind::Datatype(..) => {
                self.name_or_declare(Named::Sort(sort.clone()), |this| this.declare_datatype(sort))
            }
            Kind::Atom | Kind::Map(..) | Kind::List(_) | Kind::Bag(_) => {
                self.name_or_declare(Named::Sort(sort.clone()), |this| {
                    let name = this.fresh_symbol(sort.label());
                    this.write_command(&format!("declare-sort {name} 0"));
                    name
                })
            }
        }
    }

    /// Writes the `declare-datatype` command for `sort`, and returns the name of the datatype.
    fn declare_datatype(&mut self, sort: &Sort) -> Rc<str> {
        let name = self.fresh_symbol(sort.label());
        let mut constructors = Vec::new();
        for (variant, own) in sort.variants().iter().enumerate() {
            let mut parts = vec![constructor_name(&name, sort, variant)];
            for (field, (_, inner)) in own.fields.iter().enumerate() {
                parts.push(format!(
                    "({} {})",
                    selector_name(&name, sort, variant, field),
                    self.sort_name(inner)
                ));
            }
            constructors.push(format!("({})", parts.join(" ")));
        }
        self.write_command(&format!("declare-datatype {name} ({})", constructors.join(" ")));
        name
    }

    /// Returns the SMT-LIB text for `term`. A long closed term is defined once with `define-fun`,
    /// and then referred to by name.
    fn term_text(&mut self, term: &Term) -> Rc<str> {
        if !term.is_closed() {
            return self.format_term(term).into();
        }
        self.name_or_declare(Named::Term(term.clone()), |this| {
            let text = this.format_term(term);
            if text.len() <= REPEATED_MAX {
                return text.into();
            }
            let name = this.fresh_symbol("term");
            let sort = this.sort_name(term.sort());
            this.write_command(&format!("define-fun {name} () {sort} {text}"));
            name
        })
    }

    /// Returns the SMT-LIB text for `term` as an argument of an uninterpreted function. A closed
    /// term becomes a constant if a trigger could not contain it, or if the solver would see it
    /// only after instantiating a quantifier.
    fn argument_text(&mut self, term: &Term, is_quantified: bool) -> Rc<str> {
        let is_hidden = is_quantified && !term.args().is_empty();
        if !term.is_closed() || !(is_hidden || triggers::is_interpreted(term.op())) {
            return self.term_text(term);
        }
        self.name_or_declare(Named::Constant(term.clone()), |this| {
            let text = this.term_text(term);
            let name = this.fresh_symbol("let");
            let sort = this.sort_name(term.sort());
            this.write_command(&format!("declare-const {name} {sort}"));
            this.write_command(&format!("assert (= {name} {text})"));
            if is_quantified && *term.sort() == Sort::int() {
                // The solver compares two sums only if both occur as function arguments somewhere.
                this.axioms.push(Term::predicate(Op::Using, &[term]));
            }
            name
        })
    }

    /// Writes out the root of `term` in SMT-LIB. For example, `a <= -1` becomes `(<= a (- 1))`.
    fn format_term(&mut self, term: &Term) -> String {
        let function = match term.op() {
            Op::Bool(value) => return value.to_string(),
            Op::Int(value) if *value < 0 => return format!("(- {})", value.unsigned_abs()),
            Op::Int(value) => return value.to_string(),
            Op::Variable(Id::Bound { height, index }, _) => return format!("v{height}.{index}"),
            Op::Forall => return self.format_quantifier("forall", term),
            Op::Exists => return self.format_quantifier("exists", term),
            Op::Have => return self.term_text(&term.args()[1]).to_string(),
            Op::Induction | Op::Trigger => return self.term_text(&term.args()[0]).to_string(),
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
            Op::Construct(variant) => {
                constructor_name(&self.sort_name(term.sort()), term.sort(), *variant)
            }
            Op::Select { variant, field } => {
                let sort = term.args()[0].sort();
                selector_name(&self.sort_name(sort), sort, *variant, *field)
            }
            Op::Test(variant) => {
                let sort = term.args()[0].sort();
                format!("(_ is {})", constructor_name(&self.sort_name(sort), sort, *variant))
            }
            _ => self.function_name(term).to_string(),
        };
        if term.args().is_empty() {
            return function;
        }
        let is_interpreted = triggers::is_interpreted(term.op());
        let mut text = format!("({function}");
        for arg in term.args() {
            text.push(' ');
            text += &if is_interpreted {
                self.term_text(arg)
            } else {
                self.argument_text(arg, !term.is_closed())
            };
        }
        text + ")"
    }

    /// Formats the quantifier `term` with its triggers, as in
    /// `(forall ((v1.0 Int)) (! body :pattern (…)))`.
    fn format_quantifier(&mut self, keyword: &str, term: &Term) -> String {
        let declaration =
            |it: &Term| format!("({} {})", self.format_term(it), self.sort_name(it.sort()));
        let variables: String = term.bound_variables().iter().map(declaration).collect();
        let body = self.term_text(term.body());
        let mut patterns = String::new();
        for trigger in triggers::choose_triggers(term) {
            let terms: Vec<String> = trigger.iter().map(|it| self.format_term(it)).collect();
            patterns += &format!(" :pattern ({})", terms.join(" "));
        }
        if patterns.is_empty() {
            return format!("({keyword} ({variables}) {body})");
        }
        format!("({keyword} ({variables}) (! {body}{patterns}))")
    }

    /// Returns the name of the uninterpreted function at the root of `term`. On first use, it
    /// declares the function and queues its axioms.
    fn function_name(&mut self, term: &Term) -> Rc<str> {
        let sorts: Vec<Sort> = term.args().iter().map(|arg| arg.sort().clone()).collect();
        let named = Named::Function(term.op().clone(), sorts.clone(), term.sort().clone());
        self.name_or_declare(named, |this| {
            let name = match term.op() {
                Op::Function(name) | Op::Group(name) | Op::Literal(name) => this.fresh_symbol(name),
                Op::Read => this.fresh_symbol(sorts[0].label()),
                Op::Comprehension(_) => this.fresh_symbol("Comprehension"),
                Op::Fold(_) => this.fresh_symbol("Fold"),
                other => this.fresh_symbol(&format!("{other:?}")),
            };
            let domain: Vec<Rc<str>> = sorts.iter().map(|sort| this.sort_name(sort)).collect();
            let range = this.sort_name(term.sort());
            this.write_command(&format!("declare-fun {name} ({}) {range}", domain.join(" ")));
            let params = sorts.iter().map(|sort| Term::variable("given", sort)).collect();
            let application = Term::raw(term.op().clone(), params, term.sort().clone());
            this.axioms.extend(axioms::function_axioms(&application));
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

fn constructor_name(datatype: &str, sort: &Sort, variant: usize) -> String {
    format!("{datatype}.{}{variant}", keep_letters(&sort.variants()[variant].name))
}

fn selector_name(datatype: &str, sort: &Sort, variant: usize, field: usize) -> String {
    let (name, _) = &sort.variants()[variant].fields[field];
    format!("{datatype}.{}{variant}.{field}", keep_letters(name))
}

/// Returns `hint` with only its ASCII letters and underscores.
fn keep_letters(hint: &str) -> String {
    hint.chars().filter(|it| it.is_ascii_alphabetic() || *it == '_').collect()
}
