import { REMOTE_LOG_COMMANDS, sender } from '../testing/remote-log-commands';
import { Scenario } from '../testing/scenario';
import { updateRemoteStorage } from './update-remote-storage';

// testdata/store-heartbeats.txt has the rules for well-formed heartbeats.
it('updateRemoteStorage rejects a malformed heartbeat', () => {
  const scenario = new Scenario();
  scenario.start(1, { tiered: true });
  REMOTE_LOG_COMMANDS['claim-storage']!(scenario, 'first', []);
  const change = {
    heartbeat: '../x',
    replacedHeartbeat: '',
    generation: 0,
    resumesRetention: false,
    beginsPoint: false,
    repeatedPoint: 0,
    completedPoint: 0,
    pointTimeMs: 0,
  };
  const result = scenario.commit(updateRemoteStorage(scenario.image, { ...sender(scenario, []), ...change }));
  expect(result).toMatchObject({ error: { code: 'INVALID_REQUEST' } });
});
