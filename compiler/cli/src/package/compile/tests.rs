//! Tests.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::{compile, deliver, program};

#[test]
fn cargo_says_where_the_program_is() {
    let artifact = r#"{"reason":"compiler-artifact","executable":"/some/where/ring"}"#;
    let library = r#"{"reason":"compiler-artifact","executable":null}"#;
    let end = r#"{"reason":"build-finished","success":true}"#;
    let found = program(format!("{library}\n{artifact}\n{end}\n").as_bytes()).unwrap();
    assert_eq!(found, Path::new("/some/where/ring"));
    assert!(program(b"").is_err());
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
        assert_eq!(deliver(&built, &place, &own).unwrap(), path);
        assert_eq!(fs::read_to_string(&path).unwrap(), text);
    }
    assert_eq!(fs::read_dir(path.parent().unwrap()).unwrap().count(), 1);
    // A program that was built in its own folder is not copied.
    assert_eq!(deliver(&path, &own, &own).unwrap(), path);
    fs::remove_dir_all(folder).unwrap();
}

#[test]
#[ignore = "slow"]
fn packages_of_one_name_get_their_own_programs_from_a_shared_target_folder() {
    let folder = tempfile::tempdir().unwrap();
    let manifest = "[package]\nname = \"namesake\"\nedition = \"2024\"\n[workspace]\n";
    for project in ["a", "b"] {
        let package = folder.path().join(project);
        let main = format!("fn main() {{ print!({project:?}) }}");
        fs::create_dir_all(package.join("src")).unwrap();
        fs::write(package.join("Cargo.toml"), manifest).unwrap();
        fs::write(package.join("src/main.rs"), main).unwrap();
    }
    for project in ["a", "b", "a"] {
        let program = compile(&folder.path().join(project), &folder.path().join("shared")).unwrap();
        assert_eq!(Command::new(program).output().unwrap().stdout, project.as_bytes());
    }
}
