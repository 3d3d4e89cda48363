import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Copies a topic in transactions, offsets included. Before every fifth one, it writes a transaction that it aborts. */
class PipelineClient implements Clients.Client {
    private final String name;
    private final String group;
    private final String output;
    private final KafkaConsumer<byte[], byte[]> consumer;
    /** Null after an error. The next producer's initTransactions decides the transaction whose outcome is unknown. */
    private KafkaProducer<byte[], byte[]> producer;
    private long transactions = 0;

    PipelineClient(String name, JsonNode definition) {
        this.name = name;
        group = definition.get("group").asText();
        output = definition.get("output").asText();
        consumer = ConsumerClient.subscribe(name, definition);
    }

    @Override
    public void round() {
        try {
            if (producer == null) restart();
            ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofSeconds(1));
            if (records.isEmpty()) return;
            if (++transactions % 5 == 0) abort(records);
            commit(records);
        } catch (RuntimeException error) {
            if (producer != null) producer.close(Duration.ZERO);
            producer = null;
            throw error;
        }
    }

    private void restart() {
        Properties settings = Settings.producer(name);
        settings.put("transactional.id", group);
        producer = new KafkaProducer<>(settings);
        producer.initTransactions();
        consumer.committed(consumer.assignment())
                .forEach((partition, committed) -> consumer.seek(partition, committed == null ? 0 : committed.offset()));
    }

    private void abort(ConsumerRecords<byte[], byte[]> records) {
        producer.beginTransaction();
        records.forEach(record -> send(record, History.id(History.ABORTED, transactions, record.value())));
        producer.flush();
        producer.abortTransaction();
    }

    private void commit(ConsumerRecords<byte[], byte[]> records) {
        producer.beginTransaction();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            History.read(name, group, record);
            send(record, record.headers().lastHeader(History.ID_HEADER).value());
        }
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        producer.commitTransaction();
        History.committed(name, group, records.nextOffsets());
    }

    private void send(ConsumerRecord<byte[], byte[]> input, byte[] id) {
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(output, input.partition(), input.timestamp(), null, input.value());
        record.headers().add(History.ID_HEADER, id);
        producer.send(record);
    }
}
