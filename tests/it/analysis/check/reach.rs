//! Which broker each client reached, in a cluster whose brokers advertise host names on one port.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket},
    program::kafscope,
    random::Random,
    sweep::property,
};

const PORT: u16 = 9092;
/// The last byte of the bootstrap balancer's address.
const BALANCER: u8 = 100;
/// The last byte of the address of a healthy producer. The client under test is at 10.0.0.1.
const BYSTANDER: u8 = 2;
const NOT_LEADER_OR_FOLLOWER: i16 = 6;
const NOT_COORDINATOR: i16 = 16;
const REBOOTSTRAP_REQUIRED: i16 = 129;

/// Broker N advertises `kafka-N`, starts at 10.0.1.N and leads partition N - 1 of `orders`.
struct Cluster {
    net: Network,
    /// The ids that Metadata lists.
    running: Vec<u8>,
    /// The bystander's connection to each broker that it writes to.
    bystander: Vec<(u8, Socket)>,
    n_written: i64,
}

impl Cluster {
    fn new(n_brokers: u8, captured: &[u8]) -> Cluster {
        let mut net = Network::new();
        let connect = |&id: &u8| (id, net.connect_from(BYSTANDER, id, PORT));
        let bystander = captured.iter().map(connect).collect();
        let mut cluster =
            Cluster { net, running: (1..=n_brokers).collect(), bystander, n_written: 0 };
        cluster.run(1);
        cluster
    }

    /// Lets the bystander refresh Metadata and write once a second.
    fn run(&mut self, n_seconds: usize) {
        for _ in 0..n_seconds {
            let mut sockets = std::mem::take(&mut self.bystander);
            for (id, socket) in &mut sockets {
                self.metadata(socket);
                self.write(socket, *id, 0);
            }
            self.bystander = sockets;
            self.net.wait(1_000);
        }
    }

    fn metadata(&mut self, socket: &mut Socket) {
        let broker = |id| json!({"NodeId": id, "Host": format!("kafka-{id}"), "Port": PORT});
        let partition = |id| json!({"PartitionIndex": id - 1, "LeaderId": id, "LeaderEpoch": 3});
        let brokers: Vec<_> = self.running.iter().map(broker).collect();
        let partitions: Vec<_> = self.running.iter().map(partition).collect();
        let response = json!({"Brokers": brokers, "ClusterId": "shop",
            "Topics": [{"Name": "orders", "Partitions": partitions}]});
        self.net.call(socket, METADATA, &json!({"Topics": [{"Name": "orders"}]}), &response);
    }

    /// Writes a record to the partition that `leader` leads.
    fn write(&mut self, socket: &mut Socket, leader: u8, error: i16) {
        self.n_written += 1;
        let record = json!({"value": format!("{:08x}", self.n_written)});
        let data = json!({"Index": leader - 1, "Records": [{"records": [record]}]});
        let result = json!({"Index": leader - 1, "ErrorCode": error, "BaseOffset": self.n_written});
        self.net.call(
            socket,
            ("Produce", 9),
            &json!({"Acks": 1, "TopicData": [{"Name": "orders", "PartitionData": [data]}]}),
            &json!({"Responses": [{"Name": "orders", "PartitionResponses": [result]}]}),
        );
    }

    fn bootstrap(&mut self, server: u8) -> Socket {
        let mut socket = self.net.connect(server, PORT);
        self.metadata(&mut socket);
        socket
    }

    fn find_coordinator(&mut self, socket: &mut Socket, id: u8) {
        let response = json!({"NodeId": id, "Host": format!("kafka-{id}"), "Port": PORT});
        self.net.call(socket, ("FindCoordinator", 2), &json!({"Key": "billing"}), &response);
    }

    /// Eight new connections, each of which asks for Metadata after `delay_ms`.
    fn bootstrap_repeatedly(&mut self, server: u8, delay_ms: u64) {
        for _ in 0..8 {
            let mut socket = self.net.connect(server, PORT);
            self.net.wait(delay_ms);
            self.metadata(&mut socket);
            self.net.close(&mut socket, CLIENT);
            self.run(1);
        }
    }

    fn json(&self, command: &[&str]) -> Vec<Json> {
        lines(&kafscope(&[command, &["--json", "-"]].concat(), &self.net.file))
    }

    #[track_caller]
    fn assert_says(&self, expected: &str) -> Json {
        let finding = self.net.only("advertised-listener");
        assert!(finding["message"].as_str().unwrap().contains(expected), "{finding}");
        finding
    }
}

#[test]
fn a_library_that_keeps_bootstrapping_never_tried_but_a_tool_needs_no_broker() {
    for (delay_ms, is_library) in [(1_000, true), (5, false)] {
        let mut cluster = Cluster::new(3, &[1, 2, 3]);
        cluster.bootstrap_repeatedly(BALANCER, delay_ms);
        if is_library {
            cluster.assert_says("never connected to kafka-1:9092, kafka-2:9092 and kafka-3:9092");
        } else {
            cluster.net.assert_healthy();
        }
    }
}

#[test]
fn only_java_shows_its_need_by_staying_on_the_bootstrap_connection() {
    for software in ["apache-kafka-java", "sarama"] {
        let mut cluster = Cluster::new(2, &[1, 2]);
        let mut socket = cluster.net.connect(BALANCER, PORT);
        let request = json!({"ClientSoftwareName": software, "ClientSoftwareVersion": "1"});
        cluster.net.call(&mut socket, ("ApiVersions", 3), &request, &json!({}));
        for _ in 0..6 {
            cluster.metadata(&mut socket);
            cluster.run(1);
        }
        assert_eq!(cluster.net.findings().len(), usize::from(software != "sarama"), "{software}");
    }
}

#[test]
fn never_tried_needs_a_capture_that_shows_the_broker() {
    for captured in [&[][..], &[1], &[1, 2], &[1, 2, 3]] {
        let mut consumer = Cluster::new(3, captured);
        let mut socket = consumer.bootstrap(1);
        for _ in 0..6 {
            consumer.find_coordinator(&mut socket, 2);
            consumer.run(1);
        }
        if captured.contains(&2) {
            consumer.assert_says("never connected to kafka-2:9092,");
        } else {
            consumer.net.assert_healthy();
        }
        let mut producer = Cluster::new(3, captured);
        producer.bootstrap_repeatedly(1, 1_000);
        assert_eq!(producer.net.findings().len(), usize::from(captured.len() == 3));
    }
}

fn only_the_broker_that_a_client_misses_is_named(n_rounds: usize) {
    let mut random = Random(65);
    for round in 0..n_rounds {
        let ids: Vec<u8> = (1..=2 + random.below(4) as u8).collect();
        let missed = ids[random.below(ids.len())];
        let mut cluster = Cluster::new(ids.len() as u8, &ids);
        cluster.bootstrap(BALANCER);
        let mut sockets = Vec::new();
        for &id in ids.iter().filter(|&&id| id != missed) {
            let mut socket = cluster.net.connect(id, PORT);
            cluster.write(&mut socket, id, 0);
            sockets.push((id, socket));
        }
        let (wrong, mut socket) = sockets[random.below(sockets.len())];
        let is_refused = round % 2 == 0;
        for _ in 0..5 {
            if is_refused {
                cluster.net.refuse(50, PORT, 1);
            } else {
                cluster.write(&mut socket, missed, NOT_LEADER_OR_FOLLOWER);
            }
            cluster.run(1);
        }
        if is_refused {
            cluster.assert_says(&format!("cannot reach kafka-{missed}:9092, which"));
            cluster.assert_says(&format!("a different address, 10.0.1.{missed}:9092"));
        } else {
            cluster.assert_says(&format!("5 requests meant for kafka-{missed}:9092 reached"));
            cluster.assert_says(&format!("broker {wrong} at 10.0.1.{wrong}:9092 rejected"));
        }
    }
}

property!(only_the_broker_that_a_client_misses_is_named, quick: 2, slow: 8);

#[test]
fn an_address_tried_before_metadata_is_a_brokers_only_for_a_running_client() {
    for is_running in [false, true] {
        let mut cluster = Cluster::new(2, &[1, 2]);
        cluster.net.refuse(50, PORT, 1);
        let net = &mut cluster.net;
        net.wait(10);
        let mut socket = if is_running { net.socket(1, PORT) } else { net.connect(1, PORT) };
        for _ in 0..4 {
            cluster.metadata(&mut socket);
            cluster.write(&mut socket, 1, 0);
            cluster.net.refuse(50, PORT, 1);
            cluster.run(1);
        }
        if is_running {
            cluster.assert_says("cannot reach kafka-2:9092, which");
        } else {
            cluster.net.assert_healthy();
        }
    }
}

#[test]
fn a_coordinators_name_can_lead_to_another_broker() {
    let mut cluster = Cluster::new(2, &[1, 2]);
    let mut socket = cluster.bootstrap(1);
    for _ in 0..5 {
        cluster.find_coordinator(&mut socket, 2);
        let (request, response) =
            (json!({"GroupId": "billing"}), json!({"ErrorCode": NOT_COORDINATOR}));
        cluster.net.call(&mut socket, ("JoinGroup", 5), &request, &response);
        cluster.run(1);
    }
    cluster.assert_says("meant for kafka-2:9092 reached the wrong broker");
}

#[test]
fn a_shutdown_excuses_failed_connections_only_until_the_broker_is_back() {
    for n_late_attempts in [0, 2, 5] {
        let mut cluster = Cluster::new(2, &[1, 2]);
        cluster.bootstrap(BALANCER);
        let mut socket = cluster.net.connect(2, PORT);
        cluster.write(&mut socket, 2, 0);
        cluster.run(6);
        cluster.write(&mut socket, 2, NOT_LEADER_OR_FOLLOWER);
        let (_, mut other) = cluster.bystander.pop().unwrap();
        cluster.running.pop();
        cluster.run(1);
        cluster.net.close(&mut socket, SERVER);
        cluster.net.close(&mut other, SERVER);
        for _ in 0..6 {
            cluster.net.refuse(2, PORT, 1);
            cluster.run(1);
        }
        cluster.running.push(2);
        let moved = cluster.net.connect_from(BYSTANDER, 50, PORT);
        cluster.bystander.push((2, moved));
        for _ in 0..n_late_attempts {
            cluster.run(1);
            cluster.net.refuse(2, PORT, 1);
        }
        if n_late_attempts < 3 {
            cluster.net.assert_healthy();
        } else {
            let finding = cluster.assert_says("a different address, 10.0.1.50:9092");
            assert_eq!(finding["figures"]["failed_attempts"], n_late_attempts);
        }
    }
}

#[test]
fn list_and_coverage_count_neither_the_balancer_nor_a_controller() {
    let mut cluster = Cluster::new(3, &[1, 3]);
    let mut socket = cluster.bootstrap(BALANCER);
    let listener = json!({"Name": "CONTROLLER", "Host": "controller", "Port": 9093});
    let quorum = json!({"Nodes": [{"NodeId": 9, "Listeners": [listener]}]});
    let (_, mut first) = cluster.bystander[0];
    cluster.net.exchange(&mut first, ("DescribeQuorum", 2), &quorum);
    cluster.metadata(&mut socket);

    let coverage = cluster.json(&["check", "--coverage"]).pop().unwrap();
    assert_eq!([&coverage["brokers_seen"], &coverage["brokers_listed"]], [2, 3]);
    let rows = cluster.json(&["list", "--columns", "server,broker"]);
    let mut brokers: Vec<_> =
        rows.iter().map(|row| (row["server"].as_str().unwrap(), row["broker"].as_i64())).collect();
    brokers.sort();
    brokers.dedup();
    assert_eq!(
        brokers,
        [("10.0.1.100:9092", None), ("10.0.1.1:9092", Some(1)), ("10.0.1.3:9092", Some(3))]
    );
}

#[test]
fn a_capture_of_the_bootstrap_address_alone_names_both_explanations() {
    let mut cluster = Cluster::new(3, &[]);
    for _ in 0..2 {
        cluster.bootstrap_repeatedly(BALANCER, 1_000);
    }
    cluster.net.assert_healthy();
    let report = kafscope(&["check", "-"], &cluster.net.file).stdout;
    assert!(report.starts_with("note [advertised-listener]"), "{report}");
    assert!(report.contains("never tried, or the capture's filter"), "{report}");
    assert!(!report.contains("create one producer"), "{report}");
}

#[test]
fn a_lost_lookup_does_not_hide_that_a_client_never_tried() {
    let mut cluster = Cluster::new(2, &[1, 2]);
    cluster.bootstrap_repeatedly(BALANCER, 1_000);
    let mut socket = cluster.bootstrap(BALANCER);
    let len = cluster.net.file.len();
    let response = cluster.net.ask(&mut socket, METADATA, &json!({}));
    cluster.net.file.truncate(len);
    cluster.net.packet(&mut socket, SERVER, ".", &response);
    cluster.net.close(&mut socket, CLIENT);
    let findings = cluster.net.findings();
    assert!(findings.iter().any(|found| found["kind"] == "advertised-listener"), "{findings:#?}");
}

#[test]
fn a_rejected_node_id_is_reported_unless_the_client_recovers() {
    for (next, is_recovery) in [(("shop", 1), false), (("shop", 2), true), (("standby", 1), true)] {
        let mut cluster = Cluster::new(2, &[1, 2]);
        cluster.bootstrap(BALANCER);
        for (server, (name, id), error) in
            [(1, ("shop", 2), REBOOTSTRAP_REQUIRED), (next.1, next, 0)]
        {
            let mut socket = cluster.net.connect(server, PORT);
            let request = json!({"ClientSoftwareName": "app", "ClientSoftwareVersion": "1",
                "ClusterId": name, "NodeId": id});
            cluster.net.call(
                &mut socket,
                ("ApiVersions", 5),
                &request,
                &json!({"ErrorCode": error}),
            );
            cluster.run(3);
        }
        if is_recovery {
            cluster.net.assert_healthy();
        } else {
            cluster.assert_says("1 request meant for kafka-2:9092 reached the wrong broker:");
        }
    }
}

#[test]
fn timeouts_at_a_brokers_old_address_are_not_part_of_its_shutdown() {
    let mut cluster = Cluster::new(2, &[1]);
    let mut other = cluster.bootstrap(1);
    cluster.write(&mut other, 1, 0);
    let mut socket = cluster.net.connect(2, PORT);
    cluster.write(&mut socket, 2, NOT_LEADER_OR_FOLLOWER);
    cluster.running.pop();
    cluster.net.close(&mut socket, SERVER);
    cluster.metadata(&mut other);
    cluster.run(5);
    cluster.running.push(2);
    for _ in 0..2 {
        let attempt = cluster.net.socket(2, PORT);
        for mut retransmission in [attempt; 5] {
            cluster.net.packet(&mut retransmission, CLIENT, "S", &[]);
            cluster.run(1);
            cluster.metadata(&mut other);
        }
    }
    cluster.assert_says("cannot reach kafka-2:9092");
    let endings = cluster.json(&["stats", "--by", "endings"]);
    assert_eq!(endings.iter().filter(|row| row["reason"] == "shutdown").count(), 1, "{endings:#?}");
    let report = kafscope(&["check", "-"], &cluster.net.file).stdout;
    assert!(report.contains("timed out connecting to 10.0.1.2:9092 twice"), "{report}");
}
