import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.zip.CRC32;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Prints the entries of the history, one line of JSON each. history.ts describes them. */
class History {
    /** The header of every record: {@code producer/sequence/CRC-32 of the value}. */
    static final String ID_HEADER = "id";
    /** The producer in the header of a record whose transaction is aborted. */
    static final String ABORTED = "aborted";

    private static final ObjectMapper json = new ObjectMapper();

    static ObjectNode entry(String type, String client) {
        return json.createObjectNode().put("type", type).put("client", client).put("at", System.currentTimeMillis());
    }

    static ObjectNode entry(String type, String client, String topic, int partition, long offset) {
        return entry(type, client).put("topic", topic).put("partition", partition).put("offset", offset);
    }

    static void print(ObjectNode entry) {
        System.out.println(entry);
    }

    static void error(String client, Throwable error) {
        print(entry("error", client).put("message", error.toString()));
    }

    static void violation(String client, String message) {
        print(entry("violation", client).put("message", message));
    }

    static byte[] id(String producer, long sequence, byte[] value) {
        return (producer + "/" + sequence + "/" + crc(value)).getBytes(StandardCharsets.UTF_8);
    }

    static void read(String client, String group, ConsumerRecord<byte[], byte[]> record) {
        String[] id = new String(record.headers().lastHeader(ID_HEADER).value(), StandardCharsets.UTF_8).split("/");
        if (Long.parseLong(id[2]) != crc(record.value())) {
            violation(client, "corrupt value in " + record.topic() + "-" + record.partition() + " at " + record.offset());
        }
        print(entry("read", client, record.topic(), record.partition(), record.offset())
                .put("group", group)
                .put("producer", id[0])
                .put("sequence", Long.parseLong(id[1]))
                .put("sentAt", record.timestamp()));
    }

    static void committed(String client, String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        offsets.forEach((partition, offset) ->
                print(entry("commit", client, partition.topic(), partition.partition(), offset.offset()).put("group", group)));
    }

    private static long crc(byte[] value) {
        CRC32 crc = new CRC32();
        if (value != null) crc.update(value);
        return crc.getValue();
    }
}
