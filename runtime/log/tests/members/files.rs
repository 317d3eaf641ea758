//! Copies of the folder of the member `s1`, and ways to damage them.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The files in a member's folder, by their paths in it.
pub type Files = BTreeMap<PathBuf, Vec<u8>>;

/// The files that a kill would leave now. The member may run, but must not write a snapshot.
pub fn files(folder: &Path) -> Files {
    // The log must not be older than its watermark.
    let watermark = PathBuf::from("node/s1/watermark");
    let mut paths = vec![watermark.clone()];
    for within in ["", "node/s1"] {
        let entries = fs::read_dir(folder.join(within)).unwrap();
        let names = entries.map(|entry| Path::new(within).join(entry.unwrap().file_name()));
        paths.extend(names.filter(|path| folder.join(path).is_file() && *path != watermark));
    }
    // The contents of these files mean nothing, and Windows does not let a test read a lock.
    paths.retain(|path| !path.ends_with("reserve") && !path.ends_with("lock"));
    paths.into_iter().map(|path| (path.clone(), fs::read(folder.join(path)).unwrap())).collect()
}

/// Replaces a member's folder.
pub fn write_folder(folder: &Path, files: &Files) {
    fs::remove_dir_all(folder).unwrap();
    fs::create_dir_all(folder.join("node/s1")).unwrap();
    // Otherwise each start would write 16 MiB.
    fs::write(folder.join("node/s1/reserve"), []).unwrap();
    for (path, bytes) in files {
        fs::write(folder.join(path), bytes).unwrap();
    }
}

/// The ways to damage a file, each with its name and the new content. `None` removes the file.
pub fn damages(path: &Path, bytes: &[u8], older: &[Files]) -> Vec<(String, Option<Vec<u8>>)> {
    let mut all = vec![("missing".to_owned(), None)];
    let length = bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1);
    let places = [0, length / 3, 2 * length / 3, length.saturating_sub(1)];
    for place in places.into_iter().filter(|place| *place < length) {
        let (start, rest) = bytes.split_at(place);
        let mut flipped = bytes.to_vec();
        *flipped.get_mut(place).unwrap() ^= 1;
        all.push((format!("flipped at {place}"), Some(flipped)));
        all.push((format!("cut at {place}"), Some(start.to_vec())));
        all.push((format!("zeros from {place}"), Some([start, &vec![0; rest.len()]].concat())));
    }
    let copies = older.iter().filter_map(|files| files.get(path)).filter(|copy| *copy != bytes);
    all.extend(copies.map(|copy| ("older".to_owned(), Some(copy.clone()))));
    all
}
