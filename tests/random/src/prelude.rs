//! The declarations that all random specifications share. Each has only those that it uses.

/// Each declaration with the names that it declares. It may use those before it.
pub const PRELUDE: &[(&[&str], &str)] = &[
    (
        &[
            "Shape",
            "Dot",
            "Line",
            "Some-of",
            "Heap",
            "is_Dot",
            "is_Line",
            "get_Line",
            "get_Some-of",
        ],
        "data Shape = Dot | Line of Int * Loc | Some-of of Int List | Heap of Int Bag",
    ),
    (&["Role", "Leader", "Follower", "Learner"], "data Role = Leader | Follower | Learner"),
    (
        &["Tree", "Leaf", "Fork", "is_Fork", "get_Leaf"],
        "data Tree = Leaf of Int | Fork of Tree * Tree",
    ),
    (
        &["Stamp", "stamp", "stamped"],
        "abstype Stamp = Int * Bool with stamp n = abs_Stamp (n, n > 0) \
         and stamped s = fst (rep_Stamp s) ;;",
    ),
    (&["Item", "item"], "parameter Item : Type\nparameter item : Item"),
    (&["natural"], "let natural : Int = (2 : Nat)# ;;"),
    (&["swap"], "let swap (x, y) = (y, x) ;;"),
    (&["keep"], "let keep x y = x ;;"),
    (&["twice"], "let twice g x = g (g x) ;;"),
    (&["larger"], "let max-of a b = imax a b ;;\ninfix 6 max-of\nlet larger a b = a max-of b ;;"),
    (&["implies"], "let infixr 4 ==> a b = (!a) or b ;;\nlet implies a b = a ==> b ;;"),
    (&["above"], "variable bound : Int\nlet above bound (n : {n : Int | n > 0}) = n > bound ;;"),
    (
        &["or-else"],
        "type 'a Option = 'a + Unit\nlet or-else d (x : 'a Option) = case x of inl y => y of inr _ => d ;;",
    ),
    (&["alter"], "let alter g d (k : ''k) m = map-put k (g (map-get d k m)) m ;;"),
    (
        &["prefix"],
        "letrec prefix n xs = case xs of [] => [] \
         of x . rest => if n <= 0 then [] else x . prefix (n - 1) rest ;;",
    ),
    // Without its limit, a call in two nested folds can take hours.
    (
        &["reversed-onto"],
        "letrec reversed-onto xs ys = case xs of [] => ys \
         of x . rest => if length ys > 99 then ys else reversed-onto rest (x . ys) ;;",
    ),
    (
        &["heaviest"],
        "letrec heaviest t = case t of Leaf n => n \
         of Fork (l, r) => imax (heaviest l) (heaviest r) ;;",
    ),
];

/// Other spellings of some types and literals, whose names generated Rust keeps. They follow the
/// prelude, and are not drawn as functions.
pub const SYNONYMS: &[(&[&str], &str)] = &[
    (&["Coordinates"], "type Coordinates = Int * Int"),
    (&["Sequence"], "type Sequence = Int List"),
    (&["Inventory"], "type Inventory = Item List"),
    (&["cap"], "let cap = 100 ;;"),
    (&["kilo"], "let kilo = 10 * 100 ;;"),
    (&["saying"], "let saying = \"keep\" ;;"),
    (&["tag"], "let tag = `t` ;;"),
];

/// The names in a text, and its other words.
pub fn words(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|sign: char| !sign.is_ascii_alphanumeric() && !"_'-".contains(sign));
    words.filter(|word| !word.is_empty())
}
