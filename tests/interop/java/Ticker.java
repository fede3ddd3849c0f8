import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Produces five records per second for a few minutes. Arguments: a properties file and a topic. */
final class Ticker {
    private static final int RECORDS = 1000;
    private static final long PAUSE_MS = 200;

    public static void main(String[] args) throws Exception {
        var config = new Properties();
        try (var file = Files.newInputStream(Path.of(args[0]))) {
            config.load(file);
        }
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (int tick = 1; tick <= RECORDS; tick++) {
                producer.send(new ProducerRecord<>(args[1], "key-" + tick, "tick")).get();
                System.out.println("acknowledged " + tick);
                Thread.sleep(PAUSE_MS);
            }
        }
    }
}
