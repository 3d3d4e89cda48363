import { repositoryUrlOf } from './repository-url.ts';

it.each([
  'https://github.com/acme/milena',
  'https://user:secret@github.com/acme/milena.git',
  'git@github.com:acme/milena.git\n',
  'ssh://git@github.com/acme/milena.git',
])('links to the files of the remote %j', (remote) => {
  expect(repositoryUrlOf(remote)).toBe('https://github.com/acme/milena/blob/HEAD');
});

it.each(['', '/srv/git/milena', 'https://github.com.example/acme/milena'])(
  'has no links for the remote %j',
  (remote) => {
    expect(repositoryUrlOf(remote)).toBe('');
  },
);
