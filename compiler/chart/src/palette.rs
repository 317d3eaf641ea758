//! The styles of text on a terminal.

use anstyle::{AnsiColor, Style};

/// The terminal style for each kind of text, such as success or failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Palette {
    /// Important text.
    pub strong: Style,
    /// Secondary text.
    pub faint: Style,
    /// Success.
    pub good: Style,
    /// Failure.
    pub bad: Style,
    /// An unknown or meaningless result.
    pub unsure: Style,
    /// Whether messages are coloured by header.
    pub is_coloured: bool,
}

impl Palette {
    /// The palette without any styles.
    pub const PLAIN: Self = Self {
        strong: Style::new(),
        faint: Style::new(),
        good: Style::new(),
        bad: Style::new(),
        unsure: Style::new(),
        is_coloured: false,
    };

    /// The palette with styles, in colours that the user's terminal defines.
    pub const COLOURED: Self = Self {
        strong: Style::new().bold(),
        faint: Style::new().dimmed(),
        good: AnsiColor::Green.on_default().bold(),
        bad: AnsiColor::Red.on_default().bold(),
        unsure: AnsiColor::Yellow.on_default().bold(),
        is_coloured: true,
    };

    /// Applies the style to the beginning of a text, up to the first `:`, `,` or line break.
    pub fn led(style: Style, text: &str) -> String {
        let end = text.find([':', ',', '\n']).unwrap_or(text.len());
        let (lead, rest) = text.split_at(end);
        format!("{style}{lead}{style:#}{rest}")
    }

    /// The palette with or without colours.
    pub fn new(is_coloured: bool) -> Self {
        if is_coloured { Self::COLOURED } else { Self::PLAIN }
    }
}
