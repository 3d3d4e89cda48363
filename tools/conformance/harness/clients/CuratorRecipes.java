import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;

/**
 * Curator's recipes, each used by several sessions at once, until stdin ends: {@code CuratorRecipes HOSTS}. What it prints and how
 * it checks is the same as in kazoo_recipes.py.
 */
public class CuratorRecipes {
    private static final int SESSION_TIMEOUT_MS = 10_000;
    private static final int WORKERS = 3;
    private static final int WAIT_TIMEOUT_MS = 30_000;

    private interface Recipe {
        void use(CuratorFramework client) throws Exception;
    }

    private static volatile boolean stopped = false;
    private static final Set<String> complaints = new ConcurrentSkipListSet<>();
    private static final Map<String, Long> done = new ConcurrentHashMap<>();
    private static final Map<String, Long> longestMs = new ConcurrentHashMap<>();
    private static final Set<Long> counted = ConcurrentHashMap.newKeySet();
    private static final Set<String> countedIn = ConcurrentHashMap.newKeySet();
    private static final List<CuratorCache> caches = new CopyOnWriteArrayList<>();

    public static void main(String[] args) throws Exception {
        CuratorFramework first = connect(args[0]);
        for (String path : List.of("locked", "elected", "cached")) {
            // It already exists if a response was lost and Curator retried.
            first.create().orSetData().creatingParentsIfNeeded().forPath("/curator/" + path, bytes(0));
        }
        List<Thread> workers = new ArrayList<>();
        for (int each = 0; each < WORKERS; each++) caches.add(cache(connect(args[0])));
        for (int each = 0; each < WORKERS; each++) {
            workers.add(worker(args[0], CuratorRecipes::lock));
            workers.add(worker(args[0], CuratorRecipes::lead));
            workers.add(worker(args[0], CuratorRecipes::count));
            workers.add(worker(args[0], CuratorRecipes::write));
        }
        System.in.readAllBytes();
        stopped = true;
        long deadline = System.currentTimeMillis() + WAIT_TIMEOUT_MS;
        for (Thread worker : workers) worker.join(Math.max(1, deadline - System.currentTimeMillis()));
        long stuck = workers.stream().filter(Thread::isAlive).count();
        if (stuck > 0) complaints.add(stuck + " of " + workers.size() + " are stuck");
        else check(first);
        System.out.println("{\"done\":" + json(done) + ",\"complaints\":[" + quoted(complaints) + "],\"longestMs\":" + json(longestMs) + "}");
        System.exit(0); // threads that are stuck must not delay the exit
    }

    private static void lock(CuratorFramework client) throws Exception {
        InterProcessMutex mutex = new InterProcessMutex(client, "/curator/lock");
        while (!stopped) {
            long started = System.currentTimeMillis();
            mutex.acquire();
            finished("mutex", started);
            addOne(client, "/curator/locked");
            mutex.release();
        }
    }

    private static void lead(CuratorFramework client) throws Exception {
        while (!stopped) {
            long started = System.currentTimeMillis();
            try (LeaderLatch latch = new LeaderLatch(client, "/curator/election")) {
                latch.start();
                latch.await();
                finished("latch", started);
                addOne(client, "/curator/elected");
            }
        }
    }

    private static void count(CuratorFramework client) throws Exception {
        DistributedAtomicLong counter = new DistributedAtomicLong(client, "/curator/counter", new RetryForever(10));
        while (!stopped) {
            long started = System.currentTimeMillis();
            var value = counter.increment();
            if (!value.succeeded()) continue;
            finished("counter", started);
            if (!counted.add(value.postValue())) complaints.add("counter: two were given the same number");
        }
    }

    /** Writes one number after the other to a znode of its own, each when every cache shows the one before. */
    private static void write(CuratorFramework client) throws Exception {
        String path = client.create().withMode(CreateMode.PERSISTENT_SEQUENTIAL).forPath("/curator/cached/", bytes(0));
        for (long last = 1; !stopped; last++) {
            long started = System.currentTimeMillis();
            client.setData().forPath(path, bytes(last));
            for (CuratorCache cache : caches) while (shown(cache, path) < last) Thread.sleep(5);
            finished("cache", started);
        }
    }

    private static CuratorCache cache(CuratorFramework client) {
        CuratorCache cache = CuratorCache.build(client, "/curator/cached");
        cache.listenable().addListener(CuratorCacheListener.builder().forChanges((before, after) -> {
            if (number(after.getData()) < number(before.getData())) complaints.add("cache: it went back");
        }).build());
        cache.start();
        return cache;
    }

    private static long shown(CuratorCache cache, String path) {
        return cache.get(path).map(node -> number(node.getData())).orElse(-1L);
    }

    private static void addOne(CuratorFramework client, String path) throws Exception {
        if (!countedIn.add(path)) complaints.add(path + ": two at a time");
        client.setData().forPath(path, bytes(number(client, path) + 1));
        countedIn.remove(path);
    }

    private static void check(CuratorFramework client) throws Exception {
        for (var each : Map.of("mutex", "locked", "latch", "elected").entrySet()) {
            long total = number(client, "/curator/" + each.getValue());
            long times = done.getOrDefault(each.getKey(), 0L);
            if (total != times) complaints.add(each.getKey() + ": done " + times + " times, " + total + " are counted");
        }
        long value = new DistributedAtomicLong(client, "/curator/counter", new RetryForever(10)).get().postValue();
        if (value < counted.size()) complaints.add("counter: what was added is gone");
    }

    private static Thread worker(String hosts, Recipe recipe) {
        Thread thread = new Thread(() -> {
            try (CuratorFramework client = connect(hosts)) {
                recipe.use(client);
            } catch (Exception error) {
                complaints.add(error.toString());
            }
        });
        thread.start();
        return thread;
    }

    private static CuratorFramework connect(String hosts) {
        CuratorFramework client = CuratorFrameworkFactory.newClient(hosts, SESSION_TIMEOUT_MS, WAIT_TIMEOUT_MS, new RetryForever(50));
        client.getConnectionStateListenable().addListener((same, state) -> {
            if (state == ConnectionState.LOST && !stopped) complaints.add("a session was lost");
        });
        client.start();
        return client;
    }

    private static void finished(String recipe, long started) {
        done.merge(recipe, 1L, Long::sum);
        longestMs.merge(recipe, System.currentTimeMillis() - started, Long::max);
    }

    private static byte[] bytes(long number) {
        return Long.toString(number).getBytes(StandardCharsets.UTF_8);
    }

    private static long number(CuratorFramework client, String path) throws Exception {
        return number(client.getData().forPath(path));
    }

    private static long number(byte[] data) {
        return Long.parseLong(new String(data, StandardCharsets.UTF_8));
    }

    private static String json(Map<String, Long> numbers) {
        List<String> fields = new ArrayList<>();
        for (String name : new TreeSet<>(numbers.keySet())) fields.add("\"" + name + "\":" + numbers.get(name));
        return "{" + String.join(",", fields) + "}";
    }

    private static String quoted(Set<String> texts) {
        List<String> quoted = new ArrayList<>();
        for (String text : texts) quoted.add("\"" + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", " ") + "\"");
        return String.join(",", quoted);
    }
}
