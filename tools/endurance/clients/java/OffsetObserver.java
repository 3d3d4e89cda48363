import com.fasterxml.jackson.databind.JsonNode;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;

/** Reports the committed offsets of the groups. */
class OffsetObserver implements Clients.Client {
    /** Otherwise the offsets of a committed transaction may still be pending. */
    private static final ListConsumerGroupOffsetsOptions STABLE = new ListConsumerGroupOffsetsOptions().requireStable(true);

    private final String name;
    private final Admin admin;

    OffsetObserver(String name) {
        this.name = name;
        admin = Admin.create(Settings.observer(name));
    }

    @Override
    public void round() throws Exception {
        for (JsonNode group : Clients.workload.get("groups")) {
            long sentAt = System.currentTimeMillis();
            admin.listConsumerGroupOffsets(group.asText(), STABLE).partitionsToOffsetAndMetadata().get().forEach((partition, committed) -> {
                if (committed == null) return;
                History.print(History.entry("offset-fetch", name, partition.topic(), partition.partition(), committed.offset())
                        .put("group", group.asText())
                        .put("sentAt", sentAt));
            });
        }
        Clients.sleep(1_500);
    }
}
