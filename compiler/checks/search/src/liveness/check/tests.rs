//! Small systems for which it is known which response properties hold.

use evc_runtime::{Effects, Fault, Loc, Process, Send, Value};

use super::*;
use crate::ids::LabelId;
use crate::liveness::response::tests::response;
use crate::model::{Links, Model, Network};
use crate::observer::Monitor;

/// The messages of players.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Ball {
    /// Asks a player to begin.
    Serve,
    /// The other player has to send it back.
    Play,
    /// The game is over.
    Out,
}

/// Sends every ball back. For each `Serve`, an honest player also sends one `Out` to the other
/// player.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Player {
    other: Loc,
    /// Whether it plays for ever.
    plays: bool,
    /// Whether it ends the game.
    ends: bool,
    is_over: bool,
}

impl Process for Player {
    type Msg = Ball;

    fn step(&mut self, msg: Ball, fx: &mut Effects<Ball>) -> Result<(), Fault> {
        match msg {
            Ball::Serve => {
                if self.plays {
                    fx.send(self.other, Ball::Play);
                }
                if self.ends {
                    fx.send(self.other, Ball::Out);
                }
            }
            Ball::Play if !self.is_over => fx.send(self.other, Ball::Play),
            Ball::Play => {}
            Ball::Out => self.is_over = true,
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

fn label(msg: Ball) -> LabelId {
    LabelId::new(msg as u32)
}

/// An observer that sees each message as a label.
struct Watching(Monitor);

impl Observer<Player> for Watching {
    fn label_step(&mut self, _: Loc, msg: &Ball, _: &mut Vec<Send<Ball>>) -> Vec<LabelId> {
        vec![label(*msg)]
    }

    fn rules(&self) -> &Monitor {
        &self.0
    }
}

/// A game in which every serve should be followed by the end.
fn game(plays: bool, ends: bool, network: Network) -> System<Player> {
    let [a, b] = ["a", "b"].map(Loc::new);
    let player = |other| Some(Player { other, plays, ends, is_over: false });
    let model = Model {
        nodes: vec![(a, player(b)), (b, player(a))],
        initial: vec![(a, Ball::Serve)],
        boot: None,
        network,
    };
    System::new(model).unwrap()
}

/// The end follows a serve, if so many nodes may stop.
fn promise(stops: u32) -> Monitor {
    let mut rules = response(label(Ball::Serve), label(Ball::Out));
    rules.allow_stops(crate::Stops::any(stops));
    rules
}

fn liveness(system: &System<Player>, options: &Options) -> LivenessCheck<Player> {
    let mut observer = Watching(Monitor::default());
    LivenessCheck::new(system, &mut observer, options, &mut |_| ControlFlow::Continue(()))
}

/// The number of choices of the violating run, and how many of them repeat, for both values of
/// `Keeping`.
fn breaches(plays: bool, ends: bool, drop: u32) -> [Option<(usize, usize, bool)>; 2] {
    let system = game(plays, ends, Network { drop, ..Network::RELIABLE });
    let mut liveness = liveness(&system, &Options::SAFE);
    assert_eq!(liveness.limit(), None);
    [Keeping::Always, Keeping::Possible].map(|keeping| {
        let found = liveness.runs.violating_run(&promise(0), keeping)?;
        let could_keep = found.could_keep.expect("the search has explored all states");
        Some((found.choices.len(), found.repeated, could_keep))
    })
}

#[test]
fn a_message_that_is_sent_arrives() {
    assert_eq!(breaches(false, true, 0), [None, None]);
    // The ball goes to and fro while the end is in flight, but not for ever.
    assert_eq!(breaches(true, true, 0), [None, None]);
}

#[test]
fn what_is_lost_does_not_arrive() {
    assert_eq!(breaches(false, true, 1), [Some((2, 0, false)); 2]);
    assert_eq!(breaches(true, true, 1), [Some((4, 2, false)); 2]);
}

#[test]
fn what_waits_on_a_link_arrives() {
    let fifo = |drop| Network { links: Links::Fifo, drop, ..Network::RELIABLE };
    for (plays, drop) in [(false, 0), (true, 0), (false, 1), (true, 1)] {
        let system = game(plays, true, fifo(drop));
        let violating_run =
            liveness(&system, &Options::SAFE).runs.violating_run(&promise(0), Keeping::Always);
        assert_eq!(
            violating_run.is_some(),
            drop > 0,
            "plays: {plays}, {drop} are lost: {violating_run:?}"
        );
    }
}

#[test]
fn nobody_answers() {
    assert_eq!(breaches(false, false, 0), [Some((1, 0, false)); 2]);
    assert_eq!(breaches(true, false, 0), [Some((3, 2, false)); 2]);
}

#[test]
fn what_lies_behind_a_limit_is_not_judged() {
    let system = game(true, false, Network::RELIABLE);
    let options = |states_max, depth_max| Options { states_max, depth_max, ..Options::SAFE };
    let mut few = liveness(&system, &options(Some(2), None));
    assert_eq!(few.limit(), Some(Limit::States(2)));
    assert_eq!((few.coverage().states, few.coverage().unexplored), (2, 1));
    assert_eq!(few.runs.violating_run(&promise(0), Keeping::Always), None);
    let mut near = liveness(&system, &options(None, Some(1)));
    assert_eq!(near.limit(), Some(Limit::Depth(1)));
    assert_eq!(near.runs.violating_run(&promise(0), Keeping::Always), None);
    let all = liveness(&system, &options(Some(3), Some(3)));
    assert_eq!(all.limit(), None);
}

#[test]
fn it_counts_what_a_search_counts() {
    let system = game(true, true, Network { drop: 1, duplicate: 1, ..Network::RELIABLE });
    let own = liveness(&system, &Options::SAFE).coverage();
    let mut on = |_: &Progress| ControlFlow::Continue(());
    let found = crate::explore(&system, &[], &Options::SAFE, &mut on).unwrap().coverage;
    let counts = |own: Coverage| (own.states, own.transitions, own.depth, own.unexplored);
    assert_eq!(counts(own), counts(found));
}

#[test]
fn nodes_that_stop_leave_promises_open() {
    // The server has to tell the other player, who may have stopped.
    let system = game(false, true, Network::RELIABLE);
    let mut liveness = liveness(&system, &Options::SAFE);
    let mut found = |stops| liveness.runs.violating_run(&promise(stops), Keeping::Always);
    assert_eq!(found(0), None);
    let one = found(1).expect("the ball may not arrive");
    assert_eq!((one.choices.len(), one.repeated), (1, 0));
    assert_eq!(found(2), found(9), "no more than all can stop");
}

#[test]
fn among_many_states_a_short_cycle_is_found_soon() {
    // Seven balls circulate among four players: 16,384 states, and no run ends.
    let players = ["a", "b", "c", "d"].map(Loc::new);
    let next = players.iter().cycle().skip(1);
    let player = |other: &Loc| Round { next: *other };
    let nodes = players.iter().zip(next).map(|(own, next)| (*own, Some(player(next))));
    let model = Model {
        nodes: nodes.collect(),
        initial: (0..7).map(|ball| (players[0], ball)).collect(),
        boot: None,
        network: Network::RELIABLE,
    };
    let system = System::new(model).unwrap();
    let mut on = |_: &Progress| ControlFlow::Continue(());
    let mut watching = Calls(Monitor::default());
    let mut liveness = LivenessCheck::new(&system, &mut watching, &Options::SAFE, &mut on);
    assert_eq!(liveness.coverage().states, 4_u64.pow(7));
    let [ball, never] = [0, 99].map(LabelId::new);
    let violating_run =
        liveness.runs.violating_run(&response(ball, never), Keeping::Always).unwrap();
    assert!(liveness.runs.is_budget_spent());
    // Each ball has to complete a round.
    assert_eq!((violating_run.choices.len(), violating_run.repeated), (29, 28));
}

/// Passes on every ball.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Round {
    next: Loc,
}

impl Process for Round {
    type Msg = u32;

    fn step(&mut self, ball: u32, fx: &mut Effects<u32>) -> Result<(), Fault> {
        fx.send(self.next, ball);
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

/// An observer that sees each ball as a label.
struct Calls(Monitor);

impl Observer<Round> for Calls {
    fn label_step(&mut self, _: Loc, ball: &u32, _: &mut Vec<Send<u32>>) -> Vec<LabelId> {
        vec![LabelId::new(*ball)]
    }

    fn rules(&self) -> &Monitor {
        &self.0
    }
}
