//! A law: a liar can present a signed value at another place exactly if both places have the same
//! type. Real nodes, the simulator, the checker and the prover all agree on that.

#![cfg(test)]

mod twins;

use std::path::PathBuf;
use std::time::Duration;

use evc_net::handshake::{self, Hello, MessageId};
use evc_net::{Client, Config, frame};
use evc_runtime::canonical::each_signed;
use evc_runtime::rng::Rng;
use evc_runtime::{Digest, Header, Loc, Schema, Signed, Value, text};
use evc_tests::Spec;
use evc_tests::solver::has_solver;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{Ended, end_of, evc, file, folder};
use twins::{DECLARATIONS, Typed};

/// Further places of a signed value `#` in a message.
const PLACES: [(&str, &str); 4] = [
    ("#", "#"),
    ("Parcel", "Full (#)"),
    ("(#) Signed", "sign slf (#)"),
    ("(#) Set", "{(#) -> ()}"),
];

/// The boss signs only receipts. The claim is that nobody shows it an order with its signature.
struct Case {
    folder: PathBuf,
    port: u16,
    order: Typed,
}

impl Case {
    fn new(name: &str, receipt: &Typed, place: &Typed, order: Typed) -> Self {
        let signed = Typed::new("Receipt Signed", "sign slf it");
        let Typed { ty: body_ty, value: body } = place.around(&signed);
        let Typed { ty: receipt_ty, value: asked } = receipt;
        let order_ty = &order.ty;
        let spec = format!(
            "specification twins
import type Map Set Signed
{DECLARATIONS}
parameter boss : Loc
parameter nodes : Loc Bag
parameter readers : Loc Bag
type Receipt = {receipt_ty}
type Order = {order_ty}
data Parcel = Empty | Full of Receipt Signed
input ask : Receipt
input order : Order Signed
output receipt : {body_ty}
output obeyed : Loc
class Answer = (\\slf. \\it. receipt'broadcast readers ({body})) o ask'base ;;
class Ordered = (\\slf. \\it. {{signer it}}) o order'base ;;
let never = forall e : Event. forall who : Loc. Ordered observes who @ e => assert (who <> boss) ;;
guarantee never
main (Answer || ((\\slf. \\who. obeyed'broadcast readers who) o Ordered)) @ nodes\n"
        );
        let proof = "let honest_boss = assert (!(lies boss)) ;;
assume honest_boss
let unsigned = forall it : Order Signed. was-signed it => assert false ;;
let unseen = forall a who : Loc. was-observed Ordered a who => assert (who <> boss) ;;
guarantee unsigned unseen\n";
        let [port, liar, user] = std::array::from_fn(|_| free_port());
        let config = format!(
            "[locations]\nb = '127.0.0.1:{port}'\nx = '127.0.0.1:{liar}'\n\
             user = '127.0.0.1:{user}'\n[groups]\nexternal = ['user']\n\
             [parameters]\nCmd = 'Int'\nDigest = 'Int'\nboss = 'b'\nnodes = '{{b; x}}'\n\
             same_cmd = '(op =)'\nsame_digest = '(op =)'\n\
             readers = '{{x; user}}'\n[[messages]]\nto = 'b'\nheader = 'ask'\nvalue = '{asked}'\n"
        );
        let case = Self { folder: folder(&format!("signed types {name}")), port, order };
        file(&case.folder, "twins.evml", &spec);
        file(&case.folder, "twins.proof", proof);
        file(&case.folder, "twins.toml", &config);
        let signers = case.run("keys b --config twins.toml", "").out;
        file(&case.folder, "twins.toml", &(config + &signers));
        case
    }

    fn run(&self, line: &str, input: &str) -> Ended {
        let arguments: Vec<_> = line.split(' ').collect();
        let ended = end_of(evc(&arguments).current_dir(&self.folder), input.as_bytes());
        assert_ne!(ended.status, Some(2), "{}: {}", self.folder.display(), ended.err);
        ended
    }

    fn passes_in_simulation(&self) -> bool {
        let lines = format!("run 9\nlie x b order: signed b ({})\n", self.order.value);
        let out = self.run("sim twins.evml --byzantine x --lies 0 --interactive", &lines).out;
        let passes = out.contains("never: violated");
        assert!(passes || out.contains("a signature"), "{out}");
        passes
    }

    /// Takes the signature from a receipt of a real node, and sends it back with an order.
    async fn passes_at_node(&self) -> bool {
        let [boss, user] = ["b", "user"].map(Loc::new);
        let config = Config::read(&self.folder.join("twins.toml")).unwrap();
        let schema = Spec::load(&self.folder.join("twins.evml")).program(&config).schema();
        let mut client = Client::open(&config, user, schema.clone()).await.unwrap();
        let mut command = evc(&["run", "twins.evml", "--config", "twins.toml", "--node", "b"]);
        command.arg("--without-peers");
        let node = Node::start(command.current_dir(&self.folder), &self.folder, "b");
        let (_, _, receipt) = client.receive(Duration::from_secs(120)).await.expect("a receipt");

        let order = Signed::new(boss, text::eval(&self.order.value, &|_| None).unwrap());
        each_signed(&receipt, &mut |value, content| {
            if *content == Digest::of(order.content()) {
                order.prove(value.proof().unwrap());
            }
        });
        assert!(order.proof().is_some(), "twins have the same digest");
        let lie = schema.message(&Header::new(["order"]), &Value::Signed(order)).unwrap();
        let hello = Hello {
            fingerprint: schema.fingerprint(),
            from: user,
            to: boss,
            first: MessageId::begin(),
        };
        let mut stream = TcpStream::connect(("127.0.0.1", self.port)).await.unwrap();
        handshake::dial(&mut stream, hello).await.unwrap();
        stream.write_all(&frame::frame(|out| schema.encode(&lie, out)).unwrap()).await.unwrap();
        wait_for("the answer to the lie", || {
            let passes = node.out().contains("obeyed b");
            (passes || node.log().contains("`b` did not sign it")).then_some(passes)
        })
    }

    fn check(&self, passes: bool) {
        let case = self.folder.display();
        assert_eq!(self.passes_in_simulation(), passes, "simulator: {case}");
        assert_eq!(evc_net::block_on(self.passes_at_node()).unwrap(), passes, "node: {case}");
        let search = self.run("verify twins.evml --byzantine x", "");
        assert_eq!(search.status, Some(passes.into()), "checker: {case}\n{}", search.out);
    }
}

#[test]
fn a_type_parameter_is_a_type_of_its_own() {
    for parameter in ["Cmd", "Digest"] {
        let order = Typed::new(parameter, "7");
        Case::new(parameter, &Typed::new("Int", "7"), &Typed::new("#", "#"), order).check(false);
    }
}

fn check_seeds(seeds: std::ops::Range<u64>) {
    let mut outcomes = Vec::new();
    for seed in seeds {
        let rng = &mut Rng::new(seed);
        let [receipt, order] = twins::draw(rng);
        // The prover refuses keys that contain bags.
        let places = if receipt.ty.contains("Bag") { &PLACES[..3] } else { &PLACES };
        let place = Typed::any_container(rng).around(&Typed::any(rng, places));
        let passes = receipt.has_type_of(&order);
        let case = Case::new(&seed.to_string(), &receipt, &place, order);
        case.check(passes);
        if has_solver() {
            let proof = case.run("prove twins.evml --runs 0 --first", "");
            assert_eq!(proof.status != Some(0), passes, "prover: seed {seed}\n{}", proof.out);
        }
        outcomes.push(passes);
    }
    assert!(outcomes.contains(&true) && outcomes.contains(&false));
}

#[test]
#[ignore = "slow"]
fn a_signature_passes_only_with_its_type() {
    check_seeds(0..12);
}

#[test]
#[ignore = "long"]
fn a_signature_passes_only_with_its_type_for_many_types() {
    check_seeds(12..120);
}
