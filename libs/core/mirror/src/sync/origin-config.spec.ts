import { MirrorImage } from '../testing/mirror-image';
import { isMirrorOf, ORIGIN_CONFIG, originOf } from './origin-config';

describe('the origin of a topic', () => {
  it('is the source cluster only while the topic is a read-only mirror', () => {
    const { image } = new MirrorImage()
      .link()
      .topic('local')
      .mirror('mirror')
      .mirror('former', { state: 'promoted', firstWritableEpoch: 1 });
    expect(['mirror', 'former', 'local'].map((name) => originOf(image, name))).toEqual([
      'source',
      undefined,
      undefined,
    ]);
  });

  it.each([
    [ORIGIN_CONFIG, 'here', true],
    [ORIGIN_CONFIG, 'elsewhere', false],
    ['other', 'here', false],
  ])('with %s=%s is this cluster: %s', (name, value, expected) => {
    const configs = [
      { name: 'retention.ms', value: '1' },
      { name, value },
    ].map((each) => ({ ...each, configSource: 0 }));
    expect(isMirrorOf('here', configs)).toBe(expected);
  });
});
