//! Tokens that do not mean anything.

mod counter {
    evc_macros::event_class! {
        specification counter
        parameter node : Loc
        parameter client : Loc
        input add : Int
        input add : Loc
        output total : Int

        class Sum = State(fn slf => 0, fn slf => fn n => fn sum => sum + m, add::base);;
        let tell slf sum = {total::send client (sum, slf)};;
        let clients = bag_mop fst {(client, node)};;
        let positive n =
            if n > 0 then true
            else n;;
        main (tell o (Sum)) @ {nodes}
    }
}

fn main() {}
