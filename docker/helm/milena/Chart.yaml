apiVersion: v2
name: milena
description: Milena, a Kafka-compatible platform. Controllers, brokers, admin gateways, ZooKeeper shims and schema registries.
type: application
version: 0.3.0
appVersion: 0.3.0
# Node ids come from StatefulSet start ordinals, which are stable since 1.31.
kubeVersion: '>=1.31.0-0'
