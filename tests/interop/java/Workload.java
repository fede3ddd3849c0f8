import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Healthy traffic of the Java client. Arguments: the plaintext and the SASL bootstrap address. */
final class Workload {
    static final String TOPIC = "java-events";
    static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    static final String TRANSACTIONAL_ID = "java-transaction";
    static final String CLASSIC_GROUP = "java-classic";
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final int BATCH_RECORDS = 6;
    private static final int PLAIN_RECORDS = CODECS.size() * BATCH_RECORDS;

    public static void main(String[] args) throws Exception {
        var clients = new Clients(args[0]);
        try (var admin = clients.admin("java-admin", Map.of())) {
            Clients.createTopics(admin, new NewTopic(TOPIC, 2, (short) 2));
            for (var codec : CODECS) {
                try (var producer = clients.producer("java-" + codec, Map.of("compression.type", codec))) {
                    produce(producer);
                }
            }
            consumeAndTransact(clients, admin, CLASSIC_GROUP, "classic");
            consumeAndTransact(clients, admin, "java-consumer", "consumer");
            if (admin.describeFeatures().featureMetadata().get().finalizedFeatures().containsKey("share.version")) {
                consumeShared(clients, admin);
            }
            new AdminCalls(admin).run(new Clients(args[1]));
        }
    }

    private static void produce(Producer<String, String> producer) throws Exception {
        var results = new ArrayList<Future<?>>();
        for (int i = 0; i < BATCH_RECORDS; i++) {
            var key = i == 0 ? null : "key-" + i;
            var value = i == 1 ? null : "value ".repeat(i);
            var record = new ProducerRecord<>(TOPIC, i % 2, key, value);
            record.headers().add("index", i == 2 ? null : new byte[] {(byte) i});
            results.add(producer.send(record));
        }
        producer.flush();
        for (var result : results) {
            result.get();
        }
    }

    private static void consumeAndTransact(Clients clients, Admin admin, String group, String protocol)
            throws Exception {
        try (var consumer = clients.consumer(group, Map.of("group.protocol", protocol));
                var producer = clients.producer(TRANSACTIONAL_ID, Map.of("transactional.id", TRANSACTIONAL_ID))) {
            consumer.subscribe(List.of(TOPIC));
            Clients.receive(consumer::poll, PLAIN_RECORDS);
            consumer.commitSync();
            admin.describeConsumerGroups(List.of(group)).all().get();

            producer.initTransactions();
            producer.beginTransaction();
            produce(producer);
            producer.abortTransaction();
            producer.beginTransaction();
            produce(producer);
            var position = new OffsetAndMetadata(consumer.position(PARTITION), "checkpoint");
            producer.sendOffsetsToTransaction(Map.of(PARTITION, position), consumer.groupMetadata());
            producer.commitTransaction();
            Clients.receive(consumer::poll, BATCH_RECORDS);
        }
    }

    private static void consumeShared(Clients clients, Admin admin) throws Exception {
        var group = "java-share";
        // Looked up by name because Kafka 3.9 lacks the constant.
        var resource = new ConfigResource(ConfigResource.Type.valueOf("GROUP"), group);
        new AdminCalls(admin).setConfig(resource, "share.auto.offset.reset", "earliest");
        Clients.awaitPropagation();
        var config = clients.config(group, Map.of("group.id", group));
        try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            Clients.receive(consumer::poll, PLAIN_RECORDS);
            consumer.commitSync();
        }
    }
}
