use super::Automaton;

fn automaton(states: &[&[(u32, u32)]]) -> Automaton {
    let mut made = Automaton::default();
    for steps in states {
        made.push_state(steps.iter().copied());
    }
    made
}

fn steps(automaton: &Automaton) -> Vec<Vec<(u32, u32)>> {
    (0..automaton.starts.len() as u32).map(|state| automaton.steps_from(state).to_vec()).collect()
}

#[test]
fn states_with_the_same_future_become_one() {
    // Two ways to the end, and a loop that is as long as one likes.
    let merged = automaton(&[&[(7, 1), (8, 2)], &[(9, 3)], &[(9, 4)], &[], &[]]).minimised();
    assert_eq!(steps(&merged), [vec![(7, 1), (8, 1)], vec![(9, 2)], vec![]]);
    let merged = automaton(&[&[(1, 1)], &[(1, 2)], &[(1, 0)]]).minimised();
    assert_eq!(steps(&merged), [vec![(1, 0)]]);
}

#[test]
fn states_are_told_apart_by_what_comes_later() {
    let chain = automaton(&[&[(1, 1)], &[(1, 2)], &[(1, 3)], &[(2, 3)]]);
    assert_eq!(steps(&chain.clone().minimised()), steps(&chain));
    assert_eq!(Automaton::default().minimised().starts.len(), 0);
}
