//! The axioms of the functions on maps, lists and ghost state. All are true of finite maps and
//! lists.
//!
//! Most axioms repeat a simplification of terms. They are needed when the solver finds out only
//! later that an argument is, say, the result of a `map-put`.

use crate::sort::Sort;
use crate::term::{Clause, Generator, Op, Term};

/// Returns the axioms for the function at the root of `term`, whose arguments are distinct
/// variables. For example, `size(m)` has the axiom `forall m. 0 <= size(m)`.
pub(crate) fn function_axioms(term: &Term) -> Vec<Term> {
    let params = term.args();
    let always = |fact: &Term| vec![Term::forall_with_triggers(params, &[&[term]], fact)];
    match (term.op(), params) {
        (Op::Using, _) => always(term),
        (Op::Digest, [value]) => {
            always(&Term::function("digested", vec![term.clone()], value.sort()).equals(value))
        }
        (Op::Find, [map, key]) => {
            always(&raw_equality(term, &Term::option(&map.has_key(key), &map.get(key))))
        }
        (Op::Size, _) => always(&Term::int(0).at_most(term)),
        (Op::SameMap, [a, b]) => always(&extensionality_axiom(term, a, b)),
        (Op::Greatest | Op::Least, [start, set]) => always(&extremum_axiom(term, start, set)),
        (Op::Length, [list]) => {
            let has_head = list.contains(&list.element_at(&Term::int(0)));
            let is_nil = raw_equality(list, &Term::nil(list.sort()));
            always(
                &Term::int(0)
                    .at_most(term)
                    .and(&Term::int(0).less(term).if_then_else(&has_head, &is_nil)),
            )
        }
        (Op::At, [list, index]) => {
            always(&index.is_between(&Term::int(0), &list.length()).implies(&list.contains(term)))
        }
        (Op::Member, [list, _]) => {
            let length = list.length();
            vec![Term::forall_with_triggers(
                params,
                &[&[term, &length]],
                &term.implies(&Term::int(0).less(&length)),
            )]
        }
        (Op::Precedes, [list, earlier, later]) => {
            let head = list.element_at(&Term::int(0));
            let is_member = list.contains(later);
            let is_behind =
                is_member.implies(&later.equals(&head).or(&list.precedes(&head, later)));
            let mut axioms = always(&term.implies(&list.contains(earlier).and(&is_member)));
            let variables = [list.clone(), later.clone()];
            axioms.push(Term::forall_with_triggers(
                &variables,
                &[&[&is_member, &head]],
                &is_behind,
            ));
            axioms
        }
        (Op::Tail, [list]) => {
            let member = Term::variable("member", list.element_sort());
            let is_head = member.equals(&list.element_at(&Term::int(0)));
            let members = list.contains(&member).equals(&is_head.or(&term.contains(&member)));
            let length = term.length().equals(&list.length().minus(&Term::int(1)));
            always(&list.is_empty().or(&length.and(&Term::forall(&[member], &members))))
        }
        (Op::Write, [_, keys @ .., value]) => {
            let keys: Vec<Term> = keys.iter().map(Term::fresh_copy).collect();
            defining_axiom(term, Op::Read, &keys, &term.read(&keys, value.sort()))
                .into_iter()
                .collect()
        }
        (Op::Empty | Op::Put | Op::Remove | Op::Union, _) => {
            [map_axioms(term), inherited_key_hints(term)].concat()
        }
        (Op::Nil | Op::Cons | Op::Range, _) => list_axioms(term),
        (Op::Comprehension(_), _) if term.sort().key_and_value().is_some() => {
            [map_axioms(term), map_comprehension_axioms(term)].concat()
        }
        (Op::Comprehension(_), _) => [list_axioms(term), list_comprehension_axioms(term)].concat(),
        _ => Vec::new(),
    }
}

/// Returns the formula `a = b` with the solver's own equality, without simplification.
fn raw_equality(a: &Term, b: &Term) -> Term {
    Term::predicate(Op::Equal, &[a, b])
}

/// Returns the axiom `function(subject, variables…) = value`, or `None` if both sides are the same
/// term.
fn defining_axiom(subject: &Term, function: Op, variables: &[Term], value: &Term) -> Option<Term> {
    let args = [std::slice::from_ref(subject), variables].concat();
    let application = Term::raw(function, args, value.sort().clone());
    let variables = [subject.args(), variables].concat();
    (application != *value).then(|| {
        Term::forall_with_triggers(
            &variables,
            &[&[&application]],
            &raw_equality(&application, value),
        )
    })
}

/// Returns the axioms that define `Has`, `Get` and `Size` for the term `map`.
fn map_axioms(map: &Term) -> Vec<Term> {
    let (key, _) = map.sort().key_and_value().expect("it is a map");
    let key = [Term::variable("key", key)];
    let axioms = [
        defining_axiom(map, Op::Has, &key, &map.has_key(&key[0])),
        defining_axiom(map, Op::Get, &key, &map.get(&key[0])),
        defining_axiom(map, Op::Size, &[], &map.size()),
    ];
    axioms.into_iter().flatten().collect()
}

/// Returns hints that make the solver consider each key that `map` may inherit from its arguments.
/// A lemma about all entries of `map` is then instantiated for these keys.
fn inherited_key_hints(map: &Term) -> Vec<Term> {
    let (sort, _) = map.sort().key_and_value().expect("it is a map");
    let shown = |key: &Term| Term::predicate(Op::Using, &[&Term::predicate(Op::Has, &[map, key])]);
    let key = Term::variable("key", sort);
    let variables = [map.args(), std::slice::from_ref(&key)].concat();
    let parts = map.args().iter().filter(|arg| arg.sort() == map.sort());
    let mut hints: Vec<Term> = parts
        .map(|part| {
            Term::forall_with_triggers(&variables, &[&[map, &part.has_key(&key)]], &shown(&key))
        })
        .collect();
    if let (Op::Put, [_, key, _]) = (map.op(), map.args()) {
        hints.push(Term::forall_with_triggers(map.args(), &[&[map]], &shown(key)));
    }
    hints
}

/// Returns the axioms that define `Member`, `Precedes`, `At` and `Length` for the term `list`.
fn list_axioms(list: &Term) -> Vec<Term> {
    let members = ["earlier", "later"].map(|name| Term::variable(name, list.element_sort()));
    let index = [Term::variable("index", &Sort::int())];
    let axioms = [
        defining_axiom(list, Op::Member, &members[..1], &list.contains(&members[0])),
        defining_axiom(list, Op::Precedes, &members, &list.precedes(&members[0], &members[1])),
        defining_axiom(list, Op::At, &index, &list.element_at(&index[0])),
        defining_axiom(list, Op::Length, &[], &list.length()),
    ];
    axioms.into_iter().flatten().collect()
}

/// Returns the axiom that the maps `a` and `b` are equal unless they differ at some key. `same` is
/// their `SameMap` term.
fn extensionality_axiom(same: &Term, a: &Term, b: &Term) -> Term {
    let (key, _) = a.sort().key_and_value().expect("it is a map");
    let key = Term::function("difference", vec![a.clone(), b.clone()], key);
    let has = a.has_key(&key);
    let agree = has.equals(&b.has_key(&key)).and(&has.implies(&a.get(&key).equals(&b.get(&key))));
    same.equals(&raw_equality(a, b)).and(&agree.implies(same))
}

/// Returns the axiom that `result` is the maximum (or minimum) of `start` and the members of `set`.
fn extremum_axiom(result: &Term, start: &Term, set: &Term) -> Term {
    let bounds = |value: &Term| match result.op() {
        Op::Greatest => value.at_most(result),
        _ => result.at_most(value),
    };
    let member = Term::variable("member", &Sort::int());
    let bounds_all = Term::forall(
        std::slice::from_ref(&member),
        &set.has_key(&member).implies(&bounds(&member)),
    );
    Term::all([bounds(start), bounds_all, result.equals(start).or(&set.has_key(result))])
}

/// Returns the axiom that every member of the comprehension `collection` comes from one of its
/// clauses. `relation` is the membership predicate, and `sort` is the sort of the members. `whole`
/// turns a member into a clause element, such as a key into its entry.
fn no_other_members_axiom(
    collection: &Term,
    relation: Op,
    sort: &Sort,
    whole: &dyn Fn(&Term) -> Term,
) -> Term {
    let member = Term::variable("member", sort);
    let has = Term::predicate(relation, &[collection, &member]);
    let is_element = |clause: &Clause| clause.exists(&whole(&member).equals(&clause.element));
    let fact = has.implies(&Term::any(collection.comprehension_clauses().0.iter().map(is_element)));
    Term::forall_with_triggers(&[collection.args(), &[member]].concat(), &[&[&has]], &fact)
}

/// Returns the axioms that the comprehension `collection` contains every element of its clauses.
/// `relation` is the membership predicate, and `member` extracts its argument from an element, such
/// as the key from an entry.
fn membership_axioms(
    collection: &Term,
    relation: &Op,
    member: &dyn Fn(&Term) -> Term,
) -> Vec<Term> {
    let mut facts = Vec::new();
    for clause in collection.comprehension_clauses().0 {
        // A range contains no term that could be a trigger.
        if clause.generators.iter().any(|it| *it.source.op() == Op::Range) {
            continue;
        }
        let has = Term::predicate(relation.clone(), &[collection, &member(&clause.element)]);
        // Each side of a union needs its own trigger.
        let conjuncts = clause.guard.operands(&Op::And);
        let union = conjuncts.iter().find(|it| it.mentions_any(&clause.variables()));
        for side in union.unwrap_or(&clause.guard).operands(&Op::Or) {
            facts.push(clause.clone().with_guard(side).forall(&has));
        }
    }
    vec![Term::forall_with_triggers(collection.args(), &[&[collection]], &Term::all(facts))]
}

/// Returns the axioms about the keys and the size of the map comprehension `map`.
fn map_comprehension_axioms(map: &Term) -> Vec<Term> {
    let (clauses, _) = map.comprehension_clauses();
    let (key, _) = map.sort().key_and_value().expect("it is a map");
    let is_keyed = clauses.iter().all(Clause::has_unique_keys);
    let is_simplified = is_keyed && (clauses.len() == 1 || map.value_sort().is_unit());
    let mut axioms = membership_axioms(map, &Op::Has, &|entry| entry.field(0));
    if !is_simplified {
        axioms
            .push(no_other_members_axiom(map, Op::Has, key, &|key| Term::pair(key, &map.get(key))));
    }
    let size = map.size();
    let witness = Term::function("witness", vec![map.clone()], key);
    let mut facts = vec![Term::int(0).less(&size).implies(&map.has_key(&witness))];
    if let [only] = &clauses[..]
        && !is_keyed
    {
        facts.push(pigeonhole_axiom(&size, only));
    }
    axioms.push(Term::forall_with_triggers(map.args(), &[&[&size]], &Term::all(facts)));
    axioms
}

/// Returns the axiom that `size`, the size of the map that `clause` builds, is at most the number
/// of the clause's elements. It is smaller only if two elements have the same key.
fn pigeonhole_axiom(size: &Term, clause: &Clause) -> Term {
    let variables = clause.variables();
    let others: Vec<Term> = variables.iter().map(Term::fresh_copy).collect();
    let renaming = crate::term::Substitution::new(&variables, &others);
    let key = clause.element.field(0);
    let is_same = Term::all(variables.iter().zip(&others).map(|(a, b)| a.equals(b)));
    let collide = Term::all([
        clause.guard.clone(),
        renaming.apply(&clause.guard),
        key.equals(&renaming.apply(&key)),
        is_same.not(),
    ]);
    let count = clause.count_solutions();
    let collision = Term::exists(&[variables, others].concat(), &collide);
    size.at_most(&count).and(&size.less(&count).implies(&collision))
}

/// Returns the axioms about the members of the list comprehension `list`. If it maps over a whole
/// range, they also define its length and the element at each index.
fn list_comprehension_axioms(list: &Term) -> Vec<Term> {
    let params = list.args();
    let mut axioms = membership_axioms(list, &Op::Member, &Term::clone);
    axioms.push(no_other_members_axiom(list, Op::Member, list.element_sort(), &Term::clone));
    let (clauses, is_ordered) = list.comprehension_clauses();
    if let [Clause { generators, guard, element }] = &clauses[..]
        && let [Generator { variable, source }] = &generators[..]
        && let (Op::Range, [first, _]) = (source.op(), source.args())
        && *guard == source.contains(variable)
        && is_ordered
    {
        let length = list.length();
        axioms.push(Term::forall_with_triggers(
            params,
            &[&[list]],
            &length.equals(&source.length()),
        ));
        let index = Term::variable("index", &Sort::int());
        let at = list.element_at(&index);
        let is_element = raw_equality(&at, &element.substitute(variable, &first.plus(&index)));
        let fact = index.is_between(&Term::int(0), &length).implies(&is_element);
        axioms.push(Term::forall_with_triggers(&[params, &[index]].concat(), &[&[&at]], &fact));
    }
    axioms
}
