#!/usr/bin/env bash
# Installs the Debian packages that conformance and the endurance test need and that are missing. Without root or apt-get it only names them;
# the cases that need them then fail. --full adds the packages for images, Kubernetes and other platforms, which only the full run tests.
set -euo pipefail

packages=()
command -v kcat >/dev/null || packages+=(kcat)
command -v curl >/dev/null || packages+=(curl)
command -v chromium >/dev/null || packages+=(chromium)
command -v systemd-analyze >/dev/null || packages+=(systemd)
command -v strace >/dev/null || packages+=(strace)
python3 -c 'import ensurepip' 2>/dev/null || packages+=(python3-venv)
command -v java >/dev/null || packages+=(openjdk-17-jdk-headless)
command -v mvn >/dev/null || packages+=(maven)
command -v mkfs.ext4 >/dev/null || packages+=(e2fsprogs)
command -v mkfs.xfs >/dev/null || packages+=(xfsprogs)
command -v go >/dev/null || packages+=(golang)
{ command -v cc && [ -e /usr/include/dlfcn.h ]; } >/dev/null || packages+=(gcc libc6-dev)
{ command -v c++ && command -v make; } >/dev/null || packages+=(g++ make)
{ command -v ip && command -v iptables; } >/dev/null || packages+=(iproute2 iptables)
command -v nft >/dev/null || packages+=(nftables)
if [ "${1:-}" = --full ]; then
  command -v buildah >/dev/null || packages+=(buildah)
  command -v mmdebstrap >/dev/null || packages+=(mmdebstrap debian-archive-keyring)
  command -v containerd >/dev/null || packages+=(containerd runc)
  [ -e /usr/lib/cni/bridge ] || packages+=(containernetworking-plugins)
  command -v busybox >/dev/null || packages+=(busybox-static)
  command -v qemu-aarch64 >/dev/null || packages+=(qemu-user)
  [ -e /usr/aarch64-linux-gnu/lib/libstdc++.so.6 ] || packages+=(libstdc++6-arm64-cross)
  [ -e /usr/aarch64-linux-gnu/lib/libatomic.so.1 ] || packages+=(libatomic1-arm64-cross)
fi
[ ${#packages[@]} -gt 0 ] || exit 0

if command -v apt-get >/dev/null && [ "$(id -u)" = 0 ]; then
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "${packages[@]}" >/dev/null
else
  echo "Conformance needs these packages, which only root can install: ${packages[*]}"
fi
