"""The incidents and their healthy controls. Settings have the Java client's names."""

import signal
import subprocess
import time
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from cluster import HOST
from staging.brokers import BROKER_NODE, CONTROLLER_NODE, MAX_REQUEST_BYTES, PASSWORD, USER
from staging.proxy import lossy_proxy
from staging.scenario import Phase, Scenario
from staging.stage import Settings, Stage

CLASSIC: Settings = {"heartbeat.interval.ms": 1000, "session.timeout.ms": 6000}
COOPERATIVE: Settings = {**CLASSIC, "partition.assignment.strategy": "cooperative-sticky"}
KIP_848: Settings = {"group.protocol": "consumer"}
READ_COMMITTED: Settings = {"isolation.level": "read_committed"}
SASL = "SASL_PLAINTEXT"
SHUTDOWN_TIMEOUT_S = 60
MINIMAL = ("minimal",)
MANUAL_COMMITS: Settings = {"enable.auto.commit": "false"}


def _login(password: str, mechanism: str = "PLAIN") -> Settings:
    return {
        "security.protocol": SASL,
        "sasl.mechanism": mechanism,
        "sasl.username": USER,
        "sasl.password": password,
    }


def _pipeline(stage: Stage, settings: Settings | None = None, seconds: int = 12) -> None:
    """A producer and a consumer with the same settings."""
    stage.create_topic()
    stage.producer("checkout", settings, seconds=seconds)
    stage.consumer("billing", settings, seconds=seconds)


def _lone_producer(stage: Stage, settings: Settings | None = None, **options: object) -> None:
    stage.create_topic()
    stage.producer("checkout", settings, **options)


def _tls(stage: Stage, host: str = HOST, trusts: bool = True) -> None:
    """The certificate names only the brokers' IP address."""
    trust = {"ssl.truststore.type": "PEM", "ssl.truststore.location": stage.brokers.certificate}
    bootstrap = f"{host}:{stage.endpoint.port(CONTROLLER_NODE)}"
    settings = {"security.protocol": "SSL", "bootstrap.servers": bootstrap}
    _lone_producer(stage, {**settings, **(trust if trusts else {})})


def _tls_scenarios(version: str) -> Iterator[Scenario]:
    protocols = ("ssl.enabled.protocols", f"TLSv{version}")
    for name, play, client_auth in (
        ("healthy-tls", _tls, "none"),
        ("tls-unknown-ca", partial(_tls, trusts=False), "none"),
        ("tls-wrong-name", partial(_tls, host="localhost"), "none"),
        ("tls-no-client-certificate", _tls, "required"),
    ):
        settings = (protocols, ("ssl.client.auth", client_auth))
        variant = version.replace(".", "")
        yield Scenario(f"{name}-v{variant}", play, protocol="SSL", listener_settings=settings)


def _startup(stage: Stage) -> None:
    """The topic, the group coordinator and the transaction coordinator do not exist yet."""
    stage.consumer("billing", {"allow.auto.create.topics": "true"}, seconds=18)
    stage.producer("checkout", {"enable.idempotence": "true"}, seconds=15)
    stage.producer("ledger", {"transactional.id": stage.named("ledger")}, interval_ms=1000)


def _scale_out(stage: Stage, group: Settings) -> None:
    stage.create_topic(4)
    stage.producer("checkout", seconds=24, interval_ms=500)
    stage.consumer("billing-a", group, seconds=25)
    time.sleep(8)
    stage.consumer("billing-b", group, seconds=17)


def _idle(stage: Stage, settings: Settings) -> None:
    stage.create_topic()
    stage.consumer("billing", settings, seconds=22)


def _transactions(stage: Stage) -> None:
    """Each transaction stays open for two seconds while another producer writes."""
    stage.create_topic()
    stage.consumer("billing", READ_COMMITTED, seconds=20)
    stage.producer("checkout", seconds=18, interval_ms=500)
    transactional = {"transactional.id": stage.named("ledger")}
    stage.producer("ledger", transactional, seconds=16, interval_ms=2000, abort_every=4)


def _producer_restart(stage: Stage) -> None:
    """The second instance takes over the transactional id after the first has closed."""
    stage.create_topic()
    for name in ("ledger-a", "ledger-b"):
        stage.producer(name, {"transactional.id": stage.named("ledger")}, seconds=5)
        stage.wait()


def _catch_up(stage: Stage) -> None:
    """A consumer starts far behind and gains on the producer."""
    stage.create_topic(1)
    stage.unrecorded_producer(seconds=2, records=200)
    stage.wait()
    stage.unrecorded_producer(seconds=20, interval_ms=500)
    small_fetches = {"max.partition.fetch.bytes": 4000, "max.poll.records": 20}
    stage.consumer("billing", small_fetches, seconds=22, work_ms=7)


def _leader_change(stage: Stage) -> None:
    _pipeline(stage, seconds=20)
    time.sleep(4)
    for partition, node in ((0, 2), (1, 1), (0, 1), (1, 2)):
        time.sleep(2.5)
        stage.brokers.operate("lead", stage.topic, partition, node)


def _outage(stage: Stage, stop: signal.Signals) -> None:
    _pipeline(stage, seconds=25)
    time.sleep(7)
    stage.brokers.process(BROKER_NODE).send_signal(stop)
    stage.brokers.process(BROKER_NODE).wait(SHUTDOWN_TIMEOUT_S)


def _freeze(process: subprocess.Popen[bytes], seconds: float) -> None:
    process.send_signal(signal.SIGSTOP)
    try:
        time.sleep(seconds)
    finally:
        process.send_signal(signal.SIGCONT)


def _frozen_broker(stage: Stage, freezes: tuple[int, ...]) -> None:
    """The controller fences a broker 9 s after its last heartbeat, which it sends every 2 s."""
    seconds = sum(freezes) + 8 * len(freezes) + 6
    _pipeline(stage, seconds=seconds)
    stage.producer("audit", {"acks": 1}, seconds=seconds, records=1, interval_ms=500)
    for freeze in freezes:
        time.sleep(8)
        _freeze(stage.brokers.process(BROKER_NODE), freeze)


def _stalled_follower(stage: Stage) -> None:
    """The frozen node leads nothing that the clients use, and stays in the ISR."""
    stage.create_topic(1)
    stage.producer("checkout", {"acks": "all"}, seconds=26, records=2)
    stage.producer("audit", {"acks": 1}, seconds=26, records=1)
    time.sleep(7)
    for _ in range(5):
        _freeze(stage.brokers.process(BROKER_NODE), 2.5)
        time.sleep(1.5)


def _rolling_restart(stage: Stage) -> None:
    stage.create_topic()
    stage.producer("checkout", seconds=75, records=2)
    stage.consumer("billing", seconds=75)
    for node in (BROKER_NODE, CONTROLLER_NODE):
        time.sleep(6)
        stage.brokers.process(node).terminate()
        stage.brokers.process(node).wait(SHUTDOWN_TIMEOUT_S)
        stage.brokers.recover(node)


def _oversized_records(stage: Stage) -> None:
    stage.create_topic(2, "max.message.bytes=2000")
    stage.producer("checkout", records=1, size=5000)
    stage.producer("audit", records=1, interval_ms=500)


def _keyless_records(stage: Stage) -> None:
    stage.create_topic(2, "cleanup.policy=compact")
    stage.producer("checkout", keys=0)


def _missing_topic(stage: Stage, role: str) -> None:
    start = stage.producer if role == "producer" else stage.consumer
    start(role, {"allow.auto.create.topics": "false"}, topic=stage.named("odrers"), seconds=15)


def _seek_past_end(stage: Stage) -> None:
    stage.create_topic(1)
    stage.unrecorded_producer(seconds=10)
    stage.consumer("billing", {"auto.offset.reset": "none"}, offset=1_000_000)


def _restarting_member(stage: Stage, group: Settings) -> None:
    stage.create_topic(4)
    stage.unrecorded_producer(seconds=25, interval_ms=500)
    stage.consumer("billing-a", group, seconds=26)
    time.sleep(3)
    stage.consumer("billing-b", group, seconds=22, lifetime_ms=3000)


def _slow_member(stage: Stage, group: Settings, peers: int = 1, seconds: int = 24) -> None:
    """Nine seconds of work against a poll interval of six."""
    stage.create_topic(4)
    stage.unrecorded_producer(seconds=seconds + 4, interval_ms=500)
    settings = {**group, "max.poll.interval.ms": 6000}
    for _ in range(peers):
        stage.consumer("billing-a", settings, seconds=seconds + 4)
    stage.consumer("billing-b", {**settings, "max.poll.records": 1}, seconds=seconds, work_ms=9000)


def _stale_leader(stage: Stage, role: str) -> None:
    stage.create_topic(1)
    if role == "consume":
        stage.unrecorded_producer(seconds=15)
    stage.actor(role, "legacy", {}, {"seconds": 15, "stale_leader": 1})
    time.sleep(4)
    stage.brokers.operate("lead", stage.topic, 0, BROKER_NODE)


def _minimal_control(stage: Stage) -> None:
    stage.create_topic(1)
    stage.actor("produce", "legacy", {}, {"seconds": 15})
    stage.actor("consume", "reader", {}, {"seconds": 15})
    for node in (BROKER_NODE, CONTROLLER_NODE):
        time.sleep(4)
        stage.brokers.operate("lead", stage.topic, 0, node)


def _producer_quota(stage: Stage) -> None:
    stage.brokers.operate("quota", stage.named("checkout"), "producer_byte_rate", 10_000)
    _lone_producer(stage, seconds=15, size=600)


def _consumer_quota(stage: Stage) -> None:
    stage.brokers.operate("quota", stage.named("billing"), "consumer_byte_rate", 10_000)
    stage.create_topic()
    stage.unrecorded_producer(seconds=20, size=600)
    stage.consumer("billing", {"max.partition.fetch.bytes": 20_000}, seconds=20)


def _slow_consumer(stage: Stage, settings: Settings) -> None:
    """100 records a second are produced and 20 consumed."""
    stage.create_topic()
    stage.producer("checkout", seconds=28, records=50, interval_ms=500, size=40)
    stage.consumer("billing", {"max.poll.records": 10, **settings}, seconds=27, work_ms=50)


def _abandoned_transaction(stage: Stage) -> None:
    stage.create_topic()
    stage.producer("checkout", seconds=30, interval_ms=500)
    stage.consumer("billing", READ_COMMITTED, seconds=30)
    settings = {"transactional.id": stage.named("ledger"), "transaction.timeout.ms": 900_000}
    stage.producer("ledger", settings, seconds=25, interval_ms=1000, abandon=4)


def _shared_transactional_id(stage: Stage) -> None:
    stage.create_topic()
    for name in ("ledger-a", "ledger-b"):
        stage.producer(name, {"transactional.id": stage.named("ledger")}, seconds=12)
        time.sleep(2)


def _commit_each(stage: Stage) -> None:
    stage.create_topic()
    stage.unrecorded_producer(seconds=12)
    stage.consumer("billing", MANUAL_COMMITS, seconds=13, commit_each=1)


def _flush_each(stage: Stage) -> None:
    """With acks=all, slow replication on a busy machine would limit the request rate."""
    _lone_producer(stage, {"acks": 1}, records=1, interval_ms=10, flush=1, size=40)


def _list_topics(stage: Stage) -> None:
    stage.actor("list", "dashboard", {}, {"interval_ms": 50})


def _no_fetch_wait(stage: Stage) -> None:
    stage.create_topic(1)
    stage.consumer("billing", {"fetch.max.wait.ms": 1}, seconds=8)


def _zero_window(stage: Stage) -> None:
    """A large response arrives for a long poll while the consumer is suspended."""
    stage.create_topic(1)
    settings = {"receive.buffer.bytes": 8192, "fetch.max.wait.ms": 10_000}
    consumer = stage.consumer("billing", settings, seconds=20).process
    time.sleep(8)
    consumer.send_signal(signal.SIGSTOP)
    stage.unrecorded_producer(seconds=1, interval_ms=1000, records=2, size=60_000, keys=0)
    time.sleep(6)
    consumer.send_signal(signal.SIGCONT)


def _packet_loss(stage: Stage, direction: str) -> None:
    with stage.network.packet_loss(stage.endpoint.ports(), direction, one_in=5):
        _pipeline(stage, seconds=15)
        stage.wait()


def _split_writes(stage: Stage) -> None:
    stage.create_topic(1)
    stage.actor("produce", "legacy", {}, {"interval_ms": 30, "split_writes": 1})


def _frozen_member(stage: Stage, group: Settings, frozen_s: int) -> None:
    """The other clients are librdkafka's, because all Java clients freeze together."""
    seconds = frozen_s + 22
    stage.create_topic(4)
    stage.unrecorded_producer(seconds=seconds, interval_ms=500)
    replace(stage, client="librdkafka").consumer("billing-a", group, seconds=seconds)
    member = stage.consumer("billing-b", group, seconds=seconds)
    time.sleep(12)
    _freeze(member.process, frozen_s)


def _different_assignors(stage: Stage) -> None:
    stage.create_topic()
    stage.unrecorded_producer(seconds=22, interval_ms=500)
    stage.consumer("billing-a", {"partition.assignment.strategy": "range"}, seconds=22)
    time.sleep(6)
    stage.consumer("billing-b", {"partition.assignment.strategy": "roundrobin"}, seconds=15)


def _surplus_members(stage: Stage, group: Settings) -> None:
    stage.create_topic()
    stage.unrecorded_producer(seconds=30, interval_ms=500)
    for name in "abcd":
        stage.consumer(f"billing-{name}", group, seconds=30)


def _poison_record(stage: Stage, seek_back: int) -> None:
    stage.create_topic(1)
    stage.producer("checkout", seconds=36, records=1, interval_ms=400)
    options = {"commit_each": 1, "poison": 15, "seek_back": seek_back}
    stage.consumer("billing", MANUAL_COMMITS, seconds=36, **options)


def _never_commits(stage: Stage) -> None:
    stage.create_topic()
    stage.producer("checkout", seconds=36, records=4, interval_ms=500)
    stage.consumer("billing", MANUAL_COMMITS, seconds=36, lifetime_ms=22_000)


def _expired_offset(stage: Stage, clamp: int) -> None:
    """Records are deleted beyond the committed offset while the consumer is down."""
    stage.create_topic(1)
    stage.consumer("billing", seconds=7)
    stage.unrecorded_producer(seconds=10)
    stage.wait()
    stage.brokers.operate("delete-records", stage.topic, 0)
    stage.unrecorded_producer(seconds=12)
    stage.consumer("billing", seconds=12, clamp=clamp)


def _lost_acknowledgements(stage: Stage, closes: bool) -> None:
    stage.create_topic()
    with lossy_proxy(stage.endpoint, nth=12, closes=closes):
        settings = {"enable.idempotence": "false", "request.timeout.ms": 3000}
        stage.producer("checkout", settings, seconds=22, records=4, interval_ms=400)
        stage.consumer("billing", seconds=26)
        stage.wait()


def _hot_key(stage: Stage) -> None:
    """Two members could handle 40 records a second, and 30 are produced."""
    stage.create_topic(4)
    stage.producer("checkout", seconds=36, records=15, interval_ms=500, size=40, hot_percent=95)
    for name in ("billing-a", "billing-b"):
        stage.consumer(name, {"max.poll.records": 10}, seconds=36, work_ms=50)


def _idle_flows(stage: Stage, verdict: str) -> None:
    with stage.network.firewall(stage.endpoint.ports(), idle_s=6, verdict=verdict):
        stage.create_topic(1)
        settings = {"request.timeout.ms": 3000}
        stage.producer("checkout", settings, seconds=40, records=2, interval_ms=11_000)
        stage.wait()


def _oversized_requests(stage: Stage) -> None:
    """The topic and the producer allow what `socket.request.max.bytes` does not."""
    limit = 5 * MAX_REQUEST_BYTES
    stage.create_topic(1, f"max.message.bytes={limit}")
    stage.producer("audit", seconds=12, records=1, interval_ms=500)
    settings = {"max.request.size": limit, "retry.backoff.ms": 1000}
    stage.producer("checkout", settings, records=1, interval_ms=4000, size=1_200_000)


def _leaked_producers(stage: Stage) -> None:
    settings = {"enable.idempotence": "true"}
    _lone_producer(stage, settings, seconds=25, records=1, interval_ms=300, renew=1, leak=1)


SCENARIOS = (
    Scenario("healthy-startup", _startup, phase=Phase.COLD),
    Scenario("poll-timeout", partial(_slow_member, group=CLASSIC)),
    Scenario("poll-timeout-alone", partial(_slow_member, group=CLASSIC, peers=0)),
    # Partitions move at the pace of the broker's heartbeat interval, five seconds.
    Scenario("poll-timeout-kip848", partial(_slow_member, group=KIP_848, seconds=45), min_major=4),
    Scenario(
        "session-timeout",
        partial(_frozen_member, group=CLASSIC, frozen_s=12),
        phase=Phase.SUSPENSION,
    ),
    # The broker sets the session timeout, 45 seconds.
    Scenario(
        "session-timeout-kip848",
        partial(_frozen_member, group=KIP_848, frozen_s=54),
        min_major=4,
        phase=Phase.SUSPENSION,
    ),
    Scenario("inconsistent-assignors", _different_assignors),
    Scenario("idle-consumers", partial(_surplus_members, group={})),
    Scenario("idle-consumers-kip848", partial(_surplus_members, group=KIP_848), min_major=4),
    Scenario("rebalance-loop", partial(_restarting_member, group=CLASSIC)),
    Scenario("rebalance-loop-cooperative", partial(_restarting_member, group=COOPERATIVE)),
    Scenario("rebalance-loop-kip848", partial(_restarting_member, group=KIP_848), min_major=4),
    Scenario("healthy-scale-out", partial(_scale_out, group={})),
    Scenario("healthy-scale-out-cooperative", partial(_scale_out, group=COOPERATIVE)),
    Scenario("healthy-scale-out-kip848", partial(_scale_out, group=KIP_848), min_major=4),
    # librdkafka prefetches up to 100,000 records, so only its commits fall behind.
    Scenario("consumer-lag", partial(_slow_consumer, settings={})),
    Scenario(
        "consumer-lag-small-fetches",
        partial(
            _slow_consumer, settings={"queued.min.messages": 20, "max.partition.fetch.bytes": 1000}
        ),
    ),
    Scenario("hot-partition", _hot_key),
    Scenario("stuck-consumer", partial(_poison_record, seek_back=0)),
    Scenario("stuck-consumer-seek", partial(_poison_record, seek_back=1)),
    Scenario("no-commits", _never_commits),
    Scenario("duplicate-writes", partial(_lost_acknowledgements, closes=True), proxied=True),
    Scenario(
        "duplicate-writes-timeout", partial(_lost_acknowledgements, closes=False), proxied=True
    ),
    Scenario("healthy-catch-up", _catch_up),
    Scenario("hanging-transaction", _abandoned_transaction),
    Scenario("producer-fenced", _shared_transactional_id),
    Scenario("healthy-transactions", _transactions),
    Scenario("healthy-producer-restart", _producer_restart),
    Scenario("stale-leader", partial(_stale_leader, role="produce"), MINIMAL),
    Scenario("stale-leader-fetch", partial(_stale_leader, role="consume"), MINIMAL),
    Scenario("healthy-leader-change", _minimal_control, MINIMAL),
    Scenario("healthy-leader-change", _leader_change),
    Scenario("network-stall-zero-window", _zero_window, phase=Phase.SUSPENSION),
    Scenario("network-stall-lost-requests", partial(_packet_loss, direction="dport")),
    Scenario("network-stall-lost-responses", partial(_packet_loss, direction="sport")),
    Scenario("network-stall-delayed-ack", _split_writes, MINIMAL),
    Scenario("idle-timeout-dropped", partial(_idle_flows, verdict="drop")),
    Scenario("idle-timeout-reset", partial(_idle_flows, verdict="reject with tcp reset")),
    Scenario("request-too-large", _oversized_requests),
    Scenario("produce-failures", _oversized_records),
    Scenario("produce-failures-no-key", _keyless_records),
    Scenario("unknown-topic", partial(_missing_topic, role="consumer")),
    # The Java producer always asks for a missing topic to be created.
    Scenario("unknown-topic-producer", partial(_missing_topic, role="producer"), ("librdkafka",)),
    Scenario("offset-out-of-range", _seek_past_end),
    Scenario("offset-out-of-range-expired", partial(_expired_offset, clamp=0)),
    Scenario("offset-out-of-range-silent", partial(_expired_offset, clamp=1)),
    Scenario("throttled", _producer_quota),
    Scenario("throttled-fetch", _consumer_quota),
    Scenario("auth-failures", partial(_lone_producer, settings=_login("wrong")), protocol=SASL),
    Scenario(
        "auth-failures-scram",
        partial(_lone_producer, settings=_login("wrong", "SCRAM-SHA-256")),
        protocol=SASL,
    ),
    Scenario("advertised-listener", _lone_producer, advertises_closed_port=True),
    Scenario("security-mismatch-no-sasl", _lone_producer, protocol=SASL),
    Scenario("security-mismatch-plain-to-tls", _lone_producer, protocol="SSL"),
    Scenario("security-mismatch-tls-to-plain", _tls),
    Scenario("healthy-sasl", partial(_pipeline, settings=_login(PASSWORD)), protocol=SASL),
    *_tls_scenarios("1.2"),
    *_tls_scenarios("1.3"),
    Scenario("healthy-idle", partial(_idle, settings={})),
    Scenario("healthy-long-polls", partial(_idle, settings={"fetch.max.wait.ms": 8000})),
    Scenario("healthy-clean-shutdown", _pipeline),
    Scenario("healthy-low-rate", partial(_lone_producer, records=1, interval_ms=500, seconds=20)),
    Scenario("connection-churn", partial(_lone_producer, records=1, interval_ms=150, renew=1)),
    # librdkafka closes each producer's bootstrap connection, so its leak is also connection churn.
    Scenario("producer-leak", _leaked_producers, clients=("java",)),
    Scenario("commit-per-record", _commit_each),
    Scenario("tiny-batches", _flush_each),
    Scenario("metadata-storm", _list_topics),
    Scenario("busy-polling", _no_fetch_wait),
    Scenario("slow-broker", partial(_frozen_broker, freezes=(5, 5)), phase=Phase.OUTAGE),
    Scenario("slow-replication", _stalled_follower, phase=Phase.OUTAGE),
    Scenario(
        "broker-unavailable-frozen", partial(_frozen_broker, freezes=(20,)), phase=Phase.OUTAGE
    ),
    Scenario("healthy-rolling-restart", _rolling_restart, phase=Phase.OUTAGE),
    Scenario("broker-unavailable", partial(_outage, stop=signal.SIGKILL), phase=Phase.OUTAGE),
    Scenario("healthy-broker-shutdown", partial(_outage, stop=signal.SIGTERM), phase=Phase.OUTAGE),
)
