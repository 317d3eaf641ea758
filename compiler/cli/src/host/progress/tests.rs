use super::*;

#[test]
fn the_line_of_progress_says_only_what_is_known() {
    let progress = Progress { states: 900, waiting: 7, depth: 4, ..Progress::default() };
    let ending = |bytes, left| {
        let line = progress_line(&progress, 9.0, bytes, left);
        line.strip_prefix("900 states, 7 waiting, depth 4, 100 states/s").unwrap().to_owned()
    };
    assert_eq!(ending(0, None), "");
    assert_eq!(ending(1, None), ", 1 MiB");
    assert_eq!(ending(5 << 20, Some(1.2)), ", 5 MiB, at most 2 s more");
    assert_eq!(ending(0, Some(130.0)), ", at most 3 min more");
    assert_eq!(ending(0, Some(7300.0)), ", at most 3 h more");
}
