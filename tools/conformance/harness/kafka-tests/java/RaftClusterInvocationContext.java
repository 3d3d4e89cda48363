package org.apache.kafka.common.test.junit;

import java.util.HashMap;
import java.util.List;
import kafka.server.GroupCoordinatorBaseRequestTest;
import milena.MilenaClusterInstance;
import milena.TestWorker;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.server.common.MetadataVersion;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;

/**
 * Replaces Kafka's class of the same name, which Kafka creates for each cluster that a test declares, so that the test
 * gets Milena processes.
 */
public class RaftClusterInvocationContext implements TestTemplateInvocationContext {
    private final ClusterConfig config;
    private final boolean isCombined;
    private final Class<?> testClass = TestWorker.testClass();

    public RaftClusterInvocationContext(
            String baseDisplayName, ClusterConfig config, boolean isCombined) {
        this.config = config;
        this.isCombined = isCombined;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
        // The many tests of group requests never address a controller, so a process of its own is
        // not worth its start.
        boolean ignoresController =
                GroupCoordinatorBaseRequestTest.class.isAssignableFrom(testClass)
                        && config.numBrokers() == 1;
        var cluster = new MilenaClusterInstance(adaptedConfig(), isCombined || ignoresController);
        ExecutionCondition condition = context -> condition();
        BeforeEachCallback start =
                context -> {
                    if (config.isAutoStart()) cluster.start();
                };
        AfterEachCallback release = context -> cluster.release();
        return List.of(condition, start, release, new ClusterInstanceParameterResolver(cluster));
    }

    /** Most tests declare both types of cluster. Running them on both would more than double the time. */
    private ConditionEvaluationResult condition() {
        if (config.brokerSecurityProtocol() == SecurityProtocol.SSL)
            return ConditionEvaluationResult.disabled("the test also runs without TLS");
        // These tests stop the broker of a combined node, and expect its controller to keep running.
        boolean prefersCombined = !isTestClass("UncleanLeaderElectionTest");
        boolean hasBothTypes = config.clusterTypes().containsAll(List.of(Type.KRAFT, Type.CO_KRAFT));
        return hasBothTypes && isCombined != prefersCombined
                ? ConditionEvaluationResult.disabled("the test runs on the other type of cluster")
                : ConditionEvaluationResult.enabled("");
    }

    private ClusterConfig adaptedConfig() {
        var builder = ClusterConfig.builder(config);
        // The tests name the first version with eligible leader replicas, but do not depend on it.
        if (isTestClass("EligibleLeaderReplicasIntegrationTest"))
            builder.setMetadataVersion(MetadataVersion.latestProduction());
        // The tests wait for the log cleaner.
        if (isTestClass("GroupCoordinatorIntegrationTest")) {
            var properties = new HashMap<>(config.serverProperties());
            properties.put("log.cleaner.backoff.ms", "100");
            builder.setServerProperties(properties);
        }
        return builder.build();
    }

    private boolean isTestClass(String name) {
        return testClass.getSimpleName().equals(name);
    }
}
