//! Cardinalities: how many values satisfy a condition.
//!
//! A solver cannot count, so these values become an element of a sort of finite sets, and axioms
//! say what proofs need of their sizes: a larger set has an element that a smaller one lacks, and
//! two subsets of a group intersect if they are together larger than it. The thresholds stay
//! arithmetic, so majorities and Byzantine quorums need no rules of their own.

use std::slice::from_ref;

use evc_ir::Ty;

use crate::context::{Context, Count};
use crate::symbols::{AxiomGroup, Description, Symbols};
use crate::term::{Term, Variable, binders, names};

/// The finite sets of the values of a type.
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
    pub(crate) fn of_locations(context: &mut Context<'_>) -> Self {
        let loc = context.variable("loc", &Ty::Loc);
        Self::of(context, &loc)
    }

    pub(crate) fn of(context: &mut Context<'_>, element: &Variable) -> Self {
        let symbols = &mut context.symbols;
        let of = &element.sort;
        let sort =
            Term::new(symbols.share(&Description::new("sets", &[of]), |symbols| {
                symbols.sort("Set").to_string()
            }));
        let has = symbols.share(&Description::new("has", &[of]), |symbols| {
            symbols.function("has", [&sort, of], &Term::new("Bool"))
        });
        let member = symbols.share(&Description::new("member", &[of]), |symbols| {
            symbols.function("some", [&sort], of)
        });
        let mut sets = Self { element: element.clone(), sort, has, member, size: String::new() };
        sets.size = symbols.share(&Description::new("size", &[of]), |symbols| {
            sets.size = symbols.function("size", [&sets.sort], &Term::new("Int"));
            sets.add_axioms(symbols);
            sets.size.clone()
        });
        sets
    }

    pub(crate) fn has(&self, set: &Term, element: &Term) -> Term {
        Term::apply(&self.has, [set, element])
    }

    pub(crate) fn size(&self, set: &Term) -> Term {
        Term::apply(&self.size, [set])
    }

    pub(crate) fn member(&self, set: &Term) -> Term {
        Term::apply(&self.member, [set])
    }

    /// The predicate that a set is a comprehension, and not an intersection. Only comprehensions
    /// trigger the subset test against a group. Otherwise each intersection would produce further
    /// ones: a matching loop.
    fn is_comprehension(&self, symbols: &mut Symbols, set: &Term) -> Term {
        let make =
            |symbols: &mut Symbols| symbols.function("written", [&self.sort], &Term::new("Bool"));
        Term::apply(symbols.share(&Description::new("written", &[&self.sort]), make), [set])
    }

    pub(crate) fn variable(&self, symbols: &mut Symbols) -> Variable {
        let ty = Ty::Bag(self.element.ty.clone().into());
        Variable { name: symbols.variable("set"), sort: self.sort.clone(), ty }
    }

    /// A new Skolem function from `sets` to an element, applied to them.
    fn witness(&self, symbols: &mut Symbols, sets: &[Variable]) -> Term {
        let sorts = sets.iter().map(|set| &set.sort);
        Term::apply(symbols.function("witness", sorts, &self.element.sort), names(sets))
    }

    /// The fact that one set has an element that another lacks, if it is the larger one.
    fn larger(&self, symbols: &mut Symbols, pair: &[Variable; 2]) -> Term {
        let [one, other] = pair.each_ref().map(|set| &set.name);
        let witness = self.witness(symbols, pair);
        let differs = self.has(one, &witness).and(&self.has(other, &witness).not());
        self.size(other).less(&self.size(one)).implies(&differs)
    }

    /// Adds the axioms of all sets.
    fn add_axioms(&self, symbols: &mut Symbols) {
        let pair = [self.variable(symbols), self.variable(symbols)];
        let [one, other] = &pair;
        let size = self.size(&one.name);

        let first = self.member(&one.name);
        let second = self.witness(symbols, from_ref(one));
        let has_second = self.has(&one.name, &second).and(&first.equals(&second).not());
        let small = Term::all([
            Term::int(0).at_most(&size),
            Term::int(0).less(&size).implies(&self.has(&one.name, &first)),
        ]);
        symbols.axiom(&self.size, Term::triggered(from_ref(one), &[&size], &small));
        let two = Term::int(1).less(&size).implies(&has_second);
        symbols.optional_axiom(
            &self.size,
            AxiomGroup::Sizes,
            Term::triggered(from_ref(one), &[&size], &two),
        );

        let has = self.has(&one.name, &self.element.name);
        let inhabited = has.implies(&Term::int(0).less(&size));
        let variables = [one.clone(), self.element.clone()];
        symbols.optional_axiom(
            &self.size,
            AxiomGroup::Sizes,
            Term::triggered(&variables, &[&has], &inhabited),
        );

        let other_size = self.size(&other.name);
        let larger = self.larger(symbols, &pair);
        symbols.optional_axiom(
            &self.size,
            AxiomGroup::Sizes,
            Term::triggered(&pair, &[&size, &other_size], &larger),
        );
    }

    /// The set of the elements that satisfy `condition`, as a function of `params`. If `number` is
    /// given, an axiom says that it is the size of the set.
    pub(crate) fn comprehension(
        &self,
        context: &mut Context<'_>,
        params: &[Variable],
        condition: &Term,
        number: Option<&Term>,
    ) -> Term {
        let variables = [params, from_ref(&self.element)].concat();
        let description = Description::new("set", &[&binders(&variables), condition]);
        let symbol = context.symbols.share(&description, |symbols| {
            let symbol =
                symbols.function("set", params.iter().map(|param| &param.sort), &self.sort);
            let has = self.has(&Term::apply(&symbol, names(params)), &self.element.name);
            symbols.axiom(&symbol, Term::triggered(&variables, &[&has], &has.equals(condition)));
            let set = Term::apply(&symbol, names(params));
            let size = self.size(&set);
            let is_comprehension = self.is_comprehension(symbols, &set);
            symbols.axiom(&symbol, Term::triggered(params, &[&size], &is_comprehension));
            if let Some(number) = number {
                symbols.axiom(&symbol, Term::triggered(params, &[&size], &size.equals(number)));
            }
            symbol
        });
        Term::apply(symbol, names(params))
    }
}

/// The number of the values of a variable that satisfy a condition. There must be finitely many
/// such values. `number` is another term for the result, which lets a solver see at once that two
/// numbers are equal.
pub(crate) fn count(
    context: &mut Context<'_>,
    bound: &[Variable],
    element: &Variable,
    condition: &Term,
    number: Option<&Term>,
) -> Term {
    let params = condition.occurring(bound);
    let fields = element.ty.components().unwrap_or_default();
    if let Some(at) = fields.iter().position(|ty| *ty == Ty::Loc) {
        return count_by_location(context, &params, element, at, condition);
    }
    context.has_counted |= element.ty == Ty::Loc;
    let sets = Sets::of(context, element);
    let size = sets.size(&sets.comprehension(context, &params, condition, number));
    context.counts.push(Count { params, size: size.clone() });
    size
}

/// The number of tuples or records with a location, such as messages with their senders. It equals
/// the number of these locations, unless two of the tuples or records share a location.
fn count_by_location(
    context: &mut Context<'_>,
    params: &[Variable],
    element: &Variable,
    at: usize,
    condition: &Term,
) -> Term {
    let tuple = context.constructors(&element.ty).remove(0);
    let loc = context.variable("loc", &Ty::Loc);
    let is_there = condition.and(&tuple.field(at, &element.name).equals(&loc.name));
    let locations = count(context, params, &loc, &Term::exists(from_ref(element), &is_there), None);
    let one = context.unknown(params, &element.ty);
    let other = context.unknown(params, &element.ty);
    let collide = Term::all([
        condition.with(from_ref(element), from_ref(&one)),
        condition.with(from_ref(element), from_ref(&other)),
        tuple.field(at, &one).equals(&tuple.field(at, &other)),
        one.equals(&other).not(),
    ]);
    let description =
        Description::new("count", &[&binders(params), &binders(from_ref(element)), condition]);
    let symbol = context.symbols.share(&description, |symbols| {
        let symbol =
            symbols.function("count", params.iter().map(|param| &param.sort), &Term::new("Int"));
        let number = Term::apply(&symbol, names(params));
        let fact = locations.at_most(&number).and(&number.at_most(&locations).or(&collide));
        symbols.axiom(&symbol, Term::triggered(params, &[&number], &fact));
        symbol
    });
    Term::apply(symbol, names(params))
}

/// The fact that a set with `element` is larger than each of its subsets without it. Quantified
/// over all elements, the fact would have too many instantiations.
pub(crate) fn proper_subsets(context: &mut Context<'_>, ty: &Ty, element: &Term) -> Term {
    let variable = context.variable("element", ty);
    let sets = Sets::of(context, &variable);
    let pair = [sets.variable(&mut context.symbols), sets.variable(&mut context.symbols)];
    let [part, whole] = &pair;
    let only_in = |one: &Variable, other: &Variable, element: &Term| {
        sets.has(&one.name, element).and(&sets.has(&other.name, element).not())
    };
    let witness = sets.witness(&mut context.symbols, &pair);
    let sizes = [&sets.size(&part.name), &sets.size(&whole.name)];
    let is_larger = only_in(part, whole, &witness).or(&sizes[0].less(sizes[1]));
    Term::triggered(&pair, &sizes, &only_in(whole, part, element).implies(&is_larger))
}

/// The [size of a group](group_size), if some code or claim has read it.
pub(crate) fn known_group_size(context: &Context<'_>, group: &Term) -> Option<Term> {
    context.symbols.shared(&Description::new("group", &[group])).map(Term::new)
}

/// The size of a parameter that is a bag or list of different locations.
pub(crate) fn group_size(context: &mut Context<'_>, ty: &Ty, group: &Term) -> Term {
    context.has_counted = true;
    let loc = context.variable("loc", &Ty::Loc);
    let is_member = context.member(ty, group, &loc.name);
    let sets = Sets::of(context, &loc);
    Term::new(context.symbols.share(&Description::new("group", &[group]), |symbols| {
        let symbol = symbols.function("members", [], &Term::new("Int"));
        let members = Term::new(&symbol);
        symbols.axiom(&symbol, Term::int(0).at_most(&members));

        let pair = [sets.variable(symbols), sets.variable(symbols)];
        let sizes = pair.each_ref().map(|set| sets.size(&set.name));
        let witness = sets.witness(symbols, &pair);
        let [in_one, in_other] = pair.each_ref().map(|set| sets.has(&set.name, &witness));
        let is_outside = is_member.with(from_ref(&loc), from_ref(&witness)).not();
        let overlap = in_one.and(&in_other).or(&in_one.or(&in_other).and(&is_outside));
        let pigeonhole = members.less(&sizes[0].plus(&sizes[1])).implies(&overlap);
        symbols.optional_axiom(
            &symbol,
            AxiomGroup::Subsets,
            Term::triggered(&pair, &[&sizes[0], &sizes[1]], &pigeonhole),
        );

        // A set of members that is as large as the group contains every member.
        let set = &pair[0];
        let non_member = sets.witness(symbols, from_ref(set));
        let is_non_member = is_member.with(from_ref(&loc), from_ref(&non_member)).not();
        let has_non_member = sets.has(&set.name, &non_member).and(&is_non_member);
        let has = sets.has(&set.name, &loc.name);
        let has_all = Term::triggered(from_ref(&loc), &[&is_member], &is_member.implies(&has));
        let is_whole = members.equals(&sizes[0]).and(&has_all);
        let bounded = Term::any([sizes[0].less(&members), is_whole, has_non_member]);
        symbols.optional_axiom(
            &symbol,
            AxiomGroup::Subsets,
            Term::triggered(from_ref(set), &[&sizes[0]], &bounded),
        );
        symbol
    }))
}

/// The formula that `set` is a subset of a bag of locations. If the bag is a parameter, an axiom
/// bounds the size of the intersection of two subsets from below, as quorum arguments need.
pub(crate) fn is_subset(context: &mut Context<'_>, set: &Term, group: &Term) -> Term {
    let ty = Ty::Bag(Ty::Loc.into());
    let sets = Sets::of_locations(context);
    let loc = &sets.element;
    let is_member = context.member(&ty, group, &loc.name);
    if !context.groups.contains(group) {
        return Term::forall(from_ref(loc), &sets.has(set, &loc.name).implies(&is_member));
    }
    let members = group_size(context, &ty, group);
    let symbol = context.symbols.share(&Description::new("subset", &[group]), |symbols| {
        let symbol = symbols.function("subset", [&sets.sort], &Term::new("Bool"));
        let pair = [sets.variable(symbols), sets.variable(symbols)];
        let [one, other] = &pair;
        let within = pair.each_ref().map(|set| Term::apply(&symbol, [&set.name]));

        let has = sets.has(&one.name, &loc.name);
        let inside = within[0].and(&has).implies(&is_member);
        symbols.axiom(
            &symbol,
            Term::triggered(&[one.clone(), loc.clone()], &[&within[0], &has], &inside),
        );
        let non_member = sets.witness(symbols, from_ref(one));
        let outside = within[0].or(&has.and(&is_member.not()).with(from_ref(loc), &[non_member]));
        for trigger in [&within[0], &sets.is_comprehension(symbols, &one.name)] {
            symbols.axiom(&symbol, Term::triggered(from_ref(one), &[trigger], &outside));
        }

        let intersection =
            Term::apply(symbols.function("meet", [&sets.sort; 2], &sets.sort), names(&pair));
        let in_intersection = sets.has(&intersection, &loc.name);
        let in_both = in_intersection.equals(&has.and(&sets.has(&other.name, &loc.name)));
        symbols.axiom(
            &symbol,
            Term::triggered(
                &[one.clone(), other.clone(), loc.clone()],
                &[&in_intersection],
                &in_both,
            ),
        );
        let sum = sets.size(&one.name).plus(&sets.size(&other.name));
        let is_large = Term::all(within.clone())
            .implies(&sum.at_most(&members.plus(&sets.size(&intersection))));
        symbols.axiom(&symbol, Term::triggered(&pair, &within.each_ref(), &is_large));
        let larger = sets.larger(symbols, &pair);
        symbols.optional_axiom(
            &symbol,
            AxiomGroup::Comparison,
            Term::triggered(&pair, &within.each_ref(), &larger),
        );
        symbol
    });
    Term::apply(symbol, [set])
}
