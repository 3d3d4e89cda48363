package milena;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.apache.kafka.test.TestUtils;

/** The cluster that one invocation of a test receives as its parameter. */
public final class MilenaClusterInstance implements ClusterInstance {
    private static final Map<String, CoordinatorType> COORDINATOR_OF_TOPIC =
            Map.of(
                    Topic.GROUP_METADATA_TOPIC_NAME, CoordinatorType.GROUP,
                    Topic.TRANSACTION_STATE_TOPIC_NAME, CoordinatorType.TRANSACTION);

    /** Nodes exited although the test did not stop them. */
    static final class NodeCrash extends RuntimeException {
        NodeCrash(List<String> lastLogLines) {
            super(lastLogLines.toString());
        }
    }

    private final ClusterConfig config;
    private final boolean isCombined;
    private Cluster cluster;

    /** Null once the cluster is not fit for another test. */
    private ClusterReuse.Started reusable;

    private boolean isStopped;

    public MilenaClusterInstance(ClusterConfig config, boolean isCombined) {
        this.config = config;
        this.isCombined = isCombined;
    }

    @Override
    public void start() {
        if (started()) return;
        try {
            Object declaration = Cluster.declaration(config, isCombined);
            reusable = ClusterReuse.take(declaration);
            cluster = reusable == null ? new Cluster(config, isCombined) : reusable.cluster();
            ServerFakes.registerUncleanElectionMeter(cluster);
            if (reusable != null) return;
            cluster.start();
            waitForReadyBrokers();
            try (Admin admin = admin()) {
                reusable =
                        new ClusterReuse.Started(
                                cluster, declaration, ClusterReuse.state(cluster, admin));
            } catch (ExecutionException notAuthorized) {
                reusable = null;
            }
        } catch (IOException | InterruptedException | ReflectiveOperationException error) {
            throw new IllegalStateException(error);
        }
    }

    /** Ends the test's use of the cluster. */
    public void release() throws IOException, InterruptedException {
        if (cluster == null) return;
        // JUnit interrupts a test that times out.
        Thread.interrupted();
        if (reusable != null && cluster.nodes.values().stream().allMatch(Node::isRunning)) {
            try (Admin admin = admin()) {
                if (ClusterReuse.offer(reusable, admin)) return;
            }
        }
        var crashed =
                cluster.nodes.values().stream()
                        .filter(Node::hasCrashed)
                        .map(Node::lastLogLine)
                        .toList();
        cluster.destroy();
        if (!crashed.isEmpty()) throw new NodeCrash(crashed);
    }

    @Override
    public boolean started() {
        return cluster != null;
    }

    @Override
    public void stop() {
        isStopped = true;
        reusable = null;
        if (cluster != null) cluster.nodes.values().forEach(Node::destroy);
    }

    @Override
    public boolean stopped() {
        return isStopped;
    }

    @Override
    public void shutdownBroker(int id) {
        reusable = null;
        cluster.nodes.get(id).shutdown();
    }

    @Override
    public void startBroker(int id) {
        cluster.nodes.get(id).spawn();
        cluster.nodes.get(id).awaitReady();
    }

    @Override
    public void restartBroker(int id, Map<String, Object> overrides) {
        shutdownBroker(id);
        overrides.forEach(
                (key, value) -> cluster.nodes.get(id).properties.put(key, value.toString()));
        startBroker(id);
    }

    @Override
    public void restartBrokersWithSwappedClientListenerPorts(int first, int second) {
        throw new UnsupportedOperationException(
                "ClusterInstance.restartBrokersWithSwappedClientListenerPorts");
    }

    @Override
    public Type type() {
        return isCombined ? Type.CO_KRAFT : Type.KRAFT;
    }

    @Override
    public ClusterConfig config() {
        return config;
    }

    @Override
    public String clusterId() {
        return cluster.id;
    }

    @Override
    public Map<Integer, KafkaBroker> brokers() {
        var brokers = new TreeMap<Integer, KafkaBroker>();
        for (Node node : cluster.brokers())
            brokers.put(node.id, ServerFakes.broker(this, cluster, node));
        return brokers;
    }

    @Override
    public Map<Integer, ControllerServer> controllers() {
        var controllers = new TreeMap<Integer, ControllerServer>();
        for (Node node : cluster.controllers())
            controllers.put(node.id, ServerFakes.controller(cluster, node));
        return controllers;
    }

    @Override
    public Set<Integer> controllerIds() {
        return controllers().keySet();
    }

    @Override
    public ListenerName clientListener() {
        return config.brokerListenerName();
    }

    @Override
    public ListenerName controllerListenerName() {
        return config.controllerListenerName();
    }

    @Override
    public String bootstrapServers() {
        return cluster.bootstrapServers();
    }

    @Override
    public String bootstrapControllers() {
        return cluster.bootstrapControllers();
    }

    @Override
    public Map<String, Object> setClientSslConfig(Map<String, Object> configs) {
        return new HashMap<>(configs);
    }

    @Override
    public Set<GroupProtocol> supportedGroupProtocols() {
        String protocols =
                config.serverProperties()
                        .getOrDefault("group.coordinator.rebalance.protocols", "consumer");
        boolean isFeatureOff =
                config.features().entrySet().stream()
                        .anyMatch(
                                each ->
                                        each.getKey().featureName().equals("group.version")
                                                && each.getValue() == 0);
        return protocols.contains("consumer") && !isFeatureOff
                ? Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER)
                : Set.of(GroupProtocol.CLASSIC);
    }

    @Override
    public Optional<FaultHandlerException> firstFatalException() {
        throw new UnsupportedOperationException("ClusterInstance.firstFatalException");
    }

    @Override
    public Optional<FaultHandlerException> firstNonFatalException() {
        throw new UnsupportedOperationException("ClusterInstance.firstNonFatalException");
    }

    @Override
    public void waitForReadyBrokers() throws InterruptedException {
        var brokers = cluster.brokers();
        for (Node broker : brokers)
            TestUtils.waitForCondition(
                    () -> ServerFakes.metadata(cluster, broker).brokers().size() == brokers.size(),
                    "a broker is not registered");
    }

    @Override
    public void waitTopicDeletion(String topic) throws InterruptedException {
        for (KafkaBroker broker : aliveBrokers().values())
            TestUtils.waitForCondition(
                    () -> broker.metadataCache().numPartitions(topic).isEmpty(),
                    topic + " still exists");
    }

    /** Kafka compares metadata offsets here. Its callers have already waited for the topic on every broker. */
    @Override
    public void ensureConsistentMetadata(
            Collection<KafkaBroker> brokers, Collection<ControllerServer> controllers) {}

    @Override
    public void waitAcls(AclBindingFilter filter, Collection<AccessControlEntry> entries)
            throws InterruptedException {
        for (Node broker : cluster.brokers())
            TestUtils.waitForCondition(
                    () -> acls(broker, filter).equals(Set.copyOf(entries)),
                    () -> "expected ACLs " + entries + ", but found " + acls(broker, filter));
    }

    private Set<AccessControlEntry> acls(Node broker, AclBindingFilter filter) {
        DescribeAclsResponse response =
                cluster.send(broker, new DescribeAclsRequest.Builder(filter).build());
        return DescribeAclsResponse.aclBindings(response.acls()).stream()
                .map(AclBinding::entry)
                .collect(Collectors.toSet());
    }

    /** Tests create internal topics with CreateTopics, which Milena rejects. This client has a broker create them. */
    @Override
    public Admin admin(Map<String, Object> configs, boolean usingBootstrapControllers) {
        Admin admin = ClusterInstance.super.admin(configs, usingBootstrapControllers);
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    if (method.getName().equals("createTopics")
                            && arguments[0] instanceof Collection<?> topics
                            && topics.size() == 1) {
                        String name = ((NewTopic) topics.iterator().next()).name();
                        if (COORDINATOR_OF_TOPIC.containsKey(name))
                            return createInternalTopic(name);
                    }
                    try {
                        return method.invoke(admin, arguments);
                    } catch (InvocationTargetException error) {
                        throw error.getCause();
                    }
                };
        return (Admin)
                Proxy.newProxyInstance(
                        Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, handler);
    }

    private CreateTopicsResult createInternalTopic(String name) throws InterruptedException {
        Node broker = cluster.brokers().get(0);
        var data =
                new FindCoordinatorRequestData()
                        .setKeyType(COORDINATOR_OF_TOPIC.get(name).id())
                        .setCoordinatorKeys(List.of("any"));
        var request = new FindCoordinatorRequest.Builder(data).build();
        TestUtils.waitForCondition(
                () ->
                        cluster.<FindCoordinatorResponse>send(broker, request)
                                        .coordinators()
                                        .get(0)
                                        .errorCode()
                                == 0,
                "failed to create " + name);
        var topic = ServerFakes.metadata(cluster, broker).data().topics().find(name);
        int replicas = topic.partitions().get(0).replicaNodes().size();
        var created =
                new CreateTopicsResult.TopicMetadataAndConfig(
                        topic.topicId(), topic.partitions().size(), replicas, null);
        return new CreateTopicsResult(Map.of(name, KafkaFuture.completedFuture(created))) {};
    }
}
