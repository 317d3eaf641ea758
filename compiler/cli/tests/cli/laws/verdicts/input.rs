//! The texts and options of one verification, and the ways in which laws change them.

use evc_random::Protocol;

/// The input of `evc verify`.
#[derive(Clone)]
pub struct Input {
    pub protocol: Protocol,
    /// The text for `--from`.
    pub old: Option<String>,
    /// The text that the specification includes.
    pub part: Option<String>,
    /// Another text that the old version includes.
    pub old_part: Option<String>,
}

impl Input {
    /// The input of a protocol in one text.
    pub fn new(protocol: Protocol) -> Self {
        Self { protocol, old: None, part: None, old_part: None }
    }

    /// The text with the protocol, which may be an included one.
    pub fn text(&self) -> &str {
        self.part.as_ref().unwrap_or(&self.protocol.specification)
    }

    /// The value of an option; empty for a flag.
    pub fn option(&self, name: &str) -> Option<&str> {
        let mut words = self.protocol.options.iter().skip_while(|word| *word != name);
        words.next()?;
        Some(words.next().filter(|word| !word.starts_with("--")).map_or("", String::as_str))
    }

    pub fn without(&self, name: &str) -> Self {
        let mut input = self.clone();
        let options = &mut input.protocol.options;
        if let Some(at) = options.iter().position(|word| word == name) {
            options.drain(at..=at + usize::from(self.option(name) != Some("")));
        }
        input
    }

    /// This input with an option; a flag has an empty value.
    pub fn with(&self, name: &str, value: &str) -> Self {
        let mut input = self.without(name);
        let words = [name, value].into_iter().filter(|word| !word.is_empty());
        input.protocol.options.extend(words.map(str::to_owned));
        input
    }

    pub fn with_text(&self, specification: String) -> Self {
        Self::new(Protocol { specification, ..self.protocol.clone() })
    }

    /// This input with more text in the configuration, before a table.
    pub fn configured(&self, text: &str, table: &str) -> Self {
        let mut input = self.clone();
        let configuration = &mut input.protocol.configuration;
        configuration.insert_str(configuration.find(table).expect("it has this table"), text);
        input
    }

    /// This input with a condition as its bound on states.
    pub fn bounded_by(&self, condition: &str) -> Self {
        let mut input = self.clone();
        let table = format!("[verify]\nbound = \"{condition}\"\n");
        input.protocol.configuration = self.protocol.configuration.replace("[verify]\n", &table);
        input
    }

    /// This input with any delays and without liars, which other options need.
    pub fn plain(&self) -> Self {
        self.without("--delays").honest()
    }

    pub fn honest(&self) -> Self {
        self.without("--byzantine").without("--lies")
    }

    pub fn is_timed(&self) -> bool {
        self.option("--delays").is_some()
    }

    /// Whether an initial message is no input, so that an include would change its header.
    pub fn has_internal_message(&self) -> bool {
        self.protocol.configuration.contains("header = \"f ")
    }
}
