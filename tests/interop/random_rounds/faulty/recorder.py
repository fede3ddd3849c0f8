"""Records faulty, double and maintenance rounds: runs a plan's applications, and its faults."""

import json
import os
import signal
import sys
import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import asdict

from random_rounds.faulty import maintenance, sasl
from random_rounds.faulty.lab import (
    BOOTSTRAP,
    CLIENT_BRIDGE,
    SASL_BOOTSTRAP,
    Lab,
    filter_routed_packets,
    read_back,
)
from random_rounds.faulty.ledger import Event, Ledger
from random_rounds.faulty.plan import (
    MAINTENANCE,
    App,
    Fault,
    Plan,
    broker_address,
    describe,
    draw_double,
    draw_faulty,
    draw_maintenance,
)
from random_rounds.network import tcpdump
from random_rounds.storage import DOUBLE, FAULTY, MAINTAINED
from random_rounds.timing import sleep_until, wait_until
from random_rounds.workspace import Process, Workspace, python, run_recorder, spawn, submit

DRAWS = {FAULTY: draw_faulty, DOUBLE: draw_double, MAINTAINED: draw_maintenance}
CAPTURE = ("-i", CLIENT_BRIDGE, "--immediate-mode", "-B", "32768", "tcp")
CLIENT_NETWORK = "10.1.0.0/24"
SERVER_NETWORK = "10.2.0.0/16"
WHOLE_NETWORK = "10.0.0.0/8"
# These faults send a signal to a client.
SIGNALLED = ("kill-consumer", "freeze-consumer", "kill-transaction")
STOP_TIMEOUT_S = 5
TRANSACTION_WAIT_S = 10
# The capture goes on for this long after a fault that ended later than planned.
MIN_AFTERMATH_SECONDS = 7


def record(workspace: Workspace, seeds: Sequence[int]) -> None:
    """Records one round for each seed, all on the same cluster."""
    lab = Lab(workspace)
    RoundRecorder(lab, _warm_up_plan()).warm_up()
    for seed in seeds:
        RoundRecorder(lab, DRAWS[workspace.kind](seed)).record()


class RoundRecorder:
    """One run of a plan. Files in its directory tell the applications to pause or to stop."""

    def __init__(self, lab: Lab, plan: Plan) -> None:
        self._lab, self._plan = lab, plan
        self._jvm = lab.common_jvm()
        self._directory = lab.workspace.logs / f"round-{plan.seed}"
        self._directory.mkdir()
        self._pcap = lab.workspace.scratch / "round.pcap"
        self._tcpdump_log = self._directory / "tcpdump.log"
        self._processes: dict[str, Process] = {}
        self._times: dict[str, float] = {}
        self._overslept = 0.0

    def warm_up(self) -> None:
        """Creates the internal topics and loads classes, so that all rounds start alike."""
        producer, consumer, *_ = self._plan.apps
        self._lab.create_topics(self._plan.topics)
        for app in self._plan.apps:
            self._launch(app)
        wait_until("a transaction", lambda: "commit" in self._event_names(producer))
        wait_until("a record", lambda: "received" in self._event_names(consumer))
        self._stop()
        self._lab.delete_topics(self._plan.topics)

    def record(self) -> None:
        """Plays the plan, and saves its capture and its ledger."""
        lab, plan = self._lab, self._plan
        lab.create_topics(plan.topics)
        if plan.uses_sasl:
            for app in plan.apps:
                lab.set_password(app.name, sasl.PASSWORD)
        time.sleep(0.7)
        self._play()
        self._stop()
        lab.settle()
        kept = sorted(plan.topics.keys() - {fault.topic for fault in plan.faults})
        machine = {"overslept": round(self._overslept, 2), "load": round(os.getloadavg()[0], 1)}
        ledger = asdict(plan) | {
            "times": self._times,
            "machine": machine,
            "tcpdump": self._tcpdump_log.read_text().splitlines()[-1],
            "events": {app.name: self._events(app) for app in plan.apps},
            "logs": {topic: read_back(topic) for topic in kept},
        }
        lab.delete_topics(kept)
        ledger["outcomes"] = {name: asdict(each) for name, each in Ledger(ledger).outcomes.items()}
        lab.workspace.save(plan.seed, self._pcap, ledger, describe(plan.faults))

    def _play(self) -> None:
        plan = self._plan
        threading.Thread(target=self._watch_machine, daemon=True).start()
        with ExitStack() as stack:
            if not plan.capture_start:
                self._start_capture(stack)
            start = self._mark("start")
            for app in plan.apps:
                self._launch(app)
            if plan.capture_start:
                sleep_until(start + plan.capture_start)
                self._start_capture(stack)
            with ThreadPoolExecutor() as threads:
                list(threads.map(self._inject, plan.faults))
            sleep_until(max(start + plan.seconds, time.time() + MIN_AFTERMATH_SECONDS))
            self._mark("capture_end")

    def _watch_machine(self) -> None:
        """Measures how long the machine itself keeps a thread waiting."""
        while "capture_end" not in self._times:
            before = time.time()
            time.sleep(0.1)
            self._overslept = max(self._overslept, time.time() - before - 0.1)

    def _start_capture(self, stack: ExitStack) -> None:
        stack.enter_context(tcpdump(CAPTURE, self._pcap, self._tcpdump_log))
        self._mark("capture_start")

    def _launch(self, app: App, life: str = "a") -> None:
        """Starts an application. A Java one has its own JVM only if it is to get a signal."""
        host, plan = self._lab.hosts[app.address], self._plan
        log = self._directory / f"{app.name}.log"
        if app.library != "java":
            self._processes[app.name] = spawn(host.command(python("faulty.app")), log)
        elif any(fault.kind in SIGNALLED and fault.client == app.name for fault in plan.faults):
            self._processes[app.name] = spawn(self._lab.java_apps(), log)
        servers = SASL_BOOTSTRAP if plan.uses_sasl else BOOTSTRAP
        job = asdict(app) | {
            "config": app.config | {"bootstrap.servers": servers, "client.id": app.name},
            "namespace": host.namespace,
            "prefix": f"{app.name}/{life}",
            "journal": str(self._directory / f"{app.name}.jsonl"),
            "pause": str(self._directory / f"{app.name}.pause"),
            "stop": str(self._directory / "stop"),
        }
        submit(self._processes.get(app.name, self._jvm), job)

    def _inject(self, fault: Fault) -> None:
        """Causes the fault at its time, waits for its length, and ends it."""
        sleep_until(self._times["start"] + fault.start)
        if fault.kind == "kill-transaction":
            self._wait_for_transaction(self._victim(fault))
        fault.began = time.time()
        match fault.kind:
            case "none":
                pass
            case kind if kind in ("election", *MAINTENANCE):
                maintenance.perform(self._lab, fault, self._plan.topics)
            case "delete-topic":
                self._lab.delete_topics([str(fault.topic)])
            case "wrong-password":
                self._lab.set_password(str(fault.client), f"new-{sasl.PASSWORD}")
            case "restart" | "kill-broker" | "kill-consumer" | "kill-transaction":
                process = self._target_process(fault)
                process.send_signal(signal.SIGTERM if fault.kind == "restart" else signal.SIGKILL)
                process.wait()
                sleep_until(fault.began + fault.length)
                if fault.broker:
                    self._lab.start(fault.broker)
                else:
                    self._launch(self._victim(fault), life="b")
            case "freeze-broker" | "freeze-consumer":
                self._target_process(fault).send_signal(signal.SIGSTOP)
                time.sleep(fault.length)
                self._target_process(fault).send_signal(signal.SIGCONT)
            case "slow-consumer":
                pause = self._directory / f"{fault.client}.pause"
                pause.touch()
                time.sleep(fault.length)
                pause.unlink()
            case _:
                # A plan has at most one fault that filters packets.
                filter_routed_packets(self._packet_rules(fault))
                time.sleep(fault.length)
                filter_routed_packets([])
        fault.ended = time.time()

    def _wait_for_transaction(self, producer: App) -> None:
        """Waits until one has a record in the log, unless the other fault prevents that."""

        def is_open() -> bool:
            return self._event_names(producer)[-3:] == ["begin", "sent", "acked"]

        with suppress(TimeoutError):
            wait_until("a transaction", is_open, TRANSACTION_WAIT_S)

    def _victim(self, fault: Fault) -> App:
        return next(app for app in self._plan.apps if app.name == fault.client)

    def _target_process(self, fault: Fault) -> Process:
        if fault.broker:
            return self._lab.nodes[fault.broker]
        return self._processes[self._victim(fault).name]

    def _packet_rules(self, fault: Fault) -> list[str]:
        near = broker_address(fault.broker) if fault.broker else SERVER_NETWORK
        if fault.kind == "isolate-broker":
            far = WHOLE_NETWORK
        elif fault.kind == "split-broker":
            far = SERVER_NETWORK
        else:
            far = self._victim(fault).address if fault.client else CLIENT_NETWORK
        resets = fault.kind.startswith("reset-")
        action = "meta l4proto tcp reject with tcp reset" if resets else "drop"
        replies = f"ip saddr {near} ip daddr {far} {action}"
        requests = f"ip saddr {far} ip daddr {near} {action}"
        return [replies] if fault.replies_only else [replies, requests]

    def _stop(self) -> None:
        (self._directory / "stop").touch()
        processes = list(self._processes.values())
        try:
            wait_until("the applications", self._are_apps_done, STOP_TIMEOUT_S)
        except TimeoutError:
            # A blocked Java client must not appear in the next capture.
            processes.append(self._jvm)
        for process in processes:
            process.kill()
            process.wait()

    def _are_apps_done(self) -> bool:
        return all("done" in self._event_names(app)[-3:] for app in self._plan.apps)

    def _mark(self, what: str) -> float:
        self._times[what] = round(time.time(), 3)
        return self._times[what]

    def _events(self, app: App) -> list[Event]:
        journal = self._directory / f"{app.name}.jsonl"
        if not journal.exists():
            return []
        # The text after the last newline is empty, or a line that is still being written.
        return [json.loads(line) for line in journal.read_text().split("\n")[:-1]]

    def _event_names(self, app: App) -> list[str]:
        return [event[1] for event in self._events(app)]


def _warm_up_plan() -> Plan:
    """Java clients without a fault. The seed is negative, and the first one uses transactions."""
    plan = draw_faulty(-1)
    while plan.faults[0].kind != "kill-transaction":
        plan = draw_faulty(plan.seed - 1)
    plan.faults = []
    for app in plan.apps:
        app.library = "java"
    return plan


if __name__ == "__main__":
    sys.exit(run_recorder(record))
