//! Substitutions: near copies from a table of words, and equal texts in different contexts.
//!
//! A changed random choice seldom reaches a rare word, such as a constructor, in a place where a
//! run shows its value. In this table, each word changes the value of its expression.

use super::Writer;

/// The number of templates in a specification.
const TEMPLATES_DRAWN: usize = 3;

/// The declarations that the templates and contexts use. A record literal has the values of its
/// fields in the order of its type, so only the type tells a `Front` from a `Back`.
const DECLARATIONS: &str = "parameter p : Int
parameter other_p : Int
parameter c : Loc
[set] Numbers : Int
data Switch = On of Bool | Off of Bool
type Couple = {one : Int; other : Int}
type Front = {shared : Int; back : Int}
type Back = {front : Int; shared : Int}
input number : Int
internal relay, ``relay`` : Loc * Msg
output told : Int";

/// An expression with the free variable `n : Int` and a gap `$`.
#[derive(Clone, Copy)]
struct Template {
    text: &'static str,
    ty: &'static str,
    /// The texts that fit the gap.
    words: &'static [&'static str],
}

/// The templates whose words are values of one type, so that a word can be an argument.
const VALUES: &[Template] = &[
    Template { text: "($, n)", ty: "Int * Int", words: &["0", "1", "p", "other_p"] },
    Template { text: "($, n)", ty: "Real * Int", words: &["0.5", "2.25"] },
    Template { text: "($, n)", ty: "String * Int", words: &["\"keep\"", "\"\""] },
    Template { text: "($, n)", ty: "Tok * Int", words: &["`x`", "`t`"] },
    Template { text: "$ (n > 0)", ty: "Switch", words: &["On", "Off"] },
    Template { text: "$ (On (n = 0))", ty: "Bool", words: &["is_On", "is_Off", "get_On"] },
    Template { text: "$ n 3", ty: "Bool", words: &["(op <)", "(op >)", "(op <=)"] },
    Template { text: "$ n", ty: "Bool", words: &["((op <) 0)", "((op <) 99)", "((op >) 0)"] },
    Template { text: "$ n 3", ty: "Int", words: &["imax", "imin"] },
    Template { text: r"$ (\x. \_. x) n [1; 2]", ty: "Int", words: &["list_accum", "reduce"] },
    Template {
        text: "Numbers'member n ($ n Numbers'empty)",
        ty: "Bool",
        words: &["Numbers'add", "Numbers'remove"],
    },
];

/// The templates whose words are patterns, fields, connectives or headers.
const OTHERS: &[Template] = &[
    Template { text: "case imin 1 (imax 0 n) of $ => n of _ => 7", ty: "Int", words: &["0", "1"] },
    Template { text: "case n > 0 of $ => n of _ => 7", ty: "Int", words: &["true", "false"] },
    Template {
        text: r#"case (if n > 0 then "keep" else "") of $ => n of _ => 7"#,
        ty: "Int",
        words: &["\"keep\"", "\"\""],
    },
    Template {
        text: "case (if n > 0 then `x` else `t`) of $ => n of _ => 7",
        ty: "Int",
        words: &["`x`", "`t`"],
    },
    Template {
        text: "case (if n > 0 then On true else Off true) of $ _ => n of _ => 7",
        ty: "Int",
        words: &["On", "Off"],
    },
    Template {
        text: "let {$ := it} = {one := n; other := 7} in it",
        ty: "Int",
        words: &["one", "other"],
    },
    Template {
        text: "{{one := n; other := 1} with $ := 7}",
        ty: "Couple",
        words: &["one", "other"],
    },
    Template {
        text: "{$}.shared",
        ty: "Int",
        words: &["shared := n; back := 7", "front := n; shared := 7"],
    },
    Template { text: "n > 0 $ n < 0", ty: "Bool", words: &["&", "or"] },
    Template { text: "MSG (``$``, n)", ty: "Msg", words: &["number", "told"] },
];

/// The classes that produce the value of the expression `$`. Each is a way in which an expression
/// becomes a part of a function, a class or a spawned machine.
const FRAMES: &[&str] = &[
    r"(\slf. \n. {$}) o number'base",
    r"(\slf. \k. letrec value (n : Int) = $ in {value k}) o number'base",
    r"let value (n : Int) = $ in (\slf. \k. {value k}) o number'base",
    r"let value (n : Int) unused = $ in (\slf. \k. {value k slf}) o number'base",
    r"letrec value (n : Int) = $ in (\slf. \k. {value k}) o number'base",
    r"class Inner = (\slf. \n. {$}) o number'base in Skip(Inner)",
    r"Once(number'base) >> n >> Output(\slf. {$})",
];

/// The ways to pass the argument `$`, with the expressions that take it from the parameter.
const ARGUMENTS: &[(&str, &str)] = &[("$", "argument"), ("($, 0)", "(fst argument)")];

/// Declarations in which one text has two meanings, with the main class that shows both.
const CONTEXTS: &[(&str, &str)] = &[
    // The type of a parameter that a function ignores.
    (
        "letrec ignoring _ = p ;;",
        r"(\slf. \n. {told'send c (ignoring n); told'send c (ignoring slf)}) o number'base",
    ),
    // The body of a recursive function under another name. Only `deep` has levels of recursion.
    (
        "letrec deep (n : Int) = if n <= 0 then 0 else 1 + deep (n - 1) ;;\n\
         letrec start (n : Int) = if n <= 0 then 0 else 1 + deep (n - 1) ;;",
        r"(\slf. \n. {told'send c (start (if n > 10 then 10001 else 2))}) o number'base",
    ),
    // A function that captures the location for which it signs, or another one.
    (
        "let signed (who : Loc) by = letrec seal (l : Loc) = sign l who in content (seal by) ;;",
        r"(\slf. \n. {told'send (signed slf slf) 1;
                      told'send (signed (if n > 0 then slf else c) slf) 2}) o number'base",
    ),
    // A machine that signs, at its own location and at a simulated one.
    (
        r"class Signing = Output(\slf. {if slf = c then 0 else content (sign slf 1)}) ;;",
        r"(\slf. \it. {told'send c it})
          o ((Once(number'base) >> _ >> Signing) || Local(Signing, c, ``relay``))",
    ),
    // A machine that sends its values, and one that yields them.
    (
        r"class Telling = (\slf. \n. {told'send c n}) o number'base ;;",
        r"(Once(number'base) >> _ >> Telling)
          || ((\slf. \it. {it; it}) o (Once(told'base) >> _ >> Telling))",
    ),
    // A state inside another class, after and before the event.
    (
        r"class After = Skip(State(\slf. 0, \slf. \n. \_. n, number'base)) ;;
          class Before = Skip(Memory(\slf. 0, \slf. \n. \_. n, number'base)) ;;",
        r"(\slf. \it. {told'send c it}) o (After || Before)",
    ),
    // Lists of classes as arguments.
    (
        "class First classes = Skip(case classes of [] => Null of first . _ => first) ;;",
        r"(\slf. \it. {told'send c it}) o (First [number'base] || First [told'base])",
    ),
    // The two machines of a recursive class. The second skips its first event.
    (
        r"class Next (n : Int) = Once((\slf. \k. {imax n k}) o number'base) ;;
          classrec Again (n : Int) = Next n || Next n >>= Again ;;",
        r"(\slf. \it. {told'send c it}) o (Again 0 || Again 20)",
    ),
];

impl Writer<'_> {
    /// The whole text of a specification with substitutions.
    pub fn substitutions(mut self) -> String {
        let (declarations, context) = self.one_of(CONTEXTS);
        let mut lines = vec![DECLARATIONS.to_owned(), declarations.to_owned()];
        let mut main = vec![format!("({context})")];
        for number in 0..TEMPLATES_DRAWN {
            let name = format!("Copy{number}");
            let is_value = self.one_in(2);
            let template = self.one_of(if is_value { VALUES } else { OTHERS });
            lines.push(format!("output copy{number} : {}", template.ty));
            let classes = if is_value && self.one_in(2) {
                self.with_arguments(&name, template, &mut lines)
            } else {
                self.with_words(&name, template, &mut lines)
            };
            let shown = |class| format!(r"((\slf. \it. {{copy{number}'send c it}}) o ({class}))");
            main.extend(classes.iter().map(shown));
        }
        lines.push(format!("main {}\n", main.join("\n  || ")));
        self.with_head(&lines.join("\n"))
    }

    /// Declares a class for each word of a template, and returns these classes.
    fn with_words(
        &mut self,
        name: &str,
        template: Template,
        lines: &mut Vec<String>,
    ) -> Vec<String> {
        let frame = self.one_of(FRAMES);
        let is_recursive = self.one_in(8);
        let mut classes = Vec::new();
        for (number, word) in template.words.iter().enumerate() {
            let name = format!("{name}_{number}");
            let class = framed(frame, template, word);
            if is_recursive {
                lines.push(format!(
                    "classrec {name} (_ : Int) = ({class}) || Once(number'base) >>= {name} ;;"
                ));
                classes.push(format!("{name} 0"));
            } else {
                lines.push(format!("class {name} = {class} ;;"));
                classes.push(name);
            }
        }
        classes
    }

    /// Declares one class that takes a word of a template, and returns its applications.
    fn with_arguments(
        &mut self,
        name: &str,
        template: Template,
        lines: &mut Vec<String>,
    ) -> Vec<String> {
        let (argument, word) = self.one_of(ARGUMENTS);
        let class = framed(self.one_of(FRAMES), template, word);
        lines.push(format!("class {name} argument = {class} ;;"));
        template
            .words
            .iter()
            .map(|word| format!("{name} {}", argument.replace('$', word)))
            .collect()
    }
}

/// The class of a frame, with a template and one of its words.
fn framed(frame: &str, template: Template, word: &str) -> String {
    frame.replace('$', &format!("({})", template.text.replace('$', word)))
}
