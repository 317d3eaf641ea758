//! The generated protocol with the types and the parameters of this crate.

use evc_runtime::{Datum, Function, Loc};

use crate::batch::Batch;
use crate::identity::Identity;
use crate::raft;
use crate::settings::Settings;

/// The protocol's `Value` is `()`, because the replicated state is in the user's state machine.
pub(crate) type Node = raft::Node<Batch, ()>;
pub(crate) type Msg = raft::Msg<Batch, ()>;
pub(crate) type Messages = raft::Messages<Batch, ()>;

/// A request from the node to the driver: fetch the data of this snapshot from the leader.
pub(crate) type FetchRequest = raft::Snapshot<()>;

/// The size at which an AppendEntries message is full. It must not change, because a restarted node
/// replays its events with this parameter.
pub(crate) const MESSAGE_BYTES: i64 = 1 << 20;

/// How many AppendEntries messages may be on their way to one peer. Like [`MESSAGE_BYTES`], it must
/// not change.
pub(crate) const MESSAGES_IN_FLIGHT: i64 = 8;

/// The approximate memory overhead of an entry, besides the bytes of its batch.
pub(crate) const ENTRY_BYTES: i64 = 128;

/// The location of a node's driver.
pub(crate) fn application() -> Loc {
    Loc::new("evc-log application")
}

/// Converts a term, an index or a count of the protocol, which is never negative.
pub(crate) fn natural(number: i64) -> u64 {
    u64::try_from(number).expect("the protocol counts from 0")
}

/// Converts a count to the integer type of the protocol.
pub(crate) fn integer(count: impl TryInto<i64>) -> i64 {
    count.try_into().ok().expect("counts have at most 63 bits")
}

/// The function that always has this result.
pub(crate) fn constant<A: Datum, B: Clone + Send + Sync + 'static>(result: B) -> Function<A, B> {
    Function::new(move |_| Ok(result.clone()))
}

/// The process of a member in a generated module. The settings affect only when actions happen. The
/// node's log records the actions, so the node can replay its events with any settings.
macro_rules! process_of {
    ($module:ident, $identity:expr, $settings:expr $(, $newer:ident: $value:expr)*) => {{
        use evc_runtime::{Bag, Fixed, Function, Loc};
        use $crate::protocol::{ENTRY_BYTES, MESSAGE_BYTES, application, constant, integer};

        let identity: &Identity = $identity;
        let settings: &Settings = $settings;
        let params = $module::Params {
            same_cmd: Function::equality(),
            same_value: Function::equality(),
            initial: (),
            apply: constant(constant(())),
            inherited: integer(identity.inherited),
            founders: identity.founders.iter().map(|name| Loc::new(name)).collect(),
            clients: Bag::from([application()]),
            fetcher: constant(application()),
            period: integer(settings.heartbeat.as_millis()),
            timeout: integer(settings.election_timeout.as_millis()),
            polls: true,
            size: Function::new(|batch: Batch| Ok(ENTRY_BYTES + integer(batch.bytes().len()))),
            batch: MESSAGE_BYTES,
            interval: integer(settings.memory_bytes),
            may_campaign: constant(constant(true)),
            may_fill: constant(true),
            $($newer: $value,)*
        };
        let process = $module::at(&Fixed::new(params), identity.loc());
        process.expect("no parameter faults").expect("every location has a server")
    }};
}
pub(crate) use process_of;

/// The process of a member.
pub(crate) fn process(identity: &Identity, settings: &Settings) -> Node {
    process_of!(raft, identity, settings, window: MESSAGES_IN_FLIGHT, defers: true)
}
