import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates clients of one listener. */
record Clients(String bootstrap) {
    Admin admin(String clientId, Map<String, ?> settings) {
        return Admin.create(config(clientId, settings));
    }

    KafkaProducer<String, String> producer(String clientId, Map<String, ?> settings) {
        var config = config(clientId, settings);
        config.putIfAbsent("linger.ms", 500);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(String group, Map<String, ?> settings) {
        var config = config(group, settings);
        config.put("group.id", group);
        config.putIfAbsent("auto.offset.reset", "earliest");
        config.putIfAbsent("enable.auto.commit", false);
        config.putIfAbsent("isolation.level", "read_committed");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    Map<String, Object> config(String clientId, Map<String, ?> settings) {
        var config = new HashMap<String, Object>(settings);
        config.put("bootstrap.servers", bootstrap);
        config.put("client.id", clientId);
        return config;
    }

    static void createTopics(Admin admin, NewTopic... topics) throws Exception {
        admin.createTopics(List.of(topics)).all().get();
        awaitPropagation();
    }

    /** Brokers apply a metadata change some time after the controller has acknowledged it. */
    static void awaitPropagation() throws InterruptedException {
        Thread.sleep(2000);
    }

    /** Polls until {@code count} records have arrived. */
    static void receive(Function<Duration, ConsumerRecords<String, String>> poll, int count) {
        var deadline = Instant.now().plusSeconds(120);
        int received = 0;
        while (received < count) {
            if (Instant.now().isAfter(deadline)) {
                throw new IllegalStateException("received " + received + " of " + count + " records");
            }
            received += poll.apply(Duration.ofMillis(500)).count();
        }
    }
}
