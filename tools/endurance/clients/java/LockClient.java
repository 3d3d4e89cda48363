import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * Takes Curator's lock and raises the version of a znode. The write is conditional on the holder's own lock znode, because
 * a holder whose session has expired cannot know it. If that znode exists and the version has changed, the lock had two holders.
 */
class LockClient implements Clients.Client {
    private static final String LOCK = "/app/lock";
    private static final String COUNTER = "/app";

    private static class Mutex extends InterProcessMutex {
        Mutex(CuratorFramework curator) {
            super(curator, LOCK);
        }

        String ownZnode() {
            return getLockPath();
        }
    }

    private final String name;
    private final CuratorFramework curator;

    LockClient(String name) {
        this.name = name;
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.client.secure", "true");
        config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty("zookeeper.sasl.client", "false");
        config.setProperty("zookeeper.ssl.keyStore.location", Clients.workload.get("keystoreFile").asText());
        config.setProperty("zookeeper.ssl.keyStore.type", "PEM");
        config.setProperty("zookeeper.ssl.trustStore.location", Clients.workload.get("caFile").asText());
        config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
        curator = CuratorFrameworkFactory.builder()
                .connectString(Clients.workload.get("zookeeper").asText())
                .zkClientConfig(config)
                .sessionTimeoutMs(18_000)
                .dontUseContainerParents()
                .retryPolicy(new RetryForever(500))
                .build();
        curator.start();
    }

    @Override
    public void round() throws Exception {
        Mutex mutex = new Mutex(curator);
        if (!mutex.acquire(10, TimeUnit.SECONDS)) return;
        try {
            write(mutex.ownZnode());
        } finally {
            mutex.release();
        }
    }

    /** Bypasses Curator, whose retry of a write that has succeeded would fail with a version conflict. */
    private void write(String ownZnode) throws Exception {
        ZooKeeper session = curator.getZookeeperClient().getZooKeeper();
        long sentAt = System.currentTimeMillis();
        int version = session.exists(COUNTER, false).getVersion();
        Clients.sleep(700);
        try {
            session.multi(List.of(Op.check(ownZnode, -1), Op.setData(COUNTER, new byte[0], version)));
            History.print(History.entry("lock-write", name).put("version", version + 1).put("sentAt", sentAt));
        } catch (KeeperException.BadVersionException error) {
            History.violation(name, "another client wrote while this one held the lock, after version " + version);
        }
    }
}
