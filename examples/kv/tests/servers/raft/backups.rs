//! The check of backups, without a cluster.

use std::fs;
use std::path::Path;
use std::process::Command;

/// The output of a check that has to end with a status.
pub fn check(file: &Path, status: i32) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_kv"));
    let ended = command.arg("--check-backup").arg(file).output().unwrap();
    let output = String::from_utf8([ended.stdout, ended.stderr].concat()).unwrap();
    assert_eq!(ended.status.code(), Some(status), "{output}");
    output
}

#[test]
fn a_check_reads_the_backups_of_earlier_versions_and_names_damage() {
    let folder = tempfile::tempdir().unwrap();
    let name = "raft/data/s1.backup";
    let file = folder.path().join(name);
    for (writer, keys) in [("e2fec022", 2), ("a762c6d4", 5)] {
        let sources = env!("CARGO_MANIFEST_DIR");
        let archive = format!("{sources}/tests/servers/upgrade/clusters-{writer}.tar.gz");
        let mut tar = Command::new("tar");
        assert!(
            tar.args(["-xzf", &archive, name]).current_dir(&folder).status().unwrap().success()
        );
        let output = check(&file, 0);
        assert!(output.contains(&format!("is intact\nkeys:{keys}\n")), "{output}");
    }
    let mut bytes = fs::read(&file).unwrap();
    bytes[100] ^= 1;
    fs::write(&file, &bytes).unwrap();
    assert!(check(&file, 2).contains("a checksum is wrong, in the chunk at byte 36"));
    fs::write(&file, &bytes[..100]).unwrap();
    assert!(check(&file, 2).contains("ends early"));
    evc_log::write_backup(&file, vec![0; 100]).unwrap();
    assert!(check(&file, 2).contains("its state cannot be decoded"));
}
