import { defineApi } from '../../api';
import { array, bool, int16, int32, int8, string } from '../../field';

/** The response fields of AlterConfigs and IncrementalAlterConfigs. */
export const alterConfigsResponse = {
  throttleTimeMs: int32('0+'),
  responses: array('0+', {
    errorCode: int16('0+'),
    errorMessage: string('0+', { nullable: '0+', default: null }),
    resourceType: int8('0+'),
    resourceName: string('0+'),
  }),
};

/**
 * AlterConfigs (33): replaces the entire configuration of topics and brokers; superseded by IncrementalAlterConfigs
 * (KIP-339). v2 flexible.
 */
export const alterConfigs = defineApi({
  key: 33,
  name: 'AlterConfigs',
  versions: { min: 0, max: 2 },
  flexibleSince: 2,
  request: {
    resources: array('0+', {
      resourceType: int8('0+'),
      resourceName: string('0+'),
      configs: array('0+', { name: string('0+'), value: string('0+', { nullable: '0+' }) }),
    }),
    validateOnly: bool('0+'),
  },
  response: alterConfigsResponse,
});
