//! Partition refinement for deterministic automata.
//!
//! A state is looked at again only if one of its successors has moved to a new class. The largest
//! part of a class stays where it is (J. Hopcroft, 1971), so a state moves at most log n times.
//! Passes over all states would take quadratic time for a process that counts.

use std::collections::{BTreeMap, BTreeSet};

#[cfg(test)]
mod tests;

/// For each input, the output of a state and the class of its successor.
type Signature = Vec<(u32, usize)>;

/// Returns the coarsest refinement of the partition `initial` in which all members of a class have
/// the same signature. Both partitions map each state to the first member of its class. `steps`
/// lists a state's output and successor for each input.
pub(super) fn coarsest_refinement<I: Iterator<Item = (u32, usize)>>(
    initial: &[usize],
    steps: impl Fn(usize) -> I,
) -> Vec<usize> {
    let mut classes = initial.to_vec();
    let mut members = vec![BTreeSet::new(); classes.len()];
    let mut predecessors = vec![BTreeSet::new(); classes.len()];
    for (state, class) in classes.iter().enumerate() {
        members[*class].insert(state);
        for (_, next) in steps(state) {
            predecessors[next].insert(state);
        }
    }
    let mut touched: BTreeSet<usize> = (0..classes.len()).collect();
    while !touched.is_empty() {
        let mut splits: BTreeMap<usize, BTreeMap<Signature, BTreeSet<usize>>> = BTreeMap::new();
        for state in std::mem::take(&mut touched) {
            let signature = steps(state).map(|(output, next)| (output, classes[next])).collect();
            members[classes[state]].remove(&state);
            splits.entry(classes[state]).or_default().entry(signature).or_default().insert(state);
        }
        for (class, parts) in splits {
            // The untouched members form one more part, since none of their successors has changed
            // class.
            for mut part in parts.into_values() {
                if part.len() > members[class].len() {
                    std::mem::swap(&mut part, &mut members[class]);
                }
                for state in &part {
                    classes[*state] = members.len();
                    touched.extend(&predecessors[*state]);
                }
                members.extend((!part.is_empty()).then_some(part));
            }
        }
    }
    classes.iter().map(|class| *members[*class].first().expect("it has this state")).collect()
}
