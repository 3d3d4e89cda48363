import { followsSource, linkTopics } from './link-topics';
import { LINK, MirrorImage } from './testing/mirror-image';

it('a topic of a link follows its source only while it is mirroring or promoting', () => {
  const cluster = new MirrorImage().topic('local');
  for (const state of ['mirroring', 'paused', 'promoting', 'failed', 'promoted'] as const)
    cluster.mirror(state, { state });
  const following = linkTopics(cluster.image, LINK.id).filter(followsSource);
  expect(following.map(({ name }) => name).sort()).toEqual(['mirroring', 'promoting']);
});
