import { failure, METADATA_PARTITION, type Failure } from '@milena/model';

/** Maximum length of a topic name: `<name>-<partition>` plus a suffix must fit into a file name of 255 bytes. */
export const TOPIC_NAME_MAX_LENGTH = 249;

/** The validation error for a topic name; undefined if the name is valid. */
export function topicNameError(name: string): Failure | undefined {
  const reject = (reason: string) => failure('INVALID_TOPIC_EXCEPTION', `Topic name is invalid: ${reason}`).error;
  if (name === '') return reject('the empty string is not allowed');
  if (name === '.' || name === '..') return reject(`'${name}' is not allowed`);
  if (name.length > TOPIC_NAME_MAX_LENGTH) {
    // A name can be as long as the response's string for this message.
    const shown = name.slice(0, 2 * TOPIC_NAME_MAX_LENGTH);
    return reject(`the length of '${shown}' is longer than the max allowed length ${TOPIC_NAME_MAX_LENGTH}`);
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return reject(`'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`);
  }
  if (name === METADATA_PARTITION.topic) {
    return failure('INVALID_REQUEST', `creation of internal topic ${name} is prohibited`).error;
  }
  return undefined;
}
