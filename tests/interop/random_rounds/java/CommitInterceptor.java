import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Reports every successful commit of a consumer, including the automatic ones. */
public final class CommitInterceptor implements ConsumerInterceptor<String, String> {
    private static final String LISTENER_SETTING = "commit.listener";

    private Listener listener;

    /** Receives the committed offset of each partition. */
    interface Listener {
        void committed(Map<Integer, Long> offsets);
    }

    /** Adds the interceptor to the settings of a consumer. */
    static void install(Map<String, Object> config, Listener listener) {
        config.put("interceptor.classes", CommitInterceptor.class.getName());
        config.put(LISTENER_SETTING, listener);
    }

    @Override
    public void configure(Map<String, ?> config) {
        listener = (Listener) config.get(LISTENER_SETTING);
    }

    @Override
    public ConsumerRecords<String, String> onConsume(ConsumerRecords<String, String> records) {
        return records;
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> committed) {
        var offsets = new TreeMap<Integer, Long>();
        committed.forEach((each, position) -> offsets.put(each.partition(), position.offset()));
        listener.committed(offsets);
    }

    @Override
    public void close() {}
}
