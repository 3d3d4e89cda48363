/*
 * send-packets COUNT NAMESPACE ADDRESS...: sends COUNT packets from each network namespace to the address after it, so
 * that a network fault has packets to act on even if the nodes send none. The packets are TCP segments without flags,
 * ports or a checksum. One that arrives is discarded, and does not count as a connection that the firewall has denied.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/socket.h>

int main(int count, char **arguments) {
  /* The header has five words. */
  static const unsigned char segment[1400] = {[12] = 5 << 4};
  for (int at = 2; at + 1 < count; at += 2) {
    if (setns(open(arguments[at], O_RDONLY), CLONE_NEWNET) != 0) err(1, "failed to enter %s", arguments[at]);
    int raw = socket(AF_INET, SOCK_RAW, IPPROTO_TCP);
    struct sockaddr_in to = {.sin_family = AF_INET, .sin_addr.s_addr = inet_addr(arguments[at + 1])};
    for (int left = atoi(arguments[1]); left > 0; left--)
      if (sendto(raw, segment, sizeof segment, 0, (struct sockaddr *)&to, sizeof to) < 0)
        err(1, "failed to send to %s", arguments[at + 1]);
  }
  return 0;
}
