import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Reports the committed offsets of the groups, with the broker that returned them. It sends OffsetFetch itself, because
 * {@link Admin} does not tell which broker has responded.
 */
class OffsetObserver implements Clients.Client {
    private static final int TIMEOUT_MS = 3_000;

    private final String name;
    private final Admin admin;
    private final NetworkClient network;

    OffsetObserver(String name) {
        this.name = name;
        admin = Admin.create(Settings.observer(name));
        network = ClientUtils.createNetworkClient(
                new AdminClientConfig(Settings.observer(name)), List.of(), name, new Metrics(), name, new LogContext(),
                new ApiVersions(), Time.SYSTEM, 1, TIMEOUT_MS, null, new ManualMetadataUpdater(), new DefaultHostResolver(),
                null, null);
    }

    @Override
    public void round() throws Exception {
        for (JsonNode group : Clients.workload.get("groups")) observe(group.asText());
        Clients.sleep(1_500);
    }

    private void observe(String group) throws Exception {
        Node coordinator = admin.describeConsumerGroups(List.of(group)).all().get().get(group).coordinator();
        long sentAt = System.currentTimeMillis();
        for (var topic : fetchOffsets(coordinator, group).topics()) {
            for (var partition : topic.partitions()) {
                // The offsets of a transaction are unstable until its marker is written.
                if (partition.errorCode() == Errors.UNSTABLE_OFFSET_COMMIT.code()) continue;
                Errors.forCode(partition.errorCode()).maybeThrow();
                History.print(History.entry("offset-fetch", name, topic.name(), partition.partitionIndex(), partition.committedOffset())
                        .put("group", group)
                        .put("brokerId", coordinator.id())
                        .put("sentAt", sentAt));
            }
        }
    }

    private OffsetFetchResponseGroup fetchOffsets(Node broker, String group) throws IOException {
        if (!NetworkClientUtils.awaitReady(network, broker, Time.SYSTEM, TIMEOUT_MS)) throw new IOException("cannot connect to " + broker);
        var allTopics = new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
        var data = new OffsetFetchRequestData().setRequireStable(true).setGroups(List.of(allTopics));
        var request = network.newClientRequest(
                broker.idString(), OffsetFetchRequest.Builder.forTopicNames(data, true), System.currentTimeMillis(), true);
        var response = (OffsetFetchResponse) NetworkClientUtils.sendAndReceive(network, request, Time.SYSTEM).responseBody();
        Errors.forCode(response.group(group).errorCode()).maybeThrow();
        return response.group(group);
    }
}
