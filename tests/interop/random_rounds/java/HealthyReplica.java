import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs the Java replicas of healthy rounds, each in a thread. It reads plans from standard input
 * and writes events to standard output, like healthy/worker.py.
 */
public final class HealthyReplica {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final double STALL_SECONDS = 0.3;
    private static final double COMMITTED_SHARE = 0.75;

    private final JsonNode plan;
    /** The start of the round, to which the times of the plan are relative. */
    private final double zero;
    private final String name;
    private final String topic;
    private final String style;
    private final String commitMode;
    private final Map<String, Object> config;
    private boolean hasPaused;
    private boolean hasSought;
    private volatile int life;

    private HealthyReplica(JsonNode job) {
        plan = job.get("replica");
        zero = job.get("zero").asDouble();
        name = plan.get("name").asText();
        topic = plan.get("topic").asText();
        style = plan.get("style").asText();
        commitMode = plan.get("commit").asText();
        config = Jobs.config(plan);
    }

    public static void main(String[] arguments) throws IOException {
        new Thread(HealthyReplica::watchForStalls).start();
        Jobs.runEach(job -> new HealthyReplica(job).run());
        System.exit(0);
    }

    private void run() {
        for (JsonNode span : plan.get("lives")) {
            Jobs.sleep(zero + span.get(0).asDouble() - Jobs.now());
            double end = zero + span.get(1).asDouble();
            log("started");
            try {
                if (plan.get("role").asText().equals("producer")) {
                    produce(end);
                } else if (style.equals("share")) {
                    consumeInShareGroup(end);
                } else {
                    consume(end);
                }
            } catch (RuntimeException error) {
                log("error", "text", error.toString());
            }
            log("closed");
            life++;
        }
    }

    private void produce(double end) {
        var random = new Random(plan.get("seed").asLong() + life);
        boolean isTransactional = config.containsKey("transactional.id");
        int keys = plan.get("keys").asInt();
        int count = 0;
        var text = new StringSerializer();
        try (var producer = new KafkaProducer<>(config, text, text)) {
            if (isTransactional) {
                producer.initTransactions();
            }
            while (Jobs.now() < end) {
                if (isTransactional) {
                    producer.beginTransaction();
                }
                int burst = 1 + random.nextInt(plan.get("burst").asInt());
                for (int i = 0; i < burst; i++) {
                    count++;
                    String key = keys > 0 ? "k" + random.nextInt(keys) : null;
                    send(producer, key, name + "/" + life + "/" + count);
                }
                pauseIfDue();
                if (isTransactional) {
                    endTransaction(producer, random);
                }
                double interval = random.nextDouble(2 * plan.get("interval").asDouble());
                Jobs.sleep(Math.min(end - Jobs.now(), interval));
            }
            log("closing");
        }
    }

    private void send(KafkaProducer<String, String> producer, String key, String value) {
        log("sent", "value", value, "key", key == null ? "" : key);
        producer.send(new ProducerRecord<>(topic, key, value), (ack, error) -> {
            if (error == null) {
                log("acked", "value", value, "partition", ack.partition(), "offset", ack.offset());
            } else {
                log("error", "text", error.toString());
            }
        });
    }

    private void endTransaction(KafkaProducer<String, String> producer, Random random) {
        Jobs.sleep(random.nextDouble(0.3));
        producer.flush();
        if (random.nextDouble() < COMMITTED_SHARE) {
            producer.commitTransaction();
            log("transaction", "outcome", "committed");
        } else {
            producer.abortTransaction();
            log("transaction", "outcome", "aborted");
        }
    }

    private void consumeInShareGroup(double end) {
        var text = new StringDeserializer();
        try (var consumer = new KafkaShareConsumer<>(config, text, text)) {
            consumer.subscribe(List.of(topic));
            while (Jobs.now() < end) {
                var records = consumer.poll(POLL);
                receive(records);
                if (records.isEmpty()) {
                    continue;
                }
                if (commitMode.equals("sync")) {
                    consumer.commitSync();
                } else if (commitMode.equals("async")) {
                    consumer.commitAsync();
                }
            }
            log("closing");
        }
    }

    private void consume(double end) {
        if (style.equals("cooperative")) {
            config.put("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
        }
        CommitInterceptor.install(config, offsets -> log("committed", "offsets", offsets));
        var text = new StringDeserializer();
        try (var consumer = new KafkaConsumer<>(config, text, text)) {
            subscribeOrAssign(consumer);
            var firstOffsets = new HashMap<Integer, Long>();
            while (Jobs.now() < end) {
                var records = consumer.poll(POLL);
                records.forEach(each -> firstOffsets.putIfAbsent(each.partition(), each.offset()));
                receive(records);
                if (records.isEmpty()) {
                    continue;
                }
                commit(consumer);
                var partition = records.partitions().iterator().next();
                if (!hasSought && isPast("seek_at") && consumer.assignment().contains(partition)) {
                    hasSought = true;
                    long offset = firstOffsets.get(partition.partition());
                    log("seek", "partition", partition.partition(), "offset", offset);
                    consumer.seek(partition, offset);
                }
            }
            log("closing");
        }
    }

    private void subscribeOrAssign(KafkaConsumer<String, String> consumer) {
        if (style.equals("assign")) {
            var fixed = new ArrayList<TopicPartition>();
            for (JsonNode partition : plan.get("partitions")) {
                fixed.add(new TopicPartition(topic, partition.asInt()));
            }
            consumer.assign(fixed);
        } else {
            consumer.subscribe(List.of(topic), new AssignmentLog());
        }
    }

    private void receive(ConsumerRecords<String, String> records) {
        for (var each : records) {
            int partition = each.partition();
            log("received", "partition", partition, "offset", each.offset(), "value", each.value());
        }
        pauseIfDue();
    }

    private void commit(KafkaConsumer<String, String> consumer) {
        try {
            if (commitMode.equals("sync")) {
                consumer.commitSync();
            } else if (commitMode.equals("async")) {
                consumer.commitAsync((offsets, error) -> {
                    if (error != null) {
                        log("commit-refused", "text", error.toString());
                    }
                });
            }
        } catch (RebalanceInProgressException | CommitFailedException error) {
            log("commit-refused", "text", error.toString());
        }
    }

    private void pauseIfDue() {
        if (hasPaused || !isPast("pause_at")) {
            return;
        }
        hasPaused = true;
        log("pause", "seconds", plan.get("pause"));
        Jobs.sleep(plan.get("pause").asDouble());
    }

    private boolean isPast(String moment) {
        return Jobs.now() > zero + plan.get(moment).asDouble();
    }

    private void log(String event, Object... fields) {
        emit(name, life, event, fields);
    }

    private static void watchForStalls() {
        while (true) {
            double before = Jobs.now();
            Jobs.sleep(0.05);
            double elapsed = Jobs.now() - before;
            if (elapsed > STALL_SECONDS) {
                emit("java", 0, "stall", "seconds", elapsed);
            }
        }
    }

    /** Writes an event. Names and values alternate in the fields. */
    private static void emit(String who, int life, String event, Object... fields) {
        var line = Jobs.JSON.createObjectNode();
        line.put("time", Jobs.now()).put("who", who).put("life", life).put("event", event);
        for (int i = 0; i < fields.length; i += 2) {
            line.set((String) fields[i], Jobs.JSON.valueToTree(fields[i + 1]));
        }
        System.out.println(line);
    }

    private final class AssignmentLog implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            log("assigned", "partitions", Jobs.numbers(partitions));
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            log("revoked", "partitions", Jobs.numbers(partitions));
        }

        @Override
        public void onPartitionsLost(Collection<TopicPartition> partitions) {
            log("lost", "partitions", Jobs.numbers(partitions));
        }
    }
}
