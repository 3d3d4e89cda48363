import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

describe('cons', () => {
  it("prints ZooKeeper's fields in ZooKeeper's order", async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    expect(fixture.server.runFourLetterWord('cons')).toMatch(
      /^ \/10\.0\.0\.1:1\[1\]\(queued=0,recved=1,sent=1,sid=0x\w+,lop=SESS,est=\d+,to=6000,lcxid=0x0,lzxid=0x5,lresp=\d+,llat=0,minlat=0,avglat=0,maxlat=0\)\n\n$/,
    );
    fixture.cluster.responseDelayMs = 30;
    client.send('create', bodyOf.create('/a'), 17);
    await fixture.time.advance(50);
    expect(fixture.server.runFourLetterWord('cons')).toMatch(
      /lop=CREA,.*,lcxid=0x11,lzxid=0x6,.*llat=30,minlat=0,avglat=15,maxlat=30\)/,
    );
    client.send('ping', undefined, -2);
    expect(fixture.server.runFourLetterWord('cons')).toMatch(/lop=PING,.*,lcxid=0x11,.*llat=0,/);
  });
});

describe('srvr, stat and mntr', () => {
  it.each(['leader', 'follower', 'observer', 'standalone'] as const)('report the mode %s', async (mode) => {
    const fixture = await ShimFixture.started();
    fixture.role = mode === 'leader' ? { mode, syncedFollowers: 2 } : { mode };
    for (const word of ['srvr', 'stat']) expect(fixture.server.runFourLetterWord(word)).toContain(`\nMode: ${mode}\n`);
    expect(fixture.server.runFourLetterWord('mntr')).toContain(`\nzk_server_state\t${mode}\n`);
    expect(fixture.server.runFourLetterWord('mntr').includes('\nzk_synced_followers\t2\n')).toBe(mode === 'leader');
    expect(fixture.server.runFourLetterWord('isro')).toBe('rw');
  });
});
