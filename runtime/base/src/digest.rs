//! Digests that tell the versions of a text apart. They do not protect against forgery.

/// FNV-1a over 128 bits, of words that are each followed by a blank. Data folders contain it, so it
/// never changes.
pub fn digest<'w>(words: impl IntoIterator<Item = &'w str>) -> u128 {
    let bytes = words.into_iter().flat_map(|word| word.bytes().chain([b' ']));
    bytes.fold(0x6c62_272e_07bb_0142_62b8_2175_6295_c58d, |hash, byte| {
        (hash ^ u128::from(byte)).wrapping_mul(0x0000_0000_0100_0000_0000_0000_0000_013b)
    })
}
