import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** A member of a consumer group, which commits after each poll. */
class ConsumerClient implements Clients.Client {
    private final String name;
    private final String group;
    private final KafkaConsumer<byte[], byte[]> consumer;

    ConsumerClient(String name, JsonNode definition) {
        this.name = name;
        group = definition.get("group").asText();
        consumer = subscribe(name, definition);
    }

    static KafkaConsumer<byte[], byte[]> subscribe(String name, JsonNode definition) {
        Properties settings = Settings.consumer(name);
        settings.put("group.id", definition.get("group").asText());
        settings.put("group.protocol", definition.get("protocol").asText());
        settings.put("max.poll.records", "5000");
        if (definition.has("fetchBytes")) settings.put("max.partition.fetch.bytes", definition.get("fetchBytes").asText());
        KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(settings);
        consumer.subscribe(Clients.topicsOf(definition));
        return consumer;
    }

    @Override
    public void round() {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofSeconds(1));
        if (records.isEmpty()) return;
        records.forEach(record -> History.read(name, group, record));
        consumer.commitSync(records.nextOffsets());
        History.committed(name, group, records.nextOffsets());
    }
}
