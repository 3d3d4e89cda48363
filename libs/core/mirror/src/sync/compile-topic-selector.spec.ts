import { compileLeftOut, compileTopicSelector } from './compile-topic-selector';

const NAMES = ['orders', '_schemas', '__consumer_offsets', '__transaction_state', '__remote_log_metadata'];

describe('compileTopicSelector', () => {
  it.each([
    [['.*'], false, ['orders']],
    [['__consumer_offsets'], false, []],
    [['_schemas'], false, ['_schemas']],
    [['orders'], true, ['orders', '_schemas']],
  ])('with include %j and mirrorsSchemas %j selects %j', (include, mirrorsSchemas, selected) => {
    const isSelected = compileTopicSelector({ topics: { include, exclude: [] }, mirrorsSchemas }, '_schemas');
    expect(NAMES.filter(isSelected)).toEqual(selected);
  });
});

describe('compileLeftOut', () => {
  it('leaves out what is excluded, but neither the mirrored schemas nor what is merely no longer included', () => {
    const topics = { include: [], exclude: ['_.*'] };
    expect(['orders', '_old', '_schemas'].filter(compileLeftOut({ topics, mirrorsSchemas: true }, '_schemas'))).toEqual(
      ['_old'],
    );
  });
});
