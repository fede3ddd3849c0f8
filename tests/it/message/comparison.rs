//! How a comparison pairs the elements of arrays.

use kafscope::{
    compare::differences,
    decode::{Framing, request},
    encode::{body, request_frame},
    schema::{ApiKey, Catalogue, Direction},
    tree::{Builder, Tree},
};
use serde_json::json;

use crate::support::{program::kafscope, random::Random};

fn create_topics(names: &[usize]) -> Tree {
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse("CreateTopics").unwrap());
    let topics: Vec<_> = names.iter().map(|name| json!({"Name": name.to_string()})).collect();
    let plan = catalogue.api_plan(api, Direction::Request, 7).unwrap();
    let body = body(plan, &json!({"Topics": topics})).unwrap();
    let frame = request_frame(catalogue, api, 7, 1, None, &body);
    Builder::build(frame, |bytes, sink| request(catalogue, Framing::Sized, bytes, sink)).0
}

#[test]
fn elements_are_paired_by_name_and_the_rest_in_order() {
    let mut random = Random(11);
    for _ in 0..300 {
        let [first, second] = [(); 2].map(|()| {
            let mut unused: Vec<usize> = (0..8).collect();
            let len = random.below(6);
            (0..len).map(|_| unused.swap_remove(random.below(unused.len()))).collect::<Vec<_>>()
        });
        let leftovers = |own: &[usize], other: &[usize]| -> Vec<String> {
            let indexes = (0..own.len()).filter(|&idx| !other.contains(&own[idx]));
            indexes.map(|idx| format!("Topics[{idx}].Name")).collect()
        };
        let expected = leftovers(&first, &second).into_iter().zip(leftovers(&second, &first));
        let (from, to) = (create_topics(&first), create_topics(&second));
        let found = differences(&from, &to);
        let pairs =
            found.iter().filter_map(|pair| Some((from.path(pair.from?), to.path(pair.to?))));
        let pairs: Vec<_> = pairs.collect();
        assert_eq!(pairs, expected.collect::<Vec<_>>(), "{first:?} {second:?}");
        assert_eq!(found.len() - pairs.len(), first.len().abs_diff(second.len()));
    }
}

#[test]
fn a_refused_topic_is_compared_with_an_accepted_one() {
    let shown = kafscope(&["diff", "samples/cluster.pcap.zst", "4", "6"], "").stdout;
    for difference in ["Topics[0].ReplicationFactor  2 -> 3", "Topics[0].ErrorCode  0 -> 38"] {
        assert!(shown.contains(difference), "{shown}");
    }
}
