// Arguments: IMAGE apache|confluent VALUE. Starts the image, produces the value, and prints what a group consumes.
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

public class TestcontainersRoundTrip {
  public static void main(String[] args) throws Exception {
    var image = DockerImageName.parse(args[0]);
    if (args[1].equals("apache")) {
      try (var kafka = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"))) {
        kafka.start();
        roundTrip(kafka.getBootstrapServers(), args[2]);
      }
    } else {
      try (var kafka = new ConfluentKafkaContainer(image.asCompatibleSubstituteFor("confluentinc/cp-kafka"))) {
        kafka.start();
        roundTrip(kafka.getBootstrapServers(), args[2]);
      }
    }
  }

  static void roundTrip(String bootstrap, String value) throws Exception {
    Map<String, Object> config =
        Map.of("bootstrap.servers", bootstrap, "group.id", "billing", "auto.offset.reset", "earliest");
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", value)).get();
    }
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      consumer.poll(Duration.ofSeconds(60)).forEach(record -> System.out.println(record.value()));
    }
  }
}
