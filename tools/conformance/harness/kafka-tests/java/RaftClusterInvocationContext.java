package org.apache.kafka.common.test.junit;

import java.util.List;
import kafka.server.GroupCoordinatorBaseRequestTest;
import milena.MilenaClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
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

    public RaftClusterInvocationContext(
            String baseDisplayName, ClusterConfig config, boolean isCombined) {
        this.config = config;
        this.isCombined = isCombined;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
        var cluster = new MilenaClusterInstance(config, isCombined);
        // Most tests declare both types of cluster. Running them on both would more than double the
        // time.
        ExecutionCondition oneType =
                context ->
                        !isCombined && config.clusterTypes().contains(Type.CO_KRAFT)
                                ? ConditionEvaluationResult.disabled(
                                        "the test runs on combined nodes")
                                : ConditionEvaluationResult.enabled("");
        BeforeEachCallback start =
                context -> {
                    // The many tests of group requests never address a controller, so a process of
                    // its own is not worth its start.
                    if (GroupCoordinatorBaseRequestTest.class.isAssignableFrom(
                                    context.getRequiredTestClass())
                            && config.numBrokers() == 1) cluster.combineNodes();
                    if (config.isAutoStart()) cluster.start();
                };
        AfterEachCallback release = context -> cluster.release();
        return List.of(oneType, start, release, new ClusterInstanceParameterResolver(cluster));
    }
}
