//! The colours of messages.
//!
//! Each header has a colour. It is the same in all runs of a specification, and usually in other
//! specifications too. Two headers of a specification share a colour only if there are more headers
//! than colours.

use std::collections::BTreeMap;

use anstyle::{Ansi256Color, Style};
use evc_runtime::header::Header;

#[cfg(test)]
mod tests;

/// A hue in three tones, for light and dark backgrounds. On a terminal, bold, underlined and italic
/// letters replace the tones.
struct Hue {
    light: [&'static str; TONES],
    dark: [&'static str; TONES],
    terminal: u8,
}

const TONES: usize = 3;

/// Hues that are easy to distinguish. Red is reserved for errors.
const HUES: [Hue; 9] = [
    Hue {
        light: ["#086abc", "#023e72", "#6089b8"],
        dark: ["#67affe", "#b6d8fe", "#4683c5"],
        terminal: 33,
    },
    Hue {
        light: ["#077f32", "#034b1a", "#629469"],
        dark: ["#67c377", "#b1e3b7", "#479356"],
        terminal: 35,
    },
    Hue {
        light: ["#a44c03", "#622b01", "#b07757"],
        dark: ["#f08e54", "#fec6a8", "#b86838"],
        terminal: 166,
    },
    Hue {
        light: ["#913dac", "#571f69", "#9b76a8"],
        dark: ["#ce8de5", "#eac4f8", "#9d68af"],
        terminal: 134,
    },
    Hue {
        light: ["#047781", "#08464c", "#3b959e"],
        dark: ["#14c1d0", "#93e4ed", "#0f919c"],
        terminal: 37,
    },
    Hue {
        light: ["#b12b6e", "#6d1240", "#af7089"],
        dark: ["#ee83af", "#fec0d7", "#b75f84"],
        terminal: 168,
    },
    Hue {
        light: ["#7e6607", "#4a3b05", "#998547"],
        dark: ["#cba729", "#e7d398", "#9a7d0b"],
        terminal: 136,
    },
    Hue {
        light: ["#5f52cb", "#372e7e", "#7f80b8"],
        dark: ["#9f9efe", "#ced0fe", "#7775c5"],
        terminal: 99,
    },
    Hue {
        light: ["#5d7306", "#364402", "#7d8e53"],
        dark: ["#9cb84b", "#cbdda2", "#748b30"],
        terminal: 70,
    },
];

/// The number of colours for headers. The next index is the colour of messages that the
/// specification does not declare.
pub const COUNT: usize = HUES.len() * TONES;

/// The colour of each header.
#[derive(Clone, Debug, Default)]
pub struct Colours(BTreeMap<Header, usize>);

impl Colours {
    /// Assigns colours to the headers of a specification, in the order of their declarations. So
    /// adding a declaration at the end does not change existing colours.
    pub fn new(headers: &[Header]) -> Self {
        let mut taken = [false; COUNT];
        let mut colours = BTreeMap::new();
        for header in headers {
            let wish = hash_header(header) % HUES.len();
            // Tries the other hues of the same tone first.
            let others =
                (0..COUNT).map(|at| at / HUES.len() * HUES.len() + (wish + at) % HUES.len());
            let free = others.clone().find(|colour| taken.get(*colour) == Some(&false));
            let colour = free.unwrap_or(wish);
            if let Some(is_taken) = taken.get_mut(colour) {
                *is_taken = true;
            }
            colours.entry(header.clone()).or_insert(colour);
        }
        Self(colours)
    }

    /// Returns the colour index of `header`, or `COUNT` if the header is not declared.
    pub fn colour_of(&self, header: &Header) -> usize {
        self.0.get(header).copied().unwrap_or(COUNT)
    }
}

/// A hash of the header's text (FNV-1a).
fn hash_header(header: &Header) -> usize {
    let mut hash: u32 = 0x811c_9dc5;
    for byte in header.to_string().bytes() {
        hash = (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
    }
    (hash >> 8) as usize
}

/// Returns the CSS values of the colour with index `colour`, for light and for dark backgrounds.
pub fn css_colours(colour: usize) -> (&'static str, &'static str) {
    let hue = HUES.get(colour % HUES.len());
    let tone = colour / HUES.len();
    let of = |tones: &[&'static str; TONES]| tones.get(tone).copied();
    let found = hue.and_then(|hue| of(&hue.light).zip(of(&hue.dark)));
    found.unwrap_or(("#57606a", "#9aa6b2"))
}

/// Returns the terminal style of the colour with index `colour`.
pub fn terminal_style(colour: usize) -> Style {
    let hue = if colour < COUNT { HUES.get(colour % HUES.len()) } else { None };
    let style = Style::new().fg_color(hue.map(|hue| Ansi256Color(hue.terminal).into()));
    match colour / HUES.len() {
        0 => style.bold(),
        1 => style.bold().underline(),
        2 => style.italic(),
        _ => style,
    }
}
