package milena;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/** One `milena server` process, with its properties, directories and ports. */
final class Node {
    static final String HOST = "localhost";
    private static final long TIMEOUT_MS = 180_000;

    final int id;
    final boolean isBroker;
    final boolean isController;
    final Path directory;
    final Map<String, String> properties = new TreeMap<>();
    private final List<DatagramSocket> reservations = new ArrayList<>();
    final int clientPort = reservePort();
    final int controllerPort = reservePort();
    final int monitorPort = reservePort();
    private Process process;

    /** Whether the node became ready, and has not been stopped since. */
    private boolean shouldRun;

    Node(int id, boolean isBroker, boolean isController, Path parent) {
        this.id = id;
        this.isBroker = isBroker;
        this.isController = isController;
        this.directory = parent.resolve("node-" + id);
    }

    /** Follows `reservePort` of platform-node: a UDP socket with the same number keeps other clusters off the port. */
    private int reservePort() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(10_000, 32_768);
            try {
                reservations.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                return port;
            } catch (IOException inUse) {
                // The next attempt takes another port.
            }
        }
    }

    void format(String clusterId, List<String> options) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        if (!options.isEmpty()) {
            var arguments =
                    new ArrayList<>(List.of("storage", "format", "--cluster-id", clusterId));
            arguments.addAll(options);
            if (milena(arguments).waitFor() != 0)
                throw new IllegalStateException("failed to format: " + lastLogLine());
            return;
        }
        // Without options `storage format` writes only this file, and a process for that costs half
        // of a node's start.
        for (String logDirectory : logDirectories()) {
            String meta =
                    "version=1\ncluster.id=%s\nnode.id=%d\ndirectory.id=%s\n"
                            .formatted(clusterId, id, Uuid.randomUuid());
            Files.writeString(
                    Files.createDirectories(Path.of(logDirectory)).resolve("meta.properties"),
                    meta);
        }
    }

    void spawn() {
        if (!isRunning()) process = milena(List.of("server"));
    }

    void awaitReady() {
        long deadline = System.currentTimeMillis() + TIMEOUT_MS;
        while (!isReady()) {
            if (!isRunning()) throw new IllegalStateException("failed to start: " + lastLogLine());
            if (System.currentTimeMillis() > deadline)
                throw new IllegalStateException("node " + id + " is not ready: " + lastLogLine());
            Utils.sleep(50);
        }
        shouldRun = true;
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    boolean hasCrashed() {
        return shouldRun && !isRunning();
    }

    /** Shuts the node down cleanly, and waits for its exit. */
    void shutdown() {
        if (!isRunning()) return;
        shouldRun = false;
        process.destroy();
        awaitExit();
    }

    void destroy() {
        if (isRunning()) {
            shouldRun = false;
            process.destroyForcibly();
            awaitExit();
        }
        reservations.forEach(DatagramSocket::close);
    }

    private void awaitExit() {
        try {
            if (!process.waitFor(TIMEOUT_MS, TimeUnit.MILLISECONDS))
                throw new IllegalStateException("node " + id + " does not exit");
        } catch (InterruptedException error) {
            throw new IllegalStateException(error);
        }
    }

    private boolean isReady() {
        try {
            return get("/readyz").startsWith("HTTP/1.1 200");
        } catch (UncheckedIOException notListening) {
            return false;
        }
    }

    /** Returns the value of a metric that has one series. */
    long metric(String name) {
        String line =
                get("/metrics").lines().filter(each -> each.startsWith(name)).findAny().orElseThrow();
        return Long.parseLong(line.substring(line.lastIndexOf(' ') + 1));
    }

    /** Uses a plain socket, because Java's HTTP clients start threads, which Kafka's tests report as leaked. */
    private String get(String path) {
        try (var socket = new Socket(HOST, monitorPort)) {
            socket.setSoTimeout((int) TIMEOUT_MS);
            String request = "GET " + path + " HTTP/1.0\r\nHost: localhost\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    List<String> logDirectories() {
        return List.of(properties.get("log.dirs").split(","));
    }

    private Process milena(List<String> arguments) {
        try {
            Path file = directory.resolve("server.properties");
            Files.write(
                    file,
                    properties.entrySet().stream()
                            .map(Object::toString)
                            .collect(Collectors.toList()));
            var command =
                    new ArrayList<>(
                            List.of(
                                    System.getProperty("milena.node"),
                                    System.getProperty("milena.bundle")));
            command.addAll(arguments);
            command.addAll(List.of("--config", file.toString()));
            return new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log()))
                    .start();
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    File log() {
        return directory.resolve("server.log").toFile();
    }

    String lastLogLine() {
        try {
            return Files.readString(log().toPath())
                    .strip()
                    .lines()
                    .reduce("", (previous, line) -> line);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
