// Writes a ZooKeeper snapshot with znodes that a client cannot create in reasonable time, or at all.
// Arguments: the data directory, and the number of znodes in /big.
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

public class WriteZookeeperSnapshot {
  static final long SESSION = 0x1234;
  static final long CONTAINER = Long.MIN_VALUE;
  static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;
  static final DataTree tree = new DataTree();

  static void create(String path, String data, List<ACL> acl, long owner) throws Exception {
    tree.createNode(path, data == null ? null : data.getBytes(StandardCharsets.UTF_8), acl, owner, -1, 1, 1);
  }

  public static void main(String[] args) throws Exception {
    Id ann = new Id("digest", DigestAuthenticationProvider.generateDigest("ann:pencil"));
    create("/config", "", OPEN, 0);
    for (String path : List.of("/app", "/app/queue", "/app/\ud55c \uae00", "/big", "/config/app"))
      create(path, path, OPEN, 0);
    create("/app/null", null, OPEN, 0);
    create("/app/large", "x".repeat(1_000_000), OPEN, 0);
    create("/app/secret", "secret", List.of(new ACL(31, ann), new ACL(1, new Id("sasl", "bob"))), 0);
    create("/app/secret/below", "below", List.of(new ACL(1, ann)), 0);
    create("/app/masked", "masked", List.of(new ACL(31, ann), new ACL(1, ZooDefs.Ids.ANYONE_ID_UNSAFE)), 0);
    create("/app/lock", "", OPEN, CONTAINER);
    create("/app/lock/owner", "", OPEN, SESSION);
    create("/app/queue/item-1999999999", "last", OPEN, 0);
    tree.setCversionPzxid("/app/queue", 2_000_000_000, 1);
    for (int index = 0; index < Integer.parseInt(args[1]); index++) create("/big/" + index, "data " + index, OPEN, 0);
    for (String path : List.of("/odd", "/odd/brokers", "/odd/brokers/topics")) create(path, "", OPEN, 0);
    create("/odd/oversized", "x".repeat(1_100_000), OPEN, 0);
    create("/odd/custom", "", List.of(new ACL(31, new Id("custom", "ann"))), 0);
    tree.lastProcessedZxid = 1;
    var sessions = new ConcurrentHashMap<Long, Integer>();
    sessions.put(SESSION, 3_600_000);
    new FileTxnSnapLog(new File(args[0]), new File(args[0])).save(tree, sessions, true);
  }
}
