//! Tests the rules of evaluation and the simplifications of terms against the definition of the
//! language, on random expressions.

mod grammar;

use std::collections::{BTreeMap, BTreeSet};

use evc_driver::LoadError;
use evc_driver::loader::Loader;
use evc_hir::{Expr, ExprKind, LocalId, PatKind};
use evc_reference::Reference;
use evc_reference::datum::Datum;
use evc_runtime::rng::Rng;
use evc_runtime::{Loc, Value};
use evc_spec::Analysis;
use expect_test::expect;
use grammar::{PREAMBLE, TYPES, filled};

use super::symbols::Symbols;
use crate::evaluation::Evaluator;
use crate::model::values::{random_index, random_value};
use crate::model::{Found, search_for_model};
use crate::outline::Outline;
use crate::term::{Op, Substitution, Term};
use crate::types::{Generics, Sorts};

/// The number of the orders that are tried for one value.
const TRIES: usize = 60;

/// Random expressions over the same inputs. Each rule of the grammar is at the root of one.
pub(super) struct Drawn {
    analysis: Analysis,
    /// The rule and the text of each expression.
    texts: Vec<(&'static str, String)>,
    /// The variables for the inputs.
    pub(super) inputs: Vec<Term>,
    pub(super) cases: Vec<Case>,
    /// The facts about the parameters that the evaluation has added.
    assumptions: Vec<Term>,
}

/// The terms for one expression.
pub(super) struct Case {
    /// The term for the variables.
    pub(super) plain: Term,
    /// For some inputs, the index of the expression that replaces it.
    replaced: BTreeMap<usize, usize>,
    /// The term after a substitution of those, and the term from an evaluation with them.
    pub(super) structured: [Term; 2],
}

struct Text(String);

impl Loader for Text {
    fn load(&self, _: &str) -> Result<String, LoadError> {
        Ok(self.0.clone())
    }
}

/// The tree of a text without errors.
fn analysed(text: String) -> Analysis {
    let loader = Text(text);
    let analysis = evc_driver::analyse(&loader, "drawn.evml").unwrap();
    let errors = analysis.diagnostics.iter().filter(|it| it.is_error()).map(|error| {
        let line = analysis.sources.position(error.primary.span).line as usize;
        format!("{}, in\n{}\n", error.message, loader.0.lines().nth(line - 1).unwrap())
    });
    let errors: String = errors.take(8).collect();
    assert!(errors.is_empty(), "{errors}");
    analysis
}

/// The expressions, as functions of the inputs.
fn functions(analysis: &Analysis) -> Vec<&Expr> {
    let defs = analysis.hir.defs.iter().filter(|def| def.name.starts_with("drawn_"));
    defs.map(|def| &def.body).collect()
}

/// The parameters of a function, and its body.
fn opened(mut function: &Expr) -> (Vec<LocalId>, &Expr) {
    let mut locals = Vec::new();
    while let ExprKind::Lambda(pat, body) = &function.kind
        && let PatKind::Var(id) = pat.kind
    {
        locals.push(id);
        function = body;
    }
    (locals, function)
}

impl Drawn {
    /// Expressions in which up to `depth` rules are nested below the root.
    pub(super) fn new(depth: usize, rng: &mut Rng) -> Self {
        let mut text = PREAMBLE.to_owned();
        let mut names = Vec::new();
        for own in TYPES.iter().filter(|it| !it.inputs.is_empty()) {
            text += &format!("variable {} : {}\n", own.inputs.join(" "), own.text);
            names.extend(own.inputs.iter().copied());
        }
        let mut texts = Vec::new();
        for own in TYPES {
            for rule in own.rules() {
                let body = format!("({}) : {}", filled(rule, depth, rng), own.text);
                text += &format!("let drawn_{} {} = {body} ;;\n", texts.len(), names.join(" "));
                texts.push((rule, body));
            }
        }
        let analysis = analysed(text);
        let hir = &analysis.hir;
        let functions = functions(&analysis);
        let outline = Outline::read(hir, &analysis.sources).unwrap();
        let mut evaluator = Evaluator::new(&outline, functions[0].span).unwrap();
        let input = |id: &LocalId| {
            let sort =
                Sorts::new(hir).translate_type(hir[*id].scheme.ty, &Generics::new()).unwrap();
            Term::variable(&hir[*id].name, &sort)
        };
        let inputs: Vec<Term> = opened(functions[0]).0.iter().map(input).collect();
        let mut result = |at: usize, args: &[Term]| {
            let result = evaluator.function_result(functions[at], args);
            result.unwrap_or_else(|refusal| panic!("{}: {}", texts[at].1, refusal.reason))
        };
        let plain: Vec<Term> = (0..texts.len()).map(|at| result(at, &inputs)).collect();
        let mut cases = Vec::new();
        for (at, term) in plain.iter().enumerate() {
            let mut replaced = BTreeMap::new();
            let mut args = inputs.clone();
            for (input, variable) in inputs.iter().enumerate() {
                if term.mentions(variable) && random_index(rng, 3) > 0 {
                    let fits = |other: &usize| plain[*other].sort() == variable.sort();
                    let others: Vec<usize> = (0..plain.len()).filter(fits).collect();
                    let other = others[random_index(rng, others.len())];
                    replaced.insert(input, other);
                    args[input] = plain[other].clone();
                }
            }
            let structured = [Substitution::new(&inputs, &args).apply(term), result(at, &args)];
            cases.push(Case { plain: term.clone(), replaced, structured });
        }
        let assumptions = evaluator.theory.assumptions.clone();
        Self { analysis, texts, inputs, cases, assumptions }
    }

    /// Compares each term with the definition, for so many random inputs.
    fn compare(&self, count: usize, rng: &mut Rng, tally: &mut Tally) {
        let symbols = symbols(rng);
        let params: Vec<Option<Value>> = symbols.params.iter().cloned().map(Some).collect();
        let Analysis { hir, sources, .. } = &self.analysis;
        let reference = Reference::definitions(hir, sources, &params).unwrap();
        let functions = functions(&self.analysis);
        for fact in &self.assumptions {
            assert_eq!(search_for_model(&symbols, 1, &mut |model| model.holds(fact)), Found::Model);
        }
        let mut trials = Vec::new();
        for (at, case) in self.cases.iter().enumerate() {
            for _ in 0..count {
                let inputs = self.inputs.iter().map(|it| random_value(it.sort(), rng)).collect();
                trials.push(Trial { at, replaced: case.replaced.clone(), inputs });
            }
        }
        // The definition runs on a stack of its own, and terms cannot go there.
        let results: Vec<[Option<Value>; 2]> = reference.at_ease(|reference| {
            trials.iter().map(|trial| trial.results(reference, &functions)).collect()
        });
        for (Trial { at, replaced, inputs }, [plain, structured]) in trials.iter().zip(&results) {
            let case = &self.cases[*at];
            let [substituted, evaluated] = &case.structured;
            let (rule, text) = &self.texts[*at];
            let forms = [
                ("on variables", &case.plain, plain),
                ("after substitution", substituted, structured),
                ("on terms", evaluated, structured),
            ];
            for (form, term, real) in forms {
                let Some(real) = real else { continue };
                let mut values = BTreeSet::new();
                let found = search_for_model(&symbols, TRIES, &mut |model| {
                    let value =
                        model.with_bindings(&self.inputs, inputs, |model| model.evaluate(term));
                    values.insert(value.clone());
                    value == *real || model.has_chosen() && sorted(&value) == sorted(real)
                });
                if found == Found::Nothing {
                    let names = || self.inputs.iter().map(Term::variable_name);
                    let given: Vec<_> = names().zip(inputs).collect();
                    let part = |(input, at): (&usize, &usize)| {
                        format!(
                            "{} := {}\n",
                            self.inputs[*input].variable_name(),
                            self.texts[*at].1
                        )
                    };
                    let parts: String = replaced.iter().map(part).collect();
                    panic!(
                        "{text}\nis {real:?}, but its term {form} is {values:?}\n{parts}\
                         for {given:?} and {:?}",
                        symbols.params
                    );
                }
                if found == Found::Model {
                    tally.compared += 1;
                    tally.rules.insert(rule);
                } else {
                    tally.undecided += 1;
                }
            }
        }
        for case in &self.cases {
            for term in case.structured.iter().chain([&case.plain]) {
                each_part(term, &mut |part| _ = tally.ops.insert(name(part.op())));
            }
        }
    }
}

/// The inputs for one comparison of the expression with an index.
struct Trial {
    at: usize,
    replaced: BTreeMap<usize, usize>,
    inputs: Vec<Value>,
}

impl Trial {
    /// The values of the expression by the definition, without and with the replaced inputs.
    fn results(&self, reference: &Reference, functions: &[&Expr]) -> [Option<Value>; 2] {
        let replaced = |(input, value): (usize, &Value)| match self.replaced.get(&input) {
            Some(other) => real(reference, functions[*other], &self.inputs),
            None => Some(value.clone()),
        };
        let replaced: Option<Vec<Value>> = self.inputs.iter().enumerate().map(replaced).collect();
        [Some(self.inputs.clone()), replaced]
            .map(|inputs| real(reference, functions[self.at], &inputs?))
    }
}

/// The value of an expression by the definition; `None` if it faults.
fn real(reference: &Reference, function: &Expr, inputs: &[Value]) -> Option<Value> {
    let (locals, body) = opened(function);
    let free = body.free_variables();
    let used = locals.iter().zip(inputs).filter(|(id, _)| free.contains(id));
    let datum = |id: LocalId, value| reference.datum(reference.hir()[id].scheme.ty, value);
    let data: Vec<(LocalId, Datum)> =
        used.map(|(id, value)| (*id, datum(*id, value).unwrap())).collect();
    match reference.evaluate(body, data.iter().map(|(id, datum)| (*id, datum))) {
        Ok(result) if let Some(truth) = result.as_bool() => Some(Value::Bool(truth)),
        Ok(result) => Some(reference.exported(&result, body.ty, body.span).unwrap()),
        // A proposition with a part that faults is no datum either.
        Err(_) => None,
    }
}

/// Random values for the parameters of the preamble. A group has no location twice.
pub(super) fn symbols(rng: &mut Rng) -> Symbols {
    let mut group = || {
        let mut rest = vec!["a", "b", "c", "d"];
        let count = 2 + random_index(rng, 3);
        let drawn =
            (0..count).map(|_| Value::Loc(Loc::new(rest.remove(random_index(rng, rest.len())))));
        drawn.collect::<Vec<_>>()
    };
    let params =
        vec![Value::bag(group()), Value::list(group()), Value::Int(random_index(rng, 3) as i64)];
    Symbols { params, ..Symbols::default() }
}

/// A value whose lists are sorted.
fn sorted(value: &Value) -> Value {
    match value {
        Value::List(all) | Value::Bag(all) => {
            let mut all: Vec<Value> = all.iter().map(sorted).collect();
            all.sort();
            Value::list(all)
        }
        Value::Map(map) => Value::Map(map.iter().map(|(k, v)| (k.clone(), sorted(v))).collect()),
        _ => value.clone(),
    }
}

/// Visits the parts of a term, and those of its templates.
fn each_part(term: &Term, visit: &mut dyn FnMut(&Term)) {
    term.each_subterm(&mut |part| {
        visit(part);
        if let Op::Comprehension(template) | Op::Fold(template) = part.op() {
            each_part(template, visit);
        }
    });
}

macro_rules! names {
    (drawn: $($drawn:ident)*; others: $($other:ident)*) => {
        /// The functions that the terms of expressions can have.
        const OPS: &[&str] = &[$(stringify!($drawn)),*];

        /// The name of a function. A new one needs a place in one of the two lists.
        pub(super) fn name(op: &Op) -> &'static str {
            match op {
                $(Op::$drawn { .. } => stringify!($drawn),)*
                $(Op::$other { .. } => stringify!($other),)*
            }
        }
    };
}

names! {
    drawn: Bool Int Literal Missing Variable Function Group Not And Or Ite Equal SameMap Less AtMost
        Add Multiply Quotient Construct Select Test Digest Empty Put Remove Union Has Get Find Size
        Greatest Least Nil Cons Range Length At Tail Member Precedes Comprehension Fold Sequence
        Forall Exists Lambda;
    others: State Read Write Using Have Induction Invariants Trigger
}

#[derive(Default)]
struct Tally {
    compared: usize,
    undecided: usize,
    /// The rules at the roots of the expressions that were compared.
    rules: BTreeSet<&'static str>,
    ops: BTreeSet<&'static str>,
}

/// Compares expressions of these depths, each for so many inputs.
fn compare(seed: u64, depths: impl IntoIterator<Item = usize>, count: usize) -> String {
    let mut rng = Rng::new(seed);
    let mut tally = Tally::default();
    for depth in depths {
        Drawn::new(depth, &mut rng).compare(count, &mut rng, &mut tally);
    }
    let rules = TYPES.iter().flat_map(grammar::Type::rules);
    let rules: Vec<&str> = rules.filter(|rule| !tally.rules.contains(rule)).collect();
    assert!(rules.is_empty(), "these rules were never compared: {rules:?}");
    let ops: Vec<&&str> = OPS.iter().filter(|op| !tally.ops.contains(*op)).collect();
    assert!(ops.is_empty(), "these functions were never drawn: {ops:?}");
    format!("{} equal values, {} undecided", tally.compared, tally.undecided)
}

#[test]
fn the_term_of_an_expression_has_its_value() {
    expect!["8383 equal values, 0 undecided"].assert_eq(&compare(1, [0, 1], 6));
}

#[test]
#[ignore = "long"]
fn the_term_of_a_deep_expression_has_its_value() {
    expect!["32422 equal values, 2 undecided"].assert_eq(&compare(2, [0, 1, 1, 1, 2, 2], 8));
}
