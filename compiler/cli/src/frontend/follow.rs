//! `evc conform --follow`: checks the lines of log files against the specification as they are
//! written.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, SyncSender, TryRecvError, sync_channel};
use std::time::{Duration, Instant};

use evc_api::conform::{Ending, Log, check_plain, read_line, unreadable};
use evc_api::{Error, Host, Result};
use evc_conform::Search;

use super::tail::Tail;
use crate::interruption;

/// The number of lines that are read from a file at once.
const BATCH: usize = 1_000;

/// The number of unchecked lines from one file at which reading that file pauses.
const BACKLOG_MAX: usize = 10_000;

/// How far back the search remembers: the number of lines whose explanation can still be revised,
/// and of messages to a node that can still arrive.
const REMEMBERED: usize = 5_000;

/// The interval at which files that have not grown are polled.
const PAUSE: Duration = Duration::from_millis(20);

/// How many bytes at the start of a file are read to detect compression.
const START_BYTES: u64 = 16;

/// A line with its number.
type Numbered = io::Result<(usize, String)>;

/// Feeds new lines of `log` to `search`, until a line does not conform, all inputs have ended, or a
/// signal arrives.
#[expect(clippy::disallowed_methods, reason = "files grow in real time")]
pub fn follow(
    log: &mut Log<'_>,
    search: &mut Search<'_>,
    patience_ms: u64,
    host: &dyn Host,
) -> Result<Ending> {
    interruption::install_handlers();
    let files = log.paths.iter().map(|path| spawn_line_reader(path)).collect::<Result<Vec<_>>>()?;
    let patience = Duration::from_millis(patience_ms);
    // The times at which no more input was available, each with the number of lines read by then.
    let mut pauses: VecDeque<(Instant, u64)> = VecDeque::new();
    let mut due = 0;
    while !interruption::is_requested() {
        let count = log.reader.count();
        let mut open = 0;
        for (file, (lines, path)) in files.iter().zip(log.paths).enumerate() {
            let room = BACKLOG_MAX.saturating_sub(search.backlog(file)).min(BATCH);
            let mut is_open = true;
            for _ in 0..room {
                let line = match lines.try_recv() {
                    Ok(line) => line,
                    Err(error) => {
                        is_open = error == TryRecvError::Empty;
                        break;
                    }
                };
                let (number, text) = line.map_err(|error| unreadable(path, &error))?;
                let lines = log.line(file, number, &text);
                let lines = lines.map_err(|error| Error::input(log.told(file, &error)))?;
                for line in lines {
                    search.add(line);
                }
            }
            if !is_open {
                let lines = log.end(file, host);
                let lines = lines.map_err(|error| Error::input(log.told(file, &error)))?;
                for line in lines {
                    search.add(line);
                }
            }
            open += usize::from(is_open);
        }
        if open == 0 {
            return Ok(Ending::Read);
        }
        let is_idle = log.reader.count() == count;
        if is_idle {
            pauses.push_back((Instant::now(), count));
        }
        while let Some((_, count)) = pauses.pop_front_if(|(then, _)| then.elapsed() >= patience) {
            due = count;
        }
        if let Err(refusal) = search.explain(due) {
            return Ok(Ending::Refused(refusal));
        }
        search.forget(REMEMBERED);
        if is_idle {
            std::thread::sleep(PAUSE);
        }
    }
    let waiting = |file| search.backlog(file) + log.reader.waiting(file);
    let waiting: usize = (0..files.len()).map(waiting).sum();
    Ok(if waiting > 0 { Ending::Interrupted(waiting) } else { Ending::Read })
}

/// Starts a thread that reads the lines of a file.
fn spawn_line_reader(path: &Path) -> Result<Receiver<Numbered>> {
    let (sender, receiver) = sync_channel(BATCH);
    let file = (path != Path::new("-")).then(|| File::open(path)).transpose();
    let file = file.map_err(|error| unreadable(path, &error))?;
    if file.is_some() && path.is_file() {
        let mut start = Vec::new();
        let read = File::open(path).and_then(|file| file.take(START_BYTES).read_to_end(&mut start));
        read.map_err(|error| unreadable(path, &error))?;
        check_plain(path, &start)?;
    }
    let path = path.to_owned();
    std::thread::spawn(move || {
        let read = match file {
            Some(file) if path.is_file() => forward_growing_file(file, path, &sender),
            Some(pipe) => forward_until_end(BufReader::new(pipe), &sender),
            None => forward_until_end(io::stdin().lock(), &sender),
        };
        // Without a receiver, the command has ended.
        let _ = read.map_err(|error| sender.send(Err(error)));
    });
    Ok(receiver)
}

fn send_line(sender: &SyncSender<Numbered>, number: usize, line: &[u8]) -> io::Result<()> {
    let line = String::from_utf8_lossy(line).into_owned();
    sender.send(Ok((number, line))).map_err(|_| io::ErrorKind::BrokenPipe.into())
}

/// Sends each line of `pipe` with its number, until the end of the input.
fn forward_until_end(mut pipe: impl BufRead, sender: &SyncSender<Numbered>) -> io::Result<()> {
    for number in 1.. {
        let mut line = Vec::new();
        read_line(&mut pipe, &mut line)?;
        if line.is_empty() {
            break;
        }
        send_line(sender, number, &line)?;
    }
    Ok(())
}

/// Sends each complete line of a growing `file`, also after a rotation, and never stops at its end.
fn forward_growing_file(
    file: File,
    path: PathBuf,
    sender: &SyncSender<Numbered>,
) -> io::Result<()> {
    let mut tail = Tail::new(file, path)?;
    loop {
        match tail.next_line()? {
            Some((number, line)) => send_line(sender, number, &line)?,
            None => std::thread::sleep(PAUSE),
        }
    }
}
