//! The actions, messages and handlers that never happen: no run of the oracle has them, and a
//! search without reductions names them, too.

use std::collections::BTreeSet;

use evc_hir::{Direction, MessageId};
use evc_runtime::rng::Rng;
use evc_runtime::trace::Trace;
use evc_runtime::{Header, Loc};
use evc_verify::{Scope, Unreached};

use super::case::{Case, Compared};
use super::oracle::Runs;
use super::verification::{Verification, told};
use super::witnesses::PLAIN;

/// The word for a search with reductions that has named a message.
pub const NAMED: &str = "never happens";

/// The word for a search without reductions whose list is exactly that of all runs.
pub const EXACT: &str = "as in all runs";

/// Checks the searches for a protocol: without claims, which leaves most to reductions, and with
/// single claims.
pub fn check(case: &Case) -> Compared<Vec<String>> {
    let reduced = Verification::new(case, &[])?;
    let Verification { scope: Scope { deployment, bounds, .. }, reference, claims, .. } = &reduced;
    let rng = &mut Rng::new(case.seed);
    let runs = Runs::new(deployment, &reduced.program()?, bounds.lossy(), &bounds.stops, rng);
    let runs = runs.map_err(told)?;
    let headers = reference.headers();
    let header = |message: &MessageId| &headers[message.0 as usize];
    let is_action = |own: &Header| {
        let mut declared = reference.hir().messages.iter().zip(headers);
        declared.any(|(message, header)| header == own && message.direction == Direction::Action)
    };
    let mut received: BTreeSet<(Loc, Header)> = BTreeSet::new();
    let mut occurring: BTreeSet<Header> = BTreeSet::new();
    let traces: Vec<Trace> = runs.traces().collect();
    for record in traces.iter().flat_map(Trace::records) {
        if record.fault.is_none() || !is_action(&record.header) {
            received.insert((record.loc, record.header.clone()));
            occurring.insert(record.header.clone());
        }
        occurring.extend(record.sends.iter().map(|send| send.header.clone()));
    }
    let against_runs = |unreached: &Unreached| {
        if let Some(it) = unreached.messages.iter().find(|it| occurring.contains(header(it))) {
            return Err(format!("`{}` never happens, but a run has it", header(it)));
        }
        for handler in &unreached.handlers {
            let mut events = received.iter().filter(|(node, _)| handler.nodes.contains(node));
            if events.any(|(_, own)| handler.messages.iter().any(|it| header(it) == own)) {
                return Err(format!("{handler:?} never runs, but a run has its message"));
            }
        }
        Ok(())
    };
    let mut words = Vec::new();
    let plain = Verification::new(case, PLAIN)?.search(&[])?.unreached;
    if plain.is_certain {
        against_runs(&plain)?;
        if runs.is_whole {
            if plain.messages.len() != headers.iter().filter(|it| !occurring.contains(it)).count() {
                return Err(format!("all runs have only {occurring:?}, but {plain:?}"));
            }
            words.push(EXACT.to_owned());
        }
    }
    let last = claims.len().saturating_sub(1);
    for claims in [&[], &claims[..1], &claims[last..]] {
        let own = reduced.search(claims)?.unreached;
        if !own.is_certain {
            continue;
        }
        against_runs(&own)?;
        let is_part = own.messages.iter().all(|it| plain.messages.contains(it))
            && own.handlers.iter().all(|it| plain.handlers.contains(it));
        if plain.is_certain && !is_part {
            return Err(format!("with reductions {own:?}, without {plain:?}"));
        }
        words.extend((!own.messages.is_empty()).then(|| NAMED.to_owned()));
    }
    Ok(words)
}
