import { testUuid } from '@milena/kafka-apis/testing';
import { success } from '@milena/model';
import { TOPIC } from '@milena/replica-manager/testing';
import { BrokerFixture } from './testing/broker-fixture';

describe('start', () => {
  test('a broker is ready once it is registered and unfenced, without waiting for the heartbeat interval', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    expect(fixture.broker(1).server.ready).toBe(true);
    expect(fixture.time.nowMs()).toBeLessThan(100);
    expect(fixture.log.image.broker(1)).toMatchObject({ fenced: false });
  });

  test('retries until a controller responds', async () => {
    const fixture = new BrokerFixture();
    fixture.controller.isDown = true;
    const { server } = await fixture.launch(1);
    await fixture.time.advance(60_000);
    expect(server.ready).toBe(false);
    fixture.controller.isDown = false;
    await fixture.time.runUntil(() => server.ready, 10_000);
    expect(server.ready).toBe(true);
  });

  test('the id of a live broker is rejected with an error that names the id and its holder', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    fixture.controller.alive.add(1);
    fixture.replaceDisk(1);
    const { started } = await fixture.launch(1, 'elsewhere');
    await fixture.time.advance(30_000);
    await expect(started).rejects.toMatchObject({
      name: 'BrokerStartFailure',
      code: 'DUPLICATE_BROKER_REGISTRATION',
      message: expect.stringMatching(/broker id 1 .*host1:9092/),
    });
  });

  test('the id of a dead broker can be taken over once its session has expired', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    fixture.kill(1);
    fixture.controller.alive.add(1);
    fixture.replaceDisk(1);
    const { server } = await fixture.launch(1);
    await fixture.time.advance(5_000);
    expect(server.ready).toBe(false);
    fixture.controller.alive.clear();
    await fixture.time.runUntil(() => server.ready, 5_000);
    expect(server.ready).toBe(true);
  });

  test('a delayed registration from a dead incarnation holds the id only until its session expires', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    const { server } = fixture.broker(1);
    const registered = fixture.log.image.broker(1);
    if (registered === undefined) throw new Error('broker 1 is not registered');
    const { listeners, features, directoryIds: logDirectories } = registered;
    const incarnation = { incarnationId: testUuid(99), fenced: true, inControlledShutdown: false };
    fixture.log.append([
      { type: 'RegisterBrokerRecord', brokerId: 1, listeners, features, logDirectories, ...incarnation },
    ]);
    fixture.controller.alive.add(1);
    await fixture.time.advance(5_000);
    expect(fixture.log.image.broker(1)).toMatchObject({ incarnationId: testUuid(99), fenced: true });
    fixture.controller.alive.clear();
    await fixture.time.runUntil(() => server.ready, 5_000);
    const { incarnationId } = registered;
    expect(fixture.log.image.broker(1)).toMatchObject({ incarnationId, fenced: false });
  });

  test('a restarted broker does not act on metadata from before its registration', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(100);
    await fixture.produced(1, ['a']);
    for (const leader of [2, 1, 2]) {
      fixture.changePartition({ leader });
      await fixture.time.advance(100);
      await fixture.produced(leader, [`from ${leader}`]);
    }
    fixture.kill(1);
    await fixture.start(1);
    await fixture.time.runUntil(() => fixture.partition.isr.length === 2, 10_000);
    fixture.changePartition({ leader: 1 });
    await fixture.time.advance(2000);
    expect(await fixture.readable(1)).toEqual(['a', 'from 2', 'from 1', 'from 2']);
    expect([0, 1, 2, 3].map((epoch) => fixture.epochEnd(1, epoch)?.endOffset)).toEqual([1, 2, 3, 4]);
  });
});

describe('heartbeats', () => {
  test('are sent at the configured interval', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    const before = fixture.controller.heartbeats;
    await fixture.time.advance(20_100);
    expect(fixture.controller.heartbeats - before).toBe(40);
  });

  test('a live broker that was fenced requests to be unfenced at once', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    fixture.controller.fence(1);
    expect(fixture.log.image.broker(1)?.fenced).toBe(true);
    await fixture.time.advance(20);
    expect(fixture.log.image.broker(1)?.fenced).toBe(false);
    expect(fixture.broker(1).server.ready).toBe(true);
  });

  test('a broker that was unregistered registers again', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    const { epoch } = fixture.log.image.broker(1)!;
    fixture.log.append([{ type: 'UnregisterBrokerRecord', brokerId: 1, brokerEpoch: epoch }]);
    await fixture.time.advance(5_000);
    expect(fixture.log.image.broker(1)!.epoch).toBeGreaterThan(epoch);
    expect(fixture.broker(1).server.ready).toBe(true);
  });
});

describe('without any controller', () => {
  test('clients are served as before', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(100);
    fixture.controller.isDown = true;
    await fixture.time.advance(120_000);
    expect((await fixture.produced(1, ['a'])).error).toBe('NONE');
    expect(await fixture.readable(1)).toEqual(['a']);
  });

  test('a broker is not ready once its session may have expired, and is ready again after a successful heartbeat', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    const { server } = fixture.broker(1);
    fixture.controller.isDown = true;
    await fixture.time.advance(5_000);
    expect(server.ready).toBe(true);
    await fixture.time.advance(10_000);
    expect(server.ready).toBe(false);
    fixture.controller.isDown = false;
    await fixture.time.advance(3_000);
    expect(server.ready).toBe(true);
  });

  test('a controlled shutdown ends within its timeout', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    fixture.controller.isDown = true;
    const startedMs = fixture.time.nowMs();
    const { server } = fixture.broker(1);
    await fixture.time.resolve(server.beginControlledShutdown());
    await fixture.time.resolve(server.stop());
    expect(fixture.time.nowMs() - startedMs).toBeLessThan(6_000);
  });
});

describe('controlled shutdown', () => {
  test.each([
    ['does not wait for a controller if no other broker can take a partition', [1], 0, false],
    ['does not wait for a controller that has been gone for a session timeout', [1, 2], 10_000, false],
    ['waits for the next controller if it can hand over a partition', [1, 2], 0, true],
  ])('%s', async (_name, replicas, outageMs, waits) => {
    const fixture = new BrokerFixture();
    await fixture.start(1, 2);
    fixture.createTopic(replicas);
    await fixture.time.advance(100);
    fixture.controller.isDown = true;
    await fixture.time.advance(outageMs);
    let hasEnded = false;
    const shutdown = fixture.broker(1).server.beginControlledShutdown();
    void shutdown.then(() => (hasEnded = true));
    await fixture.time.advance(3_000);
    expect(hasEnded).toBe(!waits);
    await fixture.time.resolve(shutdown);
  });

  test('moves leaderships away first, and the next start sees a clean shutdown', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(100);
    await fixture.produced(1, ['a']);
    const { server } = fixture.broker(1);
    await fixture.time.resolve(server.beginControlledShutdown());
    expect(fixture.partition).toMatchObject({ leader: 2, isr: [2] });
    await fixture.time.resolve(server.stop());
    fixture.kill(1, 'power');
    expect((await fixture.produced(2, ['b'])).error).toBe('NONE');
    expect(fixture.disk(1).exists('/data/.kafka_cleanshutdown')).toBe(true);
    await fixture.start(1);
    await fixture.time.runUntil(() => fixture.partition.isr.length === 2, 10_000);
    expect(fixture.partition.isr).toHaveLength(2);
  });
});

describe('a broker that crashes', () => {
  /** Returns the state of a partition whose only replica is broker 1, after that broker crashed and restarted. */
  async function afterDeath(mode: 'process' | 'power') {
    const fixture = new BrokerFixture();
    fixture.log.append([{ type: 'FeatureLevelRecord', name: 'eligible.leader.replicas.version', featureLevel: 1 }]);
    await fixture.start(1);
    fixture.createTopic([1]);
    await fixture.time.advance(100);
    await fixture.produced(1, ['a']);
    fixture.kill(1, mode);
    await fixture.start(1);
    await fixture.time.runUntil(() => fixture.partition.leader === 1, 20_000);
    return fixture.partition;
  }

  test.each(['process', 'power'] as const)('may have lost records, and leads in state RECOVERING: %s', async (mode) => {
    expect(await afterDeath(mode)).toMatchObject({ leader: 1, leaderRecoveryState: 'RECOVERING' });
  });
});

describe('a broker that restarts with an empty disk', () => {
  test('does not join the ISR before it has caught up', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(100);
    await fixture.produced(1, ['a', 'b', 'c']);
    fixture.kill(2);
    fixture.replaceDisk(2);
    fixture.network.block('host2', 'host1');
    await fixture.launch(2);
    await fixture.time.advance(5_000);
    expect(fixture.partition.isr).toEqual([1]);
    fixture.network.healAll();
    await fixture.time.runUntil(() => fixture.partition.isr.length === 2, 10_000);
    fixture.changePartition({ leader: 2 });
    await fixture.time.advance(1000);
    expect(await fixture.readable(2)).toEqual(['a', 'b', 'c']);
  });
});

describe('a follower with a stale broker epoch', () => {
  test('is rejected by a leader that knows the newer registration', async () => {
    // The follower's next heartbeat would make it register again.
    const fixture = new BrokerFixture({ config: { 'broker.heartbeat.interval.ms': '2000' } });
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(100);
    const zombie = fixture.broker(2);
    fixture.log.hold(2, true);
    const { epoch, ...registration } = fixture.log.image.broker(2)!;
    fixture.log.append([
      { ...registration, type: 'RegisterBrokerRecord', brokerId: 2, logDirectories: registration.directoryIds },
    ]);
    await fixture.time.advance(50);
    const response = fixture.produce(1, ['a'], { timeoutMs: 1000 });
    await fixture.time.advance(1500);
    expect(response.outcome?.error).toBe('REQUEST_TIMED_OUT');
    expect(epoch).toBeLessThan(fixture.log.image.broker(2)!.epoch);
    expect(zombie.logger.lines.some(({ facts }) => facts['error'] === 'STALE_BROKER_EPOCH')).toBe(true);
  });
});

describe('a failing disk', () => {
  test('stops the broker, because data cannot be trusted after a failed fsync', async () => {
    const fixture = new BrokerFixture({ syncLatencyMs: { min: 1, max: 1 } });
    await fixture.start(1);
    fixture.createTopic([1], {}, { 'flush.messages': '1' });
    await fixture.time.advance(100);
    fixture.disk(1).fail({ operation: 'fdatasync', code: 'EIO' });
    expect((await fixture.produced(1, ['a'])).error).toBe('KAFKA_STORAGE_ERROR');
    expect(fixture.broker(1).fatal).toHaveLength(1);
    expect((await fixture.produced(1, ['b'])).error).toBe('KAFKA_STORAGE_ERROR');
  });

  test.each(['EROFS', 'EIO'])(
    'stops a leader that can no longer append (%s), so that another broker can lead',
    async (code) => {
      const fixture = new BrokerFixture();
      await fixture.start(1);
      fixture.createTopic([1]);
      await fixture.time.advance(100);
      await fixture.produced(1, ['a']);
      fixture.disk(1).fail({ operation: 'pwrite', code, pathIncludes: '.log' });
      expect((await fixture.produced(1, ['b'])).error).toBe('KAFKA_STORAGE_ERROR');
      expect(fixture.broker(1).fatal).toMatchObject([{ code, path: expect.stringContaining('.log') }]);
    },
  );

  test('stops a follower that can no longer append', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(100);
    await fixture.produced(1, ['a']);
    fixture.disk(2).fail({ operation: 'pwrite', code: 'EIO', pathIncludes: '.log' });
    const response = fixture.produce(1, ['b']);
    await fixture.time.advance(500);
    expect(response.outcome).toBeUndefined();
    expect(fixture.broker(1).fatal).toEqual([]);
    expect(fixture.broker(2).fatal).toMatchObject([{ code: 'EIO', path: expect.stringContaining('.log') }]);
  });
});

test('producer ids are unique and allocated in blocks, and an unavailable controller is a retriable error', async () => {
  const fixture = new BrokerFixture();
  await fixture.start(1, 2);
  const [one, two] = [1, 2].map((id) => fixture.broker(id).server.context.producerIds);
  const ids = await fixture.time.resolve(Promise.all([one!.next(), one!.next(), two!.next()]));
  expect(ids).toEqual([success(0), success(1), success(1000)]);
  fixture.controller.isDown = true;
  expect(await fixture.time.resolve(one!.next())).toEqual(success(2));
});

test('a caller can wait until its change is in the image', async () => {
  const fixture = new BrokerFixture();
  await fixture.start(1);
  const { context } = fixture.broker(1).server;
  const offset = fixture.log.image.provenance.offset;
  expect(await fixture.time.resolve(context.waitForMetadata(offset, 1000))).toBe(true);
  const waiting = context.waitForMetadata(offset + 1, 1000);
  fixture.createTopic([1]);
  expect(await fixture.time.resolve(waiting)).toBe(true);
  expect(context.image().topicCount).toBe(1);
  expect(await fixture.time.resolve(context.waitForMetadata(offset + 100, 1000))).toBe(false);
});

test('heartbeats report a new replica that waits for free space, for as long as it does', async () => {
  const fixture = new BrokerFixture({ config: { 'log.dir.reserve.bytes': `${2 ** 24}` } });
  await fixture.start(1, 2);
  fixture.createTopic([1]);
  await fixture.time.advance(100);
  await fixture.produced(1, ['a']);
  const isPausedWith = async (freeBytes: number) => {
    fixture.disk(2).space = () => ({ totalBytes: 2 ** 30, freeBytes });
    await fixture.time.advance(20_000);
    return fixture.controller.lastHeartbeats.get(2)?.hasPausedMoves ?? false;
  };
  expect(await isPausedWith(2 ** 25)).toBe(false);
  const moved = { replicas: [1, 2], addingReplicas: [2], directories: fixture.partitionDirectories([1, 2]) };
  fixture.log.append([{ type: 'PartitionChangeRecord', topicId: TOPIC.id, partitionId: 0, ...moved }]);
  expect([await isPausedWith(2 ** 25), await isPausedWith(2 ** 30)]).toEqual([true, false]);
});
