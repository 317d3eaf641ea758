//! Writes a text of evml in the spelling of `event_class!`, as the manual tells a user to.

use evc_base::FileId;

/// A name that ends in a quote and one of these words is written with `::`.
const MEMBERS: &str = "add base broadcast bsign empty eqKey find inDom isEmpty map member memory \
                       remove send set sign singleton state union update verify 'send 'broadcast";

/// Returns a call of `event_class!` with the tokens of a text. The tokens keep their lines and the
/// spaces between them, and the comments are left out.
pub fn macro_call(text: &str) -> String {
    let (tokens, _) = evc_syntax::classify_tokens(FileId(0), text);
    let mut rust = String::from("evc_macros::event_class! { ");
    let mut end = 0;
    let mut depth = 0_usize;
    // Each function whose pattern has not ended is listed with the depth of its brackets.
    let mut functions = Vec::new();
    for (span, kind) in tokens {
        let between = &text[end..span.start as usize];
        rust.extend(between.chars().map(|c| if c == '\n' { c } else { ' ' }));
        end = span.end as usize;
        let word = &text[span.start as usize..end];
        match word {
            "(" | "[" | "{" => depth += 1,
            ")" | "]" | "}" => depth -= 1,
            "\\" => functions.push(depth),
            _ => {}
        }
        let spelled = match word {
            "\\" => " fn ".to_owned(),
            "." if functions.pop_if(|own| *own == depth).is_some() => " => ".to_owned(),
            _ => spell(word, kind),
        };
        // Rust reserves `n#` and `f"a"`, and would join a name with the name of a macro.
        let is_word = |c: char| c.is_alphanumeric() || "_\"#'".contains(c);
        if rust.ends_with(is_word) && spelled.starts_with(is_word) {
            rust.push(' ');
        }
        rust.push_str(&spelled);
    }
    rust + "\n}\n"
}

/// Spells one token of a kind that `evc_syntax::tokens` names.
fn spell(word: &str, kind: &str) -> String {
    let inside = || &word[1..word.len() - 1];
    let spelled = match kind {
        "doc" => Some(format!("#[doc = {:?}]", &word[3..word.len() - 2])),
        _ if word.contains('\\') => None,
        "string" => Some(word.to_owned()),
        "token" => Some(format!("tok!({:?})", inside())),
        "token-list" => None,
        "type-variable" => is_plain(&word[1..]).then(|| word.to_owned()),
        "name" if word.starts_with(char::is_alphabetic) => spell_name(word),
        _ if ["//", "/*", "e~"].iter().any(|part| word.contains(part)) => None,
        _ => Some(word.to_owned()),
    };
    spelled.unwrap_or_else(|| format!("evml!({word:?})"))
}

fn spell_name(name: &str) -> Option<String> {
    let is_in_library = |name: &str| evc_driver::library_names().any(|known| known == name);
    if let Some((owner, member)) = name.split_once('\'').or_else(|| name.split_once("::")) {
        let is_member = MEMBERS.split(' ').any(|known| known == member);
        let is_kept = is_plain(owner) && !is_in_library(&owner.replace('_', "-"));
        return (is_member && is_kept).then(|| format!("{owner}::{member}"));
    }
    if name.contains('-') {
        // The functions for all collections would need an `import`.
        let mut files = evc_driver::library_files().iter();
        let (_, collection) = files.find(|(file, _)| *file == "collection.evml")?;
        let needs_import = collection.contains(&format!("\nlet {name} "));
        return (is_in_library(name) && !needs_import).then(|| name.replace('-', "_"));
    }
    (!name.contains('_') || !is_in_library(&name.replace('_', "-"))).then(|| name.to_owned())
}

/// Whether Rust and evml both read a text as one name.
fn is_plain(name: &str) -> bool {
    name.starts_with(char::is_alphabetic) && !name.contains(['\'', '-'])
}
