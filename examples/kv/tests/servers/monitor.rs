//! A key for the monitor of Aneris, because `kv` refuses that of the demo in a configuration.

use std::fs;
use std::process::Command;

/// The public key in the shipped configurations.
const PUBLISHED: &str = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";

/// The pair of test 2 in RFC 8032.
const PUBLIC: &str = "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c";
pub const PRIVATE: &str = "-----BEGIN PRIVATE KEY-----
MC4CAQAwBQYDK2VwBCIEIEzNCJso/5banbbDRuwRTg9bijGfNaumJNqM9u1PuKb7
-----END PRIVATE KEY-----
";

/// Returns the configuration `text` with the key of the tests in place of the published one.
pub fn with_own_key(text: &str) -> String {
    text.replace(PUBLISHED, PUBLIC)
}

#[test]
fn the_published_key_and_an_open_port_without_a_password_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("servers.toml"), include_str!("../../servers.toml")).unwrap();
    for (listen, remedy) in
        [("127.0.0.1:0", "`evc keys --force`"), ("0.0.0.0:0", "`--password-file FILE`")]
    {
        let mut command = Command::new(env!("CARGO_BIN_EXE_kv"));
        command.args(["--config", "servers.toml", "--node", "s1", "--listen", listen]);
        let ended = command.current_dir(&folder).output().unwrap();
        let error = String::from_utf8(ended.stderr).unwrap();
        assert!(ended.status.code() == Some(2) && error.contains(remedy), "{error}");
    }
}
