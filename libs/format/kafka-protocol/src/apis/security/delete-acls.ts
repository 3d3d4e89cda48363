import { defineApi } from '../../api';
import { array, int16, int32, string } from '../../field';
import { aclFields, aclFilterFields } from './acl-fields';

/** DeleteAcls (31): deletes the ACLs that match filters, and returns them (KIP-140). */
export const deleteAcls = defineApi({
  key: 31,
  name: 'DeleteAcls',
  versions: { min: 1, max: 3 },
  flexibleSince: 2,
  request: { filters: array('0+', aclFilterFields()) },
  response: {
    throttleTimeMs: int32('0+'),
    filterResults: array('0+', {
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+', default: null }),
      matchingAcls: array('0+', {
        errorCode: int16('0+'),
        errorMessage: string('0+', { nullable: '0+', default: null }),
        ...aclFields(),
      }),
    }),
  },
});
