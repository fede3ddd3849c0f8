//! Small models of both coordinators, whose members act at random. Each knows its true epochs.

use super::*;
use crate::support::{capture_builder::lines, program::kafscope, random::Random, sweep::property};

/// A trigger, and the id of the member behind it.
type Cause = (&'static str, Option<String>);

#[derive(Clone)]
struct Member {
    connection: u8,
    id: String,
    instance_id: Option<String>,
    epoch: i32,
}

struct Epoch {
    number: i32,
    members: Vec<String>,
    causes: Vec<Cause>,
}

struct Model {
    traffic: Traffic,
    random: Random,
    members: Vec<Member>,
    n_connections: u8,
    number: i32,
    epochs: Vec<Epoch>,
    /// The lengths of the capture between steps, at which a later capture may start.
    cuts: Vec<usize>,
}

impl Model {
    fn new(seed: u64, number: i32) -> Model {
        let (traffic, random) = (Traffic::new(), Random(seed));
        let (members, epochs, cuts) = Default::default();
        Model { traffic, random, members, n_connections: 0, number, epochs, cuts }
    }

    fn new_member(&mut self, instance_id: Option<String>) -> Member {
        self.n_connections += 1;
        let connection = self.n_connections;
        Member { connection, id: format!("m{connection}"), instance_id, epoch: 0 }
    }

    fn stranger(&mut self) -> Member {
        let is_static = self.random.below(2) == 0;
        self.new_member(is_static.then(|| format!("pod-{}", self.n_connections)))
    }

    /// Compares the whole capture, and one that starts late, with the true epochs. Only the late one
    /// may lack an epoch or a cause.
    fn check(&mut self, is_classic: bool) {
        let (file, cut) = (self.traffic.file(), self.cuts[self.random.below(self.cuts.len())]);
        for (capture, is_whole) in
            [(file.clone(), true), ([&file[..24], &file[cut..]].concat(), false)]
        {
            let lines = lines(&kafscope(&["stats", "--groups", "--json", "-"], &capture));
            assert!(lines.iter().all(|line| line["event"] != "gone"), "{lines:?}");
            let found = values(&lines, "group", "epochs")[0].as_array().unwrap();
            assert!(!is_whole || found.len() == self.epochs.len(), "{found:?}");
            for epoch in found {
                let truth = self.epochs.iter().find(|it| epoch["epoch"] == it.number).unwrap();
                if is_classic {
                    let members = epoch["members"].as_array().unwrap();
                    assert_eq!(members.len(), truth.members.len(), "{epoch}");
                    assert!(truth.members.iter().all(|id| members.contains(&json!(id))), "{epoch}");
                    assert!(epoch["rebalance_ms"].as_f64() < Some(1_600.0), "{epoch}");
                }
                let trigger =
                    epoch["cause"]["trigger"].as_str().unwrap().replace("restarted", "joined");
                let is_true = |(kind, member): &Cause| {
                    *kind == trigger && json!(member) == epoch["cause"]["member_id"]
                };
                let is_excused = !is_whole && trigger == "unknown";
                assert!(
                    is_excused || truth.causes.iter().any(is_true),
                    "{is_whole} {epoch} {:?}",
                    truth.causes
                );
            }
        }
    }
}

/// A classic group. Its first member stays, and leads it.
impl Model {
    fn join(&mut self, member: &Member) -> PendingRequest {
        let id = if member.epoch == 0 { "" } else { &member.id };
        let request = json!({"GroupId": "g", "MemberId": id, "GroupInstanceId": member.instance_id,
            "SessionTimeoutMs": 45_000, "RebalanceTimeoutMs": 300_000, "ProtocolType": "consumer",
            "Protocols": [{"Name": "range", "Metadata": subscription("orders")}]});
        self.traffic.ask(member.connection, "app", ("JoinGroup", 9), &request)
    }

    fn ask_to_leave(&mut self, member: &Member) -> PendingRequest {
        let request = json!({"GroupId": "g", "MemberId": member.id});
        self.traffic.ask(member.connection, "app", ("LeaveGroup", 1), &request)
    }

    /// Forms a generation of all members. The last one has already asked if `joined` is given.
    fn rebalance(&mut self, cause: Cause, joined: Option<PendingRequest>) {
        let mut joins = Vec::new();
        for member in &self.members.clone()[..self.members.len() - usize::from(joined.is_some())] {
            heartbeat(&mut self.traffic, member.connection, self.number, &member.id, 27);
            joins.push(self.join(member));
        }
        self.traffic.wait(1_500_000);
        self.number += 1;
        let ids = Vec::from_iter(self.members.iter().map(|member| member.id.clone()));
        let all = Vec::from_iter(ids.iter().map(String::as_str));
        for (join, member) in joins.iter().chain(&joined).zip(&mut self.members) {
            accept_join(&mut self.traffic, join, self.number, &member.id, &all);
            member.epoch = self.number;
        }
        self.epochs.push(Epoch { number: self.number, members: ids, causes: vec![cause] });
    }

    fn sync_all(&mut self) {
        for (partition, member) in (0..).zip(&self.members) {
            sync_group(&mut self.traffic, member.connection, self.number, &member.id, &[partition]);
        }
    }

    fn classic_step(&mut self) {
        let follower =
            (self.members.len() > 1).then(|| 1 + self.random.below(self.members.len() - 1));
        match (self.random.below(4), follower) {
            (0, Some(idx)) => {
                let member = self.members.remove(idx);
                let leave = self.ask_to_leave(&member);
                self.traffic.answer(&leave, &json!({}));
                self.rebalance(("left", Some(member.id)), None);
                self.sync_all();
            }
            // A static member restarts, or a follower asks again. Neither causes a rebalance.
            (1 | 2, Some(idx)) => {
                if let Some(instance_id) = self.members[idx].instance_id.clone() {
                    self.members[idx] = self.new_member(Some(instance_id));
                } else {
                    let member = &self.members[idx];
                    heartbeat(&mut self.traffic, member.connection, self.number, &member.id, 0);
                }
                let member = self.members[idx].clone();
                let join = self.join(&member);
                accept_join(
                    &mut self.traffic,
                    &join,
                    self.number,
                    &member.id,
                    &[&self.members[0].id],
                );
                sync_group(
                    &mut self.traffic,
                    member.connection,
                    self.number,
                    &member.id,
                    &[idx as i32],
                );
                self.members[idx].epoch = self.number;
            }
            _ => {
                let member = self.stranger();
                let join = self.join(&member);
                let is_closed = follower.is_some() && self.random.below(3) == 0;
                let leave = is_closed.then(|| self.ask_to_leave(&member));
                self.members.push(member.clone());
                self.rebalance(("joined", Some(member.id.clone())), Some(join));
                if let Some(leave) = leave {
                    self.traffic.answer(&leave, &json!({}));
                    self.members.pop();
                    self.rebalance(("left", Some(member.id)), None);
                }
                self.sync_all();
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_classic_group_has_the_generations_of_its_coordinator() {
    for seed in 1..=12 {
        let mut model = Model::new(seed, 0);
        for _ in 0..12 {
            model.cuts.push(model.traffic.file().len());
            model.classic_step();
            model.traffic.wait(4_000_000);
        }
        model.check(true);
    }
}

/// A consumer group, whose coordinator may put off the assignment.
struct ConsumerGroup {
    model: Model,
    /// The changes since the last assignment, each of which has raised the group's epoch.
    changes: Vec<Cause>,
    has_added_partition: bool,
}

impl ConsumerGroup {
    /// Sends a heartbeat with a member epoch, which makes `change`.
    fn heartbeat(&mut self, member: &mut Member, epoch: i32, change: Option<Cause>) {
        let model = &mut self.model;
        let noticed =
            std::mem::take(&mut self.has_added_partition).then_some(("metadata-changed", None));
        let is_arrival = epoch == 0 && change.is_some();
        self.changes.extend(change.or(noticed));
        let is_put_off = is_arrival && !model.epochs.is_empty() && model.random.below(2) == 0;
        if epoch >= 0 && !self.changes.is_empty() && !is_put_off {
            model.number += self.changes.len() as i32;
            let causes = std::mem::take(&mut self.changes);
            model.epochs.push(Epoch { number: model.number, members: Vec::new(), causes });
        }
        member.epoch = if epoch < 0 { epoch } else { model.number };
        let request = json!({"GroupId": "g", "MemberId": member.id, "MemberEpoch": epoch,
            "InstanceId": member.instance_id, "SubscribedTopicNames": ["orders"]});
        let partitions = if is_put_off { vec![] } else { vec![member.connection] };
        let assignment = json!({"TopicPartitions": [{"Partitions": partitions}]});
        let response = json!({"MemberId": member.id, "MemberEpoch": member.epoch,
            "Assignment": if epoch == 0 { assignment } else { Json::Null }});
        let api = ("ConsumerGroupHeartbeat", 1);
        model.traffic.exchange(member.connection, "app", api, &request, &response);
    }

    fn step(&mut self) {
        let n_members = self.model.members.len();
        let action = if n_members < 2 { 0 } else { self.model.random.below(5) };
        let mut member = match action {
            0 => self.model.stranger(),
            _ => self.model.members.remove(self.model.random.below(n_members)),
        };
        let (id, epoch) = (Some(member.id.clone()), member.epoch);
        match action {
            0 => self.heartbeat(&mut member, 0, Some(("joined", id))),
            1 => return self.heartbeat(&mut member, -1, Some(("left", id))),
            2 if member.instance_id.is_some() => {
                self.heartbeat(&mut member, -2, None);
                member = self.model.new_member(member.instance_id);
                self.heartbeat(&mut member, 0, None);
            }
            3 => {
                let request = json!({"Topics": [{"Name": "orders", "Count": 100}]});
                let response = json!({"Results": [{"Name": "orders"}]});
                self.model.traffic.exchange(
                    200,
                    "admin",
                    ("CreatePartitions", 3),
                    &request,
                    &response,
                );
                self.has_added_partition = true;
            }
            _ => self.heartbeat(&mut member, epoch, None),
        }
        self.model.members.push(member);
    }
}

fn a_consumer_group_has_the_epochs_of_its_coordinator(n_rounds: u64) {
    for seed in 1..=n_rounds {
        let model = Model::new(seed, 1);
        let mut group = ConsumerGroup { model, changes: Vec::new(), has_added_partition: false };
        for _ in 0..8 {
            group.model.cuts.push(group.model.traffic.file().len());
            // All members send a heartbeat in every interval.
            for mut member in std::mem::take(&mut group.model.members) {
                let epoch = member.epoch;
                group.heartbeat(&mut member, epoch, None);
                group.model.members.push(member);
            }
            (0..3).for_each(|_| group.step());
            group.model.traffic.wait(5_000_000);
        }
        group.model.check(false);
    }
}

property!(a_consumer_group_has_the_epochs_of_its_coordinator, quick: 2, slow: 12);
