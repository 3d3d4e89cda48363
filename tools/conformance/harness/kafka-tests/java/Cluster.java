package milena;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.test.JaasUtils;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.IntegrationTestUtils;
import org.apache.kafka.server.common.MetadataVersion;

/** The Milena nodes for one `ClusterConfig`, with the node ids, listeners and users of Kafka's own test clusters. */
final class Cluster {
    private static final int FIRST_ISOLATED_CONTROLLER_ID = 3000;

    final String id = Uuid.randomUuid().toString();
    final Map<Integer, Node> nodes = new TreeMap<>();
    private final ClusterConfig config;
    private final Path directory;

    Cluster(ClusterConfig config, boolean isCombined) throws IOException {
        this.config = config;
        this.directory = Files.createTempDirectory("milena-kafka-test-");
        int firstController = isCombined ? 0 : FIRST_ISOLATED_CONTROLLER_ID;
        var controllerIds =
                IntStream.range(firstController, firstController + config.numControllers())
                        .boxed()
                        .toList();
        for (int node = 0; node < config.numBrokers(); node++)
            nodes.put(node, new Node(node, true, controllerIds.contains(node), directory));
        for (int node : controllerIds)
            nodes.computeIfAbsent(node, key -> new Node(key, false, true, directory));
        nodes.values().forEach(this::configure);
    }

    /** Returns a value that is equal for two tests if they declare the same cluster. */
    static Object declaration(ClusterConfig config, boolean isCombined) {
        return List.of(
                isCombined,
                config.numBrokers(),
                config.numControllers(),
                config.numDisksPerBroker(),
                config.standalone(),
                config.brokerSecurityProtocol(),
                config.brokerListenerName(),
                config.controllerListenerName(),
                config.metadataVersion(),
                config.features(),
                config.serverProperties(),
                config.perServerOverrideProperties());
    }

    List<Node> brokers() {
        return nodes.values().stream().filter(node -> node.isBroker).toList();
    }

    List<Node> controllers() {
        return nodes.values().stream().filter(node -> node.isController).toList();
    }

    String bootstrapServers() {
        return join(brokers(), node -> Node.HOST + ":" + node.clientPort);
    }

    String bootstrapControllers() {
        return join(controllers(), node -> Node.HOST + ":" + node.controllerPort);
    }

    private static <T> String join(List<T> values, Function<T, String> format) {
        return values.stream().map(format).collect(Collectors.joining(","));
    }

    private boolean hasSasl() {
        return config.brokerSecurityProtocol() == SecurityProtocol.SASL_PLAINTEXT;
    }

    private void configure(Node node) {
        String client = config.brokerListenerName().value();
        String controller = config.controllerListenerName().value();
        var roles = new ArrayList<String>();
        var listeners = new ArrayList<String>();
        if (node.isBroker) {
            roles.add("broker");
            listeners.add(client + "://" + Node.HOST + ":" + node.clientPort);
        }
        if (node.isController) {
            roles.add("controller");
            listeners.add(controller + "://" + Node.HOST + ":" + node.controllerPort);
        }
        var properties = node.properties;
        properties.put("process.roles", String.join(",", roles));
        properties.put("node.id", Integer.toString(node.id));
        properties.put("listeners", String.join(",", listeners));
        properties.put("monitor.listeners", "HTTP://" + Node.HOST + ":" + node.monitorPort);
        // The controller listener of Milena does not support SASL.
        properties.put(
                "listener.security.protocol.map",
                client + ":" + config.brokerSecurityProtocol() + "," + controller + ":PLAINTEXT");
        properties.put("inter.broker.listener.name", client);
        properties.put("controller.listener.names", controller);
        var disks =
                IntStream.range(0, node.isBroker ? config.numDisksPerBroker() : 1).boxed().toList();
        properties.put(
                "log.dirs", join(disks, disk -> node.directory.resolve("data" + disk).toString()));
        if (config.standalone())
            properties.put("controller.quorum.bootstrap.servers", bootstrapControllers());
        else
            properties.put(
                    "controller.quorum.voters",
                    join(
                            controllers(),
                            each -> each.id + "@" + Node.HOST + ":" + each.controllerPort));
        if (hasSasl()) properties.putAll(saslProperties());
        properties.putAll(config.serverProperties());
        properties.putAll(config.perServerOverrideProperties().getOrDefault(node.id, Map.of()));
    }

    private static Map<String, String> saslProperties() {
        String users =
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=\"%s\" user_%s=\"%s\";"
                        .formatted(
                                JaasUtils.KAFKA_PLAIN_ADMIN,
                                JaasUtils.KAFKA_PLAIN_ADMIN_PASSWORD,
                                JaasUtils.KAFKA_PLAIN_USER1,
                                JaasUtils.KAFKA_PLAIN_USER1_PASSWORD);
        return Map.of(
                "sasl.enabled.mechanisms",
                "PLAIN",
                "sasl.jaas.config",
                users,
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:" + JaasUtils.KAFKA_PLAIN_ADMIN);
    }

    private List<String> formatOptions(Node node) {
        var options = new ArrayList<String>();
        if (!node.isController) return options;
        if (config.standalone())
            options.add(node == controllers().get(0) ? "--standalone" : "--no-initial-controllers");
        // A test that names no version has Kafka's newest unreleased one, and gets Milena's newest.
        if (config.metadataVersion().isLessThan(MetadataVersion.latestProduction()))
            options.addAll(
                    List.of(
                            "--feature",
                            "metadata.version=" + config.metadataVersion().featureLevel()));
        config.features()
                .forEach(
                        (feature, level) ->
                                options.addAll(
                                        List.of("--feature", feature.featureName() + "=" + level)));
        return options;
    }

    void start() throws IOException, InterruptedException {
        for (Node node : nodes.values()) node.format(id, formatOptions(node));
        nodes.values().forEach(Node::spawn);
        nodes.values().forEach(Node::awaitReady);
    }

    /** Sends a request to the client listener of a broker, as the super user. */
    <T extends AbstractResponse> T send(Node broker, AbstractRequest request) {
        try (Socket socket = IntegrationTestUtils.connect(broker.clientPort)) {
            if (hasSasl()) {
                String token =
                        "\0"
                                + JaasUtils.KAFKA_PLAIN_ADMIN
                                + "\0"
                                + JaasUtils.KAFKA_PLAIN_ADMIN_PASSWORD;
                var authentication =
                        new SaslAuthenticateRequestData()
                                .setAuthBytes(token.getBytes(StandardCharsets.UTF_8));
                IntegrationTestUtils.sendAndReceive(
                        new SaslHandshakeRequest.Builder(
                                        new SaslHandshakeRequestData().setMechanism("PLAIN"))
                                .build(),
                        socket);
                IntegrationTestUtils.sendAndReceive(
                        new SaslAuthenticateRequest.Builder(authentication).build(), socket);
            }
            return IntegrationTestUtils.sendAndReceive(request, socket);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    /** Kills the nodes, copies their logs to standard error, and deletes their files. */
    void destroy() throws IOException {
        nodes.values().forEach(Node::destroy);
        for (Node node : nodes.values())
            if (node.log().exists()) Files.copy(node.log().toPath(), System.err);
        Utils.delete(directory.toFile());
    }
}
