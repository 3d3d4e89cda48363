import { int8, string } from '../../field';

/** Kafka's code for the pattern type LITERAL. */
const LITERAL = 3;

/** The fields of an ACL binding, with Kafka's numeric codes. Shared by ACL creations and matches. */
export const aclFields = () => ({
  resourceType: int8('0+'),
  resourceName: string('0+'),
  patternType: int8('1+', { default: LITERAL }),
  principal: string('0+'),
  host: string('0+'),
  operation: int8('0+'),
  permissionType: int8('0+'),
});

/** The fields of an ACL binding filter. A null string matches any value. */
export const aclFilterFields = () => ({
  resourceType: int8('0+'),
  resourceName: string('0+', { nullable: '0+' }),
  patternType: int8('1+', { default: LITERAL }),
  principal: string('0+', { nullable: '0+' }),
  host: string('0+', { nullable: '0+' }),
  operation: int8('0+'),
  permissionType: int8('0+'),
});
