//! Random specifications.

use evc_runtime::rng::Rng;

use crate::exprs::{Helper, Writer};
use crate::records;
use crate::types::{RECORDS, Ty, note_type, proof_type, q_type};

const HEAD: &str = "specification random
import length hd tl map filter bl-exists list_accum bag-size
import map-empty map-find map-put map-remove map-has map-size
import sign signer content digest set-add set-empty set-has set-size
import type Digest Map Set Signed
data Shape = Dot of Unit | Line of Int * Loc | Some-of of Int List
parameter p : Int
parameter q : Int * Bool
parameter ls : Loc Bag
parameter c : Loc
parameter f : Int -> Int
parameter note : Int Signed
parameter proof : (Int Signed * Digest) Signed
let swap (x, y) = (y, x) ;;
let keep x y = x ;;
let twice g x = g (g x) ;;
";

/// The text of a specification, well typed.
pub fn specification(rng: &mut Rng) -> String {
    let messages: Vec<Ty> = (0..4).map(|_| Ty::random(rng, 2)).collect();
    let sendable = vec![("go", messages[2].clone()), ("out", messages[3].clone())];
    let env = [("p", Ty::Int), ("q", q_type()), ("ls", Ty::Locs), ("c", Ty::Loc)];
    let env = env.into_iter().chain([("note", note_type()), ("proof", proof_type())]);
    let env = env.map(|(name, ty)| (name.to_owned(), ty)).collect();
    let writer = Writer { rng, env, helpers: Vec::new(), sendable };
    let recursive = ("Again".to_owned(), Ty::random(writer.rng, 1), Ty::Int);
    let text = HEAD.to_owned() + &records::declarations();
    let classes = Vec::new();
    let memories = Vec::new();
    let mut maker = Maker { writer, messages, text, classes, memories, recursive };
    maker.write();
    maker.text
}

/// The messages and, in some specifications, an action.
const BASES: [&str; 5] = ["a", "b", "go", "out", "act"];

/// Writes a specification.
struct Maker<'r> {
    writer: Writer<'r>,
    messages: Vec<Ty>,
    text: String,
    /// The class definitions: name, argument type if there is one, element type.
    classes: Vec<(String, Option<Ty>, Ty)>,
    /// Those of them that are a `Memory` without arguments.
    memories: Vec<(String, Ty)>,
    /// The recursive class: name, argument type, element type.
    recursive: (String, Ty, Ty),
}

impl Maker<'_> {
    fn write(&mut self) {
        if self.writer.below(3) == 0 {
            self.messages.push(Ty::random(self.writer.rng, 2));
        }
        let kinds = ["input", "input", "internal", "output", "action"];
        for ((kind, name), ty) in kinds.iter().zip(BASES).zip(&self.messages) {
            self.text.push_str(&format!("{kind} {name} : {}\n", ty.text()));
        }
        for n in 0..2 {
            self.helper(n);
        }
        self.recursion();
        for n in 0..1 + self.writer.below(4) {
            self.definition(n);
        }
        let has_process = self.writer.below(2) == 0;
        if has_process {
            self.process();
        }
        if let Some(ty) = self.messages.get(4).cloned() {
            (0..1 + self.writer.below(2)).for_each(|_| self.enable(&ty));
        }
        let main = self.instructions(3);
        let process = if has_process { " || Server" } else { "" };
        self.text.push_str(&format!("main {main}{process}\n"));
    }

    /// `process Server = … on a slf m s = …`, which sends messages.
    fn process(&mut self) {
        let state = match self.writer.below(4) {
            0 => Ty::random(self.writer.rng, 1),
            n => Ty::Record(RECORDS[n as usize]),
        };
        let init =
            self.of_location(|writer| format!("({} : {})", writer.expr(&state, 1), state.text()));
        self.text.push_str(&format!("process Server = {init}\n"));
        for (name, ty) in BASES.iter().zip(&self.messages).filter(|(name, _)| **name != "out") {
            let handler = self.writer.scoped(|writer| {
                writer.env.push(("slf".to_owned(), Ty::Loc));
                let message = writer.pat(ty);
                let old = writer.pat(&state);
                let body = match writer.below(4) {
                    0 => format!("({} : {})", writer.expr(&state, 3), state.text()),
                    1 => format!("({} : Interface Bag)", writer.sends(2)),
                    _ => writer.step(&state, 2),
                };
                format!("  on {name} slf {message} {old} = {body}\n")
            });
            self.text.push_str(&handler);
        }
        self.text.push_str(";;\n");
        self.classes.push(("Server'state".to_owned(), None, state.clone()));
        self.memories.push(("Server'memory".to_owned(), state));
    }

    /// `enable act from X`
    fn enable(&mut self, ty: &Ty) {
        let pace = match self.writer.below(4) {
            0 => format!("after ({}) ", self.writer.expr(&Ty::Int, 1)),
            _ => String::new(),
        };
        let class = self.earlier(ty, 2);
        self.text.push_str(&format!("enable act {pace}from {class} ;;\n"));
    }

    /// A class with values of a type that sees only what was before an event.
    fn earlier(&mut self, ty: &Ty, depth: u32) -> String {
        let less = depth.saturating_sub(1);
        match self.writer.below(if depth == 0 { 2 } else { 9 }) {
            0 => format!("Prior({})", self.class_of(ty, less)),
            1 => self.state_of("Memory", ty, less),
            2 => format!("({} || {})", self.earlier(ty, less), self.earlier(ty, less)),
            3 => format!("({} ?? {})", self.earlier(ty, less), self.earlier(ty, less)),
            4 => {
                let class = self.earlier(ty, less);
                let locations = self.writer.expr(&Ty::Locs, 1);
                format!("({class} @ {locations})")
            }
            5 => {
                let class = self.earlier(ty, less);
                format!("({class} ? ({}))", self.of_location(|writer| writer.bag(ty, 1)))
            }
            _ => {
                let inputs = (0..1 + self.writer.below(2)).map(|_| self.any_earlier(less));
                let inputs = inputs.collect();
                self.composed(inputs, &mut |writer| writer.bag(ty, 2))
            }
        }
    }

    /// The same with values of any type.
    fn any_earlier(&mut self, depth: u32) -> (String, Ty) {
        if !self.memories.is_empty() && self.writer.below(2) == 0 {
            let nth = self.writer.below(self.memories.len() as u64) as usize;
            return self.memories[nth].clone();
        }
        let ty = Ty::random(self.writer.rng, 1);
        (self.earlier(&ty, depth), ty)
    }

    /// The class of a message or action, and the type of its values.
    fn base(&mut self, nth: usize) -> (String, Ty) {
        let is_signed = nth < 4 && self.writer.below(6) == 0;
        let component = if is_signed { "verify" } else { "base" };
        (format!("{}'{component}", BASES[nth]), self.messages[nth].clone())
    }

    fn helper(&mut self, n: u64) {
        let args: Vec<_> =
            (0..1 + self.writer.below(2)).map(|_| Ty::random(self.writer.rng, 1)).collect();
        let result = Ty::random(self.writer.rng, 1);
        let text = self.writer.scoped(|writer| {
            let pats: Vec<_> = args
                .iter()
                .map(|arg| format!("(({}) : {})", writer.pat(arg), arg.text()))
                .collect();
            let body = writer.expr(&result, 3);
            format!("let helper{n} {} : {} = {body} ;;\n", pats.join(" "), result.text())
        });
        self.text.push_str(&text);
        let name = format!("helper{n}");
        self.writer.helpers.push(Helper { name, args, result });
    }

    /// `classrec Again p = X || Y >>= Again`
    fn recursion(&mut self) {
        let (name, argument, ty) = self.recursive.clone();
        let before = self.writer.env.len();
        let pat = self.writer.pat(&argument);
        let class = self.composition(0, &mut |this| this.bag(&ty, 1));
        let starter = self.composition(0, &mut |this| this.bag(&argument, 1));
        self.writer.env.truncate(before);
        let head = format!("classrec {name} ({pat} : {})", argument.text());
        self.text.push_str(&format!("{head} = {class} || {starter} >>= {name} ;;\n"));
    }

    fn definition(&mut self, n: u64) {
        let name = format!("Class{n}");
        let argument = (self.writer.below(4) == 0).then(|| Ty::random(self.writer.rng, 1));
        let depth = self.writer.env.len();
        let head = match &argument {
            Some(ty) => format!("class {name} ({} : {})", self.writer.pat(ty), ty.text()),
            None => format!("class {name}"),
        };
        let ty = Ty::random(self.writer.rng, 2);
        let class = if self.writer.below(3) == 0 {
            let (class, of) = self.any_class(2);
            self.classes.push((name, argument, of));
            class
        } else {
            let class = self.state(&ty, 2);
            if argument.is_none() && class.starts_with("Memory") {
                self.memories.push((name.clone(), ty.clone()));
            }
            self.classes.push((name, argument, ty));
            class
        };
        self.writer.env.truncate(depth);
        self.text.push_str(&format!("{head} = {class} ;;\n"));
    }

    /// A class of any type.
    fn any_class(&mut self, depth: u32) -> (String, Ty) {
        if !self.classes.is_empty() && self.writer.below(2) == 0 {
            let nth = self.writer.below(self.classes.len() as u64) as usize;
            let (name, argument, ty) = self.classes[nth].clone();
            let text = match argument {
                Some(argument) => format!("({name} {})", self.writer.expr(&argument, 1)),
                None => name,
            };
            return (text, ty);
        }
        if depth == 0 || self.writer.below(3) == 0 {
            let nth = self.writer.below(self.messages.len() as u64) as usize;
            return self.base(nth);
        }
        if self.writer.below(3) == 0 {
            let (class, ty) = self.any_class(depth - 1);
            return (self.around(class, &ty, depth - 1), ty);
        }
        let ty = Ty::random(self.writer.rng, 1);
        (self.class_of(&ty, depth - 1), ty)
    }

    /// A class with values of a type.
    fn class_of(&mut self, ty: &Ty, depth: u32) -> String {
        if depth == 0 {
            return self.composition(0, &mut |this| this.bag(ty, 1));
        }
        let less = depth - 1;
        match self.writer.below(13) {
            0 | 1 => self.state(ty, less),
            2 => format!("({} || {})", self.class_of(ty, less), self.class_of(ty, less)),
            3 => format!("({} ?? {})", self.class_of(ty, less), self.class_of(ty, less)),
            4 => format!("Output({})", self.of_location(|writer| writer.bag(ty, 2))),
            5 => format!("(Null : {} Class)", ty.text()),
            6 | 7 => self.delegation(ty, less),
            8 => self.feedback(ty, less),
            9 => self.of_bags(ty, less),
            10 => self.recursive(ty),
            11 => {
                let condition = self.writer.expr(&Ty::Bool, 1);
                let yes = self.class_of(ty, less);
                let no = self.class_of(ty, less);
                format!("(if {condition} then {yes} else {no})")
            }
            _ => self.composition(less, &mut |this| this.bag(ty, 2)),
        }
    }

    /// A class with the same values as another, or some of them, or those of other events.
    fn around(&mut self, class: String, ty: &Ty, depth: u32) -> String {
        match self.writer.below(8) {
            0 => format!("({class} @ {})", self.writer.expr(&Ty::Locs, 1)),
            1 | 2 => format!("Once({class})"),
            3 => format!("({class} until {})", self.any_class(depth).0),
            4 => format!("Prior({class})"),
            5 => format!("Skip({class})"),
            6 => format!("({class} ? ({}))", self.of_location(|writer| writer.bag(ty, 1))),
            _ => {
                let other = self.class_of(ty, depth);
                format!("OnLoc(\\slf. if slf = c then {class} else {other})")
            }
        }
    }

    /// A function of the location.
    fn of_location(&mut self, body: impl FnOnce(&mut Writer<'_>) -> String) -> String {
        self.writer.scoped(|writer| {
            writer.env.push(("slf".to_owned(), Ty::Loc));
            format!("\\slf. {}", body(writer))
        })
    }

    /// `X >>= F`
    fn delegation(&mut self, ty: &Ty, depth: u32) -> String {
        let (source, of) = self.any_class(depth);
        let known = self
            .classes
            .iter()
            .find(|(_, argument, own)| own == ty && argument.as_ref() == Some(&of));
        if let Some((name, ..)) = known {
            return format!("({source} >>= {name})");
        }
        let before = self.writer.env.len();
        let pat = self.writer.pat(&of);
        let class = self.class_of(ty, depth);
        let class = match self.writer.below(3) {
            0 => {
                let condition = self.writer.expr(&Ty::Bool, 1);
                format!("if {condition} then {class} else {}", self.class_of(ty, 0))
            }
            _ => class,
        };
        self.writer.env.truncate(before);
        format!("({source} >>= (\\{pat}. {class}))")
    }

    /// `f o (X, Prior(self))`
    fn feedback(&mut self, ty: &Ty, depth: u32) -> String {
        let (source, of) = self.any_class(depth);
        let function = self.writer.scoped(|writer| {
            writer.env.push(("slf".to_owned(), Ty::Loc));
            let value = writer.pat(&of);
            let last = writer.pat(ty);
            format!("(\\slf. \\{value}. \\{last}. {})", writer.bag(ty, 2))
        });
        let default = match self.writer.below(4) {
            0 => String::new(),
            _ => format!(" ? ({})", self.of_location(|writer| writer.bag(ty, 1))),
        };
        format!("({function} o ({source}, Prior(self){default}))")
    }

    /// `F O (X, Y)`
    fn of_bags(&mut self, ty: &Ty, depth: u32) -> String {
        let (one, of) = self.any_class(depth);
        let yes = self.writer.bag(ty, 1);
        let no = self.writer.bag(ty, 1);
        let is_empty = match of.is_comparable() {
            true => format!("all = ({{}} : {} Bag)", of.text()),
            false => "bag-size all = 0".to_owned(),
        };
        let function = format!("(\\slf. \\all. if {is_empty} then {yes} else {no})");
        format!("({function} O ({one}))")
    }

    /// A recursive class applied to a value.
    fn recursive(&mut self, ty: &Ty) -> String {
        let (name, argument, _) = self.recursive.clone();
        let value = self.writer.expr(&argument, 1);
        let bag = self.writer.bag(ty, 1);
        format!("((\\slf. \\it. {bag}) o ({name} {value}))")
    }

    fn state(&mut self, ty: &Ty, depth: u32) -> String {
        let kind = if self.writer.below(2) == 0 { "State" } else { "Memory" };
        self.state_of(kind, ty, depth)
    }

    fn state_of(&mut self, kind: &str, ty: &Ty, depth: u32) -> String {
        let init = self.writer.scoped(|writer| {
            writer.env.push(("slf".to_owned(), Ty::Loc));
            let depth = writer.below(2) as u32;
            format!("\\slf. ({} : {})", writer.expr(ty, depth), ty.text())
        });
        let mut parts = vec![init];
        // Transitions that fire together make several states, which many events multiply.
        for n in 0..1 + self.writer.below(2) {
            let (class, of) = match n {
                0 if self.writer.below(3) == 0 => self.any_class(depth),
                1 if self.writer.below(4) == 0 => self.any_class(0),
                n => {
                    let has_action = self.messages.len() > 4 && self.writer.below(2) == 0;
                    let nth = if has_action { 4 } else { n + 2 * self.writer.below(2) } as usize;
                    (format!("{}'base", BASES[nth]), self.messages[nth].clone())
                }
            };
            let transition = self.writer.scoped(|writer| {
                writer.env.push(("slf".to_owned(), Ty::Loc));
                let value = writer.pat(&of);
                let old = writer.pat(ty);
                format!("(\\slf. \\{value}. \\{old}. {})", writer.expr(ty, 3))
            });
            parts.push(transition);
            parts.push(class);
        }
        format!("{kind}({})", parts.join(", "))
    }

    /// A composition whose function's body is what `body` writes.
    fn composition(
        &mut self,
        depth: u32,
        body: &mut dyn FnMut(&mut Writer<'_>) -> String,
    ) -> String {
        let inputs = (0..1 + self.writer.below(3)).map(|_| self.any_class(depth)).collect();
        self.composed(inputs, body)
    }

    /// A composition of classes whose values have those types.
    fn composed(
        &mut self,
        inputs: Vec<(String, Ty)>,
        body: &mut dyn FnMut(&mut Writer<'_>) -> String,
    ) -> String {
        let function = self.writer.scoped(|writer| {
            writer.env.push(("slf".to_owned(), Ty::Loc));
            let pats: Vec<_> =
                inputs.iter().map(|(_, ty)| format!("\\{}.", writer.pat(ty))).collect();
            format!("(\\slf. {} {})", pats.join(" "), body(writer))
        });
        let inputs: Vec<_> = inputs.into_iter().map(|(text, _)| text).collect();
        format!("({function} o ({}))", inputs.join(", "))
    }

    /// A class of instructions.
    fn instructions(&mut self, depth: u32) -> String {
        match self.writer.below(6) {
            0 | 1 if depth > 0 => {
                let a = self.instructions(depth - 1);
                let b = self.instructions(depth - 1);
                format!("({a} || {b})")
            }
            2 if depth > 0 => {
                let class = self.instructions(depth - 1);
                format!("({class} @ {})", self.writer.expr(&Ty::Locs, 1))
            }
            3 if depth > 0 => {
                let class = self.instructions(depth - 1);
                match self.writer.below(3) {
                    0 => format!("Once({class})"),
                    1 => format!("({class} until {})", self.any_class(1).0),
                    _ => format!("Skip({class})"),
                }
            }
            4 if depth > 0 => {
                let (source, of) = self.any_class(2);
                let before = self.writer.env.len();
                let pat = self.writer.pat(&of);
                let class = self.instructions(depth - 1);
                self.writer.env.truncate(before);
                format!("({source} >>= (\\{pat}. {class}))")
            }
            _ => self.composition(2, &mut |writer| writer.sends(3)),
        }
    }
}

impl Writer<'_> {
    /// A bag of values, written out.
    fn bag(&mut self, ty: &Ty, depth: u32) -> String {
        self.written_bag(depth, &mut |this, depth| this.expr(ty, depth))
    }

    /// A pair of a next state and a bag of instructions.
    fn step(&mut self, state: &Ty, depth: u32) -> String {
        let less = depth.saturating_sub(1);
        match self.below(if depth == 0 { 1 } else { 5 }) {
            0 | 1 => format!("({}, {})", self.expr(state, 2), self.sends(1)),
            2 => self.definition(depth, |this, _| this.step(state, less)),
            3 => self.application(depth, |this, _| this.step(state, less)),
            _ => {
                let condition = self.expr(&Ty::Bool, depth);
                let yes = self.step(state, less);
                format!("(if {condition} then {yes} else {})", self.step(state, less))
            }
        }
    }

    /// A bag of instructions.
    fn sends(&mut self, depth: u32) -> String {
        if depth > 0 && self.below(4) == 0 {
            let bag = self.sends(depth - 1);
            let condition = self.expr(&Ty::Bool, depth - 1);
            return format!("(let bag = {bag} in if {condition} then bag else {{}})");
        }
        self.written_bag(depth, &mut |this, depth| this.send(depth))
    }

    fn written_bag(
        &mut self,
        depth: u32,
        element: &mut dyn FnMut(&mut Self, u32) -> String,
    ) -> String {
        if depth == 0 {
            return format!("{{{}}}", element(self, 1));
        }
        let less = depth - 1;
        match self.below(7) {
            6 => self.scoped(|this| {
                let clauses = this.clauses(false, less);
                format!("{{{} | {clauses}}}", element(this, less))
            }),
            0 | 1 => {
                let condition = self.expr(&Ty::Bool, depth);
                let yes = self.written_bag(less, element);
                format!("(if {condition} then {yes} else {})", self.written_bag(less, element))
            }
            2 => self.definition(depth, |this, _| this.written_bag(less, element)),
            3 => self.application(depth, |this, _| this.written_bag(less, element)),
            _ => {
                let elements: Vec<_> = (0..self.below(3)).map(|_| element(self, depth)).collect();
                format!("{{{}}}", elements.join("; "))
            }
        }
    }

    fn send(&mut self, depth: u32) -> String {
        let nth = self.below(self.sendable.len() as u64) as usize;
        let (name, ty) = self.sendable[nth].clone();
        let to = self.expr(&Ty::Loc, depth);
        let body = self.expr(&ty, depth);
        match self.below(4) {
            0 => format!("({name}''send {} {to} {body})", self.expr(&Ty::Int, depth)),
            1 => format!("(let instruction = {name}'send {to} {body} in instruction)"),
            2 => format!("(let send-it = {name}'send {to} in send-it {body})"),
            3 if self.below(3) == 0 => format!("({name}'sign {to} {body})"),
            _ => format!("({name}'send {to} {body})"),
        }
    }
}
