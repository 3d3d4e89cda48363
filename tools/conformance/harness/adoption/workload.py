"""Writes to a cluster, or prints what it holds as JSON.  workload.py create|write|change|read BOOTSTRAP ARGUMENT

create: topics, ACLs and SCRAM users.  write LABEL: records and group offsets.
change: creates, deletes, grows and configures topics, and changes ACLs, users and a broker config.  read SASL_BOOTSTRAP: everything.
"""
import json
import sys
import time

from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka import admin as a

command, bootstrap, argument = sys.argv[1:4]
base = {'bootstrap.servers': bootstrap, 'log_level': 2}
admin = a.AdminClient(base)
TIMEOUT = 90
# Its Java hash code is negative, for which a wrong formula chooses another partition of __consumer_offsets than Kafka.
GROUP = 'consumers'
REVOKED = (a.ResourceType.TOPIC, 'transactional', a.ResourcePatternType.LITERAL, 'User:alice', '*', a.AclOperation.READ, a.AclPermissionType.ALLOW)
SCRAM = a.ScramMechanism.SCRAM_SHA_256


def results(futures):
    return [future.result() for future in futures.values()]


def wait_for_full_isr():
    deadline = time.monotonic() + TIMEOUT
    while True:
        metadata = admin.list_topics(timeout=TIMEOUT)
        partitions = [each for topic in metadata.topics.values() for each in topic.partitions.values()]
        # A new controller in ZooKeeper mode announces the brokers before it announces any topic.
        has_topics = command == 'create' or 'plain' in metadata.topics
        if has_topics and len(metadata.brokers) == 3 and all(p.leader >= 0 and len(p.isrs) == len(p.replicas) for p in partitions):
            return metadata
        assert time.monotonic() < deadline, [(p.leader, p.replicas, p.isrs) for p in partitions]
        time.sleep(0.3)


def set_password(user, password):
    change = a.UserScramCredentialUpsertion(user, a.ScramCredentialInfo(SCRAM, 4096), password) if password else a.UserScramCredentialDeletion(user, SCRAM)
    results(admin.alter_user_scram_credentials([change]))


def is_valid(settings):
    errors = []
    client = Producer({**base, **settings, 'log_level': 0, 'error_cb': errors.append})
    deadline = time.monotonic() + TIMEOUT
    while not any(error.code() == KafkaError._AUTHENTICATION for error in errors):
        assert time.monotonic() < deadline, errors
        try:
            return bool(client.list_topics(timeout=0.5))
        except KafkaException:
            client.poll(0)
    return False


def create():
    wait_for_full_isr()
    compacted = {'cleanup.policy': 'compact', 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0.01'}
    topics = [a.NewTopic('plain', 3, 3, config={'retention.ms': '-1'}), a.NewTopic('transactional', 3, 3), a.NewTopic('deleted', 1, 3), a.NewTopic('grown', 1, 2)]
    results(admin.create_topics([*topics, a.NewTopic('compacted', 1, 3, config=compacted)]))
    acls = [(a.ResourceType.TOPIC, 'plain', a.ResourcePatternType.LITERAL), (a.ResourceType.GROUP, 'alice-', a.ResourcePatternType.PREFIXED)]
    results(admin.create_acls([a.AclBinding(*acl, 'User:alice', '*', a.AclOperation.READ, a.AclPermissionType.ALLOW) for acl in acls]))
    results(admin.create_acls([a.AclBinding(*REVOKED)]))
    set_password('alice', b'alice-secret')
    for user in ['carol', 'dave', 'erin']:
        set_password(user, b'old-secret')
    set_password('erin', None)  # Kafka leaves an empty znode


def write():
    errors = []
    producer = Producer({**base, 'enable.idempotence': True, 'compression.type': 'lz4', 'on_delivery': lambda error, _: error and errors.append(error)})
    for index in range(300):
        producer.produce('plain', f'{argument}-{index}', partition=index % 3, headers={'label': argument})
    for step in range(5):
        for index in range(20):
            producer.produce('compacted', f'{argument}-{step}-{index}', key=f'key-{index + step}')
        assert producer.flush(TIMEOUT) == 0 and not errors, errors
        time.sleep(0.15)  # longer than segment.ms, so that the next step starts a segment
    producer = Producer({**base, 'transactional.id': 'pipeline'})
    producer.init_transactions(TIMEOUT)
    for step, outcome in enumerate(['committed', 'aborted', 'committed']):
        producer.begin_transaction()
        for index in range(30):
            producer.produce('transactional', f'{argument}-{outcome}-{step}-{index}', partition=index % 3)
        assert producer.flush(TIMEOUT) == 0
        (producer.commit_transaction if outcome == 'committed' else producer.abort_transaction)(TIMEOUT)
    consumer = Consumer({**base, 'group.id': GROUP, 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
    consumer.subscribe(['plain'])
    assert len(consumer.consume(300, TIMEOUT)) == 300
    consumer.commit(asynchronous=False)
    consumer.close()


def change():
    wait_for_full_isr()
    results(admin.delete_topics(['deleted']))
    results(admin.create_topics([a.NewTopic('created', 2, 2)]))
    results(admin.create_partitions([a.NewPartitions('grown', 2)]))
    retention = a.ConfigEntry('retention.ms', '86400000', incremental_operation=a.AlterConfigOpType.SET)
    results(admin.incremental_alter_configs([a.ConfigResource('topic', 'plain', incremental_configs=[retention])]))
    results(admin.create_acls([a.AclBinding(a.ResourceType.TOPIC, 'created', a.ResourcePatternType.LITERAL, 'User:bob', '*', a.AclOperation.READ, a.AclPermissionType.ALLOW)]))
    results(admin.delete_acls([a.AclBindingFilter(*REVOKED)]))
    for user, password in [('carol', b'new-secret'), ('dave', None), ('erin', b'new-secret')]:
        set_password(user, password)
    retention = a.ConfigEntry('log.retention.ms', '-1', incremental_operation=a.AlterConfigOpType.SET)
    results(admin.incremental_alter_configs([a.ConfigResource('broker', '1', incremental_configs=[retention])]))
    time.sleep(2)  # until every broker has the new partitions, so that the producer does not see old metadata
    errors = []
    producer = Producer({**base, 'enable.idempotence': True, 'on_delivery': lambda error, _: error and errors.append(error)})
    for topic in ['created', 'grown']:
        for index in range(20):
            producer.produce(topic, f'{topic}-{index}', partition=index % 2)
    assert producer.flush(TIMEOUT) == 0 and not errors, errors


def records(topic, count, settings):
    consumer = Consumer({**base, 'group.id': 'alice-reader', 'enable.auto.commit': False, 'enable.partition.eof': True, 'check.crcs': True, 'fetch.wait.max.ms': 20, **settings})
    consumer.assign([TopicPartition(topic, partition, -2) for partition in range(count)])
    rows, ended = [], set()
    while len(ended) < count:
        message = consumer.poll(TIMEOUT)
        assert message is not None, f'no end of {topic}'
        if message.error() is None:
            rows.append([message.partition(), message.offset(), message.timestamp()[1], repr(message.key()), repr(message.headers()), message.value().decode()])
        elif message.error().code() == KafkaError._PARTITION_EOF:
            ended.add(message.partition())
        else:
            raise KafkaException(message.error())
    consumer.close()
    return sorted(rows)


def read():
    counts = {name: len(topic.partitions) for name, topic in wait_for_full_isr().topics.items() if not name.startswith('__')}
    alice = {'bootstrap.servers': argument, 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'SCRAM-SHA-256', 'sasl.username': 'alice', 'sasl.password': 'alice-secret'}
    found = {name: records(name, count, {}) for name, count in counts.items()}
    # The cleaner may run at any time, so only the last record of each key can be compared.
    found['compacted'] = sorted({row[3]: row for row in found['compacted']}.values())
    [group] = results(admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(GROUP)], request_timeout=TIMEOUT))
    every_acl = a.AclBindingFilter(a.ResourceType.ANY, None, a.ResourcePatternType.ANY, None, None, a.AclOperation.ANY, a.AclPermissionType.ANY)
    [config] = results(admin.describe_configs([a.ConfigResource('topic', 'plain')]))
    [broker] = results(admin.describe_configs([a.ConfigResource('broker', '1')]))
    passwords = [('alice', 'alice-secret'), ('carol', 'old-secret'), ('carol', 'new-secret'), ('dave', 'old-secret'), ('erin', 'new-secret')]
    as_alice = a.AdminClient({**base, **alice})
    print(json.dumps({
        'partitions': counts,
        'records': found,
        'uncommitted': records('transactional', 3, {'isolation.level': 'read_uncommitted'}),
        'offsets': sorted([each.topic, each.partition, each.offset] for each in group.topic_partitions),
        'acls': sorted(map(str, admin.describe_acls(every_acl).result())),
        'retentionMs': config['retention.ms'].value,
        'brokerRetentionMs': broker['log.retention.ms'].value,
        'validPasswords': [f'{user}:{password}' for user, password in passwords if is_valid({**alice, 'sasl.username': user, 'sasl.password': password})],
        'topicsOfAlice': sorted(as_alice.list_topics(timeout=TIMEOUT).topics),
        'recordsOfAlice': len(records('plain', counts['plain'], alice)),
    }))


{'create': create, 'write': write, 'change': change, 'read': read}[command]()
