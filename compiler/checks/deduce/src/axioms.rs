//! The axioms of the functions on maps, lists and ghost state. All are true of finite maps and
//! lists.
//!
//! Most of them repeat a simplification of terms, for the case that the solver finds only later
//! that an argument is, say, the result of a `map-put`.

use crate::sort::Sort;
use crate::term::{Clause, Generator, Op, Term};

/// The axioms of a function, given as its application to distinct variables.
pub(crate) fn of(term: &Term) -> Vec<Term> {
    let params = term.args();
    let always = |fact: &Term| vec![Term::triggered(params, &[&[term]], fact)];
    match (term.op(), params) {
        (Op::Using, _) => always(term),
        (Op::Digest, [value]) => {
            always(&Term::function("digested", vec![term.clone()], value.sort()).equals(value))
        }
        (Op::Find, [map, key]) => {
            always(&identical(term, &Term::option(&map.has(key), &map.get(key))))
        }
        (Op::Size, _) => always(&Term::int(0).at_most(term)),
        (Op::SameMap, [a, b]) => always(&extensionality(term, a, b)),
        (Op::Greatest | Op::Least, [start, set]) => always(&extremum(term, start, set)),
        (Op::Length, [list]) => {
            let has_head = list.contains(&list.at(&Term::int(0)));
            let is_nil = identical(list, &Term::nil(list.sort()));
            always(
                &Term::int(0)
                    .at_most(term)
                    .and(&Term::int(0).less(term).choose(&has_head, &is_nil)),
            )
        }
        (Op::At, [list, index]) => {
            always(&index.is_between(&Term::int(0), &list.length()).implies(&list.contains(term)))
        }
        (Op::Member, [list, _]) => {
            let length = list.length();
            vec![Term::triggered(
                params,
                &[&[term, &length]],
                &term.implies(&Term::int(0).less(&length)),
            )]
        }
        (Op::Precedes, [list, earlier, later]) => {
            let head = list.at(&Term::int(0));
            let is_member = list.contains(later);
            let is_behind =
                is_member.implies(&later.equals(&head).or(&list.precedes(&head, later)));
            let mut axioms = always(&term.implies(&list.contains(earlier).and(&is_member)));
            let variables = [list.clone(), later.clone()];
            axioms.push(Term::triggered(&variables, &[&[&is_member, &head]], &is_behind));
            axioms
        }
        (Op::Tail, [list]) => {
            let member = Term::variable("member", list.element_sort());
            let is_head = member.equals(&list.at(&Term::int(0)));
            let members = list.contains(&member).equals(&is_head.or(&term.contains(&member)));
            let length = term.length().equals(&list.length().minus(&Term::int(1)));
            always(&list.is_empty().or(&length.and(&Term::forall(&[member], &members))))
        }
        (Op::Write, [_, keys @ .., value]) => {
            let keys: Vec<Term> = keys.iter().map(Term::renamed).collect();
            observed(term, Op::Read, &keys, &term.read(&keys, value.sort())).into_iter().collect()
        }
        (Op::Empty | Op::Put | Op::Remove | Op::Union, _) => {
            [of_map(term), shown_keys(term)].concat()
        }
        (Op::Nil | Op::Cons | Op::Range, _) => of_list(term),
        (Op::Comprehension(_), _) if term.sort().entry().is_some() => {
            [of_map(term), of_entries(term)].concat()
        }
        (Op::Comprehension(_), _) => [of_list(term), of_elements(term)].concat(),
        _ => Vec::new(),
    }
}

/// The solver's own equality, without simplification.
fn identical(a: &Term, b: &Term) -> Term {
    Term::predicate(Op::Equal, &[a, b])
}

/// The axiom that a function of `subject` and some variables has a value, unless that is the same
/// term.
fn observed(subject: &Term, function: Op, variables: &[Term], value: &Term) -> Option<Term> {
    let args = [std::slice::from_ref(subject), variables].concat();
    let application = Term::raw(function, args, value.sort().clone());
    let variables = [subject.args(), variables].concat();
    (application != *value)
        .then(|| Term::triggered(&variables, &[&[&application]], &identical(&application, value)))
}

fn of_map(map: &Term) -> Vec<Term> {
    let (key, _) = map.sort().entry().expect("it is a map");
    let key = [Term::variable("key", key)];
    let axioms = [
        observed(map, Op::Has, &key, &map.has(&key[0])),
        observed(map, Op::Get, &key, &map.get(&key[0])),
        observed(map, Op::Size, &[], &map.size()),
    ];
    axioms.into_iter().flatten().collect()
}

/// The hints that show the solver the keys that a map may have from its arguments. A lemma about
/// all entries of the map then applies to them.
fn shown_keys(map: &Term) -> Vec<Term> {
    let (sort, _) = map.sort().entry().expect("it is a map");
    let shown = |key: &Term| Term::predicate(Op::Using, &[&Term::predicate(Op::Has, &[map, key])]);
    let key = Term::variable("key", sort);
    let variables = [map.args(), std::slice::from_ref(&key)].concat();
    let parts = map.args().iter().filter(|arg| arg.sort() == map.sort());
    let mut hints: Vec<Term> = parts
        .map(|part| Term::triggered(&variables, &[&[map, &part.has(&key)]], &shown(&key)))
        .collect();
    if let (Op::Put, [_, key, _]) = (map.op(), map.args()) {
        hints.push(Term::triggered(map.args(), &[&[map]], &shown(key)));
    }
    hints
}

fn of_list(list: &Term) -> Vec<Term> {
    let members = ["earlier", "later"].map(|name| Term::variable(name, list.element_sort()));
    let index = [Term::variable("index", &Sort::int())];
    let axioms = [
        observed(list, Op::Member, &members[..1], &list.contains(&members[0])),
        observed(list, Op::Precedes, &members, &list.precedes(&members[0], &members[1])),
        observed(list, Op::At, &index, &list.at(&index[0])),
        observed(list, Op::Length, &[], &list.length()),
    ];
    axioms.into_iter().flatten().collect()
}

/// Two maps are equal unless they differ at some key.
fn extensionality(same: &Term, a: &Term, b: &Term) -> Term {
    let (key, _) = a.sort().entry().expect("it is a map");
    let key = Term::function("difference", vec![a.clone(), b.clone()], key);
    let has = a.has(&key);
    let agree = has.equals(&b.has(&key)).and(&has.implies(&a.get(&key).equals(&b.get(&key))));
    same.equals(&identical(a, b)).and(&agree.implies(same))
}

fn extremum(result: &Term, start: &Term, set: &Term) -> Term {
    let bounds = |value: &Term| match result.op() {
        Op::Greatest => value.at_most(result),
        _ => result.at_most(value),
    };
    let member = Term::variable("member", &Sort::int());
    let bounds_all =
        Term::forall(std::slice::from_ref(&member), &set.has(&member).implies(&bounds(&member)));
    Term::all([bounds(start), bounds_all, result.equals(start).or(&set.has(result))])
}

/// The axiom that a comprehension has no members but its elements. `relation` is the function for
/// membership, and `whole` gives the element for a member of a sort.
fn has_no_others(
    collection: &Term,
    relation: Op,
    sort: &Sort,
    whole: &dyn Fn(&Term) -> Term,
) -> Term {
    let member = Term::variable("member", sort);
    let has = Term::predicate(relation, &[collection, &member]);
    let is_element = |clause: &Clause| clause.exists(&whole(&member).equals(&clause.element));
    let fact = has.implies(&Term::any(collection.clauses().0.iter().map(is_element)));
    Term::triggered(&[collection.args(), &[member]].concat(), &[&[&has]], &fact)
}

/// The axioms that a comprehension has each of its elements. `member` gives the part of an element
/// that `relation` is about.
fn has_all(collection: &Term, relation: &Op, member: &dyn Fn(&Term) -> Term) -> Vec<Term> {
    let mut facts = Vec::new();
    for clause in collection.clauses().0 {
        // No term of a range is a trigger.
        if clause.generators.iter().any(|it| *it.source.op() == Op::Range) {
            continue;
        }
        let has = Term::predicate(relation.clone(), &[collection, &member(&clause.element)]);
        // Each side of a union needs its own trigger.
        let conjuncts = clause.guard.operands(&Op::And);
        let union = conjuncts.iter().find(|it| it.mentions_any(&clause.variables()));
        for side in union.unwrap_or(&clause.guard).operands(&Op::Or) {
            facts.push(clause.clone().guarded(side).forall(&has));
        }
    }
    vec![Term::triggered(collection.args(), &[&[collection]], &Term::all(facts))]
}

fn of_entries(map: &Term) -> Vec<Term> {
    let (clauses, _) = map.clauses();
    let (key, _) = map.sort().entry().expect("it is a map");
    let is_keyed = clauses.iter().all(Clause::is_keyed);
    let is_simplified = is_keyed && (clauses.len() == 1 || map.value_sort().is_unit());
    let mut axioms = has_all(map, &Op::Has, &|entry| entry.field(0));
    if !is_simplified {
        axioms.push(has_no_others(map, Op::Has, key, &|key| Term::pair(key, &map.get(key))));
    }
    let size = map.size();
    let witness = Term::function("witness", vec![map.clone()], key);
    let mut facts = vec![Term::int(0).less(&size).implies(&map.has(&witness))];
    if let [only] = &clauses[..]
        && !is_keyed
    {
        facts.push(pigeonhole(&size, only));
    }
    axioms.push(Term::triggered(map.args(), &[&[&size]], &Term::all(facts)));
    axioms
}

/// An image is no larger than its domain, and smaller only if two values have the same key.
fn pigeonhole(size: &Term, clause: &Clause) -> Term {
    let variables = clause.variables();
    let others: Vec<Term> = variables.iter().map(Term::renamed).collect();
    let renaming = crate::term::Substitution::new(&variables, &others);
    let key = clause.element.field(0);
    let is_same = Term::all(variables.iter().zip(&others).map(|(a, b)| a.equals(b)));
    let collide = Term::all([
        clause.guard.clone(),
        renaming.apply(&clause.guard),
        key.equals(&renaming.apply(&key)),
        is_same.not(),
    ]);
    let count = clause.count();
    let collision = Term::exists(&[variables, others].concat(), &collide);
    size.at_most(&count).and(&size.less(&count).implies(&collision))
}

fn of_elements(list: &Term) -> Vec<Term> {
    let params = list.args();
    let mut axioms = has_all(list, &Op::Member, &Term::clone);
    axioms.push(has_no_others(list, Op::Member, list.element_sort(), &Term::clone));
    let (clauses, is_ordered) = list.clauses();
    if let [Clause { generators, guard, element }] = &clauses[..]
        && let [Generator { variable, source }] = &generators[..]
        && let (Op::Range, [first, _]) = (source.op(), source.args())
        && *guard == source.contains(variable)
        && is_ordered
    {
        let length = list.length();
        axioms.push(Term::triggered(params, &[&[list]], &length.equals(&source.length())));
        let index = Term::variable("index", &Sort::int());
        let at = list.at(&index);
        let is_element = identical(&at, &element.with(variable, &first.plus(&index)));
        let fact = index.is_between(&Term::int(0), &length).implies(&is_element);
        axioms.push(Term::triggered(&[params, &[index]].concat(), &[&[&at]], &fact));
    }
    axioms
}
