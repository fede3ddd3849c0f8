import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.FileWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs the Java applications of faulty rounds, each in a thread on its own host. The jobs and their
 * events are those of faulty/app.py.
 */
public final class FaultyApp {
    private static final int RECORDS_PER_TRANSACTION = 4;
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    /** How long a consumer works on each batch. */
    private static final double WORK_SECONDS = 0.3;

    private final JsonNode job;
    private final Map<String, Object> config;
    private int nextNumber;

    private FaultyApp(JsonNode job) {
        this.job = job;
        config = Jobs.config(job);
    }

    @SuppressWarnings("restricted") // Only native code can enter a network namespace.
    public static void main(String[] arguments) throws IOException {
        System.loadLibrary("enter");
        Jobs.runEach(job -> new FaultyApp(job).run());
    }

    /** Moves this thread to a network namespace, and returns 0 on success. See enter.c. */
    private static native int enter(String namespace);

    private void run() {
        if (enter(text("namespace")) != 0) {
            throw new IllegalStateException("cannot enter " + text("namespace"));
        }
        // After a fatal error the client is created anew, as a supervisor would do.
        while (isRunning()) {
            try {
                if (text("role").equals("producer")) {
                    produce();
                } else {
                    consume();
                }
            } catch (KafkaException | IllegalStateException error) {
                log("crash", name(error));
                Jobs.sleep(1);
            }
        }
        log("done");
    }

    private void produce() {
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        try {
            boolean isTransactional = config.containsKey("transactional.id");
            if (isTransactional) {
                producer.initTransactions();
            }
            while (isRunning()) {
                if (isTransactional) {
                    transact(producer);
                } else {
                    send(producer);
                }
            }
        } finally {
            producer.close(CLOSE_TIMEOUT);
        }
    }

    private void transact(KafkaProducer<String, String> producer) {
        producer.beginTransaction();
        log("begin");
        try {
            for (int i = 0; i < RECORDS_PER_TRANSACTION; i++) {
                send(producer);
            }
            producer.commitTransaction();
            log("commit");
        } catch (TimeoutException unknownOutcome) {
            throw unknownOutcome;
        } catch (KafkaException error) {
            producer.abortTransaction();
            log("abort", name(error));
        }
    }

    private void send(KafkaProducer<String, String> producer) {
        String record = text("prefix") + nextNumber++;
        log("sent", record);
        producer.send(new ProducerRecord<>(text("topic"), record, record), (ack, error) -> {
            if (error == null) {
                log("acked", record, ack.partition(), ack.offset());
            } else {
                log("failed", record, name(error));
            }
        });
        Jobs.sleep(job.get("interval").asDouble());
    }

    private void consume() {
        CommitInterceptor.install(config, offsets -> log("committed", offsets));
        var deserializer = new StringDeserializer();
        var consumer = new KafkaConsumer<>(config, deserializer, deserializer);
        try {
            consumer.subscribe(List.of(text("topic")), new AssignmentLog());
            while (isRunning()) {
                var records = consumer.poll(POLL);
                for (var record : records) {
                    log("received", record.value(), record.partition(), record.offset());
                }
                while (new File(text("pause")).exists()) {
                    Jobs.sleep(0.1);
                }
                if (!records.isEmpty()) {
                    commit(consumer);
                    Jobs.sleep(WORK_SECONDS);
                }
            }
        } finally {
            consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
        }
    }

    private void commit(KafkaConsumer<String, String> consumer) {
        try {
            if (text("commit").equals("sync")) {
                consumer.commitSync();
            } else if (text("commit").equals("async")) {
                consumer.commitAsync();
            }
        } catch (KafkaException error) {
            log("error", "commit: " + name(error));
        }
    }

    private boolean isRunning() {
        return !new File(text("stop")).exists();
    }

    private String text(String member) {
        return job.get(member).asText();
    }

    private static String name(Exception error) {
        return error.getClass().getSimpleName();
    }

    /** Appends an event to the journal at once, so that SIGKILL loses none. */
    private synchronized void log(Object... event) {
        var line = new ArrayList<Object>(List.of(event));
        line.add(0, Jobs.now());
        try (var journal = new FileWriter(text("journal"), true)) {
            journal.write(Jobs.JSON.writeValueAsString(line) + "\n");
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    private final class AssignmentLog implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            log("assigned", Jobs.numbers(partitions));
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
    }
}
