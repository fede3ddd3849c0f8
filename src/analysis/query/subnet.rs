//! A range of IP addresses in CIDR notation, such as `10.0.0.0/8`.

use std::net::{IpAddr, SocketAddr};

/// The addresses that share their first `prefix_len` bits with `base`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Subnet {
    base: IpAddr,
    prefix_len: u32,
}

impl Subnet {
    /// As in Wireshark, the bits of the address after the prefix are ignored.
    pub(super) fn parse(text: &str) -> Option<Subnet> {
        let (base, prefix_len) = text.split_once('/')?;
        let subnet = Subnet { base: base.parse().ok()?, prefix_len: prefix_len.parse().ok()? };
        let n_bits = if subnet.base.is_ipv4() { 32 } else { 128 };
        (subnet.prefix_len <= n_bits).then_some(subnet)
    }

    pub(super) fn contains(self, address: IpAddr) -> bool {
        let n_shared = match (self.base, address) {
            (IpAddr::V4(base), IpAddr::V4(other)) => {
                (base.to_bits() ^ other.to_bits()).leading_zeros()
            }
            (IpAddr::V6(base), IpAddr::V6(other)) => {
                (base.to_bits() ^ other.to_bits()).leading_zeros()
            }
            _ => return false,
        };
        n_shared >= self.prefix_len
    }

    /// Whether `text` is one of its addresses, with or without a port.
    pub(super) fn contains_text(self, text: &str) -> bool {
        let address = text.parse().map(|it: SocketAddr| it.ip()).or_else(|_| text.parse());
        address.is_ok_and(|address| self.contains(address))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_may_end_inside_a_group_of_either_family() {
        let has = |subnet, endpoint| Subnet::parse(subnet).unwrap().contains_text(endpoint);
        assert!(
            has("172.16.0.0/12", "172.31.255.1:9092") && !has("172.16.0.0/12", "172.32.0.1:9092")
        );
        assert!(has("fc00::/7", "[fd12::1]:9092") && !has("fc00::/7", "[fe80::1]:9092"));
        assert!(
            has("10.0.0.1/32", "10.0.0.1") && !has("::/0", "10.0.0.1") && !has("::/0", "kafka")
        );
    }
}
