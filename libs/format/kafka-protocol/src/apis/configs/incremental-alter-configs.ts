import { defineApi } from '../../api';
import { array, bool, int8, string } from '../../field';
import { alterConfigsResponse } from './alter-configs';

/**
 * IncrementalAlterConfigs (44): sets, deletes, appends to and subtracts from individual config keys (KIP-339). v1
 * flexible.
 */
export const incrementalAlterConfigs = defineApi({
  key: 44,
  name: 'IncrementalAlterConfigs',
  versions: { min: 0, max: 1 },
  flexibleSince: 1,
  request: {
    resources: array('0+', {
      resourceType: int8('0+'),
      resourceName: string('0+'),
      configs: array('0+', {
        name: string('0+'),
        configOperation: int8('0+'),
        value: string('0+', { nullable: '0+' }),
      }),
    }),
    validateOnly: bool('0+'),
  },
  response: alterConfigsResponse,
});
