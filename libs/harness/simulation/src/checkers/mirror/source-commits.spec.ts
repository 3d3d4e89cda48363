import { SourceCommits } from './source-commits';

function committed(mayBeLost: boolean, ...offsets: readonly number[]): SourceCommits {
  const commits = new SourceCommits(mayBeLost);
  for (const offset of offsets) commits.sent(offset)();
  return commits;
}

describe('the offsets that a promotion may leave (MR7)', () => {
  it('are the last commit and later ones, if the source loses none', () => {
    const commits = committed(false, 2, 4);
    const possible = commits.watchPromotion();
    commits.foundNone(4);
    commits.sent(6);
    expect(possible()).toEqual([4, 6]);
  });

  it('are any commit or none, if an unclean election may lose commits', () => {
    const commits = committed(true, 2, 4);
    commits.foundNone(4);
    expect(commits.watchPromotion()()).toEqual([-1, 2, 4]);
  });

  it("include the mirror's own only if the source had no offset during the promotion", () => {
    const commits = committed(true, 2);
    const possible = commits.watchPromotion();
    commits.foundNone(2);
    commits.sent(6)();
    expect(new Set(possible())).toEqual(new Set([-1, 0, 1, 2, 6]));
  });

  it("do not include the mirror's own if the source never stored a commit", () => {
    const commits = committed(true);
    commits.sent(3);
    const possible = commits.watchPromotion();
    commits.foundNone(-1);
    expect(possible()).toEqual([-1, 3]);
  });
});
