use super::*;

#[test]
fn a_node_state_has_a_process_and_may_have_to_boot() {
    let process = ProcessId::new(7);
    for boots in [false, true] {
        let node = NodeState::new(process, boots);
        assert_eq!((node.process(), node.awaits_boot()), (process, boots));
        assert_eq!(NodeState::from_component(&[node.number(), 3]), node);
    }
}

#[test]
#[should_panic(expected = "an id comes from its own table")]
fn an_unknown_id_has_no_default() {
    let mut listens = IdVec::default();
    let process: ProcessId = listens.push(true);
    assert!(listens[process]);
    let _ = listens[ProcessId::new(1)];
}
