use super::*;

#[test]
fn every_location_is_found_however_many_there_are() {
    for count in [0, 1, 2, 3, 7, 64, 1000] {
        let locs: Vec<Loc> = (0..count).map(|number| Loc::new(&format!("n{number}"))).collect();
        let place = |index| match index % 3 {
            0 => Place::External,
            _ => Place::Node(NodeId::new(index)),
        };
        let mut places = Places::with_capacity(count);
        for (index, loc) in locs.iter().enumerate() {
            assert!(places.add(*loc, place(index)));
            assert!(!places.add(*loc, Place::External), "the first of equal ones counts");
        }
        for (index, loc) in locs.iter().enumerate() {
            assert_eq!(places.get(*loc), Some(place(index)));
        }
        assert_eq!(places.get(Loc::new("nowhere")), None);
    }
}
