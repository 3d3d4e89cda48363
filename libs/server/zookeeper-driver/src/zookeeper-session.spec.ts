import { createSeededRandom } from '@milena/platform/testing';
import { callTo, type ZookeeperCall, type ZookeeperResult } from '@milena/zookeeper';
import { ShimFixture } from '@milena/zookeeper-server/testing';
import { pipelineCalls } from './pipeline-calls';
import { ShimConnector } from './testing/shim-connector';
import { openZookeeperSession, type ZookeeperSession } from './zookeeper-session';

const TIMEOUT_MS = 6_000;

/** Test fixture: two shims of one cluster, and the sessions that a spec opens on them. */
class SessionFixture {
  readonly connector: ShimConnector;
  /** Events that the sessions received, in order. */
  readonly reported: string[] = [];

  private constructor(private readonly shims: readonly [ShimFixture, ShimFixture]) {
    this.connector = new ShimConnector(shims);
  }

  static async started(): Promise<SessionFixture> {
    const first = await ShimFixture.started();
    return new SessionFixture([first, await first.beside()]);
  }

  get time(): ShimFixture['time'] {
    return this.shims[0].time;
  }

  /** Warnings logged by all sessions. */
  get warnings(): readonly string[] {
    return this.shims[0].logger.lines.filter(({ level }) => level === 'warn').map(({ message }) => message);
  }

  session(ports: readonly number[] = [0, 1]): ZookeeperSession {
    return openZookeeperSession({
      platform: { ...this.time, random: createSeededRandom(3), logger: this.shims[0].logger },
      connector: this.connector,
      address: { servers: ports.map((port) => ({ host: 'shim', port })), chroot: '' },
      timeoutMs: TIMEOUT_MS,
      onWatchEvent: ({ type, path }) => this.reported.push(`${type} ${path}`),
      onEnded: (why) => this.reported.push(why),
    });
  }

  send<Response>(session: ZookeeperSession, call: ZookeeperCall<Response>): Promise<ZookeeperResult<Response>> {
    return this.time.resolve(session.request(call), 60_000);
  }
}

describe('a session', () => {
  let fixture: SessionFixture;
  let session: ZookeeperSession;
  /** Index of the server that the session is connected to. `there` is the other one. */
  let here: number;
  let there: number;
  beforeEach(async () => {
    fixture = await SessionFixture.started();
    session = fixture.session();
    await fixture.send(session, callTo.create('/mine', undefined, { isEphemeral: true }));
    [here = 0] = fixture.connector.tried;
    there = 1 - here;
  });

  it('resumes on another server, keeps its ephemeral znodes and receives missed watch events', async () => {
    await fixture.send(session, callTo.exists('/news', { watch: true }));
    const other = fixture.session([there]);
    fixture.connector.trouble(here, 'refuses');
    expect((await fixture.send(other, callTo.create('/news'))).ok).toBe(true);
    expect(await fixture.send(session, callTo.exists('/mine'))).toMatchObject({
      value: { ephemeralOwner: session.id },
    });
    expect(fixture.reported).toEqual(['NodeCreated /news']);
    expect(fixture.connector.tried.at(-1)).toBe(there);
  });

  it('reports an unknown outcome for a write whose response was lost, and does not retry it', async () => {
    fixture.connector.trouble(here, 'is silent');
    const written = session.request(callTo.create('/n-', undefined, { isSequential: true }));
    const read = session.request(callTo.getChildren('/'));
    expect(await fixture.time.resolve(written)).toEqual({ ok: false, error: 'ConnectionLoss' });
    const children = await fixture.time.resolve(read);
    const names = children.ok ? children.value.names : [];
    expect(names.filter((name) => name.startsWith('n-'))).toEqual(['n-0000000001']);
  });

  it.each(['is silent', 'talks nonsense'] as const)(
    'leaves a server that %s before the session expires',
    async (trouble) => {
      fixture.connector.trouble(here, trouble);
      await fixture.time.advance(TIMEOUT_MS);
      expect(await fixture.send(session, callTo.exists('/mine'))).toMatchObject({
        value: { ephemeralOwner: session.id },
      });
      expect(fixture.reported).toEqual([]);
    },
  );

  it('ends exactly once if no server is reachable for too long', async () => {
    const before = fixture.connector.tried.length;
    const witness = fixture.session([there]);
    await fixture.send(witness, callTo.exists('/mine', { watch: true }));
    for (const port of [here, there]) fixture.connector.trouble(port, 'refuses');
    await fixture.time.advance(3 * TIMEOUT_MS);
    expect(fixture.connector.tried.length).toBeGreaterThan(before + 20);
    const cutOff = 'connection to zookeeper was lost or could not be established; retrying';
    expect(fixture.warnings).toEqual([cutOff, cutOff]);
    expect(await fixture.send(session, callTo.exists('/mine'))).toEqual({ ok: false, error: 'ConnectionLoss' });
    for (const port of [here, there]) fixture.connector.trouble(port, 'none');
    await fixture.time.advance(TIMEOUT_MS);
    expect(fixture.reported).toEqual(['SessionExpired', 'SessionExpired']);
    expect(await fixture.send(session, callTo.exists('/mine'))).toEqual({ ok: false, error: 'SessionExpired' });
    expect(await fixture.send(fixture.session(), callTo.exists('/mine'))).toEqual({ ok: true, value: undefined });
  });

  it('deletes its ephemeral znodes on close, and leaves nothing running', async () => {
    const witness = fixture.session([there]);
    await fixture.send(witness, callTo.exists('/mine', { watch: true }));
    await fixture.time.resolve(Promise.all([session.close(), session.close()]));
    const tried = fixture.connector.tried.length;
    await fixture.send(witness, callTo.getChildren('/'));
    expect(fixture.reported).toEqual(['NodeDeleted /mine']);
    await fixture.time.advance(3 * TIMEOUT_MS);
    expect(fixture.connector.tried).toHaveLength(tried);
  });

  it('reads any number of znodes in order, across connection failures', async () => {
    const paths = Array.from({ length: 2_000 }, (_, index) => `/${index}`);
    for (const path of paths) void session.request(callTo.create(path, Buffer.from(path)));
    await fixture.send(session, callTo.exists('/'));
    const read = async (): Promise<readonly string[]> => {
      const texts: string[] = [];
      for await (const response of pipelineCalls(
        session,
        paths.map((path) => callTo.getData(path)),
      )) {
        texts.push(response.ok ? `${response.value.data}` : response.error);
        if (texts.length % 700 === 0) fixture.connector.breakOff();
      }
      return texts;
    };
    expect(await fixture.time.resolve(read())).toEqual(paths);
    expect(fixture.connector.tried.length).toBeGreaterThan(2);
  });
});
