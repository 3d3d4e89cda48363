import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The configuration of the Kafka clients. All timeouts but {@code delivery.timeout.ms} are the defaults. */
public class Settings {
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";

    /** Reads the password at each authentication, so that a running client follows a rotation. */
    public static class PasswordFile implements AuthenticateCallbackHandler {
        @Override
        public void configure(Map<String, ?> config, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void handle(Callback[] callbacks) throws IOException {
            String password = Files.readString(Path.of(Clients.workload.get("passwordFile").asText()));
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) name.setName(Clients.workload.get("user").asText());
                if (callback instanceof PasswordCallback secret) secret.setPassword(password.toCharArray());
            }
        }

        @Override
        public void close() {}
    }

    static Properties producer(String name) {
        Properties settings = connection(name);
        settings.put("key.serializer", ByteArraySerializer.class);
        settings.put("value.serializer", ByteArraySerializer.class);
        // Longer than any outage, so that every record has a known outcome.
        settings.put("delivery.timeout.ms", "900000");
        return settings;
    }

    static Properties shareConsumer(String name) {
        Properties settings = connection(name);
        settings.put("key.deserializer", ByteArrayDeserializer.class);
        settings.put("value.deserializer", ByteArrayDeserializer.class);
        return settings;
    }

    static Properties consumer(String name) {
        Properties settings = shareConsumer(name);
        settings.put("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        settings.put("isolation.level", "read_committed");
        return settings;
    }

    /** The observer gives up on a broker quickly, and authenticates as the administrator. */
    static Properties observer(String name) {
        Properties settings = connection(name);
        settings.remove("sasl.client.callback.handler.class");
        settings.put("sasl.jaas.config", SCRAM + " username=admin password=\"" + Clients.workload.get("adminPassword").asText() + "\";");
        settings.put("request.timeout.ms", "2000");
        settings.put("default.api.timeout.ms", "5000");
        settings.put("socket.connection.setup.timeout.ms", "3000");
        // By default, Admin learns of a broker that has returned only after five minutes. It may be the last one by then.
        settings.put("metadata.max.age.ms", "2000");
        return settings;
    }

    private static Properties connection(String name) {
        Properties settings = new Properties();
        settings.put("client.id", name);
        settings.put("bootstrap.servers", Clients.workload.get("bootstrap").asText());
        settings.put("security.protocol", "SASL_SSL");
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", Clients.workload.get("caFile").asText());
        settings.put("sasl.mechanism", "SCRAM-SHA-512");
        settings.put("sasl.jaas.config", SCRAM + ";");
        settings.put("sasl.client.callback.handler.class", PasswordFile.class);
        return settings;
    }
}
