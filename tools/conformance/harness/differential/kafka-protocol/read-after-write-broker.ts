// Apache Kafka responds to a metadata change before its broker has applied it, so the next request may see the old state.
import { until } from '../../process.ts';
import { RecordingKafkaClient } from './recording-kafka-client.ts';

const METADATA_WRITES = new Set([
  ...['CreateTopics', 'CreatePartitions', 'DeleteTopics', 'AlterConfigs', 'IncrementalAlterConfigs'],
  ...['AlterClientQuotas', 'AlterUserSCRAMCredentials', 'AlterPartitionAssignments', 'ElectLeaders', 'UpdateFeatures'],
]);

/** A broker whose every request sees the metadata changes that were requested before it. */
export class ReadAfterWriteBroker extends RecordingKafkaClient {
  override async request<Api extends string>(api: Api, version: number, body: object = {}, options = {}) {
    const response = await super.request(api, version, body, options);
    if (METADATA_WRITES.has(api) && !('ValidateOnly' in body && body.ValidateOnly) && response.failure === undefined) {
      // Changes are applied in order. The marker is removed again, so that no later request finds it.
      await this.#setMarker(true);
      await this.#setMarker(false);
    }
    return response;
  }

  /** Sets or removes a client quota, and waits until the broker reports the change. */
  async #setMarker(isSet: boolean) {
    const name = this.named('metadata-marker');
    const Ops = [{ Key: 'producer_byte_rate', Value: 1, Remove: !isSet }];
    await super.request('AlterClientQuotas', 1, { Entries: [{ Entity: [{ Type: 'client-id', Name: name }], Ops }] });
    await until('the broker to apply a metadata change', 30_000, async () => {
      const Components = [{ EntityType: 'client-id', MatchType: 0, Match: name }];
      const { Entries } = await super.request('DescribeClientQuotas', 1, { Components });
      return (Entries ?? []).length > 0 === isSet;
    });
  }
}
