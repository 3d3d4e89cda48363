import { defineApi } from '../../api';
import { array, int16, int32, string } from '../../field';
import { aclFields } from './acl-fields';

/** CreateAcls (30): creates ACLs (KIP-140). The response has one result per creation, in request order. */
export const createAcls = defineApi({
  key: 30,
  name: 'CreateAcls',
  versions: { min: 1, max: 3 },
  flexibleSince: 2,
  request: { creations: array('0+', aclFields()) },
  response: {
    throttleTimeMs: int32('0+'),
    results: array('0+', {
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+', default: null }),
    }),
  },
});
