package milena;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AssertionFailureBuilder;

/**
 * Lets a test continue after an `assertEquals` that fails only for the text of an error message, so that its later
 * assertions still run. `PrepareTests` makes JUnit call this class.
 */
public final class ErrorTexts {
    /** A message field in the `toString` of a response, up to the next field or the end of its structure. */
    private static final Pattern MESSAGE_FIELD =
            Pattern.compile("(?<=[eE]rrorMessage=|statusDetail=)(null|'.*?'(?=, \\w+=|\\)))");

    private static final Pattern SENTENCE = Pattern.compile("\\S+(\\s\\S+){2,}");

    /** The differences of the current test. */
    static final List<String> found = new CopyOnWriteArrayList<>();

    /** Replaces the method of JUnit that throws when the arguments of `assertEquals` differ. */
    public static void failNotEqual(Object expected, Object actual, Object message) {
        var failure =
                AssertionFailureBuilder.assertionFailure()
                        .message(message)
                        .expected(expected)
                        .actual(actual)
                        .build();
        if (!differOnlyInText(expected, actual)) throw failure;
        found.add(failure.getMessage());
    }

    private static boolean differOnlyInText(Object expected, Object actual) {
        if (expected instanceof String text)
            return actual instanceof String other && isSentence(text) && isSentence(other);
        String left = String.valueOf(expected);
        String right = String.valueOf(actual);
        return !left.equals(right)
                && MESSAGE_FIELD
                        .matcher(left)
                        .replaceAll("")
                        .equals(MESSAGE_FIELD.matcher(right).replaceAll(""));
    }

    private static boolean isSentence(String text) {
        return SENTENCE.matcher(text).matches();
    }
}
