#!/bin/sh
# Gives the development image the paths that the images of Apache Kafka, Confluent and Bitnami have.
set -eu
echo 'appuser:x:1000:0::/home/appuser:/bin/bash' >>/etc/passwd
# Those images run as user 1000 or 1001. A named volume gets the owner of the directory on which it is mounted.
install -d -o 1000 -g 0 -m 0775 /home/appuser /var/lib/kafka /var/lib/kafka/data /var/lib/zookeeper \
  /bitnami /bitnami/kafka /bitnami/kafka/data /tmp/kraft-combined-logs /tmp/kafka-logs \
  /etc/kafka /etc/kafka/docker /etc/kafka/secrets /etc/confluent/docker /opt/milena/lib/milena/.compile-cache

mkdir -p /opt/kafka/bin /opt/bitnami/kafka /opt/bitnami/scripts/kafka
ln -s /opt/kafka/bin /opt/bitnami/kafka/bin
for tool in kafka-acls kafka-broker-api-versions kafka-cluster kafka-configs kafka-console-consumer \
  kafka-console-producer kafka-consumer-groups kafka-metadata-quorum kafka-storage kafka-topics zookeeper-server-start; do
  ln -s /opt/milena/kafka-tool "/opt/kafka/bin/$tool.sh"
  ln -s /opt/milena/kafka-tool "/usr/bin/$tool"
done
ln -s /opt/milena/kafka-tool /usr/bin/cub

script() {
  printf '#!/bin/bash\n%s\n' "$2" >"$1"
  chown 1000:0 "$1"
  chmod 0775 "$1"
}
start='exec /opt/milena/bin/milena dev-container'
script /etc/kafka/docker/run "$start"
script /opt/bitnami/scripts/kafka/run.sh "$start"
script /opt/bitnami/scripts/kafka/entrypoint.sh 'exec "$@"'
# Testcontainers and custom commands edit Confluent's scripts, for example to add a call of kafka-storage.
cd /etc/confluent/docker
for step in bash-config configure ensure; do script $step '# The node reads its variables when it starts.'; done
script launch "$start"
script run 'set -e; /etc/confluent/docker/configure; /etc/confluent/docker/ensure; exec /etc/confluent/docker/launch'
