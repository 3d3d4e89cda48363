import { incomingTrace } from './rpc-span';

const TRACE = '0af7651916cd43dd8448eb211c80319c';
const SPAN = 'b7ad6b7169203331';

describe('incomingTrace', () => {
  it.each([`00-${TRACE}-${SPAN}-01`, `00-${TRACE}-${SPAN}-00`, `01-${TRACE}-${SPAN}-03`])(
    'accepts %s',
    (traceparent) => {
      expect(incomingTrace(traceparent)).toEqual({ traceparent });
    },
  );

  it.each([
    undefined,
    'garbage',
    `ff-${TRACE}-${SPAN}-01`,
    `00-${'0'.repeat(32)}-${SPAN}-01`,
    `00-${TRACE}-${'0'.repeat(16)}-01`,
  ])('ignores %s', (traceparent) => {
    expect(incomingTrace(traceparent)).toBeUndefined();
  });
});
