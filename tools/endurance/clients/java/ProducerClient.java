import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.Properties;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Sends a few records in each round, or as many as a constant rate needs, to the partitions in turn. */
class ProducerClient implements Clients.Client {
    private static final int RECORDS_PER_ROUND = 6;
    /** A bulk producer that was held up for longer than this does not make up for the rest of the time. */
    private static final long CATCH_UP_MS_MAX = 5_000;
    /** Random letters, which gzip and zstd compress to half their size, and snappy and lz4 hardly at all. */
    private static final byte[] LETTERS = new byte[2_000_000];

    static {
        Random random = new Random(1);
        for (int index = 0; index < LETTERS.length; index++) LETTERS[index] = (byte) ('a' + random.nextInt(16));
    }

    private final Random random = new Random();
    private final String name;
    private final String topic;
    private final boolean isLarge;
    /** {@code BULK} of workload.ts, or null. */
    private final JsonNode bulk;
    private final KafkaProducer<byte[], byte[]> producer;
    private long lastRoundAt = System.currentTimeMillis();
    private long sequence = 0;
    private boolean isFlushed = false;

    ProducerClient(String name, JsonNode definition) {
        this.name = name;
        topic = definition.get("output").asText();
        isLarge = definition.path("isLarge").asBoolean();
        Properties settings = Settings.producer(name);
        settings.put("compression.type", definition.get("codec").asText());
        settings.put("acks", definition.get("acks").asText());
        settings.put("enable.idempotence", definition.get("acks").asText().equals("all"));
        bulk = definition.get("bulk");
        if (bulk != null) {
            settings.put("batch.size", "524288");
            // An outage fills the buffer, and send() then waits for as long as a record may take.
            settings.put("max.block.ms", settings.get("delivery.timeout.ms"));
        }
        producer = new KafkaProducer<>(settings);
    }

    @Override
    public void round() {
        if (Clients.isWriting) {
            for (long left = bulk == null ? RECORDS_PER_ROUND : bulkRecordsDue(); left > 0; left--) send(sequence++);
        } else if (!isFlushed) {
            producer.flush();
            isFlushed = true;
            History.print(History.entry("flushed", name));
        }
    }

    private long bulkRecordsDue() {
        long now = System.currentTimeMillis();
        long bytes = Math.min(now - lastRoundAt, CATCH_UP_MS_MAX) * bulk.get("bytesPerSecond").asLong() / 1000;
        lastRoundAt = now;
        long limit = Math.max(Clients.bulkLimit, bulk.get("leadRecords").asLong());
        return Math.min(Math.round(bytes / bulk.get("recordBytes").asDouble()), limit - sequence);
    }

    private void send(long number) {
        int partition = (int) (number / RECORDS_PER_ROUND % Clients.partitionCount(topic));
        int start = random.nextInt(1_000_000);
        byte[] value = Arrays.copyOfRange(LETTERS, start, start + size(number));
        long sentAt = System.currentTimeMillis();
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, partition, sentAt, null, value);
        record.headers().add(History.ID_HEADER, History.id(name, number, value));
        producer.send(record, (written, error) -> {
            if (error != null) {
                History.violation(name, "failed to send a record to " + topic + "-" + partition + ": " + error);
                return;
            }
            History.print(History.entry("ack", name, topic, partition, written.offset())
                    .put("producer", name)
                    .put("sequence", number)
                    .put("sentAt", sentAt)
                    .put("bytes", value.length));
        });
    }

    /** Each order of magnitude is equally likely. A large producer also sends 1 MB about twice a minute. */
    private int size(long number) {
        if (bulk != null) return bulk.get("recordBytes").asInt();
        if (isLarge && number % 401 == name.length() * 11L) return 1_000_000;
        return (int) (10 * Math.pow(isLarge ? 2_000 : 200, random.nextDouble()));
    }
}
