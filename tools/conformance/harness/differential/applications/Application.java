// An application on Apache Kafka's Java clients. Its actions are described in situations.ts.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Application {
    private final String bootstrap;
    private final Admin admin;
    private final KafkaProducer<String, String> producer;

    Application(String bootstrap) {
        this.bootstrap = bootstrap;
        admin = Admin.create(config(Map.of()));
        producer = producer(Map.of());
    }

    public static void main(String[] args) throws Exception {
        Application application = new Application(args[0]);
        ObjectMapper json = new ObjectMapper();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Map<String, Object> response = new HashMap<>();
            try {
                response.put("result", application.perform(json.readTree(line)));
            } catch (Exception thrown) {
                Throwable error = thrown instanceof ExecutionException ? thrown.getCause() : thrown;
                response.put("error", error.getClass().getSimpleName() + ": " + error.getMessage());
            }
            System.out.println(json.writeValueAsString(response));
        }
        System.exit(0);
    }

    private Object perform(JsonNode request) throws Exception {
        String action = request.get("action").asText();
        String topic = request.get("topic").asText();
        var record = new ProducerRecord<String, String>(topic, request.path("value").asText());
        switch (action) {
            case "produce" -> producer.send(record).get();
            case "transact" -> transact(record);
            case "create" -> {
                short replicas = (short) request.get("replicas").asInt();
                admin.createTopics(List.of(new NewTopic(topic, 1, replicas))).all().get();
            }
            case "delete" -> admin.deleteTopics(List.of(topic)).all().get();
            case "describe" -> {
                return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().size();
            }
            default -> {
                return asConsumer(action, topic, request.get("group").asText());
            }
        }
        return null;
    }

    private Object asConsumer(String action, String topic, String group) {
        var config = config(Map.of("group.id", group, "auto.offset.reset", "earliest", "max.poll.records", 1, "enable.auto.commit", false));
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            // Applications that assign partitions themselves look them up first.
            if (action.equals("subscribe")) return consumer.partitionsFor(topic).size();
            if (action.equals("committed")) {
                var partition = new TopicPartition(topic, 0);
                var committed = consumer.committed(Set.of(partition)).get(partition);
                return committed == null ? -1 : committed.offset();
            }
            consumer.subscribe(List.of(topic));
            String value = consumer.poll(Duration.ofSeconds(50)).iterator().next().value();
            consumer.commitSync();
            return value;
        }
    }

    private void transact(ProducerRecord<String, String> record) {
        try (var transactional = producer(Map.of("transactional.id", record.topic()))) {
            transactional.initTransactions();
            transactional.beginTransaction();
            transactional.send(record);
            transactional.commitTransaction();
        }
    }

    private KafkaProducer<String, String> producer(Map<String, Object> own) {
        return new KafkaProducer<>(config(own), new StringSerializer(), new StringSerializer());
    }

    private Map<String, Object> config(Map<String, Object> own) {
        Map<String, Object> config = new HashMap<>(own);
        config.put("bootstrap.servers", bootstrap);
        return config;
    }
}
