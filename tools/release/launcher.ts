/** The script in bin/ of an archive. */
export const launcher = (app: string) => `#!/bin/sh
# Runs Milena with the Node runtime of this archive. A symbolic link to this file or to bin/ works too.
self=$0
[ ! -L "$self" ] || self=$(readlink -f "$self")
case $self in */*) home=\${self%/*}/.. ;; *) home=.. ;; esac
# Node would remove ".." from the path without following symbolic links.
home=$(CDPATH= cd -P -- "$home" && pwd -P) || exit 1
# Makes glibc return freed memory after a burst. By default glibc retains up to 64 MiB.
export MALLOC_TRIM_THRESHOLD_="\${MALLOC_TRIM_THRESHOLD_:-131072}"
exec "$home/runtime/bin/node" "$home/lib/${app}/main.js" "$@"
`;
