//! The measured protocols as one would write them in Rust without a specification. They exchange
//! the messages of the generated modules, so that their traces can be compared.

use evc_runtime::{Datum, Effects, Fault, Loc, Process, Value};

use crate::{ping_pong, ring};

/// A player of ping-pong.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Player {
    /// Sends pings, and counts the pongs.
    Alice { bob: Loc, client: Loc, pongs: i64 },
    /// Answers pings.
    Bob { alice: Loc },
}

impl Process for Player {
    type Msg = ping_pong::Msg;

    fn step(&mut self, msg: Self::Msg, fx: &mut Effects<Self::Msg>) -> Result<(), Fault> {
        use ping_pong::Msg;
        match (self, msg) {
            (Self::Alice { bob, .. }, Msg::Play(left)) if left > 0 => {
                fx.send(*bob, Msg::Ping(left));
            }
            (Self::Alice { bob, client, pongs }, Msg::Pong(left)) => {
                *pongs += 1;
                if left > 1 {
                    fx.send(*bob, Msg::Ping(left - 1));
                } else {
                    fx.send(*client, Msg::Over(*pongs));
                }
            }
            (Self::Bob { alice }, Msg::Ping(left)) => fx.send(*alice, Msg::Pong(left)),
            _ => {}
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        match self {
            Self::Alice { pongs, .. } => vec![("pongs".to_owned(), pongs.to_value())],
            Self::Bob { .. } => Vec::new(),
        }
    }
}

/// A process of the ring that elects the one with the greatest identifier.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Candidate {
    /// Where it is.
    pub own: Loc,
    /// Its identifier.
    pub uid: i64,
    /// Who is told the result.
    pub client: Loc,
    /// The epoch it takes part in; 0 before the first one.
    pub epoch: i64,
    /// Who is next in the ring.
    pub successor: Loc,
    /// Whether it has voted in the epoch.
    pub voted: bool,
    /// Whether it has declared itself the leader of the epoch.
    pub elected: bool,
}

impl Candidate {
    fn vote(&mut self, fx: &mut Effects<ring::Msg>) {
        if !self.voted {
            fx.send(self.successor, ring::Msg::Propose(self.epoch, self.uid));
            self.voted = true;
        }
    }
}

impl Process for Candidate {
    type Msg = ring::Msg;

    fn step(&mut self, msg: Self::Msg, fx: &mut Effects<Self::Msg>) -> Result<(), Fault> {
        use ring::Msg;
        match msg {
            Msg::Config(epoch, successor) if epoch > self.epoch => {
                (self.epoch, self.successor) = (epoch, successor);
                (self.voted, self.elected) = (false, false);
            }
            Msg::Choose if self.epoch > 0 => self.vote(fx),
            Msg::Propose(epoch, vote) if epoch == self.epoch => {
                self.vote(fx);
                if vote > self.uid {
                    fx.send(self.successor, Msg::Propose(epoch, vote));
                } else if vote == self.uid && !self.elected {
                    self.elected = true;
                    fx.send(self.client, Msg::Leader(epoch, self.own));
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        vec![
            ("epoch".to_owned(), self.epoch.to_value()),
            ("successor".to_owned(), self.successor.to_value()),
            ("voted".to_owned(), self.voted.to_value()),
            ("elected".to_owned(), self.elected.to_value()),
        ]
    }
}
