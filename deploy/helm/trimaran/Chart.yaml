apiVersion: v2
name: trimaran
description: A Kafka-compatible, Raft-replicated broker cluster that needs no operator
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: '>=1.27.0-0'
keywords: [kafka, streaming, queue]
