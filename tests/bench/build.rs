//! Compiles the measured specifications to Rust.

fn main() {
    evc_build::compile("../../examples/commit/commit.evml");
    evc_build::compile("../../examples/leader-ring/leader-ring.evml");
    evc_build::compile("../../examples/ping-pong/ping-pong.evml");
    evc_build::compile("../../examples/aneris/aneris.evml");
    evc_build::compile("../../examples/paxos/paxos.evml");
    evc_build::compile("../../examples/paxos/batching.evml");
    evc_build::compile("../../examples/two-thirds/two-thirds.evml");
    evc_build::compile("../../examples/pbft/pbft.evml");
    evc_build::compile("../engines/oracle/synod.evml");
    evc_build::compile("specs/desk.evml");
    evc_build::compile("specs/register.evml");
}
