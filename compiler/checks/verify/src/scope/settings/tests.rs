use evc_config::{Byzantine, Failures, Limits};
use evc_deployment::Deployment;
use evc_driver::{Memory, config};
use evc_search::{Delays, Links, Network};

use super::{Resources, Settings};
use crate::error::{Conflict, Outcome, VerifyError};
use crate::scope::Scope;

const NODES: &str = "[locations]\na = '127.0.0.1:7001'\nb = '127.0.0.1:7002'\n";

/// The scope of settings for two nodes, with further tables in their configuration.
fn resolve(settings: Settings, tables: &str) -> Outcome<Scope> {
    let mut files = Memory::default();
    files.insert("f.evml", "specification f\nmain Null\n");
    let analysis = evc_driver::analyse(&files, "f.evml").expect("the text is in memory");
    let mut sources = analysis.sources.clone();
    let (configuration, found) =
        config::read(&mut sources, &analysis.hir, "f.toml", &[NODES, tables].concat());
    let deployment = Deployment::prepare(analysis, configuration, sources, found).deployment?;
    let resources = Resources { threads: 1, memory: &|asked| asked.unwrap_or(0), disk: None };
    settings.resolve(deployment, resources)
}

fn scope(tables: &str) -> Scope {
    resolve(Settings::default(), tables).expect("the tables are right")
}

#[test]
fn options_take_precedence_over_verify_and_that_over_environment() {
    let tables = "[environment]\ndrop = 1\ndup = 1\nstops = 1\n\
                  [verify]\ndrop = 2\ndup = 2\ndepth = 7\nmax-states = 8\n";
    let settings = Settings {
        failures: Failures { dup: Some(3), ..Failures::default() },
        limits: Limits { depth: Some(9), ..Limits::default() },
        states_default: Some(100),
        ..Settings::default()
    };
    let bounds = resolve(settings, tables).expect("they fit").bounds;
    assert_eq!([bounds.stops.count, bounds.drop, bounds.network.duplicate], [1, 2, 3]);
    assert_eq!((bounds.depth_max, bounds.states_max), (Some(9), Some(8)));
}

#[test]
fn each_number_of_the_table_becomes_its_bound() {
    let Scope { bounds, .. } = scope(
        "[verify]\ncopies = 1\nlies = 2\nbodies = 3\nlag = 4\nlocal = 5\nmax-states = 6\n\
         depth = 7\nmemory = 8\ntime = 9\n",
    );
    assert_eq!([bounds.network.copies, bounds.network.lies, bounds.lag], [1, 2, 4]);
    assert_eq!((bounds.bodies, bounds.depth_max), (3, Some(7)));
    assert_eq!([bounds.local_max, bounds.states_max, bounds.seconds_max], [5, 6, 9].map(Some));
    assert_eq!([bounds.unreduced_states_max, bounds.memory_max_bytes], [6, 8 << 20]);
}

#[test]
fn failures_that_are_only_delays_need_no_budget() {
    let failures = "[verify]\ndrop = 1\ncrashes = 1\nrecovery = 'kept'\n";
    let budgets = |network: Network| [network.drop, network.crash];
    assert_eq!(budgets(scope(failures).bounds.network), [0, 0]);
    assert_eq!(scope(failures).bounds.lossy().drop, 1);
    assert_eq!(budgets(scope(&[failures, "links = 'fifo'\n"].concat()).bounds.network), [1, 1]);
}

#[test]
fn a_number_of_liars_has_a_case_for_each_set() {
    let cases = |tables| {
        let liars = |case: Scope| case.deployment.liars.iter().map(|loc| loc.name()).collect();
        scope(tables).cases().map(liars).collect::<Vec<String>>()
    };
    assert_eq!(cases("[verify]\nbyzantine = 1\n"), ["a", "b"]);
    assert_eq!(cases("[verify]\nbyzantine = 2\n"), ["ab"]);
    assert_eq!(cases(""), [""]);
}

#[test]
fn no_liars_leave_the_network_as_it_is() {
    let settings = Settings { byzantine: Some(Byzantine::Any(0)), ..Settings::default() };
    let scope = resolve(settings, "[verify]\nlinks = 'fifo'\nbyzantine = 1\n").expect("they fit");
    assert_eq!(
        scope.bounds.network,
        Network {
            links: Links::Fifo,
            recovery: scope.bounds.network.recovery,
            ..Network::RELIABLE
        }
    );
}

#[test]
fn timed_delays_exclude_what_may_happen_at_any_time() {
    let conflict = |tables| match resolve(
        Settings { delays: Some(Delays::Timed), ..Settings::default() },
        tables,
    ) {
        Err(VerifyError::Conflict(conflict)) => Some(conflict),
        _ => None,
    };
    assert_eq!(conflict("[environment]\nstops = 1\n"), Some(Conflict::TimedCrashes));
    assert_eq!(conflict("[verify]\ncrashes = 1\n"), Some(Conflict::TimedCrashes));
    assert_eq!(conflict("[verify]\nbyzantine = 1\n"), Some(Conflict::TimedLiars));
    assert_eq!(conflict("[verify]\ndrop = 1\n"), None);
}
