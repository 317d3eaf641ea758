//! Reasons about the sizes of finite sets by the regions of their Venn diagram (Kuncak, Nguyen and
//! Rinard 2006, "Deciding Boolean algebra with Presburger arithmetic").
//!
//! Each region has a size, and a member unless that size is 0. So two majorities of one group share
//! a member.

use crate::sort::Sort;
use crate::term::{Op, Term};

/// The maximum number of sets in a diagram. Each doubles the number of regions.
const SETS_MAX: usize = 6;

/// Returns the facts about the Venn regions of each group of sets whose sizes appear together in
/// one `using` hint in `formulas`.
pub(crate) fn region_facts(formulas: &[Term]) -> Vec<Term> {
    let mut diagrams: Vec<Vec<Term>> = Vec::new();
    for hint in formulas.iter().flat_map(Term::conjuncts).filter(|it| *it.op() == Op::Using) {
        let mut sets: Vec<Term> = Vec::new();
        hint.each_subterm(&mut |part| {
            if let (Op::Size, [set], true) = (part.op(), part.args(), part.is_closed())
                && sets.iter().all(|known| known != set && key_sort(known) == key_sort(set))
            {
                sets.push(set.clone());
            }
        });
        if (2..=SETS_MAX).contains(&sets.len()) && !diagrams.contains(&sets) {
            diagrams.push(sets);
        }
    }
    diagrams
        .iter()
        .enumerate()
        .flat_map(|(at, sets)| diagram_facts(at, key_sort(&sets[0]), sets))
        .collect()
}

fn key_sort(map: &Term) -> &Sort {
    let (key, _) = map.sort().key_and_value().expect("only a map has a size");
    key
}

/// Returns the facts of the Venn diagram of `sets`: each region has a size and, unless it is empty,
/// a member. The size of a set is the sum of its regions. `number` makes the names unique.
fn diagram_facts(number: usize, key: &Sort, sets: &[Term]) -> Vec<Term> {
    let zero = Term::int(0);
    let mut facts = Vec::new();
    let mut sums = vec![zero.clone(); sets.len()];
    for region in 1..1_usize << sets.len() {
        let size = Term::function(&format!("region {number} {region}"), Vec::new(), &Sort::int());
        let member = Term::function(&format!("inhabitant {number} {region}"), Vec::new(), key);
        let mut is_there = Vec::new();
        for (at, set) in sets.iter().enumerate() {
            if region >> at & 1 == 1 {
                sums[at] = sums[at].plus(&size);
                is_there.push(set.has_key(&member));
            } else {
                is_there.push(set.has_key(&member).not());
            }
        }
        facts.push(zero.at_most(&size).and(&zero.less(&size).implies(&Term::all(is_there))));
    }
    facts.extend(sets.iter().zip(&sums).map(|(set, sum)| set.size().equals(sum)));
    facts
}
