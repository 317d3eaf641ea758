//! Compiles the measured specifications to Rust.

fn main() {
    evc_build::compile("../../examples/leader-ring/leader-ring.evml");
    evc_build::compile("../../examples/ping-pong/ping-pong.evml");
    evc_build::compile("../../examples/aneris/aneris.evml");
    evc_build::compile("../../examples/paxos/paxos.evml");
    evc_build::compile("../../examples/paxos/batching.evml");
    evc_build::compile("../../examples/two-thirds/two-thirds.evml");
}
