package milena;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;

/**
 * Retains the cluster of a test for the next test that declares the same one, because most tests are shorter
 * than a start.
 */
final class ClusterReuse {
    /** A running cluster with its `Cluster.declaration` and its `state` after the start. */
    record Started(Cluster cluster, Object declaration, Object initialState) {}

    /** Many tests run on two declarations in turn. */
    private static final int IDLE_CLUSTERS_MAX = 2;

    private static final int LEAVE_GROUP_MEMBER_EPOCH = -1;

    /** The idle clusters, the least recently used first. */
    private static final List<Started> idle = new ArrayList<>();

    /** Removes and returns an idle cluster with this declaration. Returns null if there is none. */
    static Started take(Object declaration) {
        Started found =
                idle.stream()
                        .filter(each -> each.declaration.equals(declaration))
                        .findAny()
                        .orElse(null);
        idle.remove(found);
        return found;
    }

    static void discard() throws IOException {
        while (!idle.isEmpty()) idle.remove(0).cluster.destroy();
    }

    /**
     * Deletes the topics, groups, configs and quotas of a test, and retains the cluster unless the test has changed
     * anything else.
     */
    static boolean offer(Started started, Admin admin) throws IOException, InterruptedException {
        try {
            var groups = admin.listGroups().all().get();
            for (GroupListing group : groups) removeMembers(started.cluster, admin, group);
            admin.deleteConsumerGroups(groups.stream().map(GroupListing::groupId).toList())
                    .all()
                    .get();
            deleteConfigs(started.cluster, admin);
            deleteQuotas(admin);
            admin.deleteTopics(admin.listTopics().names().get()).all().get();
            if (!state(started.cluster, admin).equals(started.initialState)) return false;
        } catch (ExecutionException | KafkaException failedToCleanUp) {
            return false;
        }
        idle.add(started);
        if (idle.size() > IDLE_CLUSTERS_MAX) idle.remove(0).cluster.destroy();
        return true;
    }

    private static void removeMembers(Cluster cluster, Admin admin, GroupListing group)
            throws ExecutionException, InterruptedException {
        String id = group.groupId();
        if (group.groupState().orElseThrow() == GroupState.EMPTY) return;
        switch (group.type().orElseThrow()) {
            case SHARE -> {
                var described = admin.describeShareGroups(List.of(id)).all().get().get(id);
                for (var member : described.members()) {
                    var leave =
                            new ShareGroupHeartbeatRequestData()
                                    .setGroupId(id)
                                    .setMemberId(member.consumerId())
                                    .setMemberEpoch(LEAVE_GROUP_MEMBER_EPOCH);
                    cluster.send(
                            cluster.nodes.get(described.coordinator().id()),
                            new ShareGroupHeartbeatRequest.Builder(leave).build());
                }
            }
            case STREAMS -> {
                var described = admin.describeStreamsGroups(List.of(id)).all().get().get(id);
                for (var member : described.members()) {
                    var leave =
                            new StreamsGroupHeartbeatRequestData()
                                    .setGroupId(id)
                                    .setMemberId(member.memberId())
                                    .setMemberEpoch(LEAVE_GROUP_MEMBER_EPOCH);
                    cluster.send(
                            cluster.nodes.get(described.coordinator().id()),
                            new StreamsGroupHeartbeatRequest.Builder(leave).build());
                }
            }
            default ->
                    admin.removeMembersFromConsumerGroup(
                                    id, new RemoveMembersFromConsumerGroupOptions())
                            .all()
                            .get();
        }
    }

    private static void deleteConfigs(Cluster cluster, Admin admin)
            throws ExecutionException, InterruptedException {
        for (var configs : dynamicConfigs(cluster, admin).entrySet()) {
            var deletions =
                    configs.getValue().stream()
                            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.DELETE))
                            .toList();
            admin.incrementalAlterConfigs(Map.of(configs.getKey(), deletions)).all().get();
        }
    }

    private static void deleteQuotas(Admin admin) throws ExecutionException, InterruptedException {
        for (var quotas :
                admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().entrySet()) {
            var deletions =
                    quotas.getValue().keySet().stream()
                            .map(key -> new ClientQuotaAlteration.Op(key, null))
                            .toList();
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(quotas.getKey(), deletions)))
                    .all()
                    .get();
        }
    }

    /** The dynamic configs of brokers, groups and client metrics subscriptions, for the resources that have any. */
    private static Map<ConfigResource, List<ConfigEntry>> dynamicConfigs(
            Cluster cluster, Admin admin) throws ExecutionException, InterruptedException {
        var types = Set.of(ConfigResource.Type.GROUP, ConfigResource.Type.CLIENT_METRICS);
        var resources =
                new ArrayList<>(
                        admin.listConfigResources(types, new ListConfigResourcesOptions())
                                .all()
                                .get());
        resources.add(new ConfigResource(ConfigResource.Type.BROKER, ""));
        for (Node node : cluster.brokers())
            resources.add(
                    new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node.id)));
        var found = new HashMap<ConfigResource, List<ConfigEntry>>();
        admin.describeConfigs(resources)
                .all()
                .get()
                .forEach(
                        (resource, config) -> {
                            var entries =
                                    config.entries().stream()
                                            .filter(
                                                    entry ->
                                                            entry.source()
                                                                    .name()
                                                                    .startsWith("DYNAMIC"))
                                            .toList();
                            if (!entries.isEmpty()) found.put(resource, entries);
                        });
        return found;
    }

    /** Returns a comparable description of what a test may leave behind, except for the internal topics. */
    static Object state(Cluster cluster, Admin admin)
            throws ExecutionException, InterruptedException {
        var found = new ArrayList<Object>(dynamicConfigs(cluster, admin).entrySet());
        found.addAll(
                admin.describeFeatures().featureMetadata().get().finalizedFeatures().entrySet());
        found.addAll(
                admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().entrySet());
        found.addAll(admin.describeUserScramCredentials().users().get());
        found.addAll(admin.listTransactions().all().get());
        found.addAll(admin.describeCluster().nodes().get());
        if (cluster.brokers().get(0).properties.containsKey("authorizer.class.name"))
            found.addAll(admin.describeAcls(AclBindingFilter.ANY).values().get());
        return found.stream().map(Object::toString).sorted().toList();
    }
}
