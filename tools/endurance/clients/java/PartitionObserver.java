import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/** Reports the leader, the replicas and the ISR of every partition. */
class PartitionObserver implements Clients.Client {
    private final String name;
    private final Admin admin;

    PartitionObserver(String name) {
        this.name = name;
        admin = Admin.create(Settings.observer(name));
    }

    @Override
    public void round() throws Exception {
        ObjectNode entry = History.entry("partitions", name).put("sentAt", System.currentTimeMillis());
        ObjectNode partitions = entry.putObject("partitions");
        Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
        for (TopicDescription topic : admin.describeTopics(topics).allTopicNames().get().values()) {
            for (TopicPartitionInfo partition : topic.partitions()) {
                ObjectNode state = partitions.putObject(topic.name() + "-" + partition.partition());
                state.put("leader", partition.leader() == null ? -1 : partition.leader().id());
                partition.replicas().stream().map(Node::id).forEach(state.putArray("replicas")::add);
                partition.isr().stream().map(Node::id).sorted().forEach(state.putArray("isr")::add);
            }
        }
        History.print(entry);
    }
}
