//! Tests.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use walkdir::WalkDir;

use super::{Files, built_program_path, compile_in_cache, copy_program};

#[test]
fn cargo_says_where_the_program_is() {
    let artifact = r#"{"reason":"compiler-artifact","executable":"/some/where/ring"}"#;
    let library = r#"{"reason":"compiler-artifact","executable":null}"#;
    let end = r#"{"reason":"build-finished","success":true}"#;
    let found = built_program_path(format!("{library}\n{artifact}\n{end}\n").as_bytes()).unwrap();
    assert_eq!(found, Path::new("/some/where/ring"));
    assert!(built_program_path(b"").is_err());
}

#[test]
fn a_program_is_copied_to_its_package() {
    let folder = std::env::temp_dir().join(format!("evc-deliver-{}", std::process::id()));
    let place = folder.join("shared");
    let own = folder.join("ring/target");
    let built = place.join("some-target/release/ring");
    fs::create_dir_all(built.parent().unwrap()).unwrap();
    let path = own.join("some-target/release/ring");
    for text in ["old", "new", "new"] {
        fs::write(&built, text).unwrap();
        assert_eq!(copy_program(&built, &place, &own).unwrap(), path);
        assert_eq!(fs::read_to_string(&path).unwrap(), text);
    }
    assert_eq!(fs::read_dir(path.parent().unwrap()).unwrap().count(), 1);
    fs::remove_dir_all(folder).unwrap();
}

/// Builds a package whose program prints the name of its project, and runs that program.
fn build_and_run(shared: &Path, projects: &Path, project: &str) {
    let manifest = "[package]\nname = \"namesake\"\nedition = \"2024\"\n[workspace]\n";
    let main = format!("fn main() {{ print!({project:?}) }}");
    let files = Files(vec![("Cargo.toml".into(), manifest.into()), ("src/main.rs".into(), main)]);
    let folder = projects.join(project);
    let program = compile_in_cache(Some(shared), &folder, &files).unwrap();
    assert!(program.starts_with(folder));
    assert_eq!(Command::new(program).output().unwrap().stdout, project.as_bytes());
}

#[test]
#[ignore = "slow"]
fn packages_of_one_name_get_their_own_programs() {
    let folder = tempfile::tempdir().unwrap();
    let shared = folder.path().join("shared");
    let build = |project| build_and_run(&shared, folder.path(), project);
    std::thread::scope(|scope| {
        for project in ["a", "b", "c"] {
            scope.spawn(move || build(project));
        }
    });
    build("a");
    // The clock has been set back, so all that cargo has written seems newer than the next text.
    let future = fs::metadata(&shared).unwrap().modified().unwrap() + Duration::from_hours(1);
    for file in WalkDir::new(&shared).into_iter().map(Result::unwrap) {
        if file.file_type().is_file() {
            fs::File::open(file.path()).unwrap().set_modified(future).unwrap();
        }
    }
    build("b");
}

#[test]
#[ignore = "slow"]
fn a_package_is_built_although_the_cache_cannot_be_written() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("no folder");
    fs::write(&file, "").unwrap();
    build_and_run(&file.join("shared"), folder.path(), "a");
}
