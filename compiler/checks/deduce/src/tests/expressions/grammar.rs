//! The grammar of random expressions.
//!
//! `$I` in a rule stands for any expression of the type with that letter. A rule binds only names
//! of inputs, with the same types, so each part of it may use the bound variable.

use evc_runtime::rng::Rng;

use crate::model::values::random_index;

/// The declarations in front of the expressions.
pub(super) const PREAMBLE: &str = "specification drawn
import assert bag-append bag-elements bag-filter bag-member bag-size bag-union bl-exists cons-bag
import content digest fault filter from-upto hd imax imin isr l-ordered last length list_accum map
import map-find map-fold map-get map-has map-keys map-of map-put map-remove map-size map-values mod
import none nth null outl select set-add set-elements set-fold set-has set-remove set-size set-union
import sign signer some tl
import type Digest Map Set Signed
parameter group : Loc Bag
parameter ring : Loc List
parameter bound : Int
type Item = {low : Int; tags : Int Set; who : Loc}
data Shape = Dot of Int | Line of Int * Int | Tags of Int Set
";

pub(super) struct Type {
    pub(super) letter: char,
    pub(super) text: &'static str,
    pub(super) inputs: &'static [&'static str],
    /// Its rules, one in each line.
    rules: &'static str,
}

pub(super) const TYPES: &[Type] = &[
    Type {
        letter: 'I',
        text: "Int",
        inputs: &["i", "j"],
        rules: r"0
            1
            bound
            $I + $I
            $I - $I
            2 * $I - i
            $I * $I
            0 - $I
            $I / $I
            mod $I $I
            imax $I $I
            if $B then $I else $I
            if p then (if p then $I else i) else (if p then j else $I)
            if $B then $I else fault $T
            let (i, j) = ($I, $I) in i - $I
            (if $B then (\i. i + $I) else (\j. j * 2)) $I
            case $I of 0 => $I of 1 => $I of _ => $I
            case $O of inl i => i + $I of inr () => $I
            case $D of Dot i => i of Line (i, j) => i - j of Tags s => set-size s
            case $L of [] => $I of i . xs => i + length xs
            case $L of i . j . _ => i - j of _ => $I
            if is_Dot $D then get_Dot d else $I
            outl $O
            $R.low
            content $G
            hd $L
            last $L
            length $L
            length $W
            bag-size $K
            bag-size group
            length [a | a in ring, a <> $A or $B]
            length [i | i in from-upto $I $I]
            length [i | i in $S, j in $S, i < j or $B]
            length [a | ((i, a), j) in $N, i = $I]
            length [i | ((i, a), j) in $N, a = $A, j < $I]
            set-size $S
            set-size (set-remove $I (set-add $I $S))
            map-size $M
            map-get $I $I $M
            map-get $I ($I, $A) $N
            list_accum (\j. \i. j) $I $L
            list_accum (\j. \i. j + 1) $I $L
            set-fold (\j. \i. if i < $I then j + 1 else j) $I $S
            set-fold (\j. \i. if i < bound then j + 1 else if p then j else j + 1) $I $S
            list_accum (\j. \i. if i > 0 then j + 1 else j) $I $L
            list_accum (\j. \a. if a = r.who then j else j + 1) $I $W
            list_accum imax $I $L
            list_accum imin $I $L
            list_accum (\j. \i. if j <= i + $I then j else i) $I $L
            list_accum (\j. \i. if j >= i then j else i) $I $L
            list_accum (\j. \i. if i > j & $B then i else j) $I $L
            list_accum (\j. \i. imax j (i + $I)) $I $L
            list_accum (\j. \i. 2 * j + i) $I $L
            fst (list_accum (\(j, p). \i. (if p then j + i else $I, !p)) ($I, $B) $L)",
    },
    Type {
        letter: 'B',
        text: "Bool",
        inputs: &["p"],
        rules: r"true
            !$B
            $B & $B
            $B or $B
            $B = $B
            $B = false
            p & !p or $B
            if $B then $B else $B
            $I < $I
            $I <= $I
            $I > $I
            $I >= $I
            i + 1 > i & i + $I >= i & j <= j & !(j < j)
            $I = $I
            $A <> $A
            $T = $T
            (if $B then `yes` else `no`) = `yes`
            $O = $O
            $R = $R
            $G = $G
            $H = $H
            $S = $S
            $M = $M
            $S = {| i | i in $L |}
            {i -> j / 2 | (i, j) in $M} = $M
            $L = $L
            ($I, $S) = ($I, $S)
            isl $O
            isr $O
            is_Line $D
            null $L
            set-has $I $S
            map-has $I $M
            map-has ($I, $A) $N
            exists i in $L : i = $I
            exists a in $W : a = $A
            forall i in $L : i < $I or $B
            forall i in $S, j in $K, i <> j : $B
            exists (i, j) in $M : j = $I
            exists i in $O : i > $I
            forall (i, xs) in $V, j in xs : i < j or $B
            forall i in $S : exists j in $L : j = i + $I
            bl-exists $L (\i. i = $I)
            list_accum (\p. \i. p & i < $I) $B $L
            list_accum (\p. \i. if i = $I then true else p) $B $L
            list_accum (\p. \i. p <> (i < $I)) $B $L",
    },
    Type {
        letter: 'F',
        text: "Prop",
        inputs: &[],
        rules: r"assert p
            assert $B
            $F /\ $F
            $F \/ $F
            $F => $F
            $F <=> $F
            assert true /\ not $F
            forall p : Bool. $F
            exists p : Bool. assert p /\ $F
            forall i in $L : i < $I \/ $F
            forall (i, j) in $M : i = j => $F
            forall i in $S, j in $K, i < j : $F /\ i <> $I
            exists i in $K : i = $I /\ $F
            exists ((i, a), j) in $N : a = $A /\ $F
            exists i in $O : i > $I /\ $F
            exists a in $W : a <> $A /\ $F
            bag-member ::Int $I $K
            l-ordered ::Int (\i. \j. assert (i < j)) $L
            l-ordered ::Int (\i. \j. assert (i < j)) (from-upto (0 - 1) $I)
            l-ordered ::Int (\i. \j. assert (i >= j or $B)) $L
            l-ordered ::Int (\i. \j. assert (i <= j)) [i | i in $L, i <> $I]
            l-ordered ::Int (\i. \j. assert (i < j + $I)) ($I . from-upto $I $I)",
    },
    Type {
        letter: 'A',
        text: "Loc",
        inputs: &["a"],
        rules: r"$R.who
            signer $G
            select $I ring
            case $W of a . _ => a of [] => $A",
    },
    Type {
        letter: 'T',
        text: "String",
        inputs: &["w"],
        rules: r#""a"
            "b"
            case $T of "a" => "c" of _ => $T"#,
    },
    Type {
        letter: 'O',
        text: "Int + Unit",
        inputs: &["u"],
        rules: r"none
            some $I
            if $B then $O else $O
            nth $I $L
            nth $I (from-upto $I $I)
            nth $I [2 * i | i in from-upto $I $I]
            map-find $I $M",
    },
    Type {
        letter: 'R',
        text: "Item",
        inputs: &["r"],
        rules: r"{low := $I; tags := $S; who := $A}
            {$R with low := $I}
            {$R with tags := $S; who := $A}
            let {low; tags; who} = $R in {low := low; tags; who}
            if $B then $R else $R",
    },
    Type {
        letter: 'D',
        text: "Shape",
        inputs: &["d"],
        rules: r"Dot $I
            Line ($I, $I)
            Tags $S
            if $B then $D else $D",
    },
    Type {
        letter: 'G',
        text: "Int Signed",
        inputs: &["g"],
        rules: r"sign $A $I
            sign (signer g) (content $G)",
    },
    Type {
        letter: 'H',
        text: "Digest",
        inputs: &["h"],
        rules: r"digest $I
            digest $G
            digest ($I, $R)
            digest $L",
    },
    Type {
        letter: 'S',
        text: "Int Set",
        inputs: &["s", "t"],
        rules: r"{| |}
            {| $I; $I |}
            $R.tags
            set-add $I $S
            set-remove $I $S
            set-union $S $S
            if $B then $S else $S
            {| i | i in $S |}
            {| i | i in $L, i < $I or $B |}
            {| i / 2 + $I | i in $S |}
            {| i + j | i in $K, j in $S, $B |}
            {| j | (i, j) in $M, i = $I |}
            {| j | (i, xs) in $V, j in xs |}
            {| j | i in $S, j in map-find i $M |}
            list_accum (\s. \i. if i < $I then set-add i s else set-add (i + 1) s) $S $L
            list_accum (\s. \i. set-union s {| i + j | j in t |}) $S $L
            list_accum (\s. \i. set-remove i s) $S $L",
    },
    Type {
        letter: 'M',
        text: "(Int, Int) Map",
        inputs: &["m"],
        rules: r"{->}
            {i -> $I; 1 - $I -> $I}
            map-put $I $I $M
            map-remove $I $M
            if $B then $M else $M
            map-of $P
            {i -> j | (i, j) in $M}
            {i -> j + $I | (i, j) in $M, i <> $I}
            {j -> i | (i, j) in $M}
            {i -> $I | i in $L}
            {i -> j | i in $S, j in $L, $B}
            {i -> j | ((i, a), j) in $N, a = $A}
            list_accum (\m. \i. if i < $I then map-put 0 i m else map-put (i / 2) i m) $M $L
            list_accum (\m. \i. map-put i 1 (map-put (i + 1) 2 m)) $M $L
            list_accum (\m. \i. map-fold (\m. \i. \j. map-put i j m) m {j -> i | j in s}) $M $L
            list_accum (\m. \i. map-put i (map-get 0 i m + 1) m) $M $L",
    },
    Type {
        letter: 'N',
        text: "(Int * Loc, Int) Map",
        inputs: &["n"],
        rules: r"map-put ($I, $A) $I $N
            map-remove ($I, $A) $N
            {(i, a) -> $I | i in $S, a in group}
            {(i, a) -> j | ((i, a), j) in $N, i <> $I}",
    },
    Type {
        letter: 'V',
        text: "(Int, Int List) Map",
        inputs: &["v"],
        rules: r"map-put $I $L $V
            {i -> $L | i in $S}
            {i -> [j | j in xs, j <> i] | (i, xs) in $V}",
    },
    Type {
        letter: 'L',
        text: "Int List",
        inputs: &["xs", "ys"],
        rules: r"[]
            [$I; $I]
            $I . $L
            $L ++ $L
            tl $L
            if $B then $L else $L
            if $B then [$I] else []
            from-upto $I $I
            bag-elements $K
            set-elements $S
            map-keys $M
            map-values $M
            map-get $L $I $V
            map (\i. i + $I) $L
            filter (\i. i < $I or $B) $L
            [i | i in map-get [] 0 {0 -> [j | j in $L, j <> $I]}, i > $I]
            [i | i in map-get [] (j . ys) {xs -> [j | j in xs, j <> 0] | xs in $Z}, i <> $I]
            [i + 1 | i in from-upto $I $I]
            [i + 1 | i in from-upto (0 - 2) $I, i <> $I - 1]
            [i - j | i in $L, j in $L, i <> j or $B]
            [j | i in $S, j in from-upto i $I]
            [j | i in $L, j in [i; $I]]
            [i | i in $O]
            [j | (i, xs) in $V, j in xs]
            [i | (i, j) in $P, j = $I]
            list_accum (\xs. \i. i . xs) $L $L
            map-fold (\xs. \i. \j. if i < $I then j . xs else xs) $L $M
            list_accum (\xs. \i. xs ++ [i]) $L $L",
    },
    Type {
        letter: 'Z',
        text: "Int List Set",
        inputs: &["z"],
        rules: r"set-add $L $Z
            {| j . ys; $L |}
            {| xs | (i, xs) in $V |}",
    },
    Type {
        letter: 'K',
        text: "Int Bag",
        inputs: &["k"],
        rules: r"{$I; $I}
            $L/~
            cons-bag $I $K
            bag-append $K $K
            bag-filter $K (\i. i < $I)
            bag-union {$K; $K}
            {$I | $B}
            {i + j | i in $K, j in $S, $B}",
    },
    Type {
        letter: 'W',
        text: "Loc List",
        inputs: &["ls"],
        rules: r"ring
            bag-elements group
            $A . $W
            $W ++ $W
            [a | a in $W, a <> $A]
            [a | ((i, a), j) in $N, i < $I]",
    },
    Type {
        letter: 'P',
        text: "(Int * Int) List",
        inputs: &["ps"],
        rules: r"($I, $I) . $P
            [(i, j) | (i, j) in $M]
            [(i, $I) | i in $L]",
    },
];

impl Type {
    pub(super) fn rules(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.rules.lines().map(str::trim)
    }

    /// An expression in which at most so many rules are nested.
    fn draw(&self, depth: usize, rng: &mut Rng) -> String {
        if depth == 0 || random_index(rng, 5) < 2 {
            let first = self.rules().next().unwrap();
            let input = random_index(rng, self.inputs.len().max(1));
            return (*self.inputs.get(input).unwrap_or(&first)).to_owned();
        }
        let rule = self.rules().nth(random_index(rng, self.rules().count())).unwrap();
        format!("(({}) : {})", filled(rule, depth - 1, rng), self.text)
    }
}

/// A rule with expressions of some depth for its letters.
pub(super) fn filled(rule: &str, depth: usize, rng: &mut Rng) -> String {
    let mut parts = rule.split('$');
    let mut text = parts.next().unwrap().to_owned();
    for part in parts {
        let own = TYPES.iter().find(|it| part.starts_with(it.letter)).unwrap();
        text += &format!("({}){}", own.draw(depth, rng), &part[1..]);
    }
    text
}
