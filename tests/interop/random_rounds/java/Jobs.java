import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/** What the clients of healthy and faulty rounds have in common. A job is one line of JSON. */
final class Jobs {
    static final ObjectMapper JSON = new ObjectMapper();

    private Jobs() {}

    /** Runs each job on standard input in a thread, and returns when the input ends. */
    static void runEach(Consumer<JsonNode> runner) throws IOException {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            JsonNode job = JSON.readTree(line);
            new Thread(() -> runner.accept(job)).start();
        }
    }

    /** The client settings in the member "config". */
    static Map<String, Object> config(JsonNode job) {
        var config = new HashMap<String, Object>();
        for (var setting : job.get("config").properties()) {
            config.put(setting.getKey(), setting.getValue().asText());
        }
        return config;
    }

    static List<Integer> numbers(Collection<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::partition).toList();
    }

    /** The Unix time in seconds. */
    static double now() {
        return System.currentTimeMillis() / 1e3;
    }

    static void sleep(double seconds) {
        try {
            Thread.sleep(Math.max(0, (long) (seconds * 1e3)));
        } catch (InterruptedException error) {
            throw new IllegalStateException(error);
        }
    }
}
