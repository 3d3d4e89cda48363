import { compileSelector } from './compile-selector';

const NAMES = ['orders', 'orders-dlq', 'old-orders', 'a+b', 'a\nb'];

describe('compileSelector', () => {
  it.each([
    [[], [], []],
    [['orders'], [], ['orders']],
    [['orders.*'], [], ['orders', 'orders-dlq']],
    [['a+b'], [], ['a+b']],
    [['.*', 'orders-dlq'], ['.*-.*'], ['orders', 'a+b', 'a\nb']],
  ])('with include %j and exclude %j selects %j', (include, exclude, selected) => {
    expect(NAMES.filter(compileSelector({ include, exclude }))).toEqual(selected);
  });
});
