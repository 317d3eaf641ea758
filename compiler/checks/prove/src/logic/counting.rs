//! Cardinalities: how many values satisfy a condition.
//!
//! An SMT solver cannot count, so the values become an element of a sort of finite sets. Axioms
//! state what proofs need to know about sizes: a larger set has an element that a smaller set
//! lacks, and two subsets of a group intersect if their sizes add up to more than the group's size.
//! Thresholds remain arithmetic, so majorities and Byzantine quorums need no special rules.

use std::slice::from_ref;

use evc_ir::Ty;

use crate::logic::context::{Context, Count};
use crate::logic::symbols::{AxiomGroup, Description, Symbols};
use crate::logic::term::{Term, Variable, binder_list, variable_names};

/// The SMT sort and symbols for finite sets of values of one type.
#[derive(Clone)]
pub(crate) struct Sets {
    element: Variable,
    pub(crate) sort: Term,
    /// The relation between a set and its elements.
    has: String,
    /// The function from a set to its size.
    size: String,
    /// The function from a set to one of its elements, if it has any.
    member: String,
}

impl Sets {
    pub(crate) fn for_locations(context: &mut Context<'_>) -> Self {
        let loc = context.fresh_variable("loc", &Ty::Loc);
        Self::for_element(context, &loc)
    }

    /// Returns the sort and symbols for sets of values of the type of `element`, declaring them
    /// with their axioms on first use.
    pub(crate) fn for_element(context: &mut Context<'_>, element: &Variable) -> Self {
        let symbols = &mut context.symbols;
        let of = &element.sort;
        let sort = Term::new(symbols.get_or_declare(&Description::new("sets", &[of]), |symbols| {
            symbols.declare_sort("Set").to_string()
        }));
        let has = symbols.get_or_declare(&Description::new("has", &[of]), |symbols| {
            symbols.declare_function("has", [&sort, of], &Term::new("Bool"))
        });
        let member = symbols.get_or_declare(&Description::new("member", &[of]), |symbols| {
            symbols.declare_function("some", [&sort], of)
        });
        let mut sets = Self { element: element.clone(), sort, has, member, size: String::new() };
        sets.size = symbols.get_or_declare(&Description::new("size", &[of]), |symbols| {
            sets.size = symbols.declare_function("size", [&sets.sort], &Term::new("Int"));
            sets.add_axioms(symbols);
            sets.size.clone()
        });
        sets
    }

    pub(crate) fn contains_term(&self, set: &Term, element: &Term) -> Term {
        Term::apply(&self.has, [set, element])
    }

    pub(crate) fn size_term(&self, set: &Term) -> Term {
        Term::apply(&self.size, [set])
    }

    /// Returns the term for some element of `set`. It is an element only if the set is not empty.
    pub(crate) fn some_element(&self, set: &Term) -> Term {
        Term::apply(&self.member, [set])
    }

    /// Returns the formula that `set` is a comprehension rather than an intersection. Only
    /// comprehensions trigger the subset test against a group. Otherwise each intersection would
    /// produce further intersections, in a matching loop.
    fn is_comprehension(&self, symbols: &mut Symbols, set: &Term) -> Term {
        let make = |symbols: &mut Symbols| {
            symbols.declare_function("written", [&self.sort], &Term::new("Bool"))
        };
        Term::apply(
            symbols.get_or_declare(&Description::new("written", &[&self.sort]), make),
            [set],
        )
    }

    pub(crate) fn fresh_set_variable(&self, symbols: &mut Symbols) -> Variable {
        let ty = Ty::Bag(self.element.ty.clone().into());
        Variable { name: symbols.fresh_variable_name("set"), sort: self.sort.clone(), ty }
    }

    /// Declares a new Skolem function from `sets` to an element, and returns it applied to `sets`.
    fn fresh_witness(&self, symbols: &mut Symbols, sets: &[Variable]) -> Term {
        let sorts = sets.iter().map(|set| &set.sort);
        Term::apply(
            symbols.declare_function("witness", sorts, &self.element.sort),
            variable_names(sets),
        )
    }

    /// Returns the fact that, if the first set of `pair` is larger than the second, it has an
    /// element that the second lacks.
    fn larger_set_fact(&self, symbols: &mut Symbols, pair: &[Variable; 2]) -> Term {
        let [one, other] = pair.each_ref().map(|set| &set.name);
        let witness = self.fresh_witness(symbols, pair);
        let differs =
            self.contains_term(one, &witness).and(&self.contains_term(other, &witness).not());
        self.size_term(other).less(&self.size_term(one)).implies(&differs)
    }

    /// Adds the axioms that relate the size of any set to its elements.
    fn add_axioms(&self, symbols: &mut Symbols) {
        let pair = [self.fresh_set_variable(symbols), self.fresh_set_variable(symbols)];
        let [one, other] = &pair;
        let size = self.size_term(&one.name);

        let first = self.some_element(&one.name);
        let second = self.fresh_witness(symbols, from_ref(one));
        let has_second = self.contains_term(&one.name, &second).and(&first.equals(&second).not());
        let small = Term::all([
            Term::int(0).at_most(&size),
            Term::int(0).less(&size).implies(&self.contains_term(&one.name, &first)),
        ]);
        symbols.add_axiom(&self.size, Term::forall_with_trigger(from_ref(one), &[&size], &small));
        let two = Term::int(1).less(&size).implies(&has_second);
        symbols.add_optional_axiom(
            &self.size,
            AxiomGroup::Sizes,
            Term::forall_with_trigger(from_ref(one), &[&size], &two),
        );

        let has = self.contains_term(&one.name, &self.element.name);
        let inhabited = has.implies(&Term::int(0).less(&size));
        let variables = [one.clone(), self.element.clone()];
        symbols.add_optional_axiom(
            &self.size,
            AxiomGroup::Sizes,
            Term::forall_with_trigger(&variables, &[&has], &inhabited),
        );

        let other_size = self.size_term(&other.name);
        let larger = self.larger_set_fact(symbols, &pair);
        symbols.add_optional_axiom(
            &self.size,
            AxiomGroup::Sizes,
            Term::forall_with_trigger(&pair, &[&size, &other_size], &larger),
        );
    }

    /// Returns the term for the set of elements that satisfy `condition`, as a function of
    /// `params`. If `number` is given, an axiom states that it is the size of the set.
    pub(crate) fn comprehension(
        &self,
        context: &mut Context<'_>,
        params: &[Variable],
        condition: &Term,
        number: Option<&Term>,
    ) -> Term {
        let variables = [params, from_ref(&self.element)].concat();
        let description = Description::new("set", &[&binder_list(&variables), condition]);
        let symbol = context.symbols.get_or_declare(&description, |symbols| {
            let symbol =
                symbols.declare_function("set", params.iter().map(|param| &param.sort), &self.sort);
            let has = self
                .contains_term(&Term::apply(&symbol, variable_names(params)), &self.element.name);
            symbols.add_axiom(
                &symbol,
                Term::forall_with_trigger(&variables, &[&has], &has.equals(condition)),
            );
            let set = Term::apply(&symbol, variable_names(params));
            let size = self.size_term(&set);
            let is_comprehension = self.is_comprehension(symbols, &set);
            symbols
                .add_axiom(&symbol, Term::forall_with_trigger(params, &[&size], &is_comprehension));
            if let Some(number) = number {
                symbols.add_axiom(
                    &symbol,
                    Term::forall_with_trigger(params, &[&size], &size.equals(number)),
                );
            }
            symbol
        });
        Term::apply(symbol, variable_names(params))
    }
}

/// Returns the term for the number of values of `element` that satisfy `condition`. There must be
/// finitely many such values. `number` is another term for the same result, which lets the solver
/// see at once that two counts are equal.
pub(crate) fn count_values(
    context: &mut Context<'_>,
    bound: &[Variable],
    element: &Variable,
    condition: &Term,
    number: Option<&Term>,
) -> Term {
    let params = condition.occurring_variables(bound);
    let fields = element.ty.components().unwrap_or_default();
    if let Some(at) = fields.iter().position(|ty| *ty == Ty::Loc) {
        return count_by_location(context, &params, element, at, condition);
    }
    context.has_counted |= element.ty == Ty::Loc;
    let sets = Sets::for_element(context, element);
    let size = sets.size_term(&sets.comprehension(context, &params, condition, number));
    context.counts.push(Count { params, size: size.clone() });
    size
}

/// Returns the term for the number of tuples or records that satisfy `condition` and have a
/// location in field `at`, such as messages with their senders. The count equals the number of
/// those locations, unless two of the values share a location.
fn count_by_location(
    context: &mut Context<'_>,
    params: &[Variable],
    element: &Variable,
    at: usize,
    condition: &Term,
) -> Term {
    let tuple = context.constructors(&element.ty).remove(0);
    let loc = context.fresh_variable("loc", &Ty::Loc);
    let is_there = condition.and(&tuple.select_field(at, &element.name).equals(&loc.name));
    let locations =
        count_values(context, params, &loc, &Term::exists(from_ref(element), &is_there), None);
    let one = context.fresh_unknown(params, &element.ty);
    let other = context.fresh_unknown(params, &element.ty);
    let collide = Term::all([
        condition.with_values(from_ref(element), from_ref(&one)),
        condition.with_values(from_ref(element), from_ref(&other)),
        tuple.select_field(at, &one).equals(&tuple.select_field(at, &other)),
        one.equals(&other).not(),
    ]);
    let description = Description::new(
        "count",
        &[&binder_list(params), &binder_list(from_ref(element)), condition],
    );
    let symbol = context.symbols.get_or_declare(&description, |symbols| {
        let symbol = symbols.declare_function(
            "count",
            params.iter().map(|param| &param.sort),
            &Term::new("Int"),
        );
        let number = Term::apply(&symbol, variable_names(params));
        let fact = locations.at_most(&number).and(&number.at_most(&locations).or(&collide));
        symbols.add_axiom(&symbol, Term::forall_with_trigger(params, &[&number], &fact));
        symbol
    });
    Term::apply(symbol, variable_names(params))
}

/// Returns the fact that a set containing `element` is larger than each of its subsets without
/// `element`. If the fact were quantified over all elements, it would have too many instantiations.
pub(crate) fn proper_subset_fact(context: &mut Context<'_>, ty: &Ty, element: &Term) -> Term {
    let variable = context.fresh_variable("element", ty);
    let sets = Sets::for_element(context, &variable);
    let pair = [
        sets.fresh_set_variable(&mut context.symbols),
        sets.fresh_set_variable(&mut context.symbols),
    ];
    let [part, whole] = &pair;
    let only_in = |one: &Variable, other: &Variable, element: &Term| {
        sets.contains_term(&one.name, element).and(&sets.contains_term(&other.name, element).not())
    };
    let witness = sets.fresh_witness(&mut context.symbols, &pair);
    let sizes = [&sets.size_term(&part.name), &sets.size_term(&whole.name)];
    let is_larger = only_in(part, whole, &witness).or(&sizes[0].less(sizes[1]));
    Term::forall_with_trigger(&pair, &sizes, &only_in(whole, part, element).implies(&is_larger))
}

/// Returns the [size of a group](group_size), if some code or claim has already read it.
pub(crate) fn known_group_size(context: &Context<'_>, group: &Term) -> Option<Term> {
    context.symbols.find_shared(&Description::new("group", &[group])).map(Term::new)
}

/// Returns the term for the size of `group`, a parameter that is a bag or list of distinct
/// locations. The first call adds the axioms about its subsets, such as the pigeonhole principle.
pub(crate) fn group_size(context: &mut Context<'_>, ty: &Ty, group: &Term) -> Term {
    context.has_counted = true;
    let loc = context.fresh_variable("loc", &Ty::Loc);
    let is_member = context.member_term(ty, group, &loc.name);
    let sets = Sets::for_element(context, &loc);
    Term::new(context.symbols.get_or_declare(&Description::new("group", &[group]), |symbols| {
        let symbol = symbols.declare_function("members", [], &Term::new("Int"));
        let members = Term::new(&symbol);
        symbols.add_axiom(&symbol, Term::int(0).at_most(&members));

        let pair = [sets.fresh_set_variable(symbols), sets.fresh_set_variable(symbols)];
        let sizes = pair.each_ref().map(|set| sets.size_term(&set.name));
        let witness = sets.fresh_witness(symbols, &pair);
        let [in_one, in_other] = pair.each_ref().map(|set| sets.contains_term(&set.name, &witness));
        let is_outside = is_member.with_values(from_ref(&loc), from_ref(&witness)).not();
        let overlap = in_one.and(&in_other).or(&in_one.or(&in_other).and(&is_outside));
        let pigeonhole = members.less(&sizes[0].plus(&sizes[1])).implies(&overlap);
        symbols.add_optional_axiom(
            &symbol,
            AxiomGroup::Subsets,
            Term::forall_with_trigger(&pair, &[&sizes[0], &sizes[1]], &pigeonhole),
        );

        // A set of members that is as large as the group contains every member.
        let set = &pair[0];
        let non_member = sets.fresh_witness(symbols, from_ref(set));
        let is_non_member = is_member.with_values(from_ref(&loc), from_ref(&non_member)).not();
        let has_non_member = sets.contains_term(&set.name, &non_member).and(&is_non_member);
        let has = sets.contains_term(&set.name, &loc.name);
        let has_all =
            Term::forall_with_trigger(from_ref(&loc), &[&is_member], &is_member.implies(&has));
        let is_whole = members.equals(&sizes[0]).and(&has_all);
        let bounded = Term::any([sizes[0].less(&members), is_whole, has_non_member]);
        symbols.add_optional_axiom(
            &symbol,
            AxiomGroup::Subsets,
            Term::forall_with_trigger(from_ref(set), &[&sizes[0]], &bounded),
        );
        symbol
    }))
}

/// Returns the formula that `set` is a subset of `group`, a bag of locations. If the bag is a
/// parameter, an axiom gives a lower bound on the size of the intersection of two subsets, which
/// quorum arguments need.
pub(crate) fn subset_formula(context: &mut Context<'_>, set: &Term, group: &Term) -> Term {
    let ty = Ty::Bag(Ty::Loc.into());
    let sets = Sets::for_locations(context);
    let loc = &sets.element;
    let is_member = context.member_term(&ty, group, &loc.name);
    if !context.groups.contains(group) {
        return Term::forall(
            from_ref(loc),
            &sets.contains_term(set, &loc.name).implies(&is_member),
        );
    }
    let members = group_size(context, &ty, group);
    let symbol = context.symbols.get_or_declare(&Description::new("subset", &[group]), |symbols| {
        let symbol = symbols.declare_function("subset", [&sets.sort], &Term::new("Bool"));
        let pair = [sets.fresh_set_variable(symbols), sets.fresh_set_variable(symbols)];
        let [one, other] = &pair;
        let within = pair.each_ref().map(|set| Term::apply(&symbol, [&set.name]));

        let has = sets.contains_term(&one.name, &loc.name);
        let inside = within[0].and(&has).implies(&is_member);
        symbols.add_axiom(
            &symbol,
            Term::forall_with_trigger(&[one.clone(), loc.clone()], &[&within[0], &has], &inside),
        );
        let non_member = sets.fresh_witness(symbols, from_ref(one));
        let outside =
            within[0].or(&has.and(&is_member.not()).with_values(from_ref(loc), &[non_member]));
        for trigger in [&within[0], &sets.is_comprehension(symbols, &one.name)] {
            symbols
                .add_axiom(&symbol, Term::forall_with_trigger(from_ref(one), &[trigger], &outside));
        }

        let intersection = Term::apply(
            symbols.declare_function("meet", [&sets.sort; 2], &sets.sort),
            variable_names(&pair),
        );
        let in_intersection = sets.contains_term(&intersection, &loc.name);
        let in_both = in_intersection.equals(&has.and(&sets.contains_term(&other.name, &loc.name)));
        symbols.add_axiom(
            &symbol,
            Term::forall_with_trigger(
                &[one.clone(), other.clone(), loc.clone()],
                &[&in_intersection],
                &in_both,
            ),
        );
        let sum = sets.size_term(&one.name).plus(&sets.size_term(&other.name));
        let is_large = Term::all(within.clone())
            .implies(&sum.at_most(&members.plus(&sets.size_term(&intersection))));
        symbols.add_axiom(&symbol, Term::forall_with_trigger(&pair, &within.each_ref(), &is_large));
        let larger = sets.larger_set_fact(symbols, &pair);
        symbols.add_optional_axiom(
            &symbol,
            AxiomGroup::Comparison,
            Term::forall_with_trigger(&pair, &within.each_ref(), &larger),
        );
        symbol
    });
    Term::apply(symbol, [set])
}
