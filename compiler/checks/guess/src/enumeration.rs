//! Enumerates the guesses by their size, frame by frame.

use crate::budget::{Budget, CUBE_COST};
use crate::embedding::{Embedding, find_embeddings};
use crate::explored::{Explored, Found};
use crate::guess::Guess;
use crate::samples::Samples;
use crate::sorts::NODES;
use crate::symbols::Vocabulary;

/// The maximum number of guesses of one size in one frame. If there are more, the frame has too few
/// rows to distinguish true guesses from false ones.
const GUESSES_OF_FRAME_MAX: usize = 100;

/// The frames, and the guesses so far.
pub(crate) struct Enumeration {
    /// The guards of each frame that has not been built yet, in reverse order.
    waiting: Vec<Vec<usize>>,
    frames: Vec<Explored>,
    /// What each frame has imported from each other frame, indexed by target and then by source.
    imports: Vec<Vec<Import>>,
    /// The size up to which all guesses are known.
    size: usize,
    pub(crate) guesses: Vec<Guess>,
    pub(crate) budget: Budget,
    /// The work limit for collecting the rows of one frame. All frames together may take a quarter
    /// of the budget.
    work_for_rows: u64,
}

/// The progress of importing the empty cubes of a source frame into a target frame.
#[derive(Default)]
struct Import {
    /// The embeddings of the source into the target, once they are needed.
    embeddings: Option<Vec<Embedding>>,
    /// The number of the source's cubes that were carried over.
    count: usize,
}

impl Enumeration {
    pub(crate) fn new(vocabulary: &Vocabulary, budget: Budget) -> Self {
        let symbols = &vocabulary.symbols;
        let guards = (0..symbols.len()).filter(|index| symbols[*index].is_guard());
        let (anys, facts): (Vec<usize>, Vec<usize>) = guards.partition(|it| symbols[*it].is_any());
        let (node, keys) = anys.split_first().expect("each vocabulary has a guard for any node");
        assert_eq!(symbols[*node].parameters[0].sort, NODES, "the nodes are the first sort");
        let mut waiting = vec![Vec::new()];
        waiting.extend(anys.iter().chain(&facts).map(|guard| vec![*guard]));
        waiting.extend(anys.iter().chain(&facts).map(|guard| vec![*guard, *node]));
        for (index, fact) in facts.iter().enumerate() {
            waiting.extend(facts[index..].iter().map(|other| vec![*fact, *other]));
        }
        waiting.extend(keys.iter().chain(&facts).map(|guard| vec![*guard, *node, *node]));
        waiting.reverse();
        Self {
            work_for_rows: budget.left() / 4 / waiting.len() as u64,
            budget,
            waiting,
            frames: Vec::new(),
            imports: Vec::new(),
            size: 0,
            guesses: Vec::new(),
        }
    }

    /// Finds the guesses up to `size`, as far as the budget allows.
    pub(crate) fn extend_to_size(
        &mut self,
        size: usize,
        vocabulary: &Vocabulary,
        samples: &mut Samples,
    ) {
        while self.size < size {
            self.size += 1;
            // A frame with three guards has nothing new to say with fewer than two literals.
            let is_due = |guards: &mut Vec<usize>| 2 * guards.len() <= self.size + 1;
            while let Some(guards) = self.waiting.pop_if(is_due) {
                if self.budget.is_spent() {
                    break;
                }
                let budget = &mut self.budget;
                let frame = Explored::new(vocabulary, samples, &guards, self.work_for_rows, budget);
                self.frames.extend(frame);
            }
            self.imports.resize_with(self.frames.len(), Vec::new);
            for index in 0..self.frames.len() {
                if self.budget.is_spent() {
                    return;
                }
                self.add_guesses_of_frame(index, vocabulary);
            }
        }
    }

    /// Adds the guesses of the current size from the frame `index`.
    fn add_guesses_of_frame(&mut self, index: usize, vocabulary: &Vocabulary) {
        for source in 0..self.frames.len() {
            self.import_cubes(source, index, vocabulary);
        }
        let first = self.guesses.len();
        while let Some(candidates) =
            self.frames[index].next_candidates(self.size, vocabulary, &mut self.budget)
        {
            self.budget.spend(candidates.len(), CUBE_COST);
            for found in candidates {
                let explored = &mut self.frames[index];
                if self.guesses.len() - first == GUESSES_OF_FRAME_MAX
                    || explored.implies_cube(&found)
                {
                    continue;
                }
                if !explored.is_rigid(&found.cube, vocabulary) {
                    self.guesses.push(Guess::new(
                        &explored.frame,
                        &found.cube,
                        self.size,
                        vocabulary,
                    ));
                }
                explored.learn_cube(&found);
                explored.kept.push(found);
                self.import_cubes(index, index, vocabulary);
            }
        }
    }

    /// Imports the new empty cubes of the frame `source` into the frame `target`. If both are the
    /// same frame, this adds the cubes with their guards exchanged.
    fn import_cubes(&mut self, source: usize, target: usize, vocabulary: &Vocabulary) {
        self.imports[target].resize_with(self.frames.len(), Import::default);
        let import = &mut self.imports[target][source];
        let from = &self.frames[source];
        let to = &self.frames[target].frame;
        let new = &from.kept[import.count..];
        import.count = from.kept.len();
        if new.is_empty() || from.frame.guards.len() > to.guards.len() {
            return;
        }
        let mut images = Vec::new();
        for embedding in
            import.embeddings.get_or_insert_with(|| find_embeddings(&from.frame, to, vocabulary))
        {
            images.extend(new.iter().filter_map(|it| {
                Some(Found { cube: embedding.translate_cube(&it.cube, &from.frame, to)?, ..*it })
            }));
        }
        let embedding_count = import.embeddings.iter().flatten().count();
        self.budget.spend(embedding_count * (new.len() + 1), CUBE_COST);
        for image in images {
            self.frames[target].learn_cube(&image);
        }
    }
}
