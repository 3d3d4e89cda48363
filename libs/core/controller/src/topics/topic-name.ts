import { failure, METADATA_PARTITION, type Failure } from '@milena/model';

/** Maximum length of a topic name: `<name>-<partition>` plus a suffix must fit into a file name of 255 bytes. */
export const TOPIC_NAME_MAX_LENGTH = 249;

/** The validation error for a topic name; undefined if the name is valid. */
export function topicNameError(name: string): Failure | undefined {
  const reject = (reason: string) => failure('INVALID_TOPIC_EXCEPTION', reason).error;
  if (name === '') return reject('the empty string is not allowed as a topic name');
  if (name === '.' || name === '..') return reject(`'.' and '..' are not allowed as topic names`);
  if (name.length > TOPIC_NAME_MAX_LENGTH) {
    return reject(`the topic name is ${name.length} characters long, more than ${TOPIC_NAME_MAX_LENGTH}`);
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return reject(`the topic name '${name}' has characters other than ASCII alphanumerics, '.', '_' and '-'`);
  }
  if (name === METADATA_PARTITION.topic) {
    return failure('INVALID_REQUEST', `creation of internal topic ${name} is prohibited`).error;
  }
  return undefined;
}
