//! The log formats of container runtimes, which wrap each line of a program.

use serde_json::Value as Json;

/// The least length of a text that Docker has split. It splits lines at 16 KiB.
const SPLIT_BYTES_MIN: usize = 16_000;

/// A line of a program, or a part of one.
pub struct ContainerLine {
    pub text: String,
    /// `stdout` or `stderr`.
    pub stream: String,
    pub time: String,
    /// Whether the next line of the same stream continues the text.
    pub is_partial: bool,
}

impl ContainerLine {
    /// Reads a line of Docker's driver `json-file`.
    pub fn of_docker(line: &str) -> Option<Self> {
        (line.starts_with("{\"log\":") && line.contains("\"stream\":")).then_some(())?;
        let object: Json = serde_json::from_str(line).ok()?;
        let [text, stream, time] =
            ["log", "stream", "time"].map(|name| object.get(name)?.as_str().map(str::to_owned));
        let text = text?;
        let is_partial = !text.ends_with('\n') && text.len() >= SPLIT_BYTES_MIN;
        Some(Self { text, stream: stream?, time: time?, is_partial })
    }

    /// Reads a line as Kubernetes stores it: `TIME STREAM F TEXT`, with `P` for a part.
    pub fn of_kubernetes(line: &str) -> Option<Self> {
        let mut words = line.trim_end_matches(['\r', '\n']).splitn(4, ' ');
        let time = words.next().filter(|time| time.starts_with(|c: char| c.is_ascii_digit()))?;
        let stream = words.next().filter(|stream| matches!(*stream, "stdout" | "stderr"))?;
        let tag = words.next().filter(|tag| matches!(*tag, "F" | "P"))?;
        Some(Self {
            text: words.next().unwrap_or("").to_owned(),
            stream: stream.to_owned(),
            time: time.to_owned(),
            is_partial: tag == "P",
        })
    }
}
