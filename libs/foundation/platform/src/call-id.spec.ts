import { callIdInSeries, isCallId, parseCallId } from './call-id';

const SERIES = 'OzNYGJBrTPWiBNZpsvGO3w';

it('round-trips the series and number of a call', () => {
  expect(parseCallId(SERIES)).toEqual({ series: SERIES, number: 0 });
  for (const number of [1, 27, 1e14]) {
    const callId = callIdInSeries({ series: SERIES, number });
    expect(parseCallId(callId)).toEqual({ series: SERIES, number });
    expect(isCallId(callId)).toBe(true);
  }
  expect(isCallId(SERIES)).toBe(true);
});

it.each(['', 'x', '.1', `${SERIES}.`, `${SERIES}.0`, `${SERIES}.01`, `${SERIES}.1.2`, `${SERIES}.-1`, `${SERIES}.1e3`])(
  'rejects %j as a call ID',
  (text) => {
    expect(isCallId(text)).toBe(false);
  },
);
