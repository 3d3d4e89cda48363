// Runs Apache Kafka's command-line tools by their main classes, one after the other in one process: a request a line on stdin,
// its exit code and what it printed on stdout, in JSON. Starting a JVM for each would cost twenty times as much.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.utils.internals.Exit;

public class Tools {
    private static final long TIMEOUT_SECONDS = 60;
    private static volatile CompletableFuture<Integer> ended;

    public static void main(String[] args) throws Exception {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        PrintStream responses = System.out;
        Exit.setExitProcedure((code, message) -> end(code));
        Exit.setHaltProcedure((code, message) -> end(code));
        Exit.setShutdownHookAdder((name, hook) -> { });
        ObjectMapper json = new ObjectMapper();
        for (String line = lines.readLine(); line != null; line = lines.readLine())
            responses.println(json.writeValueAsString(run(json.readTree(line))));
        System.exit(0);
    }

    /** A tool that exits never goes on, as it would if this threw something that it catches. */
    private static void end(int code) {
        ended.complete(code);
        while (true) LockSupport.park();
    }

    private static Map<String, Object> run(JsonNode request) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream output = new PrintStream(printed, true);
        System.setOut(output);
        System.setErr(output);
        System.setIn(new ByteArrayInputStream(request.path("input").asText("").getBytes()));
        ended = new CompletableFuture<>();
        String[] args = new ObjectMapper().convertValue(request.get("args"), String[].class);
        Class<?> tool = Class.forName(request.get("main").asText());
        Thread thread = new Thread(() -> {
            try {
                tool.getMethod("main", String[].class).invoke(null, (Object) args);
                ended.complete(0);
            } catch (InvocationTargetException error) {
                output.println(error.getCause());
                ended.complete(1);
            } catch (ReflectiveOperationException error) {
                ended.completeExceptionally(error);
            }
        });
        thread.setDaemon(true);
        thread.start();
        try {
            return Map.of("code", ended.get(TIMEOUT_SECONDS, TimeUnit.SECONDS), "output", printed.toString());
        } catch (TimeoutException error) {
            return Map.of("code", "still running after " + TIMEOUT_SECONDS + " s", "output", printed.toString());
        }
    }
}
