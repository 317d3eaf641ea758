//! Numbers in one spelling. Integers, ratios, doubles and decimals differ from each other.

/// The greatest number of zeros that a decimal has in the place of an exponent.
const ZEROS_MAX: u64 = 20;

/// The normal form of a number, if Clojure or JSON has it.
pub fn normal(token: &str) -> Option<String> {
    let unsigned = token.strip_prefix(['+', '-']).unwrap_or(token);
    let magnitude = if let Some(digits) = unsigned.strip_prefix("0x") {
        u128::from_str_radix(digits.strip_suffix('N').unwrap_or(digits), 16).ok()?.to_string()
    } else if let Some((radix, digits)) = unsigned.split_once('r') {
        let radix = radix.parse().ok().filter(|radix| (2..=36).contains(radix))?;
        u128::from_str_radix(digits, radix).ok()?.to_string()
    } else if let Some((numerator, denominator)) = unsigned.split_once('/') {
        ratio(numerator.parse().ok()?, denominator.parse().ok()?)?
    } else if let Some(digits) = unsigned.strip_suffix('M') {
        decimal(digits)?
    } else if unsigned.contains(['.', 'e', 'E']) {
        format!("{:?}", unsigned.parse::<f64>().ok().filter(|double| double.is_finite())?)
    } else {
        let digits = unsigned.strip_suffix('N').unwrap_or(unsigned);
        // `010` is 8 in Clojure, and no number in EDN and JSON.
        let is_octal = digits.len() > 1 && digits.starts_with('0');
        (are_digits(digits) && !is_octal).then(|| digits.to_owned())?
    };
    let is_negative = token.starts_with('-') && !["0", "0.0", "0M"].contains(&&*magnitude);
    Some(if is_negative { format!("-{magnitude}") } else { magnitude })
}

fn are_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

fn ratio(numerator: u128, denominator: u128) -> Option<String> {
    fn divisor(one: u128, other: u128) -> u128 {
        if other == 0 { one } else { divisor(other, one % other) }
    }
    if denominator == 0 {
        return None;
    }
    let divisor = divisor(numerator, denominator);
    Some(match denominator / divisor {
        1 => (numerator / divisor).to_string(),
        denominator => format!("{}/{denominator}", numerator / divisor),
    })
}

/// A decimal with all its digits, but no needless zero.
fn decimal(text: &str) -> Option<String> {
    let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let exponent = i64::from(exponent.parse::<i32>().ok()?);
    let all = format!("{whole}{fraction}");
    if !are_digits(&all) {
        return None;
    }
    let significant = all.trim_end_matches('0');
    let exponent = exponent + whole.len() as i64 - significant.len() as i64;
    let digits = significant.trim_start_matches('0');
    let places = exponent.unsigned_abs() as usize;
    Some(if digits.is_empty() {
        "0M".to_owned()
    } else if exponent.unsigned_abs() > ZEROS_MAX {
        format!("{digits}E{exponent}M")
    } else if exponent >= 0 {
        format!("{digits}{}M", "0".repeat(places))
    } else {
        let padded = format!("{digits:0>width$}", width = places + 1);
        let (whole, fraction) = padded.split_at(padded.len() - places);
        format!("{whole}.{fraction}M")
    })
}
