import { reservedTopicError } from './reserved-topic-error';
import { LINK, MirrorImage } from './testing/mirror-image';

const settings = { ...LINK.settings, mirrorsSchemas: true };
const local = () => new MirrorImage().topic('_schemas');

it.each([
  ['a link is to replace it', local().link({ settings }), 'POLICY_VIOLATION'],
  ['that link is paused', local().link({ settings, state: 'paused' }), 'POLICY_VIOLATION'],
  ['that link is promoted', local().link({ settings, state: 'promoted' }), undefined],
  ['that link is failed over', local().link({ settings, state: 'failed-over' }), undefined],
  ['no link mirrors schemas', local().link(), undefined],
  ['it has been replaced', new MirrorImage().link({ settings }).mirror('_schemas'), undefined],
  ['it does not exist', new MirrorImage().link({ settings }), undefined],
])('decides on the first record of the schemas topic if %s', (_name, { image }, code) => {
  const message = expect.stringContaining('milena mirror update prod --no-schemas');
  expect(reservedTopicError(image, '_schemas')?.error).toEqual(code && { code, message });
});
