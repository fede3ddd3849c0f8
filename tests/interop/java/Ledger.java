import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** python/ledger.py for the Java client. */
final class Ledger {
    private static final int PARTITIONS = 3;
    private static final int ABORT_EVERY = 3;
    private static final Duration PAUSE = Duration.ofMillis(500);

    public static void main(String[] args) throws Exception {
        var clients = new Clients(args[0]);
        var login = login(args[1]);
        var name = args[2];
        var transactional = new HashMap<String, Object>(login);
        transactional.putAll(Map.of("transactional.id", name, "linger.ms", 0, "compression.type", "gzip"));
        try (var producer = clients.producer(name, transactional); var consumer = clients.consumer(name, login)) {
            consumer.subscribe(List.of(name));
            producer.initTransactions();
            for (int round = 1; !Files.exists(Path.of(args[3])); round++) {
                producer.beginTransaction();
                produce(producer, name, round);
                if (round % ABORT_EVERY == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    consume(consumer);
                }
                System.out.println("round " + round);
                Thread.sleep(PAUSE.toMillis());
            }
        }
    }

    private static Map<String, String> login(String mechanism) {
        if (mechanism.equals("none")) {
            return Map.of();
        }
        var password = " required username=\"interop\" password=\"interop-password\";";
        var jaas = switch (mechanism) {
            case "PLAIN" -> PlainLoginModule.class.getName() + password;
            case "OAUTHBEARER" ->
                OAuthBearerLoginModule.class.getName() + " required unsecuredLoginStringClaim_sub=\"interop\";";
            default -> ScramLoginModule.class.getName() + password;
        };
        return Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", mechanism, "sasl.jaas.config", jaas);
    }

    private static void produce(KafkaProducer<String, String> producer, String topic, int round) throws Exception {
        var results = new ArrayList<Future<RecordMetadata>>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var key = round + "-" + partition;
            results.add(producer.send(new ProducerRecord<>(topic, partition, key, key.repeat(100))));
        }
        for (var result : results) {
            var stored = result.get();
            var key = round + "-" + stored.partition();
            enter("produced", stored.partition(), stored.offset(), key, key.repeat(100));
        }
    }

    private static void consume(KafkaConsumer<String, String> consumer) {
        Clients.receive(timeout -> {
            var records = consumer.poll(timeout);
            records.forEach(each -> enter("fetched", each.partition(), each.offset(), each.key(), each.value()));
            return records;
        }, PARTITIONS);
        consumer.commitSync();
    }

    private static void enter(String direction, int partition, long offset, String key, String value) {
        System.out.println(direction + " " + partition + " " + offset + " " + key + " " + value);
    }
}
