//! The forms of the language as tokens of Rust, in the spellings that the manual gives.

use evc_runtime::{Effects, Fixed, Loc, Process, Schema};

mod expressions {
    evc_macros::event_class! {
        specification expressions

        import bag_map bag_size none some
        import type Map

        parameter client : Loc

        /// A record in a record.
        type Point = {x : Int; y : Int}
        type Line = {start : Point; rest : Int List}
        type 'v entry = Int * 'v
        data shape = Circle of Int | Both of shape * shape
        variable epoch : Int

        abstype ballot = Int * Loc with
            first (leader : Loc) = abs_ballot (3, leader)
        and number (b : ballot) = fst (rep_ballot b);;

        input ask : Line
        output told : Int * Bool

        // A comment of Rust.
        let origin = (1, 2);;
        let (x0, y0) = origin;;
        let shifted p = {p with x := p.x + x0};;
        let height {y} = y;;
        letrec area s = case s of Circle r => 3 * r * r of Both (a, b) => area a + area b;;
        letrec sum xs = case xs of [] => 0 of x . rest => x + sum rest;;
        let infixr 4 ==> a b = (!a) or b;;
        let same_by d a b = eqof d a b;;
        let next epoch = epoch + 1;;
        let natural (n : Nat) = n #;;

        let laws (line : Line) = [
            line.start.x = 3;
            (shifted line.start).x = 4;
            {x := 5; y := 6}.y = 6;
            height line.start = 4;
            (let rest = [8] in let one = 1 in one . rest) = [1; 8];
            (let xs = [8] in let one = 1 in one.xs) = [1; 8];
            sum line.rest = 11;
            ~7 / 2 = ~3 & 0x10-1 = 15;
            (true or 1 / 0 = 1) & !(true & false) & (false ==> false);
            1 . [2] ++ [3] = [1; 2; 3];
            ([1; 2]/~) = {2; 1};
            isl (inl 3 : Int + Bool) & some 1 <> none;
            {| 1; 2 |} = {1 -> (); 2 -> ()};
            ({->} : (Int, Int) Map) <> {1 -> 2} & {| |} <> {| 1 |};
            [(a, b) | a in [1; 2], b in [1; 2], a < b] = [(1, 2)];
            {k -> v + 1 | (k, v) in {1 -> 10; 2 -> 20}, k > 1} = {2 -> 21};
            {| n * n | n in {2; ~2} |} = {| 4 |};
            (forall n in [2; 3] : n * n > n) & (exists n in [2; 3] : n = 3);
            bag_size (bag_map (fn n => n + 1) {1; 2}) = 2;
            area (Both (Circle 1, Circle 2)) = 15 & is_Circle (Circle 1);
            (op +) 1 2 = 3 & (op *) 2 3 = 6 & same_by (op =) 1 1;
            ((a + y0) where a = 1) = 3;
            (if next 1 >= 2 then "a\"b" else "") = r#"a"b"#;
            tok!("a") <> tok!("b") & evml!("``a b``") = [tok!("a"); tok!("b")];
            number (first client) = 3 & natural 4 = 4;
            snd ((1, true) : Bool entry)
        ];;

        letrec numbered n laws =
            case laws of [] => []
            of law . others => told::send client (n, law) . numbered (n + 1) others;;

        main (fn slf => fn line => (numbered 1 (laws line))/~) o ask::base
    }
}

mod classes {
    evc_macros::event_class! {
        specification classes

        parameter node : Loc
        parameter client : Loc | (client <> node)

        input add : {from : Loc; amount : Int}
        input open, evml!("``please open``") : Int
        internal tick : Int
        output seen : Tok * Int
        fair action rest : Int

        process Sum = fn slf => 0
          on add slf m sum = (sum + m.amount, {seen::send m.from (tok!("sum"), sum + m.amount)})
          on rest slf n sum = sum - n;;

        class Amount = (fn slf => fn m => {m.amount}) o add::base;;
        class Count = State (fn slf => 0, fn slf => fn n => fn count => count + 1, Amount);;
        class* Before = Memory (fn slf => 0, fn slf => fn n => fn last => n, Amount);;
        class Tell label X =
          (fn slf => fn m => fn n => {seen::send client (label, n)}) o (Amount, X);;
        class Session = open::base >> id >>
          Once (Tell (tok!("session")) ((fn slf => fn n => {id + n}) o Amount));;
        class Timers =
          ((fn slf => fn n => {tick::'send 5 slf n}) o open::base)
          || ((fn slf => fn n => tick::'broadcast 7 {client} n) o open::base);;

        enable rest after 10 from (fn slf => fn sum => {sum | sum > 0}) o Sum::memory;;
        carry Count from Number;;

        invariant small on s in Sum::state == s < 1000;;
        ordering grows on a then b in Count == a <= b;;
        let caused = forall e : Event. forall n : Int.
            tick::base observes n @ e => exists d : Event.
              (d l_before e evml!(r"\/") d before e) evml!(r"/\") open::base observes n @ d;;

        main (Sum || Tell (tok!("state")) Sum::state || Tell (tok!("count")) Count
              || Tell (tok!("before")) Before
              || Tell (tok!("prior")) (Prior (Amount) ? (fn slf => {~1}))
              || Session || Timers) @ {node}

        guarantee caused
    }
}

/// What a process sends at a message, in sorted lines.
fn sent<P: Process>(schema: &impl Schema<Msg = P::Msg>, node: &mut P, msg: P::Msg) -> Vec<String> {
    let mut effects = Effects::new();
    node.step(msg, &mut effects).expect("nothing faults");
    let line = |send: evc_runtime::Send<P::Msg>| {
        let body = schema.body(&send.msg);
        format!("{} {} {} {body}", send.to, send.delay_ms, schema.header(&send.msg))
    };
    let mut lines: Vec<String> = effects.drain().map(line).collect();
    lines.sort();
    lines
}

#[test]
fn expressions_have_their_values() {
    use expressions::{Line, Messages, Msg, Params, Point, at};

    let client = Loc::new("c");
    let node = at(&Fixed::new(Params { client }), Loc::new("n")).expect("nothing faults");
    let line = Line { start: Point { x: 3, y: 4 }, rest: vec![5, 6] };
    let told = sent(&Messages::new(), &mut node.expect("it runs everywhere"), Msg::Ask(line));
    let mut expected: Vec<_> = (1..=26).map(|law| format!("c 0 told ({law}, true)")).collect();
    expected.sort();
    assert_eq!(told, expected);
}

#[test]
fn classes_produce_their_values() {
    use classes::{Add, Messages, Msg, Params, at};

    let [node, client] = ["n", "c"].map(Loc::new);
    let process = at(&Fixed::new(Params { node, client }), node).expect("nothing faults");
    let mut process = process.expect("it runs at the node");
    let mut step = |msg| sent(&Messages::new(), &mut process, msg).join("\n");
    assert_eq!(step(Msg::Open(40)), "c 7 classes tick 40\nn 5 classes tick 40");
    let seen = |values: &[(&str, i64)]| {
        let line = |(label, n): &(&str, i64)| format!("c 0 seen (`{label}`, {n})");
        values.iter().map(line).collect::<Vec<_>>().join("\n").replace('-', "~")
    };
    assert_eq!(
        step(Msg::Add(Add { from: client, amount: 2 })),
        seen(&[
            ("before", 0),
            ("count", 1),
            ("prior", -1),
            ("session", 42),
            ("state", 2),
            ("sum", 2)
        ])
    );
    assert_eq!(
        step(Msg::Add(Add { from: client, amount: 3 })),
        seen(&[("before", 2), ("count", 2), ("prior", 2), ("state", 5), ("sum", 5)])
    );
    let mut offers = Effects::new();
    process.offer(&mut offers).expect("nothing faults");
    let offers: Vec<_> = offers.drain().map(|offer| (offer.delay_ms, offer.msg)).collect();
    assert_eq!(offers, [(10, Msg::Rest(5))]);
}

/// Data folders contain a digest of the translated text. These digests are those of version 0.1.2.
#[test]
fn the_translation_keeps_the_digests_of_stored_states() {
    let [node, client] = ["n", "c"].map(Loc::new);
    let process = expressions::at(&Fixed::new(expressions::Params { client }), node);
    let storage = process.expect("nothing faults").expect("it runs everywhere").storage();
    assert_eq!(storage.behaviour, 0xc0df2d7806cbac53fb5f284fba593bda);
    let process = classes::at(&Fixed::new(classes::Params { node, client }), node);
    let storage = process.expect("nothing faults").expect("it runs at the node").storage();
    assert_eq!(storage.behaviour, 0xacc1d39df82a2cdd60d8027ceebe4adf);
}
