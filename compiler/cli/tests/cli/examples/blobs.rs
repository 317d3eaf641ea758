//! The chain of the blob store is verified, and needs its precautions.

use crate::command::{folder, root, run};

#[test]
#[ignore = "long"]
fn the_chain_is_atomic_unless_the_tail_answers_reads_by_itself() {
    let ended = run(&["verify", "examples/blobs"]);
    assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);

    let text = evc_tests::read(&root().join("examples/blobs/chain.evml"));
    let head = "if (hd s.view.chain).node = slf &";
    assert!(text.contains(head));
    let any = "if ((hd s.view.chain).node = slf or is_Get request.command) &";
    let path = folder("blobs mistake").join("chain.evml");
    std::fs::write(&path, text.replace(head, any)).expect("the folder is new");
    let path = path.to_str().expect("a path is text");
    let ended = run(&["verify", path, "--config", "examples/blobs/chain.toml"]);
    assert!(ended.out.contains("atomic: violated"), "{}{}", ended.out, ended.err);
}
