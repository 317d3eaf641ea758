//! The list of all shortcuts: the arguments by which a search skips runs.
//!
//! Each [`Shortcut`] has [needs](Need), and each [`Feature`] of a search breaks some needs. A
//! search takes a shortcut only if none of its features breaks one of its needs. So a new feature
//! says here what it breaks, and a new shortcut what it needs; neither has to know of the others.
//!
//! A run is a sequence of events. So reading a lost message as a late one skips no run, and neither
//! does a network with additional runs, whose counterexamples are repeated on the real one.

use std::collections::BTreeSet;

use evc_deployment::{Deployment, Environment};
use evc_search::{Delays, Links, Network};

/// An argument by which a search skips runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Shortcut {
    /// A claim that holds for each process in isolation, whatever messages arrive, needs no search.
    Proof,
    /// One process stands for all with the same future behaviour, and messages without further
    /// effect are dropped.
    Alike,
    /// One order of independent steps stands for all orders.
    Order,
    /// The internal steps of a node are merged with its next visible step.
    Transactions,
    /// One state stands for all that differ only in the names of interchangeable nodes.
    Symmetry,
    /// A state with more messages in flight stands for one with fewer.
    Saturation,
    /// A node without a process boots only when a message waits for it.
    Boots,
    /// A message that Byzantine nodes can replay is not kept in flight: the replay stands for it.
    Replay,
    /// One Byzantine message stands for all with the same effect, and those without effect are not
    /// sent.
    Lies,
    /// `before` is read as "earlier in the run". If an event is earlier but no cause, the steps can
    /// be exchanged, and the search meets that run, too.
    Earlier,
    /// A message beyond the user's limit on copies is dropped, as if it were late for ever. If a
    /// need is broken, the limit stays, and each counterexample has to do without it.
    Copies,
}

/// A condition under which a shortcut loses no violation, and adds none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    /// Two steps can be exchanged if neither causes the other.
    StepsCommute,
    /// A step can be put off, because nothing that happens elsewhere prevents it.
    StepsCanWait,
    /// Only the observations of steps matter, and not the states between steps of several nodes.
    NodesAreIndependent,
    /// Nothing waits for a node to boot, except the messages to it.
    BootsCanWait,
    /// A step matters only by its next process, its sends and its observations.
    EffectsAreAll,
    /// Processes that claims cannot tell apart have the same future in the system.
    EqualProcessesStayEqual,
    /// Renaming nodes turns a run into a run with the same verdict.
    NamesDoNotMatter,
    /// A further message in flight prevents no step, and no end of a run.
    MessagesCanWait,
    /// A state with more messages in flight has all the continuations that the search has to see.
    MoreMessagesAreBetter,
    /// States are visited breadth first.
    BreadthFirst,
    /// All orders of steps are explored.
    AllOrders,
    /// The verdict is about all states on any network.
    AnyNetwork,
    /// The values that occur in runs may be overestimated.
    ValuesMayBeEstimated,
}

impl Shortcut {
    /// All shortcuts.
    pub const ALL: [Self; 11] = [
        Self::Proof,
        Self::Alike,
        Self::Order,
        Self::Transactions,
        Self::Symmetry,
        Self::Saturation,
        Self::Boots,
        Self::Replay,
        Self::Lies,
        Self::Earlier,
        Self::Copies,
    ];

    /// Returns the shortcuts that `--plain` turns off: all but the user's own bound.
    pub fn optional() -> BTreeSet<Self> {
        Self::ALL.into_iter().filter(|shortcut| *shortcut != Self::Copies).collect()
    }

    /// Returns the conditions under which the shortcut is sound.
    pub fn needs(self) -> &'static [Need] {
        use Need::*;
        match self {
            Self::Proof => &[AnyNetwork, ValuesMayBeEstimated],
            Self::Alike => &[EffectsAreAll, EqualProcessesStayEqual, ValuesMayBeEstimated],
            Self::Order => &[
                StepsCommute,
                StepsCanWait,
                NodesAreIndependent,
                EffectsAreAll,
                BreadthFirst,
                ValuesMayBeEstimated,
            ],
            Self::Transactions => {
                &[StepsCommute, StepsCanWait, EffectsAreAll, BreadthFirst, ValuesMayBeEstimated]
            }
            Self::Symmetry => &[NamesDoNotMatter, EffectsAreAll, BreadthFirst],
            Self::Saturation => {
                &[MessagesCanWait, MoreMessagesAreBetter, EffectsAreAll, BreadthFirst]
            }
            Self::Boots => &[BootsCanWait],
            Self::Replay | Self::Lies => &[EffectsAreAll],
            Self::Earlier => &[StepsCommute, AllOrders],
            Self::Copies => &[MessagesCanWait],
        }
    }

    /// Returns the name by which `--without` refers to the shortcut, if it can be turned off.
    pub fn name(self) -> Option<&'static str> {
        Some(match self {
            Self::Proof => "proof",
            Self::Alike => "alike",
            Self::Order | Self::Transactions => "order",
            Self::Symmetry => "symmetry",
            Self::Saturation => "saturation",
            Self::Boots => "boots",
            Self::Replay => "replay",
            Self::Lies => "lies",
            Self::Earlier => "earlier",
            Self::Copies => return None,
        })
    }
}

/// Declares [`Feature`] from one row for each feature, so that none can lack its reason or the
/// needs that it breaks.
macro_rules! features {
    ($($name:ident, $reason:literal, [$($need:ident),*];)+) => {
        /// A property of a search on which a verdict can depend.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum Feature {
            $(#[doc = concat!("In this search, ", $reason, ".")] $name,)+
        }

        impl Feature {
            /// All features.
            pub const ALL: &[Self] = &[$(Self::$name),+];

            /// Describes the feature as the reason for which a shortcut is not taken.
            pub fn reason(self) -> &'static str {
                match self {
                    $(Self::$name => $reason,)+
                }
            }

            /// Returns the needs that do not hold in a search with this feature.
            pub fn breaks(self) -> &'static [Need] {
                match self {
                    $(Self::$name => &[$(Need::$need),*],)+
                }
            }
        }
    };
}

// A report names the first feature that excludes a shortcut.
features! {
    Undelivered, "the search has to count undelivered messages", [EffectsAreAll];
    Bound, "the bound has to be checked in every state",
        [StepsCommute, NamesDoNotMatter, MoreMessagesAreBetter, AnyNetwork];
    OtherOrder, "the search is not breadth first", [BreadthFirst];
    MixedRuns, "a mixed run has one order of steps", [AllOrders, BreadthFirst];
    Restarts, "nodes restart", [StepsCanWait, EqualProcessesStayEqual];
    NoticedRestarts, "nodes notice their restarts", [AnyNetwork];
    OrderedLinks, "links keep their order", [MessagesCanWait];
    BrokenOrder, "a crash ends the order of links", [StepsCommute];
    BlockingCuts, "a cut link can lose any message", [StepsCanWait];
    TimedDelays, "delays are timed",
        [StepsCommute, MessagesCanWait, BootsCanWait, NamesDoNotMatter];
    Deadlines, "deadlines make the order of steps matter", [StepsCommute, BootsCanWait];
    CompleteRuns, "messages have to arrive", [MessagesCanWait, BootsCanWait];
    Liars, "there are Byzantine nodes",
        [NodesAreIndependent, NamesDoNotMatter, MoreMessagesAreBetter, BootsCanWait];
    LiarsInRefinement, "there are Byzantine nodes, which use values that a refinement hides",
        [EqualProcessesStayEqual];
    CountedCopies, "`copies` makes the order of messages matter", [StepsCommute];
    Copies, "`copies` limits the messages of a node to itself", [NodesAreIndependent];
    DepthLimit, "the search has a depth limit", [StepsCanWait, MoreMessagesAreBetter];
    Refinement, "a refinement depends on the order of steps", [NodesAreIndependent];
    GlobalInvariants, "a global invariant has to be checked in every state", [NodesAreIndependent];
    ClassArguments, "each value that occurs is an argument of a class", [NamesDoNotMatter];
    ArgumentsFromStates, "the arguments of a class come from states", [ValuesMayBeEstimated];
    // These belong to processes, messages or budgets, which are parts of each state.
    Losses, "messages are lost", [];
    Duplicates, "messages are duplicated", [];
    Stops, "nodes stop", [];
    Clients, "clients send requests", [];
    Upgrade, "nodes are upgraded", [];
    Filter, "`[verify.only]` removes messages", [];
    Forgetting, "`[verify.forget]` drops data", [];
    Faults, "steps may have run-time errors", [];
    Fairness, "some actions are fair", [];
}

impl Feature {
    /// Returns whether the feature breaks a need of `shortcut`.
    pub fn excludes(self, shortcut: Shortcut) -> bool {
        self.breaks().iter().any(|need| shortcut.needs().contains(need))
    }
}

/// The features of one search.
#[derive(Clone, Default)]
pub(crate) struct Features(BTreeSet<Feature>);

impl Features {
    /// Returns the features that `deployment` has on `network`.
    pub(crate) fn of_system(deployment: &Deployment, network: Network) -> Self {
        // Neither pattern has `..`, so that a new setting does not compile until it is read here.
        let Network {
            links,
            delays,
            drop,
            duplicate,
            crash,
            recovery: _,
            copies,
            due: _,
            lies,
            expects,
            drift,
        } = network;
        let Environment {
            is_ordered: _,
            drop: _,
            dup: _,
            stops,
            crashes: _,
            kept: _,
            cuts,
            drift: _,
        } = &deployment.environment;
        let configuration = &deployment.configuration;
        let is_ordered = links == Links::Fifo;
        let has_copies = copies != Network::ANY;
        // A message that stays in flight suppresses an equal one whenever that is sent.
        let messages_stay = !is_ordered && duplicate == Network::ANY;
        Self::default()
            .with(Feature::Bound, configuration.suite.bound.is_some())
            .with(Feature::Restarts, crash > 0)
            .with(Feature::NoticedRestarts, deployment.notices_restarts())
            .with(Feature::OrderedLinks, is_ordered)
            .with(Feature::BrokenOrder, is_ordered && crash > 0)
            .with(Feature::BlockingCuts, network.waits() && !cuts.is_empty())
            .with(Feature::TimedDelays, delays == Delays::Timed)
            .with(Feature::Deadlines, drift.is_some())
            .with(Feature::CompleteRuns, expects)
            .with(Feature::Liars, !deployment.liars.is_empty() && lies > 0)
            .with(Feature::CountedCopies, has_copies && !messages_stay)
            .with(Feature::Copies, has_copies)
            .with(Feature::Losses, drop > 0 || !cuts.is_empty())
            .with(Feature::Duplicates, duplicate > 0)
            .with(Feature::Stops, stops.count > 0)
            .with(Feature::Clients, !configuration.clients.is_empty())
            .with(Feature::Filter, !configuration.only.is_empty())
            .with(Feature::Forgetting, !configuration.forget.is_empty())
            .with(Feature::Fairness, deployment.analysis.hir.messages.iter().any(|it| it.is_fair()))
    }

    /// Adds `feature` if the search `has` it.
    #[must_use]
    pub(crate) fn with(mut self, feature: Feature, has: bool) -> Self {
        if has {
            self.0.insert(feature);
        }
        self
    }

    /// Returns whether the search has `feature`.
    pub(crate) fn has(&self, feature: Feature) -> bool {
        self.0.contains(&feature)
    }

    /// Returns the first feature that breaks a need of `shortcut`.
    pub(crate) fn obstacle_to(&self, shortcut: Shortcut) -> Option<Feature> {
        self.0.iter().copied().find(|feature| feature.excludes(shortcut))
    }
}
