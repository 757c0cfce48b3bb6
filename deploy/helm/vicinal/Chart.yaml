apiVersion: v2
name: vicinal
description: A vector database for Spark, Flink and Kafka.
type: application
version: 0.4.0
appVersion: 0.4.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
