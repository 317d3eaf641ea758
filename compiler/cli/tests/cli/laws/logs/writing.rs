//! A random writer of the logs of `examples/counter`: it draws a form for the file, for its times,
//! and for each line.

use std::collections::BTreeSet;

use evc_runtime::rng::Rng;
use serde_json::{Value as Json, json};

use super::pick;

/// The content of a line.
#[derive(Clone, PartialEq)]
pub struct Event {
    pub host: &'static str,
    pub name: &'static str,
    pub values: Vec<(&'static str, u64)>,
    /// The open requests of the primary, if the line shows them: each a position and an amount.
    pub open: Option<Vec<(u64, u64)>>,
}

/// A log with its mapping.
#[derive(Default)]
pub struct Written {
    pub log: String,
    pub mapping: String,
    /// The names of the forms that were drawn.
    pub forms: BTreeSet<String>,
    /// Whether a form loses or obscures a part of a line, so that an error is a right result.
    pub is_lossy: bool,
    /// Whether the time goes back, and the mapping does not say which order is right.
    pub has_open_order: bool,
}

const FILES: [&str; 6] = ["plain", "crlf", "syslog", "kubernetes", "docker", "journald"];
const TIMES: [&str; 13] = [
    "no time",
    "no time",
    "number",
    "rfc",
    "go",
    "java",
    "java logging",
    "ctime",
    "redis",
    "log4j",
    "system time",
    "pair",
    "vector",
];
const BODIES: [&str; 9] = [
    "json",
    "prefixed json",
    "pretty json",
    "logfmt",
    "object in a pair",
    "data in a pair",
    "text with pairs",
    "text with objects",
    "two lines",
];
const EXTRAS: [&str; 11] = [
    "nothing",
    "set",
    "debug map",
    "expected object",
    "old pairs",
    "old struct",
    "two objects",
    "quoted pairs",
    "interval",
    "equal twice",
    "list",
];
const OBJECTS: [&str; 4] = ["guessed", "guessed", "merged", "nested"];
const LOSSES: [&str; 16] = [
    "shortened",
    "twice",
    "beside an object",
    "prose",
    "commas",
    "struct",
    "parentheses",
    "apostrophes",
    "behind a bracket",
    "backslash",
    "two objects deep",
    "string",
    "url",
    "group",
    "inner member",
    "member with text",
];
const OTHERS: [&str; 17] = [
    "items",
    "item with a default",
    "given clock",
    "null",
    "clock goes back",
    "order of the file",
    "hexadecimal",
    "colours",
    "bytes",
    "repeat",
    "last repeat",
    "other host",
    "parts",
    "torn",
    "odd key",
    "banner",
    "undescribed",
];

const PATTERNS: &str = r"pattern = [
  '(?<host>[pb]) at work\n(?<msg>[a-z]+ [a-z]+)',
  'INFO (?<host>[pb]) (?<msg>[a-z]+ [a-z]+)',
]
";

const LINES: &str = r#"name = "$msg"
node = "$host"
[missing]
"got request" = { "open.*.size" = 1 }
[state]
Primary = "{open := {$open.*.at -> $open.*.size}}"
Backup = "{sum := $sum}"
[lines]
"got request" = "receives add $amount"
"got entry" = "receives copy {position := $seq; amount := $amount}"
"sent ack" = "sends copied $seq"
"got ack" = "receives copied $seq"
"has state" = ""
"#;

/// The names of all forms.
pub fn all_forms() -> BTreeSet<String> {
    let all = [&FILES[..], &TIMES, &BODIES, &EXTRAS, &OBJECTS, &LOSSES, &OTHERS].concat();
    all.into_iter().map(str::to_owned).collect()
}

/// The keys of a line with their values, in order. A key may occur twice.
type Keys = Vec<(&'static str, Json)>;

struct Writer<'r> {
    rng: &'r mut Rng,
    file: &'static str,
    /// The value of the mapping's key `objects`.
    objects: &'static str,
    written: Written,
}

/// Writes events in random forms.
pub fn write(events: &[Event], rng: &mut Rng) -> Written {
    let mut writer = Writer { rng, file: "", objects: "", written: Written::default() };
    writer.file = writer.draw(&FILES);
    writer.objects = writer.draw(&OBJECTS);
    let time = writer.draw(&TIMES);
    let has_time = time != "no time";
    let goes_back = has_time && writer.sometimes("clock goes back", 4);
    let step_back = if goes_back { writer.rng.below(events.len() as u64) } else { u64::MAX };
    // A state is wrong only by its place, and sorting by time may give it a right one.
    let needs_order = events.iter().any(|event| event.name == "has state");
    let has_order = goes_back && (needs_order || writer.sometimes("order of the file", 2));
    let is_odd = has_time && writer.sometimes("odd key", 4);
    let mut mapping = String::new();
    mapping += if writer.file == "journald" { "event = 'MESSAGE'\n" } else { PATTERNS };
    mapping.extend(has_time.then_some(if is_odd {
        "time = '$t.$date'\n"
    } else {
        "time = '$t'\n"
    }));
    mapping.extend(has_order.then_some("order = 'file'\n"));
    if writer.sometimes("given clock", 3) {
        mapping += if time == "vector" { "clock = 'vector'\n" } else { "clock = 'seconds'\n" };
    }
    if writer.objects != "guessed" {
        mapping += &format!("objects = '{}'\n", writer.objects);
    }
    writer.written.mapping = mapping + LINES;
    writer.written.has_open_order = goes_back && !has_order;

    // The lossy forms are in few logs, so that most logs need a verdict.
    let may_lose = writer.objects == "guessed" && writer.rng.below(2) == 0;
    let mut index = 0;
    for equal in events.chunk_by(Event::eq) {
        let is_repeated = writer.file == "syslog" && equal.len() > 1;
        for event in equal.iter().take(if is_repeated { 1 } else { equal.len() }) {
            let second = if index < step_back { 30 + index } else { index };
            let stamp = has_time.then(|| stamp(time, second));
            let stamp = stamp.map(|it| if is_odd { json!({"$date": it}) } else { it });
            let text = writer.line(event, stamp, may_lose, is_repeated);
            if writer.sometimes("banner", 8) {
                writer.wrap("===== counter 1.0 =====\n\tat Backup.sum(Backup.java:12)");
            }
            writer.wrap(&text);
            if is_repeated {
                writer.repeat(&text, equal.len() - 1);
            }
            index += 1;
        }
    }
    // A shortened last line of a container would look like that of a killed program.
    writer.wrap("stopping");
    if writer.sometimes("torn", 4) {
        writer.tear();
    }
    writer.written
}

/// The time for a second of one minute.
fn stamp(form: &str, second: u64) -> Json {
    // The fraction falls while the seconds rise.
    let nanos = 999_000_000 - second * 10_000_000;
    let seconds = 1_740_830_400 + second;
    match form {
        "number" => json!(seconds),
        "rfc" => json!(format!("2025-03-01T12:00:{second:02}Z")),
        "go" => json!(format!("2025-03-01 12:00:{second:02}.5 +0000 UTC m=+{second}.001")),
        "java" => json!(format!("2025-03-01T13:00:{second:02}+01:00[Europe/Paris]")),
        "java logging" => json!(format!("Mar 01, 2025 1:00:{second:02} PM")),
        "ctime" => json!(format!("Sat Mar  1 12:00:{second:02} 2025")),
        "redis" => json!(format!("01 Mar 2025 12:00:{second:02}.123")),
        "log4j" => json!({"epochSecond": seconds, "nanoOfSecond": nanos}),
        "system time" => json!({"secs_since_epoch": seconds, "nanos_since_epoch": nanos}),
        "pair" => json!([seconds, nanos]),
        "vector" => json!({"p": second + 1, "b": second / 2}),
        _ => panic!("`{form}` is no form of times"),
    }
}

fn object(keys: &[(&str, Json)]) -> String {
    let all: Vec<_> = keys.iter().map(|(key, value)| format!("\"{key}\":{value}")).collect();
    format!("{{{}}}", all.join(","))
}

fn pairs(keys: &[(&str, Json)]) -> String {
    let pair = |(key, value): &(&str, Json)| match value.as_str() {
        Some(word) if !word.contains(' ') => format!("{key}={word}"),
        _ => format!("{key}={value}"),
    };
    keys.iter().map(pair).collect::<Vec<_>>().join(" ")
}

/// A text that has a key with its value, but no pair for them.
fn hidden(form: &str, key: &str, value: &str) -> String {
    match form {
        "prose" => format!(" with State {{ {key}: {value} }}"),
        "commas" => format!(" ok=true,{key}={value}"),
        "struct" => format!(" state=State {{ {key}: {value} }}"),
        "parentheses" => format!(" state=({key}: {value})"),
        "apostrophes" => format!(" note='tis {key}={value} who=dogs'"),
        "behind a bracket" => format!(" peers=[p,b],{key}={value}"),
        "backslash" => format!(r#" dir="C:\" {key}={value} who="x""#),
        "two objects deep" => format!(r#" state={{"inner":{{"{key}":"{value}"}}}}"#),
        "string" => format!(r#" note="{key}={value}""#),
        "url" => format!(" url=/x?a=1&{key}={value}"),
        "group" => format!(" state.{key}={value}"),
        _ => panic!("`{form}` hides no key"),
    }
}

impl Writer<'_> {
    fn draw(&mut self, forms: &[&'static str]) -> &'static str {
        let form = pick(forms, self.rng);
        self.written.forms.insert(form.to_owned());
        form
    }

    /// Draws a form in one of `odds` cases.
    fn sometimes(&mut self, form: &'static str, odds: u64) -> bool {
        let is_drawn = self.rng.below(odds) == 0;
        self.written.forms.extend(is_drawn.then(|| form.to_owned()));
        is_drawn
    }

    /// The text of an event, as its program writes it.
    fn line(
        &mut self,
        event: &Event,
        stamp: Option<Json>,
        may_lose: bool,
        is_single: bool,
    ) -> String {
        let is_journal = self.file == "journald";
        let mut bodies = BODIES.to_vec();
        // With `merged`, each item of an array in a pair would be an event.
        let needs_json = self.objects == "merged" && event.open.is_some();
        bodies.retain(|body| match *body {
            _ if needs_json && !body.contains("json") => false,
            "object in a pair" | "data in a pair" => self.objects != "nested",
            "text with objects" if self.objects == "merged" => false,
            "pretty json" => !is_single && self.file != "syslog",
            "two lines" => !is_single && self.file != "syslog" && !is_journal,
            _ => !body.starts_with("text") || !is_journal,
        });
        let body = self.draw(&bodies);
        let mut data = Keys::new();
        for (key, value) in &event.values {
            let is_hex = self.sometimes("hexadecimal", 5);
            data.push((key, if is_hex { json!(format!("{value:#x}")) } else { json!(value) }));
        }
        let loss = if may_lose && self.rng.below(3) == 0 { self.draw(&LOSSES) } else { "" };
        self.written.is_lossy |= !loss.is_empty();
        let (key, value) = data.last().cloned().expect("an event has a value");
        // The value that a wrong line should have had, or else one that is wrong.
        let number = event.values.last().expect("an event has a value").1;
        let other = if number >= 1_000 { number - 1_000 } else { number + 1_000 };
        let mut tail = String::new();
        match loss {
            "twice" => {
                data.insert(self.rng.below(3).min(data.len() as u64) as usize, (key, json!(other)))
            }
            "beside an object" => tail = format!(" expected {{\"{key}\":{other}}}"),
            "" | "shortened" => {}
            "inner member" => {
                data.pop();
                data.push(("state", json!({"inner": [{key: value}]})));
            }
            "member with text" => {
                data.pop();
                data.push(("note", json!(format!("has {key}: {number}"))));
            }
            _ => {
                data.pop();
                let value = value.as_str().map_or(value.to_string(), str::to_owned);
                tail = hidden(loss, key, &value);
            }
        }
        data.splice(0..0, event.open.as_ref().map(|open| ("open", self.items(open))));
        data.splice(0..0, stamp.map(|stamp| ("t", stamp)));
        let heading = [("host", json!(event.host)), ("msg", json!(event.name))];
        let all = [&heading[..], &data].concat();
        let Event { host, name, .. } = event;
        // In a journal, such a line is a message like any other.
        if may_lose && !is_journal && self.sometimes("undescribed", 12) {
            self.written.is_lossy = true;
            return format!("host={host} {name} {}", pairs(&data));
        }
        let mut text = match body {
            "json" => object(&all),
            "prefixed json" => format!("[task{{id=3}}] level=info {}", object(&all)),
            "pretty json" => object(&all).replace(",\"", ",\n  \""),
            "logfmt" => pairs(&all),
            "object in a pair" => format!("level=info data={}", object(&all)),
            "data in a pair" if *name != "has state" => {
                format!("{} data={}", pairs(&heading), object(&data))
            }
            "data in a pair" => pairs(&all),
            "text with pairs" => format!("12:00 INFO {host} {name} {}", pairs(&data)),
            "text with objects" => {
                let (first, second) = data.split_at(data.len() / 2);
                let objects = [first, second].into_iter().filter(|keys| !keys.is_empty());
                let objects: Vec<_> = objects.map(object).collect();
                format!("12:00 INFO {host} {name} {}", objects.join(" "))
            }
            _ => format!("{host} at work\n{name} {}", pairs(&data)),
        };
        let has_pairs = !body.contains("json") && !body.contains("in a pair");
        if has_pairs && tail.is_empty() && self.objects != "merged" {
            tail = self.extra(key, &value, other);
        }
        text += &tail;
        if loss == "shortened" {
            text = self.shortened(&text, key);
        }
        if self.sometimes("colours", 4) {
            text = format!("\x1b[32m{}\x1b[0m", text.replace('=', "\x1b[2m=\x1b[0m"));
        }
        text
    }

    /// The array of some open requests. A logger may leave out a member that has its default.
    fn items(&mut self, open: &[(u64, u64)]) -> Json {
        self.written.forms.insert("items".to_owned());
        let item = |(at, size): &(u64, u64)| {
            let is_default = *size == 1 && self.sometimes("item with a default", 2);
            if is_default { json!({"at": at}) } else { json!({"at": at, "size": size}) }
        };
        open.iter().map(item).collect()
    }

    /// Further pairs that do not change the meaning of a line, although some have its last key.
    fn extra(&mut self, key: &str, value: &Json, other: u64) -> String {
        match self.draw(&EXTRAS) {
            "set" => r#" waiting={"p", "b"}"#.to_owned(),
            "debug map" => " votes={1: Yes, 2: No}".to_owned(),
            "expected object" => format!(" expected={{\"{key}\":{other}}}"),
            "old pairs" => format!(" old=State{{ seq={other} {key}={other} }}"),
            "old struct" => format!(" old=State {{ {key}: {other}, term: 77 }}"),
            "two objects" => r#" a={"x":1} b={"y":2}"#.to_owned(),
            // Only the mapping can say that a string does not have the state that its line lacks.
            "quoted pairs" if self.objects == "nested" => format!(" was=\"{key}={other} sum=77\""),
            "quoted pairs" => format!(" was=\"then {key}={other}\""),
            "interval" => " range=[0,5) next=(5,9]".to_owned(),
            "equal twice" => format!(" {}", pairs(&[(key, value.clone())])),
            "list" => r#" peers=[{"id":1}, {"id":2}]"#.to_owned(),
            _ => String::new(),
        }
    }

    /// A line that ends within a string: before its last value, or after it.
    fn shortened(&mut self, text: &str, key: &str) -> String {
        let before = |mark: String| if text.contains("State") { None } else { text.find(&mark) };
        match (before(format!("\"{key}\":")), before(format!(" {key}="))) {
            _ if self.rng.below(2) == 0 => format!("{text} note=\"a long te"),
            (_, Some(at)) => format!("{} note=\"a long te", &text[..at]),
            (Some(at), _) => format!("{}\"note\":\"a long te", &text[..at]),
            (None, None) => format!("{text} note=\"a long te"),
        }
    }

    /// Adds the text of a program to the file.
    fn wrap(&mut self, text: &str) {
        if self.file == "journald" {
            let is_omitted = self.written.is_lossy && self.sometimes("null", 4);
            let message = match text {
                _ if is_omitted => Json::Null,
                _ if text.contains('\x1b') || self.sometimes("bytes", 4) => json!(text.as_bytes()),
                _ => json!(text),
            };
            self.written.log += &format!("{}\n", json!({"_COMM": "counter", "MESSAGE": message}));
            return;
        }
        let file = self.file;
        for line in text.lines() {
            let wrapped = match file {
                "crlf" => format!("{line}\r"),
                "syslog" => format!("Mar  1 12:00:01 h counter[1]: {line}"),
                "kubernetes" if self.sometimes("parts", 4) => {
                    let (first, rest) = line.split_at(self.rng.below(line.len() as u64) as usize);
                    format!("{}\n{}", kubernetes("P", first), kubernetes("F", rest))
                }
                "kubernetes" => kubernetes("F", line),
                "docker" => docker(&format!("{line}\n")),
                _ => line.to_owned(),
            };
            self.written.log += &format!("{wrapped}\n");
        }
    }

    /// Adds the line with which syslog repeats a text.
    fn repeat(&mut self, text: &str, count: usize) {
        if self.draw(&["repeat", "last repeat"]) == "repeat" {
            self.wrap(&format!("message repeated {count} times: [ {text}]"));
        } else {
            if self.sometimes("other host", 2) {
                self.written.log += "Mar  1 12:00:02 other cron[2]: hello\n";
            }
            self.written.log += &format!("Mar  1 12:00:02 h last message repeated {count} times\n");
        }
    }

    /// Adds the half line of a killed program.
    fn tear(&mut self) {
        let half =
            pick(&[r#"{"host":"p","ms"#, r#"{"host":"p","#, r#"host=p msg="got a"#], self.rng);
        self.written.log += &match self.file {
            "kubernetes" => kubernetes(pick(&["F", "P"], self.rng), half) + "\n",
            "docker" => docker(half) + "\n",
            "journald" => r#"{"_COMM":"counter","MESS"#.to_owned(),
            _ => half.to_owned(),
        };
    }
}

fn kubernetes(tag: &str, text: &str) -> String {
    format!("2025-03-01T12:00:00Z stdout {tag} {text}")
}

fn docker(text: &str) -> String {
    json!({"log": text, "stream": "stdout", "time": "2025-03-01T12:00:00Z"}).to_string()
}
