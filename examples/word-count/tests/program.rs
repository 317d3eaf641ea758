//! The program, run as the manual says.

use std::path::Path;
use std::process::Command;

use evc_cluster::Addresses;

#[test]
fn it_counts_the_words_of_its_arguments() {
    let addresses = Addresses::fresh(include_str!("../dispatch.toml")).unwrap();
    let config = Path::new(env!("CARGO_TARGET_TMPDIR")).join("word-count.toml");
    std::fs::write(&config, addresses.text()).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_word-count"));
    let ended = command.arg(config).args(["one two three", "to be or not to be"]).output().unwrap();
    assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
    assert_eq!(String::from_utf8_lossy(&ended.stdout), include_str!("../output.txt"));
}
