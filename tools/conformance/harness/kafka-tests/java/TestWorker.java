package milena;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs a test for each line `CLASS#METHOD fresh|reuse` of standard input, and prints its result as a line of JSON.
 * Stack traces, the output of the tests and the logs of the nodes go to standard error.
 */
public final class TestWorker implements TestExecutionListener {
    private static volatile Class<?> testClass;

    private final List<String> failures = new ArrayList<>();
    private int invocations;

    public static void main(String[] arguments) throws Exception {
        PrintStream results = System.out;
        PrintStream log = System.err;
        // Some of Kafka's tools exit the JVM.
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () ->
                                        ProcessHandle.current()
                                                .children()
                                                .forEach(ProcessHandle::destroyForcibly)));
        Launcher launcher = LauncherFactory.create();
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            // A test that fails may not restore the streams that it captured.
            System.setOut(log);
            System.setErr(log);
            String[] words = line.split("[# ]");
            if (words[2].equals("fresh")) ClusterReuse.discard();
            log.println("running " + line);
            testClass = Class.forName(words[0]);
            results.println(
                    new ObjectMapper().writeValueAsString(new TestWorker().run(launcher, words[1])));
        }
        ClusterReuse.discard();
        System.exit(0);
    }

    /** The class of the running test. */
    public static Class<?> testClass() {
        return testClass;
    }

    private Map<String, Object> run(Launcher launcher, String name) {
        var request =
                LauncherDiscoveryRequestBuilder.request()
                        .configurationParameter(
                                "junit.jupiter.extensions.autodetection.enabled", "true")
                        // The timeouts of the tests assume a fast machine. test-worker.ts has a
                        // longer one.
                        .configurationParameter("junit.jupiter.execution.timeout.mode", "disabled");
        for (Method method : testClass.getDeclaredMethods())
            if (method.getName().equals(name) && PrepareTests.isClusterTest(method))
                request.selectors(DiscoverySelectors.selectMethod(testClass, method));
        ErrorTexts.found.clear();
        launcher.execute(request.build(), this);
        ErrorTexts.found.stream()
                .distinct()
                .forEach(difference -> failures.add("error text: " + difference));
        if (invocations == 0 && failures.isEmpty()) failures.add("JUnit did not run the test");
        return Map.of("failures", failures);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.isTest()) invocations++;
        result.getThrowable()
                .ifPresent(
                        error -> {
                            error.printStackTrace();
                            failures.add(describe(error));
                            // A node that crashed is an additional failure, even in a test that is
                            // expected to fail.
                            for (Throwable other : error.getSuppressed())
                                if (other instanceof MilenaClusterInstance.NodeCrash)
                                    failures.add(describe(other));
                        });
    }

    /** The type and message of an error and of its root cause, and the line of the test at which it occurred. */
    private static String describe(Throwable error) {
        Throwable cause = error;
        while (cause.getCause() != null) cause = cause.getCause();
        String text = error.getClass().getSimpleName() + ": " + error.getMessage();
        if (cause != error && !text.contains(String.valueOf(cause.getMessage())))
            text += "; caused by " + cause;
        for (StackTraceElement frame : error.getStackTrace())
            if (frame.getClassName().endsWith("Test"))
                return text + " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")";
        return text;
    }
}
