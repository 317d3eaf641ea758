//! The shop sells its only ticket twice.

use evc_api::{Answer, Disk, Plain, Specification, verify};

#[test]
fn the_shop_has_a_mistake() -> evc_api::Result {
    let specification = Specification::load(Disk, "../../examples/shop/shop.evml")?;
    let deployment = specification.configure("../../examples/shop/shop.toml")?;
    let report = verify(&deployment, &verify::Settings::default(), &Plain)?;
    assert_eq!(report.answer(), Answer::No, "{report}");
    Ok(())
}
