//! Merges equivalent states.
//!
//! Two states are equivalent if they have steps for the same messages, with the same effects, to
//! equivalent states. Ignoring a message is not equivalent to a step that only changes the state.
//!
//! The algorithm refines two partitions in turn, that of the states and that of the steps. Its time
//! is proportional to the number of steps times the logarithm of that number (A. Valmari, P.
//! Lehtinen, "Efficient minimization of DFAs with partial transition functions", 2008).

#![expect(
    clippy::indexing_slicing,
    reason = "a wrong index has to end the computation: states that differ would be merged"
)]

use std::borrow::Cow;

use super::table::{State, Step, Table};

impl<M: Clone> Table<M> {
    /// Minimises the table by merging equivalent states. Returns the smaller table, and the new
    /// index of each old state. States keep their order, and the first state of each equivalence
    /// class represents the class.
    pub fn merged(&self) -> (Self, Vec<u32>) {
        let classes = self.equivalence_classes();
        let mut numbers = vec![u32::MAX; self.len()];
        let mut firsts = Vec::new();
        let mut same = Vec::with_capacity(self.len());
        for (at, class) in classes.iter().enumerate() {
            let number = &mut numbers[*class as usize];
            if *number == u32::MAX {
                *number = firsts.len() as u32;
                firsts.push(at);
            }
            same.push(*number);
        }
        let mut steps = Vec::new();
        let mut states = Vec::with_capacity(firsts.len());
        for at in firsts {
            steps.extend(self.steps(at).iter().map(|step| Step {
                next: if step.next == Step::BEYOND { step.next } else { same[step.next as usize] },
                ..*step
            }));
            states.push(State { end: steps.len() as u32, ..self.states[at] });
        }
        let table = Self {
            messages: self.messages.clone(),
            effects: self.effects.clone(),
            states: Cow::Owned(states),
            steps: Cow::Owned(steps),
        };
        (table, same)
    }

    /// Computes the index of each state's equivalence class, by partition refinement.
    fn equivalence_classes(&self) -> Vec<u32> {
        let owners: Vec<u32> = (0..self.len())
            .flat_map(|at| std::iter::repeat_n(at as u32, self.steps(at).len()))
            .collect();
        let mut states =
            Partition::by_key(self.len(), |at| (self.states[at].offers, self.states[at].halted));
        let mut steps = Partition::by_key(self.steps.len(), |at| {
            let step = self.steps[at];
            (step.message, step.effect, step.next == Step::BEYOND)
        });
        let before = Incoming::from_table(self);
        // The first class of states need not split the steps: the other classes together split them
        // in the same way.
        let mut step_class = 0;
        let mut state_class = 1;
        while step_class < steps.len() {
            for at in steps.member_range(step_class) {
                states.mark(owners[steps.order[at] as usize]);
            }
            states.split_marked();
            step_class += 1;
            while state_class < states.len() {
                for at in states.member_range(state_class) {
                    for step in before.steps_into(states.order[at] as usize) {
                        steps.mark(*step);
                    }
                }
                steps.split_marked();
                state_class += 1;
            }
        }
        states.class
    }
}

/// The steps that lead to each state.
struct Incoming {
    /// For each state, the end of its part of `steps`.
    ends: Vec<usize>,
    steps: Vec<u32>,
}

impl Incoming {
    /// Groups the steps of `table` by their target state, with a counting sort.
    fn from_table<M>(table: &Table<M>) -> Self {
        let inside =
            || table.steps.iter().enumerate().filter(|(_, step)| step.next != Step::BEYOND);
        let mut ends = vec![0; table.len()];
        inside().for_each(|(_, step)| ends[step.next as usize] += 1);
        let mut sum = 0;
        for end in &mut ends {
            // Until the steps are filled in, each entry is the start of the state's range, not its
            // end.
            sum += std::mem::replace(end, sum);
        }
        let mut steps = vec![0; sum];
        for (at, step) in inside() {
            let end = &mut ends[step.next as usize];
            steps[*end] = at as u32;
            *end += 1;
        }
        Self { ends, steps }
    }

    /// Returns the indices of the steps that lead to `state`.
    fn steps_into(&self, state: usize) -> &[u32] {
        let first = state.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.steps[first..self.ends[state]]
    }
}

/// A partition of the numbers below a bound into classes. It can only be refined.
struct Partition {
    /// The numbers, grouped by class. Within a class, the marked numbers come first.
    order: Vec<u32>,
    /// For each number, its index in `order`.
    place: Vec<usize>,
    /// For each number, its class.
    class: Vec<u32>,
    /// For each class, where it begins and ends in `order`.
    ranges: Vec<(usize, usize)>,
    /// For each class, how many of its numbers are marked.
    marked: Vec<usize>,
    /// The classes with marked numbers.
    touched: Vec<usize>,
}

impl Partition {
    /// Partitions the numbers below `count`, so that numbers with the same `key` are in the same
    /// class.
    fn by_key<K: Ord>(count: usize, key: impl Fn(usize) -> K) -> Self {
        let mut order: Vec<u32> = (0..count as u32).collect();
        order.sort_by_key(|number| key(*number as usize));
        let mut place = vec![0; count];
        let mut class = vec![0; count];
        let mut ranges: Vec<(usize, usize)> = Vec::new();
        for (at, number) in order.iter().enumerate() {
            let is_new = at == 0 || key(order[at - 1] as usize) != key(*number as usize);
            if is_new {
                ranges.push((at, at));
            }
            let last = ranges.len() - 1;
            ranges[last].1 = at + 1;
            place[*number as usize] = at;
            class[*number as usize] = last as u32;
        }
        let marked = vec![0; ranges.len()];
        Self { order, place, class, ranges, marked, touched: Vec::new() }
    }

    fn len(&self) -> usize {
        self.ranges.len()
    }

    /// Returns the range of `order` that holds the members of `class`.
    fn member_range(&self, class: usize) -> std::ops::Range<usize> {
        self.ranges[class].0..self.ranges[class].1
    }

    /// Marks `number` for the next split. Marking it again has no effect.
    fn mark(&mut self, number: u32) {
        let class = self.class[number as usize] as usize;
        let at = self.place[number as usize];
        let border = self.ranges[class].0 + self.marked[class];
        if at < border {
            return;
        }
        let other = self.order[border];
        self.order.swap(at, border);
        self.place[other as usize] = at;
        self.place[number as usize] = border;
        if self.marked[class] == 0 {
            self.touched.push(class);
        }
        self.marked[class] += 1;
    }

    /// Separates the marked numbers of each class from the others, and removes the marks. The
    /// smaller part becomes the new class.
    fn split_marked(&mut self) {
        while let Some(class) = self.touched.pop() {
            let (first, end) = self.ranges[class];
            let border = first + std::mem::take(&mut self.marked[class]);
            if border == end {
                continue;
            }
            let (new, old) = if border - first <= end - border {
                ((first, border), (border, end))
            } else {
                ((border, end), (first, border))
            };
            self.ranges[class] = old;
            let number = self.ranges.len() as u32;
            for at in new.0..new.1 {
                self.class[self.order[at] as usize] = number;
            }
            self.ranges.push(new);
            self.marked.push(0);
        }
    }
}
