//! A node steps one process, and lets its host carry out the effects.

use std::collections::BTreeMap;

use evc_runtime::wire::{self, Reader};
use evc_runtime::{Effects, Fixed, Loc, Process, Schema, schema};

use crate::host::Host;
use crate::spec::{self, Messages, Msg, Params};

pub type Fallible<T = ()> = Result<T, Box<dyn std::error::Error>>;

pub struct Node {
    here: Loc,
    process: spec::Node,
    schema: Messages,
    /// The node has sent these messages to itself. Each has the time at which it is due.
    timers: Vec<(u64, Msg)>,
    /// These actions are enabled. Each has the time from which it may happen.
    actions: BTreeMap<Msg, u64>,
}

impl Node {
    pub fn start(params: &Fixed<Params>, here: Loc, host: &mut impl Host) -> Fallible<Self> {
        let process = spec::at(params, here)?.ok_or("no process runs at this location")?;
        process.storage().shape?;
        let schema = Messages::new();
        let mut node = Self { here, process, schema, timers: Vec::new(), actions: BTreeMap::new() };
        if let Some(stored) = host.load() {
            node.restore(&stored, host.now_ms())?;
            match schema::restart(&node.schema) {
                Some(restarted) => node.handle(restarted, host)?,
                None => node.update_actions(host.now_ms())?,
            }
        } else {
            node.handle(node.schema.boot(), host)?;
        }
        Ok(node)
    }

    /// Handles a message from the transport. The node can go on after an error.
    pub fn receive(&mut self, bytes: &[u8], host: &mut impl Host) -> Fallible {
        let mut input = Reader::new(bytes);
        let msg = self.schema.decode(&mut input)?;
        input.finish()?;
        if self.schema.is_action(&msg) || schema::restart(&self.schema).as_ref() == Some(&msg) {
            return Err("only the node itself causes this event".into());
        }
        self.handle(msg, host)
    }

    /// Handles one timer or action that is due, if there is one.
    pub fn poll(&mut self, host: &mut impl Host) -> Fallible {
        let now_ms = host.now_ms();
        let timer = self.timers.extract_if(.., |(due_ms, _)| *due_ms <= now_ms).next();
        if let Some((_, msg)) = timer {
            return self.handle(msg, host);
        }
        let action = self.actions.extract_if(.., |_, due_ms| *due_ms <= now_ms).next();
        action.map_or(Ok(()), |(msg, _)| self.handle(msg, host))
    }

    fn handle(&mut self, msg: Msg, host: &mut impl Host) -> Fallible {
        let mut effects = Effects::new();
        self.process.step(msg, &mut effects)?;
        let (own, leaving): (Vec<_>, Vec<_>) = effects.drain().partition(|it| it.to == self.here);
        self.timers.extend(own.into_iter().map(|it| (host.now_ms() + it.delay_ms, it.msg)));
        self.timers.sort_by_key(|(due_ms, _)| *due_ms);
        // The state is stored first, so the node never forgets why it has sent a message.
        host.store(self.save(host.now_ms()));
        for send in leaving {
            let mut bytes = Vec::new();
            self.schema.encode(&send.msg, &mut bytes);
            host.send(send.to, bytes, send.delay_ms);
        }
        self.update_actions(host.now_ms())
    }

    /// An action that stays enabled keeps its time. Any other action begins to wait anew.
    fn update_actions(&mut self, now_ms: u64) -> Fallible {
        let earlier = std::mem::take(&mut self.actions);
        let mut offers = Effects::new();
        self.process.offer(&mut offers)?;
        for offer in offers.drain() {
            assert!(!self.schema.is_deadline(&offer.msg), "this node does not keep deadlines");
            let due_ms = earlier.get(&offer.msg).copied().unwrap_or(now_ms + offer.delay_ms);
            self.actions.entry(offer.msg).or_insert(due_ms);
        }
        Ok(())
    }

    fn save(&self, now_ms: u64) -> Vec<u8> {
        let mut stored = self.process.storage().behaviour.to_le_bytes().to_vec();
        self.process.save(&mut stored);
        for (due_ms, msg) in &self.timers {
            wire::put_u64(due_ms.saturating_sub(now_ms), &mut stored);
            self.schema.encode(msg, &mut stored);
        }
        stored
    }

    fn restore(&mut self, stored: &[u8], now_ms: u64) -> Fallible {
        let version = self.process.storage().behaviour.to_le_bytes();
        let state = stored.strip_prefix(&version).ok_or("another version has stored this state")?;
        let mut input = Reader::trusting(state);
        self.process.restore(&mut input)?;
        while input.remaining() > 0 {
            self.timers.push((now_ms + input.take_u64()?, self.schema.decode(&mut input)?));
        }
        Ok(())
    }
}
