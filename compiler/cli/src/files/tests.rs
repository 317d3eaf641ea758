use super::*;

#[test]
fn a_write_that_fails_leaves_the_file_and_nothing_else() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("a.evml");
    fs::write(&path, "before").unwrap();
    let fill_disk =
        |out: &mut dyn Write| out.write_all(b"aft").and(Err(ErrorKind::StorageFull.into()));
    assert_eq!(
        replace(&path, Readers::Usual, fill_disk).unwrap_err().kind(),
        ErrorKind::StorageFull
    );
    assert_eq!(fs::read_to_string(&path).unwrap(), "before");
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);
}

#[cfg(unix)]
#[test]
fn a_link_and_the_permissions_of_its_file_stay() {
    use std::os::unix::fs::{PermissionsExt, symlink};

    let folder = tempfile::tempdir().unwrap();
    let [path, link] = ["file", "link"].map(|name| folder.path().join(name));
    fs::write(&path, "before").unwrap();
    fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).unwrap();
    symlink(&path, &link).unwrap();
    for (readers, mode) in [(Readers::Usual, 0o640), (Readers::Owner, 0o600)] {
        replace(&link, readers, |out| out.write_all(b"after")).unwrap();
        assert!(link.is_symlink() && fs::read_to_string(&path).unwrap() == "after");
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, mode);
    }
}

#[test]
fn neither_file_of_a_pair_changes_if_one_cannot_be_written() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("a.pem");
    fs::write(&path, "before").unwrap();
    let key = path.join("a.key");
    assert!(write_pair([(&path, Readers::Usual, "after"), (&key, Readers::Owner, "key")]).is_err());
    assert_eq!(fs::read_to_string(&path).unwrap(), "before");
}
