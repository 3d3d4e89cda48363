import java.io.BufferedOutputStream;
import java.io.FileReader;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads the committed records of a topic from offset 0 to its end, and prints `PARTITION OFFSET BYTES KEY` for each. */
public class CommittedReader {
  public static void main(String[] args) throws Exception {
    var config = new Properties();
    String securityFile = System.getenv().getOrDefault("MILENA_COMMAND_CONFIG", "");
    if (!securityFile.isEmpty()) config.load(new FileReader(securityFile));
    config.putAll(Map.of("bootstrap.servers", args[0], "isolation.level", "read_committed", "auto.offset.reset", "none"));
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new ByteArrayDeserializer());
        var out = new PrintStream(new BufferedOutputStream(System.out))) {
      var partitions =
          consumer.partitionsFor(args[1]).stream().map(each -> new TopicPartition(args[1], each.partition())).toList();
      consumer.assign(partitions);
      partitions.forEach(partition -> consumer.seek(partition, 0));
      var ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          out.println(record.partition() + " " + record.offset() + " " + record.value().length + " " + record.key());
        }
      }
    }
  }
}
