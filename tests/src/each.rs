//! One test for each file or folder of a kind, so that the runner selects, spreads and times them.

/// Declares a test for each name, which calls a function with the path of that name, and a test
/// that the names are those of the paths.
///
/// The first two arguments are functions: one lists the paths, and one checks a path. The names
/// follow, as [`name`] spells them, each with its tier if it has one.
#[macro_export]
macro_rules! test_each {
    (paths: $paths:path, check: $check:path, $($(#[$tier:meta])* $name:ident,)+) => {
        $(
            #[test]
            $(#[$tier])*
            fn $name() {
                $check(&$crate::each::find($paths(), stringify!($name)));
            }
        )+

        #[test]
        fn each_has_its_test() {
            $crate::each::assert_listed(&$paths(), &[$(stringify!($name)),+]);
        }
    };
}

/// The name of the test of a path: `log_lines` for `tests/verdicts/log-lines`.
pub fn name(path: &str) -> String {
    let (_, file) = path.rsplit_once('/').expect("the path begins at the repository's root");
    let stem = file.split_once('.').map_or(file, |(stem, _)| stem);
    stem.to_lowercase().replace('-', "_")
}

/// The path that a test is named after.
pub fn find(paths: Vec<String>, test: &str) -> String {
    let found = paths.into_iter().find(|path| name(path) == test);
    found.unwrap_or_else(|| panic!("no file is named `{test}`: remove it from `test_each!`"))
}

/// Fails unless each path has a test of its own.
#[track_caller]
pub fn assert_listed(paths: &[String], tests: &[&str]) {
    for path in paths {
        let test = name(path);
        assert!(tests.contains(&&*test), "{path} has no test: add `{test},` to `test_each!`");
    }
    assert_eq!(paths.len(), tests.len(), "two paths have one name, or a name has no path");
}
