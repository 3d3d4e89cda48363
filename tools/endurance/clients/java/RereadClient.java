import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Reads new records from a broker's disk, and later again from random offsets, when they are in the object store. */
class RereadClient implements Clients.Client {
    /** `id` is the header, which has the checksum of the value. */
    private record Seen(long offset, String id) {}

    private final String name;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Map<TopicPartition, List<Seen>> logs = new LinkedHashMap<>();
    private final Random random = new Random();

    RereadClient(String name, JsonNode definition) {
        this.name = name;
        consumer = new KafkaConsumer<>(Settings.consumer(name));
        definition.get("rereads").forEach(topic -> {
            for (int index = 0; index < Clients.partitionCount(topic.asText()); index++) {
                logs.put(new TopicPartition(topic.asText(), index), new ArrayList<>());
            }
        });
    }

    @Override
    public void round() {
        logs.forEach((partition, log) -> {
            readFrom(partition, log, log.size());
            if (log.isEmpty()) return;
            int first = random.nextInt(log.size());
            if (readFrom(partition, log, first) == 0) return;
            History.print(History.entry("reread", name, partition.topic(), partition.partition(), log.get(first).offset()));
        });
    }

    /** Polls once from the record with the index `first`, compares or extends `log`, and returns the number of records. */
    private int readFrom(TopicPartition partition, List<Seen> log, int first) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, first == 0 ? 0 : log.get(first - 1).offset() + 1);
        int index = first;
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(first < log.size() ? 5 : 1))) {
            String id = new String(record.headers().lastHeader(History.ID_HEADER).value(), StandardCharsets.UTF_8);
            Seen seen = new Seen(record.offset(), id);
            if (index == log.size()) {
                log.add(seen);
                History.read(name, name, record);
            } else if (!seen.equals(log.get(index))) {
                History.violation(name, partition + " had " + log.get(index) + " where it now has " + seen);
                break;
            }
            index++;
        }
        return index - first;
    }
}
