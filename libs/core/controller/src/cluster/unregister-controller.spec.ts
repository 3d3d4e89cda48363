import { SUPPORTED_FEATURES } from '@milena/metadata';
import { CLUSTER_ID, idNamed, Scenario } from '../testing/scenario';
import { registerController } from './register-controller';
import { unregisterController } from './unregister-controller';

function unregister(scenario: Scenario, controllerId: number, voterIds: readonly number[]) {
  const request = { principal: 'User:admin', controllerId, timeoutMs: 1000 };
  const { result } = scenario.commit(unregisterController(scenario.image, request, { voterIds }));
  return result.ok ? 'NONE' : result.error.code;
}

it('unregisters a controller only if it is no longer a voter', () => {
  const scenario = new Scenario();
  const registration = { clusterId: CLUSTER_ID, controllerId: 102, incarnationId: idNamed('c102'), listeners: [] };
  scenario.commit(
    registerController(scenario.image, { ...registration, features: SUPPORTED_FEATURES }, { clusterId: CLUSTER_ID }),
  );
  expect(unregister(scenario, 103, [101])).toBe('CONTROLLER_ID_NOT_REGISTERED');
  expect(unregister(scenario, 102, [101, 102])).toBe('INVALID_REQUEST');
  expect(unregister(scenario, 102, [101])).toBe('NONE');
  expect(scenario.image.controllers()).toEqual([]);
});
