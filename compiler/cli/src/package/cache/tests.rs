use std::time::{Duration, SystemTime};

use super::*;

#[test]
fn the_least_recently_used_entries_go_first_and_the_needed_one_last() {
    let folder = tempfile::tempdir().unwrap();
    let cache = Cache::lock(folder.path(), Sharing::Shared).unwrap();
    fs::create_dir_all(folder.path().join(EVICTED).join("left by a killed evc")).unwrap();
    for runtime in 0..4 {
        let target = cache.entry_path(runtime).join("target");
        fs::create_dir_all(&target).unwrap();
        File::create(target.join("library")).unwrap().set_len(1_000_000).unwrap();
        #[cfg(unix)]
        fs::hard_link(target.join("library"), target.join("the same library")).unwrap();
        let used = File::create(cache.entry_path(runtime).join(USED)).unwrap();
        used.set_modified(SystemTime::UNIX_EPOCH + Duration::from_hours(runtime as u64)).unwrap();
    }
    let kept = |bytes_max| {
        cache.shrink(0, bytes_max).unwrap();
        assert!(directory_size(folder.path()).unwrap() <= bytes_max);
        (0..4).filter(|runtime| cache.has_built(*runtime)).collect::<Vec<_>>()
    };
    assert_eq!(kept(4_500_000), [0, 1, 2, 3]);
    assert_eq!(kept(2_500_000), [0, 3]);
    assert_eq!(kept(1_500_000), [0]);
    assert!(kept(500_000).is_empty());
}

#[test]
fn other_folders_stay() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("data/notes");
    fs::create_dir(folder.path().join("data")).unwrap();
    fs::write(&file, "of the user").unwrap();
    Cache::lock(folder.path(), Sharing::Shared).unwrap().shrink(0, 0).unwrap();
    assert!(file.exists());
}
