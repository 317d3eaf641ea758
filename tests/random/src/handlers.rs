//! Random small handlers of a state with one long list or bag, for tests of the memory that an
//! event allocates in generated Rust.
//!
//! A specification draws where its collection lies, and how its handlers reach the outside. Each
//! handler then draws a change of the collection, a read, and the way in which it combines them.

use std::ops::RangeInclusive;

use evc_runtime::rng::Rng;

/// A specification without parameters. Its input `fill n` gives the collection `n` elements, and
/// `show` sends them in their order.
pub struct Handlers {
    /// The text.
    pub text: String,
    /// The other handlers. Each has an input with an integer, and may fault if that is 0.
    pub handlers: Vec<Handler>,
}

/// A handler of such a specification.
#[derive(Debug)]
pub struct Handler {
    /// The name of its input.
    pub input: String,
    /// The lines that have the handler, and those that have its functions.
    pub lines: [RangeInclusive<u32>; 2],
    /// What its event may allocate.
    pub cost: Cost,
}

/// The memory that an event may allocate, if the collection has n elements.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cost {
    /// The memory does not depend on n.
    Constant,
    /// The event may copy the collection, if the compiler has a note about that copy.
    Noted,
    /// The event computes or sends n elements.
    Linear,
}

/// The place of the collection in a state `s`. In the texts, `ITEMS` is the type of the collection,
/// `EMPTY` is the empty collection, and `NEW` is the next one.
struct Holder {
    /// The declarations of `Store`, the type of the state, and of the types in it.
    types: &'static str,
    /// A state that has the collection `NEW`.
    filled: &'static str,
    /// The code around `BODY` that finds the collection. If there is none, it gives `UNCHANGED`.
    opened: &'static str,
    /// The collection, in `BODY`.
    items: &'static str,
    /// The next state, in `BODY`.
    stored: &'static str,
    /// Whether the state is a record, which a function of any size can update in place.
    is_record: bool,
}

const HOLDERS: &[Holder] = &[
    Holder {
        types: "type Store = ITEMS",
        filled: "NEW",
        opened: "BODY",
        items: "s",
        stored: "NEW",
        is_record: false,
    },
    Holder {
        types: "type Store = {count : Int; items : ITEMS}",
        filled: "{count := 0; items := NEW}",
        opened: "BODY",
        items: "s.items",
        stored: "{s with count := s.count + 1; items := NEW}",
        is_record: true,
    },
    Holder {
        types: "type Shelf = {limit : Int; items : ITEMS}\n\
                type Store = {count : Int; shelf : Shelf}",
        filled: "{count := 0; shelf := {limit := 1; items := NEW}}",
        opened: "BODY",
        items: "s.shelf.items",
        stored: "{s with shelf := {s.shelf with items := NEW}}",
        is_record: true,
    },
    Holder {
        types: "type Store = Int * ITEMS",
        filled: "(0, NEW)",
        opened: "let (count, items) = s in BODY",
        items: "items",
        stored: "(count + 1, NEW)",
        is_record: false,
    },
    Holder {
        types: "type Store = ITEMS * Int * Bool",
        filled: "(NEW, 0, true)",
        opened: "BODY",
        items: "(fst s)",
        stored: "(NEW, snd s)",
        is_record: false,
    },
    Holder {
        types: "type Store = {count : Int; pair : Int * ITEMS}",
        filled: "{count := 0; pair := (0, NEW)}",
        opened: "let (last_seen, items) = s.pair in BODY",
        items: "items",
        stored: "{s with pair := (imax n last_seen, NEW)}",
        is_record: true,
    },
    Holder {
        types: "type Store = (Int, ITEMS) Map",
        filled: "{1 -> NEW}",
        opened: "BODY",
        items: "(map-get EMPTY 1 s)",
        stored: "map-put 1 NEW s",
        is_record: false,
    },
    Holder {
        types: "type Store = {count : Int; topics : (Int, ITEMS) Map}",
        filled: "{count := 0; topics := {1 -> NEW; 2 -> EMPTY}}",
        opened: "let key = imin n 1 in BODY",
        items: "(map-get EMPTY key s.topics)",
        stored: "{s with topics := map-put key NEW s.topics}",
        is_record: true,
    },
    Holder {
        types: "type Shelf = {limit : Int; items : ITEMS}\n\
                type Store = {count : Int; shelves : (Int, Shelf) Map}",
        filled: "{count := 0; shelves := {1 -> {limit := 1; items := NEW}}}",
        opened: "case map-find 1 s.shelves of none => UNCHANGED of some shelf => BODY",
        items: "shelf.items",
        stored: "{s with shelves := map-put 1 {shelf with items := NEW} s.shelves}",
        is_record: true,
    },
    Holder {
        types: "type Store = {count : Int; held : ITEMS + Unit}",
        filled: "{count := 0; held := some NEW}",
        opened: "case s.held of none => UNCHANGED of some items => BODY",
        items: "items",
        stored: "{s with held := some NEW}",
        is_record: true,
    },
    Holder {
        types: "type Office = {term : Int; items : ITEMS}\n\
                data Store = Follower | Leader of Office",
        filled: "Leader {term := 1; items := NEW}",
        opened: "case s of Follower => UNCHANGED of Leader office => BODY",
        items: "office.items",
        stored: "Leader {office with items := NEW}",
        is_record: false,
    },
];

/// The types of elements, each with the functions between an element and an integer.
const ELEMENTS: &[&str] = &[
    "type Item = Int\n\
     let item (n : Int) : Item = n ;;\n\
     let number (it : Item) = it ;;",
    "type Item = {at : Int; word : String}\n\
     let item (n : Int) : Item = {at := n; word := \"word\"} ;;\n\
     let number (it : Item) = it.at ;;",
];

/// The code for a list or a bag `XS`.
struct Collection {
    ty: &'static str,
    empty: &'static str,
    /// A collection of `n` elements.
    filled: &'static str,
    /// The next versions that differ from it in a few elements.
    changes: &'static [&'static str],
    /// A next version that has to be computed from all elements.
    rebuilt: &'static str,
    /// Integers that depend on it.
    reads: &'static [&'static str],
}

const LIST: Collection = Collection {
    ty: "Item List",
    empty: "[]",
    filled: "map item (from-upto 0 n)",
    changes: &[
        "XS ++ [item n]",
        "XS ++ [item n; item (100 / n)]",
        "XS ++ map item (from-upto 0 n)",
        "item n . XS",
        "[item n; item 0] ++ XS",
        "tl XS",
        "tl XS ++ [item n]",
        "drop n XS",
        "take (length XS - 1) XS",
        "take (length XS - n) XS ++ [item n]",
        "drop 1 (take (length XS - 1) XS)",
        "item n . drop 2 XS",
        "if n > 2 then XS ++ [item n] else XS",
    ],
    rebuilt: "filter (\\it. number it <> n) XS",
    reads: &[
        "length XS",
        "length (tl XS)",
        "length (drop n XS)",
        "if null XS then 0 else 1",
        "number (hd XS)",
        "number (last XS)",
        "case nth n XS of some it => number it of none => 0",
        "case drop n XS of [] => 0 of it . _ => number it",
        "list-fold (\\most. \\it. imax most (number it)) 0 XS",
        "list-fold (\\most. \\it. imax most (number it)) 0 (take 3 (drop n XS))",
        "length (take 3 (drop n XS) ++ [item n])",
    ],
};

const BAG: Collection = Collection {
    ty: "Item Bag",
    empty: "{}",
    filled: "(map item (from-upto 0 n))/~",
    changes: &[
        "bag-append XS {item n}",
        "bag-append XS {item n; item (100 / n)}",
        "bag-append {item n} XS",
        "cons-bag (item n) XS",
        "if n > 2 then cons-bag (item n) XS else XS",
    ],
    rebuilt: "bag-keep (\\it. number it <> n) XS",
    reads: &[
        "bag-size XS",
        "if bag-null XS then 0 else 1",
        "if bag-any (\\it. number it = n) XS then 1 else 0",
    ],
};

/// The ways to combine a change and a read into the next state and a bag of outputs. `STORE(x)` is
/// the state with the collection x, `READ(x)` is an output that reads x, and `CHANGE(x)` is a next
/// version of x.
const BODIES: &[(&str, Cost)] = &[
    ("(s, {READ(XS)})", Cost::Constant),
    ("(STORE(CHANGE(XS)), {})", Cost::Constant),
    ("(STORE(CHANGE(XS)), {READ(XS)})", Cost::Constant),
    ("(STORE(CHANGE(XS)), {READ(CHANGE(XS))})", Cost::Noted),
    ("let next = CHANGE(XS) in (STORE(next), {READ(next)})", Cost::Constant),
    ("let next = CHANGE(XS) in (STORE(next), {READ(next); READ(next)})", Cost::Constant),
    ("if n = 1 then (s, {}) else (STORE(CHANGE(XS)), {READ(XS)})", Cost::Constant),
    (
        "if n = 1 then (s, {}) else let next = CHANGE(XS) in (STORE(next), {READ(next)})",
        Cost::Constant,
    ),
    (
        "let next = CHANGE(XS) in let later = CHANGE(next) in (STORE(later), {READ(later)})",
        Cost::Noted,
    ),
    ("let next = CHANGE(XS) in (STORE(next), {READ(next); READ(XS)})", Cost::Noted),
    (
        "let next = CHANGE(XS) in if n = 1 then (s, {READ(next)}) else (STORE(next), {})",
        Cost::Noted,
    ),
    ("(s, {READ(CHANGE(XS))})", Cost::Noted),
    ("(STORE(list-fold (\\all. \\n. CHANGE(all)) XS [n; n]), {})", Cost::Noted),
    ("(STORE(REBUILT), {READ(XS)})", Cost::Linear),
];

/// The way to take the first element from a queue.
const DEQUEUE: &str =
    "case XS of [] => (s, {}) of oldest . rest => (STORE(rest), {OUT(number oldest); READ(rest)})";

/// The class that has the handlers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Class {
    /// A process that sends its outputs.
    Sending,
    /// A process whose outputs are integers, which another class sends.
    Producing,
    /// A sending process that the first `fill` starts.
    SubProcess,
}

/// The number of handlers that a specification draws.
const HANDLERS: usize = 8;

/// Draws such a specification. Consecutive `number`s put the collection into different places.
pub fn handlers(number: usize, rng: &mut Rng) -> Handlers {
    let holder = &HOLDERS[number % HOLDERS.len()];
    let collection = if rng.below(4) == 0 { &BAG } else { &LIST };
    let classes = [Class::Sending, Class::Sending, Class::Producing, Class::Producing];
    let class = if rng.below(8) == 0 { Class::SubProcess } else { *one_of(&classes, rng) };
    Writer { holder, collection, class, rng }.specification()
}

struct Writer<'r> {
    holder: &'static Holder,
    collection: &'static Collection,
    class: Class,
    rng: &'r mut Rng,
}

/// The text of a handler, and of its functions.
struct Drawn {
    functions: String,
    handler: String,
    cost: Cost,
}

impl Writer<'_> {
    fn specification(mut self) -> Handlers {
        let mut text = "specification handlers\n".to_owned();
        text += &format!("{}\n{}\n", one_of(ELEMENTS, self.rng), self.holder.types);
        text += "input fill : Int\ninput show : Unit\noutput told : Int\n";
        let mut drawn = Vec::new();
        for number in 0..HANDLERS {
            let input = format!("go{number}");
            let Drawn { functions, handler, cost } = self.handler(&input, number);
            let functions = append_lines(&mut text, &format!("input {input} : Int\n{functions}"));
            drawn.push((input, functions, handler, cost));
        }
        text += &self.process_head();
        let mut handlers = Vec::new();
        for (input, functions, handler, cost) in drawn {
            let lines = [append_lines(&mut text, &handler), functions];
            handlers.push(Handler { input, lines, cost });
        }
        text += match self.class {
            Class::Sending => "  ;;\nmain Server\n",
            Class::Producing => "  ;;\nmain (\\slf. \\n. {told'send slf n}) o Server\n",
            Class::SubProcess => "  ;;\nmain Once(fill'base) >>= (\\_. Server)\n",
        };
        let text =
            text.replace("ITEMS", self.collection.ty).replace("EMPTY", self.collection.empty);
        Handlers { text, handlers }
    }

    /// The process with its handlers for `fill` and `show`.
    fn process_head(&self) -> String {
        let Holder { filled, opened, items, .. } = self.holder;
        let first = filled.replace("NEW", "EMPTY");
        let filled = filled.replace("NEW", &format!("({})", self.collection.filled));
        let shown = format!("{{{} | it in {items}}}", self.output("number it"));
        let shown = opened.replace("UNCHANGED", "{}").replace("BODY", &shown);
        format!(
            "process Server = \\slf. ({first} : Store)\n  \
             on fill slf n s = ({filled} : Store)\n  \
             on show slf () (s : Store) = let n = 1 in {shown}\n"
        )
    }

    /// A handler. Its body may be a function of its own.
    fn handler(&mut self, input: &str, number: usize) -> Drawn {
        let is_list = self.collection.ty == LIST.ty;
        let (body, mut cost) = match self.rng.below(8) {
            0 if is_list => (DEQUEUE, Cost::Constant),
            _ => *one_of(BODIES, self.rng),
        };
        let mut functions = String::new();
        let read = *one_of(self.collection.reads, self.rng);
        // A loop over a version that is not stored may copy its elements one by one.
        if cost == Cost::Noted && read.ends_with("0 XS") {
            cost = Cost::Linear;
        }
        let body = self.body(body, read, input, &mut functions);
        if !functions.is_empty() || self.class == Class::SubProcess {
            cost = cost.max(Cost::Noted);
        }
        // Without this bound, two handlers could be equal, and would share their code and its
        // notes.
        let body = format!("let n = imin n {} in {body}", 10 + number);
        let head = format!("  on {input} slf n (s : Store) =");
        if self.rng.below(3) > 0 {
            return Drawn { functions, handler: format!("{head}\n    ({body})\n"), cost };
        }
        if !self.holder.is_record || self.class != Class::Sending {
            cost = cost.max(Cost::Noted);
        }
        functions += &format!("let on_{input} (slf : Loc) (n : Int) (s : Store) =\n  {body} ;;\n");
        Drawn { functions, handler: format!("{head} on_{input} slf n s\n"), cost }
    }

    /// Fills in the parts of one of [`BODIES`]. A change or a read may get a function.
    fn body(&mut self, body: &str, read: &str, input: &str, functions: &mut String) -> String {
        let Holder { opened, items, stored, .. } = self.holder;
        let mut change = (*one_of(self.collection.changes, self.rng)).to_owned();
        let mut read = read.to_owned();
        for (name, code) in [("changed", &mut change), ("read", &mut read)] {
            if self.rng.below(8) == 0 {
                let name = format!("{name}_{input}");
                let definition = code.replace("XS", "xs");
                *functions += &format!("let {name} (n : Int) (xs : ITEMS) = {definition} ;;\n");
                *code = format!("{name} n XS");
            }
        }
        // A division after the change makes the module save the old collection.
        let later_fault = if self.rng.below(2) == 0 { " + 100 / n" } else { "" };
        let body = body.replace("REBUILT", self.collection.rebuilt);
        let body = expand(&body, "CHANGE", &|old| format!("({})", change.replace("XS", old)));
        let body = expand(&body, "READ", &|items| {
            format!("OUT(({}){later_fault})", read.replace("XS", items))
        });
        let body = expand(&body, "OUT", &|number| self.output(number));
        let body = expand(&body, "STORE", &|new| stored.replace("NEW", &format!("({new})")));
        let body = format!("({})", body.replace("XS", items));
        opened.replace("UNCHANGED", "(s, {})").replace("BODY", &body)
    }

    /// The output for an integer.
    fn output(&self, number: &str) -> String {
        match self.class {
            Class::Sending | Class::SubProcess => format!("told'send slf ({number})"),
            Class::Producing => format!("({number})"),
        }
    }
}

/// Appends whole lines to a text, and returns their numbers.
fn append_lines(text: &mut String, lines: &str) -> RangeInclusive<u32> {
    let first = text.lines().count() as u32 + 1;
    *text += lines;
    first..=text.lines().count() as u32
}

/// Replaces each `NAME(x)` in a text by the result of a function for x.
fn expand(text: &str, name: &str, replacement: &dyn Fn(&str) -> String) -> String {
    let Some((before, rest)) = text.split_once(&format!("{name}(")) else { return text.to_owned() };
    let mut depth = 1;
    let end = rest.find(|character| {
        depth += i32::from(character == '(') - i32::from(character == ')');
        depth == 0
    });
    let (argument, after) = rest.split_at(end.expect("the parentheses are balanced"));
    format!("{before}{}{}", replacement(argument), expand(&after[1..], name, replacement))
}

fn one_of<'a, T>(choices: &'a [T], rng: &mut Rng) -> &'a T {
    &choices[rng.below(choices.len() as u64) as usize]
}
