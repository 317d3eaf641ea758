//! Tests the axioms, and the facts about relations and regions, in the intended model.

use std::collections::{BTreeMap, BTreeSet};
use std::slice::from_ref;

use evc_runtime::rng::Rng;
use evc_runtime::{Map, Value};
use expect_test::expect;

use super::expressions::{Drawn, name, symbols};
use super::symbols::Symbols;
use crate::model::values::{expect_elements, expect_map, random_index, random_value};
use crate::model::{Found, Model, search_for_model};
use crate::sort::Sort;
use crate::term::{Clause, Generator, Op, Term};
use crate::theory::{Ghost, Origin};
use crate::{axioms, venn};

/// Checks the axioms of the functions in some terms, as a script states them. The variables in
/// front of each take so many random values. Returns the names of the functions that have axioms.
fn check(mut waiting: Vec<Term>, count: usize, rng: &mut Rng) -> String {
    let symbols = symbols(rng);
    let mut seen = BTreeSet::new();
    let mut names = BTreeSet::new();
    let mut found = BTreeMap::from([(true, 0), (false, 0)]);
    while let Some(term) = waiting.pop() {
        let mut applications = Vec::new();
        term.each_subterm(&mut |part| {
            let sorts: Vec<Sort> = part.args().iter().map(|arg| arg.sort().clone()).collect();
            if !part.op().is_binder()
                && seen.insert((part.op().clone(), sorts.clone(), part.sort().clone()))
            {
                let params = sorts.iter().map(|sort| Term::variable("given", sort)).collect();
                applications.push(Term::raw(part.op().clone(), params, part.sort().clone()));
            }
        });
        for application in applications {
            for axiom in axioms::function_axioms(&application) {
                assert!(axiom.is_closed(), "{axiom:?} has a free variable");
                names.insert(name(application.op()));
                // Comprehensions are many, and few random values are two members of one list.
                let is_common = matches!(application.op(), Op::Comprehension(_))
                    && !axiom.has_part(&|part| *part.op() == Op::Precedes);
                for _ in 0..if is_common { count } else { 30 * count } {
                    *found.entry(holds(&axiom, &symbols, rng)).or_default() += 1;
                }
                waiting.push(axiom);
            }
        }
    }
    let names: Vec<&str> = names.into_iter().collect();
    let lines: String = names.chunks(12).map(|line| line.join(" ") + "\n").collect();
    format!("{lines}{} true instances, {} undecided\n", found[&true], found[&false])
}

/// Checks a random instance of an axiom, with random orders. Returns whether it is decided.
fn holds(axiom: &Term, symbols: &Symbols, rng: &mut Rng) -> bool {
    let (variables, body) = match axiom.op() {
        Op::Forall => (axiom.bound_variables(), axiom.body()),
        _ => (&[][..], axiom),
    };
    let mut value = |variable: &Term| match variable.sort().label() {
        "Version" => version(rng),
        _ => random_value(variable.sort(), rng),
    };
    let values: Vec<Value> = variables.iter().map(&mut value).collect();
    let mut model = Model::new(symbols, (0..8).map(|_| random_index(rng, 12)).collect());
    let is_true = model.with_bindings(variables, &values, |model| model.holds(body));
    assert!(is_true || model.is_incomplete, "{axiom:?}\nis false for {values:?}");
    is_true
}

/// A version of a ghost function from an integer to an integer.
fn version(rng: &mut Rng) -> Value {
    let map = random_value(&Sort::map(Sort::int(), Sort::int()), rng);
    Value::Map(
        expect_map(&map).iter().map(|(k, v)| (Value::list([k.clone()]), v.clone())).collect(),
    )
}

/// The terms of random expressions, and the functions that only proofs have.
fn terms(depth: usize, rng: &mut Rng) -> Vec<Term> {
    let number = Term::variable("number", &Sort::int());
    let version = Term::variable("version", &Sort::atom("Version"));
    let mut terms =
        vec![version.write(from_ref(&number), &number), Term::predicate(Op::Using, &[&number])];
    for case in Drawn::new(depth, rng).cases {
        let [_, evaluated] = case.structured;
        terms.extend([case.plain, evaluated]);
    }
    terms
}

#[test]
fn the_axioms_are_true() {
    let mut rng = Rng::new(1);
    expect![[r#"
        At Comprehension Cons Digest Empty Find Greatest Least Length Member Nil Precedes
        Put Range Remove SameMap Size Tail Union Using Write
        27522 true instances, 0 undecided
    "#]]
    .assert_eq(&check(terms(0, &mut rng), 6, &mut rng));
}

/// The source and the guard of this comprehension become different arguments of its function.
#[test]
fn the_axioms_of_a_filter_are_true_if_its_guard_does_not_name_its_source() {
    let rest = Term::variable("rest", &Sort::list(Sort::int()));
    let source = rest.cons(&Term::variable("first", &Sort::int()));
    let variable = Term::variable("member", &Sort::int());
    let clause = Clause {
        guard: source.contains(&variable),
        element: variable.clone(),
        generators: vec![Generator { variable, source }],
    };
    check(vec![Term::comprehension(rest.sort(), &[clause], &Term::unit())], 6, &mut Rng::new(1));
}

#[test]
#[ignore = "long"]
fn the_axioms_of_deep_expressions_are_true() {
    let mut rng = Rng::new(2);
    let terms = [0, 1, 1].into_iter().flat_map(|depth| terms(depth, &mut rng)).collect();
    expect![[r#"
        At Comprehension Cons Digest Empty Find Greatest Least Length Member Nil Precedes
        Put Range Remove SameMap Size Tail Union Using Write
        114640 true instances, 0 undecided
    "#]]
    .assert_eq(&check(terms, 20, &mut rng));
}

#[test]
fn the_facts_of_an_extension_hold_only_for_the_old_tuples_with_the_new_ones() {
    let mut rng = Rng::new(1);
    let drawn = Drawn::new(0, &mut rng);
    let mut symbols = symbols(&mut rng);
    let sort = Sort::atom("Version");
    let [old, new] = ["old", "new"].map(|name| Term::function(name, Vec::new(), &sort));
    let lists = drawn.cases.iter().flat_map(|case| [&case.plain, &case.structured[1]]);
    let is_comprehension =
        |list: &&Term| matches!(list.op(), Op::Comprehension(_)) && list.sort().element().is_some();
    let mut count = 0;
    for list in lists.filter(is_comprehension) {
        let element = list.element_sort();
        let ghost = Ghost {
            origin: Origin::Signed(element.clone()),
            name: "relation".to_owned(),
            keys: vec![element.clone()],
            value: Sort::bool(),
            variable: Term::variable("relation", &sort),
        };
        let tuple = |it: &Clause| it.with_element(Term::sequence(vec![it.element.clone()]));
        let clauses: Vec<Clause> = list.comprehension_clauses().0.iter().map(tuple).collect();
        let facts = ghost.extension_facts(&old, &new, &clauses);
        let inputs: Vec<Value> =
            drawn.inputs.iter().map(|it| random_value(it.sort(), &mut rng)).collect();
        let before = random_value(list.sort(), &mut rng);
        let mut model = Model::new(&symbols, Vec::new());
        let added = model.with_bindings(&drawn.inputs, &inputs, |model| model.evaluate(list));
        if model.has_chosen() {
            continue;
        }
        let after = [expect_elements(&before), expect_elements(&added)].concat();
        let keys: Vec<Value> =
            after.iter().cloned().chain([random_value(element, &mut rng)]).collect();
        let relation = |all: &[Value]| -> Map<Value, Value> {
            all.iter().map(|it| (Value::list([it.clone()]), Value::Bool(true))).collect()
        };
        symbols.constants.insert("old".to_owned(), Value::Map(relation(expect_elements(&before))));
        for key in keys {
            // The relation is either right, or wrong at this key.
            for is_right in [true, false] {
                let mut tuples = relation(&after);
                let truth = after.contains(&key) == is_right;
                tuples.insert(Value::list([key.clone()]), Value::Bool(truth));
                symbols.constants.insert("new".to_owned(), Value::Map(tuples));
                let (first, shown) = facts.split_first().unwrap();
                let holds = Model::new(&symbols, Vec::new()).with_bindings(
                    &drawn.inputs,
                    &inputs,
                    |model| {
                        model.with_bindings(first.bound_variables(), from_ref(&key), |model| {
                            model.holds(first.body())
                        }) && shown.iter().all(|fact| model.holds(fact))
                    },
                );
                assert_eq!(holds, is_right, "{facts:?}\nat {key:?}, for {inputs:?}");
                count += 1;
            }
        }
    }
    assert!(count > 300, "only {count} facts were checked");
}

#[test]
fn the_regions_of_a_venn_diagram_have_their_sizes_and_members() {
    let mut rng = Rng::new(1);
    let sort = Sort::set(Sort::int());
    for count in [2, 3, 4, 5, 6].repeat(4) {
        let names: Vec<String> = (0..count).map(|at| format!("set{at}")).collect();
        let sets: Vec<Value> = names.iter().map(|_| random_value(&sort, &mut rng)).collect();
        let mut symbols = Symbols::default();
        symbols.constants.extend(names.iter().cloned().zip(sets.iter().cloned()));
        for region in 1..1_usize << count {
            let is_there = |member: &Value| {
                let has = |at: usize| expect_map(&sets[at]).contains_key(member);
                (0..count).all(|at| has(at) == (region >> at & 1 == 1))
            };
            let members: Vec<Value> = (-3..=3).map(Value::Int).filter(is_there).collect();
            let member = members.first().cloned().unwrap_or(Value::Int(0));
            symbols
                .constants
                .insert(format!("region 0 {region}"), Value::Int(members.len() as i64));
            symbols.constants.insert(format!("inhabitant 0 {region}"), member);
        }
        let size = |name: &String| Term::function(name, Vec::new(), &sort).size();
        let hint = Term::raw(Op::Using, names.iter().map(size).collect(), Sort::bool());
        let facts = venn::region_facts(&[hint]);
        assert_eq!(facts.len(), (1 << count) - 1 + count);
        for fact in facts {
            let found = search_for_model(&symbols, 1, &mut |model| model.holds(&fact));
            assert_eq!(found, Found::Model, "{fact:?} for {sets:?}");
        }
    }
}
