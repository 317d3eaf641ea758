//! Diagnostics as plain data. Other crates render them for terminals, editors and tools.

use crate::codes::Code;
use crate::span::Span;

/// The severity of a diagnostic. Only errors stop a compilation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Severity {
    /// Information that the specification has requested. Nothing is wrong.
    Note,
    /// The source is valid, but probably does not mean what its author intended.
    Warning,
    /// The source is invalid.
    Error,
}

impl Severity {
    /// Returns the severity as it is printed: "note", "warning" or "error".
    pub fn name(self) -> &'static str {
        match self {
            Self::Note => "note",
            Self::Warning => "warning",
            Self::Error => "error",
        }
    }
}

/// A source location with a short explanation, which may be empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    /// The source location that the label points to.
    pub span: Span,
    /// The text of the label.
    pub text: String,
}

/// An edit of the source that applies the hint of a diagnostic.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Edit {
    /// Replaces the text of a span, which may be empty.
    Replace(Span, String),
    /// Adds a declaration above the declarations that may use it. The string omits the final `;;`.
    Declare(String),
    /// Removes the declaration of the name at this span. If the declaration has several names,
    /// removes only that name.
    Remove(Span),
}

/// An error, a warning or a note. It says what is wrong, where, what was expected and what to write
/// instead.
///
/// Messages are in the present tense and in lower case, without a final full stop. They put names
/// in backticks, and do not mention the compiler's internals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// The stable code.
    pub code: Code,
    /// Whether this is an error, a warning or a note.
    pub severity: Severity,
    /// One line that says what is wrong.
    pub message: String,
    /// The source location of the problem.
    pub primary: Label,
    /// Other source locations that help to explain the problem.
    pub labels: Vec<Label>,
    /// Further lines, such as `expected …` and `found …`.
    pub notes: Vec<String>,
    /// A hint that tells the user what to write.
    pub help: Option<String>,
    /// The edits that apply the hint. Empty if the hint leaves a choice to the user.
    pub fix: Vec<Edit>,
}

impl Diagnostic {
    /// Creates an error at `span`.
    pub fn error(code: Code, span: Span, message: impl Into<String>) -> Self {
        Self {
            code,
            severity: Severity::Error,
            message: message.into(),
            primary: Label { span, text: String::new() },
            labels: Vec::new(),
            notes: Vec::new(),
            help: None,
            fix: Vec::new(),
        }
    }

    /// Creates a warning at `span`.
    pub fn warning(code: Code, span: Span, message: impl Into<String>) -> Self {
        Self { severity: Severity::Warning, ..Self::error(code, span, message) }
    }

    /// Turns an error into a warning.
    #[must_use]
    pub fn as_warning(self) -> Self {
        Self { severity: Severity::Warning, ..self }
    }

    /// Creates a diagnostic of severity `Note` at `span`, such as the answer to a `typeof` query in
    /// the specification.
    pub fn answer(code: Code, span: Span, message: impl Into<String>) -> Self {
        Self { severity: Severity::Note, ..Self::error(code, span, message) }
    }

    /// Sets the text of the label at the primary span.
    #[must_use]
    pub fn here(mut self, text: impl Into<String>) -> Self {
        self.primary.text = text.into();
        self
    }

    /// Adds a secondary label with `text` at `span`.
    #[must_use]
    pub fn label(mut self, span: Span, text: impl Into<String>) -> Self {
        self.labels.push(Label { span, text: text.into() });
        self
    }

    /// Adds a line of `text` below the source excerpt.
    #[must_use]
    pub fn note(mut self, text: impl Into<String>) -> Self {
        self.notes.push(text.into());
        self
    }

    /// Adds the two lines that say what was expected and what was found.
    #[must_use]
    pub fn expected(self, expected: impl AsRef<str>, found: impl AsRef<str>) -> Self {
        let expected = format!("expected {}", expected.as_ref());
        let found = format!("   found {}", found.as_ref());
        self.note(expected).note(found)
    }

    /// Sets the hint.
    #[must_use]
    pub fn help(mut self, text: impl Into<String>) -> Self {
        self.help = Some(text.into());
        self
    }

    /// Adds `edit` to the automatic fix, which applies the hint.
    #[must_use]
    pub fn edit(mut self, edit: Edit) -> Self {
        self.fix.push(edit);
        self
    }

    /// Adds an automatic fix that replaces the source at the primary span with `text`.
    #[must_use]
    pub fn instead(self, text: impl Into<String>) -> Self {
        let place = self.primary.span;
        self.edit(Edit::Replace(place, text.into()))
    }

    /// Sets the hint "did you mean `name`?", and adds a fix that replaces the primary span with
    /// `name`.
    #[must_use]
    pub fn did_you_mean(self, name: &str) -> Self {
        self.help(format!("did you mean `{name}`?")).instead(name)
    }

    /// Returns whether the diagnostic is an error, which stops the compilation.
    pub fn is_error(&self) -> bool {
        self.severity == Severity::Error
    }
}
