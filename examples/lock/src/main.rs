//! A lock service whose specification stands in its Rust code.
//!
//! `event_class!` turns the specification into the module's items; `program!` passes the parameters
//! of a configuration on to them, and [`NodeMain`] is the rest of the node:
//!
//! ```text
//! cargo run -p lock-service -- --config examples/lock/office.toml --until granted
//! ```

#[cfg(test)]
mod tests;

use std::process::ExitCode;

use evc_net::NodeMain;

/// The protocol.
mod lock {
    evc_macros::event_class! {
        specification lock

        import bl_exists filter length null

        /// Where the lock is kept.
        parameter keeper : Loc

        /// A client wants the lock. Who has heard nothing asks again, and keeps its place.
        input acquire : Loc

        /// A client gives the lock back, or waits for it no longer.
        input release : Loc

        /// The lock is yours. Each time it is given the number is greater, so whatever the lock
        /// protects can refuse a client who has lost it without knowing.
        output granted : Int

        variable grants : Int
        variable client holder : Loc

        // A state is how often the lock was given, who has it and then who waits for it, and
        // whether the one who has it is to be told.
        let ask slf client (grants, queue, _) =
            case queue
                of [] => (grants + 1, [client], true)
                of holder . waiting =>
                    if holder = client then (grants, queue, true)
                    else if bl_exists waiting (fn other => other = client)
                    then (grants, queue, false)
                    else (grants, queue ++ [client], false);;

        let leave slf client (grants, queue, _) =
            let left = filter (fn other => other <> client) queue in
            case queue
                of [] => (grants, left, false)
                of holder . waiting =>
                    if holder = client & !(null left) then (grants + 1, left, true)
                    else (grants, left, false);;

        class Queue =
            State(fn slf => (0, [], false), ask, acquire::base, leave, release::base);;

        class Grant =
            let grant slf client (grants, queue, is_news) =
                case queue
                    of [] => {}
                    of holder . waiting =>
                        if is_news then {granted::send holder grants} else {}
            in grant o (acquire::base || release::base, Queue);;

        invariant who_is_told_has_it on (grants, queue, is_news) in Queue ==
            is_news => length queue > 0;;

        main Grant @ {keeper}
    }
}

evc_net::program!(Lock, "lock-service", lock);

fn main() -> ExitCode {
    NodeMain::of::<Lock>().run()
}
