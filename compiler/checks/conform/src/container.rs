//! The log formats of container runtimes, which wrap each line of a program.

use serde_json::Value as Json;

/// The minimum length of a fragment of a line that Docker has split. Docker splits lines at 16 KiB.
const SPLIT_BYTES_MIN: usize = 16_000;

/// A line of a program's output, or a fragment of such a line, as a container runtime logs it.
pub struct ContainerLine {
    pub text: String,
    /// `stdout` or `stderr`.
    pub stream: String,
    pub time: String,
    /// Whether the next line of the same stream continues the text.
    pub is_partial: bool,
}

impl ContainerLine {
    /// Parses a line written by Docker's `json-file` logging driver. Returns `None` if `line` has
    /// another format.
    pub fn parse_docker(line: &str) -> Option<Self> {
        (line.starts_with("{\"log\":") && line.contains("\"stream\":")).then_some(())?;
        let object: Json = serde_json::from_str(line).ok()?;
        let [text, stream, time] =
            ["log", "stream", "time"].map(|name| object.get(name)?.as_str().map(str::to_owned));
        let text = text?;
        let is_partial = !text.ends_with('\n') && text.len() >= SPLIT_BYTES_MIN;
        Some(Self { text, stream: stream?, time: time?, is_partial })
    }

    /// Parses a line in the format that Kubernetes stores: `TIME STREAM F TEXT`, with `P` instead
    /// of `F` for a partial line.
    pub fn parse_kubernetes(line: &str) -> Option<Self> {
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
