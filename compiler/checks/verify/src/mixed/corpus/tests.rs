use super::*;

const RUN: [Operation; 100] = [Operation::Forget(0); 100];

fn chosen_length(corpus: &mut Corpus, mode: Mode) -> Option<usize> {
    corpus.prefixes(mode).choose(&mut Rng::new(0)).map(<[Operation]>::len)
}

#[test]
fn the_cheapest_prefix_is_kept_and_only_its_own_kind_of_run_resumes_it() {
    let mut corpus = Corpus::default();
    for (cost, length) in [(9, 10), (4, 50), (4, 40), (9, 5)] {
        corpus.prefixes(Mode::Patient).add(&RUN, &[(0, Prefix { cost, length })]);
    }
    assert_eq!(chosen_length(&mut corpus, Mode::Patient), Some(40));
    assert_eq!(chosen_length(&mut corpus, Mode::Usual), None);
}

#[test]
fn a_corpus_shrinks_to_its_memory_and_counts_a_shared_run_once() {
    let prefix = Prefix { cost: 1, length: 1 };
    let mut corpus = Corpus::default();
    for mode in [Mode::Usual, Mode::Patient] {
        for run in 0..10 {
            corpus.prefixes(mode).add(&RUN, &[(2 * run, prefix), (2 * run + 1, prefix)]);
        }
    }
    let bytes_for_run = size_of_val(&RUN) + 2 * FEATURE_BYTES;
    for runs in [20, 7, 0] {
        corpus.shrink_to(runs * bytes_for_run);
        assert_eq!(corpus.len(), 2 * runs);
    }
}
