package milena;

import java.io.File;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.implementation.MethodCall;
import net.bytebuddy.matcher.ElementMatchers;
import org.apache.kafka.common.test.api.ClusterTemplate;
import org.apache.kafka.common.test.api.ClusterTest;
import org.apache.kafka.common.test.api.ClusterTests;

/**
 * `PrepareTests JARS CLASSES` runs once, after the compiler. It writes to CLASSES a copy of JUnit's `AssertEquals` that
 * calls `ErrorTexts`, and `tests.txt` with a line `CLASS#METHOD` for each integration test in JARS.
 */
public final class PrepareTests {
    public static void main(String[] arguments) throws Exception {
        Method replacement =
                ErrorTexts.class.getMethod(
                        "failNotEqual", Object.class, Object.class, Object.class);
        new ByteBuddy()
                .redefine(Class.forName("org.junit.jupiter.api.AssertEquals"))
                .method(ElementMatchers.named("failNotEqual"))
                .intercept(MethodCall.invoke(replacement).withAllArguments())
                .make()
                .saveIn(new File(arguments[1]));
        var tests = new TreeSet<String>();
        for (File file :
                new File(arguments[0]).listFiles((directory, name) -> name.endsWith("-test.jar"))) {
            try (var jar = new ZipFile(file)) {
                for (ZipEntry entry : Collections.list(jar.entries())) {
                    // Loading every class would be slow, and some need libraries that are not
                    // installed.
                    String content =
                            new String(
                                    jar.getInputStream(entry).readAllBytes(),
                                    StandardCharsets.ISO_8859_1);
                    if (!content.contains("Lorg/apache/kafka/common/test/api/ClusterTe")) continue;
                    String name = entry.getName().replace(".class", "").replace('/', '.');
                    for (Method method :
                            Class.forName(name, false, PrepareTests.class.getClassLoader())
                                    .getDeclaredMethods())
                        if (isClusterTest(method)) tests.add(name + "#" + method.getName());
                }
            }
        }
        Files.write(Path.of(arguments[1], "tests.txt"), tests);
    }

    static boolean isClusterTest(Method method) {
        return Stream.of(ClusterTest.class, ClusterTests.class, ClusterTemplate.class)
                .anyMatch(method::isAnnotationPresent);
    }
}
