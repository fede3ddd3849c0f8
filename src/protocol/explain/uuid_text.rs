//! Formats UUIDs as Kafka's tools and logs do: URL-safe Base64 without padding, 22 characters.

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use uuid::Uuid;

/// The base64 form of `uuid`.
pub fn base64(uuid: Uuid) -> String {
    URL_SAFE_NO_PAD.encode(uuid)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_kafka_format() {
        assert_eq!(base64(Uuid::nil()), "AAAAAAAAAAAAAAAAAAAAAA");
        assert_eq!(base64(Uuid::from_u128(1)), "AAAAAAAAAAAAAAAAAAAAAQ");
        assert_eq!(base64(Uuid::max()), "_____________________w");
        assert_eq!(
            base64(Uuid::from_u128(0x0011_2233_4455_6677_8899_aabb_ccdd_eeff)),
            "ABEiM0RVZneImaq7zN3u_w"
        );
    }
}
