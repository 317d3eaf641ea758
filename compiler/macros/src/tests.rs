//! Tests of the expansion as a function of tokens.

use std::path::Path;

use evc_base::Position;
use evc_driver::{Analysis, Disk, LoadError, Loader};
use proc_macro2::TokenStream;
use quote::quote;

use crate::expand::{Call, analyse, expand};
use crate::tokens::Tokens;

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples");

const START: Position = Position { line: 1, column: 1 };

const PING: &str = "specification ping\n\
    parameter server : Loc\n\
    input ping : Loc\n\
    output pong : Unit\n\
    let answer slf client = {pong'send client ()} ;;\n\
    main (answer o (ping'base)) @ {server}\n";

/// Expands in a package whose folder is that of the examples. Outside a compiler no token has a
/// place: all are at the beginning.
fn expanded(tokens: TokenStream) -> TokenStream {
    expanded_in(Some(Path::new(EXAMPLES)), tokens)
}

/// Expands, and asserts that a command gives the same IR for the same tokens, or also none.
fn expanded_in(root: Option<&Path>, tokens: TokenStream) -> TokenStream {
    let place_of = |_| START..START;
    let call = Call { root, file: "main.rs", place_of };
    if let Some(folder) = root {
        let ir = |analysis: Analysis| {
            evc_driver::lower(&analysis).ok().map(|system| evc_driver::dump::ir(&system))
        };
        let of_macro = analyse(&Tokens::new(tokens.clone(), place_of), call).ok().and_then(ir);
        let package = Package { folder, main: format!("event_class! {{ {tokens} }}") };
        assert_eq!(ir(evc_driver::analyse(&package, "src/main.rs").unwrap()), of_macro);
    }
    expand(tokens, call)
}

/// A folder as a command sees it, with a manifest and with this text in `src/main.rs`.
struct Package<'p> {
    folder: &'p Path,
    main: String,
}

impl Loader for Package<'_> {
    fn load(&self, path: &str) -> Result<String, LoadError> {
        match path {
            "Cargo.toml" => Ok("[package]".to_owned()),
            "src/main.rs" => Ok(self.main.clone()),
            _ => Disk.load(self.folder.join(path).to_str().unwrap()),
        }
    }
}

/// The items, which must be Rust.
fn items(tokens: TokenStream) -> Vec<syn::Item> {
    let text = tokens.to_string();
    syn::parse2::<syn::File>(tokens).unwrap_or_else(|error| panic!("{error}: {text}")).items
}

/// The texts of the errors that are all there is.
fn errors(tokens: TokenStream) -> Vec<String> {
    let text = |item: syn::Item| match item {
        syn::Item::Macro(item)
            if item.mac.path.segments.last().unwrap().ident == "compile_error" =>
        {
            syn::parse2::<syn::LitStr>(item.mac.tokens).unwrap().value()
        }
        other => panic!("expected errors only, got {}", quote!(#other)),
    };
    items(tokens).into_iter().map(text).collect()
}

/// Cites where some words stand in the literal of a text, whose line breaks are escapes.
fn place_in(text: &str, words: &str) -> String {
    format!("main.rs:1:{}:", quote!(#text).to_string().find(words).unwrap() + 1)
}

fn has_struct(items: &[syn::Item], name: &str) -> bool {
    items.iter().any(|item| matches!(item, syn::Item::Struct(item) if item.ident == name))
}

#[test]
fn a_text_becomes_items() {
    assert!(has_struct(&items(expanded(quote!(#PING))), "Node"));
    assert!(has_struct(&items(expanded(quote!(#PING,))), "Node"));
    let raw: TokenStream = format!("r##\"{PING}\"##").parse().unwrap();
    assert!(has_struct(&items(expanded(raw)), "Node"));
}

#[test]
fn a_text_needs_no_folder() {
    assert!(has_struct(&items(expanded_in(None, quote!(#PING))), "Node"));
}

#[test]
fn a_file_becomes_items_and_is_watched() {
    let tokens = expanded(quote!(file = "leader-ring/leader-ring.evml"));
    let path = format!("{EXAMPLES}/leader-ring/leader-ring.evml");
    let watched = quote!(
        const _: &[u8] = ::core::include_bytes!(#path);
    );
    assert!(tokens.to_string().starts_with(&watched.to_string()), "{tokens}");
    assert!(has_struct(&items(tokens), "Node"));
}

#[test]
fn errors_name_their_place_in_the_text() {
    let wrong = PING.replace("client ()", "clientt ()").replace(": Unit", ": Unti");
    let errors = errors(expanded(quote!(#wrong)));
    assert_eq!(errors.len(), 2, "{errors:?}");
    assert!(errors[0].starts_with(&format!("{} error[EV", place_in(&wrong, "Unti"))), "{errors:?}");
    assert!(errors[1].starts_with(&place_in(&wrong, "clientt")), "{errors:?}");
    assert!(errors[1].contains("`clientt`"), "{errors:?}");
    assert!(errors[1].contains("\n  help: "), "{errors:?}");
    assert!(!errors[1].ends_with('\n'), "{errors:?}");
}

#[test]
fn errors_show_the_other_places_too() {
    let twice = PING.replace("output pong", "input ping : Int\noutput pong");
    let errors = errors(expanded(quote!(#twice)));
    assert!(errors[0].starts_with(&place_in(&twice, "ping : Int")), "{errors:?}");
    assert!(errors[0].contains(&place_in(&twice, "ping : Loc")), "{errors:?}");
}

#[test]
fn a_text_without_main_is_no_module() {
    let errors = errors(expanded(quote!("specification ping\ninput ping : Loc\n")));
    assert!(errors[0].contains("main"), "{errors:?}");
}

#[test]
fn a_file_that_is_not_there_is_an_error() {
    let found = errors(expanded(quote!(file = "none.evml")));
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].contains("examples/none.evml"), "{found:?}");
    let found = errors(expanded_in(None, quote!(file = "none.evml")));
    assert!(found[0].contains("CARGO_MANIFEST_DIR"), "{found:?}");
}

#[test]
fn other_arguments_are_told_the_forms() {
    let wrong = [
        quote!(),
        quote!(7),
        quote!(file),
        quote!(file = spec),
        quote!(path = "spec.evml"),
        quote!("a" "b"),
        quote!(file = "a", "b"),
    ];
    for tokens in wrong {
        let text = tokens.to_string();
        let errors = errors(expanded(tokens));
        assert_eq!(errors.len(), 1, "{text}");
        assert!(errors[0].contains("event_class!(file = \"spec.evml\")"), "{text}: {errors:?}");
        assert!(errors[0].contains("event_class!(\"…\")"), "{text}: {errors:?}");
    }
}

#[test]
fn tokens_become_items() {
    let tokens = expanded(quote!(
        specification ping
        parameter server : Loc
        input ping : Loc
        output pong : Unit
        let answer slf client = {pong::send client ()};;
        main (answer o (ping::base)) @ {server}
    ));
    // The documentation names the Rust file.
    assert!(tokens.to_string().contains("`main.rs:1`"), "{tokens}");
    assert!(has_struct(&items(tokens), "Node"));
}

#[test]
fn a_newer_name_of_the_library_is_the_programs_own_unless_it_is_imported() {
    let tokens = expanded(quote!(
        specification ping
        import length list_size
        parameter server : Loc
        input set_map : Loc
        output pong : Int
        let answer slf client = bag_map (pong::send client) {list_size [1]; length [2]};;
        main (answer o (set_map::base)) @ {server}
    ));
    let text = tokens.to_string();
    assert!(text.contains("\"set_map\"") && !text.contains("set-map"), "{text}");
    assert!(has_struct(&items(tokens), "Node"));
}

#[test]
fn errors_in_tokens_are_all_told() {
    let errors = errors(expanded(quote!(
        specification ping
        parameter server : Loc
        input ping : Loc
        output pong : Unti
        let answer slf client = bag_mop (fn x => pong::send client x) {()};;
        main (answr o (ping::base)) @ {server}
    )));
    assert_eq!(errors.len(), 3, "{errors:?}");
    assert!(errors[0].contains("`Unti` [EV"), "{errors:?}");
    assert!(errors[1].contains("`bag_mop`"), "{errors:?}");
}

#[test]
fn tokens_include_files() {
    let folder = std::env::temp_dir().join(format!("evc-macros-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    let part = folder.join("part.evml");
    let outer = || {
        expanded_in(
            Some(&folder),
            quote!(
                specification outer
                parameter server : Loc
                include part where client = server
                main part_main @ {server}
            ),
        )
    };
    let text = "specification part\nparameter client : Loc\ninput ask : Int\noutput told : Int\n\
                let reply slf n = {told'send client (n + n)} ;;\nmain reply o (ask'base)\n";
    let missing = errors(outer());
    assert!(missing[0].contains("part.evml"), "{missing:?}");

    std::fs::write(&part, text.replace("n + n", "n + m")).unwrap();
    let wrong = errors(outer());
    assert_eq!(wrong.len(), 1, "{wrong:?}");
    assert!(wrong[0].starts_with("part.evml:5:42: error[EV0101]"), "{wrong:?}");

    std::fs::write(&part, text).unwrap();
    let tokens = outer();
    let path = part.to_str().unwrap();
    assert!(tokens.to_string().contains(&quote!(::core::include_bytes!(#path)).to_string()));
    assert!(has_struct(&items(tokens), "Node"));
    std::fs::remove_dir_all(folder).unwrap();
}
