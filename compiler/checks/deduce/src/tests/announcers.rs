//! Random protocols with their proofs.
//!
//! Each node announces a total for each of its rounds, and the totals rise. The parts of the
//! protocol and of the proof are drawn independently. Two cases in three also have one mistake. All
//! lemmas but one then hold, so the claims are proved if the prover loses one obligation.

use evc_runtime::rng::Rng;

/// The links of the argument that the totals rise, from the text to the claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Link {
    Text,
    Loop,
    Contract,
    Precondition,
    Invariant,
    Theorem,
    Claim,
}

/// The places at which a node may forget its round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    BeforeWork,
    InWork,
    AfterWork,
    FirstBranch,
    SecondBranch,
    InCallee,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mistake {
    /// This link and all later ones say that totals rise strictly, but the earlier ones do not.
    Strict(Link),
    Forgets(Place),
    /// The first total is negative.
    Start,
    /// A repeated announcement has another total.
    Repeats,
    /// The receiver does not look at the signer. Without signatures, it subtracts the round.
    Careless,
    /// The trusted node may lie. Without signatures, `Output` invents an announcement.
    Invented,
}

const MISTAKES: [Mistake; 16] = [
    Mistake::Strict(Link::Loop),
    Mistake::Strict(Link::Contract),
    Mistake::Strict(Link::Precondition),
    Mistake::Strict(Link::Invariant),
    Mistake::Strict(Link::Theorem),
    Mistake::Strict(Link::Claim),
    Mistake::Forgets(Place::BeforeWork),
    Mistake::Forgets(Place::InWork),
    Mistake::Forgets(Place::AfterWork),
    Mistake::Forgets(Place::FirstBranch),
    Mistake::Forgets(Place::SecondBranch),
    Mistake::Forgets(Place::InCallee),
    Mistake::Start,
    Mistake::Repeats,
    Mistake::Careless,
    Mistake::Invented,
];

/// The collection over which a fold runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Over {
    Range,
    List,
    Map,
}

/// The form of the function that gives the increase of a total.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Gain {
    Plain,
    Hidden,
    Recursive,
    Fold(Over),
}

/// The form of the function that announces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Work {
    Twice,
    Fold(Over),
}

/// The ghost state for the totals.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ghost {
    RelationOnCall,
    RelationOnSend,
    Function,
}

/// The choices for a protocol and its proof.
#[derive(Debug)]
pub struct Case {
    pub gain: Gain,
    pub work: Work,
    pub ghost: Ghost,
    pub is_signed: bool,
    /// Whether `announce` has a contract, and whether `work` has one.
    pub cuts: [bool; 2],
    /// Whether a fold repeats announcements, and not a broadcast.
    pub folds_repeats: bool,
    pub has_hint: bool,
    /// Whether the totals of a right protocol rise strictly.
    pub is_strict: bool,
    pub mistake: Option<Mistake>,
}

pub fn pick<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.below(choices.len() as u64) as usize]
}

impl Over {
    /// The collection, the pattern for an element `x`, and the type of the elements.
    fn texts(self) -> [&'static str; 3] {
        match self {
            Self::Range => ["(from-upto 0 n)", "x", "Int"],
            Self::List => ["s.queue", "x", "Int"],
            Self::Map => ["(map-entries s.table)", "(x, _)", "(Int * Int)"],
        }
    }
}

impl Case {
    /// The case for a seed. Any 24 consecutive seeds have each mistake.
    pub fn new(seed: u64) -> Self {
        let rng = &mut Rng::new(seed);
        let mistake = (!seed.is_multiple_of(3))
            .then(|| MISTAKES[(seed - seed / 3) as usize % MISTAKES.len()]);
        let over = |rng: &mut Rng| pick(rng, &[Over::Range, Over::List, Over::Map]);
        let folds = [Gain::Fold(over(rng)); 3];
        let gains = [[Gain::Plain, Gain::Hidden, Gain::Recursive], folds].concat();
        // The proof has the link at which the mistake is.
        let gain = match mistake {
            Some(Mistake::Strict(Link::Loop)) => folds[0],
            _ => pick(rng, &gains),
        };
        let work = Work::Fold(over(rng));
        let mut flip = || rng.below(2) == 0;
        let is_signed = flip();
        let cuts = [flip() || mistake == Some(Mistake::Strict(Link::Precondition)), flip()];
        let folds_repeats = flip();
        let has_hint = flip();
        let is_strict = flip();
        Self {
            gain,
            work: pick(rng, &[Work::Twice, work, work, work]),
            ghost: pick(rng, &[Ghost::RelationOnCall, Ghost::RelationOnSend, Ghost::Function]),
            is_signed,
            cuts,
            folds_repeats,
            has_hint,
            is_strict,
            mistake,
        }
    }

    /// The least increase of a total, according to a link.
    fn least(&self, link: Link) -> u8 {
        u8::from(match self.mistake {
            Some(Mistake::Strict(first)) => link >= first,
            _ => self.is_strict,
        })
    }

    /// The second text if the case has a mistake, and otherwise the first one.
    fn unless<'t>(&self, mistake: Mistake, right: &'t str, wrong: &'t str) -> &'t str {
        if self.mistake == Some(mistake) { wrong } else { right }
    }

    /// The function that a state goes through at a place.
    fn at(&self, place: Place) -> &'static str {
        self.unless(Mistake::Forgets(place), "same", "forget")
    }

    pub fn specification(&self) -> String {
        let least = self.least(Link::Text);
        let gain = match self.gain {
            Gain::Plain | Gain::Hidden => {
                format!("let gain (n : Int) (s : Node) = if n > 1 then n else {least}")
            }
            Gain::Recursive => format!(
                "letrec gain (n : Int) (s : Node) = if n > 1 then gain (n - 1) s + 1 else {least}"
            ),
            Gain::Fold(over) => {
                let [list, element, _] = over.texts();
                format!(
                    "let gain (n : Int) (s : Node) =
  list_accum (\\sum. \\{element}. if x > 1 then sum + x else sum) {least} {list}"
                )
            }
        };
        let start = format!("({} s, {{}})", self.at(Place::BeforeWork));
        let work = match self.work {
            Work::Twice => format!("also slf (also slf {start} n) (n - 1)"),
            Work::Fold(over) => {
                let [list, element, _] = over.texts();
                format!("list_accum (\\step. \\{element}. also slf step x) {start} {list}")
            }
        };
        let repeated = self.unless(Mistake::Repeats, "s.total", "(s.total + 1)");
        let repeated = format!("(body slf s.round {repeated})");
        let repeats = if self.folds_repeats {
            format!(
                "list_accum
           (\\(now, sent). \\_. (now, bag-append sent {{note'send hub {repeated}}}))
           (s, {{}}) s.queue"
            )
        } else {
            format!("(s, note'broadcast nodes {repeated})")
        };
        let (note, body, heard, output) = if self.is_signed {
            let origin = self.unless(Mistake::Careless, "signer m", "fst (content m)");
            let heard = format!("snd (content m) | {origin} = trusted");
            ("(Loc * Int * Int) Signed", "sign slf (slf, round, total)", heard, "")
        } else {
            let total = self.unless(Mistake::Careless, "snd (snd m)", "snd (snd m) - fst (snd m)");
            let heard = format!("(fst (snd m), {total}) | fst m = trusted");
            let invents = " || Output (\\slf. {note'send hub (trusted, 1, 9)})";
            let output = self.unless(Mistake::Invented, "", invents);
            ("Loc * Int * Int", "(slf, round, total)", heard, output)
        };
        let first = self.unless(Mistake::Start, "0", "~1");
        let [callee, inside, after, yes, no] = [
            Place::InCallee,
            Place::InWork,
            Place::AfterWork,
            Place::FirstBranch,
            Place::SecondBranch,
        ]
        .map(|place| self.at(place));
        let claimed = self.least(Link::Claim);
        format!(
            "specification announcers
import bag-append content from-upto imax list_accum map-entries map-put sign signer
import type Map Signed
parameter nodes : Loc Bag
parameter hub : Loc
parameter trusted : Loc
input go : Int
input keep : Int
input again : Int
type Note = {note}
internal note : Note
type Node = {{round : Int; total : Int; queue : Int List; table : (Int, Int) Map}}
let same (s : Node) = s ;;
let forget (s : Node) = {{s with round := 0}} ;;
let body (slf : Loc) (round : Int) (total : Int) : Note = {body} ;;
{gain} ;;
let advance amount (s : Node) = {{s with round := s.round + 1; total := s.total + amount}} ;;
let announce slf amount (s : Node) =
  let now = advance amount s in ({callee} now, {{note'send hub (body slf now.round now.total)}}) ;;
let also slf (s : Node, sent) n =
  let (now, more) = announce slf (gain (imax n 1) s) s
  in ({inside} now, bag-append sent more) ;;
let work slf (n : Int) (s : Node) = {work} ;;
process Node = \\slf. {{round := 0; total := {first}; queue := []; table := {{->}}}}
  on go slf n s = let (now, sent) = work slf n s in ({after} now, sent)
  on keep slf n s =
    if n > 1 then {yes} {{s with queue := n . s.queue; table := map-put n n s.table}}
    else {no} {{s with queue := n . s.queue; table := map-put n 0 s.table}}
  on again slf _ s =
    if s.round > 0
    then {repeats}
    else (s, {{}}) ;;
class Heard = (\\slf. \\(m : Note). {{{heard}}}) o note'base ;;
class Total = (\\slf. \\_. \\s. {{s.total}}) o (keep'base, Node'state) ;;
let rising : Prop =
  forall e1 e2 : Event. forall r q v w : Int.
    Heard observes (r, v) @ e1 /\\ Heard observes (q, w) @ e2
    => (r = q => v = w) /\\ (r < q => v + {claimed} <= w) ;;
let natural : Prop = forall e : Event. forall v : Int. Total observes v @ e => v >= 0 ;;
invariant stored on s in Node'memory == s.total >= 0 ;;
guarantee rising natural
main (Node{output}) @ nodes
"
        )
    }

    pub fn proof(&self) -> String {
        let parts = [self.ghosts(), self.gains(), self.invariants(), self.cuts()];
        format!("import assert\nvariable a : Loc\nvariable r q v w n : Int\n{}", parts.concat())
    }

    /// The definition of `has a r v`: the node `a` has the total `v` in the round `r`.
    fn ghosts(&self) -> String {
        let hinted = |hint: &str, effect: &str| {
            if self.has_hint { format!("have ({hint}) ({effect})") } else { effect.to_owned() }
        };
        let on_call = |effect: &str| {
            format!(
                "let advancing = forall slf : Loc. forall n : Int. forall s : Node.
  writes (advance n s) ({}) ;;\n",
                hinted("using (`round`, s.round)", effect)
            )
        };
        let relation = "let has a r v = ghost false ;;\n";
        match self.ghost {
            Ghost::RelationOnCall => {
                format!("{relation}{}", on_call("has slf (s.round + 1) (s.total + n)"))
            }
            Ghost::RelationOnSend => format!(
                "{relation}let sending = forall to : Loc. forall m : Note.
  writes (note'send to m) (let (a, r, v) = {} in {}) ;;\n",
                if self.is_signed { "content m" } else { "m" },
                hinted("r >= 1", "has a r v")
            ),
            Ghost::Function => format!(
                "let said a r = ghost false ;;
let total_at a r : Int = ghost unset ;;
let has a r v = said a r & total_at a r = v ;;
let has_defined = definition has ;;
guarantee has_defined\n{}",
                on_call("said slf (s.round + 1) /\\ total_at slf (s.round + 1) = s.total + n")
            ),
        }
    }

    fn gains(&self) -> String {
        let least = self.least(Link::Contract);
        let front = "forall n : Int. forall s : Node.";
        match self.gain {
            Gain::Plain => String::new(),
            Gain::Hidden => format!(
                "let gains = follows [definition gain] ({front} gain n s >= {least}) ;;
guarantee gains\n"
            ),
            // The first argument stands for the result of a call that never returns.
            Gain::Recursive => format!(
                "let gains = {front} n >= 1 => ensures (gain n s) (\\it. assert (it >= {least})) ;;
guarantee gains\n"
            ),
            Gain::Fold(over) => format!(
                "let sums = {front}
  loop (gain n s) (\\sum. \\(_ : {} List). assert (sum >= {})) ;;
let gains = {front} ensures (gain n s) (\\it. assert (it >= {least})) ;;
guarantee sums gains\n",
                over.texts()[2],
                self.least(Link::Loop)
            ),
        }
    }

    fn invariants(&self) -> String {
        let notes = if self.is_signed {
            let honest = "let honest = assert (!(lies trusted)) ;;\nassume honest\n";
            format!(
                "{}let notes = forall m : Note.
  was-signed m => let (_, r, v) = content m in has (signer m) r v ;;",
                self.unless(Mistake::Invented, honest, "")
            )
        } else {
            "let notes = forall to a : Loc. forall r v : Int.
  was-sent note'base to (a, r, v) => has a r v ;;"
                .to_owned()
        };
        let earlier = match self.ghost {
            Ghost::Function => "let w = total_at a (r - 1) in",
            Ghost::RelationOnCall | Ghost::RelationOnSend => "exists w : Int.",
        };
        let step = self.least(Link::Invariant);
        let rise = self.least(Link::Theorem);
        format!(
            "let current = forall a : Loc.
  let s = value-at Node'state a
  in s.round >= 0 /\\ s.total >= 0 /\\ (s.round > 0 => has a s.round s.total)
     /\\ (forall r v : Int. has a r v => r <= s.round) ;;
let one_total = forall a : Loc. forall r v w : Int. has a r v /\\ has a r w => v = w /\\ r >= 1 ;;
let steps = forall a : Loc. forall r v : Int.
  using (`step`, a, r) /\\ has a r v /\\ r > 1
  => {earlier} has a (r - 1) w /\\ w + {step} <= v ;;
let rises = follows [one_total; steps]
  (forall a : Loc. forall r q v w : Int.
     induction [q]
       (has a r v /\\ has a q w /\\ r < q => have (using (`step`, a, q)) (v + {rise} <= w))) ;;
{notes}
let heard = forall a : Loc. forall r v : Int. was-observed Heard a (r, v) => has trusted r v ;;
let totals = forall a : Loc. forall v : Int. was-observed Total a v => v >= 0 ;;
let same_total = follows [one_total]
  (forall a : Loc. forall r v w : Int. has a r v /\\ has a r w => v = w) ;;
guarantee current one_total steps rises notes heard totals same_total\n"
        )
    }

    fn cuts(&self) -> String {
        let front = "forall slf : Loc. forall n : Int. forall s : Node.";
        let mut text =
            "let keeps slf (s : Node, _ : Interface Bag) = invariants slf s ;;\n".to_owned();
        if self.cuts[0] {
            text += &format!(
                "let announce_keeps = {front}
  invariants slf s /\\ n >= {} => ensures (announce slf n s) (keeps slf) ;;
guarantee announce_keeps\n",
                self.least(Link::Precondition)
            );
        }
        if self.cuts[1] {
            text += &format!(
                "let work_keeps = {front} invariants slf s => ensures (work slf n s) (keeps slf) ;;
guarantee work_keeps\n"
            );
        }
        if let Work::Fold(over) = self.work {
            text += &format!(
                "let work_goes_on = {front}
  loop (work slf n s) (\\step. \\(_ : {} List). keeps slf step) ;;
guarantee work_goes_on\n",
                over.texts()[2]
            );
        }
        text
    }
}
