//! Claims as text, and what their form says.

use evc_base::SourceMap;
use evc_reference::Reference;
use evc_sema::{Includes, Library, Others};

use crate::{is_promise, observed};

/// A specification that must be free of errors.
fn reference(text: &str) -> Reference {
    let mut sources = SourceMap::new();
    let file = sources.add("test.evml", text);
    let (program, mut findings) = evc_syntax::parse(file, text);
    let library = evc_stdlib::LIBRARY.iter().map(|(name, text)| {
        let file = sources.add_library(*name, *text);
        evc_syntax::parse(file, text).0
    });
    let library: Vec<_> = library.collect();
    let library = Library { files: &library, ..Library::default() };
    let others = Others { library, includes: &Includes::default() };
    let (hir, found) = evc_sema::analyse_with(&program, others);
    findings.extend(found);
    assert!(findings.is_empty(), "{findings:#?}");
    Reference::new(&hir, &sources, &[]).unwrap()
}

#[test]
fn only_complete_runs_violate_what_later_events_can_fulfil() {
    let text = "specification posts
         input send : Int
         internal deliver : Int
         let past = forall e : Event. forall n : Int. deliver'base observes n @ e =>
           (exists d : Event. (d before e) /\\ send'base observes n @ d) ;;
         let now = forall e : Event. forall n : Int. deliver'base observes n @ e =>
           (exists d : Event. (d l-before e \\/ d = e) /\\ send'base observes n @ d) ;;
         let later = forall e : Event. forall n : Int. send'base observes n @ e =>
           (exists d : Event. (e before d) /\\ deliver'base observes n @ d) ;;
         let ever = forall e : Event. forall n : Int. send'base observes n @ e =>
           (exists d : Event. deliver'base observes n @ d) ;;
         let some = exists e : Event. exists n : Int. send'base observes n @ e ;;
         let never = not (exists e : Event. exists n : Int. send'base observes n @ e) ;;
         let same = forall d e : Event. forall m n : Int.
           send'base observes m @ d /\\ send'base observes n @ e => m = n ;;
         let named = later ;;
         main Null";
    let reference = reference(text);
    let is_promise = |name: &&str| is_promise(&reference, reference.claim(name).unwrap()).unwrap();
    let all = ["past", "now", "later", "ever", "some", "never", "same", "named"];
    let promises: Vec<_> = all.into_iter().filter(is_promise).collect();
    assert_eq!(promises, ["later", "ever", "some", "named"]);
}

#[test]
fn predicates_with_parameters_are_seen_through() {
    let text = "specification posts
         input send : Int
         internal deliver : Int
         let sent n e = exists d : Event. (d before e) /\\ send'base observes n @ d ;;
         let all = forall e : Event. forall n : Int. deliver'base observes n @ e => sent n e ;;
         let both = forall e : Event. if location e = location e then all else all ;;
         main Null";
    let reference = reference(text);
    let count = |name| observed(&reference, reference.claim(name).unwrap()).unwrap().len();
    assert_eq!([count("all"), count("both")], [2, 2]);
}
