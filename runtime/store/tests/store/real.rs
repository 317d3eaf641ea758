//! The same on a real file system.

use std::path::PathBuf;

use evc_runtime::rng::Rng;

use evc_store::format::trim_trailing_zeros;
use evc_store::{BatchWriter, Disk, Placed, Store, read};

/// A folder that is removed at the end.
struct Folder(PathBuf);

impl Drop for Folder {
    fn drop(&mut self) {
        drop(std::fs::remove_dir_all(&self.0));
    }
}

/// Writes batches at the same time.
fn write(store: &mut Store, batch_writers: &mut [BatchWriter], placed: &mut Vec<Placed>) {
    std::thread::scope(|scope| {
        for (batch_writer, placed) in batch_writers.iter_mut().zip(&*placed) {
            scope.spawn(|| batch_writer.write(placed).unwrap());
        }
    });
    for placed in placed.drain(..) {
        store.mark_written(&placed).unwrap();
    }
}

#[test]
fn batches_of_all_lengths_come_back() {
    let folder = Folder(std::env::temp_dir().join(format!("evc-store-{}", std::process::id())));
    let mut expected = Vec::new();
    let mut rng = Rng::new(1);
    // So many that the log gets more space in between.
    for (life, lengths) in [0..200, 3900..4000, 0..2].into_iter().enumerate() {
        let (mut store, kept) = Store::open(Disk::open(&folder.0).unwrap(), 7).unwrap();
        assert!(kept.notices.is_empty(), "{:?}", kept.notices);
        assert_eq!(
            kept.logs.iter().flat_map(|log| &log.batches).cloned().collect::<Vec<_>>(),
            expected
        );
        let number = store.begin_log(b"head").unwrap();
        let mut batch_writers = [store.batch_writer(), store.batch_writer(), store.batch_writer()];
        let mut placed = Vec::new();
        for length in lengths {
            // These bytes cannot be compressed.
            let batch: Vec<u8> = (0..length).map(|_| rng.below(256) as u8).collect();
            let mut next = store.place_batch(&batch).unwrap();
            if next.is_none() {
                // The file has to grow.
                write(&mut store, &mut batch_writers, &mut placed);
                next = store.place_batch(&batch).unwrap();
            }
            placed.push(next.unwrap());
            if placed.len() > length % batch_writers.len() {
                write(&mut store, &mut batch_writers, &mut placed);
            }
            expected.push(batch);
        }
        write(&mut store, &mut batch_writers, &mut placed);
        if life == 1 {
            // Everything before the last log is gone.
            store.state_writer().store_state(number, b"state").unwrap();
            expected.drain(..200);
        }
        // The log was written into space that it had.
        let log = std::fs::read(folder.0.join(format!("log-{number:020}"))).unwrap();
        assert!(trim_trailing_zeros(&log).len() < log.len());
    }
    let kept = read(&Disk::reader(&folder.0)).unwrap();
    assert_eq!(kept.state.as_deref(), Some(&b"state"[..]));
    assert_eq!(kept.logs.iter().map(|log| log.batches.len()).sum::<usize>(), expected.len());
}
