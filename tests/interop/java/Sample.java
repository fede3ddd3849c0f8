import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;

/** The order pipeline recorded in samples/cluster.pcap.zst. Argument: the bootstrap address. */
final class Sample {
    private static final List<String> ITEMS = List.of("keyboard", "monitor", "cable", "webcam");
    private static final int ROUNDS = 3;

    public static void main(String[] args) throws Exception {
        var clients = new Clients(args[0]);
        createTopics(clients);
        try (var checkout = clients.producer("checkout", Map.of("compression.type", "zstd"));
                var orders = clients.consumer("billing", Map.of("group.protocol", "classic"));
                var payments = clients.producer("billing-tx", Map.of("transactional.id", "billing-1"))) {
            orders.subscribe(List.of("orders"));
            payments.initTransactions();
            for (int round = 0; round < ROUNDS; round++) {
                int firstOrder = 1001 + round * ITEMS.size();
                placeOrders(checkout, firstOrder);
                bill(orders, payments, firstOrder);
            }
        }
        try (var shipping = clients.consumer("shipping", Map.of("group.protocol", "consumer"))) {
            shipping.subscribe(List.of("payments"));
            Clients.receive(shipping::poll, ROUNDS * ITEMS.size());
            shipping.commitSync();
        }
    }

    private static void createTopics(Clients clients) throws Exception {
        try (var admin = clients.admin("deploy", Map.of())) {
            var orders = new NewTopic("orders", 2, (short) 2);
            Clients.createTopics(admin, orders, new NewTopic("payments", 1, (short) 2));
            expectFailure(admin.createTopics(List.of(orders)).all(), TopicExistsException.class);
            var refunds = new NewTopic("refunds", 1, (short) 3);
            expectFailure(admin.createTopics(List.of(refunds)).all(), InvalidReplicationFactorException.class);
        }
    }

    private static void expectFailure(Future<?> result, Class<?> expected) throws Exception {
        try {
            result.get();
            throw new IllegalStateException("expected " + expected.getSimpleName());
        } catch (ExecutionException e) {
            if (!expected.isInstance(e.getCause())) {
                throw e;
            }
        }
    }

    private static void placeOrders(Producer<String, String> checkout, int firstOrder) {
        for (int i = 0; i < ITEMS.size(); i++) {
            int order = firstOrder + i;
            var json = "{\"order\":%d,\"item\":\"%s\",\"quantity\":%d}".formatted(order, ITEMS.get(i), order % 3 + 1);
            var record = new ProducerRecord<>("orders", "order-" + order, json);
            record.headers().add("source", "web".getBytes(StandardCharsets.UTF_8));
            checkout.send(record);
        }
        checkout.flush();
    }

    private static void bill(Consumer<String, String> orders, Producer<String, String> payments, int firstOrder) {
        Clients.receive(orders::poll, ITEMS.size());
        payments.beginTransaction();
        for (int order = firstOrder; order < firstOrder + ITEMS.size(); order++) {
            var json = "{\"order\":%d,\"status\":\"paid\"}".formatted(order);
            payments.send(new ProducerRecord<>("payments", "order-" + order, json));
        }
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (var partition : orders.assignment()) {
            offsets.put(partition, new OffsetAndMetadata(orders.position(partition)));
        }
        payments.sendOffsetsToTransaction(offsets, orders.groupMetadata());
        payments.commitTransaction();
    }
}
