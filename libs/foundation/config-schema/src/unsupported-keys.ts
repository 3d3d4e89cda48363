/**
 * Server configs of older Kafka versions, and Kafka's internal test configs. They have no effect and cause one warning
 * each instead of an error, so that existing Kafka config files work.
 */
export const UNSUPPORTED_KEYS: readonly string[] = `
advertised.host.name advertised.port auto.include.jmx.reporter broker.session.uuid control.plane.listener.name
controlled.shutdown.max.retries controlled.shutdown.retry.backoff.ms
controller.performance.always.log.threshold.ms controller.performance.sample.period.ms
delegation.token.master.key eligible.leader.replicas.enable group.consumer.assignor.offload.enable
group.coordinator.new.enable group.share.assignor.offload.enable group.share.dlq.manager.class.name
group.share.enable group.share.initialize.retry.interval.ms group.share.persister.class.name
group.streams.acceptable.recovery.lag group.streams.assignor.offload.enable group.streams.max.warmup.replicas
group.streams.min.task.offset.interval.ms group.streams.num.warmup.replicas
group.streams.task.offset.interval.ms host.name inter.broker.protocol.version
internal.metadata.delete.delay.millis internal.metadata.log.segment.bytes
internal.metadata.max.batch.size.in.bytes listener.security.protocol log.initial.task.delay.ms
log.message.downconversion.enable log.message.format.version log.message.timestamp.difference.max.ms
metadata.log.segment.min.bytes offsets.commit.required.acks password.encoder.cipher.algorithm
password.encoder.iterations password.encoder.key.length password.encoder.keyfactory.algorithm
password.encoder.old.secret password.encoder.secret port producer.id.expiration.check.interval.ms
remote.log.index.file.cache.ttl.ms remote.log.manager.task.retry.backoff.max.ms
remote.log.manager.task.retry.backoff.ms remote.log.manager.task.retry.jitter server.max.startup.time.ms
share.coordinator.cold.partition.snapshot.interval.ms share.coordinator.state.topic.prune.interval.ms
unclean.leader.election.interval.ms unstable.api.versions.enable unstable.feature.versions.enable
zookeeper.ssl.cipher.suites zookeeper.ssl.crl.enable zookeeper.ssl.enabled.protocols zookeeper.ssl.ocsp.enable
zookeeper.ssl.protocol zookeeper.ssl.truststore.password zookeeper.sync.time.ms
`
  .trim()
  .split(/\s+/);

const unsupported = new Set(UNSUPPORTED_KEYS);

/**
 * Whether the name is a Kafka config that Milena does not support. This includes per-listener overrides
 * (`listener.name.<listener>.<key>`).
 */
export function isUnsupportedKey(key: string): boolean {
  return unsupported.has(key) || key.startsWith('listener.name.');
}
