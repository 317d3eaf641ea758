//! Instantiates the generated Raft protocol with the types and parameters of this crate.

pub(crate) mod hosts;
pub(crate) mod recovery;
pub(crate) mod status;

use evc_runtime::{Datum, Function, Loc};

use crate::base::settings::Settings;
use crate::batch::Batch;
use crate::raft;
use crate::storage::identity::Identity;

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

/// Returns the location to which a node sends its outputs for the driver.
pub(crate) fn application_loc() -> Loc {
    Loc::new("evc-log application")
}

/// Converts a term, an index or a count from the protocol to `u64`. These values are never
/// negative.
pub(crate) fn from_protocol_int(number: i64) -> u64 {
    u64::try_from(number).expect("the protocol counts from 0")
}

/// Converts a count to the integer type of the protocol.
pub(crate) fn to_protocol_int(count: impl TryInto<i64>) -> i64 {
    count.try_into().ok().expect("counts have at most 63 bits")
}

/// Returns a protocol function that ignores its argument and returns `result`.
pub(crate) fn constant<A: Datum, B: Clone + Send + Sync + 'static>(result: B) -> Function<A, B> {
    Function::new(move |_| Ok(result.clone()))
}

/// Creates the Raft process of a member from the generated module `$module`. The settings affect
/// only when actions happen. The node's log records the actions, so the node can replay its events
/// with any settings.
macro_rules! process_of {
    ($module:ident, $identity:expr, $settings:expr $(, $newer:ident: $value:expr)*) => {{
        use evc_runtime::{Bag, Fixed, Function, Loc};
        use $crate::protocol::{
            ENTRY_BYTES, MESSAGE_BYTES, application_loc, constant, to_protocol_int,
        };

        let identity: &Identity = $identity;
        let settings: &Settings = $settings;
        let params = $module::Params {
            same_cmd: Function::equality(),
            same_value: Function::equality(),
            initial: (),
            apply: constant(constant(())),
            inherited: to_protocol_int(identity.inherited),
            founders: identity.founders.iter().map(|name| Loc::new(name)).collect(),
            clients: Bag::from([application_loc()]),
            fetcher: constant(application_loc()),
            period: to_protocol_int(settings.heartbeat.as_millis()),
            timeout: to_protocol_int(settings.election_timeout.as_millis()),
            polls: true,
            size: Function::new(|batch: Batch| {
                Ok(ENTRY_BYTES + to_protocol_int(batch.bytes().len()))
            }),
            batch: MESSAGE_BYTES,
            interval: to_protocol_int(settings.memory_bytes),
            may_campaign: constant(constant(true)),
            may_fill: constant(true),
            $($newer: $value,)*
        };
        let process = $module::at(&Fixed::new(params), identity.loc());
        process.expect("no parameter faults").expect("every location has a server")
    }};
}
pub(crate) use process_of;

/// Creates the Raft process for the member `identity`, with the current protocol.
pub(crate) fn new_process(identity: &Identity, settings: &Settings) -> Node {
    process_of!(raft, identity, settings, window: MESSAGES_IN_FLIGHT, defers: true)
}
