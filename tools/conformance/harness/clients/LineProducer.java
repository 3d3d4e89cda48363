import java.io.BufferedReader;
import java.io.FileReader;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** An idempotent producer: sends a record for each `TOPIC BYTES` line of stdin, and prints `ok` or the error. */
public class LineProducer {
  public static void main(String[] args) throws Exception {
    var config = new Properties();
    String securityFile = System.getenv().getOrDefault("MILENA_COMMAND_CONFIG", "");
    if (!securityFile.isEmpty()) config.load(new FileReader(securityFile));
    config.putAll(Map.of("bootstrap.servers", args[0], "enable.idempotence", true));
    var input = new BufferedReader(new InputStreamReader(System.in));
    try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] words = line.split(" ");
        try {
          producer.send(new ProducerRecord<>(words[0], new byte[Integer.parseInt(words[1])])).get();
          System.out.println("ok");
        } catch (ExecutionException error) {
          System.out.println(error.getCause());
        }
      }
    }
  }
}
