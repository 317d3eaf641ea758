//! Random specifications with clients, each with a proof file and several configurations.
//!
//! Messages go to groups of locations that each configuration draws anew, so a proof meets second
//! clients and nodes without a process. A run cannot judge the intrinsics of proofs. So each lemma
//! or assumption `p` of a proof file has a *twin* `p_twin` in the specification: a proposition
//! about events that follows from the lemma, or implies the assumption, once all messages have
//! arrived.

use evc_runtime::rng::Rng;

/// A specification `f.evml` with its proof `f.proof`.
pub struct Proof {
    /// The texts by their files, with those that the specification includes or refines.
    pub files: Vec<(&'static str, String)>,
    /// The configurations. The first has one node, which sends internal messages to two clients.
    /// The second has a node that is not in the parameter `nodes`. The third meets all assumptions
    /// that the prover makes itself, and the others are drawn freely.
    pub configurations: Vec<String>,
}

/// The number of configurations.
const CONFIGURATIONS: usize = 6;

/// The messages that classes observe. Each leads only to later ones, so all runs end.
const MESSAGES: [&str; 4] = ["go", "ask", "tell", "told"];

/// The drawn classes. Their values are numbers.
const CLASSES: [&str; 3] = ["X", "Y", "Z"];

/// A specification in which the value 1 is chosen at most once.
const CHOICE: &str = r"specification choice
action choose : Int
class Chosen = Memory (\slf. false, \slf. \value. \chosen. true, choose'base) ;;
enable choose from (\slf. \chosen. {1 | !chosen}) o Chosen ;;
main Null
";

/// A text to be included twice. Its claim and its lemma are true only if its assumption is.
const CAP: &str = r"specification cap
import assert
parameter limit : Int
input go : Int
class Last = State (\slf. 0, \slf. \n. \s. if n < limit then n else s, go'base) ;;
let capped_twin = forall e : Event. forall s : Int. Last observes s @ e => s < limit ;;
let positive = assert (limit > 0) ;;
assume positive
invariant below on s in Last == s < limit ;;
main Null
";

const CAP_PROOF: &str = "let capped = forall l : Loc. assert (value-at Last l < limit) ;;
guarantee capped
";

/// A random specification with a proof.
pub fn proof(rng: &mut Rng) -> Proof {
    let forwarding = [Forwarding::Never, Forwarding::Built, Forwarding::Wrapped];
    let forwarding = forwarding[rng.below(3) as usize];
    let mut writer = Writer {
        rng,
        forwarding,
        specification: "specification f\nimport assert bag-null\n".to_owned(),
        proof: String::new(),
        files: Vec::new(),
    };
    let mut main = writer.protocol();
    writer.classes();
    if writer.rng.below(3) == 0 {
        writer.includes();
        main += " || a_main || b_main";
    }
    if writer.rng.below(2) == 0 {
        writer.refinement();
    } else {
        writer.claims();
    }
    let configurations = (0..CONFIGURATIONS).map(|index| writer.configuration(index)).collect();
    let Writer { specification, proof, mut files, .. } = writer;
    files.extend([("f.evml", format!("{specification}main {main}\n")), ("f.proof", proof)]);
    Proof { files, configurations }
}

/// The way in which processes pass the input `ask` on to clients.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Forwarding {
    Never,
    /// They build the message with `MSG`.
    Built,
    /// They get the message in another input.
    Wrapped,
}

struct Writer<'r> {
    rng: &'r mut Rng,
    forwarding: Forwarding,
    /// The specification so far, without its main class.
    specification: String,
    proof: String,
    /// The other texts.
    files: Vec<(&'static str, String)>,
}

impl Writer<'_> {
    fn pick(&mut self, all: &[&'static str]) -> &'static str {
        all[self.rng.below(all.len() as u64) as usize]
    }

    /// Declares the parameters, messages and handlers. Returns the main class.
    fn protocol(&mut self) -> String {
        let cause = self.pick(&["go", "go", "tell"]);
        self.specification += &format!(
            r"parameter server : Loc
parameter nodes : Loc Bag
parameter peers : Loc Bag
parameter clients : Loc Bag
parameter size : Int
input go : Int
input ask : Int
internal tell : Int
output told : Int
class Tell = (\slf. \n. tell'broadcast peers n) o (go'base || ask'base) ;;
class Answer = (\slf. \n. told'broadcast clients n) o {cause}'base ;;
"
        );
        self.specification += match self.forwarding {
            Forwarding::Never => "class Forward = Null ;;\n",
            Forwarding::Built => {
                "class Forward = \
                 (\\slf. \\n. {(0, c, MSG (``ask``, n)) | c in clients}) o go'base ;;\n"
            }
            Forwarding::Wrapped => {
                "input wrap : Msg\n\
                 class Forward = (\\slf. \\m. {(0, c, m) | c in clients}) o wrap'base ;;\n"
            }
        };
        let placement = self.pick(&[" @ nodes", " @ nodes", " @ nodes", ""]);
        format!("(Tell || Answer || Forward){placement}")
    }

    /// Declares the state `Count`, which has no value at most clients, and the drawn classes.
    fn classes(&mut self) {
        let counted = self.pick(&["go", "go", "tell"]);
        self.specification +=
            &format!("class Count = State (\\slf. 0, \\slf. \\n. \\s. s + 1, {counted}'base) ;;\n");
        for name in CLASSES {
            let message = self.pick(&MESSAGES);
            let class = self.class(message, 2);
            self.specification += &format!("class {name} = {class} ;;\n");
        }
    }

    /// A class about a message.
    fn class(&mut self, message: &str, depth: u32) -> String {
        let one = format!(r"((\slf. \n. \s. {{1}}) o ({message}'base, Count))");
        let zero = format!(r"((\slf. \n. {{0}}) o {message}'base)");
        match self.rng.below(if depth == 0 { 5 } else { 11 }) {
            0 | 1 => one,
            2 => format!("({one} ?? {zero})"),
            3 => blind(message),
            4 => format!("{message}'base"),
            5 => format!("({} ?? {zero})", self.class(message, depth - 1)),
            6 => format!(r"({} ? (\slf. {{0}}))", self.class(message, depth - 1)),
            7 => {
                let form = self.pick(&["Once", "Skip", "Prior"]);
                format!("({form} ({}))", self.class(message, depth - 1))
            }
            8 => {
                let form = self.pick(&["State", "Memory"]);
                let inner = self.class(message, depth - 1);
                format!(r"({form} (\slf. 1, \slf. \n. \s. n, {inner}))")
            }
            _ => {
                let operator = self.pick(&["||", "??", "until"]);
                let other = self.pick(&MESSAGES);
                let [left, right] = [message, other].map(|it| self.class(it, depth - 1));
                format!("({left} {operator} {right})")
            }
        }
    }

    /// Includes one text twice, with other arguments. The proof may import a lemma of one copy.
    fn includes(&mut self) {
        for name in ["a", "b"] {
            let limit = self.pick(&["0", "2", "size"]);
            self.specification += &format!("include cap as {name} where limit = {limit}\n");
        }
        self.files.extend([("cap.evml", CAP.to_owned()), ("cap.proof", CAP_PROOF.to_owned())]);
        if self.rng.below(2) == 0 {
            let copy = self.pick(&["a", "b"]);
            self.proof += &format!("include cap\nguarantee {copy}_capped\n");
        }
    }

    /// Claims a refinement. Most steps happen once at each location, or only at clients.
    fn refinement(&mut self) {
        let message = self.pick(&["go", "ask", "tell", "tell", "told"]);
        let step = match self.rng.below(6) {
            0 => self.pick(&CLASSES).to_owned(),
            1 | 2 => blind(self.pick(&["ask", "tell", "told", "told"])),
            _ => {
                self.specification += &format!(
                    "class Seen = Memory (\\slf. false, \\slf. \\n. \\s. true, {message}'base) ;;\n"
                );
                self.proof += "let chosen : Loc -> Bool = refined \"Chosen\" ;;\n\
                               let alike = forall l : Loc. chosen l = value-at Seen l ;;\n\
                               guarantee alike\n";
                format!(r"(\slf. \n. \seen. {{1 | !seen}}) o ({message}'base, Seen)")
            }
        };
        self.specification +=
            &format!("class Step = {step} ;;\nrefines choice with choose from Step ;;\n");
        self.files.push(("choice.evml", CHOICE.to_owned()));
    }

    /// Declares claims and lemmas, with an assumption in the specification or in the proof.
    fn claims(&mut self) {
        let place = self.place();
        match self.rng.below(6) {
            0 => {}
            1 => {
                let assumption = at_events(self.subject(), &self.condition());
                self.specification += &format!("let given = {assumption} ;;\nassume given\n");
            }
            2 => {
                let message = self.pick(&["tell", "told"]);
                let condition = self.pick(&["false", "n > 0", place]);
                self.assume("was-sent", &format!("{message}'base"), condition);
            }
            _ => {
                let class = self.pick(&["Count", "Count", "X", "Y"]);
                self.assume("was-observed", class, place);
            }
        }
        for class in CLASSES {
            let condition = self.pick(&["n = 1", "n = 1", "n >= 0", "false"]);
            self.specification +=
                &format!("invariant of_{class} on n in {class} == {condition} ;;\n");
        }
        let placed = at_events(self.pick(&["told'base", "told'base", "tell'base"]), place);
        let drawn = at_events(self.subject(), &self.condition());
        self.specification +=
            &format!("let placed = {placed} ;;\nlet drawn = {drawn} ;;\nguarantee placed drawn\n");
        if self.rng.below(2) == 0 {
            self.lemma();
        }
    }

    /// Adds the lemma that a class has had a value wherever a message was received.
    fn lemma(&mut self) {
        let message = self.pick(&MESSAGES);
        let class = self.pick(&["Count", "Count", "X"]);
        self.proof += &format!(
            "let along = forall l : Loc. forall n : Int.\n  \
             was-observed {message}'base l n => exists k : Int. was-observed {class} l k ;;\n\
             guarantee along\n"
        );
        let twin = at_events(
            &format!("{message}'base"),
            &format!("exists f : Event. exists k : Int. location f = l /\\ {class} observes k @ f"),
        );
        self.specification += &format!("let along_twin = {twin} ;;\n");
    }

    /// Assumes in the proof that an intrinsic for a class implies a condition, and adds the twin.
    fn assume(&mut self, intrinsic: &str, class: &str, condition: &str) {
        self.proof += &format!(
            "let given = forall l : Loc. forall n : Int.\n  \
             {intrinsic} {class} l n => {condition} ;;\n\
             assume given\n"
        );
        self.specification += &format!("let given_twin = {} ;;\n", at_events(class, condition));
    }

    fn subject(&mut self) -> &'static str {
        self.pick(&["ask'base", "tell'base", "told'base", "X", "Y", "Z"])
    }

    /// A condition on the location `l`.
    fn place(&mut self) -> &'static str {
        self.pick(&["l = server", "(exists it in nodes : it = l)"])
    }

    /// A condition on the event `e`, its location `l` and the number `n`.
    fn condition(&mut self) -> String {
        match self.rng.below(4) {
            0 => self.place().to_owned(),
            1 => self.pick(&["n > 0", "n < 2"]).to_owned(),
            2 => format!("not ({} observes 0 @ e)", self.pick(&CLASSES)),
            _ => format!("exists k : Int. {} observes k @ e", self.pick(&["Count", "X"])),
        }
    }

    /// The configuration with an index. `s` and `t` run processes, `i` is an idle node, and `c` and
    /// `d` are clients.
    fn configuration(&mut self, index: usize) -> String {
        let is_drawn = index > 2;
        let mut running = vec!["s"];
        running.extend((is_drawn && self.rng.below(2) == 0).then_some("t"));
        let mut nodes = running.clone();
        nodes.extend((index == 1 || is_drawn && self.rng.below(3) == 0).then_some("i"));
        let clients = if index == 0 || self.rng.below(2) == 0 { &["c", "d"][..] } else { &["c"] };
        let mut peers = nodes.clone();
        if index == 0 || is_drawn && self.rng.below(2) == 0 {
            peers.truncate(self.rng.below(2) as usize);
            peers.extend(clients);
        }
        let mut text = "[locations]\n".to_owned();
        for (name, port) in nodes.iter().chain(clients).zip(7001..) {
            text += &format!("{name} = \"127.0.0.1:{port}\"\n");
        }
        text += &format!("[groups]\nexternal = {clients:?}\n[parameters]\nserver = \"s\"\n");
        for (name, group) in [("nodes", &running[..]), ("peers", &peers), ("clients", clients)] {
            text += &format!("{name} = \"{{{}}}\"\n", group.join("; "));
        }
        text += &format!("size = \"{}\"\n", self.rng.below(3));
        for node in nodes {
            let mut headers = vec!["go", self.pick(&["go", "ask"])];
            headers.extend((self.forwarding == Forwarding::Wrapped).then_some("wrap"));
            for header in headers {
                let number = self.rng.below(3);
                let value = if header == "wrap" {
                    format!("MSG (``ask``, {number})")
                } else {
                    number.to_string()
                };
                text += &format!(
                    "[[messages]]\nto = \"{node}\"\nheader = \"{header}\"\nvalue = \"{value}\"\n"
                );
            }
        }
        text
    }
}

/// A class that has the values of a message only where `Count` has none.
fn blind(message: &str) -> String {
    format!(r"((\slf. \ns. \counts. {{n | n in ns, bag-null counts}}) O ({message}'base, Count))")
}

/// The proposition that a condition holds wherever a class has a value.
fn at_events(class: &str, condition: &str) -> String {
    format!(
        "forall e : Event. forall n : Int. {class} observes n @ e => \
         (let l = location e in {condition})"
    )
}
