import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;

/** A member of a share group, which accepts every record. */
class ShareClient implements Clients.Client {
    private final String name;
    private final String group;
    private final KafkaShareConsumer<byte[], byte[]> consumer;

    ShareClient(String name, JsonNode definition) {
        this.name = name;
        group = definition.get("group").asText();
        Properties settings = Settings.shareConsumer(name);
        settings.put("group.id", group);
        consumer = new KafkaShareConsumer<>(settings);
        consumer.subscribe(Clients.topicsOf(definition));
    }

    @Override
    public void round() {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofSeconds(1));
        if (records.isEmpty()) return;
        records.forEach(record -> History.read(name, group, record));
        consumer.commitSync().forEach((partition, error) -> {
            if (error.isPresent()) History.error(name, error.get());
            else accepted(records, partition.topicPartition());
        });
    }

    private void accepted(ConsumerRecords<byte[], byte[]> records, TopicPartition partition) {
        for (ConsumerRecord<byte[], byte[]> record : records.records(partition)) {
            History.print(History.entry("accept", name, record.topic(), record.partition(), record.offset()).put("group", group));
        }
    }
}
